//! A node's cache of the signing keys, and their rotation.
//!
//! A new key starts at least [`START_AFTER_MIN`] after its insert. So a ring that was read less than [`FRESH_FOR`] ago has the key of
//! every ticket that exists now, and nodes need not tell each other of a rotation.

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use earlybird_engine::Timestamp;
use earlybird_persistence::{KeySeed, NewTicketKey, RequestId, StoreError, TicketKeyRow, TicketKeyStore};
use ring::hmac;
use ring::rand::{SecureRandom as _, SystemRandom};
use tokio::sync::Mutex;

use super::key_ring::{KeyRing, PublicTicketKey};
use crate::runtime::clock::{Clock, millis};
use crate::runtime::time::from_store;

/// The shortest time from a rotation to the start of its key.
pub const START_AFTER_MIN: Duration = Duration::from_secs(10);
/// How long a ring is used for new tickets. The rest of [`START_AFTER_MIN`] is a margin for the clocks.
const FRESH_FOR: Duration = Duration::from_secs(5);
/// The part of that margin which the store's clock may be behind the node's.
const CLOCK_TOLERANCE: Duration = Duration::from_secs(2);

#[derive(Debug, thiserror::Error)]
pub enum RotationError {
    #[error("the request id was used for another rotation")]
    RequestIdReused,
    #[error("all key numbers are used")]
    TooManyKeys,
    #[error("key {number} starts later")]
    StartsTooEarly { number: u8, start: Timestamp },
    /// Tickets have the node's time, which never goes back. A key starts by the store's.
    #[error("the store's clock is {} s behind", behind.as_secs())]
    ClockBehind { behind: Duration },
    #[error(transparent)]
    Store(#[from] StoreError),
}

pub struct TicketKeys {
    store: Arc<dyn TicketKeyStore>,
    clock: Arc<Clock>,
    cached: ArcSwap<CachedRing>,
    /// Held during a refresh, so that waiting callers share its result.
    refreshing: Mutex<()>,
    first_seed: KeySeed,
}

struct CachedRing {
    ring: Arc<KeyRing>,
    /// The uptime and the store's time before the read began.
    read_at: (Duration, Timestamp),
}

impl TicketKeys {
    /// Reads the keys, and creates the first if there is none. Of nodes that race, the store keeps the key of one.
    ///
    /// # Errors
    /// When the store does not answer, or a key is damaged.
    pub async fn start(store: Arc<dyn TicketKeyStore>, clock: Arc<Clock>) -> Result<Self, StoreError> {
        let read_at = (clock.uptime(), clock.store_time());
        let mut rows = store.ticket_keys().await?;
        if rows.is_empty() {
            let request_id = RequestId(clock.machine().draw_uuid().into_bytes());
            store
                .add_ticket_key(&NewTicketKey { number: 1, seed: draw_seed(), start_after_ms: 0, request_id })
                .await?;
            rows = store.ticket_keys().await?;
        }
        let cached = ArcSwap::from_pointee(CachedRing { ring: Arc::new(KeyRing::new(&rows)?), read_at });
        Ok(Self {
            store,
            clock,
            cached,
            refreshing: Mutex::default(),
            first_seed: rows.swap_remove(0).key.seed,
        })
    }

    /// A ring with the key of every ticket that was issued before this call.
    ///
    /// # Errors
    /// When the cached ring is too old and the store does not answer.
    pub async fn current_ring(&self) -> Result<Arc<KeyRing>, StoreError> {
        let asked_at = self.clock.uptime();
        let fresh = || {
            let cached = self.cached.load();
            (asked_at < cached.read_at.0 + FRESH_FOR).then(|| Arc::clone(&cached.ring))
        };
        if let Some(ring) = fresh() {
            return Ok(ring);
        }
        let _refreshing = self.refreshing.lock().await;
        match fresh() {
            Some(ring) => Ok(ring),
            None => self.read_ring().await,
        }
    }

    /// A ring with the keys of all tickets up to this issue time. For old tickets it needs no store.
    ///
    /// # Errors
    /// As [`Self::current_ring`].
    pub async fn ring_covering(&self, issued_at: Timestamp) -> Result<Arc<KeyRing>, StoreError> {
        let cached = self.cached.load_full();
        if issued_at <= cached.read_at.1 { Ok(Arc::clone(&cached.ring)) } else { self.current_ring().await }
    }

    /// Adds a key that starts after `start_after`, which must be at least [`START_AFTER_MIN`]. A repeated request gets its first key.
    ///
    /// # Errors
    /// See [`RotationError`].
    pub async fn rotate(
        &self,
        start_after: Duration,
        request_id: RequestId,
    ) -> Result<PublicTicketKey, RotationError> {
        let number = self.add_key(millis(start_after.max(START_AFTER_MIN)), request_id).await?;
        let _refreshing = self.refreshing.lock().await;
        let ring = self.read_ring().await?;
        let added = ring.public_keys().find(|key| key.number == number).cloned();
        Ok(added.ok_or_else(|| StoreError::Corrupt {
            what: format!("the table ticket_key has lost key {number}"),
        })?)
    }

    /// A key for another purpose. It follows from the first seed, so it is the same on all nodes and never changes.
    pub fn derive_key(&self, purpose: &str) -> hmac::Key {
        let secret = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &self.first_seed.0), purpose.as_bytes());
        hmac::Key::new(hmac::HMAC_SHA256, secret.as_ref())
    }

    /// Each further round follows a rotation by another caller, so there are at most 255.
    async fn add_key(&self, start_after_ms: u64, request_id: RequestId) -> Result<u8, RotationError> {
        let mut refused = None;
        loop {
            let rows = self.store.ticket_keys().await?;
            if let Some(TicketKeyRow { key, .. }) = rows.iter().find(|row| row.key.request_id == request_id) {
                return (key.start_after_ms == start_after_ms)
                    .then_some(key.number)
                    .ok_or(RotationError::RequestIdReused);
            }
            // A key that starts before existing tickets would change their codes.
            let behind = Duration::from_millis(self.clock.now().since(self.clock.store_time()).0);
            if behind + START_AFTER_MIN > Duration::from_millis(start_after_ms) + CLOCK_TOLERANCE {
                return Err(RotationError::ClockBehind { behind });
            }
            let (last, start) =
                rows.last().map_or((0, Timestamp(0)), |row| (row.key.number, from_store(row.start)));
            let number = last.checked_add(1).ok_or(RotationError::TooManyKeys)?;
            if refused == Some(number) {
                return Err(RotationError::StartsTooEarly { number: last, start });
            }
            if self
                .store
                .add_ticket_key(&NewTicketKey { number, seed: draw_seed(), start_after_ms, request_id })
                .await?
            {
                return Ok(number);
            }
            refused = Some(number);
        }
    }

    async fn read_ring(&self) -> Result<Arc<KeyRing>, StoreError> {
        let read_at = (self.clock.uptime(), self.clock.store_time());
        let ring = Arc::new(KeyRing::new(&self.store.ticket_keys().await?)?);
        self.cached.store(Arc::new(CachedRing { ring: Arc::clone(&ring), read_at }));
        Ok(ring)
    }
}

fn draw_seed() -> KeySeed {
    let mut seed = [0; 32];
    SystemRandom::new().fill(&mut seed).expect("the operating system has random bytes");
    KeySeed(seed)
}
