//! The signing side of a beacon, for tests that run one on loopback.

use blst::min_sig::SecretKey;

use crate::beacon::{DOMAIN, message_of};

pub struct TestBeacon(SecretKey);

impl TestBeacon {
    /// The same seed gives the same key.
    pub fn new(seed: u8) -> Self {
        Self(SecretKey::key_gen(&[seed; 32], &[]).expect("32 bytes are enough for a key"))
    }

    pub fn public_key(&self) -> Vec<u8> {
        self.0.sk_to_pk().compress().to_vec()
    }

    pub fn sign(&self, round: u64) -> Vec<u8> {
        self.0.sign(&message_of(round), DOMAIN, &[]).compress().to_vec()
    }
}
