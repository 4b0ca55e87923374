//! I18 and I19.

use earlybird_engine::{
    Conflict, Direction, Event, OrderId, Reading, RefundReason, RequestId, Scan, ScannedTicket, SeatIndex,
    Timestamp, Verdict,
};

use super::script_for_tests::*;
use crate::audit::rule::Rule;

const SOLD_AT: Timestamp = Timestamp(BEGINNING);

/// A valid entry with the first code of seat 1.
fn entry(id: u8) -> Scan {
    Scan {
        id: RequestId([id; 16]),
        reading: Reading::Code { seat: SeatIndex(1), issued_at: SOLD_AT },
        direction: Direction::Entry,
        scanner: 0,
        recorded_at: SOLD_AT,
        scanned_at: None,
        ticket: Some(ScannedTicket { order: OrderId(1), issued_at: SOLD_AT }),
        verdict: Verdict::Valid,
        admission: None,
        offline_verdict: None,
        conflict: None,
        has_passed: true,
        is_undone: false,
        extension: None,
    }
}

fn scanned(scan: Scan) -> Event {
    Event::Scanned { scan: Box::new(scan) }
}

fn reissued(issued_at: Timestamp) -> Event {
    Event::TicketReissued { order: OrderId(1), seat: SeatIndex(1), issued_at }
}

/// The ledger's findings after a sale of seat 1 and these events, before it is compared with the engine.
#[track_caller]
fn assert_ledger_finds(events: impl IntoIterator<Item = Event>, rule: Rule, text: &str) {
    let mut script = Script::new();
    script.buy("ann", &[1], 1);
    for event in events {
        script.entry([event]);
    }
    let found = violations(script.replay());
    let is_told = |(broken, examples): &(Rule, Vec<String>)| {
        *broken == rule && examples.iter().any(|one| one.contains(text))
    };
    assert!(found.iter().any(is_told), "{found:?}");
}

#[test]
fn second_entry_is_refused_or_reported() {
    let uploaded = Scan {
        verdict: Verdict::AlreadyInside,
        offline_verdict: Some(Verdict::Valid),
        has_passed: false,
        ..entry(2)
    };
    let reported = Scan { conflict: Some(Conflict::DoubleEntry), ..uploaded };
    Script::new().buy("ann", &[1], 1).entry([scanned(entry(1)), scanned(reported)]).assert_clean();
    assert_ledger_finds([entry(1), entry(2)].map(scanned), Rule::CheckIns, "should be AlreadyInside");
    assert_ledger_finds(
        [entry(1), uploaded].map(scanned),
        Rule::CheckIns,
        "with the conflict Some(DoubleEntry)",
    );
}

#[test]
fn void_code_does_not_enter() {
    for voiding in [refund_begun(1, 1, &[1]), reissued(Timestamp(BEGINNING + 1)), Event::PerformanceCancelled]
    {
        assert_ledger_finds([voiding, scanned(entry(1))], Rule::CheckIns, "should be Void");
    }
}

#[test]
fn reissue_gives_a_later_time() {
    assert_ledger_finds([reissued(SOLD_AT)], Rule::Tickets, "no earlier valid ticket");
}

#[test]
fn only_the_last_passage_is_undone() {
    let exit = Scan { direction: Direction::Exit, ..entry(2) };
    let undone = Event::ScanUndone { scan: Box::new(Scan { is_undone: true, ..entry(1) }) };
    assert_ledger_finds([scanned(entry(1)), scanned(exit), undone], Rule::CheckIns, "not the last passage");
}

#[test]
fn buyer_cannot_refund_a_line_that_entered_with_an_earlier_code() {
    let moved = Event::SeatsExchanged {
        order: OrderId(1),
        old_seats: [SeatIndex(1)][..].into(),
        new_seats: [SeatIndex(2)][..].into(),
        is_box_office: true,
    };
    let uploaded = Scan {
        ticket: None,
        verdict: Verdict::Void,
        offline_verdict: Some(Verdict::Valid),
        conflict: Some(Conflict::WronglyAdmitted),
        has_passed: false,
        ..entry(1)
    };
    for (change, seat) in [(moved, 2), (reissued(Timestamp(BEGINNING + 1)), 1)] {
        let refund = || refund_of(1, 1, &[seat], (90, 10), RefundReason::Buyer);
        assert_ledger_finds([scanned(entry(1)), change.clone(), refund()], Rule::CheckIns, "has entered");
        assert_ledger_finds([change, scanned(uploaded), refund()], Rule::CheckIns, "has entered");
    }
}
