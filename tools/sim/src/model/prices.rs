//! The price of a hold with ticket types and a coupon.

use std::cmp::Reverse;

use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::seat_price::Price;
use earlybird_proto::{Reason, v1};

use super::terms::{SaleTerms, sum_charge};
use super::{LiveHold, SaleModel, fold_name};
use crate::methods::{Request, message};
use crate::sale::Hall;

/// The fields that all ways of paying and the quote share.
#[derive(Default)]
pub(crate) struct Checkout<'r> {
    pub hold: &'r str,
    pub buyer: &'r str,
    /// None in a quote.
    pub amount_minor: Option<i64>,
    pub coupon: &'r str,
    pub tickets: &'r [v1::Ticket],
    pub grade: &'r str,
    pub access_code: &'r str,
    pub payment_key: &'r str,
    pub reference: &'r str,
    pub channel: v1::SalesChannel,
}

impl<'r> Checkout<'r> {
    pub(crate) fn of_request(request: &'r Request) -> Option<Self> {
        macro_rules! read {
            ($sent:ident { $($field:ident),* } $($others:tt)*) => {
                Self { hold: &$sent.hold, buyer: &$sent.buyer_id, $($field: &$sent.$field,)* $($others)* ..Self::default() }
            };
        }
        Some(match request {
            Request::PayHold(sent) => {
                read!(sent { coupon, tickets, grade, access_code, payment_key, reference } amount_minor: Some(sent.amount_minor),)
            }
            Request::BeginPayment(sent) => {
                read!(sent { coupon, tickets, grade, access_code, payment_key, reference } amount_minor: Some(sent.amount_minor),)
            }
            Request::SellHold(sent) => {
                read!(sent { coupon, tickets, reference } amount_minor: Some(sent.amount_minor), channel: sent.channel(),)
            }
            Request::QuotePrice(sent) => read!(sent { coupon, tickets, grade, access_code }),
            _ => return None,
        })
    }
}

impl SaleTerms {
    pub(crate) fn find_ticket_type(&self, name: &str) -> Option<&v1::TicketType> {
        self.wire.ticket_types.iter().find(|known| known.name == fold_name(name))
    }

    /// Without the booking fee. None if the seat is not sold as this type.
    pub(crate) fn find_price(&self, hall: &Hall, seat: u32, ticket_type: &str) -> Option<i64> {
        let prices = if ticket_type.is_empty() {
            &self.wire.prices
        } else {
            &self.find_ticket_type(ticket_type)?.prices
        };
        let of_category = |category: &str| {
            prices.iter().find(|price| price.category == category).map(|price| price.amount_minor)
        };
        let own = self
            .wire
            .seat_prices
            .iter()
            .find(|own| own.seats.contains(&seat))
            .and_then(|own| own.price.as_ref());
        match own {
            None => of_category(&hall.seat(seat).category),
            Some(Price::Category(other)) => of_category(other),
            Some(&Price::AmountMinor(amount_minor)) if ticket_type.is_empty() => Some(amount_minor),
            Some(&Price::AmountMinor(amount_minor)) => {
                Some(of_category(&hall.seat(seat).category)?.min(amount_minor))
            }
        }
    }
}

impl SaleModel {
    /// The charges without a coupon.
    pub(crate) fn price_hold(
        &self,
        hold: &LiveHold,
        tickets: &[v1::Ticket],
    ) -> Result<Vec<v1::SeatCharge>, Reason> {
        if tickets.iter().any(|ticket| !hold.seats.contains(&ticket.seat)) {
            return Err(Reason::InvalidSeats);
        }
        let charge = |&seat: &u32| {
            let ticket_type = tickets
                .iter()
                .find(|ticket| ticket.seat == seat)
                .map_or(String::new(), |ticket| fold_name(&ticket.ticket_type));
            let is_waived =
                hold.terms.find_ticket_type(&ticket_type).is_some_and(|known| known.waives_booking_fee);
            Ok(message!(SeatCharge {
                seat,
                category: self.hall.seat(seat).category.clone(),
                price_minor: hold
                    .terms
                    .find_price(&self.hall, seat, &ticket_type)
                    .ok_or(Reason::TicketTypeUnknown)?,
                ticket_type,
                fee_minor: if is_waived { 0 } else { hold.terms.wire.booking_fee_minor },
                entry_number: self.hall.entry_number(seat),
            }))
        };
        hold.seats.iter().map(charge).collect()
    }

    /// Returns every reason against the coupon.
    pub(crate) fn discount(&self, charges: &mut [v1::SeatCharge], campaign: &v1::Campaign) -> Vec<Reason> {
        let full_minor = sum_charges(charges);
        let mut counted: Vec<usize> =
            (0..charges.len()).filter(|&line| is_for_seat(campaign, &charges[line].category)).collect();
        let spent_minor: i64 = counted.iter().map(|&line| charges[line].price_minor).sum();
        if campaign.discounted_seats_max > 0 {
            counted.sort_by_key(|&line| Reverse((charges[line].price_minor, charges[line].fee_minor)));
            counted.truncate(campaign.discounted_seats_max as usize);
            counted.sort_unstable();
        }
        let price_minor: i64 = counted.iter().map(|&line| charges[line].price_minor).sum();
        let most_minor = if campaign.discount_max_minor > 0 { campaign.discount_max_minor } else { i64::MAX };
        let discount_minor = match campaign.discount {
            Some(Discount::PercentBasisPoints(points)) => {
                (price_minor * i64::from(points) / 10_000).min(most_minor)
            }
            Some(Discount::AmountMinor(amount_minor)) => amount_minor.min(price_minor),
            None => 0,
        };
        // Each seat gets its share of the running sum, so that the rounded shares add up.
        let (mut priced_minor, mut given_minor) = (0, 0);
        for line in counted {
            priced_minor += charges[line].price_minor;
            charges[line].discount_minor = discount_minor * priced_minor / price_minor.max(1) - given_minor;
            given_minor += charges[line].discount_minor;
            if campaign.waives_booking_fee {
                charges[line].fee_minor = 0;
            }
        }
        let is_elsewhere = !campaign.performances.is_empty()
            && !campaign.performances.iter().any(|name| name == self.name());
        let faults = [
            (is_elsewhere || sum_charges(charges) == full_minor, Reason::CouponNotApplicable),
            (spent_minor < campaign.spend_min_minor, Reason::MinimumSpend),
        ];
        faults.into_iter().filter_map(|(applies, reason)| applies.then_some(reason)).collect()
    }
}

pub(super) fn is_for_seat(campaign: &v1::Campaign, category: &str) -> bool {
    campaign.categories.is_empty() || campaign.categories.iter().any(|known| known == category)
}

pub(crate) fn sum_charges(charges: &[v1::SeatCharge]) -> i64 {
    charges.iter().map(sum_charge).sum()
}
