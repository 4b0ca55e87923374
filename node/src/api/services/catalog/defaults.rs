//! The terms that a caller leaves unstated: those of the venue and the seller, and the safe ones.

use earlybird_core::node::Node;
use earlybird_core::payments::Payments;
use earlybird_engine::Timestamp;
use earlybird_persistence::VenueId;
use earlybird_proto::time::{duration, duration_ms};
use earlybird_proto::v1::{self, seat_price};
use earlybird_text::money::{TOSS_CURRENCIES, currency_decimals};
use jiff::tz::TimeZone;

use super::relative_times::{MoveCause, StartMove};
use crate::api::errors::Problem;
use crate::api::wire::violations::Violations;

/// The delay of a seat that comes back in a date with resale.
const RESALE_DELAY_MS_MIN: i64 = 60_000;
const RESALE_DELAY_MS_MAX: i64 = 600_000;

/// The time zone of a performance at a venue.
pub(super) async fn find_zone(node: &Node, performance: &str, venue: &VenueId) -> Result<TimeZone, Problem> {
    // Not from the cache: the venue may have got its time zone at another node a moment ago.
    let changes = node.store.venue_changes(venue, venue).await?.pop();
    choose_zone(node, performance, &changes.map(|changes| changes.time_zone).unwrap_or_default()).await
}

/// The venue's time zone, or else the seller's, or else UTC.
pub(super) async fn choose_zone(node: &Node, performance: &str, of_venue: &str) -> Result<TimeZone, Problem> {
    Ok(match TimeZone::get(of_venue) {
        Ok(zone) => zone,
        Err(_) => TimeZone::get(&node.catalog.sellers.find_seller_of(performance).await?.time_zone)
            .unwrap_or(TimeZone::UTC),
    })
}

/// As [`fill_in_from_seller`], with the seller of the performance `id`.
pub(super) async fn fill_in_defaults(
    node: &Node,
    (id, zone): (&str, &TimeZone),
    terms: &mut v1::Performance,
    wrong: &mut Violations,
) -> Result<(), Problem> {
    let seller = node.catalog.sellers.find_seller_of(id).await?;
    fill_in_from_seller(&seller, (zone, node.clock.now()), terms, wrong);
    Ok(())
}

/// Gives a new performance its seller's currency and tax, and its relative times.
pub(super) fn fill_in_from_seller(
    seller: &v1::Seller,
    (zone, now): (&TimeZone, Timestamp),
    terms: &mut v1::Performance,
    wrong: &mut Violations,
) {
    if terms.currency_code.is_empty() {
        terms.currency_code.clone_from(&seller.currency_code);
        if terms.tax_rates.is_empty() {
            terms.tax_rates.extend(seller.tax_rate.clone());
        }
    }
    StartMove { cause: MoveCause::Copy, zone, now }.move_times(&v1::Performance::default(), terms, wrong);
}

/// Gives safe values to the unstated terms of a new performance, of ticket types that become free, and of a performance
/// that gains resale. An update keeps a safe value that it does not state. `before` is none for a new performance. A
/// stated `return_policy` stays, also an empty one.
pub(super) fn fill_in_safe_terms(before: Option<&v1::Performance>, terms: &mut v1::Performance) {
    let must_qualify = before.is_none_or(|before| {
        before.refund_policy.as_ref().is_some_and(v1::RefundPolicy::remaining_seats_must_qualify)
    });
    if must_qualify {
        terms.refund_policy.get_or_insert_default();
    }
    if let Some(policy) = &mut terms.refund_policy {
        policy.remaining_seats_must_qualify.get_or_insert(must_qualify);
    }
    let known_types = before.map_or(&[][..], |before| &before.ticket_types);
    for ticket_type in &mut terms.ticket_types {
        let known = known_types.iter().find(|known| known.name == ticket_type.name);
        let was_given_away = known.is_some_and(|known| is_free_for_all(known) && !known.box_office_only());
        let is_restricted = is_free_for_all(ticket_type) && !was_given_away;
        ticket_type.box_office_only.get_or_insert(is_restricted);
    }
    if terms.resale_policy.is_some() && before.is_none_or(|before| before.resale_policy.is_none()) {
        terms.return_policy.get_or_insert(v1::ReturnPolicy {
            rest_min: Some(duration(RESALE_DELAY_MS_MIN)),
            rest_max: Some(duration(RESALE_DELAY_MS_MAX)),
            draw: true,
        });
    }
}

/// Each term that buyers can abuse, with its path in the performance and a warning.
pub(super) fn list_unsafe_terms(terms: &v1::Performance) -> Vec<(String, String)> {
    let mut found = Vec::new();
    let policy = terms.refund_policy.clone().unwrap_or_default();
    let can_give_back = !policy.buyers_forbidden || terms.exchanges_max > 0;
    if can_give_back && !policy.remaining_seats_must_qualify() {
        let warning =
            "is off, so a buyer can refund a part of an order, and keep its discount or companion seat";
        found.push(("refund_policy.remaining_seats_must_qualify".to_owned(), warning.to_owned()));
    }
    let has_paid_seats = terms.prices.iter().any(|price| price.amount_minor > 0);
    for (index, ticket_type) in terms.ticket_types.iter().enumerate() {
        if has_paid_seats && is_free_for_all(ticket_type) && !ticket_type.box_office_only() {
            let warning = format!("is off, so any buyer can take {:?} tickets for nothing", ticket_type.name);
            found.push((format!("ticket_types[{index}].box_office_only"), warning));
        }
    }
    let returns = terms.return_policy.unwrap_or_default();
    let has_delay = returns.rest_max.is_some_and(|delay| duration_ms(&delay) > 0);
    if terms.resale_policy.is_some() && !(returns.draw && has_delay) {
        let warning = "lacks a draw or a delay, so a tout can pass a listed seat to a chosen buyer";
        found.push(("return_policy".to_owned(), warning.to_owned()));
    }
    found
}

pub(super) fn is_free_for_all(ticket_type: &v1::TicketType) -> bool {
    ticket_type.grades.is_empty() && ticket_type.prices.iter().any(|price| price.amount_minor == 0)
}

/// Refuses a performance that starts to cost money in a currency in which no buyer could pay. `before` is none for a
/// new performance.
pub(super) fn check_currency(
    payments: &Payments,
    id: &str,
    (before, terms): (Option<&v1::Performance>, &v1::Performance),
    wrong: &mut Violations,
) {
    let currency = &terms.currency_code;
    // An unknown code has its own violation.
    let is_unpayable = currency_decimals(currency).is_some() && !payments.accepts_currency(id, currency);
    if is_unpayable && costs_money(terms) && !before.is_some_and(costs_money) {
        let what = format!(
            "the payment provider charges only {}, so no buyer could pay in {currency}; if your own payment service \
             takes it, set payments.own_service",
            TOSS_CURRENCIES.join(", ")
        );
        wrong.add("performance.currency_code", what);
    }
}

fn costs_money(terms: &v1::Performance) -> bool {
    let of_types = terms.ticket_types.iter().flat_map(|ticket_type| &ticket_type.prices);
    let is_paid = |own: &v1::SeatPrice| matches!(own.price, Some(seat_price::Price::AmountMinor(1..)));
    terms.booking_fee_minor > 0
        || terms.prices.iter().chain(of_types).any(|price| price.amount_minor > 0)
        || terms.seat_prices.iter().any(is_paid)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ticket_type(name: &str, amount_minor: i64, grades: &[&str]) -> v1::TicketType {
        v1::TicketType {
            name: name.into(),
            prices: vec![v1::Price { category: "Stalls".into(), amount_minor }],
            grades: grades.iter().map(|grade| (*grade).to_owned()).collect(),
            ..Default::default()
        }
    }

    #[test]
    fn safe_terms_answer_every_warning() {
        let mut terms = v1::Performance {
            prices: vec![v1::Price { category: "Stalls".into(), amount_minor: 100 }],
            ticket_types: vec![
                ticket_type("Child", 50, &[]),
                ticket_type("Patron", 0, &["patron"]),
                ticket_type("Carer", 0, &[]),
            ],
            resale_policy: Some(v1::ResalePolicy::default()),
            ..Default::default()
        };
        let fields: Vec<String> = list_unsafe_terms(&terms).into_iter().map(|(field, _)| field).collect();
        assert_eq!(
            fields,
            [
                "refund_policy.remaining_seats_must_qualify",
                "ticket_types[2].box_office_only",
                "return_policy"
            ]
        );

        let mut unchanged = terms.clone();
        fill_in_safe_terms(Some(&terms), &mut unchanged);
        assert_eq!(list_unsafe_terms(&unchanged), list_unsafe_terms(&terms), "stored terms stay");

        fill_in_safe_terms(None, &mut terms);
        assert_eq!(list_unsafe_terms(&terms), []);
        let restricted: Vec<_> =
            terms.ticket_types.iter().map(|ticket_type| ticket_type.box_office_only).collect();
        assert_eq!(restricted, [Some(false), Some(false), Some(true)]);
    }
}
