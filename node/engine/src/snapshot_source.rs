//! The snapshot of a state that goes on changing. Its remembered requests, up to a million, are written from where they are.

use serde::ser::SerializeSeq;
use serde::{Serialize, Serializer};

use crate::codec::encode_snapshot_with_room;
use crate::state::requests::Requests;
use crate::{Sequence, State};

/// Room for a request that was answered with a hold.
const USUAL_REQUEST_BYTES: usize = 64;
/// So many take about a millisecond.
const REQUESTS_BETWEEN_PAUSES: u32 = 8_192;

/// A copy of a state that is only good for making its snapshot: it cannot find a request by its id.
#[derive(Debug)]
pub struct SnapshotSource(State);

impl State {
    /// As quick as [`State::fork`]. It leaves out the index of requests, all of which the next few commands would have to copy.
    #[must_use]
    pub fn copy_for_snapshot(&mut self) -> SnapshotSource {
        let index = self.requests.take_index();
        let copy = self.fork();
        self.requests.put_index(index);
        SnapshotSource(copy)
    }
}

impl SnapshotSource {
    /// As [`State::sequence`].
    #[must_use]
    pub fn sequence(&self) -> Sequence {
        self.0.sequence()
    }

    /// As [`State::has_deadlines`].
    #[must_use]
    pub fn has_deadlines(&self) -> bool {
        self.0.has_deadlines()
    }

    /// As [`State::records`].
    #[must_use]
    pub fn records(&self) -> usize {
        self.0.records()
    }

    /// The bytes that [`crate::encode_snapshot`] gives. It calls `pause` after each few thousand requests.
    #[must_use]
    pub fn encode(self, pause: &dyn Fn()) -> Vec<u8> {
        let Self(state) = self;
        let snapshot = state.snapshot_with(BorrowedRequests { requests: &state.requests, pause });
        encode_snapshot_with_room(&snapshot, state.records() * USUAL_REQUEST_BYTES)
    }
}

struct BorrowedRequests<'s> {
    requests: &'s Requests,
    pause: &'s dyn Fn(),
}

impl Serialize for BorrowedRequests<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(Some(self.requests.count_remembered()))?;
        for (written, answered) in (1_u32..).zip(self.requests.iter()) {
            list.serialize_element(answered)?;
            if written % REQUESTS_BETWEEN_PAUSES == 0 {
                (self.pause)();
            }
        }
        list.end()
    }
}
