//! Creates, changes and deletes shows, each once for a `request_id`.

use std::collections::HashSet;

use earlybird_core::catalog::{ShowDate, ShowSpec};
use earlybird_engine::Millis;
use earlybird_persistence::{ChangeRequest, PerformanceId, ScopeExtension, ShowChange, ShowId};
use earlybird_proto::v1;
use url::Url;

use super::stored_dates::DATES_MAX;
use super::{CatalogService, see_show, show_not_found, wire_show};
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::changes::{self, ChangeMethod};
use crate::api::services::show_scope::{describe_extension, extend_scopes};
use crate::api::wire::time::parse_span;
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

const POSTER_URL_CHARS_MAX: usize = 1_000;
const DESCRIPTION_CHARS_MAX: usize = 5_000;
const AGE_MAX: u32 = 99;
const RUNNING_TIME_MIN: Millis = Millis(60_000);
const RUNNING_TIME_MAX: Millis = Millis(24 * 3_600_000);

/// What the mask of an update may name.
pub(in crate::api::services::catalog) const FIELDS: [&str; 10] = [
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
pub(super) const TRIES_MAX: usize = 10;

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

    /// Every stored date joins a show through this function, which also gives the date to the show's codes. With a
    /// `copier`, the new dates are copies, and also join the codes that name every other date of the show.
    pub(in crate::api::services::catalog) async fn change_show(
        &self,
        mut request: v1::UpdateShowRequest,
        copier: Option<&Caller>,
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
            if revision_of(&wanted.etag, present.revision) != present.revision {
                break;
            }
            // 2. Write it, unless somebody else was faster. `show_scope.rs` says why the codes are extended twice.
            let extension = find_extension(&id, &present.spec.dates, &spec.dates, copier.is_some());
            if let Some(extension) = &extension {
                extend_scopes(&self.node, extension, copier).await?;
            }
            if self.write_show(&id, change, Some(present.revision), Some(&spec)).await? {
                if let Some(extension) = &extension {
                    extend_scopes(&self.node, extension, copier).await?;
                }
                return changes::answer_once(&*self.node.store, &change, self.read_show(&id)).await;
            }
        }
        // Another attempt of this request may have changed the etag.
        if changes::is_repeated(&*self.node.store, &change).await? {
            return changes::answer_once(&*self.node.store, &change, self.read_show(&id)).await;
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

    /// Checks every field of a show that had the dates `before`.
    async fn check_show(&self, wire: &v1::Show, before: &[ShowDate]) -> Result<ShowSpec, Problem> {
        let mut wrong = Violations::default();
        check_show_fields(wire, &mut wrong);
        self.check_picture("show.poster", &wire.poster, &mut wrong).await?;
        let dates = self.check_dates(&wire.dates, before, &mut wrong).await?;
        wrong.into_result(Reason::InvalidField)?;
        Ok(ShowSpec {
            title: wire.title.as_str().into(),
            artist: wire.artist.as_str().into(),
            genre: wire.genre.as_str().into(),
            poster_url: wire.poster_url.as_str().into(),
            organiser: wire.organiser.as_str().into(),
            running_time: parse_running_time(wire).unwrap_or_default(),
            age_min: wire.age_min,
            description: wire.description.clone(),
            poster: wire.poster.clone(),
            dates,
        })
    }
}

/// Checks the fields of a show that need nothing stored, which are all but `poster` and `dates`.
pub(in crate::api::services::catalog) fn check_show_fields(wire: &v1::Show, wrong: &mut Violations) {
    wrong.check_field(validate::display_name("show.title", &wire.title));
    for (field, text) in
        [("show.artist", &wire.artist), ("show.genre", &wire.genre), ("show.organiser", &wire.organiser)]
    {
        wrong.check_field(validate::optional_text(field, text));
    }
    if !wire.poster_url.is_empty() && !is_web_address(&wire.poster_url) {
        let accepted =
            format!("must be an https:// or http:// address of at most {POSTER_URL_CHARS_MAX} characters");
        wrong.add("show.poster_url", accepted);
    }
    wrong.check_value("show.running_time", parse_running_time(wire));
    if wire.age_min > AGE_MAX {
        wrong.add("show.age_min", format!("must be at most {AGE_MAX}"));
    }
    wrong.check_field(validate::lines("show.description", &wire.description, DESCRIPTION_CHARS_MAX));
}

fn parse_running_time(wire: &v1::Show) -> Result<Option<Millis>, String> {
    let parse = |time| parse_span(time, RUNNING_TIME_MIN, RUNNING_TIME_MAX, "1 minute to 24 hours");
    wire.running_time.as_ref().map(parse).transpose()
}

/// What the codes of a show gain by a change of its dates; none if it gains no date. For `are_copies`, see
/// [`CatalogService::change_show`].
pub(super) fn find_extension(
    id: &ShowId,
    before: &[ShowDate],
    after: &[ShowDate],
    are_copies: bool,
) -> Option<ScopeExtension> {
    let known: HashSet<&str> = before.iter().map(|date| &*date.performance).collect();
    let ids = || after.iter().map(|date| &*date.performance);
    let added: Vec<PerformanceId> = ids().filter(|id| !known.contains(id)).map(Into::into).collect();
    if added.is_empty() {
        return None;
    }
    let mut extension = describe_extension(id, ids());
    if are_copies {
        // A code need not name a cancelled date, unless the copy replaces the only ones.
        let shown = || before.iter().filter(|date| !date.sale.is_deleted);
        let is_called_off = shown().all(|date| date.sale.is_cancelled);
        let originals = shown().filter(|date| is_called_off || !date.sale.is_cancelled);
        (extension.originals, extension.copies) =
            (originals.map(|date| (&*date.performance).into()).collect(), added);
    }
    Some(extension)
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
