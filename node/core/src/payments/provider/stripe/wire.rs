//! The parts of Stripe's JSON that are read. Unknown fields are ignored.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::payments::PaymentName;

/// The keys of the metadata that tie Stripe's objects to an order and to a refund.
pub(super) const ORDER_REFERENCE: &str = "earlybird_order";
pub(super) const PAYMENT_KEY: &str = "earlybird_payment_key";
pub(super) const INSTALLATION: &str = "earlybird_installation";
pub(super) const REFUND_MARK: &str = "earlybird_refund";

#[derive(Default, Deserialize)]
pub(super) struct ObjectMetadata(Option<BTreeMap<String, String>>);

impl ObjectMetadata {
    pub(super) fn get(&self, key: &str) -> Option<String> {
        self.0.as_ref()?.get(key).cloned()
    }

    /// Whether another installation that shares the account has made the object.
    pub(super) fn is_foreign(&self, installation: &str) -> bool {
        self.get(INSTALLATION).is_some_and(|name| name != installation)
    }

    /// None for another shop's object, and for a refund or a dispute that this server has not made.
    pub(super) fn read_payment_name(&self) -> Option<PaymentName> {
        Some(PaymentName { order_reference: self.get(ORDER_REFERENCE)?, payment_key: self.get(PAYMENT_KEY)? })
    }
}

#[derive(Deserialize)]
pub(super) struct ErrorBody {
    pub(super) error: ErrorObject,
}

#[derive(Deserialize)]
pub(super) struct ErrorObject {
    #[serde(rename = "type")]
    pub(super) kind: String,
    pub(super) code: Option<String>,
    pub(super) decline_code: Option<String>,
    pub(super) message: Option<String>,
    /// Whether it is the stored response of an earlier request.
    #[serde(skip)]
    pub(super) is_replayed: bool,
}

impl ErrorObject {
    /// Its code and its message, without the parts of keys and client secrets that Stripe quotes.
    pub(super) fn describe(&self) -> String {
        let is_secret = |word: &str| {
            word.contains("_secret_")
                || ["sk_", "rk_"].iter().any(|start| word.trim_start_matches(['\'', '"']).starts_with(start))
        };
        let words = self
            .message
            .as_deref()
            .unwrap_or_default()
            .split(' ')
            .map(|word| if is_secret(word) { "(key)" } else { word });
        format!("{}: {}", self.read_code(), words.collect::<Vec<_>>().join(" "))
    }

    /// The most specific of its codes.
    pub(super) fn read_code(&self) -> &str {
        self.decline_code.as_deref().or(self.code.as_deref()).unwrap_or(&self.kind)
    }
}

#[derive(Deserialize)]
pub(super) struct ListObject<T> {
    pub(super) data: Vec<T>,
    pub(super) has_more: bool,
}

/// Any object, for its id and its metadata.
#[derive(Deserialize)]
pub(super) struct NamedObject {
    pub(super) id: String,
    #[serde(default)]
    pub(super) metadata: ObjectMetadata,
}

/// A PaymentIntent whose `latest_charge` is expanded.
#[derive(Deserialize)]
pub(super) struct IntentObject {
    pub(super) id: String,
    pub(super) status: String,
    pub(super) amount: i64,
    pub(super) currency: String,
    #[serde(default)]
    pub(super) metadata: ObjectMetadata,
    pub(super) client_secret: Option<String>,
    pub(super) next_action: Option<ActionObject>,
    pub(super) last_payment_error: Option<ErrorObject>,
    pub(super) latest_charge: Option<ChargeObject>,
}

#[derive(Deserialize)]
pub(super) struct ActionObject {
    pub(super) redirect_to_url: Option<RedirectObject>,
}

#[derive(Deserialize)]
pub(super) struct RedirectObject {
    pub(super) url: Option<String>,
}

#[derive(Deserialize)]
pub(super) struct ChargeObject {
    pub(super) receipt_url: Option<String>,
    #[serde(default)]
    pub(super) disputed: bool,
    /// The newest ten.
    pub(super) refunds: Option<ListObject<RefundObject>>,
    pub(super) payment_method_details: Option<MethodObject>,
}

#[derive(Deserialize)]
pub(super) struct MethodObject {
    #[serde(rename = "type")]
    pub(super) kind: String,
}

#[derive(Deserialize)]
pub(super) struct RefundObject {
    pub(super) id: String,
    pub(super) amount: i64,
    pub(super) status: String,
    pub(super) failure_reason: Option<String>,
    pub(super) pending_reason: Option<String>,
    #[serde(default)]
    pub(super) metadata: ObjectMetadata,
}

#[derive(Deserialize)]
pub(super) struct DisputeObject {
    pub(super) amount: i64,
    pub(super) status: String,
}

#[derive(Deserialize)]
pub(super) struct TokenObject {
    pub(super) payment_intent: Option<String>,
}

/// A balance transaction whose `source` is expanded. Its own amount is in the account's currency, so only the sign is used.
#[derive(Deserialize)]
pub(super) struct BalanceTransaction {
    pub(super) id: String,
    pub(super) amount: i64,
    pub(super) created: u64,
    #[serde(default)]
    pub(super) source: serde_json::Value,
}

/// An intent, a charge, a refund or a dispute, in an event or as the source of a transaction.
#[derive(Deserialize)]
pub(super) struct MovementObject {
    pub(super) object: String,
    pub(super) amount: i64,
    pub(super) currency: String,
    pub(super) status: Option<String>,
    pub(super) payment_intent: Option<String>,
    #[serde(default)]
    pub(super) metadata: ObjectMetadata,
}
