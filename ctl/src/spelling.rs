//! Finds the name that a mistyped one was meant to be.

use earlybird_text::names::{Matching, comparison_key};

/// Returns `did you mean …?` with up to three of the known names, or nothing if none is close.
pub(crate) fn suggest<'a>(typed: &str, known: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let typed = comparison_key(typed, Matching::Search);
    let length = typed.chars().count();
    let mut close: Vec<(usize, &str)> = Vec::new();
    for name in known {
        let key = comparison_key(name, Matching::Search);
        let edits = strsim::osa_distance(&typed, &key);
        if edits <= (length / 3).min(3) {
            close.push((edits, name));
        } else if length >= 3 && key.contains(&typed) {
            close.push((usize::MAX, name));
        }
    }
    close.sort_unstable();
    close.dedup();
    let fewest = close.first()?.0;
    let best = close.iter().take_while(|(edits, _)| *edits == fewest).take(3);
    Some(format!("did you mean {}?", best.map(|(_, name)| *name).collect::<Vec<_>>().join(" or ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_close_names_are_suggested() {
        let known = ["carmen", "carmen-premiere", "node-1", "node-2", "Stalls", "Stalls", "1층"];
        for (typed, expected) in [
            ("carmne", Some("carmen")),
            ("carmen-premier", Some("carmen-premiere")),
            ("premiere", Some("carmen-premiere")),
            ("node-9", Some("node-1 or node-2")),
            ("STALS", Some("Stalls")),
            ("tosca", None),
            ("2층", None),
            ("", None),
        ] {
            assert_eq!(
                suggest(typed, known),
                expected.map(|name| format!("did you mean {name}?")),
                "{typed}"
            );
        }
    }
}
