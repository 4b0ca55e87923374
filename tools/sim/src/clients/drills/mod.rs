//! Drills on the cluster that the faults have left behind. They run after the checks, one call at a time and on spare resources.
//!
//! No other client and no fault interferes, so each answer can be required exactly. Their sizes and choices follow the seed.

mod accounts;
mod actions;
mod ballots;
mod books;
mod codes;
mod contacts;
mod counter;
mod crowd;
mod drafts;
mod jobs;
mod mail;
mod overlaps;
mod placement;
mod room;
mod season;
mod shows;
mod upkeep;
mod webhooks;

use std::time::Duration;

use anyhow::{Result, anyhow, bail, ensure};
use earlybird_proto::{Reason, v1};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use tokio::time::sleep;

use super::{Client, Crowd};
use crate::describe::describe_attempt;
use crate::dice::Dice;
use crate::methods::{Rpc, message};
use crate::model::wire_time;
use crate::told::{Attempt, Failure};
use crate::world::{DAY_MS, FaultKind};

const ATTEMPTS_MAX: u32 = 40;
const PATIENCE: Duration = Duration::from_secs(30);
const POLL_EVERY: Duration = Duration::from_millis(250);
const POLLS_MAX: u32 = 80;
const PRICE_MINOR: i64 = 9_000;

type Drill = for<'c> fn(&'c Client) -> BoxFuture<'c, Result<()>>;

/// Each with the share of runs that have it. Placement is last, because it moves everything.
const DRILLS: [(&str, Drill, f64); 18] = [
    ("season", |client| client.drill_season().boxed(), 1.0),
    ("books", |client| client.drill_books().boxed(), 0.25),
    ("room", |client| client.drill_room().boxed(), 0.15),
    ("shows", |client| client.drill_shows().boxed(), 0.1),
    ("jobs", |client| client.drill_jobs().boxed(), 0.1),
    ("webhooks", |client| client.drill_webhooks().boxed(), 0.1),
    ("upkeep", |client| client.drill_upkeep().boxed(), 0.12),
    ("crowd", |client| client.drill_crowd().boxed(), 0.04),
    ("drafts", |client| client.drill_drafts().boxed(), 0.08),
    ("accounts", |client| client.drill_accounts().boxed(), 0.25),
    ("contacts", |client| client.drill_contacts().boxed(), 0.25),
    ("mail", |client| client.drill_mail().boxed(), 0.25),
    ("actions", |client| client.drill_actions().boxed(), 0.2),
    ("ballots", |client| client.drill_ballots().boxed(), 0.1),
    ("codes", |client| client.drill_codes().boxed(), 0.05),
    ("counter", |client| client.drill_counter().boxed(), 0.1),
    ("overlaps", |client| client.drill_overlaps().boxed(), 0.1),
    ("placement", |client| client.drill_placement().boxed(), 0.08),
];

impl Crowd {
    /// Returns the first violation.
    pub(crate) async fn run_drills(&self) -> Option<String> {
        let dice = Dice::new(&self.around.world, "drills");
        self.around.mail_server.calm_down();
        let is_exact = !self.sale.may_lose_commits;
        for (name, drill, _) in DRILLS.into_iter().filter(|(.., share)| is_exact && dice.roll(*share)) {
            if let Err(violation) = drill(&self.hire("driller", 0)).await {
                return Some(format!("{name} drill: {violation:#}"));
            }
        }
        None
    }
}

impl Client {
    /// Retries until the answer is final. Also returns its description.
    async fn await_answer<R: Rpc>(&self, node: Option<usize>, request: R) -> (Attempt, impl Fn() -> String) {
        let (index, _) = self.add_call(request.into(), self.world().now());
        for _ in 0..ATTEMPTS_MAX {
            if !self.attempt_within(index, self.world().now(), node, PATIENCE).await.needs_retry() {
                break;
            }
            sleep(POLL_EVERY).await;
        }
        let call = self.told.lock().calls[index].clone();
        let last = call.attempts.len() - 1;
        (call.attempts[last].clone(), move || describe_attempt(&call, &call.attempts[last]).to_string())
    }

    /// For a request whose retry may be refused because the first attempt has succeeded.
    async fn attempt_until_final<R: Rpc>(&self, request: R) {
        drop(self.await_answer(None, request).await);
    }

    /// All messages of a stream.
    pub(crate) async fn demand_all<R: Rpc>(&self, node: Option<usize>, request: R) -> Result<Vec<R::Reply>> {
        let (attempt, describe) = self.await_answer(node, request).await;
        ensure!(attempt.is_replied(), "{}", describe());
        Ok(attempt.replies())
    }

    pub(super) async fn demand<R: Rpc>(&self, request: R) -> Result<R::Reply> {
        self.demand_such(request, |_| true).await
    }

    async fn demand_such<R: Rpc>(&self, request: R, fits: impl Fn(&R::Reply) -> bool) -> Result<R::Reply> {
        let (attempt, describe) = self.await_answer(None, request).await;
        attempt.reply().filter(fits).ok_or_else(|| anyhow!("the answer is wrong: {}", describe()))
    }

    async fn demand_refusal<R: Rpc>(&self, request: R, reason: Reason) -> Result<Failure> {
        let (attempt, describe) = self.await_answer(None, request).await;
        let refusal = attempt.refusal().filter(|failure| failure.reason == reason).cloned();
        refusal.ok_or_else(|| anyhow!("the answer must be {}: {}", reason.as_str_name(), describe()))
    }

    /// Repeats a request until its reply fits, for 20 seconds.
    async fn demand_soon<R: Rpc + Clone>(
        &self,
        request: R,
        fits: impl Fn(&R::Reply) -> bool,
    ) -> Result<R::Reply> {
        for polls in 1.. {
            match self.demand_such(request.clone(), &fits).await {
                Err(_) if polls < POLLS_MAX => sleep(POLL_EVERY).await,
                answer => return answer,
            }
        }
        bail!("the polls have no end")
    }

    /// Whether the nodes have the provider's time.
    fn has_true_clock(&self) -> bool {
        use FaultKind::{ClockDrift, ClockStep, Freeze};
        let moves_clock =
            |kind| matches!(kind, ClockStep { .. } | ClockDrift { .. } | Freeze { stops_clock: true, .. });
        !self.world().faults().iter().any(|fault| moves_clock(fault.kind))
    }

    fn draw_spare_id(&self) -> String {
        format!("spare-{:06x}", self.dice.below(1 << 24))
    }

    /// Imports one row of seats, and returns terms for it that are on sale from `opens_at` on.
    pub(super) async fn draft_spare_terms(&self, seats: u32, opens_at: u64) -> Result<v1::Performance> {
        let rows = (1..=seats).map(|seat| format!("A,1,{seat},Only\n"));
        let (venue_id, seating_plan) =
            (self.draw_spare_id(), format!("zone,row,seat,category\n{}", rows.collect::<String>()).into());
        let venue = self
            .demand(message!(ImportVenueRequest { venue_id, seating_plan, request_id: self.dice.uuid() }))
            .await?
            .name;
        let (open_time, close_time) = (wire_time(opens_at), wire_time(self.now_ms() + DAY_MS));
        let phase = message!(SalePhase {
            kind: v1::sale_phase::Kind::General.into(),
            open_time,
            close_time,
            waitlist_open: true
        });
        let prices = vec![v1::Price { category: "Only".into(), amount_minor: PRICE_MINOR }];
        let start_time = wire_time(self.now_ms() + 2 * DAY_MS);
        Ok(message!(Performance {
            display_name: "Spare".into(),
            venue,
            start_time,
            currency_code: "KRW".into(),
            prices,
            phases: vec![phase]
        }))
    }

    pub(super) async fn create_spare(&self, terms: v1::Performance) -> Result<v1::Performance> {
        let (performance_id, request_id) = (self.draw_spare_id(), self.dice.uuid());
        self.demand(v1::CreatePerformanceRequest { performance_id, performance: Some(terms), request_id })
            .await
    }

    async fn hold_spare(&self, performance: &str, buyer: &str, seats: Vec<u32>) -> Result<v1::Hold> {
        let (performance, buyer_id) = (performance.into(), buyer.into());
        self.demand(message!(HoldSeatsRequest { performance, buyer_id, seats, request_id: self.dice.uuid() }))
            .await
    }

    /// `card` is the start of the payment key, which tells the provider how to behave.
    pub(super) fn draft_payment(&self, hold: &v1::Hold, card: &str) -> v1::PayHoldRequest {
        let (request_id, v1::Hold { name, buyer_id, amount_minor, .. }) = (self.dice.uuid(), hold.clone());
        message!(PayHoldRequest {
            hold: name,
            buyer_id,
            amount_minor,
            payment_key: self.write_payment_key(card, &request_id),
            request_id
        })
    }

    async fn buy_spare(
        &self,
        performance: &str,
        buyer: &str,
        seats: Vec<u32>,
        card: &str,
    ) -> Result<v1::Order> {
        let hold = self.hold_spare(performance, buyer, seats).await?;
        self.demand_such(self.draft_payment(&hold, card), |order| order.state() == v1::order::State::Paid)
            .await
    }

    fn list_live_nodes(&self) -> Vec<usize> {
        self.around.conditions.lock().list_remaining_nodes(self.world().nodes())
    }
}
