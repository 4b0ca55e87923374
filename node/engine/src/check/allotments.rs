//! Allotments: I15.

use super::Findings;
use crate::State;

/// The tags are those of the terms, and each free map has the free seats of its own allotment.
pub(super) fn check(state: &State, findings: &mut Findings) {
    let allotments = state.settings().allotments();
    findings.require(*state.seats.tags() == state.tags_under(state.settings()), "I15", || {
        "the tags of the seats are not those of the terms".to_owned()
    });
    for id in state.released_allotments.keys() {
        findings.require(allotments.iter().any(|allotment| allotment.id == *id), "I15", || {
            format!("allotment {id} is released, and not in the terms")
        });
    }
    for (position, allotment) in allotments.iter().enumerate() {
        let is_free = |seat: &_| state.seats.tags().of(*seat).is_some() && state.seats.is_free(*seat);
        let free = allotment.seats().filter(is_free).count() as u32;
        let counted = state.seats.free_map_of(Some(position)).free_count();
        findings.require(free == counted, "I15", || {
            format!("allotment {} has {free} free seats, and {counted} are counted", allotment.id)
        });
    }
}
