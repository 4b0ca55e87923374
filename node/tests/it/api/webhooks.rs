//! Services of the business are told what happens by webhooks, whatever they answer and whatever crashes.

use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Redirect, Response};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use earlybird_persistence::testing::TempPostgres;
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::delivery::State as Became;
use earlybird_proto::v1::webhooks_client::WebhooksClient;
use parking_lot::Mutex;
use ring::hmac;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpSocket};
use tonic::Code;
use tonic::transport::Channel;

use super::coupon_orders::{issue, spring};
use super::house::*;
use crate::support::{Options, PATIENCE};

const MAILS: &str = "receivers/mails";

/// What a service does with a request.
enum Reply {
    Status(StatusCode),
    Redirect(&'static str),
    /// 429 with this `Retry-After`.
    RetryAfter(&'static str),
    /// It accepts them after a while.
    Late,
    Never,
}

const ACCEPTED: Reply = Reply::Status(StatusCode::NO_CONTENT);
const BROKEN: Reply = Reply::Status(StatusCode::INTERNAL_SERVER_ERROR);

/// A service of the business.
#[derive(Clone)]
struct Service {
    reply: Arc<dyn Fn(&Value) -> Reply + Send + Sync>,
    requests: Arc<Mutex<Vec<(HeaderMap, Bytes)>>>,
}

impl Service {
    /// One that replies so to messages. Returns its URL as well.
    async fn start(reply: impl Fn(&Value) -> Reply + Send + Sync + 'static) -> (Self, String) {
        let (socket, url) = reserve_service_port();
        (Self::listen(socket.listen(64).expect("its port is reserved"), reply), url)
    }

    fn listen(listener: TcpListener, reply: impl Fn(&Value) -> Reply + Send + Sync + 'static) -> Self {
        let service = Self { reply: Arc::new(reply), requests: Arc::default() };
        let app = Router::new().fallback(take_request).with_state(service.clone());
        tokio::spawn(async move { axum::serve(listener, app).await });
        service
    }

    /// What it was told, without what came twice: such as `HELD ann`.
    fn told(&self) -> Vec<String> {
        let (mut ids, mut told) = (Vec::new(), Vec::new());
        for (headers, body) in self.requests.lock().iter() {
            let message: Value = serde_json::from_slice(body).expect("JSON");
            let id = headers["webhook-id"].to_str().expect("a text").to_owned();
            assert_eq!(message["data"]["id"].as_str().unwrap_or(&id), id);
            if !ids.contains(&id) {
                ids.push(id);
                let buyer = message["data"]["buyer_id"].as_str().unwrap_or_default();
                told.push(format!("{} {buyer}", message["type"].as_str().expect("a type")));
            }
        }
        told
    }

    async fn until_told(&self, expected: &[&str]) {
        let count = expected.len();
        eventually("it is told", async || (self.told().len() >= count).then_some(())).await;
        assert_eq!(self.told(), expected);
    }

    fn assert_signed(&self, secret: &str) {
        let decode = |text: &str| STANDARD.decode(text).expect("base64");
        let key = secret.strip_prefix("whsec_").expect("the form of a secret");
        let key = hmac::Key::new(hmac::HMAC_SHA256, &decode(key));
        for (headers, body) in self.requests.lock().iter() {
            let [id, at, signature] = ["webhook-id", "webhook-timestamp", "webhook-signature"]
                .map(|name| headers[name].to_str().expect("a text"));
            let signed = [id.as_bytes(), b".", at.as_bytes(), b".", &body[..]].concat();
            let signature = decode(signature.strip_prefix("v1,").expect("the version"));
            hmac::verify(&key, &signed, &signature).expect("it is signed");
        }
    }
}

/// A port on which nobody listens yet, and the URL of a service there.
fn reserve_service_port() -> (TcpSocket, String) {
    let (socket, address) = crate::ports::reserve_port();
    (socket, format!("http://{address}/hooks"))
}

async fn take_request(State(service): State<Service>, headers: HeaderMap, body: Bytes) -> Response {
    let reply = (service.reply)(&serde_json::from_slice(&body).expect("JSON"));
    service.requests.lock().push((headers, body));
    match reply {
        // Nobody keeps what it says, since that may name people.
        Reply::Status(status) if status.is_server_error() => (status, "ben is not known").into_response(),
        Reply::Status(status) => status.into_response(),
        Reply::Redirect(to) => Redirect::temporary(to).into_response(),
        Reply::RetryAfter(pause) => (StatusCode::TOO_MANY_REQUESTS, [("retry-after", pause)]).into_response(),
        Reply::Late => {
            tokio::time::sleep(Duration::from_millis(300)).await;
            StatusCode::OK.into_response()
        }
        Reply::Never => pending().await,
    }
}

fn plan() -> Plan {
    Plan::default().with("EARLYBIRD_WEBHOOKS__PRIVATE_ADDRESSES", "true")
}

fn client(house: &House) -> WebhooksClient<Channel> {
    WebhooksClient::new(house.server.channel())
}

fn receiver(name: &str, url: &str) -> v1::PutReceiverRequest {
    let types = vec![Type::Held.into(), Type::Released.into(), Type::Paid.into()];
    let receiver = v1::Receiver { name: name.into(), url: url.into(), types, ..Default::default() };
    v1::PutReceiverRequest { receiver: Some(receiver), ..Default::default() }
}

/// The changes of which this became, with what the receiver has answered.
async fn list(house: &House, state: Became) -> Vec<(String, String)> {
    let request =
        v1::ListDeliveriesRequest { parent: MAILS.into(), state: state.into(), ..Default::default() };
    let page = client(house).list_deliveries(request).await.expect("a page").into_inner();
    page.deliveries.into_iter().map(|delivery| (delivery.change, delivery.answer)).collect()
}

#[tokio::test]
async fn a_receiver_misses_nothing_when_a_node_crashes() {
    check_crash(plan()).await;
}

#[tokio::test]
async fn nor_does_it_on_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_crash(Plan { server, ..Plan::default() }.with("EARLYBIRD_WEBHOOKS__PRIVATE_ADDRESSES", "true"))
            .await;
    }
}

async fn check_crash(plan: Plan) {
    let mut house = House::build(plan).await;
    let (mails, url) = Service::start(|_| ACCEPTED).await;
    let put = client(&house).put_receiver(receiver(MAILS, &url)).await.expect("a receiver").into_inner();
    let hold = house.hold("ann", &[0]).await.expect("a free seat");
    house.pay(&hold).await.expect("it is paid");
    mails.until_told(&["HELD ann", "PAID ann"]).await;
    let (_, body) = mails.requests.lock().last().cloned().expect("the payment");
    let paid = serde_json::from_slice::<Value>(&body).expect("JSON")["data"].take();
    assert_eq!(paid["seat_labels"], serde_json::json!(["Main, row 1, seat 0"]));
    assert_eq!((&paid["amount_minor"], &paid["currency_code"]), (&STALLS_MINOR.into(), &"KRW".into()));
    for (seat, buyer) in (1..).zip(["ben", "cid", "dan"]) {
        house.hold(buyer, &[seat]).await.expect("a free seat");
    }
    house.server.kill9().await;
    house.server.restart().await;
    house.hold("eve", &[4]).await.expect("a free seat");
    mails.until_told(&["HELD ann", "PAID ann", "HELD ben", "HELD cid", "HELD dan", "HELD eve"]).await;
    mails.assert_signed(&put.secret);

    // It keeps its secret, and tells it to who changes it alone.
    let again = client(&house).put_receiver(receiver(MAILS, &url)).await.expect("the same").into_inner();
    assert_eq!((again.secret, again.create_time), (put.secret, put.create_time));
    let listed = client(&house).list_receivers(v1::ListReceiversRequest {}).await.expect("a list");
    assert_eq!(listed.into_inner().receivers[0].secret, "");
    eventually("what was sent is known", async || {
        (list(&house, Became::Delivered).await.len() == 6).then_some(())
    })
    .await;
}

/// A dump that is restored on another server has numbers of commits that are still to come there, and so has the receiver's cursor.
#[tokio::test]
async fn a_receiver_misses_nothing_when_the_database_moves() {
    let Some(server) = Options::on_postgres().await else { return };
    let plan = Plan { server, ..Plan::default() }.with("EARLYBIRD_WEBHOOKS__PRIVATE_ADDRESSES", "true");
    let mut house = House::build(plan).await;
    house.hold("too-early", &[0]).await.expect("a free seat");
    let (mails, url) = Service::start(|_| ACCEPTED).await;
    client(&house).put_receiver(receiver(MAILS, &url)).await.expect("a receiver");
    house.hold("ann", &[1]).await.expect("a free seat");
    eventually("it has accepted one", async || list(&house, Became::Delivered).await.pop()).await;
    let disable = v1::DisableReceiverRequest { name: MAILS.into(), ..Default::default() };
    client(&house).disable_receiver(disable).await.expect("a receiver");
    house.hold("ben", &[2]).await.expect("a free seat");
    house.server.kill9().await;
    let moved =
        "UPDATE journal SET commit_number = 1000000000000, commit_copy = 1000000000000 WHERE sequence = 3";
    TempPostgres::shared().expect("it runs").execute(&house.server.store(), moved).await.expect("a table");
    house.server.restart().await;
    mails.requests.lock().clear();
    client(&house).put_receiver(receiver(MAILS, &url)).await.expect("a receiver");
    house.hold("cid", &[3]).await.expect("a free seat");
    // The cursor stays valid, so the accepted change is not sent again.
    mails.until_told(&["HELD ben", "HELD cid"]).await;
}

/// Only the later changes of its performance wait for one that is refused.
#[tokio::test]
async fn a_change_that_is_refused_can_be_skipped_and_sent_again() {
    let house = House::build(plan()).await;
    let is_mended = Arc::new(AtomicBool::new(false));
    let mended = Arc::clone(&is_mended);
    let (mails, url) = Service::start(move |message| {
        let is_bens = message["data"]["buyer_id"] == "ben";
        if is_bens && !mended.load(Ordering::Relaxed) { BROKEN } else { ACCEPTED }
    })
    .await;
    let mut webhooks = client(&house);
    webhooks.put_receiver(receiver(MAILS, &url)).await.expect("a receiver");
    let other = create_aida(&house).await;
    house.hold("ben", &[0]).await.expect("a free seat");
    mails.until_told(&["HELD ben"]).await;
    house.hold("cid", &[1]).await.expect("a free seat");
    house.seating.clone().hold_seats(other).await.expect("a free seat");
    mails.until_told(&["HELD ben", "HELD dan"]).await;

    let failed = eventually("the failure is known", async || list(&house, Became::Failed).await.pop()).await;
    assert_eq!(failed.1, "500 Internal Server Error");
    let skip = |change: &str| v1::SkipDeliveryRequest { name: MAILS.into(), change: change.into() };
    webhooks.skip_delivery(skip(&failed.0)).await.expect("others wait for it");
    mails.until_told(&["HELD ben", "HELD dan", "HELD cid"]).await;
    assert_eq!(list(&house, Became::Skipped).await, [(failed.0.clone(), "skipped by hand".to_owned())]);
    let skipped = v1::ListDeliveriesRequest {
        parent: MAILS.into(),
        state: Became::Skipped.into(),
        ..Default::default()
    };
    let skipped = webhooks.list_deliveries(skipped).await.expect("a page").into_inner().deliveries.remove(0);
    assert_eq!(skipped.sent.map(|sent| (sent.r#type(), sent.buyer_id)), Some((Type::Held, "ben".into())));
    let (status, reason, _) = failure(webhooks.skip_delivery(skip(&failed.0)).await);
    assert_eq!(reason, Reason::InvalidField, "{status}");

    is_mended.store(true, Ordering::Relaxed);
    let replay = v1::ReplayDeliveryRequest { name: MAILS.into(), change: failed.0.clone() };
    webhooks.replay_delivery(replay).await.expect("there is such a change");
    eventually("it is accepted", async || {
        list(&house, Became::Delivered).await.iter().any(|(change, _)| *change == failed.0).then_some(())
    })
    .await;
    assert_eq!(list(&house, Became::Skipped).await, []);
}

/// Another performance, and a request to hold a seat of it.
async fn create_aida(house: &House) -> v1::HoldSeatsRequest {
    let price = |category: &str| v1::Price { category: category.into(), amount_minor: 1_000 };
    let performance = v1::Performance {
        display_name: "Aida".into(),
        venue: "venues/opera".into(),
        currency_code: "KRW".into(),
        prices: ["Stalls", "Circle"].map(price).into(),
        phases: vec![general(-3_600, 3_600)],
        ..Default::default()
    };
    let request = v1::CreatePerformanceRequest {
        performance_id: "aida".into(),
        performance: Some(performance),
        request_id: request_id(),
    };
    CatalogClient::new(house.server.channel()).create_performance(request).await.expect("all is well");
    v1::HoldSeatsRequest { performance: "performances/aida".into(), ..hold_request("dan", &[0]) }
}

/// One that is refused keeps no performance waiting.
#[tokio::test]
async fn a_member_can_be_written_to_about_a_coupon() {
    let house = House::build(plan()).await;
    let (mails, url) =
        Service::start(|message| if message["data"]["buyer_id"] == "ben" { BROKEN } else { ACCEPTED }).await;
    let mut wanted = receiver(MAILS, &url);
    wanted.receiver.as_mut().expect("a receiver").types.push(Type::CouponIssued.into());
    client(&house).put_receiver(wanted).await.expect("a receiver");
    let mut coupons = spring(&house, Discount::AmountMinor(1_000)).await;
    issue(&mut coupons, "ann").await;
    mails.until_told(&["COUPON_ISSUED ann"]).await;
    issue(&mut coupons, "ben").await;
    issue(&mut coupons, "cid").await;
    mails.until_told(&["COUPON_ISSUED ann", "COUPON_ISSUED ben"]).await;
    house.hold("dan", &[0]).await.expect("a free seat");
    mails.until_told(&["COUPON_ISSUED ann", "COUPON_ISSUED ben", "HELD dan"]).await;

    let failed = eventually("the failure is known", async || list(&house, Became::Failed).await.pop()).await;
    let skip = v1::SkipDeliveryRequest { name: MAILS.into(), change: failed.0 };
    client(&house).skip_delivery(skip).await.expect("others wait for it");
    mails.until_told(&["COUPON_ISSUED ann", "COUPON_ISSUED ben", "HELD dan", "COUPON_ISSUED cid"]).await;
}

#[tokio::test]
async fn a_change_is_skipped_after_so_many_refusals() {
    let house = House::build(plan()).await;
    let is_bens = |message: &Value| message["data"]["buyer_id"] == "ben";
    let (mails, url) = Service::start(move |message| if is_bens(message) { BROKEN } else { ACCEPTED }).await;
    let mut wanted = receiver(MAILS, &url);
    wanted.receiver.as_mut().expect("a receiver").tries_max = 2;
    client(&house).put_receiver(wanted).await.expect("a receiver");
    house.hold("ben", &[0]).await.expect("a free seat");
    house.hold("cid", &[1]).await.expect("a free seat");
    mails.until_told(&["HELD ben", "HELD cid"]).await;
    assert_eq!(mails.requests.lock().len(), 3);
    eventually("it is known", async || list(&house, Became::Skipped).await.pop()).await;
}

#[tokio::test]
async fn a_receiver_that_never_answers_slows_no_other() {
    let house = House::build(plan()).await;
    let (silent, silent_url) = Service::start(|_| Reply::Never).await;
    let (mails, url) = Service::start(|_| ACCEPTED).await;
    client(&house).put_receiver(receiver("receivers/silent", &silent_url)).await.expect("a receiver");
    client(&house).put_receiver(receiver(MAILS, &url)).await.expect("a receiver");
    house.hold("ann", &[0]).await.expect("a free seat");
    silent.until_told(&["HELD ann"]).await;
    house.hold("ben", &[1]).await.expect("a free seat");
    mails.until_told(&["HELD ann", "HELD ben"]).await;
    assert_eq!(silent.told(), ["HELD ann"]);
}

#[tokio::test]
async fn a_change_that_is_never_answered_slows_no_other_performance() {
    let house = House::build(plan()).await;
    let (mails, url) =
        Service::start(|message| if message["data"]["buyer_id"] == "ben" { Reply::Never } else { ACCEPTED })
            .await;
    client(&house).put_receiver(receiver(MAILS, &url)).await.expect("a receiver");
    let other = create_aida(&house).await;
    house.hold("ben", &[0]).await.expect("a free seat");
    mails.until_told(&["HELD ben"]).await;
    house.seating.clone().hold_seats(other).await.expect("a free seat");
    mails.until_told(&["HELD ben", "HELD dan"]).await;
    assert_eq!(list(&house, Became::Failed).await, [], "nobody has waited until it was given up");
}

#[tokio::test]
async fn a_receiver_that_was_away_hears_all_in_its_order() {
    let house = House::build(plan()).await;
    let (socket, url) = reserve_service_port();
    client(&house).put_receiver(receiver(MAILS, &url)).await.expect("a receiver");
    for (seat, buyer) in (0..).zip(["ann", "ben", "cid"]) {
        house.hold(buyer, &[seat]).await.expect("a free seat");
    }
    eventually("the failure is known", async || list(&house, Became::Failed).await.pop()).await;
    let mails = Service::listen(socket.listen(64).expect("its port is reserved"), |_| Reply::Late);
    mails.until_told(&["HELD ann", "HELD ben", "HELD cid"]).await;
    eventually("it has accepted them", async || {
        (list(&house, Became::Delivered).await.len() == 3).then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_receiver_that_dies_or_answers_twice_misses_nothing() {
    let house = House::build(plan()).await;
    let (socket, url) = reserve_service_port();
    let listener = socket.listen(64).expect("its port is reserved");
    client(&house).put_receiver(receiver(MAILS, &url)).await.expect("a receiver");
    for (seat, buyer) in (0..).zip(["ann", "ben", "cid"]) {
        house.hold(buyer, &[seat]).await.expect("a free seat");
    }
    // It dies before its answer, then in the middle of it. The second of two answers must not count for the next change.
    for answer in [String::new(), "HTTP/1.1 20".to_owned(), "HTTP/1.1 204 No Content\r\n\r\n".repeat(2)] {
        let accepted = tokio::time::timeout(PATIENCE, listener.accept()).await.expect("it is tried again");
        let (mut connection, mut request) = (BufReader::new(accepted.expect("a connection").0), Vec::new());
        connection.read_until(b'}', &mut request).await.expect("a request");
        assert!(String::from_utf8_lossy(&request).contains("\"ann\""), "it comes until it is accepted");
        connection.write_all(answer.as_bytes()).await.expect("the node waits");
    }
    Service::listen(listener, |_| ACCEPTED).until_told(&["HELD ben", "HELD cid"]).await;
}

#[tokio::test]
async fn webhooks_go_where_they_are_meant_to_go() {
    let (house, closed) = (House::build(plan()).await, House::open().await);
    let (moved, url) = Service::start(|_| Reply::Redirect("/elsewhere")).await;
    let mut webhooks = client(&house);
    webhooks.put_receiver(receiver(MAILS, &url)).await.expect("a receiver");
    let test = v1::TestReceiverRequest { name: MAILS.into() };
    let answer = webhooks.test_receiver(test.clone()).await.expect("an answer").into_inner();
    assert_eq!((answer.accepted, answer.answer.as_str()), (false, "307 Temporary Redirect"));
    assert_eq!(moved.told(), ["TEST "], "nobody follows");

    let disable = v1::DisableReceiverRequest { name: MAILS.into(), reason: "it has moved".into() };
    let disabled = webhooks.disable_receiver(disable).await.expect("a receiver").into_inner();
    assert_eq!(disabled.disabled_reason, "it has moved");
    let again = webhooks.put_receiver(receiver(MAILS, &url)).await.expect("a receiver").into_inner();
    assert_eq!(again.disabled_reason, "");

    // Without the setting, nothing of the node's own network can be reached.
    let mut weak = receiver(MAILS, "https://mails.example/");
    weak.receiver.as_mut().expect("a receiver").secret = "whsec_c2hvcnQ=".into();
    for (request, field) in [
        (receiver(MAILS, &url), "receiver.url"),
        (receiver(MAILS, "https://10.0.0.1/"), "receiver.url"),
        (receiver("mails", "https://mails.example/"), "receiver.name"),
        (weak, "receiver.secret"),
    ] {
        let (status, reason, details) = failure(client(&closed).put_receiver(request).await);
        assert_eq!(reason, Reason::InvalidField, "{status}");
        assert_eq!(details.bad_request().expect("a field").field_violations[0].field, field);
    }
    let (status, reason, _) = failure(client(&closed).test_receiver(test).await);
    assert_eq!((status.code(), reason), (Code::NotFound, Reason::ReceiverNotFound));
}

#[tokio::test]
async fn receiver_that_answers_410_is_disabled_and_misses_nothing() {
    let house = House::build(plan()).await;
    let (_, url) = Service::start(|_| Reply::Status(StatusCode::GONE)).await;
    let mut put = receiver(MAILS, &url);
    put.receiver.as_mut().unwrap().tries_max = 1;
    client(&house).put_receiver(put).await.unwrap();
    house.hold("ann", &[0]).await.unwrap();
    let reason = eventually("the receiver is disabled", async || {
        let listed = client(&house).list_receivers(v1::ListReceiversRequest {}).await.unwrap().into_inner();
        Some(listed.receivers[0].disabled_reason.clone()).filter(|reason| !reason.is_empty())
    })
    .await;
    assert_eq!(reason, "it answered 410 Gone");
    house.hold("ben", &[1]).await.unwrap();
    let (mails, url) = Service::start(|_| ACCEPTED).await;
    client(&house).put_receiver(receiver(MAILS, &url)).await.unwrap();
    mails.until_told(&["HELD ann", "HELD ben"]).await;
}

#[tokio::test]
async fn retry_waits_as_long_as_retry_after_asks() {
    let house = House::build(plan()).await;
    let is_first = AtomicBool::new(true);
    let reply = move |_: &Value| {
        if is_first.swap(false, Ordering::Relaxed) { Reply::RetryAfter("4") } else { ACCEPTED }
    };
    let (mails, url) = Service::start(reply).await;
    client(&house).put_receiver(receiver(MAILS, &url)).await.unwrap();
    house.hold("ann", &[0]).await.unwrap();
    eventually("the retry is accepted", async || list(&house, Became::Delivered).await.pop()).await;
    let sent_at_s =
        |(headers, _): &(HeaderMap, Bytes)| headers["webhook-timestamp"].to_str().unwrap().parse().unwrap();
    let sent_at_s: Vec<u64> = mails.requests.lock().iter().map(sent_at_s).collect();
    // Without the header, the retry follows after one second.
    assert!(sent_at_s[1] >= sent_at_s[0] + 4, "{sent_at_s:?}");
}

#[tokio::test]
async fn replaced_secret_signs_beside_the_new_one_until_it_expires() {
    let house = House::build(plan()).await;
    let (mails, url) = Service::start(|_| ACCEPTED).await;
    let keys = [[1_u8; 32], [2; 32], [3; 32], [4; 32]];
    let put = async |key: usize, seconds: i64| {
        let mut put = receiver(MAILS, &url);
        put.receiver.as_mut().unwrap().secret = format!("whsec_{}", STANDARD.encode(keys[key]));
        put.previous_secret_ttl = Some(prost_types::Duration { seconds, nanos: 0 });
        client(&house).put_receiver(put).await.map(tonic::Response::into_inner)
    };
    let signing_keys = async || {
        client(&house).test_receiver(v1::TestReceiverRequest { name: MAILS.into() }).await.unwrap();
        let (headers, body) = mails.requests.lock().pop().unwrap();
        let [id, at, signatures] = ["webhook-id", "webhook-timestamp", "webhook-signature"]
            .map(|name| headers[name].to_str().unwrap());
        let signed = [id.as_bytes(), b".", at.as_bytes(), b".", &body[..]].concat();
        let sign = |key: &[u8; 32]| hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), &signed);
        let key_of = |signature: &str| {
            keys.iter().position(|key| signature == format!("v1,{}", STANDARD.encode(sign(key))))
        };
        signatures.split(' ').map(|signature| key_of(signature).unwrap()).collect::<Vec<_>>()
    };
    assert_eq!(put(0, 3_600).await.unwrap().previous_secret_expire_time, None);
    let rotated = put(1, 3_600).await.unwrap();
    assert!(rotated.previous_secret_expire_time.is_some());
    assert_eq!(put(1, 3_600).await.unwrap(), rotated, "a retry changes nothing");
    assert_eq!(signing_keys().await, [1, 0]);
    put(1, 0).await.unwrap();
    assert_eq!(signing_keys().await, [1], "a rotation can be ended early");
    put(2, 0).await.unwrap();
    assert_eq!(signing_keys().await, [2]);
    put(3, 1).await.unwrap();
    eventually("the previous secret expires", async || (signing_keys().await == [3]).then_some(())).await;
    let refused = put(0, 31 * 24 * 3_600).await.unwrap_err();
    assert!(refused.message().contains("previous_secret_ttl"), "{refused}");
}
