//! The private keys that sign tickets.

pub(crate) mod queries;

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;
use crate::base::requests::RequestId;

/// The private part of an Ed25519 key. It is never printed.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[debug("KeySeed(..)")]
pub struct KeySeed(pub [u8; 32]);

/// A key before the store has given it a start.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewTicketKey {
    /// From 1 on, without a gap.
    pub number: u8,
    pub seed: KeySeed,
    /// The time from the insert, by the database's clock, to the start. Key 1 starts in 1970.
    pub start_after_ms: u64,
    pub request_id: RequestId,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TicketKeyRow {
    pub key: NewTicketKey,
    /// The first issue time that the key signs.
    pub start: UnixMillis,
}

#[async_trait]
pub trait TicketKeyStore: Debug + Send + Sync {
    /// All keys, by number. A key that is missing here starts at least its `start_after_ms` after the beginning of this call.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn ticket_keys(&self) -> Result<Vec<TicketKeyRow>, StoreError>;

    /// Adds a key. Returns false if its number or request id is taken, or if it would not start after all other keys.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be there.
    async fn add_ticket_key(&self, key: &NewTicketKey) -> Result<bool, StoreError>;
}
