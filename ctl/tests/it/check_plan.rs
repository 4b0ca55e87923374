//! `check-plan`, which needs no node.

use super::{NOBODY, check_unsent, run};

#[test]
fn plan_is_counted_and_drawn_without_a_node() {
    let folder = tempfile::tempdir().unwrap();
    let [list, svg] = ["seats.csv", "seats.svg"].map(|name| folder.path().join(name).display().to_string());
    std::fs::write(&list, "zone,row,seat,category\n<b>,A,1,R\n<b>,B,1,R\n<b>,B,2,Wheelchair\n").unwrap();
    let output = run(&[&NOBODY[..], &["check-plan", &list, "--svg", &svg, "--output", "json"]].concat());
    let shown: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!([&shown["seats"], &shown["rows"], &shown["wheelchair_places"]], [3, 2, 1]);
    assert_eq!(shown["best_seat"], "<b> row A seat 1");
    assert_eq!(shown["warnings"], serde_json::json!([]));
    let drawn = std::fs::read_to_string(svg).unwrap();
    assert_eq!(drawn.matches("<circle").count(), 3);
    assert!(drawn.contains("&lt;b&gt; row A seat 1, R: rank 1") && !drawn.contains("<b>"), "{drawn}");

    std::fs::write(&list, "row,seat,category\nA,1,R\nA,1,R\n").unwrap();
    check_unsent(&["check-plan", &list], 1, "their tickets would look alike");
    std::fs::write(&list, "{}").unwrap();
    check_unsent(&["check-plan", &list], 1, "seats.csv: missing field `zones`");
}

#[test]
fn unknown_heading_is_refused_with_the_flag_that_maps_it() {
    let folder = tempfile::tempdir().unwrap();
    let list = folder.path().join("seats.csv").display().to_string();
    std::fs::write(&list, "row,chair,category\nA,1,R\nA,2,R\n").unwrap();
    check_unsent(&["check-plan", &list], 1, "--column seat=HEADING");
    let output = run(&["check-plan", &list, "--column", "seat=chair", "--output", "json"]);
    let shown: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((&shown["seats"], &shown["warnings"]), (&serde_json::json!(2), &serde_json::json!([])));
}

#[test]
fn standing_areas_and_companion_seats_are_listed() {
    let folder = tempfile::tempdir().unwrap();
    let [list, svg] = ["seats.csv", "seats.svg"].map(|name| folder.path().join(name).display().to_string());
    let rows = "Stalls,A,1,Wheelchair,\nStalls,A,2,Companion,\nStalls,A,3,R,\nFloor,,,GA,500\n";
    std::fs::write(&list, format!("zone,row,seat,category,capacity\n{rows}")).unwrap();
    let output = run(&["check-plan", &list, "--svg", &svg, "--output", "json"]);
    let shown: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!([&shown["seats"], &shown["rows"], &shown["wheelchair_places"]], [503, 1, 1]);
    assert_eq!(
        shown["standing_areas"],
        serde_json::json!([{ "zone": "Floor", "category": "GA", "capacity": 500 }])
    );
    assert_eq!(shown["companion_seats"][0]["seat"], "Stalls, row A, seat 2");
    assert_eq!(shown["best_seat"], "Stalls row A seat 3");
    let drawn = std::fs::read_to_string(svg).unwrap();
    assert_eq!(drawn.matches("<circle").count(), 3);
    assert!(
        drawn.contains("Floor, GA: 500 standing places") && drawn.contains("companion seat</title>"),
        "{drawn}"
    );
}
