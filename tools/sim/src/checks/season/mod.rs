//! The checks of the [season](crate::season). `watch.rs` has the rules that hold at every moment, and `history.rs`
//! traces each change of a date to a request.

mod history;
mod watch;

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, ensure};
use earlybird_persistence::{CurrentPerformance, JobRow, JobState, Store, UnixMillis};
use earlybird_proto::v1;
use uuid::Uuid;

pub(crate) use self::watch::watch_season;
use super::records::Records;
use crate::clients::Crowd;
use crate::describe::describe_call;
use crate::methods::Request;
use crate::season::{SEASON_PREFIX, Season};
use crate::told::Call;

/// Parts of the errors of a job that the script can cause. A fault must never make a job fail.
const EXPECTED_FAILURES: [&str; 3] = ["another caller has changed", "has this hall and start", "cancelled"];

/// A call of `ApplyShow` that has got a job.
struct AcceptedCall<'c> {
    call: &'c Call,
    request: &'c v1::ApplyShowRequest,
    has_succeeded: bool,
}

pub(super) async fn check_season(crowd: &Crowd, records: &Records<'_>, store: &dyn Store) -> Option<String> {
    let checked = check_jobs_and_dates(crowd, records, records.told.season.as_ref()?, store).await;
    checked.err().map(|error| format!("shows: {error:#}"))
}

async fn check_jobs_and_dates(
    crowd: &Crowd,
    records: &Records<'_>,
    season: &Season,
    store: &dyn Store,
) -> Result<()> {
    let calls: BTreeMap<Uuid, &Call> =
        records.told.calls.iter().filter_map(|call| Some((call.request.id()?.parse().ok()?, call))).collect();
    let mut accepted = Vec::new();
    for id in &season.jobs {
        let job = store.job(id).await?.context("a job is gone")?;
        accepted.push(check_job(&job, &calls).with_context(|| format!("the job {id}"))?);
        ensure!(store.show_plan_part(id, 0).await?.is_none(), "the job {id} has ended, and keeps its plan");
    }
    for date in list_dates(store).await? {
        let checked = history::check_history(&crowd.around.world, store, &date.row, &accepted, &calls).await;
        checked.with_context(|| date.row.id.to_string())?;
    }
    for AcceptedCall { call, request, .. } in accepted.iter().filter(|accepted| accepted.has_succeeded) {
        for date in request.groups.iter().flat_map(|group| &group.dates) {
            let exists = store.performance(&date.id.as_str().into()).await?.is_some();
            ensure!(exists, "{} is missing after the job of {}", date.id, describe_call(call));
        }
    }
    Ok(())
}

fn check_job<'c>(job: &JobRow, calls: &BTreeMap<Uuid, &'c Call>) -> Result<AcceptedCall<'c>> {
    let call = job.job.request.and_then(|(id, _)| calls.get(&Uuid::from_bytes(id.0)));
    let call = call.context("no client has asked for it")?;
    let Request::ApplyShow(request) = &*call.request else {
        anyhow::bail!("{} has made it", describe_call(call))
    };
    ensure!(call.may_be_executed(), "{} was refused, and has made it", describe_call(call));
    let error = job.error.as_deref().unwrap_or_default();
    ensure!(
        job.state != JobState::Failed || EXPECTED_FAILURES.iter().any(|part| error.contains(part)),
        "it fails with {error:?}, for {}",
        describe_call(call)
    );
    Ok(AcceptedCall { call, request, has_succeeded: job.state == JobState::Succeeded })
}

async fn list_dates(store: &dyn Store) -> Result<Vec<CurrentPerformance>> {
    let mut dates =
        store.list_current_performances(UnixMillis(0), Some(&SEASON_PREFIX.into()), 1_000).await?;
    dates.retain(|date| date.row.id.as_str().starts_with(SEASON_PREFIX));
    Ok(dates)
}
