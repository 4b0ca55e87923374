//! Finds mistyped values before the TOML parser sees them.
//!
//! The parser stops at its first error, and its message describes the grammar. This pass reports each wrong value with
//! advice and replaces it with a marker, so that the rest of the file is still checked. It also quotes times that lack
//! seconds, so that `19:30` can stand for a text. Every value stays on its line.

use std::collections::HashMap;

use earlybird_text::names::is_invisible;

use super::files::BACKSLASH_ADVICE;

/// The text that stands for a reported value. It is a noncharacter, which no editor produces.
pub(super) const MARKER: &str = "\u{fdd0}";

/// Most keys, list items and tables in a file. The parser needs up to about 1 KiB of memory for each.
const VALUES_MAX: usize = 500_000;

#[derive(Default)]
pub(super) struct CheckedText {
    pub(super) text: String,
    /// The line and the message of each wrong value.
    pub(super) faults: Vec<(usize, String)>,
    /// For each line that begins inside a list or an inline table, the innermost bracket and its line.
    pub(super) open_brackets: HashMap<usize, (char, usize)>,
}

/// # Errors
/// The line at which the file exceeds [`VALUES_MAX`], and a message.
pub(super) fn check_values(text: &str) -> Result<CheckedText, (usize, String)> {
    let mut checked = CheckedText { text: String::with_capacity(text.len()), ..CheckedText::default() };
    let (mut rest, mut line, mut values) = (text, 1, 0);
    // The opening bracket of each list and inline table around the position, and its line.
    let mut open: Vec<(char, usize)> = Vec::new();
    let mut expects_value = false;
    while let Some(first) = rest.chars().next() {
        let mut length = first.len_utf8();
        let mut is_value = false;
        let innermost = open.last().map(|(bracket, _)| *bracket);
        match first {
            '#' => length = rest.find('\n').unwrap_or(rest.len()),
            '"' | '\'' => (length, is_value) = (measure_string(rest, first), expects_value),
            '=' => expects_value = true,
            '[' if expects_value => open.push((first, line)),
            '{' if expects_value => {
                open.push((first, line));
                expects_value = false;
            }
            ',' => expects_value = innermost == Some('['),
            ']' | '}' => {
                open.pop();
                expects_value = false;
            }
            '\n' => {
                expects_value &= !open.is_empty();
                if checked.open_brackets.len() < VALUES_MAX {
                    checked.open_brackets.extend(open.last().map(|bracket| (line + 1, *bracket)));
                }
            }
            _ if is_space(first) => {}
            _ if expects_value => (length, is_value) = (measure_bare_value(rest, innermost), true),
            _ => {}
        }
        values += usize::from(matches!(first, '=' | ',' | '[' | '.'));
        if values > VALUES_MAX {
            return Err((
                line,
                format!("the file has more than {VALUES_MAX} values; split it, or use [defaults]"),
            ));
        }
        let (token, after) = rest.split_at(length);
        if is_value {
            checked.add_value(token, line);
            expects_value = false;
        } else if first != '\n' && is_space(first) {
            checked.text.push(' ');
        } else {
            checked.text.push_str(token);
        }
        line += token.matches('\n').count();
        rest = after;
    }
    Ok(checked)
}

impl CheckedText {
    fn add_value(&mut self, token: &str, line: usize) {
        let is_quoted = token.starts_with(['"', '\'']);
        // These are signs of a missing bracket or comma, which the parser locates better.
        let is_structure =
            token.contains('\n') || (!is_quoted && (token.contains('=') || self.text.ends_with("[[")));
        if is_structure || token.parse().is_ok_and(|value| !lacks_seconds(&value)) {
            self.text.push_str(token);
        } else if looks_like_time(token) {
            self.text.extend(["\"", token, "\""]);
        } else {
            self.faults.push((line, advise(token)));
            self.text.extend(["\"", MARKER, "\""]);
        }
    }
}

/// The length of the string that `text` starts with. A string without a closing quote ends with its line.
fn measure_string(text: &str, quote: char) -> usize {
    let is_multiline = text.chars().take(3).eq([quote; 3]);
    let delimiter = &text[..if is_multiline { 3 } else { 1 }];
    let mut is_escaped = false;
    for (index, character) in text.char_indices().skip(delimiter.len()) {
        if character == '\n' && !is_multiline {
            return index;
        }
        if !is_escaped && text[index..].starts_with(delimiter) {
            // The content of a multi-line string may end in quotes.
            let quotes = text[index..].chars().take(5).take_while(|next| *next == quote).count();
            return index + if is_multiline { quotes } else { 1 };
        }
        is_escaped = !is_escaped && character == '\\' && quote == '"';
    }
    text.len()
}

/// The length of the unquoted value that `text` starts with, inside the bracket `open`.
fn measure_bare_value(text: &str, open: Option<char>) -> usize {
    let ends_value = |(index, character): &(usize, char)| match character {
        '\n' | '#' => true,
        ']' | '}' => open.is_some(),
        // Outside a list, a comma before a digit groups thousands or marks decimals.
        ',' => open == Some('[') || !text[index + 1..].starts_with(|next: char| next.is_ascii_digit()),
        _ => false,
    };
    let end = text.char_indices().skip(1).find(ends_value).map_or(text.len(), |(index, _)| index);
    text[..end].trim_end_matches(is_space).len()
}

/// Text that was copied from a web page has no-break and zero-width spaces, which TOML does not accept outside quotes.
fn is_space(character: char) -> bool {
    character.is_whitespace() || is_invisible(character)
}

fn lacks_seconds(value: &toml_edit::Value) -> bool {
    value.as_datetime().and_then(|at| at.time).is_some_and(|time| time.second.is_none())
}

fn looks_like_time(token: &str) -> bool {
    token.contains(':')
        && token.chars().all(|character| character.is_ascii_digit() || "-+:./ TtZz".contains(character))
}

fn advise(token: &str) -> String {
    let is_made_of = |others: &str| {
        token.starts_with(|first: char| first.is_ascii_digit())
            && token.chars().all(|character| character.is_ascii_digit() || others.contains(character))
    };
    let advice = if token.starts_with('"') && token.contains('\\') {
        BACKSLASH_ADVICE.to_owned()
    } else if token.starts_with(['"', '\'']) {
        "a text needs a closing quote on the same line, and cannot contain control characters".to_owned()
    } else if token.starts_with(['“', '”', '„', '‘', '’']) {
        "write straight quotes, as in \"Carmen\"".to_owned()
    } else if is_made_of(",.'_ \u{a0}\u{202f}") {
        "write a whole number without separators or leading zeros, such as 90000 or 90_000; amounts are in minor \
         units, so 25.50 dollars are 2550"
            .to_owned()
    } else if is_made_of("-/. ") {
        "write a day with its time, such as 2027-05-01 19:30".to_owned()
    } else if ["true", "false", "yes", "no"].iter().any(|word| token.eq_ignore_ascii_case(word)) {
        "write true or false, in lower case".to_owned()
    } else {
        format!("write a text in quotes, as in \"{token}\", and a number with digits only")
    };
    format!("{token} is not a valid value: {advice}")
}
