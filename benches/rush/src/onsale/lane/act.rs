//! What buyers do of their own accord: tries from the curve, and what is due.

use std::cmp::Reverse;
use std::sync::atomic::Ordering;
use std::time::Duration;

use rand::RngExt;

use super::{Doing, Due, Fate, Lane};
use crate::command::Action;
use crate::ids::{Buyer, Moment};
use crate::ledger::Entry;
use crate::limits::{BUYER_PROBES_MAX, IMPATIENT_SHARE};
use crate::onsale::choices::draw_try;
use crate::onsale::shared::Shared;
use crate::onsale::shared::{Input, News};

impl Lane {
    /// When the next try of the curve is due; nothing when all were made.
    pub(super) fn slot_due(&self) -> Option<Moment> {
        (!self.slots_done).then(|| self.shared.opening.after(self.shared.curve.due(self.next_slot)))
    }

    /// Takes the next try of the curve and makes a request of it.
    pub(super) fn take_slot(&mut self) {
        let Some(due) = self.slot_due() else { return };
        self.next_slot += self.lanes as u64;
        if self.next_slot >= self.shared.curve.requests() || self.stopped() {
            self.mark_slots_done();
        }
        if self.rng.random_bool(self.shared.options.looks)
            && self.shared.desk.try_send(News::Look(due)).is_ok()
        {
            return;
        }
        let presale = due < self.shared.presale_end && self.members > 0;
        let member = presale && !self.rng.random_bool(IMPATIENT_SHARE);
        let local = self.choose_buyer(member);
        let Shared { options, appeal, view, facts, clock, opening, .. } = &*self.shared;
        let wanted = appeal.wanted(clock.now().since(*opening));
        let action = draw_try(options, wanted, view, facts.capacity(), &mut self.rng);
        self.try_hold(local, action, due);
    }

    fn try_hold(&mut self, local: usize, action: Action, due: Moment) {
        let buyer = self.buyer(local);
        self.people[local].doing = Doing::Busy;
        self.queue_request(buyer, action, None, due);
    }

    pub(super) fn buyer(&self, local: usize) -> Buyer {
        Buyer((local * self.lanes + self.index) as u32)
    }

    pub(super) fn local(&self, buyer: Buyer) -> usize {
        buyer.0 as usize / self.lanes
    }

    /// A buyer with nothing to do, near a random one; a random one when all around are busy. They may be refused for it.
    fn choose_buyer(&mut self, member: bool) -> usize {
        let count = if member { self.members } else { self.people.len() };
        let first = self.rng.random_range(0..count.max(1));
        let idle = |local: &usize| self.people[*local].doing == Doing::Nothing;
        (0..BUYER_PROBES_MAX).map(|step| (first + step) % count.max(1)).find(idle).unwrap_or(first)
    }

    pub(super) fn take_input(&mut self, input: Input, now: Moment) {
        match input {
            // A stream and an answer may both tell of it.
            Input::Offer { buyer, ack, sent } => {
                if self.offered.insert(ack.hold.0) {
                    self.ledger.record_entry(sent, now, Entry::Offered(buyer, ack));
                    let place = &mut self.people[buyer.0 as usize / self.lanes].places;
                    *place = place.saturating_sub(1);
                    self.open_hold(buyer, ack, true, now);
                }
            }
            Input::Sell(count) => {
                for _ in 0..count {
                    let local = self.choose_buyer(false);
                    self.try_hold(local, Action::HoldBest(1), now);
                }
            }
        }
    }

    pub(super) fn fire_timers(&mut self, now: Moment) {
        while let Some(&Reverse((at, due))) = self.timers.peek() {
            if at > now {
                return;
            }
            self.timers.pop();
            match due {
                Due::Retry(key) => self.outgoing.push_back(key),
                Due::Act(key) => self.act_on_hold(key, at),
                Due::Lapsed(key) => {
                    self.close_hold(key, Doing::Nothing, true);
                }
                Due::Leave(buyer, seat) => self.queue_request(buyer, Action::Leave(seat), None, at),
                Due::Refund(buyer, order) => self.queue_request(buyer, Action::Refund(order), None, at),
                Due::Reconnect => self.transport.open(),
            }
            if matches!(due, Due::Reconnect) && self.transport.is_ready() {
                self.record_open_session();
            }
        }
    }

    fn act_on_hold(&mut self, key: crate::slab::Key, at: Moment) {
        let settling = self.shared.settling.load(Ordering::Relaxed);
        let decline_share = if settling { 0.0 } else { self.shared.options.decline };
        let decline = self.rng.random_bool(decline_share);
        let is_reduced = self.rng.random_bool(self.shared.options.reduced);
        let Some(hold) = self.holds.get_mut(key) else { return };
        let (buyer, id) = (hold.buyer, hold.ack.hold);
        let action = match hold.fate {
            Fate::Pay => {
                // A second payment after a decline is with another card.
                let decline = decline && !hold.declined;
                let facts = &self.shared.facts;
                let reduced = hold.ack.seats.iter().next().filter(|_| is_reduced);
                let reduced = reduced.and_then(|seat| Some((seat, facts.saving(seat)?)));
                let amount_minor = hold.ack.amount_minor - reduced.map_or(0, |(_, saving)| saving);
                Action::Pay { hold: id, amount_minor, reduced: reduced.map(|(seat, _)| seat), decline }
            }
            Fate::Extend => Action::Extend(id),
            Fate::Release => Action::Release(id),
            Fate::Abandon => return,
        };
        self.queue_request(buyer, action, Some(key), at);
    }

    /// A time to think, around the mean of the options and well within `bound`.
    pub(super) fn draw_think_time(&mut self, bound: Duration) -> Duration {
        let mean = self.shared.options.compressed(self.shared.options.think_time);
        mean.mul_f64(self.rng.random_range(0.2..1.8)).min(bound.mul_f64(0.6))
    }
}
