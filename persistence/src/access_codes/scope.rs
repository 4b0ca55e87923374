//! The dates that access codes and campaigns gain with their show.

use std::collections::HashSet;

use crate::base::ids::{PerformanceId, ShowId};

/// The most performances that a code or a campaign names. A show has as many dates.
pub const SCOPE_PERFORMANCES_MAX: usize = 1_000;

/// A show that gains dates.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScopeExtension {
    pub show: ShowId,
    /// All dates that the show's own codes are valid for.
    pub dates: Vec<PerformanceId>,
    /// Any other code gains the `copies` if it names each of these. Empty if no date is a copy.
    pub originals: Vec<PerformanceId>,
    pub copies: Vec<PerformanceId>,
}

impl ScopeExtension {
    /// The new performances of a code that has this show and names these ones; none if they stay as they are.
    ///
    /// An empty list means all performances, so it stays empty. A full list makes room by dropping its oldest entries
    /// that are not dates of the show. Otherwise a show that replaces its past dates could one day take no more.
    #[must_use]
    pub fn extend_scope(&self, show: Option<&ShowId>, named: &[PerformanceId]) -> Option<Vec<PerformanceId>> {
        let known: HashSet<&PerformanceId> = named.iter().collect();
        let gained = if show == Some(&self.show) {
            &self.dates
        } else if !self.originals.is_empty() && self.originals.iter().all(|id| known.contains(id)) {
            &self.copies
        } else {
            return None;
        };
        let added: Vec<&PerformanceId> = gained.iter().filter(|id| !known.contains(id)).collect();
        if named.is_empty() || added.is_empty() {
            return None;
        }
        let current: HashSet<&PerformanceId> = self.dates.iter().chain(&self.originals).collect();
        let excess = (named.len() + added.len()).saturating_sub(SCOPE_PERFORMANCES_MAX);
        let dropped: HashSet<&PerformanceId> =
            named.iter().filter(|id| !current.contains(id)).take(excess).collect();
        Some(named.iter().filter(|id| !dropped.contains(id)).chain(added).cloned().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(numbers: std::ops::Range<usize>) -> Vec<PerformanceId> {
        numbers.map(|number| format!("date-{number}").into()).collect()
    }

    fn show_with(dates: Vec<PerformanceId>) -> ScopeExtension {
        ScopeExtension { show: "carmen".into(), dates, originals: Vec::new(), copies: Vec::new() }
    }

    #[test]
    fn code_for_all_performances_stays_so() {
        assert_eq!(show_with(ids(0..2)).extend_scope(Some(&"carmen".into()), &[]), None);
    }

    #[test]
    fn full_list_drops_the_oldest_dates_that_have_left_the_show() {
        let extended = show_with(ids(10..1_002)).extend_scope(Some(&"carmen".into()), &ids(0..1_000));
        assert_eq!(extended, Some(ids(2..1_002)));
    }
}
