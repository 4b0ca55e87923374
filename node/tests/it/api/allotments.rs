//! Allotments, and holds of the box office (I15).

use std::collections::BTreeSet;

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::allotments_client::AllotmentsClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use futures::future::join_all;
use tonic::{Response, Status};

use super::house::*;
use super::updating::update;

/// Seats 0 to 3, for the grade `fan`.
fn club() -> v1::Allotment {
    v1::Allotment {
        id: "club".into(),
        seats: vec![0, 1, 2, 3],
        grades: vec!["fan".into()],
        ..Default::default()
    }
}

async fn allot(house: &House, allotments: &[v1::Allotment]) -> Result<v1::Performance, Status> {
    update(house, v1::Performance { allotments: allotments.into(), ..Default::default() }, &["allotments"])
        .await
}

fn fan_request(buyer: &str, seats: &[u32]) -> v1::HoldSeatsRequest {
    v1::HoldSeatsRequest { allotment: "club".into(), grade: "fan".into(), ..hold_request(buyer, seats) }
}

async fn hold(house: &House, request: v1::HoldSeatsRequest) -> Result<v1::Hold, Status> {
    house.seating.clone().hold_seats(request).await.map(Response::into_inner)
}

async fn release(house: &House, id: &str) -> Result<(), Status> {
    let request = v1::ReleaseAllotmentRequest {
        performance: NAME.into(),
        allotment: id.into(),
        request_id: request_id(),
    };
    AllotmentsClient::new(house.server.channel()).release_allotment(request).await.map(drop)
}

async fn list(house: &House, buyer: &str, grade: &str) -> Vec<v1::AllotmentStatus> {
    let (parent, buyer_id, grade) = (NAME.into(), buyer.into(), grade.into());
    let request = v1::ListAllotmentsRequest { parent, buyer_id, grade, access_code: String::new() };
    AllotmentsClient::new(house.server.channel())
        .list_allotments(request)
        .await
        .expect("a list")
        .into_inner()
        .allotments
}

async fn until_blocked(house: &House, seats: u32) {
    eventually("the map is published", async || {
        let map = house.seat_map().await;
        let shown =
            map.states.iter().filter(|state| i32::from(**state) == v1::SeatState::Blocked as i32).count();
        (map.counts?.blocked == seats && shown == seats as usize).then_some(())
    })
    .await;
}

async fn assert_clean(house: &House) {
    let audit = v1::AuditPerformanceRequest { name: NAME.into() };
    let report = house.admin.clone().audit_performance(audit).await.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
}

#[track_caller]
fn cause_of(refused: Result<v1::Hold, Status>) -> String {
    let (status, reason, details) = failure(refused);
    assert_eq!(reason, Reason::AllotmentClosed, "{status:?}");
    details.error_info().expect("it has a reason").metadata["cause"].clone()
}

#[tokio::test]
async fn an_allotment_is_for_its_grades_until_it_is_released() {
    let house = House::open().await;
    assert_eq!(allot(&house, &[club()]).await.expect("good terms").allotments, [club()]);
    until_blocked(&house, 4).await;
    assert_eq!(failure(house.hold("bob", &[0]).await).1, Reason::SeatBlocked);
    assert_eq!(
        failure(house.waitlist.clone().join_waitlist(join_request("bob", 0)).await).1,
        Reason::SeatBlocked
    );
    let stranger = v1::HoldSeatsRequest { grade: String::new(), ..fan_request("bob", &[0]) };
    assert_eq!(cause_of(hold(&house, stranger).await), "NOT_FOR_BUYER");
    let request = fan_request("ann", &[0]);
    let held = hold(&house, request.clone()).await.expect("she is a fan");
    let public = v1::HoldSeatsRequest { allotment: String::new(), ..request };
    assert_eq!(failure(hold(&house, public).await).1, Reason::RequestIdReused);
    house.pay(&held).await.expect("it is paid");
    assert_eq!(list(&house, "ann", "fan").await[0].free_seats, [1, 2, 3]);
    assert_eq!(list(&house, "bob", "").await, []);

    release(&house, "club").await.expect("it exists");
    release(&house, "club").await.expect("a second release changes nothing");
    let house = house.kill_and_restart().await;
    allot(&house, &[club()]).await.expect("the same terms");
    until_blocked(&house, 0).await;
    assert_eq!(cause_of(hold(&house, fan_request("ann", &[1])).await), "RELEASED");
    house.hold("bob", &[1]).await.expect("it is public");
    assert!(list(&house, "", "").await[0].released);
    assert_clean(&house).await;
}

#[tokio::test]
async fn a_session_holds_seats_of_an_allotment_before_the_public_sale() {
    let house = House::build(Plan { phases: vec![general(3_000, 3_600)], ..Plan::default() }).await;
    allot(&house, &[club()]).await.expect("good terms");
    assert_eq!(cause_of(hold(&house, fan_request("ann", &[0])).await), "NOT_OPEN");
    allot(&house, &[v1::Allotment { open_time: Some(from_now(-60)), ..club() }]).await.expect("good terms");
    let best = v1::HoldBestAvailableRequest {
        performance: NAME.into(),
        buyer_id: "bob".into(),
        grade: "fan".into(),
        count: 3,
        category: "Stalls".into(),
        allotment: "club".into(),
        request_id: request_id(),
        ..Default::default()
    };
    let commands = [Command::HoldSeats(fan_request("ann", &[0])), Command::HoldBestAvailable(best)];
    let requests = (1..).zip(commands).map(|(tag, command)| v1::SessionRequest {
        tag,
        command: Some(command),
        ..Default::default()
    });
    let mut replies =
        house.seating.clone().session(futures::stream::iter(requests)).await.expect("a session").into_inner();
    let mut held = BTreeSet::new();
    while let Some(reply) = replies.message().await.expect("a reply") {
        let Some(Reply::Hold(hold)) = reply.result else { panic!("{reply:?}") };
        held.extend(hold.seats);
    }
    assert_eq!(held, BTreeSet::from([0, 1, 2, 3]));
}

#[tokio::test]
async fn the_release_time_survives_a_kill_and_offers_seats_to_waiters() {
    let house = House::open().await;
    let held = house.hold("bob", &[0]).await.expect("a free seat");
    house.waitlist.clone().join_waitlist(join_request("cat", 0)).await.expect("it is taken");
    allot(&house, &[club()]).await.expect("good terms");
    house.seating.clone().release_hold(release_request(&held)).await.expect("it is his");
    until_blocked(&house, 4).await;
    allot(&house, &[v1::Allotment { release_time: Some(from_now(2)), ..club() }]).await.expect("good terms");
    let house = house.kill_and_restart().await;
    until_blocked(&house, 0).await;
    let request = v1::ListHoldsRequest { parent: NAME.into(), buyer_id: "cat".into() };
    let holds = house.seating.clone().list_holds(request).await.expect("a list").into_inner().holds;
    assert!(matches!(&holds[..], [offer] if offer.offer && offer.seats == [0]), "{holds:?}");
    assert_clean(&house).await;
}

#[tokio::test]
async fn a_release_during_a_burst_gives_each_seat_once() {
    let house = House::open().await;
    allot(&house, &[v1::Allotment { seats: (0..SEATS).collect(), ..club() }]).await.expect("good terms");
    let burst = |numbers: std::ops::Range<u32>| {
        join_all(numbers.map(|number| {
            let (buyer, seats) = (format!("buyer-{number}"), [number / 2 % SEATS]);
            hold(
                &house,
                if number % 2 == 0 { hold_request(&buyer, &seats) } else { fan_request(&buyer, &seats) },
            )
        }))
    };
    let (early, released, late) = tokio::join!(burst(0..10), release(&house, "club"), burst(10..200));
    released.expect("it exists");
    let mut held = Vec::new();
    for reply in early.into_iter().chain(late).chain(burst(200..240).await) {
        match reply {
            Ok(hold) => held.extend(hold.seats),
            refused => assert!(matches!(
                failure(refused).1,
                Reason::SeatTaken | Reason::SeatBlocked | Reason::AllotmentClosed
            )),
        }
    }
    held.sort_unstable();
    assert_eq!(held, (0..SEATS).collect::<Vec<_>>());
    let house = house.kill_and_restart().await;
    house.until_held(SEATS).await;
    assert_clean(&house).await;
}

#[tokio::test]
async fn the_box_office_holds_a_group_while_the_sale_is_closed() {
    let house = House::build(Plan { phases: vec![general(3_000, 3_600)], ..Plan::default() }).await;
    allot(&house, &[club()]).await.expect("good terms");
    let counter = |seats: &[u32]| v1::HoldSeatsRequest { box_office: true, ..hold_request("school", seats) };
    assert_eq!(failure(hold(&house, counter(&[0])).await).1, Reason::SeatBlocked);
    hold(&house, v1::HoldSeatsRequest { allotment: "club".into(), ..counter(&[0]) })
        .await
        .expect("no grade is needed");
    let group = hold(&house, counter(&(4..SEATS).collect::<Vec<_>>())).await.expect("no limit applies");
    let house = house.kill_and_restart().await;
    house.pay(&group).await.expect("it is paid");
    assert_clean(&house).await;
}

#[tokio::test]
async fn bad_terms_and_unknown_allotments_are_named() {
    let house = House::open().await;
    let house_seats =
        |seats: &[u32]| v1::Allotment { id: "house".into(), seats: seats.into(), ..Default::default() };
    let (open_time, release_time) = (Some(from_now(60)), Some(from_now(30)));
    for (second, expected) in [
        (house_seats(&[]), "[1].seats: must name a seat"),
        (house_seats(&[SEATS]), "[1].seats: there is no seat 20"),
        (house_seats(&[5, 5]), "[1].seats: seat 5 is named twice"),
        (house_seats(&[3]), "[1].seats: seat 3 is also in allotments[0]"),
        (v1::Allotment { id: "club".into(), ..house_seats(&[5]) }, "[1].id: \"club\" is named twice"),
        (v1::Allotment { id: "House".into(), ..house_seats(&[5]) }, "[1].id: must have"),
        (v1::Allotment { grades: vec![String::new()], ..house_seats(&[5]) }, "[1].grades[0]: must have"),
        (v1::Allotment { open_time, release_time, ..house_seats(&[5]) }, "[1].release_time: must be after"),
    ] {
        let (status, reason, _) = failure(allot(&house, &[club(), second]).await);
        assert!(reason == Reason::InvalidPerformance && status.message().contains(expected), "{status:?}");
    }
    assert!(failure(allot(&house, &vec![club(); 33]).await).0.message().contains("the limit is 32"));
    assert_eq!(failure(release(&house, "club").await).1, Reason::AllotmentNotFound);
    assert_eq!(failure(release(&house, "").await).1, Reason::InvalidField);
    assert_eq!(failure(hold(&house, fan_request("ann", &[0])).await).1, Reason::AllotmentNotFound);
}

#[tokio::test]
async fn the_companion_release_and_the_limit_of_exchanges_are_kept() {
    let house = House::open().await;
    let companion_release_time = Some(from_now(60));
    let terms =
        |exchanges_max| v1::Performance { companion_release_time, exchanges_max, ..Default::default() };
    let fields = ["companion_release_time", "exchanges_max"];
    assert_eq!(failure(update(&house, terms(101), &fields).await).1, Reason::InvalidPerformance);
    update(&house, terms(2), &fields).await.expect("good terms");
    let house = house.kill_and_restart().await;
    let shown = allot(&house, &[club()]).await.expect("good terms");
    assert_eq!((shown.companion_release_time, shown.exchanges_max), (companion_release_time, 2));
}
