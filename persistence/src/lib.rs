//! The stores of earlybird: PostgreSQL for a cluster, an SQLite file for one machine, behind one trait.
//!
//! ```text
//! node ──► Store ──┬─► PostgresStore ──► lanes (writes), readers
//!                  └─► SqliteStore ────► one connection, the file locked for this process
//! ```
//!
//! A store keeps a journal per performance, rows that other systems query beside it, snapshots, the catalog, members,
//! coupons and jobs, the nodes of the cluster, and who owns which bucket. Bodies are opaque bytes, but for the names of buyers at their beginning:
//! it knows neither the engine nor gRPC.
//!
//! Each subject has a folder with its trait, its row types and its statements. `shared/` implements the traits that are the same for
//! both databases, and `postgres/` and `sqlite/` implement the others.
//!
//! **Architecture invariant:** every append is fenced where it is written. No write of a node that lost a bucket is
//! committed after the bucket's new owner has its epoch (I9).
//!
//! **Architecture invariant:** an append is all or nothing, and an error that is not [`AppendError::Unknown`] says
//! that nothing was written.
//!
//! **Architecture invariant:** a journal has no gap and no second entry of one sequence. The first entry of a batch
//! needs its predecessor. Of two batches that follow the same entry, the primary key refuses the second: their rows begin with
//! the same number.

mod access_codes;
mod account_changes;
mod admin_changes;
mod admin_log;
mod api_keys;
mod ballots;
mod base;
mod booking_prefixes;
mod catalog;
mod clock;
mod cluster;
mod commits;
mod contacts;
mod coupons;
mod differences;
mod erasures;
mod hall_claims;
mod jobs;
mod journal;
mod mail;
mod members;
#[cfg(feature = "memory")]
mod memory;
mod open;
mod order_contacts;
mod orders;
mod payments;
mod postgres;
mod receivers;
mod seals;
mod search;
mod sellers;
mod shared;
mod show_plans;
mod shows;
mod sign_ins;
mod sqlite;
mod staff;
mod store;
#[cfg(feature = "testing")]
pub mod testing;
mod ticket_keys;
mod waiting_rooms;

pub use access_codes::scope::{SCOPE_PERFORMANCES_MAX, ScopeExtension};
pub use access_codes::{
    AccessCodeKey, AccessCodeRow, AccessCodeStore, AccessCodeTerms, AccessCodeUse, AccessCodeVerdict,
    AccessCodesOutcome, CodeReservation, FreeCodeOutcome, NewAccessCodes,
};
pub use account_changes::{AccountChange, AccountChangeStore, AccountSubject};
pub use admin_changes::{AdminChangeStore, ChangeOutcome, ChangeRequest, VenueChangesRow};
pub use admin_log::{AdminCallRow, AdminLogStore};
pub use api_keys::{ApiKeyRow, ApiKeyStore, PairingRow};
pub use ballots::{ApplicationRow, BallotRow, BallotStore, WinPlace, WinRow};
pub use base::columns::PAGE_ROWS_MAX;
pub use base::disk_error::DiskError;
pub use base::error::{AppendError, Cause, OpenError, StoreError};
pub use base::ids::{
    AccessCodeSetId, Bucket, BuyerId, CampaignId, CouponId, Epoch, Form, HoldId, Incarnation, JobId, NodeId,
    OrderId, PerformanceId, ReceiverId, RoomLogId, Seat, Sequence, ShowId, UnixMillis, VenueId, ViewVersion,
    WaitingRoomId,
};
pub use base::options::StoreOptions;
pub use base::report::StoreReport;
pub use base::requests::{CreateOutcome, Fingerprint, RequestId};
pub use base::written;
pub use booking_prefixes::{BookingPrefix, BookingPrefixStore};
pub use catalog::{
    AwakePerformances, CancellationRow, CatalogStore, CurrentPerformance, NewPerformance, NewVenue,
    PerformanceChangesRow, PerformanceEnd, PerformanceFacts, PerformanceRow, VenueRow,
};
pub use clock::ClockStore;
pub use cluster::{
    ClusterStore, ClusterView, LEASE_MAX, Leader, NewNode, NodeRow, NodeState, OwnerRow, PinOutcome, PinRow,
    Renewal, Renewals,
};
pub use commits::{CommitPlace, CommitStore, CommittedRow, PEOPLE, PersonChange};
pub use contacts::{ContactRow, ContactStore};
pub use coupons::{
    CampaignRow, CouponLimits, CouponOffer, CouponRow, CouponState, CouponStore, HoldToken, ISSUE_MAX,
    IssueBatch, IssueOutcome, IssueWish, MailboxLimit, NewCampaign,
};
pub use differences::{DifferenceClosure, DifferenceCursor, DifferenceRow, DifferenceStore};
pub use erasures::{Erasure, ErasureStore, NamingRow, NamingRows};
pub use hall_claims::{HallClaimStore, HallStart};
pub use jobs::{JobCursor, JobEnd, JobProgress, JobRow, JobState, JobStore, NewJob};
pub use journal::JournalStore;
pub use journal::batch::{
    AppendBatch, JournalRecord, JournalRow, ReservationChange, SeatGuardChange, SnapshotRow,
};
pub use journal::coupon_changes::{CouponChange, CouponStep};
#[cfg(any(test, feature = "fuzzing"))]
pub use journal::fuzz::{check_stored_row, check_written_row};
pub use journal::hashes::{Hash, StateHash};
pub use journal::names::new_alias;
pub use mail::{MailBatch, MailFilter, MailProgress, MailRow, MailState, MailStore};
pub use members::{BirthDate, ImportTurn, MEMBERS_MAX, MemberFilter, MemberRow, MemberStore, MonthDay};
#[cfg(feature = "memory")]
pub use memory::{DatabaseCopy, Delivery, LateWrite, MemoryDatabase, StoreCall, StoreLink};
pub use open::{check_postgres_address, inspect_store, open, open_and_upgrade, open_with, upgrade_store};
pub use order_contacts::{
    AccountDetails, HolderRows, OrderContactFilter, OrderContactKey, OrderContactRow, OrderContactStore,
    Payer,
};
pub use orders::details::{
    ChargeDetails, ExchangeDetails, ExchangedSeat, OrderDetails, RefundDetails, ResaleDetails, TaxDetails,
};
pub use orders::{
    DamagedOrder, LATE_CHANGE_MS, OrderCursor, OrderFilter, OrderPage, OrderRow, OrderStore, OrderSummary,
};
pub use payments::{DepositAccountRow, PaymentStore, RefundAccount, WebhookRow};
pub use postgres::PostgresStore;
pub use receivers::{DELIVERIES_MAX, DeliveryRow, DeliveryState, ReceiverRow, ReceiverStore};
pub use seals::{JournalHead, JournalHeads, Seal, SealStore};
pub use search::places::ContactPlace;
pub use search::{IndexWork, SearchStore};
pub use sellers::{PictureRow, SellerRow, SellerStore};
pub use show_plans::{AppliedFileRow, LastShowJob, ShowJobOutcome, ShowPlanStore};
pub use shows::{LISTED_SALES_MAX, ListedSaleRow, ListingCursor, ShowChange, ShowRow, ShowStore};
pub use sign_ins::{AddressRow, SignInRow, SignInStore};
pub use sqlite::SqliteStore;
pub use staff::{StaffRow, StaffStore};
pub use store::{
    AuditStore, BillingStore, BuyerErasureStore, CatalogCacheStore, ContactBookStore, CouponExpiryStore,
    FeedStore, JobRunnerStore, ListingStore, MailingStore, MemberCouponStore, OwnershipStore, SaleStore,
    Store,
};
pub use ticket_keys::{KeySeed, NewTicketKey, TicketKeyRow, TicketKeyStore};
pub use waiting_rooms::{
    NewWaitingRoom, ROOM_BATCH_BYTES_MAX, ROOM_PERFORMANCES_MAX, RoomBatch, RoomJoinOutcome, RoomLogCursor,
    RoomUpdateOutcome, WaitingRoomRow, WaitingRoomStore,
};
