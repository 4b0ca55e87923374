//! The room's admissions: they are durable, one for each number, in the order of the numbers, and they keep coming (I20 to I22).

use std::time::Duration;

use earlybird_engine::Event;
use earlybird_proto::v1;
use earlybird_proto::v1::entrant::State;
use tokio::time::sleep;

use super::evidence::Evidence;
use super::records::Records;
use super::room::{Sighting, has_rejoined, list_sightings};
use crate::clients::Crowd;
use crate::describe::describe_attempt;
use crate::methods::{Request, message};
use crate::model::{SaleModel, to_ms};
use crate::told::Call;

/// The time from a room's decision to the admission's entry, with the error of a clock.
const ADMITS_WITHIN_MS: u64 = 220;
/// A buyer stays in a ready line for five ticks after a call.
const READY_TICKS: u64 = 4;
const TURN_POLLS_MAX: u32 = 100;

/// The buyer, and the time of the entry in `Moment::ms`.
fn list_admissions<'a>(evidence: &Evidence<'a>) -> impl Iterator<Item = (usize, &'a str, u64)> {
    let (start_ms, entries) = (evidence.allowances.start_unix_ms, (1..).zip(evidence.journal.entries()));
    entries.flat_map(move |(sequence, entry)| {
        entry.events.iter().filter_map(move |event| match event {
            Event::Admitted { buyer, .. } => {
                Some((sequence, buyer.0.as_str(), entry.at.0.saturating_sub(start_ms)))
            }
            _ => None,
        })
    })
}

fn has_free_seat(state: &SaleModel) -> bool {
    state.hall.seats.iter().any(|seat| {
        state.is_free(seat.seat)
            && state.allotment_of(seat.seat).is_empty()
            && seat.companion_of.is_none()
            && !seat.wheelchair
    })
}

pub(super) fn check_turns(evidences: &[Evidence<'_>]) -> Vec<String> {
    let records = evidences[0].records;
    let (sightings, mut violations) = (list_sightings(records), Vec::new());
    for (call, attempt, _) in sightings.iter().filter(|(.., entrant)| {
        entrant.state() == State::Over && !has_used_turn(evidences, &entrant.buyer_id)
    }) {
        violations
            .push(format!("I21: a turn is over without an admission: {}", describe_attempt(call, attempt)));
    }
    for evidence in evidences.iter().filter(|evidence| records.sale().is_behind_room(evidence.index)) {
        for (call, attempt, entrant) in sightings.iter().filter(|(.., entrant)| {
            entrant.state() == State::Admitted && entrant.performance == evidence.journal.name
        }) {
            let last = *evidence.window(attempt).end();
            let is_admitted = list_admissions(evidence)
                .any(|(sequence, buyer, _)| sequence <= last && buyer == entrant.buyer_id);
            if !is_admitted && !evidence.may_see_lost_history(attempt) {
                violations
                    .push(format!("I20: the journal has no admission: {}", describe_attempt(call, attempt)));
            }
        }
        for (sequence, buyer, ms) in list_admissions(evidence)
            .filter(|(_, buyer, _)| !records.outside.is_erased(buyer) && !records.sale().may_lose_commits)
        {
            let is_by_hand =
                records.told.calls.iter().any(
                    |call| matches!(&*call.request, Request::AdmitBuyer(sent) if sent.buyer_id == buyer),
                );
            let fault = find_second_turn(evidences, &sightings, buyer, ms)
                .or_else(|| find_overtaken(evidence, &sightings, buyer, ms));
            let fault =
                fault.or_else(|| is_room_paused(evidence, ms).then(|| "I22: the room is paused".to_owned()));
            violations.extend(fault.filter(|_| !is_by_hand).map(|fault| {
                format!("{fault}, but entry {sequence} of {} admits {buyer}", evidence.journal.name)
            }));
        }
    }
    violations
}

/// Whether the buyer was ever admitted, or has left.
fn has_used_turn(evidences: &[Evidence<'_>], buyer: &str) -> bool {
    let records = evidences[0].records;
    let has_left = records
        .told
        .calls
        .iter()
        .any(|call| matches!(&*call.request, Request::LeaveWaitingRoom(sent) if sent.buyer_id == buyer));
    has_left
        || records.sale().may_lose_commits
        || evidences.iter().flat_map(list_admissions).any(|(_, admitted, _)| admitted == buyer)
}

/// A buyer who was told of an admission with free seats has used the number up.
fn find_second_turn(
    evidences: &[Evidence<'_>],
    sightings: &[Sighting<'_>],
    buyer: &str,
    ms: u64,
) -> Option<String> {
    let own = || sightings.iter().filter(|(.., entrant)| entrant.buyer_id == buyer);
    let (call, attempt, first) = own().find(|(_, attempt, entrant)| {
        entrant.state() == State::Admitted
            && attempt.ended.ms + 1_000 + evidences[0].allowances.find_error_at(u64::MAX / 2) < ms
    })?;
    let evidence = evidences.iter().find(|evidence| evidence.journal.name == first.performance)?;
    let had_seats = evidence.states(0..=*evidence.window(attempt).end()).all(has_free_seat);
    let last = own().next_back()?.1;
    let is_new_number = has_rejoined(evidence.records, buyer, last)
        || own().any(|(.., entrant)| entrant.arrival > first.arrival);
    let has_rejoined_unseen = evidence.records.told.calls.iter().any(|call| matches!(&*call.request, Request::EnterWaitingRoom(sent) if sent.rejoin && sent.buyer_ids.iter().any(|id| id == buyer)));
    (had_seats && !is_new_number && !has_rejoined_unseen)
        .then(|| format!("I21: the turn was used: {}", describe_attempt(call, attempt)))
}

/// A buyer with a lower number who was in the same ready line throughout the decision, and is not admitted with it.
fn find_overtaken(
    evidence: &Evidence<'_>,
    sightings: &[Sighting<'_>],
    buyer: &str,
    ms: u64,
) -> Option<String> {
    let ready_ms = READY_TICKS * to_ms(evidence.outside.sale.room.as_ref()?.tick);
    if !evidence.allowances.is_calm(ms.saturating_sub(ready_ms), ms + ADMITS_WITHIN_MS)
        || evidence.outside.sale.profile.rebalances
    {
        return None;
    }
    let numbers = sightings
        .iter()
        .filter(|(_, attempt, entrant)| entrant.buyer_id == buyer && attempt.sent.ms <= ms)
        .map(|(.., entrant)| entrant.number);
    let number = numbers.filter(|number| *number > 0).min()?;
    let (call, attempt, _) = sightings.iter().find(|(call, attempt, other)| {
        let is_ready = matches!(*call.request, Request::TakeTurn(_))
            && other.state() == State::Ready
            && other.performance == evidence.journal.name;
        let spans_decision = attempt.ended.ms + ADMITS_WITHIN_MS <= ms && ms <= attempt.sent.ms + ready_ms;
        // Another call may have moved the buyer to another line, or out of the room.
        let disturbs = |later: &Call| {
            let is_move = match &*later.request {
                Request::TakeTurn(sent) => {
                    sent.buyer_id == other.buyer_id && sent.performance != other.performance
                }
                Request::LeaveWaitingRoom(v1::LeaveWaitingRoomRequest { buyer_id, .. })
                | Request::AdmitBuyer(v1::AdmitBuyerRequest { buyer_id, .. }) => *buyer_id == other.buyer_id,
                _ => false,
            };
            is_move && later.first_sent.ms <= ms + ADMITS_WITHIN_MS
        };
        let is_served = || {
            list_admissions(evidence)
                .any(|(_, admitted, at_ms)| admitted == other.buyer_id && at_ms <= ms + ADMITS_WITHIN_MS)
        };
        is_ready
            && other.number < number
            && spans_decision
            && !is_served()
            && !evidence.records.told.calls.iter().any(disturbs)
    })?;
    Some(format!("I22: a number below {number} is ready: {}", describe_attempt(call, attempt)))
}

/// Whether the last update before this time has certainly paused the room.
fn is_room_paused(evidence: &Evidence<'_>, ms: u64) -> bool {
    let mut updates = evidence.records.told.calls.iter().filter(|call| {
        matches!(*call.request, Request::UpdateWaitingRoom(_)) && call.first_sent.ms <= ms + ADMITS_WITHIN_MS
    });
    let are_definite = updates.clone().all(|call| call.attempts.iter().all(|attempt| attempt.is_replied()));
    let pause = updates
        .next_back()
        .and_then(Call::first_reply)
        .filter(|attempt| attempt.reply::<v1::WaitingRoom>().is_some_and(|room| room.paused));
    are_definite
        && pause
            .is_some_and(|pause| pause.ended.ms + ADMITS_WITHIN_MS < ms && evidence.allowances.is_calm(0, ms))
}

/// After the faults, a new buyer gets a turn for a performance that is on sale and has free seats.
pub(super) async fn check_room_admits(crowd: &Crowd, records: &Records<'_>) -> Option<String> {
    let room = crowd.sale.room.as_ref().filter(|room| room.grades.is_empty())?;
    let is_on_sale = |state: &SaleModel| {
        let is_open = [records.now - 5_000, records.now + 40_000]
            .iter()
            .all(|time| state.terms.find_phase(*time).is_some());
        is_open
            && state.pause.is_none()
            && state.cancelled_at.is_none()
            && !state.has_withheld_offers
            && has_free_seat(state)
    };
    let index = (0..records.journals.len()).find(|index| {
        crowd.sale.is_behind_room(*index) && is_on_sale(records.journals[*index].last_state())
    })?;
    let (client, name, performance) =
        (crowd.hire("latecomer", index), &room.name, &records.journals[index].name);
    let buyer_id = client.name.clone();
    client
        .probe(None, || {
            message!(EnterWaitingRoomRequest { name: name.clone(), buyer_ids: vec![buyer_id.clone()] })
        })
        .await
        .ok()?;
    for _ in 0..TURN_POLLS_MAX {
        let turn = || v1::TakeTurnRequest {
            name: name.clone(),
            buyer_id: buyer_id.clone(),
            performance: performance.clone(),
        };
        if client.probe(None, turn).await.is_ok_and(|entrant| entrant.state() == State::Admitted) {
            return None;
        }
        sleep(Duration::from_millis(2 * to_ms(room.tick))).await;
    }
    Some(format!("progress: {name} admits nobody to {performance}"))
}
