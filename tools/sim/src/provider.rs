//! The payment provider of a run: toss-sim or stripe-sim in this process, with faults that follow from the seed.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use earlybird_core::runtime::transport::{Transport, TransportError};
use http::{Request, Response, StatusCode};
use provider_sim::{Line, call_in_process};
use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
use serde_json::json;
use tonic::body::Body;
use toss_sim::ledger::Ledger;
use toss_sim::provider::{Order, Post};
use toss_sim::{Behaviour, InProcessSimulator, Shares};

use crate::settings::Profile;
use crate::situations::Situation;
use crate::stripe::StripeSide;
use crate::traps::Trigger;
use crate::world::World;

/// The shares of calls that each kind of fault may hit. Some runs lack a kind, so that it cannot hide the others.
const FAULT_SHARES: [f64; 4] = [0.0, 0.0, 0.02, 0.08];

/// A node takes webhooks at this path and the provider's name.
pub(crate) const WEBHOOK_PATH: &str = "/webhooks/";

#[derive(Clone)]
pub(crate) struct Provider {
    world: World,
    toss: InProcessSimulator,
    /// If it is set, `toss` gets no calls.
    stripe: Option<StripeSide>,
    is_silent: Arc<AtomicBool>,
    /// No answer leaves before this `Moment::ms`.
    answers_from_ms: Arc<AtomicU64>,
    /// An answer is outdated by so much when it leaves the provider.
    answer_delay: Duration,
}

impl Provider {
    /// Call this on the buyers' runtime.
    pub(crate) fn start(world: &World) -> Self {
        let mut rng = world.rng("provider");
        let clock = world.clone();
        let toss = InProcessSimulator::start(rng.random(), move || clock.unix_ms());
        // With the highest of both, one call in fifty is carried out after its caller has given up.
        let (latency_median_ms, latency_sigma) = (rng.random_range(5.0..60.0), rng.random_range(0.2..1.0));
        let has_faults = Profile::of_world(world).has_faults;
        let mut draw_share =
            || FAULT_SHARES.choose(&mut rng).copied().filter(|_| has_faults).unwrap_or_default();
        let shares = Shares {
            decline: 0.05 + draw_share(),
            silent: draw_share(),
            silent_done: draw_share(),
            reset: draw_share(),
            reset_done: draw_share(),
            error: draw_share(),
            error_done: draw_share(),
        };
        let find_error = draw_share();
        let answer_delay = Duration::from_millis(if rng.random_bool(0.4) { 100 } else { 0 });
        let stripe = Profile::of_world(world).has_stripe.then(|| StripeSide::start(world));
        let provider = Self {
            world: world.clone(),
            toss,
            stripe,
            is_silent: Arc::default(),
            answers_from_ms: Arc::default(),
            answer_delay,
        };
        let mut rules = world.rng("provider rules");
        provider.behave(Behaviour {
            partial_refunds_end_cancelled: rules.random_bool(0.3),
            repeats_server_errors: rules.random_bool(0.5),
            late_refund_ms_max: if rules.random_bool(0.5) { 200 } else { 0 },
            latency_median_ms,
            latency_sigma,
            shares,
            find_error,
            ..Behaviour::default()
        });
        provider
    }

    /// The provider's API for one node. Its calls must be polled on the buyers' runtime.
    pub(crate) fn transport(&self, node: usize) -> Transport {
        let provider = self.clone();
        Transport::new(tower::service_fn(move |request| provider.clone().answer(node, request)))
    }

    /// While it is silent, the provider captures and refunds, but its answers are lost for good.
    pub(crate) fn set_silent(&self, is_silent: bool) {
        self.is_silent.store(is_silent, Ordering::Relaxed);
    }

    pub(crate) fn delay_answers(&self, span: Duration) {
        self.answers_from_ms.fetch_max(self.world.elapsed_ms() + span.as_millis() as u64, Ordering::Relaxed);
    }

    /// Ends all faults and declines. Calls that are under way keep theirs.
    pub(crate) fn calm_down(&self) {
        self.set_silent(false);
        self.behave(Behaviour { latency_median_ms: 10.0, ..Behaviour::default() });
    }

    /// Each payment with the amounts that were captured and refunded. At Stripe, several may have one key.
    pub(crate) fn list_payments(&self) -> Vec<Line> {
        if let Some(stripe) = self.stripe() {
            return stripe.read(stripe_sim::Account::list_books).payments;
        }
        let describe = |line: toss_sim::ledger::Line| Line {
            order_id: line.order_id.to_string(),
            payment_key: line.payment_key.to_string(),
            status: format!("{:?}", line.status),
            captured_amount: line.captured_amount,
            refunded_amount: line.refunded_amount,
        };
        self.read_ledger(Ledger::lines).into_iter().map(describe).collect()
    }

    /// Pays back as staff do in the provider's console. The provider may refuse.
    pub(crate) async fn refund_by_hand(&self, key: &str, amount_minor: i64) {
        if let Some(stripe) = self.stripe() {
            stripe.change(|account| {
                account.find_intent_of(key).map(|intent| account.refund_by_hand(&intent, amount_minor))
            });
            return;
        }
        let cancel =
            serde_json::from_value(json!({ "cancelReason": "by hand", "cancelAmount": amount_minor }));
        let order = Order::Cancel(key.into(), cancel.expect("the provider knows the fields"));
        self.inner().post(Post { order, scope: None, test_code: None }).await;
    }

    pub(crate) fn stripe(&self) -> Option<&Arc<stripe_sim::Provider>> {
        self.stripe.as_ref().map(|stripe| &stripe.provider)
    }

    pub(crate) fn read_ledger<T>(&self, look: impl FnOnce(&Ledger) -> T) -> T {
        self.toss.provider().read(look)
    }

    /// toss-sim itself, for the actions of banks and of staff in its console.
    pub(crate) fn inner(&self) -> &Arc<toss_sim::provider::Provider> {
        self.toss.provider()
    }

    fn behave(&self, behaviour: Behaviour) {
        self.stripe.iter().for_each(|stripe| stripe.behave_like(&behaviour));
        self.toss.provider().behave(behaviour).expect("the shares and latencies are in range");
    }

    async fn answer(self, node: usize, request: Request<Body>) -> Result<Response<Body>, TransportError> {
        let (method, uri) = (request.method().clone(), request.uri().clone());
        let key = request.headers().get("idempotency-key").cloned();
        let key = key.as_ref().and_then(|key| key.to_str().ok()).unwrap_or("-");
        let path = uri.path();
        let note =
            |outcome: &str| self.world.note("provider", format_args!("{method} {path} {key}: {outcome}"));
        note("arrives");
        let response = match &self.stripe {
            Some(stripe) => call_in_process(&stripe.router, request).await,
            None => self.toss.call(request).await,
        };
        let response = response.map_err(|error| {
            note("hangs up");
            TransportError(error.into())
        })?;
        note(response.status().as_str());
        if response.status() == StatusCode::TOO_MANY_REQUESTS
            && self.stripe.is_some()
            && !Profile::of_world(&self.world).has_faults
        {
            self.world.report(format!("rate: the nodes exceed the provider's limit with {method} {path}"));
        }
        let refund_path = if self.stripe.is_some() { "/refunds" } else { "/cancel" };
        let moves_money = [
            ("/confirm", Trigger::Captured, Situation::CaptureLostAnswer),
            (refund_path, Trigger::Refunded, Situation::RefundLostAnswer),
        ]
        .into_iter()
        .find(|(end, ..)| {
            method == http::Method::POST && response.status().is_success() && path.ends_with(end)
        });
        if let Some((_, trigger, _)) = moves_money {
            self.world.traps().pass(trigger, node).await;
        }
        if self.is_silent.load(Ordering::Relaxed) {
            note("the answer is lost");
            moves_money.inspect(|(.., situation)| self.world.count(*situation));
            return std::future::pending().await;
        }
        let late_ms = self.answers_from_ms.load(Ordering::Relaxed).saturating_sub(self.world.elapsed_ms());
        tokio::time::sleep(self.answer_delay.max(Duration::from_millis(late_ms))).await;
        Ok(response.map(Body::new))
    }
}
