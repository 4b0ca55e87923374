//! The body of a request that is no stream. It must arrive in time, has a limit of bytes, and counts as memory of its client
//! until the call is over.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use hyper::body::{Body as HttpBody, Frame};
use tokio::time::{Instant, Sleep, sleep_until};
use tonic::Status;
use tonic::body::Body;

use super::open_call::{OpenCall, SHORT_BYTES};
use super::refusals::out_of_memory;
use crate::api::errors::{Problem, Reason};

pin_project_lite::pin_project! {
    pub(super) struct RequestBody {
        #[pin]
        body: Body,
        bytes_left: usize,
        arrives_by: Instant,
        call: Arc<OpenCall>,
        // Bytes that may still arrive without being counted.
        uncounted_left: usize,
        // None until the body has to be waited for. Most arrive with their headers.
        #[pin]
        timer: Option<Sleep>,
    }
}

impl RequestBody {
    pub(super) fn new(body: Body, bytes_max: usize, arrives_by: Instant, call: Arc<OpenCall>) -> Self {
        Self { body, bytes_left: bytes_max, arrives_by, call, uncounted_left: SHORT_BYTES, timer: None }
    }
}

impl HttpBody for RequestBody {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let mut this = self.project();
        if let Poll::Ready(frame) = this.body.poll_frame(context) {
            let length = match &frame {
                Some(Ok(frame)) => frame.data_ref().map_or(0, Bytes::len),
                _ => 0,
            };
            let counted = length.saturating_sub(*this.uncounted_left);
            *this.uncounted_left = this.uncounted_left.saturating_sub(length);
            return Poll::Ready(match this.bytes_left.checked_sub(length) {
                Some(_) if !this.call.try_take(counted) => Some(Err(out_of_memory())),
                Some(left) => {
                    *this.bytes_left = left;
                    frame
                }
                None => Some(Err(Problem::new(Reason::InvalidField, "the request is too long").into())),
            });
        }
        if this.timer.is_none() {
            this.timer.set(Some(sleep_until(*this.arrives_by)));
        }
        if let Some(timer) = this.timer.as_pin_mut() {
            ready!(timer.poll(context));
        }
        let message = "the request did not arrive in time";
        Poll::Ready(Some(Err(Problem::new(Reason::DeadlineExceeded, message).into())))
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }
}
