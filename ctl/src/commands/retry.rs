//! Repeats a call whose outcome is unknown. Only for requests that take effect once, such as those with a `request_id`.

use std::error::Error as _;
use std::time::Duration;

use earlybird_proto::methods::Rpc;
use tonic::{Code, Status};

use crate::connect::Node;

const ATTEMPTS_MAX: u32 = 4;
const PAUSE: Duration = Duration::from_secs(1);

/// Whether the request may have taken effect.
pub(super) fn is_outcome_unknown(status: &Status) -> bool {
    status.source().is_some()
        || matches!(status.code(), Code::Unavailable | Code::DeadlineExceeded | Code::Cancelled)
}

pub(super) async fn call_until_known<R: Rpc>(on: &Node, request: &R) -> Result<R::Response, Status> {
    repeat_until_known(async || on.call(request.clone()).await).await
}

pub(super) async fn call_patiently_until_known<R: Rpc>(
    on: &Node,
    request: &R,
) -> Result<R::Response, Status> {
    repeat_until_known(async || on.call_patiently(request.clone()).await).await
}

async fn repeat_until_known<T>(call: impl AsyncFn() -> Result<T, Status>) -> Result<T, Status> {
    for _ in 1..ATTEMPTS_MAX {
        match call().await {
            Err(status) if is_outcome_unknown(&status) => tokio::time::sleep(PAUSE).await,
            known => return known,
        }
    }
    call().await
}
