//! Copies a message for each ticket holder of a performance, and each customer with a long hold.

use std::collections::BTreeSet;

use earlybird_engine::{OrderId, OrderStateName, OrderView, State, Timestamp};
use earlybird_persistence::MailRow;

use super::Mail;
use super::error::MailError;
use super::row::{MailDetails, Urgency, kind_of, new_row, queue_of};
use crate::runtime::time::from_store;

const ORDERS_PER_LOCK: usize = 500;

impl Mail {
    /// The id of a copy follows from its buyer, so a buyer with several orders gets one, and a repetition adds none.
    pub(super) async fn fan_out(&self, row: &MailRow) -> Result<(), MailError> {
        self.compose(row).await?;
        let shard = self.find_shard(row).await?;
        if kind_of(row) == earlybird_proto::v1::mail_message::Kind::Cancelled {
            self.tell_winners_of_cancellation(&row.performance).await?;
        }
        // Order numbers have gaps of up to billions after a restore or a promotion, so each batch starts at an order that exists.
        let (mut next, last) = (Some(OrderId(1)), shard.read_state(State::last_order));
        while let Some(first) = next.filter(|first| *first <= last) {
            let buyers;
            (buyers, next) = shard.read_state(|state| list_holders(state, first, from_store(row.created_at)));
            self.queue_copies(row, buyers).await?;
        }
        let keeps_seats = |state: &State| {
            let earlier = state.long_holds().filter(|hold| hold.created_at <= from_store(row.created_at));
            earlier.map(|hold| hold.buyer.0.to_string()).collect()
        };
        self.queue_copies(row, shard.read_state(keeps_seats)).await
    }

    async fn queue_copies(&self, row: &MailRow, buyers: BTreeSet<String>) -> Result<(), MailError> {
        let (details, now) = (MailDetails::CopyOf(row.id.clone()), self.parts.clock.now());
        let copy = |buyer: String| {
            let copy = new_row(&format!("{}/{buyer}", row.id), kind_of(row), &row.performance, &details, now);
            MailRow { buyer, queue: queue_of(Urgency::Bulk, &row.performance), ..copy }
        };
        Ok(self.queue(buyers.into_iter().map(copy).collect()).await?)
    }
}

/// The ticket holders of one batch of orders, and the first order of the next batch.
fn list_holders(state: &State, first: OrderId, at: Timestamp) -> (BTreeSet<String>, Option<OrderId>) {
    let mut orders = state.orders_from(first);
    let buyers = orders
        .by_ref()
        .take(ORDERS_PER_LOCK)
        .filter(|order| is_concerned(state, order, at))
        .flat_map(|order| {
            // The recipients of a cancelled performance have paid nothing, and get a message of their own.
            let recipients = state.recipients_of(order.order).filter(|_| state.cancelled_at().is_none());
            recipients.map(|(_, holder)| holder).chain([order.buyer])
        })
        .map(|buyer| buyer.0.to_string())
        .collect();
    (buyers, orders.next().map(|order| order.order))
}

/// Whether an order from before `at` has seats or is being paid. After a cancellation, its state at that moment counts, because its refund
/// may be faster than the mail.
fn is_concerned(state: &State, order: &OrderView<'_>, at: Timestamp) -> bool {
    let was_open_at = |cancelled_at: Timestamp| {
        let was_refunded_since = state
            .refunds_of(order.order)
            .any(|refund| refund.began_at >= cancelled_at && !refund.seats.is_empty());
        was_refunded_since
            || (order.paid_at.is_none()
                && order.deposit_deadline.is_some()
                && order.changed_at >= cancelled_at)
    };
    let is_open = !order.lines.sold_seats().is_empty()
        || !order.resales.is_empty()
        || order.state == OrderStateName::Paying;
    order.began_at <= at && (is_open || state.cancelled_at().is_some_and(was_open_at))
}
