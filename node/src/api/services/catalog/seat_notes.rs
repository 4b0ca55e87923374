//! Remarks on single seats, such as "Restricted view".

use std::collections::HashSet;

use earlybird_engine::{Layout, SeatIndex, SeatNote, Settings};
use earlybird_proto::v1;

use crate::api::wire::validate;
use crate::api::wire::violations::Violations;

const NOTES_MAX: usize = 50;
/// Each entry that changes the terms stores all seats with a note, and each buyer downloads them.
const SEATS_MAX: usize = 5_000;

/// Checks the notes. The result may be used only if `wrong` stays empty.
pub(super) fn check_seat_notes(
    wire: &[v1::SeatNote],
    layout: &Layout,
    wrong: &mut Violations,
) -> Vec<SeatNote> {
    if wire.len() > NOTES_MAX || wire.iter().map(|note| note.seats.len()).sum::<usize>() > SEATS_MAX {
        let what = format!("must have at most {NOTES_MAX} notes, and at most {SEATS_MAX} seats in all");
        wrong.add("performance.seat_notes", what);
        return Vec::new();
    }
    let mut noted = HashSet::new();
    let check = |(index, note): (usize, &v1::SeatNote)| {
        let path = format!("performance.seat_notes[{index}]");
        if validate::display_name("text", &note.text).is_err() {
            wrong.add(format!("{path}.text"), "must have 1 to 200 characters and no control characters");
        }
        if note.seats.is_empty() {
            wrong.add(format!("{path}.seats"), "must name a seat");
        }
        for &seat in &note.seats {
            if !layout.contains(SeatIndex(seat)) {
                wrong.add(format!("{path}.seats"), format!("there is no seat {seat}"));
            } else if !noted.insert(seat) {
                wrong.add(format!("{path}.seats"), format!("seat {seat} has a note already"));
            }
        }
        let mut seats = note.seats.clone();
        seats.sort_unstable();
        SeatNote { seats, text: note.text.clone() }
    };
    wire.iter().enumerate().map(check).collect()
}

pub(super) fn wire_seat_notes(settings: &Settings) -> Vec<v1::SeatNote> {
    let notes = settings.seat_notes().iter().cloned();
    notes.map(|SeatNote { seats, text }| v1::SeatNote { seats, text }).collect()
}
