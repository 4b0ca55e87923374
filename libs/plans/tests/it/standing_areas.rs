//! Standing areas of plans, seat lists and import requests.

use std::collections::HashSet;

use earlybird_engine::SeatIndex;
use earlybird_plans::{
    FrontPoint, NamedFront, NewStandingArea, SeatFilter, SeatingHints, Venue, apply_hints, import_venue,
};
use serde_json::{Value, json};

use crate::{import, try_import};

/// Each area as `zone/category first_seat+capacity`.
fn areas(venue: &Venue) -> Vec<String> {
    assert_eq!(venue.layout.0.check(), Ok(()));
    let areas = venue.standing_areas().iter();
    areas
        .map(|area| format!("{}/{} {}+{}", area.zone, area.category, area.first_seat, area.capacity))
        .collect()
}

fn plan(area: &Value) -> Value {
    let seat = |x: i32| json!({"seat_number": x, "position": {"x": x * 25, "y": 0}, "category": "R"});
    let row = |y: i32| json!({"row_number": y, "position": {"x": 0, "y": 400 - y * 30}, "seats": ([1, 2, 3].map(seat))});
    json!({"categories": [{"name": "R"}], "zones": [{"name": "Hall", "areas": [area], "rows": ([1, 2].map(row))}]})
}

fn named(zone: &str, capacity: u32, corners: &[f64]) -> NewStandingArea {
    NewStandingArea { zone: zone.into(), category: "GA".into(), capacity, corners: corners.into() }
}

fn import_named(file: &str, areas: &[NewStandingArea]) -> Result<Venue, String> {
    let imported = import_venue(file.as_bytes(), &SeatingHints::default(), areas);
    imported.map(|imported| imported.venue).map_err(|error| error.to_string())
}

#[test]
fn seats_are_the_same_with_and_without_a_capacity() {
    let mut area = json!({"text": "Floor", "position": {"x": 900, "y": 0}, "circle": {"radius": 100}});
    let before = import(&plan(&area));
    (area["capacity"], area["category"]) = (json!(500), json!("Standing"));
    let after = import(&plan(&area));
    assert_eq!(areas(&after.venue), ["Floor/Standing 6+500"]);
    assert_eq!(
        (&after.front, &after.warnings, &after.venue.areas),
        (&before.front, &before.warnings, &before.venue.areas)
    );
    assert_eq!(after.venue.seat_labels[..6], before.venue.seat_labels);
    let front = FrontPoint::new(0.0, 0.0).map(NamedFront::Point);
    for hints in [SeatingHints::default(), SeatingHints { front, ..SeatingHints::default() }] {
        let [old, new] = [&before, &after].map(|imported| apply_hints(&imported.venue, &hints).unwrap());
        assert_eq!((&new.seats[..6], new.seated_rows()), (&old.seats[..], &old.rows[..]));
    }
    for place in &after.venue.seat_labels[6..] {
        assert!(f64::from(place.x_hundredths - 90_000).hypot(f64::from(place.y_hundredths)) < 10_000.0);
    }
}

#[test]
fn plan_of_an_earlier_release_is_not_refused_for_its_capacity_or_names() {
    for (capacity, category, why) in [
        (json!("many"), json!("GA"), "whole number"),
        (json!(0), json!("GA"), "whole number"),
        (json!(1.125), json!("GA"), "whole number"),
        (json!([{"a": 1}]), json!("GA"), "whole number"),
        (json!(8), json!({"id": 1}), "no category"),
        (json!(8), json!(null), "no category"),
    ] {
        let imported = import(&plan(&json!({"capacity": capacity, "category": category, "name": [1]})));
        assert_eq!((imported.venue.capacity(), &imported.venue.extension), (6, &None));
        assert!(imported.warnings[0].contains(why), "{:?}", imported.warnings);
    }
    let imported = import(&plan(&json!({"name": "hall", "capacity": "1,200", "category": "r"})));
    assert_eq!(areas(&imported.venue), ["hall 2/R 6+1200"]);
    assert!(imported.warnings[0].ends_with("\"hall\" is \"hall 2\""), "{:?}", imported.warnings);
    let listed = try_import("row,seat,category,capacity\nA,1,R,1\nA,2,R,#REF!\nA,3,R,40\n").unwrap();
    assert_eq!(listed.venue.capacity(), 3);
    assert!(listed.warnings[0].ends_with("(1): line 4"), "{:?}", listed.warnings);
}

#[test]
fn area_fills_a_zone_without_seats() {
    let mut plan = plan(&json!({}));
    let pit = json!({"name": "Pit", "areas": [{"capacity": 4, "category": "R"}]});
    plan["zones"].as_array_mut().unwrap().insert(0, pit);
    let venue = import(&plan).venue;
    assert_eq!((areas(&venue), venue.layout.0.zones.len()), (vec!["Pit/R 6+4".to_owned()], 2));
}

#[test]
fn line_with_a_capacity_is_a_standing_area() {
    let venue =
        try_import("zone,row,seat,category,capacity\nFloor,,,GA,\"1,500\"\nBalcony,A,1,R,\n").unwrap().venue;
    assert_eq!(areas(&venue), ["Floor/GA 1+1500"]);
    let venue =
        try_import("구역;등급;수용 인원\n가;스탠딩;1.000\n나;스탠딩;20명\n;입석;3.0\n").unwrap().venue;
    assert_eq!(areas(&venue), ["가/스탠딩 0+1000", "나/스탠딩 1000+20", "입석/입석 1020+3"]);
    for (line, fault) in [
        ("Floor,,,GA,1.5", "line 3: capacity \"1.5\" is not a whole number above 0"),
        ("Floor,,,GA,-4", "line 3: capacity \"-4\" is not a whole number above 0"),
        ("Floor,,,GA,", "line 3: row is empty; give a row and a seat, or a capacity"),
        ("Floor,,,,20", "line 3: category is empty"),
        ("Stalls,B,,R,20", "line 3: seat is empty; write one line for each seat"),
        ("stalls,,,R,20", "line 3: the venue already has a zone \"stalls\""),
        ("Floor,,,GA,99999999999", "line 3: the venue has more than 200000 seats and standing places"),
    ] {
        let error =
            try_import(format!("zone,row,seat,category,capacity\nStalls,A,1,R,\n{line}\n")).unwrap_err();
        assert!(error.contains(fault), "{error}");
    }
}

#[test]
fn venue_without_a_file_has_distinct_places_that_are_found_by_their_labels() {
    let venue = import_named("", &[named("Floor", 50_000, &[]), named("Deck", 200, &[])]).unwrap();
    assert_eq!(areas(&venue), ["Floor/GA 0+50000", "Deck/GA 50000+200"]);
    let points: HashSet<_> =
        venue.seat_labels.iter().map(|place| (place.x_hundredths, place.y_hundredths)).collect();
    assert_eq!(points.len(), 50_200);
    let place = SeatIndex(50_122);
    assert_eq!(venue.seat(place).unwrap().full_label(), "Deck, entry 123");
    for label in ["Deck, entry 123", "deck/123"] {
        assert_eq!(SeatFilter { label: label.into(), ..SeatFilter::default() }.find_seats(&venue), [place]);
    }
    let by_number = SeatFilter { zone: "Deck".into(), number: "123".into(), ..SeatFilter::default() };
    assert_eq!(by_number.find_seats(&venue), [place]);
}

#[test]
fn places_stay_inside_a_shape_with_a_notch() {
    let corners = [0, 0, 30, 0, 30, 80, 70, 80, 70, 0, 100, 0, 100, 100, 0, 100].map(f64::from);
    for capacity in [1, 2, 7, 1_000] {
        let venue = import_named("", &[named("U", capacity, &corners)]).unwrap();
        assert_eq!(venue.capacity(), capacity as usize);
        for place in &venue.seat_labels {
            let (x, y) = (place.x_hundredths, place.y_hundredths);
            let is_in_notch = (3_001..7_000).contains(&x) && y < 8_000;
            assert!((0..10_000).contains(&x) && (0..10_000).contains(&y) && !is_in_notch, "{x} {y}");
        }
    }
}

#[test]
fn wrong_area_of_a_request_is_named() {
    for (area, fault) in [
        (named(" ", 1, &[]), ".zone: must be set"),
        (named("a\u{1b}", 1, &[]), ".zone: must not contain control characters"),
        (named("Floor", 0, &[]), ".capacity: must be at least 1"),
        (named("Floor", u32::MAX, &[]), ": the venue has more than 200000"),
        (named("Floor", 1, &[0.0, 0.0, 1.0]), ".corners: must have x and y of at least three corners"),
        (named("Floor", 1, &[0.0, 0.0, 1.0, 1.0, 2.0, 2.0]), ".corners: the shape has no inside"),
        (named("Floor", 1, &[0.0, 0.0, 1.0, f64::NAN, 2.0, 0.0]), ".corners: x and y must be between"),
        (named("STALLS", 1, &[]), ": the venue already has a zone"),
    ] {
        let error = import_named("zone,row,seat\nStalls,A,1\n", &[area]).unwrap_err();
        assert!(error.starts_with(&format!("standing_areas[0]{fault}")), "{error}");
    }
    let error = import_named("", &vec![named("Floor", 1, &[]); 257]).unwrap_err();
    assert_eq!(error, "standing_areas: the venue has more than 256 standing areas");
}
