//! Orders and refunds. Both are numbered in their order and kept for the life of the performance, but for orders that were declined long ago.
//!
//! There is also a gap in their numbers where a database was restored from a backup: it has forgotten orders and refunds that others know.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::key_index::KeyIndex;
use super::paged_list::PagedList;
use super::shareable::Shareable;
use super::slots::{BuyerSlot, OrderSlot};
use crate::payment_route::DEFAULT_ROUTE;
use crate::{
    CouponUse, Exchange, HANDOVERS_PER_ORDER_MAX, HoldId, LimitKind, OrderExtras, OrderId, OrderOrigin,
    OrderStateName, PaymentIntent, PaymentRoute, ProviderRoute, Receipt, RefundId, RefundReason, Rejection,
    ResaleLine, SalesChannel, SeatCharge, SeatIndex, Seats, Sequence, Timestamp, Transfer,
};

/// Why an order was declined whose caller has not said in time what became of the money.
pub(crate) const NOT_SETTLED: &str = "NOT_SETTLED";

/// Numbers of orders on a page. To copy so many orders takes microseconds.
const PAGE_NUMBERS: u64 = 256;

/// A hold that is or was paid.
#[derive(Clone, Debug)]
pub(crate) struct Order {
    pub(crate) buyer: BuyerSlot,
    pub(crate) state: OrderStateName,
    pub(crate) hold: HoldId,
    /// The next order of the same hold: the payment before it was declined.
    pub(crate) next_of_hold: Option<OrderSlot>,
    /// The order that the same buyer began before this one.
    pub(crate) previous_of_buyer: Option<OrderSlot>,
    pub(crate) seats: Seats,
    /// Seats that are sold to the order and not refunded; none until it is paid.
    pub(crate) seats_left: Seats,
    /// The price of its seats less the discount.
    pub(crate) amount_minor: i64,
    /// What each of its seats is sold for, in the order of `seats`; none in an order from an entry of form 2.
    pub(crate) charges: Box<[SeatCharge]>,
    pub(crate) refunded_minor: i64,
    /// What was kept of refunded seats.
    pub(crate) fees_minor: i64,
    pub(crate) payment_key: Box<str>,
    /// The shop's own reference. From format 9 on.
    pub(crate) reference: Option<Box<str>>,
    /// From format 9 on.
    pub(crate) extras: Option<Box<OrderExtras>>,
    pub(crate) coupon: Option<CouponUse>,
    pub(crate) decline_reason: Option<Box<str>>,
    /// By when a virtual account must be, or had to be, paid.
    pub(crate) deposit_deadline: Option<Timestamp>,
    /// Whether its buyer or an administrator has asked to close the virtual account. From format 9 on.
    pub(crate) is_deposit_cancelled: bool,
    /// By when the caller must say, or had to, what became of the money; none where the provider is asked.
    pub(crate) settle_by: Option<Timestamp>,
    /// Whether it was captured after it was declined.
    pub(crate) captured_late: bool,
    /// In the order in which they began; a list of what the refunds say themselves.
    pub(crate) refunds: Vec<RefundId>,
    /// How often an account was named for a refund that the node began. Counted from form 4 on.
    pub(crate) accounts_given: u32,
    pub(crate) began_at: Timestamp,
    pub(crate) paid_at: Option<Timestamp>,
    /// Empty until it is paid.
    pub(crate) receipt: Receipt,
    pub(crate) last_sequence: Sequence,
    pub(crate) changed_at: Timestamp,
}

impl Order {
    /// What was paid for some of the seats that it has left, in minor units; none in an order from an entry of form 2, which tells
    /// only what all cost together.
    ///
    /// A node of an older release may have refunded other seats of it, and divided the payment in another way. So the last seats get
    /// exactly what is left, and none get more (I3).
    pub(crate) fn paid_for(&self, seats: &[SeatIndex]) -> Option<i64> {
        if self.charges.is_empty() {
            return None;
        }
        let left_minor = self.amount_minor - self.refunded_minor - self.fees_minor;
        if seats.len() == self.seats_left.len() && self.resales().is_empty() {
            return Some(left_minor);
        }
        let charges = self.seats.iter().zip(&self.charges).filter(|(seat, _)| seats.contains(seat));
        Some(charges.map(|(_, charge)| charge.paid_minor()).sum::<i64>().min(left_minor))
    }
}

/// Money on its way back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Refund {
    pub(crate) order: OrderId,
    pub(crate) seats: Seats,
    pub(crate) amount_minor: i64,
    pub(crate) fee_minor: i64,
    pub(crate) reason: RefundReason,
    pub(crate) note: Box<str>,
    pub(crate) state: RefundState,
    pub(crate) began_at: Timestamp,
    /// When the provider's answer was noted.
    pub(crate) settled_at: Option<Timestamp>,
}

/// What became of a refund.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundState {
    /// The provider has not answered yet.
    Pending,
    /// Paid back; the seats were freed.
    Completed,
    /// Refused for good, with the provider's reason; the seats stay sold.
    Failed(Box<str>),
}

#[derive(Clone, Debug)]
pub(crate) struct Orders {
    /// By number, on pages of which none is empty.
    pages: BTreeMap<u64, Shareable<Vec<(OrderId, Order)>>>,
    count: usize,
    /// Numbers up to here are not given any more. As in [`super::holds::Holds`].
    burnt: u64,
    /// By number.
    refunds: PagedList<(RefundId, Refund)>,
    /// The same of the numbers of refunds.
    refunds_burnt: u64,
    /// The first order of each hold, by its number. Orders stay when their hold is gone.
    by_hold: KeyIndex,
    paying: BTreeSet<OrderId>,
    pending_refunds: BTreeSet<RefundId>,
}

impl Order {
    pub(crate) fn origin(&self) -> Option<&OrderOrigin> {
        self.extras.as_ref()?.origin.as_ref()
    }

    pub(crate) fn route(&self) -> PaymentRoute<'_> {
        match self.settle_by {
            None => PaymentRoute::Provider(self.stored_route().unwrap_or(&DEFAULT_ROUTE)),
            Some(_) if self.origin().is_some_and(|origin| origin.channel() != SalesChannel::Online) => {
                PaymentRoute::Counter
            }
            Some(_) => PaymentRoute::OwnService,
        }
    }

    pub(crate) fn stored_route(&self) -> Option<&ProviderRoute> {
        self.extras.as_ref()?.payment.as_ref()?.route.as_ref()
    }

    pub(crate) fn intent(&self) -> Option<&PaymentIntent> {
        self.stored_route()?.intent.as_ref()
    }

    pub(crate) fn exchanges(&self) -> &[Exchange] {
        self.extras.as_ref().map_or(&[], |extras| &extras.exchanges)
    }

    pub(crate) fn transfers(&self) -> &[Transfer] {
        self.extras.as_ref().map_or(&[], |extras| &extras.transfers)
    }

    pub(crate) fn resales(&self) -> &[ResaleLine] {
        self.extras.as_ref().map_or(&[], |extras| &extras.resales)
    }

    pub(crate) fn require_handover_left(&self) -> Result<(), Rejection> {
        if self.extras.as_ref().is_some_and(|extras| extras.handovers >= HANDOVERS_PER_ORDER_MAX) {
            return Err(Rejection::LimitReached {
                limit: LimitKind::Handovers,
                max: HANDOVERS_PER_ORDER_MAX.into(),
            });
        }
        Ok(())
    }

    /// Whether a deposit is or was awaited, and has not come.
    pub(crate) fn has_unpaid_deposit(&self) -> bool {
        self.deposit_deadline.is_some() && self.paid_at.is_none()
    }
}

fn place_on(page: &[(OrderId, Order)], id: OrderId) -> Option<usize> {
    page.binary_search_by_key(&id, |(id, _)| *id).ok()
}

impl Orders {
    pub(crate) fn new(seed: u64) -> Self {
        let (pages, refunds, by_hold) = (BTreeMap::new(), PagedList::new(), KeyIndex::new(seed));
        let (paying, pending_refunds) = (BTreeSet::new(), BTreeSet::new());
        let (count, burnt, refunds_burnt) = (0, 0, 0);
        Self { pages, count, burnt, refunds, refunds_burnt, by_hold, paying, pending_refunds }
    }

    /// The number of the last order; 0 if there is none.
    pub(crate) fn last_id(&self) -> OrderId {
        self.pages.values().next_back().and_then(|page| page.last()).map_or(OrderId(0), |(id, _)| *id)
    }

    /// The number of the next order.
    pub(crate) fn next_id(&self) -> OrderId {
        OrderId(self.last_id().0.max(self.burnt) + 1)
    }

    /// Skips all numbers before this one.
    pub(crate) fn burn_before(&mut self, first: OrderId) {
        self.burnt = self.burnt.max(first.0.saturating_sub(1));
    }

    /// The orders before which numbers are missing, with their places among all.
    pub(crate) fn jumps(&self) -> impl Iterator<Item = (OrderId, u64)> {
        let mut before = 0;
        let ids = self.iter().map(|(id, _)| id).zip(0..);
        ids.filter(move |(id, _)| id.0 > std::mem::replace(&mut before, id.0) + 1)
    }

    /// The number of the last refund; 0 if there is none.
    pub(crate) fn last_refund_id(&self) -> RefundId {
        let last = self.refunds.len().checked_sub(1).and_then(|last| self.refunds.get(last));
        last.map_or(RefundId(0), |(id, _)| *id)
    }

    /// The number of the next refund.
    pub(crate) fn next_refund_id(&self) -> RefundId {
        RefundId(self.last_refund_id().0.max(self.refunds_burnt) + 1)
    }

    /// Skips all numbers of refunds before this one.
    pub(crate) fn burn_refunds_before(&mut self, first: RefundId) {
        self.refunds_burnt = self.refunds_burnt.max(first.0.saturating_sub(1));
    }

    /// The place of a refund in the list.
    fn place_of_refund(&self, id: RefundId) -> Option<usize> {
        let (mut start, mut end) = (0, self.refunds.len());
        while start < end {
            let middle = usize::midpoint(start, end);
            match self.refunds.get(middle)?.0.cmp(&id) {
                Ordering::Less => start = middle + 1,
                Ordering::Equal => return Some(middle),
                Ordering::Greater => end = middle,
            }
        }
        None
    }

    pub(crate) fn find(&self, id: OrderId) -> Option<&Order> {
        let page = self.pages.get(&(id.0 / PAGE_NUMBERS))?;
        place_on(page, id).map(|place| &page[place].1)
    }

    fn find_mut(&mut self, id: OrderId) -> Option<&mut Order> {
        let page = self.pages.get_mut(&(id.0 / PAGE_NUMBERS))?.get_mut();
        place_on(page, id).map(|place| &mut page[place].1)
    }

    pub(crate) fn get_mut(&mut self, id: OrderId) -> &mut Order {
        self.find_mut(id).expect("events name orders that began")
    }

    pub(crate) fn find_refund(&self, id: RefundId) -> Option<&Refund> {
        self.refunds.get(self.place_of_refund(id)?).map(|(_, refund)| refund)
    }

    /// Adds the next order.
    pub(crate) fn push(&mut self, id: OrderId, order: Order) {
        assert!(id > self.last_id(), "orders are numbered in the order in which payments began");
        if order.state == OrderStateName::Paying {
            self.paying.insert(id);
        }
        let (hold, last) = (order.hold, self.of_hold(order.hold).last().map(|(last, _)| last));
        self.pages.entry(id.0 / PAGE_NUMBERS).or_default().get_mut().push((id, order));
        self.count += 1;
        match last {
            Some(last) => self.get_mut(last).next_of_hold = Some(id.into()),
            None => self.by_hold.insert(&hold, OrderSlot::from(id).number()),
        }
    }

    /// Removes a declined order. The others of its hold must follow.
    pub(crate) fn remove(&mut self, id: OrderId) {
        let number = id.0 / PAGE_NUMBERS;
        let page = self.pages.get_mut(&number).expect("events name orders that began").get_mut();
        let (_, order) = page.remove(place_on(page, id).expect("events name orders that began"));
        if page.is_empty() {
            self.pages.remove(&number);
        } else if page.len() <= page.capacity() / 2 {
            page.shrink_to_fit();
        }
        self.count -= 1;
        let slot = OrderSlot::from(id).number();
        if self.by_hold.find(&order.hold, |other| other == slot).is_some() {
            self.by_hold.remove(&order.hold, slot);
        }
    }

    /// The orders of a hold, by number: as many as payments of it began, and all but the last were declined.
    pub(crate) fn of_hold(&self, hold: HoldId) -> impl Iterator<Item = (OrderId, &Order)> {
        let find = |id: OrderId| Some((id, self.find(id)?));
        let is_of_hold =
            |number: u32| self.find(OrderId(number.into())).is_some_and(|order| order.hold == hold);
        let first = self.by_hold.find(&hold, is_of_hold).and_then(|number| find(OrderId(number.into())));
        std::iter::successors(first, move |(_, order)| find(order.next_of_hold?.into()))
    }

    /// The orders of a buyer from this one back to the first.
    pub(crate) fn of_buyer(&self, last: Option<OrderSlot>) -> impl Iterator<Item = (OrderId, &Order)> {
        let find = |slot: OrderSlot| Some((slot.into(), self.find(slot.into())?));
        std::iter::successors(last.and_then(find), move |(_, order)| find(order.previous_of_buyer?))
    }

    /// Stores the next refund. Its order is there, or the refund is one of a snapshot that `check_invariants` will refuse.
    pub(crate) fn push_refund(&mut self, id: RefundId, refund: Refund) {
        assert!(id > self.last_refund_id(), "refunds are numbered in the order in which they began");
        if let Some(order) = self.find_mut(refund.order) {
            order.refunds.push(id);
        }
        if refund.state == RefundState::Pending {
            self.pending_refunds.insert(id);
        }
        self.refunds.push((id, refund));
    }

    /// Notes the provider's answer on a payment.
    pub(crate) fn settle(&mut self, id: OrderId, outcome: OrderStateName) {
        assert!(self.paying.remove(&id), "only a payment in progress has an outcome");
        self.get_mut(id).state = outcome;
    }

    /// Notes the answer on a refund. One that was refused may be completed later, if the business's own service says so.
    pub(crate) fn settle_refund(&mut self, id: RefundId, at: Timestamp, outcome: RefundState) -> &Refund {
        let is_pending = self.pending_refunds.remove(&id);
        let refund = self.place_of_refund(id).and_then(|place| self.refunds.get_mut(place));
        let (_, refund) = refund.expect("events name refunds that began");
        let was_refused = matches!(refund.state, RefundState::Failed(_)) && outcome == RefundState::Completed;
        assert!(is_pending || was_refused, "a refund has one outcome, unless it was refused at first");
        refund.state = outcome;
        refund.settled_at = Some(at);
        refund
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.pages.values_mut().for_each(Shareable::share);
        self.refunds.share();
        self.by_hold.share();
    }

    pub(crate) fn len(&self) -> usize {
        self.count
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (OrderId, &Order)> {
        self.iter_from(OrderId(0))
    }

    /// The orders that have this number or a higher one.
    pub(crate) fn iter_from(&self, first: OrderId) -> impl Iterator<Item = (OrderId, &Order)> {
        let orders = self.pages.range(first.0 / PAGE_NUMBERS..).flat_map(|(_, page)| page.iter());
        orders.map(|(id, order)| (*id, order)).skip_while(move |(id, _)| *id < first)
    }

    pub(crate) fn refunds(&self) -> impl Iterator<Item = (RefundId, &Refund)> {
        self.refunds.iter().map(|(id, refund)| (*id, refund))
    }

    pub(crate) fn paying(&self) -> &BTreeSet<OrderId> {
        &self.paying
    }

    pub(crate) fn pending_refunds(&self) -> &BTreeSet<RefundId> {
        &self.pending_refunds
    }
}
