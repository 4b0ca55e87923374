//! The places for connections: a limited number, shared by strangers, clients and nodes.
//!
//! ```text
//!  accepted ──► stranger ──┬─ makes a call that is admitted ──────► client, or node if it shows the cluster's key
//!                          │                                          └─ idle, and its place is needed for another ─────────┐
//!                          └─ its place is needed for another ────► closed ◄───────────────────────────────────────────────┘
//! ```
//!
//! When all places are taken, a new connection gets that of a stranger or of an idle client, chosen at random from the larger group.
//! So silent connections keep nobody out: strangers have half of the places that are not in use, and a connection that makes its
//! first call at once is hardly ever chosen before among so many. To choose the oldest stranger would be wrong in an honest rush,
//! where the oldest are the next to make their first call.
//!
//! Clients without a call under way make room for further clients, too. Otherwise one buyer could take all places, with one call on
//! each. If all are busy, an organiser who has more than a share of them makes room for others.

use std::net::{IpAddr, Ipv6Addr};
use std::sync::atomic::{AtomicU8, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use hashbrown::HashMap;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::organisers::ORGANISER_PARTS;

/// Most places that clients leave to other nodes, and to strangers. It is a tenth of all if that is less.
const KEPT_FOR_NODES_MAX: usize = 100;
/// How many clients are looked at to find an idle one.
const IDLE_TRIES: usize = 32;

/// The user of a connection, known from its first call on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Visitor {
    Client,
    Node,
}

/// The best credentials that any call on a connection has shown. A [`Visitor::Client`] may have shown none: pages need no token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trust {
    Stranger,
    /// A valid token or session of a buyer, or of an organiser.
    Customer,
    /// Any other valid token, or the key of the cluster.
    House,
}

pub(super) struct Places {
    max: usize,
    /// For connections from one network; 0 for any number.
    per_network_max: usize,
    taken: Mutex<Taken>,
}

#[derive(Default)]
struct Taken {
    /// In no order. Each knows its index.
    strangers: Vec<Arc<Occupant>>,
    /// Kept in the same way as `strangers`.
    clients: Vec<Arc<Occupant>>,
    nodes: usize,
    /// How many connections have been given a place so far.
    places_given: u64,
    by_network: HashMap<IpAddr, usize>,
    /// Each connection of an organiser holds a clone, so the count of references tells how many they have. Only signed tokens add a name.
    by_organiser: HashMap<String, Arc<()>>,
}

impl Taken {
    /// Closes the connection of an idle client if clients have more places than strangers, and else a stranger's. Returns false when
    /// busy clients and nodes have all places.
    fn displace_one(&mut self) -> bool {
        let has_more_clients = self.clients.len() > self.strangers.len();
        has_more_clients && self.displace_idle_client() || self.displace_stranger()
    }

    /// Closes a stranger's connection. Returns false when there is no stranger.
    fn displace_stranger(&mut self) -> bool {
        if self.strangers.is_empty() {
            return false;
        }
        let chosen = Arc::clone(&self.strangers[rand::random_range(0..self.strangers.len())]);
        chosen.displaced.notify_one();
        remove(&mut self.strangers, &chosen)
    }

    /// Closes the connection of a client that has no call under way. Returns false when none was found.
    fn displace_idle_client(&mut self) -> bool {
        let mut tries = (0..IDLE_TRIES.min(self.clients.len()))
            .map(|_| &self.clients[rand::random_range(0..self.clients.len())]);
        let chosen = tries.find(|client| !client.has_open_calls()).map(Arc::clone);
        chosen.is_some_and(|chosen| self.displace_client(&chosen))
    }

    /// Closes the newest connection of an organiser who has more than `share` of them, and is not that of the newcomer. With one at random,
    /// a newcomer who comes and goes would cut off all of them in turn.
    fn displace_large_organiser(&mut self, newcomer: &Occupant, share: usize) -> bool {
        let is_own = |theirs: &Arc<()>| newcomer.organiser.get().is_some_and(|own| Arc::ptr_eq(own, theirs));
        let is_large = |theirs: &Arc<()>| Arc::strong_count(theirs) - 1 > share && !is_own(theirs);
        if !self.by_organiser.values().any(is_large) {
            return false;
        }
        let theirs = self.clients.iter().filter(|client| client.organiser.get().is_some_and(is_large));
        let chosen = theirs.max_by_key(|client| client.number).map(Arc::clone);
        chosen.is_some_and(|chosen| self.displace_client(&chosen))
    }

    fn displace_client(&mut self, client: &Occupant) -> bool {
        client.displaced.notify_one();
        remove(&mut self.clients, client)
    }
}

fn add(list: &mut Vec<Arc<Occupant>>, connection: &Arc<Occupant>) {
    connection.index.store(list.len(), Ordering::Relaxed);
    list.push(Arc::clone(connection));
}

/// Removes a connection from the list that it is in. Returns false if it was displaced.
fn remove(list: &mut Vec<Arc<Occupant>>, connection: &Occupant) -> bool {
    let index = connection.index.swap(usize::MAX, Ordering::Relaxed);
    if index == usize::MAX {
        return false;
    }
    list.swap_remove(index);
    if let Some(moved) = list.get(index) {
        moved.index.store(index, Ordering::Relaxed);
    }
    true
}

impl Places {
    /// `max` places, of which connections from one network may have `per_network_max`, or all if that is 0.
    pub(super) fn new(max: usize, per_network_max: usize) -> Self {
        Self { max, per_network_max, taken: Mutex::default() }
    }

    /// Gives a new connection a place. None when busy clients and nodes have all places,
    /// or connections from the same network as many as they may.
    pub(super) fn take(&self, address: IpAddr) -> Option<Arc<Occupant>> {
        let network = network_of(address);
        let mut taken = self.taken.lock();
        let from_network = taken.by_network.get(&network).copied().unwrap_or_default();
        if self.per_network_max > 0 && from_network >= self.per_network_max {
            return None;
        }
        let is_full = taken.strangers.len() + taken.clients.len() + taken.nodes >= self.max;
        if is_full && !taken.displace_one() {
            return None;
        }
        taken.places_given += 1;
        let connection = Arc::new(Occupant {
            number: taken.places_given,
            network,
            visitor: OnceLock::new(),
            organiser: OnceLock::new(),
            index: AtomicUsize::new(usize::MAX),
            displaced: Notify::new(),
            trust: AtomicU8::new(Trust::Stranger as u8),
            open_calls: Arc::default(),
        });
        add(&mut taken.strangers, &connection);
        taken.by_network.insert(network, from_network + 1);
        metrics::gauge!("earlybird_connections").increment(1.0);
        Some(connection)
    }

    /// Gives a stranger's connection the place of a client or a node. Returns false when clients have all that they may, each with
    /// a call under way, or when the connection was displaced.
    pub(super) fn admit(&self, connection: &Arc<Occupant>, visitor: Visitor) -> bool {
        let mut taken = self.taken.lock();
        if connection.visitor.get().is_some() {
            return true;
        }
        let clients_max = self.max - KEPT_FOR_NODES_MAX.min(self.max / 10);
        let is_full = visitor == Visitor::Client && taken.clients.len() >= clients_max;
        let has_room = !is_full
            || taken.displace_idle_client()
            || (connection.has_token()
                && taken.displace_large_organiser(connection, clients_max / ORGANISER_PARTS));
        if !has_room || !remove(&mut taken.strangers, connection) {
            return false;
        }
        match visitor {
            Visitor::Client => add(&mut taken.clients, connection),
            Visitor::Node => taken.nodes += 1,
        }
        connection.visitor.set(visitor).is_ok()
    }

    /// Counts a connection for an organiser, unless it has one.
    pub(super) fn count_for_organiser(&self, connection: &Occupant, organiser: &str) {
        connection
            .organiser
            .get_or_init(|| Arc::clone(self.taken.lock().by_organiser.entry_ref(organiser).or_default()));
    }

    /// Frees the place of a connection that has closed.
    pub(super) fn give_back(&self, connection: &Occupant) {
        metrics::gauge!("earlybird_connections").decrement(1.0);
        let mut taken = self.taken.lock();
        match connection.visitor.get() {
            Some(Visitor::Client) => drop(remove(&mut taken.clients, connection)),
            Some(Visitor::Node) => taken.nodes -= 1,
            None => drop(remove(&mut taken.strangers, connection)),
        }
        let from_network = taken.by_network.get(&connection.network).copied().unwrap_or_default();
        match from_network {
            0 | 1 => drop(taken.by_network.remove(&connection.network)),
            _ => drop(taken.by_network.insert(connection.network, from_network - 1)),
        }
    }
}

/// The facts about a connection that decide whether it keeps its place.
pub(crate) struct Occupant {
    /// Higher for those that came later.
    number: u64,
    network: IpAddr,
    /// None for a stranger.
    visitor: OnceLock<Visitor>,
    /// Counts it for the organiser whose token it has shown first.
    organiser: OnceLock<Arc<()>>,
    /// Index in the list of strangers or of clients; the largest number when it is in neither. Changed under the lock of the places.
    index: AtomicUsize,
    displaced: Notify,
    trust: AtomicU8,
    /// Each call has a clone until its response was sent.
    open_calls: Arc<()>,
}

impl Occupant {
    pub(super) fn visitor(&self) -> Option<Visitor> {
        self.visitor.get().copied()
    }

    /// Records the credentials of a call. The trust in a connection never falls.
    pub(crate) fn raise_trust(&self, trust: Trust) {
        self.trust.fetch_max(trust as u8, Ordering::Relaxed);
    }

    pub(crate) fn trust(&self) -> Trust {
        let rising = [Trust::Stranger, Trust::Customer, Trust::House];
        rising[usize::from(self.trust.load(Ordering::Relaxed))]
    }

    pub(super) fn has_token(&self) -> bool {
        self.trust() != Trust::Stranger
    }

    /// Counts a call as open until this is dropped.
    pub(crate) fn open_call(&self) -> Arc<()> {
        Arc::clone(&self.open_calls)
    }

    pub(super) fn has_open_calls(&self) -> bool {
        Arc::strong_count(&self.open_calls) > 1
    }

    /// Waits until the place is needed for another connection.
    pub(crate) async fn wait_until_displaced(&self) {
        self.displaced.notified().await;
    }
}

/// The network that counts as one address. The user of an IPv6 address has the whole network of 64 bits around it.
fn network_of(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        address @ IpAddr::V4(_) => address,
    }
}

#[cfg(test)]
#[path = "places_tests.rs"]
mod tests;
