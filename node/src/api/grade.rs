//! Finds the grade with which a buyer acts: that of an access code, else the one that a shop backend sent, else the
//! member's. A grade that a buyer sent does not count.
//!
//! A member's grade is looked up only where it matters, so a general sale never waits for a look-up.

use std::sync::Arc;

use earlybird_core::access_codes::describe_use;
use earlybird_core::members::GradesBusy;
use earlybird_core::sale::reply::Unavailable;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{
    Action, BuyerId, Command, Grade, Rejection, RequestId, decide, is_remembered_by_order,
};
use earlybird_persistence::AccessCodeUse;

use super::Api;
use super::auth::Caller;
use super::code_reservation::{CountedSeats, PendingReservation};
use super::errors::{Problem, Reason};
use super::request::CheckedRequest;
use super::wire::validate;

pub(super) enum GradeLookup {
    /// The sale asks for no grade, or the request has it by now.
    NotNeeded,
    Needed,
}

/// The look-up of the grade of a mutation.
pub(super) struct GradeQuery {
    shard: Arc<Shard>,
    buyer: BuyerId,
    request: RequestId,
    /// The comparison key of the request's access code.
    code: Option<(Box<str>, CodePurpose)>,
    /// Whether it has an access code, and repeats a request that an order remembers.
    is_late_retry: bool,
    /// The request's command, if it joins a waitlist with an access code.
    join: Option<Box<Result<Command, Rejection>>>,
}

/// The purpose of a request's access code. It matters only for a code that counts its tickets.
#[derive(Clone, Copy)]
enum CodePurpose {
    /// The request does not need the grade, so its seats do not count.
    Nothing,
    Seats(CountedSeats),
    /// The number of seats stays as it is.
    Exchange,
    /// An offer is made without a request, so it could not reserve its ticket.
    Waitlist,
}

impl CodePurpose {
    fn of_action(action: &Action, shard: &Shard) -> Self {
        match action {
            Action::ExchangeSeats(_) => Self::Exchange,
            _ if !grade_matters(action, shard) => Self::Nothing,
            Action::JoinWaitlist { .. } | Action::JoinGroup { .. } => Self::Waitlist,
            _ => CountedSeats::of_action(action, shard).map_or(Self::Nothing, Self::Seats),
        }
    }
}

/// The result of a [`GradeQuery`].
#[derive(Default)]
pub(super) struct FoundGrade {
    grade: Option<Grade>,
    reservation: Option<Box<PendingReservation>>,
}

impl FoundGrade {
    /// Gives the request its grade. Pass the result to [`Api::settle_reservation`] when the request has its reply.
    pub(super) fn complete_request(self, checked: &mut CheckedRequest) -> Option<Box<PendingReservation>> {
        checked.set_grade(self.grade);
        self.reservation.inspect(|reservation| checked.set_code_reservation(reservation.id))
    }
}

impl GradeQuery {
    /// None for a request without a buyer.
    pub(super) fn new(checked: &CheckedRequest, shard: &Arc<Shard>) -> Option<Self> {
        let is_join = matches!(checked.action, Action::JoinWaitlist { .. } | Action::JoinGroup { .. });
        Some(Self {
            join: (is_join && checked.access_code().is_some())
                .then(|| Box::new(checked.copy_command(&shard.performance().layout))),
            shard: Arc::clone(shard),
            buyer: checked.buyer()?.clone(),
            request: checked.request_id(),
            code: checked
                .access_code()
                .map(|key| (key.into(), CodePurpose::of_action(&checked.action, shard))),
            is_late_retry: checked.access_code().is_some()
                && shard.read_state(|state| is_remembered_by_order(state, checked.stamp(), &checked.action)),
        })
    }
}

/// Why the engine would refuse a join with this grade now, so that such a request does not bind its code. None also if
/// only the actor may give the answer.
fn foresee_refusal(
    shard: &Shard,
    join: Result<Command, Rejection>,
    known: Option<Grade>,
    request: RequestId,
) -> Option<Rejection> {
    let decided = join.and_then(|mut command| {
        if let Action::JoinWaitlist { grade, .. } | Action::JoinGroup { grade, .. } = &mut command.action {
            *grade = known;
        }
        command.clock_lead = shard.clock_lead();
        let now = shard.now();
        shard.read_state(|state| decide(state, now, &command).map(drop))
    });
    let is_retry = || shard.preview_holds([request].into_iter()).is_retry(request);
    decided.err().filter(|rejection| !rejection.must_be_durable() && !is_retry())
}

/// Whether the engine may read the grade of this action. It is asked only for actions that
/// [`CheckedRequest::buyer_without_grade`] lists.
fn grade_matters(action: &Action, shard: &Shard) -> bool {
    match action {
        Action::Hold { .. }
        | Action::HoldBestAvailable { .. }
        | Action::JoinWaitlist { .. }
        | Action::JoinGroup { .. }
        | Action::ExchangeSeats(_) => shard.asks_for_grade(),
        Action::BeginPayment { hold, tickets, .. } | Action::BeginOutsidePayment { hold, tickets, .. } => {
            !tickets.tickets.is_empty() && {
                let terms = shard.terms();
                let settings = terms.settings_of(*hold);
                tickets.tickets.iter().any(|ticket| settings.ticket_asks_for_grade(&ticket.ticket_type))
            }
        }
        _ => true,
    }
}

impl Api {
    /// The grade of a buyer in a call that changes nothing, such as `QuotePrice`. `grade` and `access_code` are the
    /// fields of the request. The code is checked, also for room for `seats`, but not redeemed. Authorise the caller for
    /// the buyer first.
    ///
    /// # Errors
    /// `INVALID_FIELD`, `ACCESS_CODE_INVALID`, `ACCESS_CODE_USED`, `LIMIT_REACHED`, `OVERLOADED` or `STORE_UNAVAILABLE`.
    pub(super) async fn resolve_grade(
        &self,
        caller: &Caller,
        performance: &str,
        buyer: &BuyerId,
        grade: String,
        access_code: &str,
        seats: Option<CountedSeats>,
    ) -> Result<Option<Grade>, Problem> {
        let named = validate::grade(grade)?.filter(|_| caller.may_name_grade());
        match (validate::access_code("access_code", access_code)?, named) {
            (Some(key), _) => {
                let id = performance.strip_prefix("performances/").unwrap_or(performance);
                let wanted = describe_use(&id.into(), &buyer.0, &key, false);
                let Some(seats) = seats else {
                    return Ok(Some(self.node.access_codes.use_code(wanted).await?));
                };
                let reservation = Some(self.describe_reservation(RequestId([0; 16]), seats));
                let terms =
                    self.node.access_codes.use_stored_code(AccessCodeUse { reservation, ..wanted }).await?;
                Ok(Some(Grade(terms.grade.clone())))
            }
            (None, Some(named)) => Ok(Some(named)),
            (None, None) => self.look_up_member_grade(&buyer.0).await,
        }
    }

    /// Sets the grade of a mutation that needs one, if it is in memory.
    pub(super) fn fill_grade(&self, checked: &mut CheckedRequest, shard: &Shard) -> GradeLookup {
        if checked.access_code().is_some() {
            return self.fill_grade_of_code(checked, shard);
        }
        let Some(buyer) = checked.buyer_without_grade() else { return GradeLookup::NotNeeded };
        if !grade_matters(&checked.action, shard) {
            return GradeLookup::NotNeeded;
        }
        match self.node.members.known_grade(&buyer.0) {
            Some(grade) => {
                checked.set_grade(grade);
                GradeLookup::NotNeeded
            }
            None => GradeLookup::Needed,
        }
    }

    #[cold]
    fn fill_grade_of_code(&self, checked: &mut CheckedRequest, shard: &Shard) -> GradeLookup {
        // A code that was revoked after the hold must not stop a payment that needs no grade.
        let is_payment =
            matches!(checked.action, Action::BeginPayment { .. } | Action::BeginOutsidePayment { .. });
        if is_payment && !grade_matters(&checked.action, shard) {
            return GradeLookup::NotNeeded;
        }
        let (Some(buyer), Some(key)) = (checked.buyer(), checked.access_code()) else {
            return GradeLookup::NotNeeded;
        };
        let wanted = describe_use(&shard.performance().id, &buyer.0, key, true);
        let Some(grade) = self.node.access_codes.cached_grade(&wanted) else { return GradeLookup::Needed };
        checked.set_grade(Some(grade));
        GradeLookup::NotNeeded
    }

    /// Looks up the grade of a mutation in the store, redeems its access code, and reserves the code's tickets.
    ///
    /// # Errors
    /// As for [`Self::resolve_grade`]. The performance was not changed.
    pub(super) async fn look_up_grade(&self, query: GradeQuery) -> Result<FoundGrade, Problem> {
        let GradeQuery { shard, buyer, request, code, is_late_retry, join } = query;
        // A retry gets its first answer, whatever became of its code (I8).
        if is_late_retry || shard.read_state(|state| state.has_answered(request)) {
            return Ok(FoundGrade::default());
        }
        let Some((key, purpose)) = code else {
            return Ok(FoundGrade { grade: self.look_up_member_grade(&buyer.0).await?, reservation: None });
        };
        let reservation = match purpose {
            CodePurpose::Seats(seats) => Some(self.describe_reservation(request, seats)),
            _ => None,
        };
        let wanted =
            AccessCodeUse { reservation, ..describe_use(&shard.performance().id, &buyer.0, &key, true) };
        let terms = match self.node.access_codes.use_stored_code(wanted).await {
            Ok(terms) => terms,
            // The first attempt was still undecided when this look-up began.
            Err(_) if shard.preview_holds([request].into_iter()).is_retry(request) => {
                return Ok(FoundGrade::default());
            }
            Err(error) => return Err(error.into()),
        };
        let grade = Some(Grade(terms.grade.clone()));
        if !terms.count_tickets() {
            return Ok(FoundGrade { grade, reservation: None });
        }
        match purpose {
            // Without the grade, the request cannot get uncounted seats if a presale opens before it is decided.
            CodePurpose::Nothing => Ok(FoundGrade::default()),
            CodePurpose::Waitlist if terms.tickets_max == 0 => {
                if let Some(rejection) =
                    join.and_then(|join| foresee_refusal(&shard, *join, grade.clone(), request))
                {
                    return Err(Problem::from_rejection(rejection, &shard.performance().name));
                }
                let wanted = describe_use(&shard.performance().id, &buyer.0, &key, true);
                self.node
                    .access_codes
                    .use_stored_code(AccessCodeUse { is_for_queue: true, ..wanted })
                    .await?;
                Ok(FoundGrade { grade, reservation: None })
            }
            CodePurpose::Waitlist => Err(Problem::new(
                Reason::AccessCodeInvalid,
                "an access code with tickets_max does not open the waitlists of a presale",
            )),
            CodePurpose::Seats(_) | CodePurpose::Exchange => {
                let reservation =
                    reservation.map(|made| Box::new(PendingReservation { id: made.id, shard, buyer }));
                Ok(FoundGrade { grade, reservation })
            }
        }
    }

    /// None for a buyer who is not a member.
    pub(super) async fn look_up_member_grade(&self, buyer: &str) -> Result<Option<Grade>, Problem> {
        self.node.members.look_up_grade(buyer).await.map_err(|busy| match busy {
            GradesBusy::Overloaded => Problem::overloaded("too many grades are being looked up"),
            GradesBusy::Unavailable => Unavailable::Store.into(),
        })
    }
}
