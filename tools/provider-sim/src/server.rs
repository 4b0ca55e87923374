//! Serves a simulator's routes, on a port or without sockets.

use std::net::SocketAddr;

use anyhow::Context as _;
use axum::body::HttpBody;
use axum::extract::ConnectInfo;
use axum::response::Response;
use axum::{BoxError, Router};
use bytes::Bytes;
use http::Request;
use tokio::net::TcpListener;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tower::ServiceExt as _;

use crate::net::{Connections, Hangup};

/// Gives each handler the [`Hangup`] of its connection. Dropped, it stops at once.
pub struct Server {
    address: SocketAddr,
    stop: Option<oneshot::Sender<()>>,
    task: JoinHandle<std::io::Result<()>>,
}

impl Server {
    /// # Errors
    /// The address cannot be listened on.
    pub async fn start(listen: SocketAddr, router: Router) -> anyhow::Result<Self> {
        let listener =
            TcpListener::bind(listen).await.with_context(|| format!("cannot listen on {listen}"))?;
        let address = listener.local_addr()?;
        let (stop, stopped) = oneshot::channel::<()>();
        let service = router.into_make_service_with_connect_info::<Hangup>();
        let serving = axum::serve(Connections(listener), service).with_graceful_shutdown(async {
            // Whether told or dropped.
            drop(stopped.await);
        });
        Ok(Self { address, stop: Some(stop), task: tokio::spawn(serving.into_future()) })
    }

    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Lets calls that are under way end, and ends.
    ///
    /// # Errors
    /// The server had failed.
    pub async fn stop(mut self) -> anyhow::Result<()> {
        drop(self.stop.take());
        (&mut self.task).await??;
        Ok(())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// The call ended without a response. Over a socket, its connection would have been reset.
#[derive(Debug, thiserror::Error)]
#[error("the provider reset the connection")]
pub struct HungUp;

/// Answers one request without a socket.
///
/// # Errors
/// The provider hangs up, which it also does after a long silence.
pub async fn call_in_process<B>(router: &Router, mut request: Request<B>) -> Result<Response, HungUp>
where
    B: HttpBody<Data = Bytes, Error: Into<BoxError>> + Send + 'static,
{
    let hangup = Hangup::default();
    request.extensions_mut().insert(ConnectInfo(hangup.clone()));
    let Ok(response) = router.clone().oneshot(request).await;
    if hangup.is_pulled() { Err(HungUp) } else { Ok(response) }
}
