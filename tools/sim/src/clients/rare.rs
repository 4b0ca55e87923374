//! Counts the methods that have succeeded, and the recovery paths and rare situations that show in a client's answers.

use earlybird_proto::v1::scan::Verdict;
use earlybird_proto::{Reason, v1};

use crate::methods::Request;
use crate::recovery_paths::find_paths_in_answer;
use crate::situations::Situation;
use crate::told::{Attempt, Call, Outcome};
use crate::world::World;

/// `call` has only the attempts before `attempt`.
pub(super) fn count_situations(world: &World, call: &Call, attempt: &Attempt) {
    if attempt.is_replied() {
        world.count_answered(call.request.method());
    }
    if let Outcome::Unknown(failure) = &attempt.outcome {
        find_paths_in_answer(failure.reason).for_each(|path| world.count_at(path, attempt.ended.ms));
    }
    let was_unknown = call.attempts.iter().any(|earlier| matches!(earlier.outcome, Outcome::Unknown(_)));
    let has_verdict = |verdict| {
        attempt
            .reply::<v1::CheckInResponse>()
            .is_some_and(|told| told.scans.iter().any(|scan| scan.verdict() == verdict))
    };
    let situation = match (&*call.request, &attempt.outcome) {
        (_, Outcome::Replied(_)) if call.first_reply().is_some() => Situation::RepeatAnswered,
        (Request::PayHold(_), Outcome::Replied(_)) if was_unknown => Situation::RetryGetsFirstAnswer,
        (Request::TakeTurn(_), _)
            if attempt
                .reply::<v1::Entrant>()
                .is_some_and(|told| told.number != 0 && told.number != told.arrival) =>
        {
            Situation::NumberDrawn
        }
        (Request::RefundOrder(_), Outcome::Replied(_)) => Situation::RefundAccepted,
        (Request::ExchangeSeats(_), Outcome::Replied(_)) => Situation::SeatExchanged,
        (Request::CheckIn(_), _) if has_verdict(Verdict::AlreadyInside) => Situation::SecondScanRefused,
        (Request::CheckIn(_), _) if has_verdict(Verdict::Void) => Situation::VoidTicketRefused,
        (_, Outcome::Refused(failure)) if failure.reason == Reason::NotAdmitted => Situation::NotAdmitted,
        (_, Outcome::Refused(failure)) if failure.metadata.contains_key("tickets_left") => {
            Situation::CodeOutOfTickets
        }
        (Request::PayHold(_), Outcome::Refused(failure))
            if matches!(failure.reason, Reason::HoldExpired | Reason::HoldNotFound) =>
        {
            Situation::PaymentTooLate
        }
        (_, Outcome::Unknown(failure))
            if attempt.position.is_some() && failure.reason == Reason::Unspecified =>
        {
            Situation::SessionUnanswered
        }
        _ => return,
    };
    world.count(situation);
}
