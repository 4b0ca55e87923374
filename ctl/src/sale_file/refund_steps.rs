//! Finds refund steps that can never apply. The API accepts them, but in a file they mean that the steps are in the wrong order.

use super::fields::WrongField;
use super::tree::{Content, Tree};

/// A node refuses more steps than this, so further ones need no comparison.
const STEPS_MAX: usize = 50;

/// The days on which a step fits.
#[derive(Clone, Copy)]
struct StepDays {
    after_payment_max: i64,
    hours_max: i64,
    before_start_min: i64,
}

/// The first step that fits is taken. So a step is unreachable if an earlier step fits on all of its days.
pub(super) fn find_unreachable_steps(performance: &Tree) -> Vec<WrongField> {
    let steps = performance.find("refund_policy.steps").map_or(&[][..], Tree::items);
    let days: Vec<Option<StepDays>> = steps.iter().take(STEPS_MAX).map(|step| read_days(step)).collect();
    let check = |index: usize| {
        let own = days[index]?;
        let covers = |earlier: StepDays| {
            earlier.after_payment_max >= own.after_payment_max
                && earlier.hours_max >= own.hours_max
                && earlier.before_start_min <= own.before_start_min
        };
        let earlier = days[..index].iter().position(|earlier| earlier.is_some_and(covers))?;
        let message = format!(
            "refund step {} can never apply: step {} on line {} fits on all of its days, and the first step that fits is taken; \
             put the step with more days_before_start_min or fewer days_after_payment_max first",
            index + 1,
            earlier + 1,
            steps[earlier].origin.line
        );
        let path = format!("refund_policy.steps[{index}].days_before_start_min");
        Some(WrongField { path, origin: steps[index].origin.clone(), message: Some(message) })
    };
    (0..days.len()).filter_map(check).collect()
}

/// None for a step with a wrong value or a misspelt key of days, which has an error of its own.
fn read_days(step: &Tree) -> Option<StepDays> {
    let mut days = StepDays { after_payment_max: i64::MAX, hours_max: i64::MAX, before_start_min: 0 };
    for (key, value) in step.entries() {
        match (key.as_str(), &value.content) {
            ("days_after_payment_max", Content::Integer(count)) => days.after_payment_max = *count,
            ("hours_after_payment_max", Content::Integer(count @ 1..)) => days.hours_max = *count,
            ("days_before_start_min", Content::Integer(count)) => days.before_start_min = *count,
            ("fee_basis_points" | "fee_per_seat_minor" | "booking_fee_returned", _) => {}
            _ => return None,
        }
    }
    step.is_table().then_some(days)
}
