//! The methods of the API that change something, and that a search must reach.

use std::collections::BTreeSet;

use earlybird_proto::methods::METHODS;

/// Each with the reason why no client calls it.
const UNCALLED_METHODS: [(&str, &str); 9] = [
    (
        "Browsers/CreateBrowserSession",
        "it stores nothing, and its token is for the port for browsers, which is not simulated",
    ),
    ("ApiKeys/CreateApiKey", OUTSIDE_THE_SALE),
    ("Catalog/UploadPicture", OUTSIDE_THE_SALE),
    ("ApiKeys/RevokeApiKey", OUTSIDE_THE_SALE),
    ("Staff/InviteStaff", NEEDS_TOKENS),
    ("Staff/RemoveStaff", OUTSIDE_THE_SALE),
    ("Staff/BeginStaffSignIn", NEEDS_TOKENS),
    ("Staff/CompleteStaffSignIn", NEEDS_TOKENS),
    ("Staff/EndStaffSession", OUTSIDE_THE_SALE),
];
const OUTSIDE_THE_SALE: &str = "it writes one row that no decision about seats or money reads";
const NEEDS_TOKENS: &str = "it only leads to a token for staff, and the simulated callers have none";
/// Only Toss has virtual accounts.
const TOSS_METHOD: &str = "Orders/CancelDeposit";

/// The mutating methods that have neither succeeded nor a reason.
pub(crate) fn find_unreached_methods(answered: &BTreeSet<String>, has_toss: bool) -> Vec<&'static str> {
    let mutating = METHODS.iter().filter(|method| !method.is_read_only).map(|method| method.name);
    mutating
        .filter(|name| has_toss || *name != TOSS_METHOD)
        .filter(|name| {
            !answered.contains(*name) && UNCALLED_METHODS.iter().all(|(excused, _)| excused != name)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mutating_method_without_a_success_or_a_reason_is_listed() {
        let unreached = find_unreached_methods(&["Seating/HoldSeats".to_owned()].into(), true);
        assert!(unreached.contains(&"Orders/PayHold"));
        for name in ["Seating/HoldSeats", "Orders/GetOrder", UNCALLED_METHODS[0].0] {
            assert!(!unreached.contains(&name), "{name}");
        }
    }

    #[test]
    fn search_without_toss_needs_no_cancelled_deposit() {
        let (with_toss, without_toss) = (true, false);
        assert!(find_unreached_methods(&BTreeSet::new(), with_toss).contains(&"Orders/CancelDeposit"));
        let unreached = find_unreached_methods(&BTreeSet::new(), without_toss);
        assert!(!unreached.contains(&"Orders/CancelDeposit"));
        assert!(unreached.contains(&"Orders/PayHold"));
    }
}
