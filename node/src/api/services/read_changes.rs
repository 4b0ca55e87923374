//! The `Changes` service.
//!
//! ```text
//!  changes/ ──► a task for each reader ──one message ahead──► stream ──► client
//! ```

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use earlybird_core::changes::{ChangeFilter, ChangeReader, ChangesError, HistorySubject, parse_place};
use earlybird_core::runtime::traces;
use earlybird_engine::{OrderId, SeatIndex};
use earlybird_persistence::{self as store, PerformanceId};
use earlybird_proto::v1;
use earlybird_proto::v1::change::Type;
use futures::stream::{self, BoxStream, StreamExt as _};
use tokio::sync::mpsc;
use tokio_util::task::AbortOnDropHandle;
use tonic::{Request, Status};

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::listener::open_call::OpenCall;
use crate::api::metrics::{LiveStream, StreamKind};
use crate::api::stream_end::StreamEnd;
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};

const HISTORY: Listing = Listing { name: "history", size_default: 100, size_max: 1_000 };
/// The most performances that a reader may name.
const PERFORMANCES_MAX: usize = 1_000;
/// When to try again if the node has too many readers. They stay for long.
const READER_RETRY_DELAY: Duration = Duration::from_secs(1);

/// A message on its way to the client, and its memory.
type CountedMessage = (Result<v1::ReadChangesResponse, Status>, CountedBytes);

/// What the client has of the memory for clients until this is dropped.
struct CountedBytes {
    /// None in tests without a gate.
    call: Option<Arc<OpenCall>>,
    bytes: usize,
}

impl CountedBytes {
    fn count(call: Option<&Arc<OpenCall>>, bytes: usize) -> Self {
        if let Some(call) = call {
            call.replace_bytes(0, bytes);
        }
        Self { call: call.cloned(), bytes }
    }
}

impl Drop for CountedBytes {
    fn drop(&mut self) {
        if let Some(call) = &self.call {
            call.replace_bytes(self.bytes, 0);
        }
    }
}

/// What a stream of changes is made of.
struct Reading {
    reader: ChangeReader,
    /// What ends it before its client does.
    end: StreamEnd,
    call: Option<Arc<OpenCall>>,
    _live: LiveStream,
}

impl Reading {
    /// Waits for the next message; none when all is told.
    async fn next(&mut self) -> Result<Option<v1::ReadChangesResponse>, Problem> {
        let batch = tokio::select! {
            problem = &mut self.end => return Err(problem),
            batch = self.reader.next() => batch?,
        };
        Ok(batch.map(|batch| v1::ReadChangesResponse { changes: batch.changes, cursor: batch.cursor }))
    }

    /// Sends all messages, and at last why there are no more, if not all is told.
    async fn send_messages(mut self, client: mpsc::Sender<CountedMessage>) {
        loop {
            let message = self.next().await.map_err(Status::from);
            let is_last = message.is_err();
            let Some(message) = message.transpose() else { return };
            let bytes = message.as_ref().map_or(0, |message| message.changes.iter().map(Bytes::len).sum());
            let message = (message, CountedBytes::count(self.call.as_ref(), bytes));
            // The rest waits with it.
            let _rest = CountedBytes::count(self.call.as_ref(), self.reader.kept_bytes());
            if client.send(message).await.is_err() || is_last {
                return;
            }
        }
    }
}

impl Api {
    pub(super) async fn read_changes(
        &self,
        caller: &Caller,
        request: Request<v1::ReadChangesRequest>,
    ) -> Result<BoxStream<'static, Result<v1::ReadChangesResponse, Status>>, Problem> {
        let call = request.extensions().get().cloned();
        let request = request.into_inner();
        let filter = read_filter(&request)?;
        let reader = self.node.changes.read(&request.cursor, filter, request.follow).await?;
        let (end, live) = (self.end_of_stream(caller), self.meters.count_stream(StreamKind::ReadChanges));
        let reading = Reading { reader, end, call, _live: live };
        // The stream is not polled while its client does not read. If it read the journals itself, it would then keep a connection to the
        // store, or the turn to read for all who follow.
        let (sender, messages) = mpsc::channel(1);
        let task = AbortOnDropHandle::new(tokio::spawn(traces::follow(reading.send_messages(sender))));
        let stream = stream::unfold(Some((messages, task)), |reading| async {
            let (mut messages, task) = reading?;
            if let Some((message, _)) = messages.recv().await {
                return Some((message, Some((messages, task))));
            }
            // A client must not take an incomplete stream for a complete one.
            let message = "the change reader stopped before all changes were sent";
            task.await.err().map(|_| (Err(Problem::new(Reason::Internal, message).into()), None))
        });
        Ok(stream.boxed())
    }

    pub(super) async fn list_history(
        &self,
        caller: &Caller,
        request: v1::ListHistoryRequest,
    ) -> Result<v1::ListHistoryResponse, Problem> {
        // A parent that names no performance fails the parsing below.
        caller.may_see(names::performance_in(&request.parent).unwrap_or_default())?;
        let v1::ListHistoryRequest { parent, seat, buyer_id, page_size, page_token } = request;
        let of = format!("{parent} {seat:?} {buyer_id}");
        let (size, last) = HISTORY.check_page(&of, page_size, &page_token)?;
        let (performance, subject) = match names::order("parent", &parent) {
            Ok((id, order)) => {
                if seat.is_some() || !buyer_id.is_empty() {
                    return Err(Problem::invalid_field("parent", "is an order: leave out seat and buyer_id"));
                }
                let id = PerformanceId::from(id);
                (id.clone(), self.find_paid_hold(&id, order).await?)
            }
            Err(_) => {
                let id = PerformanceId::from(names::performance("parent", &parent)?);
                let info = self.node.catalog.performance(&id).await?;
                let info =
                    info.ok_or_else(|| Problem::new(Reason::PerformanceNotFound, "no such performance"))?;
                let subject = match seat {
                    Some(_) if !buyer_id.is_empty() => {
                        return Err(Problem::invalid_field("seat", "must not be set together with buyer_id"));
                    }
                    Some(seat) if info.layout.contains(SeatIndex(seat)) => {
                        HistorySubject::Seat(SeatIndex(seat))
                    }
                    Some(_) => return Err(Problem::invalid_field("seat", "there is no such seat")),
                    None => HistorySubject::Buyer(validate::buyer(buyer_id)?),
                };
                (id, subject)
            }
        };
        // `check_page` has verified the token, so its content was written below.
        let after = last.as_deref().and_then(parse_place);
        let mut changes = self.node.changes.history(&performance, subject, after, size + 1).await?;
        let place = |change: &v1::Change| change.id.rsplit('/').next().unwrap_or_default().to_owned();
        let next_page_token = HISTORY.cut_page(&of, &mut changes, size, place);
        Ok(v1::ListHistoryResponse { changes, next_page_token })
    }

    async fn find_paid_hold(&self, id: &PerformanceId, order: OrderId) -> Result<HistorySubject, Problem> {
        let row = self.node.store.order(id, store::OrderId(order.0)).await?;
        let row = row.ok_or_else(|| Problem::new(Reason::OrderNotFound, "no such order"))?;
        Ok(HistorySubject::Order(order, earlybird_engine::HoldId(row.hold.0)))
    }
}

fn read_filter(request: &v1::ReadChangesRequest) -> Result<ChangeFilter, Problem> {
    let read_type = |kind: &i32| match Type::try_from(*kind) {
        Ok(kind) if kind != Type::Unspecified => Ok(kind),
        _ => Err(Problem::invalid_field("types", format!("{kind} is not a change type"))),
    };
    if request.performances.len() > PERFORMANCES_MAX {
        return Err(Problem::invalid_field("performances", format!("must be at most {PERFORMANCES_MAX}")));
    }
    let read_name = |name: &String| names::performance("performances", name).map(PerformanceId::from);
    Ok(ChangeFilter {
        types: request.types.iter().map(read_type).collect::<Result<_, _>>()?,
        performances: request.performances.iter().map(read_name).collect::<Result<_, _>>()?,
    })
}

impl From<ChangesError> for Problem {
    fn from(error: ChangesError) -> Self {
        match error {
            ChangesError::Cursor(_) | ChangesError::Lost => Self::invalid_field("cursor", error.to_string()),
            ChangesError::Damaged(what) => Self::new(Reason::StoreCorrupt, what.into_string()),
            ChangesError::HeldUp => {
                Self::new(Reason::StoreUnavailable, error.to_string()).retry_after(READER_RETRY_DELAY)
            }
            ChangesError::TooManyReaders => {
                Self::new(Reason::Overloaded, error.to_string()).retry_after(READER_RETRY_DELAY)
            }
            ChangesError::Store(error) => error.into(),
        }
    }
}
