//! Turns the seats that the allotments of a file name into the indexes of the API, and describes their changes.

use std::collections::{BTreeSet, HashMap};

use earlybird_proto::v1::{Allotment, Performance, Seat};

use super::steps::Review;
use crate::rows::{label_ranges, pick_seats};
use crate::sale_file::{FieldChange, Section};
use crate::seat_names::{SeatNames, SeatSelection, write_label};

/// Most rows that a change names.
const ROWS_SHOWN_MAX: usize = 3;

/// The seats of a venue. The dates of a run share their allotments, so each selection is looked up once.
pub(super) struct VenueSeats {
    names: SeatNames,
    selected: HashMap<SeatSelection, Result<Vec<u32>, String>>,
}

impl VenueSeats {
    /// `seats` is empty for a venue that has an error of its own.
    pub(super) fn new(seats: Vec<Seat>) -> Self {
        Self { names: SeatNames::new(seats), selected: HashMap::new() }
    }

    /// Sets the seats of the file's allotments. Returns false if some cannot be found, or are in two allotments.
    pub(super) fn allot(
        &mut self,
        section: &Section,
        allotments: &mut [Allotment],
        review: &mut Review,
    ) -> bool {
        if self.names.all().is_empty() {
            return false;
        }
        let (mut owners, mut is_valid) = (HashMap::new(), true);
        for index in 0..allotments.len() {
            let mut seats = BTreeSet::new();
            for (path, selection) in section.read_selections(&format!("allotments[{index}].seats")) {
                let found = self
                    .selected
                    .entry(selection)
                    .or_insert_with_key(|selection| self.names.select(selection));
                let cause = found.as_ref().map_or_else(
                    |cause| Some(cause.clone()),
                    |found| {
                        seats.extend(found);
                        let shared =
                            found.iter().find(|seat| *owners.entry(**seat).or_insert(index) != index)?;
                        let label = write_label(self.names.all().get(*shared as usize)?);
                        Some(format!("{label} is in the allotment {} already", allotments[owners[shared]].id))
                    },
                );
                if let Some(cause) = cause {
                    section.add_fault(&mut review.faults, &path, format!("{path}: {cause}"));
                    is_valid = false;
                }
            }
            allotments[index].seats = seats.into_iter().collect();
        }
        is_valid
    }

    /// One change for each allotment that gets other seats.
    pub(super) fn compare(&self, before: &Performance, after: &Performance) -> Vec<FieldChange> {
        let ids: BTreeSet<&String> =
            before.allotments.iter().chain(&after.allotments).map(|found| &found.id).collect();
        let changes = ids.into_iter().filter_map(|id| {
            let [before, after] = [before, after].map(|performance| {
                let allotment = performance.allotments.iter().find(|allotment| allotment.id == *id);
                allotment.iter().flat_map(|allotment| &allotment.seats).copied().collect::<BTreeSet<u32>>()
            });
            (before != after).then(|| FieldChange {
                field: format!("allotments {id} seats"),
                before: self.describe(before),
                after: self.describe(after),
            })
        });
        changes.collect()
    }

    fn describe(&self, seats: BTreeSet<u32>) -> String {
        if seats.is_empty() {
            return String::new();
        }
        let seats = Vec::from_iter(seats);
        let mut rows = label_ranges(&pick_seats(self.names.all(), &seats));
        if rows.len() > ROWS_SHOWN_MAX {
            rows.splice(ROWS_SHOWN_MAX.., ["…".to_owned()]);
        }
        format!("{} ({})", seats.len(), rows.join("; "))
    }
}
