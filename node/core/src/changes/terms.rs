//! Finds the terms before and after an `UPDATED` change. Its event has only the new ones.

use earlybird_engine::{Event, Terms};
use earlybird_persistence::{JournalRecord, PerformanceId, Sequence};

use super::change::read_entry;
use super::{Changes, ChangesError};

/// Few enough to decode on a thread that serves sessions.
const PAGE_ENTRIES: u64 = 500;

impl Changes {
    /// The terms that an entry has replaced, and those that it has set. The journal is read backwards to the update before, so all
    /// updates of a performance together read it once. Returns none for a deleted performance.
    pub(crate) async fn read_update(
        &self,
        performance: &PerformanceId,
        entry: u64,
    ) -> Result<Option<[Terms; 2]>, ChangesError> {
        let Some(new) = self.find_last_terms(performance, entry).await? else {
            return Err(ChangesError::Lost);
        };
        if new.revision > 1 {
            return Ok(self.find_last_terms(performance, entry - 1).await?.map(|old| [old, new]));
        }
        Ok(self.catalog.performance(performance).await?.map(|info| {
            let (display_name, start_time) = (info.spec.display_name.clone(), info.spec.start_time);
            [Terms { revision: 0, display_name, start_time, settings: info.spec.settings.clone() }, new]
        }))
    }

    async fn find_last_terms(
        &self,
        performance: &PerformanceId,
        mut last: u64,
    ) -> Result<Option<Terms>, ChangesError> {
        while last > 0 {
            let count = last.min(PAGE_ENTRIES);
            let records = self.store.journal(performance, Sequence(last - count), count as usize).await?;
            for record in records.iter().rev().filter(|record| record.sequence.0 <= last) {
                if let Some(terms) = read_terms(performance, record)? {
                    return Ok(Some(terms));
                }
            }
            last -= count;
        }
        Ok(None)
    }
}

fn read_terms(performance: &PerformanceId, record: &JournalRecord) -> Result<Option<Terms>, ChangesError> {
    let entry = read_entry(performance, record).map_err(ChangesError::Damaged)?;
    Ok(entry.events.into_iter().find_map(|event| match event {
        Event::TermsChanged { terms } => Some(*terms),
        _ => None,
    }))
}
