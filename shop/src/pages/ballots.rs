//! The page of a ballot, with the visitor's application, and its published record.

use std::collections::BTreeMap;

use earlybird_proto::names::of_ballot;
use earlybird_proto::{Reason, v1};
use minijinja::{Value, context};
use tonic::Code;

use super::contact::{save_contact, show_own_contact};
use super::purchase::entrance::{require_person, requires_sign_in};
use crate::answer::Answer;
use crate::catalogue::id_of;
use crate::catalogue::performance_of;
use crate::form::add_query;
use crate::node::{Outcome, ShopError};
use crate::settings::SignInRule;
use crate::values::show;
use crate::visit::Visit;

/// A guest could apply again with each new cookie, so a shop with sign-in requires it.
fn find_applicant(visit: &Visit) -> Option<&str> {
    (visit.account.is_some() || visit.shop.settings.sign_in == SignInRule::Off).then(|| visit.buyer())
}

/// One date that requires sign-in is enough, since a buyer has one application for all.
async fn admit_applicant(visit: &Visit, ballot: &str) -> Outcome<()> {
    let (Err(refusal), catalogue) = (require_person(visit), &visit.shop.catalogue) else { return Ok(()) };
    for name in &catalogue.read_ballot(ballot).await?.performances {
        match catalogue.read_performance(name).await {
            Ok(performance) if requires_sign_in(visit, &performance) => return Err(refusal),
            Err(error) if error.code != Code::NotFound => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

pub(crate) async fn show_ballot(visit: &Visit) -> Outcome<Answer> {
    write_page(visit, visit.form.text("failure"), None).await
}

/// `draft` is an application that was refused, which the form shows again.
async fn write_page(visit: &Visit, failure: &str, draft: Option<v1::Application>) -> Outcome<Answer> {
    let (catalogue, node) = (&visit.shop.catalogue, &visit.shop.node);
    let ballot = catalogue.read_ballot(&of_ballot(id_of(&visit.path))).await?;
    let (mut events, mut options) = (BTreeMap::new(), Vec::new());
    for option in ballot.status.iter().flat_map(|status| &status.options) {
        let event = match catalogue.read_event(&option.performance).await {
            Err(error) if error.code == Code::NotFound => continue,
            event => event?,
        };
        let price = event.performance.prices.iter().find(|price| price.category == option.category);
        let amount_minor =
            price.map_or(0, |price| price.amount_minor).saturating_add(event.performance.booking_fee_minor);
        let times_wanted =
            format!("{:.1}", option.first_choice_seats as f64 / f64::from(option.seats.max(1)));
        let event = events.entry(option.performance.clone()).or_insert_with(|| event.show()).clone();
        options.push(context! { event, amount_minor, times_wanted, ..show("BallotOption", option) });
    }
    let (mut application, mut contact, mut hold, mut order) = (None, None, None, None);
    if let Some(buyer) = find_applicant(visit) {
        contact = Some(show_own_contact(visit).await?);
        application = match node
            .call(v1::GetApplicationRequest { ballot: ballot.name.clone(), buyer_id: buyer.into() })
            .await
        {
            Err(error) if error.reason == Reason::ApplicationNotFound => None,
            found => Some(found?),
        };
        if application.is_none()
            && ballot.status.as_ref().is_some_and(|status| status.state() == v1::ballot_status::State::Open)
        {
            admit_applicant(visit, &ballot.name).await?;
        }
        // The application may be from before a member import.
        let buyer = application.as_ref().map_or(buyer, |own| own.buyer_id.as_str());
        if let Some(choice) = application.as_ref().and_then(|own| own.wins.last()?.choice.as_ref()) {
            let holds = node.call(v1::ListBuyerClaimsRequest { buyer_id: buyer.into() }).await?.holds;
            hold = holds
                .iter()
                .find(|hold| hold.ballot == ballot.name && !hold.paying)
                .map(|hold| show("BuyerHold", hold));
            let is_of_win =
                |order: &v1::Order| order.charges.iter().any(|charge| charge.allotment == ballot.allotment);
            let orders = node
                .call(v1::ListOrdersRequest {
                    parent: choice.performance.clone(),
                    buyer_id: buyer.into(),
                    ..Default::default()
                })
                .await?
                .orders;
            order = orders
                .into_iter()
                .find(|order| is_of_win(order) && order.state() != v1::order::State::Declined)
                .map(|order| order.name);
        }
    }
    let values = context! {
        ballot => show("Ballot", &*ballot),
        draft => draft.as_ref().or(application.as_ref()).map(|draft| show("Application", draft)),
        application => application.map(|application| show("Application", &application)),
        events => Value::from_pairs(events),
        sign_in => find_applicant(visit).is_none().then(|| add_query("/sign-in", &[("next", &visit.path)])),
        is_verified => visit.verified_email().is_some(),
        options, contact, hold, order, failure,
    };
    visit.render("ballot.html", values)
}

/// Applies with the fields `seats` and `choice-1` to `choice-5`, or withdraws.
pub(crate) async fn change_application(visit: &Visit) -> Outcome<Answer> {
    let Some(buyer) = find_applicant(visit) else {
        return Ok(Answer::go_to(&add_query("/sign-in", &[("next", &visit.path)])));
    };
    let (ballot, buyer_id, form) = (of_ballot(id_of(&visit.path)), buyer.to_owned(), &visit.form);
    visit.shop.catalogue.read_ballot(&ballot).await?;
    if form.find("withdraw").is_some() {
        let outcome = visit.shop.node.ask(v1::WithdrawApplicationRequest { ballot, buyer_id }).await?;
        return Ok(Answer::go_to(&add_query(
            &visit.path,
            &[("failure", outcome.as_ref().err().map_or("", name_failure))],
        )));
    }
    admit_applicant(visit, &ballot).await?;
    let (seats, mut choices) = (form.text("seats").parse().unwrap_or(0), Vec::new());
    for (performance, category) in
        (1..=5).filter_map(|rank| form.text(&format!("choice-{rank}")).split_once(' '))
    {
        let choice = v1::BallotChoice { performance: performance.into(), category: category.into() };
        choices.extend((!choices.contains(&choice)).then_some(choice));
    }
    let draft = Some(v1::Application { seats, choices: choices.clone(), ..Default::default() });
    if let Some(failure) = save_contact(visit, buyer).await? {
        return write_page(visit, failure, draft).await;
    }
    match visit
        .shop
        .node
        .ask(v1::ApplyRequest { ballot, buyer_id, seats, choices, grade: String::new() })
        .await?
    {
        Ok(_) => Ok(Answer::go_to(&visit.path)),
        Err(error) => write_page(visit, name_failure(&error), draft).await,
    }
}

pub(crate) async fn send_record(visit: &Visit) -> Outcome<Answer> {
    let id = id_of(&visit.path);
    let write = async {
        visit.shop.catalogue.read_ballot(&of_ballot(id)).await?;
        let ask = |page_token| v1::GetBallotRecordRequest { name: of_ballot(id), page_token };
        let pages = visit.shop.node.list_all(ask, |page| (vec![page.text], page.next_page_token)).await;
        let pages =
            pages.map_err(
                |error| if error.reason == Reason::DrawNotDue { ShopError::not_found() } else { error },
            )?;
        Ok(Answer::new("text/plain; charset=utf-8", pages.concat())
            .with_file_name(&format!("ballot-{id}.txt")))
    };
    visit.share(write).await
}

/// The visitor's applications in running ballots, each with its ballot.
pub(super) async fn list_applications(
    visit: &Visit,
    holds: &[v1::BuyerHold],
    orders: &[&v1::Order],
) -> Outcome<Vec<Value>> {
    let (Some(buyer), mut rows) = (find_applicant(visit), Vec::new()) else { return Ok(Vec::new()) };
    let ballots = visit.shop.catalogue.list_ballots().await?;
    let former = visit.account.as_ref().and_then(|account| account.former.as_deref());
    for buyer in if ballots.is_empty() { Vec::new() } else { [buyer].into_iter().chain(former).collect() } {
        let request =
            v1::ListApplicationsRequest { buyer_id: buyer.into(), page_size: 1_000, ..Default::default() };
        let applications = visit.shop.node.call(request).await?.applications;
        for application in applications.iter().filter(|application| application.seats > 0) {
            if let Some(ballot) = ballots.iter().find(|ballot| ballot.name == application.ballot) {
                let is_of_win = |order: &&v1::Order| {
                    order.state() != v1::order::State::Declined
                        && application
                            .wins
                            .iter()
                            .flat_map(|win| &win.choice)
                            .any(|won| won.performance == performance_of(&order.name))
                        && order.charges.iter().any(|charge| charge.allotment == ballot.allotment)
                };
                let is_lapsed = application.state() == v1::application::State::Won
                    && application.wins.last().is_some_and(|win| !win.cancelled)
                    && !holds.iter().any(|hold| hold.ballot == ballot.name)
                    && !orders.iter().any(is_of_win);
                let application = show("Application", application);
                rows.push(context! { ballot => show("Ballot", ballot), application, is_lapsed });
            }
        }
    }
    Ok(rows)
}

fn name_failure(error: &ShopError) -> &str {
    match error.reason.as_str() {
        "INVALID_FIELD" => "BALLOT_CHOICE",
        "PRESALE_ONLY" => "BALLOT_MEMBERS",
        "" => "FAILED",
        reason => reason,
    }
}
