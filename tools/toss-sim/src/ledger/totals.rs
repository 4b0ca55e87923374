//! The books in short, for whoever compares them with others.

pub use provider_sim::Totals;
use serde::{Deserialize, Serialize};

use super::Ledger;
use crate::ids::{OrderId, PaymentKey};
use crate::payment::{Payment, Status};

/// A payment in short.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    pub order_id: OrderId,
    pub payment_key: PaymentKey,
    pub status: Status,
    /// The captured amount, in minor units.
    pub captured_amount: i64,
    /// What of that went back.
    pub refunded_amount: i64,
}

fn add_payment(totals: &mut Totals, payment: &Payment) {
    totals.payments += 1;
    totals.captured += u64::from(payment.is_captured());
    totals.captured_amount += payment.captured_amount();
    totals.refunded_amount += payment.refunded_amount();
    totals.balance_amount = totals.captured_amount - totals.refunded_amount;
    match payment.status {
        Status::Aborted => totals.aborted += 1,
        Status::Ready | Status::InProgress | Status::Expired => totals.unconfirmed += 1,
        Status::WaitingForDeposit => totals.waiting_for_deposit += 1,
        Status::Done | Status::Canceled | Status::PartialCanceled => {}
    }
}

impl Ledger {
    #[must_use]
    pub fn totals(&self) -> Totals {
        let mut totals = Totals::default();
        self.payments.values().for_each(|payment| add_payment(&mut totals, payment));
        totals
    }

    /// All payments in short, by order and payment.
    #[must_use]
    pub fn lines(&self) -> Vec<Line> {
        let mut lines: Vec<Line> = self.payments.values().map(Line::from).collect();
        lines.sort_unstable_by(|a, b| (&a.order_id, &a.payment_key).cmp(&(&b.order_id, &b.payment_key)));
        lines
    }
}

impl From<&Payment> for Line {
    fn from(payment: &Payment) -> Self {
        Self {
            order_id: payment.order_id.clone(),
            payment_key: payment.payment_key.clone(),
            status: payment.status,
            captured_amount: payment.captured_amount(),
            refunded_amount: payment.refunded_amount(),
        }
    }
}
