//! The seats of a venue in the form that a browser reads quickest. `docs/api/browsers.md` describes it.

use std::collections::HashMap;

use earlybird_core::catalog::SeatView;
use serde_json::json;

/// The seats of a row, each with the number of its category. A row has at least one.
pub(super) type RowSeats<'a> = Vec<(SeatView<'a>, u16)>;

pub(super) fn pack_places(rows: &[RowSeats<'_>]) -> Vec<u8> {
    let mut names = write_names(rows).into_bytes();
    // A browser reads numbers in place only where they are aligned.
    names.resize(names.len().next_multiple_of(4), b' ');
    let mut packed = (names.len() as u32).to_le_bytes().to_vec();
    packed.append(&mut names);
    let seats = || rows.iter().flatten();
    push_steps(&mut packed, seats().map(|(seat, _)| seat.label.x_hundredths));
    push_steps(&mut packed, seats().map(|(seat, _)| seat.label.y_hundredths));
    packed.extend(seats().flat_map(|(_, category)| category.to_le_bytes()));
    packed
}

/// Most rows are numbered as some other one is, so each numbering is written once.
fn write_names(rows: &[RowSeats<'_>]) -> String {
    let (mut named, mut numberings, mut known) = (Vec::new(), Vec::new(), HashMap::new());
    for seats in rows {
        let numbers: Vec<&str> = seats.iter().map(|(seat, _)| &*seat.label.number).collect();
        let numbering = *known.entry(numbers).or_insert_with_key(|numbers| {
            numberings.push(numbers.clone());
            numberings.len() - 1
        });
        named.extend(seats.first().map(|(seat, _)| (seat.zone, seat.row, numbering)));
    }
    let mut names = json!({ "numberings": numberings, "rows": named });
    let seats = (0_u32..).zip(rows.iter().flatten());
    let wheelchair: Vec<u32> =
        seats.filter(|(_, (seat, _))| seat.is_for_wheelchair).map(|(index, _)| index).collect();
    if !wheelchair.is_empty() {
        names["wheelchair"] = wheelchair.into();
    }
    let companions: Vec<[u32; 2]> = (0_u32..)
        .zip(rows.iter().flatten())
        .filter_map(|(index, (seat, _))| Some([index, seat.companion_of?.0]))
        .collect();
    if !companions.is_empty() {
        names["companions"] = json!(companions);
    }
    names.to_string()
}

/// Steps along a row repeat, so a cache compresses them much better than the places themselves.
fn push_steps(packed: &mut Vec<u8>, places: impl Iterator<Item = i32>) {
    let mut before = 0;
    for place in places {
        packed.extend(place.wrapping_sub(before).to_le_bytes());
        before = place;
    }
}
