//! The bank account to which a deposit is refunded; what was paid by card goes back to the card.
//!
//! The request for the refund names it. A refund that the node begins by itself waits until somebody names one.

use crate::event::Events;
use crate::rejection::require_holder;
use crate::state::orders::Order;
use crate::{Event, LimitKind, OrderId, RefundBy, RefundId, RefundQuote, RefundReason};
use crate::{Rejection, SeatIndex, State};

/// The refund that is asked for.
pub(super) struct RefundWish<'a> {
    pub(super) by: &'a RefundBy,
    pub(super) seats: &'a [SeatIndex],
    pub(super) note: &'a str,
    pub(super) to_account: bool,
    pub(super) confirmed_minor: Option<i64>,
}

/// Lets a refund go on that the node itself began, if the wish names an account for it; none if there is no such refund.
pub(super) fn give_account(
    state: &State,
    id: OrderId,
    wish: &RefundWish<'_>,
) -> Result<Option<Events>, Rejection> {
    if !wish.to_account || !wish.seats.is_empty() {
        return Ok(None);
    }
    let Some(refund) = state.refund_without_asker(id) else { return Ok(None) };
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    match wish.by {
        RefundBy::Buyer(buyer) => {
            require_holder(&state.buyers.get(order.buyer).name, buyer)?;
            // Each is an entry, and a question to the provider, who may refuse the account for ever.
            let max = state.settings().limits.payment_attempts_max;
            if order.accounts_given >= max {
                return Err(Rejection::LimitReached { limit: LimitKind::RefundAttempts, max: max.into() });
            }
        }
        RefundBy::Admin { .. } => {}
        RefundBy::Outside { .. } | RefundBy::AtProvider { .. } | RefundBy::Cancellation => return Ok(None),
    }
    let waiting = state.orders.find_refund(refund).ok_or(Rejection::RefundNotFound)?;
    state.require_confirmed_sum(wish.confirmed_minor, waiting.amount_minor)?;
    Ok(Some([Event::RefundAccountGiven { refund, order: id }].into()))
}

/// Whoever asks for a deposit back must name an account.
pub(super) fn require_account(
    order: &Order,
    quote: &RefundQuote,
    wish: &RefundWish<'_>,
) -> Result<(), Rejection> {
    let needs_account = matches!(wish.by, RefundBy::Buyer(_) | RefundBy::Admin { .. });
    if needs_account && !wish.to_account && order.deposit_deadline.is_some() && quote.amount_minor > 0 {
        return Err(Rejection::RefundAccountRequired);
    }
    Ok(())
}

impl State {
    /// The refund of an order that is under way and that nobody asked for, so that nobody has named an account for it.
    #[must_use]
    pub fn refund_without_asker(&self, id: OrderId) -> Option<RefundId> {
        self.pending_refund_of(id).filter(|&first| {
            self.orders.find_refund(first).is_some_and(|refund| !refund.reason.is_asked_for())
        })
    }
}

impl RefundReason {
    /// False for the refunds that the node begins by itself.
    #[must_use]
    pub fn is_asked_for(self) -> bool {
        !matches!(self, Self::PerformanceCancelled | Self::LateCapture | Self::Resale)
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{OPENS, Stage, layout, seats, settings};
    use crate::{
        Action, Event, LimitKind, Limits, Millis, OrderId, OrderStateName, Receipt, RefundBy, RefundFee,
        RefundId,
    };
    use crate::{RefundPolicy, Rejection};

    const ADMIN: RefundBy = RefundBy::Admin { fee_minor: 0 };

    fn refund(by: RefundBy, named: &[u32], to_account: bool) -> Action {
        Action::BeginRefund {
            by,
            order: OrderId(1),
            seats: seats(named),
            note: "".into(),
            to_account,
            confirmed_minor: None,
        }
    }

    fn buyer(name: &str) -> RefundBy {
        RefundBy::Buyer(name.into())
    }

    /// Ann has paid for seats 1 and 2 by a deposit.
    fn deposited(fee: RefundFee) -> Stage {
        let mut settings = settings(Limits::default());
        settings.deposit_ttl_ms = Some(Millis(1_000_000));
        settings.refunds = RefundPolicy { fee, ..RefundPolicy::default() };
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        stage.begin_payment("ann", &[1, 2]);
        stage.must(Action::AwaitDeposit { order: OrderId(1), deadline: OPENS.plus(Millis(1_000)) });
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        stage
    }

    #[test]
    fn whoever_asks_for_a_deposit_names_an_account() {
        for by in [buyer("ann"), ADMIN] {
            let mut stage = deposited(RefundFee::BasisPoints(0));
            assert_eq!(stage.act(refund(by.clone(), &[], false)), Err(Rejection::RefundAccountRequired));
            stage.must(refund(by, &[], true));
        }
        // What is refused for another reason says that first.
        let mut stage = deposited(RefundFee::BasisPoints(0));
        assert_eq!(stage.act(refund(buyer("ben"), &[], false)), Err(Rejection::NotHolder));
    }

    #[test]
    fn nothing_needs_no_account() {
        let mut stage = deposited(RefundFee::BasisPoints(10_000));
        stage.must(refund(buyer("ann"), &[], false));
        let mut stage = Stage::new(Limits::default());
        stage.buy("ann", &[1]);
        stage.must(refund(buyer("ann"), &[], false));
    }

    /// The money of a cancelled performance waits for an account, and goes on with it; who owns the order names it.
    #[test]
    fn a_refund_that_nobody_asked_for_goes_on_with_an_account() {
        for by in [buyer("ann"), ADMIN] {
            let mut stage = deposited(RefundFee::BasisPoints(0));
            stage.must(Action::CancelPerformance);
            stage.must(refund(RefundBy::Cancellation, &[], false));
            let refunding = Err(Rejection::OrderState(OrderStateName::Refunding));
            assert_eq!(stage.act(refund(by.clone(), &[], false)), refunding);
            assert_eq!(stage.act(refund(by.clone(), &[1], true)), refunding);
            assert_eq!(stage.act(refund(RefundBy::Cancellation, &[], true)), refunding);
            assert_eq!(stage.act(refund(buyer("ben"), &[], true)), Err(Rejection::NotHolder));
            let given = Event::RefundAccountGiven { refund: RefundId(1), order: OrderId(1) };
            assert_eq!(stage.must(refund(by.clone(), &[], true)), [given]);
            stage.must(Action::CompleteRefund { refund: RefundId(1) });
            let refunded = Err(Rejection::OrderState(OrderStateName::Refunded));
            assert_eq!(stage.act(refund(by, &[], true)), refunded);
        }
    }

    /// I13: the provider may refuse each of them.
    #[test]
    fn a_buyer_names_so_many_accounts_and_an_administrator_any_number() {
        let mut stage = deposited(RefundFee::BasisPoints(0));
        stage.must(Action::CancelPerformance);
        stage.must(refund(RefundBy::Cancellation, &[], false));
        let max = stage.state.settings().limits.payment_attempts_max;
        for _ in 0..max {
            stage.must(refund(buyer("ann"), &[], true));
        }
        let reached = Rejection::LimitReached { limit: LimitKind::RefundAttempts, max: max.into() };
        assert_eq!(stage.act(refund(buyer("ann"), &[], true)), Err(reached));
        stage.must(refund(ADMIN, &[], true));
    }

    #[test]
    fn a_refund_that_somebody_asked_for_is_left_alone() {
        let mut stage = deposited(RefundFee::BasisPoints(0));
        stage.must(refund(buyer("ann"), &[], true));
        let refunding = Err(Rejection::OrderState(OrderStateName::Refunding));
        assert_eq!(stage.act(refund(buyer("ann"), &[], true)), refunding);
    }
}
