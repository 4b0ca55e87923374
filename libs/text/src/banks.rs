//! The Korean banks and securities firms to which Toss Payments transfers money. The console reads the same file.

use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

use crate::names::{Matching, comparison_key};

/// Longer texts name no bank.
const NAME_BYTES_MAX: usize = 100;

/// The banks come first, and the largest of them at the top.
pub static BANKS: LazyLock<Vec<Bank>> =
    LazyLock::new(|| serde_json::from_str(include_str!("banks.json")).expect("a test reads the file"));

/// A bank or a securities firm.
#[derive(Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Bank {
    /// The code of two characters that Toss Payments uses.
    pub code: String,
    /// Its name in English.
    pub english: String,
    /// Its name in Korean.
    pub korean: String,
    /// The national code of three digits, the keyword of Toss Payments, and other usual names.
    aliases: Vec<String>,
}

impl Bank {
    fn list_spellings(&self) -> impl Iterator<Item = &String> {
        [&self.code, &self.english, &self.korean].into_iter().chain(&self.aliases)
    }
}

/// Finds a bank by one of its codes or names. Letter case, spaces and character width are ignored.
#[must_use]
pub fn find_bank(typed: &str) -> Option<&'static Bank> {
    let fold = |text: &str| comparison_key(text, Matching::Search).replace(' ', "");
    let key = (typed.len() <= NAME_BYTES_MAX).then(|| fold(typed))?;
    BANKS.iter().find(|bank| bank.list_spellings().any(|spelling| fold(spelling) == key))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_spelling_finds_its_own_bank() {
        for bank in BANKS.iter() {
            for spelling in bank.list_spellings() {
                assert_eq!(find_bank(spelling), Some(bank), "{spelling}");
            }
        }
    }

    #[test]
    fn bank_is_found_as_people_type_it() {
        for typed in ["88", "088", "８８", "신한은행", " 신한 은행", "shinhan", "Shinhan Bank"] {
            assert_eq!(find_bank(typed).map(|bank| bank.code.as_str()), Some("88"), "{typed}");
        }
        for typed in ["", "999", "8", "은행"] {
            assert_eq!(find_bank(typed), None, "{typed}");
        }
    }
}
