//! Compares names that people type: grades, categories, zones and search terms. Stored ids are never changed by it.

use caseless::Caseless as _;
use unicode_normalization::UnicodeNormalization as _;

/// How much two texts may differ and still be equal.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Matching {
    /// Ignores surrounding and repeated spaces, invisible characters, letter case and the Unicode normal form.
    Name,
    /// Also ignores accents and character width.
    Search,
}

/// The form in which texts are compared: two texts match if their keys are equal.
#[must_use]
pub fn comparison_key(text: &str, matching: Matching) -> String {
    let visible = text.chars().filter(|character| !is_invisible(*character));
    let folded: String = match matching {
        _ if text.is_ascii() => text.to_ascii_lowercase(),
        Matching::Name => visible.nfd().default_case_fold().nfc().collect(),
        Matching::Search => {
            visible.nfkd().default_case_fold().nfkd().flat_map(without_accent).nfc().collect()
        }
    };
    let mut key = String::with_capacity(folded.len());
    for word in folded.split_whitespace() {
        if !key.is_empty() {
            key.push(' ');
        }
        key.push_str(word);
    }
    key
}

/// Finds a typed name in a list. An exact match wins, because older data can have names that differ only in case.
#[must_use]
pub fn find_name(names: &[impl AsRef<str>], typed: &str) -> Option<usize> {
    names.iter().position(|name| name.as_ref() == typed).or_else(|| {
        let key = comparison_key(typed, Matching::Name);
        names.iter().position(|name| comparison_key(name.as_ref(), Matching::Name) == key)
    })
}

/// Characters that editors and copied text leave behind: the byte order mark, zero-width characters, direction marks and
/// the soft hyphen.
#[must_use]
pub fn is_invisible(character: char) -> bool {
    matches!(character, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}' | '\u{feff}')
}

/// Drops the accents of Latin, Greek and Cyrillic letters. Other combining marks, such as Japanese voicing marks and
/// Indic vowel signs, make a different letter, so they stay. Unicode does not decompose letters with a stroke.
fn without_accent(character: char) -> impl Iterator<Item = char> {
    let (first, second) = match character {
        '\u{300}'..='\u{36f}' => (None, None),
        'ø' => (Some('o'), None),
        'ł' => (Some('l'), None),
        'đ' => (Some('d'), None),
        'ı' => (Some('i'), None),
        'æ' => (Some('a'), Some('e')),
        'œ' => (Some('o'), Some('e')),
        other => (Some(other), None),
    };
    first.into_iter().chain(second)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_match_as_far_as_the_matching_allows() {
        // Whether the two match as names, and in a search.
        for (left, right, expected) in [
            ("VIP ", "vip", (true, true)),
            ("\u{feff}Gold\u{a0} Plus", "gold plus", (true, true)),
            ("R석", "r\u{1109}\u{1165}\u{11a8}", (true, true)),
            ("STRASSE", "Straße", (true, true)),
            ("ÉLITE", "e\u{301}lite", (true, true)),
            ("Misérables", "miserables", (false, true)),
            ("ＶＩＰ", "vip", (false, true)),
            ("ｶﾞｲﾄﾞ", "ガイド", (false, true)),
            ("İstanbul", "istanbul", (false, true)),
            ("Søren Łęcki", "soren lecki", (false, true)),
            ("ガイド", "カイト", (false, false)),
            ("석", "서", (false, false)),
        ] {
            let matches = |matching| comparison_key(left, matching) == comparison_key(right, matching);
            assert_eq!((matches(Matching::Name), matches(Matching::Search)), expected, "{left} and {right}");
        }
    }

    #[test]
    fn exact_name_wins() {
        assert_eq!(
            ["vip", "VIP", " Vip", "gold"].map(|typed| find_name(&["VIP", "vip"], typed)),
            [Some(1), Some(0), Some(0), None]
        );
    }
}
