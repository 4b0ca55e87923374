//! A waiting room or a ballot gives each buyer id one chance, so without `sign_in_required` one person can take many.
//!
//! The term has no default, because a shop without sign-in would not sell the date. The request must decide it.

use std::collections::HashSet;

use earlybird_proto::v1::finding::Kind;

use super::final_dates::FinalDate;
use super::plan::{Plan, RequestPlace};

pub(super) const SIGN_IN: &str = "sign_in_required";

/// Checks the dates of the room or ballot with this name. Each comes with whether it gains that resource.
pub(super) fn check_sign_in_is_decided(plan: &mut Plan, resource: &str, dates: &[(&FinalDate, bool)]) {
    let (mut refused_groups, mut has_warned) = (HashSet::new(), false);
    for &(date, is_gained) in dates {
        if date.after.sign_in_required || date.is_sign_in_stated {
            continue;
        }
        // The dates of a group share their terms, so one violation stands for all.
        if is_gained && refused_groups.insert(date.place.origin.split('.').next()) {
            let message = format!(
                "must be stated, because the date gains {resource}: true gives each person one chance, and false \
                 accepts that one person can enter several times"
            );
            plan.refuse_as(Kind::SignInNotStated, &date.place, (SIGN_IN, message), [resource.to_owned()]);
        } else if !is_gained && !std::mem::replace(&mut has_warned, true) {
            let message = format!("is off, so one person can enter {resource} several times");
            plan.warn_as(Kind::UnsafeTerms, &date.place, (SIGN_IN, message), [resource.to_owned()]);
        }
    }
}

/// Refuses a resource that these dates without sign-in would gain, although the request does not have them.
pub(super) fn refuse_other_dates(plan: &mut Plan, place: &RequestPlace, undecided: Vec<String>) {
    if let Some(first) = undecided.first() {
        let message = format!(
            "{first} does not require a sign-in, so one person could enter several times; state {SIGN_IN} for it"
        );
        plan.refuse_as(Kind::SignInNotStated, place, ("performances", message), undecided);
    }
}
