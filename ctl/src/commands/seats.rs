//! `block` and `unblock`: seats by what is written on them.

use std::collections::{BTreeSet, HashMap};

use earlybird_proto::Reason;
use earlybird_proto::v1::{BlockSeatsRequest, ListSeatsRequest, Seat, UnblockSeatsRequest};
use tonic::Status;
use tonic_types::StatusExt as _;
use uuid::Uuid;

use super::catalog::read_performance;
use super::pages::read_all;
use super::target::Target;
use crate::cli::{Manner, SeatChoice};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::Output;
use crate::rows::{ChosenSeats, label_seats};
use crate::spelling::suggest;

/// The most that a page may have.
const PAGE_SIZE: i32 = 10_000;

pub(crate) async fn block(
    on: &Node,
    manner: Manner,
    typed: &str,
    choice: &SeatChoice,
) -> Result<(), Failure> {
    let target = Target::find(on, typed).await?;
    let chosen = choose_seats(on, &target, choice).await?;
    let labels = label_seats(&chosen[&target.performances()[0]]);
    confirm(manner, &format!("Take {} out of the sale of {}?", labels.join("; "), target.describe()))?;
    let block = async |performance: &str| {
        let seats = &chosen[performance];
        let request = BlockSeatsRequest {
            performance: performance.to_owned(),
            seats: seats.iter().map(|seat| seat.seat).collect(),
            request_id: Uuid::new_v4().to_string(),
        };
        let blocked = on.call(request).await;
        blocked.map_err(|status| name_seats(status, seats))?;
        Ok(ChosenSeats::blocked(performance, seats))
    };
    target.change_each(manner.output, &[Reason::PerformanceCancelled], block).await.map(drop)
}

pub(crate) async fn unblock(
    on: &Node,
    output: Output,
    typed: &str,
    choice: &SeatChoice,
) -> Result<(), Failure> {
    let target = Target::find(on, typed).await?;
    let chosen = choose_seats(on, &target, choice).await?;
    let unblock = async |performance: &str| {
        let seats = &chosen[performance];
        let request = UnblockSeatsRequest {
            performance: performance.to_owned(),
            seats: seats.iter().map(|seat| seat.seat).collect(),
            request_id: Uuid::new_v4().to_string(),
        };
        let unblocked = on.call(request).await;
        unblocked.map_err(|status| name_seats(status, seats))?;
        Ok(ChosenSeats::unblocked(performance, seats))
    };
    target.change_each(output, &[Reason::PerformanceCancelled], unblock).await.map(drop)
}

/// For each performance, the seats of its venue that fit the choice.
async fn choose_seats(
    on: &Node,
    target: &Target,
    choice: &SeatChoice,
) -> Result<HashMap<String, Vec<Seat>>, Failure> {
    let (mut venues, mut chosen) = (HashMap::new(), HashMap::new());
    for performance in target.performances() {
        let venue = read_performance(on, performance).await?.venue;
        if !venues.contains_key(&venue) {
            venues.insert(venue.clone(), read_seats(on, venue.clone()).await?);
        }
        let seats: Vec<Seat> = venues[&venue].iter().filter(|seat| choice.includes(seat)).cloned().collect();
        if seats.is_empty() {
            return Err(explain_no_seat(performance, &venues[&venue], choice));
        }
        chosen.insert(performance.clone(), seats);
    }
    Ok(chosen)
}

/// The error for a choice that fits none of the venue's seats.
pub(super) fn explain_no_seat(performance: &str, all: &[Seat], choice: &SeatChoice) -> Failure {
    let text = format!("{} has no such seat", short(performance));
    let zones: BTreeSet<&str> = all.iter().map(|seat| seat.zone.as_str()).collect();
    let Some(zone) = choice.zone.as_deref().filter(|zone| !zones.contains(zone)) else {
        return Failure::failed(text);
    };
    let hint = suggest(zone, zones.iter().copied())
        .unwrap_or_else(|| format!("the zones are {}", Vec::from_iter(zones).join(", ")));
    Failure::failed(format!("{text}: there is no zone {zone}; {hint}"))
}

/// All seats of a venue.
pub(super) async fn read_seats(on: &Node, venue: String) -> Result<Vec<Seat>, Failure> {
    read_all(on, ListSeatsRequest { parent: venue, page_size: PAGE_SIZE, ..Default::default() }).await
}

/// A refusal with the seats that it is about, as people know them.
pub(super) fn name_seats(status: Status, seats: &[Seat]) -> Failure {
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
    use earlybird_proto::ERROR_DOMAIN;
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
