//! The built-in templates and texts.

use std::path::Path;

use anyhow::ensure;
use earlybird_templates::{BuiltInTexts, Texts};

/// No page uses these texts, but a venue's copy of a released language file has them.
const REMOVED_TEXTS: [&str; 7] = [
    "words.apply_first",
    "words.no_coupon",
    "failures.EXCHANGE_UNKNOWN",
    "failures.OLDER_NODES",
    "failures.OUTCOME_UNKNOWN",
    "failures.REFUND_UNKNOWN",
    "seat_map.failures_OLDER_NODES",
];

macro_rules! embed_templates {
    ($($name:literal),*) => {
        &[$(($name, include_str!(concat!("../templates/", $name))),)*]
    };
}

pub(crate) const BUILT_IN_TEXTS: BuiltInTexts = BuiltInTexts {
    languages: &[("en", include_str!("../texts/en.toml")), ("ko", include_str!("../texts/ko.toml"))],
    layouts: embed_templates![
        "accept.html",
        "account.html",
        "address.html",
        "ballot.html",
        "cancel.html",
        "checkout.html",
        "correction.html",
        "disown.html",
        "document.html",
        "duplicate.html",
        "erasure.html",
        "event-row.html",
        "event.html",
        "events.html",
        "exchange-confirm.html",
        "exchange-seats.html",
        "exchange-tickets.html",
        "forget.html",
        "layout.html",
        "message.html",
        "notice.html",
        "old-link.html",
        "order.html",
        "orders.html",
        "parts.html",
        "payment.html",
        "programme-parts.html",
        "queue.html",
        "refund.html",
        "resale.html",
        "retry.html",
        "return.html",
        "seats.html",
        "show.html",
        "sign-in.html",
        "tickets.html",
        "transfer.html",
        "waitlist.html"
    ],
    prepare: crate::filters::add_filters,
};

/// The built-in templates and texts, and over them those of the venue's folder.
pub(crate) fn read_texts(folder: Option<&Path>) -> anyhow::Result<Texts> {
    let Some(folder) = folder else { return Ok(Texts::built_in(&BUILT_IN_TEXTS)) };
    let mut faults = Vec::new();
    let texts = Texts::read(&BUILT_IN_TEXTS, folder, &mut faults);
    faults
        .retain(|fault| !REMOVED_TEXTS.iter().any(|name| fault.ends_with(&format!("no text named {name}"))));
    ensure!(faults.is_empty(), "files_dir: {}", faults.join("\n"));
    Ok(texts)
}
