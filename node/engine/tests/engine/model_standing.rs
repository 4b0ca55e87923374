//! Standing areas for the model: random areas, and the choice of their places by brute force.

use earlybird_engine::*;
use rand::RngExt;
use rand::rngs::StdRng;

/// Adds up to two areas to half of the layouts. They are small, so that they sell out and have waiters.
pub(crate) fn add_areas(random: &mut StdRng, mut layout: Layout) -> Layout {
    for _ in 0..random.random_range(0..4_u32).saturating_sub(1) {
        let (zone, row) = (ZoneIndex(layout.zones.len() as u16), RowIndex(layout.rows.len() as u32));
        let category = CategoryIndex(random.random_range(0..layout.categories.len() as u16));
        let first_seat = SeatIndex(layout.seats.len() as u32);
        let area = StandingArea { zone, category, first_seat, capacity: random.random_range(1..=6) };
        let place =
            SeatPlace { category, row, centre_distance: 0, is_for_wheelchair: random.random_bool(0.1) };
        layout.zones.push(format!("area {}", zone.0).into());
        layout.rows.push(Row { zone, front_distance: 0, blocks: vec![area.places().collect()] });
        layout.seats.extend(area.places().map(|_| place));
        layout.standing_areas.push(area);
    }
    layout
}

/// The lowest numbers of the first area that has enough, or else the lowest of all areas. None if no standing place fits.
pub(crate) fn choose(
    layout: &Layout,
    count: usize,
    fits: impl Fn(SeatIndex) -> bool,
) -> Option<(Seats, bool)> {
    let by_area: Vec<Vec<SeatIndex>> = layout
        .standing_areas
        .iter()
        .map(|area| area.places().filter(|&place| fits(place)).collect())
        .collect();
    match by_area.iter().find(|places| places.len() >= count) {
        Some(places) => Some((Seats::from(&places[..count]), true)),
        None => Some((Seats::from(by_area.concat().get(..count)?), false)),
    }
}

/// The seats that the waitlist of `seat` is for.
pub(crate) fn seats_of_waitlist(layout: &Layout, seat: SeatIndex) -> Vec<SeatIndex> {
    layout.standing_area_of(seat).map_or(vec![seat], |area| area.places().collect())
}
