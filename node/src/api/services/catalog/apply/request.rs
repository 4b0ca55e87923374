//! The checks of a request that need nothing stored: its size, and whose resources it names.

use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;
use prost::Message as _;

use super::plan::RequestPlace;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::violations::Violations;

const DATES_MAX: usize = 20_000;
/// For rooms, code sets, campaigns and ballots.
const LIST_MAX: usize = 1_000;
/// The terms of all dates together. The plan keeps several copies of each.
const TERMS_BYTES_MAX: usize = 32 << 20;

/// The id in a resource name such as `shows/carmen`.
pub(super) fn find_id(name: &str) -> &str {
    name.split_once('/').map_or("", |(_, id)| id)
}

/// Every resource of a request but its dates: the show first, and the hall last.
pub(super) fn list_named_resources(request: &v1::ApplyShowRequest) -> Vec<RequestPlace> {
    fn place(origin: String, name: Option<&String>) -> RequestPlace {
        RequestPlace { origin, name: name.cloned().unwrap_or_default() }
    }
    fn list<'r, T>(
        field: &'static str,
        items: &'r [T],
        name: fn(&T) -> Option<&String>,
    ) -> impl Iterator<Item = RequestPlace> + 'r {
        items.iter().enumerate().map(move |(index, item)| place(format!("{field}[{index}]"), name(item)))
    }
    let show =
        request.show.iter().map(|it| place("show".to_owned(), it.show.as_ref().map(|show| &show.name)));
    let hall =
        request.venue.iter().map(|it| place("venue".to_owned(), it.venue.as_ref().map(|hall| &hall.name)));
    show.chain(list("rooms", &request.rooms, |it| Some(&it.waiting_room.as_ref()?.name)))
        .chain(list("code_sets", &request.code_sets, |it| Some(&it.code_set.as_ref()?.parent)))
        .chain(list("campaigns", &request.campaigns, |it| Some(&it.campaign.as_ref()?.name)))
        .chain(list("ballots", &request.ballots, |it| Some(&it.ballot.as_ref()?.name)))
        .chain(hall)
        .collect()
}

/// Returns the organiser of the request, which is empty for the house.
pub(super) fn check_request(caller: &Caller, request: &v1::ApplyShowRequest) -> Result<String, Problem> {
    check_size(request)?;
    let resources = list_named_resources(request);
    let (show, others) = resources.split_at(usize::from(request.show.is_some()));
    let dates = request.groups.iter().flat_map(|group| &group.dates).map(|date| date.id.as_str());
    let ids = |places: &'_ [RequestPlace]| {
        Vec::from_iter(places.iter().map(|place| find_id(&place.name).to_owned()))
    };
    let (show, others) = (ids(show), ids(others));
    let mut own = show.iter().map(String::as_str).chain(dates).chain(others.iter().map(String::as_str));
    let show_dates =
        request.show.iter().filter_map(|stated| stated.show.as_ref()).flat_map(|show| &show.dates);
    let halls = request.groups.iter().filter_map(|group| group.terms.as_ref()).map(|terms| &terms.venue);
    let originals = request.groups.iter().map(|group| &group.original);
    let used =
        show_dates.map(|date| &date.performance).chain(halls).chain(originals).map(|name| find_id(name));
    for id in own.clone().chain(used).filter(|id| !id.is_empty()) {
        caller.may_see(id).map_err(|it| Problem { message: format!("{id}: {}", it.message).into(), ..it })?;
    }
    let organiser = caller.organiser().or_else(|| organiser_of(own.find(|id| !id.is_empty())?));
    Ok(organiser.unwrap_or_default().to_owned())
}

fn check_size(request: &v1::ApplyShowRequest) -> Result<(), Problem> {
    let mut wrong = Violations::default();
    let dates: usize = request.groups.iter().map(|group| group.dates.len().max(1)).sum();
    if dates > DATES_MAX {
        wrong.add("groups", format!("have {dates} dates; at most {DATES_MAX} are accepted"));
    }
    let terms_bytes = request.groups.iter().map(|group| {
        group.terms.as_ref().map_or(0, v1::Performance::encoded_len).saturating_mul(group.dates.len())
    });
    if terms_bytes.fold(0, usize::saturating_add) > TERMS_BYTES_MAX {
        let limit = TERMS_BYTES_MAX >> 20;
        wrong.add(
            "groups",
            format!("have more than {limit} MiB of terms, counted for each date; split the request"),
        );
    }
    for (field, count) in [
        ("rooms", request.rooms.len()),
        ("code_sets", request.code_sets.len()),
        ("campaigns", request.campaigns.len()),
        ("ballots", request.ballots.len()),
    ] {
        if count > LIST_MAX {
            wrong.add(field, format!("has {count} entries; at most {LIST_MAX} are accepted"));
        }
    }
    wrong.into_result(Reason::InvalidField)
}
