//! The methods of the API that change something, and that a search must reach.

use std::collections::BTreeSet;

use earlybird_proto::methods::METHODS;

/// Each with the reason why no client calls it.
const UNCALLED_METHODS: [(&str, &str); 24] = [
    (
        "Browsers/CreateBrowserSession",
        "it stores nothing, and its token is for the port for browsers, which is not simulated",
    ),
    ("ApiKeys/CreateApiKey", OUTSIDE_THE_SALE),
    ("Catalog/UploadPicture", OUTSIDE_THE_SALE),
    ("ApiKeys/RevokeApiKey", OUTSIDE_THE_SALE),
    ("Staff/InviteStaff", NEEDS_MAIL),
    ("Staff/RemoveStaff", OUTSIDE_THE_SALE),
    ("Staff/BeginStaffSignIn", NEEDS_MAIL),
    ("Staff/CompleteStaffSignIn", NEEDS_MAIL),
    ("Contacts/RequestErasure", OUTSIDE_THE_SALE),
    ("Contacts/DismissErasureRequest", OUTSIDE_THE_SALE),
    ("Mail/ResendMail", NEEDS_MAIL),
    ("Mail/ResendFailedMail", NEEDS_MAIL),
    ("Mail/SendAnnouncement", NEEDS_MAIL),
    ("Mail/SendTestMail", NEEDS_MAIL),
    ("SignIn/BeginSignIn", NEEDS_MAIL),
    ("SignIn/CompleteSignIn", NEEDS_MAIL),
    ("SignIn/SignInWithIdentity", OUTSIDE_THE_SALE),
    ("SignIn/EndSessions", OUTSIDE_THE_SALE),
    ("SignIn/ChangeAddress", NEEDS_MAIL),
    ("OrderContacts/SetOrderContact", OUTSIDE_THE_SALE),
    ("OrderContacts/ClaimShare", "it only tells a shop whether to send a payment, and sends no command"),
    ("OrderContacts/SeparateAccount", OUTSIDE_THE_SALE),
    ("OrderContacts/SendOrderLink", NEEDS_MAIL),
    (
        "OrderContacts/CorrectOrderContact",
        "it changes a sale only by the commands of ReissueTicket and CancelTransfer, which clients send",
    ),
];
const OUTSIDE_THE_SALE: &str = "it writes one row that no decision about seats or money reads";
const NEEDS_MAIL: &str =
    "it changes neither seats nor money, and needs the texts of mail, which are not simulated";

/// The mutating methods that have neither succeeded nor a reason.
pub(crate) fn find_unreached_methods(answered: &BTreeSet<String>) -> Vec<&'static str> {
    let mutating = METHODS.iter().filter(|method| !method.is_read_only).map(|method| method.name);
    mutating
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
        let unreached = find_unreached_methods(&["Seating/HoldSeats".to_owned()].into());
        assert!(unreached.contains(&"Orders/PayHold"));
        for name in ["Seating/HoldSeats", "Orders/GetOrder", UNCALLED_METHODS[0].0] {
            assert!(!unreached.contains(&name), "{name}");
        }
    }
}
