//! As fast as it goes, with a fixed number of commands in flight.

use std::ops::Range;
use std::time::Duration;

use anyhow::{Context, ensure};
use rush::connect::{Dialer, Wire};
use rush::driver::Schedule;
use rush::session::SessionClient;
use tokio::time::Instant;

use super::measure::measure;
use super::{Script, Tally};

/// How long a run is.
#[derive(Clone, Copy, Debug)]
pub struct Span {
    /// Not counted: connections, caches and congestion windows settle.
    pub warm_up: Duration,
    /// Counted.
    pub measured: Duration,
}

impl Span {
    pub(super) fn measure_from(self, begin: Instant) -> Range<Instant> {
        begin + self.warm_up..begin + self.warm_up + self.measured
    }
}

/// Drives one session for each script, each on a connection of its own, with `in_flight` commands in flight each.
/// Returns the answers a second of the measured time, what they were, and the scripts for a next run.
///
/// # Errors
/// When a session is lost, or answers fail that should not.
pub async fn closed<S: Script>(
    dialer: &Dialer,
    scripts: Vec<S>,
    in_flight: usize,
    span: Span,
) -> anyhow::Result<(f64, Tally, Vec<S>)> {
    closed_over(Method::Session, dialer, scripts, in_flight, span).await
}

/// The streaming method that carries the commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    Session,
    BatchSession,
}

impl Method {
    /// # Errors
    /// When the node does not answer.
    pub async fn open(self, wire: &Wire) -> anyhow::Result<SessionClient> {
        let opened = match self {
            Self::Session => SessionClient::open(wire).await,
            Self::BatchSession => SessionClient::open_batched(wire).await,
        };
        opened.context("cannot open a session")
    }
}

/// [`closed`] over a chosen method.
///
/// # Errors
/// As [`closed`].
pub async fn closed_over<S: Script>(
    method: Method,
    dialer: &Dialer,
    scripts: Vec<S>,
    in_flight: usize,
    span: Span,
) -> anyhow::Result<(f64, Tally, Vec<S>)> {
    let mut sessions = Vec::new();
    for number in 0..scripts.len() {
        sessions.push(method.open(&dialer.channel(number)).await?);
    }
    let counted = span.measure_from(Instant::now());
    let schedule = Schedule { end: Some(counted.end), ..Schedule::closed(in_flight) };
    let (_, tally, scripts) = measure(sessions, scripts, counted, |_| schedule).await?;
    ensure!(tally.all() > 0, "no command was answered");
    ensure!(tally.failed * 1_000 <= tally.all(), "too many commands failed: {tally:?}");
    Ok((tally.all() as f64 / span.measured.as_secs_f64(), tally, scripts))
}
