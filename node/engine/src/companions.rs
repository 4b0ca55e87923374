//! Companion seats. Until `companion_release_time`, such a seat goes only to the buyer of its wheelchair place (I15), and has no waitlist.

use std::borrow::Cow;

use crate::best_available::{Choice, Wish, choose_in};
use crate::state::free_map::FreeMap;
use crate::{BuyerId, Layout, Rejection, SeatIndex, Seats, State, Timestamp};

/// Whether the performance has companion seats to which the rule applies now.
#[inline]
fn are_bound(state: &State, now: Timestamp) -> bool {
    !state.layout.companions.is_empty() && state.settings().binds_companions(now)
}

/// Rejects companion seats whose wheelchair place is neither among `seats` nor the buyer's. `given_back` are seats that the buyer loses
/// in the same entry.
#[inline]
pub(crate) fn require_wheelchair_places(
    state: &State,
    now: Timestamp,
    buyer: &BuyerId,
    seats: &[SeatIndex],
    given_back: &[SeatIndex],
) -> Result<(), Rejection> {
    if !are_bound(state, now) {
        return Ok(());
    }
    let slot = state.buyers.slot_of(buyer);
    let keeps = |place| slot.is_some() && state.buyer_of_seat(place) == slot && !given_back.contains(&place);
    let pairs = seats.iter().filter_map(|&seat| Some((seat, state.layout.companion_of(seat)?)));
    let alone: Box<[_]> = pairs.filter(|&(_, place)| !seats.contains(&place) && !keeps(place)).collect();
    if alone.is_empty() { Ok(()) } else { Err(Rejection::CompanionAlone(alone)) }
}

/// The free seats that best available may choose for a wish: no companion seat, except with its wheelchair place.
pub(crate) struct Candidates<'s> {
    state: &'s State,
    wish: &'s Wish,
    /// Without the companion seats that are bound.
    map: Cow<'s, FreeMap>,
    /// Free wheelchair places, the best first, once with each of their free companion seats. Empty unless the wish asks for such places.
    pairs: Vec<(SeatIndex, SeatIndex)>,
}

impl<'s> Candidates<'s> {
    /// `free` has the free seats of the public sale or of one allotment.
    pub(crate) fn new(state: &'s State, now: Timestamp, free: &'s FreeMap, wish: &'s Wish) -> Self {
        let (mut map, mut pairs) = (Cow::Borrowed(free), Vec::new());
        if are_bound(state, now) && !free.gives_standing_places(wish.category, wish.zone) {
            let asks_for_places = free.gives_wheelchair_places(wish.category, wish.zone);
            for &(seat, place) in state.layout.companions.iter().filter(|(seat, _)| free.is_free(*seat)) {
                map.to_mut().take(seat);
                if asks_for_places && free.is_free(place) && wish.admits(state, free, place) {
                    pairs.push((place, seat));
                }
            }
            pairs.sort_by_key(|&(place, _)| (state.layout.seat_score(place), place));
        }
        Self { state, wish, map, pairs }
    }

    /// The number of seats that could be chosen.
    pub(crate) fn count(&self) -> u32 {
        self.map.free_count_for(self.wish.category, self.wish.zone) + self.pairs.len() as u32
    }

    /// Whether the seat could be chosen.
    /// An avoided wheelchair place takes its companion seats with it.
    pub(crate) fn count_without(&self, avoided: &[SeatIndex]) -> u32 {
        let singles = avoided.iter().filter(|&&seat| self.is_single(seat));
        let pairs =
            self.pairs.iter().filter(|(place, seat)| avoided.contains(place) || avoided.contains(seat));
        self.count() - (singles.count() + pairs.count()) as u32
    }

    pub(crate) fn contains(&self, seat: SeatIndex) -> bool {
        self.is_single(seat) || self.pairs.iter().any(|&(_, companion)| companion == seat)
    }

    fn is_single(&self, seat: SeatIndex) -> bool {
        self.map.is_free(seat) && self.wish.admits(self.state, &self.map, seat)
    }

    /// Chooses wheelchair places with their companion seats first, and then other seats. None if too few remain without `avoided`.
    pub(crate) fn choose(&self, avoided: &[SeatIndex]) -> Option<Choice> {
        if self.pairs.is_empty() {
            return choose_in(self.state, &self.map, self.wish, avoided);
        }
        let (mut seats, count) = (Seats::new(), self.wish.count as usize);
        for &(place, companion) in &self.pairs {
            let added: &[_] = if seats.contains(&place) { &[companion] } else { &[place, companion] };
            if seats.len() + added.len() <= count && !added.iter().any(|seat| avoided.contains(seat)) {
                seats.extend(added);
            }
        }
        if seats.len() < count {
            let passed_over = avoided.iter().chain(&seats).copied().filter(|&seat| self.is_single(seat));
            let wish = Wish { count: (count - seats.len()) as u32, ..*self.wish };
            seats.extend(choose_in(self.state, &self.map, &wish, &passed_over.collect::<Seats>())?.seats);
        }
        let together = are_side_by_side(&self.state.layout, &seats);
        Some(Choice { seats, together })
    }
}

fn are_side_by_side(layout: &Layout, seats: &[SeatIndex]) -> bool {
    let row = &layout.rows[layout.seats[seats[0].as_usize()].row.0 as usize];
    let mut runs = row.blocks.iter().flat_map(|block| block.windows(seats.len()));
    runs.any(|run| run.iter().all(|seat| seats.contains(seat)))
}

#[cfg(test)]
mod tests {
    use crate::testing::*;
    use crate::*;

    const WHEELCHAIR: Option<CategoryIndex> = Some(CategoryIndex(1));
    const RELEASE: Timestamp = Timestamp(OPENS.0 + 1_000);

    /// Row 0 has the wheelchair places 0 and 3, with the companion seats 1 and 2 in the ordinary category. Row 1 has seats 4 to 7.
    fn stage() -> Stage {
        let mut layout = layout(&[&[4], &[4]]);
        layout.categories.push("wheelchair".into());
        for place in [0, 3] {
            (layout.seats[place].category, layout.seats[place].is_for_wheelchair) = (CategoryIndex(1), true);
        }
        layout.companions = vec![(SeatIndex(1), SeatIndex(0)), (SeatIndex(2), SeatIndex(3))];
        let extension = TermsExtension { companion_release_ms: Some(RELEASE.0), ..TermsExtension::default() };
        let (price_minor_by_category, extension) = (vec![100, 100], Some(Box::new(extension)));
        let returns = ReturnPolicy { is_drawn: true, ..ReturnPolicy::default() };
        Stage::with(
            layout,
            Settings { price_minor_by_category, extension, returns, ..settings(Limits::default()) },
        )
    }

    fn best(stage: &Stage, count: u32, category: Option<CategoryIndex>) -> Result<(Seats, bool), Rejection> {
        let action =
            Action::HoldBestAvailable { buyer: "ann".into(), grade: None, count, category, zone: None };
        let Decision::Commit(entry) = stage.decide(action)? else { panic!("nothing to replay") };
        let Event::Held { seats, together, .. } = &entry.events[0] else { panic!("{entry:?}") };
        Ok((seats.clone(), together.unwrap()))
    }

    #[test]
    fn a_companion_seat_needs_its_own_wheelchair_place() {
        let mut stage = stage();
        let alone = Err(Rejection::CompanionAlone([(SeatIndex(1), SeatIndex(0))].into()));
        assert_eq!(stage.act(hold("ann", &[1, 3])), alone);
        stage.buy("bob", &[0]);
        assert_eq!(stage.act(hold("ann", &[1])), alone);
        stage.hold("bob", &[1]);
        stage.hold("ann", &[2, 3]);
        assert_eq!(stage.act(join("cat", 1)), alone);
    }

    #[test]
    fn best_available_skips_companion_seats_until_their_release() {
        let mut stage = stage();
        assert_eq!(best(&stage, 2, None), Ok((seats(&[4, 5]), true)));
        assert_eq!(best(&stage, 5, None), Err(Rejection::NotEnoughSeats { free: 4 }));
        stage.now = RELEASE;
        assert!(best(&stage, 6, None).unwrap().0.contains(&SeatIndex(1)));
        stage.hold("ann", &[1]);
    }

    #[test]
    fn the_wheelchair_category_gives_places_with_their_companion_seats() {
        let mut stage = stage();
        assert_eq!(best(&stage, 1, WHEELCHAIR), Ok((seats(&[0]), true)));
        assert_eq!(best(&stage, 2, WHEELCHAIR), Ok((seats(&[0, 1]), true)));
        assert_eq!(best(&stage, 3, WHEELCHAIR), Ok((seats(&[0, 1, 3]), false)));
        stage.hold("bob", &[0]);
        assert_eq!(best(&stage, 2, WHEELCHAIR), Ok((seats(&[3, 2]), true)));
        assert_eq!(best(&stage, 3, WHEELCHAIR), Err(Rejection::NotEnoughSeats { free: 2 }));
    }

    #[test]
    fn a_returned_companion_seat_is_not_drawn() {
        let mut stage = stage();
        let hold = stage.hold("ann", &[0, 1]);
        stage.hold("bob", &[4]);
        stage.wait("cat", 4);
        assert_eq!(offers(&stage.must(Action::ReleaseHold { buyer: "ann".into(), hold })), []);
    }
}
