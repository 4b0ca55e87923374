//! Rounds of a drand beacon: when they are published, and whether a signature is genuine.

use blst::BLST_ERROR;
use blst::min_sig::{PublicKey, Signature};

use crate::{Randomness, sha256};

/// The only supported scheme: signatures on G1, each independent of the one before.
pub const SCHEME: &str = "bls-unchained-g1-rfc9380";
/// The domain separation tag of that scheme.
pub(crate) const DOMAIN: &[u8] = b"BLS_SIG_BLS12381G1_XMD:SHA-256_SSWU_RO_NUL_";

/// The public key of quicknet, the League of Entropy's beacon, in hexadecimal.
const QUICKNET_KEY: &str = "83cf0f2896adee7eb8b5f01fcad3912212c437e0073e911fb90022d3e760183c8c4b450b6a0a6c3ac6a5776a2d1064510d1fec758c921cc22b0e17e63aaf4bcb5ed66304de9cf809bd274ca73bab4af5a6e9c76a4bc09e76eae8991ef5ece45a";
const QUICKNET_GENESIS_S: u64 = 1_692_803_367;
const QUICKNET_PERIOD_S: u64 = 3;
/// The same for quicknet-t, its test network.
const QUICKNET_T_KEY: &str = "b15b65b46fb29104f6a4b5d1e11a8da6344463973d423661bb0804846a0ecd1ef93c25057f1c0baab2ac53e56c662b66072f6d84ee791a3382bfb055afab1e6a375538d8ffc451104ac971d2dc9b168e2d3246b0be2015969cbaac298f6502da";
const QUICKNET_T_GENESIS_S: u64 = 1_689_232_296;

/// A beacon, as its `/info` describes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chain {
    pub public_key: Vec<u8>,
    /// The Unix time of round 1, in seconds.
    pub genesis_s: u64,
    /// Seconds between two rounds.
    pub period_s: u64,
}

/// The reason why a round is not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BeaconError {
    #[error("the public key is not a point of BLS12-381 G2 in 96 bytes")]
    InvalidKey,
    #[error("the signature is not the beacon's signature of round {0}")]
    InvalidSignature(u64),
}

impl Chain {
    pub fn quicknet() -> Self {
        let public_key =
            data_encoding::HEXLOWER.decode(QUICKNET_KEY.as_bytes()).expect("the key is hexadecimal");
        Self { public_key, genesis_s: QUICKNET_GENESIS_S, period_s: QUICKNET_PERIOD_S }
    }

    /// The public chain with this key, whose schedule no relay has to tell.
    pub fn find_known(public_key: &[u8]) -> Option<Self> {
        let genesis_s = match data_encoding::HEXLOWER.encode(public_key).as_str() {
            QUICKNET_KEY => QUICKNET_GENESIS_S,
            QUICKNET_T_KEY => QUICKNET_T_GENESIS_S,
            _ => return None,
        };
        Some(Self { public_key: public_key.to_vec(), genesis_s, period_s: QUICKNET_PERIOD_S })
    }

    /// The first round that is published at or after a Unix time in seconds.
    pub fn first_round_from(&self, time_s: u64) -> u64 {
        time_s.saturating_sub(self.genesis_s).div_ceil(self.period_s.max(1)) + 1
    }

    /// The Unix time in seconds at which a round is published.
    pub fn time_of(&self, round: u64) -> u64 {
        self.genesis_s.saturating_add(round.saturating_sub(1).saturating_mul(self.period_s))
    }
}

/// Checks that the bytes are a beacon's public key.
///
/// # Errors
/// They are not.
pub fn check_key(public_key: &[u8]) -> Result<(), BeaconError> {
    parse_key(public_key).map(drop)
}

/// Checks the signature of a round, and returns the round's randomness.
///
/// # Errors
/// The key or the signature is invalid.
pub fn verify_round(public_key: &[u8], round: u64, signature: &[u8]) -> Result<Randomness, BeaconError> {
    let key = parse_key(public_key)?;
    // Only the compressed encoding is accepted: a second encoding of the same point would hash to other randomness.
    let point = Signature::uncompress(signature).map_err(|_| BeaconError::InvalidSignature(round))?;
    match point.verify(true, &message_of(round), DOMAIN, &[], &key, true) {
        BLST_ERROR::BLST_SUCCESS => Ok(sha256(&[signature])),
        _ => Err(BeaconError::InvalidSignature(round)),
    }
}

fn parse_key(public_key: &[u8]) -> Result<PublicKey, BeaconError> {
    PublicKey::uncompress(public_key).ok().filter(|key| key.validate().is_ok()).ok_or(BeaconError::InvalidKey)
}

/// The bytes that a beacon signs for a round.
pub(crate) fn message_of(round: u64) -> [u8; 32] {
    sha256(&[&round.to_be_bytes()])
}

#[cfg(test)]
mod tests {
    use data_encoding::HEXLOWER;

    use super::*;
    use crate::testing::TestBeacon;

    /// Round 123 as the League of Entropy published it on quicknet.
    #[test]
    fn a_published_round_of_quicknet_is_accepted() {
        let signature = HEXLOWER.decode(b"b75c69d0b72a5d906e854e808ba7e2accb1542ac355ae486d591aa9d43765482e26cd02df835d3546d23c4b13e0dfc92").unwrap();
        let key = Chain::quicknet().public_key;
        let randomness = verify_round(&key, 123, &signature).unwrap();
        assert_eq!(
            HEXLOWER.encode(&randomness),
            "fb8f7bc29bf24db51871ec8c79f3a1e4bd0557bc0dfcee9ed1d924e69d1c60dc"
        );
        assert_eq!(verify_round(&key, 124, &signature), Err(BeaconError::InvalidSignature(124)));
    }

    #[test]
    fn public_chains_are_known_by_their_keys() {
        let test_key = HEXLOWER.decode(QUICKNET_T_KEY.as_bytes()).unwrap();
        assert_eq!(check_key(&test_key), Ok(()));
        assert_eq!(Chain::find_known(&test_key).unwrap().time_of(2), 1_689_232_299);
        assert_eq!(Chain::find_known(&Chain::quicknet().public_key), Some(Chain::quicknet()));
        assert_eq!(Chain::find_known(&TestBeacon::new(1).public_key()), None);
    }

    #[test]
    fn other_keys_and_damaged_bytes_are_refused() {
        let (beacon, other) = (TestBeacon::new(1), TestBeacon::new(2));
        let (key, signature) = (beacon.public_key(), beacon.sign(9));
        assert!(verify_round(&key, 9, &signature).is_ok());
        assert_eq!(verify_round(&other.public_key(), 9, &signature), Err(BeaconError::InvalidSignature(9)));
        assert_eq!(verify_round(&key, 9, &signature[1..]), Err(BeaconError::InvalidSignature(9)));
        assert_eq!(verify_round(&key, 9, &[]), Err(BeaconError::InvalidSignature(9)));
        assert_eq!(verify_round(&[0; 96], 9, &signature), Err(BeaconError::InvalidKey));
    }

    #[test]
    fn the_first_round_from_a_time_is_not_published_before_it() {
        let chain = Chain { public_key: Vec::new(), genesis_s: 100, period_s: 3 };
        assert_eq!([0, 100, 101, 103, 104].map(|time| chain.first_round_from(time)), [1, 1, 2, 2, 3]);
        assert_eq!([1, 2, 3].map(|round| chain.time_of(round)), [100, 103, 106]);
    }
}
