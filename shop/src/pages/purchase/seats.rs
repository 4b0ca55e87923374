//! The seat map, and the waiting room before it. The node checks each admission, so this only decides which page to show.

use std::sync::Arc;
use std::time::Duration;

use earlybird_proto::time::duration_ms;
use earlybird_proto::v1;
use minijinja::{Value, context};
use serde_json::json;
use tokio::time::timeout;

use super::access_codes::{Access, KeptCode, enter_code_as, has_useful_codes};
use super::entrance::{admit_buyer, requires_sign_in, show_session};
use super::promo_code::read_kept_code;
use crate::answer::Answer;
use crate::catalogue::id_of;
use crate::form::add_query;
use crate::node::{Outcome, require_answer};
use crate::pages::dates::find_general_opening;
use crate::values::to_ms;
use crate::visit::Visit;

/// After this time, the page goes without the facts of the hall and the show.
const FACTS_TIME_MAX: Duration = Duration::from_millis(500);

/// A sale that the visitor may take part in.
struct OpenedSale {
    performance: Arc<v1::Performance>,
    sale: v1::Sale,
    access: Access,
}

#[derive(Clone, Copy)]
struct SaleNeeds {
    token: bool,
    turn: bool,
}

pub(crate) async fn show_seats(visit: &Visit) -> Outcome<Answer> {
    if let Ok(offer) = visit.form.text("offer").parse::<u64>() {
        return Ok(Answer::go_to(&format!("/pay/{}/holds/{offer}", visit.name())));
    }
    let opened = open_sale(visit, SaleNeeds { token: true, turn: true }).await?;
    if opened.sale.must_queue {
        let failure = name_failure(visit, &opened.access);
        return Ok(Answer::go_to(&add_query(&format!("/queue/{}", visit.name()), &[("failure", failure)])));
    }
    let values = context! {
        texts => visit.list_own_texts("seat_map"),
        time_left_ms => opened.sale.time_left.as_ref().map(duration_ms),
        is_presale => opened.sale.presale_open,
        has_no_claims => !opened.sale.has_claims,
        ..describe_page(visit, &opened).await?
    };
    visit.render("seats.html", values)
}

pub(crate) async fn show_waiting_room(visit: &Visit) -> Outcome<Answer> {
    let opened = open_sale(visit, SaleNeeds { token: true, turn: false }).await?;
    if opened.sale.waiting_room.is_empty() {
        return Ok(Answer::go_to(&format!("/{}", visit.name())));
    }
    let values = context! {
        texts => visit.list_own_texts("queue"),
        room => opened.sale.waiting_room.as_str(),
        is_presale => opened.sale.presale_ahead,
        ..describe_page(visit, &opened).await?
    };
    visit.render("queue.html", values)
}

/// The seat map's page asks again when its countdown ends, because a pause extends an admission.
pub(crate) async fn send_time_left(visit: &Visit) -> Outcome<Answer> {
    let sale = open_sale(visit, SaleNeeds { token: false, turn: true }).await?.sale;
    Ok(Answer::json(&json!({"timeLeftMs": sale.time_left.as_ref().map(duration_ms)})))
}

pub(crate) async fn send_session(visit: &Visit) -> Outcome<Answer> {
    let opened = open_sale(visit, SaleNeeds { token: true, turn: false }).await?;
    Ok(Answer::json(&describe_session(visit, &opened).await?))
}

pub(crate) async fn enter_code(visit: &Visit) -> Outcome<Answer> {
    let sale = open_sale(visit, SaleNeeds { token: false, turn: false }).await?.sale;
    enter_code_as(visit, &sale.buyer_id).await
}

/// The node chooses among the visitor's ids, and the shop's sign-in rule and budgets admit that id.
async fn open_sale(visit: &Visit, needs: SaleNeeds) -> Outcome<OpenedSale> {
    let performance = visit.shop.catalogue.read_performance(visit.name()).await?;
    // A guest has one id, and costs the node nothing while it is refused.
    if visit.account.is_none() {
        admit_buyer(visit, &visit.guest, &performance).await?;
    }
    let code = KeptCode::read(visit, &performance);
    let request = v1::OpenSaleRequest {
        performance: performance.name.clone(),
        visitor: visit.describe_visitor(),
        access_code: code.text.clone(),
        code_buyer_id: code.redeemer.clone(),
        origin: if needs.token { visit.shop.settings.url.clone() } else { String::new() },
        account_only: requires_sign_in(visit, &performance),
        take_turn: needs.turn,
    };
    let mut sale = visit.shop.node.call(request.clone()).await?;
    visit.confirm_account(sale.account.as_ref())?;
    if visit.account.is_some()
        && require_answer(admit_buyer(visit, &sale.buyer_id, &performance).await)?.is_err()
    {
        admit_buyer(visit, visit.buyer(), &performance).await?;
        sale = visit.shop.node.call(v1::OpenSaleRequest { account_only: true, ..request }).await?;
    }
    let access =
        code.settle(visit, &sale.buyer_id, sale.code_problem.as_ref().map(|problem| &*problem.reason));
    Ok(OpenedSale { performance, sale, access })
}

async fn describe_session(
    visit: &Visit,
    OpenedSale { performance, sale, .. }: &OpenedSale,
) -> Outcome<serde_json::Value> {
    show_session(visit, &sale.buyer_id, performance, sale.browser_session.clone().unwrap_or_default()).await
}

/// The first token comes with the page, so that its element need not ask for it.
async fn describe_page(visit: &Visit, opened: &OpenedSale) -> Outcome<Value> {
    let OpenedSale { performance, access, .. } = opened;
    let (shop, catalogue) = (&visit.shop, &visit.shop.catalogue);
    let (session, has_codes, venue, show) = tokio::join!(
        describe_session(visit, opened),
        has_useful_codes(visit, performance),
        timeout(FACTS_TIME_MAX, catalogue.read_venue(performance)),
        timeout(FACTS_TIME_MAX, catalogue.find_show_of(performance)),
    );
    let (venue, time_zone) = venue.ok().and_then(Result::ok).unzip();
    let show = show.ok().and_then(Result::ok).flatten();
    Ok(context! {
        event => context! {
            name => performance.name.as_str(),
            display_name => performance.display_name.as_str(),
            venue => venue.as_ref().map(|venue| venue.display_name.as_str()),
            start_time => venue.as_ref().and(to_ms(performance.start_time)),
            time_zone,
        },
        page => format!("/events/{}", id_of(&performance.name)),
        preview_picture => show.and_then(|show| shop.find_public_poster(&show)),
        general_opens_at => venue.as_ref().and(find_general_opening(performance)),
        session => minijinja::value::Serde(session?),
        code => access.code.as_str(),
        promo_code => read_kept_code(visit),
        takes_codes => has_codes || !access.code.is_empty() || !name_failure(visit, access).is_empty(),
        failure => name_failure(visit, access),
        sign_in => visit.account.is_none().then(|| add_query("/sign-in", &[("next", &format!("/{}", performance.name))])),
    })
}

fn name_failure<'v>(visit: &'v Visit, access: &Access) -> &'v str {
    if access.is_withdrawn { "CODE_WITHDRAWN" } else { visit.form.text("failure") }
}
