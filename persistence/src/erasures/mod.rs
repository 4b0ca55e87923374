//! Erases a buyer: their name gives way to an alias wherever it stands. In each performance that is another one, so that nobody can tell what
//! else the same person has bought, except with coupons: those of one person share an alias, by which their campaigns count them.

pub(crate) mod queries;

use std::fmt::Debug;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, BuyerId, Epoch, Incarnation, JobId, PerformanceId, Sequence};

/// How much time each row adds to an erasure: enough for two statements to a database that is far away.
const ROW_WITHIN: Duration = Duration::from_millis(10);
/// The rest of it may take as long as so many calls, since snapshots may be large.
const REST_CALLS: u32 = 4;

/// A row of a journal that names a buyer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NamingRow {
    pub performance: PerformanceId,
    /// Its first entry.
    pub first: Sequence,
    /// Its entries, if names are among their bytes, as before form 5: the buyer's, or others that look like it. None if they are beside it.
    pub entries: Option<Vec<Bytes>>,
}

/// The rows that name a buyer, of those that were looked at.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NamingRows {
    pub rows: Vec<NamingRow>,
    /// The last row that was looked at; none if there was none.
    pub last: Option<(PerformanceId, Sequence)>,
}

/// What is to be erased in a performance.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Erasure {
    pub performance: PerformanceId,
    /// The performance's bucket, the epoch under which the writer owns it, and the writer.
    pub owner: (Bucket, Epoch, Incarnation),
    pub buyer: BuyerId,
    /// See [`new_alias`](crate::new_alias).
    pub alias: BuyerId,
    /// The first entries of all rows of its journal that name the buyer. Those with names among their bytes have all entries as they are to be.
    pub rows: Vec<(Sequence, Option<Vec<Bytes>>)>,
}

impl Erasure {
    /// How long it may take. In the time of a single call a large one would never end, however often it is tried, and each time the sale would
    /// wait for it.
    pub(crate) fn time_limit(&self, call_timeout: Duration) -> Duration {
        let rows = u32::try_from(self.rows.len()).unwrap_or(u32::MAX);
        call_timeout * REST_CALLS + ROW_WITHIN * rows
    }
}

#[async_trait]
pub trait ErasureStore: Debug + Send + Sync {
    /// Looks at the next rows of all journals, by performance: those behind that entry of a performance.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn rows_of_buyer(
        &self,
        buyer: &BuyerId,
        after: (&PerformanceId, Sequence),
    ) -> Result<NamingRows, StoreError>;

    /// Gives a buyer an alias in the journal, the snapshots and the orders of a performance: in all or in none. Nothing else may write to it
    /// meanwhile. Returns false if the writer does not own it.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be done. [`JournalStore::heads`](crate::JournalStore::heads) waits until that is certain.
    async fn erase_buyer(&self, erasure: &Erasure) -> Result<bool, StoreError>;

    /// How often that was done in the journal of a performance. Who has read a part of it before knows a buyer by another name than who reads
    /// the rest.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn erasures(&self, performance: &PerformanceId) -> Result<u64, StoreError>;

    /// Erases what is kept of a person beside performances: the member, contacts, addresses and mail, whose coupons they were, what administrators have done about them, what
    /// jobs were for them, and the arguments of this job, also where another one has had them.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn erase_person(&self, person: &BuyerId, alias: &BuyerId, job: &JobId) -> Result<(), StoreError>;

    /// Ends an erasure that has only deleted contacts: forgets the arguments of this job, also where another one has
    /// had them, and what the search index and the database's log still have of those contacts.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn finish_erasure(&self, job: &JobId) -> Result<(), StoreError>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_erasure_has_more_time_the_more_it_erases() {
        let owner = (Bucket::new(1).expect("a bucket"), Epoch(1), Incarnation(1));
        for (rows, limit_s) in [(0, 20), (100_000, 1_020)] {
            let rows = (1..=rows).map(|row| (Sequence(row), None)).collect();
            let (buyer, alias) = ("ann".into(), "alias".into());
            let erasure = Erasure { performance: "carmen".into(), owner, buyer, alias, rows };
            assert_eq!(erasure.time_limit(Duration::from_secs(5)), Duration::from_secs(limit_s));
        }
    }
}
