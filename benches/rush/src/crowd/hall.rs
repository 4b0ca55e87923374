//! The seat map that all buyers of a crowd share, indexed so that a look at it costs a few instructions.
//!
//! The node publishes its map ten times a second, which is seconds apart in compressed time. So a seat also counts as taken from the reply
//! to its hold on. Seats come back only when the node's map says so.

use std::cmp::Reverse;
use std::collections::HashSet;

use anyhow::{Context, ensure};
use earlybird_proto::SeatChanges;
use earlybird_proto::v1::watch_seat_map_response::Update;
use earlybird_proto::v1::{ListSeatsRequest, Performance, Seat, SeatState};
use rand::RngExt as _;
use rand::rngs::SmallRng;
use rand::seq::IteratorRandom as _;

use crate::connect::{Wire, catalog};
use crate::ids::Seats;

/// The seats, or the standing places, of one category.
#[derive(Clone, Debug)]
pub(super) struct Tier {
    pub(super) category: String,
    /// The zone of a standing area; empty for seats.
    pub(super) standing_zone: String,
    capacity: u32,
    /// For parties of 1 to 4: the stretches with so many free seats together, in the order of the plan.
    open: [Vec<u32>; Seats::MAX],
}

/// Up to 64 neighbouring seats of a row.
#[derive(Clone, Debug)]
struct Stretch {
    first_seat: u32,
    tier: usize,
    /// A bit for each seat that the node's map shows as free.
    published: u64,
    /// A bit for each seat that a buyer was told to have.
    claimed: u64,
}

impl Stretch {
    /// A bit for each seat at which `party` free seats begin.
    fn find_starts(&self, party: usize) -> u64 {
        let free = self.published & !self.claimed;
        (1..party).fold(free, |starts, step| starts & (free >> step))
    }

    fn list_starts(&self, party: usize) -> impl Iterator<Item = u32> + use<> {
        let (mut starts, first_seat) = (self.find_starts(party), self.first_seat);
        std::iter::from_fn(move || {
            let bit = (starts != 0).then(|| starts.trailing_zeros())?;
            starts &= starts - 1;
            Some(first_seat + bit)
        })
    }
}

/// Seats that a buyer has chosen.
#[derive(Clone, Copy, Debug)]
pub(super) struct Choice {
    pub(super) seats: Seats,
    pub(super) tier: usize,
    /// Whether `tier` alone had too few free seats.
    pub(super) is_mixed: bool,
}

#[derive(Clone, Debug)]
pub(super) struct SeatView {
    /// The dearest first.
    tiers: Vec<Tier>,
    stretches: Vec<Stretch>,
    /// By seat. None for a seat that the crowd does not buy.
    stretch_of: Vec<Option<u32>>,
    free: u32,
}

impl SeatView {
    pub(super) async fn read(wire: &Wire, performance: &Performance) -> anyhow::Result<Self> {
        let mut request =
            ListSeatsRequest { parent: performance.venue.clone(), page_size: 10_000, ..Default::default() };
        let mut seats = Vec::new();
        loop {
            let page = catalog(wire)
                .list_seats(request.clone())
                .await
                .context("cannot list the seats")?
                .into_inner();
            seats.extend(page.seats);
            if page.next_page_token.is_empty() {
                break;
            }
            request.page_token = page.next_page_token;
        }
        let view = Self::new(&seats, performance);
        ensure!(view.capacity() > 0, "no seat is on public sale: all are allotted or wheelchair places");
        Ok(view)
    }

    /// Leaves out allotted seats, wheelchair places and their companion seats. No seat is free before the first update.
    fn new(seats: &[Seat], performance: &Performance) -> Self {
        let allotted: HashSet<u32> =
            performance.allotments.iter().flat_map(|each| &each.seats).copied().collect();
        let is_public =
            |seat: &&Seat| !(seat.wheelchair || seat.companion_of.is_some() || allotted.contains(&seat.seat));
        let price_of = |seat: &Seat| {
            performance
                .prices
                .iter()
                .find(|price| price.category == seat.category)
                .map(|price| price.amount_minor)
        };
        let key_of = |seat: &Seat| {
            let standing_zone = if seat.standing { seat.zone.clone() } else { String::new() };
            (Reverse(price_of(seat)), seat.category.clone(), standing_zone)
        };
        let mut keys: Vec<_> = seats.iter().filter(is_public).map(key_of).collect();
        keys.sort_unstable();
        keys.dedup();
        let tier_of = |(_, category, standing_zone)| Tier {
            category,
            standing_zone,
            capacity: 0,
            open: Default::default(),
        };
        let mut view = Self {
            tiers: keys.iter().cloned().map(tier_of).collect(),
            stretches: Vec::new(),
            stretch_of: vec![None; seats.len()],
            free: 0,
        };
        let public: Vec<&Seat> = seats.iter().filter(is_public).collect();
        let are_neighbours = |a: &&Seat, b: &&Seat| {
            a.seat + 1 == b.seat && (&a.zone, &a.row, &a.category) == (&b.zone, &b.row, &b.category)
        };
        for part in public.chunk_by(are_neighbours).flat_map(|row| row.chunks(u64::BITS as usize)) {
            let own = key_of(part[0]);
            let tier = keys.partition_point(|key| *key < own);
            view.tiers[tier].capacity += part.len() as u32;
            view.stretch_of[part[0].seat as usize..][..part.len()].fill(Some(view.stretches.len() as u32));
            view.stretches.push(Stretch { first_seat: part[0].seat, tier, published: 0, claimed: 0 });
        }
        view
    }

    pub(super) fn capacity(&self) -> u32 {
        self.tiers.iter().map(|tier| tier.capacity).sum()
    }

    pub(super) fn free(&self) -> u32 {
        self.free
    }

    pub(super) fn tier(&self, tier: usize) -> &Tier {
        &self.tiers[tier]
    }

    /// The tier of the seat that has `share` of all seats ahead of it, the dearest first.
    pub(super) fn find_tier_at(&self, share: f64) -> u16 {
        let mut ahead = share * f64::from(self.capacity());
        let is_reached = |tier: &Tier| {
            ahead -= f64::from(tier.capacity);
            ahead < 0.0
        };
        self.tiers.iter().position(is_reached).unwrap_or(self.tiers.len() - 1) as u16
    }

    /// Seats side by side, more often in the first rows.
    pub(super) fn find_together(&self, tier: usize, party: usize, rng: &mut SmallRng) -> Option<Choice> {
        let open = &self.tiers[tier].open[party - 1];
        let stretch = open.get((open.len() as f64 * rng.random::<f64>().powi(2)) as usize)?;
        let first = self.stretches[*stretch as usize].list_starts(party).choose(rng)?;
        let seats: [u32; Seats::MAX] = std::array::from_fn(|offset| first + offset as u32);
        Some(Choice { seats: Seats::of(&seats[..party]), tier, is_mixed: false })
    }

    /// Any seats of the first `tiers` that have enough between them.
    pub(super) fn find_apart(
        &self,
        tiers: impl Iterator<Item = usize>,
        party: usize,
        rng: &mut SmallRng,
    ) -> Option<Choice> {
        let mut free = Vec::new();
        for tier in tiers {
            let stretches = self.tiers[tier].open[0].iter().map(|&stretch| &self.stretches[stretch as usize]);
            let of_other_tiers = free.len();
            free.extend(stretches.flat_map(|stretch| stretch.list_starts(1)));
            if free.len() >= party {
                let is_mixed = free.len() - of_other_tiers < party;
                return Some(Choice {
                    seats: Seats::of(&free.into_iter().sample(rng, party)),
                    tier,
                    is_mixed,
                });
            }
        }
        None
    }

    pub(super) fn apply(&mut self, update: Update) {
        let mut publish = |(seat, state): (u32, u8)| {
            self.change(seat, |stretch, bit| {
                set_bit(&mut stretch.published, bit, state == SeatState::Free as u8)
            });
        };
        match update {
            Update::Snapshot(map) => (0..).zip(map.states).for_each(&mut publish),
            Update::Delta(delta) => SeatChanges::new(delta.changes).for_each(&mut publish),
        }
    }

    pub(super) fn set_claimed(&mut self, seats: Seats, is_claimed: bool) {
        for &seat in seats.as_slice() {
            self.change(seat, |stretch, bit| set_bit(&mut stretch.claimed, bit, is_claimed));
        }
    }

    fn change(&mut self, seat: u32, edit: impl FnOnce(&mut Stretch, u32)) {
        let Some(&Some(index)) = self.stretch_of.get(seat as usize) else { return };
        let stretch = &mut self.stretches[index as usize];
        self.free -= stretch.find_starts(1).count_ones();
        edit(stretch, seat - stretch.first_seat);
        self.free += stretch.find_starts(1).count_ones();
        for (party, open) in (1..).zip(&mut self.tiers[stretch.tier].open) {
            match (open.binary_search(&index), stretch.find_starts(party) != 0) {
                (Err(place), true) => open.insert(place, index),
                (Ok(place), false) => drop(open.remove(place)),
                _ => {}
            }
        }
    }
}

fn set_bit(bits: &mut u64, bit: u32, is_set: bool) {
    *bits = (*bits & !(1 << bit)) | (u64::from(is_set) << bit);
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::{Allotment, Price, SeatMap};
    use rand::SeedableRng as _;

    use super::*;

    /// Two cheap rows of three seats, then a dear one whose first seat is allotted.
    fn view() -> SeatView {
        let seat = |seat: u32| Seat {
            seat,
            row: (seat / 3).to_string(),
            category: if seat < 6 { "cheap" } else { "dear" }.into(),
            ..Default::default()
        };
        let price = |category: &str, amount_minor| Price { category: category.into(), amount_minor };
        let performance = Performance {
            prices: vec![price("cheap", 1), price("dear", 2)],
            allotments: vec![Allotment { seats: vec![6], ..Default::default() }],
            ..Default::default()
        };
        let mut view = SeatView::new(&(0..9).map(seat).collect::<Vec<_>>(), &performance);
        view.apply(Update::Snapshot(SeatMap { states: vec![0; 9].into(), ..Default::default() }));
        view
    }

    #[test]
    fn tiers_are_ordered_by_price_and_lack_allotted_seats() {
        let view = view();
        assert_eq!((view.capacity(), view.free(), view.tier(0).category.as_str()), (8, 8, "dear"));
        assert_eq!([0.0, 0.24, 0.26, 1.0].map(|share| view.find_tier_at(share)), [0, 0, 1, 1]);
    }

    #[test]
    fn seats_together_are_free_and_in_one_row() {
        let (mut view, rng) = (view(), &mut SmallRng::seed_from_u64(1));
        assert!(view.find_together(1, 4, rng).is_none());
        view.set_claimed(Seats::of(&[1]), true);
        assert_eq!(view.find_together(1, 3, rng).unwrap().seats.as_slice(), [3, 4, 5]);
        view.set_claimed(Seats::of(&[4]), true);
        assert!(view.find_together(1, 2, rng).is_none());
        assert_eq!(view.find_apart([1].into_iter(), 4, rng).unwrap().seats.as_slice(), [0, 2, 3, 5]);
        view.set_claimed(Seats::of(&[1, 4]), false);
        assert_eq!(view.free(), 8);
    }
}
