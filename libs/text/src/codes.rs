//! Compares codes that buyers type: access codes and promo codes.

use caseless::Caseless as _;
use unicode_normalization::UnicodeNormalization as _;

use crate::names::is_invisible;

/// The form in which codes are compared and looked up. It ignores letter case, character width, spaces, hyphens and
/// invisible characters. Keys are stored, so the result for a code must never change.
#[must_use]
pub fn code_key(code: &str) -> String {
    let counts = |character: &char| !character.is_whitespace() && !is_hyphen(*character);
    if code.is_ascii() {
        return code.chars().filter(counts).map(|character| character.to_ascii_lowercase()).collect();
    }
    let visible = code.chars().filter(|character| !is_invisible(*character));
    visible.nfkd().default_case_fold().nfkd().filter(counts).nfc().collect()
}

/// Letters that do not survive a change of case, each with its replacement. Turkish pairs `i` with `İ` and `ı` with `I`, and
/// Greek capitals have no accents.
pub const FOLDED_LETTERS: [(&str, &str); 11] = [
    ("ı", "i"),
    ("i\u{307}", "i"),
    ("ά", "α"),
    ("έ", "ε"),
    ("ή", "η"),
    ("ί", "ι"),
    ("ό", "ο"),
    ("ύ", "υ"),
    ("ώ", "ω"),
    ("ΐ", "ϊ"),
    ("ΰ", "ϋ"),
];

/// Two keys belong to the same code if their folded forms are equal. The migration `folded_codes` indexes stored keys by the
/// same rule, so the rule must never change.
#[must_use]
pub fn fold_code_key(key: &str) -> String {
    if key.is_ascii() {
        return key.to_owned();
    }
    FOLDED_LETTERS.iter().fold(key.to_owned(), |key, (letter, plain)| key.replace(letter, plain))
}

/// Word processors replace a hyphen with a dash, and a Japanese keyboard types the long vowel mark for it.
fn is_hyphen(character: char) -> bool {
    matches!(character, '-' | '\u{2010}'..='\u{2015}' | '\u{2212}' | '\u{30fc}')
}

/// Equal for two spellings that a node takes for one code.
#[must_use]
pub fn folded_key(code: &str) -> String {
    fold_code_key(&code_key(code))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_a_code_have_one_key() {
        for typed in [
            "FAN-2027",
            " fan 2027\n",
            "Fan2027",
            "ＦＡＮ－２０２７",
            "ｆａｎー２０２７",
            "FAN\u{3000}\u{2013}\u{a0}2027",
            "\u{feff}FAN\u{2011}20\u{200b}27",
        ] {
            assert_eq!(code_key(typed), "fan2027", "{typed}");
        }
        assert_eq!(code_key("\u{1111}\u{1162}\u{11ab} 클럽"), "팬클럽");
        assert_eq!(code_key(" - "), "");
    }

    #[test]
    fn turkish_and_greek_capitals_fold_to_their_small_letters() {
        let fold = |code| fold_code_key(&code_key(code));
        for (capitals, small) in [
            ("İNDİRİM10", "indirim10"),
            ("KIRMIZI", "kırmızı"),
            ("İLKYARI", "ilkyarı"),
            ("ΕΚΠΤΩΣΗ", "έκπτωση"),
            ("ΜΑΪΟΥ", "μαΐου"),
            ("ΚΩΔΙΚΟΣ", "κωδικός"),
        ] {
            assert_eq!(fold(capitals), fold(small));
        }
        assert_ne!(fold("CAFÉ"), fold("CAFE"));
        assert_eq!(code_key("İı"), "i\u{307}ı", "stored keys stay as they are");
    }

    #[test]
    fn other_characters_make_another_code() {
        for (left, right) in [("FAN0", "FANO"), ("FAN_1", "FAN1"), ("CAFÉ", "CAFE"), ("007", "7")] {
            assert_ne!(code_key(left), code_key(right));
        }
    }
}
