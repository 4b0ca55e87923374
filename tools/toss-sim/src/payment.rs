//! The Payment object, as the provider shows it.

use serde::{Deserialize, Serialize};
use time::OffsetDateTime;

use crate::amount::Amount;
use crate::code::ErrorCode;
use crate::ids::{OrderId, PaymentKey, TransactionKey};

/// The currencies that the provider takes. The first is the default.
pub const CURRENCIES: [&str; 3] = ["KRW", "USD", "JPY"];

/// Where a payment is in its life.
///
/// ```text
///  READY ──► IN_PROGRESS ──► DONE ──► PARTIAL_CANCELED ──► CANCELED
///    └──────────┴──► EXPIRED  ▲│
///               ├──► ABORTED  ││ the bank takes a deposit back
///               └──► WAITING_FOR_DEPOSIT (virtual account)
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum Status {
    /// The buyer has opened the provider's window.
    Ready,
    /// The buyer is authenticated; the shop may confirm.
    InProgress,
    /// A virtual account was issued and nothing paid into it.
    WaitingForDeposit,
    /// The money was captured.
    Done,
    /// All of it went back.
    Canceled,
    /// Some of it went back.
    PartialCanceled,
    /// Declined.
    Aborted,
    /// Not confirmed, or not paid, in time.
    Expired,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Method {
    /// By card: captured when it is confirmed.
    #[default]
    #[serde(rename = "카드", alias = "CARD")]
    Card,
    /// Into a virtual account, after it was confirmed.
    #[serde(rename = "가상계좌", alias = "VIRTUAL_ACCOUNT")]
    VirtualAccount,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Payment {
    /// The shop.
    pub m_id: String,
    pub version: String,
    pub payment_key: PaymentKey,
    pub order_id: OrderId,
    /// What the buyer sees.
    pub order_name: String,
    /// ISO 4217 code.
    pub currency: String,
    pub method: Method,
    pub status: Status,
    /// What was asked for, in units of the currency.
    pub total_amount: Amount,
    /// What of it has not gone back.
    pub balance_amount: Amount,
    /// The tax-free part of the balance.
    #[serde(default)]
    pub tax_free_amount: Amount,
    /// When the buyer opened the window.
    #[serde(with = "time::serde::rfc3339")]
    pub requested_at: OffsetDateTime,
    /// When the money was captured; none before.
    #[serde(with = "time::serde::rfc3339::option")]
    pub approved_at: Option<OffsetDateTime>,
    /// The last movement of money.
    pub last_transaction_key: Option<TransactionKey>,
    /// What comes with the shop's webhooks, so that it can tell them.
    pub secret: String,
    /// Where to pay; none unless it is paid into a virtual account.
    pub virtual_account: Option<VirtualAccount>,
    /// What went back.
    pub cancels: Option<Vec<Cancel>>,
    pub failure: Option<Failure>,
    /// Whether it can go back in part.
    pub is_partial_cancelable: bool,
    /// What the buyer can look at.
    #[serde(default)]
    pub receipt: Option<Receipt>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    /// Where it can be seen.
    pub url: String,
}

/// An account that was issued for one payment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct VirtualAccount {
    pub account_number: String,
    pub bank_code: String,
    /// Until when it takes money.
    #[serde(with = "time::serde::rfc3339")]
    pub due_date: OffsetDateTime,
    pub expired: bool,
    #[serde(default)]
    pub refund_status: RefundStatus,
}

/// The state of the latest bank transfer that returns a deposit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum RefundStatus {
    #[default]
    None,
    Pending,
    Failed,
    /// The transfer of a partial refund failed.
    PartialFailed,
    Completed,
}

/// Where a refund is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum CancelStatus {
    /// The money is on its way.
    InProgress,
    /// It has arrived.
    Done,
}

/// Money that went back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Cancel {
    /// The movement of money.
    pub transaction_key: TransactionKey,
    /// Why, in the shop's words.
    pub cancel_reason: String,
    pub cancel_amount: Amount,
    #[serde(with = "time::serde::rfc3339")]
    pub canceled_at: OffsetDateTime,
    /// Whether it has arrived.
    pub cancel_status: CancelStatus,
    /// What can still go back after it.
    pub refundable_amount: Amount,
}

/// Why a payment was declined.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The code that the confirmation was answered with.
    pub code: ErrorCode,
    /// The same for people.
    pub message: String,
}

/// One movement of money, as the list of transactions shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Transaction {
    /// The shop.
    pub m_id: String,
    pub transaction_key: TransactionKey,
    pub payment_key: PaymentKey,
    pub order_id: OrderId,
    pub method: Method,
    /// Always false.
    pub use_escrow: bool,
    /// The payment's status after it: `DONE` for a capture, `CANCELED` or `PARTIAL_CANCELED` for money that went back.
    pub status: Status,
    #[serde(with = "time::serde::rfc3339")]
    pub transaction_at: OffsetDateTime,
    /// ISO 4217 code.
    pub currency: String,
    /// How much was moved; negative when it went back.
    pub amount: Amount,
}

impl Payment {
    /// Whether its virtual account can take money.
    #[must_use]
    pub fn takes_deposit(&self) -> bool {
        let is_open = self.virtual_account.as_ref().is_some_and(|account| !account.expired);
        self.status == Status::WaitingForDeposit && is_open
    }

    /// Whether the provider has money for it.
    #[must_use]
    pub fn is_captured(&self) -> bool {
        matches!(self.status, Status::Done | Status::PartialCanceled)
            || (self.status == Status::Canceled && self.approved_at.is_some())
    }

    /// The captured amount in minor units, before any refund.
    #[must_use]
    pub fn captured_amount(&self) -> i64 {
        self.minor_if_captured(self.total_amount)
    }

    /// What of that went back.
    #[must_use]
    pub fn refunded_amount(&self) -> i64 {
        self.minor_if_captured(self.total_amount - self.balance_amount)
    }

    /// The ledger refuses amounts that are no whole number of minor units.
    fn minor_if_captured(&self, amount: Amount) -> i64 {
        amount.to_minor(&self.currency).filter(|_| self.is_captured()).unwrap_or(0)
    }
}
