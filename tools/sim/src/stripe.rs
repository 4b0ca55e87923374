//! Stripe in a run: stripe-sim in this process, and the settings of the nodes that pay through it.

use std::sync::Arc;

use axum::Router;
use stripe_sim::{Behaviour, Options, Provider, SECRET_KEY, WEBHOOK_SECRET, build_router};

use crate::dice::Dice;
use crate::world::World;

/// A stored 500 keeps a refund open until its key has expired. It outlasts every refund that is carried out after its 500.
const ERRORS_LAST_MS: u64 = 2_000;

#[derive(Clone)]
pub(crate) struct StripeSide {
    pub provider: Arc<Provider>,
    pub router: Router,
}

/// The nodes' rate, which is also Stripe's limit.
fn draw_rate(world: &World) -> u32 {
    Dice::new(world, "stripe rate").pick(&[8, 25, 25, 200])
}

pub(crate) fn draw_settings(world: &World) -> [(&'static str, String); 7] {
    let dice = Dice::new(world, "stripe config");
    [
        ("payments.gateway", "stripe".to_owned()),
        ("payments.stripe.base_url", "https://provider.invalid".to_owned()),
        ("payments.stripe.secret_key", SECRET_KEY.to_owned()),
        ("payments.stripe.webhook_secret", WEBHOOK_SECRET.to_owned()),
        ("payments.stripe.read_timeout", dice.text(&["500ms", "2s"])),
        ("payments.stripe.action_timeout", dice.text(&["2s", "4s", "10s"])),
        ("payments.stripe.payments_per_second_max", draw_rate(world).to_string()),
    ]
}

impl StripeSide {
    pub(crate) fn start(world: &World) -> Self {
        let behaviour = Behaviour {
            calls_per_second_max: draw_rate(world),
            errors_last_ms: ERRORS_LAST_MS,
            ..Behaviour::default()
        };
        let (options, clock) =
            (Options { seed: world.hash("stripe"), behaviour, ..Options::default() }, world.clone());
        let provider = Provider::start(options, move || clock.unix_ms().cast_unsigned())
            .expect("the settings are in range");
        Self { router: build_router(&provider), provider }
    }

    /// Takes the latencies and faults that were drawn for toss-sim.
    pub(crate) fn behave_like(&self, toss: &toss_sim::Behaviour) {
        let toss_sim::Behaviour {
            latency_median_ms,
            latency_sigma,
            shares,
            find_error,
            late_refund_ms_max,
            ..
        } = *toss;
        let behaviour = Behaviour {
            latency_median_ms,
            latency_sigma,
            shares,
            find_error,
            late_refund_ms_max,
            ..self.provider.behaviour()
        };
        self.provider.behave(behaviour).expect("the shares and latencies are in range");
    }
}
