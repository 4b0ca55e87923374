//! Buyers in the waiting room, and buyers who try to go round it.

use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::v1::entrant::State;
use earlybird_proto::v1::{Entrant, TakeTurnRequest, WaitingRoomStatus};
use futures::FutureExt as _;
use rand::RngExt as _;

use super::{Cue, Play, UnaryReply};
use crate::answer::{Answer, Cause};
use crate::command::Action;
use crate::connect::{timed, waiting_rooms};
use crate::crowd::queue::{CALL_TIMEOUT, read_status};
use crate::ids::Buyer;

/// Session tags from this one on are for buyers without an admission.
const FIRST_PROBE_TAG: u64 = 1 << 32;

impl Play<'_> {
    /// One poll per tick stands for a CDN, from which all pages read.
    pub(super) fn poll_status(&mut self) {
        let status = read_status(self.wire.clone(), self.production.room.clone().unwrap_or_default());
        self.calls.push(Box::pin(status.map(|status| UnaryReply::Status(status.map(Box::new)))));
    }

    pub(super) fn on_status(&mut self, status: &WaitingRoomStatus) {
        while self.called < status.called
            && let Some(&buyer) = self.queue.get(self.called as usize)
        {
            self.called += 1;
            if let Some(delay_s) = self.person(buyer).draw_answer_s(&mut self.rng) {
                self.schedule_in(delay_s, Cue::TakeTurn(buyer));
            }
        }
        let lowest = self.warnings.last().map_or(self.queue.len() as u32 + 1, |&(from, _)| from);
        if (1..lowest).contains(&status.unlikely_from) {
            self.warnings.push((status.unlikely_from, self.now_s()));
        }
    }

    pub(super) fn take_turn(&mut self, buyer: Buyer) {
        self.visit(buyer).sent_s = self.now_s();
        let request = TakeTurnRequest {
            name: self.production.room.clone().unwrap_or_default(),
            buyer_id: self.production.names.buyer(buyer),
            performance: self.production.names.performance().to_owned(),
        };
        let mut client = waiting_rooms(&self.turn_wire);
        self.calls.push(Box::pin(async move {
            let reply = client.take_turn(timed(request, CALL_TIMEOUT)).await;
            UnaryReply::Turn(buyer, reply.map(tonic::Response::into_inner))
        }));
    }

    pub(super) fn on_turn(&mut self, buyer: Buyer, entrant: &Entrant) {
        self.record_reply_time(buyer);
        let number = self.numbers[buyer.0 as usize];
        if entrant.number != number {
            self.record_fault(format!("the buyer with number {number} now has number {}", entrant.number));
        }
        if !self.person(buyer).shows_up() {
            return;
        }
        match entrant.state() {
            State::Admitted => {
                let remaining = Duration::try_from(entrant.remaining.unwrap_or_default()).unwrap_or_default();
                let now_s = self.now_s();
                self.admit(buyer, now_s, now_s + remaining.as_secs_f64() * self.script.compress);
            }
            State::Waiting | State::Ready => {
                let next_s = self.now_s().max(self.visit(buyer).sent_s + 1.0);
                self.schedule_at(next_s, Cue::TakeTurn(buyer));
            }
            other => *self.outcome.errors.entry(other.as_str_name()).or_default() += 1,
        }
    }

    /// Asks for a free seat as a buyer who has taken no turn: the last in the queue while that number is not called, or a stranger.
    pub(super) fn probe_without_admission(&mut self) {
        let tiers = 0..=usize::from(self.view.find_tier_at(1.0));
        let Some(choice) = tiers.rev().find_map(|tier| self.view.find_together(tier, 1, &mut self.rng))
        else {
            return;
        };
        let stranger = Buyer(self.queue.len() as u32);
        let last = self.queue[self.called as usize..].last().copied();
        let buyer = last.filter(|_| self.rng.random()).unwrap_or(stranger);
        let action = if self.rng.random() { Action::Hold(choice.seats) } else { Action::HoldBest(1) };
        self.send(FIRST_PROBE_TAG + u64::from(buyer.0), buyer, action, None);
    }

    pub(super) fn on_probe_answer(&mut self, answer: Answer) {
        match answer {
            Answer::Hold(hold) => {
                self.record_fault(format!(
                    "a buyer without an admission holds seats {:?}",
                    hold.seats.as_slice()
                ));
            }
            Answer::Refused(Cause::Told(Reason::NotAdmitted), _) => self.outcome.unadmitted_refused += 1,
            Answer::Refused(Cause::Told(Reason::SeatTaken | Reason::NotEnoughSeats), _) => {}
            other => self.count_error(other),
        }
    }
}
