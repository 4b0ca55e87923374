//! Lets an account disown the orders of guests who have typed its address.

use earlybird_proto::{Reason, v1};
use minijinja::context;

use super::choice::Choice;
use super::form::{GUEST_ORDERS, name_problem};
use super::links::return_to_checkout;
use super::update::update_checkout;
use crate::answer::Answer;
use crate::node::{Outcome, require_answer};
use crate::visit::Visit;

pub(crate) async fn ask_to_disown(visit: &Visit) -> Outcome<Answer> {
    let choice = Choice::of_form(&visit.form);
    let values = context! {
        hold => visit.name(),
        coupon => choice.coupon.as_str(),
        tickets => choice.list_ticket_fields(),
        back => choice.link_to("pay", visit.name(), GUEST_ORDERS),
    };
    visit.render("disown.html", values)
}

pub(crate) async fn disown_orders(visit: &Visit) -> Outcome<Answer> {
    let request = v1::UpdateCheckoutRequest { disown_guest_orders: true, ..Default::default() };
    // The checkout explains a hold that has ended, or is another person's.
    let updated = require_answer(update_checkout(visit, &Choice::of_form(&visit.form), request).await)?;
    let problem = updated.ok().flatten().and_then(|(_, problem)| problem);
    let limit = problem.as_ref().filter(|problem| problem.reason == Reason::LimitReached);
    Ok(return_to_checkout(visit, limit.map(name_problem).unwrap_or_default()))
}
