//! The gateway to Toss Payments.
//!
//! ```text
//!  confirm_charge ──► POST /v1/payments/confirm ─────────────┐
//!  find_payment   ──► GET  /v1/payments/{paymentKey} ────────┼─► code or record ──► is it about this payment? ──► outcome
//!  cancel_payment ──► POST /v1/payments/{paymentKey}/cancel ─┘
//! ```
//!
//! Invariant: an outcome is definite only if the provider said so about this very payment. After a time-out, an answer that
//! cannot be parsed, an unlisted error code or another amount it is unknown.

mod amount;
mod client;
mod codes;
pub(in crate::payments) mod merchant_accounts;
mod record;
mod webhook;
mod wire;

use async_trait::async_trait;
use secrecy::SecretString;

use self::client::{CallOutcome, Client};
pub(super) use self::codes::classify_code;
use self::codes::{Meaning, TossCall};
pub(super) use self::webhook::read_webhook;
use self::wire::{CancelRequest, ConfirmRequest, PaymentObject, RefundReceiveAccount, Refusal};
use super::gateway::{
    CancelState, Cancellation, Charge, Confirmation, GatewayError, PaymentGateway, PaymentName,
    PaymentRecord, PaymentState, TransactionPage, Window,
};
use super::health::KeyRefusals;
use super::http::ConnectProvider;
use crate::config::PaymentsConfig;

/// The provider's limit for a page.
const PAGE_TRANSACTIONS_MAX: usize = 5_000;
const HOME_CURRENCY: &str = "KRW";

pub struct TossGateway {
    client: Client,
    key_refusals: KeyRefusals,
}

impl TossGateway {
    /// Connects when the first call is made.
    ///
    /// # Errors
    /// The address has a form that cannot work, or the key would go over the network in the clear.
    pub fn new(
        config: &PaymentsConfig,
        secret_key: &SecretString,
        connect: impl ConnectProvider,
    ) -> anyhow::Result<Self> {
        Ok(Self { client: Client::new(config, secret_key, connect)?, key_refusals: KeyRefusals::default() })
    }

    /// Returns the provider's answer to a call. An error is definite only if its code is final for that call.
    fn check_outcome<T>(&self, outcome: CallOutcome<T>, call: TossCall) -> Result<T, GatewayError> {
        let (refusal, is_kept) = match outcome {
            CallOutcome::Done(done) => return Ok(done),
            CallOutcome::Silence(why) => return Err(GatewayError::from_silence(why)),
            CallOutcome::Refused { refusal, is_kept } => (refusal, is_kept),
        };
        let Refusal { code, message } = refusal;
        let meaning = codes::find_meaning(call, &code);
        if meaning == Meaning::Misconfigured {
            return Err(self.key_refusals.report(code));
        }
        if meaning == Meaning::Final {
            self.key_refusals.report_decline(&code, &message);
            return Err(GatewayError::Declined(code));
        }
        // The provider may repeat even an internal error to its key, and a refund must not wait for that key.
        let is_answered = (is_kept || call == TossCall::Cancel) && meaning != Meaning::StillProcessing;
        Err(GatewayError::Unknown { why: format!("{code}: {message}"), is_answered, code })
    }
}

#[async_trait]
impl PaymentGateway for TossGateway {
    async fn confirm_charge(&self, charge: &Charge) -> Result<Confirmation, GatewayError> {
        let Some(amount) = amount::from_minor(charge.amount_minor, &charge.currency) else {
            return Err(GatewayError::Declined("INVALID_AMOUNT".to_owned()));
        };
        let PaymentName { order_reference, payment_key } = &charge.payment;
        let request = ConfirmRequest { payment_key, order_id: order_reference, amount };
        let path = ["payments", "confirm"];
        let outcome =
            self.client.post_request::<PaymentObject>(&path, &charge.idempotency_key, &request).await;
        let payment = self.check_outcome(outcome, TossCall::Confirm)?;
        let record = record::read_payment(payment).map_err(GatewayError::from_indefinite_answer)?;
        record.check_charge(charge)?;
        match record.state {
            PaymentState::Captured => Ok(Confirmation::Captured(record.receipt)),
            PaymentState::AwaitingDeposit(deposit) => Ok(Confirmation::AwaitingDeposit(deposit)),
            other => Err(GatewayError::from_indefinite_answer(format!("confirmed, and yet {other:?}"))),
        }
    }

    async fn find_payment(&self, payment: &PaymentName) -> Result<Option<PaymentRecord>, GatewayError> {
        // As a segment of a path these two are dropped, so no payment can have them as its key.
        if matches!(payment.payment_key.as_str(), "." | "..") {
            return Ok(None);
        }
        let outcome = self.client.get_resource::<PaymentObject>(&["payments", &payment.payment_key]).await;
        match self.check_outcome(outcome, TossCall::Query) {
            Ok(payment) => {
                record::read_payment(payment).map(Some).map_err(GatewayError::from_indefinite_answer)
            }
            Err(GatewayError::Declined(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    async fn cancel_payment(&self, cancellation: &Cancellation) -> Result<(), GatewayError> {
        let currency = cancellation.currency.as_str();
        let convert = |minor| {
            amount::from_minor(minor, currency)
                .ok_or_else(|| GatewayError::Declined("INVALID_AMOUNT".to_owned()))
        };
        let cancel_amount = cancellation.amount_minor.map(convert).transpose()?;
        let tax_free_amount =
            Some(cancellation.tax_free_minor).filter(|minor| *minor > 0).map(convert).transpose()?;
        let refundable_amount = cancellation.if_balance_minor.map(convert).transpose()?;
        let currency = (cancel_amount.is_some() && currency != HOME_CURRENCY).then_some(currency);
        let refund_receive_account =
            cancellation.refund_account.as_ref().map(|account| RefundReceiveAccount {
                bank: &account.bank_code,
                account_number: &account.account_number,
                holder_name: &account.holder_name,
            });
        let reason = &cancellation.reason;
        let request = CancelRequest {
            cancel_reason: reason,
            cancel_amount,
            tax_free_amount,
            refundable_amount,
            currency,
            refund_receive_account,
        };
        let path = ["payments", &cancellation.payment.payment_key, "cancel"];
        let key = match cancellation.tax_free_minor {
            0 => cancellation.idempotency_key.clone(),
            // Under the same key, the provider would repeat its refusal of an attempt with another tax-free part.
            minor => format!("{}:tax-free-{minor}", cancellation.idempotency_key),
        };
        let outcome = self.client.post_request::<PaymentObject>(&path, &key, &request).await;
        let payment = self.check_outcome(outcome, TossCall::Cancel)?;
        let record = record::read_payment(payment).map_err(GatewayError::from_indefinite_answer)?;
        if record.payment != cancellation.payment {
            return Err(GatewayError::from_indefinite_answer("the provider answered about another payment"));
        }
        let mut ours = record.cancels.iter().filter(|cancel| cancel.reason == *reason);
        if ours.any(|cancel| cancel.state != CancelState::Done) {
            return Err(GatewayError::from_indefinite_answer("the refund has not arrived yet"));
        }
        Ok(())
    }

    async fn list_transactions(
        &self,
        _performance: Option<&str>,
        window: Window,
        after: Option<&str>,
        limit: usize,
    ) -> Result<TransactionPage, GatewayError> {
        let time = |at| {
            wire::format_local_time(at)
                .ok_or_else(|| GatewayError::from_indefinite_answer("not a time of the calendar"))
        };
        // The provider takes whole seconds. One more second, so that the end is not rounded down.
        let (from, to) = (time(window.from)?, time(earlybird_engine::Timestamp(window.to.0 + 1_000))?);
        let limit = limit.min(PAGE_TRANSACTIONS_MAX);
        let limit_text = limit.to_string();
        let mut query = vec![("startDate", from.as_str()), ("endDate", &to), ("limit", &limit_text)];
        query.extend(after.map(|after| ("startingAfter", after)));
        let outcome = self.client.get_listing::<Vec<serde_json::Value>>(&["transactions"], &query).await;
        let listed = self.check_outcome(outcome, TossCall::Query)?;
        let page = record::read_transactions(&listed);
        // Without any key to go on from, the rest of the window would be left out unnoticed.
        if listed.len() >= limit && page.next_after.is_none() {
            return Err(GatewayError::from_indefinite_answer("a page of transactions without keys"));
        }
        Ok(TransactionPage { next_after: page.next_after.filter(|_| listed.len() >= limit), ..page })
    }
}
