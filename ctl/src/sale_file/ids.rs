//! Checks the ids in a sale file. A node cannot be asked about a resource with a malformed id.

use earlybird_text::names::{Matching, comparison_key};

const ID_BYTES_MAX: usize = 63;

/// # Errors
/// The rule for ids, with an id that follows it.
pub(super) fn check_id(id: &str) -> Result<(), String> {
    let is_valid = id.len() <= ID_BYTES_MAX
        && id.starts_with(|first: char| first.is_ascii_lowercase())
        && !id.ends_with('-')
        && id.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
    if is_valid {
        return Ok(());
    }
    Err(format!(
        "the id {id:?} must have 1 to {ID_BYTES_MAX} of a-z, 0-9 and -, start with a letter and not end in -; write an id such as \"{}\"",
        suggest_id(id)
    ))
}

/// A valid id that resembles `text`.
pub(super) fn suggest_id(text: &str) -> String {
    let key = comparison_key(text, Matching::Search);
    let letters = key.chars().skip_while(|first| !first.is_ascii_lowercase()).take(ID_BYTES_MAX);
    let id: String =
        letters.map(|character| if character.is_ascii_alphanumeric() { character } else { '-' }).collect();
    if id.is_empty() { "carmen".to_owned() } else { id.trim_end_matches('-').to_owned() }
}
