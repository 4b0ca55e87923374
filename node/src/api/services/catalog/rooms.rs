//! Adds a performance to the waiting rooms that its phases name.
//!
//! This comes before the terms are stored, so a room knows every performance that needs it. If storing them then fails, the room ignores
//! the performance.

use std::collections::BTreeSet;

use earlybird_core::node::Node;
use earlybird_engine::Settings;
use earlybird_persistence::{PerformanceId, ROOM_PERFORMANCES_MAX, RoomJoinOutcome};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;

use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

/// The ids of the rooms that the phases name.
pub(super) fn named_rooms(settings: &Settings) -> BTreeSet<&str> {
    settings.phases_with_rooms().filter_map(|(_, room)| room).collect()
}

/// Refuses a room of another organiser. The ids tell the organiser, so the answer does not reveal whether the room exists.
pub(super) fn check_organiser(performance: &PerformanceId, rooms: &BTreeSet<&str>) -> Result<(), Problem> {
    match rooms.iter().find(|room| organiser_of(room) != organiser_of(performance.as_str())) {
        Some(room) => Err(other_organiser(room)),
        None => Ok(()),
    }
}

/// Refuses a room whose other dates differ in `sign_in_required`, because a guest of one date gets a number in the queue of all. The rooms
/// of the `present` phases are not checked, so that their dates can change the term one after another.
pub(super) async fn require_same_sign_in(
    node: &Node,
    performance: &PerformanceId,
    settings: &Settings,
    present: &[v1::SalePhase],
) -> Result<(), Problem> {
    let mut rooms = named_rooms(settings);
    check_organiser(performance, &rooms)?;
    rooms
        .retain(|room| present.iter().all(|phase| names::waiting_room_in(&phase.waiting_room) != Some(room)));
    for room in rooms {
        let dates =
            node.store.waiting_room(&room.into()).await?.map(|row| row.performances).unwrap_or_default();
        for date in dates.iter().filter(|date| *date != performance) {
            let Some(info) = node.catalog.performance(date).await? else { continue };
            let changes = node.catalog.changes(date, date).await?.pop().map(|(_, changes)| changes);
            let terms = changes.as_ref().and_then(|changes| changes.terms.as_ref());
            let other = terms.map_or(&info.spec.settings, |terms| &terms.settings);
            if other.requires_sign_in() != settings.requires_sign_in()
                && other.phases_of_room(room).any(|phase| node.clock.now() < phase.closes_at)
                && !changes.as_ref().is_some_and(|changes| changes.is_deleted)
                && node.store.cancellations(date, date).await?.is_empty()
            {
                let cause = format!(
                    "must be {}, as in {}, which shares the waiting room {room}",
                    other.requires_sign_in(),
                    info.name
                );
                return Err(Problem::new(Reason::InvalidPerformance, "")
                    .with_field("performance.sign_in_required", cause));
            }
        }
    }
    Ok(())
}

/// Safe to repeat.
pub(super) async fn join_rooms(
    node: &Node,
    performance: &PerformanceId,
    rooms: &BTreeSet<&str>,
) -> Result<(), Problem> {
    check_organiser(performance, rooms)?;
    let organiser = organiser_of(performance.as_str()).unwrap_or_default();
    for &room in rooms {
        let name = names::of_waiting_room(room);
        match node.store.join_waiting_room(&room.into(), performance, organiser).await? {
            RoomJoinOutcome::Joined => {}
            RoomJoinOutcome::NotFound => {
                let message = format!("there is no waiting room named {name}: create it first");
                return Err(
                    Problem::new(Reason::WaitingRoomNotFound, message).with_fact("waiting_room", name)
                );
            }
            RoomJoinOutcome::OtherOrganiser => return Err(other_organiser(room)),
            RoomJoinOutcome::Full => {
                let description = format!("at most {ROOM_PERFORMANCES_MAX} performances can join {name}");
                return Err(Problem::limit_reached("performances", description)
                    .with_fact("max", ROOM_PERFORMANCES_MAX.to_string()));
            }
        }
    }
    Ok(())
}

fn other_organiser(room: &str) -> Problem {
    let cause = format!("{} and the performance must have the same organiser", names::of_waiting_room(room));
    Problem::new(Reason::InvalidPerformance, "").with_field("performance.phases", cause)
}
