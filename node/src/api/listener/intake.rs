//! Reads no further requests while many that were read have not been looked at.
//!
//! HTTP/2 gives each request a task of some ten kilobytes, for 12 bytes sent, before anybody knows whose it is. Those tasks stand in the
//! runtime's queue behind the connections, so a thousand connections would all be read before the first request is refused.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::{Arc, Weak};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use http::Version;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};

/// Requests of one port whose tasks have not begun. The connections that are just being read may add theirs.
const UNSEEN_MAX: usize = 2_048;
/// How long a connection waits before it looks again whether it may be read.
const PAUSE_MS_MAX: u64 = 20;

/// The requests of a port that nobody has looked at. Each has a clone of the `Arc`.
#[derive(Default)]
pub(super) struct Intake(Arc<()>);

impl Intake {
    /// Counts a request until its answer is first worked on. One of HTTP/1 has no task of its own, and must not count: it would wait for its
    /// connection, and that for it.
    pub(super) fn count_request<F: Future>(
        &self,
        version: Version,
        answer: F,
    ) -> impl Future<Output = F::Output> + use<F> {
        CountedRequest { answer, unseen: (version == Version::HTTP_2).then(|| Arc::clone(&self.0)) }
    }

    /// Wraps a connection's socket, so that it is not read while too many requests are unseen. Writing goes on: refusals that pile up
    /// unsent take memory, too.
    pub(super) fn read_in_turn<S>(&self, socket: S) -> InTurn<S> {
        InTurn { socket, unseen: Arc::downgrade(&self.0), pause: None }
    }
}

/// A socket that is not read while its port has too many unseen requests.
pub(super) struct InTurn<S> {
    socket: S,
    unseen: Weak<()>,
    pause: Option<Pin<Box<Sleep>>>,
}

impl<S: AsyncRead + Unpin> AsyncRead for InTurn<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        while self.unseen.strong_count() > UNSEEN_MAX {
            // Of a random length, so that the same connections are not always the first to read again.
            let new = || Box::pin(sleep(Duration::from_millis(rand::random_range(1..=PAUSE_MS_MAX))));
            ready!(self.pause.get_or_insert_with(new).as_mut().poll(context));
            self.pause = None;
        }
        Pin::new(&mut self.socket).poll_read(context, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for InTurn<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        data: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write(context, data)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        data: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write_vectored(context, data)
    }

    fn is_write_vectored(&self) -> bool {
        self.socket.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_shutdown(context)
    }
}

pin_project_lite::pin_project! {
    struct CountedRequest<F> {
        #[pin]
        answer: F,
        unseen: Option<Arc<()>>,
    }
}

impl<F: Future> Future for CountedRequest<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        let this = self.project();
        *this.unseen = None;
        this.answer.poll(context)
    }
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use futures::FutureExt as _;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;

    #[tokio::test]
    async fn a_connection_waits_until_requests_were_looked_at() {
        let intake = Intake::default();
        let read = |version| {
            (0..UNSEEN_MAX)
                .map(|_| Box::pin(intake.count_request(version, pending::<()>())))
                .collect::<Vec<_>>()
        };
        let _without_tasks = read(Version::HTTP_11);
        let mut requests = read(Version::HTTP_2);
        let (mut client, socket) = tokio::io::duplex(8);
        let mut socket = intake.read_in_turn(socket);
        assert!(client.write_u8(1).now_or_never().is_some());
        assert!(socket.read_u8().now_or_never().is_none());
        assert!(socket.write_u8(2).now_or_never().is_some(), "answers leave meanwhile");
        assert_eq!(requests[0].as_mut().now_or_never(), None, "it has no answer yet");
        assert_eq!(socket.read_u8().now_or_never().and_then(Result::ok), Some(1));
    }
}
