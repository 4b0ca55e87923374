//! The books in short, for whoever compares them with a shop's.

use provider_sim::{Books, Line, Totals};

use super::Account;
use super::intents::IntentStatus;

/// The key of the metadata in which earlybird names the order.
const ORDER_KEY: &str = "earlybird_order";

impl Account {
    /// One line for each intent, with its token as the payment key. Amounts are in Stripe's units, and a lost dispute counts as refunded.
    #[must_use]
    pub fn list_books(&self) -> Books {
        let (mut totals, mut payments) = (Totals::default(), Vec::new());
        for intent in self.intents.values() {
            let lost_amount =
                intent.dispute.filter(|(status, _)| *status == "lost").map_or(0, |(_, amount)| amount);
            let line = Line {
                order_id: intent.metadata.get(ORDER_KEY).unwrap_or(&intent.id).clone(),
                payment_key: intent.find_token().to_owned(),
                status: intent.status.name().to_owned(),
                captured_amount: if intent.status == IntentStatus::Succeeded { intent.amount } else { 0 },
                refunded_amount: self.sum_refunded(intent) + lost_amount,
            };
            *match intent.status {
                IntentStatus::Succeeded => &mut totals.captured,
                IntentStatus::Canceled => &mut totals.aborted,
                _ => &mut totals.unconfirmed,
            } += 1;
            totals.payments += 1;
            totals.captured_amount += line.captured_amount;
            totals.refunded_amount += line.refunded_amount;
            payments.push(line);
        }
        totals.balance_amount = totals.captured_amount - totals.refunded_amount;
        Books { totals, payments }
    }

    /// The id of the intent that a token was used for.
    #[must_use]
    pub fn find_intent_of(&self, token: &str) -> Option<String> {
        self.used_tokens.get(token).cloned()
    }
}
