//! Spans: how long the parts of a call take.

use std::borrow::Cow;
use std::fmt::Display;
use std::sync::atomic::{AtomicI32, Ordering};

use http::HeaderMap;
use tonic::{Code, Status};

use super::context::{self, Entered, TraceContext};
use super::queue::{Part, Record, RecordedSpan, draw_call, is_recording, queue_span, sample_trusted_call};
use crate::runtime::real_machine::{draw_from_system, read_clock_ns};

/// The longest name of a call. Strangers to the API choose it.
const NAME_CHARS_MAX: usize = 100;

/// A part of a call that is under way; it ends when this is dropped. The default belongs to no call.
#[derive(Default)]
pub struct Span(Option<Box<OpenSpan>>);

struct OpenSpan {
    trace: TraceContext,
    /// None if nobody wants to know.
    record: Option<Record>,
}

impl Span {
    /// Begins a call of this thread's trace. A forwarded call keeps the first node's sampling decision. A buyer's headers have no
    /// influence on sampling, or one buyer could flood the receiver.
    pub fn of_call(path: &str, is_forwarded: bool, is_buyer: bool) -> Self {
        let Some(trace) = context::current() else { return Self::default() };
        let is_sampled = if is_forwarded && trace.is_remote {
            trace.is_sampled
        } else if is_buyer {
            draw_call()
        } else {
            sample_trusted_call(&trace)
        };
        let name =
            || Cow::from(path.trim_start_matches('/').chars().take(NAME_CHARS_MAX).collect::<String>());
        Self::open(TraceContext { is_sampled, ..trace }, Part::Call, name)
    }

    /// Begins a part of the way of a command that has no headers, in a trace with the id of its request. `above` is the span of
    /// another node that it comes below, and 0 if there is none; without it, nothing is recorded.
    pub fn of_request(part: Part, request_id: [u8; 16], above: Option<u64>) -> Self {
        let trace = TraceContext::new_trace(u128::from_be_bytes(request_id), above.is_some());
        let span_id = above.unwrap_or_default();
        let trace = TraceContext { span_id, is_remote: span_id != 0, ..trace };
        Self::open(trace, part, || Cow::Borrowed(part.into()))
    }

    /// Begins a part of the call that this thread works for.
    pub fn begin(part: Part) -> Self {
        context::current()
            .map_or_else(Self::default, |trace| Self::open(trace, part, || Cow::Borrowed(part.into())))
    }

    fn open(parent: TraceContext, part: Part, name: impl FnOnce() -> Cow<'static, str>) -> Self {
        let is_recorded = parent.is_sampled && is_recording();
        let record = is_recorded.then(|| Record {
            part,
            name: name(),
            parent_id: parent.span_id,
            is_parent_remote: parent.is_remote,
            began_ns: read_clock_ns(),
            attributes: Vec::new(),
            code: AtomicI32::new(Code::Ok.into()),
        });
        // What is below a span that nobody records belongs to the one above it.
        let span_id = if is_recorded || parent.span_id == 0 {
            draw_from_system::<u64>().max(1)
        } else {
            parent.span_id
        };
        let is_remote = parent.is_remote && !is_recorded;
        Self(Some(Box::new(OpenSpan { trace: TraceContext { span_id, is_remote, ..parent }, record })))
    }

    /// Ends it, and begins the part of the same call that follows.
    pub fn then(self, part: Part) -> Self {
        let Some((trace, record)) = self.recorded() else { return self };
        // Above the first part of a command without headers there is nothing, so it takes that place.
        let span_id = if record.parent_id == 0 { trace.span_id } else { record.parent_id };
        let parent = TraceContext { span_id, is_remote: record.is_parent_remote, ..trace.clone() };
        drop(self);
        Self::open(parent, part, || Cow::Borrowed(part.into()))
    }

    /// Its id, under which another node goes on; none if it is not recorded.
    pub fn id(&self) -> Option<u64> {
        self.recorded().map(|(trace, _)| trace.span_id)
    }

    /// Has the thread work for this part until the guard is dropped.
    pub fn enter(&self) -> Entered {
        context::enter(self.0.as_ref().map(|open| open.trace.clone()))
    }

    /// Names this part in the headers of a call to another program.
    pub fn pass_on(&self, headers: &mut HeaderMap) {
        if let Some(open) = &self.0 {
            open.trace.pass_on(headers);
        }
    }

    /// Adds something by which spans are found.
    pub fn set(&mut self, attribute: &'static str, value: &impl Display) {
        if let Some(record) = self.0.as_mut().and_then(|open| open.record.as_mut()) {
            record.attributes.push((attribute, value.to_string()));
        }
    }

    /// Marks it as failed because nobody has answered.
    pub fn fail(&self) {
        self.set_code(Code::Unavailable);
    }

    /// Takes the outcome of the call from headers or trailers, if it is among them.
    pub fn read_code(&self, headers: &HeaderMap) {
        if self.recorded().is_some()
            && let Some(code) = headers.get(Status::GRPC_STATUS)
        {
            self.set_code(Code::from_bytes(code.as_bytes()));
        }
    }

    fn set_code(&self, code: Code) {
        if let Some((_, record)) = self.recorded() {
            record.code.store(code.into(), Ordering::Relaxed);
        }
    }

    fn recorded(&self) -> Option<(&TraceContext, &Record)> {
        let open = self.0.as_ref()?;
        Some((&open.trace, open.record.as_ref()?))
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
        let Some(record) = self.record else { return };
        let ended_ns = read_clock_ns().max(record.began_ns);
        queue_span(RecordedSpan { trace: self.trace, record, ended_ns });
    }
}
