//! The way from one process to the store. It delays calls, and loses requests and answers while a fault says so.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use earlybird_persistence::{Delivery, StoreCall, StoreLink};
use parking_lot::Mutex;
use rand::RngExt as _;
use rand::rngs::StdRng;
use tokio::runtime::Handle;
use tokio::time::sleep;

use crate::conditions::SharedConditions;
use crate::host::fall_behind;
use crate::process::{Process, name_node};
use crate::situations::Situation;
use crate::traps::Trigger;
use crate::world::World;

/// The share of requests, and of answers, that a lossy link loses.
const LOSS: f64 = 0.2;
const CONGESTED_MS_MAX: u64 = 120;
/// The latest that a write lands after its caller was told that its outcome is unknown.
const LATE_MS_MAX: u64 = 600;
const SLOW_COMMIT_MS: RangeInclusive<u64> = 50..=300;
const SLOW_CALL_MS_MAX: u64 = 200;
/// The longest that a node needs to connect again after a doomed call.
const RECONNECT_MS_MAX: u64 = 800;
/// Calls that nodes make all the time. A fault that skips them is likely to hit a rare call.
const ROUTINE_CALLS: [&str; 14] = [
    "append",
    "begun_jobs",
    "committed_rows",
    "count_venue_changes",
    "last_listing_change",
    "lead",
    "leader",
    "next_commit",
    "now",
    "receivers",
    "renew",
    "renewals",
    "take_job",
    "view",
];
const THAW_CHECK_EVERY: Duration = Duration::from_millis(20);

pub(crate) struct FaultyLink {
    pub world: World,
    pub conditions: SharedConditions,
    pub process: Arc<Process>,
    /// Runs late writes, which outlive the process.
    pub outside: Handle,
    pub rng: Mutex<StdRng>,
    pub latency_ms_max: u64,
}

impl FaultyLink {
    /// Waits for one trip of a message, and for the end of a freeze.
    async fn travel(&self) {
        let ms_max =
            if self.conditions.lock().congestion > 0 { CONGESTED_MS_MAX } else { self.latency_ms_max };
        let (ms, turns) = {
            let mut rng = self.rng.lock();
            (rng.random_range(1..=ms_max), rng.random_range(0..3))
        };
        sleep(Duration::from_millis(ms)).await;
        while self.conditions.lock().nodes[self.process.node].store_frozen > 0 {
            sleep(THAW_CHECK_EVERY).await;
        }
        fall_behind(turns).await;
    }

    /// Lets other calls overtake a rare one, on its way to the store or back.
    async fn dawdle(&self, call: &StoreCall) {
        if self.conditions.lock().slow_calls > 0 && !ROUTINE_CALLS.contains(&call.name) {
            let ms = self.rng.lock().random_range(0..=SLOW_CALL_MS_MAX);
            sleep(Duration::from_millis(ms)).await;
        }
    }

    fn is_down(&self) -> bool {
        self.conditions.lock().nodes[self.process.node].store_down > 0
    }

    fn is_failing(&self, call: &StoreCall) -> bool {
        self.conditions.lock().failing_calls.contains(&call.name)
    }

    fn draw_loss(&self, call: &StoreCall) -> bool {
        let conditions = self.conditions.lock();
        let is_flaky = conditions.flaky_calls > 0 && !ROUTINE_CALLS.contains(&call.name);
        (is_flaky || conditions.nodes[self.process.node].store_lossy > 0) && self.rng.lock().random_bool(LOSS)
    }

    fn note(&self, call: &StoreCall, fate: &str) {
        self.world.note("store", format_args!("{} of {} {fate}", call.name, name_node(self.process.node)));
    }

    /// The node then cannot find out at once what its call has done.
    fn freeze_until_reconnected(&self) {
        let span = Duration::from_millis(self.rng.lock().random_range(1..=RECONNECT_MS_MAX));
        let (conditions, node) = (Arc::clone(&self.conditions), self.process.node);
        self.world.note("store", format_args!("is frozen for {} for {span:?}", name_node(node)));
        conditions.lock().nodes[node].store_frozen += 1;
        self.outside.spawn(async move {
            sleep(span).await;
            conditions.lock().nodes[node].store_frozen -= 1;
        });
    }

    fn deliver_late(&self, call: &StoreCall) -> Delivery {
        let delay = Duration::from_millis(self.rng.lock().random_range(1..=LATE_MS_MAX));
        let (world, conditions, outside) =
            (self.world.clone(), Arc::clone(&self.conditions), self.outside.clone());
        let (name, node, generation) = (call.name, self.process.node, conditions.lock().store_generation);
        Delivery::Late(Box::new(move |write| {
            outside.spawn(async move {
                sleep(delay).await;
                if conditions.lock().store_generation == generation {
                    world.note("store", format_args!("{name} of {} arrives late", name_node(node)));
                    if name == "append" {
                        world.count(Situation::CommitLandsLate);
                    }
                    write();
                }
            });
        }))
    }
}

#[async_trait]
impl StoreLink for FaultyLink {
    /// The machine of a lost node has vanished, and closes no connection.
    fn session(&self) -> Option<u64> {
        let conditions = self.conditions.lock();
        let node = &conditions.nodes[self.process.node];
        let is_open = node.store_down + node.lock_hidden == 0 && (node.is_lost || !self.process.has_ended());
        is_open.then_some(u64::from(conditions.store_generation + node.store_session))
    }

    async fn send(&self, call: &StoreCall) -> Delivery {
        self.process.stop_if_ended().await;
        self.world.traps().pass(Trigger::Sent(call.name), self.process.node).await;
        self.process.stop_if_ended().await;
        if call.name == "append" && self.conditions.lock().slow_commits > 0 {
            let ms = self.rng.lock().random_range(SLOW_COMMIT_MS);
            sleep(Duration::from_millis(ms)).await;
        }
        self.dawdle(call).await;
        self.travel().await;
        if self.is_down() {
            return Delivery::Refused;
        }
        // A failing commit never lands, so that its entry is late. Half of the other failing calls lose only their answer.
        if self.is_failing(call) && (call.name == "append" || self.rng.lock().random_bool(0.5)) {
            self.note(call, "does not arrive");
            return Delivery::Lost;
        }
        if !self.draw_loss(call) {
            return Delivery::Now;
        }
        self.note(call, "does not arrive");
        if call.is_write && self.rng.lock().random_bool(0.5) {
            self.deliver_late(call)
        } else {
            Delivery::Lost
        }
    }

    async fn receive(&self, call: &StoreCall, is_refused: bool) -> bool {
        if is_refused {
            self.note(call, "is refused");
            if call.name == "append" {
                self.world.count(Situation::CommitRefused);
            }
        } else if call.is_write && !matches!(call.name, "renew" | "lead") && !call.name.contains("_job") {
            self.note(call, "commits");
        }
        if call.name == "declare_crashed" {
            self.world.count(Situation::CrashDeclared);
        }
        let is_rare_write = call.is_write && !is_refused && !ROUTINE_CALLS.contains(&call.name);
        if is_rare_write && std::mem::take(&mut self.conditions.lock().crashes_after_write) {
            self.process.end(format_args!("CRASHES after the commit of {}", call.name));
        }
        if !is_refused && !self.process.has_ended() {
            self.world.traps().pass(Trigger::Executed(call.name), self.process.node).await;
        }
        self.dawdle(call).await;
        self.travel().await;
        // A refused call has changed nothing. Each handoff begins with such a transfer, to prepare the connection.
        let is_doomed =
            !is_refused && self.conditions.lock().doomed_call.take_if(|name| *name == call.name).is_some();
        if !is_doomed && !self.is_down() && !self.is_failing(call) && !self.draw_loss(call) {
            return true;
        }
        self.note(call, "loses its answer");
        if is_doomed && self.rng.lock().random_bool(0.5) {
            self.freeze_until_reconnected();
        }
        match call.name {
            _ if is_refused => {}
            "append" => self.world.count(Situation::CommitLostAnswer),
            "append_room_batch" => self.world.count(Situation::RoomLogLostAnswer),
            "transfer" => self.world.count(Situation::HandoffLostAnswer),
            _ => {}
        }
        false
    }
}
