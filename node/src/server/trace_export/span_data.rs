//! Converts the node's spans to those of OpenTelemetry, with the attributes of its semantic conventions for gRPC.

use std::time::{Duration, UNIX_EPOCH};

use earlybird_core::runtime::traces::{Part, Record, RecordedSpan};
use opentelemetry::trace::{SpanContext, SpanKind, Status};
use opentelemetry::{InstrumentationScope, KeyValue, TraceFlags};
use opentelemetry_sdk::trace::{SpanData, SpanEvents, SpanLinks};
use tonic::Code;

pub(super) fn convert_span(RecordedSpan { trace, record, ended_ns }: RecordedSpan) -> SpanData {
    let Record { part, name, parent_id, is_parent_remote, began_ns, attributes, code } = record;
    let code = Code::from(code.into_inner());
    let mut attributes: Vec<KeyValue> =
        attributes.into_iter().map(|(key, text)| KeyValue::new(key, text)).collect();
    if part == Part::Call {
        add_rpc_attributes(&mut attributes, &name, code);
    }
    let state = trace.state.and_then(|state| state.parse().ok()).unwrap_or_default();
    SpanData {
        span_context: SpanContext::new(
            trace.trace_id.into(),
            trace.span_id.into(),
            TraceFlags::SAMPLED,
            false,
            state,
        ),
        parent_span_id: parent_id.into(),
        parent_span_is_remote: is_parent_remote,
        span_kind: match part {
            Part::Call => SpanKind::Server,
            Part::Decision | Part::Commit => SpanKind::Internal,
            Part::Forward | Part::Provider => SpanKind::Client,
        },
        name,
        start_time: UNIX_EPOCH + Duration::from_nanos(began_ns),
        end_time: UNIX_EPOCH + Duration::from_nanos(ended_ns),
        attributes,
        dropped_attributes_count: 0,
        events: SpanEvents::default(),
        links: SpanLinks::default(),
        status: if is_server_fault(code) { Status::error("") } else { Status::Unset },
        instrumentation_scope: InstrumentationScope::builder("earlybird").build(),
    }
}

/// `method` is the call's path without the first slash.
fn add_rpc_attributes(attributes: &mut Vec<KeyValue>, method: &str, code: Code) {
    attributes.extend([
        // These two are from the conventions up to version 1.37, which many backends still read.
        KeyValue::new("rpc.grpc.status_code", i64::from(i32::from(code))),
        KeyValue::new("rpc.system", "grpc"),
        KeyValue::new("rpc.system.name", "grpc"),
        KeyValue::new("rpc.response.status_code", name_code(code)),
    ]);
    // Backends build metrics from `rpc.method`, so all unknown methods share one value.
    match method.split_once('/').filter(|_| code != Code::Unimplemented) {
        Some((service, _)) => attributes.extend([
            KeyValue::new("rpc.method", method.to_owned()),
            KeyValue::new("rpc.service", service.to_owned()),
        ]),
        None => attributes.push(KeyValue::new("rpc.method", "_OTHER")),
    }
    if is_server_fault(code) {
        attributes.push(KeyValue::new("error.type", name_code(code)));
    }
}

/// A refusal, such as a taken seat, is not an error of the span.
fn is_server_fault(code: Code) -> bool {
    matches!(
        code,
        Code::Unknown
            | Code::DeadlineExceeded
            | Code::Unimplemented
            | Code::Internal
            | Code::Unavailable
            | Code::DataLoss
    )
}

/// The name that gRPC gives a code, such as `NOT_FOUND`.
fn name_code(code: Code) -> String {
    heck::AsShoutySnakeCase(format!("{code:?}")).to_string()
}
