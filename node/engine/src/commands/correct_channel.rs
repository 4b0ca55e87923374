//! Correct whether a sale at the counter was paid in cash or by card. No money moves.

use crate::event::Events;
use crate::{ChannelCorrection, Event, OrderOrigin, RefundState, Rejection, SalesChannel, State};

pub(super) fn decide(state: &State, correction: &ChannelCorrection) -> Result<Events, Rejection> {
    let id = correction.order_id();
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    let present = order.origin().map_or(SalesChannel::Online, OrderOrigin::channel);
    if !present.is_paid_at_counter() || !correction.channel().is_paid_at_counter() {
        return Err(Rejection::ChannelFixed);
    }
    if present == correction.channel() {
        return Ok(Events::new());
    }
    // A refund counts in the channel of its order, and staff have handed this one back in the present channel.
    if state.refunds_of(id).any(|refund| *refund.state == RefundState::Completed && refund.amount_minor > 0) {
        return Err(Rejection::ChannelFixed);
    }
    Ok([Event::ChannelCorrected(Box::new(correction.clone()))].into())
}

#[cfg(test)]
mod tests {
    use crate::SalesChannel::{BoxOfficeCard, BoxOfficeCash, Online};
    use crate::testing::*;
    use crate::*;

    fn correct(order: u64, channel: SalesChannel) -> Action {
        Action::CorrectChannel(Box::new(ChannelCorrection {
            order,
            channel: channel.into(),
            note: "slip".into(),
        }))
    }

    fn sell_for_cash(stage: &mut Stage) {
        let sale = CounterSale {
            buyer: "ann".into(),
            hold: stage.hold("ann", &[0]),
            tickets: Box::default(),
            amount_minor: 100,
            coupon: None,
            reference: None,
            channel: BoxOfficeCash,
        };
        stage.must(Action::SellHold(Box::new(sale)));
    }

    #[test]
    fn cash_becomes_card_until_money_is_handed_back() {
        let mut stage = Stage::new(Limits::default());
        sell_for_cash(&mut stage);
        stage.must(refund_all(RefundBy::Admin { fee_minor: 0 }, 1));
        stage.must(correct(1, BoxOfficeCard));
        let order = stage.state.order(OrderId(1)).unwrap();
        assert_eq!(order.origin.map(OrderOrigin::channel), Some(BoxOfficeCard));
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        assert_eq!(stage.act(correct(1, BoxOfficeCash)), Err(Rejection::ChannelFixed));
    }

    #[test]
    fn online_orders_and_counter_sales_stay_apart() {
        let mut stage = Stage::new(Limits::default());
        sell_for_cash(&mut stage);
        stage.buy("ben", &[1]);
        assert_eq!(stage.act(correct(1, Online)), Err(Rejection::ChannelFixed));
        assert_eq!(stage.act(correct(2, BoxOfficeCash)), Err(Rejection::ChannelFixed));
        assert_eq!(stage.act(correct(3, BoxOfficeCash)), Err(Rejection::OrderNotFound));
    }
}
