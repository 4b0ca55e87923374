//! What happens in all sales, told to others: mails and tickets after a payment, search, reports.
//!
//! ```text
//!  store ─┬─ rows of the past, by performance ──────────────► who begins ────┐
//!         ├─ rows in the order of their commits ────────────► who is behind ─┼─► reader.rs ─► changes, with a cursor
//!         └─ the same, the newest: read once for all ─► recent.rs ─► who follows ┘
//!                     └── change.rs: from entries of journals to changes of the API
//! ```
//!
//! What happens to members and coupons comes among the rows of journals, under the name of a performance that there is not.
//!
//! All of it comes from the store: no performance is loaded for a reader, and no sale waits for one. `history.rs` finds what has happened to one
//! seat, order or buyer; `page.rs` reads the changes of one performance for those who are sent them by webhooks. `order_fields.rs` completes
//! `PAID` and `REFUNDED` for all of them.

mod change;
mod cursor;
mod filter;
#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
mod history;
mod order_fields;
mod page;
mod reader;
mod recent;
mod scan;
mod stall;
mod taxes;
mod terms;

use std::sync::Arc;

use earlybird_persistence::{CommitPlace, CommittedRow, FeedStore, StoreError};
use tokio::sync::Semaphore;

pub(crate) use change::BY_TRANSFER;
pub use change::{BY_CALLER, ChangePlace, change_id, parse_change_id, parse_place, seat_numbers};
pub use filter::ChangeFilter;
pub use history::HistorySubject;
pub(crate) use reader::ChangeBatch;
pub use reader::ChangeReader;
pub use scan::{label_scan, wire_scan};
pub(crate) use stall::measure_stalls;
pub use taxes::{sum_taxes, sum_taxes_of_line};

use crate::catalog::Catalog;
use crate::runtime::machine::Machine;
use change::ChangeRow;
use recent::Recent;

/// Readers of a node. Each may keep a page and two messages that its client does not read.
const READERS_MAX: usize = 100;
/// Pages that are read at a time for those who are behind.
const CATCHING_UP_MAX: usize = 2;
/// Pages that are read at a time for those who have just come, or were with the others until now. They are short.
const JOINING_MAX: usize = 2;
/// Histories that are looked for at a time.
const HISTORIES_MAX: usize = 2;
/// Rows with more entries together are not decoded on a thread that serves sessions.
const ENTRIES_AT_ONCE_MAX: usize = 500;

/// Some rows of journals, shared by all who read them.
type Rows = Arc<[ChangeRow]>;

/// Why changes cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum ChangesError {
    /// A text that is no cursor, or none that this release can read.
    #[error("{0}")]
    Cursor(&'static str),
    /// The cursor is of another cluster, or the database has gone back: to a backup, or by a failover.
    #[error("belongs to another database, or points to journal entries that the database has lost")]
    Lost,
    /// A row of a journal that cannot be what was written.
    #[error("{0}")]
    Damaged(Box<str>),
    /// Changes that were acknowledged before the reader came cannot be told yet.
    #[error("an open transaction on the database server is blocking further changes")]
    HeldUp,
    #[error("the node has too many readers of changes")]
    TooManyReaders,
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The changes of all performances.
pub struct Changes {
    store: Arc<dyn FeedStore>,
    /// For the labels of seats.
    catalog: Arc<Catalog>,
    machine: Arc<dyn Machine>,
    recent: Recent,
    readers: Arc<Semaphore>,
    catching_up: Semaphore,
    joining: Semaphore,
    histories: Semaphore,
}

impl Changes {
    #[must_use]
    pub fn new(store: Arc<dyn FeedStore>, catalog: Arc<Catalog>, machine: Arc<dyn Machine>) -> Self {
        let [catching_up, joining, histories] =
            [CATCHING_UP_MAX, JOINING_MAX, HISTORIES_MAX].map(Semaphore::new);
        let readers = Arc::new(Semaphore::new(READERS_MAX));
        Self { store, catalog, machine, recent: Recent::default(), readers, catching_up, joining, histories }
    }

    /// Reads a page behind a place, of commits below `before`.
    async fn read_commits(
        &self,
        after: &CommitPlace,
        before: u64,
        filter: &ChangeFilter,
    ) -> Result<Rows, StoreError> {
        self.encode_rows(self.store.committed_rows(after, before).await?, filter).await
    }

    /// Writes the changes of rows, in a thread of low priority if there are many. Orders are read only for changes that pass `filter`.
    async fn encode_rows(&self, rows: Vec<CommittedRow>, filter: &ChangeFilter) -> Result<Rows, StoreError> {
        let entries: usize = rows.iter().map(|row| row.entries.as_ref().map_or(0, Vec::len)).sum();
        let encode = move || rows.into_iter().map(ChangeRow::from).collect();
        let mut rows: Vec<ChangeRow> = if entries <= ENTRIES_AT_ONCE_MAX {
            encode()
        } else {
            read_in_thread(&self.machine, "earlybird-changes", encode).await?
        };
        self.add_order_fields_to_rows(&mut rows, filter).await?;
        Ok(rows.into())
    }
}

/// Reads entries in a thread of low priority. If it panics, something is wrong with them.
async fn read_in_thread<T: Send + 'static>(
    machine: &Arc<dyn Machine>,
    name: &str,
    read: impl FnOnce() -> T + Send + 'static,
) -> Result<T, StoreError> {
    let result = machine.run_low_priority(name, async { read() }).await;
    result.map_err(|error| StoreError::Corrupt { what: error.to_string() })
}

#[cfg(test)]
mod changes_tests;
