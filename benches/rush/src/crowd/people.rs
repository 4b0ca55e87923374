//! The behaviour of buyers. All figures are assumptions, not measurements. Times are seconds of the sale, before compression.

use rand::rngs::SmallRng;
use rand::{RngExt as _, SeedableRng as _};
use rand_distr::StandardNormal;

use super::hall::SeatView;

/// Shares of the parties of 1, 2, 3 and 4.
const PARTY_SHARES: [f64; 4] = [0.20, 0.50, 0.12, 0.18];
/// The hall in five parts, the dearest first: their shares of the seats, and of the buyers' first choices.
pub(super) const ZONE_SHARES: [f64; 5] = [0.10, 0.15, 0.20, 0.25, 0.30];
const FIRST_CHOICES: [f64; 5] = [0.60, 0.22, 0.10, 0.05, 0.03];
const NO_SHOWS: f64 = 0.30;
/// Of the no-shows.
const LATE_CLOSERS: f64 = 0.10;
/// Of the others.
const HIDDEN_TABS: f64 = 0.25;
/// These buyers take nothing cheaper than the category after their first choice.
const PICKY: f64 = 0.20;
const SPLITTERS: f64 = 0.60;
const LINGERERS: f64 = 0.10;
/// Of the holds. A third of these is released, and the rest expires.
pub(super) const ABANDONED: f64 = 0.15;
pub(super) const TRIES_MAX: u8 = 10;

// Medians of log-normal times.
/// From the admission until the first look at the seats.
pub(super) const THINK_S: f64 = 25.0;
/// From seeing free seats until the request for them.
pub(super) const CLICK_S: f64 = 3.0;
/// From a rejection until the next look.
pub(super) const RECOVER_S: f64 = 2.0;
pub(super) const PAY_S: f64 = 120.0;
pub(super) const RELEASE_S: f64 = 60.0;

/// The state of a buyer's page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tab {
    Visible,
    /// The browser wakes it once a minute.
    Hidden,
    /// Closed before the sale opens.
    Closed,
    /// Answers the room's call once, and is closed in the ready line.
    ClosedWhenReady,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Fan {
    pub(super) tab: Tab,
    pub(super) party: u8,
    first_tier: u16,
    worst_tier: u16,
    /// Takes seats apart if none are together.
    pub(super) splits: bool,
    /// Looks again every minute after finding nothing.
    pub(super) lingers: bool,
}

impl Fan {
    pub(super) fn shows_up(&self) -> bool {
        matches!(self.tab, Tab::Visible | Tab::Hidden)
    }

    /// The acceptable tiers: the first choice, then cheaper ones, then dearer ones.
    pub(super) fn tiers(&self) -> impl Iterator<Item = usize> + use<> {
        (self.first_tier..=self.worst_tier).chain((0..self.first_tier).rev()).map(usize::from)
    }

    /// The time from the room's call until the page answers, if it does.
    pub(super) fn draw_answer_s(&self, rng: &mut SmallRng) -> Option<f64> {
        match self.tab {
            Tab::Visible | Tab::ClosedWhenReady => Some(rng.random_range(2.0..6.0)),
            Tab::Hidden => Some(rng.random_range(2.0..60.0)),
            Tab::Closed => None,
        }
    }
}

pub(super) fn generate(count: u32, view: &SeatView, party_max: u8, seed: u64) -> Vec<Fan> {
    let rng = &mut SmallRng::seed_from_u64(seed);
    let last_tier = view.find_tier_at(1.0);
    let person = |_| {
        let zone = draw_index(&FIRST_CHOICES, rng);
        let share = ZONE_SHARES[..zone].iter().sum::<f64>() + ZONE_SHARES[zone] * rng.random::<f64>();
        let first_tier = view.find_tier_at(share);
        let tab = match rng.random_bool(NO_SHOWS) {
            true if rng.random_bool(LATE_CLOSERS) => Tab::ClosedWhenReady,
            true => Tab::Closed,
            false if rng.random_bool(HIDDEN_TABS) => Tab::Hidden,
            false => Tab::Visible,
        };
        Fan {
            tab,
            party: (draw_index(&PARTY_SHARES, rng) as u8 + 1).min(party_max),
            first_tier,
            worst_tier: if rng.random_bool(PICKY) { last_tier.min(first_tier + 1) } else { last_tier },
            splits: rng.random_bool(SPLITTERS),
            lingers: rng.random_bool(LINGERERS),
        }
    };
    (0..count).map(person).collect()
}

pub(super) fn draw_time_s(median_s: f64, rng: &mut SmallRng) -> f64 {
    median_s * (0.6 * rng.sample::<f64, _>(StandardNormal)).exp()
}

fn draw_index(shares: &[f64], rng: &mut SmallRng) -> usize {
    let mut rest: f64 = rng.random();
    let is_reached = |share: &f64| {
        rest -= share;
        rest < 0.0
    };
    shares.iter().position(is_reached).unwrap_or(shares.len() - 1)
}
