//! Reads no further requests while many that were read have not been looked at.
//!
//! HTTP/2 gives each request a task of some ten kilobytes, for 12 bytes sent, before anybody knows whose it is. Those tasks stand in the
//! runtime's queue behind the connections, so a thousand connections would all be read before the first request is refused.

use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll};

use http::Version;

/// Requests of one port whose tasks have not begun. The connections that are just being read may add theirs.
const UNSEEN_MAX: usize = 2_048;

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

    /// Serves a connection, which lets the requests go first while there are too many. They wait for nothing but their turn.
    pub(super) async fn serve_in_turn<F: Future>(&self, connection: F) -> F::Output {
        let mut connection = pin!(connection);
        poll_fn(|context| {
            if Arc::strong_count(&self.0) > UNSEEN_MAX {
                context.waker().wake_by_ref();
                return Poll::Pending;
            }
            connection.as_mut().poll(context)
        })
        .await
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
    use std::future::{pending, ready};

    use futures::FutureExt as _;

    use super::*;

    #[test]
    fn a_connection_waits_until_requests_were_looked_at() {
        let intake = Intake::default();
        let read = |version| {
            (0..UNSEEN_MAX)
                .map(|_| Box::pin(intake.count_request(version, pending::<()>())))
                .collect::<Vec<_>>()
        };
        let _without_tasks = read(Version::HTTP_11);
        let mut requests = read(Version::HTTP_2);
        assert_eq!(intake.serve_in_turn(ready(1)).now_or_never(), None);
        assert_eq!(requests[0].as_mut().now_or_never(), None, "it has no answer yet");
        assert_eq!(intake.serve_in_turn(ready(1)).now_or_never(), Some(1));
    }
}
