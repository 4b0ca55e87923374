//! Joins the columns of a person's name.

use earlybird_text::names::{Matching, comparison_key};

pub(super) struct NameParts<'c> {
    /// The whole name. Beside a column for only one part, it may be the other part.
    pub(super) name: &'c str,
    pub(super) first: &'c str,
    pub(super) middle: &'c str,
    pub(super) last: &'c str,
}

impl NameParts<'_> {
    /// `has_both_parts` says whether the list has columns for the first and the last name.
    pub(super) fn join(&self, has_both_parts: bool) -> String {
        let Self { name, first, middle, last } = *self;
        let is_whole = |part: &str| part.is_empty() || has_part(name, part) || has_both_parts && name == part;
        if !name.is_empty() && is_whole(first) && is_whole(last) && !is_given_name(name, first, last) {
            return name.to_owned();
        }
        let [given, family] = [first, last].map(|part| if part.is_empty() { name } else { part });
        if is_unspaced(given) && is_unspaced(family) && middle.is_empty() {
            return format!("{family}{given}");
        }
        Vec::from_iter([given, middle, family].into_iter().filter(|part| !part.is_empty())).join(" ")
    }
}

/// Korean, Japanese and Chinese names have no spaces, and start with the family name.
fn is_unspaced(text: &str) -> bool {
    text.chars().all(|sign| matches!(sign, '가'..='힣' | 'ぁ'..='ヿ' | '一'..='鿿' | '々'))
}

/// A Korean given name has two syllables, and one of them may equal the family name.
fn is_given_name(name: &str, first: &str, last: &str) -> bool {
    first.is_empty()
        && !last.is_empty()
        && name.chars().count() == 2
        && name.chars().all(|sign| matches!(sign, '가'..='힣'))
}

/// Whether the name has the part's words, and more. `Jansen` does not have `Jan`.
fn has_part(name: &str, part: &str) -> bool {
    let [name, part] = [name, part].map(|text| comparison_key(&text.replace(',', " "), Matching::Search));
    name != part
        && if is_unspaced(&name) {
            name.contains(&part)
        } else {
            format!(" {name} ").contains(&format!(" {part} "))
        }
}
