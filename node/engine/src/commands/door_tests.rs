//! Tickets, scans and scanners (I18, I19), by example and beside a model.

use std::collections::BTreeMap;

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, IteratorRandom};
use rand::{RngExt, SeedableRng};

use crate::Direction::{Entry as In, Exit as Out};
use crate::Verdict::*;
use crate::testing::*;
use crate::*;

const ADMIN: RefundBy = RefundBy::Admin { fee_minor: 0 };

/// Seats 0 to 4 are on the floor, and 5 to 9 on the balcony. Buyers may exchange, and have no limits that matter.
fn stage() -> Stage {
    let mut layout = layout(&[&[5], &[5]]);
    layout.zones.push("balcony".into());
    layout.rows[1].zone = ZoneIndex(1);
    let limits = Limits { over_time: LimitsOverTime::NONE, ..Limits::default() };
    let extension = Some(Box::new(TermsExtension { exchanges_max: 100, ..TermsExtension::default() }));
    Stage::with(layout, Settings { extension, ..settings(limits) })
}

fn id(number: u128) -> RequestId {
    RequestId(number.to_be_bytes())
}

fn input(number: u128, reading: Reading, direction: Direction) -> ScanInput {
    ScanInput { id: id(number), reading, direction, scanned_at: None, offline_verdict: None }
}

fn offline(scan: ScanInput, verdict: Verdict) -> ScanInput {
    ScanInput { offline_verdict: Some(verdict), ..scan }
}

fn swap(buyer: Option<&str>, order: OrderId, old: u32, new: u32) -> Action {
    let pairs = vec![(SeatIndex(old), SeatIndex(new))];
    Action::ExchangeSeats(Box::new(SeatSwap { buyer: buyer.map(Into::into), grade: None, order, pairs }))
}

impl Stage {
    fn code(&self, seat: u32) -> Reading {
        let ticket = self.state.ticket(SeatIndex(seat)).expect("a valid ticket");
        Reading::Code { seat: ticket.seat, issued_at: ticket.issued_at }
    }

    fn presence(&self, seat: u32) -> Option<Presence> {
        self.state.ticket(SeatIndex(seat)).map(|ticket| ticket.presence)
    }

    /// Like [`Stage::act`], also for a command that has had its effect. An entry passes through its bytes.
    fn repeat(&mut self, action: Action) -> Result<(), Rejection> {
        if let Decision::Commit(entry) = self.decide(action)? {
            assert_eq!(decode_entry(&encode_entry(&entry)).as_ref(), Ok(&entry));
            evolve(&mut self.state, &entry, &mut Vec::new());
            assert_eq!(check_invariants(&self.state), Ok(()));
        }
        Ok(())
    }

    fn scan(&mut self, scanner: Option<ScannerId>, scans: &[ScanInput]) -> Result<Vec<Scan>, Rejection> {
        self.repeat(Action::CheckIn(Box::new(ScanBatch { scanner, scans: scans.into() })))?;
        Ok(scans.iter().map(|scan| *self.state.scan(scan.id).expect("it is recorded")).collect())
    }

    fn outcomes(
        &mut self,
        scanner: Option<ScannerId>,
        scans: &[ScanInput],
    ) -> Vec<(Verdict, Option<Conflict>)> {
        self.scan(scanner, scans)
            .expect("verdicts")
            .iter()
            .map(|scan| (scan.verdict, scan.conflict))
            .collect()
    }

    /// The verdict for a new entry.
    fn enter(&mut self, reading: Reading) -> Verdict {
        self.outcomes(None, &[input(1_000 + u128::from(self.state.count_scans()), reading, In)])[0].0
    }

    fn add_scanner(&mut self, zones: &[&str], ttl_ms: u64) -> Result<ScannerId, Rejection> {
        let zones = zones.iter().map(|&zone| zone.to_owned()).collect();
        let new =
            NewScanner { display_name: "North".into(), zones, is_online_only: false, ttl: Millis(ttl_ms) };
        self.repeat(Action::CreateScanner(Box::new(new)))?;
        Ok(self.state.scanners().last().expect("it was added").id())
    }

    fn undo(&mut self, scanner: Option<ScannerId>, number: u128) -> Result<(), Rejection> {
        self.repeat(Action::UndoCheckIn { scanner, scan: id(number) })
    }

    fn reload(&mut self) {
        let snapshot = decode_snapshot(&encode_snapshot(&self.state.snapshot())).expect("it was encoded");
        let restored =
            State::restore(self.state.layout.clone(), self.state.settings().clone().into(), snapshot);
        let restored = restored.expect("it is consistent");
        assert!(restored == self.state);
        self.state = restored;
    }
}

#[test]
fn ticket_enters_once_and_again_after_an_exit_within_one_batch() {
    let mut stage = stage();
    stage.buy("ann", &[1]);
    let (code, scanner) = (stage.code(1), stage.add_scanner(&[], 1_000).ok());
    let scans: Vec<_> =
        (1..).zip([Out, In, In, Out, Out, In]).map(|(number, way)| input(number, code, way)).collect();
    let before = stage.state.sequence().0;
    let recorded = stage.scan(scanner, &scans).unwrap();
    let verdicts: Vec<_> = recorded.iter().map(|scan| scan.verdict).collect();
    assert_eq!(verdicts, [NotInside, Valid, AlreadyInside, Valid, NotInside, Valid]);
    assert_eq!(recorded[2].admission, Some(Admission { at: OPENS, scanner: 1 }));

    stage.pass(Millis(999));
    assert_eq!(stage.scan(scanner, &scans), Ok(recorded));
    assert_eq!(stage.state.sequence().0, before + 1, "one entry for the batch, and none for its retry");
    assert_eq!(
        stage.state.door_counts(),
        DoorCounts { tickets: 1, inside: 1, exited: 0, scans: 6, conflicts: 0, people_inside: 1 }
    );
}

#[test]
fn orders_of_every_format_have_tickets() {
    for form in [Form::V2, Form::V3, Form::V4, Form::V8] {
        let mut stage = Stage::new(Limits::default());
        stage.form = form;
        stage.buy("ann", &[1]);
        let code = stage.code(1);
        assert_eq!(code, Reading::Code { seat: SeatIndex(1), issued_at: OPENS });
        stage.form = Form::NEWEST;
        assert_eq!(stage.enter(code), Valid);
    }
}

#[test]
fn ticket_is_void_during_its_refund_and_after_a_cancellation() {
    let mut stage = stage();
    let order = stage.buy("ann", &[1, 2]);
    let codes = [1, 2].map(|seat| stage.code(seat));
    stage.must(Action::BeginRefund {
        by: ADMIN,
        order,
        seats: seats(&[1]),
        note: "".into(),
        to_account: false,
        confirmed_minor: None,
    });
    assert_eq!(codes.map(|code| stage.enter(code)), [Void, Valid]);
    assert_eq!(
        stage.act(Action::ReissueTicket { seat: SeatIndex(1) }),
        Err(Rejection::TicketNotFound(SeatIndex(1)))
    );
    stage.must(Action::FailRefund { refund: RefundId(1), reason: "closed".into() });
    assert_eq!(stage.enter(codes[0]), Valid);
    stage.must(Action::CancelPerformance);
    assert_eq!(codes.map(|code| stage.enter(code)), [Void, Void]);
    stage.must(refund_all(RefundBy::Buyer("ann".into()), 1));
}

#[test]
fn no_code_comes_back_within_one_millisecond() {
    let mut stage = stage();
    let order = stage.buy("ann", &[1]);
    let mut codes = vec![stage.code(1)];
    stage.must(Action::ReissueTicket { seat: SeatIndex(1) });
    codes.push(stage.code(1));
    stage.must(swap(None, order, 1, 2));
    stage.must(swap(None, order, 2, 1));
    codes.push(stage.code(1));
    stage.must(refund_all(ADMIN, 1));
    stage.must(Action::CompleteRefund { refund: RefundId(1) });
    stage.reload();
    stage.buy("ben", &[1]);
    codes.push(stage.code(1));
    assert_eq!(
        codes.into_iter().map(|code| stage.enter(code)).collect::<Vec<_>>(),
        [Void, Void, Void, Valid]
    );
}

#[test]
fn buyer_cannot_give_back_a_used_ticket_until_its_entry_is_undone() {
    let mut stage = stage();
    let order = stage.buy("ann", &[1, 2]);
    let (code, ann) = (stage.code(1), RefundBy::Buyer("ann".into()));
    stage.outcomes(None, &[input(1, code, In), input(2, code, Out)]);
    let used = Rejection::TicketUsed([SeatIndex(1)].into_iter().collect());
    assert_eq!(stage.act(refund_all(ann.clone(), 1)), Err(used.clone()));
    assert_eq!(stage.act(swap(Some("ann"), order, 1, 3)), Err(used));
    assert!(stage.state.quote_refund(stage.now, &ann, order, &[SeatIndex(2)]).is_ok());
    assert!(stage.state.quote_refund(stage.now, &ADMIN, order, &[]).is_ok());

    assert_eq!(stage.undo(None, 1), Err(Rejection::ScanNotUndoable));
    assert_eq!([2, 2, 1].map(|number| stage.undo(None, number)), [Ok(()), Ok(()), Ok(())]);
    assert_eq!(stage.undo(None, 3), Err(Rejection::ScanNotFound));
    stage.must(refund_all(ann, 1));
}

impl Stage {
    /// The seats for which Ann's refund of order 1 is refused, which must be those of its entered lines. It restarts first.
    fn used_seats(&mut self) -> Vec<u32> {
        self.reload();
        let lines = self.state.order(OrderId(1)).expect("an order").lines;
        let entered: Vec<_> = lines.iter().filter(|line| line.has_entered).map(|line| line.seat).collect();
        let refusal =
            self.state.quote_refund(self.now, &RefundBy::Buyer("ann".into()), OrderId(1), &[]).err();
        let used = Rejection::TicketUsed(entered.iter().copied().collect());
        assert_eq!(refusal, (!entered.is_empty()).then_some(used));
        entered.iter().map(|seat| seat.0).collect()
    }
}

fn reissue(seat: u32) -> Action {
    Action::ReissueTicket { seat: SeatIndex(seat) }
}

#[test]
fn moved_buyer_stays_inside_until_her_entry_is_undone() {
    let mut stage = stage();
    let order = stage.buy("ann", &[1, 2]);
    stage.outcomes(None, &[input(1, stage.code(1), In)]);
    stage.must(swap(None, order, 1, 3));
    stage.must(swap(None, order, 2, 1));
    stage.must(swap(None, order, 3, 4));
    assert_eq!(stage.used_seats(), [4]);
    assert_eq!([4, 1].map(|seat| stage.presence(seat)), [Presence::Inside, Presence::NotEntered].map(Some));
    assert_eq!(stage.enter(stage.code(4)), AlreadyInside);

    assert_eq!(stage.outcomes(None, &[input(2, stage.code(4), Out)]), [(Valid, None)]);
    stage.must(swap(None, order, 4, 5));
    assert_eq!((stage.used_seats(), stage.presence(5)), (vec![5], Some(Presence::Exited)));
    assert!(matches!(stage.act(swap(Some("ann"), order, 5, 6)), Err(Rejection::TicketUsed(_))));

    assert_eq!([1, 2].map(|number| stage.undo(None, number)), [Err(Rejection::ScanNotUndoable), Ok(())]);
    assert_eq!((stage.used_seats(), stage.presence(5)), (vec![5], Some(Presence::Inside)));
    assert_eq!((stage.undo(None, 1), stage.used_seats()), (Ok(()), vec![]));
}

#[test]
fn reissued_code_enters_but_its_line_stays_used() {
    let mut stage = stage();
    let order = stage.buy("ann", &[1]);
    stage.enter(stage.code(1));
    for action in [reissue(1), swap(None, order, 1, 2), reissue(2)] {
        stage.must(action);
    }
    assert_eq!((stage.used_seats(), stage.presence(2)), (vec![2], Some(Presence::NotEntered)));
    assert_eq!(stage.outcomes(None, &[input(1, stage.code(2), In)]), [(Valid, None)]);
    assert_eq!((stage.undo(None, 1), stage.used_seats()), (Ok(()), vec![2]));

    stage.must(refund_all(ADMIN, 1));
    stage.must(Action::CompleteRefund { refund: RefundId(1) });
    stage.buy("ben", &[1, 2]);
    stage.must(refund_all(RefundBy::Buyer("ben".into()), 2));
}

#[test]
fn offline_entry_with_an_old_code_uses_its_line_unless_the_scanner_is_revoked() {
    let mut stage = stage();
    let order = stage.buy("ann", &[1, 2]);
    let (old, lost) = (stage.code(1), stage.add_scanner(&[], 1_000).ok());
    for action in [swap(None, order, 1, 3), reissue(3), Action::RevokeScanner { number: 1 }] {
        stage.must(action);
    }
    stage.buy("ben", &[1]);
    stage.outcomes(lost, &[offline(input(1, old, In), Valid)]);
    stage.outcomes(None, &[input(2, old, In)]);
    assert_eq!(stage.used_seats(), [0; 0]);
    // The first upload is a new scan, and the second is one whose answer was late.
    for number in [3, 2] {
        let outcomes = stage.outcomes(None, &[offline(input(number, old, In), Valid)]);
        assert_eq!((outcomes, stage.used_seats()), (vec![(Void, Some(Conflict::WronglyAdmitted))], vec![3]));
        assert!(stage.state.quote_refund(stage.now, &RefundBy::Buyer("ben".into()), OrderId(2), &[]).is_ok());
        assert_eq!((stage.undo(None, number), stage.used_seats()), (Ok(()), vec![]));
    }
}

#[test]
fn entry_follows_its_line_from_format_10_on() {
    let mut stage = stage();
    stage.form = Form::V9;
    let order = stage.buy("ann", &[1, 2]);
    assert_eq!([1, 2].map(|seat| stage.enter(stage.code(seat))), [Valid; 2]);
    stage.must(swap(None, order, 1, 3));
    stage.form = Form::V10;
    stage.must(swap(None, order, 2, 4));
    assert_eq!((stage.used_seats(), stage.presence(3)), (vec![4], Some(Presence::NotEntered)));
}

#[test]
fn uploaded_scans_that_disagree_are_conflicts_and_move_no_ticket() {
    let mut stage = stage();
    stage.buy("ann", &[1, 2]);
    let [first, second] = [1, 2].map(|seat| stage.code(seat));
    let scans = [
        offline(input(1, first, In), Valid),
        offline(input(2, first, In), Valid),
        offline(input(3, Reading::NotATicket, In), Valid),
        offline(input(4, second, In), Void),
        offline(input(5, first, In), Void),
    ];
    let expected = [
        (Valid, None),
        (AlreadyInside, Some(Conflict::DoubleEntry)),
        (NotATicket, Some(Conflict::WronglyAdmitted)),
        (Valid, Some(Conflict::WronglyRefused)),
        (AlreadyInside, None),
    ];
    assert_eq!(stage.outcomes(None, &scans), expected);
    assert_eq!([1, 2].map(|seat| stage.presence(seat)), [Presence::Inside, Presence::NotEntered].map(Some));
}

#[test]
fn scan_that_timed_out_gains_its_offline_verdict_once() {
    let mut stage = stage();
    stage.buy("ann", &[1]);
    let [first, copy] = [1, 2].map(|number| input(number, stage.code(1), In));
    stage.outcomes(None, &[first, copy]);
    let upload = [offline(first, Valid), offline(copy, Valid), offline(copy, Void)];
    let double = (AlreadyInside, Some(Conflict::DoubleEntry));
    for _ in 0..2 {
        assert_eq!(stage.outcomes(None, &upload), [(Valid, None), double, double]);
    }
    let counts = stage.state.door_counts();
    assert_eq!((counts.scans, counts.conflicts), (2, 1));
}

#[test]
fn only_the_device_that_made_a_scan_adds_its_offline_verdict() {
    let mut stage = stage();
    stage.buy("ann", &[1, 2]);
    let [maker, revoked, expired, other] = [9, 9, 1, 99].map(|ttl_ms| stage.add_scanner(&[], ttl_ms).ok());
    let unknown = other.map(|id| ScannerId { created_at: Timestamp(7), ..id });
    stage.must(Action::RevokeScanner { number: 2 });
    let [scanned, by_staff] = [1, 2].map(|seat| input(seat.into(), stage.code(seat), In));
    let recorded = [stage.scan(maker, &[scanned]), stage.scan(None, &[by_staff])];
    stage.pass(Millis(1));
    for uploader in [revoked, expired, unknown, other] {
        assert_eq!([scanned, by_staff].map(|scan| stage.scan(uploader, &[offline(scan, Void)])), recorded);
    }
    stage.pass(Millis(9));
    let upload = [offline(scanned, Void)];
    assert_eq!(stage.outcomes(revoked, &upload), [(Valid, None)]);
    assert_eq!(stage.outcomes(other, &upload), [(Valid, Some(Conflict::WronglyRefused))], "paired again");
}

#[test]
fn entry_time_of_an_offline_scan_is_that_of_its_scanner() {
    let (earlier, later) = (Timestamp(5), OPENS.plus(Millis(5)));
    for (shown, scanned_at, expected) in [
        (Some(Valid), Some(earlier), earlier),
        (Some(Valid), Some(later), OPENS),
        (Some(Valid), None, OPENS),
        (None, Some(earlier), OPENS),
    ] {
        let mut stage = stage();
        stage.buy("ann", &[1]);
        let [first, second] = [1, 2].map(|number| input(number, stage.code(1), In));
        let scans = stage.scan(None, &[ScanInput { scanned_at, offline_verdict: shown, ..first }, second]);
        assert_eq!(scans.unwrap()[1].admission.map(|admission| admission.at), Some(expected));
    }
}

#[test]
fn people_are_counted_in_and_out_whatever_their_tickets_are() {
    let mut stage = stage();
    stage.buy("ann", &[1]);
    let order = stage.buy("ben", &[2, 3]);
    let lost = stage.add_scanner(&[], 1_000).ok();
    stage.must(Action::RevokeScanner { number: 1 });
    let [refunded, copied, third] = [1, 2, 3].map(|seat| stage.code(seat));
    assert_eq!([refunded, copied, copied].map(|code| stage.enter(code)), [Valid, Valid, AlreadyInside]);
    stage.must(refund_all(ADMIN, 1));
    stage.must(Action::CompleteRefund { refund: RefundId(1) });
    for (number, scanner, code) in [(1, None, copied), (2, None, Reading::NotATicket), (3, lost, third)] {
        stage.outcomes(scanner, &[offline(input(number, code, In), Valid)]);
    }
    stage.must(swap(None, order, 2, 4));
    let (counts, moved) = (stage.state.door_counts(), stage.code(4));
    assert_eq!((counts.inside, counts.people_inside), (1, 5));

    stage.must(Action::CancelPerformance);
    let exits = [
        (refunded, 4),
        (refunded, 4),
        (moved, 3),
        (copied, 2),
        (moved, 2),
        (Reading::NotATicket, 1),
        (third, 0),
    ];
    for (number, (code, left)) in (10..).zip(exits) {
        stage.outcomes(None, &[input(number, code, Out)]);
        stage.reload();
        assert_eq!(stage.state.door_counts().people_inside, left, "exit {number}");
    }
}

#[test]
fn exit_counts_although_its_entry_is_uploaded_later() {
    let mut stage = stage();
    stage.buy("ann", &[1]);
    let entry = ScanInput { scanned_at: Some(stage.now), ..offline(input(2, stage.code(1), In), Valid) };
    stage.pass(Millis(9));
    assert_eq!(
        stage.outcomes(None, &[input(1, stage.code(1), Out), entry]),
        [(NotInside, None), (Valid, None)]
    );
    assert_eq!(stage.state.door_counts().people_inside, 0);
}

#[test]
fn retry_of_a_reissue_names_the_first_ticket_in_every_format() {
    for form in [Form::V9, Form::V10] {
        let mut stage = stage();
        stage.form = form;
        stage.buy("ann", &[1]);
        stage.pass(Millis(5));
        let command =
            Command { request: Some(RequestStamp { id: id(1), fingerprint: 0 }), ..reissue(1).into() };
        let Ok(Decision::Commit(entry)) = stage.decide_command(&command) else { panic!("a ticket") };
        let first = Answer::TicketIssued { seat: SeatIndex(1), issued_at: stage.now };
        assert_eq!(evolve(&mut stage.state, &entry, &mut Vec::new()), first);
        stage.pass(Millis(5));
        stage.must(reissue(1));
        stage.reload();
        assert_eq!(decide(&stage.state, stage.now, &command), Ok(Decision::Replay(first)));
    }
}

#[test]
fn scan_keeps_its_line_when_another_line_takes_the_seat() {
    let mut stage = stage();
    let order = stage.buy("ann", &[1, 2]);
    let scan = stage.scan(None, &[input(1, stage.code(1), In)]).unwrap()[0];
    for (old, new) in [(1, 3), (2, 1)] {
        stage.must(swap(None, order, old, new));
        assert_eq!(stage.state.scanned_line(&scan).map(|line| line.seat), Some(SeatIndex(3)));
        stage.pass(Millis(1));
    }
}

#[test]
fn scanner_admits_only_its_zones_and_undoes_only_its_scans() {
    let mut stage = stage();
    stage.buy("ann", &[1, 6]);
    assert_eq!(stage.add_scanner(&["roof"], 1), Err(Rejection::ZoneNotFound("roof".into())));
    let (balcony, floor) = (stage.add_scanner(&["Balcony"], 1).ok(), stage.code(1));
    let scans = [input(1, floor, In), input(2, stage.code(6), In)];
    assert_eq!(stage.outcomes(balcony, &scans), [(OtherZone, None), (Valid, None)]);
    stage.outcomes(None, &[input(3, Reading::ByHand { seat: SeatIndex(1) }, In)]);
    assert_eq!([3, 2].map(|number| stage.undo(balcony, number)), [Err(Rejection::ScanNotFound), Ok(())]);
    assert_eq!(stage.outcomes(balcony, &[input(4, floor, Out)]), [(Valid, None)], "any door lets people out");
}

#[test]
fn inactive_scanner_can_only_upload() {
    let mut stage = stage();
    stage.buy("ann", &[1, 2, 3]);
    let [revoked, expired, other] = [1_000, 5, 1_000].map(|ttl_ms| stage.add_scanner(&[], ttl_ms).unwrap());
    let unknown = ScannerId { created_at: Timestamp(7), ..other };
    assert_eq!(
        [1, 1, 4].map(|number| stage.repeat(Action::RevokeScanner { number })),
        [Ok(()), Ok(()), Err(Rejection::ScannerNotFound)]
    );
    stage.pass(Millis(5));
    for (seat, scanner, conflict) in
        [(1, revoked, Some(Conflict::RevokedScanner)), (2, expired, None), (3, unknown, None)]
    {
        let scan = input(seat.into(), stage.code(seat), In);
        assert_eq!(stage.scan(Some(scanner), &[scan]), Err(Rejection::ScannerRevoked));
        assert_eq!(stage.outcomes(Some(scanner), &[offline(scan, Valid)]), [(Valid, conflict)]);
        assert_eq!(stage.presence(seat) == Some(Presence::Inside), conflict.is_none());
        assert_eq!(stage.undo(Some(scanner), seat.into()), Err(Rejection::ScannerRevoked));
    }
    assert_eq!(stage.state.scanners().iter().map(|scanner| scanner.scans).collect::<Vec<_>>(), [1, 1, 0]);
}

#[test]
fn revoked_scanner_can_use_only_half_the_limit_of_scans() {
    let mut stage = stage();
    let lost = stage.add_scanner(&[], 1_000).ok();
    stage.must(Action::RevokeScanner { number: 1 });
    let hundred = |batch: u128| -> Vec<_> {
        (0..100)
            .map(|number| offline(input(batch * 100 + number, Reading::NotATicket, In), NotATicket))
            .collect()
    };
    for (scanner, batches, max) in [(lost, 0..51, 5_100), (None, 51..102, 10_200)] {
        for batch in batches {
            stage.outcomes(scanner, &hundred(batch));
        }
        assert_eq!(
            stage.scan(scanner, &hundred(999)),
            Err(Rejection::LimitReached { limit: LimitKind::Scans, max })
        );
    }
    assert!(stage.scan(None, &hundred(0)).is_ok(), "a retry still gets its verdicts");
}

#[test]
fn copy_of_the_state_does_not_see_later_scans() {
    let mut stage = stage();
    stage.buy("ann", &[1, 2]);
    stage.enter(stage.code(1));
    let (copy, snapshot) = (stage.state.fork(), stage.state.snapshot());
    stage.enter(stage.code(2));
    stage.undo(None, 1_000).unwrap();
    assert_eq!((copy.snapshot(), check_invariants(&copy)), (snapshot, Ok(())));
}

/// The door in the simplest way: every code that was seen, and every scan.
#[derive(Default)]
struct DoorModel {
    /// By seat, the oldest first.
    codes: BTreeMap<SeatIndex, Vec<Timestamp>>,
    scans: BTreeMap<RequestId, Verdict>,
    /// The scans that let a code pass and were not undone. An exchange passes them on to the new code.
    passages: BTreeMap<(SeatIndex, Timestamp), Vec<RequestId>>,
}

impl DoorModel {
    fn valid_code(&self, state: &State, seat: SeatIndex) -> Option<Timestamp> {
        let is_refunding = state.pending_refunds().any(|refund| refund.seats.contains(&seat));
        let is_valid = state.seat_status(seat) == Some(SeatStatus::Sold) && !is_refunding;
        self.codes.get(&seat)?.last().copied().filter(|_| is_valid)
    }

    fn issue(&mut self, seat: SeatIndex, now: Timestamp) {
        let codes = self.codes.entry(seat).or_default();
        codes.push(codes.last().map_or(now, |last| now.max(last.plus(Millis(1)))));
    }

    fn scan(&mut self, state: &State, scan: &ScanInput) -> Verdict {
        let Reading::Code { seat, issued_at } = scan.reading else { unreachable!("the test scans codes") };
        let is_valid = self.valid_code(state, seat) == Some(issued_at);
        let passages = self.passages.entry((seat, issued_at)).or_default();
        *self.scans.entry(scan.id).or_insert_with(|| match (is_valid, scan.direction, passages.len() % 2) {
            (false, ..) => Void,
            (true, In, 1) => AlreadyInside,
            (true, Out, 0) => NotInside,
            _ => {
                passages.extend(scan.offline_verdict.is_none_or(|shown| shown == Valid).then_some(scan.id));
                Valid
            }
        })
    }

    fn assert_agreement(&self, state: &State) {
        let mut counts = DoorCounts { scans: self.scans.len() as u32, ..DoorCounts::default() };
        for seat in (0..state.capacity()).map(SeatIndex) {
            let expected = self.valid_code(state, seat).map(|issued_at| {
                let passed = self.passages.get(&(seat, issued_at)).map_or(0, Vec::len);
                let presence = [Presence::Exited, Presence::Inside][passed % 2];
                (issued_at, if passed == 0 { Presence::NotEntered } else { presence })
            });
            assert_eq!(state.ticket(seat).map(|ticket| (ticket.issued_at, ticket.presence)), expected);
            counts.tickets += u32::from(expected.is_some());
            counts.inside += u32::from(matches!(expected, Some((_, Presence::Inside))));
            counts.exited += u32::from(matches!(expected, Some((_, Presence::Exited))));
        }
        assert_eq!(DoorCounts { conflicts: 0, people_inside: 0, ..state.door_counts() }, counts);
    }

    /// Sells, refunds, exchanges or reissues a seat.
    fn change_seat(&mut self, stage: &mut Stage, random: &mut StdRng) {
        let [seat, other] = [(); 2].map(|()| SeatIndex(random.random_range(0..10)));
        let Some(SeatClaim::Order(order)) = stage.state.seat_claim(seat) else {
            stage.buy(&format!("buyer-{}", stage.state.sequence()), &[seat.0]);
            return self.issue(seat, stage.now);
        };
        let (action, issued) = match (stage.state.pending_refund_of(order), random.random_range(0..3)) {
            (Some(refund), 0) => (Action::FailRefund { refund, reason: "closed".into() }, None),
            (Some(refund), _) => (Action::CompleteRefund { refund }, None),
            (None, 0) => (refund_all(ADMIN, order.0), None),
            (None, 1) => (swap(None, order, seat.0, other.0), Some(other)),
            (None, _) => (Action::ReissueTicket { seat }, Some(seat)),
        };
        if let (Ok(()), Some(new)) = (stage.repeat(action), issued) {
            let latest = |model: &Self, seat| (seat, *model.codes[&seat].last().unwrap());
            self.issue(new, stage.now);
            if new != seat {
                let passages = self.passages.remove(&latest(self, seat)).unwrap_or_default();
                self.passages.insert(latest(self, new), passages);
            }
        }
    }

    fn scan_batch(&mut self, stage: &mut Stage, random: &mut StdRng) {
        let Some((&seat, codes)) = self.codes.iter().choose(random) else { return };
        let (codes, count, recorded) = (codes.clone(), random.random_range(1..4), self.scans.len() as u128);
        let draw = |_| {
            let issued_at =
                *if random.random_bool(0.8) { codes.last() } else { codes.choose(random) }.unwrap();
            let number = random.random_range(0..=4 * recorded + 4);
            let scan =
                input(number, Reading::Code { seat, issued_at }, *[In, In, Out].choose(random).unwrap());
            ScanInput {
                offline_verdict: *[None, None, Some(Valid), Some(Void)].choose(random).unwrap(),
                ..scan
            }
        };
        let scans: Vec<_> = (0..count).map(draw).collect();
        let expected: Vec<_> = scans.iter().map(|scan| self.scan(&stage.state, scan)).collect();
        let recorded = stage.scan(None, &scans).unwrap();
        assert_eq!(recorded.iter().map(|scan| scan.verdict).collect::<Vec<_>>(), expected);
        let is_double = |scan: &Scan| (scan.verdict, scan.offline_verdict) == (AlreadyInside, Some(Valid));
        assert!(
            recorded.iter().all(|scan| is_double(scan) == (scan.conflict == Some(Conflict::DoubleEntry)))
        );
    }

    fn undo(&mut self, stage: &mut Stage, random: &mut StdRng) {
        let Some((&(seat, issued_at), passages)) = self.passages.iter_mut().choose(random) else { return };
        let Some(&scan) = passages.choose(random) else { return };
        let is_sold = stage.state.seat_status(seat) == Some(SeatStatus::Sold);
        let is_present = is_sold && self.codes[&seat].last() == Some(&issued_at);
        let expected =
            passages.pop_if(|last| is_present && *last == scan).map(drop).ok_or(Rejection::ScanNotUndoable);
        assert_eq!(stage.repeat(Action::UndoCheckIn { scanner: None, scan }), expected);
    }
}

#[test]
fn random_doors_agree_with_the_model() {
    for seed in 0..20 {
        let (mut stage, mut model, mut random) = (stage(), DoorModel::default(), StdRng::seed_from_u64(seed));
        for _ in 0..300 {
            match random.random_range(0..20) {
                0..7 => model.change_seat(&mut stage, &mut random),
                7..14 => model.scan_batch(&mut stage, &mut random),
                14..17 => model.undo(&mut stage, &mut random),
                17 => stage.reload(),
                _ => stage.pass(Millis(random.random_range(1..4))),
            }
            model.assert_agreement(&stage.state);
        }
        assert!(stage.state.door_counts().conflicts > 0, "seed {seed}");
    }
}

#[test]
fn extensions_of_scans_and_scanners_survive_entries_and_snapshots() {
    let mut stage = stage();
    let (layout, created) = (stage.state.layout.clone(), stage.state.terms_in_force.settings.clone());
    let scanner =
        NewScanner { display_name: "North".into(), zones: Vec::new(), is_online_only: false, ttl: Millis(9) };
    let scans = vec![input(1, Reading::NotATicket, In), input(2, Reading::NotATicket, In)];
    for action in [
        Action::CreateScanner(Box::new(scanner)),
        Action::CheckIn(Box::new(ScanBatch { scanner: None, scans })),
    ] {
        let Ok(Decision::Commit(mut entry)) = stage.decide(action) else { panic!("it is allowed") };
        let plain = encode_entry(&entry);
        match entry.events.last_mut() {
            Some(Event::Scanned { scan }) => scan.extension = Some(ScanExtension::default()),
            Some(Event::ScannerCreated { scanner }) => scanner.extension = Some(ScannerExtension::default()),
            other => panic!("{other:?}"),
        }
        let bytes = encode_entry(&entry);
        assert!(bytes.starts_with(&plain));
        assert_eq!(decode_entry(&bytes).as_ref(), Ok(&entry));
        assert_eq!(decode_entry(&[&[9], &bytes[1..]].concat()), Err(ExtensionError::Malformed.into()));
        // The extension of the first scan has field 15.
        let unknown = [&plain[..], &[10, 8, 90, 6, 10, 4, 18, 2, 15 << 3, 1]].concat();
        assert_eq!(decode_entry(&unknown), Err(ExtensionError::Unknown(1).into()));
        evolve(&mut stage.state, &entry, &mut Vec::new());
    }

    let snapshot = decode_snapshot(&stage.state.copy_for_snapshot().encode(&|| ())).expect("a snapshot");
    let restored = State::restore(layout, created, snapshot).expect("it is consistent");
    assert!(restored.scanners()[0].extension.is_some());
    assert_eq!(restored.door.scans().map(|scan| scan.extension.is_some()).collect::<Vec<_>>(), [false, true]);
}
