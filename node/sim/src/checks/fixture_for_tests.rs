//! A journal, calls and faults that a test writes by hand.

use std::sync::Arc;

use earlybird_engine::{
    Audience, CategoryIndex, Entry, Event, Form, HoldId, Layout, Limits, OrderId, RefundPolicy, RequestId,
    RequestStamp, ReturnPolicy, Row, RowIndex, SalePhase, SeatCharge, SeatIndex, SeatPlace, Sequence,
    Settings, State, Timestamp, ZoneIndex,
};
use earlybird_proto::{Reason, names, time, v1};
use uuid::Uuid;

use super::allowances::Allowances;
use super::evidence::Evidence;
use super::journal::SaleJournal;
use crate::told::{Attempt, Call, Failure, Outcome, Reply, Request, Told};
use crate::world::{FaultKind, FaultSpan, Moment};

/// The time of every entry, and the deadline of every hold.
const DECIDED_AT: Timestamp = Timestamp(1_000);
const DEADLINE: Timestamp = Timestamp(60_000);

pub(super) struct Scene {
    pub journal: SaleJournal,
    pub told: Told,
    pub allowances: Allowances,
}

impl Scene {
    /// One row of eight seats at 100 each.
    pub(super) fn new() -> Self {
        let place = SeatPlace {
            category: CategoryIndex(0),
            row: RowIndex(0),
            centre_distance: 0,
            is_for_wheelchair: false,
        };
        let row =
            Row { zone: ZoneIndex(0), front_distance: 0, blocks: vec![(0..8).map(SeatIndex).collect()] };
        let layout = Layout {
            categories: vec!["standard".into()],
            zones: vec!["floor".into()],
            rows: vec![row],
            seats: vec![place; 8],
            ..Layout::default()
        };
        let settings = Settings {
            phases: vec![SalePhase {
                audience: Audience::General,
                opens_at: Timestamp(0),
                closes_at: Timestamp(4_000_000_000_000),
                waitlist_open: true,
            }],
            limits: Limits::default(),
            price_minor_by_category: vec![100],
            ticket_types: Vec::new(),
            seat_prices: Vec::new(),
            booking_fee_minor: 0,
            currency: "KRW".into(),
            refunds: RefundPolicy::default(),
            returns: ReturnPolicy::default(),
            deposit_ttl_ms: None,
            extension: None,
        };
        Self {
            journal: SaleJournal::new("p".into(), State::new(Arc::new(layout), Arc::new(settings)), false),
            told: Told::default(),
            allowances: Allowances { faults: Vec::new(), start_unix_ms: 0 },
        }
    }

    pub(super) fn evidence(&self) -> Evidence<'_> {
        Evidence::new(&self.journal, self.told.calls.iter(), &self.allowances)
    }

    pub(super) fn commit(&mut self, request: Option<u8>, event: Event) {
        self.journal.push(Entry {
            form: Form::NEWEST,
            sequence: Sequence(self.journal.len() as u64 + 1),
            at: DECIDED_AT,
            request: request.map(|id| RequestStamp { id: RequestId([id; 16]).hashed(), fingerprint: 0 }),
            by: Box::default(),
            store_away_since: None,
            events: [event].into(),
            extension: None,
        });
    }

    /// Adds a call with one attempt, which takes 10 ms.
    pub(super) fn call(&mut self, buyer: &str, request: Request, ms: u64, outcome: Outcome) {
        let attempt =
            Attempt { node: 0, in_session: false, sent: moment(ms), ended: moment(ms + 10), outcome };
        self.told.calls.push(Call {
            buyer: buyer.to_owned(),
            performance: 0,
            request,
            attempts: vec![attempt],
        });
    }

    /// Adds a hold that is committed and acknowledged. `id` is both its number and its request id.
    pub(super) fn hold(&mut self, buyer: &str, id: u8, seat: u32, ms: u64) {
        self.commit(Some(id), held(buyer, id.into(), seat));
        self.call(buyer, hold_request(id, seat), ms, hold_reply(id.into(), seat));
    }

    /// Begins order 1, with the payment key `key`.
    pub(super) fn begin_payment(&mut self) {
        self.commit(None, held("kim", 1, 3));
        let charges = [SeatCharge { price_minor: 100, ..SeatCharge::default() }].into();
        let (order, hold, payment_key) = (OrderId(1), HoldId(1), "key".into());
        self.commit(
            None,
            Event::PaymentBegun { order, hold, amount_minor: 100, payment_key, coupon: None, charges },
        );
    }

    pub(super) fn fault(&mut self, kind: FaultKind, from_ms: u64, until_ms: u64) {
        self.allowances.faults.push(FaultSpan { kind, from: moment(from_ms), until: moment(until_ms) });
    }
}

fn moment(ms: u64) -> Moment {
    Moment { order: ms, ms }
}

pub(super) fn held(buyer: &str, hold: u64, seat: u32) -> Event {
    let seats = [SeatIndex(seat)].into_iter().collect();
    Event::Held { hold: HoldId(hold), buyer: buyer.into(), seats, deadline: DEADLINE, together: None }
}

pub(super) fn hold_request(id: u8, seat: u32) -> Request {
    let request_id = Uuid::from_bytes([id; 16]).to_string();
    Request::HoldSeats(v1::HoldSeatsRequest { request_id, seats: vec![seat], ..Default::default() })
}

pub(super) fn wire_hold(hold: u64, seat: u32) -> v1::Hold {
    let (name, expire_time) = (names::of_hold("performances/p", hold), Some(time::timestamp(DEADLINE.0)));
    v1::Hold { name, seats: vec![seat], expire_time, ..Default::default() }
}

pub(super) fn hold_reply(hold: u64, seat: u32) -> Outcome {
    Outcome::Replied(Reply::Hold(wire_hold(hold, seat)))
}

/// A failure about seat 3.
pub(super) fn failure(reason: Reason) -> Failure {
    Failure { reason, metadata: [("seats".to_owned(), "3".to_owned())].into(), message: String::new() }
}

pub(super) fn refused(reason: Reason) -> Outcome {
    Outcome::Refused(failure(reason))
}

#[track_caller]
pub(super) fn assert_one(violations: &[String], words: &str) {
    assert!(matches!(violations, [only] if only.contains(words)), "{violations:?}");
}
