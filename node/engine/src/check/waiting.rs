//! Who waits for which seat: the structure that I6 and I7 rest on.

use super::Findings;
use crate::state::seats::Claim;
use crate::{CategoryIndex, SeatIndex, State};

pub(super) fn check(state: &State, findings: &mut Findings) {
    let mut waiters = 0;
    for (seat, waitlist) in state.waitlists.iter() {
        let queue: Vec<_> = waitlist.iter().collect();
        waiters += waitlist.len();
        findings.require(state.layout.waitlist_of(seat) == seat, "I6", || {
            format!("standing place {seat} has its own waitlist")
        });
        findings.require(queue.len() == waitlist.len() as usize && !queue.is_empty(), "I6", || {
            format!("seat {seat} has {} waiters, and counts {}", queue.len(), waitlist.len())
        });
        for (place, slot) in (1..).zip(queue) {
            let wait = state.buyers.find_slot(slot).and_then(|buyer| buyer.wait_of(seat));
            let position = wait.filter(|wait| waitlist.buyer_of(wait.ticket) == Some(slot));
            let position = position.map(|wait| waitlist.position(wait.ticket));
            findings.require(position == Some(place), "I6", || {
                format!("waiter {place} of seat {seat} has position {position:?}")
            });
            check_waiter(state, seat, slot, findings);
        }
    }
    let counted = state.waitlists.waiters();
    findings.require(counted == waiters, "I6", || format!("{waiters} waiters, {counted} counted"));
    let places: usize = state.buyers.iter().map(|(_, buyer)| buyer.waits.len()).sum();
    findings.require(places == waiters as usize, "I6", || {
        format!("buyers know of {places} places, waitlists of {waiters}")
    });
    check_lots(state, findings);
}

/// Everybody who waits for a seat of a category has one lot in its draws, and nobody else has one. Those who may have a seat stand first.
fn check_lots(state: &State, findings: &mut Findings) {
    let mut expected = 0;
    for (slot, buyer) in state.buyers.iter() {
        let lots = buyer.waits.iter().map(|wait| (state.layout.category_of(wait.seat), wait.lot));
        let mut lots: Vec<_> = lots.collect();
        lots.sort_unstable();
        lots.dedup();
        expected += lots.len();
        let is_theirs = |(category, lot): &(CategoryIndex, u32)| {
            let lots = state.waitlists.lots(*category);
            let is_eligible = buyer.claims < state.settings().limits.seats_per_buyer_max;
            lots.all.get(*lot as usize) == Some(&slot) && is_eligible == (*lot < lots.eligible)
        };
        let is_one_each = lots.windows(2).all(|pair| pair[0].0 != pair[1].0);
        findings.require(is_one_each && lots.iter().all(is_theirs), "I7", || {
            format!("{} has the lots {lots:?}", buyer.name.0)
        });
    }
    let categories = (0..state.layout.categories.len() as u16).map(CategoryIndex);
    let lots: usize = categories.map(|category| state.waitlists.lots(category).all.len()).sum();
    findings.require(lots == expected, "I7", || format!("{lots} lots, where {expected} are to be had"));
}

/// Nobody waits for what they have, and nobody who may have a free seat still waits for it, unless the sale is over.
fn check_waiter(
    state: &State,
    seat: SeatIndex,
    slot: crate::state::slots::BuyerSlot,
    findings: &mut Findings,
) {
    // A waiter of a standing area may have some of its places. The lowest free place stands for all.
    let seat =
        match state.layout.standing_area_of(seat).map(|area| state.seats.free_map().free_places(area).next())
        {
            Some(Some(place)) => place,
            Some(None) => return,
            None => seat,
        };
    let claim = state.seats.claim(seat);
    let owner = match claim {
        Claim::Held(hold) | Claim::Paying(hold) => Some(state.holds.get(hold).buyer),
        Claim::Sold(order) => state.orders.find(order.into()).map(|order| order.buyer),
        Claim::Free | Claim::Blocked => None,
    };
    findings.require(owner != Some(slot), "I6", || format!("the owner of seat {seat} waits for it"));
    let claims = state.buyers.find_slot(slot).map_or(0, |buyer| buyer.claims);
    let eligible = claims < state.settings().limits.seats_per_buyer_max;
    // Whether a companion seat may be offered depends on the time, which the state does not have.
    let is_public = state.allotment_of(seat).is_none() && state.layout.companion_of(seat).is_none();
    findings.require(
        !(claim == Claim::Free && eligible && is_public) || state.has_withheld_offers,
        "I7",
        || format!("seat {seat} is free although a waiter with {claims} seats may have it"),
    );
}
