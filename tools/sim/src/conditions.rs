//! The faults that are in force. `faults.rs` sets them, and the hosts, the network and the store's link obey them.
//!
//! Faults overlap, so each condition counts the faults that cause it.

use std::sync::Arc;

use crate::process::Process;
use crate::world::NODES_MAX;

/// The hosts are the nodes, and then this one, with the buyers and the provider.
pub(crate) const OUTSIDE: usize = NODES_MAX;

#[derive(Default)]
pub(crate) struct Conditions {
    pub nodes: [NodeConditions; NODES_MAX],
    /// By sending and receiving host.
    pub cuts: [[u32; NODES_MAX + 1]; NODES_MAX + 1],
    /// Makes the network and the store slow.
    pub congestion: u32,
    /// Delays the writes of journal entries, and no other call.
    pub slow_commits: u32,
    /// The store loses the answer to the next successful call of this name.
    pub doomed_call: Option<&'static str>,
    /// The store loses each call of these names, or its answer.
    pub failing_calls: Vec<&'static str>,
    /// Makes the store slow for calls other than the routine ones.
    pub slow_calls: u32,
    /// Makes the store lose such calls and their answers.
    pub flaky_calls: u32,
    /// A node crashes right after the store has committed its next write other than the routine ones.
    pub crashes_after_write: bool,
    /// The receiver of webhooks does not answer.
    pub receiver_down: u32,
    /// All hosts skip so much time before their next step.
    pub leap_ms: u64,
    /// Grows with each failover of the store.
    pub store_generation: u32,
}

#[derive(Default)]
pub(crate) struct NodeConditions {
    /// None between a crash and the restart.
    pub process: Option<Arc<Process>>,
    pub kept_down: u32,
    /// The node never returns.
    pub is_lost: bool,
    pub frozen: u32,
    pub clock_stopped: u32,
    pub drift_parts_per_million: i64,
    /// The store refuses the node's connections.
    pub store_down: u32,
    /// The store lets the node's calls and their answers wait.
    pub store_frozen: u32,
    /// The store loses some of the node's calls and answers.
    pub store_lossy: u32,
    /// Grows whenever the node's connections to the store end, which frees its lock.
    pub store_session: u32,
    /// The store says that the node's lock is free.
    pub lock_hidden: u32,
    /// The node's machine refuses the dials of other nodes, although the node runs.
    pub port_hidden: u32,
}

impl Conditions {
    pub(crate) fn list_remaining_nodes(&self, nodes: usize) -> Vec<usize> {
        (0..nodes).filter(|node| !self.nodes[*node].is_lost).collect()
    }
}

pub(crate) type SharedConditions = Arc<parking_lot::Mutex<Conditions>>;
