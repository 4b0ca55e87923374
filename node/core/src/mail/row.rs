//! Makes the rows of the queue, and reads their details.

use earlybird_cluster::bucket_of;
use earlybird_engine::Timestamp;
use earlybird_persistence::{Bucket, MailProgress, MailRow, StoreError};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::mail_message::Kind;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_128;

use super::letter::BallotNews;
use crate::runtime::time::to_store;

/// The order in which queues are served. The numbers are stored.
#[derive(Clone, Copy)]
pub(super) enum Urgency {
    Expiring = 0,
    Normal = 1,
    /// Messages to all ticket holders, which must not delay the confirmations of a running sale.
    Bulk = 2,
}

/// The column `details`, as JSON.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum MailDetails {
    #[default]
    None,
    Hold(u64),
    Refund(u64),
    Seats(Vec<u32>),
    TransferLink {
        token: String,
        email: String,
    },
    NewStart {
        old: Option<Timestamp>,
        new: Option<Timestamp>,
    },
    Announcement {
        subject: String,
        text: String,
    },
    /// The id of the row for all ticket holders, which has the details.
    CopyOf(String),
    SignIn(String),
    Ballot(BallotNews),
    Invitation {
        staff: String,
        console_url: String,
        language: String,
    },
    /// From format 11 on.
    FormerAddress {
        email: String,
        language: String,
    },
    /// From format 11 on.
    For(Addressee, Box<MailDetails>),
    /// From format 11 on.
    Coupon {
        title: String,
        expires_at_ms: u64,
    },
    /// From format 12 on. The copy of a cancellation, with the orders whose calendar entries its address has got.
    EndedOrders(Vec<u64>),
    /// The titles of the performances that delay an erasure.
    WaitsFor(Vec<String>),
}

/// The contact that the row's buyer has for a hold, or the account that paid it.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(super) struct Addressee {
    pub(super) hold: u64,
    pub(super) is_account: bool,
}

impl MailDetails {
    pub(super) fn read(row: &MailRow) -> Result<Self, StoreError> {
        serde_json::from_str(&row.details)
            .map_err(|error| StoreError::Corrupt { what: format!("mail {}: {error}", row.id) })
    }

    pub(super) fn write(&self) -> String {
        serde_json::to_string(self).expect("texts and numbers are JSON")
    }
}

/// A row without a recipient. `performance` is empty for a sign-in code and an invitation.
pub(super) fn new_row(
    cause: &str,
    kind: Kind,
    performance: &str,
    details: &MailDetails,
    now: Timestamp,
) -> MailRow {
    let urgency = match kind {
        Kind::SignIn | Kind::Offer => Urgency::Expiring,
        Kind::Tickets | Kind::BallotLost | Kind::AddressChanged | Kind::Birthday => Urgency::Bulk,
        _ => Urgency::Normal,
    };
    MailRow {
        id: id_of(cause),
        kind: kind.as_str_name().to_owned(),
        organiser: organiser_of(performance).unwrap_or_default().to_owned(),
        performance: performance.to_owned(),
        details: details.write(),
        queue: queue_of(urgency, performance),
        created_at: to_store(now),
        progress: MailProgress { ready_at: to_store(now), due_at: to_store(now), ..MailProgress::default() },
        ..MailRow::default()
    }
}

pub(super) fn id_of(cause: &str) -> String {
    format!("{:032x}", xxh3_128(cause.as_bytes()))
}

/// Each bucket has one queue for each urgency, so a node leases only the mail of its own performances.
pub(super) fn queue_of(urgency: Urgency, performance: &str) -> u64 {
    urgency as u64 * u64::from(Bucket::COUNT) + u64::from(bucket_of(performance))
}

/// The number of a queue's urgency, and its bucket.
pub(super) fn split_queue(queue: u64) -> (u64, Option<Bucket>) {
    let buckets = u64::from(Bucket::COUNT);
    (queue / buckets, Bucket::new((queue % buckets) as u16))
}

/// Of a gift, only the payer gets these.
pub(super) fn is_for_giver(kind: Kind) -> bool {
    use Kind::{Deposit, DepositExpired, Listed, Refund, RefundOwed, TransferAccepted};
    matches!(kind, Deposit | DepositExpired | Refund | RefundOwed | Listed | TransferAccepted)
}

pub(super) fn kind_of(row: &MailRow) -> Kind {
    Kind::from_str_name(&row.kind).unwrap_or_default()
}

pub(super) fn is_for_all_holders(row: &MailRow) -> bool {
    row.buyer.is_empty() && matches!(kind_of(row), Kind::Postponed | Kind::Cancelled | Kind::Announcement)
}

/// Whether a message about an order goes to the order's address, and not to one that its details name.
#[must_use]
pub fn is_for_order_address(row: &MailRow) -> bool {
    !matches!(
        MailDetails::read(row),
        Ok(MailDetails::For(..) | MailDetails::FormerAddress { .. } | MailDetails::TransferLink { .. })
    )
}

/// Whether a message about a gift goes to its payer.
#[must_use]
pub fn is_for_giver_address(row: &MailRow) -> bool {
    is_for_giver(kind_of(row))
        || matches!(MailDetails::read(row), Ok(MailDetails::For(Addressee { is_account: true, .. }, _)))
}
