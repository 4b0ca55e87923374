//! Checks the fields of a request, for a unary call and for a command of a session alike.
//!
//! ```text
//!  v1::…Request ──check_fields──► CheckedRequest ──into_command──► engine::Command
//!                                  knows its performance and buyer   knows the indexes of the performance's layout
//! ```

mod begin_payment;
mod cancel_deposit;

use earlybird_engine::{
    Action, BuyerId, CategoryIndex, Command, Grade, Layout, RefundBy, Rejection, RequestId, RequestStamp,
};
use earlybird_engine::{SeatIndex, ZoneIndex};
use earlybird_persistence::{CouponId, RefundAccount};
use earlybird_proto::v1;
use tonic::Status;

use super::auth::Caller;
use super::errors::Problem;
use super::metrics::CommandKind;
use super::wire::fingerprint::{FingerprintRequest, Fingerprinter};
use super::wire::names;
use super::wire::validate::{self, SEATS_BLOCKED_MAX, SEATS_NAMED_MAX};

/// A request whose fields are valid. Whether the seats and categories exist, its performance will know.
#[derive(Debug)]
pub(crate) struct CheckedRequest {
    /// The resource name from the request: that of the performance, or of a hold or an order in it.
    name: String,
    /// Where the `{performance}` ends in `name`, which saves a copy of it.
    id_end: usize,
    stamp: RequestStamp,
    /// The caller, as the journal names one; known once it is authorised.
    by: Box<str>,
    action: Action,
    /// The category and zone of `HoldBestAvailable`, which become indexes once the layout is known.
    filter: Option<Box<Filter>>,
    coupon: Option<CouponId>,
    refund_account: Option<Box<RefundAccount>>,
}

/// The names of a category and a zone; an empty one allows any.
#[derive(Debug)]
struct Filter {
    category: String,
    zone: String,
}

impl CheckedRequest {
    /// Its id, without `performances/`.
    #[must_use]
    pub(crate) fn performance(&self) -> &str {
        &self.name["performances/".len()..self.id_end]
    }

    #[must_use]
    pub(crate) fn request_id(&self) -> RequestId {
        self.stamp.id
    }

    #[must_use]
    pub(crate) fn kind(&self) -> CommandKind {
        CommandKind::of_action(&self.action)
    }

    /// The buyer on whose behalf the request is made; none for an operator's.
    #[must_use]
    pub(crate) fn buyer(&self) -> Option<&BuyerId> {
        buyer_of(&self.action)
    }

    #[must_use]
    pub(crate) fn is_payment(&self) -> bool {
        matches!(self.action, Action::BeginPayment { .. })
    }

    /// Checks that the caller may make this request: buyers act for themselves, frontends for any buyer, and requests
    /// without a buyer need an administrator; all of them in performances that they may see. A member grade that the caller may not name is
    /// removed, so that it is looked up.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub(crate) fn authorise_caller(&mut self, caller: &Caller) -> Result<(), Status> {
        if !caller.may_name_grade() {
            self.set_grade(None);
        }
        self.by = caller.name_in_journal(self.buyer().map(|buyer| &*buyer.0)).into();
        match self.buyer() {
            Some(buyer) => caller.may_act_in(self.performance(), &buyer.0),
            None => {
                caller.may_see(self.performance())?;
                caller.require_admin()
            }
        }
    }

    /// The buyer whose member grade may matter and is not known yet.
    #[must_use]
    pub(crate) fn buyer_without_grade(&self) -> Option<&BuyerId> {
        match &self.action {
            Action::Hold { buyer, grade: None, .. }
            | Action::HoldBestAvailable { buyer, grade: None, .. }
            | Action::JoinWaitlist { buyer, grade: None, .. } => Some(buyer),
            _ => None,
        }
    }

    /// Sets the member grade of the buyer. The fingerprint stays that of the request as it was sent, so a retry is
    /// recognised even if the grade has changed.
    pub(crate) fn set_grade(&mut self, known: Option<Grade>) {
        if let Action::Hold { grade, .. }
        | Action::HoldBestAvailable { grade, .. }
        | Action::JoinWaitlist { grade, .. } = &mut self.action
        {
            *grade = known;
        }
    }

    #[must_use]
    pub(crate) fn coupon(&self) -> Option<CouponId> {
        self.coupon
    }

    #[must_use]
    pub(crate) fn refund_account(&self) -> Option<&RefundAccount> {
        self.refund_account.as_deref()
    }

    /// Makes the engine's command, with the category and zone looked up in the layout of the performance.
    ///
    /// # Errors
    /// [`Rejection::UnknownFilter`] when the layout has no such category or zone.
    #[inline]
    pub(crate) fn into_command(mut self, layout: &Layout) -> Result<Command, Rejection> {
        if let (Some(filter), Action::HoldBestAvailable { category, zone, .. }) =
            (&self.filter, &mut self.action)
        {
            *category = find_name(&layout.categories, &filter.category, "category")?.map(CategoryIndex);
            *zone = find_name(&layout.zones, &filter.zone, "zone")?.map(ZoneIndex);
        }
        Ok(Command { request: Some(self.stamp), by: self.by, ..self.action.into() })
    }

    fn new(name: String, id_len: usize, stamp: RequestStamp, action: Action) -> Self {
        let id_end = "performances/".len() + id_len;
        Self {
            name,
            id_end,
            stamp,
            by: Box::default(),
            action,
            filter: None,
            coupon: None,
            refund_account: None,
        }
    }
}

/// The buyer who asks for an action; none for an operator's or the node's own.
#[must_use]
pub(crate) fn buyer_of(action: &Action) -> Option<&BuyerId> {
    match action {
        Action::Hold { buyer, .. }
        | Action::HoldBestAvailable { buyer, .. }
        | Action::ExtendHold { buyer, .. }
        | Action::ReleaseHold { buyer, .. }
        | Action::BeginPayment { buyer, .. }
        | Action::BeginOutsidePayment { buyer, .. }
        | Action::JoinWaitlist { buyer, .. }
        | Action::LeaveWaitlist { buyer, .. } => Some(buyer),
        Action::BeginRefund { by: RefundBy::Buyer(buyer), .. } => Some(buyer),
        Action::CancelDeposit { buyer, .. } => buyer.as_ref(),
        _ => None,
    }
}

/// The buyer, moved out of an action that is not needed any more.
#[must_use]
pub(crate) fn take_buyer(action: Action) -> Option<BuyerId> {
    match action {
        Action::Hold { buyer, .. }
        | Action::HoldBestAvailable { buyer, .. }
        | Action::ExtendHold { buyer, .. }
        | Action::ReleaseHold { buyer, .. }
        | Action::BeginPayment { buyer, .. }
        | Action::BeginOutsidePayment { buyer, .. }
        | Action::JoinWaitlist { buyer, .. }
        | Action::LeaveWaitlist { buyer, .. } => Some(buyer),
        Action::BeginRefund { by: RefundBy::Buyer(buyer), .. } => Some(buyer),
        Action::CancelDeposit { buyer, .. } => buyer,
        _ => None,
    }
}

fn find_name(names: &[Box<str>], wanted: &str, what: &'static str) -> Result<Option<u16>, Rejection> {
    if wanted.is_empty() {
        return Ok(None);
    }
    let found = earlybird_text::names::find_name(names, wanted);
    found.and_then(|index| u16::try_from(index).ok()).map(Some).ok_or(Rejection::UnknownFilter { what })
}

/// A request about one performance that becomes a [`CheckedRequest`].
pub(crate) trait CheckFields: FingerprintRequest + Sized {
    /// Checks every field, and writes the fingerprint of the request with `by`.
    ///
    /// # Errors
    /// `INVALID_ARGUMENT` with the first field that is wrong.
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem>;
}

fn request_stamp(
    request: &impl FingerprintRequest,
    request_id: &str,
    by: &mut Fingerprinter,
) -> Result<RequestStamp, Problem> {
    Ok(RequestStamp { id: validate::request_id(request_id)?, fingerprint: request.fingerprint(by) })
}

impl CheckFields for v1::HoldSeatsRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let seats = validate::seats(&self.seats, SEATS_NAMED_MAX)?;
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (buyer, grade) = (validate::buyer(self.buyer_id)?, validate::grade(self.grade)?);
        Ok(CheckedRequest::new(self.performance, id_len, stamp, Action::Hold { buyer, grade, seats }))
    }
}

impl CheckFields for v1::HoldBestAvailableRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (buyer, grade) = (validate::buyer(self.buyer_id)?, validate::grade(self.grade)?);
        let count = self.count;
        let action = Action::HoldBestAvailable { buyer, grade, count, category: None, zone: None };
        let mut checked = CheckedRequest::new(self.performance, id_len, stamp, action);
        if !self.category.is_empty() || !self.zone.is_empty() {
            checked.filter = Some(Box::new(Filter { category: self.category, zone: self.zone }));
        }
        Ok(checked)
    }
}

impl CheckFields for v1::ExtendHoldRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let (id, hold) = names::hold("name", &self.name)?;
        let (id_len, buyer) = (id.len(), validate::buyer(self.buyer_id)?);
        Ok(CheckedRequest::new(self.name, id_len, stamp, Action::ExtendHold { buyer, hold }))
    }
}

impl CheckFields for v1::ReleaseHoldRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let (id, hold) = names::hold("name", &self.name)?;
        let (id_len, buyer) = (id.len(), validate::buyer(self.buyer_id)?);
        Ok(CheckedRequest::new(self.name, id_len, stamp, Action::ReleaseHold { buyer, hold }))
    }
}

impl CheckFields for v1::JoinWaitlistRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (buyer, grade) = (validate::buyer(self.buyer_id)?, validate::grade(self.grade)?);
        let action = Action::JoinWaitlist { buyer, grade, seat: SeatIndex(self.seat) };
        Ok(CheckedRequest::new(self.performance, id_len, stamp, action))
    }
}

impl CheckFields for v1::LeaveWaitlistRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let buyer = validate::buyer(self.buyer_id)?;
        let action = Action::LeaveWaitlist { buyer, seat: SeatIndex(self.seat) };
        Ok(CheckedRequest::new(self.performance, id_len, stamp, action))
    }
}

impl CheckFields for v1::PayHoldRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let (id, hold) = names::hold("hold", &self.hold)?;
        let (id_len, buyer) = (id.len(), validate::buyer(self.buyer_id)?);
        let amount_minor = validate::amount_minor(self.amount_minor)?;
        let payment_key = validate::payment_key(self.payment_key)?;
        let coupon = match self.coupon.as_str() {
            "" => None,
            name => Some(names::coupon("coupon", name)?),
        };
        let tickets = validate::tickets(self.tickets)?;
        // `pay_with_coupon` puts the coupon in, once it is reserved and its discount known.
        let action = Action::BeginPayment { buyer, hold, tickets, amount_minor, payment_key, coupon: None };
        Ok(CheckedRequest { coupon, ..CheckedRequest::new(self.hold, id_len, stamp, action) })
    }
}

impl CheckFields for v1::RefundOrderRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let seats = validate::seats(&self.seats, SEATS_NAMED_MAX)?;
        validate::reason(&self.reason)?;
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let (id, order) = names::order("name", &self.name)?;
        let id_len = id.len();
        let by = validate::refund_by(self.buyer_id, self.fee_minor)?;
        let by = validate::refund_way(by, self.paid_outside, self.paid_by_provider)?;
        let note = self.reason.into();
        let refund_account = self.refund_account.map(validate::refund_account).transpose()?.map(Box::new);
        let to_account = refund_account.is_some();
        let action = Action::BeginRefund { by, order, seats, note, to_account };
        Ok(CheckedRequest { refund_account, ..CheckedRequest::new(self.name, id_len, stamp, action) })
    }
}

impl CheckFields for v1::BlockSeatsRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let seats = validate::seats(&self.seats, SEATS_BLOCKED_MAX)?;
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        Ok(CheckedRequest::new(self.performance, id_len, stamp, Action::Block { seats }))
    }
}

impl CheckFields for v1::UnblockSeatsRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let seats = validate::seats(&self.seats, SEATS_BLOCKED_MAX)?;
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        Ok(CheckedRequest::new(self.performance, id_len, stamp, Action::Unblock { seats }))
    }
}

impl CheckFields for v1::DeletePerformanceRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("name", &self.name)?.len();
        Ok(CheckedRequest::new(self.name, id_len, stamp, Action::DeletePerformance))
    }
}

impl CheckFields for v1::PauseSaleRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        validate::reason(&self.reason)?;
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let action = Action::PauseSale { reason: self.reason.into(), holds_wait: self.holds_wait };
        Ok(CheckedRequest::new(self.performance, id_len, stamp, action))
    }
}

impl CheckFields for v1::ResumeSaleRequest {
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = request_stamp(&self, &self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        Ok(CheckedRequest::new(self.performance, id_len, stamp, Action::ResumeSale))
    }
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::*;
    use crate::api::auth::Role;

    const REQUEST_ID: &str = "6f1c2a34-58d7-4b0e-9a3c-2f6d1e0b7c55";

    fn parse(request: impl CheckFields) -> CheckedRequest {
        request.check_fields(&mut Fingerprinter::default()).expect("a good request")
    }

    fn best(category: &str) -> v1::HoldBestAvailableRequest {
        v1::HoldBestAvailableRequest {
            performance: "performances/carmen".into(),
            buyer_id: "ann".into(),
            count: 2,
            category: category.into(),
            request_id: REQUEST_ID.into(),
            ..Default::default()
        }
    }

    fn release() -> v1::ReleaseHoldRequest {
        let name = "performances/carmen/holds/7".into();
        v1::ReleaseHoldRequest { name, buyer_id: "ann".into(), request_id: REQUEST_ID.into() }
    }

    fn refund(buyer_id: &str) -> v1::RefundOrderRequest {
        let name = "performances/carmen/orders/7".into();
        v1::RefundOrderRequest {
            name,
            buyer_id: buyer_id.into(),
            request_id: REQUEST_ID.into(),
            ..Default::default()
        }
    }

    #[test]
    fn the_performance_is_found_in_every_kind_of_name() {
        for checked in [parse(best("")), parse(release()), parse(refund("ann"))] {
            assert_eq!(checked.performance(), "carmen");
        }
    }

    #[test]
    fn buyers_act_for_themselves_and_operators_as_administrators() {
        let [ann, ben] = ["ann", "ben"].map(|name| Caller::new(name, [Role::Buyer]));
        let [frontend, admin] = [Role::Bff, Role::Admin].map(|role| Caller::new("x", [role]));
        let code = |mut checked: CheckedRequest, caller: &Caller| {
            checked.authorise_caller(caller).err().map(|status| status.code())
        };
        for caller in [&ann, &frontend, &admin, &Caller::default()] {
            assert_eq!(code(parse(release()), caller), None);
            assert_eq!(code(parse(refund("ann")), caller), None);
        }
        assert_eq!(code(parse(release()), &ben), Some(Code::PermissionDenied));
        let block = || v1::BlockSeatsRequest {
            performance: "performances/carmen".into(),
            seats: vec![1],
            request_id: REQUEST_ID.into(),
        };
        for caller in [&ann, &frontend] {
            assert_eq!(code(parse(refund("")), caller), Some(Code::PermissionDenied));
            assert_eq!(code(parse(block()), caller), Some(Code::PermissionDenied));
        }
        assert_eq!(code(parse(refund("")), &admin), None);
        assert_eq!(code(parse(block()), &admin), None);
        let other = Caller::with_organiser("x", [Role::Admin], Some("blue".into()));
        for checked in [parse(release()), parse(refund("ann")), parse(refund("")), parse(block())] {
            assert_eq!(code(checked, &other), Some(Code::PermissionDenied));
        }
    }

    #[test]
    fn callers_are_named_but_for_what_they_buy() {
        let layout = Layout { categories: vec![], zones: vec![], rows: vec![], seats: vec![] };
        let callers = [
            (Caller::new("kim", [Role::Admin]), "admin:kim"),
            (Caller::new("ann", [Role::Buyer, Role::Admin]), ""),
            (Caller::new("ann", [Role::Buyer]), ""),
            (Caller::new("web", [Role::Bff]), "bff:web"),
            (Caller::default(), ""),
        ];
        for (caller, expected) in callers {
            let mut checked = parse(release());
            checked.authorise_caller(&caller).expect("it is for ann");
            assert_eq!(&*checked.into_command(&layout).expect("a command").by, expected, "{caller:?}");
        }
    }

    #[test]
    fn buyers_do_not_name_their_grade() {
        let (performance, buyer_id): (String, String) = ("performances/carmen".into(), "ann".into());
        let (grade, request_id): (String, String) = ("vip".into(), REQUEST_ID.into());
        let hold = v1::HoldSeatsRequest { performance, buyer_id, grade, seats: vec![1], request_id };
        let join = v1::JoinWaitlistRequest {
            performance: hold.performance.clone(),
            seat: 1,
            buyer_id: hold.buyer_id.clone(),
            grade: hold.grade.clone(),
            request_id: hold.request_id.clone(),
        };
        let best = v1::HoldBestAvailableRequest { grade: "vip".into(), ..best("") };
        let callers = [
            (Caller::new("ann", [Role::Buyer]), true),
            (Caller::new("web", [Role::Bff]), false),
            (Caller::new("ops", [Role::Admin]), false),
            (Caller::default(), false),
        ];
        for (caller, is_looked_up) in callers {
            for mut checked in [parse(hold.clone()), parse(best.clone()), parse(join.clone())] {
                checked.authorise_caller(&caller).expect("ann's own request");
                assert_eq!(checked.buyer_without_grade().is_some(), is_looked_up, "{caller:?} {checked:?}");
            }
        }
    }

    #[test]
    fn categories_are_looked_up_in_the_layout() {
        let layout =
            Layout { categories: vec!["A".into(), "B".into()], zones: vec![], rows: vec![], seats: vec![] };
        let resolve = |category| parse(best(category)).into_command(&layout).map(|command| command.action);
        let Ok(Action::HoldBestAvailable { category, zone, .. }) = resolve("B") else { panic!() };
        assert_eq!((category, zone), (Some(CategoryIndex(1)), None));
        let Ok(Action::HoldBestAvailable { category, .. }) = resolve("") else { panic!() };
        assert_eq!(category, None);
        assert_eq!(resolve("C"), Err(Rejection::UnknownFilter { what: "category" }));
    }
}
