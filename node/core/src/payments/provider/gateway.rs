//! The types that all payment providers share, and the interface to one that charges in a single call.

use async_trait::async_trait;
use earlybird_engine::{ProviderRoute, Receipt, Timestamp};
use earlybird_persistence::RefundAccount;

/// The reason with which a refund of a disputed payment fails.
pub(crate) const DISPUTED: &str = "DISPUTED";

/// The code of the unknown outcome of a refund that is [`CancelState::AwaitingFunds`].
pub(crate) const AWAITING_FUNDS: &str = "AWAITING_FUNDS";
/// The code of a refund that was not made, because the seller's balance is too low. It can be sent again later.
pub(crate) const LACKS_FUNDS: &str = "LACKS_FUNDS";
/// The same as the stored answer to an earlier request, which says nothing of the present balance.
pub(crate) const LACKED_FUNDS: &str = "LACKED_FUNDS";

/// The two ids that identify a payment.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PaymentName {
    /// Our id: 6 to 64 letters, digits, `-` and `_`. The buyer's browser opens the provider's payment window with it, before
    /// there is an order. So it identifies the hold, and stays the same when a hold is paid again after a decline.
    pub order_reference: String,
    /// The provider's id, which the buyer's browser brings back from the payment window: a new one for each visit.
    pub payment_key: String,
}

/// A payment to be captured.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Charge {
    pub payment: PaymentName,
    pub route: ProviderRoute,
    pub amount_minor: i64,
    /// ISO 4217 code.
    pub currency: String,
    /// Unique to the order and the attempt, at most 300 characters. The provider repeats its answer to a key. So after an
    /// answer that was not definite the next attempt needs a new key, and after a time-out it needs the same key.
    pub idempotency_key: String,
}

/// A refund to be made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cancellation {
    pub payment: PaymentName,
    pub route: ProviderRoute,
    /// Whether nobody waits for it, so that other calls go first at a rate limit.
    pub can_wait: bool,
    /// In minor units. None refunds all that is left, or closes a virtual account that nobody has paid into.
    pub amount_minor: Option<i64>,
    /// The tax-free part of `amount_minor`.
    pub tax_free_minor: i64,
    /// If set, the provider refunds only while the payment has exactly this balance, in minor units.
    pub if_balance_minor: Option<i64>,
    /// ISO 4217 code.
    pub currency: String,
    /// Shown in the provider's books; at most 200 characters.
    pub reason: String,
    /// Unique to the refund and the attempt, as of a [`Charge`]. A provider that ignores `if_balance_minor` must use one key for each
    /// `reason` and `unfunded_attempts` instead.
    pub idempotency_key: String,
    /// The number of attempts that are known to have failed for lack of funds.
    pub unfunded_attempts: u32,
    /// The bank account that a deposit goes back to. Other means of payment need none.
    pub refund_account: Option<RefundAccount>,
}

/// The provider's answer to a charge that it accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Confirmation {
    Captured(Receipt),
    /// The buyer is to pay into a virtual account.
    AwaitingDeposit(Deposit),
}

/// A virtual account that a buyer is to pay into.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[debug("Deposit {{ deadline: {deadline:?}, .. }}")] // Without the secret.
pub struct Deposit {
    pub deadline: Option<Timestamp>,
    pub bank_code: String,
    pub account_number: String,
    /// The provider's webhooks about this deposit contain it, which shows that they are genuine.
    pub secret: String,
}

/// The provider's record of a payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PaymentRecord {
    pub payment: PaymentName,
    pub state: PaymentState,
    /// The amount charged or to be charged, in minor units.
    pub amount_minor: i64,
    /// The part of it that was not refunded, in minor units.
    pub balance_minor: i64,
    /// The tax-free part of `balance_minor`.
    pub tax_free_minor: i64,
    /// ISO 4217 code.
    pub currency: String,
    /// Empty if the provider does not tell.
    pub receipt: Receipt,
    /// Refunds, oldest first.
    pub cancels: Vec<CancelRecord>,
    pub bank_refund: BankRefund,
    pub refund_window: RefundWindow,
    /// None if there is none, or the seller has won it.
    pub dispute: Option<Dispute>,
}

/// For how long after a payment the provider refunds it. It depends on the payment method.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RefundWindow {
    #[default]
    Unlimited,
    Days(u64),
    SameKoreanMonth,
}

/// The buyer has asked the card's issuer for the money back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dispute {
    /// In the provider's words.
    pub status: String,
    /// The disputed amount while the dispute is open, in minor units. Once it is lost this is 0, and the payment's balance lacks it.
    pub open_minor: i64,
}

/// The state of the bank transfer that returns a deposit. The transfer runs days after the provider has accepted the refund. The
/// provider keeps one state for a payment, so a later refund replaces the state of an earlier one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BankRefund {
    /// The payment has no transfer, or its result is not known yet.
    NoResult,
    Completed,
    /// The buyer did not get the money. The text is the provider's status.
    Failed(String),
    /// A refund has failed, for this reason, and its money is in the balance again. It is owed only if the order has booked it.
    Returned(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PaymentState {
    /// Nothing was captured yet, and the charge may be confirmed.
    Open,
    /// The buyer is to pay into a virtual account.
    AwaitingDeposit(Deposit),
    /// Captured; a part may have been refunded.
    Captured,
    /// Refunded as a whole, or cancelled before anything was captured.
    Cancelled,
    /// Nothing was captured or ever will be, for the provider's reason.
    Dead(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CancelState {
    /// The money went back.
    Done,
    /// It may still go back, so the refund must not be sent again.
    UnderWay,
    /// The same, and the provider holds it until the seller's balance covers it.
    AwaitingFunds,
    /// It did not go back, and the refund may be sent again.
    Failed,
}

/// A refund in the provider's record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CancelRecord {
    pub transaction_key: String,
    pub amount_minor: i64,
    /// The reason that was sent with it; empty when the provider lists none.
    pub reason: String,
    pub state: CancelState,
}

/// A capture or a refund in the provider's books.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction {
    pub transaction_key: String,
    pub payment: PaymentName,
    pub direction: Direction,
    /// Never negative, in minor units.
    pub amount_minor: i64,
    /// ISO 4217 code.
    pub currency: String,
    pub at: Timestamp,
}

/// A transaction of which the provider's words are not understood.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnreadableTransaction {
    /// Empty if that is missing too.
    pub transaction_key: String,
    /// None if it does not tell.
    pub payment: Option<PaymentName>,
    pub why: String,
}

/// A part of a listing of transactions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TransactionPage {
    pub transactions: Vec<Transaction>,
    pub unreadable: Vec<UnreadableTransaction>,
    /// The key behind which the next page begins; none after the last page.
    pub next_after: Option<String>,
    /// The organiser whose merchant account comes here and is not listed, since its secret key is missing or the provider does not list it.
    pub refused_account: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// From the buyer.
    Captured,
    /// Back to the buyer.
    Cancelled,
    /// The payment changed its state, for example because a virtual account was issued. The amount is only the price.
    Neither,
}

/// A span of time, without its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    pub from: Timestamp,
    pub to: Timestamp,
}

/// Why a call to the provider did not succeed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GatewayError {
    /// Definite: it was not done and will not be.
    #[error("declined: {0}")]
    Declined(String),
    /// It may have been done: read the payment's record before anything else.
    #[error("outcome unknown: {why}")]
    Unknown {
        why: String,
        /// Whether the provider answered, and so would repeat that answer to the same idempotency key.
        is_answered: bool,
        /// The code of the provider's refusal; empty if it gave none.
        code: String,
    },
    /// The provider does not accept our secret key, or this node has none for the account. Until an operator corrects it, no payment can be settled.
    #[error("the provider does not accept our key: {0}")]
    Misconfigured(String),
}

/// The kinds of a provider's codes that a settlement treats in their own way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RefusalKind {
    /// It names no cause. The payment's record may show another order or amount.
    Vague,
    NoSuchPayment,
    /// The `if_balance_minor` of a refund no longer holds.
    BalanceChanged,
    /// The bank account for a refund is missing, or the provider cannot pay into it.
    BadRefundAccount,
    Other,
}

impl PaymentRecord {
    /// Whether just this amount was captured, and nothing of it refunded.
    pub(crate) fn has_whole_sum(&self, amount_minor: i64, currency: &str) -> bool {
        self.state == PaymentState::Captured
            && self.currency == currency
            && [self.amount_minor, self.balance_minor] == [amount_minor; 2]
    }

    /// The refunds that wait for the seller's balance. `balance_minor` lacks them already.
    pub(crate) fn sum_unfunded(&self) -> i64 {
        let held = self.cancels.iter().filter(|cancel| cancel.state == CancelState::AwaitingFunds);
        held.fold(0, |sum, cancel| sum.saturating_add(cancel.amount_minor))
    }

    pub(crate) fn has_open_dispute(&self) -> bool {
        self.dispute.as_ref().is_some_and(|dispute| dispute.open_minor > 0)
    }

    /// The tax-free part of a refund of an order without recorded tax. It has the same share of the refund as of the balance, rounded down, so the last refund takes
    /// the remainder.
    pub(crate) fn tax_free_share_minor(&self, refund_minor: i64) -> i64 {
        let product = i128::from(self.tax_free_minor) * i128::from(refund_minor.min(self.balance_minor));
        let share = product.checked_div(i128::from(self.balance_minor));
        share.and_then(|share| i64::try_from(share).ok()).unwrap_or(0)
    }

    /// The tax-free part of a refund that is closest to `wanted_minor` and that the payment can give. The two differ if the shop has opened
    /// the payment window with another tax-free amount than the order has.
    pub(crate) fn fit_tax_free_minor(&self, refund_minor: i64, wanted_minor: i64) -> i64 {
        let taxable_minor = self.balance_minor - self.tax_free_minor;
        wanted_minor.max(refund_minor - taxable_minor).min(self.tax_free_minor)
    }

    /// Checks that the record is about this charge: the same payment, amount and currency.
    ///
    /// # Errors
    /// [`GatewayError::Unknown`]. The difference is also logged as an error, since no retry removes it.
    pub fn check_charge(&self, charge: &Charge) -> Result<(), GatewayError> {
        let is_same = self.payment == charge.payment
            && self.amount_minor == charge.amount_minor
            && self.currency == charge.currency;
        if is_same { Ok(()) } else { Err(self.report_mismatch(charge)) }
    }

    /// Logs that the provider answered about another payment, amount or currency, and returns that as an unknown outcome.
    pub(crate) fn report_mismatch(&self, charge: &Charge) -> GatewayError {
        metrics::counter!("earlybird_payments_mismatched_total").increment(1);
        tracing::error!(?charge, record = ?self, "the provider has another payment than the one that was asked for");
        GatewayError::from_indefinite_answer(
            "the provider answered about another payment, amount or currency",
        )
    }
}

impl TransactionPage {
    /// Logs that an organiser's account cannot be listed, and returns the page that says so.
    pub(super) fn of_refused_account(organiser: &str, error: &GatewayError) -> Self {
        tracing::error!(organiser, %error, "the merchant account of an organiser cannot be listed");
        Self { refused_account: Some(organiser.to_owned()), ..Self::default() }
    }
}

impl GatewayError {
    /// The provider did not answer.
    pub fn from_silence(why: impl Into<String>) -> Self {
        Self::Unknown { why: why.into(), is_answered: false, code: String::new() }
    }

    /// The provider answered, but not definitely.
    pub fn from_indefinite_answer(why: impl Into<String>) -> Self {
        Self::Unknown { why: why.into(), is_answered: true, code: String::new() }
    }
}

/// A payment provider that charges in a single call. A call that is repeated with the same idempotency key has one effect.
#[async_trait]
pub trait PaymentGateway: Send + Sync + 'static {
    /// Captures the money, or issues a virtual account for the buyer to pay into.
    async fn confirm_charge(&self, charge: &Charge) -> Result<Confirmation, GatewayError>;
    /// Reads the record of a payment; none when the provider has no such payment.
    async fn find_payment(&self, payment: &PaymentName) -> Result<Option<PaymentRecord>, GatewayError>;
    /// Refunds a payment, or closes its virtual account.
    async fn cancel_payment(&self, cancellation: &Cancellation) -> Result<(), GatewayError>;
    /// Lists up to `limit` transactions of the window, oldest first, beginning behind the one with the key `after`. One that cannot be
    /// read does not keep the others from being listed: other shops may share the merchant account.
    /// With a `performance`, merchant accounts that it is not paid into are left out.
    async fn list_transactions(
        &self,
        performance: Option<&str>,
        window: Window,
        after: Option<&str>,
        limit: usize,
    ) -> Result<TransactionPage, GatewayError>;
}
