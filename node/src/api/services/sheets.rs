//! The cash-up, and what reports and settlements share with it.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;

use earlybird_core::payments::reconciliation::report::{
    CategorySums, FailedRefunds, TaxLine, TaxSums, cash_up,
};
use earlybird_core::runtime::time::from_calendar;
use earlybird_engine::{Millis, OrderId, Timestamp};
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1::{self, SalesChannel};
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::order::channel_number;
use super::totals::{sum_by_channel, sum_by_currency, sum_by_rate, sum_taxes};
use crate::api::Api;
use crate::api::auth::{Caller, STAFF_PREFIX};
use crate::api::errors::Problem;
use crate::api::wire::names;
use crate::api::wire::time::{parse_time_zone, required_time};

const CASH_UP_PERIOD_MAX: Millis = Millis(366 * 86_400_000);

impl Api {
    pub(super) async fn get_cash_up(
        &self,
        caller: &Caller,
        request: v1::GetCashUpRequest,
    ) -> Result<v1::CashUp, Problem> {
        let (time_zone, zone) = self.choose_report_zone(caller, &request.time_zone).await?;
        let (from, to) = if request.first_day.is_empty() && request.last_day.is_empty() {
            (required_time("from_time", request.from_time)?, required_time("to_time", request.to_time)?)
        } else {
            (
                bound_day("first_day", &request.first_day, &zone)?.start,
                bound_day("last_day", &request.last_day, &zone)?.end,
            )
        };
        if from >= to || to.since(from) > CASH_UP_PERIOD_MAX {
            return Err(Problem::invalid_field("to_time", "must be after from_time, by at most 366 days"));
        }

        let failed = FailedRefunds::read(&*self.node.store).await?;
        let mut sheet =
            cash_up(&*self.node.store, from.0..to.0, &zone, &failed, |id| caller.sees(id.as_str())).await?;
        let staff = self.node.store.staff(true).await?;
        let mut lines = Vec::new();
        for (line, sums) in &sheet.lines {
            let account =
                staff.iter().find(|account| line.cashier.strip_prefix(STAFF_PREFIX) == Some(&account.id));
            lines.push(v1::CashUpLine {
                day: line.day.to_string(),
                paid_outside: line.is_paid_outside,
                cashier: line.cashier.to_string(),
                cashier_name: account.map(|account| account.display_name.clone()).unwrap_or_default(),
                channel: channel_number(line.channel.as_deref()),
                currency_code: line.currency.to_string(),
                sums: Some(wire_sums(sums)),
            });
        }
        let wire_owed =
            |((currency, channel), owed_minor): (&(Box<str>, Option<Cow<'_, str>>), &i128)| v1::OwedSum {
                performance: String::new(),
                channel: channel_number(channel.as_deref()),
                currency_code: currency.to_string(),
                owed_minor: minor(*owed_minor),
            };
        let mut owed: Vec<v1::OwedSum> = sheet.owed.iter().map(wire_owed).collect();
        if caller.require_admin().is_err() {
            let is_at_counter =
                |channel| matches!(channel, SalesChannel::BoxOfficeCash | SalesChannel::BoxOfficeCard);
            sheet.taxes.clear();
            lines.retain(|line| line.paid_outside || is_at_counter(line.channel()));
            owed.retain(|sum| is_at_counter(sum.channel()));
        }
        let taxes = sum_by_rate(wire_taxes(sheet.taxes));
        Ok(v1::CashUp {
            channel_totals: sum_by_channel(&lines),
            totals: sum_by_currency(&lines),
            tax_totals: sum_taxes(&taxes),
            taxes,
            time_zone,
            lines,
            owed,
            damaged_orders: name_orders(&sheet.damaged),
        })
    }

    /// The time zone that a request names, or else the seller's, with its name.
    pub(super) async fn choose_report_zone(
        &self,
        caller: &Caller,
        named: &str,
    ) -> Result<(String, TimeZone), Problem> {
        let sellers = &self.node.catalog.sellers;
        let name = match named {
            "" => sellers.find_shown(caller.organiser().unwrap_or_default()).await?.time_zone.clone(),
            named => named.to_owned(),
        };
        let zone = parse_time_zone(&name).map_err(|what| Problem::invalid_field("time_zone", what))?;
        Ok((name, zone))
    }
}

pub(super) fn bound_day(
    field: &'static str,
    text: &str,
    zone: &TimeZone,
) -> Result<Range<Timestamp>, Problem> {
    let begin = |day: Date| from_calendar(day.to_zoned_datetime(zone.clone()).ok()?.timestamp());
    let bounds = text.parse().ok().and_then(|day: Date| Some(begin(day)?..begin(day.tomorrow().ok()?)?));
    bounds.ok_or_else(|| Problem::invalid_field(field, "must be a day such as 2027-05-01"))
}

/// A sum in the range of the API.
pub(super) fn minor(sum: i128) -> i64 {
    sum.clamp(i64::MIN.into(), i64::MAX.into()) as i64
}

pub(super) fn wire_sums(sums: &CategorySums) -> v1::SalesSums {
    v1::SalesSums {
        seats_sold: sums.seats_sold,
        seats_returned: sums.seats_returned,
        price_minor: minor(sums.prices_minor),
        fee_minor: minor(sums.fees_minor),
        discount_minor: minor(sums.discounts_minor),
        refunded_minor: minor(sums.refunded_minor),
        kept_minor: minor(sums.kept_minor()),
        refund_fee_minor: minor(sums.refund_fees_minor),
    }
}

pub(super) fn wire_taxes(taxes: BTreeMap<TaxLine, TaxSums>) -> Vec<v1::ReportTax> {
    let lines = taxes.into_iter().map(|(line, sums)| v1::ReportTax {
        performance: names::of_performance(&line.performance),
        currency_code: line.currency.into(),
        basis_points: line.rate.as_ref().map(|(basis_points, ..)| *basis_points),
        basis_point_tenths: line.rate.as_ref().map_or(0, |(_, tenths, _)| *tenths),
        sold_minor: minor(sums.sold_minor),
        sold_tax_minor: line.rate.as_ref().map(|_| minor(sums.sold_tax_minor)),
        refunded_minor: minor(sums.refunded_minor),
        refunded_tax_minor: line.rate.as_ref().map(|_| minor(sums.refunded_tax_minor)),
        rate: line.rate.map(|(.., name)| name.into()).unwrap_or_default(),
    });
    lines.collect()
}

pub(super) fn name_orders(orders: &[(PerformanceId, OrderId)]) -> Vec<String> {
    let name =
        |(performance, order): &(_, OrderId)| names::of_order(&names::of_performance(performance), *order);
    orders.iter().map(name).collect()
}
