//! The one rule by which a typed text finds a buyer, in lists of orders and of contacts.

use crate::names::{Matching, comparison_key};
use crate::phones::{find_national_digits, keep_digits, phone_key};

const PHONE_DIGITS_MIN: usize = 3;
/// Fewer letters are inside most names and addresses, so beside other words they must start a word.
const INNER_LETTERS_MIN: usize = 3;
/// Shorter texts would be a part of most booking references.
const REFERENCE_PART_MIN: usize = 4;
/// The letters of booking references. Without vowels, so that no prefix is a word.
pub const REFERENCE_LETTERS: &[u8; 16] = b"BCDGHJLMPQRTVWXZ";
/// The letters behind the number of a booking reference.
pub const SUFFIX_LETTERS: usize = 4;

/// A typed text in the forms that are compared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BuyerSearch {
    /// The search key of the whole text.
    pub key: String,
    /// The words of each spelling of the text. A phone number is one word.
    spellings: Vec<Vec<String>>,
}

impl BuyerSearch {
    #[must_use]
    pub fn new(typed: &str) -> Self {
        let keys = list_spellings(typed);
        let swapped = Vec::from_iter(keys.iter().filter_map(|key| open_double_names(key)));
        let spellings = keys.iter().chain(&swapped).map(|key| split_words(key)).collect();
        Self { key: search_key(typed), spellings }
    }

    /// Whether it finds the contact with these [`list_contact_keys`].
    #[must_use]
    pub fn finds_contact(&self, keys: &[String]) -> bool {
        let has_word =
            |word: &String| keys.iter().any(|key| has_part(key, word) || has_joined_words(key, word));
        keys.iter().any(|key| key.contains(&self.key))
            || self.spellings.iter().any(|words| words.iter().all(has_word))
    }

    /// Whether it finds an id or a reference. One with spaces may be a person's name, and is searched as one.
    #[must_use]
    pub fn finds_id(&self, id: &str) -> bool {
        let key = search_key(id);
        if key.contains(' ') { self.finds_contact(&[key]) } else { key.contains(&self.key) }
    }

    /// For an index: the keys of each match contain all words of one of these lists, apart from spaces and punctuation.
    #[must_use]
    pub fn spellings(&self) -> &[Vec<String>] {
        &self.spellings
    }

    /// The key, if it is compared with booking references.
    #[must_use]
    pub fn reference_part(&self) -> Option<&str> {
        let has_letter = self.key.contains(|sign: char| sign.is_ascii_alphabetic());
        (has_letter && self.key.len() >= REFERENCE_PART_MIN).then_some(&self.key)
    }
}

/// The form in which a text is searched.
#[must_use]
pub fn search_key(text: &str) -> String {
    comparison_key(text, Matching::Search).chars().filter_map(unify_character).collect()
}

/// One form for the characters that people type in place of each other, and none for the vowel marks that they leave out.
fn unify_character(sign: char) -> Option<char> {
    let shift = |from: char, to: char| char::from_u32(u32::from(sign) - u32::from(from) + u32::from(to));
    match sign {
        '’' | '‘' | 'ʼ' | '`' => Some('\''),
        '\u{2010}'..='\u{2015}' | '\u{2212}' => Some('-'),
        // The points of Hebrew, and the vowel marks and the tatweel of Arabic.
        '\u{5b0}'..='\u{5bd}'
        | '\u{5bf}'
        | '\u{5c1}'
        | '\u{5c2}'
        | '\u{640}'
        | '\u{64b}'..='\u{652}'
        | '\u{670}' => None,
        // An alef with a hamza or a madda.
        '\u{622}' | '\u{623}' | '\u{625}' => Some('\u{627}'),
        // Arabic and Persian digits.
        '\u{660}'..='\u{669}' => shift('\u{660}', '0'),
        '\u{6f0}'..='\u{6f9}' => shift('\u{6f0}', '0'),
        'ぁ'..='ゖ' => shift('ぁ', 'ァ'),
        other => Some(other),
    }
}

/// The key with spaces in its double names, because callers swap their halves.
fn open_double_names(key: &str) -> Option<String> {
    let is_name =
        |part: &str| part.chars().count() >= INNER_LETTERS_MIN && part.chars().all(char::is_alphabetic);
    let mut joined = key.split([' ', ',']).filter(|word| word.contains('-')).peekable();
    (joined.peek().is_some() && joined.all(|word| word.split('-').all(is_name)))
        .then(|| key.replace('-', " "))
}

/// The keys in which a search looks for a contact.
#[must_use]
pub fn list_contact_keys(name: &str, email: &str, phone: &str) -> Vec<String> {
    let others = [search_key(email), keep_digits(phone)].into_iter().chain(find_national_digits(phone));
    list_spellings(name).into_iter().chain(others).collect()
}

/// The search key, and for `Müller` also `mueller`.
fn list_spellings(text: &str) -> Vec<String> {
    let mut spellings = vec![search_key(text)];
    if !text.is_ascii() {
        let folded = comparison_key(text, Matching::Name);
        spellings.push(search_key(
            &folded.replace('ä', "ae").replace(['ö', 'ø'], "oe").replace('ü', "ue").replace('å', "aa"),
        ));
        spellings.dedup();
    }
    spellings
}

/// Returns at least one word.
fn split_words(key: &str) -> Vec<String> {
    let is_phone = |text: &str| {
        keep_digits(text).len() >= PHONE_DIGITS_MIN
            && !text.contains(|sign: char| sign.is_alphabetic() || sign == '@')
    };
    let words = key
        .split([' ', ',', ';'])
        .map(|word| word.trim_matches(['.', '<', '>', '(', ')', '"', '“', '”', '&']));
    let mut words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    if is_phone(key) || words.is_empty() || !key.contains([' ', ',', ';', '<', '"']) {
        words = vec![key];
    }
    words.into_iter().map(|word| if is_phone(word) { phone_key(word) } else { word.to_owned() }).collect()
}

fn has_part(key: &str, word: &str) -> bool {
    let is_short = word.chars().count() < INNER_LETTERS_MIN && word.chars().all(char::is_lowercase);
    key.match_indices(word).any(|(at, _)| !is_short || !key[..at].ends_with(char::is_alphabetic))
}

/// Whether the word is a run of whole words of the key, joined in another way: `obrien` in `sean o'brien`.
fn has_joined_words(key: &str, word: &str) -> bool {
    let is_joiner = |sign: char| matches!(sign, ' ' | '\'' | '-' | '.');
    let starts = key.match_indices(is_joiner).map(|(at, joiner)| at + joiner.len());
    word.contains(char::is_alphabetic)
        && starts.chain([0]).any(|start| {
            let mut rest = key[start..].chars();
            word.chars()
                .filter(|sign| !is_joiner(*sign))
                .all(|wanted| rest.find(|sign| !is_joiner(*sign)) == Some(wanted))
                && rest.next().is_none_or(|next| !next.is_alphanumeric())
        })
}

/// The column `search_text`, in which nodes of 5f07d615 look for a contact.
#[must_use]
pub fn contact_search_text(name: &str, email: &str, phone: &str) -> String {
    let digits = keep_digits(phone);
    format!(
        "{}\n{}\n{digits}",
        comparison_key(name, Matching::Search),
        comparison_key(email, Matching::Search)
    )
}

/// The short name of an order, such as `CMRT-17-QBXZ`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BookingReference {
    /// The letters of the performance.
    pub prefix: String,
    pub order: u64,
    /// [`SUFFIX_LETTERS`] letters that tell orders of one number apart. Empty for an order without them, and where a
    /// person has left them out.
    pub suffix: String,
}

impl BookingReference {
    /// Reads a reference that is typed in any case, and with or without its hyphens.
    #[must_use]
    pub fn parse(typed: &str) -> Option<Self> {
        let key = search_key(typed).trim_matches(['#', '.', ',', '(', ')', '"']).replace([' ', '-'], "");
        let is_letter = |sign: char| sign.is_ascii_alphabetic();
        let (prefix, rest) = key.split_at(key.find(|sign| !is_letter(sign))?);
        let (number, suffix) = rest.split_at(rest.trim_end_matches(is_letter).len());
        let is_formed = prefix.len() >= REFERENCE_PART_MIN
            && number.bytes().all(|byte| byte.is_ascii_digit())
            && [0, SUFFIX_LETTERS].contains(&suffix.len());
        let order = number.parse().ok().filter(|_| is_formed)?;
        Some(Self { prefix: prefix.to_ascii_uppercase(), order, suffix: suffix.to_ascii_uppercase() })
    }

    /// Whether this typed reference means the order that has the reference `issued`.
    #[must_use]
    pub fn names(&self, issued: &Self) -> bool {
        (&self.prefix, self.order) == (&issued.prefix, issued.order)
            && (self.suffix.is_empty() || self.suffix == issued.suffix)
    }
}

impl std::fmt::Display for BookingReference {
    fn fmt(&self, to: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { prefix, order, suffix } = self;
        write!(to, "{prefix}-{order}{}{suffix}", if suffix.is_empty() { "" } else { "-" })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn part_of_a_name_an_address_or_a_phone_number_finds_a_contact() {
        for phone in ["010-1234-5678", "+82 10 1234 5678"] {
            let text = list_contact_keys("José 김민지", "Jose.K@Example.com", phone);
            for typed in
                ["JOSE", "민지", "k@exam", "5678", "1234 5678", "01012345678", "+82-10-1234-5678", "１２３４"]
            {
                assert!(BuyerSearch::new(typed).finds_contact(&text), "{typed} in {phone}");
            }
            for typed in ["김민지 josef", "9999", "room 1234", "%"] {
                assert!(!BuyerSearch::new(typed).finds_contact(&text), "{typed} in {phone}");
            }
        }
    }

    #[test]
    fn name_is_found_by_its_words_in_any_order_and_spelling() {
        for (name, finding, missing) in [
            (
                "Mara Elise Quill",
                "Mara Quill|Quill, Mara|Mara E. Quill|m quill|quill 0123|Mara <box@example.com>",
                "Mara Berg|Mara X|ra quill",
            ),
            ("Olaf van der Berg", "Berg Olaf|vanderberg|berg,olaf|\"Olaf Berg\"", "fvan|,"),
            ("Anne-Marie O’Brien", "anne marie|annemarie obrien|O'Bri", "anne%"),
            ("Anne Marie OBrien", "Anne-Marie|O’Brien", "-"),
            ("Jörg Müller", "Joerg Mueller|muller jorg", "miller"),
            ("Soeren Mueller", "Müller|Søren", "moller"),
            ("김민지", "김 민지|민지 김", "이 민지"),
            ("Eva Groß-Müller", "Müller-Groß|Eva Mueller–Gross", "Müller-Klein|e-g"),
            ("مُحَمَّد أحمد", "محمد|احمد|٠١٢٣", "محمود"),
            ("ヤマダ タロウ", "やまだ|たろう ﾔﾏﾀﾞ", "やまた"),
            ("山田 太郎", "山田太郎|太郎　山田", "田中"),
        ] {
            let finds = |typed| {
                BuyerSearch::new(typed).finds_contact(&list_contact_keys(name, "box@example.com", "555 0123"))
            };
            finding.split('|').for_each(|typed| assert!(finds(typed), "{typed} in {name}"));
            missing.split('|').for_each(|typed| assert!(!finds(typed), "{typed} in {name}"));
        }
    }

    #[test]
    fn each_form_of_a_phone_number_finds_the_others() {
        let numbers = [
            "+82 2 555 0123|02-555-0123|0082 2 555 0123",
            "+45 32 12 34 56|32 12 34 56|(+45) 32123456",
            "+32 2 555 12 12|02/555.12.12|+32 (0)2 555 12 12",
            "+36 1 234 9678|06 1 234 9678",
            "+39 06 698 1234|06 6981234",
            "+1 212 555 0199|(212) 555-0199|1-212-555-0199",
            "+354 551 7234|551 7234",
        ];
        let forms = || numbers.iter().flat_map(|number| number.split('|').map(move |form| (number, form)));
        for ((one, stored), (other, typed)) in
            forms().flat_map(|stored| forms().map(move |typed| (stored, typed)))
        {
            assert_eq!(
                BuyerSearch::new(typed).finds_contact(&list_contact_keys("", "", stored)),
                one == other,
                "{typed} in {stored}"
            );
        }
    }

    #[test]
    fn booking_reference_is_read_as_it_is_said() {
        for typed in ["CMRT-17", "cmrt 17", "C M R T 1 7", "ｃｍｒｔ17", "#CMRT–17."] {
            assert_eq!(BookingReference::parse(typed).unwrap().to_string(), "CMRT-17", "{typed}");
        }
        let issued = BookingReference::parse("cmrt 17 qbxz").unwrap();
        assert_eq!(issued.to_string(), "CMRT-17-QBXZ");
        for (typed, is_same) in
            [("CMRT17QBXZ", true), ("CMRT-17", true), ("CMRT-17-QBXW", false), ("CMRT-1", false)]
        {
            assert_eq!(BookingReference::parse(typed).unwrap().names(&issued), is_same, "{typed}");
        }
        for typed in ["", "CMRT", "17", "A-17", "CMRT+17", "CMRT-17b", "CMRT-99999999999999999999", "cmrt김"]
        {
            assert_eq!(BookingReference::parse(typed), None, "{typed}");
        }
    }
}
