//! The steps of the job that create, change and publish dates.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use earlybird_core::catalog::PerformanceSpec;
use earlybird_core::node::Node;
use earlybird_core::runtime::time::to_store;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{RequestStamp, State, Timestamp};
use earlybird_persistence::{
    Bucket, CreateOutcome, Fingerprint, NewPerformance, PerformanceId, RequestId, VenueId,
};
use earlybird_proto::{Masked as _, v1};
use futures::StreamExt as _;
use tokio::time::Instant;

use super::super::CatalogService;
use super::super::defaults::choose_zone;
use super::super::hall_starts::{HallClaim, HallDate};
use super::super::hints::changed_hints;
use super::super::performance::check_spec;
use super::super::rooms::{join_rooms, named_rooms, require_same_sign_in};
use super::super::update::{TermsPlan, wire_present};
use super::moves::find_arrival;
use super::parts::{Part, Stage};
use super::plan::Step;
use super::request::find_id;
use super::terms::{list_changed_fields, list_fixed_times, put_stated_values, to_comparable};
use super::writer::{Progress, Writer, list_pending, read_versions};
use crate::api::errors::{Problem, Reason};
use crate::api::wire::validate;
use crate::api::wire::violations::Violations;

/// A node loads few performances at a time, and buyers need the other turns.
const CONCURRENT_LOADS: usize = 4;
/// Changes that are under way together share their commits.
const CONCURRENT_CHANGES: usize = 64;

/// Keeps other callers from the starts that these steps take, and checks that no date has them.
async fn claim_starts(writer: &Writer<'_>, part: &Part, steps: &[Step]) -> Result<HallClaim, Problem> {
    let arrive = |step: &Step| {
        let (hall, start_ms) = find_arrival(step)?;
        Some((find_id(&step.change.name).into(), find_id(hall).into(), Timestamp(start_ms)))
    };
    let wanted: Vec<HallDate> = steps.iter().filter_map(arrive).collect();
    // A date of an earlier step has left already, unless another caller has moved it back.
    let own = steps.iter().map(|step| &step.change.name);
    let leaving: HashSet<PerformanceId> =
        own.filter(|name| part.leaving.contains(name)).map(|name| find_id(name).into()).collect();
    HallClaim::take(&writer.api.node, &wanted, &leaving).await
}

/// Creates the dates in one transaction.
pub(super) async fn create_dates(
    writer: &Writer<'_>,
    part: &Part,
    steps: &[Step],
) -> Result<Progress, Problem> {
    let claim = claim_starts(writer, part, steps).await?;
    let outcome = store_dates(writer, part, steps).await;
    claim.release_after(&writer.api.node, &outcome).await;
    outcome
}

async fn store_dates(writer: &Writer<'_>, part: &Part, steps: &[Step]) -> Result<Progress, Problem> {
    let node = &writer.api.node;
    let (catalog, now) = (CatalogService::new(Arc::clone(node)), node.clock.now());
    let (mut halls, mut rows, mut with_timers) = (HashMap::new(), Vec::new(), Vec::new());
    for step in steps {
        let (_, after) = read_versions::<v1::Performance>(&step.change)?;
        let (id, venue) = (PerformanceId::from(find_id(&after.name)), VenueId::from(find_id(&after.venue)));
        if !halls.contains_key(&venue) {
            let imported = catalog.find_venue(&venue).await?;
            let hints = changed_hints(&catalog.present_changes(&venue).await?)?;
            let hints = hints.filter(|hints| *hints != imported.venue.hints());
            halls.insert(venue.clone(), (imported, hints));
        }
        let ((hall, hints), mut wrong) = (&halls[&venue], Violations::default());
        let terms = v1::Performance { draft: after.draft || part.creates_drafts, ..after.clone() };
        let mut spec = PerformanceSpec {
            hints: hints.clone(),
            ..check_spec(&terms, &hall.venue.layout.0, now, &mut wrong)
        };
        wrong.into_result(Reason::InvalidPerformance)?;
        spec.settings.set_order_id_salt(node.clock.machine().draw_u64() as u32);
        let rooms = named_rooms(&spec.settings);
        if !rooms.is_empty() {
            require_same_sign_in(node, &id, &spec.settings, &[]).await?;
            join_rooms(node, &id, &rooms).await?;
        }
        if !terms.draft && spec.settings.allotments().iter().any(|allotment| allotment.release_at().is_some())
        {
            with_timers.push(id.clone());
        }
        let internal = |what: String| Problem::new(Reason::Internal, what);
        rows.push(NewPerformance {
            bucket: Bucket::new(earlybird_cluster::bucket_of(id.as_str()))
                .ok_or_else(|| internal("no bucket".into()))?,
            request_id: RequestId(writer.name_request(&after.name).into_bytes()),
            fingerprint: Fingerprint(0),
            body: spec.encode().map_err(|error| internal(error.to_string()))?.into(),
            created_at: to_store(now),
            id,
            venue,
        });
    }
    let outcomes = node.store.create_performances(&rows).await?;
    for id in with_timers {
        // Only a loaded performance has timers. If another node owns it, the first call there starts them.
        let _ = node.directory.get_shard(&id).await;
    }
    let is_created = |outcome: &&_| matches!(outcome, CreateOutcome::Created | CreateOutcome::Replayed(_));
    let done = outcomes.iter().take_while(is_created).count();
    let taken =
        || Problem::new(Reason::PerformanceExists, "another caller has created it since the plan was made");
    Ok(Progress { done, problem: (done < steps.len()).then(taken) })
}

/// Changes or publishes dates, until one fails or has another owner.
pub(super) async fn change_dates(
    writer: &Writer<'_>,
    part: &Part,
    steps: &[Step],
) -> Result<Progress, Problem> {
    let node = &writer.api.node;
    let view = node.cluster.view();
    let is_own = |step: &&Step| {
        let owner = view.owner_of(find_id(&step.change.name)).and_then(|owner| owner.node.as_ref());
        owner.is_some_and(|owner| owner.id == *node.cluster.node())
    };
    // The first step is always tried: if another node owns it, its refusal moves the job there.
    let steps = &steps[..steps.iter().take_while(is_own).count().max(1)];
    let loads: Vec<_> = steps.iter().map(|step| writer.api.find_shard(find_id(&step.change.name))).collect();
    let (shards, load_problem) = run_in_order(loads, CONCURRENT_LOADS).await;
    let steps = &steps[..shards.len()];
    let zones = read_zones(node, &shards).await?;
    let claim = claim_starts(writer, part, steps).await?;
    let concurrency = if part.leaving.is_empty() { CONCURRENT_CHANGES } else { 1 };
    let change = |(step, shard): (_, _)| change_date(writer, (part.stage(), step), shard, &zones);
    let (changed, problem) = run_in_order(steps.iter().zip(&shards).map(change).collect(), concurrency).await;
    // Lists have the changes when the job ends. If this fails, they follow within seconds.
    drop(node.shows.report_now(&shards).await);
    // After an unknown outcome, a write may still arrive, so the claim is left to expire.
    if problem.is_none() {
        claim.release(node).await;
    }
    Ok(Progress { done: changed.len(), problem: problem.or(load_problem) })
}

/// Returns the results before the first failure, and that failure.
async fn run_in_order<T>(
    tasks: Vec<impl Future<Output = Result<T, Problem>>>,
    concurrency: usize,
) -> (Vec<T>, Option<Problem>) {
    let (mut outcomes, mut results) = (futures::stream::iter(tasks).buffered(concurrency), Vec::new());
    while let Some(outcome) = outcomes.next().await {
        match outcome {
            Ok(result) => results.push(result),
            Err(problem) => return (results, Some(problem)),
        }
    }
    (results, None)
}

/// The own time zone of each hall, which is empty if it has none.
async fn read_zones(node: &Node, shards: &[Arc<Shard>]) -> Result<HashMap<VenueId, Box<str>>, Problem> {
    let mut zones = HashMap::new();
    for venue in shards.iter().map(|shard| &shard.performance().venue) {
        if !zones.contains_key(venue) {
            let changes = node.store.venue_changes(venue, venue).await?.pop();
            zones.insert(venue.clone(), changes.map(|changes| changes.time_zone).unwrap_or_default());
        }
    }
    Ok(zones)
}

async fn change_date(
    writer: &Writer<'_>,
    (stage, step): (Stage, &Step),
    shard: &Arc<Shard>,
    zones: &HashMap<VenueId, Box<str>>,
) -> Result<(), Problem> {
    let (api, name, info) = (writer.api, &step.change.name, shard.performance());
    let (hall_zone, seller) =
        (&*zones[&info.venue], api.node.catalog.sellers.find_seller_of(info.id.as_str()).await?);
    let zone = choose_zone(&api.node, info.id.as_str(), hall_zone).await?;
    let id = validate::request_id(&writer.name_request(&format!("{name} {stage:?}")).to_string())?;
    let (stamp, expires_at) =
        (RequestStamp { id, fingerprint: 0 }, Instant::now() + api.config.request_timeout);
    loop {
        let read = |state: &_| {
            (wire_present(info, state), State::has_answered(state, id), State::cancelled_at(state))
        };
        let (present, is_answered, cancelled_at) = api.read_durably(shard, read).await?;
        let wanted = match stage {
            _ if is_answered => None,
            Stage::Publishing => (present.draft && cancelled_at.is_none())
                .then(|| (v1::Performance { draft: false, ..present.clone() }, Vec::new())),
            _ => plan_terms(step, &present, (hall_zone, &seller))?,
        };
        let Some((wanted, fixed_times)) = wanted else { return Ok(()) };
        let plan = |present: &v1::Performance| {
            Ok(TermsPlan {
                fields: list_changed_fields(present, &wanted),
                wanted: wanted.clone(),
                is_correction: step.is_correction,
                is_hall_claimed: true,
                fixed_times: fixed_times.clone(),
                postponement: None,
            })
        };
        match Box::pin(api.replace_terms(
            &writer.caller,
            (shard, &zone),
            (stamp, &present.etag),
            plan,
            expires_at,
        ))
        .await
        {
            // Another caller was faster, perhaps with other fields.
            Err(problem) if problem.reason == Reason::EtagMismatch => {}
            outcome => return outcome.map(drop),
        }
    }
}

/// The terms that a step makes of the present ones, and their fixed times. None if they have its values already.
fn plan_terms(
    step: &Step,
    present: &v1::Performance,
    zones: (&str, &v1::Seller),
) -> Result<Option<(v1::Performance, Vec<String>)>, Problem> {
    let ((Some(before), after), Some(stated)) =
        (read_versions::<v1::Performance>(&step.change)?, &step.stated)
    else {
        return Err(Problem::new(Reason::StoreCorrupt, "a step of the plan has no terms"));
    };
    let [now, before, after] = [present, before, after].map(to_comparable);
    let mut changed = step.change.fields.clone();
    changed.retain(|path| step.written.contains(path));
    if list_pending(&now, (&before, &after), &changed)?.is_empty() {
        return Ok(None);
    }
    // A stated value that the plan has not changed gives way to a newer one.
    let mut written = step.written.clone();
    written.retain(|path| changed.contains(path) || now.has_same(&before, path));
    let mut wrong = Violations::default();
    let wanted = put_stated_values(Some(present), (stated, &written), zones, &mut wrong);
    wrong.into_result(Reason::InvalidPerformance)?;
    Ok(Some((wanted, list_fixed_times(stated, &written))))
}
