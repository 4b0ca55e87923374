//! Explains the errors of the TOML parser to the people who edit settings and texts.

use std::ops::Range;

/// The line, the key and the cause, from the parser's message and its place in `text`. It does not quote the line, which may be long.
#[must_use]
pub fn explain_toml_error(text: &str, span: Option<Range<usize>>, message: &str) -> String {
    let index = text.bytes().take(span.map_or(0, |span| span.start)).filter(|byte| *byte == b'\n').count();
    let (line, message) = (text.lines().nth(index).unwrap_or_default(), message.trim().replace('\n', ", "));
    let names: Vec<&str> = message.split('`').skip(1).step_by(2).collect();
    let cause = match (&names[..], message.rsplit_once(", expected ")) {
        ([name, known @ ..], _) if message.starts_with("unknown field") => return format!("line {}: {name}: {}", index + 1, describe_unknown_key(name, known)),
        ([name, known @ ..], _) if message.starts_with("unknown variant") => format!("{name:?} is not one of {}", known.join(", ")),
        ([name], _) if message.starts_with("missing field") => format!("the key {name} is missing"),
        (_, Some((_, "a map"))) => "must be a [section], or stand below the heading of one".to_owned(),
        (_, Some((_, expected))) if message.starts_with("invalid type") || message.starts_with("invalid value") => format!("must be {}", describe_type(expected)),
        _ if message.contains("duplicate key") => "is there twice; remove one of the two".to_owned(),
        _ => advise_on_syntax(&message, line).map_or_else(
            || format!("write each line as key = \"text\", key = 12, key = true, [section] or # comment ({message})").replace(" ()", ""),
            str::to_owned,
        ),
    };
    // With a quote before it, the sign may be part of a value, and that may be a secret.
    let key = line.split_once('=').map(|(key, _)| key.trim()).filter(|key| !key.contains(['"', '\'']));
    let key = key.map(|key| format!("{}: ", key.escape_debug())).unwrap_or_default();
    format!("line {}: {key}{cause}", index + 1)
}

/// The remedy for the usual slips, from the parser's message and the line.
fn advise_on_syntax(message: &str, line: &str) -> Option<&'static str> {
    let says = |phrases: &[&str]| phrases.iter().any(|phrase| message.contains(phrase));
    if says(&["missing escaped value", "unicode"]) {
        Some("a backslash in double quotes starts an escape; write a path with / or in single quotes")
    } else if line.contains(['\u{a0}', '\u{3000}', '\u{200b}', '“', '”', '„', '‘']) {
        Some("the line has a special space or a curly quote; replace it with an ordinary one")
    } else if line.starts_with('`') {
        Some("remove the ``` lines around the text")
    } else if says(&["invalid basic string", "invalid literal string"]) {
        Some("a text needs a closing quote on the same line, and cannot contain control characters")
    } else if says(&["invalid boolean", "invalid float", "must be quoted"]) {
        Some("write a text in quotes, a number with digits only, or true or false in lower case")
    } else {
        None
    }
}

/// Types in words for those who do not read Rust.
#[must_use]
pub fn describe_type(expected: &str) -> &str {
    match expected {
        "usize" | "u64" | "u32" => "a whole number",
        "u16" => "a whole number up to 65535",
        "a sequence" => "a list in square brackets",
        "a boolean" | "bool" => "true or false",
        "path string" => "the path of a file",
        section if section.starts_with("struct ") => "a section with its keys",
        other => other,
    }
}

/// What to say about a key that does not exist: the nearest that does, or all.
#[must_use]
pub fn describe_unknown_key(name: &str, known: &[&str]) -> String {
    // At 0.8 a slip or two in a word still match, and other words do not.
    const SIMILAR_ENOUGH: f64 = 0.8;
    let similarity = |known: &&str| strsim::jaro_winkler(name, known);
    let nearest = known.iter().copied().max_by(|left, right| similarity(left).total_cmp(&similarity(right)));
    match nearest {
        Some(nearest) if similarity(&nearest) >= SIMILAR_ENOUGH => {
            format!("no such key; did you mean {nearest:?}?")
        }
        _ => format!("no such key; accepted are {}", known.join(", ")),
    }
}
