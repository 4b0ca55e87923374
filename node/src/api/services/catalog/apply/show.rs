//! The show of a request. The request's dates join those that it has.

use std::collections::BTreeSet;
use std::sync::Arc;

use earlybird_persistence::ShowId;
use earlybird_proto::masked::split_path;
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;
use prost_types::FieldMask;

use super::super::CatalogService;
use super::super::shows::{DATES_MAX, FIELDS, check_show_fields};
use super::final_dates::FinalDate;
use super::merge::{Merger, Versions, read_mask};
use super::plan::{Plan, RequestPlace, pick};
use super::request::find_id;
use super::stored_dates::StoredDates;
use super::writer::{Writer, list_pending, read_versions};
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;
use crate::api::wire::violations::Violations;

const DATES: &str = "dates";

/// A show whose dates have only their names, sorted. None if there is none, or the name is not valid.
pub(super) async fn read_show(catalog: &CatalogService, name: &str) -> Result<Option<v1::Show>, Problem> {
    let Ok(id) = names::show("name", name) else { return Ok(None) };
    match catalog.read_show(&id.into()).await {
        Err(problem) if problem.reason == Reason::ShowNotFound => Ok(None),
        found => found.map(|show| Some(with_dates(&show, list_dates(&show)))),
    }
}

pub(super) fn list_dates(show: &v1::Show) -> BTreeSet<&str> {
    show.dates.iter().map(|date| date.performance.as_str()).collect()
}

fn with_dates<'n>(show: &v1::Show, names: impl IntoIterator<Item = &'n str>) -> v1::Show {
    let sorted: BTreeSet<&str> = names.into_iter().collect();
    let date = |name: &str| v1::ShowDate { performance: name.to_owned(), ..Default::default() };
    v1::Show { dates: sorted.into_iter().map(date).collect(), ..show.clone() }
}

/// Refuses the name of a deleted show, and a poster that was not uploaded.
pub(super) async fn check_references(
    catalog: &CatalogService,
    plan: &mut Plan,
    (after, is_new): (&v1::Show, bool),
    validate_only: bool,
) -> Result<(), Problem> {
    let mut wrong = Violations::default();
    if let Ok(id) = names::show("name", &after.name)
        && is_new
        && catalog.node.store.is_show_id_taken(&id.into()).await?
    {
        wrong.add("name", "belongs to a deleted show; give this show another id");
    }
    if !validate_only {
        catalog.check_picture("poster", &after.poster, &mut wrong).await?;
    }
    plan.take_violations(&place_show(after), wrong);
    Ok(())
}

fn place_show(show: &v1::Show) -> RequestPlace {
    RequestPlace { origin: "show".to_owned(), name: show.name.clone() }
}

/// Returns the show as it will be.
pub(super) fn plan_show(
    plan: &mut Plan,
    merger: &Merger,
    (stated, present): (&v1::StatedShow, Option<&v1::Show>),
    (dates, stored): (&[FinalDate], &StoredDates),
) -> v1::Show {
    let wanted = stated.show.clone().unwrap_or_default();
    let place = place_show(&wanted);
    plan.take_checked(&place, names::show("name", &wanted.name));
    let paths = read_mask(plan, &place, (&wanted, stated.stated.as_ref()), &FIELDS, &["name", "etag"]);
    let own: BTreeSet<&str> = dates.iter().map(|date| date.place.name.as_str()).collect();
    for (index, date) in wanted.dates.iter().enumerate().take(DATES_MAX) {
        if !own.contains(date.performance.as_str()) && stored.find(&date.performance).is_none() {
            plan.refuse(
                &place,
                &format!("dates[{index}].performance"),
                format!("there is no {}", date.performance),
            );
        }
    }
    let blank = v1::Show { name: wanted.name.clone(), ..Default::default() };
    let change = |paths: &[String]| {
        let mut show = present.unwrap_or(&blank).clone();
        show.copy_fields(&wanted, paths);
        with_dates(&show, &list_dates(&show) | &own)
    };
    let file = change(&paths);
    plan.check_etag(&place, &wanted.etag, &file.etag);
    let after = if let Some(present) = present {
        let untouched = if present.etag == "1" { &paths[..] } else { &[] };
        let compared = [present, &file].map(|show| pick(show, &FIELDS.map(str::to_owned)));
        let versions = Versions { present: &compared[0], file: &compared[1], stated: &paths, untouched };
        let mut written = merger.merge(plan, &place, &versions);
        let after = change(&written);
        written.retain(|path| split_path(path).0 != DATES);
        written.push(DATES.to_owned());
        if let Some(step) = plan.add_update(&place, present.clone(), after.clone(), &written) {
            let copies: BTreeSet<&str> =
                dates.iter().filter(|date| date.is_copy).map(|date| &*date.place.name).collect();
            step.adds_copies = (&list_dates(&after) - &list_dates(present)).is_subset(&copies);
        }
        after
    } else {
        merger.remember_new(plan, &place, &pick(&file, &FIELDS.map(str::to_owned)), &paths);
        plan.add_creation(&place, file.clone());
        file
    };
    let mut wrong = Violations::default();
    check_show_fields(&after, &mut wrong);
    if after.dates.len() > DATES_MAX {
        wrong.add(DATES, format!("would be {}; a show has at most {DATES_MAX} dates", after.dates.len()));
    }
    plan.take_violations(&place, wrong);
    after
}

/// Dates that another caller has added or removed meanwhile stay so.
pub(super) async fn write_show(
    writer: &Writer<'_>,
    change: &v1::PlannedChange,
    adds_copies: bool,
) -> Result<(), Problem> {
    let catalog = CatalogService::new(Arc::clone(&writer.api.node));
    let (before, after) = read_versions::<v1::Show>(change)?;
    let Some(before) = before else {
        let show_id = ShowId::from(names::show("name", &change.name)?).to_string();
        let mut request =
            v1::CreateShowRequest { show_id, show: Some(after.clone()), request_id: String::new() };
        request.request_id = writer.name_request(&request).to_string();
        return catalog.create_show(&writer.caller, request).await.map(drop);
    };
    let present = read_show(&catalog, &change.name).await?;
    let present = present.ok_or_else(|| Problem::new(Reason::ShowNotFound, "the show was deleted"))?;
    let texts: Vec<String> = change.fields.iter().filter(|field| *field != DATES).cloned().collect();
    let mut paths = list_pending(&present, (before, after), &texts)?;
    let [now, before, planned] = [&present, before, after].map(list_dates);
    let dates = &(&now - &(&before - &planned)) | &(&planned - &before);
    paths.extend((dates != now).then(|| DATES.to_owned()));
    if paths.is_empty() {
        return Ok(());
    }
    let mut request = v1::UpdateShowRequest {
        show: Some(v1::Show { etag: present.etag.clone(), ..with_dates(after, dates) }),
        update_mask: Some(FieldMask { paths }),
        request_id: String::new(),
    };
    request.request_id = writer.name_request(&request).to_string();
    // The copy of an organiser's date joins no campaign of the house.
    let organiser = organiser_of(find_id(&change.name)).map(str::to_owned);
    let copier = adds_copies.then(|| Caller::with_organiser("", [Role::Admin], organiser));
    catalog.change_show(request, copier.as_ref()).await.map(drop)
}
