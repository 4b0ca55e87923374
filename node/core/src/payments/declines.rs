//! Sorts the providers' reasons for a decline by what the buyer can do about them.

use earlybird_engine::ACTION_NOT_COMPLETED;
use earlybird_proto::v1::order::DeclineCause;

/// The provider has neither made nor refused the payment.
pub(super) const PROVIDER_UNAVAILABLE: &str = "PROVIDER_UNAVAILABLE";
/// The provider does not let the node's key create a payment.
pub(super) const KEY_REFUSED: &str = "KEY_REFUSED";
/// The provider has money for the hold whose order is lost.
pub(super) const ALREADY_PAID: &str = "ALREADY_PAID";
/// Stripe's type for a request that it does not accept, whichever card is used.
pub(super) const INVALID_REQUEST: &str = "invalid_request_error";

/// Stripe writes its codes in lower case, and Toss in upper case.
#[must_use]
pub fn classify_decline(reason: &str) -> DeclineCause {
    match reason {
        "" => DeclineCause::Unspecified,
        "incorrect_cvc" | "invalid_cvc" => DeclineCause::WrongSecurityCode,
        "expired_card" | "invalid_expiry_month" | "invalid_expiry_year" | "INVALID_CARD_EXPIRATION" => {
            DeclineCause::CardExpired
        }
        "incorrect_number"
        | "invalid_number"
        | "incorrect_zip"
        | "INVALID_CARD_NUMBER"
        | "INVALID_PASSWORD" => DeclineCause::WrongCardDetails,
        "insufficient_funds" | "card_velocity_exceeded" | "REJECT_ACCOUNT_PAYMENT" => {
            DeclineCause::InsufficientFunds
        }
        "authentication_required"
        | "payment_intent_authentication_failure"
        | "payment_intent_payment_attempt_expired"
        | ACTION_NOT_COMPLETED => DeclineCause::NotConfirmed,
        "processing_error"
        | "issuer_not_available"
        | "payment_method_not_available"
        | "payment_method_provider_timeout"
        | "idempotency_error"
        | "NOT_AVAILABLE_PAYMENT"
        | "NOT_AVAILABLE_BANK"
        | PROVIDER_UNAVAILABLE => DeclineCause::ProviderUnavailable,
        // A token of another account or mode is a missing resource.
        "resource_missing"
        | "livemode_mismatch"
        | "testmode_charges_only"
        | "test_mode_live_card"
        | "payment_method_unactivated"
        | "payment_intent_incompatible_payment_method"
        | "payment_intent_redirect_confirmation_without_return_url"
        | "amount_too_large"
        | "NOT_A_CONFIRMATION_TOKEN"
        | "FORBIDDEN_REQUEST"
        | "NOT_FOUND_TERMINAL_ID"
        | "INVALID_UNREGISTERED_SUBMALL"
        | "NOT_REGISTERED_BUSINESS"
        | INVALID_REQUEST
        | KEY_REFUSED => DeclineCause::SetUp,
        ALREADY_PAID | "ALREADY_PROCESSED_PAYMENT" => DeclineCause::AlreadyPaid,
        _ => DeclineCause::Other,
    }
}
