use earlybird_engine::SeatIndex;
use earlybird_plans::{SeatFilter, Venue};
use serde_json::json;

use crate::{import, try_import};

fn hall() -> Venue {
    let row = |name: &str, y: u32, numbers: &[&str]| {
        let seat =
            |(x, number)| json!({"seat_number": number, "position": {"x": 25 * x, "y": y}, "category": "S"});
        json!({"row_number": name, "seats": Vec::from_iter(numbers.iter().enumerate().map(seat))})
    };
    let plan = json!({"zones": [
        {"name": "Stalls", "rows": [row("A", 0, &["1", "2", "12"]), row("a", 30, &["1"]), row("B", 60, &["1"])]},
        {"name": "Box 1/2", "rows": [row("Row 1", 90, &["3b"])]},
        {"name": "Loge, Süd", "rows": [row("가", 120, &["1"])]},
        {"name": "Circle", "rows": [row("A", 150, &["1"])]},
    ]});
    import(&plan).venue
}

fn find(venue: &Venue, filter: &SeatFilter) -> Vec<String> {
    let mut labels: Vec<String> =
        filter.find_seats(venue).into_iter().map(|seat| venue.seat(seat).unwrap().full_label()).collect();
    labels.sort();
    labels
}

fn by_label(label: &str) -> SeatFilter {
    SeatFilter { label: label.into(), ..SeatFilter::default() }
}

#[test]
fn label_is_found_in_each_form_that_the_product_prints() {
    let hall = hall();
    for label in [
        "Stalls/A/2",
        "Stalls, row A, seat 2",
        "Stalls, row A: 2",
        "Stalls A 2",
        " STALLS  Row a Seat 2\u{200b}",
    ] {
        assert_eq!(find(&hall, &by_label(label)), ["Stalls, row A, seat 2"], "{label}");
    }
    assert_eq!(find(&hall, &by_label("box 1/2/row 1/3B")), ["Box 1/2, row Row 1, seat 3b"]);
    assert_eq!(find(&hall, &by_label("loge, su\u{308}d/\u{1100}\u{1161}/1")), ["Loge, Süd, row 가, seat 1"]);
    for label in ["Stalls/A", "Stalls/A/3", "Stalls/A/1/2", "Stall/A/1", "A/2", "///", " "] {
        assert!(find(&hall, &by_label(label)).is_empty(), "{label}");
    }
}

#[test]
fn every_seat_is_found_by_its_own_label_and_guid() {
    let club = try_import(include_str!("../../../../venues/club.json")).unwrap().venue;
    for venue in [hall(), club, try_import("row,seat\nA,1\nA,2\n").unwrap().venue] {
        for seat in (0..venue.capacity() as u32).map(SeatIndex) {
            let view = venue.seat(seat).unwrap();
            let by_guid = SeatFilter { guid: view.label.guid.to_string(), ..SeatFilter::default() };
            for filter in [by_label(&view.full_label()), by_guid] {
                assert_eq!(filter.find_seats(&venue), [seat], "{filter:?}");
            }
        }
    }
}

#[test]
fn exact_name_wins_and_filters_combine() {
    let hall = hall();
    let by_names = |zone: &str, row: &str, number: &str| {
        let (zone, row, number) = (zone.into(), row.into(), number.into());
        find(&hall, &SeatFilter { zone, row, number, ..SeatFilter::default() })
    };
    assert_eq!(by_names("", "A", "1"), ["Circle, row A, seat 1", "Stalls, row A, seat 1"]);
    assert_eq!(by_names("Stalls", "a", ""), ["Stalls, row a, seat 1"]);
    assert_eq!(by_names("stalls", "a", "1"), ["Stalls, row A, seat 1", "Stalls, row a, seat 1"]);
    assert_eq!(by_names("", "", "3B"), ["Box 1/2, row Row 1, seat 3b"]);
    assert!(find(&hall, &SeatFilter { zone: "Circle".into(), ..by_label("Stalls/A/1") }).is_empty());
}

#[test]
fn only_zone_need_not_be_named() {
    let venue = try_import("zone,row,seat\nMain,A,1\nMain,A,2\n").unwrap().venue;
    for label in ["A/2", "row A, seat 2", "Main/A/2"] {
        assert_eq!(find(&venue, &by_label(label)), ["Main, row A, seat 2"], "{label}");
    }
}
