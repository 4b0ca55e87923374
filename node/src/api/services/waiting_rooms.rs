//! The `WaitingRooms` service. It checks names and permissions; the core checks settings and grades.

use std::sync::Arc;

use earlybird_core::access_codes::describe_use;
use earlybird_core::members::stored_buyer_id;
use earlybird_persistence::{AccessCodeUse, BuyerId, PerformanceId};
use earlybird_proto::v1::{self, waiting_rooms_server::WaitingRooms};
use tonic::{Request, Response, Status};

use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};
use crate::api::{Api, Services};

const ROOMS: Listing = Listing { name: "waiting rooms", size_default: 100, size_max: 1_000 };
/// The most buyers in one `EnterWaitingRoom`.
const BUYERS_MAX: usize = 1_000;

/// Checks the field `name`, and that the caller may see the room. Returns the room's id.
fn see_room<'n>(caller: &Caller, name: &'n str) -> Result<&'n str, Problem> {
    let id = names::waiting_room("name", name)?;
    caller.may_see(id)?;
    Ok(id)
}

fn split_request<T>(request: Request<T>) -> (Caller, T) {
    (Caller::of_request(&request), request.into_inner())
}

/// Checks the fields `buyer_id` and `performance`, and that the caller may act for that buyer in that performance.
fn check_turn(
    caller: &Caller,
    buyer_id: String,
    performance: &str,
) -> Result<(BuyerId, PerformanceId), Status> {
    let buyer = validate::buyer(buyer_id)?;
    let performance = names::performance("performance", performance)?;
    caller.may_act_in(performance, &buyer.0)?;
    Ok((BuyerId::from(&*buyer.0), performance.into()))
}

fn check_buyers(buyer_ids: Vec<String>) -> Result<Vec<BuyerId>, Problem> {
    if !(1..=BUYERS_MAX).contains(&buyer_ids.len()) {
        let what = format!("has {} entries; 1 to {BUYERS_MAX} are needed", buyer_ids.len());
        return Err(Problem::invalid_field("buyer_ids", what));
    }
    let check_buyer = |(index, id): (usize, String)| match validate::buyer_form(&id) {
        Ok(()) => Ok(stored_buyer_id(id).into_owned().into()),
        Err(what) => {
            Err(Problem::new(Reason::InvalidField, "").with_field(format!("buyer_ids[{index}]"), what))
        }
    };
    buyer_ids.into_iter().enumerate().map(check_buyer).collect()
}

/// Checks the fields `access_code` and `performance`. None if the request has no code.
fn check_access_code(
    caller: &Caller,
    typed: &str,
    performance: &str,
    buyers: &[BuyerId],
) -> Result<Option<AccessCodeUse>, Status> {
    let Some(key) = validate::access_code("access_code", typed)? else { return Ok(None) };
    let [buyer] = buyers else {
        return Err(Problem::invalid_field("access_code", "needs exactly one of buyer_ids").into());
    };
    let performance = names::performance("performance", performance)?;
    caller.may_act_in(performance, buyer.as_str())?;
    Ok(Some(describe_use(&performance.into(), buyer.as_str(), &key, true)))
}

impl Api {
    /// Checks that the caller may act for these buyers in a room. The performance of a browser session must have joined the room.
    async fn may_act_in_room(&self, caller: &Caller, room: &str, buyers: &[BuyerId]) -> Result<(), Status> {
        let Some(performance) = caller.only_performance() else {
            return buyers.iter().try_for_each(|buyer| caller.may_act_for(buyer.as_str()));
        };
        buyers.iter().try_for_each(|buyer| caller.may_act_in(performance, buyer.as_str()))?;
        if self.has_joined(room, &names::of_performance(performance)).await? {
            return Ok(());
        }
        let message = "the session is for a performance that has not joined the waiting room";
        Err(Problem::new(Reason::PermissionDenied, message).into())
    }

    /// The status is in memory, so a crowd costs the store nothing. Only the store knows a performance that has just joined.
    async fn has_joined(&self, room: &str, performance: &str) -> Result<bool, Problem> {
        let rooms = &self.node.waiting_rooms;
        Ok(rooms.get_status(room).await?.dates.iter().any(|date| date.performance == performance)
            || rooms.get_room(room).await?.performances.iter().any(|joined| joined == performance))
    }
}

fn respond<T>(result: Result<T, impl Into<Problem>>) -> Result<Response<T>, Status> {
    result.map(Response::new).map_err(|error| error.into().into())
}

impl WaitingRooms for Services {
    async fn create_waiting_room(
        &self,
        request: Request<v1::CreateWaitingRoomRequest>,
    ) -> Result<Response<v1::WaitingRoom>, Status> {
        let (caller, v1::CreateWaitingRoomRequest { name, waiting_room }) = split_request(request);
        let room = see_room(&caller, &name)?;
        respond(self.0.node.waiting_rooms.create_room(room, waiting_room.unwrap_or_default()).await)
    }

    async fn get_waiting_room(
        &self,
        request: Request<v1::GetWaitingRoomRequest>,
    ) -> Result<Response<v1::WaitingRoom>, Status> {
        let (caller, request) = split_request(request);
        respond(self.0.node.waiting_rooms.get_room(see_room(&caller, &request.name)?).await)
    }

    async fn list_waiting_rooms(
        &self,
        request: Request<v1::ListWaitingRoomsRequest>,
    ) -> Result<Response<v1::ListWaitingRoomsResponse>, Status> {
        let (caller, request) = split_request(request);
        let (size, after) = ROOMS.check_page("", request.page_size, &request.page_token)?;
        let listed =
            self.0.node.waiting_rooms.list_rooms(caller.organiser(), after.as_deref(), size + 1).await;
        let mut waiting_rooms = listed.map_err(Problem::from)?;
        let id_of =
            |room: &v1::WaitingRoom| names::waiting_room_in(&room.name).unwrap_or_default().to_owned();
        let next_page_token = ROOMS.cut_page("", &mut waiting_rooms, size, id_of);
        Ok(Response::new(v1::ListWaitingRoomsResponse { waiting_rooms, next_page_token }))
    }

    async fn update_waiting_room(
        &self,
        request: Request<v1::UpdateWaitingRoomRequest>,
    ) -> Result<Response<v1::WaitingRoom>, Status> {
        let (caller, v1::UpdateWaitingRoomRequest { name, waiting_room, update_mask }) =
            split_request(request);
        let (room, paths) = (see_room(&caller, &name)?, update_mask.unwrap_or_default().paths);
        respond(self.0.node.waiting_rooms.update_room(room, waiting_room.unwrap_or_default(), paths).await)
    }

    async fn delete_waiting_room(
        &self,
        request: Request<v1::DeleteWaitingRoomRequest>,
    ) -> Result<Response<v1::DeleteWaitingRoomResponse>, Status> {
        let (caller, request) = split_request(request);
        let deleted = self.0.node.waiting_rooms.delete_room(see_room(&caller, &request.name)?).await;
        respond(deleted.map(|()| v1::DeleteWaitingRoomResponse {}))
    }

    /// The status is public, so every browser session may read it.
    async fn get_waiting_room_status(
        &self,
        request: Request<v1::GetWaitingRoomStatusRequest>,
    ) -> Result<Response<v1::WaitingRoomStatus>, Status> {
        let (caller, request) = split_request(request);
        let status = self.0.node.waiting_rooms.get_status(see_room(&caller, &request.name)?).await;
        respond(status.map(Arc::unwrap_or_clone))
    }

    async fn enter_waiting_room(
        &self,
        request: Request<v1::EnterWaitingRoomRequest>,
    ) -> Result<Response<v1::EnterWaitingRoomResponse>, Status> {
        let (caller, request) = split_request(request);
        let room = see_room(&caller, &request.name)?;
        let buyers = check_buyers(request.buyer_ids)?;
        let code = check_access_code(&caller, &request.access_code, &request.performance, &buyers)?;
        self.0.may_act_in_room(&caller, room, &buyers).await?;
        let entered = self.0.node.waiting_rooms.enter(room, buyers, request.rejoin, code).await;
        respond(entered.map(|entrants| v1::EnterWaitingRoomResponse { entrants }))
    }

    async fn take_turn(
        &self,
        request: Request<v1::TakeTurnRequest>,
    ) -> Result<Response<v1::Entrant>, Status> {
        let (caller, request) = split_request(request);
        let room = see_room(&caller, &request.name)?;
        let (buyer, performance) = check_turn(&caller, request.buyer_id, &request.performance)?;
        respond(self.0.node.waiting_rooms.take_turn(room, buyer, performance).await)
    }

    async fn leave_waiting_room(
        &self,
        request: Request<v1::LeaveWaitingRoomRequest>,
    ) -> Result<Response<v1::Entrant>, Status> {
        let (caller, request) = split_request(request);
        let room = see_room(&caller, &request.name)?;
        let buyer = BuyerId::from(&*validate::buyer(request.buyer_id)?.0);
        self.0.may_act_in_room(&caller, room, std::slice::from_ref(&buyer)).await?;
        respond(self.0.node.waiting_rooms.leave(room, buyer).await)
    }

    async fn admit_buyer(
        &self,
        request: Request<v1::AdmitBuyerRequest>,
    ) -> Result<Response<v1::Entrant>, Status> {
        let (caller, request) = split_request(request);
        let room = see_room(&caller, &request.name)?;
        let (buyer, performance) = check_turn(&caller, request.buyer_id, &request.performance)?;
        respond(self.0.node.waiting_rooms.admit_buyer(room, buyer, performance).await)
    }

    async fn draw_locally(
        &self,
        request: Request<v1::DrawLocallyRequest>,
    ) -> Result<Response<v1::QueueDraw>, Status> {
        let (caller, request) = split_request(request);
        respond(self.0.node.waiting_rooms.draw_locally(see_room(&caller, &request.name)?).await)
    }
}
