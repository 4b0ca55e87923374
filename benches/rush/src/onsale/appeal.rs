//! Which seats buyers want, and from when on: the dearest first, then those that are left.
//!
//! Who wants any free seat takes it at once, and a hundred thousand such buyers hold a whole arena within a third of a second.
//! People hope for a good seat for a while. As many requests then meet fewer seats, and the house fills from the front.

use std::time::Duration;

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use crate::ids::Seat;

/// Neighbours that are wanted alike.
const PARTY_SEATS: usize = 4;
/// How much taste counts beside the price: 0 fills one category after the other, 1 looks at no price.
const TASTE: f64 = 0.4;
/// Seats that are wanted from the opening on.
const FIRST_SEATS: usize = 64;

/// The seats in the order in which they are wanted.
#[derive(Debug)]
pub(crate) struct Appeal {
    order: Vec<Seat>,
    dearest_first: Duration,
}

impl Appeal {
    /// `prices` are those of the seats, by index. After `dearest_first` buyers take any seat; if it is zero, they do from the
    /// opening on, and the lowest indexes are wanted most.
    pub(crate) fn new(prices: &[i64], dearest_first: Duration, seed: u64) -> Appeal {
        let mut order: Vec<Seat> = (0..).map(Seat).take(prices.len()).collect();
        if !dearest_first.is_zero() {
            let scores = score(prices, seed);
            order.sort_by(|a, b| scores[a.0 as usize].total_cmp(&scores[b.0 as usize]));
        }
        Appeal { order, dearest_first }
    }

    /// The seats that are wanted so long after the opening, the most wanted first.
    pub(crate) fn wanted(&self, elapsed: Duration) -> &[Seat] {
        let count = if elapsed >= self.dearest_first {
            self.order.len()
        } else {
            let share = elapsed.div_duration_f64(self.dearest_first);
            // It begins and ends slowly: people come little by little, and the last ones wait longest.
            let eased = share * share * (3.0 - 2.0 * share);
            ((eased * self.order.len() as f64) as usize).max(FIRST_SEATS)
        };
        &self.order[..count.min(self.order.len())]
    }
}

/// A number for each seat: the lower, the more it is wanted.
fn score(prices: &[i64], seed: u64) -> Vec<f64> {
    let dearest = prices.iter().max().copied().unwrap_or_default();
    let range = (dearest - prices.iter().min().copied().unwrap_or_default()).max(1);
    let mut rng = SmallRng::seed_from_u64(seed);
    let parties = prices.chunks(PARTY_SEATS).flat_map(|party| {
        let taste = rng.random::<f64>();
        party.iter().map(move |price| {
            let cheapness = (dearest - price) as f64 / range as f64;
            cheapness * (1.0 - TASTE) + taste * TASTE
        })
    });
    parties.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const S: Duration = Duration::from_secs(1);

    #[test]
    fn without_a_time_for_it_any_seat_is_wanted_at_once() {
        let appeal = Appeal::new(&[1, 2, 3], Duration::ZERO, 1);
        assert_eq!(appeal.wanted(Duration::ZERO), [Seat(0), Seat(1), Seat(2)]);
    }

    #[test]
    fn the_dearest_seats_are_wanted_first_and_all_in_the_end() {
        let prices: Vec<i64> = (0..2_000).map(|seat| if seat < 1_000 { 50_000 } else { 150_000 }).collect();
        let appeal = Appeal::new(&prices, 20 * S, 1);
        let dear = |seats: &[Seat]| seats.iter().filter(|seat| seat.0 >= 1_000).count();
        let counts: Vec<usize> = (0..=20).map(|at| appeal.wanted(at * S).len()).collect();
        assert!(counts.is_sorted() && counts[0] == FIRST_SEATS && counts[20] == 2_000, "{counts:?}");
        assert_eq!(dear(appeal.wanted(5 * S)), appeal.wanted(5 * S).len());
        assert_eq!(dear(appeal.wanted(20 * S)), 1_000);
    }
}
