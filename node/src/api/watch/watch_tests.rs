//! Watches across restarts of their shard. What a client sees of a server that stays up is tried from outside.

use std::sync::Arc;
use std::time::Duration;

use earlybird_core::config::{Config, GrpcConfig, ShardConfig};
use earlybird_core::node::Node;
use earlybird_core::node::house_for_tests::{House, command, held, hold, until};
use earlybird_core::runtime::time::to_store;
use earlybird_core::sale::reply::Unavailable;
use earlybird_core::sale::shard::{Shard, ShardMessage};
use earlybird_engine::{
    Action, Answer, BuyerId, Command, Decision, HoldId, Millis, OrderId, Receipt, RefundBy, SeatIndex, Seats,
};
use earlybird_engine::{decide, encode_entry};
use earlybird_persistence::{AppendBatch, JournalRow};
use earlybird_proto::v1::watch_offers_response::News as OfferNews;
use earlybird_proto::v1::watch_seat_map_response::Update;
use earlybird_proto::{SeatChanges, v1};
use futures::StreamExt as _;
use futures::stream::BoxStream;
use tokio_util::sync::CancellationToken;
use tonic::{Request, Status};

use super::KnownOffers;
use crate::api::auth::BrowserSessions;
use crate::api::forwarding::Origin;
use crate::api::services::browsers::BrowsersService;
use crate::api::wire::names;
use crate::api::{Api, Services};

const PATIENCE: Duration = Duration::from_secs(20);

type WatchStream<T> = BoxStream<'static, Result<T, Status>>;

async fn start(house: &House) -> (Arc<Api>, Arc<Node>, Arc<Shard>) {
    let shard = ShardConfig { tick: Duration::from_millis(10), ..ShardConfig::default() };
    let (node, shard) = house.start(&Config { shard, ..Config::default() }).await;
    let sessions = Arc::new(BrowserSessions::new(None, Arc::clone(&node.clock)));
    let browsers = BrowsersService::new(Arc::clone(&node), sessions, Config::default().browsers);
    let Services(api) =
        Services::new(Arc::clone(&node), GrpcConfig::default(), browsers, CancellationToken::new());
    (api, node, shard)
}

async fn watch_seat_map(api: &Arc<Api>, shard: &Shard) -> WatchStream<v1::WatchSeatMapResponse> {
    let (performance, origin) = (&shard.performance().id, origin(api));
    Api::open_seat_map_watch(api, performance, origin, None).await.expect("it is served here")
}

/// Watches the offers of ben, who says that he knows of some.
async fn watch_offers(
    api: &Arc<Api>,
    shard: &Shard,
    known: KnownOffers,
) -> WatchStream<v1::WatchOffersResponse> {
    let (performance, origin) = (&shard.performance().id, origin(api));
    let stream = Api::open_offers_watch(api, performance, origin, BuyerId::from("ben"), known).await;
    stream.expect("it is served here")
}

fn origin(api: &Api) -> Origin {
    Origin::of_request(&Request::new(()), &api.node.cluster)
}

async fn next<T>(stream: &mut WatchStream<T>) -> T {
    let message = tokio::time::timeout(PATIENCE, stream.next()).await.expect("news comes in time");
    message.expect("the stream goes on").expect("the stream lives")
}

/// Restarts the performance, as after a panic.
async fn restart(node: &Node, shard: &Shard) -> Arc<Shard> {
    shard.invalidate_state(Unavailable::ShardRestarted);
    node.directory.get_shard(&shard.performance().id).await.expect("it is loaded again")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seat_map_watch_starts_over_when_its_performance_does() {
    let house = House::new();
    let (api, node, shard) = start(&house).await;
    let mut stream = watch_seat_map(&api, &shard).await;
    let Some(Update::Snapshot(first)) = next(&mut stream).await.update else {
        panic!("a snapshot comes first")
    };
    let shard = restart(&node, &shard).await;
    held(shard.submit_and_wait(hold(1, "ann", 7), None).await);
    let Some(Update::Snapshot(second)) = next(&mut stream).await.update else {
        panic!("it is another generation")
    };
    assert_ne!(first.generation, second.generation);
    let mut state = second.states[7];
    while state != v1::SeatState::Held as u8 {
        let Some(Update::Delta(delta)) = next(&mut stream).await.update else { panic!("deltas follow") };
        state = SeatChanges::new(delta.changes).find(|(seat, _)| *seat == 7).map_or(state, |(_, new)| new);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_watch_does_not_wake_a_performance_and_sees_when_others_do() {
    let house = House::new();
    let (api, node, shard) = start(&house).await;
    let id = shard.performance().id.clone();
    let mut stream = watch_seat_map(&api, &shard).await;
    next(&mut stream).await;
    until("it rests", || {
        shard.send_to_actor(ShardMessage::Rest);
        shard.is_at_rest()
    })
    .await;
    let news = tokio::time::timeout(Duration::from_millis(300), stream.next()).await;
    assert!(news.is_err() && node.directory.active_shard(id.as_str()).is_none());
    let shard = node.directory.get_shard(&id).await.expect("it wakes");
    held(shard.submit_and_wait(hold(1, "ann", 7), None).await);
    let Some(Update::Snapshot(map)) = next(&mut stream).await.update else {
        panic!("it is another generation")
    };
    let mut state = map.states[7];
    while state != v1::SeatState::Held as u8 {
        let Some(Update::Delta(delta)) = next(&mut stream).await.update else { panic!("deltas follow") };
        state = SeatChanges::new(delta.changes).find(|(seat, _)| *seat == 7).map_or(state, |(_, new)| new);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_watch_that_does_not_read_misses_no_activation() {
    let house = House::new();
    let (api, node, shard) = start(&house).await;
    let mut stream = watch_seat_map(&api, &shard).await;
    next(&mut stream).await;
    let rest = async |shard: &Shard| {
        until("it rests", || {
            shard.send_to_actor(ShardMessage::Rest);
            shard.is_at_rest()
        })
        .await;
    };
    rest(&shard).await;
    let shard = node.directory.get_shard(&shard.performance().id).await.expect("it wakes");
    let block = Action::Block { seats: [SeatIndex(7)].into_iter().collect() };
    shard.submit_and_wait(command(1, block), None).await.expect("it is free");
    rest(&shard).await;
    let Some(Update::Snapshot(map)) = next(&mut stream).await.update else {
        panic!("it is another generation")
    };
    assert_eq!(map.states[7], v1::SeatState::Blocked as u8);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_offer_watch_tells_nothing_twice_and_misses_no_lapse() {
    let mut house = House::new();
    house.limits.offer_ttl_ms = Millis(1_000);
    let (api, node, shard) = start(&house).await;
    let lost = held(shard.submit_and_wait(hold(1, "ann", 7), None).await);
    let join = Action::JoinWaitlist { buyer: BuyerId::from("ben"), grade: None, seat: SeatIndex(7) };
    shard.submit_and_wait(command(2, join), None).await.expect("the seat is taken");
    let mut stream = watch_offers(&api, &shard, KnownOffers::default()).await;
    let release = Action::ReleaseHold { buyer: BuyerId::from("ann"), hold: lost };
    shard.submit_and_wait(command(3, release), None).await.expect("it lives");
    let Some(OfferNews::Offer(offer)) = next(&mut stream).await.news else {
        panic!("ben is offered the seat")
    };
    let shard = restart(&node, &shard).await;
    // The offer is still open, and known: what comes next is its end, from whichever of the two activations sees it.
    let Some(OfferNews::Lapsed(lapsed)) = next(&mut stream).await.news else { panic!("it was told before") };
    assert_eq!((&lapsed.hold, lapsed.seat), (&offer.hold, 7));
    drop(shard);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_watch_ends_when_its_client_goes() {
    let house = House::new();
    let (api, _node, shard) = start(&house).await;
    let handles = Arc::strong_count(&api);
    let mut stream = watch_seat_map(&api, &shard).await;
    next(&mut stream).await;
    assert!(Arc::strong_count(&api) > handles);
    drop(stream);
    assert_eq!(Arc::strong_count(&api), handles);
}

/// Does something without a request of its own.
async fn act(shard: &Shard, action: Action) -> Answer {
    shard.submit_and_wait(Command::from(action), None).await.expect("it can be done")
}

/// Ben has the seats offered to him, and tells by which holds.
async fn offered(
    shard: &Shard,
    seats: &[u32],
    stream: &mut WatchStream<v1::WatchOffersResponse>,
) -> Vec<v1::Offer> {
    let named = seats.iter().copied().map(SeatIndex).collect();
    let hold = Action::Hold { buyer: BuyerId::from("ann"), grade: None, seats: named };
    let Answer::Held { hold, .. } = act(shard, hold).await else { panic!("the seats are free") };
    for &seat in seats {
        let join = Action::JoinWaitlist { buyer: BuyerId::from("ben"), grade: None, seat: SeatIndex(seat) };
        act(shard, join).await;
    }
    act(shard, Action::ReleaseHold { buyer: BuyerId::from("ann"), hold }).await;
    let mut offers = Vec::new();
    for _ in seats {
        let Some(OfferNews::Offer(offer)) = next(stream).await.news else { panic!("an offer") };
        offers.push(offer);
    }
    offers.sort_unstable_by_key(|offer| offer.seat);
    offers
}

/// Begins to pay an offer.
async fn begin_payment(shard: &Shard, offer: &v1::Offer) -> OrderId {
    let pay = Action::BeginPayment {
        buyer: BuyerId::from("ben"),
        hold: id(offer),
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: "key".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    let Answer::PaymentBegun { order, .. } = act(shard, pay).await else { panic!("it lives") };
    order
}

fn id(offer: &v1::Offer) -> HoldId {
    names::hold("hold", &offer.hold).expect("the name of a hold").1
}

/// The seat of the next offer that is over.
async fn next_lapsed(stream: &mut WatchStream<v1::WatchOffersResponse>) -> u32 {
    let Some(OfferNews::Lapsed(lapsed)) = next(stream).await.news else { panic!("the end of an offer") };
    lapsed.seat
}

#[tokio::test(flavor = "multi_thread")]
async fn who_comes_back_is_told_what_one_who_stayed_was_told() {
    let mut house = House::new();
    house.limits.offer_ttl_ms = Millis(60_000);
    let (api, node, shard) = start(&house).await;
    let mut stayed = watch_offers(&api, &shard, KnownOffers::default()).await;
    // Offers of the seats 1 to 5: released, paid, paid and refunded, left alone, declined when no time is left.
    let mut known = offered(&shard, &[1, 2, 3, 4, 5], &mut stayed).await;
    act(&shard, Action::ReleaseHold { buyer: BuyerId::from("ben"), hold: id(&known[0]) }).await;
    for (offer, is_refunded) in [(&known[1], false), (&known[2], true)] {
        let order = begin_payment(&shard, offer).await;
        act(&shard, Action::ConfirmPayment { order, receipt: Receipt::default() }).await;
        if is_refunded {
            let by = RefundBy::Admin { fee_minor: 0 };
            let (seats, note) = (Seats::new(), "".into());
            let refund =
                Action::BeginRefund { by, order, seats, note, to_account: false, confirmed_minor: None };
            let Answer::RefundBegun { refund, .. } = act(&shard, refund).await else { panic!("it is paid") };
            act(&shard, Action::CompleteRefund { refund }).await;
        }
    }
    let declined = begin_payment(&shard, &known[4]).await;
    node.clock.advance(Duration::from_secs(61));
    assert_eq!([next_lapsed(&mut stayed).await, next_lapsed(&mut stayed).await], [1, 4]);
    act(&shard, Action::DeclinePayment { order: declined, reason: "REJECT_CARD_PAYMENT".into() }).await;
    assert_eq!(next_lapsed(&mut stayed).await, 5);
    // And one that the cancelling of the performance ends.
    known.extend(offered(&shard, &[6], &mut stayed).await);
    act(&shard, Action::CancelPerformance).await;
    assert_eq!(next_lapsed(&mut stayed).await, 6);

    let info = shard.performance();
    let known = KnownOffers::parse(&known, info.id.as_str(), info.layout.seats.len()).expect("they are fit");
    let mut back = watch_offers(&api, &shard, known).await;
    let mut told = Vec::new();
    while told.len() < 4 {
        told.push(next_lapsed(&mut back).await);
    }
    assert_eq!(told, [1, 4, 5, 6], "and nothing of what was paid");
}

/// The journal has an entry from the future, since the store's clock was ahead. The performance has its own time then.
#[tokio::test(flavor = "multi_thread")]
async fn the_time_that_is_left_of_an_offer_is_that_of_the_performance() {
    const AHEAD: Millis = Millis(120_000);
    let house = House::new();
    let (api, node, shard) = start(&house).await;
    let (ann, of_ann) = (hold(1, "ann", 7), shard.read_state(|state| state.next_hold()));
    let decided = shard.read_state(|state| decide(state, shard.now().plus(AHEAD), &ann));
    let Ok(Decision::Commit(entry)) = decided else { panic!("seat 7 is free: {decided:?}") };
    let row = JournalRow {
        performance: shard.performance().id.clone(),
        bucket: shard.performance().bucket,
        epoch: shard.epoch(),
        sequence: earlybird_persistence::Sequence(1),
        at: to_store(entry.at),
        body: encode_entry(&entry).into(),
    };
    let writer = node.cluster.incarnation();
    let append = AppendBatch { writer, entries: vec![row], ..AppendBatch::default() };
    node.store.append(&append).await.expect("it is written");
    let shard = restart(&node, &shard).await;

    let join = Action::JoinWaitlist { buyer: BuyerId::from("ben"), grade: None, seat: SeatIndex(7) };
    shard.submit_and_wait(command(2, join), None).await.expect("the seat is taken");
    let release = Action::ReleaseHold { buyer: BuyerId::from("ann"), hold: of_ann };
    shard.submit_and_wait(command(3, release), None).await.expect("it lives");
    let mut stream = watch_offers(&api, &shard, KnownOffers::default()).await;
    let Some(OfferNews::Offer(offer)) = next(&mut stream).await.news else {
        panic!("ben is offered the seat")
    };
    let left = offer.remaining.expect("it is always told").seconds;
    assert!((0..=600).contains(&left), "offers live for ten minutes, and {left} s are left");
    node.drain().await;
}
