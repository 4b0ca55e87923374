//! Plans as editors export them.

use earlybird_engine::SeatIndex;
use earlybird_plans::{AreaText, PLAN_BYTES_MAX, SEATS_MAX, Venue, VenueArea};
use serde_json::{Value, json};

use crate::try_import;

/// Two zones, a stage, an aisle, and rows in the wrong order.
fn plan() -> Value {
    let seat = |guid: &str, x: i32, category: &str| json!({"seat_guid": guid, "seat_number": guid, "position": {"x": x, "y": 0}, "category": category, "note": 1});
    json!({
        "name": "Small Hall",
        "categories": [{"name": "A", "color": "#000"}, {"name": "B", "color": "#fff"}],
        "size": {"width": 500, "height": 300},
        "zones": [
            {
                "name": "Stalls", "position": {"x": 10, "y": 20},
                "rows": [
                    {"row_number": "2", "position": {"x": 0, "y": 60.5},
                     "seats": [seat("2-1", 0, "B"), seat("2-2", 10, "B")]},
                    {"row_number": "1", "position": {"x": 0, "y": 30}, "seats": [
                        seat("1-4", 50, "A"), seat("1-3", 40, "A"), seat("1-2", 10, "A"), seat("1-1", 0, "A"),
                    ]},
                ],
                "areas": [{"shape": "rectangle", "position": {"x": 0, "y": 0}, "rectangle": {"width": 50, "height": 10},
                           "color": "#000", "border_color": "#000", "rotation": 0, "text": {"text": "Stage"}}],
            },
            {"name": "Box", "position": {"x": 100, "y": 0}, "rows": [{"row_number": "", "seats": [seat("box", 5, "A")]}]},
        ],
    })
}

fn import(plan: &Value) -> Result<Venue, String> {
    try_import(plan.to_string()).map(|imported| imported.venue)
}

/// Changes the plan at `pointer` to `value` and expects this error.
#[track_caller]
fn check(pointer: &str, value: Value, expected: &str) {
    let mut plan = plan();
    *plan.pointer_mut(pointer).unwrap() = value;
    let error = import(&plan).unwrap_err();
    let error = error.split(" at line ").next().unwrap();
    assert_eq!(error, expected);
}

#[test]
fn seats_keep_the_order_of_the_file_and_rows_are_ranked_from_the_front() {
    let venue = import(&plan()).unwrap();
    assert_eq!(venue.capacity(), 7);
    let layout = &venue.layout.0;
    let names: Vec<&str> = venue.row_labels.iter().map(AsRef::as_ref).collect();
    assert_eq!(names, ["1", "2", ""]);
    assert_eq!(layout.rows[0].blocks, [vec![SeatIndex(5), SeatIndex(4)], vec![SeatIndex(3), SeatIndex(2)]]);
    assert_eq!(layout.rows[1].blocks, [[SeatIndex(0), SeatIndex(1)]]);
    assert_eq!(layout.rows[0].front_distance, 20_00);
    assert_eq!(layout.rows[1].front_distance, 50_50);
    assert_eq!(layout.seats[5].centre_distance, 25_00);

    let seat = venue.seat(SeatIndex(1)).unwrap();
    assert_eq!((seat.zone, seat.row, seat.category, &*seat.label.guid), ("Stalls", "2", "B", "2-2"));
    assert_eq!((seat.label.x_hundredths, seat.label.y_hundredths), (20_00, 80_50));
    assert!(venue.seat(SeatIndex(7)).is_none());
}

#[test]
fn what_is_drawn_beside_the_seats_is_kept() {
    let mut plan = plan();
    let triangle = json!([{"x": 0, "y": 0}, {"x": 5, "y": 0}, {"x": 0, "y": 2.5}]);
    plan["zones"][0]["areas"] = json!([
        {"shape": "rectangle", "position": {"x": 5, "y": 0}, "rectangle": {"width": 50, "height": 10},
         "text": {"text": "Stage", "position": {"x": 25, "y": 5}, "size": 24}},
        {"shape": "polygon", "polygon": {"points": triangle}, "text": {"text": ""}},
        {"shape": "rectangle", "position": {"x": 5, "y": 0}, "rotation": 90, "rectangle": {"width": 50, "height": 10}},
        {"shape": "circle", "circle": {"radius": 5}},
        {"shape": "rectangle", "rectangle": {"width": 1e9, "height": 10}},
        {"shape": "text", "text": {"text": "Exit", "position": {"x": 0, "y": 0}}},
    ]);
    let text =
        AreaText { text: "Stage".into(), x_hundredths: 40_00, y_hundredths: 25_00, size_hundredths: 24_00 };
    let stage = VenueArea {
        corners: vec![(15_00, 20_00), (65_00, 20_00), (65_00, 30_00), (15_00, 30_00)],
        text: Some(text),
    };
    let corner = VenueArea { corners: vec![(10_00, 20_00), (15_00, 20_00), (10_00, 22_50)], text: None };
    let turned =
        VenueArea { corners: vec![(15_00, 20_00), (15_00, 70_00), (5_00, 70_00), (5_00, 20_00)], text: None };
    let imported = crate::import(&plan);
    assert_eq!(
        imported.warnings,
        ["areas that cannot be drawn and are left out (1): zones[0].areas[4] (a position is out of range)"]
    );
    let areas = imported.venue.areas;
    assert_eq!(areas[..3], [stage, corner, turned]);
    let [circle, exit] = &areas[3..] else { panic!("{areas:?}") };
    let text =
        AreaText { text: "Exit".into(), x_hundredths: 10_00, y_hundredths: 20_00, size_hundredths: 16_00 };
    assert_eq!(*exit, VenueArea { corners: Vec::new(), text: Some(text) });
    assert_eq!(circle.corners.len(), 48);
    assert_eq!(
        [0, 12, 24, 36].map(|corner| circle.corners[corner]),
        [(15_00, 20_00), (10_00, 25_00), (5_00, 20_00), (10_00, 15_00)]
    );
}

#[test]
fn every_wrong_field_is_named() {
    check(
        "/zones/1/rows/0/seats/0/position",
        json!({"x": 1}),
        "zones[1].rows[0].seats[0].position: missing field `y`",
    );
    check(
        "/zones/1/rows/0/seats/0/position/x",
        json!(1e12),
        "zones[1].rows[0].seats[0].position.x: 1000000000000 is out of range: -1000000 to 1000000 is accepted",
    );
    check(
        "/zones/1/position/y",
        json!(-1e300),
        &format!("zones[1].position.y: {} is out of range: -1000000 to 1000000 is accepted", -1e300),
    );
    check("/categories/0/name", json!("\u{7}"), "categories[0].name: must not contain control characters");
    check(
        "/zones/1/rows/0/seats/0/seat_number",
        json!([7]),
        "zones[1].rows[0].seats[0].seat_number: invalid type: sequence, expected a string",
    );
    let seat = json!({"position": {"x": 0, "y": 0}, "category": "A"});
    let long: Vec<_> = (0..1_400)
        .map(|number| json!({ "name": format!("{number:0200}"), "position": { "x": 0, "y": 0 }, "rows": [{"seats": [seat]}] }))
        .collect();
    let bytes = 280_000 + "AB".len();
    check(
        "/zones",
        json!(long),
        &format!(
            "zones: their names and those of the categories have {bytes} bytes; at most 262144 are accepted"
        ),
    );
    check("/name", json!("x".repeat(201)), "name: has 201 bytes; at most 200 are accepted");
    check("/zones", json!([]), "zones: the plan has no seats; at least one is needed");
    check("/zones", json!({}), "zones: invalid type: map, expected a sequence");
}

#[test]
fn numbers_that_json_does_not_have_are_refused() {
    let text = plan().to_string();
    for number in ["NaN", "Infinity", "1e999"] {
        let wrong = text.replacen("\"y\":60.5", &format!("\"y\":{number}"), 1);
        assert_ne!(wrong, text);
        let error = try_import(wrong).unwrap_err();
        assert!(error.contains("at line 1 column"), "{error}");
    }
}

#[test]
fn a_plan_may_have_200_000_seats_and_no_more() {
    let seat = |index: usize| json!({"seat_guid": index.to_string(), "seat_number": "", "position": {"x": index, "y": 0}, "category": "A"});
    let mut plan = plan();
    let mut seats: Vec<Value> = (0..SEATS_MAX - 6).map(seat).collect();
    plan["zones"][1]["rows"][0]["seats"] = json!(seats);
    assert_eq!(import(&plan).unwrap().capacity(), SEATS_MAX);
    seats.push(seat(SEATS_MAX));
    plan["zones"][1]["rows"][0]["seats"] = json!(seats);
    let error = import(&plan).unwrap_err();
    assert_eq!(error, "zones[1].rows[0].seats[199994]: the plan has more than 200000 seats");
}

/// Mutates a plan at random: whatever comes of it is a sound venue, or an error that says where.
#[test]
fn random_changes_never_panic() {
    use rand::rngs::StdRng;
    use rand::{RngExt, SeedableRng};

    let mut random = StdRng::seed_from_u64(7);
    let original = plan().to_string().into_bytes();
    let (mut imported, mut refused) = (0, 0);
    for _ in 0..5_000 {
        let mut json = original.clone();
        for _ in 0..random.random_range(1..4) {
            let at = random.random_range(0..json.len());
            match random.random_range(0..4) {
                0 => json[at] = random.random(),
                1 => json[at] = b"{}[]\",:0-9e.ntf"[random.random_range(0..15)],
                2 => _ = json.remove(at),
                _ => {
                    let to = random.random_range(at..json.len().min(at + 40));
                    let copied = json[at..to].to_vec();
                    json.splice(at..at, copied);
                }
            }
        }
        match earlybird_plans::import_plan(&json, &Default::default()) {
            Ok(found) => {
                imported += 1;
                found.venue.layout.0.check().unwrap();
            }
            Err(error) => {
                refused += 1;
                assert!(!error.message.is_empty());
                assert!(
                    !error.path.is_empty()
                        || error.message.contains("line")
                        || error.message.contains("seat list"),
                    "{error}"
                );
            }
        }
    }
    assert!(imported > 100 && refused > 100, "{imported} imported, {refused} refused");
}

#[test]
fn a_new_plan_needs_a_distinct_label_for_each_numbered_seat() {
    let check =
        |plan: &serde_json::Value| earlybird_plans::require_distinct_labels(&crate::import(plan).venue);
    let mut repeated_guid = plan();
    repeated_guid["zones"][1]["rows"][0]["seats"][0]["seat_guid"] = json!("1-3");
    assert_eq!(check(&repeated_guid), Ok(()));

    let mut copied_row = plan();
    let rows = copied_row["zones"][0]["rows"].as_array_mut().unwrap();
    rows.push(rows[0].clone());
    let refusal = check(&copied_row).unwrap_err().to_string();
    assert!(
        refusal.starts_with(r#"several seats have zone "Stalls", row "2" and number "2-1" (and "#),
        "{refusal}"
    );

    let mut unnumbered = plan();
    for seat in unnumbered["zones"][0]["rows"][0]["seats"].as_array_mut().unwrap() {
        seat["seat_number"] = json!("");
    }
    assert_eq!(check(&unnumbered), Ok(()));
}

#[test]
fn faults_that_an_editor_allows_are_imported_with_a_warning() {
    for (pointer, value, warning) in [
        (
            "/zones/1/rows/0/seats/0/seat_guid",
            json!("1-3"),
            Some("repeated seat_guid; each seat is imported (1): \"1-3\""),
        ),
        ("/zones/0/rows/0/seats/0/category", json!(""), Some("in the category \"General\" (1): \"2\"")),
        ("/zones/0/rows/0/seats/0/category", json!("X"), Some("each is added (1): \"X\"")),
        (
            "/categories",
            json!([{"name": "A"}, {"name": "B"}, {"name": "A"}]),
            Some("imported once (1): \"A\""),
        ),
        ("/zones/0/rows/0/seats/0/category", json!(" b"), None),
        ("/zones/1/rows/0/seats/0/seat_guid", json!(null), None),
        ("/zones/1/rows/0/seats/0/seat_number", json!(7), None),
        ("/zones/0/areas/0/text/text", json!("Main\nStage"), None),
        ("/zones/1/name", json!(null), None),
        ("/name", json!(""), None),
    ] {
        let mut plan = plan();
        *plan.pointer_mut(pointer).unwrap() = value;
        let imported = crate::import(&plan);
        assert_eq!(imported.venue.capacity(), 7);
        assert_eq!(
            imported.warnings.len(),
            usize::from(warning.is_some()),
            "{pointer}: {:?}",
            imported.warnings
        );
        assert!(warning.is_none_or(|end| imported.warnings[0].ends_with(end)), "{:?}", imported.warnings);
    }
}

#[test]
fn category_in_another_normal_form_is_the_same() {
    let file = plan().to_string().replace("\"B\"", "\"R\u{1109}\u{1165}\u{11a8}\"").replacen(
        "R\u{1109}\u{1165}\u{11a8}",
        "R석",
        1,
    );
    let imported = try_import(file).unwrap();
    assert_eq!((imported.venue.seat(SeatIndex(0)).unwrap().category, imported.warnings.len()), ("R석", 0));
}

#[test]
fn labels_of_rows_and_all_areas_are_kept() {
    let mut plan = plan();
    plan["zones"][0]["rows"][1]["row_label"] = json!("Tisch %s");
    plan["zones"][0]["rows"][1]["seat_label"] = json!("Platz %s");
    plan["zones"][0]["areas"] = json!(vec![json!({"shape": "circle", "circle": {"radius": 5}}); 10_000]);
    let venue = import(&plan).unwrap();
    assert_eq!(venue.areas.len(), 10_000);
    let labels = [1, 2, 5, 6]
        .map(|seat| venue.worded_labels(SeatIndex(seat)))
        .map(|(row, seat)| format!("{row}/{seat}"));
    assert_eq!(labels, ["/", "Tisch 1/Platz 1-4", "Tisch 1/Platz 1-1", "/"]);
}

#[test]
fn plan_reads_the_same_in_every_unicode_encoding() {
    let text = plan().to_string().replace("Stalls", "1층");
    let (clean, marked) = (try_import(&text).unwrap().venue, format!("\u{feff}\r\n{text}"));
    let utf16 = |bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
    for file in [marked.clone().into_bytes(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)] {
        assert_eq!(try_import(file).unwrap().venue, clean);
    }
    assert_eq!(
        try_import(b"{\"name\": \"\xb0\xa1\"}").unwrap_err(),
        "line 1 is not valid UTF-8; save the file as UTF-8"
    );
}

#[test]
fn document_that_is_no_plan_or_beyond_a_limit_is_refused_with_the_cause() {
    let areas = |count: usize| format!(r#"{{"zones":[{{"areas":[{}{{}}]}}]}}"#, "{},".repeat(count));
    for (file, cause) in [
        ("{\n\"name\": \"x\",,}".to_owned(), "not JSON: key must be a string at line 2 column 13"),
        ("  \n".to_owned(), "the seating plan is empty"),
        (r#"{"name":"x","categories":[]}"#.to_owned(), "missing field `zones` at line 1 column 28"),
        (
            r#"{"name":"[[[[[[[[[[\"[","zones":1}"#.to_owned(),
            "zones: invalid type: integer `1`, expected a sequence",
        ),
        (
            r#"{"zones":[{"areas":[[],[]]}]}"#.to_owned(),
            "zones[0].areas[0]: invalid type: sequence, expected an object",
        ),
        (
            r#"{"categories":{"list":[]},"subChart":{"rows":[]}}"#.to_owned(),
            "the file is a seats.io chart, which cannot be imported; use a JSON",
        ),
        ("%PDF-1.7".to_owned(), "the file is a PDF"),
        (format!(r#"{{"unknown":{}"#, "[".repeat(100_000)), "nested deeper than 64 levels at byte 74"),
        (areas(10_000), "zones[0].areas: more than 10000 of them"),
        (areas(10_000_000), "the plan has more than 1000000 JSON objects"),
        (
            "[".repeat(PLAN_BYTES_MAX + 1),
            "the seating plan has 33554433 bytes; at most 33554432 (32 MiB) are accepted",
        ),
    ] {
        let error = try_import(file).unwrap_err();
        assert!(error.starts_with(cause), "{error}");
    }
}
