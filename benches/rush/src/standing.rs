//! Sells out a standing area, checks its entry numbers, and compares its speed with that of a seated house of the same size.

use std::time::Instant;

use anyhow::ensure;
use earlybird_proto::Reason;
use futures::future::BoxFuture;

use crate::answer::{Answer, Cause, HoldAck};
use crate::command::{Action, Names};
use crate::connect::{Dialer, Wire};
use crate::ids::{Seat, Seats};
use crate::sellout::{self, PLACES_PER_BUYER};

/// Buyers who come when the area is sold out.
const LATE_BUYERS: u32 = 1_000;

#[derive(Clone, Debug)]
pub struct StandingOptions {
    pub endpoint: String,
    /// An administrator's JWT.
    pub token: Option<String>,
    pub places: u32,
    /// How often each house is filled. The houses take turns, and the median counts.
    pub rounds: u32,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct StandingReport {
    /// Durable holds of two standing places, per second.
    pub standing_per_s: f64,
    /// Durable holds of two named seats, per second.
    pub seated_per_s: f64,
    /// The entry numbers of the orders of the last round.
    pub entry_numbers_sold: usize,
    pub faults: Vec<String>,
}

/// Runs the comparison. The future is boxed so that it is compiled only here.
///
/// # Errors
/// When an option is wrong, or the node cannot be reached or refuses a free place.
pub fn run(options: StandingOptions) -> BoxFuture<'static, anyhow::Result<StandingReport>> {
    Box::pin(compare_houses(options))
}

async fn compare_houses(options: StandingOptions) -> anyhow::Result<StandingReport> {
    let StandingOptions { endpoint, token, places, rounds } = options;
    ensure!(places > 0 && places % PLACES_PER_BUYER == 0, "--places: an even number above 0 is needed");
    ensure!(rounds > 0, "--rounds: at least 1 is needed");
    let wire = Dialer::new(&[endpoint], token.as_deref())?.channel(0);
    let floor = sellout::import_floor(&wire, places).await?;
    let hall = sellout::import_seats(&wire, places).await?;
    let buyers = places / PLACES_PER_BUYER;
    let named =
        |buyer| Action::Hold(Seats::run(Seat(buyer * PLACES_PER_BUYER), PLACES_PER_BUYER as usize, places));
    let (mut seated, mut standing, mut report) = (Vec::new(), Vec::new(), StandingReport::default());
    for round in 1..=rounds {
        let (in_hall, on_floor) =
            tokio::try_join!(sellout::open_sale(&wire, &hall), sellout::open_sale(&wire, &floor))?;
        seated.push(fill_house(&wire, &in_hall, buyers, named).await?.1);
        let (holds, rate) = fill_house(&wire, &on_floor, buyers, ask_for_places).await?;
        standing.push(rate);
        if round == rounds {
            report = sell_and_check(&wire, &on_floor, &holds, places).await?;
        }
    }
    Ok(StandingReport { standing_per_s: median(standing), seated_per_s: median(seated), ..report })
}

fn ask_for_places(_buyer: u32) -> Action {
    Action::HoldBest(PLACES_PER_BUYER as u8)
}

/// Returns the holds, and how many were made per second.
async fn fill_house(
    wire: &Wire,
    names: &Names,
    buyers: u32,
    action: impl Fn(u32) -> Action,
) -> anyhow::Result<(Vec<HoldAck>, f64)> {
    let start = Instant::now();
    let answers = sellout::ask_for_all(wire, names, 0..buyers, action).await?;
    let rate = f64::from(buyers) / start.elapsed().as_secs_f64();
    Ok((sellout::require_holds(answers)?, rate))
}

async fn sell_and_check(
    wire: &Wire,
    names: &Names,
    holds: &[HoldAck],
    places: u32,
) -> anyhow::Result<StandingReport> {
    let orders = sellout::sell_holds(wire, names, holds).await?;
    let numbers: Vec<u32> =
        orders.iter().flat_map(|order| &order.charges).map(|charge| charge.entry_number).collect();
    let mut faults = check_entry_numbers(&numbers, places);
    let late = sellout::ask_for_all(wire, names, places..places + LATE_BUYERS, ask_for_places).await?;
    let is_sold_out =
        |answer: &&Answer| matches!(answer, Answer::Refused(Cause::Told(Reason::NotEnoughSeats), _));
    if let Some(answer) = late.iter().find(|answer| !is_sold_out(answer)) {
        faults.push(format!("a buyer of the sold-out area got {answer:?}"));
    }
    let violations = sellout::find_violations(wire, names).await?;
    faults.extend(violations.iter().map(|id| format!("the audit found {id} violated")));
    Ok(StandingReport { entry_numbers_sold: numbers.len(), faults, ..StandingReport::default() })
}

/// Each number from 1 to `places` must occur once.
fn check_entry_numbers(numbers: &[u32], places: u32) -> Vec<String> {
    let mut counts = vec![0_u32; places as usize];
    let mut foreign = 0;
    for number in numbers {
        match number.checked_sub(1).and_then(|index| counts.get_mut(index as usize)) {
            Some(count) => *count += 1,
            None => foreign += 1,
        }
    }
    let faults = [
        (counts.iter().filter(|&&count| count == 0).count(), "were not given"),
        (counts.iter().filter(|&&count| count > 1).count(), "were given more than once"),
        (foreign, "do not exist"),
    ];
    faults
        .iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, fault)| format!("{count} entry numbers {fault}"))
        .collect()
}

fn median(mut rates: Vec<f64>) -> f64 {
    rates.sort_by(f64::total_cmp);
    rates[rates.len() / 2]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_repeated_and_foreign_entry_numbers_are_reported() {
        assert_eq!(check_entry_numbers(&[2, 1, 3], 3), Vec::<String>::new());
        assert_eq!(
            check_entry_numbers(&[1, 1, 0, 4], 3),
            [
                "2 entry numbers were not given",
                "1 entry numbers were given more than once",
                "2 entry numbers do not exist"
            ]
        );
    }
}
