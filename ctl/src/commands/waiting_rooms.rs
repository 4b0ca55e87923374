//! `waiting-rooms`: their status, and the operator's controls. `apply` creates them.

use earlybird_proto::v1::{
    AdmitBuyerRequest, DeleteWaitingRoomRequest, DrawLocallyRequest, GetWaitingRoomRequest,
    GetWaitingRoomStatusRequest, ListWaitingRoomsRequest, UpdateWaitingRoomRequest, WaitingRoom,
    WaitingRoomStatus,
};
use prost_types::FieldMask;

use super::pages::read_first;
use super::retry::call_until_known;
use crate::cli::{Manner, RoomChoice, WaitingRoomsCommand};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::{id_of, short};
use crate::output::{Listing, Output};
use crate::rows::{AdmittedBuyer, CompletedDraw, DeletedRoom, RoomReport, RoomRow};

pub(super) async fn waiting_rooms(
    on: &Node,
    manner: Manner,
    command: WaitingRoomsCommand,
) -> Result<(), Failure> {
    let output = manner.output;
    match command {
        WaitingRoomsCommand::List(rows) => {
            let rooms = read_first(on, rows, ListWaitingRoomsRequest::default()).await?;
            let rows = rooms.into_iter().map(RoomRow::from).collect();
            output.print(&Listing::new(rows, "no waiting rooms; a sale file creates them"))
        }
        WaitingRoomsCommand::Status(RoomChoice { room }) => {
            output.print(&RoomReport(read_status(on, &room).await?))
        }
        WaitingRoomsCommand::Pause(RoomChoice { room }) => {
            confirm(manner, &format!("Stop the admissions of {}?", id_of(&room)))?;
            update(on, output, room, "paused", WaitingRoom { paused: true, ..Default::default() }).await
        }
        WaitingRoomsCommand::Resume(RoomChoice { room }) => {
            update(on, output, room, "paused", WaitingRoom::default()).await
        }
        WaitingRoomsCommand::Cap { choice, per_minute } => {
            let capped = WaitingRoom { admissions_per_minute_max: per_minute, ..Default::default() };
            update(on, output, choice.room, "admissions_per_minute_max", capped).await
        }
        WaitingRoomsCommand::Admit { choice, buyer, performance } => {
            admit(on, manner, choice.room, buyer, performance).await
        }
        WaitingRoomsCommand::DrawLocally(RoomChoice { room }) => draw_locally(on, manner, room).await,
        WaitingRoomsCommand::Delete(RoomChoice { room }) => {
            confirm(manner, &format!("Delete {} with its queue and its draw for good?", id_of(&room)))?;
            let request = DeleteWaitingRoomRequest { name: room.clone() };
            on.call(request).await?;
            output.print(&DeletedRoom { name: room })
        }
    }
}

pub(super) async fn read_status(on: &Node, room: &str) -> Result<WaitingRoomStatus, Failure> {
    let request = GetWaitingRoomStatusRequest { name: room.to_owned() };
    Ok(call_until_known(on, &request).await?)
}

async fn update(
    on: &Node,
    output: Output,
    name: String,
    field: &str,
    values: WaitingRoom,
) -> Result<(), Failure> {
    let update_mask = Some(FieldMask { paths: vec![field.to_owned()] });
    let request = UpdateWaitingRoomRequest { name, waiting_room: Some(values), update_mask };
    output.print(&RoomRow::from(call_until_known(on, &request).await?))
}

async fn admit(
    on: &Node,
    manner: Manner,
    name: String,
    buyer_id: String,
    performance: Option<String>,
) -> Result<(), Failure> {
    let performance = match performance {
        Some(performance) => performance,
        None => find_only_performance(on, &name).await?,
    };
    confirm(manner, &format!("Admit {buyer_id} to {}, ahead of the queue?", short(&performance)))?;
    let request = AdmitBuyerRequest { name, buyer_id, performance };
    manner.output.print(&AdmittedBuyer::from(call_until_known(on, &request).await?))
}

async fn find_only_performance(on: &Node, name: &str) -> Result<String, Failure> {
    let request = GetWaitingRoomRequest { name: name.to_owned() };
    let room = on.call(request).await?;
    match room.performances.as_slice() {
        [only] => Ok(only.clone()),
        [] => Err(Failure::failed(format!("no performance names the waiting room {}", id_of(name)))),
        several => {
            let ids: Vec<String> = several.iter().map(|name| short(name)).collect();
            Err(Failure::usage(format!("choose a performance with --for: {}", ids.join(", "))))
        }
    }
}

async fn draw_locally(on: &Node, manner: Manner, name: String) -> Result<(), Failure> {
    confirm(
        manner,
        &format!("Draw the numbers of {} locally? Buyers cannot verify this draw.", id_of(&name)),
    )?;
    let request = DrawLocallyRequest { name };
    let draw = call_until_known(on, &request).await?;
    if draw.beacon.is_some() {
        eprintln!("The beacon's draw was complete already, so nothing was changed.");
    }
    manner.output.print(&CompletedDraw::from(draw))
}
