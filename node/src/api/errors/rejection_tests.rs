//! Every rejection has its reason, and a session says the same as a unary call.

use earlybird_engine::{
    LimitKind, LimitOverTimeKind, Millis, OrderId, OrderStateName, Rejection, SeatIndex, SeatList, Timestamp,
};
use earlybird_proto::ERROR_DOMAIN;
use earlybird_proto::v1::SessionError;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use super::{Problem, Reason};

fn seats() -> SeatList {
    [3, 11].into_iter().map(SeatIndex).collect()
}

/// Metadata that is promised, by name.
type Metadata = &'static [(&'static str, &'static str)];

/// Every rejection with what the API promises for it: reason, code, and metadata by name.
fn table() -> Vec<(Rejection, Reason, Code, Metadata)> {
    use Code::{Aborted, AlreadyExists, FailedPrecondition, InvalidArgument, NotFound, PermissionDenied};
    use Code::{Internal, ResourceExhausted};
    let opens_at = Some(Timestamp(1_700_000_000_123));
    let limit = |limit| Rejection::LimitReached { limit, max: 8 };
    let for_now = |limit| Rejection::LimitReachedForNow { limit, max: 8, wait: Millis(5_000) };
    vec![
        (Rejection::NoSeats, Reason::InvalidSeats, InvalidArgument, &[]),
        (Rejection::DuplicateSeat(SeatIndex(7)), Reason::InvalidSeats, InvalidArgument, &[("seats", "7")]),
        (
            Rejection::SeatOutOfRange { seat: SeatIndex(9), capacity: 9 },
            Reason::InvalidSeats,
            InvalidArgument,
            &[("seats", "9"), ("capacity", "9")],
        ),
        (Rejection::SeatTaken(seats()), Reason::SeatTaken, Aborted, &[("seats", "3,11")]),
        (Rejection::SeatBlocked(seats()), Reason::SeatBlocked, FailedPrecondition, &[("seats", "3,11")]),
        (Rejection::NotEnoughSeats { free: 2 }, Reason::NotEnoughSeats, Aborted, &[("free", "2")]),
        (Rejection::UnknownFilter { what: "zone" }, Reason::InvalidField, InvalidArgument, &[]),
        (
            Rejection::SaleNotOpen { opens_at },
            Reason::SaleNotOpen,
            FailedPrecondition,
            &[("open_time", "2023-11-14T22:13:20.123Z")],
        ),
        (Rejection::SaleNotOpen { opens_at: None }, Reason::SaleNotOpen, FailedPrecondition, &[]),
        (
            Rejection::PresaleOnly { opens_at },
            Reason::PresaleOnly,
            FailedPrecondition,
            &[("open_time", "2023-11-14T22:13:20.123Z")],
        ),
        (
            Rejection::PresaleOnly { opens_at: Some(Timestamp(u64::MAX)) },
            Reason::PresaleOnly,
            FailedPrecondition,
            &[("open_time", "9999-12-31T23:59:59.000Z")],
        ),
        (
            Rejection::SalePaused { reason: "a lamp has fallen".into() },
            Reason::SalePaused,
            FailedPrecondition,
            &[("pause_reason", "a lamp has fallen")],
        ),
        (
            Rejection::NotAdmitted { room: "fans".into() },
            Reason::NotAdmitted,
            FailedPrecondition,
            &[("waiting_room", "waitingRooms/fans")],
        ),
        (Rejection::SaleNotPaused, Reason::SaleNotPaused, FailedPrecondition, &[]),
        (Rejection::TermsChanged, Reason::EtagMismatch, Aborted, &[]),
        (Rejection::WaitlistNotOpen, Reason::WaitlistNotOpen, FailedPrecondition, &[]),
        (
            limit(LimitKind::SeatsPerHold),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "seats_per_hold_max")],
        ),
        (limit(LimitKind::SeatsPerBuyer), Reason::LimitReached, ResourceExhausted, &[("max", "8")]),
        (
            limit(LimitKind::WaitlistEntriesPerBuyer),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "waitlist_entries_per_buyer_max")],
        ),
        (
            limit(LimitKind::WaitersPerSeat),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "waiters_per_seat_max")],
        ),
        (
            limit(LimitKind::HoldExtensions),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "hold_extensions_max")],
        ),
        (
            limit(LimitKind::HoldTotal),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "hold_total_max")],
        ),
        (
            for_now(LimitOverTimeKind::CommandsPerMinute),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "commands_per_minute_max"), ("max", "8")],
        ),
        (
            for_now(LimitOverTimeKind::UnpaidHoldsPerDay),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "unpaid_holds_per_day_max")],
        ),
        (
            for_now(LimitOverTimeKind::UnpaidSeatTimePerDay),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "unpaid_seat_time_per_day_max")],
        ),
        (
            Rejection::SeatGivenBack { seats: seats(), wait: Millis(5_000) },
            Reason::SeatGivenBack,
            FailedPrecondition,
            &[("seats", "3,11")],
        ),
        (Rejection::HoldNotFound, Reason::HoldNotFound, NotFound, &[]),
        (Rejection::HoldExpired, Reason::HoldExpired, FailedPrecondition, &[]),
        (Rejection::NotHolder, Reason::NotHolder, PermissionDenied, &[]),
        (
            Rejection::PaymentInProgress(OrderId(5)),
            Reason::PaymentInProgress,
            FailedPrecondition,
            &[("order", "performances/p/orders/5")],
        ),
        (
            Rejection::AmountMismatch { expected_minor: 120, discount_minor: 30, currency: "KRW".into() },
            Reason::AmountMismatch,
            FailedPrecondition,
            &[("expected_minor", "120"), ("discount_minor", "30"), ("currency_code", "KRW")],
        ),
        (
            Rejection::TicketTypeRestricted { seat: SeatIndex(7), ticket_type: "guest".into() },
            Reason::TicketTypeRestricted,
            FailedPrecondition,
            &[("seats", "7"), ("ticket_type", "guest")],
        ),
        (
            Rejection::TicketTypeUnknown { seat: SeatIndex(7), ticket_type: "child".into() },
            Reason::TicketTypeUnknown,
            InvalidArgument,
            &[("seats", "7"), ("ticket_type", "child")],
        ),
        (
            Rejection::InvalidDiscount { discount_minor: -1, price_minor: 120 },
            Reason::InvalidDiscount,
            FailedPrecondition,
            &[("discount_minor", "-1"), ("price_minor", "120")],
        ),
        (
            Rejection::RefundDeadlinePassed { closed_at: Timestamp(1_700_000_000_123) },
            Reason::RefundDeadlinePassed,
            FailedPrecondition,
            &[("close_time", "2023-11-14T22:13:20.123Z")],
        ),
        (
            Rejection::InvalidFee { fee_minor: 500, paid_minor: 120 },
            Reason::InvalidFee,
            FailedPrecondition,
            &[("fee_minor", "500"), ("paid_minor", "120")],
        ),
        (Rejection::RefundNotAllowed, Reason::RefundNotAllowed, FailedPrecondition, &[]),
        (Rejection::RefundAccountRequired, Reason::RefundAccountRequired, FailedPrecondition, &[]),
        (Rejection::PerformanceCancelled, Reason::PerformanceCancelled, FailedPrecondition, &[]),
        (Rejection::PerformanceDeleted, Reason::PerformanceNotFound, NotFound, &[]),
        (Rejection::PerformanceInUse, Reason::PerformanceInUse, FailedPrecondition, &[]),
        (Rejection::VirtualAccountNotAllowed, Reason::Internal, Internal, &[]),
        (
            Rejection::DepositAwaited { deadline: Timestamp(1) },
            Reason::OrderState,
            FailedPrecondition,
            &[("state", "PAYING")],
        ),
        (
            limit(LimitKind::PaymentAttempts),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "payment_attempts_max")],
        ),
        (
            limit(LimitKind::OrdersPerBuyer),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "payment_attempts_max")],
        ),
        (
            limit(LimitKind::RefundAttempts),
            Reason::LimitReached,
            ResourceExhausted,
            &[("limit", "payment_attempts_max")],
        ),
        (Rejection::AmountOverflow, Reason::AmountOverflow, FailedPrecondition, &[]),
        (Rejection::OrderNotFound, Reason::OrderNotFound, NotFound, &[]),
        (
            Rejection::OrderState(OrderStateName::Refunding),
            Reason::OrderState,
            FailedPrecondition,
            &[("state", "REFUNDING")],
        ),
        (Rejection::SeatNotInOrder(seats()), Reason::InvalidSeats, InvalidArgument, &[("seats", "3,11")]),
        (Rejection::AlreadyWaiting, Reason::AlreadyWaiting, AlreadyExists, &[]),
        (Rejection::NotWaiting, Reason::NotWaiting, NotFound, &[]),
        (Rejection::SeatFree, Reason::SeatFree, FailedPrecondition, &[]),
        (Rejection::AlreadyHolder, Reason::AlreadyHolder, FailedPrecondition, &[]),
        (Rejection::SeatNotFree(seats()), Reason::SeatNotFree, FailedPrecondition, &[("seats", "3,11")]),
        (
            Rejection::SeatNotBlocked(seats()),
            Reason::SeatNotBlocked,
            FailedPrecondition,
            &[("seats", "3,11")],
        ),
        (Rejection::RequestIdReused, Reason::RequestIdReused, InvalidArgument, &[]),
        (Rejection::NotDue, Reason::Internal, Internal, &[]),
        (Rejection::RefundNotFound, Reason::InvalidField, InvalidArgument, &[("field", "refund")]),
    ]
}

/// Checks one row on both paths.
fn check(rejection: Rejection, reason: Reason, code: Code, metadata: &[(&str, &str)]) {
    let problem = Problem::from_rejection(rejection, "performances/p");
    let status = Status::from(problem.clone());
    let session = SessionError::from(problem);
    let details = status.get_error_details();
    let info = details.error_info().expect("every error has one");

    assert_eq!((info.reason.as_str(), info.domain.as_str()), (reason.as_str_name(), ERROR_DOMAIN));
    assert_eq!(status.code(), code, "{reason:?}");
    assert!(!status.message().is_empty());
    for &(name, value) in metadata {
        assert_eq!(info.metadata.get(name).map(String::as_str), Some(value), "{reason:?}: {name}");
    }
    assert_eq!(details.quota_failure().is_some(), code == Code::ResourceExhausted, "{reason:?}");
    assert_eq!(details.bad_request().is_some(), code == Code::InvalidArgument, "{reason:?}");

    assert_eq!((session.code, session.reason.as_str()), (code as i32, reason.as_str_name()));
    assert_eq!(session.message, status.message());
    let mut told = session.metadata;
    if !session.seats.is_empty() {
        let seats: Vec<_> = session.seats.iter().map(u32::to_string).collect();
        told.insert("seats".to_owned(), seats.join(","));
    }
    assert_eq!(told, info.metadata, "{reason:?}: a session tells the same facts");
}

#[test]
fn every_rejection_has_its_reason_on_both_paths() {
    for (rejection, reason, code, metadata) in table() {
        check(rejection, reason, code, metadata);
    }
}

#[test]
fn a_lost_seat_allocates_nothing_before_it_is_rendered() {
    let problem = Problem::from_rejection(Rejection::SeatTaken(seats()), "performances/p");
    assert_eq!(problem.reason, Reason::SeatTaken);
    assert!(!problem.seats.spilled());
    assert_eq!(problem.metadata.capacity(), 0);
    assert!(matches!(problem.message, std::borrow::Cow::Borrowed(_)));
}
