//! `sell`: holds seats, shows their price, and sells them once the money is taken.

use earlybird_proto::v1::{
    ClaimCouponRequest, Hold, HoldBestAvailableRequest, HoldSeatsRequest, Order, QuotePriceRequest,
    ReleaseHoldRequest, SellHoldRequest, Ticket,
};
use earlybird_text::money::format_amount;
use earlybird_text::names::find_name;
use uuid::Uuid;

use super::contacts::prepare_counter_contact;
use super::counter::{Counter, choose_buyer, choose_channel};
use super::retry::call_until_known;
use super::seats::name_seats;
use crate::cli::{CounterSeats, Manner, SaleTerms};
use crate::confirm::confirm_unless_interrupted;
use crate::connect::Node;
use crate::failure::Failure;
use crate::rows::{Receipt, list_charges};

pub(super) async fn sell(on: &Node, manner: Manner, terms: SaleTerms) -> Result<(), Failure> {
    let counter = Counter::open(on, &terms.seats.performance).await?;
    let named = counter.find_seats(&terms.seats.labels)?;
    let count = terms.seats.count.map_or(named.len(), |count| count as usize);
    let types = list_ticket_types(&counter, &terms.tickets, count)?;
    let hold = hold_seats(on, &counter, &terms.seats, named.clone()).await?;
    let seats = if named.is_empty() { &hold.seats } else { &named };
    let tickets =
        seats.iter().zip(types).map(|(seat, ticket_type)| Ticket { seat: *seat, ticket_type }).collect();
    match sell_hold(on, manner, &counter, &terms, &hold, tickets).await {
        Ok(order) => manner.output.print(&Receipt::new(order, counter.seats.all())),
        Err(failure) => {
            let request = ReleaseHoldRequest {
                name: hold.name,
                buyer_id: hold.buyer_id,
                request_id: Uuid::new_v4().to_string(),
            };
            match on.call(request).await {
                Ok(_) => eprintln!("Nothing was sold, and the hold was released."),
                Err(status) => eprintln!("The hold was not released: {}", Failure::from(status)),
            }
            Err(failure)
        }
    }
}

/// The ticket type of each of the first seats, spelled as the performance has it.
fn list_ticket_types(
    counter: &Counter,
    tickets: &[(String, u8)],
    seats: usize,
) -> Result<Vec<String>, Failure> {
    let known: Vec<&str> = counter.performance.ticket_types.iter().map(|known| known.name.as_str()).collect();
    let mut types = Vec::new();
    for (typed, count) in tickets {
        let index = find_name(&known, typed).ok_or_else(|| {
            let known = if known.is_empty() { "none".to_owned() } else { known.join(", ") };
            Failure::failed(format!("there is no ticket type {typed}; the performance has {known}"))
        })?;
        types.extend(std::iter::repeat_n(known[index].to_owned(), usize::from(*count)));
    }
    if types.len() > seats {
        return Err(Failure::usage(format!(
            "--ticket counts {} seats, but the sale has {seats}",
            types.len()
        )));
    }
    Ok(types)
}

async fn hold_seats(
    on: &Node,
    counter: &Counter,
    choice: &CounterSeats,
    seats: Vec<u32>,
) -> Result<Hold, Failure> {
    let (performance, buyer_id) = (choice.performance.clone(), choose_buyer(choice));
    let (allotment, request_id) = (choice.allotment.clone().unwrap_or_default(), Uuid::new_v4().to_string());
    let held = if let Some(count) = choice.count {
        let request = HoldBestAvailableRequest {
            performance,
            buyer_id,
            count,
            category: choice.category.clone().unwrap_or_default(),
            zone: choice.zone.clone().unwrap_or_default(),
            request_id,
            allotment,
            box_office: true,
            ..Default::default()
        };
        call_until_known(on, &request).await
    } else {
        let request = HoldSeatsRequest {
            performance,
            buyer_id,
            seats,
            request_id,
            allotment,
            box_office: true,
            ..Default::default()
        };
        call_until_known(on, &request).await
    };
    held.map_err(|status| counter.explain(status, choice))
}

async fn sell_hold(
    on: &Node,
    manner: Manner,
    counter: &Counter,
    terms: &SaleTerms,
    hold: &Hold,
    tickets: Vec<Ticket>,
) -> Result<Order, Failure> {
    let coupon = claim_coupon(on, terms, &hold.buyer_id).await?;
    let request = QuotePriceRequest {
        hold: hold.name.clone(),
        buyer_id: hold.buyer_id.clone(),
        coupon,
        tickets,
        ..Default::default()
    };
    let quote = on.call(request.clone()).await;
    let quote = quote.map_err(|status| name_seats(status, counter.seats.all()))?;
    let (channel, way) = choose_channel(terms.cash);
    let charges = list_charges(&quote.charges, &quote.currency_code, counter.seats.all());
    let apart = if hold.together == Some(false) && hold.entry_numbers.is_empty() {
        "The seats are not side by side.\n"
    } else {
        ""
    };
    let amount =
        format!("{} {}", format_amount(quote.payable_minor, &quote.currency_code), quote.currency_code);
    let past = counter.describe_past_start();
    confirm_unless_interrupted(
        manner,
        format!("{charges}\n{apart}{past}Has the customer paid {amount} {way}?"),
    )
    .await?;
    let request = SellHoldRequest {
        contact: prepare_counter_contact(on, &hold.buyer_id, &terms.seats.contact).await?,
        hold: request.hold,
        buyer_id: request.buyer_id,
        amount_minor: quote.payable_minor,
        channel: channel.into(),
        tickets: request.tickets,
        coupon: request.coupon,
        reference: terms.reference.clone(),
        request_id: Uuid::new_v4().to_string(),
    };
    let sold = call_until_known(on, &request).await;
    Ok(sold.inspect_err(|status| counter.warn_if_unknown(status, &hold.buyer_id))?)
}

/// The name of the coupon; empty without a promo code.
async fn claim_coupon(on: &Node, terms: &SaleTerms, buyer: &str) -> Result<String, Failure> {
    let Some(promo_code) = terms.promo_code.clone() else { return Ok(String::new()) };
    let request = ClaimCouponRequest {
        member_id: buyer.to_owned(),
        request_id: Uuid::new_v4().to_string(),
        promo_code,
        performance: terms.seats.performance.clone(),
        ..Default::default()
    };
    Ok(call_until_known(on, &request).await?.name)
}
