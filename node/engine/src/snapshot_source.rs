//! The snapshot of a state that goes on changing. Its remembered requests, up to a million, are written from where they are.

use serde::ser::SerializeSeq;
use serde::{Serialize, Serializer};

use crate::codec::encode_since_form_5;
use crate::state::requests::Requests;
use crate::{Form, Sequence, State, encode_snapshot};

/// Room for a request that was answered with a hold.
const USUAL_REQUEST_BYTES: usize = 64;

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

    /// As [`State::form`].
    #[must_use]
    pub fn form(&self) -> Form {
        self.0.form()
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

    /// The bytes that [`encode_snapshot`] gives.
    #[must_use]
    pub fn encode(self) -> Vec<u8> {
        let Self(state) = self;
        if state.form < Form::V5 {
            return encode_snapshot(&state.snapshot());
        }
        let snapshot = state.snapshot_with(BorrowedRequests(&state.requests));
        encode_since_form_5(&snapshot, state.records() * USUAL_REQUEST_BYTES)
    }
}

struct BorrowedRequests<'s>(&'s Requests);

impl Serialize for BorrowedRequests<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut list = serializer.serialize_seq(Some(self.0.count_remembered()))?;
        self.0.iter().try_for_each(|answered| list.serialize_element(answered))?;
        list.end()
    }
}
