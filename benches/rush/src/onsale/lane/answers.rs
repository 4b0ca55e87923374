//! What answers do to buyers, the ledger and the counts.

use std::cmp::Reverse;
use std::sync::atomic::Ordering;
use std::time::Duration;

use earlybird_proto::Reason;
use rand::RngExt;

use super::{Doing, Due, Lane, PendingRequest};
use crate::answer::{Answer, Cause};
use crate::command::{Action, Kind};
use crate::ids::{Moment, Seat};
use crate::ledger::{Entry, RefusedSeat, Span, Unanswered};
use crate::limits::{LEAVE_SHARE, OVERLOADED_HOLD_ATTEMPTS_MAX, PLACES_PER_BUYER_MAX};
use crate::onsale::shared::News;
use crate::slab::Key;
use crate::stats::{Outcome, Stats};

/// Least wait after `OVERLOADED` where the server names none.
const BUSY_DELAY_MIN: Duration = Duration::from_millis(20);
/// Why a busy server did nothing.
const OVERLOADED: Cause = Cause::Told(Reason::Overloaded);

/// Until a payment that is under way on another attempt is asked about again.
const IN_PROGRESS_DELAY: Duration = Duration::from_millis(300);

impl Lane {
    /// Takes the answer with tag `key`.
    pub(super) fn take_answer(&mut self, stats: &mut Stats, key: Key, answer: Answer, now: Moment) {
        let Some(pending) = self.pending.get_mut(key).filter(|pending| pending.in_flight) else {
            stats.late += 1;
            return;
        };
        let (kind, attempts) = (pending.command.kind(), pending.attempts);
        self.in_flight = self.in_flight.saturating_sub(1);
        match answer {
            Answer::Unknown(cause) => self.retry_unknown(stats, key, cause, now),
            Answer::Busy(delay) => {
                stats.count_cause(kind, OVERLOADED);
                let tries = matches!(kind, Kind::Hold | Kind::HoldBest | Kind::Join);
                if tries && attempts >= OVERLOADED_HOLD_ATTEMPTS_MAX {
                    self.settle_request(stats, key, Answer::Refused(OVERLOADED, None), now);
                } else {
                    let delay = delay.max(BUSY_DELAY_MIN).mul_f64(self.rng.random_range(1.0..1.5));
                    self.retry_request(stats, key, delay, now);
                }
            }
            Answer::Refused(cause @ Cause::Told(Reason::PaymentInProgress), _) => {
                stats.count_cause(kind, cause);
                self.retry_request(stats, key, IN_PROGRESS_DELAY, now);
            }
            definite => self.settle_request(stats, key, definite, now),
        }
    }

    fn settle_request(&mut self, stats: &mut Stats, key: Key, answer: Answer, now: Moment) {
        let Some(pending) = self.pending.remove(key) else { return };
        let kind = pending.command.kind();
        if matches!(pending.command.action, Action::Refund(_)) {
            self.shared.refunds_open.fetch_sub(1, Ordering::Relaxed);
        }
        let sent = pending.first_sent.unwrap_or(now);
        let outcome = match answer {
            Answer::Refused(cause, _) => {
                // Each busy attempt was counted already.
                if cause != OVERLOADED {
                    stats.count_cause(kind, cause);
                }
                if pending.doubtful {
                    // The refusal is of this attempt; an earlier one may have been done after it.
                    self.ledger.unanswered.push(Unanswered { sent, command: pending.command });
                }
                if cause.is_ordinary() { Outcome::Rejected } else { Outcome::Error }
            }
            _ => Outcome::Ok,
        };
        stats.count_request(kind, outcome, now.since(pending.intended));
        match answer {
            Answer::Refused(cause, seat) => self.record_refusal(&pending, cause, seat, sent, now),
            answer => self.record_success(&pending, answer, sent, now),
        }
    }

    fn record_success(&mut self, pending: &PendingRequest, answer: Answer, sent: Moment, now: Moment) {
        let buyer = pending.command.buyer;
        let about = pending.about;
        let entry = match (pending.command.action, answer) {
            (Action::Hold(_) | Action::HoldBest(_), Answer::Hold(ack)) => {
                if pending.doubtful && matches!(pending.command.action, Action::HoldBest(_)) {
                    self.ledger.unknown_seats.push(Span { sent, acked: now });
                }
                self.open_hold(buyer, ack, false, now);
                Entry::Held(buyer, ack)
            }
            (Action::Extend(_), Answer::Hold(ack)) => {
                if let Some(key) = about {
                    self.pay_after_extension(key, Some(ack), now);
                }
                Entry::Extended(buyer, ack)
            }
            (Action::Release(hold), _) => {
                self.close_about(about, Doing::Nothing, true);
                Entry::Released(buyer, hold)
            }
            (Action::Join(seat), Answer::Place(position)) => {
                self.record_place(pending, seat, now);
                Entry::Joined(buyer, seat, position)
            }
            (Action::Leave(seat), _) => {
                let _ = self.shared.desk.try_send(News::Left(seat, buyer));
                Entry::Left(buyer, seat)
            }
            (Action::Pay { hold, .. }, Answer::Order(order)) => {
                self.close_about(about, Doing::Done, false);
                let is_ending = self.stopped() || self.shared.settling.load(Ordering::Relaxed);
                if self.rng.random_bool(self.shared.options.refund) && !is_ending {
                    self.shared.refunds_open.fetch_add(1, Ordering::Relaxed);
                    let at = now.after(self.draw_think_time(Duration::from_secs(60)));
                    self.timers.push(Reverse((at, Due::Refund(buyer, order.order))));
                }
                Entry::Paid(buyer, hold, order)
            }
            (Action::Refund(_), Answer::Order(order)) => Entry::Refunded(buyer, order),
            // A reply of another kind than its command: nothing can be known from it, so it stays in doubt.
            (_, _) => {
                self.ledger.unanswered.push(Unanswered { sent, command: pending.command });
                return;
            }
        };
        self.ledger.record_entry(sent, now, entry);
    }

    fn record_refusal(
        &mut self,
        pending: &PendingRequest,
        cause: Cause,
        seat: Option<Seat>,
        sent: Moment,
        now: Moment,
    ) {
        let buyer = pending.command.buyer;
        match pending.command.action {
            Action::Hold(seats) => {
                let is_taken = cause == Cause::Told(Reason::SeatTaken);
                if let Some(seat) = seat.filter(|_| is_taken) {
                    let span = Span { sent, acked: now };
                    self.ledger.record_refused_seat(RefusedSeat { seat, buyer, span });
                }
                let missed = seat.or_else(|| seats.iter().next()).filter(|_| is_taken);
                self.give_up_try(pending, missed, now);
            }
            Action::HoldBest(_) => self.give_up_try(pending, None, now),
            Action::Pay { .. } if cause == Cause::Told(Reason::PaymentDeclined) => {
                if let Some(key) = pending.about {
                    self.handle_decline(key, now);
                }
            }
            Action::Extend(_) if cause == Cause::Told(Reason::LimitReached) => {
                if let Some(key) = pending.about {
                    self.pay_after_extension(key, None, now);
                }
            }
            Action::Pay { hold, .. } | Action::Extend(hold) | Action::Release(hold) => {
                if matches!(cause, Cause::Told(Reason::HoldNotFound | Reason::HoldExpired)) {
                    self.ledger.record_entry(sent, now, Entry::HoldMissing(buyer, hold, cause));
                }
                self.close_about(pending.about, Doing::Nothing, true);
            }
            Action::Join(_) => {
                let local = self.local(buyer);
                self.people[local].places = self.people[local].places.saturating_sub(1);
            }
            Action::Leave(_) | Action::Refund(_) => {}
        }
    }

    /// A try came to nothing; a member queues for the seat.
    fn give_up_try(&mut self, pending: &PendingRequest, seat: Option<Seat>, now: Moment) {
        let buyer = pending.command.buyer;
        let local = self.local(buyer);
        let is_member = buyer.0 < self.shared.members;
        let person = &mut self.people[local];
        person.doing = Doing::Nothing;
        if let Some(seat) = seat.filter(|_| is_member && person.places < PLACES_PER_BUYER_MAX) {
            person.places += 1;
            self.queue_request(buyer, Action::Join(seat), None, now);
        }
    }

    fn record_place(&mut self, pending: &PendingRequest, seat: Seat, now: Moment) {
        let buyer = pending.command.buyer;
        let _ = self.shared.desk.try_send(News::Joined(seat, buyer));
        if self.rng.random_bool(LEAVE_SHARE) {
            let at = now.after(self.draw_think_time(Duration::from_secs(60)));
            self.timers.push(Reverse((at, Due::Leave(buyer, seat))));
        }
    }

    fn close_about(&mut self, about: Option<Key>, next: Doing, freed: bool) {
        if let Some(key) = about {
            self.close_hold(key, next, freed);
        }
    }
}
