//! Errors for commands that the engine rejected: taken seats, reached limits, closed sales.

use std::time::Duration;

use earlybird_core::runtime::time::rfc3339;
use earlybird_engine::{
    AllotmentRefusal, ExchangeRefusal, LimitKind, LimitOverTimeKind, OrderStateName, Rejection,
    ResaleRefusal, SeatIndex, SeatList, Timestamp, TransferRefusal,
};
use earlybird_proto::names;

use super::{Problem, Reason};

impl Problem {
    /// The error for a rejection. `performance` is the full resource name.
    #[must_use]
    pub fn from_rejection(rejection: Rejection, performance: &str) -> Self {
        match rejection {
            // By far the most frequent rejection in a rush, so it allocates nothing.
            Rejection::SeatTaken(seats) => Self::new(Reason::SeatTaken, "seats are taken").with_seats(seats),
            Rejection::SeatBlocked(seats) => {
                Self::new(Reason::SeatBlocked, "seats are blocked").with_seats(seats)
            }
            Rejection::CompanionAlone(pairs) => companion_alone(&pairs),
            Rejection::RemainingSeatsUnqualified(seats) => {
                let message = "these seats must be refunded too: their discount or their wheelchair place would be lost";
                Self::new(Reason::RefundNotAllowed, message)
                    .with_seats(seats)
                    .with_fact("cause", "REMAINING_SEATS")
            }
            Rejection::AllotmentNotFound => {
                Self::new(Reason::AllotmentNotFound, "the performance has no such allotment")
            }
            Rejection::AllotmentClosed(refusal) => allotment_closed(refusal),
            Rejection::SeatNotFree(seats) => {
                Self::new(Reason::SeatNotFree, "seats are not free").with_seats(seats)
            }
            Rejection::SeatNotBlocked(seats) => {
                Self::new(Reason::SeatNotBlocked, "seats are not blocked").with_seats(seats)
            }
            Rejection::NoSeats => invalid_seats("at least one seat is required", SeatList::new()),
            Rejection::DuplicateSeat(seat) => {
                invalid_seats(format!("seat {seat} is named twice"), [seat].into())
            }
            Rejection::SeatOutOfRange { seat, capacity } => out_of_range(seat, capacity),
            Rejection::SeatNotInOrder(seats) => {
                invalid_seats("seats are not part of the order or the hold", seats)
            }
            Rejection::NotEnoughSeats { free } => {
                Self::new(Reason::NotEnoughSeats, "not enough seats are free")
                    .with_fact("free", free.to_string())
            }
            Rejection::UnknownFilter { what } => {
                Self::invalid_field(what, format!("the venue has no such {what}"))
            }
            Rejection::RequestIdReused => Self::request_id_reused(),
            Rejection::SaleNotOpen { opens_at } => {
                with_open_time(Self::new(Reason::SaleNotOpen, "the sale is not open"), opens_at)
            }
            Rejection::SalePaused { reason } => {
                Self::new(Reason::SalePaused, "the sale is paused").with_fact("pause_reason", reason)
            }
            Rejection::PresaleOnly { opens_at } => with_open_time(
                Self::new(Reason::PresaleOnly, "only members of the presale may buy now"),
                opens_at,
            ),
            Rejection::NotAdmitted { room } => Self::new(
                Reason::NotAdmitted,
                "the buyer has no valid admission: enter the waiting room, and take a turn",
            )
            .with_fact("waiting_room", names::of_waiting_room(room)),
            Rejection::LimitReached { limit, max } => limit_reached(limit, max),
            Rejection::LimitReachedForNow { limit, max, wait } => {
                limit_reached_for_now(limit, max).retry_after(Duration::from_millis(wait.0))
            }
            Rejection::SeatGivenBack { seats, wait } => {
                given_back(seats).retry_after(Duration::from_millis(wait.0))
            }
            Rejection::PaymentInProgress(order) => {
                Self::new(Reason::PaymentInProgress, "a payment of the hold is in progress")
                    .with_fact("order", names::of_order(performance, order))
            }
            Rejection::TicketTypeUnknown { seat, ticket_type } => {
                let what = format!("seat {seat} is not sold as {ticket_type:?}");
                Self::new(Reason::TicketTypeUnknown, "")
                    .with_field("tickets", what)
                    .with_seats([seat].into())
                    .with_fact("ticket_type", ticket_type)
            }
            Rejection::TicketTypeRestricted { seat, ticket_type } => {
                let message =
                    format!("ticket type {ticket_type:?} is only for the box office or for other grades");
                Self::new(Reason::TicketTypeRestricted, message)
                    .with_seats([seat].into())
                    .with_fact("ticket_type", ticket_type)
            }
            Rejection::ExchangeNotAllowed(refusal) => exchange_not_allowed(refusal),
            Rejection::TransferNotAllowed(refusal) => transfer_not_allowed(refusal),
            Rejection::TransferNotFound => Self::new(
                Reason::TransferNotFound,
                "no such transfer: it was accepted or cancelled, or its tickets are void",
            ),
            Rejection::TicketsTransferred(seats) => Self::new(
                Reason::TicketTransferred,
                "another buyer holds these tickets, or an open transfer offers them",
            )
            .with_seats(seats),
            Rejection::ResaleNotAllowed(refusal) => resale_not_allowed(refusal),
            Rejection::SeatsListed(seats) => {
                Self::new(Reason::SeatListed, "these seats are listed for resale, or resold")
                    .with_seats(seats)
            }
            Rejection::TicketUsed(seats) => {
                Self::new(Reason::TicketUsed, "a buyer cannot give back a ticket that was used at the door")
                    .with_seats(seats)
            }
            Rejection::TicketNotFound(seat) => {
                Self::new(Reason::TicketNotFound, rejection.to_string()).with_seats([seat].into())
            }
            Rejection::ScanNotFound => Self::new(Reason::ScanNotFound, rejection.to_string()),
            Rejection::ScanNotUndoable => Self::new(Reason::ScanNotUndoable, rejection.to_string()),
            Rejection::ScannerNotFound => Self::new(Reason::ScannerNotFound, rejection.to_string()),
            Rejection::ScannerRevoked => {
                Self::new(Reason::ScannerRevoked, format!("{rejection}; pair it again"))
            }
            Rejection::ZoneNotFound(_) => Self::invalid_field("scanner.zones", rejection.to_string()),
            Rejection::AmountMismatch { expected_minor, discount_minor, ref currency } => {
                Self::new(Reason::AmountMismatch, rejection.to_string())
                    .with_fact("expected_minor", expected_minor.to_string())
                    .with_fact("discount_minor", discount_minor.to_string())
                    .with_fact("currency_code", &**currency)
            }
            Rejection::ChannelFixed => Self::new(Reason::ChannelFixed, rejection.to_string()),
            Rejection::InvalidDiscount { discount_minor, price_minor } => {
                Self::new(Reason::InvalidDiscount, rejection.to_string())
                    .with_fact("discount_minor", discount_minor.to_string())
                    .with_fact("price_minor", price_minor.to_string())
            }
            Rejection::RefundDeadlinePassed { closed_at } => {
                Self::new(Reason::RefundDeadlinePassed, rejection.to_string())
                    .with_fact("close_time", rfc3339(closed_at))
            }
            Rejection::InvalidFee { fee_minor, paid_minor } => {
                Self::new(Reason::InvalidFee, rejection.to_string())
                    .with_fact("fee_minor", fee_minor.to_string())
                    .with_fact("paid_minor", paid_minor.to_string())
            }
            Rejection::OrderState(state) => {
                Self::new(Reason::OrderState, rejection.to_string()).with_fact("state", <&str>::from(state))
            }
            Rejection::DepositAwaited { .. } => {
                let message = "the order awaits its deposit, so there is nothing to refund: call CancelDeposit to cancel it";
                Self::new(Reason::OrderState, message)
                    .with_fact("state", <&str>::from(OrderStateName::Paying))
            }
            Rejection::WaitlistNotOpen => Self::new(Reason::WaitlistNotOpen, "the waitlist is not open"),
            Rejection::HoldNotFound => Self::new(Reason::HoldNotFound, "no such hold"),
            Rejection::HoldExpired => Self::new(Reason::HoldExpired, "the hold has expired"),
            Rejection::NotHolder => {
                Self::new(Reason::NotHolder, "the hold or order belongs to another buyer")
            }
            Rejection::AmountOverflow => {
                Self::new(Reason::AmountOverflow, "the seats cost more than can be charged at once")
            }
            Rejection::RefundNotAllowed => {
                Self::new(Reason::RefundNotAllowed, "the performance does not allow refunds by buyers")
            }
            Rejection::RefundAccountRequired => Self::new(
                Reason::RefundAccountRequired,
                "refund_account is required to refund a bank deposit",
            ),
            Rejection::PerformanceCancelled => {
                Self::new(Reason::PerformanceCancelled, "the performance is cancelled")
            }
            Rejection::Draft => Self::new(Reason::PerformanceNotFound, "the performance is not published"),
            Rejection::PerformanceDeleted => {
                Self::new(Reason::PerformanceNotFound, "the performance was deleted")
            }
            Rejection::PerformanceInUse => Self::new(
                Reason::PerformanceInUse,
                "the performance cannot be deleted because seats have been held; cancel it instead",
            ),
            Rejection::SaleNotPaused => Self::new(Reason::SaleNotPaused, "the sale is not paused"),
            Rejection::TermsChanged => {
                Self::new(Reason::EtagMismatch, "the performance was changed since it was read")
            }
            Rejection::OrderNotFound => Self::new(Reason::OrderNotFound, "no such order"),
            Rejection::AlreadyWaiting => {
                Self::new(Reason::AlreadyWaiting, "the buyer is already on the waitlist for the seat")
            }
            Rejection::NotWaiting => {
                Self::new(Reason::NotWaiting, "the buyer is not on the waitlist for the seat")
            }
            Rejection::SeatFree => Self::new(Reason::SeatFree, "the seat is free: hold it"),
            Rejection::AlreadyHolder => Self::new(Reason::AlreadyHolder, "the buyer has the seat already"),
            // A failover of the store has lost the refund since `SettleRefund` found it.
            Rejection::RefundNotFound => Self::invalid_field("refund", "the order has no such refund"),
            // These are rejections of commands from the node's timers and payments. No request gets them.
            Rejection::VirtualAccountNotAllowed | Rejection::NotDue => {
                Self::new(Reason::Internal, "internal error: the server issued an invalid command")
            }
        }
    }
}

fn invalid_seats(what: impl Into<std::borrow::Cow<'static, str>>, seats: SeatList) -> Problem {
    Problem::new(Reason::InvalidSeats, "").with_field("seats", what).with_seats(seats)
}

fn out_of_range(seat: SeatIndex, capacity: u32) -> Problem {
    let what = match capacity.checked_sub(1) {
        Some(last) => format!("there is no seat {seat}: the performance has seats 0 to {last}"),
        None => format!("there is no seat {seat}: the performance has no seats"),
    };
    invalid_seats(what, [seat].into()).with_fact("capacity", capacity.to_string())
}

/// Uses the reason `SEAT_BLOCKED`, which released clients know.
fn companion_alone(pairs: &[(SeatIndex, SeatIndex)]) -> Problem {
    let places: Vec<String> = pairs.iter().map(|(_, place)| place.to_string()).collect();
    Problem::new(Reason::SeatBlocked, "a companion seat can be held only with its wheelchair place")
        .with_seats(pairs.iter().map(|(seat, _)| *seat).collect())
        .with_fact("wheelchair_seats", places.join(","))
}

fn allotment_closed(refusal: AllotmentRefusal) -> Problem {
    let (cause, message, opens_at) = match refusal {
        AllotmentRefusal::NotOpen { opens_at } => {
            ("NOT_OPEN", "the allotment has not opened yet", Some(opens_at))
        }
        AllotmentRefusal::Released => {
            ("RELEASED", "the allotment was released: hold its seats without `allotment`", None)
        }
        AllotmentRefusal::InBallot => {
            ("IN_BALLOT", "a ballot keeps the allotment as it is until its last round has ended", None)
        }
        AllotmentRefusal::NotForBuyer => ("NOT_FOR_BUYER", "the allotment is not for this buyer", None),
    };
    with_open_time(Problem::new(Reason::AllotmentClosed, message).with_fact("cause", cause), opens_at)
}

fn exchange_not_allowed(refusal: ExchangeRefusal) -> Problem {
    let problem =
        |cause| Problem::new(Reason::ExchangeNotAllowed, refusal.to_string()).with_fact("cause", cause);
    match refusal {
        ExchangeRefusal::Disabled => problem("DISABLED"),
        ExchangeRefusal::LimitReached { max } => problem("LIMIT_REACHED").with_fact("max", max.to_string()),
        ExchangeRefusal::OtherPrice(seat) => problem("OTHER_PRICE").with_seats([seat].into()),
        ExchangeRefusal::SeatRefunded(seat) => problem("SEAT_REFUNDED").with_seats([seat].into()),
        ExchangeRefusal::NoCharges => problem("NO_CHARGES"),
    }
}

fn transfer_not_allowed(refusal: TransferRefusal) -> Problem {
    let problem =
        |cause| Problem::new(Reason::TransferNotAllowed, refusal.to_string()).with_fact("cause", cause);
    match refusal {
        TransferRefusal::Disabled => problem("DISABLED"),
        TransferRefusal::Closed { closed_at } => {
            problem("CLOSED").with_fact("close_time", rfc3339(closed_at))
        }
        TransferRefusal::Expired => problem("EXPIRED"),
        TransferRefusal::OwnTickets => problem("OWN_TICKETS"),
    }
}

fn resale_not_allowed(refusal: ResaleRefusal) -> Problem {
    let problem =
        |cause| Problem::new(Reason::ResaleNotAllowed, refusal.to_string()).with_fact("cause", cause);
    match refusal {
        ResaleRefusal::Disabled => problem("DISABLED"),
        ResaleRefusal::Closed { closed_at } => problem("CLOSED").with_fact("close_time", rfc3339(closed_at)),
        ResaleRefusal::NotSoldOut => problem("NOT_SOLD_OUT"),
        ResaleRefusal::Complimentary => problem("COMPLIMENTARY"),
        ResaleRefusal::NoCharges => problem("NO_CHARGES"),
        ResaleRefusal::NotListed => problem("NOT_LISTED"),
        ResaleRefusal::PaymentTooOld => problem("PAYMENT_TOO_OLD"),
        ResaleRefusal::Disputed => problem("DISPUTED"),
    }
}

fn given_back(seats: SeatList) -> Problem {
    Problem::new(
        Reason::SeatGivenBack,
        "the buyer's hold on these seats ended too recently to hold them again; retry later",
    )
    .with_seats(seats)
}

fn with_open_time(problem: Problem, opens_at: Option<Timestamp>) -> Problem {
    match opens_at {
        Some(opens_at) => problem.with_fact("open_time", rfc3339(opens_at)),
        None => problem,
    }
}

fn limit_reached(limit: LimitKind, max: u64) -> Problem {
    // The subjects are the field names of `Performance.limits`.
    let (subject, what) = match limit {
        LimitKind::SeatsPerHold => ("seats_per_hold_max", "seats in one hold"),
        LimitKind::SeatsPerBuyer => ("seats_per_buyer_max", "seats of one buyer"),
        LimitKind::WaitlistEntriesPerBuyer => {
            ("waitlist_entries_per_buyer_max", "waitlist entries of one buyer")
        }
        LimitKind::WaitersPerSeat => ("waiters_per_seat_max", "buyers on the waitlist of one seat"),
        LimitKind::HoldExtensions => ("hold_extensions_max", "extensions of one hold"),
        LimitKind::HoldTotal => ("hold_total_max", "milliseconds of a hold with its extensions"),
        LimitKind::PaymentAttempts => ("payment_attempts_max", "payments of one hold"),
        LimitKind::OrdersPerBuyer => ("payment_attempts_max", "orders of one buyer, declined ones included"),
        LimitKind::RefundAttempts => ("payment_attempts_max", "refused refunds of one order"),
        // These are fixed.
        LimitKind::Scans => ("scans", "scans of this performance"),
        LimitKind::ScansPerBatch => ("scans", "scans in one request"),
        LimitKind::Scanners => ("scanners", "scanners of one performance"),
        LimitKind::Admissions => ("admissions", "admitted buyers of one performance"),
        LimitKind::Groups => ("groups", "waiting groups of one performance"),
        LimitKind::Handovers => ("transfers_and_listings", "transfers and listings of one order"),
    };
    Problem::limit_reached(subject, format!("at most {max} {what}")).with_fact("max", max.to_string())
}

/// The limits that are over after a while.
fn limit_reached_for_now(limit: LimitOverTimeKind, max: u64) -> Problem {
    let (subject, what) = match limit {
        LimitOverTimeKind::UnpaidHoldsPerDay => {
            ("unpaid_holds_per_day_max", "holds of one buyer that end unpaid within 24 hours")
        }
        LimitOverTimeKind::UnpaidSeatTimePerDay => {
            ("unpaid_seat_time_per_day_max", "milliseconds of unpaid holds within 24 hours")
        }
        LimitOverTimeKind::CommandsPerMinute => {
            ("commands_per_minute_max", "commands of one buyer within a minute")
        }
    };
    Problem::limit_reached(subject, format!("at most {max} {what}")).with_fact("max", max.to_string())
}

#[cfg(test)]
#[path = "rejection_tests.rs"]
mod tests;
