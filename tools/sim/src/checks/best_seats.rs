//! The choice of `HoldBestAvailable`, as far as its documentation fixes it.

use super::decision::{Checked, require};
use crate::model::SaleModel;
use crate::model::rules::SeatWish;

pub(super) fn check_choice(
    state: &SaleModel,
    wish: &SeatWish<'_>,
    now: u64,
    seats: &[u32],
    together: bool,
) -> Checked {
    let hall = &state.hall;
    let mut candidates = state.list_candidates(wish, now);
    if state.knows_paces(now) && !wish.is_box_office {
        candidates.retain(|seat| !state.is_barred(wish.buyer, *seat, now));
    }
    // Once companion seats are released, an allotment's may be chosen like its other seats.
    let is_released_companion = |seat: &u32| {
        hall.seat(*seat).companion_of.is_some()
            && state.find_needed_place(*seat, now).is_none()
            && state.is_free(*seat)
            && state.allotment_of(*seat) == wish.allotment
    };
    if !wish.allotment.is_empty() && seats.iter().all(is_released_companion) {
        return Ok(());
    }
    require!(
        seats.iter().all(|seat| candidates.contains(seat)),
        "best seats: only these fit the request: {candidates:?}"
    );
    if !state.knows_paces(now) || seats.iter().any(|seat| hall.seat(*seat).wheelchair) {
        let has_place =
            |seat: &u32| state.find_needed_place(*seat, now).is_none_or(|place| seats.contains(&place));
        require!(seats.iter().all(has_place), "I15: best available gives a companion seat alone");
        return Ok(());
    }
    let is_same_row = |one: u32, other: u32| {
        (&hall.seat(one).zone, &hall.seat(one).row) == (&hall.seat(other).zone, &hall.seat(other).row)
    };
    if hall.area_of(seats[0]).is_some() {
        let mut areas = candidates.chunk_by(|one, next| is_same_row(*one, *next));
        let lowest = areas.find(|places| places.len() >= seats.len()).map(|places| &places[..seats.len()]);
        require!(
            lowest.is_none_or(|lowest| lowest == seats) && together == lowest.is_some(),
            "best seats: the lowest entry numbers are {lowest:?}"
        );
        return Ok(());
    }
    let is_run =
        |run: &[u32]| run.windows(2).all(|pair| pair[0] + 1 == pair[1] && is_same_row(pair[0], pair[1]));
    let runs: Vec<&[u32]> = candidates.windows(seats.len()).filter(|run| is_run(run)).collect();
    require!(
        together != runs.is_empty() && (!together || runs.contains(&seats)),
        "best seats: these are side by side: {runs:?}"
    );
    if !together {
        return Ok(());
    }

    // Where all seats of the two rows are free, the same seats further ahead are better, and so are more central ones.
    let row_of =
        |seat: u32| -> Vec<u32> { (0..hall.capacity()).filter(|other| is_same_row(seat, *other)).collect() };
    let (row, is_open) = (row_of(seats[0]), |row: &[u32]| row.iter().all(|seat| candidates.contains(seat)));
    if is_open(&row) && hall.seat(seats[0]).zone == hall.seat(0).zone && row.len() == row_of(0).len() {
        let ahead = row[0].checked_sub(1).map(row_of);
        require!(!ahead.is_some_and(|ahead| is_open(&ahead)), "best seats: the row ahead is free");
        let (left, right) = (seats[0] - row[0], row[row.len() - 1] - seats[seats.len() - 1]);
        require!(
            left.min(right) < 2 && left + right < 4 || left.abs_diff(right) <= 1,
            "best seats: the middle of the row is free"
        );
    }
    Ok(())
}
