//! I15 and I25.

use earlybird_engine::{Allotment, BallotLock, Event, Settings, Terms, TermsExtension};

use super::rule::Rule;
use super::script_for_tests::{Script, indices, settings};

/// Terms that put seats 1 and 2 into the allotment `club`.
fn allotted() -> Event {
    let allotments = vec![Allotment::new("club", indices(&[1, 2]))];
    let extension = Some(Box::new(TermsExtension { allotments, ..TermsExtension::default() }));
    let settings = Settings { extension, ..Settings::clone(&settings()) };
    let terms = Terms { revision: 1, display_name: "".into(), start_time: None, settings };
    Event::TermsChanged { terms: Box::new(terms) }
}

fn released() -> Event {
    Event::AllotmentReleased { id: "club".into() }
}

#[test]
fn an_allotted_seat_is_held_by_the_public_only_after_its_release() {
    let mut script = Script::new();
    script.entry([allotted()]).entry([released()]).hold("ann", &[1]).assert_clean();
    let mut script = Script::new();
    script.entry([allotted()]).hold("ann", &[1]);
    script.assert_violates(Rule::Allotments, 1, "seat 1 of allotment \"club\"");
}

#[test]
fn an_allotment_is_released_once() {
    let mut script = Script::new();
    script.entry([allotted()]).entry([released()]).entry([released()]);
    script.assert_violates(Rule::Allotments, 1, "released twice");
}

#[test]
fn an_allotment_is_not_released_during_its_ballot() {
    let lock = BallotLock { allotment: "club".into(), ..BallotLock::default() };
    let mut script = Script::new();
    script.entry([allotted()]).entry([Event::BallotLocked(Box::new(lock))]).entry([released()]);
    script.assert_violates(Rule::Ballots, 1, "released in a ballot");
}
