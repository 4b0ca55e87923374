//! Explains a failed call if the endpoint is not the gRPC port of a node. Runs only after the failure.

use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tonic::transport::Uri;

use crate::cli::Connection;
use crate::failure::Failure;

const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// The preface of HTTP/2 and an empty SETTINGS frame.
const HTTP2_GREETING: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0";
/// PostgreSQL's `SSLRequest`, which it answers with `S` or `N`.
const POSTGRES_GREETING: &[u8] = b"\0\0\0\x08\x04\xd2\x16\x2f";
const METRICS_REQUEST: &[u8] = b"GET /metrics HTTP/1.0\r\n\r\n";
/// Parts of the errors of a TLS handshake with a server that has no TLS.
const NO_TLS_SYMPTOMS: [&str; 3] = ["corrupt message", "handshake eof", "reset by peer"];
/// Parts of the errors for an HTTP response that is not gRPC.
const NO_GRPC_SYMPTOMS: [&str; 2] = ["invalid compression flag", "mapped from HTTP status code 404"];
/// The answers of a node, of nginx and of Go's server to plain text on a TLS port.
const TLS_REFUSALS: [&str; 3] =
    ["this port speaks TLS", "sent to HTTPS port", "HTTP request to an HTTPS server"];
const REMEDY: &str = "--endpoint needs a node's gRPC port (grpc.listen, 50051 by default)";

/// The kind of server behind a port.
#[derive(Clone, Copy, Debug)]
enum Listener {
    Tls,
    Http1,
    Http2,
    Metrics,
    Postgres,
    Other,
}

/// Replaces the text of a transport error by its cause, if a look at the port shows one. The exit code stays.
pub(crate) async fn explain(connection: &Connection, mut failure: Failure) -> Failure {
    let has_answered = matches!(failure, Failure::Foreign(_));
    if let Failure::Unreachable(text) | Failure::Foreign(text) = &mut failure
        && let Some(cause) = find_cause(connection, text, has_answered).await
    {
        *text = cause;
    }
    failure
}

async fn find_cause(connection: &Connection, error: &str, has_answered: bool) -> Option<String> {
    let url = &connection.endpoint;
    let uri: Uri = url.parse().ok()?;
    let (authority, wants_tls) = (uri.authority()?, uri.scheme_str() == Some("https"));
    let address = format!("{}:{}", uri.host()?, uri.port_u16().unwrap_or(if wants_tls { 443 } else { 80 }));
    let not_a_node = |what: &str| Some(format!("{url} is {what}; {REMEDY}"));
    if wants_tls && !NO_TLS_SYMPTOMS.iter().any(|symptom| error.contains(symptom)) {
        let lacks_http2 =
            ["HTTP/2 was not negotiated", "NoApplicationProtocol"].iter().any(|it| error.contains(it));
        return not_a_node("an HTTPS server without HTTP/2").filter(|_| lacks_http2);
    }
    match identify(&address, PROBE_TIMEOUT.min(connection.timeout)).await? {
        Listener::Tls if wants_tls => None,
        Listener::Tls => Some(format!("{url} expects TLS; use --endpoint https://{authority}")),
        Listener::Http2 if wants_tls => {
            Some(format!("{url} does not use TLS; use --endpoint http://{authority}"))
        }
        Listener::Http2 if NO_GRPC_SYMPTOMS.iter().any(|symptom| error.contains(symptom)) => {
            not_a_node("a web server without gRPC")
        }
        // A node of an older release also answers without a reason, if it lacks the method.
        Listener::Http2 if has_answered => {
            Some(format!("{url} does not serve this call of earlybird's API: {}; {REMEDY}", error.trim()))
        }
        Listener::Http2 => None,
        Listener::Http1 => not_a_node("an HTTP/1 server, not an earlybird node"),
        Listener::Metrics => not_a_node("a node's port for metrics and health checks"),
        Listener::Postgres => not_a_node("a PostgreSQL server, not an earlybird node"),
        Listener::Other => not_a_node("not an earlybird node: it answers in another protocol"),
    }
}

/// None if the port is closed or silent.
async fn identify(address: &str, patience: Duration) -> Option<Listener> {
    let greeting = exchange(address, HTTP2_GREETING, 5, patience).await?;
    if greeting.starts_with(&[0x15, 0x03]) {
        return Some(Listener::Tls);
    }
    if greeting.is_empty()
        && matches!(exchange(address, POSTGRES_GREETING, 1, patience).await?[..], [b'S' | b'N'])
    {
        return Some(Listener::Postgres);
    }
    let page = exchange(address, METRICS_REQUEST, 4_096, patience).await.unwrap_or_default();
    let page = String::from_utf8_lossy(&page);
    match greeting[..] {
        _ if page.contains("# TYPE earlybird_") => Some(Listener::Metrics),
        _ if TLS_REFUSALS.iter().any(|refusal| page.contains(refusal)) => Some(Listener::Tls),
        [0, _, _, 0x04, _] => Some(Listener::Http2),
        _ if page.starts_with("HTTP/") => Some(Listener::Http1),
        [] => None,
        _ => Some(Listener::Other),
    }
}

/// Sends `request` on a new connection, and returns the first bytes of the answer. None if the port is closed or silent.
async fn exchange(address: &str, request: &[u8], bytes_max: u64, patience: Duration) -> Option<Vec<u8>> {
    let mut answer = Vec::new();
    let ended = tokio::time::timeout(patience, async {
        let mut stream = TcpStream::connect(address).await.ok()?;
        // A server that rejects the request may reset the connection. The bytes before the reset still count.
        drop(stream.write_all(request).await);
        drop(stream.take(bytes_max).read_to_end(&mut answer).await);
        Some(())
    });
    (matches!(ended.await, Ok(Some(()))) || !answer.is_empty()).then_some(answer)
}
