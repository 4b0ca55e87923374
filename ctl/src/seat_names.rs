//! Finds the seats that a person names: by label, or by zone, row, number and category.

use std::cell::OnceCell;
use std::collections::{BTreeSet, HashMap};

use earlybird_proto::v1::Seat;
use earlybird_text::names::{Matching, comparison_key, find_name};

use crate::spelling::suggest;

/// Most names that an error lists.
const LISTED_MAX: usize = 12;

/// One item of a list of seats.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum SeatSelection {
    /// Such as `Stalls/A/3`, or `Stalls/A/3-6` for several seats.
    Label(String),
    Group(SeatGroup),
}

/// The seats that match every field that is given.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct SeatGroup {
    pub(crate) zone: Option<String>,
    pub(crate) category: Option<String>,
    pub(crate) rows: Vec<String>,
    /// Each is a number such as `7`, or a range such as `1-10`.
    pub(crate) numbers: Vec<String>,
}

/// All seats of a venue, in the order of their indexes.
pub(crate) struct SeatNames {
    seats: Vec<Seat>,
    by_label: OnceCell<HashMap<String, Vec<u32>>>,
}

impl SeatNames {
    pub(crate) fn new(seats: Vec<Seat>) -> Self {
        Self { seats, by_label: OnceCell::new() }
    }

    pub(crate) fn all(&self) -> &[Seat] {
        &self.seats
    }

    /// The indexes of at least one seat. The error names the part that matches none.
    pub(crate) fn select(&self, selection: &SeatSelection) -> Result<Vec<u32>, String> {
        match selection {
            SeatSelection::Label(label) => self.find_labelled(label),
            SeatSelection::Group(group) => self.find_group(group),
        }
    }

    /// A label that a seat has is never read as a range.
    pub(crate) fn find_labelled(&self, label: &str) -> Result<Vec<u32>, String> {
        let (start, number) = label.split_at(label.rfind('/').map_or(0, |slash| slash + 1));
        match read_range(number) {
            Some((first, last)) if self.find_candidates(label).is_empty() => {
                (first..=last).map(|number| self.find_one(&format!("{start}{number}"))).collect()
            }
            _ => Ok(vec![self.find_one(label)?]),
        }
    }

    fn find_candidates(&self, label: &str) -> &[u32] {
        let by_label = self.by_label.get_or_init(|| {
            let mut by_label: HashMap<String, Vec<u32>> = HashMap::new();
            for seat in &self.seats {
                for label in list_labels(seat) {
                    by_label.entry(comparison_key(&label, Matching::Name)).or_default().push(seat.seat);
                }
            }
            by_label
        });
        by_label.get(&comparison_key(label, Matching::Name)).map_or(&[], Vec::as_slice)
    }

    fn find_one(&self, label: &str) -> Result<u32, String> {
        let mut found: Vec<&Seat> =
            self.find_candidates(label).iter().filter_map(|index| self.seats.get(*index as usize)).collect();
        // A hall may have the rows "a" and "A".
        let is_exact = |seat: &&Seat| list_labels(seat).iter().any(|known| known == label);
        if found.iter().any(is_exact) {
            found.retain(is_exact);
        }
        match found.as_slice() {
            [seat] => Ok(seat.seat),
            [] => {
                let example = self.seats.first().map(write_label).unwrap_or_default();
                Err(format!("the venue has no seat {label}; its first seat is {example}"))
            }
            several => Err(format!(
                "{label} matches several seats: {}",
                list_names(several.iter().map(|seat| write_label(seat)))
            )),
        }
    }

    fn find_group(&self, group: &SeatGroup) -> Result<Vec<u32>, String> {
        let mut seats: Vec<&Seat> = self.seats.iter().collect();
        keep_named(&mut seats, "zone", group.zone.as_slice(), |seat| &seat.zone)?;
        keep_named(&mut seats, "row", &group.rows, |seat| &seat.row)?;
        keep_named(&mut seats, "category", group.category.as_slice(), |seat| &seat.category)?;
        if group.numbers.is_empty() {
            return Ok(seats.iter().map(|seat| seat.seat).collect());
        }
        let mut found = Vec::new();
        for number in &group.numbers {
            let (before, range) = (found.len(), read_range(number));
            let is_named = |seat: &&&Seat| {
                seat.number.eq_ignore_ascii_case(number)
                    || range
                        .zip(seat.number.parse::<u32>().ok())
                        .is_some_and(|((first, last), own)| (first..=last).contains(&own))
            };
            found.extend(seats.iter().filter(is_named).map(|seat| seat.seat));
            if found.len() == before {
                return Err(format!("no seat has the number {number} there"));
            }
        }
        Ok(found)
    }
}

/// Keeps the seats that have one of the `typed` names, or all if there is no name.
fn keep_named(
    seats: &mut Vec<&Seat>,
    what: &str,
    typed: &[String],
    name_of: fn(&Seat) -> &str,
) -> Result<(), String> {
    if typed.is_empty() {
        return Ok(());
    }
    let known = Vec::from_iter(seats.iter().map(|seat| name_of(seat)).collect::<BTreeSet<&str>>());
    let mut wanted = BTreeSet::new();
    for name in typed {
        let index = find_name(&known, name).ok_or_else(|| {
            let hint = suggest(name, known.iter().copied()).unwrap_or_else(|| {
                format!("there are {}", list_names(known.iter().map(|name| format!("{name:?}"))))
            });
            format!("no seat has the {what} {name} there; {hint}")
        })?;
        wanted.insert(known[index]);
    }
    seats.retain(|seat| wanted.contains(name_of(seat)));
    Ok(())
}

fn read_range(text: &str) -> Option<(u32, u32)> {
    let (first, last) = text.split_once(['-', '–', '~'])?;
    let (first, last) = (first.trim().parse().ok()?, last.trim().parse().ok()?);
    (first <= last).then_some((first, last))
}

fn list_names(names: impl ExactSizeIterator<Item = String>) -> String {
    let more = if names.len() > LISTED_MAX { ", …" } else { "" };
    names.take(LISTED_MAX).collect::<Vec<_>>().join(", ") + more
}

/// Such as `Stalls/A/3`, or `Floor/120` for a standing place.
pub(crate) fn write_label(Seat { zone, row, number, standing, .. }: &Seat) -> String {
    if *standing { format!("{zone}/{number}") } else { format!("{zone}/{row}/{number}") }
}

/// Every text that names a seat.
pub(crate) fn list_labels(seat: &Seat) -> Vec<String> {
    let Seat { zone, row, number, .. } = seat;
    let mut labels = vec![write_label(seat), number.clone()];
    if seat.standing {
        labels.push(format!("{zone}, entry {number}"));
    } else {
        labels.extend([format!("{zone}, row {row}, seat {number}"), format!("{row}/{number}")]);
    }
    labels
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Stalls A 1-3 and B 1-3, Circle A 1-3, and three standing places.
    fn hall() -> SeatNames {
        let rows = [("Stalls", "A", "VIP"), ("Stalls", "B", "R"), ("Circle", "A", "R"), ("Floor", "", "GA")];
        let places = rows.into_iter().flat_map(|row| (1..=3).map(move |number| (row, number)));
        let seats = (0..).zip(places).map(|(seat, ((zone, row, category), number))| Seat {
            seat,
            zone: zone.into(),
            row: row.into(),
            number: number.to_string(),
            category: category.into(),
            standing: row.is_empty(),
            ..Default::default()
        });
        SeatNames::new(seats.collect())
    }

    #[test]
    fn a_label_names_one_seat_or_a_range() {
        let hall = hall();
        for (label, seats) in
            [("circle/a/2", &[7][..]), ("B/1", &[3]), ("Floor/2-3", &[10, 11]), ("B/1-3", &[3, 4, 5])]
        {
            assert_eq!(hall.find_labelled(label).as_deref(), Ok(seats), "{label}");
        }
        for (label, cause) in [
            ("A/1", "A/1 matches several seats: Stalls/A/1, Circle/A/1"),
            ("B/2-4000000000", "the venue has no seat B/4; its first seat is Stalls/A/1"),
            ("B/3-1", "the venue has no seat B/3-1; its first seat is Stalls/A/1"),
        ] {
            assert_eq!(hall.find_labelled(label), Err(cause.to_owned()));
        }
    }

    #[test]
    fn every_name_in_a_group_must_match_a_seat() {
        let find = |zone: Option<&str>, category: Option<&str>, rows: &[&str], numbers: &[&str]| {
            let owned = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
            let (zone, category) = (zone.map(str::to_owned), category.map(str::to_owned));
            hall().find_group(&SeatGroup { zone, category, rows: owned(rows), numbers: owned(numbers) })
        };
        assert_eq!(find(Some("floor"), None, &[], &["1-2"]), Ok(vec![9, 10]));
        assert_eq!(find(None, Some("r"), &["a", "B"], &["3"]), Ok(vec![5, 8]));
        for (found, cause) in [
            (find(Some("Stals"), None, &[], &[]), "no seat has the zone Stals there; did you mean Stalls?"),
            (find(Some("Circle"), None, &["A", "B"], &[]), "no seat has the row B there; there are \"A\""),
            (find(Some("Floor"), None, &[], &["1", "4-9"]), "no seat has the number 4-9 there"),
        ] {
            assert_eq!(found, Err(cause.to_owned()));
        }
    }
}
