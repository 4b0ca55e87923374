//! The calls of waiting rooms that cross nodes: to a date's owner, and the erasure of an entrant.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Action, Terms, TermsExtension, Timestamp};
use earlybird_persistence::{BuyerId, Fingerprint, JobState, PerformanceId, RequestId, Sequence, Store};
use earlybird_proto::cluster::peer_server::PeerServer;
use earlybird_proto::v1;
use earlybird_proto::v1::waiting_room_status::State;
use tokio::net::TcpListener;
use tokio_stream::wrappers::TcpListenerStream;
use tokio_util::task::AbortOnDropHandle;
use tonic::transport::Server;

use super::dates::{DateError, Dates};
use super::{WaitingRoomError, bucket_of_room};
use crate::cluster::peer_service::PeerService;
use crate::config::{Config, GrpcConfig, NodeConfig};
use crate::node::Node;
use crate::node::node_tests::{House, held, hold};
use crate::sale::shard::Shard;

const ROOM: &str = "gala";
const HOUR: Duration = Duration::from_secs(3_600);

/// A node on loopback. Without `serves`, its port accepts connections and never answers.
async fn start_node(name: &str, store: &Arc<dyn Store>, serves: bool) -> (Arc<Node>, AbortOnDropHandle<()>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let grpc = GrpcConfig { listen: listener.local_addr().expect("an address"), ..GrpcConfig::default() };
    let config = Config { node: NodeConfig { id: name.into() }, grpc, ..Config::default() };
    let node = Node::start_for_tests(&config, Arc::clone(store)).await.expect("the node starts");
    let service =
        PeerService::new(Arc::clone(&node.cluster), Arc::clone(&node.directory), node.waiting_rooms.clone());
    let serving = tokio::spawn(async move {
        if !serves {
            std::future::pending::<()>().await;
        }
        let server = Server::builder().add_service(PeerServer::new(service));
        server.serve_with_incoming(TcpListenerStream::new(listener)).await.expect("it serves");
    });
    (node, AbortOnDropHandle::new(serving))
}

fn dates_of(node: &Node) -> Dates {
    Dates::new(Arc::clone(&node.cluster), Arc::clone(&node.directory), Arc::clone(&node.catalog))
}

async fn name_room(shard: &Shard) {
    let mut settings = shard.terms().settings().clone();
    let waiting_rooms = [(0, ROOM.to_owned())].into();
    settings.extension = Some(Box::new(TermsExtension { waiting_rooms, ..TermsExtension::default() }));
    let terms = Box::new(Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings });
    shard
        .submit_and_wait(Action::ChangeTerms { terms, assumes_no_buyers: false }.into(), None)
        .await
        .expect("the terms are valid");
}

#[tokio::test(flavor = "multi_thread")]
async fn room_reads_and_admits_on_the_owner_node_and_from_another() {
    let house = House::new();
    let store = house.open().await;
    let (owner, _serving) = start_node("node-1", &store, true).await;
    let (other, _other_serving) = start_node("node-2", &store, true).await;
    for (node, name) in [(&owner, "near"), (&other, "far")] {
        let (dates, id) = (dates_of(node), house.create(&*store, name).await);
        let shard = owner.directory.get_shard(&id).await.unwrap();
        let buyers = ["ann", "ben"].map(BuyerId::from);
        for id in [&id, &PerformanceId::from("none")] {
            assert_eq!(dates.read_figures(ROOM, &[], id, HOUR).await, Ok(None));
            assert_eq!(dates.admit_buyers(ROOM, id, &buyers, HOUR).await, Err(DateError::NotOnSale));
            assert_eq!(dates.read_admission(ROOM, id, &buyers[0]).await, Ok(None));
        }

        name_room(&shard).await;
        let first = dates.admit_buyers(ROOM, &id, &buyers[..1], HOUR).await.unwrap();
        let again = dates.admit_buyers(ROOM, &id, &buyers, 3 * HOUR).await.unwrap();
        assert!(again[0] <= first[0] && again[1] > HOUR, "a repeat extends nothing: {first:?} {again:?}");
        assert!(dates.read_admission(ROOM, &id, &buyers[0]).await.unwrap().is_some_and(|left| left <= HOUR));
        assert_eq!(dates.read_admission("other", &id, &buyers[0]).await, Ok(None));
        held(shard.submit_and_wait(hold(1, "ann", 1), None).await);

        let figures = dates.read_figures(ROOM, &[], &id, HOUR).await.unwrap().unwrap();
        let (status, seats) = (&figures.status, shard.performance().spec.capacity);
        assert_eq!((figures.seats, figures.free, figures.held), (seats, seats - 1, 1));
        assert_eq!((figures.holds, figures.held_seats, figures.closes_at), (1, 1, Timestamp(u64::MAX)));
        assert_eq!((status.state(), status.choosing), (State::Admitting, 1));
        assert_eq!((&*status.display_name, &*status.currency), ("Carmen", "KRW"));
        assert_eq!(status.categories[0].amount_minor, 1_000);

        let pause = Action::PauseSale { reason: "break".into(), holds_wait: false };
        shard.submit_and_wait(pause.into(), None).await.unwrap();
        assert_eq!(
            dates.read_figures(ROOM, &[], &id, HOUR).await.unwrap().unwrap().status.state(),
            State::Paused
        );
        assert_eq!(dates.admit_buyers(ROOM, &id, &["eve".into()], HOUR).await, Err(DateError::NotOnSale));
    }
    drop(other);
    owner.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn admission_is_unknown_only_if_the_owner_node_may_have_received_it() {
    let house = House::new();
    let store = house.open().await;
    let id = house.create(&*store, "carmen").await;
    let (owner, mut silent) = start_node("node-1", &store, false).await;
    let (other, _serving) = start_node("node-2", &store, true).await;
    let (dates, buyers) = (dates_of(&other), [BuyerId::from("ann")]);
    let outcomes =
        tokio::join!(dates.admit_buyers(ROOM, &id, &buyers, HOUR), dates.read_figures(ROOM, &[], &id, HOUR));
    assert_eq!(outcomes, (Err(DateError::Unknown), Err(DateError::Unavailable)));

    // Closes the port.
    silent.abort();
    (&mut silent).await.unwrap_err();
    assert_eq!(dates.admit_buyers(ROOM, &id, &buyers, HOUR).await, Err(DateError::Unavailable));
    drop(other);
    owner.drain().await;
}

/// Either node may run the job. Each owns a room, so one room is reached through the network.
#[tokio::test(flavor = "multi_thread")]
async fn erased_buyer_leaves_the_log_and_the_memory_of_every_room() {
    let house = House::new();
    let store = house.open().await;
    let (first, _serving) = start_node("node-1", &store, true).await;
    let (second, _second_serving) = start_node("node-2", &store, true).await;
    let rooms = [(&first, "near"), (&second, "far")];
    let bucket = bucket_of_room("far");
    let owner = (first.cluster.incarnation(), first.directory.epoch(bucket).unwrap());
    store.transfer(bucket, owner, second.cluster.node()).await.unwrap().unwrap();
    for (node, room) in rooms {
        node.cluster.refresh_view().await.unwrap();
        node.waiting_rooms.create_room(room, v1::WaitingRoom::default()).await.unwrap();
        node.waiting_rooms.enter(room, vec!["dora".into(), "ben".into()], false, None).await.unwrap();
    }

    let arguments = [("buyer".to_owned(), "dora".to_owned())].into();
    let job =
        first.jobs.start("buyer-erasure", &arguments, (RequestId([1; 16]), Fingerprint(1))).await.unwrap();
    let succeeding = async {
        while first.jobs.get(&job.job.id).await.unwrap().unwrap().state != JobState::Succeeded {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(20), succeeding).await.unwrap();

    for (node, room) in rooms {
        let log = store.waiting_room(&room.into()).await.unwrap().unwrap().log;
        let batches = store.room_batches(log, Sequence::NONE).await.unwrap();
        let stored: Vec<_> = batches.into_iter().flat_map(|batch| batch.buyers).collect();
        assert_eq!(stored, [None, Some("ben".into())]);
        assert_eq!(
            node.waiting_rooms.leave(room, "dora".into()).await,
            Err(WaitingRoomError::EntrantNotFound)
        );
        let entrants = node.waiting_rooms.enter(room, vec!["ben".into(), "dora".into()], false, None).await;
        let numbers: Vec<u32> = entrants.unwrap().iter().map(|entrant| entrant.number).collect();
        assert_eq!(numbers, [2, 3], "number 1 stays unused");
    }
    drop(second);
    first.drain().await;
}
