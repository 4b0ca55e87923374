//! A ballot as the store keeps it. The body is protobuf, so a later release can add fields.

use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{BallotRow, BallotStore, PerformanceId, StoreError};
use earlybird_proto::time::{duration_ms, unix_ms};
use earlybird_proto::v1;
use prost::{Enumeration, Message};

use super::error::BallotError;
use crate::runtime::time::{from_store, to_store};

/// The next step. The numbers are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Enumeration)]
#[repr(i32)]
pub(super) enum BallotStage {
    Open = 0,
    Lock = 1,
    Publish = 2,
    Draw = 3,
    Allot = 4,
    Seat = 5,
    Tell = 6,
    Count = 7,
    Release = 8,
    Finished = 9,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct BallotBody {
    /// With the defaults filled in, and without a status.
    #[prost(message, required, tag = "1")]
    pub settings: v1::Ballot,
    /// Every category of every date. Applications and the record number them by their positions.
    #[prost(message, repeated, tag = "2")]
    pub options: Vec<StoredOption>,
    #[prost(enumeration = "BallotStage", tag = "3")]
    pub stage: i32,
    /// The position of the performance that the next step is about.
    #[prost(uint32, tag = "4")]
    pub date: u32,
    /// The last position that was seated on that date, or the last receipt that was told.
    #[prost(uint64, tag = "5")]
    pub cursor: u64,
    #[prost(bool, tag = "6")]
    pub is_cancelled: bool,
    /// None until the list is published.
    #[prost(message, optional, tag = "7")]
    pub demand: Option<BallotDemand>,
    #[prost(bytes = "vec", tag = "8")]
    pub list_digest: Vec<u8>,
    #[prost(message, optional, tag = "9")]
    pub beacon: Option<v1::BeaconRound>,
    #[prost(bytes = "vec", tag = "10")]
    pub randomness: Vec<u8>,
    /// The last one may be undecided.
    #[prost(message, repeated, tag = "11")]
    pub rounds: Vec<StoredRound>,
    /// By option: the seats that went to the public.
    #[prost(uint32, repeated, tag = "12")]
    pub released: Vec<u32>,
    /// By date: the seated groups.
    #[prost(uint32, repeated, tag = "13")]
    pub groups: Vec<u32>,
    #[prost(uint32, repeated, tag = "14")]
    pub groups_together: Vec<u32>,
    #[prost(string, tag = "15")]
    pub obstacle: String,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct StoredOption {
    #[prost(uint32, tag = "1")]
    pub date: u32,
    #[prost(uint32, tag = "2")]
    pub category: u32,
    #[prost(string, tag = "3")]
    pub category_name: String,
}

/// The seats that applications want, by option.
#[derive(Clone, PartialEq, Message)]
pub(super) struct BallotDemand {
    #[prost(uint64, tag = "1")]
    pub applications: u64,
    #[prost(uint64, repeated, tag = "2")]
    pub first_choice: Vec<u64>,
    #[prost(uint64, repeated, tag = "3")]
    pub any_choice: Vec<u64>,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct StoredRound {
    /// By option.
    #[prost(uint32, repeated, tag = "1")]
    pub supply: Vec<u32>,
    /// The options of cancelled dates, ascending.
    #[prost(uint32, repeated, tag = "2")]
    pub cancelled: Vec<u32>,
    /// Empty until the round is decided.
    #[prost(bytes = "vec", tag = "3")]
    pub digest: Vec<u8>,
    #[prost(uint32, tag = "4")]
    pub winners: u32,
    /// Seats, by option.
    #[prost(uint32, repeated, tag = "5")]
    pub won: Vec<u32>,
}

#[derive(Clone, Debug)]
pub(super) struct StoredBallot {
    pub id: String,
    pub version: u64,
    pub due_at: Option<Timestamp>,
    pub body: BallotBody,
}

impl StoredRound {
    pub(super) fn list_cancelled(&self) -> Vec<u16> {
        self.cancelled.iter().map(|option| *option as u16).collect()
    }
}

impl StoredBallot {
    pub(super) fn decode(BallotRow { id, version, due_at, body, .. }: BallotRow) -> Result<Self, StoreError> {
        let body = BallotBody::decode(&*body)
            .map_err(|error| StoreError::Corrupt { what: format!("ballot {id}: {error}") })?;
        Ok(Self { id, version, due_at: due_at.map(from_store), body })
    }

    pub(super) async fn read(store: &dyn BallotStore, id: &str) -> Result<Self, BallotError> {
        let row = store.ballots(id, None, 1).await?.pop().filter(|row| row.id == id);
        Ok(Self::decode(row.ok_or(BallotError::NotFound)?)?)
    }

    /// Writes it as the next version. Returns false if another writer was faster.
    pub(super) async fn write(&mut self, store: &dyn BallotStore) -> Result<bool, StoreError> {
        self.version += 1;
        let (is_open, due_at) = (self.body.stage() == BallotStage::Open, self.due_at.map(to_store));
        store
            .put_ballot(&BallotRow {
                id: self.id.clone(),
                version: self.version,
                is_open,
                due_at,
                body: self.body.encode_to_vec(),
            })
            .await
    }

    /// Begins a stage at its first date.
    pub(super) fn enter(&mut self, stage: BallotStage) {
        (self.body.stage, self.body.date, self.body.cursor) = (stage.into(), 0, 0);
        self.due_at.take_if(|_| stage == BallotStage::Finished);
    }

    pub(super) fn opens_at(&self) -> Timestamp {
        read_time(self.body.settings.open_time)
    }

    pub(super) fn closes_at(&self) -> Timestamp {
        read_time(self.body.settings.close_time)
    }

    pub(super) fn pay_within(&self) -> Millis {
        Millis(self.body.settings.pay_within.as_ref().map_or(0, duration_ms).unsigned_abs())
    }

    /// # Errors
    /// It has closed by `now`, or was cancelled.
    pub(super) fn require_before_close(&self, now: Timestamp) -> Result<(), BallotError> {
        match self.body.stage() {
            _ if self.body.is_cancelled => Err(BallotError::Cancelled),
            BallotStage::Open if now < self.closes_at() => Ok(()),
            _ => Err(BallotError::Closed),
        }
    }

    pub(super) fn performance_at(&self, date: u32) -> &str {
        id_in(&self.body.settings.performances[date as usize])
    }

    pub(super) fn current_performance(&self) -> PerformanceId {
        self.performance_at(self.body.date).into()
    }

    pub(super) fn decided_rounds(&self) -> &[StoredRound] {
        let decided = self.body.rounds.iter().take_while(|round| !round.digest.is_empty()).count();
        &self.body.rounds[..decided]
    }

    /// Whether a round follows those that are decided. None follows a round without winners, because its supply would be the same.
    pub(super) fn has_more_rounds(&self) -> bool {
        let decided = self.decided_rounds();
        !self.body.is_cancelled
            && decided.len() < self.body.settings.rounds as usize
            && decided.last().is_none_or(|round| round.winners > 0)
    }
}

/// The `{performance}` of a name.
pub(super) fn id_in(performance: &str) -> &str {
    performance.strip_prefix("performances/").unwrap_or(performance)
}

/// 0 for a time that is not set.
pub(super) fn read_time(time: Option<prost_types::Timestamp>) -> Timestamp {
    Timestamp(time.as_ref().map_or(0, unix_ms))
}
