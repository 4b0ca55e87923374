//! Selects changes by type and performance.

use std::collections::BTreeSet;

use earlybird_persistence::PerformanceId;
use earlybird_proto::v1::change::Type;

/// What a reader wants.
#[derive(Clone, Debug, Default)]
pub struct ChangeFilter {
    /// Changes of any type if there is none.
    pub types: Vec<Type>,
    /// Changes of any performance if there is none.
    pub performances: BTreeSet<PerformanceId>,
}

impl ChangeFilter {
    pub(super) fn wants_type(&self, kind: Type) -> bool {
        self.types.is_empty() || self.types.contains(&kind)
    }

    pub(super) fn wants_performance(&self, id: &PerformanceId) -> bool {
        self.performances.is_empty() || self.performances.contains(id)
    }

    /// This performance or the next one that is wanted.
    pub(super) fn next_performance<'f>(&'f self, id: &'f PerformanceId) -> Option<&'f PerformanceId> {
        if self.performances.is_empty() { Some(id) } else { self.performances.range(id.clone()..).next() }
    }
}
