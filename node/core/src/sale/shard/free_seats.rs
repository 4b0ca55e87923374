//! How many seats are free in each zone and category, which is what a frontend shows first. A published seat map counts the seats that have
//! changed, and all watchers are sent the same bytes.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use earlybird_engine::{CategoryIndex, Layout, SeatIndex, SeatStatus, ZoneIndex};
use earlybird_proto::encode_free_seats_changes;

/// The most categories of zones that are counted. A plan may have ten thousand zones, which nobody shows at once.
const COUNTED_MAX: usize = 1_000;

/// A free seat in the states of a seat map.
const FREE: u8 = SeatStatus::Free as u8;

/// The seats of one category in one zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FreeSeats {
    pub zone: ZoneIndex,
    pub category: CategoryIndex,
    /// How many there are.
    pub capacity: u32,
    /// How many of them are free.
    pub free: u32,
}

impl FreeSeats {
    fn key(&self) -> (ZoneIndex, CategoryIndex) {
        (self.zone, self.category)
    }
}

fn key_of(layout: &Layout, seat: SeatIndex) -> Option<(ZoneIndex, CategoryIndex)> {
    let place = layout.seats.get(seat.as_usize())?;
    Some((layout.rows.get(place.row.0 as usize)?.zone, place.category))
}

/// Counts all seats, whose states these are, by zone and category. None if there are too many of these.
pub(super) fn count_free_seats(layout: &Layout, states: &[u8]) -> Arc<[FreeSeats]> {
    let mut counts: BTreeMap<(ZoneIndex, CategoryIndex), (u32, u32)> = BTreeMap::new();
    for (seat, state) in (0..).map(SeatIndex).zip(states) {
        if let Some(key) = key_of(layout, seat) {
            let (capacity, free) = counts.entry(key).or_default();
            *capacity += 1;
            *free += u32::from(*state == FREE);
        }
    }
    if counts.len() > COUNTED_MAX {
        return Arc::default();
    }
    let counts = counts.into_iter();
    counts.map(|((zone, category), (capacity, free))| FreeSeats { zone, category, capacity, free }).collect()
}

/// The counts after some seats have changed, each named once, from one state of all seats to the next.
pub(super) fn recount_free_seats(
    counts: &Arc<[FreeSeats]>,
    layout: &Layout,
    changed: &[SeatIndex],
    [before, after]: [&[u8]; 2],
) -> Arc<[FreeSeats]> {
    if counts.is_empty() {
        return Arc::clone(counts);
    }
    let mut counts = counts.to_vec();
    for &seat in changed {
        let (was_free, is_free) = (before[seat.as_usize()] == FREE, after[seat.as_usize()] == FREE);
        if was_free != is_free
            && let Some(key) = key_of(layout, seat)
            && let Ok(found) = counts.binary_search_by_key(&key, FreeSeats::key)
        {
            let free = &mut counts[found].free;
            *free = if is_free { *free + 1 } else { *free - 1 };
        }
    }
    counts.into()
}

/// What watchers are told who know the counts from before.
pub(super) fn encode_changed_counts(before: &[FreeSeats], after: &[FreeSeats]) -> Bytes {
    let pairs = (0..).zip(before.iter().zip(after));
    let changed = pairs.filter(|(_, (before, after))| before.free != after.free);
    encode_free_seats_changes(changed.map(|(index, (_, after))| (index, after.free)))
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{Row, RowIndex, SeatPlace};
    use earlybird_proto::FreeSeatsChanges;

    use super::*;

    /// A hall in which each seat has a row of its own, in this zone and category.
    fn hall(seats: &[(u16, u16)]) -> Layout {
        let names = |count: u16| (0..count).map(|name| name.to_string().into()).collect();
        let row = |(seat, (zone, _)): (u32, &(u16, u16))| Row {
            zone: ZoneIndex(*zone),
            front_distance: 0,
            blocks: vec![vec![SeatIndex(seat)]],
        };
        let place = |(seat, (_, category)): (u32, &(u16, u16))| SeatPlace {
            category: CategoryIndex(*category),
            row: RowIndex(seat),
            centre_distance: 0,
            is_for_wheelchair: false,
        };
        let layout = Layout {
            categories: names(2_000),
            zones: names(2_000),
            rows: (0..).zip(seats).map(row).collect(),
            seats: (0..).zip(seats).map(place).collect(),
            ..Layout::default()
        };
        assert_eq!(layout.check(), Ok(()));
        layout
    }

    fn numbers(counts: &[FreeSeats]) -> Vec<[u32; 4]> {
        let numbers = |of: &FreeSeats| [of.zone.0.into(), of.category.0.into(), of.capacity, of.free];
        counts.iter().map(numbers).collect()
    }

    #[test]
    fn changes_add_up_to_what_is_counted_anew() {
        let layout = hall(&[(1, 0), (0, 1), (0, 0), (0, 1), (1, 0)]);
        let before = [0, 0, 1, 3, 4];
        let counts = count_free_seats(&layout, &before);
        assert_eq!(numbers(&counts), [[0, 0, 1, 0], [0, 1, 2, 1], [1, 0, 2, 1]]);

        // One is freed, one is taken, one goes from held to sold, and one is named although it is as before.
        let after = [1, 0, 0, 3, 3];
        let changed = [0, 1, 2, 4].map(SeatIndex);
        let recounted = recount_free_seats(&counts, &layout, &changed, [&before, &after]);
        assert_eq!(recounted, count_free_seats(&layout, &after));
        let told: Vec<_> = FreeSeatsChanges(encode_changed_counts(&counts, &recounted)).collect();
        assert_eq!(told, [(0, 1), (2, 0)]);
        assert!(encode_changed_counts(&recounted, &recounted).is_empty());
    }

    #[test]
    fn a_plan_of_very_many_zones_is_not_counted() {
        let of_zones = |count: u16| hall(&(0..count).map(|zone| (zone, zone)).collect::<Vec<_>>());
        assert_eq!(count_free_seats(&of_zones(1_000), &[0; 1_000]).len(), 1_000);
        let many = of_zones(1_001);
        let counts = count_free_seats(&many, &[0; 1_001]);
        assert!(counts.is_empty());
        let states: [&[u8]; 2] = [&[0; 1_001], &[1; 1_001]];
        assert!(recount_free_seats(&counts, &many, &[SeatIndex(0)], states).is_empty());
    }
}
