//! The settings of the nodes. All nodes of a run draw the same values, many of them extreme, so that rare paths are common.

use earlybird_core::config::{Config, Sources, load};

use crate::dice::Dice;
use crate::network::address_of;
use crate::process::name_node;
use crate::world::{LEASE, World};

/// All seeds from this one on pay through Stripe, and a quarter of the others.
pub(crate) const FIRST_STRIPE_SEED: u64 = 1_000_000;
/// The nodes' `coupons.reserved_for_max`.
pub(crate) const COUPON_RESERVED_MS: u64 = 15 * 60_000;
const CLUSTER_KEY: &str = "the key of the cluster in the simulation";

/// The choices that clients and checks must know too.
#[derive(Clone, Copy)]
pub(crate) struct Profile {
    pub rebalances: bool,
    pub passivates: bool,
    /// Whether a node may refuse a call as `OVERLOADED`.
    pub has_tiny_queues: bool,
    pub has_faults: bool,
    pub has_stripe: bool,
    /// Whether the terms allow transfer and resale.
    pub has_handovers: bool,
    pub has_mail: bool,
}

impl Profile {
    pub(crate) fn of_world(world: &World) -> Self {
        let dice = Dice::new(world, "profile");
        // This draw decides nothing. Without it, each of the kept seeds would get another profile.
        dice.roll(0.5);
        Self {
            has_stripe: world.seed() >= FIRST_STRIPE_SEED || world.seed() % 4 == 2,
            rebalances: dice.roll(0.25),
            passivates: dice.roll(0.5),
            has_tiny_queues: dice.roll(0.2),
            has_faults: dice.roll(0.85),
            has_handovers: dice.roll(0.55),
            has_mail: dice.roll(0.5),
        }
    }
}

/// Goes through the node's own parser and checks, so that every run has settings which an operator could choose.
pub(crate) fn draw_config(world: &World, node: usize) -> anyhow::Result<Config> {
    let (dice, profile) = (Dice::new(world, "config"), Profile::of_world(world));
    let queue = |tiny: &[&str], usual: &str| {
        if dice.roll(0.5) && profile.has_tiny_queues { dice.text(tiny) } else { usual.to_owned() }
    };
    let flush_entries_max = dice.pick(&[1, 3, 1_024]);
    let mut overrides = vec![
        ("node.id", name_node(node)),
        ("cluster.lease", format!("{}ms", LEASE.as_millis())),
        ("cluster.rebalance", if profile.rebalances { "auto" } else { "manual" }.to_owned()),
        ("cluster.weight", [100, dice.pick(&[100, 100, 90])][node % 2].to_string()),
        ("store.url", "postgres://store.invalid/earlybird".to_owned()),
        ("store.call_timeout", dice.text(&["1s", "2s"])),
        ("store.statement_timeout", "500ms".to_owned()),
        ("store.lock_timeout", "400ms".to_owned()),
        ("store.idle_in_transaction_timeout", "400ms".to_owned()),
        ("shard.snapshot_every_entries", dice.text(&["3", "10", "40", "50000"])),
        (
            "shard.passivate_after",
            if profile.passivates { dice.text(&["100ms", "500ms"]) } else { "5m".to_owned() },
        ),
        ("shard.first_number", dice.text(&["1", "1", "1", "1000000"])),
        ("shard.inbox_capacity", queue(&["1", "4"], "65536")),
        ("lane.count", dice.text(&["1", "2"])),
        ("lane.flush_entries_max", flush_entries_max.to_string()),
        ("lane.outbox_entries_max", queue(&[&(2 * flush_entries_max).to_string()], "131072")),
        ("lane.ack_timeout", dice.text(&["700ms", "1500ms"])),
        ("grpc.drain_timeout", "4s".to_owned()),
        ("grpc.session_in_flight_max", queue(&["1", "3"], "4096")),
        ("payments.gateway", "toss".to_owned()),
        ("payments.concurrency_max", queue(&["1", "2"], "1024")),
        // The pauses between tries double, so a payment settles at most about as long after the faults as they have kept it open.
        ("payments.retry_after", "10ms".to_owned()),
        // A restarted node makes up 24 runs of the reconciliation, which are cheap if their periods are short.
        ("payments.reconcile_every", "1m".to_owned()),
        ("payments.cancellation_refunds_per_second_max", dice.text(&["4", "50"])),
        ("payments.toss.base_url", "https://provider.invalid".to_owned()),
        ("payments.toss.secret_key", toss_sim::SECRET_KEY.to_owned()),
        ("payments.toss.read_timeout", dice.text(&["500ms", "2s"])),
        ("coupons.claims_waiting_max", queue(&["1", "2"], "16384")),
        ("coupons.expiry_every", dice.text(&["5s", "10m"])),
        ("coupons.reserved_for_max", format!("{COUPON_RESERVED_MS}ms")),
        ("jobs.lease", "3s".to_owned()),
        ("jobs.running_max", dice.text(&["1", "2"])),
        ("jobs.chunk_rows", dice.text(&["1", "3", "2000"])),
    ];
    if profile.has_stripe {
        overrides.retain(|(key, _)| *key != "payments.gateway" && !key.starts_with("payments.toss."));
        overrides.extend(crate::stripe::draw_settings(world));
    }
    if profile.has_mail {
        overrides.extend([
            ("mail.smtp_url", "smtp://mail.invalid".to_owned()),
            ("mail.from", "tickets@example.com".to_owned()),
            ("mail.timeout", "1s".to_owned()),
            ("mail.order_url", "https://shop.invalid/{order}?key={key}".to_owned()),
            ("mail.transfer_url", "https://shop.invalid/{performance}/{token}".to_owned()),
            ("mail.connections", dice.text(&["1", "4"])),
        ]);
    }
    let mut config = load(&Sources { file: None, environment: Vec::new(), overrides })?;
    if world.nodes() > 1 || dice.roll(0.5) {
        (config.cluster.address, config.cluster.key) = (address_of(node), Some(CLUSTER_KEY.to_owned()));
    }
    Ok(config)
}
