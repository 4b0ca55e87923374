//! Mail about refunds. A ticket ends when its refund begins or its seat is resold, and the money may follow days later.

use earlybird_engine::{
    Millis, OrderId, PaymentRoute, RefundId, RefundReason, RefundState, ResaleStage, SalesChannel, SeatIndex,
    State, Timestamp,
};
use earlybird_persistence::{self as store, MailRow, PerformanceId, RefundDetails, StoreError};
use earlybird_proto::v1::Change;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::compose::LetterSource;
use super::error::MailError;
use super::letter::{Letter, LetterRefund};
use super::row::{MailDetails, new_row};
use crate::runtime::time::to_store;
use crate::sale::shard::refund_reason_name;

/// A refund that is settled within this time gets one message if it is paid, and none if it fails.
const QUICK_REFUND: Millis = Millis(3_000);

impl Mail {
    /// The row for a resale, or for the beginning or the failure of a refund, if the buyer needs one.
    pub(super) async fn write_refund_row(
        &self,
        (performance, order): (&PerformanceId, u64),
        change: &Change,
        changed_at: Timestamp,
    ) -> Result<Option<MailRow>, StoreError> {
        let Some(stored) = self.parts.store.order(performance, store::OrderId(order)).await? else {
            return Ok(None);
        };
        // The others have no ticket, or its end has a message already.
        let ends_ticket = |refund: &&RefundDetails| {
            !matches!(&*refund.reason, "RESALE" | "PERFORMANCE_CANCELLED" | "LATE_CAPTURE")
        };
        let refund =
            stored.details.refunds.iter().filter(ends_ticket).find(|refund| refund.refund == change.refund);
        let is_unpaid = stored.details.resales.iter().any(|line| change.seats.contains(&line.seat));
        let (kind, seats) = match (change.r#type(), refund) {
            (Type::Resold, _) if is_unpaid => (Kind::RefundOwed, &change.seats),
            (Type::Refunding, Some(refund)) if refund.state == "PENDING" => (Kind::RefundOwed, &refund.seats),
            (Type::RefundFailed, Some(refund))
                if changed_at.since(Timestamp(refund.began_at_ms)) >= QUICK_REFUND =>
            {
                (Kind::RefundFailed, &refund.seats)
            }
            _ => return Ok(None),
        };
        let mut row =
            new_row(&change.id, kind, performance.as_str(), &MailDetails::Seats(seats.clone()), changed_at);
        if kind == Kind::RefundOwed {
            row.progress.ready_at = to_store(changed_at.plus(QUICK_REFUND));
        }
        Ok(Some(MailRow { buyer: stored.buyer.to_string(), order, ..row }))
    }
}

/// Tickets wait for a quick refund of their order. If it failed, no message would bring the ticket that it had voided.
pub(super) fn require_no_quick_refund(
    state: &State,
    order: OrderId,
    now: Timestamp,
) -> Result<(), MailError> {
    let pending = state
        .refunds_of(order)
        .filter(|refund| *refund.state == RefundState::Pending && refund.reason.is_asked_for());
    match pending.map(|refund| refund.began_at.plus(QUICK_REFUND)).max() {
        Some(slow_at) if now < slow_at => {
            Err(MailError::Early("a refund of the order is under way", slow_at))
        }
        _ => Ok(()),
    }
}

pub(super) fn describe_refund(
    source: &LetterSource,
    state: &State,
    refund: RefundId,
    letter: &mut Letter,
) -> Result<(), MailError> {
    let refund = state.refund(refund).ok_or(MailError::Outdated("the refund is not in the journal"))?;
    if refund.reason == RefundReason::PerformanceCancelled && refund.amount_minor == 0 {
        return Err(MailError::Outdated("no money goes back, and the cancellation has its own message"));
    }
    if refund.fee_minor < 0 {
        return Err(MailError::Outdated("it only books a fee as lost"));
    }
    letter.seats = refund.seats.iter().map(|&seat| source.describe_seat(seat)).collect();
    letter.refund =
        Some(describe_money(state, refund.order, (refund.amount_minor, refund.fee_minor), refund.reason));
    Ok(())
}

/// The money that is still owed for these seats.
pub(super) fn describe_debt(
    source: &LetterSource,
    state: &State,
    (order, seats): (OrderId, &[u32]),
    letter: &mut Letter,
) -> Result<(), MailError> {
    let pending = state.refunds_of(order).find(|refund| {
        *refund.state == RefundState::Pending && refund.seats.iter().map(|seat| &seat.0).eq(seats)
    });
    if let Some(refund) = pending {
        return describe_refund(source, state, refund.refund, letter);
    }
    // A payout may wait for another refund, or have failed.
    let lines = state.order(order).into_iter().flat_map(|order| order.resales);
    let resold: Vec<_> =
        lines.filter(|line| line.stage() != ResaleStage::Listed && seats.contains(&line.seat)).collect();
    letter.seats = resold.iter().map(|line| source.describe_seat(SeatIndex(line.seat))).collect();
    letter.refund = Some(describe_money(
        state,
        order,
        (resold.iter().map(|line| line.payout_minor).sum(), 0),
        RefundReason::Resale,
    ));
    if resold.is_empty() { Err(MailError::Outdated("the refund is settled")) } else { Ok(()) }
}

fn describe_money(
    state: &State,
    order: OrderId,
    (amount_minor, fee_minor): (i64, i64),
    reason: RefundReason,
) -> LetterRefund {
    let order = state.order(order);
    LetterRefund {
        amount_minor,
        fee_minor,
        reason: refund_reason_name(reason),
        is_cash: order
            .as_ref()
            .and_then(|order| order.origin)
            .is_some_and(|origin| origin.channel() == SalesChannel::BoxOfficeCash),
        is_at_counter: order.is_some_and(|order| matches!(order.route, PaymentRoute::Counter)),
    }
}
