//! A hold number is given once, and numbers grow, even where a crash has lost holds. The payment provider knows a payment by this
//! number. A lower number after a higher one also shows that a former owner still acknowledged holds.

use super::evidence::{Evidence, first_sent, is_new_hold};
use super::journal::parse_number;
use super::wording::describe_attempt;
use crate::told::{Attempt, Outcome, Reply};

pub(super) fn check_hold_numbers(evidence: &Evidence<'_>) -> Vec<String> {
    let mut given = Vec::new();
    for (call, attempt) in evidence.attempts() {
        match &attempt.outcome {
            Outcome::Replied(Reply::Hold(hold)) if is_new_hold(call) => {
                given.push((call, attempt, parse_number(&hold.name)))
            }
            Outcome::Replied(Reply::Holds(holds)) => {
                given.extend(holds.iter().map(|hold| (call, attempt, parse_number(&hold.name))));
            }
            _ => {}
        }
    }
    given.sort_by_key(|(_, attempt, _)| attempt.ended);
    let mut violations = Vec::new();
    for (index, &(call, attempt, number)) in given.iter().enumerate() {
        let clash = given[..index].iter().find(|(earlier_call, earlier, earlier_number)| {
            let is_newer = is_new_hold(call) && earlier.ended < first_sent(call);
            let is_reused = number == *earlier_number && (is_newer || call.buyer != earlier_call.buyer);
            // A paused former owner may load the new owner's entries, and then skip numbers beyond them.
            let may_be_stale = [attempt, earlier].iter().any(|told| evidence.allowances.may_be_stale(told));
            let is_lower = number < *earlier_number && is_newer && !may_be_stale;
            (is_reused || is_lower) && !may_forget_numbers(evidence, earlier, attempt)
        });
        if let Some((earlier_call, earlier, _)) = clash {
            violations.push(format!(
                "hold numbers of {} repeat or go down: {}, and then {}",
                evidence.journal.name,
                describe_attempt(earlier_call, earlier),
                describe_attempt(call, attempt)
            ));
        }
    }
    violations
}

/// After a failover, only the node that gave the lost numbers remembers them.
fn may_forget_numbers(evidence: &Evidence<'_>, earlier: &Attempt, later: &Attempt) -> bool {
    let Evidence { journal, allowances, .. } = evidence;
    // A hold from memory may be committed long after its reply.
    let is_lost = evidence.may_see_lost_history(earlier)
        || evidence.may_see_lost_history(later)
        || journal.acks_from_memory && allowances.failovers().any(|fault| fault.from < later.ended);
    is_lost && (journal.has_changed_owner || allowances.may_change_owner_before(later.ended.ms))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one, hold_reply, hold_request};
    use crate::world::FaultKind;

    fn give_numbers(first: u64, second: u64) -> Scene {
        let mut scene = Scene::new();
        scene.call("kim", hold_request(1, 3), 100, hold_reply(first, 3));
        scene.call("lee", hold_request(2, 4), 500, hold_reply(second, 4));
        scene
    }

    #[test]
    fn numbers_must_grow() {
        assert_eq!(check_hold_numbers(&give_numbers(7, 8).evidence()), [""; 0]);
        assert_one(&check_hold_numbers(&give_numbers(7, 7).evidence()), "repeat or go down");
        assert_one(&check_hold_numbers(&give_numbers(7, 6).evidence()), "repeat or go down");
    }

    #[test]
    fn paused_virtual_machine_may_give_a_higher_number_but_not_the_same() {
        for (second, violations) in [(6, 0), (7, 1)] {
            let mut scene = Scene::new();
            scene.call("kim", hold_request(1, 3), 100, hold_reply(7, 3));
            scene.call("lee", hold_request(2, 4), 5_000, hold_reply(second, 4));
            scene.fault(FaultKind::Freeze { node: 0, stops_clock: true }, 0, 90);
            assert_eq!(check_hold_numbers(&scene.evidence()).len(), violations);
        }
    }

    #[test]
    fn only_another_node_may_reuse_a_number_after_a_failover() {
        let mut scene = give_numbers(7, 7);
        scene.fault(FaultKind::StoreFailover, 50, 200);
        assert_one(&check_hold_numbers(&scene.evidence()), "repeat or go down");
        scene.fault(FaultKind::Crash { node: 0 }, 300, 400);
        assert_eq!(check_hold_numbers(&scene.evidence()), [""; 0]);
    }
}
