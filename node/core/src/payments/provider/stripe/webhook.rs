//! Verifies Stripe's webhooks, and reads which change they report.

use data_encoding::HEXLOWER_PERMISSIVE;
use earlybird_engine::Timestamp;
use ring::hmac;
use serde::Deserialize;
use subtle::ConstantTimeEq as _;

use super::wire::MovementObject;
use crate::payments::provider::webhook::PaymentHint;

/// How far the time of a signature may be from ours, as in Stripe's libraries.
const TOLERANCE_S: u64 = 300;
const ID_BYTES_MAX: usize = 200;

#[derive(Deserialize)]
struct EventObject {
    id: String,
    #[serde(rename = "type")]
    kind: String,
    livemode: bool,
    data: EventData,
}

#[derive(Deserialize)]
struct EventData {
    object: serde_json::Value,
    #[serde(default)]
    previous_attributes: serde_json::Value,
}

pub(super) struct StripeEvent {
    pub(super) id: String,
    /// None for an event that needs no review.
    pub(super) change: Option<(PaymentHint, MovementObject)>,
}

/// Whether a `Stripe-Signature` header has a recent signature of the body. It has several while a secret is rotated.
pub(super) fn is_signed(secret: &str, header: &str, body: &[u8], now: Timestamp) -> bool {
    let list_values = |name: &'static str| header.split(',').filter_map(move |part| part.strip_prefix(name));
    let Some(time) = list_values("t=").next() else { return false };
    if !time.parse::<u64>().is_ok_and(|time_s| time_s.abs_diff(now.0 / 1_000) <= TOLERANCE_S) {
        return false;
    }
    let mut signed = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()));
    [time.as_bytes(), b".", body].iter().for_each(|part| signed.update(part));
    let expected = signed.sign();
    let mut signatures =
        list_values("v1=").filter_map(|text| HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok());
    signatures.any(|signature| signature.ct_eq(expected.as_ref()).into())
}

/// An endpoint may get the events of the other mode too. They are about other payments than this account's.
pub(super) fn parse_event(body: &[u8], is_live: bool) -> Result<StripeEvent, String> {
    let event: EventObject =
        serde_json::from_slice(body).map_err(|error| format!("not an event: {error}"))?;
    if event.id.is_empty() || event.id.len() > ID_BYTES_MAX {
        return Err(format!("id: required, at most {ID_BYTES_MAX} bytes"));
    }
    let hint = match event.kind.as_str() {
        _ if event.livemode != is_live => None,
        "payment_intent.succeeded" => Some(PaymentHint::Captured),
        "payment_intent.payment_failed" | "payment_intent.canceled" => Some(PaymentHint::Failed),
        "refund.created" => Some(PaymentHint::PartlyRefunded),
        "refund.failed" | "refund.updated" => Some(PaymentHint::Trouble),
        kind => kind.starts_with("charge.dispute.").then_some(PaymentHint::Trouble),
    };
    let Some(hint) = hint else { return Ok(StripeEvent { id: event.id, change: None }) };
    let object =
        MovementObject::deserialize(event.data.object).map_err(|error| format!("data.object: {error}"))?;
    // Most updates of a refund only add the bank's reference.
    let is_news = event.kind != "refund.updated"
        || event.data.previous_attributes["pending_reason"] == "insufficient_funds"
        || event.data.previous_attributes["status"] == "pending"
        || matches!(object.status.as_deref(), Some("failed" | "canceled"));
    Ok(StripeEvent { id: event.id, change: is_news.then_some((hint, object)) })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// From `stripe.WebhookSignature` of Stripe's Python library, for the body `{}` at this time.
    const SIGNATURE: &str = "bbdb619096d4ecc6af75964fe2e4e9749c006ec57f6af2ddbd656b4749b9887d";
    const SIGNED_AT_S: u64 = 1_800_000_000;

    #[test]
    fn signature_must_be_of_this_body_and_secret_and_recent() {
        let check = |secret, header: &str, body: &str, age_s: u64| {
            is_signed(secret, header, body.as_bytes(), Timestamp((SIGNED_AT_S + age_s) * 1_000))
        };
        let header = format!("t={SIGNED_AT_S},v1={SIGNATURE}");
        assert!(check("whsec_1", &header, "{}", 300));
        assert!(check("whsec_1", &format!("t={SIGNED_AT_S},v1=00,v1=x,v1={SIGNATURE},v0=00"), "{}", 0));
        assert!(!check("whsec_1", &header, "{}", 301));
        assert!(!check("whsec_1", &header, "{ }", 0));
        assert!(!check("whsec_2", &header, "{}", 0));
        for wrong in [
            "",
            "t=,v1=",
            &format!("v1={SIGNATURE}"),
            &header.replace("v1", "v0"),
            &header.replace("t=18", "t=018"),
        ] {
            assert!(!check("whsec_1", wrong, "{}", 0), "{wrong}");
        }
    }

    #[test]
    fn only_events_that_can_change_an_order_have_a_hint() {
        for (kind, status, livemode, expected) in [
            ("payment_intent.succeeded", "succeeded", false, Some(PaymentHint::Captured)),
            ("payment_intent.succeeded", "succeeded", true, None),
            ("payment_intent.created", "requires_payment_method", false, None),
            ("refund.updated", "succeeded", false, None),
            ("refund.updated", "canceled", false, Some(PaymentHint::Trouble)),
            ("charge.dispute.closed", "lost", false, Some(PaymentHint::Trouble)),
            ("something.new", "", false, None),
        ] {
            let object = serde_json::json!({ "object": "x", "amount": 1, "currency": "eur", "status": status, "metadata": null });
            let event = serde_json::json!({ "id": "evt_1", "type": kind, "livemode": livemode, "data": { "object": object } });
            let change = parse_event(event.to_string().as_bytes(), false).unwrap().change;
            assert_eq!(change.map(|(hint, _)| hint), expected, "{kind}");
        }
    }
}
