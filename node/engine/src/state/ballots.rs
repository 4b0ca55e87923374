//! The allotments that ballots have locked, and their supply.

use super::State;
use crate::best_available::Wish;
use crate::{
    AllotmentRefusal, BallotLock, BallotTurn, BuyerId, CategoryIndex, HoldView, Rejection, SeatIndex,
};

impl State {
    #[must_use]
    pub fn ballot_lock(&self, allotment: &str) -> Option<&BallotLock> {
        self.ballot_locks.iter().find(|lock| lock.allotment == allotment)
    }

    /// The turn by which a winner got a live hold.
    #[must_use]
    pub fn ballot_turn(&self, hold: &HoldView<'_>) -> Option<&BallotTurn> {
        self.hold_origin(hold.hold)?.ballot.as_deref()
    }

    /// The hold that a buyer has won in a ballot. Its deadline may have passed.
    #[must_use]
    pub fn won_hold(&self, ballot: &str, buyer: &BuyerId) -> Option<HoldView<'_>> {
        self.holds_of(buyer).find(|hold| self.ballot_turn(hold).is_some_and(|turn| turn.ballot == ballot))
    }

    /// The number of free seats that a ballot can give in a category of an allotment. Under a lock, only its winners lower it.
    #[must_use]
    pub fn count_ballot_supply(&self, allotment: &str, category: CategoryIndex) -> u32 {
        let Some(position) = self.settings().allotments().iter().position(|known| known.id == allotment)
        else {
            return 0;
        };
        let companions =
            self.find_free_companions(position, &Wish { count: 1, category: Some(category), zone: None });
        self.seats.free_map_of(Some(position)).free_count_for(Some(category), None) - companions.len() as u32
    }

    /// The companion seats that best available could choose for a wish. A ballot gives none: new terms may bind them after the count.
    pub(crate) fn find_free_companions(&self, allotment: usize, wish: &Wish) -> Vec<SeatIndex> {
        let map = self.seats.free_map_of(Some(allotment));
        let companions = self.layout.companions.iter().map(|(seat, _)| *seat);
        companions.filter(|&seat| map.is_free(seat) && wish.admits(self, map, seat)).collect()
    }

    pub(crate) fn require_unlocked(&self, allotment: &str) -> Result<(), Rejection> {
        self.ballot_lock(allotment)
            .map_or(Ok(()), |_| Err(Rejection::AllotmentClosed(AllotmentRefusal::InBallot)))
    }

    pub(crate) fn require_unlocked_seats(&self, seats: &[SeatIndex]) -> Result<(), Rejection> {
        seats
            .iter()
            .filter_map(|&seat| self.allotment_of(seat))
            .try_for_each(|allotment| self.require_unlocked(&allotment.id))
    }

    /// Records that a winner has got so many seats.
    pub(crate) fn record_ballot_turn(&mut self, turn: &BallotTurn, seats: usize, is_together: bool) {
        let lock = self.ballot_locks.iter_mut().find(|lock| lock.last.ballot == turn.ballot);
        let lock = lock.expect("I25: a winner is seated under a lock");
        lock.last.clone_from(turn);
        lock.groups += u32::from(seats > 1);
        lock.groups_together += u32::from(seats > 1 && is_together);
    }
}
