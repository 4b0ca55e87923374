//! The payment provider's part in a listing: whether the payout will be possible, and the end of a listing by a dispute.

use std::sync::Arc;

use earlybird_engine::{Action, Millis, OrderId, ResaleRefusal, ResaleStage, Seats, State, Timestamp};
use earlybird_persistence::{HoldId, HoldToken, PerformanceId};

use super::provider::gateway::RefundWindow;
use super::reference::payment_name_of;
use super::{GatewayError, Payments};
use crate::sale::shard::Shard;

const DAY_MS: u64 = 86_400_000;

impl Payments {
    /// Asks the provider whether it will refund an order until the resale closes. None if it will, or if no provider has the money.
    ///
    /// # Errors
    /// The provider gives no definite answer.
    pub async fn find_resale_refusal(
        &self,
        shard: &Shard,
        order: OrderId,
    ) -> Result<Option<ResaleRefusal>, GatewayError> {
        let read = |state: &State| {
            let view = state.order(order).filter(|view| view.amount_minor > 0)?;
            let (payment, route) =
                (payment_name_of(&shard.performance().id, state, &view), view.route.provider()?.clone());
            Some((payment, route, view.paid_at?, state.settings().resale_closes_at()))
        };
        let Some((payment, route, paid_at, closes_at)) = shard.read_state(read) else { return Ok(None) };
        Ok(match self.find_record(&payment, &route).await? {
            Some(record) if record.dispute.is_some() => Some(ResaleRefusal::Disputed),
            Some(record) if is_refundable(record.refund_window, paid_at, closes_at) => None,
            // A provider that does not find the payment refunds nothing either.
            _ => Some(ResaleRefusal::PaymentTooOld),
        })
    }

    pub(super) async fn withdraw_disputed_listing(&self, performance: &PerformanceId, order: OrderId) {
        let is_listed = |state: &State| {
            let lines = state.order(order)?.resales;
            Some(lines.iter().any(|line| line.stage() == ResaleStage::Listed && !line.is_recalled))
        };
        if matches!(self.read_state(performance, is_listed).await, Ok(Some(true))) {
            self.write_to_journal(
                performance,
                Action::WithdrawFromResale { buyer: None, order, seats: Seats::new() },
            )
            .await;
        }
    }

    /// Deletes the bank account of a seller who has nothing listed any more.
    pub(super) async fn forget_payout_account(self: Arc<Self>, performance: PerformanceId, order: OrderId) {
        let Ok(Some(hold)) = self.read_state(&performance, |state| Some(state.order(order)?.hold)).await
        else {
            return;
        };
        let _hold_lock = self
            .coupons
            .lock_hold(&HoldToken { performance: performance.clone(), hold: HoldId(hold.0) })
            .await;
        if matches!(
            self.read_state(&performance, |state| Some(needs_account(state, order))).await,
            Ok(Some(false))
        ) && let Some(account) = self.read_account(&performance, order).await
        {
            self.forget_account(&performance, order, &account).await;
        }
    }
}

/// Whether a refund of the order is pending, or a payout may still begin.
pub(super) fn needs_account(state: &State, order: OrderId) -> bool {
    state.pending_refund_of(order).is_some() || has_later_payout(state, order, &[])
}

/// Whether a payout may still begin for other seats than these.
pub(super) fn has_later_payout(state: &State, order: OrderId, but: &[earlybird_engine::SeatIndex]) -> bool {
    let mut lines = state.order(order).into_iter().flat_map(|view| view.resales);
    lines.any(|line| line.stage() != ResaleStage::Owed && but.iter().all(|seat| seat.0 != line.seat))
}

fn is_refundable(window: RefundWindow, paid_at: Timestamp, at: Timestamp) -> bool {
    let month_in_korea = |at: Timestamp| {
        let date =
            jiff::tz::offset(9).to_datetime(jiff::Timestamp::from_millisecond(at.0.try_into().ok()?).ok()?);
        Some((date.year(), date.month()))
    };
    match window {
        RefundWindow::Unlimited => true,
        RefundWindow::Days(days) => at <= paid_at.plus(Millis(days * DAY_MS)),
        RefundWindow::SameKoreanMonth => month_in_korea(paid_at) == month_in_korea(at),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refund_window_must_last_until_the_resale_closes() {
        let at =
            |text: &str| Timestamp(text.parse::<jiff::Timestamp>().expect("a time").as_millisecond() as u64);
        let paid_at = at("2027-01-01T00:00+09:00");
        for (window, last, too_late) in [
            (RefundWindow::SameKoreanMonth, "2027-01-31T23:59+09:00", "2027-02-01T00:00+09:00"),
            (RefundWindow::Days(180), "2027-06-30T00:00+09:00", "2027-06-30T00:01+09:00"),
        ] {
            assert!(
                is_refundable(window, paid_at, at(last)) && !is_refundable(window, paid_at, at(too_late))
            );
        }
    }
}
