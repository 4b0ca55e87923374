//! The bodies of entries and snapshots. The store knows nothing of them but where the names of buyers stand: from form 5 on, a list of them
//! comes behind the form, before everything else.
//!
//! ```text
//! as a node writes and reads it    form, number of names, names, the rest
//! without the names                form, number of names,        the rest
//! ```

use std::ops::Range;

use postcard::{take_from_bytes, to_extend};

use crate::base::ids::Form;

/// How many names a body has, and where they stand or belong. None in a body of an old form.
pub(crate) fn count_names(body: &[u8]) -> Option<(u64, usize)> {
    if !(Form::NAMES_APART.0..=Form::NEWEST.0).contains(body.first()?) {
        return None;
    }
    let ((_, count), rest) = take_from_bytes::<(u8, u64)>(body).ok()?;
    Some((count, body.len() - rest.len()))
}

/// The names in a body, and where they stand: at its beginning if it has none.
pub(crate) fn names_in(body: &[u8]) -> (Vec<&str>, Range<usize>) {
    let mut names = Vec::new();
    let place = collect_names(body, &mut names);
    (names, place)
}

/// The same, for many bodies without an allocation for each.
pub(crate) fn collect_names<'b>(body: &'b [u8], names: &mut Vec<&'b str>) -> Range<usize> {
    let Some((count @ 1.., start)) = count_names(body) else { return 0..0 };
    let (known, mut rest) = (names.len(), &body[start..]);
    for _ in 0..count {
        let Ok((name, behind)) = take_from_bytes(rest) else {
            names.truncate(known);
            return 0..0;
        };
        names.push(name);
        rest = behind;
    }
    start..body.len() - rest.len()
}

/// Adds to `body` one with names between its start and the rest.
pub(crate) fn join_names(mut body: Vec<u8>, start: &[u8], names: &[&str], rest: &[u8]) -> Vec<u8> {
    body.extend_from_slice(start);
    for name in names {
        to_extend(&name.len(), &mut body).expect("a vector takes a number");
        body.extend_from_slice(name.as_bytes());
    }
    body.extend_from_slice(rest);
    body
}

/// The body of a snapshot with an alias for a name. None if it does not have that name.
pub(crate) fn erase_in_snapshot(body: &[u8], name: &str, alias: &str) -> Option<Vec<u8>> {
    let (mut names, place) = names_in(body);
    let known = names.iter_mut().find(|known| **known == name)?;
    *known = alias;
    Some(join_names(Vec::new(), &body[..place.start], &names, &body[place.end..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_bodies_of_form_5_have_names_apart() {
        let body = b"\x05\x02\x03ann\x03benrest";
        assert_eq!(names_in(body), (vec!["ann", "ben"], 2..10));
        assert_eq!(count_names(b"\x05\x02rest"), Some((2, 2)));
        assert_eq!(join_names(Vec::new(), b"\x05\x02", &["ann", "ben"], b"rest"), body);
        for other in [&b""[..], b"\x04\x01\x03ann", b"\x05\x00rest", b"\x05\x01\x09ann", b"anything"] {
            assert_eq!(names_in(other), (vec![], 0..0), "{other:?}");
        }
        let erased = erase_in_snapshot(body, "ann", "somebody").unwrap();
        assert_eq!(erased, b"\x05\x02\x08somebody\x03benrest");
        assert_eq!(erase_in_snapshot(body, "rest", "somebody"), None);
    }
}
