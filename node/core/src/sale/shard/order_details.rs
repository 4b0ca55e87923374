//! The money of an order as a document, for the `orders` table and for the API.

use std::borrow::Cow;

use earlybird_engine::{Exchange, OrderOrigin, SalesChannel, last_exchange_time, seats_before_exchanges};
use earlybird_engine::{
    LineTax, OrderLine, OrderView, RefundReason, RefundState, RefundView, ResaleLine, ResaleStage, SeatIndex,
    State,
};
use earlybird_persistence::{
    ChargeDetails, ExchangeDetails, ExchangedSeat, OrderDetails, RefundDetails, ResaleDetails, TaxDetails,
};

/// The details of an order that have no column of their own.
#[must_use]
pub fn order_details(state: &State, order: &OrderView<'_>) -> OrderDetails {
    let route = order.route.provider();
    OrderDetails {
        coupon: order.coupon.map(|coupon| coupon.coupon.clone()),
        discount_minor: order.coupon.map_or(0, |coupon| coupon.discount_minor),
        fees_minor: order.fees_minor,
        deposit_deadline_ms: order.deposit_deadline.map(|deadline| deadline.0),
        settle_by_ms: order.settle_by.map(|settle_by| settle_by.0),
        captured_late: order.captured_late,
        paid_at_ms: order.paid_at.map(|at| at.0),
        merchant_account: storable_text(&order.receipt.merchant_account),
        receipt_url: storable_text(&order.receipt.url),
        charges: charge_details(state, order),
        refunds: state.refunds_of(order.order).map(|refund| refund_details(state, order, &refund)).collect(),
        channel: order.origin.map(OrderOrigin::channel).and_then(stored_channel).map(Cow::Borrowed),
        allotment: order.origin.map(|origin| origin.allotment.as_str().into()).unwrap_or_default(),
        note: order.origin.map(|origin| storable_text(&origin.note)).unwrap_or_default(),
        exchanges: order.exchanges.iter().map(exchange_details).collect(),
        taxes: tax_details(order.taxes),
        transferred_seats: state.recipients_of(order.order).map(|(seat, _)| seat.0).collect(),
        resales: order.resales.iter().map(resale_details).collect(),
        provider: route.map(|route| route.provider.as_str().into()).unwrap_or_default(),
        provider_account: route.map(|route| route.account.as_str().into()).unwrap_or_default(),
        order_id_salt: state.settings().order_id_salt(),
        payment_intent: route
            .and_then(|route| Some(storable_text(&route.intent.as_ref()?.id)))
            .unwrap_or_default(),
    }
}

/// Taxes as the `orders` table has them.
#[must_use]
pub fn tax_details(taxes: &[LineTax]) -> Vec<TaxDetails> {
    let convert = |tax: &LineTax| TaxDetails {
        line: tax.line,
        rate: tax.rate.as_str().into(),
        basis_points: tax.basis_points,
        basis_point_tenths: tax.basis_point_tenths,
        gross_minor: tax.gross_minor,
        tax_minor: tax.tax_minor,
    };
    taxes.iter().map(convert).collect()
}

/// A sales channel as the `orders` table names it: in the API's words, but none for `ONLINE`.
#[must_use]
pub fn stored_channel(channel: SalesChannel) -> Option<&'static str> {
    match channel {
        SalesChannel::Online => None,
        SalesChannel::BoxOfficeCash => Some("BOX_OFFICE_CASH"),
        SalesChannel::BoxOfficeCard => Some("BOX_OFFICE_CARD"),
        SalesChannel::Complimentary => Some("COMPLIMENTARY"),
    }
}

fn resale_details(line: &ResaleLine) -> ResaleDetails {
    ResaleDetails {
        seat: line.seat,
        payout_minor: line.payout_minor,
        resold: line.stage() != ResaleStage::Listed,
    }
}

fn exchange_details(exchange: &Exchange) -> ExchangeDetails {
    let Exchange { old_seats, new_seats, at_ms, is_box_office } = exchange.clone();
    ExchangeDetails { old_seats, new_seats, at_ms, box_office: is_box_office }
}

fn charge_details(state: &State, order: &OrderView<'_>) -> Vec<ChargeDetails> {
    let layout = state.layout();
    let category = |seat: &SeatIndex| {
        let place = layout.seats.get(seat.as_usize())?;
        layout.categories.get(usize::from(place.category.0)).cloned()
    };
    let lines = order.lines.iter().zip(seats_before_exchanges(order.lines.seats(), order.exchanges));
    let charges = lines.map(|(OrderLine { seat, charge, .. }, sold)| ChargeDetails {
        category: category(&seat).unwrap_or_default(),
        entry_number: layout.entry_number(seat),
        ticket_type: charge.ticket_type.clone(),
        price_minor: charge.price_minor,
        fee_minor: charge.fee_minor,
        discount_minor: charge.discount_minor,
        exchanged: last_exchange_time(seat, order.exchanges).map(|at| ExchangedSeat {
            sold_seat: sold.0,
            sold_category: category(&sold).unwrap_or_default(),
            at_ms: at.0,
        }),
    });
    charges.collect()
}

fn refund_details(state: &State, order: &OrderView<'_>, refund: &RefundView<'_>) -> RefundDetails {
    let (name, failure) = match refund.state {
        RefundState::Pending => ("PENDING", ""),
        RefundState::Completed => ("COMPLETED", ""),
        RefundState::Failed(reason) => ("FAILED", &**reason),
    };
    RefundDetails {
        refund: refund.refund.0,
        seats: refund.seats.iter().map(|seat| seat.0).collect(),
        amount_minor: refund.amount_minor,
        fee_minor: refund.fee_minor,
        reason: Cow::Borrowed(refund_reason_name(refund.reason)),
        note: storable_text(refund.note),
        state: Cow::Borrowed(name),
        failure: storable_text(failure),
        began_at_ms: refund.began_at.0,
        settled_at_ms: refund.settled_at.map(|at| at.0),
        taxes: tax_details(&state.find_returned_taxes(order, refund)),
    }
}

/// The reason of a refund as the API and the `orders` table name it.
#[must_use]
pub fn refund_reason_name(reason: RefundReason) -> &'static str {
    reason.into()
}

/// Replaces the zero character, which PostgreSQL cannot store: a provider's text must not keep an entry from being written.
pub(super) fn storable_text(text: &str) -> Box<str> {
    text.replace('\0', "\u{fffd}").into_boxed_str()
}
