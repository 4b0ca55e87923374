//! The `seats` of an allotment in a file.

use super::SaleFile;
use crate::seat_names::{SeatGroup, SeatSelection};

fn read(seats: &str) -> Result<Vec<SeatSelection>, String> {
    let text = format!(
        "venue = {{ id = 'hall', time_zone = 'UTC' }}\n[[performances]]\nid = 'gig'\nallotments = [{{ id = 'a', seats = {seats} }}]"
    );
    let file = SaleFile::parse("sale.toml", &text, None).unwrap();
    if !file.faults.is_empty() {
        return Err(file.faults.list());
    }
    Ok(file.performances[0]
        .read_selections("allotments[0].seats")
        .into_iter()
        .map(|(_, item)| item)
        .collect())
}

#[test]
fn seats_are_labels_or_groups() {
    let group = SeatGroup {
        rows: vec!["1".into(), "B".into()],
        numbers: vec!["1-4".into(), "600".into()],
        ..SeatGroup::default()
    };
    let expected = vec![SeatSelection::Label("A/3".into()), SeatSelection::Group(group)];
    assert_eq!(read("['A/3', { row = [1, 'B'], numbers = '1-4, 600' }]"), Ok(expected));
}

#[test]
fn unclear_seats_are_refused_on_their_line() {
    for (seats, cause) in [
        ("[1, 2]", "a list of seats is needed"),
        ("[{}]", "a list of seats is needed"),
        ("'A/3'", "a list of seats is needed"),
        ("[{ rows = 'A' }]", "there is no field `rows` here"),
        ("[{ numbers = '1-1,500' }]", "\"1-1,500\" is ambiguous"),
    ] {
        let said = read(seats).unwrap_err();
        assert!(said.starts_with(&format!("sale.toml:4: {cause}")), "{said}");
    }
}
