//! The job that carries out a stored plan. Its cursor is the number of a part and the number of a step in it.

use std::sync::{Arc, Weak};

use async_trait::async_trait;
use earlybird_core::jobs::{Arguments, JobKind, Step as JobStep, StepError};
use earlybird_persistence::{AppliedFileRow, JobProgress, JobRow};
use prost::Message as _;
use tonic::Code;

use super::ballots::write_ballot;
use super::campaigns::write_campaign;
use super::code_sets::write_code_set;
use super::halls::write_hall;
use super::parts::{Part, Stage};
use super::plan::Step;
use super::request::find_id;
use super::rooms::write_room;
use super::show::write_show;
use super::write_dates::{change_dates, create_dates};
use super::writer::{Progress, Writer};
use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason};

pub(super) const KIND: &str = "apply-show";
/// The arguments of the job. `BY` is the subject of the caller's token, and is missing without tokens.
pub(super) const BY: &str = "by";
pub(super) const STEPS: &str = "steps";

pub(crate) struct ApplyShowJob(pub(crate) Weak<Api>);

#[async_trait]
impl JobKind for ApplyShowJob {
    fn name(&self) -> &'static str {
        KIND
    }

    fn check(&self, _: &Arguments) -> Result<(), String> {
        Err("only ApplyShow starts a job of this kind".to_owned())
    }

    async fn do_step(&self, job: &JobRow, arguments: &Arguments) -> Result<JobStep, StepError> {
        let api: Arc<Api> =
            self.0.upgrade().ok_or_else(|| StepError::Retry("the node is going down".to_owned()))?;
        let caller = arguments.get(BY).map(|subject| Caller::with_organiser(subject, [Role::Admin], None));
        let writer = Writer { api: &api, caller: caller.unwrap_or_default(), job: &job.job.id };
        let cursor = job.progress.cursor.split_once(' ');
        let (number, first): (u32, usize) = cursor
            .and_then(|(part, step)| Some((part.parse().ok()?, step.parse().ok()?)))
            .unwrap_or_default();
        let total = arguments.get(STEPS).and_then(|steps| steps.parse().ok());
        let Some(body) = api.node.store.show_plan_part(writer.job, number).await? else {
            return Ok(JobStep::Done(JobProgress { total, ..job.progress.clone() }));
        };
        let part = Part::decode(body).map_err(|error| StepError::Fatal(format!("the plan: {error}")))?;
        let steps = part.steps.get(first..).unwrap_or_default();

        // The base of a new date has the mark by which a later request publishes it, so it is stored first.
        if part.stage() == Stage::NewDates || part.steps.is_empty() {
            store_bases(&api, &part, part.bases.keys()).await?;
        }
        let written = write_steps(&writer, &part, steps).await;
        let Progress { done, problem } = written.unwrap_or_else(|it| Progress { done: 0, problem: Some(it) });
        if part.stage() != Stage::NewDates {
            store_bases(&api, &part, steps[..done].iter().map(|step| &step.change.name)).await?;
        }
        // After some progress, the next step of the job meets the problem again.
        if let (0, Some(problem), Some(step)) = (done, problem, steps.first()) {
            return Err(to_step_error(&problem, &step.change.name));
        }
        let cursor = if done == steps.len() {
            format!("{} 0", number + 1)
        } else {
            format!("{number} {}", first + done)
        };
        Ok(JobStep::More(JobProgress { cursor: cursor.into(), done: job.progress.done + done as u64, total }))
    }
}

async fn store_bases(api: &Api, part: &Part, names: impl Iterator<Item = &String>) -> Result<(), StepError> {
    let read = |name: &String| {
        Some(AppliedFileRow { name: name.as_str().into(), body: part.bases.get(name)?.clone() })
    };
    let rows: Vec<AppliedFileRow> = names.filter_map(read).collect();
    if !rows.is_empty() {
        api.node.store.put_applied_files(&rows).await?;
    }
    Ok(())
}

async fn write_steps(writer: &Writer<'_>, part: &Part, steps: &[Step]) -> Result<Progress, Problem> {
    let Some(Step { change, adds_copies, .. }) = steps.first() else { return Ok(Progress::default()) };
    let written = match part.stage() {
        Stage::SignIn | Stage::SignInAndPhases | Stage::ChangedDates | Stage::Publishing => {
            return change_dates(writer, part, steps).await;
        }
        Stage::NewDates => return create_dates(writer, part, steps).await,
        Stage::Hall => write_hall(writer, change).await,
        Stage::Rooms => write_room(writer, change).await,
        Stage::Show => write_show(writer, change, *adds_copies).await,
        Stage::CodeSets => write_code_set(writer, change).await,
        Stage::Campaigns => write_campaign(writer, change).await,
        Stage::Ballots => write_ballot(writer, change).await,
    };
    written.map(|()| Progress { done: 1, problem: None })
}

fn to_step_error(problem: &Problem, name: &str) -> StepError {
    let message = format!("{name}: {}", problem.message);
    match (problem.reason, problem.reason.code()) {
        (Reason::NotOwner | Reason::Draining, _) => StepError::NotOwner(find_id(name).into()),
        (Reason::Overloaded, _) | (_, Code::Unavailable | Code::DeadlineExceeded | Code::Aborted) => {
            StepError::Retry(message)
        }
        _ => StepError::Fatal(message),
    }
}
