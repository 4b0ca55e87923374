//! Puts a crowd into a waiting room, and checks the numbers that it gets.

use std::time::{Duration, SystemTime};

use anyhow::{Context, ensure};
use earlybird_proto::v1::{
    EnterWaitingRoomRequest, Entrant, GetWaitingRoomStatusRequest, QueueDraw, UpdateWaitingRoomRequest,
    WaitingRoom, WaitingRoomStatus,
};
use futures::{StreamExt as _, stream};
use prost_types::FieldMask;
use tonic::Status;

use crate::command::Names;
use crate::connect::{Wire, timed, waiting_rooms};
use crate::ids::Buyer;

pub const BUYERS_PER_CALL: u32 = 1_000;
pub const CALLS_IN_FLIGHT: usize = 4;
pub(super) const CALL_TIMEOUT: Duration = Duration::from_secs(30);
/// A draw with a beacon takes at least ten seconds.
const DRAW_WAIT_MAX: Duration = Duration::from_secs(60);

/// Enters the buyers `0..count`, and returns what `read` takes from the reply for each. Entering again changes nothing.
///
/// # Errors
/// A call fails.
pub async fn enter_all(
    wire: &Wire,
    room: &str,
    count: u32,
    id_of: impl Fn(u32) -> String,
    read: fn(&Entrant) -> u32,
) -> anyhow::Result<Vec<u32>> {
    let enter = |first: u32| {
        let buyer_ids = (first..count.min(first + BUYERS_PER_CALL)).map(&id_of).collect();
        let request = EnterWaitingRoomRequest { name: room.to_owned(), buyer_ids, ..Default::default() };
        let mut client = waiting_rooms(wire);
        async move { client.enter_waiting_room(timed(request, CALL_TIMEOUT)).await }
    };
    let mut replies =
        stream::iter((0..count).step_by(BUYERS_PER_CALL as usize)).map(enter).buffered(CALLS_IN_FLIGHT);
    let mut values = Vec::with_capacity(count as usize);
    while let Some(reply) = replies.next().await {
        values.extend(reply.context("buyers could not enter the room")?.get_ref().entrants.iter().map(read));
    }
    ensure!(values.len() == count as usize, "{count} buyers entered, and the replies name {}", values.len());
    Ok(values)
}

/// # Errors
/// The call fails.
pub async fn read_status(wire: Wire, name: String) -> Result<WaitingRoomStatus, Status> {
    let request = timed(GetWaitingRoomStatusRequest { name }, CALL_TIMEOUT);
    Ok(waiting_rooms(&wire).get_waiting_room_status(request).await?.into_inner())
}

/// Enters all buyers, has the draw take place, and returns each buyer's number as the node tells it.
pub(super) async fn draw_numbers(
    wire: &Wire,
    room: &str,
    names: &Names,
    count: u32,
) -> anyhow::Result<Vec<u32>> {
    let id_of = |buyer| names.buyer(Buyer(buyer));
    enter_all(wire, room, count, id_of, |entrant| entrant.arrival).await?;
    start_draw(wire, room).await?;
    enter_all(wire, room, count, id_of, |entrant| entrant.number).await
}

/// Has the draw take place now, and waits for its result.
pub(crate) async fn start_draw(wire: &Wire, room: &str) -> anyhow::Result<QueueDraw> {
    let request = UpdateWaitingRoomRequest {
        name: room.to_owned(),
        waiting_room: Some(WaitingRoom { draw_time: Some(SystemTime::now().into()), ..Default::default() }),
        update_mask: Some(FieldMask { paths: vec!["draw_time".into()] }),
    };
    waiting_rooms(wire).update_waiting_room(request).await.context("the time of the draw was not set")?;
    let wait_for_draw = async {
        loop {
            if let Some(draw) = read_status(wire.clone(), room.to_owned())
                .await?
                .draw
                .filter(|draw| !draw.randomness.is_empty())
            {
                return anyhow::Ok(draw);
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(DRAW_WAIT_MAX, wait_for_draw)
        .await
        .context("the draw did not end within a minute")?
}

/// Describes the first fault, unless `numbers` has each number from 1 to its length once.
pub fn check_numbers(numbers: &[u32]) -> Option<String> {
    let mut is_given = vec![false; numbers.len()];
    numbers.iter().find_map(|&number| match is_given.get_mut((number as usize).wrapping_sub(1)) {
        Some(is_given) => {
            std::mem::replace(is_given, true).then(|| format!("number {number} was given twice"))
        }
        None => Some(format!("number {number} was given, although {} buyers entered", numbers.len())),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_and_missing_numbers_are_found() {
        assert_eq!(check_numbers(&[3, 1, 2]), None);
        assert_eq!(check_numbers(&[2, 1, 2]).unwrap(), "number 2 was given twice");
        assert!(check_numbers(&[0, 1]).is_some() && check_numbers(&[1, 3]).is_some());
    }
}
