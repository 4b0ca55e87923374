//! A buyer's tickets, holds and waitlists, and the page of one order.

use std::collections::BTreeSet;

use earlybird_proto::v1::{self, SalesChannel, order::State};
use minijinja::{Value, context};

use super::linked_orders::{list_linked_orders, remember_linked_order};
use super::purchase::links::{is_at_provider, link_to_outcome};
use crate::access::{OpenedOrder, list_orders, open_order};
use crate::answer::Answer;
use crate::catalogue::{Event, performance_of};
use crate::node::Outcome;
use crate::values::{now_ms, show, to_ms};
use crate::visit::Visit;

/// An event stays among the coming ones this long after its start.
const RUNNING_MS: u64 = 12 * 3_600_000;
/// A page reloads this long for a refund. One that takes longer may take days.
const REFUND_WATCH_MS: u64 = 30_000;
/// The `decline_reason` of a bank transfer that the buyer or the staff have cancelled.
const DEPOSIT_CANCELLED: &str = "DEPOSIT_CANCELLED";

type PickAction = fn(&v1::LineActions) -> &Option<v1::OrderAction>;

const ACTIONS: [PickAction; 4] =
    [|line| &line.refund, |line| &line.exchange, |line| &line.transfer, |line| &line.resale];

pub(crate) async fn show_orders(visit: &Visit) -> Outcome<Answer> {
    let catalogue = &visit.shop.catalogue;
    let mut orders = Vec::new();
    let v1::ListVisitorOrdersResponse { orders: listed, claims, .. } = list_orders(visit).await?;
    let claims = claims.unwrap_or_default();
    let own_orders = Vec::from_iter(listed.iter().filter_map(|access| access.order.as_ref()));
    let applications = super::ballots::list_applications(visit, &claims.holds, &own_orders).await?;
    let names = own_orders
        .iter()
        .map(|order| &order.name)
        .chain(claims.received_tickets.iter().map(|tickets| &tickets.order));
    let linked = list_linked_orders(visit, &Vec::from_iter(names.cloned())).await?;
    for access in listed {
        let (order, event) = OpenedOrder::load(visit, access).await?;
        // A buyer who was about to transfer money must learn that the account is closed.
        let is_news = order.deposit_deadline.is_some()
            && (order.decline_reason != DEPOSIT_CANCELLED || event.performance.cancellation.is_some());
        if order.state() == State::Declined && !is_news {
            continue;
        }
        orders.push((
            to_ms(event.performance.start_time).unwrap_or(u64::MAX),
            describe_listed_order(&order, &event),
        ));
    }
    orders.sort_by_key(|(start, _)| *start);
    let coming =
        orders.split_off(orders.partition_point(|(start, _)| start.saturating_add(RUNNING_MS) < now_ms()));
    let (mut holds, mut waiting) = (Vec::new(), Vec::new());
    // A hold that is being paid is listed as its order.
    for hold in claims.holds.iter().filter(|hold| !hold.paying) {
        // A guest's seat map always has the hold. An account's may be for another of its ids.
        let link = if visit.account.is_none() && hold.ballot.is_empty() {
            format!("/{}", hold.performance)
        } else {
            format!("/pay/{}", hold.name)
        };
        holds.push(context! { link, hold => show("BuyerHold", hold), event => catalogue.read_event(&hold.performance).await?.show() });
    }
    for mut entry in claims.waitlist_entries.into_iter().chain(claims.group_entries) {
        entry.buyer_id = visit.choose_alias(&entry.buyer_id).to_owned();
        waiting.push(context! { entry => show("WaitlistEntry", &entry), event => catalogue.read_event(&entry.performance).await?.show() });
    }
    let mut received = Vec::new();
    for v1::ReceivedTickets { order, seats } in claims.received_tickets {
        received.push(
            context! { event => catalogue.read_event(performance_of(&order)).await?.show(), order, seats },
        );
    }
    let values = context! {
        received,
        applications,
        linked,
        coming => coming.into_iter().map(|(_, order)| order).collect::<Vec<_>>(),
        past => orders.into_iter().rev().map(|(_, order)| order).collect::<Vec<_>>(),
        account => minijinja::value::Serde(&visit.account),
        holds,
        waiting,
    };
    visit.render("orders.html", values)
}

pub(crate) async fn show_order(visit: &Visit) -> Outcome<Answer> {
    let access = open_order(visit).await?;
    remember_linked_order(visit);
    if access.order.is_none() || access.prices_hidden {
        let page = if access.prices_hidden { "tickets" } else { "received" };
        return Ok(Answer::go_to(&format!("/{page}/{}", visit.name())));
    }
    let (order, event) = OpenedOrder::load(visit, access).await?;
    if order.may_refund && is_at_provider(&order) {
        return Ok(Answer::go_to(&link_to_outcome(&order)));
    }
    let (mut offered_seats, mut refused_links) = (Vec::new(), Vec::new());
    if event.performance.transfer_policy.is_some() && !order.seats_left.is_empty() {
        let open = visit.shop.node.call(v1::ListTransfersRequest { order: order.name.clone() }).await?;
        for transfer in open.transfers {
            offered_seats.extend(transfer.seats);
            refused_links.extend(
                Some(transfer.undeliverable_email).filter(|email| !email.is_empty() && order.may_change),
            );
        }
    }
    let is_closed_account = order.state() == State::Declined && order.deposit_deadline.is_some();
    let values = context! {
        offered_seats,
        refused_links,
        resold_seats => Vec::from_iter(list_resold_seats(&order)),
        can_pay_again => is_closed_account && order.may_refund && is_active(visit, &order).await?,
        is_cancelling => order.state() == State::AwaitingDeposit && visit.form.find("cancelling").is_some(),
        failure => visit.form.text("failure"),
        email => order.contact.details.as_ref().filter(|_| !order.contact.mail_off).map(|details| details.email.as_str()),
        is_undeliverable => order.contact.undeliverable,
        giver => order.contact.payer_details.as_ref().filter(|_| !order.contact.mail_off).map(|giver| {
            context! { email => giver.email.as_str(), is_undeliverable => order.contact.payer_undeliverable }
        }),
        is_corrected => visit.form.find("corrected").is_some(),
        can_correct => order.may_correct,
        is_guest => visit.account.is_none(),
        sign_in => visit.offer_sign_in(&visit.path),
        ..describe_order(&order, &event)
    };
    visit.render("order.html", values)
}

/// Whether the order's hold can still be paid.
async fn is_active(visit: &Visit, order: &v1::Order) -> Outcome<bool> {
    let request = v1::GetHoldRequest { name: order.hold.clone(), buyer_id: order.buyer_id.clone() };
    Ok(visit.shop.node.ask(request).await?.is_ok_and(|hold| hold.state() == v1::hold::State::Active))
}

/// A resold seat leaves `resales` when its payout is refunded.
fn list_resold_seats(order: &v1::Order) -> BTreeSet<u32> {
    let payouts = order.refunds.iter().filter(|refund| refund.reason() == v1::refund::Reason::Resale);
    let owed = order.resales.iter().filter(|line| line.resold).map(|line| line.seat);
    payouts.flat_map(|refund| refund.seats.iter().copied()).chain(owed).collect()
}

/// A row of "My tickets" has no list of seats, so its words say where they are.
fn describe_listed_order(order: &OpenedOrder, event: &Event) -> Value {
    let away = [
        ("TRANSFERRED", order.transferred_seats.len()),
        ("LISTED", order.resales.iter().filter(|line| !line.resold).count()),
        ("RESOLD", list_resold_seats(order).len()),
    ];
    let away = Vec::from_iter(
        away.into_iter().filter(|(_, count)| *count > 0 && event.performance.cancellation.is_none()),
    );
    let is_only_resold = order.refunds.iter().all(|refund| refund.reason() == v1::refund::Reason::Resale);
    let is_settled = order.owed_minor == 0
        && matches!(order.state(), State::Paid | State::PartiallyRefunded | State::Refunded);
    let (status, notes) = match away.split_first() {
        Some(((first, _), others)) if is_settled && list_own_seats(order).is_empty() => (*first, others),
        Some(_) if is_settled && is_only_resold => ("PAID", &away[..]),
        _ => (name_status(order, event), &away[..]),
    };
    let away = Vec::from_iter(notes.iter().map(|&(state, count)| context! { state, count }));
    context! { status, away, ..describe_order(order, event) }
}

/// The values that all pages of an order have.
pub(super) fn describe_order(order: &OpenedOrder, event: &Event) -> Value {
    let performance = &event.performance;
    let (is_paid, is_on) = (is_paid(order), performance.cancellation.is_none());
    let bought_for =
        performance.former_starts.iter().find(|former| to_ms(former.change_time) >= to_ms(order.create_time));
    let actions = order.actions.clone().unwrap_or_default();
    let [refund, exchange, transfer, resale] = ACTIONS.map(|action| list_allowed_seats(order, action));
    // The simulators name hosts that do not exist.
    let is_simulated = ["https://receipts.example/", "https://receipts.stripe-sim.invalid/"]
        .iter()
        .any(|host| order.receipt_url.starts_with(host));
    let own_seats = list_own_seats(order);
    let is_at_counter = matches!(order.channel(), SalesChannel::BoxOfficeCash | SalesChannel::BoxOfficeCard);
    let is_recent = to_ms(order.update_time).is_some_and(|ms| now_ms() < ms + REFUND_WATCH_MS);
    let is_changing = match order.state() {
        State::Paying => true,
        // A transfer may take days, but the account of a cancelled event closes in a moment.
        State::AwaitingDeposit => !is_on,
        State::Refunding => is_recent && !is_at_counter,
        _ => false,
    };
    context! {
        can_transfer => !transfer.is_empty(),
        is_payer => order.may_refund,
        can_resell => !resale.is_empty(),
        refusals => list_refusals(&actions, &own_seats),
        own_seats => own_seats.clone(),
        order => show("Order", &v1::Order { buyer_id: order.alias.clone(), ..v1::Order::clone(order) }),
        event => event.show(),
        former_start => bought_for.filter(|former| former.start_time != performance.start_time).and_then(|former| to_ms(former.start_time)),
        has_tickets => is_on && !own_seats.is_empty() && is_paid,
        is_changing,
        status => name_status(order, event),
        full_refund_close => to_ms(actions.full_refund_close_time).filter(|_| is_paid),
        can_refund => !refund.is_empty(),
        exchanges_left => if exchange.is_empty() { 0 } else { actions.exchanges_left },
        allowed => context! { refund, exchange, transfer, resale },
        receipt_url => (!is_simulated).then_some(order.receipt_url.as_str()),
        is_at_counter,
        is_paid,
    }
}

/// The key in `[states]` that says what has happened to the order.
fn name_status(order: &v1::Order, event: &Event) -> &'static str {
    let is_cancelled = order.decline_reason == DEPOSIT_CANCELLED || event.performance.cancellation.is_some();
    let is_reverted = order.refunds.iter().any(|refund| {
        refund.reason() == v1::refund::Reason::DepositReverted && refund.state() != v1::refund::State::Failed
    });
    match order.state() {
        State::Declined if is_cancelled => "CANCELLED",
        State::Declined if order.deposit_deadline.is_some() => "DEPOSIT_EXPIRED",
        _ if is_reverted && order.seats_left.is_empty() => "DEPOSIT_REVERTED",
        _ if order.owed_minor != 0 => "REFUNDING",
        state => state.as_str_name(),
    }
}

fn is_paid(order: &v1::Order) -> bool {
    matches!(order.state(), State::Paid | State::PartiallyRefunded)
        || order.state() == State::Refunding && !order.seats_left.is_empty()
}

/// The seats that are neither transferred nor being refunded.
pub(super) fn list_own_seats(order: &v1::Order) -> Vec<u32> {
    let pending = order.refunds.iter().filter(|refund| {
        matches!(refund.state(), v1::refund::State::Pending | v1::refund::State::AwaitingAccount)
    });
    let gone: Vec<&u32> = pending.flat_map(|refund| &refund.seats).chain(&order.transferred_seats).collect();
    order.seats_left.iter().copied().filter(|seat| !gone.contains(&seat)).collect()
}

/// The seats for which the node offers an action.
pub(super) fn list_allowed_seats(order: &v1::Order, action: PickAction) -> Vec<u32> {
    let lines = order.actions.iter().flat_map(|actions| &actions.lines);
    lines
        .filter(|line| action(line).as_ref().is_some_and(|action| action.allowed))
        .map(|line| line.seat)
        .collect()
}

/// The keys in `[failures]` for the actions that the terms have, but that none of the buyer's seats allows now.
fn list_refusals(actions: &v1::OrderActions, own_seats: &[u32]) -> Vec<String> {
    let own: Vec<_> = actions.lines.iter().filter(|line| own_seats.contains(&line.seat)).collect();
    let name_refusal = |action: PickAction| {
        let each: Vec<_> = own.iter().flat_map(|line| action(line)).collect();
        let v1::OrderAction { reason, cause, .. } =
            each.first().filter(|_| each.iter().all(|action| !action.allowed))?;
        match (reason.as_str(), cause.as_str()) {
            (_, "DISABLED") | ("PERMISSION_DENIED" | "PERFORMANCE_CANCELLED", _) => None,
            (_, "TICKET_USED" | "REMAINING_SEATS") => Some(cause.clone()),
            ("RESALE_NOT_ALLOWED" | "TRANSFER_NOT_ALLOWED", _) => Some(reason.replace("NOT_ALLOWED", cause)),
            ("NOT_ENOUGH_SEATS" | "SEAT_GIVEN_BACK", _) => Some("EXCHANGE_NO_SEATS".to_owned()),
            _ => Some(reason.clone()),
        }
    };
    ACTIONS.into_iter().filter_map(name_refusal).collect()
}
