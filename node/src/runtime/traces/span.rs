//! Spans: how long the parts of a call take.

use std::borrow::Cow;
use std::fmt::Display;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicI32, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

use http::HeaderMap;
use tokio::sync::mpsc;
use tonic::{Code, Status};

use super::context::{self, Entered, TraceContext};

/// The longest name of a call. Strangers to the API choose it.
const NAME_CHARS_MAX: usize = 100;

/// Where recorded spans go; empty if there is no receiver.
static COLLECTOR: OnceLock<Collector> = OnceLock::new();

struct Collector {
    spans: mpsc::Sender<RecordedSpan>,
    one_call_in: u32,
}

/// A part of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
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

impl Part {
    fn name(self) -> &'static str {
        match self {
            Self::Call => "call",
            Self::Decision => "decision",
            Self::Commit => "commit",
            Self::Forward => "forward",
            Self::Provider => "provider",
        }
    }
}

/// A part of a call that is under way; it ends when this is dropped. The default belongs to no call.
#[derive(Default)]
pub(crate) struct Span(Option<Box<OpenSpan>>);

struct OpenSpan {
    trace: TraceContext,
    /// None if nobody wants to know.
    record: Option<Record>,
}

/// What is known of a span from its beginning on.
pub(super) struct Record {
    pub(super) part: Part,
    pub(super) name: Cow<'static, str>,
    /// 0 at the root of a trace.
    pub(super) parent_id: u64,
    /// Since 1970, by this machine's clock.
    pub(super) began_ns: u64,
    pub(super) attributes: Vec<(&'static str, String)>,
    /// The number of the gRPC [`Code`] that the call has ended with.
    pub(super) code: AtomicI32,
}

/// A span that has ended.
pub(super) struct RecordedSpan {
    pub(super) trace: TraceContext,
    pub(super) record: Record,
    pub(super) ended_ns: u64,
}

/// Records spans from now on: those of one call in so many, and of calls whose callers want it. Returns the queue of spans, which has
/// room for `waiting_max`; further ones are lost. None if they are recorded already.
pub(super) fn record_spans(waiting_max: usize, one_call_in: u32) -> Option<mpsc::Receiver<RecordedSpan>> {
    let (spans, recorded) = mpsc::channel(waiting_max);
    COLLECTOR.set(Collector { spans, one_call_in }).ok().map(|()| recorded)
}

/// Whether there is a receiver of spans.
#[inline]
pub(crate) fn is_recording() -> bool {
    COLLECTOR.get().is_some()
}

/// Whether to record the spans of a call whose caller has not said so.
#[inline]
pub(crate) fn draw_call() -> bool {
    COLLECTOR.get().is_some_and(|collector| rand::random_range(0..collector.one_call_in) == 0)
}

/// Counts spans that no receiver gets.
pub(super) fn count_lost(spans: usize) {
    metrics::counter!("earlybird_spans_lost_total").increment(spans as u64);
}

impl Span {
    /// Begins a call of this thread's trace. Whether its caller wants it recorded counts only if it `is_trusted`: buyers could
    /// fill the receiver.
    pub(crate) fn of_call(path: &str, is_trusted: bool) -> Self {
        let Some(trace) = context::current() else { return Self::default() };
        let is_named = trace.span_id != 0;
        let is_sampled = if is_trusted && is_named { trace.is_sampled } else { draw_call() };
        let name =
            || Cow::from(path.trim_start_matches('/').chars().take(NAME_CHARS_MAX).collect::<String>());
        Self::open(TraceContext { is_sampled, ..trace }, Part::Call, name)
    }

    /// Begins a part of the way of a command that has no headers, in a trace with the id of its request. `above` is the span of
    /// another node that it comes below, and 0 if there is none; without it, nothing is recorded.
    pub(crate) fn of_request(part: Part, request_id: [u8; 16], above: Option<u64>) -> Self {
        let trace = TraceContext::new_trace(u128::from_be_bytes(request_id), above.is_some());
        let trace = TraceContext { span_id: above.unwrap_or_default(), ..trace };
        Self::open(trace, part, || part.name().into())
    }

    /// Begins a part of the call that this thread works for.
    pub(crate) fn begin(part: Part) -> Self {
        context::current().map_or_else(Self::default, |trace| Self::open(trace, part, || part.name().into()))
    }

    fn open(parent: TraceContext, part: Part, name: impl FnOnce() -> Cow<'static, str>) -> Self {
        let is_recorded = parent.is_sampled && is_recording();
        let record = is_recorded.then(|| Record {
            part,
            name: name(),
            parent_id: parent.span_id,
            began_ns: read_clock_ns(),
            attributes: Vec::new(),
            code: AtomicI32::new(Code::Ok.into()),
        });
        // What is below a span that nobody records belongs to the one above it.
        let span_id =
            if is_recorded || parent.span_id == 0 { rand::random::<u64>().max(1) } else { parent.span_id };
        Self(Some(Box::new(OpenSpan { trace: TraceContext { span_id, ..parent }, record })))
    }

    /// Ends it, and begins the part of the same call that follows.
    pub(crate) fn then(self, part: Part) -> Self {
        let Some((trace, record)) = self.recorded() else { return self };
        // Above the first part of a command without headers there is nothing, so it takes that place.
        let span_id = if record.parent_id == 0 { trace.span_id } else { record.parent_id };
        drop(self);
        Self::open(TraceContext { span_id, ..trace }, part, || part.name().into())
    }

    /// Its id, under which another node goes on; none if it is not recorded.
    pub(crate) fn id(&self) -> Option<u64> {
        self.recorded().map(|(trace, _)| trace.span_id)
    }

    /// Has the thread work for this part until the guard is dropped.
    pub(crate) fn enter(&self) -> Entered {
        context::enter(self.0.as_ref().map(|open| open.trace))
    }

    /// Names this part in the headers of a call to another program.
    pub(crate) fn pass_on(&self, headers: &mut HeaderMap) {
        if let Some(open) = &self.0 {
            open.trace.pass_on(headers);
        }
    }

    /// Adds something by which spans are found.
    pub(crate) fn set(&mut self, attribute: &'static str, value: &impl Display) {
        if let Some(record) = self.0.as_mut().and_then(|open| open.record.as_mut()) {
            record.attributes.push((attribute, value.to_string()));
        }
    }

    /// Marks it as failed because nobody has answered.
    pub(crate) fn fail(&self) {
        self.set_code(Code::Unavailable);
    }

    /// Takes the outcome of the call from headers or trailers, if it is among them.
    pub(crate) fn read_code(&self, headers: &HeaderMap) {
        if let Some(code) = headers.get(Status::GRPC_STATUS) {
            self.set_code(Code::from_bytes(code.as_bytes()));
        }
    }

    fn set_code(&self, code: Code) {
        if let Some((_, record)) = self.recorded() {
            record.code.store(code.into(), Ordering::Relaxed);
        }
    }

    fn recorded(&self) -> Option<(TraceContext, &Record)> {
        let open = self.0.as_ref()?;
        Some((open.trace, open.record.as_ref()?))
    }
}

impl Drop for Span {
    /// Every command has some. Most are empty, and cost one look.
    #[inline]
    fn drop(&mut self) {
        if let Some(open) = self.0.take() {
            open.end();
        }
    }
}

impl OpenSpan {
    #[inline(never)]
    fn end(self) {
        let (Some(record), Some(collector)) = (self.record, COLLECTOR.get()) else { return };
        let ended_ns = read_clock_ns().max(record.began_ns);
        // No call waits for a receiver.
        if collector.spans.try_send(RecordedSpan { trace: self.trace, record, ended_ns }).is_err() {
            count_lost(1);
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "as in the log, whose lines are found by the same trace")]
fn read_clock_ns() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(now.as_nanos()).unwrap_or(u64::MAX)
}
