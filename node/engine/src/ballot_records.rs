//! The records of a ballot in one performance. From format 10 on.

use prost::Message;
use serde::Serialize;

/// An allotment that only a ballot may take seats from (I25).
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct BallotLock {
    #[prost(string, tag = "1")]
    pub allotment: String,
    /// The ballot, and its last winner that was seated here. Round and position are 0 before the first.
    #[prost(message, required, tag = "2")]
    pub last: BallotTurn,
    /// The seated winners with more than one seat.
    #[prost(uint32, tag = "3")]
    pub groups: u32,
    /// Those of them whose seats are side by side.
    #[prost(uint32, tag = "4")]
    pub groups_together: u32,
}

/// The turn of a winner. Turns of one ballot compare in the order of seating.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Message, Serialize)]
pub struct BallotTurn {
    #[prost(string, tag = "1")]
    pub ballot: String,
    /// From 1.
    #[prost(uint32, tag = "2")]
    pub round: u32,
    /// Among the round's winners of all dates, from 1.
    #[prost(uint32, tag = "3")]
    pub position: u32,
}
