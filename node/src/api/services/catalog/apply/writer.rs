//! What each step of the job writes with.

use earlybird_persistence::JobId;
use earlybird_proto::v1;
use prost::Message;
use uuid::Uuid;
use xxhash_rust::xxh3::Xxh3;

use super::plan::Resource;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};

pub(super) struct Writer<'w> {
    pub(super) api: &'w Api,
    /// An administrator with the subject of the caller who has started the job.
    pub(super) caller: Caller,
    pub(super) job: &'w JobId,
}

impl Writer<'_> {
    /// The `request_id` for a request of this job. The same request gets the same id, also on another node.
    pub(super) fn name_request(&self, request: &impl Message) -> Uuid {
        let mut hash = Xxh3::new();
        hash.update(self.job.as_str().as_bytes());
        hash.update(&request.encode_to_vec());
        Uuid::from_u128(hash.digest128())
    }
}

/// The resource of a step before and after it.
pub(super) fn read_versions<M: Resource>(change: &v1::PlannedChange) -> Result<(Option<&M>, &M), Problem> {
    let after = M::find_in(change.after.as_ref());
    let after =
        after.ok_or_else(|| Problem::new(Reason::StoreCorrupt, "a step of the plan has no resource"))?;
    Ok((M::find_in(change.before.as_ref()), after))
}

/// The `paths` of an update that do not have their planned values yet. Without any, the step is done.
///
/// # Errors
/// Another caller has changed one of them since the plan was made. The job then fails.
pub(super) fn list_pending<M: Resource>(
    present: &M,
    (before, after): (&M, &M),
    paths: &[String],
) -> Result<Vec<String>, Problem> {
    let pending: Vec<String> = paths.iter().filter(|path| !present.has_same(after, path)).cloned().collect();
    let changed: Vec<&str> =
        pending.iter().filter(|path| !present.has_same(before, path)).map(String::as_str).collect();
    if changed.is_empty() {
        return Ok(pending);
    }
    let message = format!("another caller has changed {} since the plan was made", changed.join(", "));
    Err(Problem::new(Reason::InvalidField, message))
}

/// How far the steps of a part have got.
#[derive(Default)]
pub(super) struct Progress {
    /// The number of first steps that are done.
    pub(super) done: usize,
    /// Why the next one is not.
    pub(super) problem: Option<Problem>,
}
