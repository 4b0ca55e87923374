//! Steps the host of one node, and starts the node again whenever it has ended, as systemd or Kubernetes would.

use std::sync::Arc;

use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

use crate::host::Host;
use crate::node::{Surroundings, run_node};
use crate::process::Process;
use crate::world::{FaultKind, Moment};

const RESTART_DELAY_MS_MAX: u64 = 500;

pub(crate) struct Supervisor {
    around: Arc<Surroundings>,
    pub node: usize,
    rng: StdRng,
    running: Option<(Host, Arc<Process>)>,
    /// The time that must still pass before the next start.
    delay_ms: u64,
    /// The length of the present freeze, as far as the node's clock runs.
    frozen_ms: u64,
    /// When the node last ended without a drain, until it serves again.
    crashed_at: Option<Moment>,
}

impl Supervisor {
    pub(crate) fn new(around: Arc<Surroundings>, node: usize) -> Self {
        let rng = around.world.rng(&format!("supervisor {node}"));
        Self { around, node, rng, running: None, delay_ms: 0, frozen_ms: 0, crashed_at: None }
    }

    pub(crate) fn step(&mut self, ms: u64) {
        self.remove_ended_process();
        let (is_kept_down, is_frozen, is_clock_stopped, drift) = {
            let node = &self.around.conditions.lock().nodes[self.node];
            (
                node.kept_down > 0 || node.is_lost,
                node.frozen > 0,
                node.clock_stopped > 0,
                node.drift_parts_per_million,
            )
        };
        if let Some(from) =
            self.crashed_at.take_if(|_| self.around.conditions.lock().nodes[self.node].is_lost)
        {
            self.around.world.record_fault(FaultKind::Crash { node: self.node }, from);
        }
        match &mut self.running {
            None if self.delay_ms == 0 && !is_kept_down => self.start_process(),
            None => self.delay_ms = self.delay_ms.saturating_sub(ms),
            Some(_) if is_frozen => self.frozen_ms += if is_clock_stopped { 0 } else { ms },
            Some((host, process)) => {
                if self.frozen_ms > 0 {
                    host.skip(std::mem::take(&mut self.frozen_ms));
                }
                host.step(ms, drift);
                if let Some(from) = self.crashed_at.take_if(|_| process.api.get().is_some()) {
                    self.around.world.record_fault(FaultKind::Crash { node: self.node }, from);
                }
            }
        }
        self.remove_ended_process();
    }

    /// The node finds this time gone at its next step.
    pub(crate) fn leap(&mut self, ms: u64) {
        self.frozen_ms += if self.running.is_some() { ms } else { 0 };
    }

    fn start_process(&mut self) {
        let host = Host::new(&mut self.rng);
        let (world, runtime) = (self.around.world.clone(), host.handle().clone());
        let process = Arc::new(Process::new(world, self.node, runtime, StdRng::from_rng(&mut self.rng)));
        host.handle().spawn(run_node(
            Arc::clone(&self.around),
            Arc::clone(&process),
            StdRng::from_rng(&mut self.rng),
        ));
        self.around.conditions.lock().nodes[self.node].process = Some(Arc::clone(&process));
        self.running = Some((host, process));
    }

    /// Dropping the host drops all tasks of the process, which breaks its connections.
    fn remove_ended_process(&mut self) {
        let Some((host, process)) = self.running.take_if(|(_, process)| process.has_ended()) else { return };
        self.around.conditions.lock().nodes[self.node].process = None;
        drop(host);
        if !process.has_drained() {
            self.crashed_at.get_or_insert_with(|| self.around.world.now());
        }
        (self.delay_ms, self.frozen_ms) = (self.rng.random_range(0..=RESTART_DELAY_MS_MAX), 0);
    }
}
