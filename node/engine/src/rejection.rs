//! Why a command changed nothing. Each is an answer for the caller; the node maps it to a status and a reason.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::{BuyerId, Millis, OrderId, SeatIndex, Timestamp};

/// Seats named in a rejection: inline up to eight, so that rejecting allocates nothing.
pub type SeatList = SmallVec<SeatIndex, 8>;

/// Why a command was turned down. Nothing changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Rejection {
    /// The command names no seat.
    #[error("no seats named")]
    NoSeats,
    /// The command names a seat twice.
    #[error("seat {0} is named twice")]
    DuplicateSeat(SeatIndex),
    /// The performance has no such seat.
    #[error("seat {seat} is out of range: the performance has seats 0..{capacity}")]
    SeatOutOfRange {
        /// The index that was named.
        seat: SeatIndex,
        /// Number of seats of the performance.
        capacity: u32,
    },
    /// These of the named seats are held, being paid or sold.
    #[error("seats are taken")]
    SeatTaken(SeatList),
    /// These of the named seats are blocked by an administrator.
    #[error("seats are blocked")]
    SeatBlocked(SeatList),
    /// These companion seats need their wheelchair places: each pair has the seat and then its place.
    #[error("companion seats need their wheelchair places")]
    CompanionAlone(Box<[(SeatIndex, SeatIndex)]>),
    /// The terms have no such allotment.
    #[error("no such allotment")]
    AllotmentNotFound,
    /// The buyer cannot hold seats of the allotment now.
    #[error("the allotment is closed")]
    AllotmentClosed(AllotmentRefusal),
    /// Best available found no seats that fit.
    #[error("not enough seats are free")]
    NotEnoughSeats {
        /// Free seats that match the wanted category and zone.
        free: u32,
    },
    /// Best available was asked for a category or zone that the layout does not have.
    #[error("no such {what}")]
    UnknownFilter {
        /// `category` or `zone`.
        what: &'static str,
    },
    /// No sale phase is open now.
    #[error("the sale is not open")]
    SaleNotOpen {
        /// When the next phase opens; none when the sale is over.
        opens_at: Option<Timestamp>,
    },
    /// The sale is interrupted.
    #[error("the sale is paused")]
    SalePaused {
        /// Why, in words for buyers; may be empty.
        reason: Box<str>,
    },
    /// The sale that was to be resumed goes on already.
    #[error("the sale is not paused")]
    SaleNotPaused,
    /// The terms were changed since these were made from them.
    #[error("the terms were changed meanwhile")]
    TermsChanged,
    /// A presale is open, and the buyer's grade is not part of it.
    #[error("only members of the presale may buy now")]
    PresaleOnly {
        /// When a phase opens that the buyer may buy in, if any.
        opens_at: Option<Timestamp>,
    },
    /// The open phase has a waiting room, and the buyer has no valid admission by it.
    #[error("the buyer is not admitted by waiting room {room}")]
    NotAdmitted {
        /// The id of the room.
        room: Box<str>,
    },
    /// The open phase has no waitlist.
    #[error("the waitlist is not open")]
    WaitlistNotOpen,
    /// A limit of the performance would be passed.
    #[error("limit {limit:?} of {max} reached")]
    LimitReached {
        limit: LimitKind,
        /// Its value.
        max: u64,
    },
    /// A limit of the buyer over time would be passed.
    #[error("limit {limit:?} of {max} reached for now")]
    LimitReachedForNow {
        limit: LimitOverTimeKind,
        /// Its value; in milliseconds if it is a span.
        max: u64,
        /// How long it lasts.
        wait: Millis,
    },
    /// The buyer gave these of the seats back a moment ago, or let them lapse.
    #[error("seats were given back a moment ago")]
    SeatGivenBack {
        seats: SeatList,
        /// Until the buyer can hold all of them again.
        wait: Millis,
    },
    /// The hold never was, was released, or lapsed so long ago that it is forgotten.
    #[error("no such hold")]
    HoldNotFound,
    /// The hold's deadline has passed.
    #[error("the hold has expired")]
    HoldExpired,
    /// The hold or order belongs to somebody else.
    #[error("another buyer holds it")]
    NotHolder,
    /// The hold's payment has begun and its outcome is awaited.
    #[error("a payment of the hold is in progress")]
    PaymentInProgress(OrderId),
    /// The confirmed amount is not the price after the discount, the refund or the payout.
    #[error("expected {expected_minor} {currency}")]
    AmountMismatch {
        /// The amount that would move, in minor units.
        expected_minor: i64,
        /// What the coupon takes off the price, in minor units; 0 without one.
        discount_minor: i64,
        /// ISO 4217 code.
        currency: Box<str>,
    },
    /// The order's channel cannot be corrected.
    #[error(
        "only a sale for cash or by card terminal can change its channel, and only before money is handed back"
    )]
    ChannelFixed,
    /// The performance has no such ticket type, or not for seats of this category.
    #[error("seat {seat} is not sold as {ticket_type:?}")]
    TicketTypeUnknown {
        seat: SeatIndex,
        /// What was chosen.
        ticket_type: Box<str>,
    },
    /// The ticket type is only for the box office, or for other grades.
    #[error("the buyer may not choose {ticket_type:?} for seat {seat}")]
    TicketTypeRestricted {
        seat: SeatIndex,
        /// Its name, as the terms spell it.
        ticket_type: Box<str>,
    },
    /// The sum of the prices does not fit.
    #[error("the amount overflows")]
    AmountOverflow,
    /// The discount is negative, or more than the seats cost.
    #[error("a discount of {discount_minor} on a price of {price_minor}")]
    InvalidDiscount {
        /// The discount, in minor units.
        discount_minor: i64,
        /// What the seats cost without it, in minor units.
        price_minor: i64,
    },
    /// The performance does not take deposits to virtual accounts.
    #[error("virtual accounts are not accepted")]
    VirtualAccountNotAllowed,
    /// The order waits for its deposit already.
    #[error("the deposit is awaited already")]
    DepositAwaited {
        /// By when it must be paid.
        deadline: Timestamp,
    },
    /// Buyers of this performance may not refund.
    #[error("the performance does not give money back")]
    RefundNotAllowed,
    /// The buyer would keep these seats, which could not be bought without those that go back.
    #[error("seats that stay depend on seats that go back")]
    RemainingSeatsUnqualified(SeatList),
    /// The order was paid by a deposit, and no account was named that the money can go back to.
    #[error("an account is needed that the deposit goes back to")]
    RefundAccountRequired,
    /// Buyers of this performance may not refund any more.
    #[error("the time for refunds is over")]
    RefundDeadlinePassed {
        /// When it was over.
        closed_at: Timestamp,
    },
    /// The fee is negative, or more than was paid for the seats.
    #[error("a fee of {fee_minor} on {paid_minor}")]
    InvalidFee {
        /// The fee, in minor units.
        fee_minor: i64,
        /// What was paid for the seats, in minor units.
        paid_minor: i64,
    },
    /// The performance will not take place.
    #[error("the performance is cancelled")]
    PerformanceCancelled,
    /// The performance is gone.
    #[error("the performance was deleted")]
    PerformanceDeleted,
    /// The performance is not published yet.
    #[error("the performance is a draft")]
    Draft,
    /// Somebody has held seats of the performance that was to be deleted.
    #[error("somebody has held seats of the performance")]
    PerformanceInUse,
    /// The performance never had this order, or has forgotten it.
    #[error("no such order")]
    OrderNotFound,
    /// The order is not in a state that allows this.
    #[error("the order is {0}")]
    OrderState(OrderStateName),
    /// The performance never had this refund, or has forgotten it with its order.
    #[error("no such refund")]
    RefundNotFound,
    /// These of the named seats are not sold to the order, or not part of the hold.
    #[error("seats are not part of the order or the hold")]
    SeatNotInOrder(SeatList),
    /// The rules of exchanges forbid this one.
    #[error("{0}")]
    ExchangeNotAllowed(ExchangeRefusal),
    #[error("{0}")]
    TransferNotAllowed(TransferRefusal),
    /// It was accepted or cancelled, or its tickets are void, or it never existed.
    #[error("no such transfer")]
    TransferNotFound,
    /// Another buyer holds the tickets of these seats, or an open transfer offers them.
    #[error("tickets are transferred")]
    TicketsTransferred(SeatList),
    #[error("{0}")]
    ResaleNotAllowed(ResaleRefusal),
    /// These seats are listed for resale or resold.
    #[error("seats are listed for resale")]
    SeatsListed(SeatList),
    /// The tickets of these of the named seats have entered, so their buyer cannot give them back.
    #[error("tickets were used at the door")]
    TicketUsed(SeatList),
    #[error("seat {0} has no valid ticket")]
    TicketNotFound(SeatIndex),
    /// The id is unknown, or the scan is of another scanner.
    #[error("no such scan")]
    ScanNotFound,
    #[error("the scan is not the last entry or exit of a ticket")]
    ScanNotUndoable,
    #[error("no such scanner")]
    ScannerNotFound,
    /// The calling scanner was revoked, has expired, or was lost with a restored backup.
    #[error("the scanner is revoked, expired or unknown")]
    ScannerRevoked,
    /// A new scanner names a zone that the layout does not have.
    #[error("the venue has no zone {0:?}")]
    ZoneNotFound(Box<str>),
    /// The buyer waits for the seat already.
    #[error("already waiting for the seat")]
    AlreadyWaiting,
    /// The buyer does not wait for the seat.
    #[error("not waiting for the seat")]
    NotWaiting,
    /// The seat is free: hold it rather than wait for it.
    #[error("the seat is free")]
    SeatFree,
    /// The buyer has the seat already.
    #[error("the buyer has the seat already")]
    AlreadyHolder,
    /// These of the named seats are not free, so they cannot be blocked.
    #[error("seats are not free")]
    SeatNotFree(SeatList),
    /// These of the named seats are not blocked.
    #[error("seats are not blocked")]
    SeatNotBlocked(SeatList),
    /// The `request_id` was used before for something else.
    #[error("request_id was used for another request")]
    RequestIdReused,
    /// The deadline of the hold has not come yet, so it cannot be expired.
    #[error("not due yet")]
    NotDue,
}

impl Rejection {
    /// Whether it tells callers what became of their earlier commands: of an order, a place in line, or seats that count towards
    /// a limit. Until the journal has those, a crash can take them back, so nobody may hear of them before.
    #[must_use]
    pub fn must_be_durable(&self) -> bool {
        match self {
            Self::LimitReached { limit, .. } => *limit != LimitKind::SeatsPerHold,
            Self::HoldNotFound
            | Self::LimitReachedForNow { .. }
            | Self::SeatGivenBack { .. }
            | Self::PaymentInProgress(_)
            | Self::DepositAwaited { .. }
            | Self::PerformanceCancelled
            | Self::PerformanceDeleted
            | Self::Draft
            | Self::PerformanceInUse
            | Self::OrderState(_)
            | Self::SeatNotInOrder(_)
            | Self::ChannelFixed
            | Self::ExchangeNotAllowed(_)
            | Self::TransferNotAllowed(_)
            | Self::TransferNotFound
            | Self::TicketsTransferred(_)
            | Self::ResaleNotAllowed(_)
            | Self::SeatsListed(_)
            | Self::TicketUsed(_)
            | Self::TicketNotFound(_)
            | Self::ScanNotUndoable
            | Self::ScannerRevoked
            | Self::AlreadyWaiting
            | Self::NotWaiting
            | Self::AlreadyHolder
            | Self::CompanionAlone(_)
            | Self::RemainingSeatsUnqualified(_)
            | Self::AllotmentClosed(AllotmentRefusal::Released)
            | Self::RequestIdReused => true,
            // These follow from the request, from the rules of the performance, or from what others have, who are not named.
            Self::NoSeats
            | Self::DuplicateSeat(_)
            | Self::SeatOutOfRange { .. }
            | Self::SeatTaken(_)
            | Self::SeatBlocked(_)
            | Self::AllotmentNotFound
            | Self::AllotmentClosed(_)
            | Self::NotEnoughSeats { .. }
            | Self::UnknownFilter { .. }
            | Self::SaleNotOpen { .. }
            | Self::SalePaused { .. }
            | Self::SaleNotPaused
            | Self::TermsChanged
            | Self::PresaleOnly { .. }
            | Self::NotAdmitted { .. }
            | Self::WaitlistNotOpen
            | Self::HoldExpired
            | Self::NotHolder
            | Self::AmountMismatch { .. }
            | Self::TicketTypeUnknown { .. }
            | Self::TicketTypeRestricted { .. }
            | Self::AmountOverflow
            | Self::InvalidDiscount { .. }
            | Self::VirtualAccountNotAllowed
            | Self::RefundNotAllowed
            | Self::RefundAccountRequired
            | Self::RefundDeadlinePassed { .. }
            | Self::InvalidFee { .. }
            | Self::OrderNotFound
            | Self::RefundNotFound
            | Self::ScanNotFound
            | Self::ScannerNotFound
            | Self::ZoneNotFound(_)
            | Self::SeatFree
            | Self::SeatNotFree(_)
            | Self::SeatNotBlocked(_)
            | Self::NotDue => false,
        }
    }
}

/// Why an allotment is closed to a buyer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AllotmentRefusal {
    NotOpen {
        opens_at: Timestamp,
    },
    /// Its seats are public now.
    Released,
    /// The buyer has neither one of its grades nor a token that names it.
    NotForBuyer,
    /// A ballot has locked it.
    InBallot,
}

/// Why an exchange is not allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExchangeRefusal {
    #[error("the performance does not allow exchanges by buyers")]
    Disabled,
    #[error("the order was exchanged {max} times, which is the limit for buyers")]
    LimitReached { max: u32 },
    #[error("seat {0} has another price than the seat that it would replace")]
    OtherPrice(SeatIndex),
    /// An order has each seat once, because its refunds name their charges by seat.
    #[error("seat {0} was refunded from this order, and cannot return to it")]
    SeatRefunded(SeatIndex),
    /// The order is from an entry of format 2.
    #[error("the order is too old to have a price for each seat")]
    NoCharges,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TransferRefusal {
    #[error("the performance does not allow transfers")]
    Disabled,
    #[error("the time for transfers is over")]
    Closed { closed_at: Timestamp },
    #[error("the transfer has expired")]
    Expired,
    #[error("the sender of a transfer cannot accept it")]
    OwnTickets,
}

/// The payment provider's record decides `PaymentTooOld` and `Disputed`, so the node finds these two.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ResaleRefusal {
    #[error("the performance does not allow resale")]
    Disabled,
    #[error("the time for resale is over")]
    Closed { closed_at: Timestamp },
    #[error("seats can be listed only while their category is sold out")]
    NotSoldOut,
    #[error("complimentary tickets cannot be listed")]
    Complimentary,
    #[error("the order is too old to have a price for each seat")]
    NoCharges,
    #[error("the seats are not listed")]
    NotListed,
    #[error("the payment provider will not refund this payment for as long as the resale lasts")]
    PaymentTooOld,
    #[error("the payment is disputed")]
    Disputed,
}

/// Which limit was reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LimitKind {
    /// [`crate::Limits::seats_per_hold_max`]
    SeatsPerHold,
    /// [`crate::Limits::seats_per_buyer_max`]
    SeatsPerBuyer,
    /// [`crate::Limits::waitlist_entries_per_buyer_max`]
    WaitlistEntriesPerBuyer,
    /// [`crate::Limits::waiters_per_seat_max`]
    WaitersPerSeat,
    /// [`crate::Limits::hold_extensions_max`]
    HoldExtensions,
    /// [`crate::Limits::hold_total_ms_max`]
    HoldTotal,
    /// [`crate::Limits::payment_attempts_max`], of payments
    PaymentAttempts,
    /// [`crate::Limits::payment_attempts_max`] for each of [`crate::Limits::seats_per_buyer_max`]
    OrdersPerBuyer,
    /// [`crate::Limits::payment_attempts_max`], of refunds
    RefundAttempts,
    /// [`crate::scans_max`]
    Scans,
    /// [`crate::SCANS_PER_BATCH_MAX`]
    ScansPerBatch,
    /// [`crate::SCANNERS_MAX`]
    Scanners,
    /// [`crate::ADMISSIONS_MAX`]
    Admissions,
    /// [`crate::GROUPS_MAX`]
    Groups,
    /// [`crate::HANDOVERS_PER_ORDER_MAX`]
    Handovers,
}

/// Which limit of a buyer over time was reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LimitOverTimeKind {
    /// [`crate::LimitsOverTime::unpaid_holds_per_day_max`]
    UnpaidHoldsPerDay,
    /// [`crate::LimitsOverTime::unpaid_seat_time_ms_per_day_max`]
    UnpaidSeatTimePerDay,
    /// [`crate::LimitsOverTime::commands_per_minute_max`]
    CommandsPerMinute,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum OrderStateName {
    /// The provider has not answered yet.
    Paying,
    Paid,
    /// The provider declined.
    Declined,
    /// A refund is under way.
    Refunding,
    /// Fully refunded.
    Refunded,
}

impl std::fmt::Display for OrderStateName {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(match self {
            Self::Paying => "being paid",
            Self::Paid => "paid",
            Self::Declined => "declined",
            Self::Refunding => "being refunded",
            Self::Refunded => "refunded",
        })
    }
}

/// The holder of a hold is not who asks: a helper for every command that names a hold or an order.
pub(crate) fn require_holder(owner: &BuyerId, asked_by: &BuyerId) -> Result<(), Rejection> {
    // Nobody has the seats that rest, and nobody can ask for them.
    if owner == asked_by && !owner.is_nobody() { Ok(()) } else { Err(Rejection::NotHolder) }
}
