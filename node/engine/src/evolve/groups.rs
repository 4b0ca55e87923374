//! The queues of groups into state.

use super::Application;
use crate::{Answer, BuyerId, GroupOffer, GroupWish};

impl Application<'_> {
    pub(super) fn group_joined(&mut self, buyer: &BuyerId, wish: &GroupWish) -> Answer {
        let (slot, category) = (self.state.buyers.intern(buyer), wish.category_index());
        let position = self.state.join_group(slot, category, wish.count, self.state.groups.joined + 1);
        Answer::GroupJoined { category, count: wish.count, position }
    }

    pub(super) fn group_left(&mut self, buyer: &BuyerId, wish: &GroupWish) -> Answer {
        let slot = self.state.buyers.slot_of(buyer).expect("a waiter has a record");
        self.state.leave_group(slot, wish.category_index());
        self.state.buyers.forget_unused(slot);
        Answer::GroupLeft
    }

    pub(super) fn group_offered(&mut self, buyer: &BuyerId, offer: &GroupOffer) -> Answer {
        let (slot, seats) =
            (self.state.buyers.slot_of(buyer).expect("a waiter has a record"), offer.seat_indexes());
        self.state.leave_group(slot, self.state.layout.category_of(seats[0]));
        self.create_hold(offer.hold_id(), slot, &seats, offer.deadline(), true);
        Answer::Done
    }

    pub(super) fn empty_groups(&mut self) {
        let queues = self.state.groups.iter();
        let waiters: Vec<_> =
            queues.flat_map(|(category, _, queue)| queue.iter().map(move |slot| (slot, category))).collect();
        for (slot, category) in waiters {
            self.state.leave_group(slot, category);
            self.state.buyers.forget_unused(slot);
        }
    }
}
