//! Campaigns and coupons.

use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::{Campaign, Coupon};
use earlybird_text::money::format_amount;
use jiff::tz::TimeZone;
use serde_json::{Value, json};

use super::describe_scope;
use super::times::{write_local, write_utc};
use crate::names::{id_of, short_order};
use crate::output::{JsonFields, MessageRow, Row};

pub(crate) type CampaignRow = MessageRow<Campaign>;

impl JsonFields for Campaign {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        let (percent_basis_points, amount_minor) = match self.discount {
            Some(Discount::PercentBasisPoints(points)) => (Some(points), None),
            Some(Discount::AmountMinor(amount)) => (None, Some(amount)),
            None => (None, None),
        };
        vec![
            ("name", json!(self.name)),
            ("display_name", json!(self.display_name)),
            ("percent_basis_points", json!(percent_basis_points)),
            ("amount_minor", json!(amount_minor)),
            ("currency_code", json!(self.currency_code)),
            ("issued", json!(self.issued)),
            ("stock", json!(self.stock)),
            ("orders", json!(self.orders)),
            ("orders_max", json!(self.orders_max)),
            ("per_member_max", json!(self.per_member_max)),
            ("claimable", json!(self.claimable)),
            ("promo_code", json!(self.promo_code)),
            ("discounted_seats_max", json!(self.discounted_seats_max)),
            ("waives_booking_fee", json!(self.waives_booking_fee)),
            ("valid_days", json!(self.valid_days)),
            ("valid_until", json!(write_utc(self.valid_until))),
            ("end_time", json!(write_utc(self.end_time))),
            ("performances", json!(self.performances)),
            ("show", json!(self.show)),
            ("covers_organisers", json!(self.covers_organisers)),
        ]
    }
}

impl CampaignRow {
    /// Such as `12.5%`, `5.00 USD` or, for a campaign that only waives it, `booking fee`.
    pub(crate) fn describe_discount(&self) -> String {
        let currency_code = &self.currency_code;
        match self.discount {
            Some(Discount::PercentBasisPoints(points)) => format!("{}%", f64::from(points) / 100.0),
            Some(Discount::AmountMinor(amount)) => {
                format!("{} {currency_code}", format_amount(amount, currency_code))
            }
            None => "booking fee".to_owned(),
        }
    }
}

impl Row for CampaignRow {
    const HEADER: &'static [&'static str] =
        &["campaign", "name", " discount", " issued", " stock", "valid", "for", "promo code"];

    fn cells(&self) -> Vec<String> {
        let days = (self.valid_days > 0).then(|| format!("{} days", self.valid_days));
        let until = self.valid_until.map(|time| format!("until {}", write_local(Some(time), &TimeZone::UTC)));
        let mut discount = self.describe_discount();
        if self.discounted_seats_max > 0 {
            discount += &format!(", seats up to {}", self.discounted_seats_max);
        }
        if self.waives_booking_fee && self.discount.is_some() {
            discount += ", no booking fee";
        }
        let stock = match (self.stock, self.orders_max) {
            (None, 0) => "no limit".to_owned(),
            (None, orders) => format!("{orders} orders"),
            (Some(stock), 0) => stock.to_string(),
            (Some(stock), orders) => format!("{stock}, {orders} orders"),
        };
        vec![
            id_of(&self.name),
            self.display_name.clone(),
            discount,
            self.issued.to_string(),
            stock,
            days.into_iter().chain(until).collect::<Vec<_>>().join(", "),
            describe_scope(&self.show, &self.performances),
            self.promo_code.clone(),
        ]
    }
}

pub(crate) type CouponRow = MessageRow<Coupon>;

impl JsonFields for Coupon {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("name", json!(self.name)),
            ("campaign", json!(self.campaign)),
            ("member_id", json!(self.member_id)),
            ("state", json!(self.state().as_str_name())),
            ("create_time", json!(write_utc(self.create_time))),
            ("expire_time", json!(write_utc(self.expire_time))),
            ("order", json!(self.order)),
        ]
    }
}

impl Row for CouponRow {
    const HEADER: &'static [&'static str] = &["coupon", "campaign", "member", "state", "expires", "order"];

    fn cells(&self) -> Vec<String> {
        vec![
            id_of(&self.name),
            id_of(&self.campaign),
            self.member_id.clone(),
            self.state().as_str_name().to_owned(),
            write_local(self.expire_time, &TimeZone::UTC),
            short_order(&self.order),
        ]
    }
}
