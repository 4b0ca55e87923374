//! Fields of contacts, searches, typed numbers, booking references, the settings of mail, and the refusals of a mail server.

#![cfg_attr(feature = "libfuzzer", no_main)]

// The module is private in its crate.
#[path = "../../../node/mail/src/refusal.rs"]
mod refusal;

use earlybird_core::config::{SmtpServer, parse_mailbox};
use earlybird_core::mail::SmtpOutcome;
use earlybird_text::decimals::parse_percent;
use earlybird_text::money::{format_amount, parse_amount};
use earlybird_text::search::{BookingReference, BuyerSearch, list_contact_keys};

use self::refusal::{SmtpStep, classify_refusal};

const SEEDS: [&str; 9] = [
    "1.250,50 €",
    "550 5.1.1 unknown sender",
    "José 김민지",
    "kim@예시.한국",
    "+44 (0)20 7946 0018",
    "en_GB",
    "cmrt 17",
    "Box office <tickets@example.com>",
    "smtp://box%40hall:secret@mail.example:587?tls=required",
];

earlybird_fuzz::target!(SEEDS, |input| {
    let typed = String::from_utf8_lossy(input);
    earlybird_text::contacts::check_typed_field(&typed);
    assert!(BuyerSearch::new(&typed).finds_contact(&list_contact_keys(&typed, "", &typed)));
    assert!(parse_percent(&typed, 3).is_none_or(|scaled| scaled <= 100_000));
    for currency in ["EUR", "KRW", "KWD"] {
        if let Ok(minor) = parse_amount(&typed, currency) {
            assert_eq!(parse_amount(&format_amount(minor, currency), currency), Ok(minor));
        }
    }
    assert!(
        earlybird_text::toml_faults::explain_toml_error(&typed, Some(input.len() / 2..0), &typed)
            .starts_with("line ")
    );
    if let Some(reference) = BookingReference::parse(&typed) {
        assert_eq!(BookingReference::parse(&reference.to_string()), Some(reference));
    }
    assert!(
        parse_mailbox(&typed).is_none_or(|(name, address)| !(name + &address).contains(char::is_control))
    );
    assert!(!SmtpServer::parse(&typed).is_ok_and(|server| server.host.is_empty()));
    for step in [SmtpStep::Sender, SmtpStep::Recipient, SmtpStep::Content] {
        assert_ne!(classify_refusal(step, Some(450), &typed), SmtpOutcome::Refused);
        assert_ne!(classify_refusal(step, Some(550), &typed), SmtpOutcome::Throttled);
    }
});
