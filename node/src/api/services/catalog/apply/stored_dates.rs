//! Reads the performances that a request concerns, in few calls of the store.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_core::catalog::{ListedPerformance, PerformanceChanges, list_current_performances};
use earlybird_core::node::Node;
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1;

use super::super::hall_starts::read_cancellations;
use super::super::performance::{show_changes, wire_cancellation, wire_performance};
use crate::api::errors::Problem;

const PAGE_ROWS: usize = 500;

#[derive(Default)]
pub(super) struct StoredDates {
    /// By id, as administrators see them.
    pub(super) shown: BTreeMap<String, v1::Performance>,
    /// These ids are not given again.
    pub(super) deleted: BTreeSet<String>,
}

impl StoredDates {
    /// Reads each performance that is not over, and each one whose id has one of the `prefixes`.
    pub(super) async fn read(node: &Node, prefixes: &BTreeSet<String>) -> Result<Self, Problem> {
        let mut dates = Self::default();
        for (listed, changes) in
            list_current_performances(&*node.store, node.clock.now(), None, usize::MAX).await?
        {
            dates.insert(&listed, &changes);
        }
        let (mut after, mut waiting) = (String::new(), prefixes.iter().peekable());
        while let Some(prefix) = waiting.peek() {
            let from = PerformanceId::from(after.max(find_key_before(prefix)));
            let page = node.catalog.list_performances(Some(&from), PAGE_ROWS).await?;
            dates.insert_page(node, &page, prefixes).await?;
            let Some(last) = page.get(PAGE_ROWS - 1) else { break };
            after = last.id.to_string();
            while waiting.next_if(|prefix| **prefix < after && !after.starts_with(*prefix)).is_some() {}
        }
        dates.show_cancellations(node).await?;
        Ok(dates)
    }

    async fn insert_page(
        &mut self,
        node: &Node,
        page: &[ListedPerformance],
        prefixes: &BTreeSet<String>,
    ) -> Result<(), Problem> {
        let is_missing = |id: &str| {
            !self.shown.contains_key(id) && (1..=id.len()).any(|end| prefixes.contains(&id[..end]))
        };
        let missing: Vec<_> = page.iter().filter(|listed| is_missing(listed.id.as_str())).collect();
        let (Some(first), Some(last)) = (missing.first(), missing.last()) else { return Ok(()) };
        let mut changes: BTreeMap<_, _> =
            node.catalog.changes(&first.id, &last.id).await?.into_iter().collect();
        for listed in missing {
            self.insert(listed, &changes.remove(&listed.id).unwrap_or_default());
        }
        Ok(())
    }

    fn insert(&mut self, listed: &ListedPerformance, changes: &PerformanceChanges) {
        if changes.is_deleted {
            self.deleted.insert(listed.id.to_string());
            return;
        }
        let mut shown = wire_performance(listed.id.as_str(), listed.venue.as_str(), &listed.spec);
        show_changes(&mut shown, changes);
        self.shown.insert(listed.id.to_string(), shown);
    }

    async fn show_cancellations(&mut self, node: &Node) -> Result<(), Problem> {
        let (Some(first), Some(last)) = (self.shown.keys().next(), self.shown.keys().next_back()) else {
            return Ok(());
        };
        let mut rows = read_cancellations(node, &first.as_str().into(), &last.as_str().into()).await?;
        for (id, shown) in &mut self.shown {
            shown.cancellation = rows.remove(&PerformanceId::from(id.as_str())).map(wire_cancellation);
        }
        Ok(())
    }

    pub(super) fn is_taken(&self, id: &str) -> bool {
        self.shown.contains_key(id) || self.deleted.contains(id)
    }

    /// The performance with a name such as `performances/carmen`.
    pub(super) fn find(&self, name: &str) -> Option<&v1::Performance> {
        self.shown.get(name.strip_prefix("performances/")?)
    }
}

/// A key that sorts before each id with this prefix, and after every other id below them. Ids are ASCII.
fn find_key_before(prefix: &str) -> String {
    let mut key = prefix.to_owned();
    if let Some(last) = key.pop() {
        key.extend([char::from(last as u8 - 1), '~']);
    }
    key
}
