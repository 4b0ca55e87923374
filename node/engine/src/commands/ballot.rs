//! The steps of a ballot in one performance (I25). A step that was done before changes nothing, so none needs a request.

use super::hold::hold_events;
use super::long_hold::set_deadline;
use crate::best_available::{Wish, choose_in};
use crate::event::Events;
use crate::promote::release_and_offer;
use crate::{
    AllotmentRefusal, BallotLock, BallotTurn, BuyerId, CategoryIndex, Chance, Event, HoldOrigin, Millis,
    Rejection, State, Timestamp,
};

/// A step of a ballot on its allotment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BallotRequest {
    pub ballot: String,
    pub allotment: String,
    pub step: BallotStep,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BallotStep {
    /// Keep the allotment for the winners.
    Lock,
    /// Give a winner a long hold.
    Seat(BallotWinner),
    /// End the lock, and release the allotment.
    End,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BallotWinner {
    pub buyer: BuyerId,
    pub category: CategoryIndex,
    pub count: u32,
    pub round: u32,
    pub position: u32,
    /// The position of the round's previous winner in this performance; 0 for the first. It must be seated already.
    pub previous: u32,
    pub pay_within: Millis,
}

impl BallotRequest {
    fn turn_at(&self, round: u32, position: u32) -> BallotTurn {
        BallotTurn { ballot: self.ballot.clone(), round, position }
    }

    /// The origin of the hold that this step makes.
    pub(super) fn describe_origin(&self, now: Timestamp) -> Option<HoldOrigin> {
        let BallotStep::Seat(winner) = &self.step else { return None };
        Some(HoldOrigin {
            allotment: self.allotment.clone(),
            is_box_office: true,
            code_reservation: None,
            long_until_ms: Some(now.plus(winner.pay_within).0),
            ballot: Some(Box::new(self.turn_at(winner.round, winner.position))),
        })
    }
}

pub(super) fn decide(
    state: &State,
    now: Timestamp,
    chance: Chance,
    request: &BallotRequest,
) -> Result<Events, Rejection> {
    let own_lock = state.ballot_lock(&request.allotment).filter(|lock| lock.last.ballot == request.ballot);
    let allotments = state.settings().allotments();
    let position =
        allotments.iter().position(|known| known.id == request.allotment).ok_or(Rejection::AllotmentNotFound);
    match (&request.step, own_lock) {
        (BallotStep::End, None) | (BallotStep::Lock, Some(_)) => Ok(Events::new()),
        (BallotStep::End, Some(lock)) => {
            let mut events = Events::from([Event::BallotEnded(Box::new(lock.clone()))]);
            if state.cancelled_at.is_none() {
                events.extend(release_and_offer(state, now, chance, &allotments[position?]));
            }
            Ok(events)
        }
        _ if state.cancelled_at.is_some() => Err(Rejection::PerformanceCancelled),
        _ if state.settings().is_draft() => Err(Rejection::Draft),
        _ if state.allotment_released_at(&request.allotment).is_some() => {
            Err(Rejection::AllotmentClosed(AllotmentRefusal::Released))
        }
        (BallotStep::Lock, None) => {
            position?;
            state.require_unlocked(&request.allotment)?;
            let lock = BallotLock {
                allotment: request.allotment.clone(),
                last: request.turn_at(0, 0),
                ..BallotLock::default()
            };
            Ok([Event::BallotLocked(Box::new(lock))].into())
        }
        (BallotStep::Seat(_), None) => Err(Rejection::NotDue),
        (BallotStep::Seat(winner), Some(lock)) => seat_winner(state, now, (position?, lock), winner),
    }
}

fn seat_winner(
    state: &State,
    now: Timestamp,
    (allotment, lock): (usize, &BallotLock),
    winner: &BallotWinner,
) -> Result<Events, Rejection> {
    let last = (lock.last.round, lock.last.position);
    if (winner.round, winner.position) <= last {
        return Ok(Events::new());
    }
    let previous = if last.0 == winner.round { last.1 } else { 0 };
    if previous != winner.previous {
        return Err(Rejection::NotDue);
    }
    let wish = Wish { count: winner.count, category: Some(winner.category), zone: None };
    let choice = choose_in(
        state,
        state.seats.free_map_of(Some(allotment)),
        &wish,
        &state.find_free_companions(allotment, &wish),
    )
    .ok_or_else(|| Rejection::NotEnoughSeats {
        free: state.count_ballot_supply(&lock.allotment, winner.category),
    })?;
    let mut events = hold_events(state, now, &winner.buyer, choice.seats, Some(choice.together));
    set_deadline(state, now, now.plus(winner.pay_within), &mut events)?;
    Ok(events)
}

#[cfg(test)]
#[path = "ballot_tests.rs"]
mod tests;
