//! Admissions by waiting rooms (I20).

use std::sync::Arc;

use crate::testing::{OPENS, Stage, hold, join, layout, offers, seats, settings};
use crate::*;

const TTL: Millis = Millis(1_000);
const GENERAL_OPENS: Timestamp = Timestamp(OPENS.0 + 5_000);
const CLOSES: Timestamp = Timestamp(OPENS.0 + 50_000);

/// Ten seats, of which 8 and 9 are in the allotment `club`, and two phases with these rooms. An empty id stands for no room.
fn stage_with(rooms: [&str; 2]) -> Stage {
    let mut settings = settings(Limits::default());
    let phase = settings.phases[0].clone();
    settings.phases = vec![
        SalePhase { closes_at: GENERAL_OPENS, ..phase.clone() },
        SalePhase { opens_at: GENERAL_OPENS, closes_at: CLOSES, ..phase },
    ];
    let extension = settings.extension.get_or_insert_default();
    extension.allotments = vec![Allotment::new("club", seats(&[8, 9]))];
    extension.exchanges_max = 1;
    extension.waiting_rooms =
        (0..).zip(rooms.map(String::from)).filter(|(_, room)| !room.is_empty()).collect();
    Stage::with(layout(&[&[10]]), settings)
}

fn stage() -> Stage {
    stage_with(["fans", "public"])
}

fn admit(room: &str, buyers: &[&str]) -> Action {
    let buyers = buyers.iter().map(|&buyer| buyer.into()).collect();
    Action::Admit(Box::new(AdmissionBatch { room: room.into(), buyers, ttl: TTL }))
}

fn with_access(buyer: &str, seats: SeatChoice, is_box_office: bool) -> Action {
    let origin = HoldOrigin { allotment: "club".into(), is_box_office, ..HoldOrigin::default() };
    Action::HoldWithAccess {
        buyer: buyer.into(),
        grade: None,
        request: Box::new(AccessHold { seats, origin, has_claim: true }),
    }
}

fn not_admitted(room: &str) -> Result<Vec<Event>, Rejection> {
    Err(Rejection::NotAdmitted { room: room.into() })
}

fn remaining(stage: &Stage, buyer: &str) -> Option<Millis> {
    stage.state.admission_remaining(stage.now, "fans", &buyer.into())
}

fn figures(stage: &Stage, room: &str) -> RoomFigures {
    stage.state.room_figures(stage.now, stage.now, room, &[], Millis(500))
}

#[test]
fn every_hold_and_waitlist_of_a_buyer_needs_a_valid_admission() {
    let wish = best_available::Wish { count: 1, category: None, zone: None };
    for action in [
        hold("ann", &[1]),
        Action::HoldBestAvailable { buyer: "ann".into(), grade: None, count: 1, category: None, zone: None },
        with_access("ann", SeatChoice::Named(seats(&[8])), false),
        with_access("ann", SeatChoice::Best(wish), false),
        join("ann", 0),
    ] {
        let mut stage = stage();
        stage.must(admit("fans", &["ben"]));
        stage.hold("ben", &[0]);
        assert_eq!(stage.act(action.clone()), not_admitted("fans"), "{action:?}");
        assert!(lacks_admission(&stage.state, stage.now, stage.now, &action));
        stage.must(admit("fans", &["ann"]));
        stage.pass(Millis(999));
        assert!(stage.decide(action.clone()).is_ok(), "{action:?}");
        assert!(!lacks_admission(&stage.state, stage.now, stage.now, &action));
        stage.pass(Millis(1));
        assert_eq!(stage.act(action), not_admitted("fans"));
    }
}

#[test]
fn taken_seats_are_reported_before_a_missing_admission() {
    let mut stage = stage();
    stage.must(admit("fans", &["ben"]));
    stage.hold("ben", &[0]);
    assert!(matches!(stage.act(hold("ann", &[0])), Err(Rejection::SeatTaken(_))));
}

#[test]
fn box_office_payments_extensions_exchanges_and_offers_need_no_admission() {
    let mut stage = stage();
    let at_counter = with_access("cat", SeatChoice::Named(seats(&[8])), true);
    assert!(!lacks_admission(&stage.state, stage.now, stage.now, &at_counter));
    stage.must(at_counter);
    let (buyer, allotment, note) = ("dan".into(), String::new(), "press".into());
    let gift = Complimentary { buyer, seats: SeatChoice::Named(seats(&[7])), allotment, note };
    stage.must(Action::IssueComplimentary(Box::new(gift)));
    stage.must(admit("fans", &["ann", "ben"]));
    let held = stage.hold("ann", &[1]);
    stage.wait("ben", 1);
    stage.pass(TTL);
    stage.must(Action::ExtendHold { buyer: "ann".into(), hold: held });
    let order = stage.begin_to_pay("ann", held, 100);
    stage.must(Action::ConfirmPayment { order, receipt: Receipt::default() });
    let pairs = [(SeatIndex(1), SeatIndex(2))].into_iter().collect();
    let swap = SeatSwap { buyer: Some("ann".into()), grade: None, order, pairs };
    assert_eq!(offers(&stage.must(Action::ExchangeSeats(Box::new(swap)))), [("ben", 1)]);
}

#[test]
fn repeating_a_valid_admission_extends_nothing() {
    let mut stage = stage();
    assert_eq!(stage.must(admit("fans", &["ann", "ann", ""])).len(), 1);
    stage.pass(Millis(400));
    assert_eq!(stage.decide(admit("fans", &["ann"])), Ok(Decision::Replay(Answer::Done)));
    assert_eq!(stage.must(admit("fans", &["ann", "ben"])).len(), 1);
    assert_eq!(["ann", "ben"].map(|buyer| remaining(&stage, buyer)), [Some(Millis(600)), Some(TTL)]);
    stage.pass(Millis(600));
    stage.must(admit("fans", &["ann"]));
    assert_eq!(remaining(&stage, "ann"), Some(TTL));
}

#[test]
fn an_admission_opens_only_the_phases_of_its_room() {
    for (second, is_open) in [("public", false), ("fans", true), ("", true)] {
        let mut stage = stage_with(["fans", second]);
        stage.pass(Millis(4_900));
        stage.must(admit("fans", &["ann"]));
        stage.now = GENERAL_OPENS;
        assert_eq!(stage.decide(hold("ann", &[1])).is_ok(), is_open, "{second}");
        if !is_open {
            stage.must(admit(second, &["ann"]));
            stage.hold("ann", &[1]);
            assert_eq!(stage.state.admissions().count(), 1);
        }
    }
}

#[test]
fn buyers_are_admitted_only_while_a_phase_with_the_room_is_on_sale() {
    let mut stage = stage();
    let closed = |opens_at| Err(Rejection::SaleNotOpen { opens_at });
    assert_eq!(stage.act(admit("public", &["ann"])), closed(Some(GENERAL_OPENS)));
    assert_eq!(stage.act(admit("other", &["ann"])), closed(None));
    stage.now = GENERAL_OPENS;
    assert_eq!(stage.act(admit("fans", &["ann"])), closed(None));
    stage.must(Action::PauseSale { reason: "".into(), holds_wait: true });
    assert_eq!(stage.act(admit("public", &["ann"])), Err(Rejection::SalePaused { reason: "".into() }));
    stage.must(Action::CancelPerformance);
    assert_eq!(stage.act(admit("public", &["ann"])), Err(Rejection::PerformanceCancelled));
}

#[test]
fn every_pause_extends_valid_admissions_only() {
    for holds_wait in [false, true] {
        let mut stage = stage();
        stage.must(admit("fans", &["ann"]));
        stage.pass(Millis(700));
        stage.must(admit("fans", &["ben"]));
        stage.pass(Millis(300));
        stage.must(Action::PauseSale { reason: "".into(), holds_wait });
        stage.pass(Millis(2_000));
        stage.must(Action::Block { seats: seats(&[0]) });
        assert_eq!(remaining(&stage, "ben"), Some(Millis(700)));
        stage.must(Action::ResumeSale);
        assert_eq!(["ann", "ben"].map(|buyer| remaining(&stage, buyer)), [None, Some(Millis(700))]);
        assert_eq!(figures(&stage, "fans").choosing, 1);
    }
}

#[test]
fn an_entry_tells_the_audit_the_true_time_of_its_phase() {
    let mut stage = stage_with(["", "public"]);
    stage.now = GENERAL_OPENS;
    let command = Command { clock_lead: Millis(1), ..hold("ann", &[1]).into() };
    let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &command) else {
        panic!("no room yet")
    };
    assert_eq!(entry.extension.map(|extension| extension.clock_lead_ms), Some(1));
}

#[test]
fn figures_count_public_seats_and_buyers_who_are_choosing() {
    let mut stage = stage();
    stage.must(admit("fans", &["slow"]));
    stage.pass(Millis(500));
    stage.must(admit("fans", &["ann", "ben", "cat"]));
    stage.buy("ann", &[0, 1, 2]);
    stage.hold("ben", &[3]);
    stage.must(Action::Block { seats: seats(&[4]) });
    let expected = RoomFigures {
        stage: RoomStage::OnSale,
        opens_at: Some(OPENS),
        closes_at: Some(GENERAL_OPENS),
        categories: vec![CategorySeats { free: 3, held: 1, sold: 3 }],
        has_open_waitlist: true,
        choosing: 1,
        holds: 2,
        held_seats: 4,
    };
    assert_eq!(expected.seats(), 7);
    assert_eq!(figures(&stage, "fans"), expected);
    assert_eq!(figures(&stage, "public").choosing, 0);
}

#[test]
fn the_stage_follows_phases_pause_and_cancellation() {
    use RoomStage::{BeforeSale, Closed, NotNamed, OnSale, Paused};
    let mut stage = stage();
    let stages = |stage: &Stage| ["fans", "public", "other"].map(|room| figures(stage, room).stage);
    assert_eq!(stages(&stage), [OnSale, BeforeSale, NotNamed]);
    stage.must(Action::PauseSale { reason: "".into(), holds_wait: false });
    assert_eq!(stages(&stage), [Paused, BeforeSale, NotNamed]);
    stage.now = GENERAL_OPENS;
    assert_eq!(stages(&stage), [Closed, Paused, NotNamed]);
    stage.must(Action::CancelPerformance);
    assert_eq!(stages(&stage), [Closed, Closed, NotNamed]);
    assert_eq!(figures(&stage, "public").closes_at, Some(stage.now));
}

#[test]
fn admissions_survive_passivation_and_later_entries_evict_them() {
    let mut stage = stage();
    stage.must(admit("fans", &["cat", "ann", "ben"]));
    stage.buy("ann", &[1]);
    assert!(!stage.state.has_deadlines());
    let snapshot = decode_snapshot(&encode_snapshot(&stage.state.snapshot())).unwrap();
    let settings = Arc::new(stage.state.settings().clone());
    let restored = State::restore(stage.state.layout.clone(), settings, snapshot).unwrap();
    assert!(restored == stage.state);
    let before = figures(&stage, "fans");
    stage.state = restored;
    assert_eq!(figures(&stage, "fans"), before);
    stage.hold("ben", &[2]);
    stage.pass(TTL);
    stage.must(Action::Block { seats: seats(&[0]) });
    assert_eq!(stage.state.admissions().count(), 0);
}

#[test]
fn an_admitted_buyer_has_business_until_the_deadline_and_can_be_renamed() {
    let admitted = |buyer: &str| {
        let mut stage = stage();
        let Ok(Decision::Commit(entry)) = stage.decide(admit("fans", &["ben", buyer])) else {
            panic!("refused")
        };
        evolve(&mut stage.state, &entry, &mut Vec::new());
        (stage.state, encode_entry(&entry))
    };
    let ((mut state, entry), (expected_state, expected_entry)) = (admitted("ann"), admitted("X"));
    let has_business = |now| state.has_business(now, &"ann".into(), false);
    assert_eq!([OPENS, OPENS.plus(TTL)].map(has_business), [true, false]);
    state.rename_buyer(&"ann".into(), &"X".into());
    assert!(state == expected_state);
    assert_eq!(state.admission_remaining(OPENS, "fans", &"X".into()), Some(TTL));
    assert_eq!(rename_buyer(&entry, "ann", "X"), Ok(Some(expected_entry)));
}

fn change_terms(stage: &mut Stage, change: impl FnOnce(&mut Settings)) {
    let mut settings = stage.state.settings().clone();
    change(&mut settings);
    let revision = stage.state.terms_revision() + 1;
    let terms = Terms { revision, display_name: "Carmen".into(), start_time: None, settings };
    stage.must(Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false });
}

fn open_fans_at(stage: &mut Stage, after_ms: u64) {
    change_terms(stage, |settings| settings.phases[0].opens_at = OPENS.plus(Millis(after_ms)));
}

/// Ann was admitted 300 ms ago, and ben's admission has just ended.
fn stage_with_ann() -> Stage {
    let mut stage = stage();
    stage.must(admit("fans", &["ben"]));
    stage.pass(Millis(700));
    stage.must(admit("fans", &["ann"]));
    stage.pass(Millis(300));
    stage
}

#[test]
fn an_admission_follows_a_postponed_opening_in_both_directions() {
    for openings_ms in [&[3_000][..], &[2_000, 4_000], &[4_000, 2_000], &[4_000, 0]] {
        let mut stage = stage_with_ann();
        for &after_ms in openings_ms {
            open_fans_at(&mut stage, after_ms);
            assert_eq!(["ann", "ben"].map(|buyer| remaining(&stage, buyer)), [Some(Millis(700)), None]);
        }
        stage.now = stage.now.max(stage.state.settings().phases[0].opens_at).plus(Millis(699));
        stage.hold("ann", &[1]);
        stage.pass(Millis(1));
        assert_eq!(stage.act(hold("ann", &[2])), not_admitted("fans"), "{openings_ms:?}");
    }
}

#[test]
fn a_postponement_in_a_pause_is_not_counted_twice() {
    for resumed_ms in [2_000, 3_500] {
        let mut stage = stage_with_ann();
        stage.must(Action::PauseSale { reason: "".into(), holds_wait: false });
        stage.pass(Millis(500));
        open_fans_at(&mut stage, 3_000);
        stage.now = OPENS.plus(Millis(resumed_ms));
        stage.must(Action::ResumeSale);
        stage.now = OPENS.plus(Millis(resumed_ms.max(3_000) + 100));
        assert_eq!(remaining(&stage, "ann"), Some(Millis(600)));
    }
}

#[test]
fn other_terms_and_format_9_extend_no_admission() {
    for (form, after_ms) in [(Form::V10, 500), (Form::V9, 3_000)] {
        let mut stage = stage();
        stage.form = form;
        stage.must(admit("fans", &["ann"]));
        stage.pass(Millis(500));
        open_fans_at(&mut stage, after_ms);
        stage.pass(Millis(500));
        assert_eq!(remaining(&stage, "ann"), None);
    }
}

fn presale(grades: &[&str]) -> Audience {
    Audience::Presale(grades.iter().map(|&grade| Grade(grade.into())).collect())
}

fn figures_for(stage: &Stage, grades: &[&str]) -> RoomFigures {
    let grades: Vec<String> = grades.iter().map(|&grade| grade.into()).collect();
    stage.state.room_figures(stage.now, stage.now, "fans", &grades, Millis(500))
}

#[test]
fn a_room_counts_the_seats_that_its_grades_may_hold() {
    for (audience, room_grades, free) in [
        (Audience::General, &[][..], 8),
        (Audience::General, &["FAN"], 10),
        (presale(&["Fan"]), &[], 10),
        (presale(&["vip"]), &[], 8),
        (presale(&["fan", "vip"]), &["vip"], 8),
        (presale(&["vip"]), &["fan"], 2),
        (presale(&["vip"]), &["press"], 0),
    ] {
        let mut stage = stage();
        change_terms(&mut stage, |settings| {
            settings.phases[0].audience = audience.clone();
            settings.extension.get_or_insert_default().allotments[0].grades = vec!["fan".into()];
        });
        assert_eq!(figures_for(&stage, room_grades).categories[0].free, free, "{audience:?} {room_grades:?}");
    }
}

#[test]
fn a_room_waits_for_the_allotment_that_has_all_its_seats() {
    let (mut stage, opens_at) = (stage(), OPENS.plus(Millis(2_000)));
    change_terms(&mut stage, |settings| {
        let whole_hall = Allotment::new("club", (0..10).map(SeatIndex));
        settings.extension.get_or_insert_default().allotments =
            vec![Allotment { grades: vec!["fan".into()], opens_at_ms: Some(opens_at.0), ..whole_hall }];
    });
    let before = figures_for(&stage, &["fan"]);
    assert_eq!((before.stage, before.opens_at, before.seats()), (RoomStage::BeforeSale, Some(opens_at), 0));
    stage.now = opens_at;
    stage.must(admit("fans", &["ann"]));
    stage.must(with_access("ann", SeatChoice::Named(seats(&[8])), false));
    let after = figures_for(&stage, &["fan"]);
    assert_eq!(
        (after.stage, after.categories[0]),
        (RoomStage::OnSale, CategorySeats { free: 9, held: 1, sold: 0 })
    );
    assert!(!after.has_open_waitlist, "an allotted seat has no waitlist");
}

#[test]
fn a_companion_seat_is_free_only_with_its_wheelchair_place() {
    let (mut hall, mut terms, release) = (layout(&[&[2]]), settings(Limits::default()), OPENS.plus(TTL));
    hall.seats[0].is_for_wheelchair = true;
    hall.companions = vec![(SeatIndex(1), SeatIndex(0))];
    let extension = terms.extension.get_or_insert_default();
    (extension.waiting_rooms, extension.companion_release_ms) =
        ([(0, "fans".into())].into(), Some(release.0));
    let mut stage = Stage::with(hall, terms);
    let free = |stage: &Stage| figures(stage, "fans").categories[0].free;
    assert_eq!(free(&stage), 2);
    stage.must(admit("fans", &["ann"]));
    stage.buy("ann", &[0]);
    assert_eq!(free(&stage), 0);
    stage.now = release;
    assert_eq!(free(&stage), 1);
}

#[test]
fn figures_tell_whether_a_buyer_could_join_a_waitlist() {
    let mut stage = stage();
    stage.must(admit("fans", &["ann", "ben"]));
    assert!(!figures(&stage, "fans").has_open_waitlist, "no seat is taken");
    stage.hold("ann", &[1]);
    assert!(figures(&stage, "fans").has_open_waitlist);
    stage.wait("ben", 1);
    assert_eq!(figures(&stage, "fans").choosing, 0);
    change_terms(&mut stage, |settings| settings.phases[0].waitlist_open = false);
    assert!(!figures(&stage, "fans").has_open_waitlist);
}
