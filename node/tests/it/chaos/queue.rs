//! A client of one waiting room.

use std::time::{Duration, SystemTime};

use earlybird_proto::v1::admin_client::AdminClient;
use earlybird_proto::v1::waiting_room_status::State as RoomState;
use earlybird_proto::v1::waiting_rooms_client::WaitingRoomsClient;
use earlybird_proto::v1::{self, entrant};
use tonic::transport::Channel;
use tonic::{Response, Status};

use super::eventually;
use super::house::request_id;

pub(crate) const ROOM: &str = "waitingRooms/lobby";
pub(crate) const TICK: Duration = Duration::from_millis(50);

/// The settings of a room that decides quickly.
pub(crate) fn quick_room() -> v1::WaitingRoom {
    v1::WaitingRoom { display_name: "Lobby".into(), tick: TICK.try_into().ok(), ..Default::default() }
}

pub(crate) fn in_an_hour() -> Option<prost_types::Timestamp> {
    Some((SystemTime::now() + Duration::from_secs(3_600)).into())
}

/// A phase with the room that is on sale.
pub(crate) fn phase_with_room() -> v1::SalePhase {
    v1::SalePhase {
        kind: v1::sale_phase::Kind::General.into(),
        open_time: Some(prost_types::Timestamp::default()),
        close_time: Some(prost_types::Timestamp { seconds: 4_000_000_000, nanos: 0 }),
        waitlist_open: true,
        waiting_room: ROOM.into(),
        ..Default::default()
    }
}

pub(crate) fn enter_request(buyers: &[impl AsRef<str>]) -> v1::EnterWaitingRoomRequest {
    let buyer_ids = buyers.iter().map(|buyer| buyer.as_ref().to_owned()).collect();
    v1::EnterWaitingRoomRequest { name: ROOM.into(), buyer_ids, ..Default::default() }
}

/// A client of [`ROOM`], for buyers of one performance.
#[derive(Clone)]
pub(crate) struct Queue {
    pub(crate) channel: Channel,
    performance: String,
}

impl Queue {
    pub(crate) fn new(channel: Channel, performance_id: &str) -> Self {
        Self { channel, performance: format!("performances/{performance_id}") }
    }

    pub(crate) fn rooms(&self) -> WaitingRoomsClient<Channel> {
        WaitingRoomsClient::new(self.channel.clone())
    }

    pub(crate) async fn create(&self, room: v1::WaitingRoom) -> Result<v1::WaitingRoom, Status> {
        let request = v1::CreateWaitingRoomRequest { name: ROOM.into(), waiting_room: Some(room) };
        self.rooms().create_waiting_room(request).await.map(Response::into_inner)
    }

    /// Creates the room, and puts the performance on sale through it.
    pub(crate) async fn open(&self, room: v1::WaitingRoom) {
        self.create(room).await.expect("a valid room");
        self.set_phase(phase_with_room()).await.expect("the performance joins the room");
    }

    pub(crate) async fn set_phase(&self, phase: v1::SalePhase) -> Result<(), Status> {
        let name = self.performance.clone();
        let request = v1::UpdatePerformanceRequest {
            performance: Some(v1::Performance { name, phases: vec![phase], ..Default::default() }),
            update_mask: Some(prost_types::FieldMask { paths: vec!["phases".into()] }),
            request_id: request_id(),
            ..Default::default()
        };
        AdminClient::new(self.channel.clone()).update_performance(request).await.map(drop)
    }

    pub(crate) async fn update(&self, field: &str, room: v1::WaitingRoom) -> Result<v1::WaitingRoom, Status> {
        let update_mask = Some(prost_types::FieldMask { paths: vec![field.into()] });
        let request =
            v1::UpdateWaitingRoomRequest { name: ROOM.into(), waiting_room: Some(room), update_mask };
        self.rooms().update_waiting_room(request).await.map(Response::into_inner)
    }

    /// Moves `draw_time` to now, so that no test races against it.
    pub(crate) async fn make_draw_due(&self) {
        let room = v1::WaitingRoom { draw_time: Some(SystemTime::now().into()), ..Default::default() };
        self.update("draw_time", room).await.expect("the draw is not announced");
    }

    pub(crate) async fn draw_locally(&self) -> Result<v1::QueueDraw, Status> {
        self.rooms()
            .draw_locally(v1::DrawLocallyRequest { name: ROOM.into() })
            .await
            .map(Response::into_inner)
    }

    pub(crate) async fn enter(&self, buyers: &[impl AsRef<str>]) -> Result<Vec<v1::Entrant>, Status> {
        self.enter_with(enter_request(buyers)).await
    }

    pub(crate) async fn enter_with(
        &self,
        request: v1::EnterWaitingRoomRequest,
    ) -> Result<Vec<v1::Entrant>, Status> {
        Ok(self.rooms().enter_waiting_room(request).await?.into_inner().entrants)
    }

    pub(crate) async fn take_turn(&self, buyer: &str) -> Result<v1::Entrant, Status> {
        let performance = self.performance.clone();
        let request = v1::TakeTurnRequest { name: ROOM.into(), buyer_id: buyer.into(), performance };
        self.rooms().take_turn(request).await.map(Response::into_inner)
    }

    /// Takes turns until the buyer has this state.
    pub(crate) async fn until_buyer_is(&self, buyer: &str, state: entrant::State) -> v1::Entrant {
        let look = async || self.take_turn(buyer).await.ok().filter(|entrant| entrant.state() == state);
        eventually(&format!("{buyer} is {state:?}"), look).await
    }

    /// Takes turns for 20 ticks, none of which may admit the buyer.
    pub(crate) async fn assert_kept_waiting(&self, buyer: &str) {
        let turns = async {
            loop {
                let state = self.take_turn(buyer).await.map(|entrant| entrant.state());
                assert_ne!(state.ok(), Some(entrant::State::Admitted), "{buyer}");
                tokio::time::sleep(TICK).await;
            }
        };
        let _ = tokio::time::timeout(20 * TICK, turns).await;
    }

    pub(crate) async fn status(&self) -> Result<v1::WaitingRoomStatus, Status> {
        let request = v1::GetWaitingRoomStatusRequest { name: ROOM.into() };
        self.rooms().get_waiting_room_status(request).await.map(Response::into_inner)
    }

    pub(crate) async fn until_status(
        &self,
        what: &str,
        is_wanted: impl Fn(&v1::WaitingRoomStatus) -> bool,
    ) -> v1::WaitingRoomStatus {
        eventually(what, async || self.status().await.ok().filter(&is_wanted)).await
    }

    pub(crate) async fn until_room_is(&self, state: RoomState) -> v1::WaitingRoomStatus {
        self.until_status(&format!("the room is {state:?}"), |status| status.state() == state).await
    }
}
