//! Campaigns and coupons.

use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::{Campaign, Coupon};
use earlybird_text::money::format_amount;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::times::{write_local, write_utc};
use crate::names::{id_of, short, short_order};
use crate::output::{Row, Shown, table};

#[derive(Debug, Serialize)]
pub(crate) struct CampaignRow {
    name: String,
    display_name: String,
    percent_basis_points: Option<u32>,
    amount_minor: Option<i64>,
    currency_code: String,
    issued: u64,
    /// None for no limit.
    stock: Option<u64>,
    /// Counted only with `orders_max`.
    orders: u32,
    /// 0 for no limit.
    orders_max: u32,
    per_member_max: u32,
    claimable: bool,
    promo_code: String,
    /// 0 for no limit.
    discounted_seats_max: u32,
    waives_booking_fee: bool,
    valid_days: u32,
    valid_until: String,
    end_time: String,
    /// Empty for all.
    performances: Vec<String>,
    #[serde(skip)]
    validity: String,
}

impl From<Campaign> for CampaignRow {
    fn from(campaign: Campaign) -> Self {
        let (percent_basis_points, amount_minor) = match campaign.discount {
            Some(Discount::PercentBasisPoints(points)) => (Some(points), None),
            Some(Discount::AmountMinor(amount)) => (None, Some(amount)),
            None => (None, None),
        };
        let days = (campaign.valid_days > 0).then(|| format!("{} days", campaign.valid_days));
        let until =
            campaign.valid_until.map(|time| format!("until {}", write_local(Some(time), &TimeZone::UTC)));
        Self {
            name: campaign.name,
            display_name: campaign.display_name,
            percent_basis_points,
            amount_minor,
            currency_code: campaign.currency_code,
            issued: campaign.issued,
            stock: campaign.stock,
            orders: campaign.orders,
            orders_max: campaign.orders_max,
            per_member_max: campaign.per_member_max,
            claimable: campaign.claimable,
            promo_code: campaign.promo_code,
            discounted_seats_max: campaign.discounted_seats_max,
            waives_booking_fee: campaign.waives_booking_fee,
            valid_days: campaign.valid_days,
            valid_until: write_utc(campaign.valid_until),
            end_time: write_utc(campaign.end_time),
            performances: campaign.performances,
            validity: days.into_iter().chain(until).collect::<Vec<_>>().join(", "),
        }
    }
}

impl CampaignRow {
    /// Such as `12.5%`, `5.00 USD` or, for a campaign that only waives it, `booking fee`.
    pub(crate) fn describe_discount(&self) -> String {
        let currency_code = &self.currency_code;
        match (self.percent_basis_points, self.amount_minor) {
            (Some(points), _) => format!("{}%", f64::from(points) / 100.0),
            (None, Some(amount)) => format!("{} {currency_code}", format_amount(amount, currency_code)),
            (None, None) => "booking fee".to_owned(),
        }
    }
}

impl Row for CampaignRow {
    const HEADER: &'static [&'static str] =
        &["campaign", "name", " discount", " issued", " stock", "valid", "for", "promo code"];

    fn cells(&self) -> Vec<String> {
        let performances = match self.performances.as_slice() {
            [] => "all".to_owned(),
            [one] => short(one),
            several => format!("{} performances", several.len()),
        };
        let mut discount = self.describe_discount();
        if self.discounted_seats_max > 0 {
            discount += &format!(", seats up to {}", self.discounted_seats_max);
        }
        if self.waives_booking_fee && (self.percent_basis_points.is_some() || self.amount_minor.is_some()) {
            discount += ", no booking fee";
        }
        vec![
            id_of(&self.name),
            self.display_name.clone(),
            discount,
            self.issued.to_string(),
            self.stock.map_or_else(|| "no limit".to_owned(), |stock| stock.to_string()),
            self.validity.clone(),
            performances,
            self.promo_code.clone(),
        ]
    }
}

impl Shown for CampaignRow {
    fn text(&self) -> String {
        table(std::slice::from_ref(self), "")
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct CouponRow {
    name: String,
    campaign: String,
    member_id: String,
    state: &'static str,
    create_time: String,
    expire_time: String,
    /// The order that used it; empty for none.
    order: String,
    #[serde(skip)]
    expires: String,
}

impl From<Coupon> for CouponRow {
    fn from(coupon: Coupon) -> Self {
        Self {
            state: coupon.state().as_str_name(),
            name: coupon.name,
            campaign: coupon.campaign,
            member_id: coupon.member_id,
            create_time: write_utc(coupon.create_time),
            expire_time: write_utc(coupon.expire_time),
            order: coupon.order,
            expires: write_local(coupon.expire_time, &TimeZone::UTC),
        }
    }
}

impl Row for CouponRow {
    const HEADER: &'static [&'static str] = &["coupon", "campaign", "member", "state", "expires", "order"];

    fn cells(&self) -> Vec<String> {
        vec![
            id_of(&self.name),
            id_of(&self.campaign),
            self.member_id.clone(),
            self.state.to_owned(),
            self.expires.clone(),
            short_order(&self.order),
        ]
    }
}

impl Shown for CouponRow {
    fn text(&self) -> String {
        table(std::slice::from_ref(self), "")
    }
}
