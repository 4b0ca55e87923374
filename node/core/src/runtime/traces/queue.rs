//! The queue of ended spans, and the sampling that decides which calls add to it.

use std::borrow::Cow;
use std::sync::OnceLock;
use std::sync::atomic::AtomicI32;

use strum::IntoStaticStr;
use tokio::sync::mpsc;

use super::context::TraceContext;
use crate::runtime::real_machine::draw_from_system;

/// Spans that wait for export. Further spans are dropped.
const WAITING_MAX: usize = 16_384;

/// Empty while tracing is off.
static COLLECTOR: OnceLock<Collector> = OnceLock::new();

struct Collector {
    spans: mpsc::Sender<RecordedSpan>,
    sampling: Sampling,
}

/// The rule that selects the calls whose spans are recorded.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sampling {
    /// The share of calls, from 0 to 1.
    pub ratio: f64,
    /// Whether the sampled flag in a backend's `traceparent` overrides the ratio.
    pub is_parent_based: bool,
}

/// A part of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Part {
    /// All of it, until its response was sent.
    Call,
    /// The command waits for its turn, and is decided.
    Decision,
    /// What was decided becomes durable.
    Commit,
    /// Another node answers.
    Forward,
    /// The payment provider answers.
    Provider,
}

/// The data of a span that is known from its start.
pub struct Record {
    pub part: Part,
    pub name: Cow<'static, str>,
    /// 0 at the root of a trace.
    pub parent_id: u64,
    /// Whether the parent span belongs to another process.
    pub is_parent_remote: bool,
    /// Since 1970, by this machine's clock.
    pub began_ns: u64,
    pub attributes: Vec<(&'static str, String)>,
    /// The number of the gRPC status code that the call has ended with.
    pub code: AtomicI32,
}

/// A span that has ended.
pub struct RecordedSpan {
    pub trace: TraceContext,
    pub record: Record,
    pub ended_ns: u64,
}

/// Turns tracing on, and returns the queue of ended spans. Returns `None` if tracing is on already.
pub fn record_spans(sampling: Sampling) -> Option<mpsc::Receiver<RecordedSpan>> {
    let (spans, recorded) = mpsc::channel(WAITING_MAX);
    COLLECTOR.set(Collector { spans, sampling }).ok().map(|()| recorded)
}

/// Whether there is a receiver of spans.
#[inline]
pub fn is_recording() -> bool {
    COLLECTOR.get().is_some()
}

/// Samples a call at random. Its caller has no influence on the result.
#[inline]
pub fn draw_call() -> bool {
    COLLECTOR.get().is_some_and(|collector| draw_from_system::<f64>() < collector.sampling.ratio)
}

/// Samples a backend's call by its sampled flag or by its trace id.
pub(super) fn sample_trusted_call(trace: &TraceContext) -> bool {
    let Some(Collector { sampling, .. }) = COLLECTOR.get() else { return trace.is_sampled };
    if sampling.is_parent_based && trace.is_remote {
        return trace.is_sampled;
    }
    // The formula of OpenTelemetry's Rust SDK. All calls of a trace get the same result.
    (trace.trace_id as u64 >> 1) < (sampling.ratio * (1_u64 << 63) as f64) as u64
}

/// Never waits: a full queue drops the span.
pub(super) fn queue_span(span: RecordedSpan) {
    if COLLECTOR.get().is_some_and(|collector| collector.spans.try_send(span).is_err()) {
        count_lost(1);
    }
}

/// Counts spans that no receiver gets.
pub fn count_lost(spans: usize) {
    metrics::counter!("earlybird_spans_lost_total").increment(spans as u64);
}
