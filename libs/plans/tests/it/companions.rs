//! Companion seats and their wheelchair places.

use earlybird_engine::SeatIndex;
use earlybird_plans::ImportedPlan;
use serde_json::json;

use crate::{import, try_import};

fn ties(imported: &ImportedPlan) -> Vec<(u32, u32)> {
    assert_eq!(imported.venue.layout.0.check(), Ok(()));
    let tie = |seat: u32| Some((seat, imported.venue.seat(SeatIndex(seat))?.companion_of?.0));
    (0..imported.venue.capacity() as u32).filter_map(tie).collect()
}

fn import_row(categories: &[&str]) -> ImportedPlan {
    let lines = (1..).zip(categories).map(|(seat, category)| format!("A,{seat},{category}\n"));
    try_import(format!("row,seat,category\n{}", lines.collect::<String>())).unwrap()
}

#[test]
fn each_companion_seat_gets_its_nearest_wheelchair_place() {
    assert_eq!(
        ties(&import_row(&["휠체어석", "동반석", "R", "R", "보호자석", "휠체어석"])),
        [(1, 0), (4, 5)]
    );
    assert_eq!(ties(&import_row(&["Carer", "Wheelchair", "Carer", "Wheelchair"])), [(0, 1), (2, 3)]);
    assert_eq!(ties(&import_row(&["Wheelchair", "Carer", "Wheelchair", "Carer"])), [(1, 0), (3, 2)]);
}

#[test]
fn place_in_the_same_zone_is_preferred() {
    let file =
        "zone,row,seat,category,x,y\nA,1,1,Wheelchair,0,0\nB,Begleitung,1,R,5,0\nB,1,1,Wheelchair,90,0\n";
    assert_eq!(ties(&try_import(file).unwrap()), [(1, 2)]);
}

#[test]
fn companion_seat_is_no_wheelchair_place_whatever_its_name() {
    let imported = import_row(&["Wheelchair", "Wheelchair companion"]);
    let marked: Vec<bool> = imported.venue.layout.0.seats.iter().map(|seat| seat.is_for_wheelchair).collect();
    assert_eq!((ties(&imported), marked), (vec![(1, 0)], vec![true, false]));
}

#[test]
fn column_or_field_overrides_the_names() {
    let file = "row,seat,category,companion\nA,1,Wheelchair,\nA,2,R,Yes\nA,3,Carer,no\nA,4,R,maybe\n";
    let imported = try_import(file).unwrap();
    assert_eq!(ties(&imported), [(1, 0)]);
    assert!(imported.warnings[0].ends_with("ignored (1): \"maybe\""), "{:?}", imported.warnings);
    let seat = |x: i32, category, companion| json!({"position": {"x": x, "y": 0}, "category": category, "companion": companion});
    let seats = [seat(0, "ADA", json!(null)), seat(9, "R", json!(true)), seat(18, "R", json!({"of": [1]}))];
    assert_eq!(ties(&import(&json!({"zones": [{"rows": [{"seats": seats}]}]}))), [(1, 0)]);
}

#[test]
fn companion_seat_without_a_wheelchair_place_is_named() {
    let imported = import_row(&["R", "Companion"]);
    assert_eq!((ties(&imported), &imported.venue.extension), (vec![], &None));
    assert_eq!(
        imported.warnings,
        ["companion seats without a wheelchair place; each is sold like other seats (1): \"row A, seat 2\""]
    );
}
