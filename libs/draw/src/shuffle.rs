//! The swap-or-not shuffle of Hoang, Morris and Rogaway, which maps one arrival to its queue number without a list of all arrivals.
//!
//! `QueueDraw` in `waiting_rooms.proto` specifies every byte, and browsers implement it too, so it must never change.

use crate::{Randomness, sha256};

const ROUNDS: u8 = 90;

/// A permutation of the arrivals from 1 to `count`.
#[derive(Clone, Debug)]
pub struct Shuffle {
    seed: [u8; 32],
    count: u32,
    /// One for each round; none if nobody takes part.
    pivots: Vec<u64>,
}

impl Shuffle {
    /// `room` is the resource name, `waitingRooms/{room}`.
    pub fn new(room: &str, count: u32, randomness: &Randomness) -> Self {
        let seed = sha256(&[b"earlybird draw 1\0", room.as_bytes(), b"\0", &count.to_be_bytes(), randomness]);
        let draw_pivot = |round: u8| {
            let hash = sha256(&[&seed, &[round]]);
            u64::from_be_bytes(*hash.first_chunk().expect("a hash has 32 bytes")).checked_rem(count.into())
        };
        Self { seed, count, pivots: (0..ROUNDS).filter_map(draw_pivot).collect() }
    }

    /// The queue number of an arrival. An arrival that took no part in the draw is its own number.
    pub fn number_of(&self, arrival: u32) -> u32 {
        self.permute(arrival, 0..ROUNDS)
    }

    fn permute(&self, place: u32, rounds: impl Iterator<Item = u8>) -> u32 {
        if !(1..=self.count).contains(&place) {
            return place;
        }
        let count = u64::from(self.count);
        let swap_or_not = |index: u32, round: u8| {
            let partner = ((self.pivots[usize::from(round)] + count - u64::from(index)) % count) as u32;
            let coin = sha256(&[&self.seed, &[round], &index.max(partner).to_be_bytes()])[0];
            if coin % 2 == 1 { partner } else { index }
        };
        rounds.fold(place - 1, swap_or_not) + 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: &str = "waitingRooms/tour";

    #[test]
    fn every_number_is_given_once() {
        for count in [0, 1, 2, 3, 64, 1_001] {
            let shuffle = Shuffle::new(ROOM, count, &[7; 32]);
            let mut numbers: Vec<u32> = (1..=count).map(|arrival| shuffle.number_of(arrival)).collect();
            // Each round undoes itself, so the inverse runs them backwards.
            let arrivals: Vec<u32> =
                numbers.iter().map(|&number| shuffle.permute(number, (0..ROUNDS).rev())).collect();
            numbers.sort_unstable();
            assert_eq!(numbers, (1..=count).collect::<Vec<_>>());
            assert_eq!(arrivals, numbers, "the inverse");
            assert_eq!(shuffle.number_of(count + 1), count + 1, "a late arrival queues behind");
        }
    }

    /// Computed with a separate implementation of the comment in `waiting_rooms.proto`.
    #[test]
    fn the_numbers_are_those_of_the_specification() {
        let shuffle = Shuffle::new(ROOM, 100_000, &[7; 32]);
        assert_eq!(
            [1, 2, 3, 100_000].map(|arrival| shuffle.number_of(arrival)),
            [4_921, 13_074, 62_618, 97_251]
        );
    }

    #[test]
    fn the_first_arrival_gets_each_number_equally_often() {
        let mut hits = [0_u32; 5];
        for byte in 0..=250 {
            for other in 0..8 {
                let mut randomness = [other; 32];
                randomness[0] = byte;
                hits[Shuffle::new(ROOM, 5, &randomness).number_of(1) as usize - 1] += 1;
            }
        }
        assert!(hits.iter().all(|hits| (340..460).contains(hits)), "{hits:?}");
    }
}
