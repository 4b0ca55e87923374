//! Copies a message for each ticket holder of a performance, and each customer with a long hold.

use std::collections::BTreeMap;

use earlybird_engine::{HoldId, LONG_HOLD_MAX, OrderId, OrderStateName, OrderView, State, Timestamp};
use earlybird_persistence::{MailFilter, MailRow, PerformanceId, StoreError, UnixMillis};
use earlybird_proto::v1::mail_message::Kind;
use earlybird_text::contacts::email_key;

use super::Mail;
use super::compose::has_paid_nothing;
use super::error::MailError;
use super::postponement::has_listing;
use super::row::{Addressee, MailDetails, Urgency, kind_of, new_row, queue_of};
use crate::contacts::{ContactReader, TicketHolder};
use crate::runtime::time::from_store;
use crate::sale::shard::Shard;

const ORDERS_PER_LOCK: usize = 500;
/// Each is an attachment of its own, and the address of a group's organiser may have hundreds.
const ENDED_ORDERS_MAX: usize = 20;

/// The message for one address.
struct MailCopy {
    buyer: String,
    addressee: Option<Addressee>,
    /// Set for a new start, which has a copy for each order.
    order: Option<u64>,
    /// Set for a cancellation.
    ended_orders: Vec<u64>,
}

impl Mail {
    /// Each address gets one copy, or for a new start one for each order, with its tickets.
    /// Its id follows from its holder, so a repetition adds none.
    pub(super) async fn fan_out(&self, row: &MailRow) -> Result<(), MailError> {
        self.compose(row, ContactReader::House).await?;
        let (shard, at) = (self.find_shard(row).await?, from_store(row.created_at));
        if kind_of(row) == Kind::Cancelled {
            self.tell_winners_of_cancellation(&row.performance).await?;
        }
        let (id, mut holders) = (&shard.performance().id, Vec::new());
        // Order numbers have gaps of up to billions after a restore or a promotion, so each batch starts at an order that exists.
        let (mut next, last) = (Some(OrderId(1)), shard.read_state(State::last_order));
        while let Some(first) = next.filter(|first| *first <= last) {
            next = shard.read_state(|state| add_holders(state, (id, first), at, &mut holders));
            tokio::task::yield_now().await;
        }

        // Only the copy for a payer names the refund, so payers come first.
        holders.sort_by_cached_key(|holder| {
            let is_free = kind_of(row) == Kind::Cancelled
                && shard.read_state(|state| has_paid_nothing(state, holder.key.buyer.as_str()));
            (holder.received_order.is_some(), is_free)
        });
        shard.read_state(|state| {
            let earlier = state.long_holds().filter(|hold| hold.created_at <= at);
            holders.extend(earlier.map(|hold| TicketHolder::of_hold(id, hold.hold, &hold.buyer.0)));
        });
        self.add_former_holders(&shard, kind_of(row), &mut holders).await?;
        for copies in self.plan_copies(&shard, kind_of(row), &holders).await?.chunks(ORDERS_PER_LOCK) {
            self.queue(copies.iter().map(|copy| self.write_copy(row, copy)).collect()).await?;
        }
        Ok(())
    }

    async fn plan_copies(
        &self,
        shard: &Shard,
        kind: Kind,
        holders: &[TicketHolder],
    ) -> Result<Vec<MailCopy>, StoreError> {
        let (mut copies, mut places) = (Vec::new(), BTreeMap::new());
        for holders in holders.chunks(ORDERS_PER_LOCK) {
            for found in self.parts.contacts.of_holders(holders).await? {
                let of_holder = shard.read_state(|state| find_order(state, &found.holder));
                let order = of_holder.filter(|_| kind == Kind::Postponed);
                let account = found.find_copy_receiver().filter(|_| kind != Kind::Announcement);
                // A gift stays a secret until it is paid.
                let is_paid = |state: &State| state.order(OrderId(of_holder?))?.paid_at;
                let is_secret = found.giver().is_some() && shard.read_state(is_paid).is_none();
                let holder = (!is_secret).then_some((&found.contact, false));
                for (person, is_account) in holder.into_iter().chain(account.map(|account| (account, true))) {
                    // A buyer without an address may still get one.
                    // Each reservation has a deadline of its own to tell.
                    let is_own_copy = person.email.is_empty() || kind == Kind::Postponed && order.is_none();
                    let address =
                        (order, email_key(&person.email), is_own_copy.then(|| person.buyer.clone()));
                    let place = *places.entry(address).or_insert(copies.len());
                    if place == copies.len() {
                        let key = &found.holder.key;
                        let addressee = (found.own.is_some() || is_account)
                            .then_some(Addressee { hold: key.hold.0, is_account });
                        copies.push(MailCopy {
                            buyer: key.buyer.to_string(),
                            addressee,
                            order,
                            ended_orders: Vec::new(),
                        });
                    }
                    let ended = &mut copies[place].ended_orders;
                    if kind == Kind::Cancelled && ended.len() < ENDED_ORDERS_MAX {
                        ended.extend(of_holder);
                    }
                }
            }
        }
        Ok(copies)
    }

    /// A cancellation takes reservations and the recipients of transfers out of the state. Their messages still name them, also for a
    /// reservation that had ended before.
    async fn add_former_holders(
        &self,
        shard: &Shard,
        kind: Kind,
        holders: &mut Vec<TicketHolder>,
    ) -> Result<(), StoreError> {
        let Some(cancelled_at) = shard.read_state(State::cancelled_at) else { return Ok(()) };
        let (id, mut before) = (&shard.performance().id, (UnixMillis(u64::MAX), String::new()));
        let filter = MailFilter { performance: id.to_string(), ..MailFilter::default() };
        loop {
            let mut rows =
                self.parts.store.list_mail(&filter, (before.0, &before.1), ORDERS_PER_LOCK).await?;
            rows.retain(|row| from_store(row.created_at).plus(LONG_HOLD_MAX) >= cancelled_at);
            let Some(last) = rows.last() else { return Ok(()) };
            before = (last.created_at, last.id.clone());
            let told = rows.iter().filter(|row| {
                kind == Kind::Announcement
                    && kind_of(row) == Kind::TransferVoid
                    && from_store(row.created_at) >= cancelled_at
            });
            shard.read_state(|state| {
                holders.extend(told.filter_map(|row| {
                    Some(TicketHolder::of_order(id, &state.order(OrderId(row.order))?, &row.buyer))
                }))
            });
            for row in rows.iter().filter(|row| kind_of(row) == Kind::Reservation) {
                if let MailDetails::For(Addressee { hold, .. }, _) = MailDetails::read(row)? {
                    let holder = TicketHolder::of_hold(id, HoldId(hold), &row.buyer);
                    holders.extend(
                        shard.read_state(|state| find_order(state, &holder)).is_none().then_some(holder),
                    );
                }
            }
        }
    }

    fn write_copy(&self, row: &MailRow, copy: &MailCopy) -> MailRow {
        let (buyer, order) = (copy.buyer.clone(), copy.order);
        let mut cause = format!("{}/{buyer}", row.id);
        let mut details = if kind_of(row) == Kind::Cancelled {
            MailDetails::EndedOrders(copy.ended_orders.clone())
        } else {
            MailDetails::CopyOf(row.id.clone())
        };
        if let Some(addressee) = copy.addressee {
            cause = format!("{}/{}/{cause}", addressee.hold, addressee.is_account);
            details = MailDetails::For(addressee, Box::new(details));
        }
        cause.extend(order.map(|order| format!("/orders/{order}")));
        let copy = new_row(&cause, kind_of(row), &row.performance, &details, self.parts.clock.now());
        MailRow { buyer, order: order.unwrap_or(0), queue: queue_of(Urgency::Bulk, &row.performance), ..copy }
    }
}

/// None for a reservation.
fn find_order(state: &State, holder: &TicketHolder) -> Option<u64> {
    let payer = holder.key.buyer.as_str().into();
    let own = state
        .orders_of(&payer)
        .find(|order| order.hold.0 == holder.key.hold.0 && order.state != OrderStateName::Declined);
    holder.received_order.map(|order| order.0).or(own.map(|order| order.order.0))
}

/// Adds the ticket holders of one batch of orders. Returns the first order of the next batch.
fn add_holders(
    state: &State,
    (id, first): (&PerformanceId, OrderId),
    at: Timestamp,
    holders: &mut Vec<TicketHolder>,
) -> Option<OrderId> {
    let mut orders = state.orders_from(first);
    for order in orders.by_ref().take(ORDERS_PER_LOCK).filter(|order| is_concerned(state, order, at)) {
        // The recipients of a cancelled performance have paid nothing, and get a message of their own.
        let recipients = state.recipients_of(order.order).filter(|_| state.cancelled_at().is_none());
        let buyers = recipients.map(|(_, holder)| holder).chain([order.buyer]);
        holders.extend(buyers.map(|buyer| TicketHolder::of_order(id, &order, &buyer.0)));
    }
    orders.next().map(|order| order.order)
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
    let is_open =
        !order.lines.sold_seats().is_empty() || has_listing(order) || order.state == OrderStateName::Paying;
    order.began_at <= at && (is_open || state.cancelled_at().is_some_and(was_open_at))
}
