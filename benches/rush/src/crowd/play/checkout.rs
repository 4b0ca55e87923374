//! Buyers with a hold pay for it, release it, or let it expire.

use earlybird_proto::v1::box_office_client::BoxOfficeClient;
use earlybird_proto::v1::{
    BeginPaymentRequest, MoneyOutcome, SalesChannel, SellHoldRequest, SettlePaymentRequest,
};
use rand::RngExt as _;

use super::{Cue, OwnHold, Play, UnaryReply};
use crate::answer::HoldAck;
use crate::command::{Action, trailing_number};
use crate::connect::{orders, timed};
use crate::crowd::hall::Choice;
use crate::crowd::people::{ABANDONED, PAY_S, RELEASE_S, draw_time_s};
use crate::crowd::queue::CALL_TIMEOUT;
use crate::ids::{Buyer, OrderId, Seats};

/// Longer than any rehearsal, in real time.
const SETTLE_WITHIN_S: i64 = 86_400;
const SOLD_OUT_SHARE: f64 = 0.995;

impl Play<'_> {
    pub(super) fn on_hold(&mut self, buyer: Buyer, hold: HoldAck) {
        self.outcome.hold_requests += 1;
        self.outcome.holds += 1;
        self.busy_s = self.now_s();
        self.view.set_claimed(hold.seats, true);
        let visit = self.visit(buyer);
        visit.hold = Some(OwnHold { id: hold.hold, amount_minor: hold.amount_minor });
        visit.choice = visit.choice.map(|choice| Choice { seats: hold.seats, ..choice });
        let ttl_s = self.script.terms.hold_ttl().as_secs_f64();
        let (median_s, cue) = match self.rng.random_bool(ABANDONED) {
            false => (PAY_S, Cue::Pay(buyer)),
            true if self.rng.random_ratio(1, 3) => (RELEASE_S, Cue::Release(buyer)),
            // Early, so that no other buyer has the seats by then. The node's map shows them as held until they expire.
            true => return self.schedule_in(0.9 * ttl_s, Cue::Expire(buyer)),
        };
        // A buyer who is slow hurries when the countdown ends.
        let delay_s = draw_time_s(median_s, &mut self.rng).min(0.9 * ttl_s);
        self.schedule_in(delay_s, cue);
    }

    fn held_seats(&mut self, buyer: Buyer) -> Seats {
        self.visit(buyer).choice.map_or(Seats::of(&[]), |choice| choice.seats)
    }

    pub(super) fn give_up_seats(&mut self, buyer: Buyer) {
        let seats = self.held_seats(buyer);
        self.view.set_claimed(seats, false);
    }

    pub(super) fn release(&mut self, buyer: Buyer) {
        let hold = self.visit(buyer).hold.unwrap_or_default();
        self.send(buyer.0.into(), buyer, Action::Release(hold.id), None);
    }

    /// A cash sale needs no payment provider. The provider's time is part of the buyer's time to pay.
    pub(super) fn pay(&mut self, buyer: Buyer) {
        let (hold, serial) = (self.visit(buyer).hold.unwrap_or_default(), self.next_serial());
        let names = &self.production.names;
        let request = SellHoldRequest {
            hold: names.hold(hold.id),
            buyer_id: names.buyer(buyer),
            amount_minor: hold.amount_minor,
            channel: SalesChannel::BoxOfficeCash.into(),
            request_id: names.request_id(serial),
            ..Default::default()
        };
        let now_s = self.now_s();
        let turn_s = self.payments.join(now_s, self.script.payment_rate);
        if turn_s > now_s {
            return self.queue_payment(buyer, request, turn_s);
        }
        let mut client = BoxOfficeClient::new(self.wire.clone());
        self.calls.push(Box::pin(async move {
            UnaryReply::Sale(buyer, client.sell_hold(timed(request, CALL_TIMEOUT)).await.map(drop))
        }));
    }

    /// The order keeps its seats until its turn, as it does at a provider with a rate limit.
    fn queue_payment(&mut self, buyer: Buyer, sale: SellHoldRequest, turn_s: f64) {
        let SellHoldRequest { hold, buyer_id, amount_minor, request_id, .. } = sale;
        let settle_within = Some(prost_types::Duration { seconds: SETTLE_WITHIN_S, nanos: 0 });
        let payment_key = request_id.clone();
        let request = BeginPaymentRequest {
            hold,
            buyer_id,
            amount_minor,
            payment_key,
            request_id,
            settle_within,
            ..Default::default()
        };
        let mut client = orders(&self.wire);
        self.calls.push(Box::pin(async move {
            match client.begin_payment(timed(request, CALL_TIMEOUT)).await {
                Ok(order) => UnaryReply::Queued(
                    buyer,
                    OrderId(trailing_number(&order.get_ref().name).unwrap_or(0)),
                    turn_s,
                ),
                Err(status) => UnaryReply::Sale(buyer, Err(status)),
            }
        }));
    }

    pub(super) fn settle(&mut self, buyer: Buyer, order: OrderId) {
        let (name, outcome) = (self.production.names.order(order), MoneyOutcome::Moved.into());
        let (request, mut client) =
            (SettlePaymentRequest { name, outcome, ..Default::default() }, orders(&self.wire));
        self.calls.push(Box::pin(async move {
            UnaryReply::Sale(buyer, client.settle_payment(timed(request, CALL_TIMEOUT)).await.map(drop))
        }));
    }

    pub(super) fn on_sale(&mut self, buyer: Buyer) {
        self.outcome.seats_sold += self.held_seats(buyer).as_slice().len() as u32;
        let (share, now_s) =
            (f64::from(self.outcome.seats_sold) / f64::from(self.view.capacity()), self.now_s());
        if share >= 0.95 {
            self.outcome.sold_95_percent_s.get_or_insert(now_s);
        }
        if share >= SOLD_OUT_SHARE {
            self.outcome.sold_out_s.get_or_insert(now_s);
        }
    }
}
