//! What changes of venues, shows, campaigns and coupons have in common: each is made once for its `request_id`.

use earlybird_core::runtime::time::to_store;
use earlybird_engine::Timestamp;
use earlybird_persistence::{AdminChangeStore, ChangeOutcome, ChangeRequest, Fingerprint, StoreError};
use prost::Message;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::api::errors::{Problem, Reason};
use crate::api::wire::validate;

/// The method that a `request_id` was used with.
#[derive(Clone, Copy)]
pub(super) enum ChangeMethod {
    UpdateVenue,
    DeleteVenue,
    UpdateCampaign,
    RevokeCoupon,
    EndCampaign,
    FreeAccessCode,
    CreateShow,
    UpdateShow,
    DeleteShow,
    UpdateSeller,
}

impl ChangeMethod {
    /// Its number in stored fingerprints, which must never change. The requests of shows are kept apart, and have numbers of their own.
    fn number(self) -> u64 {
        match self {
            Self::UpdateVenue | Self::CreateShow => 1,
            Self::DeleteVenue | Self::UpdateShow => 2,
            Self::UpdateCampaign | Self::DeleteShow => 3,
            Self::RevokeCoupon => 4,
            Self::EndCampaign => 20,
            Self::FreeAccessCode => 21,
            Self::UpdateSeller => 22,
        }
    }
}

/// The request of a change. `body` is what has to be the same when it is repeated.
pub(super) fn read_request(
    method: ChangeMethod,
    request_id: &str,
    body: &impl Message,
    now: Timestamp,
) -> Result<ChangeRequest, Problem> {
    Ok(ChangeRequest {
        id: validate::stored_request_id(request_id)?,
        fingerprint: Fingerprint(xxh3_64_with_seed(&body.encode_to_vec(), method.number())),
        at: to_store(now),
    })
}

/// Whether the request has made its change before. Then things may stand in any way now, and it is answered all the same.
pub(super) async fn is_repeated(
    store: &dyn AdminChangeStore,
    request: &ChangeRequest,
) -> Result<bool, Problem> {
    match store.earlier_change(request).await? {
        Some(outcome) => is_made(outcome),
        None => Ok(false),
    }
}

/// The first answer to a change that was made (I8). If none is recorded, no caller of this release has had one: then `read` gives it, and
/// it is recorded.
pub(super) async fn answer_once<M: Message + Default>(
    store: &dyn AdminChangeStore,
    request: &ChangeRequest,
    read: impl Future<Output = Result<M, Problem>>,
) -> Result<M, Problem> {
    let recorded = match store.change_answer(request.id).await? {
        Some(recorded) => recorded,
        None => {
            let answer = read.await?.encode_to_vec();
            store.keep_change_answer(request.id, &answer).await?;
            // Another attempt of the request may have been faster.
            store.change_answer(request.id).await?.unwrap_or(answer)
        }
    };
    let corrupt = |error| StoreError::Corrupt { what: format!("the answer to a change: {error}") };
    M::decode(&*recorded).map_err(|error| Problem::from(corrupt(error)))
}

/// Whether a change was made, now or before. If not, it is to be tried again with what is read anew.
pub(super) fn is_made(outcome: ChangeOutcome) -> Result<bool, Problem> {
    match outcome {
        ChangeOutcome::Made | ChangeOutcome::Repeated => Ok(true),
        ChangeOutcome::RequestIdReused => Err(Problem::request_id_reused()),
        ChangeOutcome::Outdated => Ok(false),
    }
}

/// Compares the `etag` of a request, if it has one, with that of what is to change, such as `venues/hall`.
pub(super) fn check_etag(name: &str, given: &str, present: &str) -> Result<(), Problem> {
    if given.is_empty() || given == present {
        return Ok(());
    }
    Err(Problem::new(Reason::EtagMismatch, format!("{name} was changed since it was read")))
}
