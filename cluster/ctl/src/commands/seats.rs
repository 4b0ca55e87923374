//! `block` and `unblock`: seats by what is written on them.

use std::collections::HashMap;

use earlybird_proto::v1::{
    BlockSeatsRequest, GetPerformanceRequest, ListSeatsRequest, Seat, UnblockSeatsRequest,
};
use tonic::Status;
use tonic_types::StatusExt as _;
use uuid::Uuid;

use crate::cli::{Manner, SeatChoice};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::Output;
use crate::rows::{ChosenSeats, label_seats};

/// The most that a page may have.
const PAGE_SIZE: i32 = 10_000;

pub(crate) async fn block(
    on: &Node,
    manner: Manner,
    performance: &str,
    choice: &SeatChoice,
) -> Result<(), Failure> {
    let seats = choose_seats(on, performance, choice).await?;
    let labels = label_seats(&seats);
    confirm(manner, &format!("Take {} out of the sale of {}?", labels.join("; "), short(performance)))?;
    let request = BlockSeatsRequest {
        performance: performance.to_owned(),
        seats: seats.iter().map(|seat| seat.seat).collect(),
        request_id: Uuid::new_v4().to_string(),
    };
    let blocked = on.admin().block_seats(on.quick(request)).await;
    blocked.map_err(|status| name_seats(status, &seats))?;
    manner.output.print(&ChosenSeats::blocked(performance, &seats))
}

pub(crate) async fn unblock(
    on: &Node,
    output: Output,
    performance: &str,
    choice: &SeatChoice,
) -> Result<(), Failure> {
    let seats = choose_seats(on, performance, choice).await?;
    let request = UnblockSeatsRequest {
        performance: performance.to_owned(),
        seats: seats.iter().map(|seat| seat.seat).collect(),
        request_id: Uuid::new_v4().to_string(),
    };
    let unblocked = on.admin().unblock_seats(on.quick(request)).await;
    unblocked.map_err(|status| name_seats(status, &seats))?;
    output.print(&ChosenSeats::unblocked(performance, &seats))
}

/// The seats of the performance's venue that fit the choice.
pub(super) async fn choose_seats(
    on: &Node,
    performance: &str,
    choice: &SeatChoice,
) -> Result<Vec<Seat>, Failure> {
    let request = GetPerformanceRequest { name: performance.to_owned() };
    let venue = on.catalog().get_performance(on.quick(request)).await?.into_inner().venue;
    let mut seats = read_seats(on, venue).await?;
    seats.retain(|seat| choice.includes(seat));
    if seats.is_empty() {
        return Err(Failure::failed(format!("{} has no such seat", short(performance))));
    }
    Ok(seats)
}

/// All seats of a venue.
pub(super) async fn read_seats(on: &Node, venue: String) -> Result<Vec<Seat>, Failure> {
    let mut request = ListSeatsRequest { parent: venue, page_size: PAGE_SIZE, ..Default::default() };
    let mut seats = Vec::new();
    loop {
        let page = on.catalog().list_seats(on.quick(request.clone())).await?.into_inner();
        seats.extend(page.seats);
        if page.next_page_token.is_empty() {
            return Ok(seats);
        }
        request.page_token = page.next_page_token;
    }
}

/// A refusal with the seats that it is about, as people know them.
fn name_seats(status: Status, seats: &[Seat]) -> Failure {
    let Some(info) = status.get_details_error_info() else { return status.into() };
    let by_number: HashMap<String, &Seat> = seats.iter().map(|seat| (seat.seat.to_string(), seat)).collect();
    let named = info.metadata.get("seats").map(|named| named.split(',')).into_iter().flatten();
    let named: Vec<Seat> =
        named.filter_map(|number| by_number.get(number)).map(|seat| (*seat).clone()).collect();
    if named.is_empty() {
        return status.into();
    }
    Failure::failed(format!("{} ({}): {}", status.message(), info.reason, label_seats(&named).join("; ")))
}

#[cfg(test)]
mod tests {
    use earlybird_proto::{ERROR_DOMAIN, Reason};
    use tonic_types::ErrorDetails;

    use super::*;

    #[test]
    fn a_refusal_names_seats_as_people_do() {
        let seat = |seat: u32| Seat {
            seat,
            zone: "Stalls".into(),
            row: "B".into(),
            number: (seat + 1).to_string(),
            ..Default::default()
        };
        let seats: Vec<Seat> = (4..9).map(seat).collect();
        let reason = Reason::SeatNotFree;
        let metadata = [("seats".to_owned(), "5,7".to_owned())];
        let details = ErrorDetails::with_error_info(reason.as_str_name(), ERROR_DOMAIN, metadata);
        let status = Status::with_error_details(reason.code(), "they are not free", details);
        let expected = "they are not free (SEAT_NOT_FREE): Stalls, row B: 6, 8";
        assert_eq!(name_seats(status, &seats), Failure::failed(expected));
    }
}
