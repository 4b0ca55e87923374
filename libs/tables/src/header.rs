//! Finds the header among the first rows of a table, or finds that it is in doubt.

use crate::cell::{Cell, RawRow};
use crate::columns::{Positions, TableQuery, heading_keys};
use crate::error::TableError;
use crate::odd_rows::{has_digit, value_pattern};

/// The header is searched among this many rows that are not empty.
const HEADER_ROWS_MAX: usize = 50;

/// The header row of a table, and what the first rows show of the table.
#[derive(Clone, Debug)]
pub(crate) struct Header<const N: usize> {
    /// Line 0 without cells in a list without a header.
    pub(crate) row: RawRow,
    pub(crate) positions: Positions<N>,
    /// Whether it has all required columns.
    pub(crate) is_complete: bool,
    pub(crate) has_rows: bool,
    /// Whether most rows below it have several values.
    pub(crate) has_wide_rows: bool,
    /// Whether keys with spaces are usual, so that a line of words may be a row like any other.
    pub(crate) has_spaced_keys: bool,
    /// Why another row may be the header.
    doubt: Option<String>,
}

/// A row that names as many columns as any other.
struct HeaderCandidate<'a, const N: usize> {
    row: &'a RawRow,
    positions: Positions<N>,
}

/// The rows among which the header is searched, and the error that ended them early.
pub(crate) fn read_first_rows(
    header_line: Option<u64>,
    mut next_row: impl FnMut() -> Result<Option<RawRow>, TableError>,
) -> (Vec<RawRow>, Option<TableError>) {
    let mut rows = Vec::new();
    while rows.len() < HEADER_ROWS_MAX {
        match next_row() {
            Ok(Some(row)) if Some(row.line) < header_line => {}
            Ok(Some(row)) => rows.push(row),
            ended => return (rows, ended.err()),
        }
    }
    (rows, None)
}

impl<const N: usize> Header<N> {
    /// None if there is no row, or none on the line that the user named.
    pub(crate) fn find(rows: &[RawRow], query: &TableQuery<'_, N>) -> Option<Self> {
        let no_header = RawRow::default();
        let candidates = if query.has_header {
            list_candidates(rows, query)
        } else {
            Vec::from_iter(rows.first().map(|_| HeaderCandidate { row: &no_header, positions: [Some(0); N] }))
        };
        let HeaderCandidate { row, positions } = *candidates.first()?;
        let below = &rows[rows.partition_point(|other| other.line <= row.line)..];
        let key = positions[query.kind.key];
        let is_spaced = |row: &&RawRow| row.label_at(key).contains(char::is_whitespace);
        let mut header = Self {
            row: row.clone(),
            positions,
            is_complete: query.find_missing(&positions).is_none(),
            has_rows: !below.is_empty(),
            has_wide_rows: below.iter().filter(|row| row.width() > 1).count() * 2 > below.len(),
            has_spaced_keys: (below.first().filter(is_spaced).is_some()
                && below.iter().filter(is_spaced).count() * 2 > below.len())
                || below.iter().filter(is_spaced).filter(|row| row.width() > 1).count() > 1,
            doubt: None,
        };
        if query.has_header && query.options.header_line.is_none() {
            let rival = candidates.iter().find(|other| other.positions != positions);
            header.doubt = match rival {
                Some(rival) => Some(format!("{} and {} both look like one", row.quote(), rival.row.quote())),
                None => header.find_doubt(rows, below, query),
            };
        }
        Some(header)
    }

    fn find_doubt(&self, rows: &[RawRow], below: &[RawRow], query: &TableQuery<'_, N>) -> Option<String> {
        let (key, (first, rest)) = (self.positions[query.kind.key], below.split_first()?);
        let starts_with_heading =
            |row: &&RawRow| query.locate(&row.cells).iter().any(|at| at.is_some() && *at == key);
        if self.row.filled().filter(|cell| has_digit(cell.label())).count() * 2 > self.row.width()
            && let Some(row) =
                below.iter().find(|row| row.cells != self.row.cells && starts_with_heading(row))
        {
            return Some(format!("{} and {} have their headings at the side", self.row.quote(), row.quote()));
        }
        let is_like = |left: &RawRow, right: &RawRow| {
            value_pattern(left.label_at(key)) == value_pattern(right.label_at(key))
        };
        let has_numbered_key = |row: &RawRow| has_digit(row.label_at(key));
        let mut above = rows.iter().take_while(|row| row.line < self.row.line);
        if let Some(row) = above.find(|row| {
            row.width() == first.width()
                && has_numbered_key(row)
                && has_numbered_key(first)
                && is_like(row, first)
        }) {
            return Some(format!(
                "{} is above {}, but looks like the rows below it",
                row.quote(),
                self.row.quote()
            ));
        }
        let is_first_a_heading = !has_numbered_key(first)
            && rest.iter().filter(|row| has_numbered_key(row)).count() * 2 > rest.len()
            && rest.iter().all(|row| !is_like(row, first));
        (self.row.width() == 1 && (self.has_wide_rows || is_first_a_heading))
            .then(|| format!("{} may be a title above {}", self.row.quote(), first.quote()))
    }

    /// The number of requested columns that it has.
    pub(crate) fn count_columns(&self) -> usize {
        self.positions.iter().flatten().count()
    }

    /// Refuses a header that is incomplete or in doubt.
    pub(crate) fn check(&self, query: &TableQuery<'_, N>) -> Result<(), TableError> {
        if query.has_header {
            query.check(self.row.line, &self.row.cells, &self.positions)?;
        }
        self.doubt.clone().map_or(Ok(()), |doubt| Err(TableError::DoubtfulHeader(doubt)))
    }
}

/// The rows that name the most columns, without those that are rather titles or data. Each test is skipped if no row passes it.
fn list_candidates<'a, const N: usize>(
    rows: &'a [RawRow],
    query: &TableQuery<'_, N>,
) -> Vec<HeaderCandidate<'a, N>> {
    let allowed = rows.iter().filter(|row| query.options.header_line.is_none_or(|line| line == row.line));
    let mut candidates: Vec<HeaderCandidate<'a, N>> =
        allowed.map(|row| HeaderCandidate { row, positions: query.locate(&row.cells) }).collect();
    let score = |candidate: &HeaderCandidate<'a, N>| {
        (query.find_missing(&candidate.positions).is_none(), candidate.positions.iter().flatten().count())
    };
    let best = candidates.iter().map(score).max();
    let mut seen: Vec<Vec<String>> = Vec::new();
    candidates.retain(|candidate| {
        let keys = heading_keys(&candidate.row.cells);
        let is_kept = Some(score(candidate)) == best && !seen.contains(&keys);
        seen.push(keys);
        is_kept
    });
    let mut narrow = |passes: &dyn Fn(&HeaderCandidate<'a, N>) -> bool| {
        if candidates.iter().any(passes) {
            candidates.retain(passes);
        }
    };
    narrow(&|candidate| rows.last().is_some_and(|last| last.line > candidate.row.line));
    // A value such as "Member" recurs in its column.
    narrow(&|HeaderCandidate { row, positions }| {
        let shares_cell =
            |other: &RawRow| positions.iter().flatten().any(|at| other.cells.get(*at) == row.cells.get(*at));
        !rows.iter().any(|other| other.cells != row.cells && shares_cell(other))
    });
    // A label with its value, such as "Codes: | 120".
    narrow(&|HeaderCandidate { row, .. }| {
        let is_value =
            |cell: &&Cell| !matches!(cell, Cell::Text(text) if !has_digit(text) && !text.contains('@'));
        row.filled().filter(is_value).count() * 2 < row.width()
    });
    narrow(&|candidate| candidate.row.width() > 1);
    // Of a title and a heading in one column, the heading is the lower.
    if best.is_some_and(|(is_complete, _)| is_complete) && candidates[0].row.width() == 1 {
        candidates.drain(..candidates.len() - 1);
    }
    candidates
}
