//! What `apply` has to say about its files.

use crate::sale_file::{Faults, SaleFile, write_line};

#[derive(Default)]
pub(super) struct Review {
    pub(super) faults: Faults,
    /// The warnings that have a line.
    pub(super) warnings: Faults,
    /// Further warnings, and the front of a new venue.
    pub(super) notes: Vec<String>,
}

impl Review {
    /// Starts with the errors that were found without a node.
    pub(super) fn begin(files: &[SaleFile]) -> Self {
        let mut review = Self::default();
        files.iter().for_each(|file| review.faults.add_all(&file.faults));
        review
    }

    pub(super) fn print_notes(&self) {
        self.warnings.list().lines().for_each(|line| eprintln!("warning: {line}"));
        self.notes.iter().for_each(|note| eprintln!("{}", write_line(note)));
    }
}
