//! `correct-channel`: corrects whether a sale at the counter was paid in cash or by card.

use earlybird_proto::v1::{CorrectChannelRequest, GetOrderRequest};
use earlybird_text::money::format_amount;
use uuid::Uuid;

use super::counter::{Counter, choose_channel};
use super::retry::call_until_known;
use crate::cli::{ChannelTerms, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::{performance_of_order, short_order};
use crate::rows::Receipt;

pub(super) async fn correct_channel(on: &Node, manner: Manner, terms: ChannelTerms) -> Result<(), Failure> {
    let counter = Counter::open(on, performance_of_order(&terms.order)).await?;
    let order = on.call(GetOrderRequest { name: terms.order, with_actions: false }).await?;
    let (channel, way) = choose_channel(terms.cash);
    let (amount, currency) = (format_amount(order.amount_minor, &order.currency_code), &order.currency_code);
    let name = short_order(&order.name);
    confirm(
        manner,
        &format!("Record that the {amount} {currency} of {name} were paid {way}? No money moves."),
    )?;
    let request = CorrectChannelRequest {
        name: order.name,
        channel: channel.into(),
        reason: terms.reason,
        request_id: Uuid::new_v4().to_string(),
    };
    manner.output.print(&Receipt::new(call_until_known(on, &request).await?, counter.seats.all()))
}
