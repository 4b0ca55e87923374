//! Accepts HTTP connections, and limits the memory and the time that a client can take without a complete request.

use std::net::SocketAddr;
use std::pin::pin;
use std::time::Duration;

use axum::Router;
use axum::extract::ConnectInfo;
use axum::serve::Listener;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::{Service as _, service_fn};
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::time::timeout;
use tokio_util::io::InspectReader;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

const HEADER_BYTES_MAX: usize = 64 << 10;
const HEADER_TIME_MAX: Duration = Duration::from_secs(5);
/// Longer than proxies keep an idle connection. If the shop closed it first, a form on its way would be lost.
const IDLE_TIME_MAX: Duration = Duration::from_mins(11);

/// hyper has one time limit for an idle connection and for a header, so the shop tells them apart itself.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// The client has connected, or has begun its next request.
    Header,
    /// A handler is at work, and has limits of its own.
    Request,
    /// The response is being sent, or has been.
    Idle,
}

/// Serves until `stop`, and then finishes the requests under way.
pub(crate) async fn serve_connections(mut listener: TcpListener, router: Router, stop: CancellationToken) {
    let connections = TaskTracker::new();
    while let Some((stream, peer)) = stop.run_until_cancelled(Listener::accept(&mut listener)).await {
        drop(stream.set_nodelay(true));
        connections.spawn(serve_connection(stream, peer, router.clone(), stop.child_token()));
    }
    drop(listener);
    connections.close();
    connections.wait().await;
}

async fn serve_connection(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    peer: SocketAddr,
    router: Router,
    stop: CancellationToken,
) {
    let (phase, phases) = watch::channel(Phase::Header);
    let stream = InspectReader::new(stream, |_: &[u8]| {
        if *phase.borrow() == Phase::Idle {
            phase.send_replace(Phase::Header);
        }
    });
    let router = TowerToHyperService::new(router);
    let service = service_fn(|mut request: http::Request<Incoming>| {
        phase.send_replace(Phase::Request);
        request.extensions_mut().insert(ConnectInfo(peer));
        let (response, phase) = (router.call(request), phase.clone());
        async move {
            let response = response.await;
            phase.send_replace(Phase::Idle);
            response
        }
    });
    let mut connection = pin!(
        http1::Builder::new().max_buf_size(HEADER_BYTES_MAX).serve_connection(TokioIo::new(stream), service)
    );
    tokio::select! {
        _ = &mut connection => {}
        () = wait_until_overdue(phases) => {}
        () = stop.cancelled() => {
            connection.as_mut().graceful_shutdown();
            drop(connection.await);
        }
    }
}

async fn wait_until_overdue(mut phases: watch::Receiver<Phase>) {
    loop {
        let time_max = match *phases.borrow_and_update() {
            Phase::Header => HEADER_TIME_MAX,
            Phase::Request | Phase::Idle => IDLE_TIME_MAX,
        };
        if !matches!(timeout(time_max, phases.changed()).await, Ok(Ok(()))) {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, DuplexStream, duplex};
    use tokio::time::sleep;

    use super::*;

    const HALF_A_HEADER: &str = "GET / HTTP/1.1\r\nhost: a\r\n";

    fn connect() -> DuplexStream {
        let (client, server) = duplex(1 << 20);
        let router = Router::new().fallback(async || sleep(2 * HEADER_TIME_MAX).await);
        tokio::spawn(serve_connection(server, ([127, 0, 0, 1], 1).into(), router, CancellationToken::new()));
        client
    }

    /// Returns the start of the response, which is empty if the shop has closed the connection.
    async fn send(client: &mut DuplexStream, text: &str) -> String {
        client.write_all(text.as_bytes()).await.unwrap();
        let mut response = [0; 1_000];
        let length = timeout(3 * HEADER_TIME_MAX, client.read(&mut response)).await.unwrap().unwrap();
        String::from_utf8_lossy(&response[..length]).into_owned()
    }

    #[tokio::test(start_paused = true)]
    async fn half_a_header_ends_a_connection_but_a_slow_page_and_a_pause_do_not() {
        assert_eq!(send(&mut connect(), HALF_A_HEADER).await, "");
        let mut client = connect();
        for _ in 0..2 {
            assert!(send(&mut client, &format!("{HALF_A_HEADER}\r\n")).await.starts_with("HTTP/1.1 200"));
            sleep(IDLE_TIME_MAX / 2).await;
        }
        assert_eq!(send(&mut client, HALF_A_HEADER).await, "");
    }

    #[tokio::test(start_paused = true)]
    async fn large_header_is_refused() {
        let request = format!("{HALF_A_HEADER}a: {}\r\n\r\n", "a".repeat(300_000));
        assert!(send(&mut connect(), &request).await.starts_with("HTTP/1.1 431"));
    }
}
