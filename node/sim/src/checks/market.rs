//! The checks of the market: its journal obeys its model, has each acknowledged change, and agrees with the provider and the feed.

use earlybird_engine::{Entry, Event, RefundReason, RequestId};
use earlybird_proto::v1::change::Type;
use uuid::Uuid;

use super::audit::find_spare_violations;
use super::market_journal::MarketJournal;
use super::records::Records;
use crate::clients::Crowd;
use crate::describe::describe_call;
use crate::methods::message;
use crate::situations::Situation;
use crate::told::Attempt;

/// The events that the feed reports as one change each.
const REPORTED: [(&str, Type); 7] = [
    ("transfer_offered", Type::TransferOffered),
    ("transfer_cancelled", Type::TransferCancelled),
    ("transfer_accepted", Type::Transferred),
    ("transfer_returned", Type::TransferReturned),
    ("listed", Type::Listed),
    ("listing_ended", Type::ListingEnded),
    ("resold", Type::Resold),
];

pub(super) fn find_owed(records: &Records<'_>) -> Vec<String> {
    let Some(MarketJournal { name, model, payments, .. }) = &records.market else { return Vec::new() };
    let mut owed = Vec::from_iter(model.find_owed(records.now));
    if model.owes_refund() || model.orders.values().any(|order| order.is_paying || order.refund.is_some()) {
        owed.push(format!("progress: a payment or a refund of {name} is never settled"));
    }
    for line in payments {
        let orders = || model.orders.values().filter(|order| order.payment_key == line.payment_key);
        let booked: i64 = orders().map(|order| order.captured_minor - order.refunded_minor).sum();
        let lines = payments.iter().filter(|other| other.payment_key == line.payment_key);
        let kept: i64 = lines.map(|line| line.captured_amount - line.refunded_amount).sum();
        if kept != booked {
            owed.push(format!(
                "I3: of payment {} the provider keeps {kept}, and the journal {booked}",
                line.payment_key
            ));
        }
    }
    owed
}

pub(super) async fn check_market(crowd: &Crowd, records: &Records<'_>) -> Vec<String> {
    let Some(MarketJournal { name, entries, .. }) = &records.market else { return Vec::new() };
    let mut violations = Vec::new();
    entries.iter().flat_map(find_situations).for_each(|situation| crowd.around.world.count(situation));
    for call in records.told.calls.iter().filter(|call| call.client.starts_with("trader")) {
        let Some(id) = call.request.id().and_then(|id| Uuid::try_parse(id).ok()) else { continue };
        let id = RequestId(id.into_bytes()).hashed();
        let count = entries.iter().filter(|entry| entry.request.is_some_and(|stamp| stamp.id == id)).count();
        let possible = usize::from(call.attempts.iter().any(Attempt::is_acknowledged))
            ..=usize::from(call.may_be_executed());
        if !possible.contains(&count) {
            violations.push(format!("I8: {count} entries are of {}", describe_call(call)));
        }
    }
    let auditor = crowd.hire("auditor", 0);
    violations.extend(find_spare_violations(crowd, name).await);
    let (kind, reported) = auditor.dice.pick(&REPORTED);
    let count = entries.iter().flat_map(|entry| &entry.events).filter(|event| event.kind() == kind).count();
    let read =
        message!(ReadChangesRequest { performances: vec![name.clone()], types: vec![reported.into()] });
    let told = auditor
        .demand_all(None, read)
        .await
        .map(|pages| pages.iter().map(|page| page.changes.len()).sum::<usize>());
    if told.as_ref().ok().is_none_or(|told| *told < count) {
        violations.push(format!("feed: it has {told:?} of {count} events {kind} of {name}"));
    }
    violations
}

fn find_situations(entry: &Entry) -> impl Iterator<Item = Situation> {
    entry.events.iter().enumerate().filter_map(|(part, event)| match event {
        Event::GroupOffered { .. } => Some(Situation::GroupOffered),
        Event::RefundBegun { reason: RefundReason::Resale, amount_minor: 1.., .. } if part == 0 => {
            Some(Situation::PayoutQueued)
        }
        Event::ListingRecalled(_) => Some(Situation::ListingRecalled),
        Event::TransferReturned { transfer, .. } if transfer.is_void => Some(Situation::TransferVoided),
        _ => None,
    })
}
