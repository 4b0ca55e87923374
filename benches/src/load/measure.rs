//! Runs scripts on `rush`'s driver, and counts their answers.

use std::collections::HashMap;
use std::ops::Range;

use anyhow::ensure;
use earlybird_proto::Reason;
use earlybird_proto::v1::session_response::Result as Reply;
use earlybird_proto::v1::{SessionRequest, SessionResponse};
use hdrhistogram::Histogram;
use rush::driver::{Schedule, Workload, drive};
use rush::session::SessionClient;
use tokio::time::Instant;

use super::{Answered, Script, Tally, latencies, meaning};

struct CountedScript<S> {
    script: S,
    counted: Range<Instant>,
    /// When each command in flight was to be sent, by tag. A closed loop has no such moments.
    intended: Option<HashMap<u64, Instant>>,
    /// The time of the current batch of replies, which saves a look at the clock for each one.
    batch_time: Option<Instant>,
    latency: Histogram<u64>,
    tally: Tally,
}

impl<S: Script> Workload<SessionResponse> for CountedScript<S> {
    fn next_command(&mut self, intended: Instant) -> Option<SessionRequest> {
        let request = self.script.next()?;
        if let Some(moments) = &mut self.intended {
            moments.insert(request.tag, intended);
        }
        Some(request)
    }

    fn end_batch(&mut self) {
        self.batch_time = None;
    }

    fn take_reply(&mut self, response: SessionResponse) -> Option<SessionRequest> {
        let Some(moments) = &mut self.intended else {
            let is_counted = self.counted.contains(self.batch_time.get_or_insert_with(Instant::now));
            if is_counted && self.tally.failed == 0 && meaning(response.result.as_ref()) == Answered::Failed {
                eprintln!("    a command failed: {:?}", response.result);
            }
            let answered = self.script.take_answer(response);
            if is_counted {
                self.tally.count(answered);
            }
            return None;
        };
        let tag = response.tag;
        if let Some(Reply::Error(error)) = &response.result
            && error.reason != Reason::SeatTaken
        {
            if self.tally.failed == 0 {
                eprintln!("    a command failed: {error:?}");
            }
            self.tally.shed += u64::from(error.reason == Reason::Overloaded);
        }
        let answered = self.script.take_answer(response);
        self.tally.count(answered);
        let intended = moments.remove(&tag)?;
        self.script.record_answer(tag, intended, answered);
        if intended >= self.counted.start {
            self.latency.saturating_record(u64::try_from(intended.elapsed().as_micros()).unwrap_or(u64::MAX));
        }
        None
    }
}

/// Gives each script a session and the schedule of its number. An open loop counts all answers, and a closed loop those in `counted`.
pub(super) async fn measure<S: Script>(
    sessions: Vec<SessionClient>,
    scripts: Vec<S>,
    counted: Range<Instant>,
    schedule_of: impl Fn(u32) -> Schedule,
) -> anyhow::Result<(Histogram<u64>, Tally, Vec<S>)> {
    let mut tasks = tokio::task::JoinSet::new();
    for (number, (mut session, script)) in (0..).zip(sessions.into_iter().zip(scripts)) {
        let schedule = schedule_of(number);
        let mut measured = CountedScript {
            script,
            counted: counted.clone(),
            intended: schedule.interval.map(|_| HashMap::new()),
            batch_time: None,
            latency: latencies()?,
            tally: Tally::default(),
        };
        tasks.spawn(async move {
            ensure!(drive(&mut session, &mut measured, schedule).await? == 0, "commands were not answered");
            Ok(measured)
        });
    }
    let (mut latency, mut tally, mut scripts) = (latencies()?, Tally::default(), Vec::new());
    while let Some(measured) = tasks.join_next().await {
        let measured = measured??;
        latency.add(&measured.latency)?;
        tally.accepted += measured.tally.accepted;
        tally.rejected += measured.tally.rejected;
        tally.failed += measured.tally.failed;
        tally.shed += measured.tally.shed;
        scripts.push(measured.script);
    }
    Ok((latency, tally, scripts))
}
