//! The `tracestate` header of W3C Trace Context: entries of tracing vendors, which the node passes on without reading them.

use std::sync::Arc;

use http::HeaderMap;

pub(super) const TRACESTATE: &str = "tracestate";

/// The standard allows no longer list.
const ENTRIES_MAX: usize = 32;
/// The length that the standard asks every program to pass on.
const STATE_BYTES_MAX: usize = 512;
/// When a list must be shortened, entries longer than this are removed first.
const LONG_ENTRY_BYTES: usize = 128;
const KEY_BYTES_MAX: usize = 256;
const VALUE_BYTES_MAX: usize = 256;

/// Joins all `tracestate` headers into one list of limited length. Returns `None` if the list is empty or invalid.
pub(super) fn read_state(headers: &HeaderMap) -> Option<Arc<str>> {
    let mut entries: Vec<&str> = Vec::new();
    for header in headers.get_all(TRACESTATE) {
        for entry in header.to_str().ok()?.split(',').map(str::trim).filter(|entry| !entry.is_empty()) {
            if entries.len() == ENTRIES_MAX || !is_valid_entry(entry) {
                return None;
            }
            entries.push(entry);
        }
    }
    while entries.iter().map(|entry| entry.len() + 1).sum::<usize>() > STATE_BYTES_MAX + 1 {
        let long = entries.iter().rposition(|entry| entry.len() > LONG_ENTRY_BYTES);
        entries.remove(long.unwrap_or(entries.len() - 1));
    }
    (!entries.is_empty()).then(|| entries.join(",").into())
}

fn is_valid_entry(entry: &str) -> bool {
    let Some((key, value)) = entry.split_once('=') else { return false };
    let is_alphanumeric = |character: char| character.is_ascii_lowercase() || character.is_ascii_digit();
    key.len() <= KEY_BYTES_MAX
        && key.starts_with(is_alphanumeric)
        && key.chars().all(|character| is_alphanumeric(character) || "_-*/@".contains(character))
        && (1..=VALUE_BYTES_MAX).contains(&value.len())
        && !value.contains(['=', '\t'])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(values: &[&str]) -> Option<String> {
        let mut headers = HeaderMap::new();
        for value in values {
            headers.append(TRACESTATE, http::HeaderValue::from_bytes(value.as_bytes()).unwrap());
        }
        read_state(&headers).map(|state| state.to_string())
    }

    #[test]
    fn headers_are_joined_in_order() {
        assert_eq!(read(&["a=1 ,, b@c=x y", "", "d=2"]).as_deref(), Some("a=1,b@c=x y,d=2"));
        assert_eq!(read(&[]), None);
    }

    #[test]
    fn invalid_list_is_dropped() {
        let entries = |count: usize| (0..count).map(|key| format!("k{key}=1,")).collect::<String>();
        assert!(read(&[&entries(32)]).is_some());
        let long_value = format!("a={}", "v".repeat(257));
        for wrong in ["a", "a=", "=1", "A=1", "@a=1", "a=1=2", "a=1\t2", "a=é", &long_value, &entries(32)] {
            assert_eq!(read(&["ok=1", wrong]), None, "{wrong}");
        }
    }

    #[test]
    fn long_list_loses_long_entries_first_and_then_the_last_ones() {
        let entry = |key: &str, bytes: usize| format!("{key}={}", "v".repeat(bytes - 2));
        let [a, b, c, d] = [("a", 128), ("b", 127), ("c", 127), ("d", 127)].map(|(key, n)| entry(key, n));
        let full = [&*a, &b, &c, &d].join(",");
        assert_eq!(full.len(), STATE_BYTES_MAX);
        assert_eq!(read(&[&entry("l", 129), &full, "e=1"]), Some(full));
    }
}
