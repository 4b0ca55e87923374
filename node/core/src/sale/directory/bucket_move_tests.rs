//! A bucket goes from node to node on a real store, whatever fails on the way.

use std::pin::pin;
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use earlybird_engine::{Action, BuyerId, Command, HoldId, LimitsOverTime, OrderId, SeatIndex};
use earlybird_proto::cluster::peer_server::{Peer, PeerServer};
use earlybird_proto::cluster::{
    AdmissionsResponse, AdmitRequest, ForgetEntrantRequest, ForgetEntrantResponse, HandOverRequest,
    HandOverResponse, LoadsRequest, LoadsResponse, PrepareRequest, PrepareResponse, ReadAdmissionRequest,
    ReadClaimsRequest, ReadClaimsResponse, ReadDateRequest, ReadDateResponse, ReceiveRequest,
    ReceiveResponse,
};
use parking_lot::Mutex;
use tokio::net::TcpListener;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_stream::wrappers::TcpListenerStream;
use tokio_util::task::AbortOnDropHandle;
use tonic::transport::Server;
use tonic::{Request, Response, Status};

use crate::cluster::HandoffError;
use crate::cluster::peer_service::PeerService;
use crate::config::{Config, GrpcConfig, NodeConfig};
use crate::node::Node;
use crate::node::node_tests::{ARENA, House, command, held, hold, provider, until};
use crate::payments::PaymentOutcome;
use crate::sale::reply::{Reply, ReplyTo};
use crate::sale::shard::{OfferNews, QueuedCommand, Shard};

/// More than are replayed without a thread of their own.
const ENTRIES: u8 = 200;

/// A hold of that seat by a buyer of its own.
fn hold_of(seat: u8) -> Command {
    hold(seat, &format!("buyer-{seat}"), u32::from(seat))
}

/// What happens at the moment at which the new owner has prepared itself.
enum Trouble {
    /// Holds are made, so that what was read ahead is behind.
    Holds(Arc<Shard>),
    /// A hold waits to be decided for as long as the sender lives.
    Stalls(Arc<Shard>, mpsc::Receiver<()>, oneshot::Sender<oneshot::Receiver<Reply>>),
    /// The new owner drains.
    Drains,
    /// It does not hear that it is the owner.
    LosesReceive,
}

/// A new owner to which something happens.
struct Troubled {
    service: PeerService,
    node: Arc<Node>,
    trouble: Mutex<Option<Trouble>>,
}

impl Troubled {
    async fn befall(&self, trouble: Trouble) {
        match trouble {
            Trouble::Holds(shard) => {
                for seat in 0..10 {
                    held(shard.submit_and_wait(hold_of(ENTRIES + seat), None).await);
                }
            }
            Trouble::Stalls(shard, over, waiting) => {
                let (looks, is_looking) = oneshot::channel();
                let looked_at = Arc::clone(&shard);
                // The actor decides nothing while somebody looks.
                thread::spawn(move || {
                    looked_at.read_state(|_| {
                        looks.send(()).expect("somebody waits");
                        let _ = over.recv();
                    });
                });
                is_looking.await.expect("it looks");
                let (reply, receiver) = oneshot::channel();
                shard.submit_command(QueuedCommand::new(hold_of(ENTRIES), None, ReplyTo::Unary(reply)));
                waiting.send(receiver).expect("the test goes on");
            }
            Trouble::Drains => {
                let (store, node) = (&self.node.store, self.node.cluster.node());
                assert!(store.set_draining(node, true).await.expect("the store answers"));
            }
            Trouble::LosesReceive => *self.trouble.lock() = Some(Trouble::LosesReceive),
        }
    }
}

impl Peer for Troubled {
    async fn hand_over(&self, _: Request<HandOverRequest>) -> Result<Response<HandOverResponse>, Status> {
        Err(Status::unimplemented("it owns nothing"))
    }

    async fn read_claims(
        &self,
        request: Request<ReadClaimsRequest>,
    ) -> Result<Response<ReadClaimsResponse>, Status> {
        self.service.read_claims(request).await
    }

    async fn prepare(&self, request: Request<PrepareRequest>) -> Result<Response<PrepareResponse>, Status> {
        let prepared = self.service.prepare(request).await;
        let trouble = self.trouble.lock().take();
        if let Some(trouble) = trouble {
            self.befall(trouble).await;
        }
        prepared
    }

    async fn receive(&self, request: Request<ReceiveRequest>) -> Result<Response<ReceiveResponse>, Status> {
        if self.trouble.lock().take().is_some() {
            return Err(Status::unavailable("lost on its way"));
        }
        self.service.receive(request).await
    }

    async fn loads(&self, request: Request<LoadsRequest>) -> Result<Response<LoadsResponse>, Status> {
        self.service.loads(request).await
    }

    async fn read_date(
        &self,
        request: Request<ReadDateRequest>,
    ) -> Result<Response<ReadDateResponse>, Status> {
        self.service.read_date(request).await
    }

    async fn admit(&self, request: Request<AdmitRequest>) -> Result<Response<AdmissionsResponse>, Status> {
        self.service.admit(request).await
    }

    async fn read_admission(
        &self,
        request: Request<ReadAdmissionRequest>,
    ) -> Result<Response<AdmissionsResponse>, Status> {
        self.service.read_admission(request).await
    }

    async fn forget_entrant(
        &self,
        request: Request<ForgetEntrantRequest>,
    ) -> Result<Response<ForgetEntrantResponse>, Status> {
        self.service.forget_entrant(request).await
    }
}

/// A node that sells a performance, and another that is to own it.
struct Stage {
    _house: House,
    old: Arc<Node>,
    shard: Arc<Shard>,
    new: Arc<Node>,
    _serving: AbortOnDropHandle<()>,
}

impl Stage {
    async fn with(trouble: impl FnOnce(&Arc<Shard>) -> Trouble) -> Self {
        let mut house = House::new();
        // Its buyers hold the same seats again and again.
        house.limits.over_time = LimitsOverTime::NONE;
        house.plan = ARENA;
        let (old, shard) = house.start(&Config::default()).await;
        for number in 0..ENTRIES {
            held(shard.submit_and_wait(hold_of(number), None).await);
        }
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let listen = listener.local_addr().expect("an address");
        let config = Config {
            node: NodeConfig { id: "node-2".into() },
            grpc: GrpcConfig { listen, ..GrpcConfig::default() },
            ..Config::default()
        };
        let new =
            Node::start_for_tests(&config, Arc::clone(&old.store)).await.expect("the other node starts");
        let service = Troubled {
            service: PeerService::new(
                Arc::clone(&new.cluster),
                Arc::clone(&new.directory),
                new.waiting_rooms.clone(),
            ),
            node: Arc::clone(&new),
            trouble: Mutex::new(Some(trouble(&shard))),
        };
        let serving = tokio::spawn(async move {
            let served = Server::builder().add_service(PeerServer::new(service));
            served.serve_with_incoming(TcpListenerStream::new(listener)).await.expect("it serves");
        });
        Self { _house: house, old, shard, new, _serving: AbortOnDropHandle::new(serving) }
    }

    fn hand_over(&self) -> JoinHandle<Result<(), HandoffError>> {
        let (old, to) = (Arc::clone(&self.old), self.new.cluster.node().clone());
        let bucket = self.shard.performance().bucket;
        tokio::spawn(async move { old.cluster.hand_over_bucket(bucket, &to).await.map(drop) })
    }

    /// It is served by the new owner as the old one left it.
    async fn assert_moved(&self) {
        let id = &self.shard.performance().id;
        until("the new owner serves it", || self.new.directory.active_shard(id.as_str()).is_some()).await;
        let moved = self.new.directory.get_shard(id).await.expect("it is active");
        let before = self.shard.read_state(|state| state.snapshot());
        assert!(
            before == moved.read_state(|state| state.snapshot()),
            "I12: all that was decided, and no more"
        );
        assert!(self.new.directory.ahead.take_state(id).is_none(), "it has what was read ahead");
        assert!(!self.shard.is_open());
        held(moved.submit_and_wait(hold_of(250), None).await);
        self.new.drain().await;
    }

    /// It is where it was, and served.
    async fn assert_stayed(&self) {
        assert!(self.shard.is_open());
        assert_eq!(self.new.directory.epoch(self.shard.performance().bucket), None);
        held(self.shard.submit_and_wait(hold_of(250), None).await);
        self.old.drain().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_decided_after_the_new_owner_prepared_itself_is_there() {
    let stage = Stage::with(|shard| Trouble::Holds(Arc::clone(shard))).await;
    stage.hand_over().await.expect("it ends").expect("it is handed over");
    stage.assert_moved().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_is_among_the_claims_at_every_moment_of_a_handoff() {
    let stage = Stage::with(|_| Trouble::LosesReceive).await;
    let request = ReadClaimsRequest { buyer: "buyer-7".into(), ..Default::default() };
    let (handing, id) = (stage.hand_over(), stage.shard.performance().id.as_str());
    loop {
        let has_arrived = stage.new.directory.active_shard(id).is_some();
        let claims = stage.old.cluster.collect_claims(&stage.old.directory, &request).await;
        assert!(claims.as_ref().is_ok_and(|claims| claims.holds.len() == 1), "{claims:?}");
        if has_arrived {
            break;
        }
        tokio::task::yield_now().await;
    }
    handing.await.expect("it ends").expect("it is handed over");
    stage.assert_moved().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_whose_owner_was_not_told_is_served_all_the_same() {
    let stage = Stage::with(|_| Trouble::LosesReceive).await;
    stage.hand_over().await.expect("it ends").expect("it is handed over");
    stage.assert_moved().await;
}

// Those who look at the state, as some do at times, wait as well: each keeps a thread.
#[tokio::test(flavor = "multi_thread", worker_threads = 8)]
async fn a_bucket_that_cannot_be_sealed_in_time_stays() {
    let ((over, is_over), (tells, told)) = (mpsc::channel(), oneshot::channel());
    let stage = Stage::with(|shard| Trouble::Stalls(Arc::clone(shard), is_over, tells)).await;
    let handed = stage.hand_over().await.expect("it ends");
    assert!(matches!(handed, Err(HandoffError::NotFlushed)), "{handed:?}");
    drop(over);
    let waiting = told.await.expect("a hold waits");
    held(waiting.await.expect("it is decided after all"));
    stage.assert_stayed().await;
}

/// To the next owner they would have lapsed in the outage.
#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_stays_until_its_late_offers_have_begun_anew() {
    let stage = Stage::with(|_| Trouble::LosesReceive).await;
    let moving =
        stage.old.directory.begin_bucket_move(stage.shard.performance().bucket).expect("it stays yet");
    // From here on the actor takes none.
    stage.shard.seal_state();
    let offer = OfferNews::Offered { hold: HoldId(1), seat: SeatIndex(0), deadline: stage.shard.now() };
    stage.shard.add_late_offers(std::iter::once((BuyerId::from("buyer-0"), offer)));
    assert!(moving.seal_bucket().await.is_none());
    drop(moving);
    until("the actor has seen them", || !stage.shard.has_late_offers()).await;
    stage.hand_over().await.expect("it ends").expect("it is handed over");
    stage.assert_moved().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_stays_whose_transfer_is_refused() {
    let stage = Stage::with(|_| Trouble::Drains).await;
    let handed = stage.hand_over().await.expect("it ends");
    assert!(matches!(handed, Err(HandoffError::Refused)), "{handed:?}");
    stage.assert_stayed().await;
}

/// There is always more to read. A state that was read to the end only was never ready, and the pause was for all of it.
#[tokio::test(flavor = "multi_thread")]
async fn a_performance_is_read_ahead_in_the_middle_of_its_on_sale() {
    let stage = Stage::with(|_| Trouble::LosesReceive).await;
    let buyer = |seat: u32| {
        let shard = Arc::clone(&stage.shard);
        let buyer = BuyerId(format!("buyer-{seat}").into());
        AbortOnDropHandle::new(tokio::spawn(async move {
            loop {
                let seats = [SeatIndex(seat)].into_iter().collect();
                let action = Action::Hold { buyer: buyer.clone(), grade: None, seats };
                let hold = held(shard.submit_and_wait(action.into(), None).await);
                let action = Action::ReleaseHold { buyer: buyer.clone(), hold };
                shard.submit_and_wait(action.into(), None).await.expect("it lives");
            }
        }))
    };
    let _buyers: Vec<_> = (300..1_300).map(buyer).collect();
    let (directory, performance) = (&stage.new.directory, stage.shard.performance());
    directory.read_bucket_ahead(performance.bucket, std::slice::from_ref(&performance.id)).await;
    assert!(directory.ahead.take_state(&performance.id).is_some(), "it is kept as far as it was read");
}

#[tokio::test(flavor = "multi_thread")]
async fn performances_are_read_ahead_almost_to_the_end() {
    let stage = Stage::with(|_| Trouble::LosesReceive).await;
    let (directory, performance) = (&stage.new.directory, stage.shard.performance());
    let ids = [performance.id.clone(), "of-nobody".into()];
    for _ in 0..2 {
        directory.read_bucket_ahead(performance.bucket, &ids).await;
    }
    let ahead = directory.ahead.take_state(&performance.id).expect("it was read");
    assert!(ahead.state.snapshot() == stage.shard.read_state(|state| state.snapshot()));
    assert!(directory.ahead.take_state(&performance.id).is_none(), "once");
    assert!(directory.ahead.take_state(&ids[1]).is_none());
    stage.old.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_small_performance_is_read_ahead_to_the_end() {
    let house = House::new();
    let (node, shard) = house.start(&Config::default()).await;
    held(shard.submit_and_wait(hold_of(1), None).await);
    let performance = shard.performance();
    node.directory.read_bucket_ahead(performance.bucket, std::slice::from_ref(&performance.id)).await;
    let ahead = node.directory.ahead.take_state(&performance.id).expect("it was read");
    assert!(ahead.state.snapshot() == shard.read_state(|state| state.snapshot()));
    node.drain().await;
}

/// It was left to a next owner that there was none of, and the buyer had paid for a seat that stayed on hold.
#[tokio::test(flavor = "multi_thread")]
async fn a_payment_is_settled_although_its_outcome_came_in_a_pause() {
    let (_simulator, config) = provider().await;
    let house = House::new();
    let (node, shard) = house.start(&config).await;
    let hold = held(shard.submit_and_wait(hold(1, "ann", 3), None).await);
    let payment = Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: "key".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, payment), None).await.expect("the payment begins");
    let moving = node.directory.begin_bucket_move(shard.performance().bucket).expect("nobody else moves it");
    assert!(moving.seal_bucket().await.is_some());
    // The provider answers in a part of this time, and then nobody knows yet who is to write it.
    let mut settling = pin!(node.payments.settle_payment(&shard, OrderId(1)));
    let early = timeout(Duration::from_millis(500), settling.as_mut()).await;
    assert!(early.is_err(), "{early:?}");
    drop(moving);
    assert_eq!(settling.await, PaymentOutcome::Paid);
    node.drain().await;
}
