//! The waiting rooms of a file.

use std::time::SystemTime;

use earlybird_proto::time::{duration_ms, unix_ms};
use earlybird_proto::v1::{
    CreateWaitingRoomRequest, GetWaitingRoomRequest, Performance, UpdateWaitingRoomRequest, WaitingRoom,
    WaitingRoomStatus,
};
use prost_types::Timestamp;

use super::steps::{Review, Wanted, late_refusal, mask};
use crate::commands::waiting_rooms::read_status;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::WAITING_ROOMS;
use crate::sale_file::{FieldChange, Section};

const DISPLAY_NAME_CHARS_MAX: usize = 200;

pub(super) type WantedRoom<'f> = Wanted<'f, WaitingRoom>;

pub(super) async fn compare_room<'f>(
    on: &Node,
    section: &'f Section,
    performances: &[Wanted<'_, Performance>],
    review: &mut Review,
) -> Result<WantedRoom<'f>, Failure> {
    let name = format!("{WAITING_ROOMS}{}", section.id);
    let found = on.call(GetWaitingRoomRequest { name: name.clone() }).await;
    let present = review.take_found(section, found)?;
    let (exists, before) = (present.is_some(), present.unwrap_or_default());
    let status = if exists { read_status(on, &name).await? } else { WaitingRoomStatus::default() };
    let served: Vec<&Performance> = performances
        .iter()
        .map(|performance| &performance.wanted)
        .filter(|performance| performance.phases.iter().any(|phase| phase.waiting_room == name))
        .collect();
    if served.is_empty() && status.dates.is_empty() {
        let id = &section.id;
        review
            .notes
            .push(format!("warning: no phase names {name}; add waiting_room = \"{id}\" to [defaults]"));
    }

    let mut base = before.clone();
    if !exists {
        base.display_name = served.first().map_or(&section.id, |first| &first.display_name).clone();
    }
    let now_ms = unix_ms(&SystemTime::now().into());
    base.draw_time = choose_draw_time(&before, &status, find_opening(&name, &served, now_ms), now_ms);
    let wanted = section.change(&base)?;
    check_settings(section, &wanted, review);

    let mut changes = section.compare(&before, &wanted)?;
    for FieldChange { field, .. } in &changes {
        let cause = match field.as_str() {
            "open_time" | "draw_time" if status.draw.is_some() => "cannot change after the draw",
            "draw_time" if before.draw_time.is_none() && status.entered > 0 => {
                "cannot be set once buyers have numbers"
            }
            _ => continue,
        };
        let cause = format!("{field} {cause}; for a new queue, give the room a new id");
        section.add_fault(&mut review.faults, field, cause);
    }
    if !exists && changes.is_empty() {
        changes.push(FieldChange {
            field: "id".to_owned(),
            before: String::new(),
            after: section.id.clone(),
        });
    }
    Ok(Wanted { section, name, exists, wanted, changes })
}

/// The opening of the first phase that names the room and has not closed.
fn find_opening(room: &str, performances: &[&Performance], now_ms: u64) -> Option<Timestamp> {
    performances
        .iter()
        .filter(|performance| performance.cancellation.is_none())
        .flat_map(|performance| &performance.phases)
        .filter(|phase| phase.waiting_room == room)
        .filter(|phase| phase.close_time.is_some_and(|time| unix_ms(&time) > now_ms))
        .filter_map(|phase| phase.open_time)
        .min_by_key(unix_ms)
}

/// The time of the draw if the file states none. It follows the opening until buyers have numbers.
fn choose_draw_time(
    present: &WaitingRoom,
    status: &WaitingRoomStatus,
    opening: Option<Timestamp>,
    now_ms: u64,
) -> Option<Timestamp> {
    match present.draw_time {
        Some(_) if status.draw.is_none() => opening.or(present.draw_time),
        None if status.entered == 0 => opening.filter(|time| unix_ms(time) > now_ms),
        fixed => fixed,
    }
}

/// The API has no method that validates a room without storing it.
fn check_settings(section: &Section, wanted: &WaitingRoom, review: &mut Review) {
    let mut refuse =
        |field: &str, cause: &str| section.add_fault(&mut review.faults, field, format!("{field} {cause}"));
    if wanted.display_name.chars().count() > DISPLAY_NAME_CHARS_MAX {
        refuse("display_name", &format!("may have at most {DISPLAY_NAME_CHARS_MAX} characters"));
    }
    if wanted.grades.iter().any(|grade| grade.trim().is_empty()) {
        refuse("grades", "has an empty grade; leave out grades for everyone");
    }
    for (field, span, range_ms, cause) in [
        ("admission_ttl", wanted.admission_ttl, 1_000..=86_400_000, "must be from 1s to 24h"),
        ("tick", wanted.tick, 10..=10_000, "must be from 10ms to 10s"),
    ] {
        if span.is_some_and(|span| !range_ms.contains(&duration_ms(&span))) {
            refuse(field, cause);
        }
    }
    if let (Some(open), Some(draw)) = (wanted.open_time, wanted.draw_time)
        && unix_ms(&open) > unix_ms(&draw)
        && !section.is_wrong("draw_time")
    {
        refuse("open_time", "is after the draw, which by default takes place when the sale opens");
    }
}

pub(super) async fn put_room(on: &Node, room: WantedRoom<'_>) -> Result<(), Failure> {
    let Wanted { section, name, exists, wanted, changes } = room;
    if changes.is_empty() {
        return Ok(());
    }
    let waiting_room = Some(wanted);
    let put = if exists {
        let request = UpdateWaitingRoomRequest { name, waiting_room, update_mask: Some(mask(&changes)) };
        on.call(request).await
    } else {
        on.call(CreateWaitingRoomRequest { name, waiting_room }).await
    };
    put.map(drop).map_err(|status| late_refusal(section, status))
}

#[cfg(test)]
mod tests {
    use earlybird_proto::time::timestamp;
    use earlybird_proto::v1::{QueueDraw, SalePhase};

    use super::*;

    const NOW_MS: u64 = 100;

    #[test]
    fn default_draw_follows_the_opening_until_buyers_have_numbers() {
        for (present, entered, is_announced, opening, expected) in [
            (None, 0, false, Some(200), Some(200)),
            (None, 0, false, Some(50), None),
            (None, 9, false, Some(200), None),
            (Some(200), 9, false, Some(300), Some(300)),
            (Some(200), 9, false, Some(50), Some(50)),
            (Some(200), 9, false, None, Some(200)),
            (Some(50), 9, true, Some(300), Some(50)),
        ] {
            let room = WaitingRoom { draw_time: present.map(timestamp), ..Default::default() };
            let status = WaitingRoomStatus {
                entered,
                draw: is_announced.then(QueueDraw::default),
                ..Default::default()
            };
            let chosen = choose_draw_time(&room, &status, opening.map(timestamp), NOW_MS);
            assert_eq!(chosen, expected.map(timestamp), "{present:?} {entered} {opening:?}");
        }
    }

    #[test]
    fn opening_ignores_closed_phases_and_other_rooms() {
        let phases =
            [("a", 10, 20), ("b", 110, 120), ("a", 300, 400), ("a", 200, 300)].map(|(room, open, close)| {
                SalePhase {
                    waiting_room: room.into(),
                    open_time: Some(timestamp(open)),
                    close_time: Some(timestamp(close)),
                    ..Default::default()
                }
            });
        let performance = Performance { phases: phases.into(), ..Default::default() };
        assert_eq!(find_opening("a", &[&performance], NOW_MS), Some(timestamp(200)));
    }
}
