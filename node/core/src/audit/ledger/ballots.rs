//! Allotments that ballots have locked, and the turns of their winners (I25).

use earlybird_engine::{BallotTurn, Event, SeatIndex, Settings};
use hashbrown::{HashMap, HashSet};

use super::Ledger;
use super::buyers::BuyerNumber;
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

/// By allotment: the last turn, and the winners so far.
pub(super) type BallotBook = HashMap<String, (BallotTurn, HashSet<BuyerNumber>)>;

impl Ledger {
    /// Comes before the event is applied to the other books.
    pub(super) fn follow_ballots(&mut self, event: &Event, findings: &mut Findings) {
        match event {
            Event::BallotLocked(lock) => {
                let is_first = self
                    .ballots
                    .insert(lock.allotment.clone(), (lock.last.clone(), HashSet::new()))
                    .is_none();
                findings.require(Rule::Ballots, is_first, || {
                    format!("allotment {} is locked twice", lock.allotment)
                });
            }
            Event::BallotEnded(lock) => {
                let agrees = self.ballots.remove(&lock.allotment).is_some_and(|(last, _)| last == lock.last);
                findings.require(Rule::Ballots, agrees, || format!("{lock:?} ends, and was not the lock"));
            }
            Event::Held { buyer, seats, .. } => match self.allotments.origin.ballot.as_deref() {
                None => self.require_unlocked(seats, findings),
                Some(turn) => {
                    let number = self.buyers.number_of(buyer);
                    let is_next = self.ballots.get_mut(&self.allotments.origin.allotment).is_some_and(
                        |(last, winners)| {
                            last.ballot == turn.ballot
                                && std::mem::replace(last, turn.clone()) < *turn
                                && winners.insert(number)
                        },
                    );
                    findings.require(Rule::Ballots, is_next, || {
                        format!("{} is seated again, or out of order, by {turn:?}", buyer.0)
                    });
                }
            },
            _ if self.ballots.is_empty() => {}
            Event::Blocked { seats } => self.require_unlocked(seats, findings),
            Event::SeatsExchanged { new_seats, .. } => self.require_unlocked(new_seats, findings),
            Event::AllotmentReleased { id } => {
                findings.require(Rule::Ballots, !self.ballots.contains_key(&**id), || {
                    format!("allotment {id} is released in a ballot")
                });
            }
            Event::TermsChanged { terms } => {
                for id in self.ballots.keys() {
                    let runs_in = |settings: &Settings| {
                        settings.allotments().iter().find(|one| one.id == *id).map(|one| one.runs.clone())
                    };
                    let is_kept = runs_in(&self.settings) == runs_in(&terms.settings);
                    findings.require(Rule::Ballots, is_kept, || {
                        format!("the seats of allotment {id} change in a ballot")
                    });
                }
            }
            _ => {}
        }
    }

    fn require_unlocked(&self, seats: &[SeatIndex], findings: &mut Findings) {
        for &seat in seats.iter().filter(|_| !self.ballots.is_empty()) {
            let is_free = !self.ballots.contains_key(self.allotment_of(seat));
            findings.require(Rule::Ballots, is_free, || {
                format!("seat {seat} is taken from the supply of a ballot")
            });
        }
    }
}
