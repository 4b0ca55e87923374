//! Allotments and companion seats (I15).

use earlybird_engine::{HoldOrigin, SeatIndex, Settings};
use hashbrown::{HashMap, HashSet};

use super::Ledger;
use super::buyers::BuyerNumber;
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug, Default)]
pub(super) struct AllotmentBook {
    released: HashSet<String>,
    /// For each seat of an unreleased allotment, the position of that allotment in the terms.
    positions: HashMap<SeatIndex, usize>,
    /// How the hold of the current entry was made.
    pub(super) origin: HoldOrigin,
}

impl AllotmentBook {
    pub(super) fn new(settings: &Settings) -> Self {
        let mut book = Self::default();
        book.follow_terms(settings);
        book
    }

    pub(super) fn follow_terms(&mut self, settings: &Settings) {
        let allotments = settings.allotments();
        self.released.retain(|id| allotments.iter().any(|allotment| allotment.id == *id));
        self.positions.clear();
        for (position, allotment) in allotments.iter().enumerate() {
            if !self.released.contains(&allotment.id) {
                self.positions.extend(allotment.seats().map(|seat| (seat, position)));
            }
        }
    }
}

impl Ledger {
    /// The id of the seat's unreleased allotment; empty for a public seat.
    pub(in crate::audit) fn allotment_of(&self, seat: SeatIndex) -> &str {
        self.allotments
            .positions
            .get(&seat)
            .filter(|_| !self.resales.is_listed(seat))
            .map_or("", |&position| &self.settings.allotments()[position].id)
    }

    /// Whether a waiter may be offered the seat at the time of the current entry.
    pub(super) fn may_be_offered(&self, seat: SeatIndex) -> bool {
        self.allotment_of(seat).is_empty() && self.wheelchair_place_of(seat).is_none()
    }

    pub(super) fn release_allotment(&mut self, id: &str, findings: &mut Findings) {
        self.require_open(findings);
        let allotment = self.settings.allotments().iter().find(|allotment| allotment.id == id);
        let is_first = allotment.is_some() && self.allotments.released.insert(id.to_owned());
        findings
            .require(Rule::Allotments, is_first, || format!("allotment {id} is unknown, or released twice"));
        let seats: Vec<_> = allotment.into_iter().flat_map(|allotment| allotment.seats()).collect();
        self.allotments.follow_terms(&self.settings);
        self.record_freed_seats(&seats, false);
        self.seats_to_offer.extend(seats);
    }

    /// Checks that a new hold takes seats of the allotment that its entry names, and no companion seat without its wheelchair place.
    pub(super) fn require_access(&self, buyer: BuyerNumber, seats: &[SeatIndex], findings: &mut Findings) {
        let HoldOrigin { allotment, is_box_office, .. } = &self.allotments.origin;
        for &seat in seats {
            findings.require(Rule::Allotments, self.allotment_of(seat) == allotment, || {
                format!(
                    "seat {seat} of allotment {:?} is held through {allotment:?}",
                    self.allotment_of(seat)
                )
            });
            let has_place = |place| seats.contains(&place) || self.buyer_of_seat(place) == Some(buyer);
            let is_allowed = *is_box_office || self.wheelchair_place_of(seat).is_none_or(has_place);
            findings.require(Rule::Allotments, is_allowed, || {
                format!("companion seat {seat} is held without its wheelchair place")
            });
        }
    }

    pub(super) fn require_offer_allowed(&self, seat: SeatIndex, findings: &mut Findings) {
        findings.require(Rule::Allotments, self.may_be_offered(seat), || {
            format!("seat {seat} is offered, and is an allotted seat or a companion seat")
        });
    }

    /// The wheelchair place that a companion seat needs at the time of the current entry.
    pub(super) fn wheelchair_place_of(&self, seat: SeatIndex) -> Option<SeatIndex> {
        let is_released = self.settings.companion_release_time().is_some_and(|release| release <= self.at);
        self.layout.companion_of(seat).filter(|_| !is_released)
    }
}
