//! Accepts connections and serves each in a task of its own.
//!
//! ```text
//!  accept ──► a place, see places.rs ──► TLS handshake ──► HTTP/2, or HTTP/1 for browsers ──► gate.rs for each call
//!               └ none is left:           └ fails:           └ no call for too long, too many wrong tokens, or the node
//!                 closed at once            closed             stops: GOAWAY, and closed after its last call
//!                                                              ├ its client does not read: GOAWAY, and closed some minutes later
//!                                                              └ nor do others, and much is kept for them: closed at once
//! ```

use std::convert::Infallible;
use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use earlybird_core::config::GrpcConfig;
use futures::future::Either;
use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use http::{Request, Response, Version};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::server::conn::auto;
use parking_lot::Mutex;
use tokio::net::{TcpListener, TcpStream};
use tokio_util::io::InspectWriter;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tonic::body::Body;
use tower::{Service, ServiceExt as _};

use super::connection::{Connection, Connections};
use super::handshake::negotiate_tls;
use super::intake::Intake;
use super::proxies::{is_from_proxy, refuse_proxy};
use super::unread::count_answer;
use crate::net::accept::{HTTP1_BUFFER_BYTES_MAX, accept_connection};
use crate::tls::{Tls, Visitors};

/// How long a client has to answer a GOAWAY, if it has no call open.
const FAREWELL: Duration = Duration::from_secs(5);

/// Within what time clients read some of an answer. It is longer than any pause of a busy node.
const READ_WITHIN: Duration = Duration::from_secs(2);

/// Bytes that a client may send before the server reads them, on one stream and on one connection. It is enough for a
/// busy session on a fast network.
///
/// h2 ends a connection whose unread frames are small and many: each counts by how much it is shorter than 256 bytes, and
/// together they may have half of the connection's window. A command is some 80 bytes, and many clients send each in a
/// frame of its own. So the windows have this relation for 14 sessions on one connection that are not read for a while.
const STREAM_WINDOW_BYTES: u32 = 256 * 1024;
const CONNECTION_WINDOW_BYTES: u32 = 16 * 1024 * 1024;

pub(crate) struct ConnectionServer {
    http: auto::Builder<BoxingExecutor>,
    tls: Option<Arc<Tls>>,
    visitors: Visitors,
    refuses_proxies: bool,
    places: Arc<Connections>,
    intake: Arc<Intake>,
    requests_per_connection_max: usize,
    first_call_timeout: Duration,
    idle_timeout: Duration,
}

impl ConnectionServer {
    /// With `tls` every connection is encrypted.
    pub(crate) fn new(config: &GrpcConfig, tls: Option<Arc<Tls>>, refuses_proxies: bool) -> Self {
        let mut http = auto::Builder::new(BoxingExecutor);
        // With a timer HTTP/1 has a time-out for the headers of a request.
        http.http1().timer(TokioTimer::new()).max_buf_size(HTTP1_BUFFER_BYTES_MAX);
        http.http2()
            .timer(TokioTimer::new())
            // Only caches read the header `date`, and they stand before the port for browsers.
            .auto_date_header(false)
            .initial_stream_window_size(STREAM_WINDOW_BYTES)
            .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
            .max_concurrent_streams(config.streams_per_connection_max)
            .keep_alive_interval(config.keepalive_interval)
            .keep_alive_timeout(config.keepalive_timeout);
        Self {
            http,
            tls,
            visitors: Visitors::Programs,
            refuses_proxies,
            places: Arc::new(Connections::new(config.connections_max, config.connections_per_address_max)),
            intake: Arc::default(),
            requests_per_connection_max: config.requests_per_connection_max,
            first_call_timeout: config.first_call_timeout,
            idle_timeout: config.idle_timeout,
        }
    }

    pub(crate) fn for_browsers(mut self) -> Self {
        self.http.http2().auto_date_header(true);
        Self { visitors: Visitors::Browsers, ..self }
    }

    /// Serves until `stop` is cancelled and all connections are closed. `make_service` makes the service of a connection.
    pub(crate) async fn run<S>(
        self,
        listener: TcpListener,
        make_service: impl Fn(Arc<Connection>) -> S,
        stop: CancellationToken,
    ) where
        S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + Clone + Send + 'static,
        S::Future: Send,
    {
        let (server, tasks) = (Arc::new(self), TaskTracker::new());
        while let Some(stream) = stop.run_until_cancelled(accept_connection(&listener)).await {
            let address = stream.peer_addr().map(|address| address.ip());
            let take = |address| server.places.take(address, server.requests_per_connection_max);
            // A connection that is closed at once tells its client earlier than a time-out that it must try another node.
            let Some(place) = address.ok().and_then(take) else {
                metrics::counter!("earlybird_connections_refused_total").increment(1);
                continue;
            };
            let service = make_service(Arc::clone(&place.0));
            let (server, stop) = (Arc::clone(&server), stop.clone());
            tasks.spawn(async move {
                let must_close = async {
                    tokio::select! {
                        () = place.0.occupant.wait_until_displaced() => {}
                        () = place.0.backlog.wait_until_answers_pile_up(READ_WITHIN) => {}
                    }
                };
                tokio::select! {
                    () = server.serve_stream(stream, &place.0, service, &stop) => {}
                    () = poll_only_when_woken(must_close) => {}
                }
            });
        }
        // New clients are refused while the others end.
        drop(listener);
        tasks.close();
        tasks.wait().await;
    }

    async fn serve_stream<S>(
        &self,
        stream: TcpStream,
        connection: &Arc<Connection>,
        service: S,
        stop: &CancellationToken,
    ) where
        S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + Clone + Send + 'static,
        S::Future: Send,
    {
        // 1. Encrypt it, if the node has a certificate.
        let acceptor = self.tls.as_ref().and_then(|tls| tls.acceptor(self.visitors));
        let negotiated = stop.run_until_cancelled(negotiate_tls(stream, acceptor)).await;
        let Some(stream) = negotiated.flatten() else { return };
        // 2. Serve its calls, for as long as there are some.
        let unread = Arc::clone(connection);
        let service = service
            .map_request(|request: Request<Incoming>| request.map(Body::new))
            .map_response(move |answer| count_answer(answer, &unread));
        let (service, intake) = (Mutex::new(service), Arc::clone(&self.intake));
        let (sender, refuses_proxies) = (Arc::clone(connection), self.refuses_proxies);
        let service = service_fn(move |request: Request<Incoming>| {
            let (mut service, version) = (service.lock(), request.version());
            // A request of HTTP/2 is admitted in its own task, by a clone of the service. One of HTTP/1 has no task, and needs none.
            let answer = if refuses_proxies && is_from_proxy(&request) {
                Either::Right(Either::Left(ready(Ok(count_answer(refuse_proxy(&request), &sender)))))
            } else if version < Version::HTTP_2 && service.ready().now_or_never().is_some() {
                Either::Left(service.call(request))
            } else {
                Either::Right(Either::Right(service.clone().oneshot(request)))
            };
            intake.count_request(&sender, version, answer)
        });
        let reader = Arc::clone(connection);
        let stream = InspectWriter::new(stream, move |sent: &[u8]| reader.backlog.count_sent(sent.len()));
        let stream = self.intake.read_in_turn(connection, stream);
        let served = self.http.serve_connection(TokioIo::new(stream), service);
        let mut served = std::pin::pin!(served);
        let should_go = async {
            tokio::select! {
                () = connection.wait_until_unused(self.first_call_timeout, self.idle_timeout) => {}
                () = connection.backlog.wait_until_unread(self.idle_timeout) => {}
                () = connection.wait_until_it_keeps_failing() => {}
                () = stop.cancelled() => {}
            }
        };
        tokio::select! {
            ended = served.as_mut() => {
                if let Err(error) = ended {
                    tracing::debug!(%error, "a connection failed");
                }
                return;
            }
            () = poll_only_when_woken(should_go) => {}
        }
        // 3. Ask the client to go. Calls under way end here, and it makes further ones on a new connection. What it does not read
        //    would never end, and keep its memory.
        served.as_mut().graceful_shutdown();
        let last_call = async {
            loop {
                tokio::time::sleep(FAREWELL).await;
                if !connection.is_busy() {
                    return;
                }
            }
        };
        tokio::select! {
            _ = served.as_mut() => {}
            () = last_call => {}
            () = connection.backlog.wait_until_unread(self.idle_timeout) => {}
        }
    }
}

/// Spawns the task of an HTTP/2 request. Tokio moves a future several times while it spawns and ends a task, and this one is large.
#[derive(Clone, Copy)]
struct BoxingExecutor;

impl<F: Future<Output = ()> + Send + 'static> hyper::rt::Executor<F> for BoxingExecutor {
    #[inline]
    fn execute(&self, request: F) {
        tokio::spawn(request.boxed());
    }
}

/// Gives a rare event a waker of its own. Otherwise each request of the connection would poll its timers and locks again.
async fn poll_only_when_woken(event: impl Future<Output = ()>) {
    FuturesUnordered::from_iter([event]).next().await;
}
