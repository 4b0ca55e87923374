//! The queues of groups: one for each category and count, so that an offer looks only at the first of each.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::State;
use super::slots::BuyerSlot;
use super::waitlist::Waitlist;
use crate::CategoryIndex;

/// A buyer's place as a group. A buyer has at most one in each category.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct GroupWait {
    pub(crate) category: CategoryIndex,
    pub(crate) count: u32,
    /// Groups are numbered from 1 as they join, over all queues.
    pub(crate) number: u64,
    /// See [`Waitlist`].
    pub(crate) ticket: u64,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Groups {
    /// None is empty.
    queues: BTreeMap<(CategoryIndex, u32), Arc<Waitlist>>,
    /// The number of the last group that has joined.
    pub(crate) joined: u64,
    waiters: u32,
}

impl Groups {
    #[inline]
    pub(crate) fn waiters(&self) -> u32 {
        self.waiters
    }

    /// The [`super::buyers::Wait::groups_before`] of a buyer who joins the waitlist of a seat now.
    pub(crate) fn last_waiting_number(&self) -> u64 {
        if self.waiters == 0 { 0 } else { self.joined }
    }

    pub(crate) fn queue(&self, category: CategoryIndex, count: u32) -> Option<&Waitlist> {
        self.queues.get(&(category, count)).map(Arc::as_ref)
    }

    /// The queues of a category for at most so many seats, each with its count.
    pub(crate) fn queues_up_to(
        &self,
        category: CategoryIndex,
        count: u32,
    ) -> impl Iterator<Item = (u32, &Waitlist)> {
        self.queues.range((category, 0)..=(category, count)).map(|((_, count), queue)| (*count, &**queue))
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (CategoryIndex, u32, &Waitlist)> {
        self.queues.iter().map(|(&(category, count), queue)| (category, count, &**queue))
    }
}

impl State {
    /// Queues the buyer as the group of this number, and returns the position.
    pub(crate) fn join_group(
        &mut self,
        slot: BuyerSlot,
        category: CategoryIndex,
        count: u32,
        number: u64,
    ) -> u32 {
        let queue = Arc::make_mut(self.groups.queues.entry((category, count)).or_default());
        let (ticket, position) = (queue.push(slot), queue.len());
        self.groups.waiters += 1;
        self.groups.joined = self.groups.joined.max(number);
        let buyer = self.buyers.get_mut(slot);
        assert!(buyer.group_in(category).is_none(), "a buyer waits once in a category");
        let place = buyer.groups.partition_point(|wait| wait.category < category);
        buyer.groups.reserve_exact(1);
        buyer.groups.insert(place, GroupWait { category, count, number, ticket });
        position
    }

    /// Takes the buyer out of the queue. The buyer's record stays.
    pub(crate) fn leave_group(&mut self, slot: BuyerSlot, category: CategoryIndex) {
        let buyer = self.buyers.get_mut(slot);
        let GroupWait { count, ticket, .. } =
            buyer.group_in(category).expect("a group leaves a queue that it is in");
        buyer.groups.retain(|wait| wait.category != category);
        let queue =
            Arc::make_mut(self.groups.queues.get_mut(&(category, count)).expect("a group has its queue"));
        queue.remove(ticket);
        self.groups.waiters -= 1;
        if queue.len() == 0 {
            self.groups.queues.remove(&(category, count));
        } else if queue.needs_compaction() {
            queue.compact(|waiter, ticket| {
                let wait =
                    self.buyers.get_mut(waiter).groups.iter_mut().find(|wait| wait.category == category);
                wait.expect("a live ticket is its buyer's").ticket = ticket;
            });
        }
    }

    /// The places in all waitlists, of seats and of groups.
    #[inline]
    pub(crate) fn count_waiters(&self) -> u32 {
        self.waitlists.waiters() + self.groups.waiters
    }
}
