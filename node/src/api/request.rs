//! A request with valid fields, from a unary call or a session. The files in `commands/` check the fields.
//!
//! ```text
//!  v1::…Request ──check_fields──► CheckedRequest ──into_command──► engine::Command
//!                                  knows its performance and buyer   knows the indexes of the performance's layout
//! ```

use earlybird_engine::best_available::Wish;
use earlybird_engine::{
    AccessHold, Action, BuyerId, CategoryIndex, Command, Grade, HoldOrigin, Layout, ProviderRoute, Rejection,
    RequestId, RequestStamp, SeatChoice, ZoneIndex,
};
use earlybird_persistence::{CouponId, RefundAccount};
use tonic::Status;

use super::auth::{Caller, Role};
use super::errors::Problem;
use super::metrics::CommandKind;
use super::wire::validate;

/// A request whose fields are valid. Whether the seats and categories exist, its performance will know.
#[derive(Debug)]
pub(crate) struct CheckedRequest {
    /// The resource name from the request: that of the performance, or of a hold or an order in it.
    pub(super) name: String,
    /// Where the `{performance}` ends in `name`, which saves a copy of it.
    id_end: u32,
    kind: CommandKind,
    stamp: RequestStamp,
    /// The caller, as the journal names one; known once it is authorised.
    by: Box<str>,
    pub(super) action: Action,
    /// The category and zone of `HoldBestAvailable`, which become indexes once the layout is known.
    pub(super) filter: Option<Box<Filter>>,
    pub(super) coupon: Option<CouponId>,
    store_input: Option<Box<StoreInput>>,
}

/// A rare field that is for the store, not for the engine. No request has both, so they share one pointer.
#[derive(Debug)]
enum StoreInput {
    RefundAccount(RefundAccount),
    /// The comparison key of the code.
    AccessCode(Box<str>),
}

/// The names of a category and a zone; an empty one allows any.
#[derive(Clone, Debug)]
pub(super) struct Filter {
    pub(super) category: String,
    pub(super) zone: String,
}

impl Filter {
    /// The category of a group; none without one.
    pub(super) fn of_group(category: String) -> Option<Box<Self>> {
        (!category.is_empty()).then(|| Box::new(Self { category, zone: String::new() }))
    }
}

impl CheckedRequest {
    /// Its id, without `performances/`.
    #[must_use]
    pub(crate) fn performance(&self) -> &str {
        &self.name["performances/".len()..self.id_end as usize]
    }

    #[must_use]
    pub(crate) fn request_id(&self) -> RequestId {
        self.stamp.id
    }

    pub(crate) fn stamp(&self) -> RequestStamp {
        self.stamp
    }

    #[must_use]
    pub(crate) fn kind(&self) -> CommandKind {
        self.kind
    }

    /// The buyer on whose behalf the request is made; none for an operator's.
    #[must_use]
    pub(crate) fn buyer(&self) -> Option<&BuyerId> {
        self.action.buyer()
    }

    #[must_use]
    pub(crate) fn is_payment(&self) -> bool {
        matches!(self.action, Action::BeginPayment { .. })
    }

    /// Sets the provider and the account of a payment. Until then its route has only the request's `return_url`.
    #[cold]
    pub(super) fn set_route(&mut self, chosen: Option<ProviderRoute>) {
        if let Action::BeginPayment { route, .. } = &mut self.action {
            let return_url = route.take().map(|given| given.return_url).unwrap_or_default();
            *route = chosen.map(|chosen| Box::new(ProviderRoute { return_url, ..chosen }));
        }
    }

    /// Checks that the caller may make this request: buyers act for themselves, frontends for any buyer, and requests
    /// without a buyer need an administrator, or a cashier for an exchange or a reissue; all of them in performances that they may see. A member grade that the caller may not name is
    /// removed, so that it is looked up.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub(crate) fn authorise_caller(&mut self, caller: &Caller) -> Result<(), Status> {
        if !caller.may_name_grade() {
            self.set_grade(None);
        }
        self.by = caller.name_in_journal(self.buyer().map(|buyer| &*buyer.0)).into();
        if let Action::HoldWithAccess { request, .. } = &mut self.action {
            request.has_claim = caller.has_allotment(&request.origin.allotment);
            if request.origin.is_box_office {
                caller.may_see(self.performance())?;
                return Ok(caller.require_role(Role::Cashier)?);
            }
        }
        match self.buyer() {
            Some(buyer)
                if matches!(
                    self.action,
                    Action::ExtendHold { .. } | Action::ReleaseHold { .. } | Action::SellHold(_)
                ) =>
            {
                caller.may_serve_in(self.performance(), &buyer.0)?;
            }
            Some(buyer) => caller.may_act_in(self.performance(), &buyer.0)?,
            None => {
                caller.may_see(self.performance())?;
                let is_for_cashiers = matches!(
                    self.action,
                    Action::ExchangeSeats(_) | Action::CorrectChannel(_) | Action::ReissueTicket { .. }
                );
                caller.require_role(if is_for_cashiers { Role::Cashier } else { Role::Admin })?;
            }
        }
        Ok(())
    }

    /// Checks the field `access_code`. The code is redeemed before the command is decided, and [`Self::set_grade`] gets
    /// its grade.
    ///
    /// # Errors
    /// `INVALID_FIELD`.
    #[inline]
    pub(super) fn set_access_code(&mut self, typed: &str) -> Result<(), Problem> {
        if !typed.is_empty()
            && let Some(key) = validate::access_code("access_code", typed)?
        {
            self.store_input = Some(Box::new(StoreInput::AccessCode(key)));
        }
        Ok(())
    }

    /// Lets the request go on without its access code. The fingerprint keeps it.
    pub(super) fn drop_access_code(&mut self) {
        self.store_input.take_if(|input| matches!(**input, StoreInput::AccessCode(_)));
    }

    /// The comparison key of the request's access code.
    pub(super) fn access_code(&self) -> Option<&str> {
        match self.store_input.as_deref()? {
            StoreInput::AccessCode(key) => Some(key),
            StoreInput::RefundAccount(_) => None,
        }
    }

    pub(super) fn set_refund_account(&mut self, account: Option<RefundAccount>) {
        self.store_input = account.map(|account| Box::new(StoreInput::RefundAccount(account)));
    }

    pub(super) fn refund_account(&self) -> Option<&RefundAccount> {
        match self.store_input.as_deref()? {
            StoreInput::RefundAccount(account) => Some(account),
            StoreInput::AccessCode(_) => None,
        }
    }

    /// The buyer whose member grade may matter and is not known yet. An action with a grade needs an arm here and in
    /// [`Self::set_grade`].
    #[must_use]
    pub(crate) fn buyer_without_grade(&self) -> Option<&BuyerId> {
        match &self.action {
            Action::Hold { buyer, grade: None, .. }
            | Action::HoldBestAvailable { buyer, grade: None, .. }
            | Action::JoinGroup { buyer, grade: None, .. }
            | Action::JoinWaitlist { buyer, grade: None, .. } => Some(buyer),
            Action::ExchangeSeats(swap) if swap.grade.is_none() => swap.buyer.as_ref(),
            Action::HoldWithAccess { buyer, grade: None, request }
                if !request.has_claim && !request.origin.is_box_office =>
            {
                Some(buyer)
            }
            Action::BeginPayment { buyer, tickets, .. }
            | Action::BeginOutsidePayment { buyer, tickets, .. }
                if tickets.grade.is_none() =>
            {
                Some(buyer)
            }
            _ => None,
        }
    }

    /// Sets the member grade of the buyer. The fingerprint stays that of the request as it was sent, so a retry is
    /// recognised even if the grade has changed.
    pub(crate) fn set_grade(&mut self, known: Option<Grade>) {
        if let Action::Hold { grade, .. }
        | Action::HoldBestAvailable { grade, .. }
        | Action::HoldWithAccess { grade, .. }
        | Action::JoinGroup { grade, .. }
        | Action::JoinWaitlist { grade, .. } = &mut self.action
        {
            *grade = known;
        } else if let Action::BeginPayment { tickets, .. } | Action::BeginOutsidePayment { tickets, .. } =
            &mut self.action
        {
            tickets.grade = known;
        } else if let Action::ExchangeSeats(swap) = &mut self.action {
            swap.grade = known;
        }
    }

    /// Makes the hold or the order count towards an access code under this reservation.
    #[cold]
    pub(super) fn set_code_reservation(&mut self, id: u64) {
        let (buyer, grade, seats) = match &mut self.action {
            Action::Hold { buyer, grade, seats } => (buyer, grade, SeatChoice::Named(std::mem::take(seats))),
            Action::HoldBestAvailable { buyer, grade, count, category, zone } => {
                (buyer, grade, SeatChoice::Best(Wish { count: *count, category: *category, zone: *zone }))
            }
            Action::HoldWithAccess { request, .. } => return request.origin.code_reservation = Some(id),
            Action::BeginPayment { tickets, .. } | Action::BeginOutsidePayment { tickets, .. } => {
                return tickets.code_reservation = Some(id);
            }
            _ => return,
        };
        let origin = HoldOrigin { code_reservation: Some(id), ..HoldOrigin::default() };
        let request = Box::new(AccessHold { seats, origin, has_claim: false });
        self.action = Action::HoldWithAccess { buyer: buyer.clone(), grade: grade.take(), request };
    }

    /// Makes the engine's command, with the category and zone looked up in the layout of the performance.
    ///
    /// # Errors
    /// [`Rejection::UnknownFilter`] when the layout has no such category or zone.
    #[inline]
    pub(crate) fn into_command(mut self, layout: &Layout) -> Result<Command, Rejection> {
        if let Some(filter) = &self.filter {
            let named = find_name(&layout.categories, &filter.category, "category")?.map(CategoryIndex);
            if let Action::JoinGroup { category, .. } | Action::LeaveGroup { category, .. } = &mut self.action
            {
                *category = named.unwrap_or(*category);
            } else if let Some((category, zone)) = filter_of(&mut self.action) {
                *category = named;
                *zone = find_name(&layout.zones, &filter.zone, "zone")?.map(ZoneIndex);
            }
        }
        Ok(Command { request: Some(self.stamp), by: self.by, ..self.action.into() })
    }

    /// The same command, for a trial decision before the request is sent.
    #[cold]
    pub(super) fn copy_command(&self, layout: &Layout) -> Result<Command, Rejection> {
        let (action, filter) = (self.action.clone(), self.filter.clone());
        Self { name: String::new(), by: Box::default(), action, filter, store_input: None, ..*self }
            .into_command(layout)
    }

    pub(super) fn new(
        kind: CommandKind,
        name: String,
        id_len: usize,
        stamp: RequestStamp,
        action: Action,
    ) -> Self {
        // A valid id is short, so this always fits.
        let id_end = ("performances/".len() + id_len) as u32;
        Self {
            name,
            id_end,
            kind,
            stamp,
            by: Box::default(),
            action,
            filter: None,
            coupon: None,
            store_input: None,
        }
    }
}

/// The category and zone of an action that asks for the best available seats.
fn filter_of(action: &mut Action) -> Option<(&mut Option<CategoryIndex>, &mut Option<ZoneIndex>)> {
    let choice = match action {
        Action::HoldBestAvailable { category, zone, .. } => return Some((category, zone)),
        Action::HoldWithAccess { request, .. } => &mut request.seats,
        Action::IssueComplimentary(gift) => &mut gift.seats,
        _ => return None,
    };
    match choice {
        SeatChoice::Best(wish) => Some((&mut wish.category, &mut wish.zone)),
        SeatChoice::Named(_) => None,
    }
}

fn find_name(names: &[Box<str>], wanted: &str, what: &'static str) -> Result<Option<u16>, Rejection> {
    if wanted.is_empty() {
        return Ok(None);
    }
    let found = earlybird_text::names::find_name(names, wanted);
    found.and_then(|index| u16::try_from(index).ok()).map(Some).ok_or(Rejection::UnknownFilter { what })
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1;
    use tonic::Code;

    use super::*;
    use crate::api::auth::Role;
    use crate::api::commands::Mutation;
    use crate::api::wire::fingerprint::Fingerprinter;

    const REQUEST_ID: &str = "6f1c2a34-58d7-4b0e-9a3c-2f6d1e0b7c55";

    fn parse(request: impl Mutation) -> CheckedRequest {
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
        let layout =
            Layout { categories: vec![], zones: vec![], rows: vec![], seats: vec![], ..Layout::default() };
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
        let hold = v1::HoldSeatsRequest {
            performance,
            buyer_id,
            grade,
            seats: vec![1],
            request_id,
            ..Default::default()
        };
        let join = v1::JoinWaitlistRequest {
            performance: hold.performance.clone(),
            seat: 1,
            buyer_id: hold.buyer_id.clone(),
            grade: hold.grade.clone(),
            request_id: hold.request_id.clone(),
            ..Default::default()
        };
        let best = v1::HoldBestAvailableRequest { grade: "vip".into(), ..best("") };
        let pay = v1::PayHoldRequest {
            hold: "performances/carmen/holds/7".into(),
            buyer_id: "ann".into(),
            payment_key: "key".into(),
            grade: "vip".into(),
            request_id: REQUEST_ID.into(),
            ..Default::default()
        };
        let callers = [
            (Caller::new("ann", [Role::Buyer]), true),
            (Caller::new("web", [Role::Bff]), false),
            (Caller::new("ops", [Role::Admin]), false),
            (Caller::default(), false),
        ];
        for (caller, is_looked_up) in callers {
            for mut checked in
                [parse(hold.clone()), parse(best.clone()), parse(join.clone()), parse(pay.clone())]
            {
                checked.authorise_caller(&caller).expect("ann's own request");
                assert_eq!(checked.buyer_without_grade().is_some(), is_looked_up, "{caller:?} {checked:?}");
            }
        }
    }

    #[test]
    fn categories_are_looked_up_in_the_layout() {
        let layout = Layout {
            categories: vec!["A".into(), "B".into()],
            zones: vec![],
            rows: vec![],
            seats: vec![],
            ..Layout::default()
        };
        let resolve = |category| parse(best(category)).into_command(&layout).map(|command| command.action);
        let Ok(Action::HoldBestAvailable { category, zone, .. }) = resolve("B") else { panic!() };
        assert_eq!((category, zone), (Some(CategoryIndex(1)), None));
        let Ok(Action::HoldBestAvailable { category, .. }) = resolve("") else { panic!() };
        assert_eq!(category, None);
        assert_eq!(resolve("C"), Err(Rejection::UnknownFilter { what: "category" }));
    }
}
