//! Chooses the buyer id under which a visitor queues and holds seats. The engine never merges ids, so after a sign-in or a member import
//! the earlier id goes on for as long as it has something running in the performance.

use std::cmp::Reverse;

use earlybird_proto::v1::{self, entrant::State};

use super::access_codes::{has_entered_code, read_grade, takes_codes};
use super::entrance::{admit_buyer, requires_sign_in};
use crate::catalogue::list_coming_phases;
use crate::node::{Outcome, require_answer};
use crate::visit::Visit;

/// The running claims of an id, the most valuable first.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Progress {
    has_hold: bool,
    is_admitted: bool,
    queue_number: Option<Reverse<u32>>,
    is_waiting: bool,
    has_code: bool,
}

/// Fails for a visitor who may not take part.
pub(super) async fn choose_buyer<'v>(visit: &'v Visit, performance: &v1::Performance) -> Outcome<&'v str> {
    let (own, mut best) = (visit.buyer(), (Progress::default(), visit.buyer()));
    let may_act =
        |buyer: &&str| *buyer != own && (*buyer != visit.guest || !requires_sign_in(visit, performance));
    for buyer in visit.buyers().into_iter().filter(may_act).collect::<Vec<_>>() {
        best = best.max((read_progress(visit, performance, buyer).await?, buyer));
    }
    if best.0 == Progress::default()
        || has_presale(visit, performance).await?
        || read_progress(visit, performance, own).await? >= best.0
        || require_answer(admit_buyer(visit, best.1, performance).await)?.is_err()
    {
        return admit_buyer(visit, own, performance).await.map(|()| own);
    }
    Ok(best.1)
}

/// Whether the account's own grade opens the next phase, or an allotment.
async fn has_presale(visit: &Visit, performance: &v1::Performance) -> Outcome<bool> {
    if !takes_codes(performance) {
        return Ok(false);
    }
    let grade = read_grade(visit, visit.buyer()).await?;
    let has_allotment = performance.allotments.iter().any(|allotment| allotment.grades.contains(&grade));
    // An allotment is not worth a place in a queue.
    Ok(find_phase(performance, &grade)
        .is_some_and(|phase| phase.grades.contains(&grade) || has_allotment && phase.waiting_room.is_empty()))
}

async fn read_progress(visit: &Visit, performance: &v1::Performance, buyer: &str) -> Outcome<Progress> {
    let (has_hold, is_waiting) = read_claims(visit, buyer).await?;
    let mut progress = Progress {
        has_hold,
        is_waiting,
        has_code: has_entered_code(visit, buyer, performance),
        ..Progress::default()
    };
    let mut rooms: Vec<&str> = list_coming_phases(performance)
        .iter()
        .map(|phase| phase.waiting_room.as_str())
        .filter(|room| !room.is_empty())
        .collect();
    rooms.dedup();
    for room in rooms {
        let entrant = require_answer(take_turn(visit, room, buyer).await)?.unwrap_or_default();
        progress.is_admitted |= entrant.state() == State::Admitted;
        if matches!(entrant.state(), State::BeforeDraw | State::Waiting | State::Ready) {
            progress.queue_number.get_or_insert(Reverse(entrant.number));
        }
    }
    Ok(progress)
}

/// Whether the buyer has a hold, and whether a waitlist entry, in the performance in the path.
pub(super) async fn read_claims(visit: &Visit, buyer: &str) -> Outcome<(bool, bool)> {
    let (node, parent) = (&visit.shop.node, visit.name());
    // In this order, a place that becomes an offer meanwhile is in one of the lists.
    let waiting =
        node.call(v1::ListWaitlistEntriesRequest { parent: parent.into(), buyer_id: buyer.into() }).await?;
    let holds = node.call(v1::ListHoldsRequest { parent: parent.into(), buyer_id: buyer.into() }).await?;
    Ok((!holds.holds.is_empty(), !waiting.entries.is_empty() || !waiting.group_entries.is_empty()))
}

pub(super) async fn take_turn(visit: &Visit, room: &str, buyer: &str) -> Outcome<v1::Entrant> {
    let request =
        v1::TakeTurnRequest { name: room.into(), buyer_id: buyer.into(), performance: visit.name().into() };
    visit.shop.node.call(request).await
}

/// The first phase in which a buyer of this grade can buy, or else the next phase of any grade.
pub(super) fn find_phase<'p>(performance: &'p v1::Performance, grade: &String) -> Option<&'p v1::SalePhase> {
    let coming = list_coming_phases(performance);
    coming
        .iter()
        .find(|phase| phase.grades.is_empty() || phase.grades.contains(grade))
        .or(coming.first())
        .copied()
}
