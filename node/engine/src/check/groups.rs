//! The queues of groups: I6 and I7.

use super::Findings;
use crate::State;

pub(super) fn check(state: &State, findings: &mut Findings) {
    let (limits, mut waiters) = (&state.settings().limits, 0);
    for (category, count, queue) in state.groups.iter() {
        let (mut last_number, mut is_any_eligible) = (0, false);
        for slot in queue.iter() {
            let buyer = state.buyers.find_slot(slot);
            let wait = buyer.and_then(|buyer| buyer.group_in(category));
            let wait = wait.filter(|wait| wait.count == count && queue.buyer_of(wait.ticket) == Some(slot));
            let number = wait.map_or(0, |wait| wait.number);
            findings.require(number > last_number, "I6", || {
                format!("group {number} waits behind group {last_number}")
            });
            is_any_eligible |=
                buyer.is_some_and(|buyer| buyer.claims.saturating_add(count) <= limits.seats_per_buyer_max);
            (last_number, waiters) = (number, waiters + 1);
        }
        let may_be_offered =
            is_any_eligible && count <= limits.seats_per_hold_max && !state.has_withheld_offers;
        findings.require(!may_be_offered || !state.has_room_for(category, count), "I7", || {
            format!(
                "{count} seats of category {} are free together although a group may have them",
                category.0
            )
        });
    }
    let known: usize = state.buyers.iter().map(|(_, buyer)| buyer.groups.len()).sum();
    findings.require(known == waiters && waiters == state.groups.waiters() as usize, "I6", || {
        format!("{waiters} groups wait, buyers know of {known}, and {} are counted", state.groups.waiters())
    });
}
