//! Repeats a call whose outcome is unknown. Only for requests that take effect once, such as those with a `request_id`.

use std::error::Error as _;
use std::time::Duration;

use tonic::{Code, Response, Status};

const ATTEMPTS_MAX: u32 = 4;
const PAUSE: Duration = Duration::from_secs(1);

/// Whether the request may have taken effect.
pub(super) fn is_outcome_unknown(status: &Status) -> bool {
    status.source().is_some()
        || matches!(status.code(), Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled)
}

/// `call` must send the same request each time.
pub(super) async fn call_until_known<T>(
    mut call: impl AsyncFnMut() -> Result<Response<T>, Status>,
) -> Result<T, Status> {
    for _ in 1..ATTEMPTS_MAX {
        match call().await {
            Err(status) if is_outcome_unknown(&status) => tokio::time::sleep(PAUSE).await,
            known => return known.map(Response::into_inner),
        }
    }
    call().await.map(Response::into_inner)
}
