//! The page for a request that the shop cannot serve now. It needs no node, and repeats the request by itself.
//!
//! Every form is therefore safe to send twice: its request id is derived from its fields.

use http::StatusCode;
use http::header::{REFRESH, RETRY_AFTER};
use minijinja::context;
use minijinja::value::Serde;

use crate::answer::Answer;
use crate::node::Outcome;
use crate::routes::Route;
use crate::visit::Visit;

pub(crate) fn show_retry(visit: &Visit, route: &Route) -> Outcome<Answer> {
    let (is_post, may_leave) = (route.is_post, route.offers_leaving());
    // A hold's time is running. Others wait longer, and not all equally long.
    let has_hold = visit.path.contains("/holds/") || visit.path.starts_with("/cancel-payment/");
    let wait_s = if has_hold { 2 } else { 4 + uuid::Uuid::new_v4().as_bytes()[0] % 8 }.to_string();
    let fields = Serde(visit.form.fields());
    let values = context! { has_hold, is_post, may_leave, wait_s => wait_s.as_str(), fields };
    let page = visit
        .render("retry.html", values)?
        .with_status(StatusCode::SERVICE_UNAVAILABLE)
        .with(RETRY_AFTER, &wait_s);
    Ok(if is_post { page } else { page.with(REFRESH, &wait_s) })
}
