//! The page for a request that the shop cannot serve now. It needs no node, and repeats the request by itself.

use http::StatusCode;
use http::header::{REFRESH, RETRY_AFTER};
use minijinja::context;
use minijinja::value::Serde;

use crate::answer::Answer;
use crate::node::Outcome;
use crate::visit::Visit;

pub(crate) fn show_retry(visit: &Visit, is_post: bool) -> Outcome<Answer> {
    // A hold's time is running. Others wait longer, and not all equally long.
    let has_hold = visit.path.contains("/holds/") || visit.path.starts_with("/cancel-payment/");
    let wait_s = if has_hold { 2 } else { 4 + uuid::Uuid::new_v4().as_bytes()[0] % 8 }.to_string();
    let values =
        context! { has_hold, is_post, wait_s => wait_s.as_str(), fields => Serde(visit.form.fields()) };
    let page = visit
        .render("retry.html", values)?
        .with_status(StatusCode::SERVICE_UNAVAILABLE)
        .with(RETRY_AFTER, &wait_s);
    Ok(if is_post { page } else { page.with(REFRESH, &wait_s) })
}
