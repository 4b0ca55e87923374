//! Journal entries of form 3.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::v4::{EntryV4, EventV4};
use super::{CouponUse, Receipt, RefundReason, RequestStamp, SeatCharge, Seats};
use crate::{BuyerId, Form, HoldId, OrderId, RefundId, SeatIndex, Sequence, Timestamp};

#[derive(Serialize, Deserialize)]
pub(crate) struct EntryV3 {
    pub(super) form: Form,
    pub(super) sequence: Sequence,
    pub(super) at: Timestamp,
    pub(super) request: Option<RequestStamp>,
    pub(super) by: Box<str>,
    pub(super) store_away_since: Option<Timestamp>,
    pub(super) events: SmallVec<EventV3, 1>,
}

/// What could happen, in the order of the numbers that the journal has for it.
#[derive(Serialize, Deserialize)]
pub(super) enum EventV3 {
    Held {
        hold: HoldId,
        buyer: BuyerId,
        seats: Seats,
        deadline: Timestamp,
        together: Option<bool>,
    },
    Offered {
        hold: HoldId,
        buyer: BuyerId,
        seat: SeatIndex,
        deadline: Timestamp,
    },
    Extended {
        hold: HoldId,
        deadline: Timestamp,
    },
    Released {
        hold: HoldId,
    },
    Expired {
        hold: HoldId,
    },
    PaymentBegun {
        order: OrderId,
        hold: HoldId,
        amount_minor: i64,
        payment_key: Box<str>,
        coupon: Option<CouponUse>,
        charges: Box<[SeatCharge]>,
    },
    PaymentConfirmed {
        order: OrderId,
    },
    PaymentDeclined {
        order: OrderId,
        reason: Box<str>,
        freed: bool,
    },
    RefundBegun {
        refund: RefundId,
        order: OrderId,
        seats: Seats,
        amount_minor: i64,
        fee_minor: i64,
        reason: RefundReason,
        note: Box<str>,
    },
    Refunded {
        refund: RefundId,
        order: OrderId,
    },
    RefundFailed {
        refund: RefundId,
        order: OrderId,
        reason: Box<str>,
    },
    WaitlistJoined {
        seat: SeatIndex,
        buyer: BuyerId,
    },
    WaitlistLeft {
        seat: SeatIndex,
        buyer: BuyerId,
    },
    Blocked {
        seats: Seats,
    },
    Unblocked {
        seats: Seats,
    },
    DepositAwaited {
        order: OrderId,
        deadline: Timestamp,
    },
    LateSold {
        order: OrderId,
    },
    PerformanceCancelled,
    RefundAccountGiven {
        refund: RefundId,
        order: OrderId,
    },
}

impl From<EntryV3> for EntryV4 {
    fn from(old: EntryV3) -> Self {
        Self {
            form: old.form,
            sequence: old.sequence,
            at: old.at,
            request: old.request,
            by: old.by,
            store_away_since: old.store_away_since,
            events: old.events.into_iter().map(Into::into).collect(),
        }
    }
}

impl From<EntryV4> for EntryV3 {
    fn from(entry: EntryV4) -> Self {
        Self {
            form: Form::V3,
            sequence: entry.sequence,
            at: entry.at,
            request: entry.request,
            by: entry.by,
            store_away_since: entry.store_away_since,
            events: entry.events.into_iter().map(Into::into).collect(),
        }
    }
}

/// Writes the conversions between the events of form 3 and those of form 4. The events in its arguments are the same in both;
/// those that are not have an arm of their own in each conversion.
macro_rules! convert_events {
    ($($same:ident { $($field:ident),* })*) => {
        impl From<EventV3> for EventV4 {
            fn from(old: EventV3) -> Self {
                match old {
                    $(EventV3::$same { $($field),* } => Self::$same { $($field),* },)*
                    EventV3::Offered { hold, buyer, seat, deadline } => {
                        Self::Offered { hold, buyer, seat, deadline, draw: None }
                    }
                    EventV3::PaymentConfirmed { order } => {
                        Self::PaymentConfirmed { order, receipt: Receipt::default() }
                    }
                    EventV3::LateSold { order } => Self::LateSold { order, receipt: Receipt::default() },
                    EventV3::RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note } => {
                        Self::RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note }
                    }
                }
            }
        }

        impl From<EventV4> for EventV3 {
            fn from(event: EventV4) -> Self {
                match event {
                    $(EventV4::$same { $($field),* } => Self::$same { $($field),* },)*
                    EventV4::Offered { hold, buyer, seat, deadline, draw: _ } => {
                        Self::Offered { hold, buyer, seat, deadline }
                    }
                    EventV4::PaymentConfirmed { order, receipt: _ } => Self::PaymentConfirmed { order },
                    EventV4::LateSold { order, receipt: _ } => Self::LateSold { order },
                    EventV4::RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note } => {
                        let reason = match reason {
                            // Form 3 has no word for it. The entry completes the refund all the same.
                            RefundReason::PaidOutside => RefundReason::Admin,
                            reason => reason,
                        };
                        Self::RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note }
                    }
                    EventV4::RequestsForgotten
                    | EventV4::SalePaused { .. }
                    | EventV4::SaleResumed
                    | EventV4::TermsChanged { .. }
                    | EventV4::PerformanceDeleted
                    | EventV4::Rested { .. }
                    | EventV4::RestEnded { .. }
                    | EventV4::SettlementAwaited { .. } => {
                        unreachable!("an entry of form 3 has no such event")
                    }
                }
            }
        }
    };
}

convert_events! {
    Held { hold, buyer, seats, deadline, together }
    Extended { hold, deadline }
    Released { hold }
    Expired { hold }
    PaymentBegun { order, hold, amount_minor, payment_key, coupon, charges }
    PaymentDeclined { order, reason, freed }
    Refunded { refund, order }
    RefundFailed { refund, order, reason }
    WaitlistJoined { seat, buyer }
    WaitlistLeft { seat, buyer }
    Blocked { seats }
    Unblocked { seats }
    DepositAwaited { order, deadline }
    PerformanceCancelled {}
    RefundAccountGiven { refund, order }
}
