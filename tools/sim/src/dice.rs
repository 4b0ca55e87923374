//! The random choices of one part of a run.

use std::ops::RangeInclusive;

use parking_lot::Mutex;
use rand::RngExt as _;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;

use crate::world::World;

/// A seed multiplies the usual rate of each habit by one of these. A run that lacks some habits shows bugs that they would hide.
const RATE_FACTORS: [f64; 6] = [0.0, 0.4, 1.0, 1.0, 1.0, 2.5];

pub(crate) struct Dice {
    world: World,
    rng: Mutex<StdRng>,
}

impl Dice {
    pub(crate) fn new(world: &World, name: &str) -> Self {
        Self { world: world.clone(), rng: Mutex::new(world.rng(name)) }
    }

    pub(crate) fn roll(&self, share: f64) -> bool {
        self.rng.lock().random_bool(share)
    }

    /// As `roll`, with a rate that the seed varies for all clients alike.
    pub(crate) fn has_habit(&self, habit: &str, usual_share: f64) -> bool {
        self.roll((usual_share * self.find_factor(habit)).min(0.9))
    }

    /// Picks by usual weights, which the seed varies as in `has_habit`. None if it has turned all choices off.
    pub(crate) fn pick_habit<T: Copy + std::fmt::Debug>(&self, choices: &[(T, u32)]) -> Option<T> {
        let weigh =
            |(choice, weight): &(T, u32)| f64::from(*weight) * self.find_factor(&format!("{choice:?}"));
        choices.choose_weighted(&mut *self.rng.lock(), weigh).ok().map(|(choice, _)| *choice)
    }

    pub(crate) fn between(&self, range: RangeInclusive<u64>) -> u64 {
        self.rng.lock().random_range(range)
    }

    pub(crate) fn below(&self, end: u32) -> u32 {
        self.rng.lock().random_range(0..end)
    }

    pub(crate) fn index(&self, length: usize) -> usize {
        self.rng.lock().random_range(0..length)
    }

    pub(crate) fn pick<T: Clone>(&self, values: &[T]) -> T {
        self.pick_any(values).expect("there are values")
    }

    pub(crate) fn pick_any<T: Clone>(&self, values: &[T]) -> Option<T> {
        values.choose(&mut *self.rng.lock()).cloned()
    }

    pub(crate) fn text(&self, texts: &[&str]) -> String {
        self.pick(texts).to_owned()
    }

    /// Each value with this probability.
    pub(crate) fn pick_some<T: Clone>(&self, values: &[T], share: f64) -> Vec<T> {
        values.iter().filter(|_| self.roll(share)).cloned().collect()
    }

    /// A `request_id`.
    pub(crate) fn uuid(&self) -> String {
        uuid::Builder::from_random_bytes(self.rng.lock().random()).into_uuid().to_string()
    }

    fn find_factor(&self, habit: &str) -> f64 {
        RATE_FACTORS[self.world.hash(habit) as usize % RATE_FACTORS.len()]
    }
}
