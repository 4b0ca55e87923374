//! Traces each change in the journal of a date to a request that may make it.
//!
//! An entry of the script has its request id. The other entries must follow the jobs in their order, with at most one
//! change for each job. So no job repeats a postponement, and no outdated file undoes a newer change.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, ensure};
use earlybird_core::catalog::PerformanceSpec;
use earlybird_engine::{Entry, Event, RequestId, Settings, Timestamp, decode_entry};
use earlybird_persistence::{PerformanceRow, Sequence, Store};
use uuid::Uuid;

use super::AcceptedCall;
use crate::describe::describe_call;
use crate::methods::Request;
use crate::season::{Field, Values, find_stated_values, list_values};
use crate::situations::Situation;
use crate::told::Call;
use crate::world::World;

/// The values that a request may write.
struct Permit<'c> {
    request: &'c Request,
    values: Values,
}

/// What an entry has changed, and which buyers the date had then.
#[derive(Debug, Default)]
struct DateChange {
    values: Values,
    is_postponement: bool,
    was_held: bool,
    was_sold: bool,
}

impl Permit<'_> {
    fn explains(&self, change: &DateChange) -> bool {
        let fits_postponement = match self.request {
            _ if !change.values.contains_key(&Field::Start) => !change.is_postponement,
            Request::PostponePerformance(_) => change.is_postponement,
            Request::UpdatePerformance(sent) if sent.correction => !change.is_postponement,
            Request::ApplyShow(sent) if sent.correction => !change.is_postponement,
            // A hold that has expired leaves the date without buyers again.
            _ if change.is_postponement => change.was_held,
            _ => !change.was_sold,
        };
        fits_postponement && is_part_of(&change.values, &self.values)
    }
}

fn is_part_of(part: &Values, whole: &Values) -> bool {
    part.iter().all(|(field, value)| whole.get(field) == Some(value))
}

fn read_values(title: &str, start: Option<Timestamp>, settings: &Settings) -> Values {
    list_values(title, settings.exchanges_max(), start.map(|start| start.0))
}

pub(super) async fn check_history(
    world: &World,
    store: &dyn Store,
    date: &PerformanceRow,
    accepted: &[AcceptedCall<'_>],
    calls: &BTreeMap<Uuid, &Call>,
) -> Result<()> {
    let (id, spec) = (date.id.as_str(), PerformanceSpec::decode(&date.body)?);
    let mut versions = vec![read_values(&spec.display_name, spec.start_time, &spec.settings)];
    let copy = calls.get(&Uuid::from_bytes(date.request_id.0)).filter(|call| call.may_be_executed());
    let creators = accepted.iter().map(|accepted| accepted.call).chain(copy.copied());
    let mut stated = creators.filter_map(|call| find_stated_values(&call.request, id));
    ensure!(stated.any(|values| is_part_of(&values, &versions[0])), "no accepted request has created it");

    let (mut permits, mut change) = (list_permits(id, accepted).into_iter(), DateChange::default());
    let mut is_draft = spec.settings.is_draft();
    for record in store.journal(&date.id, Sequence::NONE, 100_000).await? {
        let entry = decode_entry(&record.body)?;
        change.was_held |= entry.events.iter().any(|event| matches!(event, Event::Held { .. }));
        change.was_sold |= entry.events.iter().any(|event| matches!(event, Event::PaymentBegun { .. }));
        ensure!(!(change.was_held && is_draft), "entry {} sells a draft", entry.sequence);
        let Some(Event::TermsChanged { terms }) = entry.events.first() else { continue };
        let after = read_values(&terms.display_name, terms.start_time, &terms.settings);
        change.values = after.clone();
        change
            .values
            .retain(|field, value| versions.last().and_then(|before| before.get(field)) != Some(value));
        change.is_postponement = entry.events.iter().any(|event| matches!(event, Event::Postponed(_)));
        is_draft = terms.settings.is_draft();
        versions.push(after);

        if let Some(call) = find_cause(&entry, calls) {
            let values = find_stated_values(&call.request, id).unwrap_or_default();
            let is_explained =
                call.may_be_executed() && Permit { request: &call.request, values }.explains(&change);
            ensure!(is_explained, "{} must not make {change:?}", describe_call(call));
        } else if change.is_postponement || !change.values.is_empty() {
            let permit = permits.find(|permit| permit.explains(&change));
            permit.with_context(|| format!("no job may make entry {}: {change:?}", entry.sequence))?;
            if change.is_postponement {
                world.count_entry(Situation::JobPostponesSoldDate.describe(), &entry);
            }
        }
    }
    // A job skips a cancelled date.
    if store.cancellations(&date.id, &date.id).await?.is_empty() {
        check_nothing_is_lost(id, accepted, &versions)?;
    }
    Ok(())
}

fn find_cause<'c>(entry: &Entry, calls: &BTreeMap<Uuid, &'c Call>) -> Option<&'c Call> {
    let stamp = entry.request?;
    calls.iter().find(|(id, _)| RequestId(id.into_bytes()).hashed() == stamp.id).map(|(_, call)| *call)
}

/// A file may write only the values that differ from its base. A job that has not succeeded may have stored its base.
fn list_permits<'c>(date_id: &str, accepted: &[AcceptedCall<'c>]) -> Vec<Permit<'c>> {
    let (mut permits, mut possible_bases) = (Vec::new(), vec![Values::new()]);
    for AcceptedCall { call, request, has_succeeded } in accepted {
        let Some(stated) = find_stated_values(&call.request, date_id) else { continue };
        let mut values = stated.clone();
        if request.from_file && !request.overwrite {
            values.retain(|field, value| possible_bases.iter().any(|base| base.get(field) != Some(value)));
        }
        permits.push(Permit { request: &call.request, values });
        if request.from_file {
            possible_bases.retain(|_| !has_succeeded);
            possible_bases.push(stated);
        }
    }
    permits
}

/// The date has had each value that a successful job states.
fn check_nothing_is_lost(date_id: &str, accepted: &[AcceptedCall<'_>], versions: &[Values]) -> Result<()> {
    for AcceptedCall { call, .. } in accepted.iter().filter(|accepted| accepted.has_succeeded) {
        for (field, value) in find_stated_values(&call.request, date_id).unwrap_or_default() {
            let was_written = versions.iter().any(|version| version.get(&field) == Some(&value));
            ensure!(
                was_written,
                "{field:?} never becomes {value}, although the job of {} succeeds",
                describe_call(call)
            );
        }
    }
    Ok(())
}
