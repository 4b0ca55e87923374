//! The waiting rooms that a request states, and those that the phases of its dates name.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use earlybird_core::waiting_rooms::{WaitingRoomError, check_room};
use earlybird_engine::Timestamp;
use earlybird_proto::Masked as _;
use earlybird_proto::names::organiser_of;
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{self, finding::Kind};

use super::final_dates::{FinalDate, FinalState};
use super::merge::{Versions, keep_same_names, read_mask};
use super::other_dates::{OtherDates, read_other_dates};
use super::plan::{Plan, RequestPlace, pick};
use super::request::find_id;
use super::room_dates::{RoomDates, needs_room};
use super::writer::{Writer, list_pending, read_versions};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;

const DRAW_TIME: &str = "draw_time";
const FIELDS: [&str; 8] = [
    "display_name",
    "grades",
    "open_time",
    DRAW_TIME,
    "admissions_per_minute_max",
    "paused",
    "admission_ttl",
    "tick",
];

struct StoredRoom {
    shown: v1::WaitingRoom,
    /// Whether buyers have got numbers in the order of their arrival. Known only for a stated room.
    has_numbers_without_draw: bool,
}

pub(super) struct StoredRooms {
    /// By name.
    rooms: HashMap<String, StoredRoom>,
    other_dates: OtherDates,
    /// Why the node could never decide a new draw.
    relay_fault: Option<Problem>,
}

/// The dates that need each room, by its name. The check of a date refuses a malformed name, or another organiser's.
fn group_by_room(dates: &[FinalDate], now: Timestamp) -> BTreeMap<&str, Vec<&FinalDate>> {
    let mut rooms: BTreeMap<&str, Vec<&FinalDate>> = BTreeMap::new();
    for date in dates.iter().filter(|date| date.after.cancellation.is_none()) {
        let is_own = |id| organiser_of(id) == organiser_of(find_id(&date.place.name));
        for room in BTreeSet::from_iter(date.after.phases.iter().map(|phase| phase.waiting_room.as_str())) {
            if names::waiting_room_in(room).is_some_and(is_own) && needs_room(date, room, now) {
                rooms.entry(room).or_default().push(date);
            }
        }
    }
    rooms
}

pub(super) async fn read_rooms(
    api: &Api,
    caller: &Caller,
    request: &v1::ApplyShowRequest,
    dates: &[FinalDate],
) -> Result<StoredRooms, Problem> {
    let (waiting_rooms, mut rooms) = (&api.node.waiting_rooms, HashMap::new());
    let stated = request.rooms.iter().filter_map(|stated| stated.waiting_room.as_ref());
    let stated: BTreeSet<&str> = stated.map(|room| room.name.as_str()).collect();
    let mut without_draw = None;
    for name in &stated | &group_by_room(dates, api.node.clock.now()).into_keys().collect() {
        let Some(id) = names::waiting_room_in(name) else { continue };
        let shown = match waiting_rooms.get_room(id).await {
            Err(WaitingRoomError::NotFound) => None,
            found => Some(found?),
        };
        let may_gain_draw =
            stated.contains(name) && shown.as_ref().is_none_or(|room| room.draw_time.is_none());
        without_draw = without_draw.or(may_gain_draw.then_some(id));
        if let Some(shown) = shown {
            let has_numbers_without_draw = may_gain_draw && waiting_rooms.has_entrants(id).await?;
            rooms.insert(name.to_owned(), StoredRoom { shown, has_numbers_without_draw });
        }
    }
    let relay_fault = match without_draw {
        Some(id) => waiting_rooms.check_relay(id).await.err().map(Problem::from),
        None => None,
    };
    let joined = rooms.values().flat_map(|room: &StoredRoom| &room.shown.performances).collect();
    let other_dates = read_other_dates(api, caller, joined, dates).await?;
    Ok(StoredRooms { rooms, other_dates, relay_fault })
}

pub(super) fn plan_rooms(plan: &mut Plan, state: &FinalState<'_>, stored: &StoredRooms) {
    let mut needed = group_by_room(state.dates, state.now);
    let present_dates: HashMap<&String, &v1::Performance> =
        state.dates.iter().filter_map(|date| Some((&date.place.name, date.before.as_ref()?))).collect();
    let list_dates = |room, own| {
        let joined = stored.rooms.get(room).map_or(&[][..], |stored| &stored.shown.performances);
        let former = joined.iter().filter_map(|name| present_dates.get(name).copied()).collect();
        let others = joined.iter().filter_map(|name| stored.other_dates.get(name)).collect();
        RoomDates { room, now: state.now, own, former, others }
    };
    for (index, stated) in state.request.rooms.iter().enumerate() {
        let name = stated.waiting_room.as_ref().map_or("", |room| &room.name);
        let place = RequestPlace { origin: format!("rooms[{index}]"), name: name.to_owned() };
        if plan.take_checked(&place, names::waiting_room("name", name)).is_some() {
            let dates = list_dates(name, needed.remove(name).unwrap_or_default());
            let after = RoomPlanner { place: &place, state, stored, dates: &dates }.plan_room(plan, stated);
            dates.check_dates(plan, Some(&after));
        }
    }
    for (name, own) in needed {
        let (dates, room) = (list_dates(name, own), stored.rooms.get(name).map(|room| &room.shown));
        dates.check_dates(plan, room);
        room.into_iter().for_each(|room| review_kept_draw(plan, room, &dates));
    }
}

/// Warns if the request changes the dates of a room that it does not state, and the room's draw does not fit them.
fn review_kept_draw(plan: &mut Plan, room: &v1::WaitingRoom, dates: &RoomDates<'_>) {
    let [former_opening, opening] = dates.find_openings();
    let is_coming = opening.is_some_and(|time| dates.now.0 < unix_ms(&time));
    let (date, cause) = match (room.draw_time, dates.find_joining_date(), dates.own.first()) {
        (None, Some(date), _) if is_coming => (date, "has no draw, so the fastest client is first"),
        (Some(draw), _, Some(&date))
            if dates.now.0 < unix_ms(&draw)
                && room.draw_time == former_opening
                && opening != former_opening =>
        {
            (date, "keeps its draw at the former opening of the sale")
        }
        _ => return,
    };
    let finding = (&*dates.find_field(date), format!("{} {cause}", room.name));
    plan.warn_as(Kind::UnsafeTerms, &date.place, finding, [room.name.clone()]);
}

/// The time of the draw if the request states none. It follows the opening of the sale until it takes place.
fn choose_draw_time(
    present: Option<prost_types::Timestamp>,
    [former_opening, opening]: [Option<prost_types::Timestamp>; 2],
    now: Timestamp,
) -> Option<prost_types::Timestamp> {
    let is_coming = |time: &prost_types::Timestamp| now.0 < unix_ms(time);
    match present {
        None if former_opening.is_none() => opening.filter(is_coming),
        Some(draw) if is_coming(&draw) && present == former_opening => opening.or(present),
        chosen => chosen,
    }
}

struct RoomPlanner<'p> {
    place: &'p RequestPlace,
    state: &'p FinalState<'p>,
    stored: &'p StoredRooms,
    dates: &'p RoomDates<'p>,
}

impl RoomPlanner<'_> {
    /// Returns the room as it will be.
    fn plan_room(&self, plan: &mut Plan, stated: &v1::StatedRoom) -> v1::WaitingRoom {
        let Self { place, state, stored, dates } = *self;
        let wanted = stated.waiting_room.clone().unwrap_or_default();
        let ignored = ["name", "performances", "etag"];
        let mut paths = read_mask(plan, place, (&wanted, stated.stated.as_ref()), &FIELDS, &ignored);
        let states_draw = paths.iter().any(|path| path == DRAW_TIME);
        let known = stored.rooms.get(&place.name);
        plan.check_etag(place, &wanted.etag, known.map_or("", |known| &known.shown.etag));

        // Each value is checked alone, so that all violations are listed.
        let mut file = known.map_or_else(|| self.describe_defaults(), |known| known.shown.clone());
        paths.retain(|path| {
            let checked = check_room(pick(&wanted, std::slice::from_ref(path))).map_err(Problem::from);
            plan.take_checked(place, checked).map(|value| file.copy_field(&value, path)).is_some()
        });
        // The file's version becomes the base, so it must have the draw that follows its dates.
        let follows_dates = !states_draw && known.is_none_or(|known| !known.has_numbers_without_draw);
        if follows_dates {
            file.draw_time = choose_draw_time(file.draw_time, dates.find_openings(), state.now);
        }
        let mut after = file.clone();
        if let Some(known) = known {
            keep_same_names(&mut file.grades, &known.shown.grades);
            after = self.merge_fields(plan, &known.shown, (&file, &paths));
        }
        if follows_dates {
            after.draw_time = file.draw_time;
        }
        self.check_draw(plan, known, &after, states_draw);
        if dates.own.is_empty() && after.performances.is_empty() {
            plan.warn(place, "", "no phase names this room; set the waiting_room of its dates");
        }
        if let Some(known) = known {
            plan.add_update(place, known.shown.clone(), after.clone(), &FIELDS.map(str::to_owned));
        } else {
            state.merger.remember_new(plan, place, &pick(&after, &FIELDS.map(str::to_owned)), &paths);
            plan.add_creation(place, after.clone());
        }
        after
    }

    fn describe_defaults(&self) -> v1::WaitingRoom {
        let title =
            self.dates.own.first().map_or(find_id(&self.place.name), |first| &first.after.display_name);
        let defaults = check_room(v1::WaitingRoom::default()).unwrap_or_default();
        v1::WaitingRoom { name: self.place.name.clone(), display_name: title.to_owned(), ..defaults }
    }

    fn merge_fields(
        &self,
        plan: &mut Plan,
        present: &v1::WaitingRoom,
        (file, stated): (&v1::WaitingRoom, &[String]),
    ) -> v1::WaitingRoom {
        // An etag ends with the version of the settings.
        let untouched = if present.etag.ends_with("-1") { stated } else { &[] };
        let versions = Versions { present, file: &pick(file, &FIELDS.map(str::to_owned)), stated, untouched };
        let mut after = present.clone();
        after.copy_fields(file, &self.state.merger.merge(plan, self.place, &versions));
        after
    }

    fn check_draw(
        &self,
        plan: &mut Plan,
        known: Option<&StoredRoom>,
        after: &v1::WaitingRoom,
        states_draw: bool,
    ) {
        const REMEDY: &str = "for a new queue, give the room a new id";
        let (place, now) = (self.place, self.state.now);
        let (open_time, draw_time) =
            known.map_or((None, None), |known| (known.shown.open_time, known.shown.draw_time));
        if draw_time.is_some_and(|draw| unix_ms(&draw) <= now.0) {
            let changes =
                [("open_time", open_time != after.open_time), (DRAW_TIME, draw_time != after.draw_time)];
            for (field, _) in changes.into_iter().filter(|(_, is_changed)| *is_changed) {
                plan.refuse(place, field, format!("cannot change after the draw; {REMEDY}"));
            }
        } else if after
            .open_time
            .zip(after.draw_time)
            .is_some_and(|(open, draw)| unix_ms(&draw) < unix_ms(&open))
        {
            plan.refuse(
                place,
                "open_time",
                "is after the draw, which by default takes place when the sale opens",
            );
        }
        if draw_time.is_none() && after.draw_time.is_some() {
            if known.is_some_and(|known| known.has_numbers_without_draw) {
                plan.refuse(place, DRAW_TIME, format!("cannot be set once buyers have numbers; {REMEDY}"));
            }
            plan.take_checked(place, self.stored.relay_fault.clone().map_or(Ok(()), Err));
        }
        let [_, opening] = self.dates.find_openings();
        if !states_draw && after.draw_time.is_none() && opening.is_some_and(|time| now.0 < unix_ms(&time)) {
            let message = "is not set, so the fastest client is first".to_owned();
            plan.warn_as(Kind::UnsafeTerms, place, (DRAW_TIME, message), []);
        }
    }
}

pub(super) async fn write_room(writer: &Writer<'_>, change: &v1::PlannedChange) -> Result<(), Problem> {
    let (rooms, id) = (&writer.api.node.waiting_rooms, find_id(&change.name));
    let (before, after) = read_versions::<v1::WaitingRoom>(change)?;
    let Some(before) = before else { return Ok(rooms.create_room(id, after.clone()).await.map(drop)?) };
    let present = rooms.get_room(id).await?;
    let paths = list_pending(&present, (before, after), &change.fields)?;
    if !paths.is_empty() {
        rooms.update_room(id, v1::WaitingRoom { etag: present.etag, ..after.clone() }, paths).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use earlybird_proto::time::timestamp;

    use super::*;

    #[test]
    fn default_draw_follows_the_opening_until_it_takes_place() {
        for (present, openings, expected) in [
            (None, [None, Some(200)], Some(200)),
            (None, [None, Some(50)], None),
            (None, [Some(200), Some(300)], None),
            (Some(200), [Some(200), Some(300)], Some(300)),
            (Some(200), [Some(200), None], Some(200)),
            (Some(190), [Some(200), Some(300)], Some(190)),
            (Some(50), [Some(50), Some(300)], Some(50)),
        ] {
            let times = openings.map(|opening| opening.map(timestamp));
            let chosen = choose_draw_time(present.map(timestamp), times, Timestamp(100));
            assert_eq!(chosen, expected.map(timestamp), "{present:?} {openings:?}");
        }
    }
}
