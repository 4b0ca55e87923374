//! Numbers the names of zones or categories, so that other spellings of a name find the same number.

use std::collections::HashMap;

use earlybird_text::names::{Matching, comparison_key};

#[derive(Default)]
pub(crate) struct NameIndex {
    /// Each in its first spelling.
    pub(crate) names: Vec<Box<str>>,
    by_spelling: HashMap<Box<str>, usize>,
    by_key: HashMap<String, usize>,
}

impl NameIndex {
    /// Adds a name unless exactly this spelling is known. Returns whether it is new.
    pub(crate) fn declare(&mut self, name: &str) -> bool {
        if self.by_spelling.contains_key(name) {
            return false;
        }
        self.by_spelling.insert(name.into(), self.names.len());
        self.by_key.entry(comparison_key(name, Matching::Name)).or_insert(self.names.len());
        self.names.push(name.into());
        true
    }

    /// Returns the number of a name in any spelling, and whether the name had to be added.
    pub(crate) fn find_or_add(&mut self, name: &str) -> (usize, bool) {
        if let Some(number) = self.by_spelling.get(name) {
            return (*number, false);
        }
        match self.by_key.get(&comparison_key(name, Matching::Name)) {
            Some(number) => {
                self.by_spelling.insert(name.into(), *number);
                (*number, false)
            }
            None => (self.names.len(), self.declare(name)),
        }
    }
}
