//! Once the faults and the clients are gone, all work that is owed gets done.

use earlybird_persistence::JobState;
use earlybird_proto::v1;

use super::allowances::Allowances;
use super::journal::SaleJournal;
use super::records::Records;
use super::{coupons, feed, holders, money};
use crate::model::orders::Purchase;
use crate::model::to_time;

/// Work that has just become due is not owed yet.
const GRACE_MS: u64 = 500;

pub(super) fn find_owed(records: &Records<'_>, allowances: &Allowances) -> Vec<String> {
    let mut owed: Vec<String> =
        records.journals.iter().flat_map(|journal| find_stuck(records, journal)).collect();
    owed.extend(money::check_money(records, allowances));
    owed.extend(feed::find_undelivered(records).map(|id| format!("progress: the receiver never gets {id}")));
    owed.extend(coupons::find_owed_coupon(records));
    // The job of a cancellation waits for deposits and for the shop's own payments.
    let waits = |journal: &SaleJournal| {
        journal
            .last_state()
            .orders
            .values()
            .any(|order| order.is_paying() || order.find_pending_refund().is_some())
    };
    let open = records.jobs.iter().filter(|row| matches!(row.state, JobState::Pending | JobState::Running));
    let stuck = open
        .filter(|row| &*row.job.kind != "performance-cancellation" || !records.journals.iter().any(waits));
    owed.extend(stuck.map(|row| format!("progress: the job {} never ends: {:?}", row.job.id, row.error)));
    owed
}

fn find_stuck(records: &Records<'_>, journal: &SaleJournal) -> Vec<String> {
    let (state, name, now) = (journal.last_state(), &journal.name, records.now - GRACE_MS);
    let is_stopped = state.hold_time(now) < now;
    let holds = state.holds.iter().filter(|(_, hold)| hold.order.is_none() && !is_stopped);
    let mut stuck: Vec<String> =
        holds.map(|(number, _)| format!("I5: hold {number} of {name} never expires")).collect();
    let is_due = |allotment: &&v1::Allotment| {
        to_time(allotment.release_time).is_some_and(|time| time < now)
            && !state.released.contains(&allotment.id)
    };
    let allotments =
        state.terms.wire.allotments.iter().filter(is_due).filter(|_| state.cancelled_at.is_none());
    stuck.extend(
        allotments
            .map(|allotment| format!("I15: the allotment {} of {name} is never released", allotment.id)),
    );
    stuck.extend(holders::find_unserved(state, now));
    stuck.extend(holders::find_untold(records, journal));
    for order in state.orders.values() {
        let may_be_paid_later = to_time(order.wire.deposit_deadline)
            .is_some_and(|deadline| now < deadline + 60_000)
            && !order.is_deposit_cancelled;
        // A failover can lose the entry with the deadline, which the node goes on waiting for.
        let may_await_deposit = order.has_virtual_account() && records.sale().may_lose_commits;
        let fault = if order.is_paying() && !may_be_paid_later && !may_await_deposit {
            "is never settled"
        } else if order.find_pending_refund().is_some()
            && !order.is_outside()
            && !may_wait_for_account(records, order)
        {
            "has a refund that is never settled"
        } else if state.cancelled_at.is_some()
            && order.is_paid()
            && !was_refused(order)
            && has_job(records, name)
        {
            "is never refunded after the cancellation"
        } else {
            continue;
        };
        stuck.push(format!("progress: {} {fault}", order.wire.name));
    }
    stuck
}

/// A fault can lose the account that came with a request.
fn may_wait_for_account(records: &Records<'_>, order: &Purchase) -> bool {
    use v1::refund::Reason;
    let is_the_houses = |refund: &v1::Refund| {
        matches!(refund.reason(), Reason::PerformanceCancelled | Reason::LateCapture | Reason::Resale)
    };
    order.has_virtual_account()
        && (!order.is_deposit()
            || records.sale().profile.has_faults
            || order.find_pending_refund().is_some_and(is_the_houses))
}

/// A refund that has failed is a matter for an operator.
fn was_refused(order: &Purchase) -> bool {
    order.wire.refunds.iter().rev().enumerate().any(|(age, refund)| {
        let is_decisive = age == 0 || refund.reason() == v1::refund::Reason::PerformanceCancelled;
        is_decisive && refund.state() == v1::refund::State::Failed
    })
}

/// A failover can lose the job and keep nothing that would start it again.
fn has_job(records: &Records<'_>, name: &str) -> bool {
    !records.sale().may_lose_commits
        || records.jobs.iter().any(|row| row.job.id.as_str().ends_with(crate::model::last_segment(name)))
}
