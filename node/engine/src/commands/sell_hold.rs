//! Sell a hold for money that the box office has taken. It is a payment outside the provider that is confirmed in the same entry.

use super::begin_payment::Payment;
use super::{ReservedCoupon, begin_outside_payment};
use crate::event::Events;
use crate::{
    BuyerId, Chooser, Event, HoldId, Millis, Receipt, Rejection, SalesChannel, State, Ticket, Timestamp,
};

/// A sale at the counter. The fields are those of [`super::Action::BeginPayment`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CounterSale {
    pub buyer: BuyerId,
    pub hold: HoldId,
    pub tickets: Box<[Ticket]>,
    pub amount_minor: i64,
    pub coupon: Option<Box<ReservedCoupon>>,
    pub reference: Option<Box<str>>,
    /// Cash or card.
    pub channel: SalesChannel,
}

pub(super) fn decide(state: &State, now: Timestamp, sale: &CounterSale) -> Result<Events, Rejection> {
    let payment = Payment {
        tickets: &sale.tickets,
        chooser: Chooser::BoxOffice,
        amount_minor: sale.amount_minor,
        payment_key: "",
        coupon: sale.coupon.as_deref(),
    };
    let mut events = begin_outside_payment::decide(state, now, &sale.buyer, sale.hold, &payment, Millis(0))?;
    // A payment of zero is confirmed already.
    if sale.amount_minor > 0 {
        events.push(Event::PaymentConfirmed { order: state.next_order(), receipt: Receipt::default() });
    }
    Ok(events)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::*;
    use crate::*;

    fn sale(hold: HoldId, amount_minor: i64) -> CounterSale {
        let (buyer, tickets, channel) = ("ann".into(), Box::default(), SalesChannel::BoxOfficeCash);
        CounterSale {
            buyer,
            hold,
            tickets,
            amount_minor,
            coupon: None,
            reference: Some("A-1".into()),
            channel,
        }
    }

    fn sell(sale: CounterSale) -> Action {
        Action::SellHold(Box::new(sale))
    }

    #[test]
    fn sale_is_paid_in_one_entry_and_its_refund_waits() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[0, 1]);
        stage.must(sell(sale(hold, 200)));
        let order = stage.state.order(OrderId(1)).unwrap();
        assert_eq!((order.state, order.reference), (OrderStateName::Paid, Some("A-1")));
        assert_eq!(order.origin.map(OrderOrigin::channel), Some(SalesChannel::BoxOfficeCash));
        assert!(order.settle_by.is_some() && !stage.state.has_deadlines());
        stage.must(refund_all(RefundBy::Admin { fee_minor: 0 }, 1));
        assert_eq!(stage.state.counts().sold, 2);
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        assert_eq!(stage.state.counts().sold, 0);
    }

    #[test]
    fn coupon_for_the_whole_price_is_confirmed_once() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[0]);
        let events =
            stage.must(sell(CounterSale { coupon: Some(Box::new(coupon("c", 100))), ..sale(hold, 0) }));
        let kinds: Vec<_> = events.iter().map(Event::kind).collect();
        assert_eq!(kinds, ["payment_begun", "settlement_awaited", "payment_confirmed"]);
    }

    #[test]
    fn wrong_amount_and_other_buyer_are_refused() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[0]);
        assert!(matches!(stage.act(sell(sale(hold, 0))), Err(Rejection::AmountMismatch { .. })));
        let by_ben = CounterSale { buyer: "ben".into(), ..sale(hold, 100) };
        assert_eq!(stage.act(sell(by_ben)), Err(Rejection::NotHolder));
    }
}
