//! Names of buyers in journals, kept apart from what has happened, so that one can be erased and the journal stays as it was.
//!
//! ```text
//! journal          entries without the names in them, see `bodies.rs`
//! journal_names    of each name a salt and the name; or, once it was erased, their hash and an alias
//! ```
//!
//! The checksum of a row, and so the chain, is over the hash of each salt and name. Whoever has a hash without its salt cannot try names on it.
//! An alias is of one buyer in one journal, so a replay still finds what belongs together.
//!
//! From form 7 on, the salts of a row follow from one seed, until a name is erased in it: then the others are written out, and the seed goes.
//!
//! Before form 5 the names are in the entries themselves: see `rows.rs`.

use postcard::{take_from_bytes, to_vec};
use ring::rand::{SecureRandom as _, SystemRandom};
use serde::{Deserialize, Serialize};
use siphasher::sip128::SipHasher24;

use crate::base::ids::BuyerId;
use crate::journal::hashes::Hash;

/// Makes an alias longer than any name that a buyer can have.
const ALIAS_START: &str = "erased-";
/// Digits of an alias that are random, and as many that follow from them: a damaged alias would be another buyer.
const ALIAS_DIGITS: usize = 32;
/// Stands before a seed. Names with salts of their own begin with their number, which is never 0.
const SEED_MARK: u8 = 0;

/// A name as it is stored.
#[derive(Serialize, Deserialize)]
enum KeptName<'a> {
    Known { salt: [u8; 16], name: &'a str },
    Erased { hash: [u8; 32], alias: &'a str },
}

impl<'a> KeptName<'a> {
    fn name(&self) -> &'a str {
        match self {
            Self::Known { name, .. } => name,
            Self::Erased { alias, .. } => alias,
        }
    }

    fn hash(&self) -> [u8; 32] {
        match self {
            Self::Known { salt, name } => Hash::array_of(&[salt, name.as_bytes()]),
            Self::Erased { hash, .. } => *hash,
        }
    }

    fn is_sound(&self) -> bool {
        matches!(self, Self::Known { .. }) || is_alias(self.name())
    }
}

/// A new name for somebody who is erased.
#[must_use]
pub fn new_alias(random: uuid::Uuid) -> BuyerId {
    let digits = random.simple().to_string();
    format!("{ALIAS_START}{digits}{}", check_digits(&digits)).into()
}

fn is_alias(name: &str) -> bool {
    let digits = name.strip_prefix(ALIAS_START).and_then(|digits| digits.split_at_checked(ALIAS_DIGITS));
    digits.is_some_and(|(digits, rest)| rest == check_digits(digits))
}

fn check_digits(digits: &str) -> String {
    Hash::of(&[digits.as_bytes()]).to_string().chars().take(ALIAS_DIGITS).collect()
}

/// The names of a row as they are stored, and the hash that stands for them in its checksum. None if there are no names.
pub(crate) fn keep_names(names: &[&str]) -> Option<(Vec<u8>, Hash)> {
    if names.is_empty() {
        return None;
    }
    let mut seed = [0; 16];
    SystemRandom::new().fill(&mut seed).expect("the system has random numbers");
    let salted = salt_names(&seed, names);
    let kept = to_vec(&(SEED_MARK, seed, names)).expect("a vector takes texts");
    Some((kept, hash_names(&salted)))
}

/// The seed is the key of SipHash, so no salt tells anything of another.
fn salt_names<'a>(seed: &[u8; 16], names: &[&'a str]) -> Vec<KeptName<'a>> {
    let hasher = SipHasher24::new_with_key(seed);
    let salt = |place: u64| hasher.hash(&place.to_le_bytes()).as_bytes();
    (0..).zip(names).map(|(place, name)| KeptName::Known { salt: salt(place), name }).collect()
}

/// Reads what [`keep_names`] returned. None if it is damaged.
pub(crate) fn read_names(kept: &[u8]) -> Option<(Vec<&str>, Hash)> {
    let kept = decode_names(kept)?;
    Some((kept.iter().map(KeptName::name).collect(), hash_names(&kept)))
}

/// The same names with an alias for one of them. None if it is not among them, or if they are damaged.
pub(crate) fn erase_name(kept: &[u8], name: &str, alias: &str) -> Option<Vec<u8>> {
    let mut names = decode_names(kept)?;
    let mut is_erased = false;
    for kept in names.iter_mut().filter(|kept| kept.name() == name) {
        *kept = KeptName::Erased { hash: kept.hash(), alias };
        is_erased = true;
    }
    is_erased.then(|| encode_names(&names))
}

fn encode_names(names: &[KeptName<'_>]) -> Vec<u8> {
    to_vec(names).expect("a vector takes texts")
}

fn decode_names(kept: &[u8]) -> Option<Vec<KeptName<'_>>> {
    if let [SEED_MARK, seeded @ ..] = kept {
        let ((seed, names), rest) = take_from_bytes::<([u8; 16], Vec<&str>)>(seeded).ok()?;
        return rest.is_empty().then(|| salt_names(&seed, &names));
    }
    let (names, rest) = take_from_bytes::<Vec<KeptName<'_>>>(kept).ok()?;
    (rest.is_empty() && names.iter().all(KeptName::is_sound)).then_some(names)
}

fn hash_names(names: &[KeptName<'_>]) -> Hash {
    let hashes: Vec<[u8; 32]> = names.iter().map(KeptName::hash).collect();
    Hash::of(&[hashes.as_flattened()])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn contains(bytes: &[u8], part: &[u8]) -> bool {
        bytes.windows(part.len()).any(|found| found == part)
    }

    #[test]
    fn a_name_goes_and_its_hash_stays() {
        let (kept, hash) = keep_names(&["ann", "ben", "ann"]).unwrap();
        assert_eq!(read_names(&kept), Some((vec!["ann", "ben", "ann"], hash.clone())));
        let (alias, other) = (new_alias(uuid::Uuid::new_v4()), new_alias(uuid::Uuid::new_v4()));
        assert!(alias != other && alias.as_str().len() > 64);
        let erased = erase_name(&kept, "ann", alias.as_str()).unwrap();
        let names = vec![alias.as_str(), "ben", alias.as_str()];
        assert_eq!(read_names(&erased), Some((names, hash.clone())));
        assert!(!contains(&erased, b"\x03ann"));
        assert_eq!(erase_name(&erased, "ann", other.as_str()), None);
        // Two rows with the same names do not show it.
        assert!(keep_names(&["ann", "ben", "ann"]).unwrap().1 != hash);
    }

    /// With either of them, names could be tried on the hash.
    #[test]
    fn the_seed_and_the_salt_go_with_a_name() {
        let (kept, _) = keep_names(&["ann", "ben"]).unwrap();
        let erased = erase_name(&kept, "ann", new_alias(uuid::Uuid::new_v4()).as_str()).unwrap();
        let is_left =
            |name: &KeptName<'_>| matches!(name, KeptName::Known { salt, .. } if contains(&erased, salt));
        assert!(decode_names(&kept).unwrap().iter().map(is_left).eq([false, true]));
        assert!(!contains(&erased, &kept[1..17]));
    }

    /// Chains of journals are over this hash.
    #[test]
    fn the_salts_of_a_seed_are_fixed() {
        let kept = [&[SEED_MARK][..], &[7; 16], b"\x02\x03ann\x03ben"].concat();
        let hash = "e70d4ba3aa9f4efd6abd3a87d10468568ab30a615b62a48abca2cd8cb283c265";
        assert_eq!(read_names(&kept).unwrap().1.to_string(), hash);
    }

    #[test]
    fn a_damaged_byte_is_noticed() {
        let (seeded, hash) = keep_names(&["ann", "ben"]).unwrap();
        for kept in [erase_name(&seeded, "ann", new_alias(uuid::Uuid::new_v4()).as_str()).unwrap(), seeded] {
            for (place, flip) in (0..kept.len()).flat_map(|place| (0..8).map(move |bit| (place, 1 << bit))) {
                let mut damaged = kept.clone();
                damaged[place] ^= flip;
                let found = read_names(&damaged);
                assert!(found.is_none_or(|(_, found)| found != hash), "byte {place}");
            }
            assert!(read_names(&[&kept[..], b"?"].concat()).is_none());
        }
    }
}
