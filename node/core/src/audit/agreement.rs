//! Compares the ledger with the engine (I12).

use earlybird_engine::{
    HoldView, OrderView, RefundState, ResaleStage, SeatCharge, SeatClaim, SeatStatus, State,
};

use super::findings::Findings;
use super::ledger::{HoldRecord, Ledger, OrderRecord, RefundProgress, RefundRecord, SeatOwner};
use super::rule::Rule;

/// Compares all seats, holds, orders, refunds, waitlists, tickets, scans and admissions, the pause of the sale, and its terms.
pub(super) fn compare_with_engine(ledger: &Ledger, engine: &State, findings: &mut Findings) {
    compare_seats(ledger, engine, findings);
    compare_holds(ledger, engine, findings);
    compare_orders(ledger, engine, findings);
    compare_refunds(ledger, engine, findings);
    compare_waiters(ledger, engine, findings);
    compare_door(ledger, engine, findings);
    compare_admissions(ledger, engine, findings);
    findings.require(Rule::Agreement, ledger.pause() == engine.pause(), || {
        format!("the pause is {:?} by the ledger, {:?} by the engine", ledger.pause(), engine.pause())
    });
    findings.require(Rule::Agreement, ledger.settings() == engine.settings(), || {
        "ledger and engine have other terms".to_owned()
    });
}

fn compare_seats(ledger: &Ledger, engine: &State, findings: &mut Findings) {
    for (seat, owner) in ledger.owners() {
        let (status, claim) = (engine.seat_status(seat), engine.seat_claim(seat));
        let expected = match owner {
            SeatOwner::Nobody => (SeatStatus::Free, None),
            SeatOwner::Hold(hold) => (SeatStatus::Held, Some(SeatClaim::Hold(hold))),
            SeatOwner::Payment(hold) => (SeatStatus::Paying, Some(SeatClaim::Hold(hold))),
            SeatOwner::Order(order) => (SeatStatus::Sold, Some(SeatClaim::Order(order))),
            SeatOwner::Administrator => (SeatStatus::Blocked, None),
        };
        let allotment = engine.allotment_of(seat).map_or("", |allotment| &allotment.id);
        findings.require(Rule::Agreement, allotment == ledger.allotment_of(seat), || {
            format!(
                "seat {seat} is in allotment {:?} by the ledger, {allotment:?} by the engine",
                ledger.allotment_of(seat)
            )
        });
        let agree = (status, claim) == (Some(expected.0), expected.1);
        findings.require(Rule::Agreement, agree, || {
            format!("seat {seat} is {owner} by the ledger, and {status:?} for {claim:?} by the engine")
        });
    }
}

fn compare_door(ledger: &Ledger, engine: &State, findings: &mut Findings) {
    for (seat, _) in ledger.owners() {
        let known = ledger.ticket(seat);
        let live = engine.ticket(seat).map(|ticket| (ticket.order, ticket.issued_at, ticket.presence));
        findings.require(Rule::Tickets, known == live, || {
            format!("the ticket of seat {seat} is {known:?} by the ledger, {live:?} by the engine")
        });
    }
    for (_, scan) in engine.scans_before(u32::MAX) {
        let known = ledger.scan(scan.id);
        findings.require(Rule::CheckIns, known == Some(scan), || {
            format!("a scan is {known:?} by the ledger, {scan:?} by the engine")
        });
    }
    let (known, live) =
        ((ledger.door_counts(), ledger.scanners()), (engine.door_counts(), engine.scanners()));
    findings.require(Rule::CheckIns, known == live, || {
        format!("the door is {known:?} by the ledger, {live:?} by the engine")
    });
}

/// The engine may have evicted expired admissions, but must have all valid ones.
fn compare_admissions(ledger: &Ledger, engine: &State, findings: &mut Findings) {
    for live in engine.admissions() {
        let known = ledger.admission_of(live.buyer);
        findings.require(Rule::Agreement, known == Some(live), || {
            format!("an admission is {known:?} by the ledger, {live:?} by the engine")
        });
    }
    let known = ledger.count_valid_admissions();
    let live = engine.admissions().filter(|live| ledger.is_admission_valid(live.deadline)).count();
    findings.require(Rule::Agreement, known == live, || {
        format!("{known} admissions are valid by the ledger, {live} by the engine")
    });
}

fn compare_holds(ledger: &Ledger, engine: &State, findings: &mut Findings) {
    let (known, live) = (ledger.holds().len(), engine.holds().count());
    findings.require(Rule::Agreement, known == live, || {
        format!("{known} holds live by the ledger, {live} by the engine")
    });
    for (id, record) in ledger.holds() {
        let view = engine.hold(id);
        let agree = view.as_ref().is_some_and(|view| hold_record(view) == record);
        findings.require(Rule::Agreement, agree, || {
            format!("hold {id} is {record:?} by the ledger, {view:?} by the engine")
        });
    }
}

fn hold_record<'s>(view: &HoldView<'s>) -> HoldRecord<'s> {
    HoldRecord {
        buyer: view.buyer,
        seats: view.seats,
        deadline: view.deadline,
        created_at: view.created_at,
        extensions: view.extensions,
        order: view.order,
    }
}

fn compare_orders(ledger: &Ledger, engine: &State, findings: &mut Findings) {
    let remembered = || ledger.orders().filter(|record| !ledger.has_forgotten(record.order));
    let (known, live) = (remembered().count(), engine.orders().count());
    findings.require(Rule::Agreement, known == live, || {
        format!("there are {known} orders by the ledger, {live} by the engine")
    });
    for (record, view) in remembered().zip(engine.orders()) {
        let recorded = view.lines.iter().filter(|_| view.lines.has_recorded_charges());
        let charges: Vec<_> = recorded.map(|line| line.charge.into_owned()).collect();
        let mut resales: Vec<_> = view
            .resales
            .iter()
            .map(|line| (line.seat, line.payout_minor, line.stage() != ResaleStage::Listed))
            .collect();
        resales.sort_unstable();
        findings.require(Rule::Resale, resales == ledger.resales_of(view.order), || {
            format!(
                "order {} resells {:?} by the ledger, {resales:?} by the engine",
                view.order,
                ledger.resales_of(view.order)
            )
        });
        findings.require(
            Rule::Transfers,
            engine.recipients_of(view.order).eq(ledger.recipients_of(view.order)),
            || format!("ledger and engine have other holders for order {}", view.order),
        );
        let has_same_entries =
            view.lines.iter().all(|line| line.has_entered == (line.is_sold && ledger.has_entered(line.seat)));
        findings.require(
            Rule::Agreement,
            order_record(&view, &charges) == record && has_same_entries,
            || format!("order {} is {record:?} by the ledger, {view:?} by the engine", view.order),
        );
    }
}

fn order_record<'s>(view: &OrderView<'s>, charges: &'s [SeatCharge]) -> OrderRecord<'s> {
    OrderRecord {
        order: view.order,
        buyer: view.buyer,
        hold: view.hold,
        state: view.state,
        seats: view.lines.seats(),
        seats_left: view.lines.sold_seats(),
        amount_minor: view.amount_minor,
        charges,
        refunded_minor: view.refunded_minor,
        fees_minor: view.fees_minor,
        payment_key: view.payment_key,
        reference: view.reference,
        origin: view.origin,
        exchanges: view.exchanges,
        taxes: view.taxes,
        route: view.route.provider().filter(|route| !route.provider.is_empty()),
        coupon: view.coupon,
        decline_reason: view.decline_reason,
        deposit_deadline: view.deposit_deadline,
        settle_by: view.settle_by,
        captured_late: view.captured_late,
        began_at: view.began_at,
        paid_at: view.paid_at,
        changed_at: view.changed_at,
        changed_by: view.last_sequence,
    }
}

fn compare_refunds(ledger: &Ledger, engine: &State, findings: &mut Findings) {
    for record in ledger.refunds() {
        let view = engine.refund(record.refund);
        let outcome = |state: &RefundState| match state {
            RefundState::Pending => RefundProgress::Pending,
            RefundState::Completed => RefundProgress::Completed,
            RefundState::Failed(_) => RefundProgress::Failed,
        };
        let known = view.map(|view| RefundRecord {
            refund: view.refund,
            order: view.order,
            seats: view.seats,
            amount_minor: view.amount_minor,
            fee_minor: view.fee_minor,
            reason: view.reason,
            outcome: outcome(view.state),
            began_at: view.began_at,
            settled_at: view.settled_at,
        });
        findings.require(Rule::Agreement, known == Some(record), || {
            format!("refund {} is {record:?} by the ledger, {view:?} by the engine", record.refund)
        });
    }
    let known = ledger.refunds().len();
    let begun: usize = engine.orders().map(|order| engine.refunds_of(order.order).count()).sum();
    findings.require(Rule::Agreement, known == begun, || {
        format!("there are {known} refunds by the ledger, {begun} by the engine")
    });
}

/// Compares the position of each waiter. Since the totals agree as well, the engine has no further waiters.
fn compare_waiters(ledger: &Ledger, engine: &State, findings: &mut Findings) {
    for (seat, waiters) in ledger.waitlists() {
        for (place, buyer) in (1..).zip(waiters) {
            let position = engine.waitlist_position(buyer, seat);
            findings.require(Rule::Agreement, position == Some(place), || {
                format!(
                    "{} is waiter {place} of seat {seat} by the ledger, {position:?} by the engine",
                    buyer.0
                )
            });
        }
    }
    for (buyer, category, count, position) in ledger.groups() {
        let known = earlybird_engine::GroupView { category, count, position };
        findings.require(Rule::Agreement, engine.groups_of(buyer).any(|live| live == known), || {
            format!("{} is {known:?} by the ledger, and not by the engine", buyer.0)
        });
    }
    let (known, live) = (ledger.counts().waiters, engine.counts().waiters);
    findings.require(Rule::Agreement, known == live, || {
        format!("{known} wait by the ledger, {live} by the engine")
    });
}
