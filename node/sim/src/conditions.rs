//! The faults that are in force. `faults.rs` sets them, and the hosts, the network and the store's link obey them.
//!
//! Faults overlap, so each condition counts the faults that cause it.

use std::sync::Arc;

use crate::process::Process;
use crate::world::NODES;

/// The hosts are the nodes, and then this one, with the buyers and the provider.
pub(crate) const OUTSIDE: usize = NODES;

#[derive(Default)]
pub(crate) struct Conditions {
    pub nodes: [NodeConditions; NODES],
    /// By sending and receiving host.
    pub cuts: [[u32; NODES + 1]; NODES + 1],
    /// Makes the network and the store slow.
    pub congestion: u32,
    /// Delays the writes of journal entries, and no other call.
    pub slow_commits: u32,
    /// The store loses the answer to the next successful call of this name.
    pub doomed_call: Option<&'static str>,
    /// Grows with each failover of the store.
    pub store_generation: u32,
}

#[derive(Default)]
pub(crate) struct NodeConditions {
    /// None between a crash and the restart.
    pub process: Option<Arc<Process>>,
    pub kept_down: u32,
    pub frozen: u32,
    pub clock_stopped: u32,
    pub drift_parts_per_million: i64,
    /// The store refuses the node's connections.
    pub store_down: u32,
    /// The store lets the node's calls and their answers wait.
    pub store_frozen: u32,
    /// The store loses some of the node's calls and answers.
    pub store_lossy: u32,
}

pub(crate) type SharedConditions = Arc<parking_lot::Mutex<Conditions>>;
