//! The way of a request through the provider.
//!
//! ```text
//!  request ──► rate limit ──► idempotency key ──► latency ──► fault? ──► account ──► webhooks, later changes
//! ```
//!
//! A request runs in a task of its own, so a caller that goes away stops nothing.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::{Mutex, RwLock};
use provider_sim::{ChanceFault, Shares, Webhooks, draw_latency};
use rand::rngs::SmallRng;
use rand::{RngExt as _, SeedableRng as _};
use serde_json::Value;
use tokio::sync::mpsc;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::Behaviour;
use crate::account::{Account, ApiRequest, CardFate};
use crate::error::{ApiError, Reply};
use crate::idempotency::IdempotencyKeys;
use crate::rate_limit::RateLimits;
use crate::script::{CallFault, Script};
use crate::webhook::{SignedEvent, WebhookSigner};

/// The account's key and signing secret, unless others are given.
pub const SECRET_KEY: &str = "sk_test_simulator";
pub const WEBHOOK_SECRET: &str = "whsec_simulator";
/// Events that wait for a subscriber; more are lost, as webhooks may be.
const SUBSCRIBED_MAX: usize = 65_536;

#[derive(Clone, Debug)]
pub struct Options {
    /// With `_live_` in it, objects and events have `livemode`.
    pub secret_key: String,
    pub webhook_secret: String,
    /// Makes chance repeatable.
    pub seed: u64,
    pub behaviour: Behaviour,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            secret_key: SECRET_KEY.into(),
            webhook_secret: WEBHOOK_SECRET.into(),
            seed: 1,
            behaviour: Behaviour::default(),
        }
    }
}

/// A caller gets a response, or waits in vain, or has its connection reset.
pub(crate) enum Outcome {
    Reply(Reply),
    Silence,
    Reset,
}

pub struct Provider {
    pub(crate) secret_key: String,
    signer: Arc<WebhookSigner>,
    seed: u64,
    behaviour: RwLock<Behaviour>,
    account: Mutex<Account>,
    keys: Mutex<IdempotencyKeys>,
    limits: Mutex<RateLimits>,
    /// How often each kind of call was made for each token.
    calls: Mutex<HashMap<(&'static str, String), u32>>,
    counts: Mutex<BTreeMap<String, u64>>,
    webhooks: Webhooks<SignedEvent>,
    subscriber: Mutex<Option<mpsc::Sender<String>>>,
}

impl Provider {
    /// Starts on the current runtime. `read_clock` returns milliseconds since the Unix epoch.
    ///
    /// # Errors
    /// Names a setting that is out of range.
    pub fn start(
        options: Options,
        read_clock: impl Fn() -> u64 + Send + Sync + 'static,
    ) -> Result<Arc<Self>, String> {
        let Options { secret_key, webhook_secret, seed, behaviour } = options;
        behaviour.check()?;
        Ok(Arc::new_cyclic(|provider: &Weak<Self>| {
            let provider = Weak::clone(provider);
            Self {
                account: Mutex::new(Account::new(seed, secret_key.contains("_live_"))),
                secret_key,
                signer: Arc::new(WebhookSigner { secret: webhook_secret, read_clock: Box::new(read_clock) }),
                seed,
                behaviour: RwLock::new(behaviour),
                keys: Mutex::default(),
                limits: Mutex::default(),
                calls: Mutex::default(),
                counts: Mutex::default(),
                webhooks: Webhooks::start(move || Some(provider.upgrade()?.behaviour().webhooks), seed),
                subscriber: Mutex::default(),
            }
        }))
    }

    #[must_use]
    pub fn behaviour(&self) -> Behaviour {
        self.behaviour.read().clone()
    }

    /// # Errors
    /// Names a setting that is out of range; nothing has changed.
    pub fn behave(&self, behaviour: Behaviour) -> Result<(), String> {
        behaviour.check()?;
        *self.behaviour.write() = behaviour;
        Ok(())
    }

    /// Requests by endpoint, and faults and refusals by endpoint and name, such as `confirm/rate_limit`.
    #[must_use]
    pub fn counts(&self) -> BTreeMap<String, u64> {
        self.counts.lock().clone()
    }

    /// The bodies of all further webhooks, for a caller that delivers them itself.
    pub fn subscribe(&self) -> mpsc::Receiver<String> {
        let (sender, receiver) = mpsc::channel(SUBSCRIBED_MAX);
        *self.subscriber.lock() = Some(sender);
        receiver
    }

    /// The header `Stripe-Signature` of a webhook that is sent now.
    #[must_use]
    pub fn sign_now(&self, body: &str) -> String {
        self.signer.sign_now(body)
    }

    pub fn read<T>(&self, look: impl FnOnce(&Account) -> T) -> T {
        look(&self.account.lock())
    }

    /// Changes the account, sends the webhooks of that, and plans the changes that follow from it.
    pub fn change<T>(self: &Arc<Self>, act: impl FnOnce(&mut Account) -> T) -> T {
        let mut account = self.account.lock();
        account.now_s = self.signer.read_unix_s();
        (account.lacks_funds, account.is_inactive) = {
            let behaviour = self.behaviour.read();
            (behaviour.lacks_funds, behaviour.is_inactive)
        };
        let result = act(&mut account);
        for body in account.events.drain(..) {
            if let Some(subscriber) = &*self.subscriber.lock() {
                drop(subscriber.try_send(body.clone()));
            }
            self.webhooks.send(SignedEvent { body, signer: Arc::clone(&self.signer) });
        }
        for (delay, later) in account.planned.drain(..) {
            self.change_later(delay, later);
        }
        result
    }

    fn change_later(self: &Arc<Self>, delay: Duration, act: Box<dyn FnOnce(&mut Account) + Send>) {
        let provider = Arc::clone(self);
        tokio::spawn(async move {
            tokio::time::sleep(delay).await;
            provider.change(act);
        });
    }

    pub(crate) async fn answer(self: Arc<Self>, request: ApiRequest, key: Option<String>) -> Outcome {
        let (endpoint, now_ms) = (request.endpoint.name(), (self.signer.read_clock)());
        self.count(endpoint.to_owned());
        let admitted = self.limits.lock().admit(endpoint, self.behaviour.read().calls_per_second_max, now_ms);
        if let Err(refusal) = admitted {
            self.count(format!("{endpoint}/rate_limit"));
            return Outcome::Reply(refusal);
        }
        let claimed =
            key.as_ref().map(|key| self.keys.lock().claim(key, &request.path, &request.params, now_ms));
        if let Some(Err(reply)) = claimed {
            self.count(format!("{endpoint}/replay"));
            return Outcome::Reply(reply);
        }
        // A task that was ended with the runtime has nothing to say.
        tokio::spawn(self.run_request(request, key)).await.unwrap_or(Outcome::Reset)
    }

    async fn run_request(self: Arc<Self>, mut request: ApiRequest, key: Option<String>) -> Outcome {
        let (latency, fault) = self.draw_fate(&mut request);
        tokio::time::sleep(latency).await;
        let result: Option<Result<Value, ApiError>> = match fault.map(|fault| (fault.kind, fault.lateness)) {
            Some((ChanceFault::Silent | ChanceFault::Reset, _)) => None,
            Some((ChanceFault::Error, _)) => Some(Err(ApiError::fail_internally())),
            Some((ChanceFault::ErrorDone, lateness)) => {
                self.change_later(lateness, Box::new(move |account| drop(account.execute(&request))));
                Some(Err(ApiError::fail_internally()))
            }
            _ => Some(self.change(|account| account.execute(&request))),
        };
        let has_begun =
            result.as_ref().is_some_and(|result| !result.as_ref().is_err_and(|error| error.is_validation));
        let reply = result.map(Reply::from);
        match (key, &reply) {
            (Some(key), Some(reply)) if has_begun => {
                let errors_expire_ms = (self.signer.read_clock)() + self.behaviour.read().errors_last_ms;
                self.keys.lock().store(&key, reply, errors_expire_ms);
            }
            (Some(key), _) => self.keys.lock().release(&key),
            (None, _) => {}
        }
        match (fault.map(|fault| fault.kind), reply) {
            (Some(ChanceFault::Silent | ChanceFault::SilentDone), _) => Outcome::Silence,
            (Some(ChanceFault::ResetDone), _) | (_, None) => Outcome::Reset,
            (_, Some(reply)) => Outcome::Reply(reply),
        }
    }

    /// The luck of a request follows from the seed, its token and the number of earlier calls, and not from the order of arrival.
    fn draw_fate(&self, request: &mut ApiRequest) -> (Duration, Option<CallFault>) {
        let (call, token) = (request.endpoint.name(), self.read(|account| account.find_token_of(request)));
        let calls_before = {
            let mut calls = self.calls.lock();
            let count = calls.entry((call, token.clone())).or_default();
            std::mem::replace(count, count.saturating_add(1))
        };
        let name = format!("{call} {token} {calls_before}");
        let mut luck = SmallRng::seed_from_u64(xxh3_64_with_seed(name.as_bytes(), self.seed));
        let (behaviour, script) = (self.behaviour(), Script::of_token(&token));
        let latency = draw_latency(behaviour.latency_median_ms, behaviour.latency_sigma, &mut luck);
        let shares = if request.endpoint.is_read() {
            Shares { error: behaviour.find_error, ..Shares::default() }
        } else {
            behaviour.shares
        };
        let by_chance = shares.find_fault(luck.random());
        let late_ms = if call == "refund" { luck.random_range(0..=behaviour.late_refund_ms_max) } else { 0 };
        let fault = by_chance
            .filter(|kind| *kind != ChanceFault::Decline)
            .map(|kind| CallFault { kind, lateness: Duration::from_millis(late_ms) });
        let fault = script.find_fault(call, calls_before).or(fault);
        request.card = if by_chance == Some(ChanceFault::Decline) {
            CardFate::Declined
        } else if luck.random_bool(behaviour.action) {
            let time = Duration::from_millis(luck.random_range(0..=behaviour.action_ms_max));
            CardFate::NeedsAction { completed_after: (!luck.random_bool(behaviour.abandon)).then_some(time) }
        } else {
            CardFate::Accepted
        };
        if let Some(fault) = fault {
            self.count(format!("{call}/{:?}", fault.kind));
        }
        (script.find_time("delay").unwrap_or(latency), fault)
    }

    fn count(&self, name: String) {
        *self.counts.lock().entry(name).or_default() += 1;
    }
}
