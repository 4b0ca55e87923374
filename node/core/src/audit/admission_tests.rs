//! I20.

use earlybird_engine::{Event, Settings, Terms, Timestamp};

use super::rule::Rule;
use super::script_for_tests::{Script, settings};

/// Terms whose only phase has this room.
fn with_room(room: &str) -> Event {
    let mut settings = Settings::clone(&settings());
    settings.extension.get_or_insert_default().waiting_rooms.insert(0, room.into());
    let terms = Terms { revision: 1, display_name: "".into(), start_time: None, settings };
    Event::TermsChanged { terms: Box::new(terms) }
}

/// Admits a buyer for half a second.
fn admit<'s>(script: &'s mut Script, buyer: &str, room: &str) -> &'s mut Script {
    let deadline = Timestamp(script.now + 500);
    script.entry([Event::Admitted { buyer: buyer.into(), room: room.into(), deadline }])
}

/// A journal in which the room `fans` has just admitted ann.
fn script() -> Script {
    let mut script = Script::new();
    admit(script.entry([with_room("fans")]), "ann", "fans");
    script
}

fn paused() -> Event {
    Event::SalePaused { reason: "".into(), holds_wait: false }
}

#[test]
fn only_admitted_buyers_hold_seats_and_join_waitlists() {
    let mut script = script();
    admit(&mut script, "ben", "fans").pass(499).hold("ann", &[1]).join("ben", 1).assert_clean();
    script.hold("cat", &[2]).join("dan", 1);
    script.assert_violates(Rule::Admissions, 2, "cat has no valid admission by room fans");
}

#[test]
fn an_admission_ends_at_its_deadline_and_counts_for_its_room_only() {
    script().pass(500).hold("ann", &[1]).assert_violates(Rule::Admissions, 1, "ann has no valid admission");
    script().entry([with_room("public")]).hold("ann", &[1]).assert_violates(
        Rule::Admissions,
        1,
        "by room public",
    );
}

#[test]
fn a_pause_extends_an_admission_by_its_length() {
    let mut script = script();
    script.pass(100).entry([paused()]).pass(5_000).assert_clean().entry([Event::SaleResumed]);
    script.pass(399).hold("ann", &[1]).assert_clean();
    script.pass(1).hold("ann", &[2]).assert_violates(Rule::Admissions, 1, "ann has no valid admission");
}

#[test]
fn an_admission_needs_a_phase_with_its_room_that_is_on_sale() {
    let text = "ben is admitted while no phase";
    admit(&mut script(), "ben", "public").assert_violates(Rule::Admissions, 1, text);
    for stop in [paused(), Event::PerformanceCancelled] {
        admit(script().entry([stop]), "ben", "fans").assert_violates(Rule::Admissions, 1, text);
    }
}

#[test]
fn a_valid_admission_is_not_given_again() {
    admit(script().pass(500), "ann", "fans").assert_clean();
    admit(script().pass(499), "ann", "fans").assert_violates(Rule::Admissions, 1, "admitted again");
}

#[test]
fn a_postponed_opening_takes_admissions_along() {
    let opening = |opens_at| {
        let Event::TermsChanged { mut terms } = with_room("fans") else { unreachable!() };
        terms.settings.phases[0].opens_at = Timestamp(opens_at);
        Event::TermsChanged { terms }
    };
    let mut script = script();
    let now = script.pass(100).now;
    script.entry([opening(now + 9_000)]).pass(1_000).entry([opening(now + 5_000)]);
    script.pass(4_399).hold("ann", &[1]).assert_clean();
    script.pass(1).hold("ann", &[2]).assert_violates(Rule::Admissions, 1, "ann has no valid admission");
}
