//! A provider's webhook, as far as the node reads it. It only tells which payment to look up.

use super::gateway::PaymentName;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReadWebhook {
    /// The provider's id, which stays the same when the webhook is sent again.
    pub(crate) id: String,
    pub(crate) message: WebhookMessage,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WebhookMessage {
    /// A payment changed.
    Payment { payment: PaymentName, hint: PaymentHint },
    /// Money was paid into a virtual account, or the bank took it back.
    Deposit {
        order_reference: String,
        /// Shows that the provider sent the webhook, see [`Deposit`](crate::payments::Deposit).
        secret: String,
    },
    /// An event that is not about this server's payments.
    Other,
}

/// The change that a webhook reports. If the order shows it already, the provider need not be asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PaymentHint {
    Captured,
    PartlyRefunded,
    /// Refunded as a whole, or cancelled before a capture.
    Cancelled,
    Failed,
    /// A failed refund or a dispute, which no order shows.
    Trouble,
    /// Any other change.
    Changed,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WebhookFault {
    Malformed(String),
    /// Its signature is wrong or too old.
    Forged,
    /// The provider does not say which payment it is about.
    Unavailable,
}
