//! The clients of a run: buyers who contend for seats, staff who change the sale under them, and readers who follow it.
//!
//! Each role is a file of methods of [`Client`]. `caller.rs` retries and records their requests.

mod action;
mod ballot;
mod board;
mod buyer;
mod caller;
mod checkout;
mod clerk;
mod curator;
mod drills;
mod inspector;

mod operator;
mod organiser;
mod promoter;
mod queue;
mod rare;
mod readers;
mod repeater;
mod scenes;
mod season;
mod shopper;
mod submission;
mod trader;
mod usher;

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use self::board::Board;
pub(crate) use self::caller::Client;
use self::caller::Step;

pub(crate) use self::readers::Readers;
use crate::dice::Dice;
use crate::node::Surroundings;
use crate::plan::Round;
use crate::sale::Sale;
use crate::told::Told;

/// The last group arrives this long before its round ends.
const LAST_ARRIVAL_LEAD: Duration = Duration::from_secs(1);
const HASTY_GAP_MS_MAX: u64 = 400;
const TRADERS: usize = 3;
const RUSH_LENGTH: Duration = Duration::from_millis(300);
const RUSH_BUYERS_AT_ONCE: usize = 3;

/// One piece of work of a member of staff.
type Chore = for<'c> fn(&'c Client) -> BoxFuture<'c, Step>;

/// Each role with the share of runs that have it, and its mean pause in milliseconds.
const STAFF: [(&str, Chore, f64, u64); 8] = [
    ("clerk", |client| client.serve_counter().boxed(), 0.6, 500),
    ("organiser", |client| client.manage_sale().boxed(), 0.6, 900),
    ("promoter", |client| client.promote().boxed(), 0.6, 700),
    ("usher", |client| client.keep_door().boxed(), 0.45, 300),
    ("operator", |client| client.operate().boxed(), 0.4, 900),
    ("curator", |client| client.curate().boxed(), 0.3, 1_000),
    ("dealer", |client| client.play_scene().boxed(), 0.45, 700),
    ("repeater", |client| client.repeat_any().boxed(), 0.7, 300),
];

#[derive(Clone)]
pub(crate) struct Crowd {
    pub around: Arc<Surroundings>,
    pub sale: Arc<Sale>,
    pub told: Arc<Mutex<Told>>,
    board: Arc<Mutex<Board>>,
    clients: Arc<AtomicU32>,
}

impl Crowd {
    pub(crate) fn new(around: &Arc<Surroundings>, sale: Sale, told: Told) -> Self {
        let (sale, told) = (Arc::new(sale), Arc::new(Mutex::new(told)));
        Self { around: Arc::clone(around), sale, told, board: Arc::default(), clients: Arc::default() }
    }

    /// A client whose name is the role with a number.
    pub(crate) fn hire(&self, role: &str, performance: usize) -> Client {
        let name = format!("{role}-{:04}", self.clients.fetch_add(1, Ordering::Relaxed));
        Client::new(self.clone(), name, performance)
    }

    /// Runs the clients of a round. They start no request after its end, and their last retry ends within ten further seconds.
    pub(crate) async fn play(&self, round: &Round) {
        let (world, end) = (&self.around.world, Instant::now() + round.length);
        let dice = Dice::new(world, &format!("arrivals at {}", world.elapsed_ms()));
        let mut tasks = JoinSet::new();
        self.send_buyers(&dice, round, &mut tasks);
        self.send_traders(end, &mut tasks);
        self.send_applicants(end, &mut tasks);
        self.send_season_clients(end, &mut tasks);
        for fault in &round.faults {
            let Some(Range { start: mut delay, end: last_delay }) = fault.find_hasty_span() else { continue };
            while delay < last_delay {
                let mut buyer = self.hire("hasty", fault.performance);
                (buyer.end, buyer.is_hasty) = (end, true);
                tasks.spawn(sleep(delay).then(|()| async move { drop(buyer.shop_in_haste().await) }));
                delay += Duration::from_millis(dice.between(0..=HASTY_GAP_MS_MAX));
            }
        }
        for (role, chore, _, pause_ms) in
            STAFF.into_iter().filter(|(role, _, share, _)| Dice::new(world, role).roll(*share))
        {
            let mut member = self.hire(role, 0);
            member.end = end;
            tasks.spawn(async move {
                while Instant::now() < end {
                    member.performance = member.dice.index(member.sale.performances.len());
                    member.pause(0..=2 * pause_ms).await;
                    chore(&member).await.ok();
                }
            });
        }
        tasks.join_all().await;
    }

    /// A few hasty buyers call on the first performance without a break, so that whatever happens now meets their calls.
    pub(crate) async fn rush(&self) {
        let end = Instant::now() + RUSH_LENGTH;
        let one_after_another = async |_| {
            while Instant::now() < end {
                let mut buyer = self.hire("hasty", 0);
                (buyer.end, buyer.is_hasty) = (end, true);
                tokio::join!(buyer.shop_in_haste(), sleep(RUSH_LENGTH / 10)).0.ok();
            }
        };
        futures::future::join_all((0..RUSH_BUYERS_AT_ONCE).map(one_after_another)).await;
    }

    fn send_traders(&self, end: Instant, tasks: &mut JoinSet<()>) {
        for _ in 0..if self.sale.profile.has_handovers { TRADERS } else { 0 } {
            let mut trader = self.hire("trader", 0);
            trader.end = end;
            tasks.spawn(async move {
                while Instant::now() < end {
                    trader.name = trader.dice.pick(&trader.sale.buyers);
                    trader.performance =
                        trader.dice.pick(&[0, trader.dice.index(trader.sale.performances.len())]);
                    trader.pause(0..=500).await;
                    trader.trade().await.ok();
                }
            });
        }
    }

    /// Buyers arrive in groups that want the same seat at the same time. Without groups, so few buyers would rarely meet.
    fn send_buyers(&self, dice: &Dice, round: &Round, tasks: &mut JoinSet<()>) {
        let count = (round.length.as_secs() * dice.between(15..=30) / 10) as usize;
        while tasks.len() < count {
            let arrival = (round.length - LAST_ARRIVAL_LEAD).mul_f64(tasks.len() as f64 / count as f64);
            let last = self.sale.performances.len() - 1;
            // The first group enters the waiting room before its draw.
            let performance = if tasks.is_empty() { last } else { dice.index(last + 1) };
            let (favourite_seat, spread_ms) = (self.draw_seat(dice), dice.pick(&[5, 500]));
            for _ in 0..dice.between(2..=5) {
                let mut buyer = self.hire("guest", performance);
                if dice.roll(0.85) {
                    buyer.name = dice.pick(&self.sale.buyers);
                }
                buyer.end = Instant::now() + round.length;
                let delay = arrival + Duration::from_millis(dice.between(0..=spread_ms));
                tasks.spawn(
                    sleep(delay).then(move |()| async move { drop(buyer.visit(favourite_seat).await) }),
                );
            }
        }
    }

    /// Mostly one of the first seats, and often a special one: a wheelchair place, its companion seat, or a standing place.
    fn draw_seat(&self, dice: &Dice) -> u32 {
        let hall = &self.sale.hall;
        let is_special = |seat: &&earlybird_proto::v1::Seat| {
            seat.wheelchair || seat.companion_of.is_some() || (1..=3).contains(&hall.entry_number(seat.seat))
        };
        let special = dice.roll(0.25).then(|| {
            dice.pick_any(&hall.seats.iter().filter(is_special).map(|seat| seat.seat).collect::<Vec<_>>())
        });
        special.flatten().unwrap_or_else(|| {
            dice.below(hall.capacity().min(if dice.roll(0.9) {
                crate::set_up::terms::POPULAR_SEATS
            } else {
                u32::MAX
            }))
        })
    }
}
