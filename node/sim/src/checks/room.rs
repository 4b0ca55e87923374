//! Queue numbers are durable, stable and unique (I21), and only admitted buyers hold seats (I20).

use std::collections::BTreeMap;

use anyhow::Context as _;
use earlybird_engine::Event;
use earlybird_persistence::{Sequence, Store};
use earlybird_proto::{Reason, v1};

use super::evidence::{Evidence, is_new_hold};
use super::journal::last_segment;
use super::wording::describe_attempt;
use crate::told::{Attempt, Call, Outcome, Reply, Request};

/// The buyers in the room's log, in the order of their arrival.
pub(super) async fn read_arrivals(store: &dyn Store, name: &str) -> anyhow::Result<Vec<String>> {
    let room =
        store.waiting_room(&last_segment(name).into()).await?.with_context(|| format!("{name} is gone"))?;
    let (mut arrivals, mut after) = (Vec::new(), Sequence::NONE);
    loop {
        let page = store.room_batches(room.log, after).await?;
        let Some(last) = page.last() else { return Ok(arrivals) };
        after = last.sequence;
        let buyers = page.iter().flat_map(|batch| &batch.buyers);
        arrivals.extend(buyers.map(|buyer| buyer.as_ref().map(ToString::to_string).unwrap_or_default()));
    }
}

pub(super) fn check_numbers(evidence: &Evidence<'_>, arrivals: &[String]) -> Vec<String> {
    let mut attempts: Vec<_> = evidence.attempts().collect();
    attempts.sort_by_key(|(_, attempt)| attempt.ended);
    // The latest answer about each arrival that no failover can have undone.
    let mut known: BTreeMap<u32, (&Call, &Attempt, &v1::Entrant)> = BTreeMap::new();
    let mut violations = Vec::new();
    for (call, attempt) in attempts {
        let entrant = match &attempt.outcome {
            Outcome::Replied(Reply::Entrant(entrant)) if entrant.arrival > 0 => Some(entrant),
            Outcome::Refused(failure) if failure.reason == Reason::EntrantNotFound => None,
            _ => continue,
        };
        let is_fresh = !evidence.allowances.may_be_stale(attempt);
        let clash = known.values().find(|(earlier_call, _, earlier)| {
            let is_own = earlier_call.buyer == call.buyer;
            let Some(entrant) = entrant else { return is_own && is_fresh };
            if entrant.arrival == earlier.arrival {
                !is_own
                    || earlier.number > 0
                        && entrant.number != earlier.number
                        && (is_fresh || entrant.number > 0)
            } else {
                let is_moved = if entrant.arrival < earlier.arrival {
                    is_fresh
                } else {
                    !has_rejoined(evidence, call, attempt)
                };
                entrant.number > 0 && entrant.number == earlier.number || is_own && is_moved
            }
        });
        if let Some((earlier_call, earlier, _)) = clash {
            let (earlier, later) = (describe_attempt(earlier_call, earlier), describe_attempt(call, attempt));
            violations.push(format!("I21: {earlier}, and then {later}"));
        }
        // The buyers' calls do not show when a room has noticed a failover.
        let is_durable = !evidence.allowances.failovers().any(|fault| fault.from < attempt.ended);
        let Some(entrant) = entrant.filter(|_| is_durable) else { continue };
        if arrivals.get(entrant.arrival as usize - 1) != Some(&call.buyer) {
            violations.push(format!(
                "I21: {}, but the room's log lacks that arrival",
                describe_attempt(call, attempt)
            ));
        }
        if is_fresh {
            known.insert(entrant.arrival, (call, attempt, entrant));
        }
    }
    violations
}

/// Whether the buyer of a call had asked for a new number by the end of its attempt.
fn has_rejoined(evidence: &Evidence<'_>, call: &Call, attempt: &Attempt) -> bool {
    evidence.attempts().any(|(other, rejoin)| {
        matches!(&other.request, Request::EnterRoom(request) if request.rejoin)
            && other.buyer == call.buyer
            && rejoin.sent < attempt.ended
    })
}

/// The audit checks the holds that are in the journal. This also covers lost holds from memory, and the room's answers.
pub(super) fn check_admissions(evidence: &Evidence<'_>) -> Vec<String> {
    let mut violations = Vec::new();
    for (call, attempt) in evidence.attempts().filter(|(_, attempt)| !evidence.may_see_lost_history(attempt))
    {
        let needs_admission = match &attempt.outcome {
            // No buyer leaves the room, so a turn is over only after its admission. A failover may have lost that.
            Outcome::Replied(Reply::Entrant(entrant)) => match entrant.state() {
                v1::entrant::State::Admitted => true,
                v1::entrant::State::Over => evidence.allowances.failovers().next().is_none(),
                _ => false,
            },
            // A hold from memory may rest on an admission that is lost with it.
            Outcome::Replied(Reply::Hold(_)) if evidence.is_acked_from_memory(call) => {
                !evidence.allowances.may_lose_entries(attempt)
            }
            Outcome::Replied(Reply::Hold(_)) => is_new_hold(call),
            _ => false,
        };
        let is_admitted = || {
            let mut events = evidence.journal.events_until(*evidence.window(attempt).end());
            events.any(|event| matches!(event, Event::Admitted { buyer, .. } if buyer.0 == call.buyer))
        };
        if needs_admission && !is_admitted() {
            let told = describe_attempt(call, attempt);
            violations.push(format!("I20: {told}, but {} had not admitted the buyer", evidence.journal.name));
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use earlybird_engine::Timestamp;

    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one};

    /// Each answer is a buyer, an arrival and a number. The log has kim, lee and kim again.
    fn tell(answers: &[(&str, u32, u32)]) -> Vec<String> {
        let mut scene = Scene::new();
        for (ms, &(buyer, arrival, number)) in (100..).step_by(100).zip(answers) {
            let entrant = Reply::Entrant(v1::Entrant { arrival, number, ..Default::default() });
            scene.call(buyer, Request::EnterRoom(Default::default()), ms, Outcome::Replied(entrant));
        }
        check_numbers(&scene.evidence(), &["kim", "lee", "kim"].map(String::from))
    }

    #[test]
    fn numbers_are_stable_unique_and_logged() {
        assert_eq!(tell(&[("kim", 1, 0), ("lee", 2, 1), ("kim", 1, 2)]), [""; 0]);
        assert_one(&tell(&[("kim", 1, 1), ("kim", 1, 2)]), "and then kim's");
        assert_one(&tell(&[("kim", 1, 1), ("kim", 3, 3)]), "and then kim's");
        assert_one(&tell(&[("kim", 1, 1), ("lee", 2, 1)]), "and then lee's");
        assert_one(&tell(&[("lee", 4, 4)]), "lacks that arrival");
    }

    #[test]
    fn hold_needs_an_admission() {
        let mut scene = Scene::new();
        scene.commit(
            None,
            Event::Admitted { buyer: "kim".into(), room: "room".into(), deadline: Timestamp(9_000) },
        );
        scene.hold("kim", 1, 3, 100);
        scene.hold("lee", 2, 4, 200);
        assert_one(&check_admissions(&scene.evidence()), "lee's HoldSeats");
    }
}
