//! The streams of `WatchSeatMap` and `WatchOffers`, which follow a performance from owner to owner.
//!
//! ```text
//!  next ──► a message of a shard of this node, or of the same watch at a peer ──► client
//!    ▲ └──► the source ended, the lease of this node is over, or the view names another owner ──► find_source
//!    └─── resumes from what the client has seen ◄──────────────────────────────────────────────────────┘
//!
//!  the performance goes to rest ─► the watch waits until somebody asks for it: nothing changes before, and many watches of old sales
//!                                  would keep them all in memory
//!  find_source finds no owner for 15 s ──► the stream ends with the reason
//!  this node drains ─────────────────────► the stream ends with DRAINING
//!  the client's token is over ───────────► the stream ends with TOKEN_EXPIRED
//! ```
//!
//! Nothing is read ahead. While a client does not read, the shard's feed merges the changes that it misses, so a slow
//! client costs no memory. A watch that another node forwarded ends with its source, and that node finds the next one.

mod offers;
mod seat_map;

pub(super) use offers::KnownOffers;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use earlybird_core::cluster::{OWNER_LOOK_EVERY, OWNER_WAIT_MAX, PeerChannel};
use earlybird_core::runtime::backoff::Backoff;
use earlybird_core::sale::ownership::{Lease, View};
use earlybird_core::sale::shard::Shard;
use earlybird_persistence::PerformanceId;
use futures::stream::{self, BoxStream, StreamExt as _};
use tokio::sync::watch;
use tokio::time::{Instant, Interval, interval};
use tonic::metadata::MetadataMap;
use tonic::{Code, Status, Streaming};

use super::Api;
use super::errors::{Problem, Reason, reason_of};
use super::forwarding::Origin;
use super::metrics::LiveStream;
use super::owner::PerformanceOwner;
use super::stream_end::StreamEnd;

/// How long a watch searches for the next owner before it ends. A failover is shorter. The client can resume the watch
/// later.
const OWNER_SEARCH_MAX: Duration = Duration::from_secs(15);
/// The longest pause between two tries. The first is short, and each is twice as long as the one before.
const PAUSE_MAX: Duration = Duration::from_millis(400);

/// How often a watch of a shard checks the lease of this node.
const LEASE_CHECK_EVERY: Duration = Duration::from_secs(1);

/// One kind of watch. It remembers what its client has seen, so that the next source can resume there.
trait Watch: Send + 'static {
    /// The message that the client gets.
    type News: Send + 'static;

    /// The source of changes in a shard.
    type Feed: Send;

    /// Watches a shard of this node, from what the client has seen.
    fn watch_shard(&mut self, shard: &Arc<Shard>) -> Self::Feed;

    /// The activation that a feed is of.
    fn shard_of(feed: &Self::Feed) -> &Shard;

    /// Waits for the next message; none when the shard was closed. It is cancelled when something else happens first,
    /// and must not lose a message then.
    fn next(&mut self, feed: &mut Self::Feed) -> impl Future<Output = Option<Self::News>> + Send;

    /// Opens the same watch at another node, from what the client has seen.
    fn watch_peer(
        &mut self,
        channel: PeerChannel,
        metadata: MetadataMap,
    ) -> impl Future<Output = Result<Streaming<Self::News>, Status>> + Send;

    /// Remembers a message of another node as seen. Returns false for one that the client has already.
    fn remember_news(&mut self, news: &Self::News) -> bool;
}

enum Source<W: Watch> {
    Closed,
    Shard(W::Feed),
    /// This node has put the performance to rest. The flag is cleared when it is loaded again.
    AtRest(Arc<AtomicBool>),
    Peer {
        address: Arc<str>,
        news: Box<Streaming<W::News>>,
        views: watch::Receiver<Arc<View>>,
    },
}

/// A watch with its current source.
struct Watcher<W: Watch> {
    api: Arc<Api>,
    performance: PerformanceId,
    origin: Origin,
    watch: W,
    source: Source<W>,
    lease: Arc<Lease>,
    lease_checks: Interval,
    /// What ends the stream before its client does.
    end: StreamEnd,
    _live: LiveStream,
}

impl<W: Watch> Watcher<W> {
    /// Opens a watch as soon as `performance` has an owner.
    ///
    /// # Errors
    /// The performance does not exist, or has no owner within `OWNER_WAIT_MAX`.
    async fn start_stream(
        api: &Arc<Api>,
        performance: &PerformanceId,
        origin: Origin,
        watch: W,
        live: LiveStream,
    ) -> Result<BoxStream<'static, Result<W::News, Status>>, Status> {
        let end = api.end_of_stream(&origin.caller);
        let mut watcher = Self {
            api: Arc::clone(api),
            performance: performance.clone(),
            origin,
            watch,
            source: Source::Closed,
            lease: api.node.cluster.lease(),
            lease_checks: interval(LEASE_CHECK_EVERY),
            end,
            _live: live,
        };
        watcher.find_source(OWNER_WAIT_MAX).await?;
        Ok(watcher.into_stream())
    }

    fn into_stream(self) -> BoxStream<'static, Result<W::News, Status>> {
        stream::unfold(Some(self), |watcher| async {
            let mut watcher = watcher?;
            match watcher.next().await {
                Ok(news) => Some((Ok(news), Some(watcher))),
                Err(status) => Some((Err(status), None)),
            }
        })
        .boxed()
    }

    async fn next(&mut self) -> Result<W::News, Status> {
        loop {
            let is_here = matches!(self.source, Source::Shard(_) | Source::AtRest(_));
            let news = tokio::select! {
                biased;
                problem = &mut self.end => return Err(problem.into()),
                // A node that is cut off from the store does not learn that the performance has a new owner. Its lease
                // ends by itself.
                _ = self.lease_checks.tick(), if is_here => {
                    let has_woken = matches!(&self.source, Source::AtRest(flag)
                        if !flag.load(Ordering::Acquire) || !self.api.node.directory.is_at_rest(&self.performance));
                    if self.lease.is_valid() && !has_woken {
                        continue;
                    }
                    None
                }
                news = self.source.next(&mut self.watch, &self.performance) => news,
            };
            if let Some(news) = news {
                return Ok(news);
            }
            match &self.source {
                Source::Shard(feed) if W::shard_of(feed).is_at_rest() => {
                    self.source = Source::AtRest(Arc::clone(W::shard_of(feed).rest_flag()));
                }
                _ => self.find_source(OWNER_SEARCH_MAX).await?,
            }
        }
    }

    /// Finds the owner of the performance, and resumes the watch there. Tries for as long as `patience` says.
    async fn find_source(&mut self, patience: Duration) -> Result<(), Status> {
        self.source = Source::Closed;
        let give_up_at = Instant::now() + patience;
        let mut backoff = Backoff::new(OWNER_LOOK_EVERY, PAUSE_MAX);
        let mut views = self.api.node.cluster.subscribe_views();
        loop {
            views.mark_unchanged();
            // 1. Open the watch at the owner in the current view.
            let refusal = match self.open_source().await {
                Ok(source) => {
                    self.source = source;
                    return Ok(());
                }
                Err(refusal) => refusal,
            };
            // 2. End with an error that will not pass, such as a performance that does not exist.
            if !self.is_worth_retrying(&refusal) {
                return Err(refusal);
            }
            // 3. Otherwise try again after a pause, until patience is over. An error of the connection, which has no
            //    reason of the API, then becomes OWNER_LOST.
            let pause = backoff.next_pause();
            if Instant::now() + pause > give_up_at {
                let is_told = reason_of(&refusal).is_some();
                return Err(if is_told { refusal } else { Problem::owner_lost().into() });
            }
            self.api.node.cluster.request_refresh();
            tokio::select! {
                problem = &mut self.end => return Err(problem.into()),
                () = tokio::time::sleep(pause) => {}
                Ok(()) = views.changed() => backoff = Backoff::new(OWNER_LOOK_EVERY, PAUSE_MAX),
            }
        }
    }

    async fn open_source(&mut self) -> Result<Source<W>, Status> {
        let owner =
            self.api.look_up_owner(self.performance.as_str(), self.origin.may_forward, &mut None).await?;
        let address = match owner {
            PerformanceOwner::ThisNode(shard) => return Ok(Source::Shard(self.watch.watch_shard(&shard))),
            PerformanceOwner::Peer(peer) => peer.address,
        };
        let cluster = &self.api.node.cluster;
        let channel = cluster.peer_channel(&address).map_err(|_| Problem::between_owners())?;
        metrics::counter!("earlybird_calls_forwarded_total").increment(1);
        let news = Box::new(self.watch.watch_peer(channel, self.origin.peer_metadata()).await?);
        Ok(Source::Peer { address, news, views: cluster.subscribe_views() })
    }

    /// Whether an error may pass by itself, or with the next owner.
    fn is_worth_retrying(&self, refusal: &Status) -> bool {
        let is_one_of = |reasons: &[Reason], received: &str| reasons.iter().any(|reason| received == reason);
        match reason_of(refusal) {
            Some(received) => {
                is_one_of(&[Reason::StoreUnavailable, Reason::ShardRestarted], &received)
                    // On a node without peers, and for a watch that was forwarded here, these are final.
                    || self.origin.may_forward
                        && is_one_of(&[Reason::NotOwner, Reason::Draining, Reason::Overloaded], &received)
            }
            // Without a reason of the API the error is one of the connection.
            None => {
                matches!(refusal.code(), Code::Unavailable | Code::Unknown | Code::Internal | Code::Cancelled)
            }
        }
    }
}

impl<W: Watch> Source<W> {
    /// Waits for the next message; none when this source has ended or belongs to a previous owner.
    async fn next(&mut self, watch: &mut W, performance: &PerformanceId) -> Option<W::News> {
        match self {
            Self::Closed => None,
            Self::Shard(feed) => watch.next(feed).await,
            Self::AtRest(_) => std::future::pending().await,
            Self::Peer { address, news, views } => loop {
                // A former owner may be cut off and never end its stream, so the view is watched as well.
                let moved = views.wait_for(|view| {
                    let owner = view.owner_of(performance.as_str()).and_then(|owner| owner.node.as_ref());
                    owner.is_some_and(|node| *node.address != **address)
                });
                let received = tokio::select! {
                    received = news.message() => received,
                    _ = moved => return None,
                };
                match received {
                    Ok(Some(news)) if watch.remember_news(&news) => return Some(news),
                    Ok(Some(_)) => {}
                    Ok(None) => return None,
                    Err(status) => {
                        tracing::debug!(%address, %status, "a watch of another node has ended");
                        return None;
                    }
                }
            },
        }
    }
}

#[cfg(test)]
#[path = "watch_tests.rs"]
mod tests;
