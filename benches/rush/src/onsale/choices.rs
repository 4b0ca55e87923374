//! What a buyer asks for, and does with a hold. The crowd is the same through the API and through the website.

use rand::RngExt as _;
use rand::rngs::SmallRng;

use crate::command::Action;
use crate::ids::{Seat, Seats};
use crate::limits::SEAT_PROBES_MAX;
use crate::options::OnsaleOptions;
use crate::view::View;

/// How much the best seats are wanted: 1 is evenly, more is more.
const POPULARITY: i32 = 3;
/// Share of the buyers who look at the map before they try; the others try the seat they came for.
const LOOKERS_SHARE: f64 = 0.6;

/// What the buyer will do with a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    Pay,
    Extend,
    Release,
    Abandon,
}

impl Fate {
    pub(crate) fn draw(options: &OnsaleOptions, is_settling: bool, rng: &mut SmallRng) -> Fate {
        let draw = rng.random::<f64>();
        if is_settling || draw < options.pay {
            Fate::Pay
        } else if draw < options.pay + options.abandon {
            Fate::Abandon
        } else if draw < options.pay + options.abandon + options.release {
            Fate::Release
        } else {
            Fate::Extend
        }
    }
}

/// `wanted` has the most wanted seat first.
pub(crate) fn draw_try(
    options: &OnsaleOptions,
    wanted: &[Seat],
    view: &View,
    capacity: u32,
    rng: &mut SmallRng,
) -> Action {
    let count = draw_seat_count(&options.multi, rng);
    if rng.random_bool(options.best_available) {
        Action::HoldBest(count as u8)
    } else {
        Action::Hold(Seats::run(choose_seat(wanted, view, rng), count, capacity))
    }
}

fn draw_seat_count(weights: &[f64], rng: &mut SmallRng) -> usize {
    let mut left = rng.random_range(0.0..weights.iter().sum::<f64>());
    for (index, weight) in weights.iter().enumerate() {
        if left < *weight {
            return index + 1;
        }
        left -= weight;
    }
    1
}

/// The seat that a buyer wants: one of the best, and often one that looks free.
fn choose_seat(seats: &[Seat], view: &View, rng: &mut SmallRng) -> Seat {
    let hot = rng.random::<f64>().powi(POPULARITY);
    let place = ((hot * seats.len() as f64) as usize).min(seats.len() - 1);
    if !rng.random_bool(LOOKERS_SHARE) {
        return seats[place];
    }
    let probes = seats[place..].iter().chain(seats).take(SEAT_PROBES_MAX);
    view.find_free(probes.copied()).unwrap_or(seats[place])
}
