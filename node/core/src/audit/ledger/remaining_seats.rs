//! The seats that a buyer keeps after a refund or an exchange, under `remaining_seats_must_qualify`.

use earlybird_engine::{OrderId, SeatIndex};

use super::buyers::BuyerNumber;
use super::orders::{Order, Refund, RefundProgress};
use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

impl Ledger {
    /// Checks that a buyer who gives these seats back keeps no companion seat without its wheelchair place.
    pub(super) fn require_no_lone_companion(
        &self,
        id: OrderId,
        given_back: &[SeatIndex],
        findings: &mut Findings,
    ) {
        let Some(order) = self.find_bound_order(id) else { return };
        for &(seat, _) in &self.layout.companions {
            let loses_place = self.wheelchair_place_of(seat).is_some_and(|place| given_back.contains(&place));
            let is_kept = self.buyer_of_seat(seat) == Some(order.buyer) && !given_back.contains(&seat);
            findings.require(Rule::Allotments, !(loses_place && is_kept), || {
                format!("the buyer of order {id} keeps companion seat {seat} without its wheelchair place")
            });
        }
    }

    /// Checks that a buyer pays for a companion seat, or moves to one, only beside a wheelchair place that is paid for.
    pub(super) fn require_bought_places(
        &self,
        buyer: BuyerNumber,
        bought: &[SeatIndex],
        findings: &mut Findings,
    ) {
        let is_paid = |place: SeatIndex| {
            let is_going_back =
                |refund: &Refund| refund.outcome == RefundProgress::Pending && refund.seats.contains(&place);
            matches!(self.seats.owner(place), Some(SeatOwner::Order(_)))
                && self.buyer_of_seat(place) == Some(buyer)
                && !self.refunds.iter().any(is_going_back)
        };
        for &seat in bought.iter().filter(|_| self.settings.remaining_seats_must_qualify()) {
            let has_place =
                self.wheelchair_place_of(seat).is_none_or(|place| bought.contains(&place) || is_paid(place));
            findings.require(Rule::Allotments, has_place, || {
                format!("companion seat {seat} is bought without a paid wheelchair place")
            });
        }
    }

    /// Checks that a buyer who refunds these seats keeps no discount without the coupon's minimum spend.
    pub(super) fn require_minimum_spend(&self, id: OrderId, refunded: &[SeatIndex], findings: &mut Findings) {
        let Some((order, minimum)) = self.find_bound_order(id).zip(self.coupon_minimums.get(&id)) else {
            return;
        };
        let (mut spent_minor, mut keeps_discount) = (0_i128, false);
        for (position, (seat, charge)) in (0..).zip(order.seats.iter().zip(&order.charges)) {
            if order.seats_left.contains(seat)
                && !refunded.contains(seat)
                && !order.refunding_seats.contains(seat)
            {
                spent_minor +=
                    i128::from(charge.price_minor) * i128::from(minimum.counted.contains(&position));
                keeps_discount |= charge.discount_minor > 0 || minimum.discounted.contains(&position);
            }
        }
        findings.require(Rule::Money, !keeps_discount || spent_minor >= minimum.spend_minor.into(), || {
            format!(
                "order {id} keeps a discount for {spent_minor}, below the minimum of {}",
                minimum.spend_minor
            )
        });
    }

    /// The order, if the option applies to it now.
    fn find_bound_order(&self, id: OrderId) -> Option<&Order> {
        let order = self.order(id).filter(|_| self.settings.remaining_seats_must_qualify())?;
        let has_begun = self.begins_at.is_some_and(|begins_at| begins_at <= self.at);
        (has_begun || order.promised.remaining_seats_must_qualify()).then_some(order)
    }
}
