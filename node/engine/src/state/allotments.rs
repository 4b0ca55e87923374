//! The live state of allotments: which are released, and how the public sees their seats.

use super::State;
use super::tags::Tags;
use crate::{Allotment, Counts, HoldId, HoldOrigin, SeatIndex, SeatStatus, Settings, Timestamp};

impl State {
    /// The unreleased allotment that a seat is in.
    #[must_use]
    pub fn allotment_of(&self, seat: SeatIndex) -> Option<&Allotment> {
        self.settings().allotments().get(self.seats.tags().of(seat)?)
    }

    /// When an allotment was released, if it was.
    #[must_use]
    pub fn allotment_released_at(&self, id: &str) -> Option<Timestamp> {
        self.released_allotments.get(id).copied().map(Timestamp)
    }

    /// The allotment whose release time comes first, with that time.
    #[must_use]
    pub fn next_release(&self) -> Option<(Timestamp, &Allotment)> {
        let is_pending = |allotment: &&Allotment| {
            self.cancelled_at.is_none()
                && !self.is_deleted
                && self.allotment_released_at(&allotment.id).is_none()
                && self.ballot_lock(&allotment.id).is_none()
        };
        let pending = self.settings().allotments().iter().filter(is_pending);
        pending.filter_map(|allotment| Some((allotment.release_at()?, allotment))).min_by_key(|(at, _)| *at)
    }

    /// How a live hold was made; none for a hold of the public sale.
    #[must_use]
    pub fn hold_origin(&self, hold: HoldId) -> Option<&HoldOrigin> {
        self.holds.find(hold)?.origin.as_deref()
    }

    /// The long holds, in no order. A deadline may have passed.
    pub fn long_holds(&self) -> impl Iterator<Item = crate::HoldView<'_>> {
        self.holds.iter().filter(|(_, hold)| hold.is_long()).filter_map(|(_, hold)| self.hold(hold.id))
    }

    /// The reservation under which the seats of a live hold count towards an access code.
    #[must_use]
    pub fn code_reservation_of(&self, hold: HoldId) -> Option<u64> {
        self.hold_origin(hold)?.code_reservation
    }

    /// The status of a seat for the public, which sees a free seat of an allotment as blocked.
    #[must_use]
    pub fn public_status(&self, seat: SeatIndex) -> Option<SeatStatus> {
        match self.seats.find(seat)?.status() {
            SeatStatus::Free if self.seats.tags().of(seat).is_some() => Some(SeatStatus::Blocked),
            status => Some(status),
        }
    }

    /// How many seats have each [`State::public_status`].
    #[must_use]
    pub fn public_counts(&self) -> Counts {
        let (counts, allotted) = (self.seats.counts(self.count_waiters()), self.seats.free_allotted());
        Counts { free: counts.free - allotted, blocked: counts.blocked + allotted, ..counts }
    }

    /// The tags that seats have under these settings. A listed seat has none.
    pub(crate) fn tags_under(&self, settings: &Settings) -> Tags {
        Tags::new(settings.allotments(), self.layout.capacity(), |id| {
            self.released_allotments.contains_key(id)
        })
        .without(self.listed_seats())
    }

    /// Tags the seats anew, after a release or a change of terms. An allotment that has left the terms is forgotten.
    pub(crate) fn update_tags(&mut self, changed: &mut Vec<SeatIndex>) {
        let allotments = self.terms_in_force.settings.allotments();
        self.released_allotments.retain(|id, _| allotments.iter().any(|allotment| allotment.id == *id));
        let tags = self.tags_under(&self.terms_in_force.settings);
        self.seats.set_tags(tags, allotments.len(), changed);
    }
}
