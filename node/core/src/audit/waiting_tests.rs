//! I6, I7, I8.

use earlybird_engine::{Event, SeatIndex, Settings, Terms, Timestamp};

use super::script_for_tests::*;
use crate::audit::rule::Rule;

#[test]
fn offers_follow_the_order_of_joining() {
    let mut script = Script::new();
    script.hold("ann", &[1]).join("ben", 1).join("cat", 1).join("dan", 1).assert_clean();
    let offer = script.offered("dan", 1);
    script.entry([released(1), offer]);
    script.assert_violates(Rule::JoinOrder, 2, "entry 5: dan overtakes cat, who waits for seat 1");
    script.assert_violates(Rule::NobodyPassedOver, 1, "seat 1 is offered to dan, past 2 who may have it");
}

#[test]
fn who_has_enough_is_passed_over_and_keeps_the_place() {
    let mut script = Script::new();
    script.hold("ann", &[1]).hold("ben", &[2, 3]).join("ben", 1).join("cat", 1);
    let offer = script.offered("cat", 1);
    script.entry([released(1), offer]).assert_clean();
    let offer = script.offered("ben", 1);
    script.entry([released(3), offer]);
    script.assert_violates(Rule::NobodyPassedOver, 1, "offered to ben, who has 2 seats already");
}

#[test]
fn offers_end_with_the_last_phase_and_are_due_when_it_reopens() {
    let close_at = |revision, closes_at| {
        let mut settings = Settings::clone(&settings());
        settings.phases[0].closes_at = Timestamp(closes_at);
        let terms = Terms { revision, display_name: "Carmen".into(), start_time: None, settings };
        Event::TermsChanged { terms: Box::new(terms) }
    };
    let closed = || {
        let mut script = Script::new();
        script.hold("ann", &[1]).join("ben", 1).entry([close_at(1, BEGINNING)]);
        script
    };
    let mut script = closed();
    let offer = script.offered("ben", 1);
    script.entry([released(1), offer]);
    script.assert_violates(Rule::NobodyPassedOver, 1, "offered after the last phase has closed");

    let mut script = closed();
    script.entry([released(1)]).entry([close_at(2, BEGINNING + 1)]);
    let found = violations(script.replay());
    let is_passed_over = |line: &String| line.contains("entry 5: seat 1 is free and not offered to ben");
    assert!(found.iter().flat_map(|(_, lines)| lines).any(is_passed_over), "{found:?}");
}

#[test]
fn standing_place_goes_past_the_waiter_who_gives_it_back() {
    let offer_to = |buyer: &str| {
        let mut settings = earlybird_engine::Settings::clone(&super::script_for_tests::settings());
        settings.limits.over_time.hold_again_after_ms = earlybird_engine::Millis(500);
        let terms =
            earlybird_engine::Terms { revision: 1, display_name: "".into(), start_time: None, settings };
        let mut script = Script::standing();
        script.entry([Event::TermsChanged { terms: Box::new(terms) }]).hold("ann", &[0]);
        script.entry([Event::Blocked { seats: (1..10).map(SeatIndex).collect() }]);
        let offer = script.join("ann", 0).join("bob", 0).offered(buyer, 0);
        script.entry([released(1), offer]);
        script
    };
    offer_to("bob").assert_clean();
    offer_to("ann").assert_violates(Rule::NobodyPassedOver, 1, "who has just given it back");
}

#[test]
fn standing_area_has_one_waitlist_for_all_its_places() {
    let sold_out = || {
        let mut script = Script::standing();
        script.hold("ann", &[5]).hold("ben", &[0]);
        script
            .entry([Event::Blocked { seats: [1, 2, 3, 4, 6, 7, 8, 9].map(SeatIndex).into_iter().collect() }]);
        script.join("ben", 0).join("cat", 0).assert_clean();
        script
    };
    let mut script = sold_out();
    let offer = script.offered("ben", 5);
    script.entry([released(1), offer]).assert_clean();
    let mut script = sold_out();
    let offer = script.offered("cat", 5);
    script.entry([released(1), offer]).assert_violates(Rule::JoinOrder, 1, "cat overtakes ben");
    sold_out().entry([released(1)]).assert_violates(
        Rule::NobodyPassedOver,
        3,
        "seat 5 is free and not offered to ben",
    );
    sold_out().join("dan", 5).assert_violates(Rule::JoinOrder, 2, "dan joins for seat 5");
}

#[test]
fn an_offer_is_to_a_waiter() {
    let mut script = Script::new();
    script.hold("ann", &[1]).assert_clean();
    let offer = script.offered("ben", 1);
    script.entry([released(1), offer]);
    script.assert_violates(Rule::JoinOrder, 1, "offered to ben, who does not wait for it");
}

#[test]
fn a_waitlist_is_joined_and_left_once() {
    let leave = || Event::WaitlistLeft { seat: SeatIndex(1), buyer: "ben".into() };
    let mut script = Script::new();
    script.hold("ann", &[1]).join("ben", 1).entry([leave()]).join("ben", 1).assert_clean();
    script.join("ben", 1);
    script.assert_violates(Rule::JoinOrder, 1, "ben joins for seat 1: waits already: true");
    let mut script = Script::new();
    script.hold("ann", &[1]).join("ann", 1);
    script.assert_violates(Rule::JoinOrder, 2, "has it: true");
    let mut script = Script::new();
    script.entry([leave()]);
    script.assert_violates(Rule::JoinOrder, 1, "ben leaves the waitlist of seat 1, and is not in it");
}

#[test]
fn a_freed_seat_is_offered_in_the_same_entry() {
    let mut script = Script::new();
    script.hold("ann", &[1]).join("ben", 1).entry([released(1)]);
    script.assert_violates(Rule::NobodyPassedOver, 2, "entry 3: seat 1 is free and not offered to ben");
    let offer = script.offered("ben", 1);
    script.entry([offer]);
    // Too late: somebody could have slipped in between. Seen by the ledger, and by the engine's own check.
    script.assert_violates(Rule::NobodyPassedOver, 2, "by the engine: seat 1 is free although a waiter");
}

#[test]
fn who_becomes_eligible_is_offered_what_is_free() {
    let mut script = Script::new();
    script.hold("ann", &[1, 2]).join("ann", 3).assert_clean();
    script.entry([released(1)]);
    script.assert_violates(Rule::NobodyPassedOver, 2, "seat 3 is free and not offered to ann");
}

#[test]
fn nobody_joins_for_a_seat_that_they_may_have() {
    let mut script = Script::new();
    script.join("ann", 1);
    script.assert_violates(Rule::NobodyPassedOver, 2, "seat 1 is free and not offered to ann");
}

#[test]
fn an_unblocked_seat_is_offered() {
    let mut script = Script::new();
    script.hold("ann", &[1]).join("ben", 1).join("cat", 1);
    let offer = script.offered("ben", 1);
    script
        .entry([released(1), offer])
        .entry([Event::WaitlistLeft { seat: SeatIndex(1), buyer: "cat".into() }]);
    script.entry([released(2)]).entry([Event::Blocked { seats: indices(&[1]) }]).assert_clean();
}

#[test]
fn a_request_has_one_effect() {
    let mut script = Script::new();
    let hold = script.held("ann", &[1]);
    script.request(7, [hold]).assert_clean();
    let hold = script.held("ann", &[2]);
    script.pass(4_999).request(7, [hold]);
    script.assert_violates(Rule::OneEffect, 1, "had an effect before, 4999 ms earlier");
}

#[test]
fn a_request_that_is_forgotten_is_a_new_one() {
    let mut by_age = Script::new();
    let hold = by_age.held("ann", &[1]);
    by_age.request(7, [hold]).pass(1_000).entry([expired(1)]).pass(4_000);
    let hold = by_age.held("ann", &[1]);
    by_age.request(7, [hold]).assert_clean();
    // Three are remembered.
    for (others, clean) in [(2_u8, false), (3, true)] {
        let mut by_number = Script::new();
        for request in 0..=others {
            let hold = by_number.held(&format!("buyer-{request}"), &[request.into()]);
            by_number.request(request, [hold]);
        }
        let hold = by_number.held("ann", &[9]);
        by_number.request(0, [hold]);
        if clean {
            by_number.assert_clean();
        } else {
            by_number.assert_violates(Rule::OneEffect, 1, "had an effect before");
        }
    }
}
