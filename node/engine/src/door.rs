//! The data of the door: scans and scanners. From format 9 on. Entries and snapshots store these types by position,
//! so a new field goes into `door_extension.rs`.

use serde::{Deserialize, Serialize};

use crate::ticket_id::TicketId;
use crate::{OrderId, RequestId, ScanExtension, ScannerExtension, SeatIndex, Timestamp, ZoneIndex};

/// The most scans in one command.
pub const SCANS_PER_BATCH_MAX: usize = 200;
/// The most scanners of a performance, including revoked and expired ones.
pub const SCANNERS_MAX: usize = 1_000;

/// The most scans that a performance with so many seats records.
#[must_use]
pub fn scans_max(capacity: u32) -> usize {
    (10_000 + 20 * capacity as usize).min(2_000_000)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Direction {
    Entry,
    Exit,
}

/// The decision about a scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    Valid,
    AlreadyInside,
    NotInside,
    Void,
    OtherPerformance,
    OtherZone,
    NotATicket,
}

/// The way in which an offline scanner and the node disagree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Conflict {
    DoubleEntry,
    WronglyAdmitted,
    WronglyRefused,
    RevokedScanner,
}

/// Where the holder of a ticket is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Presence {
    NotEntered,
    Inside,
    Exited,
}

impl Presence {
    pub(crate) fn after(direction: Direction) -> Self {
        match direction {
            Direction::Entry => Self::Inside,
            Direction::Exit => Self::Exited,
        }
    }
}

/// The input of a scan, after the API has verified the signature.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reading {
    /// A genuine code of this performance.
    Code {
        seat: SeatIndex,
        issued_at: Timestamp,
    },
    /// The valid ticket of a seat, without its code.
    ByHand {
        seat: SeatIndex,
    },
    OtherPerformance,
    NotATicket,
}

impl Reading {
    #[must_use]
    pub fn seat(self) -> Option<SeatIndex> {
        match self {
            Self::Code { seat, .. } | Self::ByHand { seat } => Some(seat),
            Self::OtherPerformance | Self::NotATicket => None,
        }
    }
}

/// A recorded scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scan {
    pub id: RequestId,
    pub reading: Reading,
    pub direction: Direction,
    /// The number of the scanner; 0 for another caller, and for a scanner that the performance does not know.
    pub scanner: u32,
    /// The time of its entry in the journal.
    pub recorded_at: Timestamp,
    /// By the scanner's clock. It decides no verdict.
    pub scanned_at: Option<Timestamp>,
    /// The valid ticket that was read, if any.
    pub ticket: Option<ScannedTicket>,
    /// The node's verdict, which never changes.
    pub verdict: Verdict,
    /// For [`Verdict::AlreadyInside`].
    pub admission: Option<Admission>,
    /// The verdict that the scanner showed without an answer of the node.
    pub offline_verdict: Option<Verdict>,
    pub conflict: Option<Conflict>,
    /// Whether it changed the presence of its ticket.
    pub has_passed: bool,
    pub is_undone: bool,
    #[serde(skip)]
    pub extension: Option<ScanExtension>,
}

impl Scan {
    /// The ticket that was read, valid or void. None for a foreign text, and for a seat without a ticket.
    pub(crate) fn ticket_id(&self) -> Option<TicketId> {
        match self.reading {
            Reading::Code { seat, issued_at } => Some(TicketId { seat, issued_at }),
            Reading::ByHand { seat } => Some(TicketId { seat, issued_at: self.ticket?.issued_at }),
            Reading::OtherPerformance | Reading::NotATicket => None,
        }
    }

    /// When the person was at the door. An offline scan is recorded at its upload, so only the scanner's clock can tell.
    pub(crate) fn made_at(&self) -> Timestamp {
        let scanned_at = self.scanned_at.filter(|_| self.offline_verdict.is_some());
        scanned_at.map_or(self.recorded_at, |at| at.min(self.recorded_at))
    }

    /// Whether a person went through the door. An entry needs the verdict that was shown, but a person leaves with any verdict.
    pub(crate) fn has_moved_person(&self) -> bool {
        let shown = self.offline_verdict.unwrap_or(self.verdict);
        !self.is_undone && (self.direction == Direction::Exit || shown == Verdict::Valid)
    }

    /// Whether an offline scanner let a person pass, and the scan did not change the presence of a ticket.
    pub(crate) fn has_passed_only_offline(&self) -> bool {
        !self.has_passed && self.offline_verdict == Some(Verdict::Valid)
    }

    /// Whether the scan makes the line of its ticket used. A revoked scanner cannot do that.
    pub(crate) fn is_entry_of_line(&self) -> bool {
        let is_trusted = self.conflict != Some(Conflict::RevokedScanner);
        self.direction == Direction::Entry
            && !self.is_undone
            && (self.has_passed || (self.has_passed_only_offline() && is_trusted))
    }
}

/// The ticket that a seat had at the time of a scan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScannedTicket {
    pub order: OrderId,
    pub issued_at: Timestamp,
}

/// When a ticket entered, and at which scanner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Admission {
    pub at: Timestamp,
    pub scanner: u32,
}

/// A device at the door.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scanner {
    /// Counted from 1.
    pub number: u32,
    pub display_name: Box<str>,
    /// The zones whose tickets it admits; empty for all.
    pub zones: Box<[ZoneIndex]>,
    /// Whether it must not decide offline.
    pub is_online_only: bool,
    pub created_at: Timestamp,
    pub expires_at: Timestamp,
    pub is_revoked: bool,
    /// The number of its recorded scans.
    pub scans: u32,
    #[serde(skip)]
    pub extension: Option<ScannerExtension>,
}

impl Scanner {
    /// Whether it may ask for verdicts and for its table.
    #[must_use]
    pub fn is_active(&self, now: Timestamp) -> bool {
        !self.is_revoked && now < self.expires_at
    }

    #[must_use]
    pub fn id(&self) -> ScannerId {
        ScannerId { number: self.number, created_at: self.created_at }
    }
}

/// A scanner as its token names it. The number alone would not do, because numbers repeat after a restored backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScannerId {
    pub number: u32,
    pub created_at: Timestamp,
}
