//! What each seat of an order is sold for.

use std::cmp::Reverse;

use earlybird_text::names::find_name;
use smallvec::SmallVec;

use crate::commands::shape::check_distinct;
use crate::state::orders::Order;
use crate::{
    CategoryIndex, CouponUse, HoldId, Layout, Rejection, SeatCharge, SeatIndex, SeatList, State, Ticket,
};

/// A coupon that is reserved for a payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReservedCoupon {
    /// Its id, and what it takes off the price.
    pub applied: CouponUse,
    /// The categories that it is for: it takes nothing off the price of other seats.
    pub categories: Box<[CategoryIndex]>,
    /// The most seats that it discounts, the most expensive first; 0 for no limit.
    pub seats_max: u32,
    /// Whether the discounted seats have no booking fee.
    pub waives_booking_fee: bool,
    /// The lowest price of the seats of its categories, in minor units. The order keeps it from format 10 on.
    pub spend_min_minor: i64,
}

/// `amount × part ÷ whole`, rounded down, for `0 <= part <= whole`; nothing of nothing.
pub(crate) fn portion(amount_minor: i64, part: i64, whole: i64) -> i64 {
    if whole == 0 {
        return 0;
    }
    let portion = i128::from(amount_minor) * i128::from(part) / i128::from(whole);
    i64::try_from(portion).expect("a part of an amount is no more than the amount")
}

/// Divides an amount in proportion to weights. The parts add up to it, whatever is rounded, unless all weights are 0.
pub(crate) fn spread(
    amount_minor: i64,
    weights: impl Iterator<Item = i64> + Clone,
) -> impl Iterator<Item = i64> {
    let total: i64 = weights.clone().sum();
    let (mut before, mut spread_minor) = (0, 0);
    weights.map(move |weight| {
        before += weight;
        let until_here_minor = portion(amount_minor, before, total);
        until_here_minor - std::mem::replace(&mut spread_minor, until_here_minor)
    })
}

/// Takes what a coupon is worth off the most expensive seats of its categories, and their booking fees if it waives them. Among seats
/// of one price, those with a fee come first, and then the earlier ones.
///
/// # Errors
/// [`Rejection::InvalidDiscount`] if that is more than the seats cost, or less than nothing.
pub fn apply_coupon(
    layout: &Layout,
    seats: &[SeatIndex],
    charges: &mut [SeatCharge],
    coupon: &ReservedCoupon,
) -> Result<(), Rejection> {
    let is_for = |seat: &SeatIndex| {
        let place = layout.seats.get(seat.as_usize());
        place.is_some_and(|place| coupon.categories.contains(&place.category))
    };
    let mut is_for: SmallVec<bool, 8> = seats.iter().map(is_for).collect();
    if coupon.seats_max > 0 {
        let mut ranked: Vec<_> = charges.iter().zip(&mut is_for).filter(|(_, is_for)| **is_for).collect();
        ranked.sort_by_key(|(charge, _)| Reverse((charge.price_minor, charge.fee_minor)));
        for (_, is_for) in ranked.into_iter().skip(coupon.seats_max as usize) {
            *is_for = false;
        }
    }
    let discounted = charges.iter().zip(&is_for).filter(|(_, is_for)| **is_for);
    let price_minor: i64 = discounted.map(|(charge, _)| charge.price_minor).sum();
    let discount_minor = coupon.applied.discount_minor;
    if !(0..=price_minor).contains(&discount_minor) {
        return Err(Rejection::InvalidDiscount { discount_minor, price_minor });
    }
    discount_seats(charges, discount_minor, &is_for);
    if coupon.waives_booking_fee {
        for (charge, _) in charges.iter_mut().zip(is_for).filter(|(_, is_for)| *is_for) {
            charge.fee_minor = 0;
        }
    }
    Ok(())
}

/// Takes a discount off the seats that it is for, in proportion to their prices. `is_for` tells it of each seat.
fn discount_seats(charges: &mut [SeatCharge], discount_minor: i64, is_for: &[bool]) {
    let weight = |(charge, is_for): (&SeatCharge, &bool)| if *is_for { charge.price_minor } else { 0 };
    let weights: Vec<i64> = charges.iter().zip(is_for).map(weight).collect();
    for (charge, part_minor) in charges.iter_mut().zip(spread(discount_minor, weights.iter().copied())) {
        charge.discount_minor = part_minor;
    }
}

impl State {
    /// What each of these seats of a hold costs as the ticket that was chosen for it, before any discount. A seat without a ticket is an
    /// ordinary one.
    ///
    /// # Errors
    /// [`Rejection::DuplicateSeat`], [`Rejection::SeatNotInOrder`] or [`Rejection::TicketTypeUnknown`] for the tickets;
    /// [`Rejection::AmountOverflow`].
    pub fn price_tickets(
        &self,
        hold: HoldId,
        seats: &[SeatIndex],
        tickets: &[Ticket],
    ) -> Result<Box<[SeatCharge]>, Rejection> {
        let named: SeatList = tickets.iter().map(|ticket| ticket.seat).collect();
        check_distinct(&named)?;
        let foreign: SeatList = named.iter().copied().filter(|seat| !seats.contains(seat)).collect();
        if !foreign.is_empty() {
            return Err(Rejection::SeatNotInOrder(foreign));
        }
        let settings = self.terms_in_force.settings_of(hold);
        let price = |&seat: &SeatIndex| {
            let place = self.layout.seats.get(seat.as_usize());
            let place = place.ok_or(Rejection::SeatOutOfRange { seat, capacity: self.capacity() })?;
            let chosen = tickets.iter().find(|ticket| ticket.seat == seat);
            let typed = chosen.map(|ticket| &*ticket.ticket_type).filter(|name| !name.is_empty());
            // The order records the type as the terms spell it.
            let known = typed.and_then(|name| find_name(&settings.ticket_types, name));
            let known = known.map(|index| &*settings.ticket_types[index].name);
            let ticket_type: Box<str> = known.or(typed).unwrap_or_default().into();
            let Some(price_minor) = settings.seat_price(seat, place.category, &ticket_type) else {
                return Err(Rejection::TicketTypeUnknown { seat, ticket_type });
            };
            let fee_minor = settings.booking_fee_of(&ticket_type);
            Ok(SeatCharge { ticket_type, price_minor, fee_minor, discount_minor: 0 })
        };
        let charges = seats.iter().map(price).collect::<Result<Box<[SeatCharge]>, _>>()?;
        let add = |sum: i64, charge: &SeatCharge| {
            sum.checked_add(charge.price_minor)?.checked_add(charge.fee_minor)
        };
        charges.iter().try_fold(0, add).ok_or(Rejection::AmountOverflow)?;
        Ok(charges)
    }

    /// Whether the box office has made this hold, and so may sell it as every ticket type.
    #[must_use]
    pub fn is_box_office_hold(&self, hold: HoldId) -> bool {
        self.holds.find(hold).is_some_and(|hold| hold.is_box_office())
    }

    /// The charge of each seat of an order of format 2. Its discount is spread over all seats, as its refunds do.
    pub(crate) fn derive_charges(&self, order: &Order) -> Vec<SeatCharge> {
        let charge = |&seat: &SeatIndex| SeatCharge {
            ticket_type: Box::default(),
            price_minor: self.price_of(order.hold, &[seat]).unwrap_or(0),
            fee_minor: 0,
            discount_minor: 0,
        };
        let mut charges: Vec<SeatCharge> = order.seats.iter().map(charge).collect();
        let discount_minor = order.coupon.as_ref().map_or(0, |coupon| coupon.discount_minor);
        discount_seats(&mut charges, discount_minor, &vec![true; order.seats.len()]);
        charges
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(prices_minor: &[(i64, bool)], discount_minor: i64, expected: &[i64]) {
        let charge = |&(price_minor, _): &(i64, bool)| SeatCharge {
            ticket_type: "".into(),
            price_minor,
            fee_minor: 7,
            discount_minor: 0,
        };
        let mut charges: Vec<SeatCharge> = prices_minor.iter().map(charge).collect();
        let is_for: Vec<bool> = prices_minor.iter().map(|(_, is_for)| *is_for).collect();
        discount_seats(&mut charges, discount_minor, &is_for);
        let discounts: Vec<i64> = charges.iter().map(|charge| charge.discount_minor).collect();
        assert_eq!(discounts, expected, "{discount_minor} off {prices_minor:?}");
    }

    #[test]
    fn a_discount_is_spread_over_the_seats_that_it_is_for() {
        check(&[(100, true), (100, true), (100, true)], 100, &[33, 33, 34]);
        check(&[(300, true), (50, false)], 300, &[300, 0]);
        check(&[(50, false), (300, true), (100, true)], 100, &[0, 75, 25]);
        check(&[(0, true), (100, false)], 0, &[0, 0]);
        check(&[(i64::MAX, true)], i64::MAX, &[i64::MAX]);
    }
}
