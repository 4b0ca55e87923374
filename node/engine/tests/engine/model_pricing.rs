//! The model's rules for restricted ticket types, booking fees and the seats that a coupon discounts.

use earlybird_engine::*;

use super::model::Model;

/// The name and the rules of the ticket type that was chosen for a seat, if it has rules.
fn find_rules<'t>(
    terms: &'t Settings,
    seat: SeatIndex,
    tickets: &[Ticket],
) -> Option<(&'t String, &'t TicketRules)> {
    let ticket = tickets.iter().find(|ticket| ticket.seat == seat)?;
    terms.extension.as_ref()?.ticket_rules.get_key_value(&*ticket.ticket_type)
}

fn ticket_fee(terms: &Settings, seat: SeatIndex, tickets: &[Ticket]) -> i64 {
    match find_rules(terms, seat, tickets) {
        Some((_, rules)) if rules.waives_booking_fee => 0,
        _ => terms.booking_fee_minor,
    }
}

pub(crate) fn check_chooser(
    terms: &Settings,
    seats: &[SeatIndex],
    tickets: &[Ticket],
    chooser: Chooser<'_>,
) -> Result<(), Rejection> {
    let Chooser::Buyer(grade) = chooser else { return Ok(()) };
    for &seat in seats {
        let Some((name, rules)) = find_rules(terms, seat, tickets) else { continue };
        let is_own = |listed: &String| grade.is_some_and(|grade| *grade.0 == **listed);
        if rules.box_office_only || !(rules.grades.is_empty() || rules.grades.iter().any(is_own)) {
            return Err(Rejection::TicketTypeRestricted { seat, ticket_type: name.as_str().into() });
        }
    }
    Ok(())
}

impl Model {
    /// The seats of the coupon's categories that fewer than `seats_max` others come before, in the order of the hold.
    pub(crate) fn discounted_seats(
        &self,
        terms: &Settings,
        seats: &[SeatIndex],
        tickets: &[Ticket],
        coupon: &ReservedCoupon,
    ) -> Vec<SeatIndex> {
        let all = self.seats_of(seats, &coupon.categories);
        let rank = |at: usize| {
            (self.price(terms, &[all[at]], tickets), ticket_fee(terms, all[at], tickets), all.len() - at)
        };
        let count_before = |at: usize| (0..all.len()).filter(|other| rank(*other) > rank(at)).count() as u32;
        let chosen =
            (0..all.len()).filter(|at| coupon.seats_max == 0 || count_before(*at) < coupon.seats_max);
        chosen.map(|at| all[at]).collect()
    }

    /// The booking fee of each seat.
    pub(crate) fn booking_fees(
        &self,
        terms: &Settings,
        seats: &[SeatIndex],
        tickets: &[Ticket],
        coupon: Option<&ReservedCoupon>,
    ) -> Vec<i64> {
        let waiver = coupon.filter(|coupon| coupon.waives_booking_fee);
        let waived =
            waiver.map_or_else(Vec::new, |coupon| self.discounted_seats(terms, seats, tickets, coupon));
        let fee =
            |seat: &SeatIndex| if waived.contains(seat) { 0 } else { ticket_fee(terms, *seat, tickets) };
        seats.iter().map(fee).collect()
    }
}
