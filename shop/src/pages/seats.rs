//! The seat map, and the waiting room before it. The node checks each admission, so this only decides which page to show.

use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::time::duration_ms;
use earlybird_proto::v1::{self, entrant::State, sale_phase::Kind};
use minijinja::{Value, context};
use serde_json::json;
use tokio::time::timeout;

use super::access_codes::{Access, enter_code_as, find_access, has_useful_codes};
use super::buyer_choice::{choose_buyer, find_phase, read_claims, take_turn};
use super::dates::find_general_opening;
use super::entrance::open_session;
use crate::answer::Answer;
use crate::catalogue::{id_of, list_coming_phases};
use crate::form::add_query;
use crate::node::Outcome;
use crate::values::{has_come, to_ms};
use crate::visit::Visit;

/// After this time, the map reads the buyer's holds and waitlists itself.
const CLAIMS_TIME_MAX: Duration = Duration::from_secs(1);
/// An admitted buyer must reach the seats even while the room does not answer.
const TURN_TIME_MAX: Duration = Duration::from_secs(2);
/// After this time, the page goes without the facts of the hall and the show.
const FACTS_TIME_MAX: Duration = Duration::from_millis(500);

pub(crate) async fn show_seats(visit: &Visit) -> Outcome<Answer> {
    if let Ok(offer) = visit.form.text("offer").parse::<u64>() {
        return Ok(Answer::go_to(&format!("/pay/{}/holds/{offer}", visit.name())));
    }
    let performance = visit.shop.catalogue.read_performance(visit.name()).await?;
    let buyer = choose_buyer(visit, &performance).await?;
    let (access, claims) = tokio::join!(
        find_access(visit, buyer, &performance),
        timeout(CLAIMS_TIME_MAX, read_claims(visit, buyer))
    );
    let (access, has_no_claims) = (access?, matches!(claims, Ok(Ok((false, false)))));
    let phase = find_phase(&performance, &access.grade);
    let time_left_ms = read_time_left(visit, buyer, phase).await;
    // A buyer needs no admission to pay, or to follow a waitlist.
    if let (Some(0), Some(phase)) = (time_left_ms, phase)
        && !has_early_allotment(&performance, phase, &access.grade)
        && (has_no_claims || read_claims(visit, buyer).await? == (false, false))
    {
        return Ok(Answer::go_to(&add_query(
            &format!("/queue/{}", performance.name),
            &[("failure", name_failure(visit, &access))],
        )));
    }
    let open = list_coming_phases(&performance).into_iter().find(|phase| has_come(phase.open_time));
    let is_presale =
        open.is_some_and(|phase| phase.kind() == Kind::Presale && !phase.grades.contains(&access.grade));
    visit.render(
        "seats.html",
        context! { texts => visit.list_own_texts("seat_map"), time_left_ms, is_presale, has_no_claims, ..describe_page(visit, buyer, &performance, &access).await? },
    )
}

pub(crate) async fn show_waiting_room(visit: &Visit) -> Outcome<Answer> {
    let performance = visit.shop.catalogue.read_performance(visit.name()).await?;
    let buyer = choose_buyer(visit, &performance).await?;
    let access = find_access(visit, buyer, &performance).await?;
    let Some(phase) = find_phase(&performance, &access.grade).filter(|phase| !phase.waiting_room.is_empty())
    else {
        return Ok(Answer::go_to(&format!("/{}", performance.name)));
    };
    let is_presale = !phase.grades.contains(&access.grade)
        && list_coming_phases(&performance).iter().any(|phase| !phase.grades.is_empty());
    visit.render("queue.html", context! { texts => visit.list_own_texts("queue"), room => phase.waiting_room.as_str(), is_presale, ..describe_page(visit, buyer, &performance, &access).await? })
}

/// The seat map's page asks again when its countdown ends, because a pause extends an admission.
pub(crate) async fn send_time_left(visit: &Visit) -> Outcome<Answer> {
    let performance = visit.shop.catalogue.read_performance(visit.name()).await?;
    let buyer = choose_buyer(visit, &performance).await?;
    let access = find_access(visit, buyer, &performance).await?;
    Ok(Answer::json(
        &json!({"timeLeftMs": read_time_left(visit, buyer, find_phase(&performance, &access.grade)).await}),
    ))
}

pub(crate) async fn send_session(visit: &Visit) -> Outcome<Answer> {
    let performance = visit.shop.catalogue.read_performance(visit.name()).await?;
    Ok(Answer::json(&open_session(visit, choose_buyer(visit, &performance).await?, &performance).await?))
}

pub(crate) async fn enter_code(visit: &Visit) -> Outcome<Answer> {
    let performance = visit.shop.catalogue.read_performance(visit.name()).await?;
    enter_code_as(visit, choose_buyer(visit, &performance).await?).await
}

/// The first token comes with the page, so that its element need not ask for it.
async fn describe_page(
    visit: &Visit,
    buyer: &str,
    performance: &v1::Performance,
    access: &Access,
) -> Outcome<Value> {
    let (shop, catalogue) = (&visit.shop, &visit.shop.catalogue);
    let (session, has_codes, venue, show) = tokio::join!(
        open_session(visit, buyer, performance),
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
        promo_code => super::coupons::read_kept_code(visit),
        takes_codes => has_codes || !access.code.is_empty() || !name_failure(visit, access).is_empty(),
        failure => name_failure(visit, access),
        sign_in => visit.account.is_none().then(|| add_query("/sign-in", &[("next", &format!("/{}", performance.name))])),
    })
}

fn name_failure<'v>(visit: &'v Visit, access: &Access) -> &'v str {
    if access.is_withdrawn { "CODE_WITHDRAWN" } else { visit.form.text("failure") }
}

/// The milliseconds that are left of the buyer's admission: 0 without one. None if the phase has no room, or it does not answer.
async fn read_time_left(visit: &Visit, buyer: &str, phase: Option<&v1::SalePhase>) -> Option<i64> {
    let room = phase.map(|phase| &phase.waiting_room).filter(|room| !room.is_empty())?;
    match timeout(TURN_TIME_MAX, take_turn(visit, room, buyer)).await.ok()? {
        Ok(entrant) if entrant.state() == State::Admitted && entrant.performance == visit.name() => {
            Some(duration_ms(&entrant.remaining.unwrap_or_default()))
        }
        Ok(_) => Some(0),
        Err(error) => (error.reason == Reason::EntrantNotFound).then_some(0),
    }
}

/// Whether an allotment of the grade is open before the phase.
fn has_early_allotment(performance: &v1::Performance, phase: &v1::SalePhase, grade: &String) -> bool {
    !has_come(phase.open_time)
        && performance
            .allotments
            .iter()
            .any(|allotment| allotment.grades.contains(grade) && has_come(allotment.open_time))
}
