//! The best seats that are free together.
//!
//! ```text
//!  together, no orphan left ──► together, an orphan left ──► fewest groups, as near to each other as can be
//! ```
//!
//! **Score**, smaller is better: for each seat the distance of its row from the front plus its own distance from the
//! axis of the hall, summed over the seats. Equal scores go to the earlier row, then to the seats further left.
//!
//! **Orphan**: a free seat that the choice would leave alone between taken seats or ends of a block. A choice that leaves
//! one is made only when every other choice side by side does so too.
//!
//! **Places for wheelchairs** are left out, also when nothing else is free. They are given only if the wanted category and zone have
//! no other seats: then they are what is asked for.
//!
//! **Standing places** are given only if the wanted category and zone have no seats besides wheelchair places and companion seats. A buyer
//! gets the lowest free entry numbers, adjacent or not, of the first area that has enough. If none has, the areas are filled in their order.
//!
//! **Fewest groups**: while seats are missing, a group as long as the longest that is left; of those the one in the zone of
//! the first group and nearest to its row, then the one with the fewest orphans and the best score.
//!
//! **Large parties**, of more than eight: the longest rows are often at the back. So the party is also split evenly, and also within the zone
//! of the best seat, into at most twice the fewest groups. The split with the best score wins.
//!
//! **Bound**: blocks are kept in the order of their best seat, so the search stops at the first block that cannot beat what
//! was found. A block that is passed over costs one look at its bits (a word for every 64 seats), whatever is free in it.
//! At worst a search looks at every block once, and at each free seat of the blocks that have enough seats side by side;
//! when no seats are together, it looks at every block twice for each group.

use smallvec::SmallVec;

use crate::state::free_map::{Block, FreeMap, longest_run, runs};
use crate::{CategoryIndex, Layout, RowIndex, SeatIndex, SeatPlace, Seats, StandingArea, State, ZoneIndex};

/// A larger party that must be split gets central seats rather than the longest rows.
const SMALL_PARTY_MAX: u32 = 8;

/// What a buyer asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wish {
    /// How many seats; at least one.
    pub count: u32,
    /// Only this category.
    pub category: Option<CategoryIndex>,
    /// Only this zone.
    pub zone: Option<ZoneIndex>,
}

impl Wish {
    /// Whether a seat may be chosen for it while it is free.
    pub(crate) fn admits(&self, state: &State, map: &FreeMap, seat: SeatIndex) -> bool {
        let place = &state.layout.seats[seat.as_usize()];
        let is_standing = seat.as_usize() >= state.layout.seated_capacity();
        let asks_for_wheelchairs = || map.gives_wheelchair_places(self.category, self.zone);
        self.covers(&state.layout, seat)
            && (!place.is_for_wheelchair || asks_for_wheelchairs())
            && is_standing == map.gives_standing_places(self.category, self.zone)
    }

    /// Whether a seat that exists is of the wanted category and zone.
    #[must_use]
    pub fn covers(&self, layout: &Layout, seat: SeatIndex) -> bool {
        let place = &layout.seats[seat.as_usize()];
        self.category.is_none_or(|category| category == place.category)
            && self.zone.is_none_or(|zone| zone == layout.rows[place.row.0 as usize].zone)
    }
}

/// The seats that were chosen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The seats, from left to right within each group.
    pub seats: Seats,
    /// Whether they are side by side in one block of one row, or in one standing area.
    pub together: bool,
}

/// Chooses seats, or none if too few are free. None of `avoided` is chosen; each of these must be free and fit the wish. The same
/// arguments always give the same choice.
#[must_use]
pub fn choose(state: &State, wish: &Wish, avoided: &[SeatIndex]) -> Option<Choice> {
    choose_in(state, state.seats.free_map(), wish, avoided)
}

/// The same among the free seats of `map`, which may be those of an allotment.
pub(crate) fn choose_in(state: &State, map: &FreeMap, wish: &Wish, avoided: &[SeatIndex]) -> Option<Choice> {
    let gives_wheelchair_places = map.gives_wheelchair_places(wish.category, wish.zone);
    let search = Search { layout: &state.layout, map, wish, gives_wheelchair_places, avoided };
    let free = map.free_count_for(wish.category, wish.zone).saturating_sub(avoided.len() as u32);
    if wish.count == 0 || free < wish.count {
        return None;
    }
    if map.gives_standing_places(wish.category, wish.zone) {
        return search.lowest_entry_numbers();
    }
    if let Some(place) = search.best_place(wish.count, &[]) {
        let seats = Seats::from(search.seats_of(&place));
        return Some(Choice { seats, together: true });
    }
    search.split().map(|seats| Choice { seats, together: false })
}

struct Search<'s> {
    layout: &'s Layout,
    map: &'s FreeMap,
    wish: &'s Wish,
    gives_wheelchair_places: bool,
    /// Free seats that are passed over.
    avoided: &'s [SeatIndex],
}

type SeatGroups = SmallVec<SeatGroup, 8>;

/// Bits of a block: enough for every block that is not a whole stand.
type Words = SmallVec<u64, 4>;

/// Seats side by side that could be chosen, with all that they are judged by; the smaller is the better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct SeatGroup {
    orphans: u8,
    score: u64,
    row: RowIndex,
    block_of_row: u32,
    start: u32,
    count: u32,
    /// Position in [`FreeMap::blocks`].
    block: usize,
}

impl Search<'_> {
    fn lowest_entry_numbers(&self) -> Option<Choice> {
        let count = self.wish.count as usize;
        let is_wanted = |area: &&StandingArea| {
            self.wish.covers(self.layout, area.first_seat)
                && (self.gives_wheelchair_places
                    || !self.layout.seats[area.first_seat.as_usize()].is_for_wheelchair)
        };
        let mut split = Seats::new();
        for area in self.layout.standing_areas.iter().filter(is_wanted) {
            let free = self.map.free_places(area).filter(|place| !self.avoided.contains(place));
            let seats: Seats = free.take(count).collect();
            if seats.len() == count {
                return Some(Choice { seats, together: true });
            }
            split.extend(seats.into_iter().take(count - split.len()));
        }
        (split.len() == count).then_some(Choice { seats: split, together: false })
    }

    fn split(&self) -> Option<Seats> {
        let mut groups = self.split_longest_first(self.wish.count)?;
        if self.wish.count > SMALL_PARTY_MAX {
            groups = self.move_to_centre(groups)?;
        }
        Some(groups.iter().flat_map(|group| self.seats_of(group)).copied().collect())
    }

    /// The best seats in as few groups as can be: the longest first, since fewer seats could not do with fewer groups.
    fn split_longest_first(&self, length_max: u32) -> Option<SeatGroups> {
        let (mut groups, mut missing) = (SeatGroups::new(), self.wish.count);
        while missing > 0 {
            let length = Some(self.longest(missing.min(length_max), &groups)).filter(|length| *length > 0)?;
            groups.push(self.best_place(length, &groups)?);
            missing -= length;
        }
        Some(groups)
    }

    #[cold]
    fn move_to_centre(&self, fewest: SeatGroups) -> Option<SeatGroups> {
        let zone = Some(self.map.blocks()[self.best_place(1, &[])?.block].zone);
        let central = Search { wish: &Wish { zone, ..*self.wish }, ..*self };
        let in_zone =
            central.split_longest_first(self.wish.count).filter(|groups| groups.len() <= 2 * fewest.len());
        let mut splits = Vec::new();
        for (search, groups) in [(self, fewest)].into_iter().chain(in_zone.map(|groups| (&central, groups))) {
            let even = search.split_longest_first(self.wish.count.div_ceil(groups.len() as u32));
            splits.extend(even.filter(|even| even.len() == groups.len()));
            splits.push(groups);
        }
        splits.into_iter().min_by_key(|groups| groups.iter().map(|group| group.score).sum::<u64>())
    }

    /// The most seats side by side that are left beside the groups, but no more than `missing`.
    fn longest(&self, missing: u32, groups: &[SeatGroup]) -> u32 {
        let mut longest = 0;
        let mut scratch = Words::new();
        for (index, block) in self.map.blocks().iter().enumerate() {
            if longest == missing {
                break;
            }
            if self.may_have(block, longest + 1) {
                longest = longest.max(longest_run(self.wanted(index, groups, &mut scratch), missing));
            }
        }
        longest
    }

    /// The best place for `count` seats side by side: near to the first of the groups, if there are any.
    fn best_place(&self, count: u32, groups: &[SeatGroup]) -> Option<SeatGroup> {
        let first = groups.first().map(|group| &self.map.blocks()[group.block]);
        let mut best: Option<((bool, u32), SeatGroup)> = None;
        let mut scratch = Words::new();
        for (index, block) in self.map.blocks().iter().enumerate() {
            // 1. Pass over blocks that cannot have a better place than the best one so far.
            let distance = first.map_or((false, 0), |first| distance(first, block));
            if let Some((nearest, place)) = best {
                // No seat of this block scores better than its best one. Later blocks have no better seats either: they are sorted.
                let score_min = block.seat_score_min * u64::from(count);
                let is_worse = distance == nearest && place.orphans == 0 && score_min > place.score;
                if is_worse && first.is_none() {
                    break;
                }
                if is_worse || distance > nearest {
                    continue;
                }
            }
            // 2. Pass over blocks without so many wanted seats side by side.
            if !self.may_have(block, count) {
                continue;
            }
            let wanted = self.wanted(index, groups, &mut scratch);
            if longest_run(wanted, count) < count {
                continue;
            }
            // 3. Compare the best place of each run of wanted seats with the best one so far.
            for run in runs(wanted).filter(|run| run.end - run.start >= count) {
                let place = (distance, self.best_in_run(index, run.start, run.end, count));
                best = Some(best.map_or(place, |best| best.min(place)));
            }
        }
        best.map(|(_, place)| place)
    }

    /// Whether a block is of the wanted zone and may have so many wanted seats: a quick look that rules most blocks out.
    fn may_have(&self, block: &Block, count: u32) -> bool {
        let zone_fits = self.wish.zone.is_none_or(|zone| zone == block.zone);
        let category_fits = match (self.wish.category, block.category) {
            (Some(wanted), Some(all)) => wanted == all,
            _ => true,
        };
        zone_fits && category_fits && self.map.free_in(block) >= count
    }

    /// The free seats of a block that may be chosen, and are in none of the groups, a bit each.
    fn wanted<'w>(&'w self, index: usize, groups: &[SeatGroup], scratch: &'w mut Words) -> &'w [u64] {
        let block = &self.map.blocks()[index];
        let free = self.map.words_of(block);
        let category = self.wish.category.filter(|_| block.category.is_none());
        let leaves_places = block.has_wheelchair_places && !self.gives_wheelchair_places;
        let mut chosen = groups.iter().filter(|group| group.block == index).peekable();
        let is_near = |seat: &&SeatIndex| self.layout.seats[seat.as_usize()].row == block.row;
        let mut avoided = self.avoided.iter().filter(is_near).peekable();
        if category.is_none() && !leaves_places && chosen.peek().is_none() && avoided.peek().is_none() {
            return free;
        }
        scratch.clear();
        scratch.extend(free);
        let mut exclude = |offset: u32| scratch[offset as usize / 64] &= !(1 << (offset % 64));
        for group in chosen {
            (group.start..group.start + group.count).for_each(&mut exclude);
        }
        let offset_of = |seat: &SeatIndex| block.seats(self.layout).iter().position(|other| other == seat);
        avoided.filter_map(offset_of).for_each(|offset| exclude(offset as u32));
        if category.is_some() || leaves_places {
            let is_excluded = |place: &SeatPlace| {
                category.is_some_and(|category| category != place.category)
                    || (leaves_places && place.is_for_wheelchair)
            };
            let seats = (0..).zip(block.seats(self.layout));
            let excluded = seats.filter(|(_, seat)| is_excluded(&self.layout.seats[seat.as_usize()]));
            excluded.for_each(|(offset, _)| exclude(offset));
        }
        scratch
    }

    /// The best of all places of `count` seats in a run: each is the one before, with a seat less and a seat more.
    fn best_in_run(&self, index: usize, from: u32, to: u32, count: u32) -> SeatGroup {
        let block = &self.map.blocks()[index];
        let seats = block.seats(self.layout);
        let score_of = |offset: u32| {
            let seat = seats[offset as usize];
            u64::from(block.front_distance) + u64::from(self.layout.seats[seat.as_usize()].centre_distance)
        };
        let place_at = |start: u32, score: u64| {
            let orphans = self.orphans(block, start, start + count);
            SeatGroup {
                orphans,
                score,
                row: block.row,
                block_of_row: block.block_of_row,
                start,
                count,
                block: index,
            }
        };
        let mut score: u64 = (from..from + count).map(score_of).sum();
        let mut best = place_at(from, score);
        for start in from + 1..=to - count {
            score = score + score_of(start + count - 1) - score_of(start - 1);
            best = best.min(place_at(start, score));
        }
        best
    }

    /// How many free seats would be alone if `start..end` were taken: the one on the left, the one on the right.
    fn orphans(&self, block: &Block, start: u32, end: u32) -> u8 {
        let is_free = |offset: Option<u32>| offset.is_some_and(|offset| self.map.is_free_in(block, offset));
        let left = is_free(start.checked_sub(1)) && !is_free(start.checked_sub(2));
        let right = is_free(Some(end)) && !is_free(Some(end + 1));
        u8::from(left) + u8::from(right)
    }

    fn seats_of(&self, place: &SeatGroup) -> &[SeatIndex] {
        let block = self.map.blocks()[place.block].seats(self.layout);
        &block[place.start as usize..(place.start + place.count) as usize]
    }
}

/// How far a block is from the first group: in another zone, or so much nearer to or further from the front.
fn distance(first: &Block, block: &Block) -> (bool, u32) {
    (first.zone != block.zone, first.front_distance.abs_diff(block.front_distance))
}
