//! Finds the grade with which a buyer acts: that of an access code, else the one that a shop backend sent, else the
//! member's. A grade that a buyer sent does not count.
//!
//! A member's grade is looked up only where it matters, so a general sale never waits for a look-up.

use std::sync::Arc;

use earlybird_core::access_codes::describe_use;
use earlybird_core::members::GradesBusy;
use earlybird_core::sale::reply::Unavailable;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{Action, BuyerId, Grade, RequestId, is_remembered_by_order};

use super::Api;
use super::auth::Caller;
use super::errors::Problem;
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
    code_key: Option<Box<str>>,
    /// Whether it has an access code, and repeats a request that an order remembers.
    is_late_retry: bool,
}

impl GradeQuery {
    /// None for a request without a buyer.
    pub(super) fn new(checked: &CheckedRequest, shard: &Arc<Shard>) -> Option<Self> {
        Some(Self {
            shard: Arc::clone(shard),
            buyer: checked.buyer()?.clone(),
            request: checked.request_id(),
            code_key: checked.access_code().map(Into::into),
            is_late_retry: checked.access_code().is_some()
                && shard.read_state(|state| is_remembered_by_order(state, checked.stamp(), &checked.action)),
        })
    }
}

/// Whether the engine may read the grade of this action. It is asked only for actions that
/// [`CheckedRequest::buyer_without_grade`] lists.
fn grade_matters(action: &Action, shard: &Shard) -> bool {
    match action {
        Action::Hold { .. }
        | Action::HoldBestAvailable { .. }
        | Action::JoinWaitlist { .. }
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
    /// fields of the request. The code is checked, but not redeemed. Authorise the caller for the buyer first.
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
    ) -> Result<Option<Grade>, Problem> {
        let named = validate::grade(grade)?.filter(|_| caller.may_name_grade());
        match (validate::access_code("access_code", access_code)?, named) {
            (Some(key), _) => {
                let id = performance.strip_prefix("performances/").unwrap_or(performance);
                let wanted = describe_use(&id.into(), &buyer.0, &key, false);
                Ok(Some(self.node.access_codes.use_code(wanted).await?))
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

    /// Looks up the grade of a mutation in the store, and redeems its access code.
    ///
    /// # Errors
    /// As for [`Self::resolve_grade`]. The performance was not changed.
    pub(super) async fn look_up_grade(&self, query: GradeQuery) -> Result<Option<Grade>, Problem> {
        let GradeQuery { shard, buyer, request, code_key, is_late_retry } = query;
        // A retry gets its first answer, whatever became of its code (I8).
        if is_late_retry || shard.read_state(|state| state.has_answered(request)) {
            return Ok(None);
        }
        let Some(key) = code_key else { return self.look_up_member_grade(&buyer.0).await };
        let wanted = describe_use(&shard.performance().id, &buyer.0, &key, true);
        match self.node.access_codes.use_code(wanted).await {
            Ok(grade) => Ok(Some(grade)),
            // The first attempt was still undecided when this look-up began.
            Err(_) if shard.preview_holds([request].into_iter()).is_retry(request) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    /// None for a buyer who is not a member.
    async fn look_up_member_grade(&self, buyer: &str) -> Result<Option<Grade>, Problem> {
        self.node.members.look_up_grade(buyer).await.map_err(|busy| match busy {
            GradesBusy::Overloaded => Problem::overloaded("too many grades are being looked up"),
            GradesBusy::Unavailable => Unavailable::Store.into(),
        })
    }
}
