//! A buyer's place in a room, as the actor reports it.

use std::time::Duration;

use earlybird_persistence::{BuyerId, PerformanceId};
use earlybird_proto::v1::entrant::State;
use earlybird_proto::{names, time, v1};

use super::queue::QueueNumber;
use crate::runtime::clock::millis;

/// A buyer who asks to enter.
#[derive(Clone, Debug)]
pub(super) struct Applicant {
    pub buyer: BuyerId,
    /// Whether the buyer may get a new number. A buyer who is in the room keeps the place without a grade.
    pub is_eligible: bool,
    pub rejoins: bool,
    /// An arrival of the buyer whose admission is known to have ended.
    pub ended_arrival: Option<u32>,
}

#[derive(Clone, Debug)]
pub(super) struct QueuePlace {
    pub arrival: u32,
    pub number: QueueNumber,
    /// `Admitted` means that the turn is used. The performance knows whether the admission has ended.
    pub state: State,
    pub performance: Option<PerformanceId>,
}

impl QueuePlace {
    /// The performance that has admitted the buyer, unless the buyer has left.
    pub(super) fn admitted_to(&self) -> Option<&PerformanceId> {
        self.performance.as_ref().filter(|_| self.state == State::Admitted)
    }

    /// `remaining` is the rest of the buyer's admission; none if it has ended, or if there is none.
    pub(super) fn to_wire(&self, buyer: &BuyerId, remaining: Option<Duration>) -> v1::Entrant {
        let has_ended = self.state == State::Admitted && remaining.is_none();
        v1::Entrant {
            buyer_id: buyer.to_string(),
            arrival: self.arrival,
            number: self.number.compute(),
            state: if has_ended { State::Over } else { self.state }.into(),
            performance: self.performance.as_ref().map(names::of_performance).unwrap_or_default(),
            remaining: remaining.map(|span| time::duration(millis(span).cast_signed())),
        }
    }
}
