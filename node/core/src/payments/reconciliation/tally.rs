//! Sums the provider's transactions of a window by payment.

use std::collections::{BTreeSet, HashMap};

use earlybird_persistence::PerformanceId;

use super::{ReconcileError, Reconciliation};
use crate::payments::order_reference_prefix;
use crate::payments::reference::split_order_reference;
use crate::payments::{Direction, PaymentName, Transaction, UnreadableTransaction, Window};

const PAGE_TRANSACTIONS: usize = 1_000;
/// Transactions that are read together: about 200 bytes each.
const TRANSACTIONS_MAX: usize = 1_000_000;

/// A transaction of one of this server's orders.
pub(super) enum ListedTransaction {
    Readable(Transaction),
    /// Something moved for this payment, and nobody can say how much.
    Unreadable(PaymentName),
    /// It cannot be read, and names no payment. It may be another shop's.
    Nameless,
}

/// What was captured and refunded for one payment, in minor units.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct PaymentTally {
    pub(super) currency: String,
    pub(super) captured_minor: i64,
    pub(super) cancelled_minor: i64,
    /// Whether a transaction of the payment is not in the sums, since it cannot be read or has no clear direction.
    pub(super) lacks_some: bool,
}

/// The sums of all payments, and their totals over all currencies.
#[derive(Debug, Default)]
pub(super) struct PaymentTallies {
    by_payment: HashMap<PaymentName, PaymentTally>,
    captured_minor: i128,
    cancelled_minor: i128,
}

impl PaymentTallies {
    pub(super) fn len(&self) -> usize {
        self.by_payment.len()
    }

    /// Totals of what was captured and what was refunded.
    pub(super) fn sums(&self) -> (i128, i128) {
        (self.captured_minor, self.cancelled_minor)
    }

    /// Removes the sums of a payment, once its order was found.
    pub(super) fn take_tally(&mut self, payment: &PaymentName) -> Option<PaymentTally> {
        self.by_payment.remove(payment)
    }

    /// Payments of which no order was found in the window.
    pub(super) fn into_remaining(self) -> impl Iterator<Item = PaymentName> {
        BTreeSet::from_iter(self.by_payment.into_keys()).into_iter()
    }

    fn add_transaction(&mut self, transaction: ListedTransaction) {
        let transaction = match transaction {
            ListedTransaction::Readable(transaction) => transaction,
            ListedTransaction::Nameless => return,
            ListedTransaction::Unreadable(payment) => {
                self.by_payment.entry(payment).or_default().lacks_some = true;
                return;
            }
        };
        let Transaction { payment, direction, amount_minor, currency, .. } = transaction;
        let tally = self.by_payment.entry(payment).or_default();
        tally.currency = currency;
        let (sum, all) = match direction {
            Direction::Captured => (&mut tally.captured_minor, &mut self.captured_minor),
            Direction::Cancelled => (&mut tally.cancelled_minor, &mut self.cancelled_minor),
            Direction::Neither => {
                // After a capture, it may mean that the bank took the deposit back.
                tally.lacks_some |= tally.captured_minor > 0;
                return;
            }
        };
        *sum = sum.saturating_add(amount_minor);
        *all += i128::from(amount_minor);
    }
}

impl Reconciliation {
    /// Sums all transactions of the window by payment. The second value is that of [`Reconciliation::read_transactions`].
    pub(super) async fn sum_transactions(
        &self,
        window: Window,
    ) -> Result<(PaymentTallies, Vec<String>), ReconcileError> {
        let mut tallies = PaymentTallies::default();
        let add = |transaction| tallies.add_transaction(transaction);
        let refused_accounts = self.read_transactions(window, None, add).await?;
        Ok((tallies, refused_accounts))
    }

    /// Reads all transactions of the window that are of this server's orders; with a performance, in the accounts that it is paid into.
    /// Those that cannot be read are named in the log. Returns the organisers whose merchant accounts were left out, since the node lacks their
    /// secret keys or the provider does not list them.
    pub(super) async fn read_transactions(
        &self,
        window: Window,
        performances: Option<&[&PerformanceId]>,
        mut add: impl FnMut(ListedTransaction),
    ) -> Result<Vec<String>, ReconcileError> {
        let mut refused_accounts = Vec::new();
        let mut after: Option<String> = None;
        let prefixes: Option<BTreeSet<String>> =
            performances.map(|ids| ids.iter().map(|id| order_reference_prefix(id, None)).collect());
        // Other shops may share the merchant account.
        let is_wanted = |PaymentName { order_reference, .. }: &PaymentName| {
            split_order_reference(order_reference)
                .is_some_and(|(prefix, _)| prefixes.as_ref().is_none_or(|wanted| wanted.contains(&prefix)))
        };
        let mut count = 0;
        loop {
            let call = self.payments.accounts.list_transactions(
                performances.and_then(<[_]>::first).map(|id| id.as_str()),
                window,
                after.as_deref(),
                PAGE_TRANSACTIONS,
            );
            let page = self.payments.call_provider(call).await?;
            refused_accounts.extend(page.refused_account);
            for UnreadableTransaction { transaction_key, payment, why } in page.unreadable {
                tracing::warn!(
                    transaction_key,
                    ?payment,
                    why,
                    "the provider lists a transaction that cannot be read"
                );
                match payment {
                    Some(payment) if is_wanted(&payment) => add(ListedTransaction::Unreadable(payment)),
                    Some(_) => {}
                    None => add(ListedTransaction::Nameless),
                }
            }
            for transaction in page.transactions {
                // The provider was asked in whole seconds, so it may list transactions just outside the window.
                if (window.from..window.to).contains(&transaction.at) && is_wanted(&transaction.payment) {
                    count += 1;
                    add(ListedTransaction::Readable(transaction));
                }
            }
            if count > TRANSACTIONS_MAX {
                return Err(ReconcileError::TooMany(TRANSACTIONS_MAX));
            }
            if page.next_after.is_none() || page.next_after == after {
                return Ok(refused_accounts);
            }
            after = page.next_after;
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_engine::Timestamp;

    use super::*;

    fn payment(order_reference: &str, payment_key: &str) -> PaymentName {
        PaymentName { order_reference: order_reference.into(), payment_key: payment_key.into() }
    }

    #[test]
    fn state_change_counts_no_money_and_needs_a_review_only_after_a_capture() {
        let mut tallies = PaymentTallies::default();
        for (key, direction) in [
            ("paid", Direction::Neither),
            ("paid", Direction::Captured),
            ("reverted", Direction::Captured),
            ("reverted", Direction::Neither),
        ] {
            tallies.add_transaction(ListedTransaction::Readable(Transaction {
                transaction_key: "t".into(),
                payment: payment("order", key),
                direction,
                amount_minor: 100,
                currency: "KRW".into(),
                at: Timestamp(1),
            }));
        }
        assert_eq!(tallies.sums(), (200, 0));
        let needs_review =
            ["paid", "reverted"].map(|key| tallies.take_tally(&payment("order", key)).unwrap().lacks_some);
        assert_eq!(needs_review, [false, true]);
    }

    #[test]
    fn movements_of_a_payment_add_up() {
        let mut tallies = PaymentTallies::default();
        for (reference, key, direction, amount_minor) in [
            ("order", "a", Direction::Captured, 1_000),
            ("order", "b", Direction::Captured, 400),
            ("order", "a", Direction::Cancelled, 300),
            ("other", "a", Direction::Captured, 100),
            ("order", "a", Direction::Cancelled, 200),
        ] {
            tallies.add_transaction(ListedTransaction::Readable(Transaction {
                transaction_key: "t".into(),
                payment: payment(reference, key),
                direction,
                amount_minor,
                currency: "KRW".into(),
                at: Timestamp(1),
            }));
        }
        tallies.add_transaction(ListedTransaction::Unreadable(payment("order", "a")));
        assert_eq!((tallies.len(), tallies.sums()), (3, (1_500, 500)));
        let tally = tallies.take_tally(&payment("order", "a")).expect("it moved");
        assert_eq!((tally.captured_minor, tally.cancelled_minor, tally.lacks_some), (1_000, 500, true));
        assert_eq!(tallies.take_tally(&payment("order", "a")), None);
        assert_eq!(tallies.into_remaining().count(), 2);
    }
}
