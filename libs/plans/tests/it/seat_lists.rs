//! Seat lists as seating plans.

use earlybird_plans::{FrontPoint, NamedFront, SeatingHints, Venue, apply_hints, import_plan};

use crate::{best_seat, try_import};

/// Each row as its label and its blocks of seat numbers, front first.
fn rows(venue: &Venue) -> Vec<String> {
    let block = |seats: &Vec<earlybird_engine::SeatIndex>| {
        seats.iter().map(|seat| &*venue.seat_labels[seat.as_usize()].number).collect::<Vec<_>>().join(" ")
    };
    let rows = venue.row_labels.iter().zip(&venue.layout.0.rows);
    rows.map(|(label, row)| {
        format!("{label}: {}", row.blocks.iter().map(block).collect::<Vec<_>>().join(" | "))
    })
    .collect()
}

fn list(rows: &[(&str, &[u32])]) -> String {
    let lines =
        rows.iter().flat_map(|(row, seats)| seats.iter().map(move |seat| format!("Stalls,{row},{seat},R\n")));
    format!("zone,row,seat,category\n{}", lines.collect::<String>())
}

#[test]
fn list_without_positions_is_laid_out_by_its_numbers() {
    let file = list(&[("1", &[1, 10, 11, 2, 3]), ("10", &[1, 3, 5]), ("2", &[5, 3, 1, 2, 4])]);
    let venue = try_import(file).unwrap().venue;
    assert_eq!(rows(&venue), ["1: 1 2 3 | 10 11", "2: 5 3 1 2 4", "10: 1 3 5"]);
    assert_eq!(
        best_seat(&try_import(list(&[("B", &[1, 2, 3]), ("A", &[1, 2, 3])])).unwrap().venue),
        "Stalls A 2"
    );
}

#[test]
fn positions_of_a_list_are_kept() {
    let venue = try_import("row;seat;x;y\nA;1;0;50\nA;2;10,5;50\nA;3;21;50\nA;4;90;50\n").unwrap().venue;
    assert_eq!((rows(&venue), venue.seat_labels[1].x_hundredths), (vec!["A: 1 2 3 | 4".to_owned()], 10_50));
}

#[test]
fn other_spellings_of_a_name_are_the_same_zone_and_category() {
    let imported =
        try_import("[Seats]\n구역,열,좌석,등급\nStalls,A,1,VIP\nstalls ,a,2,vip\nSTALLS,A,2,Vip\n").unwrap();
    let layout = &imported.venue.layout.0;
    assert_eq!((layout.zones.len(), layout.rows.len(), layout.categories.len()), (1, 1, 1));
    let refusal = earlybird_plans::require_distinct_labels(&imported.venue).unwrap_err().to_string();
    assert!(refusal.contains(r#"zone "Stalls", row "A" and number "2", so"#), "{refusal}");
}

#[test]
fn fault_of_a_list_names_its_line() {
    let error = try_import(format!("row,seat\nA,1\nA,{}\n", "9".repeat(201))).unwrap_err();
    assert_eq!(error, "line 3: the seat has 201 bytes; at most 200 are accepted");
    assert!(
        try_import("seats!").unwrap_err().starts_with("the file is not JSON, so it is read as a seat list: ")
    );
}

#[test]
fn leftovers_of_exports_are_read_or_named() {
    let imported = try_import("zone,row,seat\nBox,1.0,2.0\nBox,1,１\nBox.,1,1\n").unwrap();
    assert_eq!(rows(&imported.venue), ["1: １ 2", "1: 1"]);
    assert!(imported.warnings[1].ends_with("(1): \"Box\" and \"Box.\""), "{:?}", imported.warnings);
    assert!(
        try_import("row,seat\nA,#REF!\n").unwrap_err().contains("line 2: seat has the formula error #REF!")
    );
    assert_eq!(try_import("```csv\nrow,seat\nA,1\n```").unwrap().venue.capacity(), 1);
    assert!(try_import("// hall\n{}").unwrap_err().starts_with("not JSON: expected value at line 1"));
}

#[test]
fn doubtful_parts_of_a_list_are_named() {
    let file =
        "층,구역,열,좌석,등급,Kategorie\n1층,A,1,1,R,x\n1층,,1,2,R,x\n1층,A,2,1-20,R,x\n1층,A,3,1~20,R,x\n";
    assert_eq!(
        try_import(file).unwrap().warnings,
        [
            "columns that are not read (2): \"층\", \"Kategorie\"",
            "seats without a zone, although others have one (1): line 3",
            "seat numbers that look like ranges; each is one seat, so write one line for each seat (2): line 4, line 5",
        ]
    );
}

#[test]
fn wheelchair_column_marks_seats_of_any_category() {
    let places = |layout: &earlybird_engine::Layout| {
        layout.seats.iter().map(|seat| seat.is_for_wheelchair).collect::<Vec<_>>()
    };
    for [yes, no] in [["yes", "no"], ["x", ""], ["O", "X"], ["Rollstuhl", ""]] {
        let imported = try_import(format!(
            "row,seat,category,wheelchair,companion\nA,2,R,{yes},\nA,1,R,{no},\nA,3,R,{no},yes\n"
        ))
        .unwrap();
        let mut venue = imported.venue;
        assert_eq!(
            (places(&venue.layout.0), imported.warnings),
            (vec![false, true, false], Vec::new()),
            "{yes}"
        );
        assert_eq!(venue.layout.0.companions.len(), 1);
        venue.complete_layout().unwrap();
        assert_eq!(places(&venue.layout.0), [false, true, false]);
        assert_eq!(places(&apply_hints(&venue, &SeatingHints::default()).unwrap()), [false, true, false]);
    }
    let unclear = try_import("row,seat,category,wheelchair\nA,1,R,maybe\n").unwrap().warnings;
    assert_eq!(unclear, ["values of wheelchair that are neither yes nor no; each is ignored (1): line 2"]);
}

#[test]
fn list_without_positions_gets_a_stage_before_its_first_row() {
    for (rows, is_above) in [(["A", "B", "C"], true), (["Back", "B", "A"], false)] {
        let imported = try_import(list(&rows.map(|row| (row, &[1, 2, 3][..])))).unwrap();
        let [stage] = &imported.venue.areas[..] else { panic!("{:?}", imported.venue.areas) };
        let is_beyond =
            |y: i32| imported.venue.seat_labels.iter().all(|seat| (y < seat.y_hundredths) == is_above);
        assert!(stage.corners.iter().all(|(_, y)| is_beyond(*y)), "{stage:?}");
        assert_eq!(
            (&*stage.text.as_ref().unwrap().text, best_seat(&imported.venue).as_str()),
            ("Stage", "Stalls A 2")
        );
    }
    let venue = try_import("row,seat,category,capacity\nA,1,R,\n,,GA,9\n").unwrap().venue;
    assert!(
        venue
            .seat_labels
            .iter()
            .all(|place| venue.areas[0].corners.iter().all(|(_, y)| *y < place.y_hundredths))
    );
    let named =
        SeatingHints { front: FrontPoint::new(0.0, 900.0).map(NamedFront::Point), ..SeatingHints::default() };
    assert_eq!(import_plan(b"row,seat\nA,1", &named).unwrap().venue.areas, []);
    assert_eq!(try_import("row,seat,x,y\nA,1,0,0").unwrap().venue.areas, []);
}
