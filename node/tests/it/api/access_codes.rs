//! Access codes: created, redeemed by holds, revoked, and kept through a kill -9.

use std::collections::BTreeSet;

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::access_codes_client::AccessCodesClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use futures::StreamExt as _;
use futures::future::join_all;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::house::*;
use crate::support::Options;

const SET: &str = "accessCodeSets/fans";

pub(super) fn client(house: &House) -> AccessCodesClient<Channel> {
    AccessCodesClient::new(house.server.channel())
}

/// A house in its presale for the grade `vip`.
pub(super) async fn open_presale(plan: Plan) -> House {
    House::build(Plan { phases: vec![presale(-60, 3_600), general(3_600, 7_200)], ..plan }).await
}

pub(super) fn import(codes: &[&str], buyers_max: u32) -> v1::CreateAccessCodesRequest {
    v1::CreateAccessCodesRequest {
        parent: SET.into(),
        grade: "VIP".into(),
        buyers_max,
        frees_when_unused: Some(false),
        codes: codes.iter().map(|code| (*code).to_owned()).collect(),
        request_id: request_id(),
        ..Default::default()
    }
}

pub(super) async fn create(
    house: &House,
    request: v1::CreateAccessCodesRequest,
) -> Result<Vec<v1::AccessCode>, Status> {
    Ok(client(house).create_access_codes(request).await?.into_inner().access_codes)
}

pub(super) async fn list(house: &House, page_size: i32) -> Result<Vec<v1::AccessCode>, Status> {
    let mut request = v1::ListAccessCodesRequest { parent: SET.into(), page_size, page_token: String::new() };
    let mut codes = Vec::new();
    loop {
        let page = client(house).list_access_codes(request.clone()).await?.into_inner();
        codes.extend(page.access_codes);
        if page.next_page_token.is_empty() {
            return Ok(codes);
        }
        request.page_token = page.next_page_token;
    }
}

pub(super) async fn redeem(
    mut client: AccessCodesClient<Channel>,
    buyer: &str,
    code: &str,
) -> Result<String, Status> {
    let request =
        v1::RedeemAccessCodeRequest { performance: NAME.into(), buyer_id: buyer.into(), code: code.into() };
    Ok(client.redeem_access_code(request).await?.into_inner().grade)
}

async fn revoke(house: &House, code: &str) -> Result<v1::AccessCode, Status> {
    let request = v1::RevokeAccessCodeRequest { parent: SET.into(), code: code.into() };
    client(house).revoke_access_code(request).await.map(Response::into_inner)
}

pub(super) fn with_code(buyer: &str, seat: u32, code: &str) -> v1::HoldSeatsRequest {
    v1::HoldSeatsRequest { access_code: code.into(), ..hold_request(buyer, &[seat]) }
}

pub(super) async fn hold(house: &House, request: v1::HoldSeatsRequest) -> Result<v1::Hold, Status> {
    house.seating.clone().hold_seats(request).await.map(Response::into_inner)
}

#[tokio::test]
async fn personal_code_opens_a_presale_for_one_buyer() {
    let house = open_presale(Plan::default()).await;
    assert_eq!(failure(hold(&house, with_code("ann", 0, "FAN-2027")).await).1, Reason::AccessCodeInvalid);
    create(&house, import(&["FAN-2027"], 0)).await.expect("a good code");
    hold(&house, with_code("ann", 0, "ｆａｎ ２０２７")).await.expect("a new code works at once");
    assert_eq!(failure(house.hold("ann", &[1]).await).1, Reason::PresaleOnly, "each request brings the code");
    let best = v1::HoldBestAvailableRequest {
        performance: NAME.into(),
        buyer_id: "ann".into(),
        count: 1,
        access_code: "fan2027".into(),
        request_id: request_id(),
        ..Default::default()
    };
    house.seating.clone().hold_best_available(best).await.expect("it is her code");
    let (status, reason, _) = failure(hold(&house, with_code("ben", 19, "FAN-2027")).await);
    assert_eq!((status.code(), reason), (Code::FailedPrecondition, Reason::AccessCodeUsed));

    create(&house, import(&["OTHER"], 1)).await.expect("a good code");
    let join = v1::JoinWaitlistRequest { access_code: "other".into(), ..join_request("ben", 0) };
    house.waitlist.clone().join_waitlist(join).await.expect("it is his code");
    let listed = list(&house, 1).await.expect("a list");
    let uses: Vec<_> =
        listed.iter().map(|code| (&*code.code, &*code.grade, code.buyers, code.buyers_max)).collect();
    assert_eq!(uses, [("FAN-2027", "vip", 1, 1), ("OTHER", "vip", 1, 1)]);
}

#[tokio::test]
async fn administrator_frees_a_code_once_for_a_request() {
    let house = open_presale(Plan::default()).await;
    create(&house, import(&["KIRMIZI"], 1)).await.expect("a good code");
    hold(&house, with_code("ann", 0, "kırmızı")).await.expect("it is her code");
    let request =
        v1::FreeAccessCodeRequest { parent: SET.into(), code: "Kırmızı".into(), request_id: request_id() };
    let freed = client(&house).free_access_code(request.clone()).await.expect("it exists").into_inner();
    assert_eq!((&*freed.code, freed.buyers), ("KIRMIZI", 0));
    hold(&house, with_code("ben", 1, "kirmizi")).await.expect("it is free");
    assert_eq!(client(&house).free_access_code(request).await.expect("a retry").into_inner(), freed);
    assert_eq!(failure(hold(&house, with_code("ann", 2, "kırmızı")).await).1, Reason::AccessCodeUsed);
}

#[tokio::test]
async fn revocation_keeps_holds_and_the_answers_to_retries() {
    let mut house = open_presale(Plan::default()).await;
    create(&house, import(&["FAN-2027"], 5)).await.expect("a good code");
    let request = with_code("ann", 0, "FAN-2027");
    let held = hold(&house, request.clone()).await.expect("a valid code");
    let revoked = revoke(&house, "fan 2027").await.expect("it exists");
    assert!(revoked.revoke_time.is_some());
    assert_eq!(revoke(&house, "FAN-2027").await.expect("a retry"), revoked);
    assert_eq!(failure(revoke(&house, "FAN-2028").await).1, Reason::AccessCodeNotFound);
    for _ in 0..2 {
        assert_eq!(failure(hold(&house, with_code("ann", 1, "FAN-2027")).await).1, Reason::AccessCodeInvalid);
        assert_eq!(hold(&house, request.clone()).await.expect("the first answer").name, held.name);
        let other = v1::HoldSeatsRequest { access_code: "FAN-2028".into(), ..request.clone() };
        assert_eq!(failure(hold(&house, other).await).1, Reason::RequestIdReused);
        house = house.kill_and_restart().await;
    }
    let pay = v1::PayHoldRequest { access_code: "FAN-2027".into(), ..pay_request(&held, &payment_key()) };
    house.orders.clone().pay_hold(pay).await.expect("an ordinary ticket needs no grade");

    let calls = house.admin.clone().list_admin_calls(v1::ListAdminCallsRequest::default()).await;
    let calls = format!("{:?}", calls.expect("a list").into_inner());
    assert!(
        calls.contains("AccessCodes/CreateAccessCodes") && calls.contains("AccessCodes/RevokeAccessCode")
    );
    for text in [calls, house.server.log()] {
        let text = text.to_lowercase();
        assert!(!["fan-2027", "fan 2027", "fan2027"].iter().any(|code| text.contains(code)), "{text}");
    }
}

#[tokio::test]
async fn session_redeems_a_shared_code_in_the_order_sent() {
    let house = open_presale(Plan::default()).await;
    create(&house, import(&["SHARED"], 5)).await.expect("a good code");
    let command = |seat: u32| v1::SessionRequest {
        tag: seat.into(),
        timeout_ms: 0,
        command: Some(Command::HoldSeats(with_code(&format!("buyer-{seat}"), seat, "shared"))),
    };
    let commands = tokio_stream::iter((0..SEATS).map(command).collect::<Vec<_>>());
    let mut replies = house.seating.clone().session(commands).await.expect("a session").into_inner();
    let (mut held, mut refused) = (BTreeSet::new(), 0);
    while let Some(reply) = replies.message().await.expect("a reply") {
        match reply.result {
            Some(Reply::Hold(_)) => assert!(held.insert(reply.tag)),
            Some(Reply::Error(error)) if error.reason == Reason::AccessCodeUsed => refused += 1,
            other => panic!("{other:?}"),
        }
    }
    assert_eq!((held, refused), ((0..5).collect(), 15));
}

#[tokio::test]
async fn wrong_codes_meet_a_rate_limit() {
    let house = open_presale(Plan::default()).await;
    create(&house, import(&["RIGHT"], 5)).await.expect("a good code");
    for number in 0..10 {
        let wrong = redeem(client(&house), "eve", &format!("WRONG-{number}")).await;
        assert_eq!(failure(wrong).1, Reason::AccessCodeInvalid);
    }
    let (status, reason, details) = failure(hold(&house, with_code("eve", 0, "RIGHT")).await);
    assert_eq!((status.code(), reason), (Code::ResourceExhausted, Reason::LimitReached));
    assert!(details.retry_info().is_some());
    assert_eq!(redeem(client(&house), "ann", "RIGHT").await.expect("another buyer"), "vip");
    assert_eq!(house.metric("earlybird_access_codes_refused_total").await, 10.0);
}

#[tokio::test]
async fn generated_codes_are_returned_again_on_a_retry() {
    let house = House::open().await;
    let request =
        v1::CreateAccessCodesRequest { count: 10_000, performances: vec![NAME.into()], ..import(&[], 0) };
    let codes = create(&house, request.clone()).await.expect("the most of one call");
    assert_eq!(codes.iter().map(|code| &code.code).collect::<BTreeSet<_>>().len(), 10_000);
    assert_eq!(codes[0].performances, [NAME]);
    assert!(create(&house, request.clone()).await.expect("a retry") == codes);
    assert!(list(&house, 10_000).await.expect("a list") == codes);
    let other = v1::CreateAccessCodesRequest { count: 1, ..request };
    assert_eq!(failure(create(&house, other).await).1, Reason::RequestIdReused);
    create(&house, import(&["ONE-MORE"], 1)).await.expect("a good code");
    assert_eq!(list(&house, 10_000).await.expect("two pages").len(), 10_001);
    assert_eq!(
        redeem(client(&house), "ann", &codes[7].code.to_lowercase()).await.expect("a valid code"),
        "vip"
    );
}

#[tokio::test]
async fn bad_input_is_refused_with_its_field() {
    use v1::CreateAccessCodesRequest as Create;
    let house = House::open().await;
    let good = || import(&["GOOD"], 1);
    for (request, field) in [
        (Create { parent: "fans".into(), ..good() }, "parent"),
        (Create { parent: "accessCodeSets/Fans".into(), ..good() }, "parent"),
        (Create { grade: " ".into(), ..good() }, "grade"),
        (Create { request_id: String::new(), ..good() }, "request_id"),
        (Create { count: 1, ..good() }, "count"),
        (import(&[], 1), "count"),
        (Create { count: u32::MAX, ..import(&[], 1) }, "count"),
        (import(&vec!["GOOD"; 10_001], 1), "codes"),
        (import(&["GOOD", "- A -"], 1), "codes[1]"),
        (import(&["GOOD", &"X".repeat(65)], 1), "codes[1]"),
        (import(&["TWO\nLINES"], 1), "codes[0]"),
        (Create { performances: vec!["carmen".into()], ..good() }, "performances"),
        (Create { performances: vec![NAME.into(); 1_001], ..good() }, "performances"),
        (
            Create { parent: "accessCodeSets/blue--fans".into(), performances: vec![NAME.into()], ..good() },
            "performances",
        ),
    ] {
        let (status, reason, _) = failure(create(&house, request).await);
        assert!(
            reason == Reason::InvalidField && status.message().starts_with(&format!("{field}: ")),
            "{status:?}"
        );
    }
    let mistyped = Create { performances: vec!["performances/carmne".into()], ..good() };
    assert_eq!(failure(create(&house, mistyped).await).1, Reason::PerformanceNotFound);
    assert_eq!(failure(list(&house, 0).await).1, Reason::AccessCodeNotFound, "nothing was stored");
    for typed in [" ", "A\0B", &"X".repeat(2_000)] {
        assert_eq!(failure(redeem(client(&house), "ann", typed).await).1, Reason::InvalidField);
    }
    hold(&house, with_code("ann", 0, " ")).await.expect("a blank code is none");

    let stored = create(&house, import(&["\u{feff}GOOD ", "go-od"], 1)).await.expect("one code, twice");
    assert_eq!(stored.iter().map(|code| &*code.code).collect::<Vec<_>>(), ["GOOD"]);
    let press = Create { parent: "accessCodeSets/press".into(), ..import(&["NEW", "good"], 1) };
    let (status, reason, _) = failure(create(&house, press).await);
    assert_eq!(
        (reason, status.message()),
        (Reason::CodeExists, "codes[1]: is already in accessCodeSets/fans")
    );
    let blue = Create { parent: "accessCodeSets/blue--fans".into(), ..import(&["NEW", "good"], 1) };
    create(&house, blue).await.expect("each organiser has its own codes");
    assert_eq!(failure(redeem(client(&house), "ann", "NEW").await).1, Reason::AccessCodeInvalid);
}

#[tokio::test]
async fn kill_during_a_burst_keeps_to_buyers_max_on_sqlite() {
    kill_during_a_burst(Plan::default()).await;
}

#[tokio::test]
async fn kill_during_a_burst_keeps_to_buyers_max_on_postgresql() {
    let Some(server) = Options::on_postgres().await else { return };
    kill_during_a_burst(Plan { server, ..Plan::default() }).await;
}

/// I16: every acknowledged buyer keeps the code, and exactly `buyers_max` buyers have it in the end.
async fn kill_during_a_burst(plan: Plan) {
    let mut house = open_presale(plan).await;
    create(&house, import(&["SHARED"], 200)).await.expect("a good code");
    let buyers: Vec<String> = (0..400).map(|number| format!("buyer-{number}")).collect();
    let codes = client(&house);
    let calls = buyers.iter().map(async |buyer| (buyer, redeem(codes.clone(), buyer, "SHARED").await));
    let mut burst = futures::stream::iter(calls).buffer_unordered(50);
    let mut acknowledged = BTreeSet::new();
    while acknowledged.len() < 60 {
        let (buyer, result) = burst.next().await.expect("more buyers");
        result.expect("the code has room");
        acknowledged.insert(buyer);
    }
    house.server.kill9().await;
    drop(burst);
    let house = house.restart().await;

    let codes = client(&house);
    eventually("the node serves the performance", async || {
        redeem(codes.clone(), acknowledged.first()?, "SHARED").await.ok()
    })
    .await;
    // The last buyers come first, so they would take a place that the crash had freed.
    let mut winners = BTreeSet::new();
    for group in buyers.rchunks(50) {
        let results = join_all(group.iter().map(|buyer| redeem(codes.clone(), buyer, "SHARED"))).await;
        for (buyer, result) in group.iter().zip(results) {
            match result {
                Ok(_) => assert!(winners.insert(buyer)),
                refused => assert_eq!(failure(refused).1, Reason::AccessCodeUsed),
            }
        }
    }
    assert!(winners.is_superset(&acknowledged));
    assert_eq!((winners.len(), list(&house, 0).await.expect("a list")[0].buyers), (200, 200));
}
