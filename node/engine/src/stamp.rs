//! What an entry keeps of the request that caused it, so that a retry is told from another request (I8).
//!
//! The fingerprint is made of the whole request, with the name of its buyer. Whoever reads the journal could try names on it, also after
//! the name was erased. So from form 7 on the request's id is its salt, and that salt is not kept: an entry has a hash in the place of the id.
//! A retry brings the id along.

use serde::{Deserialize, Serialize};
use siphasher::{sip, sip128};

use crate::RequestId;

/// The last bytes of a hashed id. The 96 bits before them are enough to tell a million requests apart.
const HASHED_MARK: [u8; 4] = *b"hash";

/// A `request_id` with a fingerprint of the request's body, so that a reuse for another body is noticed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestStamp {
    /// The caller's key.
    pub id: RequestId,
    /// Hash of the request without its `request_id`, made at the edge with a fixed function.
    pub fingerprint: u64,
}

impl RequestId {
    /// What stands for this id from form 7 on. The id is the key of SipHash, so it cannot be found from that.
    #[must_use]
    #[inline]
    pub fn hashed(self) -> Self {
        // The library's functions that take and give bytes cannot be inlined.
        let key = u128::from_le_bytes(self.0);
        let hasher = sip128::SipHasher24::new_with_keys(key as u64, (key >> 64) as u64);
        let mut hash = u128::from(hasher.hash(&[])).to_le_bytes();
        hash[12..].copy_from_slice(&HASHED_MARK);
        Self(hash)
    }
}

/// A stamp as it was sent, with the hash of its id, so that one command computes that hash once.
#[derive(Clone, Copy)]
pub(crate) struct SentStamp {
    pub(crate) sent: RequestStamp,
    pub(crate) hashed_id: RequestId,
}

impl SentStamp {
    pub(crate) fn new(sent: RequestStamp) -> Self {
        Self { sent, hashed_id: sent.id.hashed() }
    }

    /// The stamp of a request as an entry has it from form 7 on.
    pub(crate) fn hashed(&self) -> RequestStamp {
        let RequestStamp { id, fingerprint } = self.sent;
        // With 32 bits, one reuse in four thousand million passes for a retry.
        let salted = sip::SipHasher24::new_with_key(&id.0).hash(&fingerprint.to_le_bytes()) as u32;
        RequestStamp { id: self.hashed_id, fingerprint: salted.into() }
    }
}

impl RequestStamp {
    /// Whether it is of form 7 or later. A snapshot has older ones as well, and does not say which.
    pub(crate) fn is_hashed(&self) -> bool {
        self.id.0.ends_with(&HASHED_MARK) && u32::try_from(self.fingerprint).is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STAMP: RequestStamp = RequestStamp { id: RequestId([7; 16]), fingerprint: u64::MAX };

    /// Journals have these: a change would let every retry across an upgrade have a second effect.
    #[test]
    fn the_hashes_are_fixed() {
        let written = SentStamp::new(STAMP).hashed();
        assert_eq!(
            (u128::from_be_bytes(written.id.0), written.fingerprint),
            (0xd06fa9b061c07d074f6ecf5d68617368, 2_367_251_318)
        );
        assert!(written.is_hashed() && !STAMP.is_hashed());
    }

    #[test]
    fn id_is_the_key_in_the_byte_order_of_siphash() {
        let id = *b"0123456789abcdef";
        let expected = sip128::SipHasher24::new_with_key(&id).hash(&[]).as_bytes();
        assert_eq!(RequestId(id).hashed().0[..12], expected[..12]);
    }

    #[test]
    fn the_same_body_under_another_id_does_not_show_it() {
        let other = RequestStamp { id: RequestId([8; 16]), ..STAMP };
        let written = |stamp| SentStamp::new(stamp).hashed().fingerprint;
        assert_ne!(written(other), written(STAMP));
    }
}
