//! The parts of the provider's JSON that are sent or read.

use earlybird_engine::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use serde::{Deserialize, Serialize};
use serde_json::Number;

use crate::runtime::time::from_calendar;

/// Zone of the provider's times that have no offset.
const KOREA: Offset = Offset::constant(9);

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ConfirmRequest<'a> {
    pub(super) payment_key: &'a str,
    pub(super) order_id: &'a str,
    pub(super) amount: Number,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct CancelRequest<'a> {
    pub(super) cancel_reason: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) cancel_amount: Option<Number>,
    /// The tax-free part of `cancel_amount`. The provider's default is 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) tax_free_amount: Option<Number>,
    /// The provider refuses the call if the payment has another balance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) refundable_amount: Option<Number>,
    /// Required with a `cancel_amount` in a foreign currency.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) currency: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) refund_receive_account: Option<RefundReceiveAccount<'a>>,
}

/// The buyer's bank account.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct RefundReceiveAccount<'a> {
    pub(super) bank: &'a str,
    pub(super) account_number: &'a str,
    pub(super) holder_name: &'a str,
}

/// Body of an error response.
#[derive(Debug, Deserialize)]
pub(super) struct Refusal {
    pub(super) code: String,
    #[serde(default)]
    pub(super) message: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct PaymentObject {
    pub(super) payment_key: String,
    pub(super) order_id: String,
    pub(super) status: String,
    pub(super) currency: String,
    pub(super) total_amount: Number,
    pub(super) balance_amount: Number,
    pub(super) method: Option<String>,
    /// The tax-free part of `balance_amount`.
    pub(super) tax_free_amount: Option<Number>,
    pub(super) virtual_account: Option<VirtualAccount>,
    pub(super) cancels: Option<Vec<CancelObject>>,
    pub(super) failure: Option<FailureObject>,
    pub(super) secret: Option<String>,
    /// The merchant account.
    #[serde(default)]
    pub(super) m_id: String,
    pub(super) receipt: Option<ReceiptObject>,
}

/// The buyer's receipt.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct ReceiptObject {
    #[serde(default)]
    pub(super) url: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct VirtualAccount {
    #[serde(default)]
    pub(super) bank_code: String,
    #[serde(default)]
    pub(super) account_number: String,
    pub(super) due_date: Option<String>,
    pub(super) expired: Option<bool>,
    /// `NONE`, `PENDING`, `FAILED`, `PARTIAL_FAILED` or `COMPLETED`.
    pub(super) refund_status: Option<String>,
}

/// An element of `cancels`: a refund.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct CancelObject {
    pub(super) transaction_key: String,
    pub(super) cancel_amount: Number,
    pub(super) cancel_reason: Option<String>,
    pub(super) cancel_status: Option<String>,
}

/// Why a payment was declined.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct FailureObject {
    pub(super) code: String,
}

/// An element of `GET /v1/transactions`.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct TransactionObject {
    pub(super) transaction_key: String,
    pub(super) payment_key: String,
    pub(super) order_id: String,
    pub(super) status: String,
    pub(super) currency: String,
    pub(super) amount: Number,
    pub(super) transaction_at: String,
}

/// Parses a time of the provider: with an offset, or in Korean time.
pub(super) fn parse_time(text: &str) -> Option<Timestamp> {
    let local = || KOREA.to_timestamp(DateTime::strptime("%Y-%m-%dT%H:%M:%S%.f", text)?);
    from_calendar(text.parse::<jiff::Timestamp>().or_else(|_| local()).ok()?)
}

/// Formats a time for the provider's queries: Korean time, rounded down to the second.
pub(super) fn format_local_time(at: Timestamp) -> Option<String> {
    let seconds = i64::try_from(at.0 / 1_000).ok()?;
    let time = KOREA.to_datetime(jiff::Timestamp::from_second(seconds).ok()?);
    Some(time.strftime("%Y-%m-%dT%H:%M:%S").to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_read_with_and_without_their_offset() {
        let noon = Some(Timestamp(1_641_178_800_000));
        for text in ["2022-01-03T12:00:00+09:00", "2022-01-03T03:00:00Z", "2022-01-03T12:00:00"] {
            assert_eq!(parse_time(text), noon, "{text}");
        }
        assert_eq!(parse_time("2022-01-03T12:00:00.250"), Some(Timestamp(1_641_178_800_250)));
        for text in ["yesterday", "2022-01-03", "1969-12-31T00:00:00Z"] {
            assert_eq!(parse_time(text), None, "{text}");
        }
        assert_eq!(format_local_time(Timestamp(1_641_178_800_999)).as_deref(), Some("2022-01-03T12:00:00"));
    }
}
