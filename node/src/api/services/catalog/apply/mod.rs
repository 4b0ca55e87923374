//! `ApplyShow`: one call that creates or changes a show with its dates, rooms, codes and ballots.
//!
//! ```text
//!  request ──► planning.rs ──► Plan ──► violations: nothing changes
//!                 ▲              ├────► dry run: the changes and their etag
//!      what is stored, and       └────► parts.rs ──► one transaction: job and plan ──► job.rs, on any node
//!      the bases of merge.rs
//! ```
//!
//! An organiser has one open job. The store takes a plan only if no other job of the organiser has begun since the
//! planning did. Other methods can change a resource at any time, so each step compares before it writes.

mod ballots;
mod campaigns;
mod code_sets;
mod dates;
mod final_dates;
mod groups;
mod halls;
mod identity;
mod job;
mod merge;
mod moves;
mod other_dates;
mod parts;
mod plan;
mod planning;
mod request;
mod room_dates;
mod rooms;
mod scope;
mod show;
mod sign_in;
mod starts;
mod stored_dates;
mod terms;
mod usual_terms;
mod write_dates;
mod writer;
mod zones;

use std::time::Duration;

use earlybird_core::jobs::Arguments;
use earlybird_persistence::{Fingerprint, JobId, JobRow, RequestId, ShowJobOutcome};
use earlybird_proto::v1::{self, planned_resource::Resource as Planned};
use prost::Message as _;
use xxhash_rust::xxh3::xxh3_64;

pub(crate) use job::ApplyShowJob;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::jobs::{ORGANISER_ARGUMENT, wire_job};
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};
use plan::Plan;
use planning::Planning;

const RETRY_WHILE_BUSY: Duration = Duration::from_millis(200);

impl Api {
    pub(in crate::api::services) async fn apply_show(
        &self,
        caller: &Caller,
        mut request: v1::ApplyShowRequest,
    ) -> Result<v1::ApplyShowResponse, Problem> {
        let organiser = request::check_request(caller, &request)?;
        let request_id = std::mem::take(&mut request.request_id);
        let planning = Planning { api: self, caller, request: &request, organiser: &organiser };
        if request.validate_only {
            let (plan, performances) = Box::pin(planning.make_plan()).await?;
            if !request.list_violations || plan.violations.is_empty() {
                check_plan(&plan, &request)?;
            }
            return Ok(describe_plan(&plan, performances));
        }
        let stamp =
            (validate::stored_request_id(&request_id)?, Fingerprint(xxh3_64(&request.encode_to_vec())));
        let last_job = self.node.store.last_show_job(&organiser).await?;
        // This follows the read. Otherwise a retry could take its own first attempt for another caller's job.
        if let Some(first) = self.node.jobs.find_started(job::KIND, stamp).await? {
            return Ok(describe_retry(&first));
        }
        if let Some(open) = last_job.as_ref().filter(|job| job.is_open) {
            return Err(busy().with_fact("job", names::of_job(&open.id)));
        }
        let (plan, performances) = Box::pin(planning.make_plan()).await?;
        if let Err(problem) = check_plan(&plan, &request) {
            // Another attempt of this request may have started its job during the planning.
            let first = self.node.jobs.find_started(job::KIND, stamp).await?;
            return first.as_ref().map(describe_retry).ok_or(problem);
        }
        let response = describe_plan(&plan, performances);
        let after = last_job.map(|job| job.id);
        let job = self.start_plan(caller, plan, (&organiser, after.as_ref()), stamp).await?;
        Ok(v1::ApplyShowResponse { job: Some(wire_job(&job)), ..response })
    }

    /// A plan without steps gets a job too. It stores the bases, and makes a later retry harmless.
    async fn start_plan(
        &self,
        caller: &Caller,
        plan: Plan,
        (organiser, after): (&str, Option<&JobId>),
        stamp: (RequestId, Fingerprint),
    ) -> Result<JobRow, Problem> {
        let view = self.node.cluster.view();
        let find_owner = |name: &str| Some(view.owner_of(request::find_id(name))?.node.as_ref()?.id.clone());
        let parts = parts::cut_parts(plan.steps, plan.bases, find_owner);
        let steps: usize = parts.iter().map(|part| part.steps.len()).sum();
        let mut arguments = Arguments::from([(job::STEPS.to_owned(), steps.to_string())]);
        arguments.extend(caller.subject().map(|subject| (job::BY.to_owned(), subject.to_owned())));
        arguments
            .extend((!organiser.is_empty()).then(|| (ORGANISER_ARGUMENT.to_owned(), organiser.to_owned())));
        let job = self.node.jobs.describe_job(job::KIND, &arguments, stamp);
        let parts: Vec<_> = parts.into_iter().map(|part| part.encode_to_vec().into()).collect();
        match self.node.store.create_show_job(&job, organiser, after, &parts).await? {
            ShowJobOutcome::Created => Ok(self.node.jobs.announce(&job.id).await?),
            ShowJobOutcome::Replayed(first) => Ok(first),
            ShowJobOutcome::RequestIdReused => Err(Problem::request_id_reused()),
            ShowJobOutcome::Outdated => Err(busy()),
        }
    }
}

fn busy() -> Problem {
    Problem::new(Reason::Overloaded, "another change of this organiser's shows is under way")
        .retry_after(RETRY_WHILE_BUSY)
}

fn check_plan(plan: &Plan, request: &v1::ApplyShowRequest) -> Result<(), Problem> {
    if let Some(name) = &plan.outdated {
        return Err(Problem::new(Reason::EtagMismatch, format!("{name} was changed since it was read")));
    }
    let mut wrong = Violations::default();
    for v1::Finding { origin, field, message, .. } in &plan.violations {
        wrong.add(format!("{origin}.{field}").trim_matches('.'), message);
    }
    wrong.into_result(Reason::InvalidField)?;
    if !request.plan_etag.is_empty() && request.plan_etag != plan.etag() {
        return Err(Problem::new(
            Reason::EtagMismatch,
            "the changes are no longer those of plan_etag; review them again",
        ));
    }
    Ok(())
}

fn describe_plan(plan: &Plan, performances: Vec<String>) -> v1::ApplyShowResponse {
    let mut response =
        v1::ApplyShowResponse { warnings: plan.warnings.clone(), performances, ..Default::default() };
    if plan.violations.is_empty() {
        response.changes = plan.steps.iter().map(|step| shorten_change(step.change.clone())).collect();
        response.plan_etag = plan.etag();
    } else {
        response.violations.clone_from(&plan.violations);
    }
    response
}

/// Leaves out a date's lists of seats that do not change, which would be most of a response.
fn shorten_change(mut change: v1::PlannedChange) -> v1::PlannedChange {
    let [before, after] = [&mut change.before, &mut change.after].map(|it| it.as_mut()?.resource.as_mut());
    if let (Some(Planned::Performance(before)), Some(Planned::Performance(after))) = (before, after) {
        fn clear_same<T: PartialEq>(before: &mut Vec<T>, after: &mut Vec<T>) {
            if before == after {
                (*before, *after) = (Vec::new(), Vec::new());
            }
        }
        clear_same(&mut before.allotments, &mut after.allotments);
        clear_same(&mut before.seat_prices, &mut after.seat_prices);
        clear_same(&mut before.seat_notes, &mut after.seat_notes);
    }
    change
}

fn describe_retry(first: &JobRow) -> v1::ApplyShowResponse {
    v1::ApplyShowResponse { job: Some(wire_job(first)), ..Default::default() }
}
