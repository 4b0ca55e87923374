//! Collects the errors of a sale file, so that one run reports all of them.

use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::rc::Rc;

use earlybird_tables::escape_controls;

/// Most errors that are listed. Further errors are only counted.
const LISTED_MAX: usize = 10_000;
/// The reading of a file stops after this many errors, because each costs far more time than a valid value.
pub(super) const FOUND_MAX: usize = 1_000;
/// A message may quote a value, and a value may be megabytes long.
const MESSAGE_CHARS_MAX: usize = 1_000;

/// A line of a sale file or of a refund table.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Origin {
    pub(super) file: Rc<str>,
    /// Counted from 1.
    pub(super) line: usize,
}

/// Errors in the order of their lines. An error in a value that many performances share is listed once.
#[derive(Clone, Debug, Default)]
pub(crate) struct Faults {
    listed: BTreeMap<(Origin, String), Affected>,
    unlisted: usize,
    /// With the repetitions of each error.
    found: usize,
}

/// The performances that have an error in a shared value.
#[derive(Clone, Debug, Default)]
struct Affected {
    first_id: String,
    count: usize,
}

impl Faults {
    pub(super) fn add(&mut self, origin: &Origin, message: impl Display) {
        self.add_for(origin, message, None);
    }

    /// `performance_id` is given where the line alone does not identify the performance.
    pub(super) fn add_for(&mut self, origin: &Origin, message: impl Display, performance_id: Option<&str>) {
        self.found += 1;
        let key = (origin.clone(), write_line(&message.to_string()));
        if self.listed.len() == LISTED_MAX && !self.listed.contains_key(&key) {
            self.unlisted += 1;
            return;
        }
        let affected = self.listed.entry(key).or_default();
        if let Some(id) = performance_id {
            if affected.count == 0 {
                id.clone_into(&mut affected.first_id);
            }
            affected.count += 1;
        }
    }

    /// Adds the errors of another file.
    pub(crate) fn add_all(&mut self, other: &Self) {
        let room = LISTED_MAX.saturating_sub(self.listed.len());
        self.listed.extend(other.listed.clone().into_iter().take(room));
        self.unlisted += other.unlisted + other.listed.len().saturating_sub(room);
    }

    /// Whether so many errors are known that the rest of the file is not read.
    pub(super) fn is_full(&self) -> bool {
        self.found >= FOUND_MAX
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.listed.is_empty()
    }

    /// One line for each error.
    pub(crate) fn list(&self) -> String {
        let lines =
            self.listed.iter().map(|((Origin { file, line }, message), Affected { first_id, count })| {
                let affected = match count {
                    0 => String::new(),
                    1 => format!(" (in {first_id})"),
                    _ => format!(" (in {first_id} and {} more)", count - 1),
                };
                format!("{}:{line}: {message}{affected}\n", write_line(file))
            });
        lines.collect()
    }
}

/// The list, and a summary.
impl Display for Faults {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.list())?;
        match (self.listed.len(), self.unlisted) {
            (1, 0) => write!(formatter, "1 error")?,
            (listed, 0) => write!(formatter, "{listed} errors")?,
            (listed, unlisted) => {
                write!(formatter, "{listed} errors, and {unlisted} more that are not listed")?
            }
        }
        write!(formatter, "; nothing was changed")
    }
}

/// Shortens a text and escapes its control characters, so that it is one harmless line in a terminal.
pub(crate) fn write_line(text: &str) -> String {
    match text.char_indices().nth(MESSAGE_CHARS_MAX) {
        Some((end, _)) => escape_controls(&text[..end]) + "…",
        None => escape_controls(text),
    }
}
