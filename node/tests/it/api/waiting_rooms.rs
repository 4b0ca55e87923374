//! Waiting rooms: settings, numbers, turns, grades, and sales that are paused or postponed.

use std::time::Duration;

use earlybird_core::members::stored_buyer_id;
use earlybird_draw::Shuffle;
use earlybird_proto::Reason;
use earlybird_proto::v1::access_codes_client::AccessCodesClient;
use earlybird_proto::v1::jobs_client::JobsClient;
use earlybird_proto::v1::members_client::MembersClient;
use earlybird_proto::v1::waiting_room_status::State as RoomState;
use earlybird_proto::v1::{self, entrant::State};
use tonic::{Response, Status};

use super::house::*;
use crate::chaos::queue::{Queue, ROOM, enter_request, in_an_hour, phase_with_room, quick_room};
use crate::support::run;

fn queue_of(house: &House) -> Queue {
    Queue::new(house.server.channel(), "carmen")
}

async fn open_sale(room: v1::WaitingRoom) -> (House, Queue) {
    let house = House::open().await;
    let queue = queue_of(&house);
    queue.open(room).await;
    (house, queue)
}

fn places(entrants: Result<Vec<v1::Entrant>, Status>) -> Vec<(u32, State)> {
    entrants.expect("they enter").iter().map(|entrant| (entrant.number, entrant.state())).collect()
}

#[track_caller]
fn invalid_field<T: std::fmt::Debug>(result: Result<T, Status>) -> String {
    let (status, reason, details) = failure(result);
    assert_eq!(reason, Reason::InvalidField, "{status:?}");
    details.bad_request().expect("a field").field_violations[0].field.clone()
}

fn span(millis: u64) -> Option<prost_types::Duration> {
    Duration::from_millis(millis).try_into().ok()
}

async fn assert_audit_is_clean(house: &mut House) {
    house.server.sigterm();
    assert!(house.server.ended().await.success());
    let audit = run(&["audit", "--store", &house.server.store()]).await;
    assert!(audit.status.success(), "{}", String::from_utf8_lossy(&audit.stdout));
}

#[tokio::test]
async fn a_room_is_created_changed_listed_and_deleted() {
    let house = House::open().await;
    let queue = queue_of(&house);
    assert_eq!(failure(queue.status().await).1, Reason::WaitingRoomNotFound);
    let created = queue.create(v1::WaitingRoom::default()).await.expect("every field has a default");
    assert_eq!(
        (created.name.as_str(), created.tick, created.admission_ttl),
        (ROOM, span(1_000), span(600_000))
    );
    assert_eq!(queue.create(v1::WaitingRoom::default()).await.expect("a retry"), created);
    assert_eq!(failure(queue.create(quick_room()).await).1, Reason::WaitingRoomExists);

    let wanted = v1::WaitingRoom { etag: created.etag.clone(), paused: true, ..quick_room() };
    let changed = queue.update("tick", wanted.clone()).await.expect("the current etag");
    assert_eq!(changed, v1::WaitingRoom { tick: wanted.tick, etag: changed.etag.clone(), ..created });
    assert_eq!(failure(queue.update("paused", wanted).await).1, Reason::EtagMismatch);

    for id in ["attic", "porch"] {
        let request = v1::CreateWaitingRoomRequest { name: format!("waitingRooms/{id}"), waiting_room: None };
        queue.rooms().create_waiting_room(request).await.expect("a valid room");
    }
    let list = async |page_token| {
        let request = v1::ListWaitingRoomsRequest { page_size: 2, page_token };
        let page = queue.rooms().list_waiting_rooms(request).await.expect("a page").into_inner();
        (page.waiting_rooms.into_iter().map(|room| room.name).collect::<Vec<_>>(), page.next_page_token)
    };
    let (first, token) = list(String::new()).await;
    assert_eq!(first, ["waitingRooms/attic", ROOM]);
    assert_eq!(list(token).await, (vec!["waitingRooms/porch".to_owned()], String::new()));

    queue.set_phase(phase_with_room()).await.expect("the performance joins");
    let get = async || queue.rooms().get_waiting_room(v1::GetWaitingRoomRequest { name: ROOM.into() }).await;
    assert_eq!(get().await.expect("it exists").into_inner().performances, [NAME]);
    queue.enter(&["ann", "ben"]).await.expect("they enter");
    let delete =
        async || queue.rooms().delete_waiting_room(v1::DeleteWaitingRoomRequest { name: ROOM.into() }).await;
    assert_eq!(failure(delete().await).1, Reason::WaitingRoomInUse);
    queue.set_phase(general(-60, 3_600)).await.expect("a phase without a room");
    delete().await.expect("no phase names it");
    assert_eq!(failure(get().await).1, Reason::WaitingRoomNotFound);
    house.hold("cid", &[0]).await.expect("no admission is needed");
    queue.create(quick_room()).await.expect("the name is free");
    assert_eq!(places(queue.enter(&["ben"]).await), [(1, State::Waiting)], "the queue went with the room");
}

#[tokio::test]
async fn invalid_requests_name_their_field() {
    let (_house, queue) = open_sale(quick_room()).await;
    let before_1970 = Some(prost_types::Timestamp { seconds: -1, nanos: 0 });
    for (field, room) in [
        ("display_name", v1::WaitingRoom { display_name: "x".repeat(201), ..quick_room() }),
        ("grades", v1::WaitingRoom { grades: vec![" ".into()], ..quick_room() }),
        ("grades", v1::WaitingRoom { grades: (0..33).map(|n| n.to_string()).collect(), ..quick_room() }),
        ("open_time", v1::WaitingRoom { open_time: before_1970, ..quick_room() }),
        ("draw_time", v1::WaitingRoom { draw_time: before_1970, ..quick_room() }),
        ("admission_ttl", v1::WaitingRoom { admission_ttl: span(999), ..quick_room() }),
        ("tick", v1::WaitingRoom { tick: span(9), ..quick_room() }),
        ("tick", v1::WaitingRoom { tick: span(10_001), ..quick_room() }),
    ] {
        assert_eq!(invalid_field(queue.create(room.clone()).await), format!("waiting_room.{field}"));
        assert_eq!(invalid_field(queue.update(field, room).await), format!("waiting_room.{field}"));
    }
    assert_eq!(invalid_field(queue.update("performances", quick_room()).await), "update_mask");

    let with_code = |buyers: &[&str], performance: &str| v1::EnterWaitingRoomRequest {
        access_code: "FAN".into(),
        performance: performance.into(),
        ..enter_request(buyers)
    };
    for (field, request) in [
        ("name", v1::EnterWaitingRoomRequest { name: "lobby".into(), ..enter_request(&["ann"]) }),
        ("buyer_ids", enter_request(&["ann"; 0])),
        ("buyer_ids", enter_request(&["ann"; 1_001])),
        ("buyer_ids[1]", enter_request(&["ann", ""])),
        ("access_code", with_code(&["ann", "ben"], NAME)),
        ("performance", with_code(&["ann"], "")),
        ("performance", with_code(&["ann"], "performances/aida")),
    ] {
        assert_eq!(invalid_field(queue.enter_with(request).await), field);
    }
    assert_eq!(failure(queue.take_turn("ann").await).1, Reason::EntrantNotFound);
    assert_eq!(places(queue.enter(&["ann"]).await), [(1, State::Waiting)], "no refusal took a number");
    assert_eq!(
        invalid_field(Queue::new(queue.channel.clone(), "aida").take_turn("ann").await),
        "performance"
    );
    assert_eq!(failure(queue.draw_locally().await).1, Reason::DrawNotDue);
}

#[tokio::test]
async fn only_an_admitted_buyer_holds_seats() {
    let (mut house, queue) = open_sale(quick_room()).await;
    let long = "l".repeat(200);
    let digest = stored_buyer_id(&long);
    let entrants = queue.enter(&["ann", &long, "ann"]).await.expect("they enter");
    let told: Vec<_> = entrants.iter().map(|entrant| (entrant.buyer_id.as_str(), entrant.number)).collect();
    assert_eq!(told, [("ann", 1), (&digest, 2), ("ann", 1)]);
    let (_, reason, details) = failure(house.hold("ann", &[0]).await);
    assert_eq!(reason, Reason::NotAdmitted);
    assert_eq!(details.error_info().expect("a reason").metadata["waiting_room"], ROOM);

    for (seat, buyer) in [(0, "ann"), (1, &long)] {
        let turn = queue.until_buyer_is(buyer, State::Admitted).await;
        assert_eq!((turn.buyer_id.as_str(), turn.performance.as_str()), (&*stored_buyer_id(buyer), NAME));
        assert!(turn.remaining.is_some_and(|left| (1..=600).contains(&left.seconds)), "{turn:?}");
        house.hold(buyer, &[seat]).await.expect("the buyer is admitted");
    }
    assert_eq!(failure(house.waitlist.join_waitlist(join_request("cid", 0)).await).1, Reason::NotAdmitted);

    let has_holds = |status: &v1::WaitingRoomStatus| {
        status.dates.iter().flat_map(|date| &date.categories).any(|seats| seats.held == 2)
    };
    let status = queue.until_status("the status has the holds", has_holds).await;
    assert_eq!((status.state(), status.entered, status.admitted), (RoomState::Admitting, 2, 2));
    let left = status.dates[0].categories.iter();
    let left: Vec<_> = left.map(|seats| (seats.category.as_str(), seats.amount_minor, seats.free)).collect();
    assert_eq!(left, [("Stalls", STALLS_MINOR, 8), ("Circle", CIRCLE_MINOR, 10)]);
    assert_audit_is_clean(&mut house).await;
}

#[tokio::test]
async fn prices_in_the_status_include_the_booking_fee() {
    let (mut house, queue) = open_sale(quick_room()).await;
    let update = v1::UpdatePerformanceRequest {
        performance: Some(v1::Performance {
            name: NAME.into(),
            booking_fee_minor: 2_000,
            ..Default::default()
        }),
        update_mask: Some(prost_types::FieldMask { paths: vec!["booking_fee_minor".into()] }),
        request_id: request_id(),
        ..Default::default()
    };
    house.admin.update_performance(update).await.expect("a fee");
    let has_fee = |status: &v1::WaitingRoomStatus| {
        status
            .dates
            .iter()
            .flat_map(|date| &date.categories)
            .any(|seats| seats.amount_minor == STALLS_MINOR + 2_000)
    };
    queue.until_status("the price has the fee", has_fee).await;
}

#[tokio::test]
async fn a_buyer_whose_turn_is_over_rejoins_at_the_end() {
    let (house, queue) = open_sale(v1::WaitingRoom { admission_ttl: span(1_000), ..quick_room() }).await;
    queue.enter(&["ann", "ben", "cid"]).await.expect("they enter");
    queue.until_buyer_is("ann", State::Over).await;
    assert_eq!(failure(house.hold("ann", &[0]).await).1, Reason::NotAdmitted);
    let leave = v1::LeaveWaitingRoomRequest { name: ROOM.into(), buyer_id: "ben".into() };
    let left = queue.rooms().leave_waiting_room(leave).await.expect("ben has entered").into_inner();
    assert_eq!(left.state(), State::Over);

    let buyers = ["ben", "ann", "cid"];
    assert_eq!(places(queue.enter(&buyers).await), [(2, State::Over), (1, State::Over), (3, State::Waiting)]);
    let rejoin = v1::EnterWaitingRoomRequest { rejoin: true, ..enter_request(&buyers) };
    for _retry in 0..2 {
        assert_eq!(
            places(queue.enter_with(rejoin.clone()).await),
            [4, 5, 3].map(|number| (number, State::Waiting))
        );
    }
}

#[tokio::test]
async fn early_buyers_are_drawn_and_later_ones_queue_behind() {
    let room = v1::WaitingRoom { open_time: in_an_hour(), draw_time: in_an_hour(), ..quick_room() };
    let (_house, queue) = open_sale(room).await;
    let early: Vec<_> = (0..1_000).map(|number| format!("buyer-{number}")).collect();
    assert_eq!(failure(queue.enter(&early).await).1, Reason::WaitingRoomNotOpen);
    queue.update("open_time", v1::WaitingRoom::default()).await.expect("it opens at once");
    assert_eq!(places(queue.enter(&early).await), [(0, State::BeforeDraw); 1_000]);
    assert_eq!(failure(queue.draw_locally().await).1, Reason::DrawNotDue);

    queue.make_draw_due().await;
    let draw = queue.until_room_is(RoomState::Admitting).await.draw.expect("a draw");
    assert_eq!((draw.count, &draw.beacon), (1_000, &None));
    let shuffle = Shuffle::new(ROOM, draw.count, &draw.randomness[..].try_into().expect("32 bytes"));
    for (arrival, entrant) in (1..).zip(queue.enter(&early).await.expect("they are in the room")) {
        assert_eq!((entrant.arrival, entrant.number), (arrival, shuffle.number_of(arrival)));
    }
    assert_eq!(places(queue.enter(&["late"]).await), [(1_001, State::Waiting)]);
    let again = v1::WaitingRoom { draw_time: in_an_hour(), ..Default::default() };
    assert_eq!(invalid_field(queue.update("draw_time", again).await), "waiting_room.draw_time");
}

#[tokio::test]
async fn a_presale_room_takes_members_and_access_codes() {
    let (house, queue) = open_sale(v1::WaitingRoom { grades: vec!["VIP".into()], ..quick_room() }).await;
    let member = |id: &str, grade: &str| v1::Member {
        member_id: id.into(),
        grade: grade.into(),
        ..Default::default()
    };
    let members = vec![member("ann", "vip"), member("ben", "gold"), member("dan", "Vip")];
    let import = tokio_stream::iter([v1::ImportMembersRequest { members }]);
    let mut answers =
        MembersClient::new(house.server.channel()).import_members(import).await.unwrap().into_inner();
    assert_eq!(answers.message().await.unwrap().unwrap().written, 3);
    let entered = places(queue.enter(&["ann", "ben", "cid", "dan"]).await);
    assert_eq!(
        entered,
        [(1, State::Waiting), (0, State::NotEligible), (0, State::NotEligible), (2, State::Waiting)]
    );

    for grade in ["vip", "gold"] {
        let create = v1::CreateAccessCodesRequest {
            parent: format!("accessCodeSets/{grade}"),
            grade: grade.into(),
            buyers_max: 1,
            frees_when_unused: None,
            codes: vec![format!("{grade}code")],
            request_id: request_id(),
            ..Default::default()
        };
        AccessCodesClient::new(house.server.channel())
            .create_access_codes(create)
            .await
            .expect("a valid code");
    }
    let enter = async |buyer: &str, code: &str| {
        let (access_code, performance) = (code.into(), NAME.into());
        queue
            .enter_with(v1::EnterWaitingRoomRequest { access_code, performance, ..enter_request(&[buyer]) })
            .await
    };
    assert_eq!(failure(enter("cid", "guess").await).1, Reason::AccessCodeInvalid);
    assert_eq!(places(enter("cid", "goldcode").await), [(0, State::NotEligible)]);
    assert_eq!(places(enter("cid", "vipcode").await), [(3, State::Waiting)]);
    assert_eq!(failure(enter("ben", "vipcode").await).1, Reason::AccessCodeUsed);
    assert_eq!(places(queue.enter(&["cid"]).await), [(3, State::Waiting)], "a second device needs no code");
}

#[tokio::test]
async fn a_paused_room_admits_only_by_hand() {
    let (house, queue) = open_sale(v1::WaitingRoom { paused: true, ..quick_room() }).await;
    queue.enter(&["ann"]).await.expect("buyers can still enter");
    queue.until_room_is(RoomState::Paused).await;
    queue.assert_kept_waiting("ann").await;

    let admit = v1::AdmitBuyerRequest { name: ROOM.into(), buyer_id: "ben".into(), performance: NAME.into() };
    let ben = queue.rooms().admit_buyer(admit).await.map(Response::into_inner).expect("the sale is open");
    assert_eq!((ben.number, ben.state()), (2, State::Admitted));
    house.hold("ben", &[0]).await.expect("ben is admitted");

    queue.update("paused", v1::WaitingRoom::default()).await.expect("it resumes");
    assert_eq!(queue.until_buyer_is("ann", State::Admitted).await.number, 1);
}

#[tokio::test]
async fn buyers_keep_their_numbers_while_the_sale_is_postponed_or_paused() {
    let (mut house, queue) = open_sale(quick_room()).await;
    queue.enter(&["ann", "ben"]).await.expect("they enter");
    let postponed = v1::SalePhase { open_time: Some(from_now(3_600)), ..phase_with_room() };
    queue.set_phase(postponed.clone()).await.expect("a later opening");
    queue.assert_kept_waiting("ann").await;
    assert_eq!(queue.until_room_is(RoomState::BeforeSale).await.dates[0].sale_open_time, postponed.open_time);
    queue.set_phase(phase_with_room()).await.expect("it opens");
    assert_eq!(queue.until_buyer_is("ann", State::Admitted).await.number, 1);

    let (performance, reason) = (NAME.to_owned(), "a storm".to_owned());
    let pause = v1::PauseSaleRequest { performance, reason, request_id: request_id(), holds_wait: true };
    house.admin.pause_sale(pause).await.expect("it pauses");
    queue.assert_kept_waiting("ben").await;
    queue.until_room_is(RoomState::Paused).await;
    let resume = v1::ResumeSaleRequest { performance: NAME.into(), request_id: request_id() };
    house.admin.resume_sale(resume).await.expect("it resumes");
    assert_eq!(queue.until_buyer_is("ben", State::Admitted).await.number, 2);
    for (seat, buyer) in [(0, "ann"), (1, "ben")] {
        house.hold(buyer, &[seat]).await.expect("the buyer is admitted");
    }
    assert_audit_is_clean(&mut house).await;
}

#[tokio::test]
async fn an_admitted_buyer_keeps_the_turn_for_a_postponed_opening() {
    let (mut house, queue) = open_sale(quick_room()).await;
    queue.enter(&["ann"]).await.expect("she enters");
    queue.until_buyer_is("ann", State::Admitted).await;
    let postponed = v1::SalePhase { open_time: Some(from_now(86_400)), ..phase_with_room() };
    queue.set_phase(postponed).await.expect("a later opening");
    let before = queue.take_turn("ann").await.expect("she has a turn");
    house = house.kill_and_restart().await;
    let queue = queue_of(&house);
    assert_eq!(queue.until_buyer_is("ann", State::Admitted).await, before, "her time stands still");
    queue.set_phase(phase_with_room()).await.expect("it opens");
    assert!(queue.take_turn("ann").await.unwrap().remaining.is_some_and(|left| left.seconds < 600));
    house.hold("ann", &[0]).await.expect("she is admitted");
    assert_audit_is_clean(&mut house).await;
}

#[tokio::test]
async fn a_new_buyer_reaches_the_waitlist_of_a_date_without_free_seats() {
    for is_sold in [true, false] {
        let mut house = House::open().await;
        for first in (0..20).step_by(2) {
            let hold = house.hold(&format!("early-{first}"), &[first, first + 1]).await.expect("free seats");
            if is_sold {
                house.pay(&hold).await.expect("it is paid");
            }
        }
        let queue = queue_of(&house);
        queue.open(quick_room()).await;
        queue.enter(&["ann"]).await.expect("she enters");
        assert_eq!(
            failure(house.waitlist.join_waitlist(join_request("ann", 0)).await).1,
            Reason::NotAdmitted
        );
        queue.until_buyer_is("ann", State::Admitted).await;
        house.waitlist.join_waitlist(join_request("ann", 0)).await.expect("she is admitted");
        let status =
            queue.until_room_is(if is_sold { RoomState::SoldOut } else { RoomState::Admitting }).await;
        assert!(status.dates[0].waitlist_open);
        assert_audit_is_clean(&mut house).await;
    }
}

#[tokio::test]
async fn a_fan_room_admits_for_the_fans_allotment() {
    let (mut house, queue) = open_sale(quick_room()).await;
    let hall = v1::Allotment {
        id: "fans".into(),
        seats: (0..20).collect(),
        grades: vec!["fan".into()],
        ..Default::default()
    };
    let update = v1::UpdatePerformanceRequest {
        performance: Some(v1::Performance {
            name: NAME.into(),
            allotments: vec![hall],
            ..Default::default()
        }),
        update_mask: Some(prost_types::FieldMask { paths: vec!["allotments".into()] }),
        request_id: request_id(),
        ..Default::default()
    };
    house.admin.update_performance(update).await.expect("an allotment");
    queue.enter(&["ann"]).await.expect("she enters");
    queue.until_room_is(RoomState::SoldOut).await;
    queue
        .update("grades", v1::WaitingRoom { grades: vec!["Fan".into()], ..quick_room() })
        .await
        .expect("a grade");
    queue.until_buyer_is("ann", State::Admitted).await;
    let status = queue.until_room_is(RoomState::Admitting).await;
    assert_eq!(status.dates[0].categories.iter().map(|seats| seats.free).sum::<u32>(), 20);
}

#[tokio::test]
async fn leaving_and_rejoining_is_limited() {
    let (_house, queue) = open_sale(v1::WaitingRoom::default()).await;
    let rejoin = v1::EnterWaitingRoomRequest { rejoin: true, ..enter_request(&["bob"]) };
    for _ in 0..=10 {
        queue.enter_with(rejoin.clone()).await.expect("below the limit");
        let leave = v1::LeaveWaitingRoomRequest { name: ROOM.into(), buyer_id: "bob".into() };
        queue.rooms().leave_waiting_room(leave).await.expect("he has entered");
    }
    let (_, reason, details) = failure(queue.enter_with(rejoin).await);
    assert_eq!((reason, details.retry_info().is_some()), (Reason::LimitReached, true));
}

#[tokio::test]
async fn the_number_of_an_erased_buyer_stays_unused() {
    const GUEST: &str = "somebody-who-leaves";
    const OTHER: &str = "somebody-who-stays";
    let (house, queue) = open_sale(quick_room()).await;
    queue.enter(&[GUEST, OTHER]).await.expect("they enter");
    let arguments = [("buyer".to_owned(), GUEST.to_owned())].into();
    let start = v1::StartJobRequest { kind: "buyer-erasure".into(), arguments, request_id: request_id() };
    let mut jobs = JobsClient::new(house.server.channel());
    let name = jobs.start_job(start).await.expect("a job").into_inner().name;
    eventually("the job is done", async || {
        let job = jobs.get_job(v1::GetJobRequest { name: name.clone() }).await.ok()?.into_inner();
        (job.state() == v1::job::State::Succeeded).then_some(())
    })
    .await;
    assert_eq!(failure(queue.take_turn(GUEST).await).1, Reason::EntrantNotFound);

    let mut house = house.kill_and_restart().await;
    let queue = queue_of(&house);
    assert_eq!(failure(queue.take_turn(GUEST).await).1, Reason::EntrantNotFound);
    assert_eq!(places(queue.enter(&[OTHER, "new"]).await), [(2, State::Waiting), (3, State::Waiting)]);
    queue.until_buyer_is(OTHER, State::Admitted).await;
    assert_audit_is_clean(&mut house).await;
    let file = std::fs::read(house.server.file("earlybird.db")).expect("the store");
    let has = |name: &str| file.windows(name.len()).any(|part| part == name.as_bytes());
    assert_eq!([GUEST, OTHER].map(has), [false, true]);
}
