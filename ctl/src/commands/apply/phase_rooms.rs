//! The waiting rooms that the phases of a file's performances name.

use std::collections::BTreeMap;

use earlybird_proto::v1::{GetWaitingRoomRequest, Performance, SalePhase, WaitingRoom};
use tonic::Code;

use super::steps::{Review, Wanted};
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::{WAITING_ROOMS, id_of};
use crate::sale_file::{Section, WAITING_ROOM};
use crate::spelling::suggest;

/// Most performances of one room, as in the API.
const PERFORMANCES_MAX: usize = 100;

/// Gives each phase its room, by its name in the API. A phase's own key overrides that of its performance.
pub(super) fn assign_rooms(section: &Section, phases: &mut [SalePhase]) {
    for (index, phase) in phases.iter_mut().enumerate() {
        if let Some(typed) = section.read_text(&find_key(section, index)).map(str::trim) {
            let id = typed.strip_prefix(WAITING_ROOMS).unwrap_or(typed);
            phase.waiting_room =
                if typed.is_empty() { String::new() } else { format!("{WAITING_ROOMS}{id}") };
        }
    }
}

/// The path of the key that decides the room of a phase.
fn find_key(section: &Section, index: usize) -> String {
    let own = format!("phases[{index}].{WAITING_ROOM}");
    if section.has_field(&own) { own } else { WAITING_ROOM.to_owned() }
}

/// Checks that each room that a phase names is in `declared` or exists, and warns if its grades do not fit the phase.
pub(super) async fn check_named_rooms(
    on: &Node,
    performances: &[Wanted<'_, Performance>],
    declared: &[Wanted<'_, WaitingRoom>],
    review: &mut Review,
) -> Result<(), Failure> {
    let mut rooms: BTreeMap<&str, Option<WaitingRoom>> =
        declared.iter().map(|room| (room.name.as_str(), Some(room.wanted.clone()))).collect();
    for Wanted { section, name: performance, wanted, .. } in performances {
        for (index, phase) in wanted.phases.iter().enumerate() {
            let (name, key) = (phase.waiting_room.as_str(), find_key(section, index));
            if name.is_empty() || wanted.cancellation.is_some() || !section.has_field(&key) {
                continue;
            }
            if !rooms.contains_key(name) {
                rooms.insert(name, find_room(on, name).await?);
            }
            let Some(Some(room)) = rooms.get_mut(name) else {
                section.add_fault(&mut review.faults, &key, describe_missing(name, declared));
                continue;
            };
            if !room.performances.contains(performance) {
                room.performances.push(performance.clone());
            }
            if room.performances.len() > PERFORMANCES_MAX {
                let cause = format!("a waiting room serves at most {PERFORMANCES_MAX} performances");
                section.add_fault(&mut review.faults, &key, cause);
            }
            review
                .notes
                .extend(warn_of_grades(name, room, phase).filter(|note| !review.notes.contains(note)));
        }
    }
    Ok(())
}

pub(super) async fn find_room(on: &Node, name: &str) -> Result<Option<WaitingRoom>, Failure> {
    match on.call(GetWaitingRoomRequest { name: name.to_owned() }).await {
        Ok(found) => Ok(Some(found)),
        Err(status) => match status.code() {
            Code::NotFound | Code::InvalidArgument | Code::PermissionDenied => Ok(None),
            _ => Err(status.into()),
        },
    }
}

fn describe_missing(name: &str, declared: &[Wanted<'_, WaitingRoom>]) -> String {
    let id = id_of(name);
    let advice = suggest(&id, declared.iter().map(|room| room.section.id.as_str()))
        .unwrap_or_else(|| "add a [[waiting_rooms]] table with this id".to_owned());
    format!("there is no waiting room {id:?}; {advice}")
}

fn warn_of_grades(name: &str, room: &WaitingRoom, phase: &SalePhase) -> Option<String> {
    match (room.grades.is_empty(), phase.grades.is_empty()) {
        (true, false) => Some(format!(
            "warning: {name} has no grades, but serves a presale, so buyers who cannot buy yet would use up their turns. Give the \
             presale its own room with grades, or waiting_room = \"\""
        )),
        (false, true) => Some(format!(
            "warning: {name} has grades, but serves a general sale, so only these grades can buy"
        )),
        _ => None,
    }
}
