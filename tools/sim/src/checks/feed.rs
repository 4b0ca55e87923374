//! Readers of the change feed get every change once and in order. The receiver of webhooks gets each at least once, in order.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_proto::v1::change::Type;
use earlybird_proto::{names, v1};

use super::reads::strip_scan;
use super::records::Records;
use crate::describe::describe_difference;
use crate::methods::{Request, message};
use crate::model::{Outside, wire_time};
use crate::told::FeedReading;

pub(super) fn check_feeds(records: &Records<'_>) -> Vec<String> {
    let read = records.told.feeds.iter().filter_map(|reading| check_reading(records, reading));
    read.map(|fault| format!("feed: {fault}"))
        .chain(check_deliveries(records).map(|fault| format!("webhooks: {fault}")))
        .collect()
}

pub(super) fn strip_change(outside: &Outside<'_>, mut change: v1::Change) -> v1::Change {
    outside.hide_erased(&mut change.buyer_id);
    if change.seats.is_empty() {
        change.taxes.clear();
    }
    let scan = change.scan.take().map(strip_scan);
    v1::Change { caused_by: String::new(), scan, ..change }
}

/// The changes of each performance in order, and those of members and coupons under the empty name.
fn list_expected(records: &Records<'_>, types: &[i32]) -> BTreeMap<String, Vec<v1::Change>> {
    let describe = |(number, change): &(u64, earlybird_persistence::PersonChange)| {
        message!(Change {
            id: format!("people/changes/{number}-0-{}", change.at.0),
            r#type: Type::from_str_name(&change.kind).unwrap_or_default().into(),
            change_time: wire_time(change.at.0),
            buyer_id: change.member.to_string(),
            coupon: change.coupon.map(names::of_coupon).unwrap_or_default(),
            expire_time: change.expires_at.and_then(|at| wire_time(at.0)),
        })
    };
    let sold = records.journals.iter().map(|journal| {
        (journal.name.clone(), journal.changes.iter().map(|change| change.wire.clone()).collect())
    });
    let mut expected: BTreeMap<String, Vec<v1::Change>> =
        sold.chain([(String::new(), records.people.iter().map(describe).collect())]).collect();
    expected
        .values_mut()
        .for_each(|changes| changes.retain(|change| types.is_empty() || types.contains(&change.r#type)));
    expected
}

/// The readers have stopped after the sale had settled. Only later changes may be missing.
fn check_reading(records: &Records<'_>, reading: &FeedReading) -> Option<String> {
    let may_lose_commits = records.sale().may_lose_commits;
    if reading.has_restarted && !may_lose_commits {
        return Some("a cursor is refused".into());
    }
    let ids: BTreeSet<&str> = reading.changes.iter().map(|change| &*change.id).collect();
    for (name, expected) in list_expected(records, &reading.filter.types) {
        let is_wanted = reading.filter.performances.is_empty() || reading.filter.performances.contains(&name);
        let mut told = reading.changes.iter().filter(|change| change.performance == name);
        for expected in expected.into_iter().filter(|_| is_wanted) {
            let is_due = crate::model::to_time(expected.change_time) < Some(reading.complete_until);
            if may_lose_commits {
                if is_due && !ids.contains(&*expected.id) {
                    return Some(format!("{} is missing", expected.id));
                }
                continue;
            }
            let Some(told) = told.next() else {
                return is_due.then(|| format!("{} is missing", expected.id));
            };
            let is_caused = !told.caused_by.is_empty();
            let [expected, told] =
                [expected, told.clone()].map(|change| strip_change(&records.outside, change));
            if expected != told || !is_caused {
                return Some(format!(
                    "{} {}: {}",
                    expected.r#type().as_str_name(),
                    expected.id,
                    describe_difference(&expected, &told)
                ));
            }
        }
        if let Some(extra) = told.next().filter(|_| !may_lose_commits) {
            return Some(format!("{} is not in the journal, or comes twice", extra.id));
        }
    }
    None
}

/// The first change of a performance that the receiver is still owed.
pub(super) fn find_undelivered(records: &Records<'_>) -> Option<String> {
    // An open stream does not always notice that a failover has reused the numbers of lost commits.
    let receiver = records.sale().receiver.as_ref().filter(|_| !records.sale().may_lose_commits)?;
    let accepted: BTreeSet<&str> = records
        .arrivals
        .iter()
        .filter(|arrival| arrival.is_accepted)
        .map(|arrival| &*arrival.change_id)
        .collect();
    let mut expected = list_expected(records, &receiver.types).into_values().flatten();
    expected
        .find(|change| !accepted.contains(&*change.id) && !is_named_by_operator(records, &change.id))
        .map(|change| change.id)
}

/// Whether the change was skipped or replayed, which takes it out of the order.
fn is_named_by_operator(records: &Records<'_>, id: &str) -> bool {
    records.told.calls.iter().any(|call| match &*call.request {
        Request::SkipDelivery(v1::SkipDeliveryRequest { change, .. })
        | Request::ReplayDelivery(v1::ReplayDeliveryRequest { change, .. }) => {
            id.strip_prefix(change).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
        }
        _ => false,
    })
}

fn check_deliveries(records: &Records<'_>) -> Option<String> {
    let receiver = records.sale().receiver.as_ref().filter(|_| !records.sale().may_lose_commits)?;
    let expected = list_expected(records, &receiver.types);
    let mut accepted = BTreeSet::new();
    for arrival in records
        .arrivals
        .iter()
        .filter(|arrival| arrival.body["type"] != "TEST" && !arrival.change_id.contains("/spare-"))
    {
        let id = &arrival.change_id;
        let found = expected
            .values()
            .find_map(|changes| Some((changes, changes.iter().position(|change| change.id == *id)?)));
        let Some((changes, index)) = found else {
            return Some(format!("{id} is not in the journal, or not of a wanted type"));
        };
        if arrival.body["type"] != changes[index].r#type().as_str_name() || arrival.body["data"]["id"] != **id
        {
            return Some(format!("{id} has the body {}", arrival.body));
        }
        let previous = index
            .checked_sub(1)
            .map(|previous| &changes[previous].id)
            .filter(|previous| !accepted.contains(previous));
        if let Some(previous) = previous
            .filter(|previous| !is_named_by_operator(records, previous) && !is_named_by_operator(records, id))
        {
            return Some(format!("{id} arrives at {} ms, before {previous} is accepted", arrival.at.ms));
        }
        accepted.extend(arrival.is_accepted.then_some(id));
    }
    None
}
