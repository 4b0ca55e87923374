//! Access to waiting rooms: buyers' tokens, organisers, browser sessions, the public status and the admin log.

use earlybird_proto::v1;
use prost::Message;
use reqwest::StatusCode;
use tonic::Code;

use super::tokens::{options_with_tokens, organiser_token, token};
use super::{CLUB, import, performance};
use crate::chaos::eventually;
use crate::chaos::queue::{ROOM, enter_request, phase_with_room, quick_room};
use crate::support::{Called, Server, call_by_web};

const SHOP: &str = "https://shop.example";
const ENTER: &str = "WaitingRooms/EnterWaitingRoom";
const TAKE_TURN: &str = "WaitingRooms/TakeTurn";
const LEAVE: &str = "WaitingRooms/LeaveWaitingRoom";

async fn decode<T: Message + Default>(called: Called) -> Result<T, Code> {
    Ok(T::decode(&*called.messages().await?[0]).expect("a reply"))
}

async fn call<T: Message + Default>(
    server: &Server,
    method: &str,
    request: &impl Message,
    token: &str,
) -> Result<T, Code> {
    decode(server.call(&format!("earlybird.v1.{method}"), &request.encode_to_vec(), Some(token)).await).await
}

async fn administer<T: Message + Default>(server: &Server, method: &str, request: &impl Message) -> T {
    call(server, method, request, &token("ops", "admin")).await.expect(method)
}

async fn create_room(server: &Server, id: &str, token: &str) -> Result<(), Code> {
    let request =
        v1::CreateWaitingRoomRequest { name: format!("waitingRooms/{id}"), waiting_room: Some(quick_room()) };
    call(server, "WaitingRooms/CreateWaitingRoom", &request, token).await
}

/// A server that asks for tokens. The performances `night` and `matinee` have joined the room, and `other` has not.
async fn server() -> Server {
    let (options, _secret) = options_with_tokens();
    let options = options.with("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0");
    let server =
        Server::start_with(options.with("EARLYBIRD_BROWSERS__ORIGINS", &format!("[\"{SHOP}\"]"))).await;
    administer::<()>(&server, "Catalog/ImportVenue", &import("club", CLUB)).await;
    create_room(&server, "lobby", &token("ops", "admin")).await.expect("a valid room");
    for id in ["night", "matinee", "other"] {
        let mut request = performance(id);
        if id != "other" {
            request.performance.get_or_insert_default().phases = vec![phase_with_room()];
        }
        administer::<()>(&server, "Catalog/CreatePerformance", &request).await;
    }
    server
}

fn turn(buyer: &str, performance_id: &str) -> v1::TakeTurnRequest {
    let performance = format!("performances/{performance_id}");
    v1::TakeTurnRequest { name: ROOM.into(), buyer_id: buyer.into(), performance }
}

fn leave(buyer: &str) -> v1::LeaveWaitingRoomRequest {
    v1::LeaveWaitingRoomRequest { name: ROOM.into(), buyer_id: buyer.into() }
}

#[tokio::test]
async fn a_buyer_acts_only_for_itself() {
    let server = server().await;
    let (ann, denied) = (token("ann", "buyer"), Err::<(), _>(Code::PermissionDenied));
    assert_eq!(call(&server, ENTER, &enter_request(&["ben", "cid"]), &token("shop", "bff")).await, Ok(()));
    assert_eq!(call(&server, ENTER, &enter_request(&["ann", "ben"]), &ann).await, denied);
    assert_eq!(call(&server, TAKE_TURN, &turn("ben", "night"), &ann).await, denied);
    assert_eq!(call(&server, LEAVE, &leave("ben"), &ann).await, denied);
    assert_eq!(call(&server, ENTER, &enter_request(&["ann"]), &ann).await, Ok(()));
    assert_eq!(call(&server, TAKE_TURN, &turn("ann", "night"), &ann).await, Ok(()));
    assert_eq!(call(&server, LEAVE, &leave("ann"), &ann).await, Ok(()));
}

#[tokio::test]
async fn a_session_is_for_the_rooms_and_turns_of_its_performance() {
    let server = server().await;
    let open_session = async |id: &str| {
        let performance = format!("performances/{id}");
        let request =
            v1::CreateBrowserSessionRequest { performance, buyer_id: "ann".into(), origin: SHOP.into() };
        administer::<v1::BrowserSession>(&server, "Browsers/CreateBrowserSession", &request).await.token
    };
    let (night, other) = (open_session("night").await, open_session("other").await);
    let status = v1::GetWaitingRoomStatusRequest { name: ROOM.into() }.encode_to_vec();
    let (performance, access_code) = ("performances/matinee".into(), "FAN".into());
    let with_code = v1::EnterWaitingRoomRequest { performance, access_code, ..enter_request(&["ann"]) };
    for (session, method, request, is_allowed) in [
        (&other, ENTER, enter_request(&["ann"]).encode_to_vec(), false),
        (&night, ENTER, enter_request(&["ben"]).encode_to_vec(), false),
        (&night, ENTER, with_code.encode_to_vec(), false),
        (&night, ENTER, enter_request(&["ann"]).encode_to_vec(), true),
        (&night, "WaitingRooms/GetWaitingRoomStatus", status.clone(), true),
        (&night, "WaitingRooms/GetWaitingRoom", status, false),
        (&night, "WaitingRooms/AdmitBuyer", turn("ann", "night").encode_to_vec(), false),
        (&night, TAKE_TURN, turn("ann", "matinee").encode_to_vec(), false),
        (&other, TAKE_TURN, turn("ann", "night").encode_to_vec(), false),
        (&night, TAKE_TURN, turn("ann", "night").encode_to_vec(), true),
        (&other, LEAVE, leave("ann").encode_to_vec(), false),
        (&night, LEAVE, leave("ann").encode_to_vec(), true),
    ] {
        let path = format!("earlybird.v1.{method}");
        let called = call_by_web(server.browsers(), &path, &request, Some(session), Some(SHOP)).await;
        let expected = if is_allowed { Ok(()) } else { Err(Code::PermissionDenied) };
        assert_eq!(decode::<()>(called).await, expected, "{method} {}", request.escape_ascii());
    }
}

#[tokio::test]
async fn an_organiser_has_its_own_rooms() {
    let server = server().await;
    let (blue, red) = (organiser_token("blue", "admin"), organiser_token("red", "admin"));
    assert_eq!(create_room(&server, "blue--lobby", &red).await, Err(Code::PermissionDenied));
    assert_eq!(create_room(&server, "blue--lobby", &blue).await, Ok(()));
    assert_eq!(create_room(&server, "red--lobby", &red).await, Ok(()));
    let request = v1::ListWaitingRoomsRequest { page_size: 1, ..Default::default() };
    for (token, name) in [(&blue, "waitingRooms/blue--lobby"), (&red, "waitingRooms/red--lobby")] {
        let page: v1::ListWaitingRoomsResponse =
            call(&server, "WaitingRooms/ListWaitingRooms", &request, token).await.expect("a page");
        assert_eq!((page.waiting_rooms[0].name.as_str(), page.next_page_token.as_str()), (name, ""));
    }
}

#[tokio::test]
async fn the_status_is_a_public_resource_for_caches() {
    let server = server().await;
    let read = async |id: &str, known: &str| {
        let request =
            reqwest::Client::new().get(format!("http://{}/v1/waitingRooms/{id}", server.browsers()));
        request.header("origin", SHOP).header("if-none-match", known).send().await.expect("an answer")
    };
    administer::<()>(&server, ENTER, &enter_request(&["ann", "ben"])).await;
    let status = eventually("the status has the buyers and the dates", async || {
        let answer = read("lobby", "").await;
        assert_eq!(answer.headers()["cache-control"], "public, max-age=1");
        assert_eq!(answer.headers()["access-control-allow-origin"], "*");
        let status: serde_json::Value = serde_json::from_str(&answer.text().await.ok()?).expect("JSON");
        (status["entered"] == 2 && status["dates"][1].is_object()).then_some(status)
    });
    let status = status.await;
    assert_eq!([&status["name"], &status["displayName"], &status["tick"]], [ROOM, "Lobby", "0.050s"]);
    // The status changes with each tick, so a reader may have to try again.
    eventually("two readers get the same version", async || {
        let tag = read("lobby", "").await.headers()["etag"].to_str().expect("text").to_owned();
        (read("lobby", &tag).await.status() == StatusCode::NOT_MODIFIED).then_some(())
    })
    .await;

    for (id, expected) in [("porch", StatusCode::NOT_FOUND), ("No%20Id", StatusCode::NOT_FOUND)] {
        let answer = read(id, "").await;
        assert_eq!(
            (answer.status(), answer.headers()["cache-control"].as_bytes()),
            (expected, &b"no-store"[..])
        );
    }
    let until_porch_is = async |expected: StatusCode| {
        eventually(expected.as_str(), async || (read("porch", "").await.status() == expected).then_some(()))
            .await;
    };
    create_room(&server, "porch", &token("ops", "admin")).await.expect("a valid room");
    until_porch_is(StatusCode::OK).await;
    let delete = v1::DeleteWaitingRoomRequest { name: "waitingRooms/porch".into() };
    administer::<()>(&server, "WaitingRooms/DeleteWaitingRoom", &delete).await;
    until_porch_is(StatusCode::NOT_FOUND).await;
}

#[tokio::test]
async fn the_admin_log_has_the_changes_of_operators_and_no_calls_of_buyers() {
    let server = server().await;
    administer::<()>(&server, ENTER, &enter_request(&["ann"])).await;
    administer::<()>(&server, "WaitingRooms/AdmitBuyer", &turn("ben", "night")).await;
    let log: v1::ListAdminCallsResponse =
        administer(&server, "Admin/ListAdminCalls", &v1::ListAdminCallsRequest::default()).await;
    let calls = log.calls.iter().filter(|call| call.method.contains("WaitingRooms/"));
    let mut requests: Vec<_> = calls.map(|call| call.request.as_str()).collect();
    requests.sort_unstable();
    let admission = "name: waitingRooms/lobby, buyer_id: ben, performance: performances/night";
    assert_eq!(requests, ["name: waitingRooms/lobby", admission]);
}
