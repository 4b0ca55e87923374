//! Seats that come back rest or go to their waiters in order, and no eligible waiter is skipped (I6, I7).

use std::collections::BTreeSet;

use earlybird_engine::{Event, GroupOffer};

use super::decision::{Checked, Decision, require};
use crate::model::{Claim, SaleModel, to_ms, to_numbers};

/// `state` has the entry's earlier events.
pub(super) fn check_offer(decision: &Decision<'_>, state: &SaleModel, event: &Event) -> Checked {
    let Event::Offered { buyer, seat, deadline, draw, .. } = event else { return Ok(()) };
    let (at, hall, buyer, seat) = (decision.at, &state.hall, buyer.0.as_str(), seat.0);
    require!(
        !state.terms.is_over(decision.earliest) && !state.has_withheld_offers,
        "I7: a seat is offered after the sale"
    );
    require!(is_public(state, seat, at), "I15: a seat that is set aside is offered");
    require!(state.has_room(buyer), "limits: the waiter has no room for the offer");
    require!(
        deadline.0 == find_offer_deadline(state, &[seat], at),
        "I5: the offer has another deadline than the terms give"
    );
    let is_barred = |waiter: &str| hall.area_of(seat).is_some() && state.is_passed_over(waiter, seat, at);
    require!(!is_barred(buyer) || !state.knows_paces(at), "I7: the waiter has just given this place back");
    let Some(draw) = draw else {
        let first =
            state.list_waiters(seat).iter().find(|waiter| state.has_room(waiter) && !is_barred(waiter));
        require!(
            first.is_some_and(|first| first == buyer) || !state.knows_paces(at),
            "I6: the first eligible waiter is {first:?}"
        );
        let is_freed =
            !decision.before.is_free(seat) && !matches!(decision.entry.events[0], Event::TermsChanged { .. });
        require!(!(state.terms.return_policy().draw && is_freed), "I6: the seat is offered without a draw");
        return Ok(());
    };
    require!(state.terms.return_policy().draw, "I6: the terms have no draw");
    let is_alike = |other: &u32| hall.seat(*other).category == hall.seat(seat).category;
    let given_up = state
        .list_waits(buyer)
        .into_iter()
        .filter(is_alike)
        .min_by_key(|other| (*other != hall.waitlist_of(seat), *other));
    require!(
        given_up == Some(draw.waited_for.0),
        "I6: the drawn waiter gives up the position for {given_up:?}"
    );
    let lists = decision.before.waitlists.iter().filter(|(other, _)| is_alike(other));
    let waiters = lists.flat_map(|(_, waiters)| waiters).collect::<BTreeSet<_>>().len();
    require!(draw.waiters as usize == waiters, "I6: the draw must count {waiters} waiters");
    Ok(())
}

fn find_offer_deadline(state: &SaleModel, seats: &[u32], at: u64) -> u64 {
    (state.hold_time(at) + state.terms.find_offer_life_ms(at))
        .min(state.find_latest_deadline(seats, None, at))
}

fn returns_to_seller(decision: &Decision<'_>, seat: u32) -> bool {
    decision
        .entry
        .events
        .iter()
        .any(|event| matches!(event, Event::ListingEnded(ended) if ended.seats.contains(&seat)))
}

/// The product's audit compares the turn of a group with those of single waiters.
pub(super) fn check_group_offer(
    decision: &Decision<'_>,
    state: &SaleModel,
    buyer: &str,
    offer: &GroupOffer,
) -> Checked {
    let (at, seats, category) = (decision.at, &offer.seats, &state.hall.seat(offer.seats[0]).category);
    let runs = state.list_free_runs(category, |seat| returns_to_seller(decision, seat));
    let run = runs
        .iter()
        .find(|run| run.windows(seats.len()).any(|part| part == seats))
        .ok_or("I6: a group is split")?;
    require!(state.may_have(buyer, seats.len() as u32), "limits: the group has no room for the offer");
    require!(
        offer.deadline_ms == find_offer_deadline(state, seats, at),
        "I5: the offer has another deadline than the terms give"
    );
    require!(
        !state.knows_paces(at) || seats.iter().all(|seat| !state.is_passed_over(buyer, *seat, at)),
        "I7: the group has just given these seats back"
    );
    let skipped = state.groups[..state.find_group(buyer, category).unwrap_or(0)].iter().find(|group| {
        group.category == *category
            && state.may_have(&group.buyer_id, group.count)
            && run
                .get(..group.count as usize)
                .is_some_and(|own| own.iter().all(|seat| !state.is_passed_over(&group.buyer_id, *seat, at)))
    });
    require!(
        offer.is_drawn || skipped.is_none() || !state.knows_paces(at),
        "I6: the first group is {skipped:?}"
    );
    Ok(())
}

pub(super) fn find_skipped_group(&Decision { after, .. }: &Decision<'_>) -> Checked {
    for group in after
        .groups
        .iter()
        .filter(|group| !after.has_withheld_offers && after.may_have(&group.buyer_id, group.count))
    {
        let runs = after.list_free_runs(&group.category, |_| false);
        require!(
            runs.iter().all(|run| run.len() < group.count as usize),
            "I7: {group:?} waits for free seats"
        );
    }
    Ok(())
}

fn is_public(state: &SaleModel, seat: u32, now: u64) -> bool {
    state.allotment_of(seat).is_empty() && state.find_needed_place(seat, now).is_none()
}

/// Seats that a buyer gives back rest exactly if the terms say so.
pub(super) fn check_returned_seats(decision: &Decision<'_>) -> Checked {
    let Decision { before, after, entry, .. } = decision;
    let has_left = |seat: &u32| {
        before.owner_of(*seat).is_some_and(|owner| !owner.is_empty() && after.owner_of(*seat) != Some(owner))
    };
    let policy = after.terms.return_policy();
    let mut rested = Vec::new();
    for event in &entry.events {
        if let Event::Rested { seats, deadline, .. } = event {
            let rest_ms = deadline.0.wrapping_sub(after.hold_time(decision.at));
            require!(
                (to_ms(policy.rest_min)..=to_ms(policy.rest_max)).contains(&rest_ms),
                "I5: the resale delay is out of its range"
            );
            rested.extend(to_numbers(seats));
        }
    }
    rested.sort_unstable();
    let has_delay = to_ms(policy.rest_max) > 0 && after.cancelled_at.is_none();
    let expected: Vec<u32> = before
        .claims
        .keys()
        .copied()
        .filter(|seat| has_delay && has_left(seat) && !returns_to_seller(decision, *seat))
        .collect();
    require!(rested == expected, "I5: these seats must rest: {expected:?}");
    Ok(())
}

/// After an entry, nobody who waits for a free seat may have it. In a draw, that goes for all waiters of a freed seat's category.
pub(super) fn find_skipped_waiter(decision: &Decision<'_>) -> Checked {
    let Decision { before, after, at, .. } = *decision;
    if after.has_withheld_offers {
        require!(
            before.has_withheld_offers || after.terms.is_over(at),
            "I7: offers are withheld during the sale"
        );
        return Ok(());
    }
    // The release of companion seats makes no entry, so their waiters are served only when such a seat comes back.
    let is_open = |seat: u32| {
        after.is_free(seat)
            && is_public(after, seat, at)
            && (after.hall.seat(seat).companion_of.is_none() || !before.is_free(seat))
    };
    for (&waitlist, waiters) in &after.waitlists {
        for waiter in waiters.iter().filter(|waiter| after.has_room(waiter)) {
            let free = after.hall.seats_of_waitlist(waitlist).find(|seat| is_open(*seat));
            require!(free.is_none(), "I7: {waiter} waits for the free seat {free:?}");
            let is_drawn = after.terms.return_policy().draw && after.knows_paces(at);
            let is_missed = |(&seat, claim): (&u32, &Claim)| {
                let was_own = *claim != Claim::Blocked
                    && decision.entry.events.iter().any(|event| !matches!(event, Event::RestEnded { .. }))
                    && before.count_seats_of(waiter) != after.count_seats_of(waiter)
                    || before.owner_of(seat) == Some(waiter);
                is_open(seat)
                    && after.hall.seat(seat).category == after.hall.seat(waitlist).category
                    && !was_own
                    && !after.is_passed_over(waiter, seat, at)
            };
            require!(!is_drawn || !before.claims.iter().any(is_missed), "I7: the draw has skipped {waiter}");
        }
        let holder = after.owner_of(waitlist).filter(|_| after.hall.area_of(waitlist).is_none());
        require!(
            holder.is_none_or(|holder| waiters.iter().all(|waiter| waiter != holder)),
            "I6: {holder:?} waits for a seat of their own"
        );
    }
    Ok(())
}
