//! Creates, changes and deletes shows, each once for a `request_id`.

use std::collections::{HashMap, HashSet};

use earlybird_core::catalog::{CategorySeats, ListedSale, ShowDate, ShowSpec};
use earlybird_engine::{Allotment, Millis, Sequence, Settings};
use earlybird_persistence::{ChangeRequest, PerformanceId, ShowChange, ShowId, VenueId};
use earlybird_proto::v1;
use url::Url;

use super::{CatalogService, see_show, show_not_found, wire_show};
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::changes::{self, ChangeMethod};
use crate::api::wire::time::parse_span;
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

const DATES_MAX: usize = 1_000;
const POSTER_URL_CHARS_MAX: usize = 1_000;
const DESCRIPTION_CHARS_MAX: usize = 5_000;
const AGE_MAX: u32 = 99;
const RUNNING_TIME_MIN: Millis = Millis(60_000);
const RUNNING_TIME_MAX: Millis = Millis(24 * 3_600_000);

/// What the mask of an update may name.
const FIELDS: [&str; 10] = [
    "title",
    "artist",
    "genre",
    "poster_url",
    "running_time",
    "age_min",
    "organiser",
    "dates",
    "description",
    "poster",
];

/// How often a change without an `etag` begins anew because somebody else was faster.
const TRIES_MAX: usize = 10;

impl CatalogService {
    pub(in crate::api::services) async fn create_show(
        &self,
        caller: &Caller,
        mut request: v1::CreateShowRequest,
    ) -> Result<v1::Show, Problem> {
        let v1::CreateShowRequest { show_id, show, .. } = &request;
        see_show(caller, show_id, show.as_ref())?;
        let wanted = request.show.get_or_insert_default();
        // Fields that the server sets are ignored, so they must not change the fingerprint.
        (wanted.name, wanted.etag) = (String::new(), String::new());
        drop_server_fields(wanted);
        let now = self.node.clock.now();
        let change = changes::read_request(ChangeMethod::CreateShow, &request.request_id, &request, now)?;
        names::chosen_id("show_id", &request.show_id)?;
        let id = ShowId::from(request.show_id);
        if changes::is_repeated(&*self.node.store, &change).await? {
            return changes::answer_once(&*self.node.store, &change, self.read_show(&id)).await;
        }
        let spec = self.check_show(&request.show.unwrap_or_default(), &[]).await?;
        if self.write_show(&id, change, None, Some(&spec)).await? {
            return changes::answer_once(&*self.node.store, &change, self.read_show(&id)).await;
        }
        let message = format!("there is a show named shows/{id} already, or there was one");
        Err(Problem::new(Reason::ShowExists, message))
    }

    pub(in crate::api::services::catalog) async fn change_show(
        &self,
        mut request: v1::UpdateShowRequest,
    ) -> Result<v1::Show, Problem> {
        drop_server_fields(request.show.get_or_insert_default());
        let now = self.node.clock.now();
        let change = changes::read_request(ChangeMethod::UpdateShow, &request.request_id, &request, now)?;
        let fields = validate::update_mask(request.update_mask, &FIELDS)?;
        let wanted = request.show.unwrap_or_default();
        let id = ShowId::from(names::show("show.name", &wanted.name)?);
        if changes::is_repeated(&*self.node.store, &change).await? {
            return changes::answer_once(&*self.node.store, &change, self.read_show(&id)).await;
        }
        for _ in 0..TRIES_MAX {
            // 1. Make the new show from the present one.
            let present = self.node.shows.find_show(&id).await?;
            let present = present.ok_or_else(|| show_not_found(&id))?;
            let mut changed = wire_show(&present);
            changed.copy_fields(&wanted, &fields);
            let spec = self.check_show(&changed, &present.spec.dates).await?;
            // 2. Write it, unless somebody else was faster.
            let follows = revision_of(&wanted.etag, present.revision);
            if self.write_show(&id, change, Some(follows), Some(&spec)).await? {
                return changes::answer_once(&*self.node.store, &change, self.read_show(&id)).await;
            }
            if !wanted.etag.is_empty() {
                break;
            }
        }
        Err(etag_mismatch())
    }

    /// Checks a show as its creation or update does, without changing anything.
    pub(super) async fn dry_run_show(
        &self,
        id: &ShowId,
        request: v1::ValidateShowRequest,
    ) -> Result<(), Problem> {
        let mut wanted = request.show.unwrap_or_default();
        // Too many dates are refused before any date is looked up.
        if wanted.dates.len() <= DATES_MAX {
            let planned: HashSet<&String> = request.planned_performances.iter().collect();
            wanted.dates.retain(|date| !planned.contains(&date.performance));
        }
        if !request.is_new {
            let present = self.node.shows.find_show(id).await?;
            let present = present.ok_or_else(|| show_not_found(id))?;
            return self.check_show(&wanted, &present.spec.dates).await.map(drop);
        }
        self.check_show(&wanted, &[]).await?;
        if self.node.store.is_show_id_taken(id).await? {
            let message = format!("there is a show named shows/{id} already, or there was one");
            return Err(Problem::new(Reason::ShowExists, message));
        }
        Ok(())
    }

    pub(in crate::api::services) async fn delete_show(
        &self,
        caller: &Caller,
        request: v1::DeleteShowRequest,
    ) -> Result<v1::DeleteShowResponse, Problem> {
        see_show(caller, names::show("name", &request.name)?, None)?;
        let now = self.node.clock.now();
        let change = changes::read_request(ChangeMethod::DeleteShow, &request.request_id, &request, now)?;
        let id = ShowId::from(names::show("name", &request.name)?);
        for _ in 0..TRIES_MAX {
            let present = self.node.store.show(&id).await?;
            // Who repeats the request finds no show, and gets the same answer all the same.
            let follows = revision_of(&request.etag, present.as_ref().map_or(0, |row| row.revision));
            if self.write_show(&id, change, Some(follows), None).await? {
                return Ok(v1::DeleteShowResponse {});
            }
            if present.is_none() {
                return Err(show_not_found(&id));
            }
            if !request.etag.is_empty() {
                break;
            }
        }
        Err(etag_mismatch())
    }

    /// Writes a show, or deletes it if there is no `spec`, once for the request. Returns whether that was done, now or before: not if there is
    /// a show of that name already, or none at that revision.
    async fn write_show(
        &self,
        id: &ShowId,
        request: ChangeRequest,
        follows: Option<u64>,
        spec: Option<&ShowSpec>,
    ) -> Result<bool, Problem> {
        let body = spec.map_or_else(|| Ok(Vec::new()), ShowSpec::encode);
        let body = body.map_err(|error| Problem::new(Reason::Internal, error.to_string()))?.into();
        let change = ShowChange { id: id.clone(), request, follows, body };
        let is_made = changes::is_made(self.node.store.change_show(&change).await?)?;
        // Searches of this node find it at once, those of others within a second. If this fails, so do these.
        drop(self.node.shows.read_changes().await);
        Ok(is_made)
    }

    /// Checks every field of a show. Dates that it had before stay as they are, but for the names of their venues.
    async fn check_show(&self, wire: &v1::Show, before: &[ShowDate]) -> Result<ShowSpec, Problem> {
        let mut wrong = Violations::default();
        wrong.check_field(validate::display_name("show.title", &wire.title));
        for (field, text) in
            [("show.artist", &wire.artist), ("show.genre", &wire.genre), ("show.organiser", &wire.organiser)]
        {
            wrong.check_field(validate::optional_text(field, text));
        }
        if !wire.poster_url.is_empty() && !is_web_address(&wire.poster_url) {
            let accepted = format!(
                "must be an https:// or http:// address of at most {POSTER_URL_CHARS_MAX} characters"
            );
            wrong.add("show.poster_url", accepted);
        }
        let running_time = wire.running_time.as_ref().and_then(|time| {
            let span = parse_span(time, RUNNING_TIME_MIN, RUNNING_TIME_MAX, "1 minute to 24 hours");
            wrong.check_value("show.running_time", span)
        });
        if wire.age_min > AGE_MAX {
            wrong.add("show.age_min", format!("must be at most {AGE_MAX}"));
        }
        wrong.check_field(validate::lines("show.description", &wire.description, DESCRIPTION_CHARS_MAX));
        self.check_picture("show.poster", &wire.poster, &mut wrong).await?;
        let dates = self.check_dates(&wire.dates, before, &mut wrong).await?;
        wrong.into_result(Reason::InvalidField)?;
        Ok(ShowSpec {
            title: wire.title.as_str().into(),
            artist: wire.artist.as_str().into(),
            genre: wire.genre.as_str().into(),
            poster_url: wire.poster_url.as_str().into(),
            organiser: wire.organiser.as_str().into(),
            running_time,
            age_min: wire.age_min,
            description: wire.description.clone(),
            poster: wire.poster.clone(),
            dates,
        })
    }

    async fn check_dates(
        &self,
        wire: &[v1::ShowDate],
        before: &[ShowDate],
        wrong: &mut Violations,
    ) -> Result<Vec<ShowDate>, Problem> {
        if wire.len() > DATES_MAX {
            wrong.add("show.dates", format!("has {} entries; at most {DATES_MAX} are accepted", wire.len()));
            return Ok(Vec::new());
        }
        let before: HashMap<&str, &ShowDate> = before.iter().map(|date| (&*date.performance, date)).collect();
        let (mut dates, mut named) = (Vec::with_capacity(wire.len()), HashSet::new());
        for (index, date) in wire.iter().enumerate() {
            let path = format!("show.dates[{index}]");
            let id = names::performance("performance", &date.performance);
            let id = id.map_err(|problem| problem.inside_message(&path));
            let Some(id) = wrong.check_field(id) else { continue };
            if !named.insert(id) {
                wrong.add(format!("{path}.performance"), format!("performances/{id} is named twice"));
                continue;
            }
            let found = match before.get(id).copied() {
                Some(known) => {
                    let venue_name = self.name_of_venue(&VenueId::from(&*known.venue)).await?;
                    Some(ShowDate { venue_name, ..known.clone() })
                }
                None => self.read_date(&PerformanceId::from(id)).await?,
            };
            match found {
                Some(date) => dates.push(date),
                None => wrong.add(format!("{path}.performance"), format!("there is no performances/{id}")),
            }
        }
        Ok(dates)
    }

    /// A performance as lists show it, from the store; none if there is none, or it was deleted. Its owner tells of it as soon as it is sold.
    async fn read_date(&self, id: &PerformanceId) -> Result<Option<ShowDate>, Problem> {
        let (catalog, store) = (&self.node.catalog, &self.node.store);
        let Some(info) = catalog.performance(id).await? else { return Ok(None) };
        // The journal is looked at first: what is found behind its end is told again.
        let heads = store.heads(std::slice::from_ref(id)).await?;
        let sequence = Sequence(heads.first().map_or(0, |(_, last)| last.0));
        let changes = catalog.changes(id, id).await?.pop().map(|(_, changes)| changes).unwrap_or_default();
        if changes.is_deleted {
            return Ok(None);
        }
        let (settings, start_time) = match &changes.terms {
            Some(terms) => (terms.settings.clone(), terms.start_time),
            None => (info.spec.settings.clone(), info.spec.start_time),
        };
        let (capacity, seats) = (info.spec.capacity, CategorySeats::count(&info.layout));
        let taken = u32::try_from(store.count_seats_of_orders(id).await?).unwrap_or(capacity);
        let free_seats = self.count_public_seats(id, &settings, capacity, taken).await;
        let is_cancelled = !store.cancellations(id, id).await?.is_empty();
        Ok(Some(ShowDate {
            performance: id.as_str().into(),
            venue: info.venue.as_str().into(),
            venue_name: self.name_of_venue(&info.venue).await?,
            currency: settings.currency.clone(),
            capacity,
            sale: ListedSale {
                is_cancelled,
                ..ListedSale::new(sequence, &seats, &settings, start_time, free_seats, self.node.clock.now())
            },
        }))
    }

    /// The free seats of the public sale. Orders do not tell how many allotted seats are free, so only the owner node counts them exactly.
    /// Another node estimates, until the owner reports the next change.
    async fn count_public_seats(
        &self,
        id: &PerformanceId,
        settings: &Settings,
        capacity: u32,
        sold: u32,
    ) -> u32 {
        if !settings.allotments().is_empty()
            && let Ok(shard) = self.node.directory.get_shard(id).await
        {
            return shard.read_state(|state| state.public_counts().free);
        }
        let now = self.node.clock.now();
        let unreleased =
            settings.allotments().iter().filter(|one| one.release_at().is_none_or(|due| now < due));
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

/// Of each date only the performance is read.
fn drop_server_fields(show: &mut v1::Show) {
    show.create_time = None;
    for date in &mut show.dates {
        let performance = std::mem::take(&mut date.performance);
        *date = v1::ShowDate { performance, ..Default::default() };
    }
}

fn etag_mismatch() -> Problem {
    Problem::new(Reason::EtagMismatch, "the show was changed since its etag was read")
}

/// The revision that a change follows on: that of the `etag`, or the present one without it.
fn revision_of(etag: &str, present: u64) -> u64 {
    // No show has the revision 0.
    if etag.is_empty() { present } else { etag.parse().unwrap_or(0) }
}

fn is_web_address(text: &str) -> bool {
    text.chars().count() <= POSTER_URL_CHARS_MAX
        && Url::parse(text).is_ok_and(|address| ["https", "http"].contains(&address.scheme()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn show(title: &str, age_min: u32) -> v1::Show {
        v1::Show { title: title.into(), age_min, ..Default::default() }
    }

    #[test]
    fn an_update_changes_what_its_mask_names() {
        let (present, wanted) = (show("Carmen", 8), show("Aida", 12));
        let named = |paths: &[&str]| {
            let paths = paths.iter().map(|path| (*path).to_owned()).collect();
            validate::update_mask(Some(prost_types::FieldMask { paths }), &FIELDS)
        };
        for (paths, expected) in [
            (&["title"][..], show("Aida", 8)),
            (&["age_min"][..], show("Carmen", 12)),
            (&FIELDS[..], show("Aida", 12)),
        ] {
            let fields = named(paths).expect("there are such fields");
            let mut changed = present.clone();
            changed.copy_fields(&wanted, &fields);
            assert_eq!(changed, expected, "{paths:?}");
        }
        for paths in [&["name"][..], &["title", "etag"], &[]] {
            assert!(named(paths).is_err(), "{paths:?}");
        }
    }

    #[test]
    fn a_poster_is_an_address_of_the_web() {
        for good in ["https://posters.example/carmen.jpg", "http://localhost:8080/포스터?a=b"] {
            assert!(is_web_address(good), "{good}");
        }
        let long = format!("https://posters.example/{}", "x".repeat(POSTER_URL_CHARS_MAX));
        for bad in ["carmen.jpg", "javascript:alert(1)", "data:image/png;base64,AA", "https://", &long] {
            assert!(!is_web_address(bad), "{bad}");
        }
    }
}
