//! Reads the dates of a show as its row keeps them, in a number of store calls that hardly grows with the dates.

use std::collections::{HashMap, HashSet};

use earlybird_core::catalog::{
    CategorySeats, FoundPerformance, ListedSale, PerformanceInfo, ShowDate, find_performances,
};
use earlybird_engine::{Allotment, Sequence};
use earlybird_persistence::{NewPerformance, PerformanceId, VenueId};
use earlybird_proto::v1;

use super::CatalogService;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;
use crate::api::wire::violations::Violations;

pub(in crate::api::services::catalog) const DATES_MAX: usize = 1_000;

impl CatalogService {
    /// Dates that the show had `before` stay as they are, but for the names of their venues.
    pub(super) async fn check_dates(
        &self,
        wire: &[v1::ShowDate],
        before: &[ShowDate],
        wrong: &mut Violations,
    ) -> Result<Vec<ShowDate>, Problem> {
        if wire.len() > DATES_MAX {
            wrong.add("show.dates", format!("has {} entries; at most {DATES_MAX} are accepted", wire.len()));
            return Ok(Vec::new());
        }
        let mut known: HashMap<&str, &ShowDate> =
            before.iter().map(|date| (&*date.performance, date)).collect();
        let ids = wire.iter().filter_map(|date| names::performance_in(&date.performance));
        let new_ids: Vec<PerformanceId> = ids.filter(|id| !known.contains_key(id)).map(Into::into).collect();
        let new_dates = self.read_dates(&new_ids).await?;
        known.extend(new_dates.iter().map(|date| (&*date.performance, date)));

        let (mut dates, mut named) = (Vec::with_capacity(wire.len()), HashSet::new());
        let mut venue_names: HashMap<&str, Box<str>> = HashMap::new();
        for (index, date) in wire.iter().enumerate() {
            let path = format!("show.dates[{index}]");
            let id = names::performance("performance", &date.performance);
            let id = id.map_err(|problem| problem.inside_message(&path));
            let Some(id) = wrong.check_field(id) else { continue };
            if !named.insert(id) {
                wrong.add(format!("{path}.performance"), format!("performances/{id} is named twice"));
                continue;
            }
            let Some(&date) = known.get(id) else {
                wrong.add(format!("{path}.performance"), format!("there is no performances/{id}"));
                continue;
            };
            if !venue_names.contains_key(&*date.venue) {
                venue_names.insert(&date.venue, self.name_of_venue(&VenueId::from(&*date.venue)).await?);
            }
            dates.push(ShowDate { venue_name: venue_names[&*date.venue].clone(), ..date.clone() });
        }
        Ok(dates)
    }

    /// Those of these performances that exist, as lists show them, but without the names of their venues. The owner of
    /// each reports its later changes.
    async fn read_dates(&self, ids: &[PerformanceId]) -> Result<Vec<ShowDate>, Problem> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        // The journals are read first, because the owner reports again whatever follows their ends.
        let heads: HashMap<_, _> = self.node.store.heads(ids).await?.into_iter().collect();
        let found = find_performances(&*self.node.store, ids).await?;
        let mut waiting: Vec<&FoundPerformance> = found.values().collect();
        let mut dates = Vec::with_capacity(waiting.len());
        while let Some(&first) = waiting.first() {
            let has_same_layout = |other: &mut &FoundPerformance| {
                other.listed.venue == first.listed.venue && other.listed.spec.hints == first.listed.spec.hints
            };
            let group: Vec<&FoundPerformance> = waiting.extract_if(.., has_same_layout).collect();
            let Some(info) = self.node.catalog.performance(&first.listed.id).await? else { continue };
            let seats = CategorySeats::count(&info.layout);
            for date in group {
                let sequence = Sequence(heads.get(&date.listed.id).map_or(0, |last| last.0));
                dates.push(self.describe_date(date, sequence, &seats).await);
            }
        }
        Ok(dates)
    }

    /// A date that is about to be stored as `row`.
    pub(super) async fn describe_new_date(
        &self,
        row: &NewPerformance,
        date: &FoundPerformance,
    ) -> Result<ShowDate, Problem> {
        let info = PerformanceInfo::from_row(row, &self.find_venue(&row.venue).await?.venue);
        let info = info.map_err(|error| Problem::new(Reason::Internal, error.to_string()))?;
        let date = self.describe_date(date, Sequence(0), &CategorySeats::count(&info.layout)).await;
        Ok(ShowDate { venue_name: self.name_of_venue(&row.venue).await?, ..date })
    }

    async fn describe_date(
        &self,
        date: &FoundPerformance,
        sequence: Sequence,
        seats: &CategorySeats<'_>,
    ) -> ShowDate {
        let ((settings, start_time), now) = (date.read_terms(), self.node.clock.now());
        let free_seats = self.count_public_seats(date, sequence).await;
        ShowDate {
            performance: date.listed.id.as_str().into(),
            venue: date.listed.venue.as_str().into(),
            venue_name: Box::default(),
            currency: settings.currency.clone(),
            capacity: date.listed.spec.capacity,
            sale: ListedSale {
                is_cancelled: date.is_cancelled,
                ..ListedSale::new(sequence, seats, settings, start_time, free_seats, now)
            },
        }
    }

    /// The free seats of the public sale. Orders do not tell how many allotted seats are free, so only the owner node
    /// counts them exactly. Another node estimates, until the owner reports the next change.
    async fn count_public_seats(&self, date: &FoundPerformance, sequence: Sequence) -> u32 {
        let (allotments, capacity) = (date.read_terms().0.allotments(), date.listed.spec.capacity);
        if !allotments.is_empty()
            && sequence.0 > 0
            && let Ok(shard) = self.node.directory.get_shard(&date.listed.id).await
        {
            return shard.read_state(|state| state.public_counts().free);
        }
        let (now, sold) = (self.node.clock.now(), u32::try_from(date.ordered_seats).unwrap_or(capacity));
        let unreleased = allotments.iter().filter(|one| one.release_at().is_none_or(|due| now < due));
        capacity.saturating_sub(sold.max(unreleased.map(Allotment::capacity).sum()))
    }

    /// The name of a venue for people, as it is now.
    async fn name_of_venue(&self, id: &VenueId) -> Result<Box<str>, Problem> {
        if let Some(changes) = self.node.catalog.venue_changes(id).await? {
            return Ok(changes.display_name.clone());
        }
        let imported = self.node.catalog.summarize_venue(id).await?;
        Ok(imported.map(|venue| venue.display_name.clone()).unwrap_or_default())
    }
}
