//! Turns the seats that allotments and seat notes name into the indexes of the API, and describes their changes.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use earlybird_proto::Reason;
use earlybird_proto::v1::{DateGroup, Performance, Seat};

use super::request::list_groups;
use super::review::Review;
use crate::commands::seats::read_seats;
use crate::connect::Node;
use crate::failure::Failure;
use crate::rows::{label_ranges, pick_seats};
use crate::sale_file::{FieldChange, SaleFile, Section};
use crate::seat_names::{SeatNames, SeatSelection, write_label};

/// Most rows that a change names.
const ROWS_SHOWN_MAX: usize = 3;

/// The seats of each allotment and seat note, by a text such as `allotments house`.
pub(super) type NamedSeats = BTreeMap<String, Vec<u32>>;

/// The seats of the venues of a file's dates. Only a venue with a list of seats is read.
pub(super) struct SeatLists {
    own_venue: String,
    by_venue: HashMap<String, VenueSeats>,
    is_complete: bool,
}

/// The dates of a run share their lists, so each selection is looked up once.
struct VenueSeats {
    /// Empty for a venue that has an error of its own.
    names: SeatNames,
    selected: HashMap<SeatSelection, Result<Vec<u32>, String>>,
}

impl SeatLists {
    /// `new_seats` are those of the file's venue, if the node does not have it yet.
    pub(super) fn new(own_venue: &str, new_seats: Option<Vec<Seat>>) -> Self {
        let by_venue =
            new_seats.map(|seats| (own_venue.to_owned(), VenueSeats::new(seats))).into_iter().collect();
        Self { own_venue: own_venue.to_owned(), by_venue, is_complete: true }
    }

    /// Whether every list has its seats.
    pub(super) fn is_complete(&self) -> bool {
        self.is_complete
    }

    /// Sets the seats of each list. A list with an error is no longer stated, because the node would only repeat it.
    pub(super) async fn select_seats(
        &mut self,
        on: &Node,
        file: &SaleFile,
        groups: &mut [DateGroup],
        review: &mut Review,
    ) -> Result<(), Failure> {
        for (dates, group) in list_groups(file).zip(groups) {
            let (Some(terms), Some(stated)) = (&mut group.terms, &mut group.stated) else { continue };
            let allotments =
                terms.allotments.iter_mut().map(|it| (format!("the allotment {}", it.id), &mut it.seats));
            let notes =
                terms.seat_notes.iter_mut().map(|it| (format!("the note {:?}", it.text), &mut it.seats));
            let lists = [("allotments", Vec::from_iter(allotments)), ("seat_notes", Vec::from_iter(notes))];
            for (list, items) in lists.into_iter().filter(|(_, items)| !items.is_empty()) {
                if !self.read_venue(on, &terms.venue).await?.select(&dates[0], list, items, review) {
                    stated.paths.retain(|path| path != list);
                    self.is_complete = false;
                }
            }
        }
        Ok(())
    }

    async fn read_venue(&mut self, on: &Node, stated: &str) -> Result<&mut VenueSeats, Failure> {
        let name = if stated.is_empty() { &self.own_venue } else { stated };
        let mut seats = Vec::new();
        if !self.by_venue.contains_key(name) {
            seats = match read_seats(on, name.to_owned()).await {
                // The node reports such a venue with the date.
                Err(Failure::NotFound(..) | Failure::Refused(Reason::InvalidField, _)) => Vec::new(),
                read => read?,
            };
        }
        Ok(self.by_venue.entry(name.to_owned()).or_insert_with(|| VenueSeats::new(seats)))
    }

    /// One change for each allotment or note that gets other seats.
    pub(super) fn compare(&self, venue: &str, versions: &[NamedSeats; 2]) -> Vec<FieldChange> {
        let all = self.by_venue.get(venue).map_or(&[][..], |seats| seats.names.all());
        let names: BTreeSet<&String> = versions.iter().flat_map(NamedSeats::keys).collect();
        let changes = names.into_iter().filter_map(|name| {
            let [before, after] =
                versions.each_ref().map(|lists| lists.get(name).map_or(&[][..], Vec::as_slice));
            (before != after).then(|| FieldChange {
                field: format!("{name} seats"),
                before: describe_seats(all, before),
                after: describe_seats(all, after),
            })
        });
        changes.collect()
    }
}

impl VenueSeats {
    fn new(seats: Vec<Seat>) -> Self {
        Self { names: SeatNames::new(seats), selected: HashMap::new() }
    }

    /// Fills the seats of `items`, each of which has its name for people. Returns false if some seats cannot be found,
    /// or are in two items.
    fn select(
        &mut self,
        section: &Section,
        list: &str,
        items: Vec<(String, &mut Vec<u32>)>,
        review: &mut Review,
    ) -> bool {
        if self.names.all().is_empty() {
            return false;
        }
        let (names, lists): (Vec<String>, Vec<&mut Vec<u32>>) = items.into_iter().unzip();
        let (mut owners, mut is_valid) = (HashMap::new(), true);
        for (index, own) in lists.into_iter().enumerate() {
            let mut seats = BTreeSet::new();
            for (path, selection) in section.read_selections(&format!("{list}[{index}].seats")) {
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
                        Some(format!("{label} is in {} already", names[owners[shared]]))
                    },
                );
                if let Some(cause) = cause {
                    section.add_fault(&mut review.faults, &path, format!("{path}: {cause}"));
                    is_valid = false;
                }
            }
            *own = seats.into_iter().collect();
        }
        is_valid
    }
}

/// Takes the seats out of a date's allotments and notes, so that they can be shown with their labels.
pub(super) fn take_seat_lists(terms: &mut Performance) -> NamedSeats {
    let allotments = terms.allotments.iter_mut().map(|it| (format!("allotments {}", it.id), &mut it.seats));
    let notes = terms.seat_notes.iter_mut().map(|it| (format!("seat_notes {}", it.text), &mut it.seats));
    let mut lists = NamedSeats::new();
    for (name, seats) in allotments.chain(notes) {
        let list = lists.entry(name).or_default();
        list.append(seats);
        list.sort_unstable();
    }
    lists
}

fn describe_seats(all: &[Seat], seats: &[u32]) -> String {
    if seats.is_empty() {
        return String::new();
    }
    let mut rows = label_ranges(&pick_seats(all, seats));
    if rows.len() > ROWS_SHOWN_MAX {
        rows.splice(ROWS_SHOWN_MAX.., ["…".to_owned()]);
    }
    if rows.is_empty() { seats.len().to_string() } else { format!("{} ({})", seats.len(), rows.join("; ")) }
}
