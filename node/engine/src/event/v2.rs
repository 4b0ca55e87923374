//! Journal entries of form 2: before callers, outages of the store and charges by seat.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::v3::{EntryV3, EventV3};
use super::{CouponUse, RefundReason, RequestStamp, Seats};
use crate::{BuyerId, Form, HoldId, OrderId, RefundId, SeatIndex, Sequence, Timestamp};

#[derive(Serialize, Deserialize)]
pub(crate) struct EntryV2 {
    pub(super) form: Form,
    pub(super) sequence: Sequence,
    pub(super) at: Timestamp,
    pub(super) request: Option<RequestStamp>,
    pub(super) events: SmallVec<EventV2, 1>,
}

/// What could happen, in the order of the numbers that the journal has for it.
#[derive(Serialize, Deserialize)]
pub(super) enum EventV2 {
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

impl From<EntryV2> for EntryV3 {
    fn from(old: EntryV2) -> Self {
        Self {
            form: old.form,
            sequence: old.sequence,
            at: old.at,
            request: old.request,
            by: Box::default(),
            store_away_since: None,
            events: old.events.into_iter().map(Into::into).collect(),
        }
    }
}

impl From<EntryV3> for EntryV2 {
    fn from(entry: EntryV3) -> Self {
        Self {
            form: Form::V2,
            sequence: entry.sequence,
            at: entry.at,
            request: entry.request,
            events: entry.events.into_iter().map(Into::into).collect(),
        }
    }
}

/// Writes the conversions between the events of form 2 and those of form 3. The events in its arguments are the same in both;
/// those that are not have an arm of their own in each conversion.
macro_rules! convert_events {
    ($($same:ident { $($field:ident),* })*) => {
        impl From<EventV2> for EventV3 {
            fn from(old: EventV2) -> Self {
                match old {
                    $(EventV2::$same { $($field),* } => Self::$same { $($field),* },)*
                    EventV2::PaymentBegun { order, hold, amount_minor, payment_key, coupon } => {
                        let charges = Box::default();
                        Self::PaymentBegun { order, hold, amount_minor, payment_key, coupon, charges }
                    }
                }
            }
        }

        impl From<EventV3> for EventV2 {
            fn from(event: EventV3) -> Self {
                match event {
                    $(EventV3::$same { $($field),* } => Self::$same { $($field),* },)*
                    EventV3::PaymentBegun { order, hold, amount_minor, payment_key, coupon, charges: _ } => {
                        Self::PaymentBegun { order, hold, amount_minor, payment_key, coupon }
                    }
                }
            }
        }
    };
}

convert_events! {
    Held { hold, buyer, seats, deadline, together }
    Offered { hold, buyer, seat, deadline }
    Extended { hold, deadline }
    Released { hold }
    Expired { hold }
    PaymentConfirmed { order }
    PaymentDeclined { order, reason, freed }
    RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note }
    Refunded { refund, order }
    RefundFailed { refund, order, reason }
    WaitlistJoined { seat, buyer }
    WaitlistLeft { seat, buyer }
    Blocked { seats }
    Unblocked { seats }
    DepositAwaited { order, deadline }
    LateSold { order }
    PerformanceCancelled {}
    RefundAccountGiven { refund, order }
}
