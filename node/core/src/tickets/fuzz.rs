//! The checks of the fuzz target `ticket_codes`.

use std::sync::LazyLock;

use earlybird_persistence::{KeySeed, NewTicketKey, RequestId, TicketKeyRow, UnixMillis};

use super::code::SignedCode;
use super::key_ring::KeyRing;

/// The keys of `proto/ticket-codes.json`.
static KEYS: LazyLock<KeyRing> = LazyLock::new(|| {
    let rows = [(1, 0), (2, 1_800_000_000_000)].map(|(number, start_ms)| {
        let (seed, request_id) = (KeySeed([number; 32]), RequestId([0; 16]));
        let key = NewTicketKey { number, seed, start_after_ms: 0, request_id };
        TicketKeyRow { key, start: UnixMillis(start_ms) }
    });
    KeyRing::new(&rows).expect("the keys are valid")
});

/// Reads the text as the code of a ticket.
///
/// # Panics
/// If a code has a second spelling besides letter case and white space, or if any code but the signed one is valid.
pub fn check_ticket_code(text: &str) {
    let Some(code) = SignedCode::parse(text) else { return assert_eq!(KEYS.verify(text), None) };
    let written = code.encode();
    assert_eq!(written, text.trim().to_ascii_uppercase());
    let signed = KEYS.sign(code.claims);
    assert_eq!(KEYS.verify(&signed), Some(code.claims));
    assert_eq!(KEYS.verify(text), (written == signed).then_some(code.claims));
}
