//! The stored form of performances in version 2, before ticket types, prices of single seats, booking fees, refund fees
//! by day, return policies, and limits of a buyer over time.

use earlybird_engine::{
    Limits, LimitsOverTime, Millis, RefundFee, RefundPolicy, ReturnPolicy, SalePhase, Settings, Timestamp,
};
use serde::Deserialize;

#[derive(Deserialize)]
pub(super) struct SettingsV2 {
    phases: Vec<SalePhase>,
    limits: LimitsV2,
    price_minor_by_category: Vec<i64>,
    currency: Box<str>,
    refunds: RefundPolicyV2,
    deposit_ttl_ms: Option<Millis>,
}

#[derive(Deserialize)]
struct LimitsV2 {
    seats_per_hold_max: u32,
    seats_per_buyer_max: u32,
    waitlist_entries_per_buyer_max: u32,
    waiters_per_seat_max: u32,
    hold_extensions_max: u32,
    hold_ttl_ms: Millis,
    offer_ttl_ms: Millis,
    hold_total_ms_max: Millis,
    payment_attempts_max: u32,
    request_memory_ms: Millis,
    requests_remembered_max: u32,
}

#[derive(Deserialize)]
struct RefundPolicyV2 {
    buyers_may_refund: bool,
    closes_at: Option<Timestamp>,
    fee: RefundFee,
}

impl From<SettingsV2> for Settings {
    fn from(old: SettingsV2) -> Self {
        let RefundPolicyV2 { buyers_may_refund, closes_at, fee } = old.refunds;
        Self {
            phases: old.phases,
            limits: old.limits.into(),
            price_minor_by_category: old.price_minor_by_category,
            ticket_types: Vec::new(),
            seat_prices: Vec::new(),
            booking_fee_minor: 0,
            currency: old.currency,
            refunds: RefundPolicy { buyers_may_refund, closes_at, fee, schedule: None },
            returns: ReturnPolicy::default(),
            deposit_ttl_ms: old.deposit_ttl_ms,
            extension: None,
        }
    }
}

impl From<LimitsV2> for Limits {
    fn from(old: LimitsV2) -> Self {
        let limits = Self {
            seats_per_hold_max: old.seats_per_hold_max,
            seats_per_buyer_max: old.seats_per_buyer_max,
            waitlist_entries_per_buyer_max: old.waitlist_entries_per_buyer_max,
            waiters_per_seat_max: old.waiters_per_seat_max,
            hold_extensions_max: old.hold_extensions_max,
            hold_ttl_ms: old.hold_ttl_ms,
            offer_ttl_ms: old.offer_ttl_ms,
            hold_total_ms_max: old.hold_total_ms_max,
            payment_attempts_max: old.payment_attempts_max,
            request_memory_ms: old.request_memory_ms,
            requests_remembered_max: old.requests_remembered_max,
            over_time: LimitsOverTime::NONE,
        };
        Self { over_time: LimitsOverTime::usual_for(&limits), ..limits }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::PerformanceSpec;

    /// Stored bytes: the performance `A` of category `S` at 500, in one phase that is open for ever. A refund keeps a
    /// tenth.
    #[test]
    fn performances_of_version_2_are_read() {
        let phase = [1, 1, 0, 9, 1];
        let limits = [8, 8, 8, 10, 1, 20, 20, 40, 10, 60, 100];
        let money = [1, 0xe8, 0x07, 3, b'K', b'R', b'W', 1, 0, 0, 0xe8, 0x07, 0];
        let mut bytes = vec![2, 1, b'A', 0, 1, 1, b'S'];
        bytes.extend(phase.into_iter().chain(limits).chain(money));
        bytes.extend([0, 42, 7]);
        let spec = PerformanceSpec::decode(&bytes).expect("it was written once");
        assert_eq!((spec.capacity, spec.created_at), (42, Timestamp(7)));
        assert_eq!(spec.settings.price_minor_by_category, [500]);
        assert_eq!(spec.settings.refunds.fee, RefundFee::BasisPoints(1_000));
        assert_eq!(spec.settings.limits.hold_total_ms_max, Millis(40));
        assert_eq!(PerformanceSpec::decode(&spec.encode().unwrap()).unwrap(), spec);
    }
}
