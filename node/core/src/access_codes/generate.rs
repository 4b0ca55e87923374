//! Generates access codes such as `7KQM-X3TD-9WHF`.

use ring::rand::{SecureRandom as _, SystemRandom};

/// Digits and capitals without the look-alikes 0, O, 1 and I. Each character carries five bits.
const ALPHABET: &[u8; 32] = b"23456789ABCDEFGHJKLMNPQRSTUVWXYZ";
const CHARACTERS: usize = 12;
const GROUP_CHARACTERS: usize = 4;

/// Generates a code of 60 random bits. A code is a secret, so it does not come from the node's `Machine`. None if the
/// operating system gives no random bytes.
#[must_use]
pub fn generate_code() -> Option<String> {
    let mut random = [0; CHARACTERS];
    SystemRandom::new().fill(&mut random).ok()?;
    let spell = |byte: &u8| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()]);
    let groups: Vec<String> =
        random.chunks(GROUP_CHARACTERS).map(|group| group.iter().map(spell).collect()).collect();
    Some(groups.join("-"))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn codes_differ_and_have_no_look_alikes() {
        let codes: BTreeSet<String> = (0..1_000).map(|_| generate_code().unwrap()).collect();
        assert_eq!(codes.len(), 1_000);
        assert!(codes.iter().all(|code| code.split('-').map(str::len).eq([4, 4, 4])));
        let used: BTreeSet<char> = codes.iter().flat_map(|code| code.chars()).collect();
        assert_eq!(used.len(), 33, "32 characters and the hyphen");
        assert!(!used.iter().any(|character| "0O1I".contains(*character) || character.is_lowercase()));
    }
}
