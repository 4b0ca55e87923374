//! The loop that sends a fixed kind of traffic over one connection, for `rush`'s scenarios and for the benchmarks.
//!
//! Without an interval it is a closed loop, which keeps a number of commands in flight. With one it is an open loop: each command
//! has an intended moment and keeps it when it is sent late, so a stall counts in the latency of all that it delayed.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use earlybird_proto::v1::{SessionRequest, SessionResponse};
use tokio::time::{Instant, sleep_until};

use crate::answer::Answer;
use crate::session::SessionClient;
use crate::transport::{Received, Transport};

/// Replies taken at a time, so that sending goes on.
const REPLIES_PER_WAKE_MAX: usize = 512;
/// How long a reply may take after the end.
const LAST_REPLY_TIMEOUT: Duration = Duration::from_secs(10);

/// Carries commands to a server.
pub trait Carrier: Send {
    type Reply;

    fn push(&mut self, request: SessionRequest);

    fn flush(&mut self);

    /// Waits for replies. The future may be dropped without losing one.
    fn receive(
        &mut self,
        take: impl FnMut(Self::Reply) + Send,
    ) -> impl Future<Output = anyhow::Result<()>> + Send;
}

/// Decides what is sent, and keeps the results.
pub trait Workload<Reply>: Send {
    /// The command for this moment; none if it must wait for a reply. With nothing in flight, none ends the run.
    fn next_command(&mut self, intended: Instant) -> Option<SessionRequest>;

    /// May return a command that is sent at once, outside the schedule.
    fn take_reply(&mut self, reply: Reply) -> Option<SessionRequest>;

    /// Follows the replies that have arrived together.
    fn end_batch(&mut self) {}
}

#[derive(Clone, Copy, Debug)]
pub struct Schedule {
    pub in_flight_max: usize,
    pub begin: Instant,
    pub interval: Option<Duration>,
    /// No command is due from then on.
    pub end: Option<Instant>,
}

impl Schedule {
    /// From now on and as fast as possible, until the workload has no more commands.
    #[must_use]
    pub fn closed(in_flight_max: usize) -> Self {
        Self { in_flight_max, begin: Instant::now(), interval: None, end: None }
    }
}

/// Runs the workload, and waits for the last replies. Returns the number of commands that got none.
///
/// # Errors
/// The session is lost.
pub async fn drive<C: Carrier>(
    carrier: &mut C,
    workload: &mut impl Workload<C::Reply>,
    schedule: Schedule,
) -> anyhow::Result<usize> {
    let (mut due, mut in_flight, mut follow_ups) = (schedule.begin, 0, Vec::new());
    loop {
        let now = Instant::now();
        if schedule.interval.is_none() {
            due = due.max(now);
        }
        let is_in_run = |due: Instant| schedule.end.is_none_or(|end| due < end);
        while due <= now
            && is_in_run(due)
            && in_flight < schedule.in_flight_max
            && let Some(request) = workload.next_command(due)
        {
            carrier.push(request);
            in_flight += 1;
            due += schedule.interval.unwrap_or_default();
        }
        carrier.flush();
        let waits_for_moment = due > now && is_in_run(due);
        if in_flight == 0 && !waits_for_moment {
            return Ok(0);
        }
        let deadline = schedule.end.map(|end| end.max(now) + LAST_REPLY_TIMEOUT);
        let wake = if waits_for_moment { Some(due) } else { deadline };
        let mut answered = 0;
        let receiving = carrier.receive(|reply| match workload.take_reply(reply) {
            Some(request) => follow_ups.push(request),
            None => answered += 1,
        });
        tokio::select! {
            biased;
            received = receiving, if in_flight > 0 => received?,
            () = sleep_until(wake.unwrap_or(now)), if wake.is_some() => {
                if !waits_for_moment {
                    return Ok(in_flight);
                }
            }
        }
        workload.end_batch();
        in_flight -= answered;
        follow_ups.drain(..).for_each(|request| carrier.push(request));
    }
}

impl Carrier for SessionClient {
    type Reply = SessionResponse;

    fn push(&mut self, request: SessionRequest) {
        Self::push(self, request);
    }

    fn flush(&mut self) {
        Self::flush(self);
    }

    async fn receive(&mut self, take: impl FnMut(SessionResponse) + Send) -> anyhow::Result<()> {
        Self::receive(self, REPLIES_PER_WAKE_MAX, take).await.context("a session was lost")
    }
}

impl Carrier for Transport {
    type Reply = (u64, Answer);

    fn push(&mut self, request: SessionRequest) {
        Self::push(self, request);
    }

    fn flush(&mut self) {
        Self::flush(self);
    }

    async fn receive(&mut self, take: impl FnMut((u64, Answer)) + Send) -> anyhow::Result<()> {
        let mut answers = Vec::new();
        ensure!(Self::receive(self, &mut answers).await != Received::Lost, "the session ended");
        answers.into_iter().for_each(take);
        Ok(())
    }
}

#[cfg(test)]
#[path = "driver_tests.rs"]
mod tests;
