//! Calls `ApplyShow`.

use std::time::Duration;

use earlybird_proto::v1::{ApplyShowRequest, ApplyShowResponse};
use tonic::Code;
use tonic_types::StatusExt as _;

use crate::commands::jobs::watch_job;
use crate::commands::retry::call_patiently_until_known;
use crate::connect::Node;
use crate::failure::Failure;

/// How often other callers may get their turn first.
const WAITS_MAX: usize = 100;
const PAUSE_MAX: Duration = Duration::from_secs(5);

/// An organiser has one open job, so this waits for the jobs of other callers.
pub(super) async fn call_apply_show(
    on: &Node,
    request: &ApplyShowRequest,
) -> Result<ApplyShowResponse, Failure> {
    let mut waits = 0;
    loop {
        let status = match call_patiently_until_known(on, request).await {
            Err(status) if status.code() == Code::ResourceExhausted && waits < WAITS_MAX => status,
            answer => return Ok(answer?),
        };
        let Some(pause) = status.get_details_retry_info().and_then(|info| info.retry_delay) else {
            return Err(status.into());
        };
        match status.get_details_error_info().and_then(|mut info| info.metadata.remove("job")) {
            Some(job) => {
                eprintln!("Waiting for {job}, which is changing a show.");
                watch_job(on, &job, |_| ()).await?;
            }
            None => tokio::time::sleep(pause.min(PAUSE_MAX)).await,
        }
        waits += 1;
    }
}

/// An empty request names no resource of another organiser, so only the role can be refused.
pub(super) async fn lacks_admin_role(on: &Node) -> bool {
    let answer = on.call(ApplyShowRequest { validate_only: true, ..Default::default() }).await;
    answer.is_err_and(|status| status.code() == Code::PermissionDenied)
}
