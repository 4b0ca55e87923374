//! Draws the venue: from two seats to two thousand, with or without wheelchair places and standing areas.

use std::fmt::Write as _;

use earlybird_proto::v1;

use crate::dice::Dice;
use crate::methods::message;

/// The rows and the seats in each.
const SIZES: [(u32, u32); 12] =
    [(1, 2), (2, 2), (2, 4), (3, 4), (4, 4), (4, 5), (4, 6), (4, 7), (5, 8), (6, 7), (3, 70), (4, 9)];
const LARGEST: (u32, u32) = (40, 50);

pub(super) fn draw_venue(dice: &Dice) -> v1::ImportVenueRequest {
    let (rows, seats_per_row) = if dice.roll(0.015) { LARGEST } else { dice.pick(&SIZES) };
    let has_balcony = dice.roll(0.4);
    let mut seat_list = "zone,row,seat,category,companion\n".to_owned();
    let mut add_seat = |zone: &str, row: u32, seat: u32, category: &str, companion: &str| {
        writeln!(seat_list, "{zone},{},{seat},{category},{companion}", row + 1)
            .expect("a string takes any text");
    };
    for row in 0..rows {
        let is_last = row > 1 && row + 1 == rows;
        let category = if row == 0 {
            "Front"
        } else if is_last {
            "Back"
        } else {
            "Middle"
        };
        for seat in 1..=seats_per_row {
            add_seat(if is_last && has_balcony { "Balcony" } else { "Stalls" }, row, seat, category, "no");
        }
    }
    let has_extras = rows > 1;
    for pair in 0..if has_extras { dice.pick(&[0, 0, 1, 2]) } else { 0 } {
        add_seat("Stalls", rows + pair, 1, "Wheelchair", "no");
        add_seat("Stalls", rows + pair, 2, "Front", "yes");
    }
    let draw_area = |zone: &&str| {
        message!(StandingArea {
            zone: (*zone).into(),
            category: "Standing".into(),
            capacity: dice.pick(&[1, 3, 4, 70])
        })
    };
    message!(ImportVenueRequest {
        venue_id: "hall".into(),
        seating_plan: seat_list.into(),
        standing_areas: ["Floor", "Gallery"]
            .iter()
            .take(if has_extras { dice.pick(&[0, 0, 1, 1, 2]) } else { 0 })
            .map(draw_area)
            .collect(),
        request_id: dice.uuid(),
    })
}
