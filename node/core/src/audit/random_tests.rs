//! Long journals that the engine made.

use std::sync::Arc;

use earlybird_engine::*;
use earlybird_persistence as store;
use earlybird_persistence::{
    Bucket, Epoch, JournalRecord, OrderRow, Seat, SnapshotRow, StateHash, UnixMillis,
};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::market_for_tests::{settings_with_tickets, wish};
use super::script_for_tests::*;
use crate::audit::findings::Findings;
use crate::audit::journal::finish_replay;
use crate::audit::orders_table::OrdersTable;
use crate::audit::replay::Replay;
use crate::audit::rule::Rule;
use crate::sale::shard::{order_details, order_state_name};

const COMMANDS: u32 = 20_000;

/// A sale of forty seats, on a node that is restarted now and then.
struct Sale {
    random: StdRng,
    state: State,
    now: u64,
    epoch: u64,
    requests: u128,
    records: Vec<JournalRecord>,
}

impl Sale {
    fn new(seed: u64) -> Self {
        let random = StdRng::seed_from_u64(seed);
        let state = State::new(layout(40), settings_with_tickets());
        Self { random, state, now: BEGINNING, epoch: 1, requests: 0, records: Vec::new() }
    }

    fn run(&mut self, commands: u32) {
        for _ in 0..commands {
            self.now += self.random.random_range(0..50);
            if self.random.random_bool(0.001) {
                self.now += 5_000;
                self.epoch += 1;
            }
            self.expire();
            // Every tenth request is one that was sent before.
            let back = if self.random.random_bool(0.1) { 1 } else { 0 };
            self.requests += 1 - back;
            let id = RequestId(self.requests.to_be_bytes());
            let action = wish(&mut self.random, &self.state);
            let fingerprint = 0;
            self.act(&Command { request: Some(RequestStamp { id, fingerprint }), ..action.into() });
        }
    }

    fn expire(&mut self) {
        let now = Timestamp(self.now);
        let due = |hold: &HoldView<'_>| self.state.due_at(hold).is_some_and(|deadline| deadline <= now);
        let mut due: Vec<HoldId> = self.state.holds().filter(due).map(|hold| hold.hold).collect();
        due.sort_unstable();
        for hold in due {
            self.act(&Command::from(Action::ExpireHold { hold }));
        }
    }

    fn act(&mut self, command: &Command) {
        let chance = Chance(self.records.len() as u64);
        let command = Command { chance, ..command.clone() };
        if let Ok(Decision::Commit(entry)) = decide(&self.state, Timestamp(self.now), &command) {
            evolve(&mut self.state, &entry, &mut Vec::new());
            self.records.push(record(&entry, self.epoch));
        }
    }

    fn rows(&self) -> impl Iterator<Item = OrderRow> {
        self.state.orders().map(|order| OrderRow {
            performance: "carmen".into(),
            order: store::OrderId(order.order.0),
            buyer: (&*order.buyer.0).into(),
            state: order_state_name(&order).into(),
            amount_minor: order.amount_minor,
            refunded_minor: order.refunded_minor,
            currency: "KRW".into(),
            seats: order.lines.seats().iter().map(|seat| Seat(seat.0)).collect(),
            payment_key: Some(order.payment_key.into()),
            reference: order.reference.map(Into::into),
            created_at: UnixMillis(order.began_at.0),
            updated_at: UnixMillis(order.changed_at.0),
            sequence: store::Sequence(order.last_sequence.0),
            hold: store::HoldId(order.hold.0),
            seats_left: order.lines.sold_seats().iter().map(|seat| Seat(seat.0)).collect(),
            decline_reason: order.decline_reason.map(Into::into),
            details: order_details(&self.state, &order),
        })
    }

    fn snapshot(&self) -> SnapshotRow {
        let body = encode_snapshot(&self.state.snapshot());
        SnapshotRow {
            performance: "carmen".into(),
            bucket: Bucket::new(0).unwrap(),
            epoch: Epoch(self.epoch),
            sequence: store::Sequence(self.state.sequence().0),
            at: UnixMillis(self.now),
            rests: !self.state.has_deadlines(),
            state_hash: Some(StateHash::new(&body, "1.2.3")),
            body: body.into(),
            erasures: 0,
        }
    }
}

#[test]
fn a_random_sale_is_clean() {
    let mut sale = Sale::new(1);
    sale.run(COMMANDS / 2);
    let snapshot = sale.snapshot();
    sale.run(COMMANDS / 2);
    let mut replay = Replay::new(&layout(40), &settings_with_tickets(), Millis(200), 1_000, u64::MAX);
    replay.expect_snapshot(&snapshot);
    replay.expect_states(snapshot.state_hash.map(|hash| (snapshot.sequence, hash)).into_iter().collect());
    assert!(sale.records.iter().all(|record| replay.replay_record(record).is_continue()));
    assert_eq!(replay.events.len(), 19, "some kind of event never happened: {:?}", replay.events);
    let mut replay = finish_replay(replay, Some(sale.state.clone()));
    let Replay { ledger, findings, entries, .. } = &mut replay;
    let mut table = OrdersTable::new(ledger, "KRW", *entries);
    sale.rows().for_each(|row| table.compare_row(&row, findings));
    table.report_missing(findings);
    let checks = std::mem::replace(findings, Findings::new()).into_checks();
    let broken: Vec<_> = checks.iter().filter(|check| check.violations > 0).collect();
    assert!(broken.is_empty(), "{broken:#?}");
    let idle: Vec<_> = checks.iter().filter(|check| check.checked == 0).map(|check| &check.id).collect();
    assert_eq!(idle, ["I25"], "only the rule of ballots has nothing to check here");
    let lateness = replay.ledger.into_lateness();
    assert!(lateness.expired > 100 && lateness.excused > 0 && lateness.max_ms < 200, "{lateness:?}");
}

#[test]
fn a_random_sale_with_draws_is_clean() {
    let returns = ReturnPolicy { rest_ms_min: Millis(10), rest_ms_max: Millis(500), is_drawn: true };
    let settings = Arc::new(Settings { returns, ..(*settings_with_tickets()).clone() });
    let mut sale = Sale { state: State::new(layout(40), Arc::clone(&settings)), ..Sale::new(4) };
    sale.run(COMMANDS / 2);
    let mut replay = Replay::new(&layout(40), &settings, Millis(200), 1_000, u64::MAX);
    assert!(sale.records.iter().all(|record| replay.replay_record(record).is_continue()));
    assert!(replay.events["rested"] > 100 && replay.events["offered"] > 100, "{:?}", replay.events);
    let violations = violations(finish_replay(replay, Some(sale.state)));
    assert!(violations.is_empty(), "{violations:?}");
}

#[test]
fn a_random_sale_with_a_ballot_is_clean() {
    let mut settings = (*settings_with_tickets()).clone();
    let allotments = vec![Allotment::new("club", indices(&[30, 31, 32, 33, 34, 35]))];
    settings.extension.get_or_insert_default().allotments = allotments;
    let settings = Arc::new(settings);
    let mut sale = Sale { state: State::new(layout(40), Arc::clone(&settings)), ..Sale::new(6) };
    let seat = |position: u32| {
        BallotStep::Seat(BallotWinner {
            buyer: BuyerId(format!("winner-{position}").into()),
            category: CategoryIndex(0),
            count: 2,
            round: 1,
            position,
            previous: position - 1,
            pay_within: Millis(5_000),
        })
    };
    for step in [BallotStep::Lock, seat(1), seat(2), seat(3), BallotStep::End] {
        let entries = sale.records.len();
        let request = BallotRequest { ballot: "fans".into(), allotment: "club".into(), step };
        sale.act(&Action::Ballot(Box::new(request)).into());
        assert_eq!(sale.records.len(), entries + 1);
        sale.run(500);
    }
    let mut replay = Replay::new(&layout(40), &settings, Millis(200), 1_000, u64::MAX);
    assert!(sale.records.iter().all(|record| replay.replay_record(record).is_continue()));
    let violations = violations(finish_replay(replay, Some(sale.state)));
    assert!(violations.is_empty(), "{violations:?}");
}

/// A command of the door. Some scans repeat an id, and some read an earlier code again.
fn door_wish(random: &mut StdRng, state: &State) -> Action {
    let seat = SeatIndex(random.random_range(0..state.capacity()));
    let recent = state.count_scans().saturating_sub(random.random_range(0..5));
    let id = RequestId(u128::from(recent + 3).to_be_bytes());
    let number = random.random_range(0..=state.scanners().len() as u32);
    let scanner = state.scanner(number).map(Scanner::id);
    match random.random_range(0..100) {
        0..2 => Action::CreateScanner(Box::new(NewScanner {
            display_name: "North".into(),
            zones: Vec::new(),
            is_online_only: false,
            ttl: Millis(200_000),
        })),
        2 => Action::RevokeScanner { number },
        3..10 => Action::ReissueTicket { seat },
        10..30 => Action::UndoCheckIn { scanner: None, scan: id },
        _ => {
            let issued_at = state.ticket(seat).map(|ticket| ticket.issued_at).unwrap_or_default();
            let earlier = state.scans_before(u32::MAX).nth(random.random_range(0..200));
            let earlier = earlier.filter(|_| random.random_bool(0.3)).map(|(_, scan)| scan.reading);
            let scan = ScanInput {
                id,
                reading: earlier.unwrap_or(Reading::Code { seat, issued_at }),
                direction: if random.random_bool(0.7) { Direction::Entry } else { Direction::Exit },
                scanned_at: Some(Timestamp(BEGINNING + random.random_range(0..100_000))),
                offline_verdict: [None, None, Some(Verdict::Valid), Some(Verdict::Void)]
                    [random.random_range(0..4)],
            };
            Action::CheckIn(Box::new(ScanBatch { scanner, scans: vec![scan] }))
        }
    }
}

#[test]
fn a_random_sale_with_a_door_is_clean() {
    let mut sale = Sale::new(5);
    for _ in 0..COMMANDS / 4 {
        sale.run(1);
        let action = door_wish(&mut sale.random, &sale.state);
        sale.act(&action.into());
    }
    let mut replay = Replay::new(&layout(40), &settings_with_tickets(), Millis(200), 1_000, u64::MAX);
    assert!(sale.records.iter().all(|record| replay.replay_record(record).is_continue()));
    for kind in ["ticket_reissued", "scanned", "scan_amended", "scan_undone", "scanner_revoked"] {
        assert!(replay.events.contains_key(kind), "{kind}: {:?}", replay.events);
    }
    let violations = violations(finish_replay(replay, Some(sale.state)));
    assert!(violations.is_empty(), "{violations:?}");
}

/// An engine that offers a freed seat to the second waiter replays its own journal without a fault.
#[test]
fn the_ledger_notices_what_the_engine_does_not() {
    let mut sale = Sale::new(2);
    sale.run(COMMANDS / 10);
    let offers = |entry: &Entry| matches!(entry.events.last(), Some(Event::Offered { .. }));
    let mut replay = Replay::new(&layout(40), &settings_with_tickets(), Millis(200), u64::MAX, u64::MAX);
    let mut state = State::new(layout(40), settings_with_tickets());
    for record in &sale.records {
        let mut entry = decode_entry(&record.body).unwrap();
        let other = offers(&entry).then(|| second_waiter(&state, &entry)).flatten();
        if let (Some(other), Some(Event::Offered { buyer, .. })) = (other, entry.events.last_mut()) {
            *buyer = other;
            assert!(replay.replay_record(&self::record(&entry, record.epoch.0)).is_continue());
            assert!(replay.engine.is_some(), "the engine takes it");
            assert_violation(replay, Rule::JoinOrder, 1, "overtakes");
            return;
        }
        evolve(&mut state, &entry, &mut Vec::new());
        assert!(replay.replay_record(record).is_continue());
    }
    panic!("no seat with two eligible waiters was offered");
}

/// Somebody else who waits for the seat of the entry's last offer and has no seats.
fn second_waiter(state: &State, entry: &Entry) -> Option<BuyerId> {
    let Some(Event::Offered { buyer, seat, .. }) = entry.events.last() else { return None };
    let waits = |name: &BuyerId| state.waitlist_position(name, *seat) == Some(2);
    let mut others = (0..40).map(|number| BuyerId(format!("buyer-{number}").into()));
    others.find(|name| name != buyer && waits(name) && state.claims_of(name) == 0)
}

/// Any byte of a journal damaged: a report, never a panic.
#[test]
fn a_damaged_random_journal_is_a_report() {
    let mut sale = Sale::new(3);
    sale.run(300);
    let (layout, settings) = (layout(40), settings_with_tickets());
    for damaged in (0..sale.records.len()).step_by(5) {
        let mut body = sale.records[damaged].body.to_vec();
        let place = sale.random.random_range(0..body.len());
        body[place] = sale.random.random();
        let mut replay = Replay::new(&layout, &settings, Millis(200), 50, u64::MAX);
        for (index, record) in sale.records.iter().enumerate() {
            let mut record = record.clone();
            if index == damaged {
                record.body = body.clone().into();
            }
            if replay.replay_record(&record).is_break() {
                break;
            }
        }
        drop(finish_replay(replay, Some(State::new(Arc::clone(&layout), Arc::clone(&settings)))));
    }
}
