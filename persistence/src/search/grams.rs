//! The texts of the index, and queries for them.
//!
//! Each character of a search key is replaced by at most two of `a-z0-9`, so a part of a key stays a part. Neither database then needs to
//! know a script, and no typed character can be syntax. The index has each run of four such characters, and the shorter ends of a word.

use std::cmp::Reverse;

/// `search_grams` in `search.sql` has the same number.
const GRAM_CHARS: usize = 4;
/// More words would hardly narrow the candidates.
const WORDS_MAX: usize = 8;
/// From here on, a character is a syllable or a word. It takes two, so that a Korean given name fills a gram.
const FIRST_SYLLABLE: u32 = 0x3000;

fn reduce_to_ascii(key: &str) -> String {
    let reduce = |sign: char| match u32::from(sign) {
        0..128 => [Some(sign.to_ascii_lowercase()), None],
        code => [
            char::from_digit(code % 36, 36),
            char::from_digit(code / 36 % 36, 36).filter(|_| code >= FIRST_SYLLABLE),
        ],
    };
    key.chars()
        .filter(|sign| sign.is_alphabetic() || sign.is_ascii_digit())
        .flat_map(reduce)
        .flatten()
        .collect()
}

/// The column `words` for a row with these search keys.
pub(crate) fn write_words(keys: impl IntoIterator<Item = String>) -> String {
    let mut words: Vec<String> =
        keys.into_iter().map(|key| reduce_to_ascii(&key)).filter(|word| !word.is_empty()).collect();
    words.sort_unstable();
    words.dedup();
    words.join(" ")
}

/// The grams of the column `words`, with spaces between them.
pub(crate) fn write_grams(words: &str) -> String {
    let grams = words
        .split(' ')
        .flat_map(|word| (0..word.len()).filter_map(|at| word.get(at..word.len().min(at + GRAM_CHARS))));
    grams.collect::<Vec<_>>().join(" ")
}

/// The operators of a database's text queries.
pub(crate) struct QuerySyntax {
    pub(crate) and: &'static str,
    pub(crate) or: &'static str,
    pub(crate) prefix: &'static str,
}

/// Finds the rows that contain all words of one of its lists.
pub(crate) struct GramQuery(Vec<Vec<String>>);

impl GramQuery {
    /// None if a list has neither a letter nor a digit, and so finds every row.
    pub(crate) fn new(lists: &[Vec<String>]) -> Option<Self> {
        let reduce = |keys: &Vec<String>| {
            let mut words: Vec<String> =
                keys.iter().map(|key| reduce_to_ascii(key)).filter(|word| !word.is_empty()).collect();
            words.sort_by_key(|word| Reverse(word.len()));
            words.truncate(WORDS_MAX);
            (!words.is_empty()).then_some(words)
        };
        lists.iter().map(reduce).collect::<Option<_>>().map(Self)
    }

    /// The condition on the column `words`. Its parameters are [`Self::list_patterns`], from the number `first` on.
    pub(crate) fn write_condition(&self, first: usize) -> String {
        let mut tests = (first..).map(|number| format!("words LIKE ${number}"));
        Vec::from_iter(
            self.0.iter().map(|words| Vec::from_iter(tests.by_ref().take(words.len())).join(" AND ")),
        )
        .join(" OR ")
    }

    pub(crate) fn list_patterns(&self) -> impl Iterator<Item = String> {
        self.0.iter().flatten().map(|word| format!("%{word}%"))
    }

    pub(crate) fn write_text_query(&self, syntax: &QuerySyntax) -> String {
        let write_list = |words: &Vec<String>| {
            let mut grams = Vec::new();
            for word in words {
                if let Some(last) = word.len().checked_sub(GRAM_CHARS) {
                    grams.extend(
                        (0..last).step_by(2).chain([last]).map(|at| word[at..at + GRAM_CHARS].to_owned()),
                    );
                // A prefix costs all of its rows, and one or two characters are in most.
                } else if grams.is_empty() || word.len() == GRAM_CHARS - 1 {
                    grams.push(format!("{word}{}", syntax.prefix));
                }
            }
            format!("({})", grams.join(syntax.and))
        };
        Vec::from_iter(self.0.iter().map(write_list)).join(syntax.or)
    }
}
