//! The parts of the outside world that a node is given when it starts.

use std::sync::Arc;

use earlybird_persistence::Store;

use crate::cluster::Peers;
use crate::deliveries::ReceiverNetwork;
use crate::mail::Mailer;
use crate::payments::ProviderAccounts;
use crate::runtime::machine::Machine;
use crate::waiting_rooms::beacon::Beacon;

/// The environment of one node. The server passes real parts, and a test may replace any of them.
pub struct Env {
    pub store: Arc<dyn Store>,
    /// Gives the node its uptime, randomness, threads and failpoints.
    pub machine: Arc<dyn Machine>,
    pub peers: Arc<dyn Peers>,
    pub gateway: ProviderAccounts,
    pub receivers: Arc<dyn ReceiverNetwork>,
    /// Decides the draws of waiting rooms; without one they are local.
    pub beacon: Option<Beacon>,
    /// Writes and sends mail, and prints tickets.
    pub mailer: Option<Arc<dyn Mailer>>,
}
