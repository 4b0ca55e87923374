//! The queues of groups in a snapshot, and their order against the waiters of seats.

use super::{BuyerNumber, BuyerNumbers, CorruptSnapshot, Restoration, ensure};
use crate::state::slots::BuyerSlot;
use crate::{CategoryIndex, SeatIndex, SnapshotGroup, SnapshotGroups, State};

fn list_seat_waiters(state: &State) -> impl Iterator<Item = (SeatIndex, BuyerSlot)> {
    state.waitlists.iter().flat_map(|(seat, list)| list.iter().map(move |slot| (seat, slot)))
}

pub(super) fn write(state: &State, buyers: &mut BuyerNumbers<'_>) -> Option<SnapshotGroups> {
    if state.groups.joined == 0 {
        return None;
    }
    let mut waiting = Vec::new();
    for (category, count, queue) in state.groups.iter() {
        for slot in queue.iter() {
            let number = state.buyers.get(slot).group_in(category).map_or(0, |wait| wait.number);
            waiting.push(SnapshotGroup {
                buyer: buyers.number_of(slot).0,
                category: category.0.into(),
                count,
                number,
            });
        }
    }
    let waits = list_seat_waiters(state).filter_map(|(seat, slot)| state.buyers.get(slot).wait_of(seat));
    Some(SnapshotGroups {
        joined: state.groups.joined,
        waiting,
        groups_before: waits.map(|wait| wait.groups_before).collect(),
    })
}

impl Restoration {
    /// Comes after the waitlists and the track records.
    pub(super) fn add_groups(&mut self, groups: &SnapshotGroups) -> Result<(), CorruptSnapshot> {
        let waiters: Vec<_> = list_seat_waiters(&self.state).collect();
        ensure(
            waiters.len() == groups.groups_before.len(),
            "the order of groups does not fit the waitlists",
        )?;
        for ((seat, slot), &before) in waiters.into_iter().zip(&groups.groups_before) {
            let waits = self.state.buyers.get_mut(slot).waits.iter_mut();
            waits.filter(|wait| wait.seat == seat).for_each(|wait| wait.groups_before = before);
        }
        let is_in_order = groups
            .waiting
            .is_sorted_by(|a, b| (a.category, a.count, a.number) < (b.category, b.count, b.number));
        ensure(is_in_order && groups.joined > 0, "groups are not in order")?;
        for group in &groups.waiting {
            let (slot, category) =
                (self.buyer(BuyerNumber(group.buyer))?, CategoryIndex(group.category as u16));
            let is_known = (group.category as usize) < self.state.layout.categories.len()
                && group.count > 0
                && group.number <= groups.joined;
            ensure(is_known, "a group has no category, no seats or a later number")?;
            ensure(
                self.state.buyers.get(slot).group_in(category).is_none(),
                "a buyer waits twice in a category",
            )?;
            self.state.join_group(slot, category, group.count, group.number);
        }
        self.state.groups.joined = groups.joined;
        Ok(())
    }
}
