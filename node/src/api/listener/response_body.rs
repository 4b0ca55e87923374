//! The body of a response. Its call is open until it was sent, and what the client has not read counts as memory.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use hyper::body::{Body as HttpBody, Frame};
use tonic::Status;
use tonic::body::Body;

use super::open_call::{OpenCall, UnsentData};
use super::unread::count_last_headers;

pub(super) struct ResponseBody {
    body: Body,
    call: Arc<OpenCall>,
    /// The first frame, if it was encoded ahead.
    first: Option<Option<Result<Frame<Bytes>, Status>>>,
}

impl ResponseBody {
    pub(super) fn new(body: Body, call: Arc<OpenCall>) -> Self {
        Self { body, call, first: None }
    }

    fn poll_body(&mut self, context: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let _traced = self.call.span.enter();
        let mut frame = ready!(Pin::new(&mut self.body).poll_frame(context));
        if let (Some(Ok(frame)), Some(connection)) = (&mut frame, &self.call.connection)
            && let Some(trailers) = frame.trailers_mut()
        {
            self.call.span.read_code(trailers);
            count_last_headers(trailers, connection);
        }
        Poll::Ready(frame)
    }

    /// Encodes the first message before the client wants it: until then it takes several times as much memory. Returns false if
    /// there is no memory for it, unless it `must_be_sent`.
    pub(super) fn encode_first(&mut self, context: &mut Context<'_>, must_be_sent: bool) -> bool {
        if self.body.is_end_stream() {
            return true;
        }
        let Poll::Ready(mut first) = self.poll_body(context) else { return true };
        if let Some(Ok(frame)) = first.take_if(|frame| frame.as_ref().is_ok_and(Frame::is_data)) {
            let bytes = frame.data_ref().map_or(0, |data| self.call.counted_bytes(data));
            if must_be_sent {
                self.call.replace_bytes(0, bytes);
            } else if !self.call.try_take(bytes) {
                return false;
            }
            first = Some(Ok(frame.map_data(|data| UnsentData::keep_counted(data, &self.call))));
        }
        self.first = Some(first);
        true
    }
}

impl HttpBody for ResponseBody {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        if let Some(frame) = self.first.take() {
            return Poll::Ready(frame);
        }
        let frame = ready!(self.poll_body(context));
        Poll::Ready(
            frame.map(|frame| frame.map(|frame| frame.map_data(|data| UnsentData::keep(data, &self.call)))),
        )
    }

    fn is_end_stream(&self) -> bool {
        self.first.is_none() && self.body.is_end_stream()
    }
}
