//! Where a reader of changes goes on: a short text for the whole cluster.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use earlybird_persistence::{CommitPlace, Sequence};
use serde::{Deserialize, Serialize};

use super::change::{ChangePlace, ChangeRow};

/// How cursors are written: their first byte. Later releases read this one, too.
const FORM: u8 = 1;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Cursor {
    /// Rows of commits below this number are read by performance, before those from it on, which come in their order.
    pub(super) since: u64,
    /// Whether there may still be rows of the first kind.
    pub(super) reads_past: bool,
    /// The last row of which something was sent.
    pub(super) last: Option<LastRow>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LastRow {
    pub(super) place: CommitPlace,
    /// By this one sees that the journals still have it.
    pub(super) mark: u64,
    /// The last change of it that was sent; none if all were.
    pub(super) part: Option<ChangePlace>,
}

/// A cursor in the form in which it is given to readers.
#[derive(Serialize, Deserialize)]
struct WrittenCursor<'c> {
    form: u8,
    since: u64,
    reads_past: bool,
    /// Commit, performance, first entry, mark and part.
    #[serde(borrow)]
    last: Option<(u64, &'c str, u64, u64, Option<ChangePlace>)>,
}

impl Cursor {
    /// Reads a text that [`Cursor::write`] has returned.
    ///
    /// # Errors
    /// What is wrong with it.
    pub(super) fn parse(text: &str) -> Result<Self, &'static str> {
        const UNKNOWN: &str = "is not a valid change feed cursor";
        let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| UNKNOWN)?;
        if bytes.first().is_some_and(|form| *form > FORM) {
            return Err("is of a later release, which this node cannot read");
        }
        let (written, rest) = postcard::take_from_bytes::<WrittenCursor<'_>>(&bytes).map_err(|_| UNKNOWN)?;
        if written.form != FORM || !rest.is_empty() {
            return Err(UNKNOWN);
        }
        let last = written.last.map(|(commit, performance, first, mark, part)| {
            let place = CommitPlace { commit, performance: performance.into(), first: Sequence(first) };
            LastRow { place, mark, part }
        });
        Ok(Self { since: written.since, reads_past: written.reads_past, last })
    }

    pub(super) fn write(&self) -> String {
        let last = self.last.as_ref().map(|LastRow { place, mark, part }| {
            (place.commit, place.performance.as_str(), place.first.0, *mark, *part)
        });
        let written = WrittenCursor { form: FORM, since: self.since, reads_past: self.reads_past, last };
        let bytes = postcard::to_vec(&written).expect("a vector takes texts and numbers");
        URL_SAFE_NO_PAD.encode(bytes)
    }

    /// Behind which place the rows are that come in the order of their commits.
    pub(super) fn place(&self) -> CommitPlace {
        let last = self.last.as_ref().filter(|last| last.place.commit >= self.since);
        last.map_or_else(|| CommitPlace::before(self.since), |last| last.place.clone())
    }

    /// What was sent of a row, if that was only a part.
    pub(super) fn sent_part(&self, row: &ChangeRow) -> Option<ChangePlace> {
        self.last.as_ref().filter(|last| last.place == row.place)?.part
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_comes_back() {
        let place = CommitPlace { commit: u64::MAX, performance: "p".repeat(63).into(), first: Sequence(7) };
        let last = LastRow { place, mark: u64::MAX, part: Some((9, 2)) };
        for cursor in [
            Cursor { since: 5, reads_past: true, last: None },
            Cursor { since: u64::MAX, reads_past: false, last: Some(last) },
        ] {
            let text = cursor.write();
            assert!(text.len() < 200, "{text}");
            assert_eq!(Cursor::parse(&text), Ok(cursor));
            assert!(Cursor::parse(&text[..text.len() - 2]).is_err());
            assert!(Cursor::parse(&format!("{text}AAAA")).is_err());
        }
    }

    #[test]
    fn another_text_is_none() {
        for text in ["AA", "x", "!!!!", "here", "AQ"] {
            assert!(Cursor::parse(text).is_err(), "{text}");
        }
        let later = Cursor::parse(&URL_SAFE_NO_PAD.encode([2, 0, 0, 0]));
        assert!(later.is_err_and(|what| what.contains("later release")));
    }
}
