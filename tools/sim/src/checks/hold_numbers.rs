//! A hold number is given once, and numbers grow, even where a crash has lost holds. The payment provider knows a payment by this
//! number. A lower number after a higher one also shows that a former owner still acknowledged holds.

use earlybird_proto::v1;

use super::evidence::Evidence;
use crate::describe::describe_attempt;
use crate::methods::Request;
use crate::model::parse_number;

pub(super) fn check_hold_numbers(evidence: &Evidence<'_>) -> Vec<String> {
    let mut given = Vec::new();
    for (call, attempt) in evidence.attempts() {
        let holds = match *call.request {
            Request::ListHolds(_) => attempt.reply::<v1::ListHoldsResponse>().unwrap_or_default().holds,
            _ if call.request.is_new_hold() => attempt.replies(),
            _ => continue,
        };
        given.extend(holds.into_iter().map(|hold| (call, attempt, parse_number(&hold.name), hold.buyer_id)));
    }
    given.sort_by_key(|(_, attempt, ..)| attempt.ended);
    let mut violations = Vec::new();
    for (index, &(call, attempt, number, ref buyer)) in given.iter().enumerate() {
        let clash = given[..index].iter().find(|(_, earlier, earlier_number, earlier_buyer)| {
            let is_newer = call.request.is_new_hold() && earlier.ended < call.first_sent;
            let is_reused = number == *earlier_number && (is_newer || buyer != earlier_buyer);
            // A paused former owner may load the new owner's entries, and then skip numbers beyond them.
            let may_be_stale =
                [attempt, earlier].iter().any(|told| evidence.allowances.may_outlive_lease(told))
                    || evidence.allowances.may_lose_ownership(earlier);
            let is_lower = number < *earlier_number && is_newer && !may_be_stale;
            (is_reused || is_lower) && !evidence.allowances.may_repeat_numbers(earlier)
        });
        if let Some((earlier_call, earlier, ..)) = clash {
            violations.push(format!(
                "hold numbers: those of {} repeat or go down: {}, and then {}",
                evidence.journal.name,
                describe_attempt(earlier_call, earlier),
                describe_attempt(call, attempt)
            ));
        }
    }
    violations
}
