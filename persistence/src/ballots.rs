//! Ballots, their applications and their wins.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BallotRow {
    pub id: String,
    /// From 1.
    pub version: u64,
    /// Whether applications may be written.
    pub is_open: bool,
    /// When its next step is due; none after the last.
    pub due_at: Option<UnixMillis>,
    pub body: Vec<u8>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ApplicationRow {
    pub receipt: u64,
    /// None once the buyer is erased.
    pub buyer: Option<BuyerId>,
    /// 0 for a withdrawn application.
    pub seats: u32,
    /// Numbers of options, the best first.
    pub choices: Vec<u16>,
}

/// The place of a win: its ballot, its round, and its position in the round from 1.
pub type WinPlace = (String, u32, u32);

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WinRow {
    pub place: WinPlace,
    pub receipt: u64,
    pub option: u16,
    pub performance: String,
    /// Read from the application, and not written.
    pub buyer: Option<BuyerId>,
    /// Read from the application, and not written.
    pub seats: u32,
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated. A `limit` is cut to
/// [`PAGE_ROWS_MAX`](crate::PAGE_ROWS_MAX).
#[async_trait]
pub trait BallotStore: Debug + Send + Sync {
    /// Writes a ballot if its version is the next one. Returns false otherwise.
    async fn put_ballot(&self, ballot: &BallotRow) -> Result<bool, StoreError>;

    /// The ballots by id, from `first` on. With `due_by`, only those that have a step due by then.
    async fn ballots(
        &self,
        first: &str,
        due_by: Option<UnixMillis>,
        limit: usize,
    ) -> Result<Vec<BallotRow>, StoreError>;

    /// Adds or replaces the applications of distinct buyers, all or none. A buyer keeps the first receipt. Returns each buyer with the
    /// receipt, or nothing if the ballot is not open. No application is written after the version that closes the ballot.
    async fn put_applications(
        &self,
        ballot: &str,
        applications: &[ApplicationRow],
    ) -> Result<Vec<(BuyerId, u64)>, StoreError>;

    /// The applications of a ballot by receipt, those after the given one.
    async fn applications(
        &self,
        ballot: &str,
        after: u64,
        limit: usize,
    ) -> Result<Vec<ApplicationRow>, StoreError>;

    /// The applications of a buyer with their ballots, by ballot from `first` on.
    async fn applications_of(
        &self,
        buyer: &BuyerId,
        first: &str,
        limit: usize,
    ) -> Result<Vec<(String, ApplicationRow)>, StoreError>;

    /// Adds the wins whose places are new.
    async fn put_wins(&self, wins: &[WinRow]) -> Result<(), StoreError>;

    /// The wins after a place, in the order of their places, also those of later rounds and ballots. Only those of one performance if it
    /// is given.
    async fn wins(
        &self,
        performance: Option<&str>,
        after: &WinPlace,
        limit: usize,
    ) -> Result<Vec<WinRow>, StoreError>;

    /// All wins of the receipts from `first` to `last`, by receipt and round.
    async fn wins_of(&self, ballot: &str, first: u64, last: u64) -> Result<Vec<WinRow>, StoreError>;
}
