//! `refund`: quotes a refund, asks for confirmation and makes it.

use earlybird_proto::Reason;
use earlybird_proto::v1::order::State as OrderState;
use earlybird_proto::v1::refund::State;
use earlybird_proto::v1::{
    GetOrderRequest, MoneyOutcome, Order, QuoteRefundRequest, QuoteRefundResponse, Refund, RefundAccount,
    RefundOrderRequest, SalesChannel, Seat, SettleRefundRequest,
};
use earlybird_text::money::parse_amount;
use earlybird_text::names::{Matching, comparison_key};
use tonic::Status;
use tonic_types::StatusExt as _;
use uuid::Uuid;

use super::catalog::read_performance;
use super::retry::call_until_known;
use super::seats::read_seats;
use crate::cli::{Manner, RefundTerms};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::performance_of_order;
use crate::output::Shown as _;
use crate::rows::{RefundSummary, pick_seats};
use crate::seat_names::{list_labels, write_label};

pub(super) async fn refund(on: &Node, manner: Manner, terms: RefundTerms) -> Result<(), Failure> {
    let venue = read_performance(on, performance_of_order(&terms.order)).await?.venue;
    let order = on.call(GetOrderRequest { name: terms.order.clone(), with_actions: false }).await?;
    if order.state() == OrderState::Refunded && order.channel() != SalesChannel::Online {
        return Err(Failure::failed("the order is refunded already; do not pay it back again"));
    }
    let seats = read_seats(on, venue).await?;
    let mut request = write_request(&terms, &order, &seats)?;
    let quote = read_quote(on, &order, &request).await?;
    request.amount_minor = Some(quote.amount_minor);
    let summary = RefundSummary::quoted(&order, &quote, &seats);
    let moves_money = !terms.paid_outside && !terms.paid_by_provider;
    if terms.dry_run {
        return manner.output.print(&summary);
    }
    if quote.refund_account_required && moves_money && request.refund_account.is_none() {
        return Err(Failure::failed(
            "this order was paid by bank transfer: give --bank, --account and --holder",
        ));
    }
    let question = match order.channel() {
        _ if !moves_money => "Record it as already paid back?",
        SalesChannel::BoxOfficeCash => "Refund it? You hand the cash back.",
        SalesChannel::BoxOfficeCard => "Refund it? You pay it back at the card terminal.",
        SalesChannel::Online | SalesChannel::Complimentary => "Refund it?",
    };
    confirm(manner, &format!("{}\n{question}", summary.text()))?;
    let (number, order) = match find_owed(&order, &request) {
        Some(owed) => (owed.number, order),
        None => {
            let order = on.call_patiently(request).await.map_err(explain_refusal)?;
            (
                order
                    .refunds
                    .iter()
                    .filter(|refund| refund.fee_minor >= 0)
                    .map(|refund| refund.number)
                    .max()
                    .unwrap_or(0),
                order,
            )
        }
    };
    let order = settle_at_counter(on, order, number).await?;
    manner.output.print(&RefundSummary::made(&order, number, &quote, &seats))
}

fn explain_refusal(status: Status) -> Failure {
    if !has_reason(&status, Reason::AmountMismatch) {
        return status.into();
    }
    Failure::failed(
        "nothing was refunded, because the sum has changed; repeat the command to see the new sum",
    )
}

fn has_reason(status: &Status, reason: Reason) -> bool {
    status.get_details_error_info().is_some_and(|info| info.reason == reason.as_str_name())
}

/// The refunds that wait for the counter to hand the money back. A resale, a cancellation or an interrupted command leaves one.
fn list_pending_at_counter(order: &Order) -> impl Iterator<Item = &Refund> {
    order
        .refunds
        .iter()
        .filter(|refund| refund.state() == State::Pending && order.channel() != SalesChannel::Online)
}

/// The oldest pending refund of a counter sale, unless the request asks for other seats or another fee.
fn find_owed<'a>(order: &'a Order, request: &RefundOrderRequest) -> Option<&'a Refund> {
    list_pending_at_counter(order).find(|refund| {
        let has_seats = request.seats.len() == refund.seats.len()
            && request.seats.iter().all(|seat| refund.seats.contains(seat));
        (request.seats.is_empty() || has_seats) && request.fee_minor.is_none_or(|fee| fee == refund.fee_minor)
    })
}

async fn settle_at_counter(on: &Node, order: Order, number: u64) -> Result<Order, Failure> {
    if list_pending_at_counter(&order).all(|refund| refund.number != number) {
        return Ok(order);
    }
    let request = SettleRefundRequest {
        name: order.name.clone(),
        refund: number,
        outcome: MoneyOutcome::Moved.into(),
        reason: String::new(),
        confirmation_id: Uuid::new_v4().to_string(),
    };
    call_until_known(on, &request).await.map_err(|status| {
        if has_reason(&status, Reason::OrderState) {
            return Failure::failed("somebody else has settled this refund meanwhile; do not pay it back");
        }
        eprintln!("The refund has begun. While the order is REFUNDING, the same command completes it.");
        status.into()
    })
}

fn write_request(terms: &RefundTerms, order: &Order, seats: &[Seat]) -> Result<RefundOrderRequest, Failure> {
    let resold = order.resales.iter().filter(|line| line.resold).map(|line| line.seat);
    let left = pick_seats(seats, &order.seats_left.iter().copied().chain(resold).collect::<Vec<_>>());
    let mut chosen =
        terms.seats.iter().map(|label| find_seat(label, &left, "refund")).collect::<Result<Vec<_>, _>>()?;
    chosen.sort_unstable();
    chosen.dedup();
    let fee = terms.fee.as_ref().map(|fee| parse_amount(fee, &order.currency_code)).transpose();
    let refund_account = terms.bank.clone().map(|bank_code| RefundAccount {
        bank_code,
        account_number: terms.account.as_deref().unwrap_or_default().replace([' ', '-'], ""),
        holder_name: terms.holder.clone().unwrap_or_default(),
    });
    Ok(RefundOrderRequest {
        name: order.name.clone(),
        buyer_id: if terms.apply_policy { order.buyer_id.clone() } else { String::new() },
        seats: chosen,
        reason: terms.reason.clone(),
        request_id: Uuid::new_v4().to_string(),
        fee_minor: fee.map_err(|error| Failure::usage(format!("--fee: {error}")))?,
        refund_account,
        paid_outside: terms.paid_outside,
        paid_by_provider: terms.paid_by_provider,
        amount_minor: None,
    })
}

async fn read_quote(
    on: &Node,
    order: &Order,
    request: &RefundOrderRequest,
) -> Result<QuoteRefundResponse, Failure> {
    // A refund that waits for an account or for the counter has its amounts already.
    let waiting = order.refunds.last().filter(|refund| refund.state() == State::AwaitingAccount);
    let waiting = waiting.filter(|_| request.seats.is_empty() && request.fee_minor.is_none());
    if let Some(refund) = waiting.or_else(|| find_owed(order, request)) {
        return Ok(QuoteRefundResponse {
            seats: refund.seats.clone(),
            paid_minor: refund.amount_minor + refund.fee_minor,
            fee_minor: refund.fee_minor,
            amount_minor: refund.amount_minor,
            currency_code: order.currency_code.clone(),
            refund_account_required: waiting.is_some(),
            taxes: refund.taxes.clone(),
            entered_seats: Vec::new(),
        });
    }
    let RefundOrderRequest { name, buyer_id, seats, fee_minor, .. } = request.clone();
    let request = QuoteRefundRequest { name, buyer_id, seats, fee_minor };
    Ok(on.call(request).await?)
}

/// The one seat among `left` that has this label. `verb` is what the command does with it.
pub(super) fn find_seat(label: &str, left: &[Seat], verb: &str) -> Result<u32, Failure> {
    let key = comparison_key(label, Matching::Name);
    let has_label =
        |seat: &&Seat| list_labels(seat).iter().any(|label| comparison_key(label, Matching::Name) == key);
    let name_all =
        |seats: &[&Seat]| seats.iter().map(|seat| write_label(seat)).collect::<Vec<_>>().join(", ");
    match left.iter().filter(has_label).collect::<Vec<_>>().as_slice() {
        [seat] => Ok(seat.seat),
        [] if left.is_empty() => Err(Failure::failed(format!("the order has no seats left to {verb}"))),
        [] => Err(Failure::failed(format!(
            "the order has no seat {label} to {verb}; it has {}",
            name_all(&left.iter().collect::<Vec<_>>())
        ))),
        several => {
            Err(Failure::failed(format!("--seat {label} matches several seats: {}", name_all(several))))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_must_match_exactly_one_seat_of_the_order() {
        let left = [(4, "Stalls", "A", "3"), (5, "Stalls", "A", "4"), (30, "Circle", "A", "3")].map(
            |(seat, zone, row, number)| Seat {
                seat,
                zone: zone.into(),
                row: row.into(),
                number: number.into(),
                ..Default::default()
            },
        );
        for (label, seat) in [("circle/a/3", 30), ("Stalls, row A, seat 3", 4), ("A/4", 5), ("4", 5)] {
            assert_eq!(find_seat(label, &left, "refund"), Ok(seat), "{label}");
        }
        let several = "--seat A/3 matches several seats: Stalls/A/3, Circle/A/3";
        assert_eq!(find_seat("A/3", &left, "refund"), Err(Failure::failed(several)));
        let none = "the order has no seat B/3 to refund; it has Stalls/A/3, Stalls/A/4, Circle/A/3";
        assert_eq!(find_seat("B/3", &left, "refund"), Err(Failure::failed(none)));
    }
}
