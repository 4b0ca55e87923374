//! The coupon and the ticket types that a buyer has chosen. Links carry them, and a cookie keeps them for a buyer who
//! comes back from the seat map.

use data_encoding::BASE64URL_NOPAD;
use earlybird_proto::v1;

use super::access_codes::KeptCode;
use crate::catalogue::performance_of;
use crate::form::{Form, add_query};
use crate::visit::Visit;

const COOKIE: &str = "choice";
const KEPT_FOR_S: u64 = 3_600;
/// A large group's types stay in the page's address alone.
const COOKIE_BYTES_MAX: usize = 600;

#[derive(Default)]
pub(super) struct Choice {
    /// A coupon or a campaign; empty for none.
    pub(super) coupon: String,
    pub(super) tickets: Vec<v1::Ticket>,
}

impl Choice {
    pub(super) fn of_form(form: &Form) -> Self {
        Self { coupon: form.text("coupon").into(), tickets: form.tickets() }
    }

    /// What this browser has chosen last in the performance of the path, unless the request has a choice of its own.
    pub(super) fn recall(visit: &Visit) -> Option<Self> {
        let has_own = visit.form.find("coupon").or(visit.form.find("ticket")).is_some();
        let cookie = visit.cookies.get(COOKIE).filter(|_| !has_own)?;
        let kept = Form::parse(&BASE64URL_NOPAD.decode(cookie.as_bytes()).ok()?);
        (kept.text("of") == performance_of(visit.name())).then(|| Self::of_form(&kept))
    }

    pub(super) fn keep(&self, visit: &Visit) {
        if self.coupon.is_empty() && self.tickets.is_empty() {
            return forget_choice(visit);
        }
        let of = ("of", performance_of(visit.name()));
        let (whole, short) = (self.write_query("", &[of]), add_query("", &[of, ("coupon", &self.coupon)]));
        let query = if whole.len() <= COOKIE_BYTES_MAX { whole } else { short };
        visit.cookies.set(COOKIE, &BASE64URL_NOPAD.encode(&query.as_bytes()[1..]), KEPT_FOR_S);
    }

    /// The values of the form's fields `ticket`.
    pub(super) fn list_ticket_fields(&self) -> Vec<String> {
        self.tickets.iter().map(|ticket| format!("{}:{}", ticket.seat, ticket.ticket_type)).collect()
    }

    /// The address of a page of a hold, with this choice.
    pub(super) fn link_to(&self, page: &str, hold: &str, failure: &str) -> String {
        self.write_query(&format!("/{page}/{hold}"), &[("failure", failure)])
    }

    fn write_query(&self, path: &str, more: &[(&str, &str)]) -> String {
        let tickets = self.list_ticket_fields();
        let tickets = tickets.iter().map(|ticket| ("ticket", ticket.as_str()));
        let fields =
            [("coupon", self.coupon.as_str())].into_iter().chain(more.iter().copied()).chain(tickets);
        add_query(path, &Vec::from_iter(fields))
    }

    /// The field `parts` of a request about the hold in the path.
    pub(super) fn write_parts(&self, visit: &Visit, performance: &v1::Performance) -> Vec<v1::CheckoutPart> {
        let code = KeptCode::read(visit, performance);
        vec![v1::CheckoutPart {
            hold: visit.name().into(),
            seats: Vec::new(),
            tickets: self.tickets.clone(),
            coupon: self.coupon.clone(),
            access_code: if code.is_own { code.text } else { String::new() },
        }]
    }
}

pub(super) fn forget_choice(visit: &Visit) {
    if visit.cookies.get(COOKIE).is_some() {
        visit.cookies.remove(COOKIE);
    }
}
