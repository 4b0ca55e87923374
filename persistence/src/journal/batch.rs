//! What a group commit carries: journal entries, and the rows that other systems query.

use bytes::Bytes;

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, Incarnation, OrderId, PerformanceId, Seat, Sequence, UnixMillis};
use crate::catalog::PerformanceChangesRow;
use crate::journal::coupon_changes::CouponChange;
use crate::journal::hashes::StateHash;
use crate::orders::{DamagedOrder, OrderRow};

/// One entry to append to a performance's journal.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JournalRow {
    /// Whose journal.
    pub performance: PerformanceId,
    /// The performance's bucket.
    pub bucket: Bucket,
    /// The epoch under which the writer owns the bucket.
    pub epoch: Epoch,
    /// Its place: exactly one after the journal's head, or after the entry before it in the batch.
    pub sequence: Sequence,
    /// When it was decided.
    pub at: UnixMillis,
    /// The event, opaque to the store, but for the list of buyers that stands behind its format.
    pub body: Bytes,
}

/// One entry read from a journal.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JournalRecord {
    /// Its place.
    pub sequence: Sequence,
    /// The epoch of its writer.
    pub epoch: Epoch,
    /// When it was decided.
    pub at: UnixMillis,
    /// What happened, if the entry has a row of its own, as those of old forms have.
    pub kind: Option<Box<str>>,
    /// The event, opaque to the store.
    pub body: Bytes,
}

/// A change of the guard that sells a seat once (I1, I2): a row per seat of every order being paid or paid.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SeatGuardChange {
    /// The order's payment begins: the seat is its own until freed. Taking again what it has changes nothing.
    Take {
        /// The seat's performance.
        performance: PerformanceId,
        /// The order that takes it.
        order: OrderId,
        seat: Seat,
    },
    /// The order gives the seat back (declined or refunded). Freeing what it does not have changes nothing.
    Free {
        /// The seat's performance.
        performance: PerformanceId,
        /// The order that gives it back.
        order: OrderId,
        seat: Seat,
    },
}

/// The tickets that a [`CodeReservation`](crate::CodeReservation) has after an entry. It confirms a pending reservation, and 0
/// tickets end it. An unknown id changes nothing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ReservationChange {
    pub reservation: u64,
    pub tickets: u32,
}

/// One group commit: all of it or nothing.
///
/// Entries of many performances may be mixed; those of one performance are in order and without a gap. A performance
/// with an order, changes of its own, or those of a seat or a coupon has an entry in the batch too: the entry carries the fence for
/// them.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct AppendBatch {
    /// The run of the node that writes: the fence lets it through if it owns the buckets under the epochs of the entries.
    pub writer: Incarnation,
    /// The entries, in journal order within each performance.
    pub entries: Vec<JournalRow>,
    /// Order states, in journal order; the last of an order counts.
    pub orders: Vec<OrderRow>,
    /// Seat changes, in journal order; folded before they are written.
    pub seat_changes: Vec<SeatGuardChange>,
    /// Coupon changes, in journal order; folded before they are written.
    pub coupon_changes: Vec<CouponChange>,
    /// Changes of the reservations of access codes, in journal order; the last of a reservation counts.
    pub reservation_changes: Vec<ReservationChange>,
    /// What has changed of performances since they were created, in journal order; the last of a performance counts.
    pub performance_changes: Vec<PerformanceChangesRow>,
}

impl SeatGuardChange {
    /// The seat's performance.
    #[must_use]
    pub fn performance(&self) -> &PerformanceId {
        match self {
            Self::Take { performance, .. } | Self::Free { performance, .. } => performance,
        }
    }
}

impl AppendBatch {
    /// The most entries of a batch.
    pub const ENTRIES_MAX: usize = 8_192;
    /// The most order states of a batch.
    pub const ORDERS_MAX: usize = 8_192;
    /// The most seat changes of a batch.
    pub const SEAT_CHANGES_MAX: usize = 65_536;
    /// The most coupon changes of a batch.
    pub const COUPON_CHANGES_MAX: usize = 8_192;
    /// The most bytes in one body.
    pub const BODY_BYTES_MAX: usize = 16 << 20;
}

/// The engine's state after an entry, so that recovery reads only the entries behind it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SnapshotRow {
    /// Whose state.
    pub performance: PerformanceId,
    /// The performance's bucket.
    pub bucket: Bucket,
    /// The epoch under which the writer owns the bucket.
    pub epoch: Epoch,
    /// The last entry that the state includes.
    pub sequence: Sequence,
    /// When its last entry was decided. By that the store tells whether the journal still has it: a failover may have replaced it
    /// by another.
    pub at: UnixMillis,
    /// Whether nothing is due after that entry: unless there is a later one, no start need load the performance.
    pub rests: bool,
    /// The state, opaque to the store.
    pub body: Bytes,
    /// A node stores every snapshot with its hash.
    pub state_hash: Option<StateHash>,
    /// How often names had been erased in the journal when it was read, see [`ErasureStore::erasures`](crate::ErasureStore::erasures). If
    /// another was since, the snapshot is not kept.
    pub erasures: u64,
}

impl From<DamagedOrder> for StoreError {
    fn from(damaged: DamagedOrder) -> Self {
        Self::Corrupt { what: format!("{} (order {})", damaged.what, damaged.place.order.0) }
    }
}
