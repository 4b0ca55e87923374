//! The seats that the buyers of a waiting room could hold or wait for, by the rules that decide their commands.

use crate::state::seats::Claim;
use crate::{Allotment, Audience, Grade, SalePhase, SeatIndex, State, Timestamp};

/// The seats of one category that a room's buyers may hold. Blocked seats are left out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CategorySeats {
    pub free: u32,
    /// Held, offered, being paid, or in their resale delay.
    pub held: u32,
    pub sold: u32,
}

#[derive(Default)]
pub(crate) struct RoomSeats {
    /// By [`crate::CategoryIndex`].
    pub(crate) categories: Vec<CategorySeats>,
    pub(crate) has_open_waitlist: bool,
    /// When an allotment of the buyers opens within the phase, if they have no seat to hold or wait for until then.
    pub(crate) first_seats_at: Option<Timestamp>,
}

impl RoomSeats {
    /// Counts for `true_time`, or for the opening of a phase that is still to come. The buyers have the grades of the room, or else those
    /// of the presale. Without either, the room serves the public, and no allotment counts.
    pub(crate) fn count(
        state: &State,
        true_time: Timestamp,
        phase: &SalePhase,
        room_grades: &[String],
    ) -> Self {
        let grades: Vec<Grade> = match (room_grades, &phase.audience) {
            ([], Audience::Presale(grades)) => grades.clone(),
            _ => room_grades.iter().map(|grade| Grade(grade.as_str().into())).collect(),
        };
        let (settings, time) = (state.settings(), true_time.max(phase.opens_at));
        let is_in_phase = grades.is_empty() || grades.iter().any(|grade| phase.audience.admits(Some(grade)));
        let is_theirs = |allotment: &Allotment| {
            state.allotment_released_at(&allotment.id).is_none()
                && grades.iter().any(|grade| allotment.admits(Some(grade)))
        };
        let is_open = |allotment: &Allotment| match allotment.release_at() {
            Some(release_at) if release_at <= time => is_in_phase,
            _ => is_theirs(allotment) && settings.opening_of(allotment) <= time,
        };
        let open_allotments: Vec<bool> = settings.allotments().iter().map(is_open).collect();
        let claim_for_buyers = |seat: SeatIndex| {
            let may_hold =
                state.seats.tags().of(seat).map_or(is_in_phase, |position| open_allotments[position]);
            if may_hold { state.seats.claim(seat) } else { Claim::Blocked }
        };

        let mut categories = vec![CategorySeats::default(); state.layout.categories.len()];
        let mut has_waitlist = !state.layout.standing_areas.is_empty();
        let binds_companions = settings.binds_companions(time);
        for (seat, place) in (0..).map(SeatIndex).zip(&state.layout.seats) {
            let wheelchair_place = state.layout.companion_of(seat).filter(|_| binds_companions);
            let claim = match (claim_for_buyers(seat), wheelchair_place) {
                // A new buyer gets a companion seat only with its wheelchair place (I15).
                (Claim::Free, Some(wheelchair_place)) => claim_for_buyers(wheelchair_place),
                (claim, _) => claim,
            };
            let seats = &mut categories[usize::from(place.category.0)];
            match claim {
                Claim::Free => seats.free += 1,
                Claim::Held(_) | Claim::Paying(_) => seats.held += 1,
                Claim::Sold(_) => seats.sold += 1,
                Claim::Blocked => {}
            }
            has_waitlist |= !matches!(claim, Claim::Free | Claim::Blocked)
                && wheelchair_place.is_none()
                && state.seats.tags().of(seat).is_none();
        }

        let has_open_waitlist = phase.waitlist_open && is_in_phase && has_waitlist;
        let has_none = categories.iter().all(|seats| *seats == CategorySeats::default());
        let openings = settings.allotments().iter().filter(|allotment| has_none && is_theirs(allotment));
        let openings = openings.map(|allotment| settings.opening_of(allotment));
        let first_seats_at =
            openings.filter(|opens_at| time < *opens_at && *opens_at < phase.closes_at).min();
        Self { categories, has_open_waitlist, first_seats_at }
    }
}
