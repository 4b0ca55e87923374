//! The signing keys as the store had them at one moment.

use earlybird_engine::Timestamp;
use earlybird_persistence::{StoreError, TicketKeyRow};
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair as _, UnparsedPublicKey};

use super::code::{SignedCode, TicketClaims};
use crate::runtime::time::from_store;

/// The part of a key that verifiers get.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicTicketKey {
    pub number: u8,
    pub bytes: Vec<u8>,
    /// The first issue time that the key signs.
    pub start: Timestamp,
}

/// Signs and verifies codes. Each takes tens of microseconds, so many of them belong on a blocking thread.
pub struct KeyRing {
    /// By number and by start. The first starts in 1970.
    keys: Vec<(PublicTicketKey, Ed25519KeyPair)>,
}

impl KeyRing {
    pub(super) fn new(rows: &[TicketKeyRow]) -> Result<Self, StoreError> {
        let corrupt = |what: &str| StoreError::Corrupt { what: format!("the table ticket_key {what}") };
        if rows.first().is_none_or(|first| first.start.0 != 0) {
            return Err(corrupt("lacks its first key"));
        }
        let read = |row: &TicketKeyRow| {
            let pair = Ed25519KeyPair::from_seed_unchecked(&row.key.seed.0)
                .map_err(|_| corrupt("has an invalid key"))?;
            let bytes = pair.public_key().as_ref().to_vec();
            Ok((PublicTicketKey { number: row.key.number, bytes, start: from_store(row.start) }, pair))
        };
        Ok(Self { keys: rows.iter().map(read).collect::<Result<_, StoreError>>()? })
    }

    pub fn public_keys(&self) -> impl Iterator<Item = &PublicTicketKey> {
        self.keys.iter().map(|(public, _)| public)
    }

    /// The code of a ticket. It is the same on every node and at every time.
    #[must_use]
    pub fn sign(&self, claims: TicketClaims) -> String {
        let (public, pair) = self.key_at(claims.issued_at);
        let mut code = SignedCode { key: public.number, claims, signature: [0; _] };
        let signature = pair.sign(&code.message());
        code.signature.copy_from_slice(signature.as_ref());
        code.encode()
    }

    /// The ticket that a text names, if the text is a code that the key of its issue time has signed.
    #[must_use]
    pub fn verify(&self, text: &str) -> Option<TicketClaims> {
        let code = SignedCode::parse(text)?;
        let (public, _) = self.key_at(code.claims.issued_at);
        let key = UnparsedPublicKey::new(&ED25519, &public.bytes);
        (public.number == code.key && key.verify(&code.message(), &code.signature).is_ok())
            .then_some(code.claims)
    }

    fn key_at(&self, issued_at: Timestamp) -> &(PublicTicketKey, Ed25519KeyPair) {
        &self.keys[self.keys.partition_point(|(public, _)| public.start <= issued_at) - 1]
    }
}
