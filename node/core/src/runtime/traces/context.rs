//! The place in a trace that work belongs to, as the W3C's Trace Context writes it.

use std::cell::RefCell;
use std::marker::PhantomData;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use http::{HeaderMap, HeaderValue};
use xxhash_rust::xxh3::xxh3_128;

use super::state::{TRACESTATE, read_state};
use crate::runtime::real_machine::draw_from_system;

/// The header that takes a trace from one program to the next.
static TRACEPARENT: http::HeaderName = http::HeaderName::from_static("traceparent");

/// The length of the header in the one version that there is.
const TRACEPARENT_BYTES: usize = 55;

#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
#[display("00-{trace_id:032x}-{span_id:016x}-{:02x}", u8::from(*is_sampled))]
pub struct TraceContext {
    /// Never 0.
    pub trace_id: u128,
    /// The span that comes next above. 0 in a trace that begins here.
    pub span_id: u64,
    /// Whether the spans of this trace are recorded.
    pub(super) is_sampled: bool,
    /// Whether the span `span_id` belongs to another process.
    pub(super) is_remote: bool,
    /// The caller's `tracestate`.
    pub state: Option<Arc<str>>,
}

impl TraceContext {
    /// The place that the caller of a request names, or a new trace.
    pub fn of_call(headers: &HeaderMap) -> Self {
        let named = headers.get(&TRACEPARENT).and_then(|value| Self::parse(value.to_str().ok()?));
        match named {
            Some(named) => Self { state: read_state(headers), ..named },
            None => Self::new_trace(draw_from_system(), false),
        }
    }

    /// The trace of what may be told more than once, and to several nodes, by its name. Its spans are not recorded.
    pub fn named(name: &str) -> Self {
        Self::new_trace(xxh3_128(name.as_bytes()), false)
    }

    pub(super) fn new_trace(trace_id: u128, is_sampled: bool) -> Self {
        Self { trace_id: trace_id.max(1), span_id: 0, is_sampled, is_remote: false, state: None }
    }

    /// Reads `{version}-{trace}-{span}-{flags}`, all of them hexadecimal.
    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split('-');
        let version = parse_hex(parts.next()?, 2)?;
        let trace_id = parse_hex(parts.next()?, 32)?;
        let span_id = u64::try_from(parse_hex(parts.next()?, 16)?).ok()?;
        let flags = parse_hex(parts.next()?, 2)?;
        // Later versions may have more behind the flags. The last one is no version.
        let is_valid = version != 0xff && (version != 0 || text.len() == TRACEPARENT_BYTES);
        (is_valid && trace_id != 0 && span_id != 0).then_some(Self {
            trace_id,
            span_id,
            is_sampled: flags & 1 == 1,
            is_remote: true,
            state: None,
        })
    }

    /// Names this place in the headers of a call to another program.
    pub fn pass_on(&self, headers: &mut HeaderMap) {
        if let Ok(value) = HeaderValue::try_from(self.to_string()) {
            headers.insert(&TRACEPARENT, value);
        }
        // A forwarded request still has the client's header, which may be invalid or too long.
        match self.state.as_deref().and_then(|state| HeaderValue::from_str(state).ok()) {
            Some(state) => headers.insert(TRACESTATE, state),
            None => headers.remove(TRACESTATE),
        };
    }
}

/// Reads just so many hexadecimal digits. Capital letters are not allowed in the header.
fn parse_hex(digits: &str, length: usize) -> Option<u128> {
    let is_digit = |digit: u8| matches!(digit, b'0'..=b'9' | b'a'..=b'f');
    let is_valid = digits.len() == length && digits.bytes().all(is_digit);
    if is_valid { u128::from_str_radix(digits, 16).ok() } else { None }
}

thread_local! {
    static CURRENT: RefCell<Option<TraceContext>> = const { RefCell::new(None) };
}

/// The trace of the call that this thread works for.
pub fn current() -> Option<TraceContext> {
    // A destructor of another thread-local may log after this one is gone.
    CURRENT.try_with(|current| current.borrow().clone()).ok().flatten()
}

/// Has the thread work for a call until the guard is dropped.
pub fn enter(trace: Option<TraceContext>) -> Entered {
    Entered { before: CURRENT.replace(trace), _on_this_thread: PhantomData }
}

#[must_use = "the thread leaves the trace when this is dropped"]
pub struct Entered {
    before: Option<TraceContext>,
    /// Not `Send`: a future cannot keep it while it waits.
    _on_this_thread: PhantomData<*const ()>,
}

impl Drop for Entered {
    fn drop(&mut self) {
        CURRENT.set(self.before.take());
    }
}

/// Has a future that goes on elsewhere, such as in a task of its own, work for the call that this thread works for.
pub fn follow<F: Future>(work: F) -> Followed<F> {
    Followed { work, trace: current() }
}

/// Has a future work for this call.
pub fn within<F: Future>(trace: TraceContext, work: F) -> Followed<F> {
    Followed { work, trace: Some(trace) }
}

pin_project_lite::pin_project! {
    pub struct Followed<F> {
        #[pin]
        work: F,
        trace: Option<TraceContext>,
    }
}

impl<F: Future> Future for Followed<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        let this = self.project();
        let _traced = enter(this.trace.clone());
        this.work.poll(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMED: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    #[test]
    fn a_trace_is_passed_on_as_it_came() {
        for text in [NAMED, "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00"] {
            let mut headers = HeaderMap::new();
            headers.insert(&TRACEPARENT, HeaderValue::from_static(text));
            let trace = TraceContext::of_call(&headers);
            assert_eq!(trace.trace_id, 0x4bf9_2f35_77b3_4da6_a3ce_929d_0e0e_4736);
            let mut passed_on = HeaderMap::new();
            trace.pass_on(&mut passed_on);
            assert_eq!(passed_on, headers);
        }
    }

    #[test]
    fn only_what_the_standard_allows_is_read() {
        // Other flags, and a later version with something more.
        for allowed in [NAMED.replace("-01", "-ff"), NAMED.replacen("00", "01", 1) + "-more-of-it"] {
            assert!(TraceContext::parse(&allowed).is_some_and(|trace| trace.is_sampled), "{allowed}");
        }
        for wrong in [
            "",
            "00",
            &NAMED[..54],
            &format!("{NAMED}-more"),
            &format!("{NAMED}-"),
            &format!(" {NAMED}"),
            &NAMED.to_uppercase(),
            &NAMED.replacen("00", "ff", 1),
            &NAMED.replacen("00", "+0", 1),
            &NAMED.replace("4bf92f3577b34da6a3ce929d0e0e4736", &"0".repeat(32)),
            &NAMED.replace("00f067aa0ba902b7", &"0".repeat(16)),
            &NAMED.replace('4', "\n"),
            &NAMED.replace('-', "_"),
            &"-".repeat(100_000),
        ] {
            assert_eq!(TraceContext::parse(wrong), None, "{wrong:?}");
        }
        let unnamed = [TraceContext::of_call(&HeaderMap::new()), TraceContext::of_call(&HeaderMap::new())];
        assert_ne!(unnamed[0].trace_id, unnamed[1].trace_id);
        assert!(unnamed.iter().all(|trace| trace.span_id == 0 && !trace.is_sampled));
    }

    #[tokio::test]
    async fn what_is_told_again_belongs_to_the_same_trace() {
        let told = async |name: &str| within(TraceContext::named(name), async { current() }).await;
        assert_eq!(told("t-1").await, told("t-1").await);
        assert!(told("t-1").await.is_some() && told("t-1").await != told("t-2").await);
        assert_eq!(current(), None);
    }

    #[tokio::test]
    async fn work_in_another_task_belongs_to_the_same_call() {
        let trace = TraceContext::parse(NAMED);
        let (followed, other) = {
            let _traced = enter(trace.clone());
            let look = || async {
                tokio::task::yield_now().await;
                current()
            };
            (tokio::spawn(follow(look())), tokio::spawn(look()))
        };
        assert_eq!(current(), None, "the test itself works for nobody again");
        assert_eq!((followed.await.expect("it ends"), other.await.expect("it ends")), (trace, None));
    }
}
