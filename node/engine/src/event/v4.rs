//! Journal entries of form 4: events name their buyers themselves, and single seats have no prices.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::{CouponUse, Draw, Entry, Event, Receipt, RefundReason, RequestStamp, SeatCharge, Seats};
use crate::terms::v4::TermsV4;
use crate::{BuyerId, Form, HoldId, OrderId, RefundId, SeatIndex, Sequence, Timestamp};

#[derive(Serialize, Deserialize)]
pub(crate) struct EntryV4 {
    pub(super) form: Form,
    pub(super) sequence: Sequence,
    pub(super) at: Timestamp,
    pub(super) request: Option<RequestStamp>,
    pub(super) by: Box<str>,
    pub(super) store_away_since: Option<Timestamp>,
    pub(super) events: SmallVec<EventV4, 1>,
}

/// What could happen, in the order of the numbers that the journal has for it.
#[derive(Serialize, Deserialize)]
pub(super) enum EventV4 {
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
        draw: Option<Draw>,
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
        receipt: Receipt,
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
        receipt: Receipt,
    },
    PerformanceCancelled,
    RefundAccountGiven {
        refund: RefundId,
        order: OrderId,
    },
    RequestsForgotten,
    SalePaused {
        reason: Box<str>,
        holds_wait: bool,
    },
    SaleResumed,
    TermsChanged {
        terms: Box<TermsV4>,
    },
    PerformanceDeleted,
    Rested {
        hold: HoldId,
        seats: Seats,
        deadline: Timestamp,
    },
    RestEnded {
        hold: HoldId,
    },
    SettlementAwaited {
        order: OrderId,
        deadline: Timestamp,
    },
}

impl From<EntryV4> for Entry {
    fn from(old: EntryV4) -> Self {
        Self {
            form: old.form,
            sequence: old.sequence,
            at: old.at,
            request: old.request,
            by: old.by,
            store_away_since: old.store_away_since,
            extension: None,
            events: old.events.into_iter().map(Into::into).collect(),
        }
    }
}

impl From<Entry> for EntryV4 {
    fn from(entry: Entry) -> Self {
        Self {
            form: Form::V4,
            sequence: entry.sequence,
            at: entry.at,
            request: entry.request,
            by: entry.by,
            store_away_since: entry.store_away_since,
            events: entry.events.into_iter().map(Into::into).collect(),
        }
    }
}

/// Writes the conversions between the events of form 4 and those of today. The events in its arguments are the same in both;
/// those that are not have an arm of their own in each conversion.
macro_rules! convert_events {
    ($($same:ident { $($field:ident),* })*) => {
        impl From<EventV4> for Event {
            fn from(old: EventV4) -> Self {
                match old {
                    $(EventV4::$same { $($field),* } => Self::$same { $($field),* },)*
                    EventV4::TermsChanged { terms } => {
                        Self::TermsChanged { terms: Box::new((*terms).into()) }
                    }
                }
            }
        }

        impl From<Event> for EventV4 {
            fn from(event: Event) -> Self {
                match event {
                    $(Event::$same { $($field),* } => Self::$same { $($field),* },)*
                    Event::OrdersForgotten { .. } | Event::DepositCancelled { .. } | Event::AllotmentReleased { .. } | Event::SeatsExchanged { .. }
                    | Event::TicketReissued { .. } | Event::Scanned { .. } | Event::ScanAmended { .. } | Event::ScanUndone { .. }
                    | Event::ScannerCreated { .. } | Event::ScannerRevoked { .. } | Event::Admitted { .. } | Event::RequestRecorded
                    | Event::IntentCreated(_) | Event::Postponed(_)
                    | Event::GroupJoined { .. } | Event::GroupLeft { .. } | Event::GroupOffered { .. }
                    | Event::TransferOffered(_) | Event::TransferCancelled(_) | Event::TransferAccepted { .. } | Event::TransferReturned { .. }
                    | Event::Listed(_) | Event::ListingEnded(_) | Event::ListingRecalled(_) | Event::Resold(_)
                    | Event::BallotLocked(_) | Event::BallotEnded(_) | Event::ChannelCorrected(_) => {
                        unreachable!("an entry of form 4 has no such event")
                    }
                    Event::TermsChanged { terms } => {
                        Self::TermsChanged { terms: Box::new((*terms).into()) }
                    }
                }
            }
        }
    };
}

convert_events! {
    Held { hold, buyer, seats, deadline, together }
    Offered { hold, buyer, seat, deadline, draw }
    Extended { hold, deadline }
    Released { hold }
    Expired { hold }
    PaymentBegun { order, hold, amount_minor, payment_key, coupon, charges }
    PaymentConfirmed { order, receipt }
    PaymentDeclined { order, reason, freed }
    RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note }
    Refunded { refund, order }
    RefundFailed { refund, order, reason }
    WaitlistJoined { seat, buyer }
    WaitlistLeft { seat, buyer }
    Blocked { seats }
    Unblocked { seats }
    DepositAwaited { order, deadline }
    LateSold { order, receipt }
    PerformanceCancelled {}
    RefundAccountGiven { refund, order }
    RequestsForgotten {}
    SalePaused { reason, holds_wait }
    SaleResumed {}
    PerformanceDeleted {}
    Rested { hold, seats, deadline }
    RestEnded { hold }
    SettlementAwaited { order, deadline }
}
