//! Webhooks: what the shop is told without asking.

use provider_sim::WebhookEvent;
use serde_json::json;

use crate::payment::Payment;
use crate::time::{created, now};

/// What the shop is told.
#[derive(Debug)]
pub enum Event {
    /// A payment has another status.
    StatusChanged(Box<Payment>),
    /// A deposit came to a virtual account, or was taken back.
    Deposit(Box<Payment>),
}

impl WebhookEvent for Event {
    fn write_body(&self) -> String {
        let body = match self {
            Self::StatusChanged(payment) => json!({
                "eventType": "PAYMENT_STATUS_CHANGED",
                "createdAt": created(now()),
                "data": payment,
            }),
            Self::Deposit(payment) => json!({
                "createdAt": created(now()),
                "secret": payment.secret,
                "status": payment.status,
                "transactionKey": payment.last_transaction_key,
                "orderId": payment.order_id,
            }),
        };
        body.to_string()
    }

    fn write_headers(&self, transmission: &str, retried: u32) -> Vec<(&'static str, String)> {
        vec![
            ("tosspayments-webhook-transmission-id", transmission.to_owned()),
            ("tosspayments-webhook-transmission-time", created(now())),
            ("tosspayments-webhook-transmission-retried-count", retried.to_string()),
        ]
    }
}
