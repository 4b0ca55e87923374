//! The clients of a run: an organiser sets up a sale, and buyers contend for its seats.
//!
//! `buyer.rs` chooses the requests, `caller.rs` retries and records them, and `wire.rs` sends one attempt.

mod buyer;
mod caller;
mod lines;
mod rare;
mod set_up;
mod wire;

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use rand::Rng as _;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use self::buyer::Buyer;
use self::caller::Caller;
pub(crate) use self::set_up::set_up;
use crate::plan::PlannedFault;
use crate::sale::Sale;
use crate::told::Told;
use crate::world::{FAULTS_END, World};

/// The last group arrives this long before the faults end.
const LAST_ARRIVAL_LEAD: Duration = Duration::from_secs(2);
const HASTY_GAP_MS_MAX: u64 = 400;

/// Runs the buyers. They start no request after `FAULTS_END`, and their last retry ends within ten further seconds.
///
/// Buyers arrive in groups that want the same seat at the same time. Without groups, so few buyers would rarely meet.
pub(crate) async fn play(world: &World, sale: &Sale, plan: &[PlannedFault]) -> Told {
    let mut rng = world.rng("arrivals");
    let (sale, end) = (Arc::new(sale.clone()), Instant::now() + FAULTS_END);
    let buyers = rng.random_range(18..=26);
    let mut tasks = JoinSet::new();
    while tasks.len() < buyers {
        let arrival = (FAULTS_END - LAST_ARRIVAL_LEAD).mul_f64(tasks.len() as f64 / buyers as f64);
        let last = sale.performances.len() - 1;
        // The first group enters the waiting room before its draw.
        let performance = if tasks.is_empty() { last } else { rng.random_range(0..=last) };
        let favourite_seat = rng.random_range(0..sale.performances[performance].capacity);
        let spread_ms = if rng.random_bool(0.5) { 5 } else { 500 };
        for _ in 0..rng.random_range(2..=4).min(buyers - tasks.len()) {
            let delay = arrival + Duration::from_millis(rng.random_range(0..=spread_ms));
            let caller = Caller::new(world, format!("buyer-{}", tasks.len()), performance, end);
            let buyer = Buyer::new(world, caller, Arc::clone(&sale), favourite_seat);
            tasks.spawn(async move {
                sleep(delay).await;
                buyer.run().await
            });
        }
    }
    for fault in plan {
        let Some(Range { start: mut delay, end: last_delay }) = fault.find_hasty_span() else { continue };
        while delay < last_delay {
            let caller = Caller::new(world, format!("hasty-{}", tasks.len()), fault.performance, end);
            let seat = rng.random_range(0..sale.performances[fault.performance].capacity);
            let buyer = Buyer::new(world, caller, Arc::clone(&sale), seat);
            tasks.spawn(async move {
                sleep(delay).await;
                buyer.run_in_haste().await
            });
            delay += Duration::from_millis(rng.random_range(0..=HASTY_GAP_MS_MAX));
        }
    }
    let mut calls: Vec<_> = tasks.join_all().await.into_iter().flatten().collect();
    calls.sort_by_key(|call| call.attempts[0].sent);
    Told { calls }
}
