//! The model's limits of a buyer over time. Its worlds end long before a day has passed.

use earlybird_engine::*;

use super::model::{Model, Order, Seat};
use super::model_standing::seats_of_waitlist;

const MINUTE: Millis = Millis(60_000);
const DAY: Millis = Millis(24 * 3_600_000);

/// Since the buyer first gave something back.
pub(crate) struct TrackRecord {
    buyer: BuyerId,
    since: Timestamp,
    unpaid_holds: u32,
    unpaid_seat_time_ms: u64,
    given_back: Vec<(SeatIndex, Timestamp)>,
    minute_from: Timestamp,
    commands: u32,
    requests: Vec<RequestId>,
}

impl Model {
    fn record_of(&self, buyer: &BuyerId) -> Option<&TrackRecord> {
        self.track_records.iter().find(|record| record.buyer == *buyer)
    }

    fn record_mut(&mut self, now: Timestamp, buyer: &BuyerId) -> &mut TrackRecord {
        let place = self.track_records.iter().position(|record| record.buyer == *buyer);
        let place = place.unwrap_or_else(|| {
            let (given_back, requests) = Default::default();
            self.track_records.push(TrackRecord {
                buyer: buyer.clone(),
                since: now,
                unpaid_holds: 0,
                unpaid_seat_time_ms: 0,
                given_back,
                minute_from: now,
                commands: 0,
                requests,
            });
            self.track_records.len() - 1
        });
        &mut self.track_records[place]
    }

    pub(crate) fn count_unpaid_hold(&mut self, now: Timestamp, at: usize) {
        let hold = self.holds[at].clone();
        if hold.buyer.is_nobody() {
            return;
        }
        self.bar_seats(now, &hold.buyer, &hold.seats);
        if hold.was_paused || self.pause.is_some() {
            return;
        }
        let id = hold.id;
        let of_hold = || self.orders.iter().filter(move |order| order.hold == id);
        let settle_by = |order: &Order| {
            order.settle_by.filter(|_| order.decline_reason.as_deref() == Some("NOT_SETTLED"))
        };
        let declined_now = of_hold().filter(|order| order.declined_at == Some(now));
        let deadline = declined_now.filter_map(settle_by).fold(hold.deadline, Ord::max);
        let end = self.hold_time(now).min(deadline);
        let asked = of_hold().filter(|order| settle_by(order).is_none()).map(|order| {
            let answered_at = order.declined_at.filter(|_| !order.captured_late).unwrap_or(end);
            answered_at.min(end).since(order.began_at).0
        });
        let kept = end.since(hold.created_at).0.saturating_sub(asked.sum());
        let record = self.record_mut(now, &hold.buyer);
        record.unpaid_holds += 1;
        record.unpaid_seat_time_ms += kept * hold.seats.len() as u64;
    }

    pub(crate) fn bar_seats(&mut self, now: Timestamp, buyer: &BuyerId, seats: &[SeatIndex]) {
        let record = self.record_mut(now, buyer);
        record.given_back.retain(|(seat, _)| !seats.contains(seat));
        record.given_back.extend(seats.iter().map(|&seat| (seat, now)));
    }

    /// Commands about money do not count.
    pub(crate) fn count_command(&mut self, now: Timestamp, command: &Command) {
        let buyer = match &command.action {
            Action::Hold { buyer, .. }
            | Action::HoldBestAvailable { buyer, .. }
            | Action::ExtendHold { buyer, .. }
            | Action::ReleaseHold { buyer, .. }
            | Action::JoinWaitlist { buyer, .. }
            | Action::LeaveWaitlist { buyer, .. } => buyer,
            Action::IssueComplimentary(gift) => &gift.buyer,
            _ => return,
        };
        let gives_back = matches!(command.action, Action::LeaveWaitlist { .. });
        if !gives_back && self.record_of(buyer).is_none() {
            return;
        }
        let max = self.settings.limits.over_time.requests_per_buyer_max as usize;
        let record = self.record_mut(now, buyer);
        if now.since(record.minute_from) >= MINUTE {
            (record.minute_from, record.commands) = (now, 0);
        }
        record.commands += 1;
        if let Some(stamp) = command.request.filter(|_| max > 0) {
            record.requests.push(stamp.id);
            if record.requests.len() > max {
                let oldest = record.requests.remove(0);
                self.answered.retain(|(stamp, ..)| stamp.id != oldest);
            }
        }
    }

    pub(crate) fn require_moderation(&self, now: Timestamp, buyer: &BuyerId) -> Result<(), Rejection> {
        let Some(record) = self.record_of(buyer) else { return Ok(()) };
        let limits = self.settings.limits.over_time;
        let refuse = |limit, max, until: Timestamp| {
            Err(Rejection::LimitReachedForNow { limit, max, wait: until.since(now) })
        };
        let is_reached = |count: u64, max: u64| max > 0 && count >= max;
        let next_minute = record.minute_from.plus(MINUTE);
        let max = u64::from(limits.commands_per_minute_max);
        if is_reached(record.commands.into(), max) && now < next_minute {
            return refuse(LimitOverTimeKind::CommandsPerMinute, max, next_minute);
        }
        let max = u64::from(limits.unpaid_holds_per_day_max);
        if is_reached(record.unpaid_holds.into(), max) {
            return refuse(LimitOverTimeKind::UnpaidHoldsPerDay, max, record.since.plus(DAY));
        }
        let max = limits.unpaid_seat_time_ms_per_day_max.0;
        if is_reached(record.unpaid_seat_time_ms, max) {
            return refuse(LimitOverTimeKind::UnpaidSeatTimePerDay, max, record.since.plus(DAY));
        }
        Ok(())
    }

    /// The seats that the buyer may not have yet, and from when on they may.
    pub(crate) fn barred(&self, now: Timestamp, buyer: &BuyerId) -> Vec<(SeatIndex, Timestamp)> {
        let mut pause = self.settings.limits.over_time.hold_again_after_ms;
        if pause > Millis(0) {
            pause.0 += self.settings.returns.rest_ms_max.0;
        }
        let given_back = self.record_of(buyer).into_iter().flat_map(|record| &record.given_back);
        let until = given_back.map(|(seat, since)| (*seat, since.plus(pause)));
        until.filter(|(_, until)| now < *until).collect()
    }

    /// Whether a waiter is passed over for a standing place.
    pub(crate) fn is_barred_from_place(&self, now: Timestamp, buyer: &BuyerId, place: SeatIndex) -> bool {
        self.layout.standing_area_of(place).is_some()
            && self.barred(now, buyer).iter().any(|(barred, _)| *barred == place)
    }

    /// Nobody waits for an area with a free place, except at the seat limit or after the sale.
    pub(crate) fn dismiss_barred_waiters(&mut self, now: Timestamp) {
        let stays = |(seat, buyer): &(SeatIndex, BuyerId)| {
            let is_free_and_barred = |place: &SeatIndex| {
                self.seats[place.as_usize()] == Seat::Free && self.is_barred_from_place(now, buyer, *place)
            };
            self.is_sale_over(now)
                || self.room(buyer, 1).is_err()
                || !seats_of_waitlist(&self.layout, *seat).iter().any(is_free_and_barred)
        };
        self.queue = self.queue.iter().filter(|place| stays(place)).cloned().collect();
    }

    /// Rejects for the wanted seats that the buyer is barred from, if there are any and they are too many.
    pub(crate) fn require_none_barred(
        &self,
        now: Timestamp,
        buyer: &BuyerId,
        is_wanted: impl Fn(SeatIndex) -> bool,
        are_too_many: impl Fn(usize) -> bool,
    ) -> Result<(), Rejection> {
        let mut barred = self.barred(now, buyer);
        barred.retain(|(seat, _)| is_wanted(*seat));
        let seats: SeatList = barred.iter().map(|(seat, _)| *seat).collect();
        match barred.iter().map(|(_, until)| until.since(now)).max() {
            Some(wait) if are_too_many(seats.len()) => Err(Rejection::SeatGivenBack { seats, wait }),
            _ => Ok(()),
        }
    }
}
