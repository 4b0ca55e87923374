//! The meaning of the provider's error codes for each call. The code decides, never the HTTP status.
//!
//! A code is final if it says that the call had no effect and that the same call would be refused again. After any other code the
//! outcome is unknown. An earlier attempt may still have had an effect, so a caller reads the payment's record before it believes
//! the final code of a retry. The provider documents these codes, which are not final on purpose:
//!
//! | codes | reason |
//! |---|---|
//! | `ALREADY_PROCESSED_PAYMENT`, `ALREADY_CANCELED_PAYMENT`, `ALREADY_REFUND_PAYMENT` | An earlier attempt may have succeeded. |
//! | `NOT_MATCHES_REFUNDABLE_AMOUNT` | Another node may have made the same refund. |
//! | `PROVIDER_ERROR`, `COMMON_ERROR`, `CARD_PROCESSING_ERROR`, `UNKNOWN_PAYMENT_ERROR`, most `FAILED_*` | The fault may be temporary. |
//! | `FORBIDDEN_CONSECUTIVE_REQUEST`, `UNAPPROVED_ORDER_ID`, `NOT_AVAILABLE_BANK` for a cancel | A later attempt may succeed. |
//! | `NOT_FOUND_PAYMENT` for a confirm or a cancel | The payment may belong to another merchant account. |
//! | `NOT_FOUND` for a query | A wrong address could give the same answer. |

use crate::payments::provider::gateway::RefusalKind;

/// The calls that have their own tables of codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TossCall {
    Confirm,
    Cancel,
    Query,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Meaning {
    /// Not definite: the payment's record has to be read.
    Unknown,
    /// Not definite: the provider still works on the first request with this idempotency key, so the key is to be used again.
    StillProcessing,
    /// The charge is declined, the refund is refused, or the queried payment does not exist.
    Final,
    /// The provider does not accept our secret key.
    Misconfigured,
}

const WRONG_KEY: &[&str] = &["UNAUTHORIZED_KEY", "INVALID_API_KEY", "INCORRECT_BASIC_AUTH_FORMAT"];

/// Final for a confirm and for a cancel.
const BAD_REQUEST: &[&str] = &["INVALID_REQUEST", "FORBIDDEN_REQUEST", "INVALID_IDEMPOTENCY_KEY"];

/// Final for a confirm, like every code with one of the [`DECLINE_PREFIXES`].
const DECLINES: &[&str] = &[
    // The card or the account of the buyer.
    "REJECT_CARD_PAYMENT",
    "REJECT_CARD_COMPANY",
    "REJECT_ACCOUNT_PAYMENT",
    "REJECT_TOSSPAY_INVALID_ACCOUNT",
    "INVALID_REJECT_CARD",
    "INVALID_STOPPED_CARD",
    "INVALID_ACCOUNT_INFO_RE_REGISTER",
    "RESTRICTED_TRANSFER_ACCOUNT",
    // Authentication and fraud detection.
    "INVALID_PASSWORD",
    "INVALID_AUTHORIZE_AUTH",
    "FDS_ERROR",
    "NOT_FOUND_PAYMENT_SESSION",
    // The amount, or an option that the buyer chose.
    "BELOW_MINIMUM_AMOUNT",
    "NOT_ALLOWED_POINT_USE",
    "NOT_SUPPORTED_INSTALLMENT_PLAN_CARD_OR_MERCHANT",
    "NOT_SUPPORTED_MONTHLY_INSTALLMENT_PLAN",
    "NOT_SUPPORTED_MONTHLY_INSTALLMENT_PLAN_BELOW_AMOUNT",
    // The merchant's contract for this payment method.
    "NOT_FOUND_TERMINAL_ID",
    "INVALID_UNREGISTERED_SUBMALL",
    "NOT_REGISTERED_BUSINESS",
    // Outside service hours. A buyer cannot wait for them, but a refund can.
    "NOT_AVAILABLE_PAYMENT",
    "NOT_AVAILABLE_BANK",
];

const DECLINE_PREFIXES: &[&str] = &["EXCEED_MAX_", "INVALID_CARD_"];

/// Final for a cancel.
const REFUND_REFUSALS: &[&str] = &[
    // The payment.
    "NOT_CANCELABLE_PAYMENT",
    "NOT_CANCELABLE_PAYMENT_FOR_DORMANT_USER",
    "EXCEED_MAX_REFUND_DUE",
    "INVALID_CANCEL_REQUEST_ID",
    // The amount.
    "NOT_CANCELABLE_AMOUNT",
    "NOT_ALLOWED_PARTIAL_REFUND",
    "NOT_ALLOWED_PARTIAL_REFUND_WAITING_DEPOSIT",
    "EXCEED_CANCEL_AMOUNT_DISCOUNT_AMOUNT",
    "EXCEED_CANCEL_LIMIT",
];

/// Final for a cancel too: the bank account of the buyer is missing, or the provider cannot pay into it.
const ACCOUNT_REFUSALS: &[&str] = &[
    "INVALID_REFUND_ACCOUNT_INFO",
    "INVALID_REFUND_ACCOUNT_NUMBER",
    "INVALID_BANK",
    "FORBIDDEN_BANK_REFUND_REQUEST",
    "FAILED_CLOSED_ACCOUNT_REFUND",
    "REFUND_REJECTED",
];

/// The kind of a code that a settlement treats in its own way.
pub(in crate::payments::provider) fn classify_code(code: &str) -> RefusalKind {
    match code {
        "INVALID_REQUEST" | "FORBIDDEN_REQUEST" => RefusalKind::Vague,
        "NOT_FOUND_PAYMENT" => RefusalKind::NoSuchPayment,
        "NOT_MATCHES_REFUNDABLE_AMOUNT" => RefusalKind::BalanceChanged,
        _ if ACCOUNT_REFUSALS.contains(&code) => RefusalKind::BadRefundAccount,
        _ => RefusalKind::Other,
    }
}

pub(super) fn find_meaning(call: TossCall, code: &str) -> Meaning {
    let is_decline =
        || DECLINES.contains(&code) || DECLINE_PREFIXES.iter().any(|prefix| code.starts_with(prefix));
    match call {
        _ if WRONG_KEY.contains(&code) => Meaning::Misconfigured,
        _ if code == "IDEMPOTENT_REQUEST_PROCESSING" => Meaning::StillProcessing,
        TossCall::Confirm | TossCall::Cancel if BAD_REQUEST.contains(&code) => Meaning::Final,
        TossCall::Confirm if is_decline() && !REFUND_REFUSALS.contains(&code) => Meaning::Final,
        TossCall::Cancel if REFUND_REFUSALS.contains(&code) || ACCOUNT_REFUSALS.contains(&code) => {
            Meaning::Final
        }
        TossCall::Query if code == "NOT_FOUND_PAYMENT" => Meaning::Final,
        _ => Meaning::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use super::Meaning::{Final, Misconfigured, Unknown};
    use super::*;

    #[test]
    fn meaning_depends_on_the_call() {
        for (code, expected) in [
            ("EXCEED_MAX_DAILY_PAYMENT_COUNT", [Final, Unknown, Unknown]),
            ("EXCEED_MAX_REFUND_DUE", [Unknown, Final, Unknown]),
            ("NOT_AVAILABLE_BANK", [Final, Unknown, Unknown]),
            ("INVALID_REQUEST", [Final, Final, Unknown]),
            ("NOT_FOUND_PAYMENT", [Unknown, Unknown, Final]),
            ("UNAUTHORIZED_KEY", [Misconfigured; 3]),
            ("NOT_FOUND", [Unknown; 3]),
            ("SOMETHING_NEW", [Unknown; 3]),
            ("", [Unknown; 3]),
        ] {
            let found =
                [TossCall::Confirm, TossCall::Cancel, TossCall::Query].map(|call| find_meaning(call, code));
            assert_eq!(found, expected, "{code}");
        }
    }
}
