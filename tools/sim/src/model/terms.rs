//! The terms of a performance, with the defaults and the rules for updates that `catalog.proto` states.

use earlybird_proto::v1::refund_policy::Fee;
use earlybird_proto::{Reason, v1};

use super::{to_ms, to_time, wire_span, wire_time};
use crate::methods::message;
use crate::world::DAY_MS;

const FORMER_STARTS_MAX: usize = 10;
const FULL_REFUND_DAYS: u64 = 14;
/// The longest deadline of a client.
const REQUEST_MS_MAX: u64 = 5_000;

/// The only time zone of the runs is that of Seoul, which has no summer time.
const ZONE_OFFSET_MS: u64 = 9 * 3_600_000;
/// `17:00`, the only `CloseBeforeStart.time` of the runs.
const CLOSING_MS: u64 = 17 * 3_600_000;

pub(crate) struct SaleTerms {
    /// As the organiser has sent them.
    pub wire: v1::Performance,
    /// With every field set.
    pub limits: v1::Limits,
    /// The number of updates.
    pub revision: u64,
}

impl SaleTerms {
    pub(super) fn new(mut wire: v1::Performance, revision: u64) -> Self {
        wire.refund_policy.get_or_insert_default().remaining_seats_must_qualify.get_or_insert(true);
        let sent = wire.limits.unwrap_or_default();
        let hold_total_max = sent.hold_total_max.or(wire_span(2 * to_ms(sent.hold_ttl)));
        let seats = sent.seats_per_buyer_max().max(8);
        let limits = v1::Limits {
            waitlist_entries_per_buyer_max: sent.waitlist_entries_per_buyer_max.or(Some(8)),
            waiters_per_seat_max: sent.waiters_per_seat_max.or(Some(10_000)),
            hold_extensions_max: sent.hold_extensions_max.or(Some(1)),
            offer_ttl: sent.offer_ttl.or(sent.hold_ttl),
            hold_total_max,
            payment_attempts_max: sent.payment_attempts_max.or(Some(10)),
            hold_again_after: sent.hold_again_after.or(wire_span(5_000)),
            unpaid_holds_per_day_max: sent.unpaid_holds_per_day_max.or(Some(12 * seats)),
            unpaid_seat_time_per_day_max: sent.unpaid_seat_time_per_day_max.or(wire_span(16 * 3_600_000)),
            commands_per_minute_max: sent.commands_per_minute_max.or(Some(15 * seats)),
            ..sent
        };
        Self { wire, limits, revision }
    }

    pub(super) fn update(&self, request: &v1::UpdatePerformanceRequest, tells_new_start: bool) -> Self {
        let (mut wire, sent) = (self.wire.clone(), request.performance.clone().unwrap_or_default());
        let paths = request.update_mask.clone().unwrap_or_default().paths;
        macro_rules! replace {
            ($($field:ident),*) => {
                $(if paths.iter().any(|path| path == stringify!($field)) {
                    wire.$field = sent.$field;
                })*
            };
        }
        replace!(
            display_name,
            start_time,
            prices,
            ticket_types,
            seat_prices,
            booking_fee_minor,
            phases,
            limits,
            refund_policy
        );
        replace!(
            return_policy,
            deposit_ttl,
            allotments,
            companion_release_time,
            exchanges_max,
            reveal_before_start
        );
        replace!(transfer_policy, resale_policy, tax_rates, default_tax_rate, fee_tax_rate);
        let before = self.wire.refund_policy.as_ref().and_then(|policy| policy.remaining_seats_must_qualify);
        let policy = wire.refund_policy.get_or_insert_default();
        policy.remaining_seats_must_qualify = policy.remaining_seats_must_qualify.or(before);
        // Only the last phase of a run can close at the start.
        if wire.phases == self.wire.phases
            && let Some(last) = wire.phases.last_mut().filter(|last| last.close_time == self.wire.start_time)
        {
            last.close_time = wire.start_time;
        }
        if tells_new_start && self.wire.start_time.is_some() && wire.start_time != self.wire.start_time {
            wire.former_starts
                .push(v1::FormerStart { start_time: self.wire.start_time, ..Default::default() });
            wire.former_starts.drain(..wire.former_starts.len().saturating_sub(FORMER_STARTS_MAX));
        }
        Self::new(wire, self.revision + 1)
    }

    /// The postponement that an update of only the start is at `at`, if the performance has buyers.
    pub(super) fn imply_postponement(
        &self,
        request: &v1::UpdatePerformanceRequest,
        at: u64,
    ) -> Option<v1::PostponePerformanceRequest> {
        let start_time = request.performance.as_ref()?.start_time;
        let names_start = request.update_mask.as_ref()?.paths == ["start_time"];
        // The hall has no time zone, so its days are those of UTC.
        let refund_close = ((at / DAY_MS + FULL_REFUND_DAYS + 1) * DAY_MS - 1).min(to_time(start_time)?);
        (names_start && !request.correction && start_time != self.wire.start_time).then(|| {
            message!(PostponePerformanceRequest {
                start_time,
                full_refund_close_time: wire_time(refund_close)
            })
        })
    }

    /// The terms after a postponement at `at`. No run has a sale at the door. An allotment that is released during the request may
    /// move or stay, so `decided` says which.
    pub(super) fn postpone(
        &self,
        sent: &v1::PostponePerformanceRequest,
        at: u64,
        decided: &[earlybird_engine::Allotment],
    ) -> Self {
        let (mut wire, start) = (self.wire.clone(), to_time(sent.start_time).unwrap_or(0));
        let shift = |time: &mut Option<prost_types::Timestamp>| {
            *time = to_time(*time).and_then(|time| wire_time(time + start - self.starts_at()))
        };
        wire.phases.last_mut().into_iter().for_each(|last| shift(&mut last.close_time));
        wire.refund_policy.iter_mut().for_each(|policy| shift(&mut policy.close_time));
        let is_unreleased = |allotment: &v1::Allotment| {
            to_time(allotment.release_time).is_some_and(|release| {
                let has_moved =
                    decided.iter().any(|new| new.id == allotment.id && new.release_at_ms > Some(release));
                at < release || has_moved && at < release + REQUEST_MS_MAX
            })
        };
        wire.allotments.iter_mut().filter(|it| is_unreleased(it)).for_each(|it| shift(&mut it.release_time));
        shift(&mut wire.companion_release_time);
        for (allotment, before) in wire.allotments.iter_mut().zip(&self.wire.allotments) {
            let opens_at = to_time(allotment.open_time);
            let is_at_door = opens_at > to_time(self.wire.phases[0].open_time)
                && opens_at >= Some(self.starts_at() - DAY_MS);
            if is_at_door && (before.release_time.is_none() || is_unreleased(before)) {
                shift(&mut allotment.open_time);
            }
        }
        wire.former_starts.push(v1::FormerStart {
            start_time: std::mem::replace(&mut wire.start_time, sent.start_time),
            change_time: wire_time(at),
            reason: sent.reason.clone(),
            full_refund_close_time: sent.full_refund_close_time,
        });
        wire.former_starts.drain(..wire.former_starts.len().saturating_sub(FORMER_STARTS_MAX));
        Self::new(wire, self.revision + 1)
    }

    /// Whether a postponement since the order still gives all its money back.
    pub(super) fn refunds_in_full(&self, order: &v1::Order, now: u64) -> bool {
        let mut later = self
            .wire
            .former_starts
            .iter()
            .filter(|former| to_time(former.change_time) >= to_time(order.create_time));
        now < self.starts_at() && later.any(|former| to_time(former.full_refund_close_time) > Some(now))
    }

    pub(crate) fn find_phase(&self, time: u64) -> Option<&v1::SalePhase> {
        self.wire
            .phases
            .iter()
            .find(|phase| (to_time(phase.open_time)..to_time(phase.close_time)).contains(&Some(time)))
    }

    pub(crate) fn is_over(&self, time: u64) -> bool {
        self.wire.phases.iter().all(|phase| to_time(phase.close_time) <= Some(time))
    }

    pub(crate) fn starts_at(&self) -> u64 {
        to_time(self.wire.start_time).unwrap_or(u64::MAX)
    }

    pub(crate) fn find_opening(&self, allotment: &v1::Allotment) -> Option<prost_types::Timestamp> {
        allotment.open_time.or(self.wire.phases[0].open_time)
    }

    /// The times at which a phase opens or closes. Between two of them, every other rule changes at most once.
    pub(crate) fn list_phase_changes(&self) -> impl Iterator<Item = u64> {
        self.wire.phases.iter().flat_map(|phase| [phase.open_time, phase.close_time]).filter_map(to_time)
    }

    pub(crate) fn return_policy(&self) -> v1::ReturnPolicy {
        self.wire.return_policy.unwrap_or_default()
    }

    /// The life of a new hold or offer.
    pub(crate) fn find_life_ms(&self, is_offer: bool) -> u64 {
        to_ms(if is_offer { self.limits.offer_ttl } else { self.limits.hold_ttl })
            .min(to_ms(self.limits.hold_total_max))
    }

    /// The life of an offer that is made at this time.
    pub(crate) fn find_offer_life_ms(&self, at: u64) -> u64 {
        let until_start_ms =
            self.wire.start_time.as_ref().map_or(0, earlybird_proto::time::unix_ms).saturating_sub(at);
        self.find_life_ms(true).max(to_ms(self.wire.offer_ttl_max).min(until_start_ms / 24))
    }

    /// How long a buyer leaves a seat to others. It begins after the longest resale delay.
    pub(super) fn hold_again_ms(&self) -> u64 {
        let pause_ms = to_ms(self.limits.hold_again_after);
        if pause_ms == 0 { 0 } else { pause_ms + to_ms(self.return_policy().rest_max) }
    }

    pub(super) fn must_rest_qualify(&self) -> bool {
        self.wire.refund_policy.as_ref().is_some_and(|policy| policy.remaining_seats_must_qualify())
    }

    pub(super) fn find_refund_close(&self) -> u64 {
        let policy = self.wire.refund_policy.clone().unwrap_or_default();
        match policy.close_before_start {
            Some(close) => {
                (to_day(self.starts_at()) - u64::from(close.days)) * DAY_MS + CLOSING_MS - ZONE_OFFSET_MS
            }
            None => to_time(policy.close_time).unwrap_or(self.starts_at()),
        }
    }

    /// The amount that is kept if a buyer gives these seats back.
    pub(super) fn find_refund_fee(
        &self,
        now: u64,
        paid_at: u64,
        charges: &[&v1::SeatCharge],
    ) -> Result<i64, Reason> {
        let policy = self.wire.refund_policy.clone().unwrap_or_default();
        if policy.buyers_forbidden {
            return Err(Reason::RefundNotAllowed);
        }
        if now >= self.find_refund_close() {
            return Err(Reason::RefundDeadlinePassed);
        }
        let step = policy.steps.iter().find(|step| {
            let is_soon = step
                .days_after_payment_max
                .is_none_or(|days| to_day(now) <= to_day(paid_at) + u64::from(days));
            is_soon
                && (step.hours_after_payment_max == 0
                    || now <= paid_at + u64::from(step.hours_after_payment_max) * 3_600_000)
                && (step.days_before_start_min == 0
                    || to_day(now) + u64::from(step.days_before_start_min) <= to_day(self.starts_at()))
        });
        let by_step = |step: &v1::RefundStep, charge: &v1::SeatCharge| {
            let price_minor = charge.price_minor - charge.discount_minor;
            let fees = [
                step.fee_basis_points.map(|points| price_minor * i64::from(points) / 10_000),
                step.fee_per_seat_minor,
            ];
            fees.into_iter().flatten().min().unwrap_or(0).min(price_minor)
                + if step.booking_fee_returned { 0 } else { charge.fee_minor }
        };
        let paid = charges.iter().map(|charge| sum_charge(charge));
        Ok(match (step, policy.fee) {
            (Some(step), _) => charges.iter().map(|charge| by_step(step, charge)).sum(),
            (None, Some(Fee::FeeBasisPoints(points))) => paid.sum::<i64>() * i64::from(points) / 10_000,
            (None, Some(Fee::FeePerSeatMinor(fee_minor))) => {
                paid.map(|paid_minor| paid_minor.min(fee_minor)).sum()
            }
            (None, None) => 0,
        })
    }

    /// The terms with the fields that the server fills in.
    pub(crate) fn complete(&self) -> v1::Performance {
        let mut wire = v1::Performance { limits: Some(self.limits), ..self.wire.clone() };
        let policy = wire.refund_policy.get_or_insert_default();
        policy.close_time = wire_time(self.find_refund_close());
        policy.fee.get_or_insert(Fee::FeeBasisPoints(0));
        wire
    }
}

/// The amount that was paid for a seat.
pub(crate) fn sum_charge(charge: &v1::SeatCharge) -> i64 {
    charge.price_minor + charge.fee_minor - charge.discount_minor
}

fn to_day(time: u64) -> u64 {
    (time + ZONE_OFFSET_MS) / DAY_MS
}
