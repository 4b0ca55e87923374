//! The settlement of a performance, and the sheet of a show or a month.

use std::collections::BTreeSet;

use earlybird_core::catalog::{
    ListedSale, PerformanceChanges, PerformanceSpec, SaleFacts, list_current_among,
};
use earlybird_core::payments::reconciliation::report::{FailedRefunds, write_settlement_sheet};
use earlybird_core::runtime::time::{from_calendar, to_calendar};
use earlybird_engine::Timestamp;
use earlybird_persistence::{PerformanceId, VenueId};
use earlybird_proto::v1;
use jiff::ToSpan as _;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::catalog::CatalogService;
use super::sheets::{minor, name_orders, wire_sums, wire_taxes};
use super::totals::{sum_dates, sum_lines};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;
use crate::api::wire::time::wire_time;

const DATES_MAX: usize = 2_000;
const PAGE_PERFORMANCES: usize = 500;

/// A performance that is to be settled.
struct SettledDate {
    id: PerformanceId,
    start: Option<Timestamp>,
    /// With the fields that the catalog knows.
    settlement: v1::Settlement,
}

impl Api {
    pub(super) async fn get_settlement(
        &self,
        caller: &Caller,
        request: v1::GetSettlementRequest,
    ) -> Result<v1::Settlement, Problem> {
        let shard = self.find_shard(caller.see_performance("performance", &request.performance)?).await?;
        let info = shard.performance();
        let (facts, changes) = self
            .read_durably(&shard, |state| {
                (SaleFacts::of_state(state, &info.spec), PerformanceChanges::of_state(state))
            })
            .await?;
        let date = self.describe_date(&info.id, &info.venue, &info.spec, &changes).await?;
        let failed = FailedRefunds::read(&*self.node.store).await?;
        self.settle_date(date, &facts.summarize(&info.layout), &failed).await
    }

    pub(super) async fn get_settlement_sheet(
        &self,
        caller: &Caller,
        request: v1::GetSettlementSheetRequest,
    ) -> Result<v1::SettlementSheet, Problem> {
        let (name, month) = (request.name.as_str(), check_month(&request.month)?);
        let wanted = if name.is_empty() && month.is_some() {
            None
        } else if names::show("name", name).is_ok() {
            Some(CatalogService::new(self.node.clone()).find_dates_of_show(caller, "name", name).await?)
        } else {
            Some([caller.see_performance("name", name)?.into()].into())
        };
        let mut found = self.find_settled_dates(caller, wanted.as_ref(), month).await?;
        if found.is_empty() && month.is_none() && names::show("name", name).is_err() {
            return Err(Problem::new(
                Reason::PerformanceNotFound,
                format!("there is no performance named {name}"),
            ));
        }
        found.sort_by_key(|date| date.start.unwrap_or(Timestamp(u64::MAX)));

        let ids: Vec<PerformanceId> = found.iter().map(|date| date.id.clone()).collect();
        let (sales, mut dates) = (self.node.shows.summarize_sales(&ids).await?, Vec::new());
        let failed = FailedRefunds::read(&*self.node.store).await?;
        for date in found {
            let damaged = || Problem::new(Reason::Internal, format!("performances/{} is damaged", date.id));
            let sale = sales.get(&date.id).ok_or_else(damaged)?;
            dates.push(self.settle_date(date, sale, &failed).await?);
        }
        Ok(v1::SettlementSheet { totals: sum_dates(&dates), dates })
    }

    /// The `wanted` performances, or all that the caller sees. With a `month`, only those that start in it.
    async fn find_settled_dates(
        &self,
        caller: &Caller,
        wanted: Option<&BTreeSet<PerformanceId>>,
        month: Option<Date>,
    ) -> Result<Vec<SettledDate>, Problem> {
        // No time zone is two days ahead of UTC.
        let eve =
            month.and_then(|first| first.saturating_sub(2.days()).to_zoned_datetime(TimeZone::UTC).ok());
        let from = eve.and_then(|eve| from_calendar(eve.timestamp())).unwrap_or_default();
        let (mut dates, mut after) = (Vec::new(), caller.list_after(None).map(PerformanceId::from));
        loop {
            let mut page =
                list_current_among(&*self.node.store, wanted, from, after, PAGE_PERFORMANCES).await?;
            page.retain(|(listed, _)| caller.sees(listed.id.as_str()));
            for (listed, changes) in &page {
                let date = self.describe_date(&listed.id, &listed.venue, &listed.spec, changes).await?;
                let is_draft =
                    changes.terms.as_ref().map_or(&listed.spec.settings, |terms| &terms.settings).is_draft();
                if month.is_none() || (date.find_month() == month && !is_draft) {
                    dates.push(date);
                }
            }
            if dates.len() > DATES_MAX {
                let what = format!("has more than {DATES_MAX} performances; name a show");
                return Err(Problem::invalid_field("month", what));
            }
            after = page.get(PAGE_PERFORMANCES - 1).map(|(last, _)| last.id.clone());
            if after.is_none() {
                return Ok(dates);
            }
        }
    }

    async fn describe_date(
        &self,
        id: &PerformanceId,
        venue: &VenueId,
        created: &PerformanceSpec,
        changes: &PerformanceChanges,
    ) -> Result<SettledDate, Problem> {
        let (display_name, start) = match &changes.terms {
            Some(terms) => (terms.display_name.to_string(), terms.start_time),
            None => (created.display_name.to_string(), created.start_time),
        };
        let settlement = v1::Settlement {
            performance: names::of_performance(id),
            display_name,
            start_time: start.map(wire_time),
            time_zone: self.node.catalog.find_time_zone(id.as_str(), venue).await?,
            currency_code: created.settings.currency.to_string(),
            capacity: created.capacity,
            ..Default::default()
        };
        Ok(SettledDate { id: id.clone(), start, settlement })
    }

    async fn settle_date(
        &self,
        date: SettledDate,
        sale: &ListedSale,
        failed: &FailedRefunds,
    ) -> Result<v1::Settlement, Problem> {
        let sheet = write_settlement_sheet(&*self.node.store, &date.id, failed).await?;
        let lines = sheet.lines.into_iter().map(|(group, line)| v1::SettlementLine {
            category: group.category.into(),
            ticket_type: group.ticket_type.into(),
            unit_price_minor: group.price_minor,
            complimentary: group.is_complimentary,
            sums: Some(wire_sums(&line.sums)),
            owed_minor: minor(line.owed_minor),
        });
        let figures = sale.figures.unwrap_or_default();
        let capacity = if sale.is_cancelled || sale.is_draft { 0 } else { date.settlement.capacity };
        Ok(sum_lines(v1::Settlement {
            cancelled: sale.is_cancelled,
            attendance: figures.attendance,
            blocked_seats: figures.blocked_seats,
            sellable_capacity: capacity.saturating_sub(figures.blocked_seats),
            lines: lines.collect(),
            taxes: wire_taxes(sheet.taxes),
            damaged_orders: name_orders(&sheet.damaged),
            ..date.settlement
        }))
    }
}

impl SettledDate {
    /// The first day of the month in which it starts at its venue.
    fn find_month(&self) -> Option<Date> {
        let zone = TimeZone::get(&self.settlement.time_zone).unwrap_or(TimeZone::UTC);
        Some(zone.to_datetime(to_calendar(self.start?)).date().first_of_month())
    }
}

/// The first day of a month, if the request has one.
fn check_month(text: &str) -> Result<Option<Date>, Problem> {
    if text.is_empty() {
        return Ok(None);
    }
    let first = format!("{text}-01").parse().ok().filter(|_| text.len() == "2027-05".len());
    first.map(Some).ok_or_else(|| Problem::invalid_field("month", "must be a month such as 2027-05"))
}
