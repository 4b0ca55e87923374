//! Traces: which call a piece of work belongs to, and how long its parts take.
//!
//! ```text
//!  header `traceparent` ──► the trace of the thread ──┬─► `trace_id` in each line of the log
//!                                                     ├─► `traceparent` of calls to other nodes and to the payment provider
//!                                                     └─► Span::begin … drop ──► queue ──► `server/trace_export`
//! ```
//!
//! Every call has a trace, since the log names it. Spans are recorded only if there is a receiver, and only of some calls.
//!
//! The spans are not those of `tracing-opentelemetry`, because in its version 0.34 they add about 14,000 instructions
//! to each unary hold, a quarter of a rejected one, and 12,000 to a sampled hold even if other calls bypass them.

mod context;
mod queue;
mod span;
mod state;

pub use context::{TraceContext, current, enter, follow, within};
pub use queue::{Part, Record, RecordedSpan, Sampling, count_lost, draw_call, is_recording, record_spans};
pub use span::Span;
