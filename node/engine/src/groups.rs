//! Groups: buyers who wait for a number of seats together in one category. From format 10 on.

use foldhash::fast::FixedState;
use hashbrown::HashSet;

use crate::state::seats::Claim;
use crate::{BOX_OFFICE_SEATS_MAX, BuyerId, CategoryIndex, GroupWish, Layout, SeatIndex, State};

/// The most groups that wait in one performance.
pub const GROUPS_MAX: u32 = 200_000;

/// A buyer's place in the queue of one category and count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupView {
    pub category: CategoryIndex,
    pub count: u32,
    /// Among the groups with the same wish, counted from 1.
    pub position: u32,
}

impl Layout {
    /// Wheelchair places and companion seats are never offered to a group.
    pub(crate) fn suits_groups(&self, seat: SeatIndex) -> bool {
        !self.seats[seat.as_usize()].is_for_wheelchair && self.companion_of(seat).is_none()
    }
}

impl State {
    /// The buyer's places, by category.
    pub fn groups_of(&self, buyer: &BuyerId) -> impl Iterator<Item = GroupView> {
        self.buyers.find(buyer).into_iter().flat_map(|buyer| &buyer.groups).filter_map(|wait| {
            let position = self.groups.queue(wait.category, wait.count)?.position(wait.ticket);
            Some(GroupView { category: wait.category, count: wait.count, position })
        })
    }

    /// Whether the buyer is in any waitlist.
    #[must_use]
    pub fn is_waiting(&self, buyer: &BuyerId) -> bool {
        self.buyers.find(buyer).is_some_and(|buyer| !buyer.waits.is_empty() || !buyer.groups.is_empty())
    }

    pub(crate) fn is_free_for_public(&self, seat: SeatIndex) -> bool {
        self.seats.is_free(seat) && self.seats.tags().of(seat).is_none()
    }

    /// The free seats of a category, also those of allotments. Reads all seats.
    pub(crate) fn list_free_seats(&self, category: CategoryIndex) -> Vec<SeatIndex> {
        let free = self.seats.iter().filter(|(_, claim)| *claim == Claim::Free).map(|(seat, _)| seat);
        free.filter(|&seat| self.layout.category_of(seat) == category).collect()
    }

    /// Whether a group could have seats now.
    pub(crate) fn has_room_for(&self, category: CategoryIndex, count: u32) -> bool {
        let free = self.list_free_seats(category);
        let runs = self.find_runs(&free, |seat| self.is_free_for_public(seat));
        runs.iter().any(|run| run.len() >= count as usize)
    }

    /// The longest runs of open seats that contain one of `seeds`, which are ascending. A run is seats of one category side by side, in the order of
    /// their row, or places of one standing area.
    pub(crate) fn find_runs(
        &self,
        seeds: &[SeatIndex],
        is_open: impl Fn(SeatIndex) -> bool,
    ) -> Vec<Vec<SeatIndex>> {
        let layout = &self.layout;
        let suits = |seat: SeatIndex| is_open(seat) && layout.suits_groups(seat);
        let (mut runs, mut seen) = (Vec::new(), HashSet::with_hasher(FixedState::with_seed(0)));
        for &seed in seeds {
            if seen.contains(&seed) || !suits(seed) {
                continue;
            }
            let run: Vec<SeatIndex> = if let Some(area) = layout.standing_area_of(seed) {
                // No group needs more of the places that were free before.
                let free = self.seats.free_map().free_places(area).take(BOX_OFFICE_SEATS_MAX as usize);
                let mut places: Vec<_> =
                    seeds.iter().copied().filter(|&seat| area.contains(seat)).chain(free).collect();
                places.retain(|&place| suits(place));
                places.sort_unstable();
                places.dedup();
                places
            } else {
                let place = &layout.seats[seed.as_usize()];
                let blocks = layout.rows[place.row.0 as usize].blocks.iter();
                let mut found = blocks.flat_map(|block| {
                    block.split(|&seat| layout.category_of(seat) != place.category || !suits(seat))
                });
                found.find(|run| run.contains(&seed)).unwrap_or(&[seed]).to_vec()
            };
            seen.extend(run.iter().copied());
            runs.push(run);
        }
        runs
    }
}

pub(crate) fn write_wish(state: &State, category: CategoryIndex, count: u32) -> Box<GroupWish> {
    let category_name = state.layout.categories[usize::from(category.0)].to_string();
    Box::new(GroupWish { category: category.0.into(), category_name, count })
}
