//! The exceptions to the product's promises that the faults of a run justify.

use std::ops::RangeInclusive;

use crate::told::Attempt;
use crate::world::{FaultKind, FaultSpan, LEASE, World};

pub(super) const LEASE_MS: u64 = LEASE.as_millis() as u64;
/// The longest time from a decision to its commit while the store works.
const COMMIT_MS_MAX: u64 = 1_000;
/// A fault can still cost a node its buckets so long after it has ended: a store call must time out, and a lease must pass.
const AFTERMATH_MS: u64 = 2_000 + LEASE_MS;
/// The error of a node's clock without any fault, from the latency of reading the store's clock.
const CLOCK_ERROR_MS: u64 = 100;

#[derive(Clone, Debug)]
pub(super) struct Allowances {
    pub faults: Vec<FaultSpan>,
    /// The true Unix time of `Moment::ms` 0.
    pub start_unix_ms: u64,
}

impl Allowances {
    pub(super) fn of_world(world: &World) -> Self {
        Self { faults: world.faults(), start_unix_ms: world.unix_ms().cast_unsigned() - world.now().ms }
    }

    pub(super) fn failovers(&self) -> impl Iterator<Item = &FaultSpan> {
        self.faults.iter().filter(|fault| fault.kind == FaultKind::StoreFailover)
    }

    /// Whether the owner that answered may have lost entries that it had decided and not yet committed.
    pub(super) fn may_lose_entries(&self, attempt: &Attempt) -> bool {
        let committed_ms = self.find_commit_ms(attempt.ended.ms);
        self.faults.iter().any(|fault| {
            let ends_owner = matches!(
                fault.kind,
                FaultKind::Crash { .. }
                    | FaultKind::Freeze { .. }
                    | FaultKind::StoreOutage
                    | FaultKind::StoreFailover
            );
            ends_owner && fault.from.ms <= committed_ms && attempt.sent.ms <= fault.until.ms + AFTERMATH_MS
        })
    }

    /// The latest time at which an entry is committed that was decided at `ms`, while the store works.
    fn find_commit_ms(&self, ms: u64) -> u64 {
        // The faults are in the order of their ends, so one span can lead into the next.
        let slow = self.faults.iter().filter(|fault| fault.kind == FaultKind::SlowCommits);
        slow.fold(ms + COMMIT_MS_MAX, |latest_ms, fault| {
            if fault.from.ms <= latest_ms { latest_ms.max(fault.until.ms + COMMIT_MS_MAX) } else { latest_ms }
        })
    }

    /// Whether a former owner may have answered.
    pub(super) fn may_be_stale(&self, attempt: &Attempt) -> bool {
        let is_replaced_early = |fault: &FaultSpan| {
            matches!(fault.kind, FaultKind::FalseCrash { .. })
                && fault.from.ms <= attempt.ended.ms
                && attempt.sent.ms <= fault.until.ms + LEASE_MS
        };
        self.may_outlive_lease(attempt) || self.faults.iter().any(is_replaced_early)
    }

    /// Whether a former owner may have answered, because its clock told it that its lease was still valid.
    pub(super) fn may_outlive_lease(&self, attempt: &Attempt) -> bool {
        self.faults.iter().any(|fault| {
            let began = match fault.kind {
                // The next renewal ends the lease after a sixth of a period, but only if the store answers it.
                FaultKind::Freeze { stops_clock: true, .. } => fault.until,
                FaultKind::ClockDrift { .. } => fault.from,
                _ => return false,
            };
            began.ms <= attempt.ended.ms && attempt.sent.ms <= fault.until.ms + LEASE_MS
        })
    }

    /// Whether a failover may have lost the change of owner by which this node has answered. The node goes on until it
    /// reads the store again, or its lease ends.
    pub(super) fn may_lose_ownership(&self, attempt: &Attempt) -> bool {
        self.failovers()
            .any(|failover| failover.from < attempt.ended && attempt.sent.ms <= failover.until.ms + LEASE_MS)
    }

    /// Whether a former owner may give out the numbers of this answer again. This is a known gap of the product: if a failover loses
    /// the replacement of a paused or cut-off node, that node still commits what it has decided under its old epoch.
    pub(super) fn may_repeat_numbers(&self, attempt: &Attempt) -> bool {
        let is_absent_at = |moment| {
            self.faults.iter().any(|fault| {
                matches!(fault.kind, FaultKind::Freeze { .. } | FaultKind::StoreOutage)
                    && (fault.from..fault.until).contains(&moment)
            })
        };
        self.failovers().any(|failover| {
            failover.from < attempt.ended && attempt.sent < failover.until && is_absent_at(attempt.ended)
        })
    }

    /// Whether no fault, and no aftermath of one, falls into a span of `Moment::ms`. Wrong clocks and lost commits last for good.
    pub(super) fn is_calm(&self, from_ms: u64, until_ms: u64) -> bool {
        self.faults.iter().all(|fault| {
            let lasts = matches!(
                fault.kind,
                FaultKind::ClockStep { .. }
                    | FaultKind::Freeze { stops_clock: true, .. }
                    | FaultKind::StoreFailover
            );
            until_ms < fault.from.ms || !lasts && fault.until.ms + AFTERMATH_MS < from_ms
        })
    }

    /// The Unix times that a node's clock may have shown during an attempt.
    pub(super) fn find_clock_span(&self, attempt: &Attempt) -> RangeInclusive<u64> {
        let error_ms = self.clock_error_ms(attempt.ended.ms);
        self.start_unix_ms + attempt.sent.ms - error_ms..=self.start_unix_ms + attempt.ended.ms + error_ms
    }

    /// The error of the clock that has dated something to this Unix time.
    pub(super) fn find_error_at(&self, unix_ms: u64) -> u64 {
        self.clock_error_ms(unix_ms.saturating_sub(self.start_unix_ms) + self.clock_error_ms(u64::MAX))
    }

    /// Whether a node's clock may have reached a deadline by the end of an attempt.
    pub(super) fn may_have_passed(&self, deadline_unix_ms: u64, attempt: &Attempt) -> bool {
        deadline_unix_ms <= *self.find_clock_span(attempt).end()
    }

    /// Whether a fault may have delayed an expiry that a node's clock dates from `deadline_unix_ms` to `expired_unix_ms`.
    pub(super) fn may_delay_expiry(&self, deadline_unix_ms: u64, expired_unix_ms: u64) -> bool {
        let [deadline_ms, expired_ms] =
            [deadline_unix_ms, expired_unix_ms].map(|unix_ms| unix_ms.saturating_sub(self.start_unix_ms));
        self.faults.iter().any(|fault| match fault.kind {
            // These leave a node's clock wrong, or lost expiries to be repeated, long after their span.
            FaultKind::ClockStep { ms } => fault.from.ms <= expired_ms + ms.unsigned_abs() + CLOCK_ERROR_MS,
            FaultKind::Freeze { stops_clock: true, .. } | FaultKind::StoreFailover => {
                fault.from.ms <= expired_ms + CLOCK_ERROR_MS
            }
            FaultKind::Freeze { .. }
            | FaultKind::StoreOutage
            | FaultKind::SlowCommits
            | FaultKind::SlowCalls
            | FaultKind::Move
            | FaultKind::ClockDrift { .. } => {
                fault.from.ms <= expired_ms + CLOCK_ERROR_MS && deadline_ms <= fault.until.ms + AFTERMATH_MS
            }
            _ => false,
        })
    }

    /// The most by which a node's clock can differ from the true time at `ms`.
    fn clock_error_ms(&self, ms: u64) -> u64 {
        let begun = || self.faults.iter().filter(|fault| fault.from.ms <= ms);
        let length_ms = |fault: &FaultSpan| fault.until.ms - fault.from.ms;
        let shifts = begun().map(|fault| match fault.kind {
            FaultKind::ClockStep { ms } => ms.unsigned_abs(),
            FaultKind::Freeze { stops_clock: true, .. } => length_ms(fault),
            FaultKind::ClockDrift { parts_per_million, .. } => {
                length_ms(fault) * parts_per_million.unsigned_abs() / 1_000_000
            }
            _ => 0,
        });
        // A node dates a reading of the store's clock to the middle of the call, however long the request was held up.
        let misread_ms = if begun().any(|fault| fault.kind == FaultKind::StoreOutage) { 1_000 } else { 0 };
        CLOCK_ERROR_MS + shifts.sum::<u64>() + misread_ms
    }
}
