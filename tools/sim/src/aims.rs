//! The faults that wait for a certain step of a node, because a fault at a random time rarely meets it.
//!
//! Each aim is for paths in `recovery_paths.rs` or for rare situations. Raise its share if a search reaches them too seldom.

use crate::plan::{Fault, Round};
use crate::sale::Sale;
use crate::settings::COUPON_RESERVED_MS;
use crate::traps::Trigger::{self, Captured, Executed, OfferDue, Refunded, Sent};

/// Longer than a lease, and shorter than the silence that breaks a connection.
const BEYOND_LEASE_MS: u64 = 1_700;
/// Longer than `lane.ack_timeout`.
const BEYOND_REPLY_MS: u64 = 1_900;
/// Longer than most holds have left, so that no retry takes up what the first attempt has reserved.
const BEYOND_HOLD_MS: u64 = 2_500;
const BEYOND_JOB_LEASE_MS: u64 = 4_500;
const BEYOND_MAIL_LEASE_MS: u64 = 10_400;
/// Shorter than the provider's `read_timeout` with a slow call, and long enough for a handoff.
const LATE_ANSWER_MS: u64 = 300;

pub(crate) struct Aim {
    pub trigger: Trigger,
    /// Of the rounds in which it `applies`.
    pub share: f64,
    pub applies: fn(&Sale, &Round) -> bool,
    pub nodes_min: usize,
    pub bait: Option<Bait>,
    pub strikes: &'static [Strike],
}

/// Work that leads to the trigger.
#[derive(Clone, Copy)]
pub(crate) enum Bait {
    /// An operator moves the first performance to the next node.
    Move,
    /// A buyer releases a seat that another waits for.
    Offer,
    /// A manager creates a show.
    Show,
}

/// A fault with its delay after the trigger and its length, both in milliseconds.
pub(crate) type Strike = (u64, u64, fn(&Target) -> Fault);

/// The step that has sprung a trap.
pub(crate) struct Target {
    pub node: usize,
    pub nodes: usize,
    /// The store's call, if the trigger has one.
    pub call: &'static str,
    /// The first performance after `Bait::Move`, or else the first that the node owns.
    pub performance: String,
}

impl Target {
    fn find_next(&self, steps: usize) -> usize {
        (self.node + steps) % self.nodes
    }

    /// Moves the performance to the node that comes so many after this one. That node gets the call.
    pub(crate) fn move_on(&self, steps: usize) -> Fault {
        let to = self.find_next(steps);
        Fault::Move { performance: self.performance.clone(), to, via: to, loses_answer: false }
    }
}

const fn aim(trigger: Trigger, share: f64, strikes: &'static [Strike]) -> Aim {
    Aim { trigger, share, applies: |_, _| true, nodes_min: 1, bait: None, strikes }
}

impl Aim {
    const fn in_cluster(self) -> Self {
        Self { nodes_min: 2, ..self }
    }

    const fn in_handoff(self) -> Self {
        Self { bait: Some(Bait::Move), ..self.in_cluster() }
    }

    const fn in_season(self) -> Self {
        Self { applies: |sale, _| sale.has_season, ..self }
    }

    const fn in_new_show(self) -> Self {
        Self { bait: Some(Bait::Show), ..self.in_season() }
    }
}

fn fail_call(at: &Target) -> Fault {
    Fault::FailingCall { call: at.call }
}

/// The node goes on with its call before it learns that it was replaced.
fn suspend(at: &Target) -> Fault {
    Fault::Freeze { node: at.node, stops_clock: true }
}

const FAIL_CALL: Strike = (0, 400, fail_call);
const FAIL_COMMITS: Strike = (0, BEYOND_REPLY_MS, |_| Fault::FailingCall { call: "append" });
const CUT_STORE: Strike = (0, 500, |at| Fault::StoreDown { nodes: at.node..at.node + 1 });
const SUSPEND: Strike = (0, BEYOND_LEASE_MS, suspend);
const CRASH: Strike = (0, 200, |at| Fault::Crash { node: at.node });
const SILENCE: Strike = (0, 800, |_| Fault::ProviderSilence);
const ANSWER_LATE: Strike = (0, LATE_ANSWER_MS, |_| Fault::LateAnswers);
const MOVE: Strike = (0, 600, |at| at.move_on(1));
const MOVE_BACK: Strike = (220, 600, |at| at.move_on(0));

#[rustfmt::skip]
pub(crate) const AIMS: &[Aim] = &[
    // Commits.
    aim(Executed("append"), 0.02, &[CUT_STORE]),
    aim(Sent("append"), 0.03, &[(0, 800, |at| Fault::StoreLossy { nodes: at.node..at.node + 1 })]),
    aim(Sent("append"), 0.06, &[SUSPEND]).in_cluster(),
    Aim { bait: Some(Bait::Offer), ..aim(OfferDue, 0.17, &[FAIL_COMMITS]) },
    Aim { applies: acks_from_memory, ..aim(Sent("append"), 0.12, &[FAIL_CALL, (300, 200, |at| Fault::Crash { node: at.node })]) },

    // Ownership.
    aim(Sent("declare_dead"), 0.15, &[FAIL_CALL]),
    aim(Sent("declare_crashed"), 0.1, &[FAIL_CALL]),
    aim(Sent("heads"), 0.05, &[FAIL_CALL]).in_handoff(),
    aim(Executed("transfer"), 0.04, &[CUT_STORE]).in_handoff(),
    aim(Executed("transfer"), 0.04, &[(0, 200, |at| Fault::Crash { node: at.find_next(1) })]).in_handoff(),
    Aim { nodes_min: 3, ..aim(Executed("transfer"), 0.12, &[
        (0, 900, |at| Fault::Partition { from: at.node, to: at.find_next(1), is_two_way: false }),
        (250, 600, |at| at.move_on(2)),
    ]).in_handoff() },

    // Payments and refunds.
    aim(Captured, 0.03, &[FAIL_COMMITS]),
    aim(Captured, 0.05, &[ANSWER_LATE, MOVE]).in_cluster(),
    aim(Captured, 0.07, &[SILENCE, MOVE, MOVE_BACK]).in_cluster(),
    aim(Refunded, 0.05, &[FAIL_COMMITS]),
    aim(Refunded, 0.06, &[SILENCE]),
    aim(Refunded, 0.04, &[ANSWER_LATE, MOVE]).in_cluster(),

    // Waiting rooms and coupons.
    aim(Executed("append_room_batch"), 0.08, &[CUT_STORE]),
    aim(Executed("append_room_batch"), 0.1, &[FAIL_COMMITS]),
    aim(Sent("append_room_batch"), 0.25, &[SUSPEND]).in_cluster(),
    aim(Sent("issue_coupons"), 0.06, &[FAIL_CALL]),
    aim(Sent("give_back_coupon"), 0.8, &[FAIL_CALL]),
    Aim { applies: outlasts_coupons, ..aim(Executed("reserve_coupon"), 1.0, &[(0, BEYOND_HOLD_MS, fail_call)]) },
    Aim { applies: outlasts_coupons, ..aim(Executed("reserve_limited_coupon"), 1.0, &[(0, BEYOND_HOLD_MS, fail_call)]) },

    // Background work.
    aim(Sent("keep_job"), 0.04, &[FAIL_CALL]),
    aim(Sent("keep_job"), 0.25, &[(0, BEYOND_JOB_LEASE_MS, suspend)]).in_cluster(),
    aim(Sent("end_job"), 0.08, &[FAIL_CALL]),
    aim(Sent("put_ballot"), 0.2, &[FAIL_CALL]),
    aim(Sent("save_progress"), 0.2, &[FAIL_CALL]),
    aim(Sent("settle_mail"), 0.9, &[(0, BEYOND_MAIL_LEASE_MS, fail_call)]),

    // Each write of the job of a show, and any of its steps.
    aim(Executed("create_show_job"), 0.1, &[CRASH]).in_season(),
    aim(Executed("put_applied_files"), 0.1, &[CRASH]).in_season(),
    aim(Executed("claim_hall_starts"), 0.1, &[CRASH]).in_season(),
    aim(Executed("create_performances"), 0.1, &[CRASH]).in_new_show(),
    aim(Executed("change_show"), 0.1, &[CRASH]).in_new_show(),
    aim(Executed("create_access_codes"), 0.1, &[CRASH]).in_new_show(),
    aim(Executed("create_campaign"), 0.1, &[CRASH]).in_new_show(),
    aim(Executed("put_ballot"), 0.1, &[CRASH]).in_new_show(),
    aim(Sent("release_hall_starts"), 0.1, &[CRASH]).in_season(),
    aim(Executed("show_plan_part"), 0.2, &[CRASH]).in_season(),
    aim(Executed("show_plan_part"), 0.2, &[(0, BEYOND_JOB_LEASE_MS, suspend)]).in_season().in_cluster(),
    aim(Sent("put_applied_files"), 0.1, &[FAIL_CALL]).in_season(),
];

fn acks_from_memory(sale: &Sale, _: &Round) -> bool {
    sale.performances[0].hold_ack() == earlybird_proto::v1::HoldAck::Memory
}

fn outlasts_coupons(_: &Sale, round: &Round) -> bool {
    round.leap_ms > COUPON_RESERVED_MS
}
