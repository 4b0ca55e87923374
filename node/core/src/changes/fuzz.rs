//! The checks of the fuzz target `cursors` for the change feed.

use super::change::{change_id, parse_change_id};
use super::cursor::Cursor;

/// Reads the text as a cursor and as the id of a change.
///
/// # Panics
/// If a value that was read changes when it is written and read again.
pub fn check_cursor(text: &str) {
    if let Ok(cursor) = Cursor::parse(text) {
        assert!(cursor.place().commit >= cursor.since);
        assert_eq!(Cursor::parse(&cursor.write()), Ok(cursor));
    }
    if let Some((performance, place)) = parse_change_id(text) {
        assert_eq!(parse_change_id(&change_id(&performance, place)), Some((performance, place)));
    }
}
