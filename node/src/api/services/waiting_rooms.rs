//! The `WaitingRooms` service. It checks names and permissions; the core checks settings and grades.

use std::sync::Arc;

use earlybird_core::access_codes::describe_use;
use earlybird_core::members::stored_buyer_id;
use earlybird_persistence::{AccessCodeUse, BuyerId, PerformanceId};
use earlybird_proto::v1;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};

const ROOMS: Listing = Listing { name: "waiting rooms", size_default: 100, size_max: 1_000 };
/// The most buyers in one `EnterWaitingRoom`.
const BUYERS_MAX: usize = 1_000;

/// Checks the field `name`, and that the caller may see the room. Returns the room's id.
fn see_room<'n>(caller: &Caller, name: &'n str) -> Result<&'n str, Problem> {
    let id = names::waiting_room("name", name)?;
    caller.may_see(id)?;
    Ok(id)
}

/// Checks the fields `buyer_id` and `performance`, and that the caller may act for that buyer in that performance.
fn check_turn(
    caller: &Caller,
    buyer_id: String,
    performance: &str,
) -> Result<(BuyerId, PerformanceId), Problem> {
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
) -> Result<Option<AccessCodeUse>, Problem> {
    let Some(key) = validate::access_code("access_code", typed)? else { return Ok(None) };
    let [buyer] = buyers else {
        return Err(Problem::invalid_field("access_code", "needs exactly one of buyer_ids"));
    };
    let performance = names::performance("performance", performance)?;
    caller.may_act_in(performance, buyer.as_str())?;
    Ok(Some(describe_use(&performance.into(), buyer.as_str(), &key, true)))
}

impl Api {
    /// Checks that the caller may act for these buyers in a room. The performance of a browser session must have joined the room.
    async fn may_act_in_room(&self, caller: &Caller, room: &str, buyers: &[BuyerId]) -> Result<(), Problem> {
        let Some(performance) = caller.only_performance() else {
            return buyers.iter().try_for_each(|buyer| caller.may_act_for(buyer.as_str()));
        };
        buyers.iter().try_for_each(|buyer| caller.may_act_in(performance, buyer.as_str()))?;
        if self.has_joined(room, &names::of_performance(performance)).await? {
            return Ok(());
        }
        let message = "the session is for a performance that has not joined the waiting room";
        Err(Problem::new(Reason::PermissionDenied, message))
    }

    /// The status is in memory, so a crowd costs the store nothing. Only the store knows a performance that has just joined.
    async fn has_joined(&self, room: &str, performance: &str) -> Result<bool, Problem> {
        let rooms = &self.node.waiting_rooms;
        Ok(rooms.get_status(room).await?.dates.iter().any(|date| date.performance == performance)
            || rooms.get_room(room).await?.performances.iter().any(|joined| joined == performance))
    }

    pub(super) async fn create_waiting_room(
        &self,
        caller: &Caller,
        request: v1::CreateWaitingRoomRequest,
    ) -> Result<v1::WaitingRoom, Problem> {
        let v1::CreateWaitingRoomRequest { name, waiting_room } = request;
        let room = see_room(caller, &name)?;
        Ok(self.node.waiting_rooms.create_room(room, waiting_room.unwrap_or_default()).await?)
    }

    pub(super) async fn get_waiting_room(
        &self,
        caller: &Caller,
        request: v1::GetWaitingRoomRequest,
    ) -> Result<v1::WaitingRoom, Problem> {
        Ok(self.node.waiting_rooms.get_room(see_room(caller, &request.name)?).await?)
    }

    pub(super) async fn list_waiting_rooms(
        &self,
        caller: &Caller,
        request: v1::ListWaitingRoomsRequest,
    ) -> Result<v1::ListWaitingRoomsResponse, Problem> {
        let (size, after) = ROOMS.check_page("", request.page_size, &request.page_token)?;
        let listed = self.node.waiting_rooms.list_rooms(caller.organiser(), after.as_deref(), size + 1).await;
        let mut waiting_rooms = listed?;
        let id_of =
            |room: &v1::WaitingRoom| names::waiting_room_in(&room.name).unwrap_or_default().to_owned();
        let next_page_token = ROOMS.cut_page("", &mut waiting_rooms, size, id_of);
        Ok(v1::ListWaitingRoomsResponse { waiting_rooms, next_page_token })
    }

    pub(super) async fn update_waiting_room(
        &self,
        caller: &Caller,
        request: v1::UpdateWaitingRoomRequest,
    ) -> Result<v1::WaitingRoom, Problem> {
        let v1::UpdateWaitingRoomRequest { name, waiting_room, update_mask } = request;
        let (room, paths) = (see_room(caller, &name)?, update_mask.unwrap_or_default().paths);
        Ok(self.node.waiting_rooms.update_room(room, waiting_room.unwrap_or_default(), paths).await?)
    }

    pub(super) async fn delete_waiting_room(
        &self,
        caller: &Caller,
        request: v1::DeleteWaitingRoomRequest,
    ) -> Result<v1::DeleteWaitingRoomResponse, Problem> {
        let deleted = self.node.waiting_rooms.delete_room(see_room(caller, &request.name)?).await;
        Ok(deleted.map(|()| v1::DeleteWaitingRoomResponse {})?)
    }

    /// The status is public, so every browser session may read it.
    pub(super) async fn get_waiting_room_status(
        &self,
        caller: &Caller,
        request: v1::GetWaitingRoomStatusRequest,
    ) -> Result<v1::WaitingRoomStatus, Problem> {
        let status = self.node.waiting_rooms.get_status(see_room(caller, &request.name)?).await;
        Ok(status.map(Arc::unwrap_or_clone)?)
    }

    pub(super) async fn enter_waiting_room(
        &self,
        caller: &Caller,
        request: v1::EnterWaitingRoomRequest,
    ) -> Result<v1::EnterWaitingRoomResponse, Problem> {
        let room = see_room(caller, &request.name)?;
        let buyers = check_buyers(request.buyer_ids)?;
        let code = check_access_code(caller, &request.access_code, &request.performance, &buyers)?;
        self.may_act_in_room(caller, room, &buyers).await?;
        let entered = self.node.waiting_rooms.enter(room, buyers, request.rejoin, code).await;
        Ok(entered.map(|entrants| v1::EnterWaitingRoomResponse { entrants })?)
    }

    pub(super) async fn take_turn(
        &self,
        caller: &Caller,
        request: v1::TakeTurnRequest,
    ) -> Result<v1::Entrant, Problem> {
        let room = see_room(caller, &request.name)?;
        let (buyer, performance) = check_turn(caller, request.buyer_id, &request.performance)?;
        Ok(self.node.waiting_rooms.take_turn(room, buyer, performance).await?)
    }

    pub(super) async fn leave_waiting_room(
        &self,
        caller: &Caller,
        request: v1::LeaveWaitingRoomRequest,
    ) -> Result<v1::Entrant, Problem> {
        let room = see_room(caller, &request.name)?;
        let buyer = BuyerId::from(&*validate::buyer(request.buyer_id)?.0);
        self.may_act_in_room(caller, room, std::slice::from_ref(&buyer)).await?;
        Ok(self.node.waiting_rooms.leave(room, buyer).await?)
    }

    pub(super) async fn admit_buyer(
        &self,
        caller: &Caller,
        request: v1::AdmitBuyerRequest,
    ) -> Result<v1::Entrant, Problem> {
        let room = see_room(caller, &request.name)?;
        let (buyer, performance) = check_turn(caller, request.buyer_id, &request.performance)?;
        Ok(self.node.waiting_rooms.admit_buyer(room, buyer, performance).await?)
    }

    pub(super) async fn draw_locally(
        &self,
        caller: &Caller,
        request: v1::DrawLocallyRequest,
    ) -> Result<v1::QueueDraw, Problem> {
        Ok(self.node.waiting_rooms.draw_locally(see_room(caller, &request.name)?).await?)
    }
}
