//! Which seats are free, laid out for best available: one bit a seat, block by block, best block first. Standing areas follow
//! the blocks.

use std::sync::Arc;

use super::standing_bits::WordIndex;
use crate::{CategoryIndex, Layout, RowIndex, SeatIndex, StandingArea, ZoneIndex};

/// Free seats as bits. Blocks are ordered by how good their best seat could be, so that a search can stop early.
#[derive(Clone, Debug)]
pub(crate) struct FreeMap {
    /// Where each seat is, by [`SeatIndex`].
    spots: Arc<[Spot]>,
    /// One bit for each free seat; a block begins at a word of its own, and bits beyond its last seat stay 0.
    words: Box<[u64]>,
    blocks: Arc<[Block]>,
    groups: Box<[Group]>,
    /// Which words of standing areas have a free place.
    standing_words: WordIndex,
}

/// A seat's bit and group.
#[derive(Clone, Copy, Debug)]
struct Spot {
    bit: u32,
    group: u32,
}

/// Seats of the same zone and category, counted together. Places for wheelchairs are a group of their own.
#[derive(Clone, Copy, Debug)]
struct Group {
    zone: ZoneIndex,
    category: CategoryIndex,
    is_for_wheelchair: bool,
    /// Whether it is a standing area.
    is_standing: bool,
    /// Whether all its seats are companion seats.
    has_only_companions: bool,
    free: u32,
    /// False in the map of an allotment that has no seat of this group.
    has_members: bool,
}

impl Group {
    fn key(&self) -> (ZoneIndex, CategoryIndex, bool) {
        (self.zone, self.category, self.is_for_wheelchair)
    }

    /// Whether it is meant for buyers without a wheelchair.
    fn is_ordinary(&self) -> bool {
        !self.is_for_wheelchair && !self.has_only_companions
    }
}

/// Neighbouring seats of a row without an aisle between them.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Block {
    first_word: u32,
    words: u32,
    pub(crate) row: RowIndex,
    /// Which block of the row.
    pub(crate) block_of_row: u32,
    pub(crate) zone: ZoneIndex,
    /// The category of all its seats, or none if they differ.
    pub(crate) category: Option<CategoryIndex>,
    pub(crate) has_wheelchair_places: bool,
    pub(crate) front_distance: u32,
    /// `front_distance` plus the least distance from the centre: no seat of the block scores better.
    pub(crate) seat_score_min: u64,
}

/// Set bits `start..end`, with a clear bit or the end on either side.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Run {
    pub(crate) start: u32,
    pub(crate) end: u32,
}

impl FreeMap {
    /// All seats free. The layout must be valid: see [`Layout::check`].
    pub(crate) fn new(layout: &Layout) -> Self {
        let mut blocks = blocks_of(layout);
        blocks.sort_by_key(|block| (block.seat_score_min, block.row, block.block_of_row));
        let mut word_count = 0;
        for block in &mut blocks {
            block.first_word = word_count;
            word_count += block.words;
        }
        let mut groups = empty_groups(layout);
        let mut spots = vec![Spot { bit: 0, group: 0 }; layout.seats.len()];
        let mut add_spots = |zone: ZoneIndex, first_word: u32, seats: &[SeatIndex]| {
            for (offset, &seat) in (0..).zip(seats) {
                let place = &layout.seats[seat.as_usize()];
                let group =
                    groups.binary_search_by_key(&(zone, place.category, place.is_for_wheelchair), Group::key);
                let group = group.expect("groups were made of these seats");
                groups[group].is_standing = seat.as_usize() >= layout.seated_capacity();
                groups[group].has_only_companions &= layout.companion_of(seat).is_some();
                spots[seat.as_usize()] = Spot { bit: first_word * 64 + offset, group: group as u32 };
            }
        };
        blocks.iter().for_each(|block| add_spots(block.zone, block.first_word, block.seats(layout)));
        let first_standing_word = word_count as usize;
        for row in &layout.rows[layout.seated_rows().len()..] {
            add_spots(row.zone, word_count, &row.blocks[0]);
            word_count += row.blocks[0].len().div_ceil(64) as u32;
        }
        let standing_words = WordIndex::new(first_standing_word..word_count as usize);
        let words = vec![0; word_count as usize].into_boxed_slice();
        let mut map = Self { spots: spots.into(), words, groups, blocks: blocks.into(), standing_words };
        for seat in 0..layout.seats.len() as u32 {
            map.give_back(SeatIndex(seat));
        }
        map
    }

    /// No seat is free.
    pub(crate) fn take_all(&mut self) {
        self.words.fill(0);
        self.standing_words.clear();
        self.groups.iter_mut().for_each(|group| group.free = 0);
    }

    /// A copy for an allotment that has no seats yet.
    pub(crate) fn without_members(&self) -> Self {
        let mut map = self.clone();
        map.groups.iter_mut().for_each(|group| group.has_members = false);
        map
    }

    /// The seat belongs to this map's allotment. So an allotment of wheelchair places alone gives them to best available.
    pub(crate) fn add_member(&mut self, seat: SeatIndex) {
        self.groups[self.spots[seat.as_usize()].group as usize].has_members = true;
    }

    /// The seat is free no more.
    pub(crate) fn take(&mut self, seat: SeatIndex) {
        let Spot { bit, group } = self.spots[seat.as_usize()];
        let word = bit as usize / 64;
        self.words[word] &= !(1 << (bit % 64));
        self.standing_words.update(word, self.words[word]);
        self.groups[group as usize].free -= 1;
    }

    /// The seat is free.
    pub(crate) fn give_back(&mut self, seat: SeatIndex) {
        let Spot { bit, group } = self.spots[seat.as_usize()];
        let word = bit as usize / 64;
        self.words[word] |= 1 << (bit % 64);
        self.standing_words.update(word, self.words[word]);
        self.groups[group as usize].free += 1;
    }

    /// All free seats: a sum over the groups.
    pub(crate) fn free_count(&self) -> u32 {
        self.groups.iter().map(|group| group.free).sum()
    }

    /// The free seats from which best available chooses for a category and zone, or for all.
    pub(crate) fn free_count_for(&self, category: Option<CategoryIndex>, zone: Option<ZoneIndex>) -> u32 {
        let gives_wheelchair_places = self.gives_wheelchair_places(category, zone);
        let is_standing = self.gives_standing_places(category, zone);
        let groups = self.groups_of(category, zone).filter(|group| group.is_standing == is_standing);
        let given = groups.filter(|group| gives_wheelchair_places || !group.is_for_wheelchair);
        given.map(|group| group.free).sum()
    }

    /// Whether best available gives places for wheelchairs for a category and zone: only if these have no other seats, taken or free,
    /// besides companion seats.
    pub(crate) fn gives_wheelchair_places(
        &self,
        category: Option<CategoryIndex>,
        zone: Option<ZoneIndex>,
    ) -> bool {
        self.groups_of(category, zone).all(|group| !group.is_ordinary())
    }

    /// Whether best available gives standing places instead of seats: only if the category and zone have no seats that it would give
    /// otherwise, taken or free.
    pub(crate) fn gives_standing_places(
        &self,
        category: Option<CategoryIndex>,
        zone: Option<ZoneIndex>,
    ) -> bool {
        let (mut has_seats, mut has_ordinary_area) = (false, false);
        for group in self.groups_of(category, zone) {
            if group.is_ordinary() && !group.is_standing {
                return false;
            }
            has_seats |= !group.is_standing;
            has_ordinary_area |= group.is_ordinary();
        }
        has_ordinary_area || !has_seats
    }

    /// The free places of a standing area, the lowest entry number first.
    pub(crate) fn free_places(&self, area: &StandingArea) -> impl Iterator<Item = SeatIndex> + use<'_> {
        let (first_seat, start) = (area.first_seat, self.spots[area.first_seat.as_usize()].bit as usize / 64);
        let words = start..start + area.capacity.div_ceil(64) as usize;
        self.standing_words.set_bits(&self.words, words).map(move |offset| SeatIndex(first_seat.0 + offset))
    }

    fn groups_of(
        &self,
        category: Option<CategoryIndex>,
        zone: Option<ZoneIndex>,
    ) -> impl Iterator<Item = &Group> {
        self.groups.iter().filter(move |group| {
            group.has_members
                && category.is_none_or(|category| category == group.category)
                && zone.is_none_or(|zone| zone == group.zone)
        })
    }

    /// All blocks, best first.
    pub(crate) fn blocks(&self) -> &[Block] {
        &self.blocks
    }

    /// Free seats of a block.
    pub(crate) fn free_in(&self, block: &Block) -> u32 {
        self.words_of(block).iter().map(|bits| bits.count_ones()).sum()
    }

    /// The free seats of a block, a bit each from left to right.
    pub(crate) fn words_of(&self, block: &Block) -> &[u64] {
        &self.words[block.first_word as usize..(block.first_word + block.words) as usize]
    }

    /// Whether the block has a seat at `offset` and it is free.
    pub(crate) fn is_free_in(&self, block: &Block, offset: u32) -> bool {
        self.words_of(block).get(offset as usize / 64).is_some_and(|bits| bits >> (offset % 64) & 1 == 1)
    }

    /// Whether the map says that the seat is free.
    pub(crate) fn is_free(&self, seat: SeatIndex) -> bool {
        let bit = self.spots[seat.as_usize()].bit;
        self.words[bit as usize / 64] >> (bit % 64) & 1 == 1
    }
}

impl Block {
    /// The seats of the block, from left to right.
    pub(crate) fn seats<'l>(&self, layout: &'l Layout) -> &'l [SeatIndex] {
        &layout.rows[self.row.0 as usize].blocks[self.block_of_row as usize]
    }
}

/// The runs of set bits, from left to right.
pub(crate) fn runs(words: &[u64]) -> impl Iterator<Item = Run> + use<'_> {
    let mut from = 0;
    std::iter::from_fn(move || {
        let start = next_bit(words, from, true)?;
        let end = next_bit(words, start, false).unwrap_or(words.len() as u32 * 64);
        from = end;
        Some(Run { start, end })
    })
}

/// The length of the longest run of set bits, but no more than `max`.
pub(crate) fn longest_run(words: &[u64], max: u32) -> u32 {
    if let [bits] = words {
        // Each round takes one bit off every run; most blocks fit into one word.
        let mut rest = *bits;
        let mut length = 0;
        while rest != 0 && length < max {
            rest &= rest >> 1;
            length += 1;
        }
        return length;
    }
    runs(words).map(|run| run.end - run.start).max().unwrap_or(0).min(max)
}

/// The first bit at or after `from` that is set, or clear.
fn next_bit(words: &[u64], from: u32, set: bool) -> Option<u32> {
    let mut word = from as usize / 64;
    let mut mask = u64::MAX << (from % 64);
    loop {
        let bits = if set { *words.get(word)? } else { !*words.get(word)? } & mask;
        if bits != 0 {
            return Some(word as u32 * 64 + bits.trailing_zeros());
        }
        word += 1;
        mask = u64::MAX;
    }
}

fn blocks_of(layout: &Layout) -> Vec<Block> {
    let mut blocks = Vec::new();
    for (row_index, row) in (0..).map(RowIndex).zip(layout.seated_rows()) {
        for (block_of_row, seats) in (0..).zip(&row.blocks) {
            let places = || seats.iter().map(|seat| &layout.seats[seat.as_usize()]);
            let Some(centre_min) = places().map(|place| place.centre_distance).min() else { continue };
            let category = layout.seats[seats[0].as_usize()].category;
            blocks.push(Block {
                first_word: 0,
                words: seats.len().div_ceil(64) as u32,
                row: row_index,
                block_of_row,
                zone: row.zone,
                category: places().all(|place| place.category == category).then_some(category),
                has_wheelchair_places: places().any(|place| place.is_for_wheelchair),
                front_distance: row.front_distance,
                seat_score_min: u64::from(row.front_distance) + u64::from(centre_min),
            });
        }
    }
    blocks
}

fn empty_groups(layout: &Layout) -> Box<[Group]> {
    let zone_of = |row: RowIndex| layout.rows[row.0 as usize].zone;
    let keys = layout.seats.iter().map(|place| (zone_of(place.row), place.category, place.is_for_wheelchair));
    let mut keys: Vec<_> = keys.collect();
    keys.sort_unstable();
    keys.dedup();
    let group = |(zone, category, is_for_wheelchair)| Group {
        zone,
        category,
        is_for_wheelchair,
        is_standing: false,
        has_only_companions: true,
        free: 0,
        has_members: true,
    };
    keys.into_iter().map(group).collect()
}
