//! A refund, as quoted or as made.

use earlybird_proto::v1::refund::{Reason, State};
use earlybird_proto::v1::{Order, QuoteRefundResponse, SalesChannel, Seat};
use earlybird_tables::escape_controls;
use earlybird_text::money::format_amount;
use serde::Serialize;

use super::seats::{label_seats, pick_seats};
use crate::names::short_order;
use crate::output::Shown;

#[derive(Debug, Serialize)]
pub(crate) struct RefundSummary {
    order: String,
    buyer_id: String,
    /// `QUOTED`, or the refund's state in the API.
    state: &'static str,
    seats: Vec<u32>,
    labels: Vec<String>,
    /// The labels of the seats whose tickets have entered.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    entered: Vec<String>,
    paid_minor: i64,
    fee_minor: i64,
    amount_minor: i64,
    currency_code: String,
    #[serde(skip)]
    outcome: String,
}

impl RefundSummary {
    /// `seats` are all seats of the venue.
    pub(crate) fn quoted(order: &Order, quote: &QuoteRefundResponse, seats: &[Seat]) -> Self {
        Self {
            order: order.name.clone(),
            buyer_id: order.buyer_id.clone(),
            state: "QUOTED",
            seats: quote.seats.clone(),
            labels: label_seats(&pick_seats(seats, &quote.seats)),
            entered: label_seats(&pick_seats(seats, &quote.entered_seats)),
            paid_minor: quote.paid_minor,
            fee_minor: quote.fee_minor,
            amount_minor: quote.amount_minor,
            currency_code: order.currency_code.clone(),
            outcome: String::new(),
        }
    }

    /// A refund of the order, with the fees that the node has booked as lost right after it.
    pub(crate) fn made(order: &Order, number: u64, quote: &QuoteRefundResponse, seats: &[Seat]) -> Self {
        let mut refunds = order.refunds.iter().skip_while(|refund| refund.number != number);
        let refund = refunds.next().cloned().unwrap_or_default();
        let lost = refunds.next().filter(|next| next.fee_minor < 0);
        let state = refund.state();
        let is_handed_back = |channel| {
            order.channel() == channel && refund.amount_minor > 0 && refund.reason() != Reason::PaidOutside
        };
        let outcome = match state {
            State::Completed if is_handed_back(SalesChannel::BoxOfficeCash) => "The refund is recorded: hand this amount back in cash.".to_owned(),
            State::Completed if is_handed_back(SalesChannel::BoxOfficeCard) => "The refund is recorded: pay this amount back at the card terminal.".to_owned(),
            State::Completed if let Some(lost) = lost => format!(
                "The refund is complete. Kept fees of {} {} are booked as lost too.",
                format_amount(lost.amount_minor, &order.currency_code),
                order.currency_code
            ),
            State::Completed => "The refund is complete.".to_owned(),
            State::Failed => format!("The provider refused the refund: {}", refund.failure),
            State::AwaitingAccount => "The refund waits for an account: give --bank, --account and --holder.".to_owned(),
            _ if order.settle_deadline.is_some() => {
                "The refund is pending: your shop took this payment, so it must pay back and call SettleRefund.".to_owned()
            }
            _ => "The refund is pending: the node retries until the provider answers, or has the funds.".to_owned(),
        };
        let outcome = match order.owed_minor {
            owed_minor @ 1.. if state == State::Completed => format!(
                "{outcome} The buyer is still owed {} {}.",
                format_amount(owed_minor, &order.currency_code),
                order.currency_code
            ),
            _ => outcome,
        };
        let amounts = QuoteRefundResponse {
            seats: refund.seats,
            paid_minor: refund.amount_minor + refund.fee_minor,
            fee_minor: refund.fee_minor,
            amount_minor: refund.amount_minor,
            entered_seats: quote.entered_seats.clone(),
            ..Default::default()
        };
        Self { state: state.as_str_name(), outcome, ..Self::quoted(order, &amounts, seats) }
    }
}

impl Shown for RefundSummary {
    fn text(&self) -> String {
        let money = |minor| format!("{} {}", format_amount(minor, &self.currency_code), self.currency_code);
        let lines = [
            format!("order   {} of {}", short_order(&self.order), self.buyer_id),
            format!("seats   {}", self.labels.join("; ")),
            format!("paid    {}", money(self.paid_minor)),
            format!("fee     {}", money(self.fee_minor)),
            format!("refund  {}", money(self.amount_minor)),
        ];
        let entered = (!self.entered.is_empty())
            .then(|| format!("These tickets have entered already: {}", self.entered.join("; ")));
        let lines = lines.into_iter().chain(entered).chain([self.outcome.clone()]);
        lines.map(|line| escape_controls(&line)).collect::<Vec<_>>().join("\n").trim_end().to_owned()
    }
}
