//! `WatchSeatMap`.

use std::sync::Arc;

use earlybird_core::cluster::PeerChannel;
use earlybird_core::sale::shard::{SeatMapUpdate, SeatMapWatch, Shard};
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::{self, watch_seat_map_response::Update};
use futures::stream::BoxStream;
use tonic::metadata::MetadataMap;
use tonic::{Request, Status, Streaming};

use super::{Watch, Watcher};
use crate::api::Api;
use crate::api::forwarding::Origin;
use crate::api::metrics::StreamKind;
use crate::api::response::{wire_pause, wire_published_phases, wire_seat_map};
use crate::api::wire::names;

/// The largest message from another node: a whole seat map, with a few bytes for each seat.
const MESSAGE_BYTES_MAX: usize = 64 * 1024 * 1024;

struct SeatMapNews {
    /// The full resource name.
    performance: String,
    /// Generation and version of the client's seat map; none before the first one.
    client_version: Option<(u64, u64)>,
}

impl Api {
    /// Watches the seat map of a performance from `resume` (generation, version) on.
    pub(in crate::api) async fn open_seat_map_watch(
        self: &Arc<Self>,
        performance: &PerformanceId,
        origin: Origin,
        resume: Option<(u64, u64)>,
    ) -> Result<BoxStream<'static, Result<v1::WatchSeatMapResponse, Status>>, Status> {
        let news = SeatMapNews { performance: names::of_performance(performance), client_version: resume };
        let live = self.meters.count_stream(StreamKind::WatchSeatMap);
        Watcher::start_stream(self, performance, origin, news, live).await
    }
}

impl Watch for SeatMapNews {
    type News = v1::WatchSeatMapResponse;
    type Feed = SeatMapWatch;

    fn watch_shard(&mut self, shard: &Arc<Shard>) -> SeatMapWatch {
        shard.watch_seat_map(self.client_version)
    }

    fn shard_of(feed: &SeatMapWatch) -> &Shard {
        feed.shard()
    }

    async fn next(&mut self, feed: &mut SeatMapWatch) -> Option<v1::WatchSeatMapResponse> {
        let next = feed.next().await?;
        let update = match next {
            SeatMapUpdate::Snapshot(snapshot) => {
                let layout = &feed.shard().performance().layout;
                Update::Snapshot(wire_seat_map(&self.performance, layout, &snapshot))
            }
            SeatMapUpdate::Delta(delta) => Update::Delta(v1::SeatMapDelta {
                from_version: delta.from_version,
                version: delta.version,
                changes: delta.changes.clone(),
                pause: delta.pause.as_ref().map(wire_pause),
                performance_etag: delta.terms_revision.to_string(),
                free_seats_changes: delta.free_seats_changes.clone(),
                phases: wire_published_phases(delta.new_phases.as_deref().unwrap_or_default()),
                cancelled: delta.is_cancelled,
            }),
        };
        let news = v1::WatchSeatMapResponse { update: Some(update) };
        self.remember_news(&news);
        Some(news)
    }

    async fn watch_peer(
        &mut self,
        channel: PeerChannel,
        metadata: MetadataMap,
    ) -> Result<Streaming<v1::WatchSeatMapResponse>, Status> {
        let (resume_generation, resume_version) = self.client_version.unwrap_or_default();
        let performance = self.performance.clone();
        let mut request = Request::new(v1::WatchSeatMapRequest {
            performance,
            resume_version,
            resume_generation,
            can_poll: false,
        });
        *request.metadata_mut() = metadata;
        let mut client = SeatingClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX);
        Ok(client.watch_seat_map(request).await?.into_inner())
    }

    fn remember_news(&mut self, news: &v1::WatchSeatMapResponse) -> bool {
        match &news.update {
            Some(Update::Snapshot(map)) => self.client_version = Some((map.generation, map.version)),
            // A delta belongs to the generation of what came before it.
            Some(Update::Delta(delta)) => {
                self.client_version = self.client_version.map(|(generation, _)| (generation, delta.version));
            }
            // A newer node may send messages that this version does not know.
            None => {}
        }
        true
    }
}
