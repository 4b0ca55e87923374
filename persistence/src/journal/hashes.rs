//! Hashes by which one sees that something stored is what was written.

use std::fmt;

use ring::digest;

use crate::journal::bodies::{count_names, names_in};

/// SHA-256. One that was read may have any length: then it equals none that is computed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hash(Vec<u8>);

impl Hash {
    /// The hash of these parts after one another. Where one of them ends must follow from what comes before it.
    pub(crate) fn of(parts: &[&[u8]]) -> Self {
        Self(Self::array_of(parts).to_vec())
    }

    /// The same without an allocation, for where there are many.
    pub(crate) fn array_of(parts: &[&[u8]]) -> [u8; 32] {
        Self::digest_parts(parts.iter().copied())
    }

    fn digest_parts<'p>(parts: impl Iterator<Item = &'p [u8]>) -> [u8; 32] {
        let mut context = digest::Context::new(&digest::SHA256);
        parts.for_each(|part| context.update(part));
        let mut hash = [0; 32];
        hash.copy_from_slice(context.finish().as_ref());
        hash
    }

    pub(crate) fn from_column(bytes: Vec<u8>) -> Self {
        Self(bytes)
    }

    pub(crate) fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    pub(crate) fn into_bytes(self) -> Vec<u8> {
        self.0
    }
}

/// In hexadecimal digits.
impl fmt::Display for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// The hash of a state after an entry. It stays when the snapshot is gone.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StateHash {
    /// That of the body of the snapshot, without the names of buyers.
    pub(crate) hash: Hash,
    /// That of the names, as long as there is a snapshot: one that is erased changes it.
    pub(crate) names: Option<Hash>,
    /// The release that came to this state.
    pub made_by: Box<str>,
}

impl StateHash {
    /// The hash of the state with this snapshot.
    #[must_use]
    pub fn new(body: &[u8], made_by: &str) -> Self {
        Self::with_pauses(body, made_by, &|| ())
    }

    /// The same beside a sale: it calls `pause` for each mebibyte.
    #[must_use]
    pub fn with_pauses(body: &[u8], made_by: &str, pause: &dyn Fn()) -> Self {
        let (names, rest) = body.split_at(names_in(body).1.end);
        let names = count_names(body).map(|_| Hash::of(&[names]));
        let (mebibytes, last) = rest.as_chunks::<{ 1 << 20 }>();
        let hash =
            Hash::digest_parts(mebibytes.iter().map(|part| &part[..]).inspect(|_| pause()).chain([last]));
        Self { hash: Hash(hash.to_vec()), names, made_by: made_by.into() }
    }

    /// Whether it is the hash of the state with this snapshot.
    #[must_use]
    pub fn is_of(&self, body: &[u8]) -> bool {
        let (names, rest) = body.split_at(names_in(body).1.end);
        self.hash == Hash::of(&[rest]) && self.names.as_ref().is_none_or(|hash| *hash == Hash::of(&[names]))
    }
}
