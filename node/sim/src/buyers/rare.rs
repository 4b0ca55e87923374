//! Counts the rare situations that show in a buyer's answers.

use earlybird_proto::Reason;
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::scan::Verdict;

use crate::situations::Situation;
use crate::told::{Attempt, Call, Outcome, Reply, Request};
use crate::world::World;

/// `call` has only the attempts before `attempt`.
pub(super) fn count_situations(world: &World, call: &Call, attempt: &Attempt) {
    let had_reply = call.attempts.iter().any(|earlier| matches!(earlier.outcome, Outcome::Replied(_)));
    let was_unknown = call.attempts.iter().any(|earlier| matches!(earlier.outcome, Outcome::Unknown(_)));
    let situation = match (&call.request, &attempt.outcome) {
        (_, Outcome::Replied(_)) if had_reply => Situation::RepeatAnswered,
        (Request::PayHold(_), Outcome::Replied(Reply::Order(order))) if was_unknown => {
            // The order's time is only close to the store's, which is enough for a count.
            let sent_ms = world.store_unix_ms().cast_unsigned() - (attempt.ended.ms - attempt.sent.ms);
            if order.create_time.is_none_or(|created| unix_ms(&created) + 50 >= sent_ms) {
                return;
            }
            Situation::RetryGetsFirstAnswer
        }
        (Request::TakeTurn(_), Outcome::Replied(Reply::Entrant(entrant)))
            if entrant.number != 0 && entrant.number != entrant.arrival =>
        {
            Situation::NumberDrawn
        }
        (Request::RefundOrder(_), Outcome::Replied(_)) => Situation::RefundAccepted,
        (Request::ExchangeSeats(_), Outcome::Replied(_)) => Situation::SeatExchanged,
        (_, Outcome::Replied(Reply::Scan(scan))) => match scan.verdict() {
            Verdict::AlreadyInside => Situation::SecondScanRefused,
            Verdict::Void => Situation::VoidTicketRefused,
            _ => return,
        },
        (_, Outcome::Refused(failure)) if failure.reason == Reason::NotAdmitted => Situation::NotAdmitted,
        (Request::PayHold(_), Outcome::Refused(failure))
            if matches!(failure.reason, Reason::HoldExpired | Reason::HoldNotFound) =>
        {
            Situation::PaymentTooLate
        }
        (_, Outcome::Unknown(failure)) if attempt.in_session && failure.reason == Reason::Unspecified => {
            Situation::SessionUnanswered
        }
        _ => return,
    };
    world.count(situation);
}
