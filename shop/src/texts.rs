//! The built-in templates and texts.

use earlybird_templates::BuiltInTexts;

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
        "old-link.html",
        "order.html",
        "orders.html",
        "parts.html",
        "payment.html",
        "queue.html",
        "refund.html",
        "resale.html",
        "retry.html",
        "seats.html",
        "sign-in.html",
        "tickets.html",
        "transfer.html",
        "waitlist.html"
    ],
    prepare: crate::filters::add_filters,
};
