//! Many watchers of one seat map, as cheap as a client can be: of each delta only its first change is decoded.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

use anyhow::Context;
use bytes::Buf;
use earlybird_proto::v1::{SeatState, WatchSeatMapRequest};
use http::uri::PathAndQuery;
use prost::encoding::decode_varint;
use rush::connect::{Dialer, Wire};
use tokio::runtime::{Builder, Handle};
use tokio::task::JoinSet;
use tokio_util::sync::{CancellationToken, DropGuard};
use tonic::codec::{Codec, DecodeBuf, Decoder};
use tonic::{Request, Status, Streaming};
use tonic_prost::ProstCodec;

use super::marker::{MARKED_SEAT, Sight};

const METHOD: PathAndQuery = PathAndQuery::from_static("/earlybird.v1.Seating/WatchSeatMap");
/// Field 2, length-delimited: a delta.
const DELTA_TAG: u8 = 0x12;
/// Field 5 of a delta, packed: its changes.
const CHANGES_TAG: u8 = 0x2a;

/// Watchers of one performance; they end when dropped.
#[derive(Debug)]
pub struct Watchers {
    deltas: Arc<Vec<AtomicU64>>,
    sight: Arc<Sight>,
    streams: JoinSet<()>,
    _thread: DropGuard,
}

impl Watchers {
    /// Opens so many streams, some of them on each connection, and returns when all have their snapshot.
    ///
    /// # Errors
    /// When one cannot be opened.
    pub async fn open(
        dialer: &Dialer,
        performance: &str,
        count: usize,
        per_connection: usize,
    ) -> anyhow::Result<Self> {
        let deltas = Arc::new((0..count).map(|_| AtomicU64::new(0)).collect::<Vec<_>>());
        let sight = Arc::new(Sight::new()?);
        let mut streams = JoinSet::new();
        let (runtime, thread) = start_thread()?;
        let connect = || {
            let _entered = runtime.enter();
            dialer.channel(0)
        };
        let mut wire = connect();
        for number in 0..count {
            if number.is_multiple_of(per_connection) {
                wire = connect();
            }
            let mut stream = watch(wire.clone(), performance).await.context("cannot watch")?;
            stream.message().await?.context("no snapshot")?;
            let (deltas, sight) = (Arc::clone(&deltas), Arc::clone(&sight));
            let follow = async move {
                // A stream that ends shows as one that gets no deltas.
                while let Ok(Some(Update { is_delta, marked })) = stream.message().await {
                    deltas[number].fetch_add(u64::from(is_delta), Ordering::Relaxed);
                    if let Some(state) = marked {
                        sight.see(state);
                    }
                }
            };
            streams.spawn_on(follow, &runtime);
        }
        Ok(Self { deltas, sight, streams, _thread: thread })
    }

    /// Deltas received since the last time: by all together, and by the stream that got the fewest.
    pub fn take_deltas(&self) -> (u64, u64) {
        let taken: Vec<u64> = self.deltas.iter().map(|deltas| deltas.swap(0, Ordering::Relaxed)).collect();
        (taken.iter().sum(), taken.iter().copied().min().unwrap_or(0))
    }

    /// What they see of the marked seat.
    #[must_use]
    pub fn sight(&self) -> Arc<Sight> {
        Arc::clone(&self.sight)
    }

    /// Streams that are still open.
    #[must_use]
    pub fn open_streams(&mut self) -> usize {
        while self.streams.try_join_next().is_some() {}
        self.streams.len()
    }
}

/// A runtime for watchers alone, until the guard is dropped. In the one that sends commands, a reply would wait behind thousands of them,
/// and that would count as the node's time.
fn start_thread() -> anyhow::Result<(Handle, DropGuard)> {
    let runtime = Builder::new_current_thread().enable_all().build()?;
    let (handle, stop) = (runtime.handle().clone(), CancellationToken::new());
    let stopped = stop.clone().cancelled_owned();
    thread::Builder::new().name("watchers".into()).spawn(move || runtime.block_on(stopped))?;
    Ok((handle, stop.drop_guard()))
}

async fn watch(wire: Wire, performance: &str) -> Result<Streaming<Update>, Status> {
    let mut client = tonic::client::Grpc::new(wire);
    client.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
    let request =
        WatchSeatMapRequest { performance: performance.to_owned(), ..WatchSeatMapRequest::default() };
    Ok(client.server_streaming(Request::new(request), METHOD, Counting).await?.into_inner())
}

/// A message, as far as it is looked at.
struct Update {
    is_delta: bool,
    /// The marked seat's new state, if it has changed.
    marked: Option<SeatState>,
}

/// Encodes as usual, and only looks at the beginning of what comes.
struct Counting;

impl Codec for Counting {
    type Encode = WatchSeatMapRequest;
    type Decode = Update;
    type Encoder = <ProstCodec<WatchSeatMapRequest, ()> as Codec>::Encoder;
    type Decoder = Self;

    fn encoder(&mut self) -> Self::Encoder {
        ProstCodec::<WatchSeatMapRequest, ()>::default().encoder()
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Decoder for Counting {
    type Item = Update;
    type Error = Status;

    fn decode(&mut self, source: &mut DecodeBuf<'_>) -> Result<Option<Update>, Status> {
        let is_delta = source.chunk().first() == Some(&DELTA_TAG);
        let marked = if is_delta { marked_state(source) } else { None };
        source.advance(source.remaining());
        Ok(Some(Update { is_delta, marked }))
    }
}

/// The state of the marked seat in a delta, which comes first if it has changed.
fn marked_state(delta: &mut impl Buf) -> Option<SeatState> {
    let mut number = || decode_varint(delta).ok();
    // The tag and length of the delta, then a tag and a number each for its versions.
    number()?;
    number()?;
    let mut tag = number()?;
    while tag != u64::from(CHANGES_TAG) {
        number()?;
        tag = number()?;
    }
    let _length = number()?;
    let first = number()?;
    let state = i32::try_from(first % 8).ok()?;
    (first / 8 == u64::from(MARKED_SEAT)).then(|| SeatState::try_from(state).ok()).flatten()
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::watch_seat_map_response::Update;
    use earlybird_proto::v1::{SeatMapDelta, WatchSeatMapResponse};
    use prost::Message as _;

    use super::*;

    #[track_caller]
    fn check(changes: &'static [u8], expected: Option<SeatState>) {
        let delta = SeatMapDelta {
            from_version: 300,
            version: 1_000_000,
            changes: changes.into(),
            ..SeatMapDelta::default()
        };
        let message = WatchSeatMapResponse { update: Some(Update::Delta(delta)) };
        assert_eq!(marked_state(&mut &*message.encode_to_vec()), expected, "{changes:?}");
    }

    #[test]
    fn the_marked_seat_is_found_where_it_changed() {
        check(&[1, 41], Some(SeatState::Held));
        check(&[0], Some(SeatState::Free));
        check(&[41, 2], None);
        check(&[], None);
    }
}
