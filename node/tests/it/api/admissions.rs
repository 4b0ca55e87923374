//! Sale phases that name a waiting room, and the rejection of buyers who are not admitted (I20).

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use earlybird_proto::v1::waiting_rooms_client::WaitingRoomsClient;
use tonic::{Code, Status};

use super::house::*;
use super::updating::update;

const ROOM: &str = "waitingRooms/fans";

fn in_room(room: &str, phase: v1::SalePhase) -> v1::SalePhase {
    v1::SalePhase { waiting_room: room.into(), ..phase }
}

async fn set_phases(house: &House, phases: &[v1::SalePhase]) -> Result<v1::Performance, Status> {
    update(house, v1::Performance { phases: phases.into(), ..Default::default() }, &["phases"]).await
}

/// A performance on sale without a room, and a room without a performance.
async fn open_with_room() -> (House, WaitingRoomsClient<tonic::transport::Channel>) {
    let house = House::open().await;
    let mut rooms = WaitingRoomsClient::new(house.server.channel());
    let request = v1::CreateWaitingRoomRequest { name: ROOM.into(), waiting_room: Some(Default::default()) };
    rooms.create_waiting_room(request).await.expect("a new room");
    (house, rooms)
}

fn best_request(buyer: &str) -> v1::HoldBestAvailableRequest {
    let (performance, buyer_id, request_id) = (NAME.into(), buyer.into(), request_id());
    v1::HoldBestAvailableRequest { performance, buyer_id, count: 1, request_id, ..Default::default() }
}

#[track_caller]
fn assert_not_admitted<T: std::fmt::Debug>(result: Result<T, Status>) {
    let (status, reason, details) = failure(result);
    assert_eq!((status.code(), reason), (Code::FailedPrecondition, Reason::NotAdmitted));
    assert_eq!(details.error_info().expect("it has a reason").metadata["waiting_room"], ROOM);
}

#[tokio::test]
async fn a_room_can_be_set_and_cleared_while_the_phase_is_open() {
    let (house, _) = open_with_room().await;
    let held = house.hold("ann", &[0]).await.expect("there is no room yet");
    let phases = [in_room(ROOM, general(-3_600, 3_600))];
    assert_eq!(set_phases(&house, &phases).await.expect("the room exists").phases, phases);
    eventually("the seat map names the room", async || {
        (house.seat_map().await.phases == phases).then_some(())
    })
    .await;

    let house = house.kill_and_restart().await;
    assert_not_admitted(house.hold("bob", &[1]).await);
    assert_not_admitted(house.seating.clone().hold_best_available(best_request("bob")).await);
    assert_not_admitted(house.waitlist.clone().join_waitlist(join_request("bob", 0)).await);
    assert_eq!(failure(house.hold("bob", &[0]).await).1, Reason::SeatTaken);
    house.pay(&held).await.expect("paying needs no admission");

    set_phases(&house, &[general(-3_600, 3_600)]).await.expect("good terms");
    house.hold("bob", &[1]).await.expect("the room is gone");
    let audit = v1::AuditPerformanceRequest { name: NAME.into() };
    let report = house.admin.clone().audit_performance(audit).await.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
}

#[tokio::test]
async fn a_session_rejects_a_buyer_who_is_not_admitted() {
    let (house, _) = open_with_room().await;
    house.hold("ann", &[0]).await.expect("there is no room yet");
    set_phases(&house, &[in_room(ROOM, general(-3_600, 3_600))]).await.expect("the room exists");
    let commands = [
        Command::HoldSeats(hold_request("bob", &[1])),
        Command::HoldBestAvailable(best_request("bob")),
        Command::JoinWaitlist(join_request("bob", 0)),
    ];
    let requests = (1..).zip(commands).map(|(tag, command)| v1::SessionRequest {
        tag,
        command: Some(command),
        ..Default::default()
    });
    let mut replies =
        house.seating.clone().session(futures::stream::iter(requests)).await.expect("a session").into_inner();
    for _ in 0..3 {
        let reply = replies.message().await.expect("the session lives").expect("a reply");
        let Some(Reply::Error(error)) = reply.result else { panic!("{reply:?}") };
        assert_eq!(error.reason, Reason::NotAdmitted.as_str_name());
        assert_eq!(error.metadata["waiting_room"], ROOM);
    }
}

#[tokio::test]
async fn a_phase_keeps_its_room_when_it_is_sorted_and_postponed() {
    let (house, _) = open_with_room().await;
    let (late, early) = (in_room(ROOM, general(600, 3_600)), presale(-3_600, 300));
    let (start_time, phases) = (late.close_time, vec![late.clone(), early.clone()]);
    let wanted = v1::Performance { start_time, phases, ..Default::default() };
    let shown = update(&house, wanted, &["start_time", "phases"]).await.expect("good terms");
    assert_eq!(shown.phases, [early.clone(), late.clone()]);
    let start_time = Some(from_now(90_000));
    let postponed =
        update(&house, v1::Performance { start_time, ..Default::default() }, &["start_time"]).await;
    assert_eq!(
        postponed.expect("good terms").phases,
        [early, v1::SalePhase { close_time: start_time, ..late }]
    );
}

#[tokio::test]
async fn a_new_performance_joins_a_room_that_exists() {
    let (house, mut rooms) = open_with_room().await;
    let mut catalog = CatalogClient::new(house.server.channel());
    let carmen = catalog
        .get_performance(v1::GetPerformanceRequest { name: NAME.into() })
        .await
        .expect("it exists")
        .into_inner();
    let aida = |room| v1::Performance {
        name: "performances/aida".into(),
        phases: vec![in_room(room, general(-3_600, 3_600))],
        ..carmen.clone()
    };
    let create = |room| v1::CreatePerformanceRequest {
        performance_id: "aida".into(),
        performance: Some(aida(room)),
        request_id: request_id(),
    };
    for (room, expected) in [
        ("waitingRooms/none", Reason::WaitingRoomNotFound),
        ("waitingRooms/blue--fans", Reason::InvalidPerformance),
        ("fans", Reason::InvalidPerformance),
    ] {
        assert_eq!(failure(catalog.create_performance(create(room)).await).1, expected, "{room}");
        assert_eq!(failure(set_phases(&house, &aida(room).phases).await).1, expected, "{room}");
        // A dry run comes before the room is created.
        let dry_run = v1::ValidatePerformanceRequest {
            performance: Some(v1::Performance { name: NAME.into(), ..aida(room) }),
            update_mask: Some(prost_types::FieldMask { paths: vec!["phases".into()] }),
            ..Default::default()
        };
        let is_valid = catalog.validate_performance(dry_run).await.is_ok();
        assert_eq!(is_valid, expected == Reason::WaitingRoomNotFound, "{room}");
    }
    let created = catalog.create_performance(create(ROOM)).await.expect("the room exists").into_inner();
    assert_eq!(created.phases[0].waiting_room, ROOM);
    let hold = v1::HoldSeatsRequest { performance: created.name.clone(), ..hold_request("bob", &[1]) };
    assert_not_admitted(house.seating.clone().hold_seats(hold).await);
    let room =
        rooms.get_waiting_room(v1::GetWaitingRoomRequest { name: ROOM.into() }).await.expect("it exists");
    assert_eq!(room.into_inner().performances, [created.name]);
}

#[tokio::test]
async fn terms_can_change_after_the_room_of_a_closed_phase_is_deleted() {
    let (house, mut rooms) = open_with_room().await;
    let closed = in_room(ROOM, presale(-3_600, -1_800));
    set_phases(&house, &[closed.clone(), general(-600, 3_600)]).await.expect("the room exists");
    rooms
        .delete_waiting_room(v1::DeleteWaitingRoomRequest { name: ROOM.into() })
        .await
        .expect("its phase has closed");
    set_phases(&house, &[closed, general(-600, 7_200)]).await.expect("the closed phase needs no room");
    let reopened = set_phases(&house, &[in_room(ROOM, presale(-3_600, 600))]).await;
    assert_eq!(failure(reopened).1, Reason::WaitingRoomNotFound);
}
