//! Everything that the organiser has set up for one run.

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_proto::v1;

use crate::settings::Profile;

pub(crate) const CODE_SET: &str = "accessCodeSets/fans";

pub(crate) struct Sale {
    pub profile: Profile,
    /// Whether the run has a failover of the store.
    pub may_lose_commits: bool,
    pub hall: Arc<Hall>,
    /// The first terms, as they were sent, with their names.
    pub performances: Vec<v1::Performance>,
    /// The first performance is never behind it.
    pub room: Option<v1::WaitingRoom>,
    pub buyers: Vec<String>,
    /// The grades of the buyers who are members. They never change.
    pub grades: BTreeMap<String, String>,
    /// As they were sent, with their names.
    pub campaigns: Vec<v1::Campaign>,
    pub codes: Vec<v1::AccessCode>,
    pub has_shows: bool,
    /// Whether the run has a [season](crate::season). A failover of the store would excuse too much of its checks.
    pub has_season: bool,
    pub receiver: Option<v1::Receiver>,
}

/// The venue of all performances.
pub(crate) struct Hall {
    pub venue: v1::Venue,
    pub seats: Vec<v1::Seat>,
}

impl Sale {
    pub(crate) fn is_behind_room(&self, performance: usize) -> bool {
        self.performances[performance].phases.iter().any(|phase| !phase.waiting_room.is_empty())
    }

    pub(crate) fn find_code(&self, typed: &str) -> Option<&v1::AccessCode> {
        self.codes.iter().find(|code| fold_code(&code.code) == fold_code(typed))
    }
}

pub(crate) fn fold_code(code: &str) -> String {
    code.to_uppercase().replace([' ', '-'], "")
}

impl Hall {
    pub(crate) fn capacity(&self) -> u32 {
        self.venue.capacity
    }

    pub(crate) fn seat(&self, seat: u32) -> &v1::Seat {
        &self.seats[seat as usize]
    }

    pub(crate) fn area_of(&self, seat: u32) -> Option<&v1::StandingArea> {
        self.venue
            .standing_areas
            .iter()
            .find(|area| (area.first_seat..area.first_seat + area.capacity).contains(&seat))
    }

    /// The seat under which the waitlist of a seat is kept.
    pub(crate) fn waitlist_of(&self, seat: u32) -> u32 {
        self.area_of(seat).map_or(seat, |area| area.first_seat)
    }

    /// The seats that the waitlist under this seat is for.
    pub(crate) fn seats_of_waitlist(&self, seat: u32) -> std::ops::Range<u32> {
        seat..seat + self.area_of(seat).map_or(1, |area| area.capacity)
    }

    /// 0 for a seat that is no standing place.
    pub(crate) fn entry_number(&self, seat: u32) -> u32 {
        self.area_of(seat).map_or(0, |area| seat - area.first_seat + 1)
    }

    pub(crate) fn label(&self, seat: u32) -> String {
        let v1::Seat { zone, row, number, standing, .. } = self.seat(seat);
        if *standing {
            format!("{zone}, entry {number}")
        } else {
            format!("{zone}, row {row}, seat {number}")
        }
    }
}
