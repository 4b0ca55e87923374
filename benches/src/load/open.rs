//! Sends requests at their intended moments, also while the server stalls: a stall counts in the latency of all that it delayed.

use std::time::Duration;

use hdrhistogram::Histogram;
use rush::connect::Dialer;
use rush::driver::Schedule;
use rush::session::SessionClient;
use tokio::time::Instant;

use super::measure::measure;
use super::{Script, Span, Tally};

/// What an open-loop run is.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    /// Commands a second of all sessions together.
    pub per_second: f64,
    /// Not counted.
    pub warm_up: Duration,
    /// Counted.
    pub measured: Duration,
}

/// Drives one session for each script. Returns latencies in microseconds, each from the moment at which its command was to
/// be sent, and what the answers were.
///
/// # Errors
/// When a session is lost or does not answer.
pub async fn open<S: Script>(
    dialer: &Dialer,
    mut scripts: Vec<S>,
    timing: Timing,
) -> anyhow::Result<(Histogram<u64>, Tally, Vec<S>)> {
    let mut sessions = Vec::new();
    for number in 0..scripts.len() {
        sessions.push(SessionClient::open(&dialer.channel(number)).await?);
    }
    let count = scripts.len() as u32;
    let interval = Duration::from_secs_f64(f64::from(count) / timing.per_second);
    let begin = Instant::now() + Duration::from_millis(100);
    let counted = Span { warm_up: timing.warm_up, measured: timing.measured }.measure_from(begin);
    let end = Some(counted.end);
    scripts.iter_mut().for_each(|script| script.set_measured_span(counted.clone()));
    // Sessions take turns.
    let schedule = |number: u32| Schedule {
        in_flight_max: usize::MAX,
        begin: begin + interval * number / count,
        interval: Some(interval),
        end,
    };
    measure(sessions, scripts, counted, schedule).await
}
