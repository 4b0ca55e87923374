//! A store with a venue, nodes on it, and commands for them.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    Action, Answer, Audience, BuyerId, Command, HoldId, Limits, RefundPolicy, RequestId, RequestStamp,
    ReturnPolicy, SalePhase, SeatIndex, Settings, TermsExtension, Timestamp,
};
use earlybird_persistence::{
    Bucket, Fingerprint, NewPerformance, NewVenue, PerformanceId, Store, UnixMillis, VenueId,
};
use tempfile::TempDir;
use tokio::time::Instant;

use super::network_for_tests::{PlainNetwork, connect_provider};
use super::{Env, Node};
use crate::catalog::{PerformanceSpec, VenueBytes as _};
use crate::config::Config;
use crate::payments::open_gateway;
use crate::runtime::real_machine::RealMachine;
use crate::sale::reply::Reply;
use crate::sale::shard::Shard;

const CLUB: &[u8] = include_bytes!("../../../../venues/club.json");
pub const ARENA: &[u8] = include_bytes!("../../../../venues/arena.json");

/// A store in a folder of its own, with a venue, the club unless told otherwise, and performances in it.
pub struct House {
    folder: TempDir,
    pub plan: &'static [u8],
    pub limits: Limits,
    pub returns: ReturnPolicy,
    pub hold_ack_memory: bool,
    pub opens_at: Timestamp,
    pub closes_at: Timestamp,
    pub starts_at: Option<Timestamp>,
    /// The id of the waiting room that the sale phase names.
    pub waiting_room: Option<&'static str>,
}

impl House {
    #[expect(clippy::new_without_default, reason = "it creates a folder")]
    pub fn new() -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        Self {
            folder,
            plan: CLUB,
            limits: Limits::default(),
            returns: ReturnPolicy::default(),
            hold_ack_memory: false,
            opens_at: Timestamp(0),
            closes_at: Timestamp(u64::MAX),
            starts_at: None,
            waiting_room: None,
        }
    }

    /// A house with a copy of the store as it is, while no node runs on it.
    pub fn copy(&self) -> Self {
        let copy = Self::new();
        for entry in std::fs::read_dir(self.folder.path()).expect("a folder") {
            let entry = entry.expect("an entry");
            std::fs::copy(entry.path(), copy.folder.path().join(entry.file_name())).expect("it is copied");
        }
        copy
    }

    /// The file of the store.
    pub fn file(&self) -> PathBuf {
        self.folder.path().join("test.db")
    }

    pub async fn open(&self) -> Arc<dyn Store> {
        let url = format!("sqlite://{}", self.file().display());
        earlybird_persistence::open(&url).await.expect("the store opens")
    }

    /// Creates the venue, and a performance in it.
    pub async fn create(&self, store: &dyn Store, name: &str) -> PerformanceId {
        let venue =
            earlybird_plans::import_plan(self.plan, &Default::default()).expect("the plan is a venue").venue;
        let club = VenueId::from("club");
        let body = venue.encode().expect("a venue encodes").into();
        let row = NewVenue {
            id: club.clone(),
            request_id: earlybird_persistence::RequestId([1; 16]),
            fingerprint: Fingerprint(1),
            display_name: "Club".into(),
            body,
            areas: bytes::Bytes::new(),
            created_at: UnixMillis(1),
        };
        store.create_venue(&row).await.expect("the venue is stored");
        let categories = venue.layout.0.categories.clone();
        let phase = SalePhase {
            audience: Audience::General,
            opens_at: self.opens_at,
            closes_at: self.closes_at,
            waitlist_open: true,
        };
        let spec = PerformanceSpec {
            display_name: name.into(),
            start_time: self.starts_at,
            hints: None,
            settings: Settings {
                phases: vec![phase],
                limits: self.limits,
                price_minor_by_category: vec![1_000; categories.len()],
                ticket_types: Vec::new(),
                seat_prices: Vec::new(),
                booking_fee_minor: 0,
                currency: "KRW".into(),
                refunds: RefundPolicy::default(),
                returns: self.returns,
                deposit_ttl_ms: None,
                extension: self.waiting_room.map(|room| {
                    let waiting_rooms = [(0, room.to_owned())].into();
                    Box::new(TermsExtension { waiting_rooms, ..TermsExtension::default() })
                }),
            },
            categories,
            hold_ack_memory: self.hold_ack_memory,
            capacity: u32::try_from(venue.capacity()).expect("a small venue"),
            created_at: Timestamp(1),
        };
        let id = PerformanceId::from(name);
        let mut request_id = [0; 16];
        request_id.iter_mut().zip(name.bytes()).for_each(|(byte, letter)| *byte = letter);
        let performance = NewPerformance {
            id: id.clone(),
            bucket: Bucket::new(earlybird_cluster::bucket_of(name)).expect("a bucket"),
            venue: club,
            request_id: earlybird_persistence::RequestId(request_id),
            fingerprint: Fingerprint(1),
            body: spec.encode().expect("a performance encodes").into(),
            created_at: UnixMillis(1),
        };
        store.create_performance(&performance).await.expect("the performance is stored");
        id
    }

    /// A node with one performance, and its shard.
    pub async fn start(&self, config: &Config) -> (Arc<Node>, Arc<Shard>) {
        self.start_on(self.open().await, config).await
    }

    /// The same on another store.
    pub async fn start_on(&self, store: Arc<dyn Store>, config: &Config) -> (Arc<Node>, Arc<Shard>) {
        let id = self.create(&*store, "carmen").await;
        let node = Node::start_for_tests(config, store).await.expect("the node starts");
        let shard = node.directory.get_shard(&id).await.expect("the performance activates");
        (node, shard)
    }
}

impl Env {
    /// The environment of a test's node on `store`.
    pub async fn for_tests(config: &Config, store: Arc<dyn Store>) -> Self {
        let gateway =
            open_gateway(&config.payments, connect_provider, store.clone()).await.expect("a gateway");
        Self {
            store,
            machine: RealMachine::shared(),
            peers: Arc::new(PlainNetwork),
            gateway,
            receivers: Arc::new(PlainNetwork),
            beacon: None,
            mailer: None,
        }
    }
}

impl Node {
    /// Starts a test's node on `store`.
    pub async fn start_for_tests(config: &Config, store: Arc<dyn Store>) -> anyhow::Result<Arc<Self>> {
        Self::start(config, Env::for_tests(config, store).await).await
    }
}

fn stamp(number: u8) -> RequestStamp {
    RequestStamp { id: RequestId([number; 16]), fingerprint: u64::from(number) }
}

pub fn command(number: u8, action: Action) -> Command {
    Command { request: Some(stamp(number)), ..action.into() }
}

pub fn hold(number: u8, buyer: &str, seat: u32) -> Command {
    let seats = [SeatIndex(seat)].into_iter().collect();
    command(number, Action::Hold { buyer: BuyerId::from(buyer), grade: None, seats })
}

/// Begins to pay for a hold of one seat.
pub fn pay(number: u8, buyer: &str, hold: HoldId, key: &str) -> Command {
    let (buyer, tickets, payment_key) = (buyer.into(), Box::default(), key.into());
    command(
        number,
        Action::BeginPayment {
            buyer,
            hold,
            tickets,
            amount_minor: 1_000,
            payment_key,
            coupon: None,
            reference: None,
            route: None,
        },
    )
}

pub fn held(reply: Reply) -> HoldId {
    match reply {
        Ok(Answer::Held { hold, .. }) => hold,
        other => panic!("expected a hold, got {other:?}"),
    }
}

pub async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(20);
    while !holds() {
        assert!(Instant::now() < deadline, "never came true: {what}");
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
}
