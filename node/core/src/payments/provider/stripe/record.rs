//! Converts Stripe's objects into records. A value that is not understood is an error, never a guess.

use earlybird_engine::Receipt;

use super::amount::from_stripe;
use super::wire::{DisputeObject, IntentObject, REFUND_MARK, RefundObject};
use crate::payments::provider::gateway::{
    BankRefund, CancelRecord, CancelState, Dispute, PaymentRecord, PaymentState, RefundWindow,
};
use crate::payments::provider::intents::{IntentState, NextAction};

/// The reason of a refund that has no mark of this server. An empty reason would mean that it may be ours.
const NOT_OURS: &str = "made at the provider";

/// The state of an intent that has not succeeded.
pub(super) fn read_open_state(intent: IntentObject) -> Result<IntentState, String> {
    Ok(match intent.status.as_str() {
        "requires_payment_method" | "requires_confirmation" => match intent.last_payment_error {
            Some(error) => IntentState::Failed(error.read_code().to_owned()),
            None => IntentState::Unconfirmed,
        },
        "requires_action" => IntentState::NeedsAction(NextAction {
            client_secret: intent.client_secret.ok_or("an action without a client secret")?.into(),
            redirect_url: intent
                .next_action
                .and_then(|action| action.redirect_to_url?.url)
                .unwrap_or_default()
                .into(),
        }),
        "processing" => IntentState::Processing,
        // This server never asks for a manual capture, so the authorisation is cancelled.
        "requires_capture" => IntentState::Failed(intent.status),
        "canceled" => IntentState::Cancelled,
        other => return Err(format!("status {other} is not known")),
    })
}

/// A pending refund counts as done once it has its funds. Some methods keep it pending for a week, and every refund can still fail later.
pub(super) fn read_refund_state(refund: &RefundObject) -> CancelState {
    match refund.status.as_str() {
        "pending" if refund.pending_reason.as_deref() == Some("insufficient_funds") => {
            CancelState::AwaitingFunds
        }
        "succeeded" | "pending" => CancelState::Done,
        "failed" | "canceled" => CancelState::Failed,
        _ => CancelState::UnderWay,
    }
}

pub(super) fn read_refund_failure(refund: &RefundObject) -> String {
    refund.failure_reason.as_ref().unwrap_or(&refund.status).clone()
}

/// A method whose window is not known gets a short one.
fn find_refund_window(method: &str) -> RefundWindow {
    match method {
        "card" | "link" => RefundWindow::Unlimited,
        "bancontact" | "ideal" | "klarna" | "paypal" => RefundWindow::Days(180),
        _ => RefundWindow::Days(30),
    }
}

/// `refunds` are all of the intent's, the newest first.
pub(super) fn read_payment(
    account: &str,
    intent: &IntentObject,
    refunds: &[RefundObject],
    disputes: &[DisputeObject],
) -> Result<PaymentRecord, String> {
    let to_minor = |amount| from_stripe(amount, &intent.currency);
    let amount_minor = to_minor(intent.amount)?;
    let (mut balance_minor, mut cancels, mut bank_refund) = (amount_minor, Vec::new(), BankRefund::NoResult);
    for refund in refunds.iter().rev() {
        let (amount_minor, state) = (to_minor(refund.amount)?, read_refund_state(refund));
        match state {
            CancelState::Failed => bank_refund = BankRefund::Returned(read_refund_failure(refund)),
            CancelState::Done | CancelState::UnderWay | CancelState::AwaitingFunds => {
                balance_minor = balance_minor.saturating_sub(amount_minor)
            }
        }
        let reason = refund.metadata.get(REFUND_MARK).unwrap_or_else(|| NOT_OURS.to_owned());
        cancels.push(CancelRecord { transaction_key: refund.id.clone(), amount_minor, reason, state });
    }
    let mut dispute: Option<Dispute> = None;
    for listed in disputes {
        let status = listed.status.clone();
        match status.as_str() {
            // An inquiry withdraws no money, and allows refunds.
            "won" | "warning_needs_response" | "warning_under_review" | "warning_closed" => {}
            "lost" | "prevented" => {
                balance_minor = balance_minor.saturating_sub(to_minor(listed.amount)?);
                dispute.get_or_insert(Dispute { status, open_minor: 0 });
            }
            _ => dispute = Some(Dispute { status, open_minor: to_minor(listed.amount)? }),
        }
    }
    let state = match intent.status.as_str() {
        "succeeded" if balance_minor > 0 => PaymentState::Captured,
        "succeeded" => PaymentState::Cancelled,
        "canceled" => PaymentState::Dead("CANCELED".to_owned()),
        _ => PaymentState::Open,
    };
    let url =
        intent.latest_charge.as_ref().and_then(|charge| charge.receipt_url.as_deref()).unwrap_or_default();
    let method = intent
        .latest_charge
        .as_ref()
        .and_then(|charge| Some(charge.payment_method_details.as_ref()?.kind.as_str()));
    Ok(PaymentRecord {
        refund_window: find_refund_window(method.unwrap_or_default()),
        payment: intent.metadata.read_payment_name().ok_or("the metadata of the intent names no order")?,
        state,
        amount_minor,
        balance_minor: balance_minor.max(0),
        tax_free_minor: 0,
        currency: intent.currency.to_ascii_uppercase(),
        receipt: Receipt { merchant_account: account.into(), url: url.into() },
        cancels,
        bank_refund,
        dispute,
    })
}
