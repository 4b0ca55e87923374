//! The checks of the fuzz target `stripe_messages`.

use earlybird_engine::Timestamp;

use super::wire::{DisputeObject, IntentObject, RefundObject};
use super::{record, webhook};

/// Reads the input as a signature header, as an event, and as an array of an intent, its refunds and its disputes.
///
/// # Panics
/// If a header without the secret passes, or a payment has a balance outside its amount.
pub fn check_stripe_message(input: &[u8]) {
    assert!(!webhook::is_signed("whsec_unknown", &String::from_utf8_lossy(input), input, Timestamp(0)));
    drop(webhook::parse_event(input, false));
    let Ok((intent, refunds, disputes)) =
        serde_json::from_slice::<(IntentObject, Vec<RefundObject>, Vec<DisputeObject>)>(input)
    else {
        return;
    };
    if let Ok(record) = record::read_payment("stripe", &intent, &refunds, &disputes) {
        assert!((0..=record.amount_minor).contains(&record.balance_minor), "{record:?}");
    }
    drop(record::read_open_state(intent));
}
