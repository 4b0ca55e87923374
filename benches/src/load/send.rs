//! Sends a number of commands and waits for all of them: to set a scene.

use anyhow::{Context, ensure};
use earlybird_proto::v1::{SessionRequest, SessionResponse};
use rush::connect::Wire;
use rush::driver::{Schedule, Workload, drive};
use rush::session::SessionClient;
use tokio::time::Instant;

use super::{Answered, meaning};

const IN_FLIGHT_MAX: usize = 1_024;

struct Batch<I>(I, Vec<SessionResponse>);

impl<I: Iterator<Item = SessionRequest> + Send> Workload<SessionResponse> for Batch<I> {
    fn next_command(&mut self, _: Instant) -> Option<SessionRequest> {
        self.0.next()
    }

    fn take_reply(&mut self, response: SessionResponse) -> Option<SessionRequest> {
        self.1.push(response);
        None
    }
}

/// Sends the commands over one session; all must be accepted.
///
/// # Errors
/// When one is not, or the session is lost.
pub async fn send_all(
    wire: &Wire,
    requests: impl Iterator<Item = SessionRequest> + Send,
) -> anyhow::Result<Vec<SessionResponse>> {
    let mut session = SessionClient::open(wire).await.context("cannot open a session")?;
    let mut batch = Batch(requests, Vec::new());
    drive(&mut session, &mut batch, Schedule::closed(IN_FLIGHT_MAX)).await?;
    for response in &batch.1 {
        let accepted = meaning(response.result.as_ref()) == Answered::Accepted;
        ensure!(accepted, "a command was not accepted: {:?}", response.result);
    }
    Ok(batch.1)
}
