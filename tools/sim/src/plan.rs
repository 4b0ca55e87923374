//! Draws the rounds of a run and their faults: their kinds, their times, and the performances that they aim at.

use std::ops::Range;
use std::time::Duration;

use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};

use crate::conditions::OUTSIDE;
use crate::settings::Profile;
use crate::world::{DAY_MS, World};

/// Prefixes of the failpoints in the core.
const FAILPOINTS: [&str; 12] = [
    "lane-committed",
    "lane-decided",
    "pay-begun",
    "pay-answered",
    "pay-noted",
    "refund-",
    "refund-answered",
    "coupon-",
    "deposit-",
    "late-",
    "re",
    "shard-hand",
];
/// The same for a run with Stripe.
const STRIPE_FAILPOINTS: [&str; 10] = [
    "lane-committed",
    "pay-begun",
    "intent-created",
    "intent-recorded",
    "intent-confirmed",
    "intent-cancelling",
    "pay-answered",
    "refund-",
    "refund-answered",
    "late-",
];
/// The store's calls whose lost answer is rare by chance.
const RARE_CALLS: [&str; 5] =
    ["append", "append_room_batch", "claim_free", "declare_crashed", "declare_dead"];
/// The share of runs that may have a failover of the store. It excuses lost changes, so most runs go without.
const FAILOVER_SHARE: f64 = 0.15;
/// Slow commits begin so long before the fault that they accompany.
const SLOW_COMMITS_LEAD: Duration = Duration::from_millis(400);
const HASTY_MARGIN: Duration = Duration::from_millis(300);

#[derive(Clone, Debug)]
pub(crate) enum Fault {
    Crash {
        node: usize,
    },
    CrashAtFailpoint {
        failpoint: &'static str,
    },
    Freeze {
        node: usize,
        stops_clock: bool,
    },
    Partition {
        from: usize,
        to: usize,
        is_two_way: bool,
    },
    /// Cuts a node off from the other nodes and the store, but not from the buyers.
    Isolate {
        node: usize,
    },
    Congestion,
    StoreDown {
        nodes: Range<usize>,
    },
    StoreFrozen {
        nodes: Range<usize>,
    },
    StoreLossy {
        nodes: Range<usize>,
    },
    SlowCommits,
    LoseAnswer {
        call: &'static str,
    },
    StoreFailover,
    ClockStep {
        ms: i64,
    },
    ClockDrift {
        node: usize,
        parts_per_million: i64,
    },
    Move {
        performance: String,
        to: usize,
        via: usize,
        loses_answer: bool,
    },
    Drain {
        node: usize,
    },
    ProviderSilence,
    SlowCalls,
    FlakyCalls,
    CrashAfterWrite,
    /// The node crashes and never returns, unless it is the last.
    Loss {
        node: usize,
    },
    /// The provider's answers wait until the fault ends.
    LateAnswers,
    /// Every call of this name to the store has an unknown outcome.
    FailingCall {
        call: &'static str,
    },
    ReceiverDown,
    FalseWitness {
        node: usize,
        lie: Lie,
    },
}

/// The evidence of a crash that a running node gives.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Lie {
    Lock,
    Port,
    /// The node cannot reach the store either, so it does not learn that it was replaced.
    Both,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Crash,
    CrashAtFailpoint,
    Freeze,
    Partition,
    Isolate,
    Congestion,
    StoreDown,
    StoreFrozen,
    StoreLossy,
    SlowCommits,
    LoseAnswer,
    StoreFailover,
    Clock,
    Move,
    Drain,
    ProviderSilence,
    SlowCalls,
    FlakyCalls,
    CrashAfterWrite,
    Loss,
    ReceiverDown,
    FalseWitness,
}

/// A kind that is listed several times is drawn more often.
const KINDS: [Kind; 25] = {
    use Kind::*;
    [
        Crash,
        CrashAtFailpoint,
        Freeze,
        Partition,
        Isolate,
        Congestion,
        StoreDown,
        StoreFrozen,
        StoreLossy,
        LoseAnswer,
        Clock,
        Move,
        Move,
        Move,
        Drain,
        ProviderSilence,
        SlowCommits,
        SlowCalls,
        SlowCalls,
        FlakyCalls,
        CrashAfterWrite,
        Loss,
        ReceiverDown,
        FalseWitness,
        FalseWitness,
    ]
};

#[derive(Clone)]
pub(crate) struct PlannedFault {
    pub start: Duration,
    pub length: Duration,
    /// An index into `Sale::performances`, modulo their number.
    pub performance: usize,
    /// Whether the fault strikes the node that owns the performance at that time, instead of a random node.
    pub strikes_owner: bool,
    /// See [`PlannedFault::find_hasty_span`].
    has_hasty_buyers: bool,
    kind: Kind,
    seed: u64,
}

/// A span in which clients call and faults strike.
pub(crate) struct Round {
    pub length: Duration,
    pub faults: Vec<PlannedFault>,
    /// So much time passes at once after the round, for the rules that count in minutes and days.
    pub leap_ms: u64,
}

impl Round {
    pub(crate) fn may_lose_commits(&self) -> bool {
        self.faults.iter().any(|fault| fault.kind == Kind::StoreFailover)
    }
}

/// Each run uses only some kinds of fault, so that those meet each other more often than in an even mix.
pub(crate) fn draw_rounds(world: &World) -> Vec<Round> {
    let rng = &mut world.rng("faults");
    let mut kinds: Vec<Kind> = (0..rng.random_range(2..=7)).map(|_| pick(rng, &KINDS)).collect();
    if rng.random_bool(FAILOVER_SHARE) {
        kinds.extend([Kind::StoreFailover; 2]);
    }
    let (count, has_faults) = (pick(rng, &[1, 1, 1, 2, 2, 3]), Profile::of_world(world).has_faults);
    let draw_round = |_| {
        let length_ms = rng.random_range(9_000..=14_000) / if count > 1 { 2 } else { 1 };
        let faults = if has_faults { draw_faults(rng, &kinds, length_ms) } else { Vec::new() };
        let leap_ms = pick(rng, &[0, 0, 0, 0, 0, 0, 150_000, 150_000, 2_400_000, DAY_MS + 7_200_000]);
        Round { length: Duration::from_millis(length_ms), faults, leap_ms }
    };
    (0..count).map(draw_round).collect()
}

fn draw_faults(rng: &mut StdRng, kinds: &[Kind], end_ms: u64) -> Vec<PlannedFault> {
    let (mut plan, mut start_ms) = (Vec::new(), 0);
    let mut hasty_left = rng.random_range(1..=2);
    for _ in 0..rng.random_range(end_ms / 4_000..=end_ms / 1_400) {
        let kind = pick(rng, kinds);
        let length_ms =
            if rng.random_bool(0.4) { rng.random_range(50..600) } else { rng.random_range(600..3_000) };
        // Some faults strike while the cluster still recovers from the one before.
        start_ms = if rng.random_bool(0.4) {
            start_ms + rng.random_range(0..1_500)
        } else {
            rng.random_range(0..end_ms)
        };
        start_ms = start_ms.min(end_ms - length_ms);
        let has_hasty_buyers = hasty_left > 0 && kind.can_change_history() || kind == Kind::StoreFailover;
        hasty_left -= i32::from(has_hasty_buyers);
        let fault = PlannedFault {
            start: Duration::from_millis(start_ms),
            length: Duration::from_millis(length_ms),
            // Hasty buyers have no time for a waiting room, and the first performance never has one.
            performance: if has_hasty_buyers { 0 } else { rng.random_range(0..6) },
            strikes_owner: has_hasty_buyers || rng.random_bool(0.3),
            has_hasty_buyers,
            kind,
            seed: rng.random(),
        };
        plan.extend(draw_companion(rng, &fault));
        plan.push(fault);
    }
    plan
}

/// A second fault that makes the first one harder to survive.
fn draw_companion(rng: &mut StdRng, fault: &PlannedFault) -> Option<PlannedFault> {
    let like_fault = PlannedFault { has_hasty_buyers: false, seed: rng.random(), ..fault.clone() };
    match fault.kind {
        // The failover then loses a change of owner.
        Kind::StoreFailover if rng.random_bool(0.35) => Some(PlannedFault { kind: Kind::Move, ..like_fault }),
        // It then loses orders whose settlements still run.
        Kind::StoreFailover if rng.random_bool(0.7) => {
            Some(PlannedFault { kind: Kind::ProviderSilence, ..like_fault })
        }
        Kind::Crash | Kind::Freeze | Kind::Move | Kind::Drain if rng.random_bool(0.3) => {
            let start = fault.start.saturating_sub(SLOW_COMMITS_LEAD);
            let length = fault.start - start + fault.length.min(SLOW_COMMITS_LEAD);
            Some(PlannedFault { kind: Kind::SlowCommits, start, length, ..like_fault })
        }
        _ => None,
    }
}

fn pick<T: Copy>(rng: &mut StdRng, values: &[T]) -> T {
    *values.choose(rng).expect("there are values")
}

impl Kind {
    /// Whether the fault can give a performance another owner, or cost it entries.
    fn can_change_history(self) -> bool {
        use Kind::*;
        matches!(
            self,
            Crash
                | Freeze
                | Isolate
                | StoreDown
                | StoreFrozen
                | StoreFailover
                | Move
                | Drain
                | Loss
                | FalseWitness
        )
    }
}

impl PlannedFault {
    /// The time in which hasty buyers call on the fault's performance, if any do. Many bugs show only to a call in a short window.
    pub(crate) fn find_hasty_span(&self) -> Option<Range<Duration>> {
        let (lead, length) = match self.kind {
            // The lost numbers of holds and orders are used again afterwards.
            Kind::StoreFailover => (HASTY_MARGIN, self.length + 4 * HASTY_MARGIN),
            // A handoff is soon over, and should meet payments and refunds that are under way.
            Kind::Move => (4 * HASTY_MARGIN, 3 * HASTY_MARGIN),
            _ => (HASTY_MARGIN, self.length + HASTY_MARGIN),
        };
        self.has_hasty_buyers.then(|| self.start.saturating_sub(lead)..self.start + length)
    }

    /// `owner` is the node to strike, if it is known.
    pub(crate) fn draw_fault(&self, performance: &str, owner: Option<usize>, world: &World) -> Fault {
        let count = world.nodes();
        let rng = &mut StdRng::seed_from_u64(self.seed);
        let node = owner.unwrap_or_else(|| rng.random_range(0..count));
        let nodes = if rng.random_bool(0.5) { 0..count } else { node..node + 1 };
        match self.kind {
            Kind::Crash => Fault::Crash { node },
            Kind::CrashAtFailpoint if Profile::of_world(world).has_stripe => {
                Fault::CrashAtFailpoint { failpoint: pick(rng, &STRIPE_FAILPOINTS) }
            }
            Kind::CrashAtFailpoint => Fault::CrashAtFailpoint { failpoint: pick(rng, &FAILPOINTS) },
            Kind::Freeze => Fault::Freeze { node, stops_clock: rng.random_bool(0.4) },
            Kind::Partition => {
                let other =
                    Some(rng.random_range(0..count)).filter(|other| *other != node).unwrap_or(OUTSIDE);
                let (from, to) = if rng.random_bool(0.5) { (node, other) } else { (other, node) };
                Fault::Partition { from, to, is_two_way: rng.random_bool(0.5) }
            }
            Kind::Isolate => Fault::Isolate { node },
            Kind::Congestion => Fault::Congestion,
            Kind::StoreDown => Fault::StoreDown { nodes },
            Kind::StoreFrozen => Fault::StoreFrozen { nodes },
            Kind::StoreLossy => Fault::StoreLossy { nodes },
            Kind::SlowCommits => Fault::SlowCommits,
            Kind::LoseAnswer => Fault::LoseAnswer { call: pick(rng, &RARE_CALLS) },
            Kind::StoreFailover => Fault::StoreFailover,
            Kind::Clock if rng.random_bool(0.5) => Fault::ClockStep { ms: rng.random_range(-1_500..=1_500) },
            Kind::Clock => Fault::ClockDrift { node, parts_per_million: rng.random_range(-20_000..=20_000) },
            Kind::Move => Fault::Move {
                performance: performance.to_owned(),
                to: (node + rng.random_range(1..count.max(2))) % count,
                via: rng.random_range(0..count),
                loses_answer: rng.random_bool(0.3),
            },
            Kind::Drain => Fault::Drain { node },
            Kind::ProviderSilence => Fault::ProviderSilence,
            Kind::SlowCalls => Fault::SlowCalls,
            Kind::FlakyCalls => Fault::FlakyCalls,
            Kind::CrashAfterWrite => Fault::CrashAfterWrite,
            Kind::Loss => Fault::Loss { node },
            Kind::ReceiverDown => Fault::ReceiverDown,
            Kind::FalseWitness => {
                Fault::FalseWitness { node, lie: pick(rng, &[Lie::Lock, Lie::Port, Lie::Both, Lie::Both]) }
            }
        }
    }
}
