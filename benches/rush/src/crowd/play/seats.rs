//! Admitted buyers look at the seat map and ask for seats.

use earlybird_proto::Reason;
use rand::RngExt as _;

use super::{Cue, Miss, Play};
use crate::answer::{Answer, Cause};
use crate::command::Action;
use crate::crowd::people::{CLICK_S, RECOVER_S, THINK_S, TRIES_MAX, draw_time_s};
use crate::ids::Buyer;

impl Play<'_> {
    pub(super) fn admit(&mut self, buyer: Buyer, from_s: f64, until_s: f64) {
        self.outcome.admitted += 1;
        self.visit(buyer).admitted_until_s = until_s;
        let think_s = draw_time_s(THINK_S, &mut self.rng);
        self.schedule_at(from_s + think_s, Cue::Look(buyer));
    }

    pub(super) fn look(&mut self, buyer: Buyer) {
        let person = self.person(buyer);
        let party = usize::from(person.party);
        if self.view.free() < u32::from(person.party) {
            return self.go_without(buyer, Miss::FoundNothing);
        }
        let mut choice = person.tiers().find_map(|tier| self.view.find_together(tier, party, &mut self.rng));
        if choice.is_none() && person.splits {
            choice = self.view.find_apart(person.tiers(), party, &mut self.rng);
        }
        let visit = self.visit(buyer);
        visit.choice = choice;
        match choice {
            Some(_) => self.schedule_around(CLICK_S, Cue::Hold(buyer)),
            None if visit.tries == 0 => self.go_without(buyer, Miss::Declined),
            None => self.go_without(buyer, Miss::FoundNothing),
        }
    }

    fn go_without(&mut self, buyer: Buyer, miss: Miss) {
        let (now_s, lingers) = (self.now_s(), self.person(buyer).lingers);
        let visit = self.visit(buyer);
        visit.miss.get_or_insert((miss, now_s));
        if lingers && visit.tries < TRIES_MAX && now_s + 90.0 < visit.admitted_until_s {
            let delay_s = self.rng.random_range(30.0..90.0);
            self.schedule_in(delay_s, Cue::Look(buyer));
        }
    }

    /// After a rejection the page offers the best available seats, and every buyer takes the offer. Standing places are never picked.
    pub(super) fn hold(&mut self, buyer: Buyer) {
        let now_s = self.now_s();
        let visit = self.visit(buyer);
        let Some(choice) = visit.choice else { return };
        visit.tries += 1;
        visit.sent_s = now_s;
        let is_picked = visit.tries == 1 && self.view.tier(choice.tier).standing_zone.is_empty();
        let party = self.person(buyer).party;
        // Seats of several tiers cannot be asked for as the best of one.
        let action =
            if is_picked || choice.is_mixed { Action::Hold(choice.seats) } else { Action::HoldBest(party) };
        self.send(buyer.0.into(), buyer, action, Some(choice.tier));
    }

    pub(super) fn on_answer(&mut self, tag: u64, answer: Answer) {
        let Ok(buyer) = u32::try_from(tag).map(Buyer) else { return self.on_probe_answer(answer) };
        if self.visit(buyer).hold.is_some() {
            // The answer to a release.
            if !matches!(answer, Answer::Hold(_)) {
                self.count_error(answer);
            }
            return self.give_up_seats(buyer);
        }
        self.record_reply_time(buyer);
        // The reply that told the deadline was under way for a while.
        let is_too_late = self.now_s() + THINK_S > self.visit(buyer).admitted_until_s;
        match answer {
            Answer::Hold(hold) => return self.on_hold(buyer, hold),
            Answer::Refused(Cause::Told(Reason::SeatTaken | Reason::NotEnoughSeats), _) => {
                self.outcome.hold_requests += 1
            }
            Answer::Refused(Cause::Told(Reason::NotAdmitted), _) if is_too_late => {
                self.outcome.hold_requests += 1;
                return self.go_without(buyer, Miss::FoundNothing);
            }
            other => self.count_error(other),
        }
        if self.visit(buyer).tries < TRIES_MAX {
            self.schedule_around(RECOVER_S, Cue::Look(buyer));
        } else {
            self.go_without(buyer, Miss::FoundNothing);
        }
    }
}
