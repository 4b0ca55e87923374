//! The changes of one performance, read from its journal: for whoever passes them on one by one.

use earlybird_persistence::{CommittedRow, PEOPLE, PerformanceId, Sequence};
use earlybird_proto::names;
use earlybird_proto::v1::Change;

use super::change::{ChangePlace, read_entry, write_change, write_person_change};
use super::{ChangeFilter, Changes, ChangesError};

/// Entries that are read at a time.
const PAGE_ENTRIES: usize = 200;

pub(crate) struct ChangePage {
    /// Each with its place, in their order.
    pub changes: Vec<(ChangePlace, Change)>,
    /// Where the next page begins; none if all were looked at.
    pub next: Option<ChangePlace>,
}

impl Changes {
    /// The change at a place, if there is one.
    ///
    /// # Errors
    /// The store does not answer, or the journal is damaged.
    pub async fn read_change(
        &self,
        performance: &PerformanceId,
        place: ChangePlace,
    ) -> Result<Option<Change>, ChangesError> {
        match self.read_page(performance, place, place, &ChangeFilter::default()).await {
            Err(ChangesError::Lost) => Ok(None),
            page => Ok(page?.changes.pop().map(|(_, change)| change)),
        }
    }

    /// Reads changes of a performance from one place up to another one, both included. Returns those of the types of `filter`.
    ///
    /// # Errors
    /// The store does not answer, or the journal is damaged, or does not have these places.
    pub(crate) async fn read_page(
        &self,
        performance: &PerformanceId,
        first: ChangePlace,
        last: ChangePlace,
        filter: &ChangeFilter,
    ) -> Result<ChangePage, ChangesError> {
        let _permit = self.catching_up.acquire().await;
        let mut page = self.read_journal_page(performance, first, last).await?;
        page.changes.retain(|(_, change)| filter.wants_type(change.r#type()));
        self.add_order_fields(page.changes.iter_mut().map(|(_, change)| change).collect()).await?;
        Ok(page)
    }

    async fn read_journal_page(
        &self,
        performance: &PerformanceId,
        first: ChangePlace,
        last: ChangePlace,
    ) -> Result<ChangePage, ChangesError> {
        if performance.as_str() == PEOPLE {
            // Each has one part, so behind that comes the next number.
            let after = Sequence((first.0 + u64::from(first.1.min(1))).saturating_sub(1));
            let rows = self.store.past_rows((performance, after), u64::MAX).await?;
            return Ok(read_people(&rows, last));
        }
        let after = Sequence(first.0.saturating_sub(1));
        let wanted =
            usize::try_from(last.0.saturating_sub(after.0)).unwrap_or(usize::MAX).clamp(1, PAGE_ENTRIES);
        let records = self.store.journal(performance, after, wanted).await?;
        let name = names::of_performance(performance);
        let (mut changes, mut number) = (Vec::new(), first.0);
        for record in records.iter().take(PAGE_ENTRIES) {
            if record.sequence.0 != number {
                break;
            }
            let entry = read_entry(performance, record).map_err(ChangesError::Damaged)?;
            for (part, event) in (0..).zip(&entry.events) {
                let place = (number, part);
                if (first..=last).contains(&place)
                    && let Some(change) = write_change(&name, &entry, part, event)
                {
                    changes.push((place, change));
                }
            }
            number += 1;
            if number > last.0 {
                return Ok(ChangePage { changes, next: None });
            }
        }
        // The journal ends before what was asked for.
        if number == first.0 {
            return Err(ChangesError::Lost);
        }
        Ok(ChangePage { changes, next: Some((number, 0)) })
    }
}

/// The changes of members and coupons up to a place. They have gaps: a number is lost with the transaction that was given it.
fn read_people(rows: &[CommittedRow], last: ChangePlace) -> ChangePage {
    let write = |row: &CommittedRow| {
        let number = row.place.first;
        Some(((number.0, 0), write_person_change(number, row.person.as_ref()?)?))
    };
    let changes = rows.iter().take_while(|row| row.place.first.0 <= last.0).filter_map(write).collect();
    let end = rows.last().map(|row| row.place.first.0).filter(|end| *end < last.0);
    ChangePage { changes, next: end.map(|end| (end + 1, 0)) }
}
