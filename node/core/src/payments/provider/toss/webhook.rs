//! The parts of the provider's webhooks that are read. They only tell which payment to look up.

use http::HeaderMap;
use serde::Deserialize;

use crate::payments::PaymentName;
use crate::payments::provider::webhook::{PaymentHint, ReadWebhook, WebhookFault, WebhookMessage};

/// Longest id that is accepted: those of the provider are far shorter.
const TEXT_BYTES_MAX: usize = 800;
/// Header with the provider's id of a webhook.
const TRANSMISSION_ID: &str = "tosspayments-webhook-transmission-id";
const TRANSMISSION_BYTES_MAX: usize = 200;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct WebhookBody {
    event_type: Option<String>,
    data: Option<WebhookData>,
    // A deposit's webhook has its fields here instead of in `data`.
    order_id: Option<String>,
    secret: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct WebhookData {
    order_id: Option<String>,
    payment_key: Option<String>,
    status: Option<String>,
    virtual_account: Option<WebhookAccount>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct WebhookAccount {
    refund_status: Option<String>,
}

pub(in crate::payments::provider) fn read_webhook(
    headers: &HeaderMap,
    body: &[u8],
) -> Result<ReadWebhook, WebhookFault> {
    let id = headers.get(TRANSMISSION_ID).and_then(|value| value.to_str().ok());
    let id = id.filter(|id| !id.is_empty() && id.len() <= TRANSMISSION_BYTES_MAX);
    let id = id.ok_or_else(|| WebhookFault::Malformed(format!("{TRANSMISSION_ID}: required")))?;
    Ok(ReadWebhook { id: id.to_owned(), message: parse_body(body).map_err(WebhookFault::Malformed)? })
}

/// Fails if the body is not JSON, or lacks a field that its kind must have.
fn parse_body(body: &[u8]) -> Result<WebhookMessage, String> {
    let wire: WebhookBody =
        serde_json::from_slice(body).map_err(|error| format!("not a webhook: {error}"))?;
    let text = |text: Option<String>, field: &str| {
        let text = text.filter(|text| !text.is_empty() && text.len() <= TEXT_BYTES_MAX);
        text.ok_or_else(|| format!("{field}: required, at most {TEXT_BYTES_MAX} bytes"))
    };
    match wire.event_type.as_deref() {
        Some("PAYMENT_STATUS_CHANGED") => {
            let data = wire.data.ok_or("data: required")?;
            let payment = PaymentName {
                order_reference: text(data.order_id, "data.orderId")?,
                payment_key: text(data.payment_key, "data.paymentKey")?,
            };
            let refund_status = data.virtual_account.and_then(|account| account.refund_status);
            let hint = match text(data.status, "data.status")?.as_str() {
                _ if matches!(refund_status.as_deref(), Some("FAILED" | "PARTIAL_FAILED")) => {
                    PaymentHint::Trouble
                }
                "DONE" => PaymentHint::Captured,
                "PARTIAL_CANCELED" => PaymentHint::PartlyRefunded,
                "CANCELED" => PaymentHint::Cancelled,
                "ABORTED" | "EXPIRED" => PaymentHint::Failed,
                _ => PaymentHint::Changed,
            };
            Ok(WebhookMessage::Payment { payment, hint })
        }
        None | Some("DEPOSIT_CALLBACK") => Ok(WebhookMessage::Deposit {
            order_reference: text(wire.order_id, "orderId")?,
            secret: text(wire.secret, "secret")?,
        }),
        Some(_) => Ok(WebhookMessage::Other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(body: &str, expected: Result<WebhookMessage, &str>) {
        let read = parse_body(body.as_bytes());
        match (read, expected) {
            (Ok(message), Ok(expected)) => assert_eq!(message, expected),
            (Err(error), Err(start)) => assert!(error.starts_with(start), "{error}"),
            (read, expected) => panic!("{read:?} is not {expected:?}"),
        }
    }

    #[test]
    fn a_changed_payment_names_itself() {
        check(
            r#"{"eventType":"PAYMENT_STATUS_CHANGED","createdAt":"x","data":{"paymentKey":"k","orderId":"order-1","status":"DONE","more":1}}"#,
            Ok(WebhookMessage::Payment {
                payment: PaymentName { order_reference: "order-1".into(), payment_key: "k".into() },
                hint: PaymentHint::Captured,
            }),
        );
        let without = |field: &str| {
            let mut data = serde_json::json!({ "paymentKey": "k", "orderId": "order-1", "status": "DONE" });
            data.as_object_mut().and_then(|data| data.remove(field)).expect("it was there");
            serde_json::json!({ "eventType": "PAYMENT_STATUS_CHANGED", "data": data }).to_string()
        };
        check(&without("paymentKey"), Err("data.paymentKey"));
        check(&without("orderId"), Err("data.orderId"));
        check(&without("status"), Err("data.status"));
        check(r#"{"eventType":"PAYMENT_STATUS_CHANGED"}"#, Err("data: required"));
    }

    #[test]
    fn a_deposit_names_its_order() {
        check(
            r#"{"createdAt":"x","secret":"s","status":"DONE","transactionKey":"t","orderId":"order-1"}"#,
            Ok(WebhookMessage::Deposit { order_reference: "order-1".into(), secret: "s".into() }),
        );
        check(r#"{"secret":"s","status":"DONE"}"#, Err("orderId"));
        let long = format!(r#"{{"secret":"{}","orderId":"order-1"}}"#, "s".repeat(801));
        check(&long, Err("secret"));
    }

    #[test]
    fn other_events_are_let_go_and_rubbish_is_not() {
        check(r#"{"eventType":"PAYOUT_STATUS_CHANGED","data":{}}"#, Ok(WebhookMessage::Other));
        for rubbish in ["", "[]", "{", r#""text""#, r#"{"eventType":7}"#] {
            assert!(parse_body(rubbish.as_bytes()).is_err(), "{rubbish}");
        }
    }
}
