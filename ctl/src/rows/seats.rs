//! Seats by what is written on them.

use earlybird_proto::v1::Seat;
use earlybird_tables::escape_controls;
use serde::Serialize;

use crate::names::short;
use crate::output::Shown;

/// Seats that were taken out of a sale, or put back.
#[derive(Debug, Serialize)]
pub(crate) struct ChosenSeats {
    performance: String,
    blocked: bool,
    /// By their numbers in the API.
    seats: Vec<u32>,
    /// Such as `Stalls, row B: 1, 2`.
    labels: Vec<String>,
}

impl ChosenSeats {
    pub(crate) fn blocked(performance: &str, seats: &[Seat]) -> Self {
        Self {
            performance: short(performance),
            blocked: true,
            seats: seats.iter().map(|seat| seat.seat).collect(),
            labels: label_seats(seats),
        }
    }

    pub(crate) fn unblocked(performance: &str, seats: &[Seat]) -> Self {
        Self { blocked: false, ..Self::blocked(performance, seats) }
    }
}

impl Shown for ChosenSeats {
    fn text(&self) -> String {
        let Self { performance, blocked, labels, .. } = self;
        let now = if *blocked { "out of the sale" } else { "back in the sale" };
        format!("{now} of {performance}: {}", escape_controls(&labels.join("; ")))
    }
}

/// The seats with these indexes, from all seats of a venue, in the order of the plan.
pub(crate) fn pick_seats(all: &[Seat], indexes: &[u32]) -> Vec<Seat> {
    let mut picked: Vec<Seat> =
        indexes.iter().filter_map(|index| all.get(*index as usize)).cloned().collect();
    picked.sort_by_key(|seat| seat.seat);
    picked
}

/// One text for each row or standing area. Only entry numbers are joined into ranges.
pub(crate) fn label_seats(seats: &[Seat]) -> Vec<String> {
    label_rows(seats, |seat| seat.standing)
}

/// As [`label_seats`], with ranges such as `5-12` in every row.
pub(crate) fn label_ranges(seats: &[Seat]) -> Vec<String> {
    label_rows(seats, |_| true)
}

fn label_rows(seats: &[Seat], may_join: fn(&Seat) -> bool) -> Vec<String> {
    let number = |seat: &Seat| seat.number.parse::<u32>().ok().map(u64::from);
    let follows = |one: &Seat, next: &Seat| {
        may_join(one) && number(one).is_some_and(|one| number(next) == Some(one + 1))
    };
    let rows = seats.chunk_by(|one, next| (&one.zone, &one.row) == (&next.zone, &next.row));
    let label = |row: &[Seat]| {
        let runs = row.chunk_by(follows).map(|run| match run {
            [first, .., last] => format!("{}-{}", first.number, last.number),
            _ => run[0].number.clone(),
        });
        let numbers = runs.collect::<Vec<_>>().join(", ");
        match &row[0] {
            Seat { zone, standing: true, .. } => format!("{zone}, standing: {numbers}"),
            Seat { zone, row, .. } => format!("{zone}, row {row}: {numbers}"),
        }
    };
    rows.map(label).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_see_rows() {
        let seat = |seat: u32, row: &str, number: &str| Seat {
            seat,
            zone: "Stalls".into(),
            row: row.into(),
            number: number.into(),
            ..Default::default()
        };
        let seats = [seat(0, "A", "1"), seat(1, "A", "2"), seat(9, "B", "1")];
        let blocked = ChosenSeats::blocked("performances/carmen", &seats);
        assert_eq!(blocked.text(), "out of the sale of carmen: Stalls, row A: 1, 2; Stalls, row B: 1");
        let unblocked = ChosenSeats::unblocked("performances/carmen", &seats[..1]);
        assert_eq!(unblocked.text(), "back in the sale of carmen: Stalls, row A: 1");
        assert_eq!(serde_json::to_value(&unblocked).expect("it serialises")["seats"], serde_json::json!([0]));
        assert_eq!(label_ranges(&seats), ["Stalls, row A: 1-2", "Stalls, row B: 1"]);
        let floor = ["1", "2", "3", "7"].map(|number| Seat {
            zone: "Floor".into(),
            standing: true,
            ..seat(0, "", number)
        });
        assert_eq!(label_seats(&floor), ["Floor, standing: 1-3, 7"]);
    }
}
