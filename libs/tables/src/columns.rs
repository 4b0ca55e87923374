//! Matches the cells of a row with the headings of the requested columns.

use earlybird_text::names::{Matching, comparison_key};

use crate::cell::Cell;
use crate::error::TableError;
use crate::options::ListOptions;

/// A column to read.
#[derive(Clone, Copy, Debug)]
pub struct Column {
    /// Its name in messages and in [`ListOptions::columns`].
    pub field: &'static str,
    /// The accepted headings. If a table has several of them, the earliest in this list is read. Letter case, spaces,
    /// punctuation and a remark in brackets are ignored.
    pub names: &'static [&'static str],
    pub is_required: bool,
}

/// A kind of list, such as a member list.
#[derive(Clone, Copy, Debug)]
pub struct ListKind<const N: usize> {
    pub columns: [Column; N],
    /// The index of the column that identifies a row. Its values show whether a row is like the others.
    pub key: usize,
    /// The limit on the size of the file, and of an xlsx file after unpacking.
    pub bytes_max: u64,
}

/// The index of each requested column, if a row has it.
pub(crate) type Positions<const N: usize> = [Option<usize>; N];

/// A kind of list with the options of one reading.
pub(crate) struct TableQuery<'a, const N: usize> {
    pub(crate) kind: &'a ListKind<N>,
    pub(crate) options: &'a ListOptions,
    pub(crate) has_header: bool,
    /// The heading that the user chose for each column.
    chosen: [Option<&'a str>; N],
    /// The accepted headings of each column, in the form of [`heading_key`].
    keys: [Vec<String>; N],
}

impl<'a, const N: usize> TableQuery<'a, N> {
    pub(crate) fn new(
        kind: &'a ListKind<N>,
        options: &'a ListOptions,
        has_header: bool,
    ) -> Result<Self, TableError> {
        let mut chosen: [Option<&str>; N] = [None; N];
        for choice in &options.columns {
            let refuse = |cause: &str| TableError::WrongOption(format!("the column {choice:?} {cause}"));
            let found = choice.split_once('=').and_then(|(field, heading)| {
                let is_field = |column: &Column| heading_key(column.field) == heading_key(field);
                Some((kind.columns.iter().position(is_field)?, heading.trim()))
            });
            let Some((index, heading)) = found else {
                let fields = kind.columns.map(|column| column.field).join(", ");
                return Err(refuse(&format!("must be FIELD=HEADING, with one of the fields {fields}")));
            };
            if heading.is_empty() && kind.columns[index].is_required {
                return Err(refuse("needs a heading"));
            }
            let may_share = |other: usize| {
                [(index, other), (other, index)].iter().any(|&(key, field)| {
                    key == kind.key && options.key_fields.contains(&kind.columns[field].field)
                })
            };
            let is_taken = (0..N).any(|other| chosen[other] == Some(heading) && !may_share(other));
            if chosen[index].is_some() || (!heading.is_empty() && is_taken) {
                return Err(refuse("repeats a field or a heading"));
            }
            chosen[index] = Some(heading);
        }
        let keys = std::array::from_fn(|index| {
            let names = chosen[index].as_ref().map_or(kind.columns[index].names, std::slice::from_ref);
            names.iter().map(|name| heading_key(name)).filter(|key| !key.is_empty()).collect()
        });
        Ok(Self { kind, options, has_header, chosen, keys })
    }

    /// Chosen headings are matched first, so that no other column takes them.
    pub(crate) fn locate(&self, cells: &[Cell]) -> Positions<N> {
        let (mut keys, mut positions) = (heading_keys(cells), [None; N]);
        for is_chosen in [true, false] {
            for index in (0..N).filter(|index| self.chosen[*index].is_some() == is_chosen) {
                let by_key =
                    || self.keys[index].iter().find_map(|name| keys.iter().position(|key| key == name));
                positions[index] = self.find_exact(index, cells).next().or_else(by_key);
                if let Some(position) = positions[index] {
                    keys[position].clear();
                }
            }
        }
        if let Some(at) = positions[self.kind.key] {
            let key = heading_key(cells[at].label());
            for (index, column) in self.kind.columns.iter().enumerate() {
                if self.options.key_fields.contains(&column.field) && self.keys[index].contains(&key) {
                    positions[index].get_or_insert(at);
                }
            }
        }
        positions
    }

    /// The cells that spell a chosen heading with its remark, which tells `Code (new)` from `Code (old)`.
    fn find_exact(&self, index: usize, cells: &[Cell]) -> impl Iterator<Item = usize> {
        let spell = |text: &str| comparison_key(text, Matching::Name);
        let chosen = self.chosen[index].filter(|heading| !heading.is_empty()).map(spell);
        (0..cells.len())
            .filter(move |at| chosen.as_ref().is_some_and(|chosen| *chosen == spell(cells[*at].label())))
    }

    /// The first column that must be there, and is not.
    pub(crate) fn find_missing(&self, positions: &Positions<N>) -> Option<usize> {
        (0..N).find(|&index| {
            let is_chosen = self.chosen[index].is_some_and(|heading| !heading.is_empty());
            (self.kind.columns[index].is_required || is_chosen) && positions[index].is_none()
        })
    }

    /// Refuses a header that lacks a required column or has two candidates for a requested one.
    pub(crate) fn check(
        &self,
        line: u64,
        cells: &[Cell],
        positions: &Positions<N>,
    ) -> Result<(), TableError> {
        if let Some(index) = self.find_missing(positions) {
            let Column { field, names, .. } = self.kind.columns[index];
            let found: Vec<&str> = cells.iter().map(Cell::label).take(12).collect();
            let cause = match self.chosen[index] {
                Some(heading) => {
                    format!("no header row has the column {heading:?}: line {line} has {found:?}")
                }
                None => format!(
                    "no header row has the column {field:?}: line {line} has {found:?}; accepted headings include {}",
                    names[..names.len().min(6)].join(", ")
                ),
            };
            return Err(TableError::NoHeader { field, cause });
        }
        let keys = heading_keys(cells);
        for (index, position) in positions.iter().enumerate() {
            let Some(position) = *position else { continue };
            let is_twin = |at: usize| keys[at] == keys[position] && !positions.contains(&Some(at));
            let is_repeated = match self.find_exact(index, cells).count() {
                0 => (0..keys.len()).any(is_twin),
                count => count > 1,
            };
            if is_repeated {
                let (field, heading) = (self.kind.columns[index].field, cells[position].label().to_owned());
                return Err(TableError::RepeatedHeading { field, line, heading });
            }
            // A remark can change the meaning, as in `Email (opt-in)` beside `Email Address`.
            let heading = cells[position].label();
            let is_rival =
                |at: &usize| self.keys[index].contains(&keys[*at]) && !positions.contains(&Some(*at));
            if self.chosen[index].is_none()
                && heading.contains(['(', '[', '（'])
                && let Some(rival) = (0..keys.len()).find(is_rival)
            {
                let headings = [heading, cells[rival].label()].map(str::to_owned);
                return Err(TableError::DoubtfulColumn {
                    field: self.kind.columns[index].field,
                    line,
                    headings,
                });
            }
        }
        Ok(())
    }
}

pub(crate) fn heading_keys(cells: &[Cell]) -> Vec<String> {
    cells.iter().map(|cell| heading_key(cell.label())).collect()
}

fn heading_key(heading: &str) -> String {
    let key = comparison_key(heading, Matching::Search);
    let before_remark = key.split(['(', '[']).find(|part| !part.is_empty()).unwrap_or_default();
    before_remark.chars().filter(|character| character.is_alphanumeric()).collect()
}
