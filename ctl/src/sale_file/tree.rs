//! The values of a sale file, each with its line. Performances share the values that come from defaults.

use std::collections::HashMap;
use std::rc::Rc;

use super::faults::Origin;

/// Keys of a refund policy that state the same thing in two ways. Either of a pair overrides both in a lower layer.
const ALTERNATIVES: [[&str; 2]; 2] =
    [["fee_basis_points", "fee_per_seat_minor"], ["close_time", "close_before_start"]];

/// A text counts as one more value for so many bytes.
const BYTES_PER_VALUE: usize = 32;

#[derive(Clone, Debug)]
pub(super) struct Tree {
    pub(super) origin: Origin,
    pub(super) content: Content,
    /// The number of values in it, itself included.
    pub(super) size: usize,
    /// Whether this table was read from a file of its own. It then replaces the table of a lower layer.
    pub(super) is_complete: bool,
}

#[derive(Clone, Debug)]
pub(super) enum Content {
    Text(String),
    Integer(i64),
    Float(f64),
    Bool(bool),
    /// A date, a time or both, written without quotes.
    Time(String),
    List(Vec<Rc<Tree>>),
    Table(Vec<(String, Rc<Tree>)>),
    /// A wrong value whose error has been reported already.
    Reported,
}

impl Tree {
    pub(super) fn new(origin: Origin, content: Content) -> Rc<Self> {
        let inner: usize = match &content {
            Content::Text(text) => text.len() / BYTES_PER_VALUE,
            Content::List(items) => items.iter().map(|item| item.size).sum(),
            Content::Table(entries) => {
                entries.iter().map(|(key, value)| key.len() / BYTES_PER_VALUE + value.size).sum()
            }
            _ => 0,
        };
        Rc::new(Self { origin, content, size: inner + 1, is_complete: false })
    }

    /// A table with one entry, on the line of its value.
    pub(super) fn wrap(key: &str, value: &Rc<Self>) -> Rc<Self> {
        Self::new(value.origin.clone(), Content::Table(vec![(key.to_owned(), Rc::clone(value))]))
    }

    pub(super) fn text(&self) -> Option<&str> {
        if let Content::Text(text) = &self.content { Some(text) } else { None }
    }

    pub(super) fn is_table(&self) -> bool {
        matches!(self.content, Content::Table(_))
    }

    pub(super) fn is_reported(&self) -> bool {
        matches!(self.content, Content::Reported)
    }

    /// Empty unless this is a table.
    pub(super) fn entries(&self) -> &[(String, Rc<Self>)] {
        if let Content::Table(entries) = &self.content { entries } else { &[] }
    }

    /// Empty unless this is a list.
    pub(super) fn items(&self) -> &[Rc<Self>] {
        if let Content::List(items) = &self.content { items } else { &[] }
    }

    pub(super) fn get(&self, key: &str) -> Option<&Rc<Self>> {
        self.entries().iter().find(|(name, _)| name == key).map(|(_, value)| value)
    }

    /// The value at a path such as `prices[0].category`. If there is none, the error is the deepest value on that path.
    pub(super) fn find(&self, path: &str) -> Result<&Self, &Self> {
        let mut parts = path.split(['.', '[', ']']).filter(|part| !part.is_empty());
        parts.try_fold(self, |tree, part| {
            let inner =
                part.parse::<usize>().map_or_else(|_| tree.get(part), |index| tree.items().get(index));
            inner.map(Rc::as_ref).ok_or(tree)
        })
    }

    /// This table with `key` set to `value`, or without `key`.
    pub(super) fn with(&self, key: &str, value: Option<Rc<Self>>) -> Rc<Self> {
        let others = self.entries().iter().filter(|(name, _)| name != key).cloned();
        let entries = others.chain(value.map(|value| (key.to_owned(), value))).collect();
        Self::new(self.origin.clone(), Content::Table(entries))
    }

    /// Puts `upper` over `lower`. Tables are merged key by key; every other value, a list included, is replaced.
    pub(super) fn overlay(lower: &Rc<Self>, upper: &Rc<Self>) -> Rc<Self> {
        if !lower.is_table() || !upper.is_table() || upper.is_complete {
            return Rc::clone(upper);
        }
        let mut inherited: HashMap<&str, &Rc<Self>> =
            lower.entries().iter().map(|(key, value)| (key.as_str(), value)).collect();
        let mut entries = Vec::with_capacity(inherited.len() + upper.entries().len());
        for (key, value) in upper.entries() {
            let below = inherited.remove(key.as_str());
            entries.push((
                key.clone(),
                below.map_or_else(|| Rc::clone(value), |below| Self::overlay(below, value)),
            ));
        }
        for key in
            ALTERNATIVES.iter().filter(|pair| pair.iter().any(|key| upper.get(key).is_some())).flatten()
        {
            inherited.remove(key);
        }
        entries
            .extend(lower.entries().iter().filter(|(key, _)| inherited.contains_key(key.as_str())).cloned());
        let mut merged = Self::new(upper.origin.clone(), Content::Table(entries));
        Rc::make_mut(&mut merged).is_complete = lower.is_complete;
        merged
    }
}
