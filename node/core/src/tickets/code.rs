//! The text of a ticket's code.

use data_encoding::BASE32_NOPAD;
use earlybird_engine::{SeatIndex, Timestamp};
use ring::digest::{SHA256, digest};

/// Keeps a signature from being valid for anything but a ticket.
const SIGNATURE_CONTEXT: &[u8] = b"earlybird ticket";
const HEAD_BYTES: usize = 18;
const SIGNATURE_BYTES: usize = 64;
const CODE_CHARS: usize = 132;

/// Identifies a performance in a code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PerformanceHash([u8; 8]);

impl PerformanceHash {
    /// The hash of an id without `performances/`.
    #[must_use]
    pub fn of(id: &str) -> Self {
        let mut start = [0; 8];
        start.copy_from_slice(&digest(&SHA256, format!("performances/{id}").as_bytes()).as_ref()[..8]);
        Self(start)
    }
}

/// The ticket that a code names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TicketClaims {
    pub performance: PerformanceHash,
    pub seat: SeatIndex,
    pub issued_at: Timestamp,
}

/// A code with the right form. Only [`KeyRing::verify`](super::KeyRing::verify) checks its signature.
#[derive(Clone)]
pub struct SignedCode {
    pub(super) key: u8,
    pub(super) claims: TicketClaims,
    pub(super) signature: [u8; SIGNATURE_BYTES],
}

impl SignedCode {
    /// Ignores letter case and surrounding white space, and accepts no other variation.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let mut chars: [u8; CODE_CHARS] = text.trim().as_bytes().try_into().ok()?;
        chars.make_ascii_uppercase();
        let bytes = BASE32_NOPAD.decode(&chars).ok()?;
        let (head, signature) = bytes.split_first_chunk::<HEAD_BYTES>()?;
        let number = |bytes: &[u8]| bytes.iter().fold(0, |number, &byte| (number << 8) | u64::from(byte));
        let claims = TicketClaims {
            performance: PerformanceHash(head[1..9].try_into().ok()?),
            seat: SeatIndex(u32::try_from(number(&head[9..12])).ok()?),
            issued_at: Timestamp(number(&head[12..])),
        };
        Some(Self { key: head[0], claims, signature: signature.try_into().ok()? })
    }

    pub(super) fn encode(&self) -> String {
        BASE32_NOPAD.encode(&[&self.head()[..], &self.signature].concat())
    }

    /// The bytes that the signature covers.
    pub(super) fn message(&self) -> Vec<u8> {
        [SIGNATURE_CONTEXT, &self.head()].concat()
    }

    fn head(&self) -> [u8; HEAD_BYTES] {
        let mut head = [self.key; HEAD_BYTES];
        head[1..9].copy_from_slice(&self.claims.performance.0);
        head[9..12].copy_from_slice(&self.claims.seat.0.to_be_bytes()[1..]);
        head[12..].copy_from_slice(&self.claims.issued_at.0.to_be_bytes()[2..]);
        head
    }
}
