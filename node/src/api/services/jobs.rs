//! The `Jobs` service.

use earlybird_core::jobs::{Arguments, StartError, decode_arguments};
use earlybird_core::runtime::time::from_store;
use earlybird_persistence::{Fingerprint, JobCursor, JobId, JobRow, JobState, UnixMillis};
use earlybird_proto::v1;
use xxhash_rust::xxh3::xxh3_64;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::time::wire_time;
use crate::api::wire::{names, validate};

const JOBS: Listing = Listing { name: "jobs", size_default: 50, size_max: 1_000 };
/// Most bytes of all arguments together. They are stored with the job, and read at each of its steps.
const ARGUMENTS_BYTES_MAX: usize = 4_096;
/// The argument of a job that is about several resources of one organiser.
pub(super) const ORGANISER_ARGUMENT: &str = "organiser";

impl From<StartError> for Problem {
    fn from(error: StartError) -> Self {
        match error {
            StartError::UnknownKind { .. } => Self::invalid_field("kind", error.to_string()),
            StartError::Arguments(what) => Self::invalid_field("arguments", what),
            StartError::RequestIdReused => Self::request_id_reused(),
            StartError::Store(error) => error.into(),
        }
    }
}

pub(crate) fn wire_job(row: &JobRow) -> v1::Job {
    let state = match row.state {
        JobState::Pending => v1::job::State::Pending,
        JobState::Running => v1::job::State::Running,
        JobState::Succeeded => v1::job::State::Succeeded,
        JobState::Failed => v1::job::State::Failed,
        JobState::Cancelled => v1::job::State::Cancelled,
    };
    // Arguments were encoded by this server, so decoding cannot fail. Long ones, such as lists of members, are left out.
    let arguments = decode_arguments(&row.job.arguments).unwrap_or_default().into_iter();
    v1::Job {
        name: names::of_job(&row.job.id),
        kind: row.job.kind.to_string(),
        arguments: arguments.filter(|(_, value)| value.len() <= ARGUMENTS_BYTES_MAX).collect(),
        state: state.into(),
        done: row.progress.done,
        total: row.progress.total,
        node: row.holder.as_ref().map(ToString::to_string).unwrap_or_default(),
        attempt: row.attempt,
        error: row.error.as_deref().unwrap_or_default().to_owned(),
        cancelling: row.cancel_requested && row.state == JobState::Running,
        create_time: Some(wire_time(from_store(row.job.created_at))),
        update_time: Some(wire_time(from_store(row.updated_at))),
    }
}

/// Whether a caller may see a job. Those of an organiser are about its shows, performances and campaigns.
fn may_see_job(caller: &Caller, row: &JobRow) -> bool {
    let arguments = decode_arguments(&row.job.arguments).unwrap_or_default();
    let mut about = ["performance", "campaign"].into_iter().filter_map(|name| arguments.get(name));
    let owner = arguments.get(ORGANISER_ARGUMENT).map(String::as_str);
    caller.organiser().is_none() || caller.organiser() == owner || about.any(|id| caller.sees(id))
}

fn job_response(row: Option<JobRow>) -> Result<v1::Job, Problem> {
    let row = row.ok_or_else(|| Problem::new(Reason::JobNotFound, "no such job"))?;
    Ok(wire_job(&row))
}

impl Api {
    pub(super) async fn get_job(
        &self,
        caller: &Caller,
        request: v1::GetJobRequest,
    ) -> Result<v1::Job, Problem> {
        let id = JobId::from(names::job("name", &request.name)?);
        let row = self.node.jobs.get(&id).await?;
        job_response(row.filter(|row| may_see_job(caller, row)))
    }

    pub(super) async fn list_jobs(
        &self,
        _: &Caller,
        request: v1::ListJobsRequest,
    ) -> Result<v1::ListJobsResponse, Problem> {
        let (size, after) = JOBS.check_page("", request.page_size, &request.page_token)?;
        // `check_page` has verified the token, so its content was written below.
        let after = after.as_deref().and_then(|last| {
            let (created_at, id) = last.split_once(' ')?;
            Some(JobCursor { created_at: UnixMillis(created_at.parse().ok()?), id: id.into() })
        });
        let mut rows = self.node.store.list_jobs(after.as_ref(), size + 1).await?;
        let last = |row: &JobRow| format!("{} {}", row.job.created_at, row.job.id);
        let next_page_token = JOBS.cut_page("", &mut rows, size, last);
        Ok(v1::ListJobsResponse { jobs: rows.iter().map(wire_job).collect(), next_page_token })
    }

    pub(super) async fn start_job(
        &self,
        caller: &Caller,
        request: v1::StartJobRequest,
    ) -> Result<v1::Job, Problem> {
        let by = caller.subject().unwrap_or_default();
        let request_id = validate::stored_request_id(&request.request_id)?;
        let arguments: Arguments = request.arguments.into_iter().collect();
        let bytes: usize = arguments.iter().map(|(name, value)| name.len() + value.len()).sum();
        if bytes > ARGUMENTS_BYTES_MAX {
            let what = format!("must have at most {ARGUMENTS_BYTES_MAX} bytes together");
            return Err(Problem::invalid_field("arguments", what));
        }
        // The arguments are sorted by name, so the same ones always have the same fingerprint.
        let body = format!("{:?} {arguments:?}", request.kind);
        let fingerprint = Fingerprint(xxh3_64(body.as_bytes()));
        let row = self.node.jobs.start_by(by, &request.kind, &arguments, (request_id, fingerprint)).await?;
        Ok(wire_job(&row))
    }

    pub(super) async fn cancel_job(
        &self,
        _: &Caller,
        request: v1::CancelJobRequest,
    ) -> Result<v1::Job, Problem> {
        let id = JobId::from(names::job("name", &request.name)?);
        job_response(self.node.jobs.cancel_job(&id).await?)
    }
}
