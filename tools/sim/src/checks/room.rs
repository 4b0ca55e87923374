//! Queue numbers are durable, stable and unique, and follow the published draw (I21).

use earlybird_proto::v1::entrant::State;
use earlybird_proto::{Reason, v1};
use ring::digest::{SHA256, digest};

use super::allowances::Allowances;
use super::evidence::names_buyer;
use super::records::Records;
use crate::describe::describe_attempt;
use crate::methods::{Request, message};
use crate::told::{Attempt, Call};

/// An answer about one buyer. One who is not found has no arrival.
pub(super) type Sighting<'r> = (&'r Call, &'r Attempt, v1::Entrant);

/// In the order of their ends.
pub(super) fn list_sightings<'r>(records: &'r Records<'_>) -> Vec<Sighting<'r>> {
    let mut sightings = Vec::new();
    for (call, attempt) in records.attempts() {
        let entrants = match &*call.request {
            Request::TakeTurn(sent)
                if attempt.refusal().is_some_and(|failure| failure.reason == Reason::EntrantNotFound) =>
            {
                vec![message!(Entrant { buyer_id: sent.buyer_id.clone() })]
            }
            Request::EnterWaitingRoom(_) => {
                attempt.reply::<v1::EnterWaitingRoomResponse>().unwrap_or_default().entrants
            }
            Request::TakeTurn(_) | Request::LeaveWaitingRoom(_) | Request::AdmitBuyer(_) => attempt.replies(),
            _ => continue,
        };
        sightings.extend(
            entrants
                .into_iter()
                .filter(|entrant| !records.outside.is_erased(&entrant.buyer_id))
                .map(|entrant| (call, attempt, entrant)),
        );
    }
    sightings.sort_by_key(|(_, attempt, _)| attempt.ended);
    sightings
}

/// Whether a call had asked for a new number or an admission for the buyer by the end of an attempt.
pub(super) fn has_rejoined(records: &Records<'_>, buyer: &str, attempt: &Attempt) -> bool {
    records.told.calls.iter().filter(|call| call.first_sent < attempt.ended).any(|call| {
        match &*call.request {
            Request::EnterWaitingRoom(sent) => sent.rejoin && names_buyer(call, buyer),
            Request::AdmitBuyer(sent) => sent.buyer_id == buyer,
            _ => false,
        }
    })
}

pub(super) fn check_numbers(records: &Records<'_>, allowances: &Allowances) -> Vec<String> {
    let (Some(room), mut violations) = (&records.sale().room, Vec::new()) else { return Vec::new() };
    let statuses =
        records.attempts().filter(|(call, _)| matches!(*call.request, Request::GetWaitingRoomStatus(_)));
    let draw = statuses
        .filter_map(|(_, attempt)| attempt.reply::<v1::WaitingRoomStatus>()?.draw)
        .filter(|draw| !draw.randomness.is_empty())
        .last();
    // The latest answer about each arrival that no failover can have undone.
    let mut known: std::collections::BTreeMap<u32, Sighting<'_>> = Default::default();
    for (call, attempt, entrant) in list_sightings(records) {
        let mut report =
            |fault: String| violations.push(format!("I21: {fault}: {}", describe_attempt(call, attempt)));
        if let Request::EnterWaitingRoom(sent) = &*call.request {
            let is_eligible = room.grades.is_empty()
                || room.grades.contains(&records.outside.find_grade(
                    &entrant.buyer_id,
                    "",
                    &sent.access_code,
                ));
            let may_be_inside =
                records.entrants.contains(&entrant.buyer_id) || records.sale().may_lose_commits;
            if if entrant.state() == State::NotEligible {
                is_eligible
            } else {
                !is_eligible && !may_be_inside
            } {
                report(format!("the room's grades give {} another answer", entrant.buyer_id));
            }
        }
        let is_fresh = !allowances.may_be_stale(attempt) && entrant.state() != State::NotEligible;
        let clash = known.values().find(|(_, before, earlier)| {
            let (is_own, is_later) =
                (earlier.buyer_id == entrant.buyer_id, is_fresh && before.ended < attempt.sent);
            if entrant.arrival == earlier.arrival {
                return !is_own
                    || earlier.number > 0
                        && entrant.number != earlier.number
                        && (is_later || entrant.number > 0);
            }
            let is_moved = if entrant.arrival < earlier.arrival {
                is_own && is_later
            } else {
                is_own && !has_rejoined(records, &entrant.buyer_id, attempt)
            };
            entrant.number > 0 && entrant.number == earlier.number || is_moved
        });
        if let Some((earlier_call, earlier, _)) = clash {
            report(format!("after {}, numbers clash", describe_attempt(earlier_call, earlier)));
        }
        // The clients' calls do not show when a room has noticed a failover.
        if entrant.arrival == 0 || allowances.failovers().any(|fault| fault.from < attempt.ended) {
            continue;
        }
        if records.entrants.get(entrant.arrival as usize - 1) != Some(&entrant.buyer_id) {
            report(format!("the room's log lacks arrival {}", entrant.arrival));
        }
        let is_new = known.get(&entrant.arrival).is_none_or(|(.., earlier)| earlier.number != entrant.number);
        let number = match &draw {
            Some(draw) if is_new && !records.sale().may_lose_commits => {
                find_drawn_number(&room.name, draw, entrant.arrival)
            }
            _ if room.draw_time.is_none() => entrant.arrival,
            _ => entrant.number,
        };
        if entrant.number != number && (entrant.number > 0 || room.draw_time.is_none()) {
            report(format!("arrival {} must have the number {number}", entrant.arrival));
        }
        if is_fresh && is_new {
            known.insert(entrant.arrival, (call, attempt, entrant));
        }
    }
    violations
}

/// As `QueueDraw` in `waiting_rooms.proto` defines it.
fn find_drawn_number(room: &str, draw: &v1::QueueDraw, arrival: u32) -> u32 {
    if arrival > draw.count {
        return arrival;
    }
    let hash = |parts: &[&[u8]]| digest(&SHA256, &parts.concat());
    let seed =
        hash(&[b"earlybird draw 1\0", room.as_bytes(), b"\0", &draw.count.to_be_bytes(), &draw.randomness]);
    (0..90u8).fold(arrival - 1, |index, round| {
        let pivot = hash(&[seed.as_ref(), &[round]]).as_ref()[..8]
            .iter()
            .fold(0, |sum, byte| sum << 8 | u64::from(*byte));
        let partner = ((pivot % u64::from(draw.count)) as u32 + draw.count - index) % draw.count;
        if hash(&[seed.as_ref(), &[round], &index.max(partner).to_be_bytes()]).as_ref()[0] % 2 == 1 {
            partner
        } else {
            index
        }
    }) + 1
}
