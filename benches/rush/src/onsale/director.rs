//! The director: makes the lanes, follows the run, settles, checks and reports.

use std::collections::HashSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use anyhow::{Context, ensure};
use earlybird_proto::v1::{Performance, SeatState, UpdatePerformanceRequest};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use prost_types::FieldMask;
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use super::OnsaleOutcome;
use super::appeal::Appeal;
use super::desk::Desk;
use super::lane::{Lane, LaneResult};
use super::series::Series;
use super::settle::{Round, choose_round, settle_max};
use super::shared::{Input, News, Shared};
use crate::check::{Evidence, Findings, Ledgers, Reader, Rules, check, orders_now, seat_map_now};
use crate::clock::{Clock, unix_ms};
use crate::command::Names;
use crate::connect::{Dialer, Wire, admin};
use crate::house;
use crate::ids::{Moment, OrderId, Seat};
use crate::ledger::Ledger;
use crate::limits::{BUYERS_MAX, DESK_INBOX_MAX, LANE_INBOX_MAX, OPENING_WAIT_MAX, REQUESTS_MAX, TICK};
use crate::options::OnsaleOptions;
use crate::pacing::Curve;
use crate::progress::{Progress, Stage, Update};
use crate::report::{Inputs, build};
use crate::stats::{Interval, Outcome, Stats};
use crate::tariff::{RISE_MINOR, raise_prices};
use crate::transport::{Connections, Transport};
use crate::view::{Counts, View};

/// Buyers for each seat, where their number is not given.
const BUYERS_PER_SEAT: u64 = 10;
/// From here until the curve begins, if the sale is open already: lanes connect in this time.
const CONNECT_TIME: Duration = Duration::from_millis(500);
/// Every so many ticks of settling, waiters are asked whether they were offered what is held.
const ASK_WAITERS_TICKS: u64 = 10;

pub(super) struct Director<'a> {
    shared: Arc<Shared>,
    wire: Wire,
    progress: &'a dyn Progress,
    before: HashSet<OrderId>,
    taken_before: HashSet<Seat>,
    started_unix_ms: u64,
    lanes: JoinSet<LaneResult>,
    inboxes: Vec<mpsc::Sender<Input>>,
    stats: Vec<Arc<Mutex<Stats>>>,
    background: JoinSet<()>,
    series: Series,
    sold_out_at: Option<Duration>,
    ticks: u64,
}

impl<'a> Director<'a> {
    /// Makes the house and the lanes; they wait for the opening.
    pub(super) async fn prepare(
        options: OnsaleOptions,
        progress: &'a dyn Progress,
    ) -> anyhow::Result<Director<'a>> {
        let dialer = Dialer::new(&options.endpoints, options.token.as_deref())?;
        let connections = Connections::new(&dialer, options.sessions)?;
        let wire = dialer.channel(0);
        // The run's mark must differ between runs of one seed, or their request ids would meet.
        let (run, _) = uuid::Uuid::new_v4().as_u64_pair();
        let facts = house::prepare(&wire, &options, run).await?;
        let (shared, desk_inbox) = make_shared(options, facts, run)?;
        let before = orders_now(&wire, &shared.names, shared.options.patience)
            .await
            .context("orders cannot be listed")?;
        if let Some((flag, _)) = shared.options.find_simulator() {
            ensure!(
                before.is_empty(),
                "{flag}: {} has orders of before, and the journal adds up all of them",
                shared.names.performance()
            );
        }
        let map = seat_map_now(&wire, &shared.names, shared.options.patience).await?;
        let taken_before =
            (0..).map(Seat).zip(&*map.states).filter(|(_, state)| **state != SeatState::Free as u8);
        let mut director = Director {
            series: Series::new(shared.curve.duration() + settle_max(&shared.options, &shared.facts) / 2),
            wire,
            progress,
            before: before.iter().map(|order| order.order).collect(),
            taken_before: taken_before.map(|(seat, _)| seat).collect(),
            started_unix_ms: unix_ms() + shared.opening.since(shared.clock.now()).as_millis() as u64,
            lanes: JoinSet::new(),
            inboxes: Vec::new(),
            stats: Vec::new(),
            background: JoinSet::new(),
            sold_out_at: None,
            ticks: 0,
            shared,
        };
        director.open_lanes(&connections);
        director.open_desk(desk_inbox);
        Ok(director)
    }

    fn open_lanes(&mut self, connections: &Connections) {
        for index in 0..self.shared.options.sessions {
            let (sender, inbox) = mpsc::channel(LANE_INBOX_MAX);
            let stats = Arc::new(Mutex::new(Stats::default()));
            let transport = Transport::new(connections.clone(), self.shared.options.mode, index);
            let lane = Lane::new(Arc::clone(&self.shared), index, transport, inbox, Arc::clone(&stats));
            self.lanes.spawn(lane.run());
            self.inboxes.push(sender);
            self.stats.push(stats);
        }
    }

    fn open_desk(&mut self, inbox: mpsc::Receiver<News>) {
        let stats = Arc::new(Mutex::new(Stats::default()));
        self.stats.push(Arc::clone(&stats));
        let desk = Desk::new(Arc::clone(&self.shared), self.wire.clone(), inbox, self.inboxes.clone(), stats);
        self.background.spawn(desk.run());
        let (shared, wire) = (Arc::clone(&self.shared), self.wire.clone());
        let performance = shared.names.performance().to_owned();
        self.background.spawn(async move { shared.view.watch(wire, performance).await });
    }

    pub(super) async fn run(mut self, mut stop: BoxFuture<'_, ()>) -> anyhow::Result<OnsaleOutcome> {
        let (shared, wire) = (Arc::clone(&self.shared), self.wire.clone());
        let sale =
            async { tokio::try_join!(raise_prices_in_sale(&shared, &wire), self.follow_curve().map(Ok)) };
        let stopped = tokio::select! {
            ended = sale => ended.map(|_| false)?,
            () = &mut stop => true,
        };
        self.shared.stop.store(stopped, Ordering::Relaxed);
        let settling = self.shared.clock.now();
        let interrupted = stopped
            || tokio::select! {
                () = self.sell_leftovers() => false,
                () = &mut stop => true,
            };
        let settle_s = self.shared.clock.now().since(settling).as_secs_f64();
        let (ledger, gave_up) = self.close_lanes().await;
        self.finish_run(&ledger, gave_up, interrupted, settle_s).await
    }

    /// Waits until all lanes have sent their tries.
    async fn follow_curve(&mut self) {
        let mut ticks = tokio::time::interval(TICK);
        while self.shared.lanes_done.load(Ordering::Relaxed) < self.shared.options.sessions {
            ticks.tick().await;
            let stage = if self.elapsed().is_zero() { Stage::Preparing } else { Stage::Selling };
            self.report_progress(stage);
        }
    }

    /// Sells what is left, until all is sold or the time for it is over.
    async fn sell_leftovers(&mut self) {
        if !self.shared.options.settle {
            return;
        }
        self.shared.settling.store(true, Ordering::Relaxed);
        let limit = settle_max(&self.shared.options, &self.shared.facts);
        let (mut deadline, mut sold_max) = (tokio::time::Instant::now() + limit, 0);
        let mut ticks = tokio::time::interval(TICK);
        while tokio::time::Instant::now() < deadline && !self.lanes.is_empty() {
            ticks.tick().await;
            self.report_progress(Stage::Settling);
            if self.ticks.is_multiple_of(ASK_WAITERS_TICKS) {
                self.ask_waiters();
            }
            let counts = self.shared.view.counts();
            // A provider with a rate limit may need minutes for the payments that wait.
            if counts.sold > sold_max && self.shared.options.settle_max.is_none() {
                (deadline, sold_max) = (tokio::time::Instant::now() + limit, counts.sold);
            }
            match choose_round(counts) {
                Round::SoldOut if self.stays_sold_out().await => return,
                // Every other tick: what was asked for in the last one shows on the map by then.
                Round::Sell(count) if self.ticks.is_multiple_of(2) => self.sell_some(count),
                Round::SoldOut | Round::Sell(_) | Round::Wait => {}
            }
        }
    }

    /// Whether no refund can still free a seat. The view may lag behind the last refund, so this asks the server.
    async fn stays_sold_out(&self) -> bool {
        if self.shared.refunds_open.load(Ordering::Relaxed) > 0 {
            return false;
        }
        let map = seat_map_now(&self.wire, &self.shared.names, TICK).await;
        map.ok()
            .and_then(|map| map.counts)
            .is_some_and(|counts| counts.free + counts.held + counts.paying == 0)
    }

    fn sell_some(&mut self, count: u32) {
        let lanes = self.inboxes.len() as u32;
        for (index, inbox) in self.inboxes.iter().enumerate() {
            // Another lane begins each time, so that a single seat is not always asked for by the same buyers.
            let turn = (index as u32 + self.ticks as u32 / 2) % lanes;
            let share = count / lanes + u32::from(turn < count % lanes);
            if share > 0 {
                let _ = inbox.try_send(Input::Sell(share));
            }
        }
    }

    /// Asks about seats that may be on offer without our knowing: after a refund, or a lapse that nobody saw.
    fn ask_waiters(&self) {
        for seat in (0..self.shared.facts.capacity()).map(Seat) {
            if self.shared.view.is_held(seat) {
                let _ = self.shared.desk.try_send(News::Freed(seat));
            }
        }
    }

    async fn close_lanes(&mut self) -> (Ledger, bool) {
        self.shared.finish.store(true, Ordering::Relaxed);
        let mut ledger = Ledger::default();
        let mut gave_up = false;
        let mut ticks = tokio::time::interval(TICK);
        loop {
            tokio::select! {
                ended = self.lanes.join_next() => match ended {
                    Some(Ok(result)) => {
                        ledger.merge(result.ledger);
                        gave_up |= result.gave_up;
                    }
                    // A lane that panicked took its ledger with it; the check would accuse the server of it.
                    Some(Err(error)) => {
                        eprintln!("rush: a lane failed: {error}");
                        gave_up = true;
                    }
                    None => break,
                },
                _ = ticks.tick() => self.report_progress(Stage::Settling),
            }
        }
        self.background.abort_all();
        (ledger, gave_up)
    }

    async fn finish_run(
        mut self,
        ledger: &Ledger,
        gave_up: bool,
        interrupted: bool,
        settle_s: f64,
    ) -> anyhow::Result<OnsaleOutcome> {
        let elapsed = self.elapsed();
        self.report_progress(Stage::Checking);
        let Checked { findings, seats, ledgers, error } = self.check_ledger(ledger).await;
        let (points, point_length) = self.series.finish(elapsed, self.shared.view.counts());
        let mut stats = Stats::default();
        self.stats.iter().for_each(|lane| stats.add(&lane.lock()));
        let report = build(Inputs {
            options: &self.shared.options,
            facts: &self.shared.facts,
            buyers: self.shared.buyers,
            members: self.shared.members,
            requests_planned: self.shared.curve.requests(),
            ledger,
            stats: &stats,
            findings: &findings,
            check_error: error,
            ledgers,
            seats,
            points,
            point_length,
            elapsed,
            settle_s,
            sold_out_at: self.sold_out_at,
            started_unix_ms: self.started_unix_ms,
            interrupted,
            gave_up,
        });
        Ok(OnsaleOutcome { sold_out: report.seats.sold_out, report, violations: findings.violations })
    }

    async fn check_ledger(&self, ledger: &Ledger) -> Checked {
        let shared = &self.shared;
        let unchecked = |error| Checked {
            findings: Findings::default(),
            seats: shared.view.counts(),
            ledgers: None,
            error,
        };
        if !shared.options.check {
            return unchecked(None);
        }
        let reader = Reader {
            wire: &self.wire,
            names: &shared.names,
            clock: shared.clock,
            patience: shared.options.patience,
            simulator: shared.options.find_simulator().map(|(_, url)| url),
            before: &self.before,
        };
        match reader.read(ledger).await {
            Ok(state) => {
                let rules = Rules {
                    rise_minor: shared.options.dearer_after.map_or(0, |_| RISE_MINOR),
                    taken_before: self.taken_before.clone(),
                    ..Rules::of(&shared.facts)
                };
                let name_of = |buyer| shared.names.buyer(buyer);
                let evidence = Evidence { ledger, state: &state, rules: &rules, name_of: &name_of };
                Checked {
                    findings: check(&evidence),
                    seats: state.counts,
                    ledgers: Ledgers::of(&state.orders, state.others.as_ref()),
                    error: None,
                }
            }
            Err(error) => unchecked(Some(format!("{error:#}"))),
        }
    }

    fn elapsed(&self) -> Duration {
        self.shared.clock.now().since(self.shared.opening)
    }

    fn report_progress(&mut self, stage: Stage) {
        self.ticks += 1;
        let mut interval = Interval::default();
        let (mut sent, mut answers, mut ok) = (0, 0, 0);
        for lane in &self.stats {
            let mut lane = lane.lock();
            lane.take_interval(&mut interval);
            sent += lane.sent;
            answers += lane.answers();
            ok += lane.count(Outcome::Ok);
        }
        let seats = self.shared.view.counts();
        let elapsed = self.elapsed();
        if self.sold_out_at.is_none() && seats.sold > 0 && seats.sold + seats.blocked == seats.total() {
            self.sold_out_at = Some(elapsed);
        }
        self.progress.on_progress(&Update {
            stage,
            elapsed,
            planned: self.shared.curve.requests(),
            sent,
            answers,
            ok,
            rate: interval.answers() as f64 / TICK.as_secs_f64(),
            p99_ms: interval.latency.quantile_ms(0.99),
            seats,
        });
        if !elapsed.is_zero() {
            self.series.add(elapsed, &mut interval, seats);
        }
    }
}

/// Raises the prices in the middle of the sale, if that is asked for.
async fn raise_prices_in_sale(shared: &Shared, wire: &Wire) -> anyhow::Result<()> {
    let Some(after) = shared.options.dearer_after else { return Ok(()) };
    tokio::time::sleep(shared.opening.after(shared.options.compressed(after)).since(shared.clock.now()))
        .await;
    // Without an etag: somebody may have changed its name meanwhile.
    let performance = Performance { etag: String::new(), ..raise_prices(shared.facts.performance.clone()) };
    let request = UpdatePerformanceRequest {
        performance: Some(performance),
        update_mask: Some(FieldMask {
            paths: ["prices", "ticket_types", "seat_prices"].map(Into::into).into(),
        }),
        request_id: uuid::Uuid::new_v4().to_string(),
        correction: false,
    };
    let update = || async { admin(wire).update_performance(request.clone()).await };
    house::until_reachable(shared.options.patience, update)
        .await
        .context("--dearer-after: the prices cannot be changed")?;
    Ok(())
}

/// What the check from outside came to.
struct Checked {
    findings: Findings,
    seats: Counts,
    ledgers: Option<Ledgers>,
    error: Option<String>,
}

/// What the lanes share, and the inbox of the desk.
fn make_shared(
    options: OnsaleOptions,
    facts: house::Facts,
    run: u64,
) -> anyhow::Result<(Arc<Shared>, mpsc::Receiver<News>)> {
    let seats = u64::from(options.seats.unwrap_or(facts.capacity()));
    let buyers = options.buyers.map_or(seats * BUYERS_PER_SEAT, u64::from).max(options.sessions as u64);
    ensure!(buyers <= BUYERS_MAX, "--buyers: {buyers} are more than {BUYERS_MAX}");
    let requests = (buyers as f64 * options.tries).round() as u64;
    ensure!(requests <= REQUESTS_MAX, "--tries: {requests} requests are more than {REQUESTS_MAX}");
    let members = (buyers as f64 * options.vip_share).round() as u32;
    let now_ms = unix_ms();
    let (open_ms, presale_end_ms) = facts.opening(now_ms).context("--performance: its sale is over")?;
    let wait = Duration::from_millis(open_ms - now_ms).max(CONNECT_TIME);
    ensure!(
        wait <= OPENING_WAIT_MAX,
        "--performance: its sale opens in {wait:?}, later than {OPENING_WAIT_MAX:?}"
    );
    let clock = Clock::start();
    let after = |ms: u64| clock.now().after(Duration::from_millis(ms.saturating_sub(now_ms)));
    let (desk, desk_inbox) = mpsc::channel(DESK_INBOX_MAX);
    let dearest_first = options.compressed(options.dearest_first);
    let shared = Shared {
        appeal: Appeal::new(&facts.prices, dearest_first, options.seed),
        names: Names::new(facts.performance.name.clone(), run, members, facts.grade.clone())
            .with_ticket_type(facts.tariff.ticket_type.clone())
            .with_tokens(options.stripe_sim.is_some()),
        curve: Curve::new(
            requests,
            options.compressed(options.duration),
            options.compressed(options.burst),
            options.burst_share,
        ),
        view: View::new(facts.capacity()),
        opening: clock.now().after(wait),
        presale_end: presale_end_ms.map_or(Moment::default(), after),
        buyers: buyers as u32,
        members,
        stop: AtomicBool::new(false),
        settling: AtomicBool::new(false),
        refunds_open: AtomicUsize::new(0),
        finish: AtomicBool::new(false),
        lanes_done: AtomicUsize::new(0),
        desk,
        clock,
        facts,
        options,
    };
    Ok((Arc::new(shared), desk_inbox))
}
