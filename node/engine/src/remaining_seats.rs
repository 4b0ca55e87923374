//! The option that a buyer keeps only seats that could have been bought without those that go back. From format 10 on.
//!
//! Two conditions of a purchase depend on other seats: a companion seat needs its wheelchair place, and a coupon's discount needs the
//! coupon's minimum spend. A hold of the place is enough to hold its companion seat, but not to buy it: the hold may end unpaid.

use crate::state::orders::Order;
use crate::state::seats::Claim;
use crate::state::slots::BuyerSlot;
use crate::{
    CouponMinimum, Layout, OrderId, OrderLines, Rejection, ReservedCoupon, SeatCharge, SeatIndex, SeatList,
    State, Timestamp,
};

impl CouponMinimum {
    /// None if the coupon has no minimum spend. `charges` are those of `seats`, after the discount.
    pub(crate) fn of_payment(
        layout: &Layout,
        coupon: &ReservedCoupon,
        seats: &[SeatIndex],
        charges: &[SeatCharge],
    ) -> Option<Self> {
        let mut minimum = Self { spend_minor: coupon.spend_min_minor, ..Self::default() };
        for (position, (&seat, charge)) in (0..).zip(seats.iter().zip(charges)) {
            if coupon.categories.contains(&layout.category_of(seat)) {
                minimum.counted.push(position);
                if charge.discount_minor > 0 || (coupon.waives_booking_fee && charge.fee_minor == 0) {
                    minimum.discounted.push(position);
                }
            }
        }
        (minimum.spend_minor > 0).then_some(minimum)
    }
}

impl State {
    /// Checks that the buyer of an order may give these seats back and keep the others.
    ///
    /// # Errors
    /// [`Rejection::RemainingSeatsUnqualified`] with the seats that have to go back too.
    pub(crate) fn require_qualified_rest(
        &self,
        now: Timestamp,
        (id, order): (OrderId, &Order),
        given_back: &[SeatIndex],
    ) -> Result<(), Rejection> {
        if !self.must_rest_qualify(now, id) {
            return Ok(());
        }
        let mut unqualified = self.find_lone_companions(now, order, given_back);
        unqualified.extend(find_unearned_discounts(self, order, given_back));
        unqualified.sort_unstable();
        unqualified.dedup();
        if unqualified.is_empty() { Ok(()) } else { Err(Rejection::RemainingSeatsUnqualified(unqualified)) }
    }

    /// Checks that each companion seat among `bought` has its wheelchair place there too, or sold to the buyer and not going back.
    pub(crate) fn require_bought_places(
        &self,
        now: Timestamp,
        buyer: BuyerSlot,
        bought: &[SeatIndex],
    ) -> Result<(), Rejection> {
        if !self.settings().remaining_seats_must_qualify() || !self.settings().binds_companions(now) {
            return Ok(());
        }
        let keeps = |place: SeatIndex| {
            let Claim::Sold(order) = self.seats.claim(place) else { return false };

            self.buyer_of_seat(place) == Some(buyer)
                && self.orders.find(order.into()).is_some_and(|order| !self.is_refunding(order, place))
        };
        let pairs = bought.iter().filter_map(|&seat| Some((seat, self.layout.companion_of(seat)?)));
        let alone: Box<[_]> = pairs.filter(|&(_, place)| !bought.contains(&place) && !keeps(place)).collect();
        if alone.is_empty() { Ok(()) } else { Err(Rejection::CompanionAlone(alone)) }
    }

    /// Checks the seats that a buyer keeps after an exchange. It keeps the charges, so only companion seats are affected.
    pub(crate) fn require_qualified_exchange(
        &self,
        now: Timestamp,
        (id, order): (OrderId, &Order),
        old_seats: &[SeatIndex],
    ) -> Result<(), Rejection> {
        let alone = self.find_lone_companions(now, order, old_seats);
        if alone.is_empty() || !self.must_rest_qualify(now, id) {
            return Ok(());
        }
        let pairs = alone.iter().filter_map(|&seat| Some((seat, self.layout.companion_of(seat)?)));
        Err(Rejection::CompanionAlone(pairs.collect()))
    }

    /// As for refund fees, a buyer has the better of the terms at the purchase and the present ones, until the performance begins.
    fn must_rest_qualify(&self, now: Timestamp, id: OrderId) -> bool {
        let has_begun = self.terms().and_then(|terms| terms.start_time).is_some_and(|start| start <= now);
        self.settings().remaining_seats_must_qualify()
            && self.cancelled_at.is_none()
            && (has_begun || self.terms_in_force.promised_to(id).remaining_seats_must_qualify())
    }

    /// The buyer's companion seats, in any order or hold, that would lose their wheelchair place.
    fn find_lone_companions(&self, now: Timestamp, order: &Order, given_back: &[SeatIndex]) -> SeatList {
        let is_left_alone = |&&(seat, place): &&(SeatIndex, SeatIndex)| {
            given_back.contains(&place)
                && !given_back.contains(&seat)
                && self.buyer_of_seat(seat) == Some(order.buyer)
                && self.settings().binds_companions(now)
        };
        self.layout.companions.iter().filter(is_left_alone).map(|&(seat, _)| seat).collect()
    }
}

/// The discounted seats that would stay, if the seats that stay cost less than the coupon's minimum spend.
fn find_unearned_discounts(state: &State, order: &Order, given_back: &[SeatIndex]) -> SeatList {
    let Some(minimum) = order.extras.as_ref().and_then(|extras| extras.coupon_minimum.as_ref()) else {
        return SeatList::new();
    };
    let lines: Vec<_> = OrderLines::new(state, order).iter().collect();
    let find_kept = |position: &u32| {
        let line = lines.get(*position as usize)?;
        (line.is_sold && !given_back.contains(&line.seat) && !state.is_refunding(order, line.seat))
            .then_some((line.seat, line.charge.price_minor))
    };
    let spent_minor: i64 =
        minimum.counted.iter().filter_map(find_kept).map(|(_, price_minor)| price_minor).sum();
    if spent_minor >= minimum.spend_minor {
        return SeatList::new();
    }
    minimum.discounted.iter().filter_map(find_kept).map(|(seat, _)| seat).collect()
}

#[cfg(test)]
#[path = "remaining_seats_tests.rs"]
mod tests;
