//! Paying through Stripe: tokens that misbehave, and the buyer's action.

use earlybird_proto::v1;
use stripe_sim::ActionEnd;

use super::caller::{Answered, Client, Gone, Step};
use crate::situations::Situation;

/// stripe-sim reads the steps at the start of a token.
pub(super) const TOKENS: [(&str, u32); 21] = [
    ("", 36),
    ("sim.delay-300.", 8),
    ("sim.action.", 14),
    ("sim.redirect.", 4),
    ("sim.completes-1900.", 4),
    ("sim.completes-at-cancel.", 7),
    ("sim.action.cancel-error-done.", 2),
    ("sim.action.cancel-silent.", 2),
    ("sim.processing-900.", 3),
    ("sim.decline.", 6),
    ("sim.pays-cancelled-600.", 5),
    ("sim.create-error-done.", 2),
    ("sim.confirm-silent-done.", 4),
    ("sim.confirm-error.", 2),
    ("sim.confirm-error-late.", 3),
    ("sim.dispute.", 3),
    ("sim.refund-refused.", 3),
    ("sim.refund-held-4000.", 8),
    ("sim.refund-fails-400.", 4),
    ("sim.delay-300.refund-error-done.", 6),
    ("sim.refund-silent-done.refund-error.", 4),
];

impl Client {
    /// `card` has the steps for the run's provider.
    pub(super) fn write_payment_key(&self, card: &str, id: &str) -> String {
        format!("{}{card}key-{id}", if self.sale.profile.has_stripe { "ctoken_" } else { "" })
    }

    /// Completes, fails or gives up the action that an order waits for, and then reads the order. The buyer may also vanish.
    pub(super) async fn answer_action(&self, order: v1::Order) -> Step<Answered<v1::GetOrderRequest>> {
        let Some(stripe) = self.around.provider.stripe().filter(|_| order.next_action.is_some()) else {
            return Ok(Ok(order));
        };
        self.pause(0..=self.dice.pick(&[200, 200, 2_500])).await;
        let end = self.dice.pick(&[
            Some(ActionEnd::Completed),
            Some(ActionEnd::Completed),
            Some(ActionEnd::Failed),
            None,
            None,
        ]);
        // With this token, the provider completes the action when the node cancels it.
        let end = end.filter(|_| !order.payment_key.contains("completes-at-cancel"));
        if let Some(end) = end {
            self.world().note(&self.name, format_args!("ends the action of {}: {end:?}", order.name));
            stripe.change(|account| account.end_action(&order.payment_intent, end));
        }
        match self.dice.below(4) {
            0 => Err(Gone),
            1 => self.ask(v1::GetOrderRequest { name: order.name, with_actions: false }).await,
            _ => {
                let answer = self.insist(v1::CancelPaymentRequest { name: order.name }).await?;
                let is_paid = answer.as_ref().is_ok_and(|order| order.pay_time.is_some());
                if is_paid && end.is_none() {
                    self.world().count(Situation::ActionBeatsCancel);
                }
                Ok(answer)
            }
        }
    }
}
