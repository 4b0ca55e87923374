//! The front, the axis and the wheelchair places of halls of several shapes.

use earlybird_engine::SeatIndex;
use earlybird_plans::{FrontPoint, NamedFront, SeatingHints, Venue, apply_hints, import_plan};
use serde_json::{Value, json};

use crate::{best_seat, import, try_import};

/// A block of five rows from the back to the front of the file. Row 1 starts at `first`; seats follow by `along`, and
/// rows by `back`.
fn block(name: &str, seats: i32, first: (i32, i32), along: (i32, i32), back: (i32, i32)) -> Value {
    let row = |row: i32| {
        let seat = |seat: i32| {
            let position = json!({"x": first.0 + seat * along.0 + row * back.0, "y": first.1 + seat * along.1 + row * back.1});
            json!({"seat_number": seat + 1, "position": position, "category": if row == 4 { "Rear" } else { "Front" }})
        };
        json!({"row_number": row + 1, "seats": (0..seats).map(seat).collect::<Vec<_>>()})
    };
    json!({"name": name, "rows": (0..5).rev().map(row).collect::<Vec<_>>()})
}

fn area(text: &str, (x, y): (i32, i32), (width, height): (i32, i32)) -> Value {
    json!({"shape": "rectangle", "position": {"x": x, "y": y}, "rectangle": {"width": width, "height": height}, "text": {"text": text}})
}

fn hall(mut zones: Vec<Value>, areas: &[Value]) -> Value {
    zones[0]["areas"] = json!(areas);
    json!({"name": "Hall", "categories": [{"name": "Front"}, {"name": "Rear"}], "zones": zones})
}

/// Three blocks of five seats a row, from x = 0 to 400, whose rows start at y = 100 and go on by `back`.
fn theatre(back: i32, areas: &[Value]) -> Value {
    let blocks = [("Left", 0), ("Centre", 150), ("Right", 300)];
    hall(blocks.map(|(name, x)| block(name, 5, (x, 100), (25, 0), (0, back))).into(), areas)
}

/// Stands around a pitch from (0, 0) to (600, 300).
fn stands() -> Vec<Value> {
    vec![
        block("North", 25, (0, -30), (25, 0), (0, -30)),
        block("South", 25, (0, 340), (25, 0), (0, 30)),
        block("West", 13, (-60, 0), (0, 25), (-30, 0)),
        block("East", 13, (660, 0), (0, 25), (30, 0)),
    ]
}

#[test]
fn best_seat_is_in_the_first_row_on_the_axis() {
    let stage = |text: &str, y: i32| area(text, (0, y), (400, 40));
    let door = area("Stage door", (400, 260), (900, 900));
    let label = json!({"shape": "text", "position": {"x": 20, "y": 20}, "text": {"text": "Bühne"}});
    let turned = json!({"position": {"x": 400, "y": 0}, "rotation": 90, "rectangle": {"width": 40, "height": 400}, "text": "Stage"});
    for (plan, front) in [
        (theatre(30, &[stage("Stage", 0)]), "the area \"Stage\""),
        (theatre(-30, &[stage("S T A G E", 150)]), "the area \"S T A G E\""),
        (theatre(-30, &[stage("\u{1106}\u{116e}\u{1103}\u{1162}", 150)]), "the area"),
        (
            theatre(30, &[door.clone(), area("Screen", (0, 300), (400, 9)), stage("Main stage", 0)]),
            "the area \"Main stage\"",
        ),
        (theatre(30, &[stage("", 0), label]), "the area \"Bühne\""),
        (theatre(30, &[turned]), "the area \"Stage\""),
        (theatre(30, &[door]), "the top of the plan"),
        (theatre(-30, &[]), "the bottom of the plan"),
    ] {
        let imported = import(&plan);
        assert_eq!(best_seat(&imported.venue), "Centre 1 3", "{front}");
        assert!(imported.front.starts_with(front), "{}", imported.front);
    }
}

#[test]
fn stage_at_the_side_has_a_level_axis() {
    let blocks = [("Top", 0), ("Centre", 150), ("Bottom", 300)]
        .map(|(name, y)| block(name, 5, (100, y), (0, 25), (-30, 0)));
    for areas in [vec![area("Stage", (150, 100), (60, 200))], vec![]] {
        assert_eq!(best_seat(&import(&hall(blocks.to_vec(), &areas)).venue), "Centre 1 3");
    }
}

#[test]
fn sports_hall_is_ranked_from_its_pitch() {
    for sides in [2, 3, 4] {
        for areas in [vec![], vec![area("", (0, 0), (600, 300))], vec![area("Spielfeld", (0, 0), (600, 300))]]
        {
            let imported = import(&hall(stands()[..sides].to_vec(), &areas));
            let best = best_seat(&imported.venue);
            assert!(
                best.contains(" 1 ") && ["7", "12", "13"].contains(&best.rsplit(' ').next().unwrap()),
                "{sides}: {best}, {}",
                imported.front
            );
        }
    }
}

#[test]
fn gap_before_a_balcony_is_no_pitch() {
    let tiers = [("Stalls", 0), ("Balcony", 500)].map(|(name, y)| block(name, 15, (0, y), (25, 0), (0, 30)));
    assert_eq!(best_seat(&import(&hall(tiers.into(), &[])).venue), "Stalls 1 8");
}

/// The row and number of the best seat of each zone, the best zone first.
fn best_of_each_zone(venue: &Venue) -> Vec<String> {
    let mut seats: Vec<SeatIndex> = (0..venue.capacity() as u32).map(SeatIndex).collect();
    seats.sort_by_key(|seat| venue.layout.0.seat_score(*seat));
    let mut best: Vec<String> = Vec::new();
    for seat in seats.into_iter().map(|seat| venue.seat(seat).unwrap()) {
        if !best.iter().any(|known| known.starts_with(seat.zone)) {
            best.push(format!("{} {} {}", seat.zone, seat.row, seat.label.number));
        }
    }
    best
}

#[test]
fn each_stand_is_best_in_its_middle() {
    let mut best = best_of_each_zone(&import(&hall(stands(), &[])).venue);
    best.sort();
    assert_eq!(best, ["East 1 7", "North 1 13", "South 1 13", "West 1 7"]);
}

#[test]
fn tiers_that_are_drawn_side_by_side_rank_behind_each_other() {
    for back in [30, -30] {
        let tiers = [("Stalls", 0), ("1. Rang", 500), ("Balcony", 1000)];
        let tiers = tiers.map(|(name, x)| block(name, 11, (x, back * 3), (25, 0), (0, back)));
        for areas in [vec![area("Stage", (25, -20), (200, 40))], vec![]] {
            let venue = import(&hall(tiers.to_vec(), &areas)).venue;
            assert_eq!(best_of_each_zone(&venue), ["Stalls 1 6", "1. Rang 1 6", "Balcony 1 6"], "{back}");
        }
    }
    // Side balconies are drawn where they are.
    let sides = [("Balcony left", -300), ("Stalls", 0), ("Balcony right", 300)];
    let sides = sides.map(|(name, x)| block(name, 11, (x, 0), (25, 0), (0, 30)));
    let best = best_of_each_zone(&import(&hall(sides.into(), &[])).venue);
    assert_eq!(best, ["Stalls 1 6", "Balcony left 1 11", "Balcony right 1 1"]);
}

#[test]
fn named_front_beats_the_guess() {
    let mut plan = theatre(30, &[area("Stage", (0, 0), (400, 40)), area("Orgel", (300, 260), (100, 40))]);
    plan["front"] = json!("orgel ");
    let imported = import(&plan);
    assert_eq!(
        (best_seat(&imported.venue).as_str(), imported.front.as_str()),
        ("Right 5 3", "the area \"Orgel\", as named")
    );
    plan["front"] = json!({"x": 150, "y": 400});
    assert_eq!(best_seat(&import(&plan).venue), "Centre 5 1");

    // The request overrides the file, and a later correction gives the same ranking.
    let hints = SeatingHints {
        front: FrontPoint::new(250.0, -99.0).map(NamedFront::Point),
        ..SeatingHints::default()
    };
    assert_eq!(best_seat(&import_plan(plan.to_string().as_bytes(), &hints).unwrap().venue), "Centre 1 5");
    let corrected = Venue { layout: apply_hints(&imported.venue, &hints).unwrap().into(), ..imported.venue };
    assert_eq!(best_seat(&corrected), "Centre 1 5");

    plan["front"] = json!("Moon");
    assert_eq!(
        try_import(plan.to_string()).unwrap_err(),
        "front: no area has the text \"Moon\"; the plan has \"Stage\", \"Orgel\""
    );
}

#[test]
fn wheelchair_places_are_guessed_only_if_none_are_named() {
    let count = |plan: &str| {
        try_import(plan)
            .map(|found| found.venue.layout.0.seats.iter().filter(|seat| seat.is_for_wheelchair).count())
    };
    let mut plan = theatre(30, &[]);
    assert_eq!(count(&plan.to_string()), Ok(0));
    assert_eq!(count(&plan.to_string().replace("Rear", "장애인석")), Ok(15));
    assert_eq!(count(&plan.to_string().replace("Left", "Rollstuhlplätze")), Ok(25));
    plan["wheelchair_categories"] = json!(["REAR"]);
    assert_eq!(count(&plan.to_string().replace("Left", "Rollstuhlplätze")), Ok(15));
    plan["wheelchair_categories"] = json!(["Box"]);
    assert!(
        count(&plan.to_string())
            .unwrap_err()
            .starts_with("wheelchair_categories[0]: unknown category \"Box\"")
    );
}

#[test]
fn parts_and_lengths_of_rows_do_not_move_the_front_to_a_side() {
    // Each part of a row as its label, the x of its first seat, and its number of seats.
    for parts in [
        &[("A", 0, 2), ("A", 200, 2), ("B", 0, 2), ("B", 200, 2)][..],
        &[("A", 200, 2), ("A", 0, 2), ("B", 200, 2), ("B", 0, 2), ("C", 200, 2), ("C", 0, 2)],
        &[("A", 0, 4), ("B", 0, 12), ("C", 0, 20)],
        &[("A", 0, 3), ("B", 100, 3), ("C", 200, 3)],
    ] {
        for (back, front) in [(30, "the top of the plan"), (-30, "the bottom of the plan")] {
            let row = |&(label, x, seats): &(&str, i32, i32)| {
                let seat = |seat: i32| json!({"position": {"x": x + seat * 25, "y": i32::from(label.as_bytes()[0]) * back}});
                json!({"row_number": label, "seats": (0..seats).map(seat).collect::<Vec<_>>()})
            };
            let imported = import(&json!({"zones": [{"rows": parts.iter().map(row).collect::<Vec<_>>()}]}));
            assert!(imported.front.starts_with(front), "{parts:?}: {}", imported.front);
        }
    }
}

#[test]
fn numbers_of_tables_do_not_show_the_front() {
    let table = |number: i32| {
        let seat = |seat: i32| json!({"position": {"x": seat % 2 * 60, "y": seat / 2 * 25}});
        let position = json!({"x": number % 8 * 150, "y": number / 8 * 110});
        json!({"row_number": number + 1, "position": position, "seats": (0..8).map(seat).collect::<Vec<_>>()})
    };
    let imported = import(&json!({"zones": [{"rows": (0..24).map(table).collect::<Vec<_>>()}]}));
    assert!(imported.front.starts_with("the top of the plan"), "{}", imported.front);
}
