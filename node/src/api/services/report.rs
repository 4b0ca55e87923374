//! `GetReport`: the sales and refunds of a period, with their groups and totals.

use std::collections::BTreeSet;
use std::time::Duration;

use earlybird_core::payments::Window;
use earlybird_core::payments::reconciliation::report::{CalendarUnit, Grouping, Groups, Report};
use earlybird_core::sale::directory::ActivateError;
use earlybird_engine::Timestamp;
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1::{self, ReportGrouping};
use jiff::tz::TimeZone;

use super::catalog::CatalogService;
use super::order::channel_number;
use super::sheets::{bound_day, minor, name_orders, wire_sums, wire_taxes};
use super::totals::sum_taxes;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;
use crate::api::wire::time::parse_time;

/// How often an organiser's report may ask the provider, who limits the calls of an account for payments and reports
/// together.
const ORGANISER_COMPARES_EVERY: Duration = Duration::from_secs(1);
const GROUPS_MAX: usize = 100_000;

impl Api {
    pub(super) async fn get_report(
        &self,
        caller: &Caller,
        request: v1::GetReportRequest,
    ) -> Result<v1::Report, Problem> {
        // Without a performance or a show it is about all of them.
        if request.show.is_empty() {
            caller.may_see(names::performance_in(&request.performance).unwrap_or_default())?;
        }
        self.build_report(caller, request).await
    }

    pub(super) async fn build_report(
        &self,
        caller: &Caller,
        request: v1::GetReportRequest,
    ) -> Result<v1::Report, Problem> {
        let performances = self.find_reported(caller, &request).await?;
        let (mut grouping, unit) = check_grouping(&request.group_by)?;
        let needs_zone = unit.is_some() || !request.first_day.is_empty() || !request.last_day.is_empty();
        let (time_zone, zone) = match needs_zone || !request.time_zone.is_empty() {
            true => self.choose_report_zone(caller, &request.time_zone).await?,
            false => (String::new(), TimeZone::UTC),
        };
        let mut period = check_period(&request, &zone, self.node.clock.now())?;
        grouping.by_time = unit.map(|unit| (unit, zone));
        let grouping = (!request.group_by.is_empty()).then_some(grouping);

        // An organiser's reports are made one after the other: each keeps a connection to the store busy.
        let turn = match caller.organiser() {
            Some(_) => Some(self.audits.turn_of(caller).lock_owned().await),
            None => None,
        };
        if request.compare && turn.is_some() {
            tokio::time::sleep(ORGANISER_COMPARES_EVERY).await;
            // An organiser's period begins at the first creation at the earliest. Otherwise each call could read
            // years of the house's books.
            let created_at = self.node.reconciliation.find_first_creation(performances.as_ref()).await?;
            period.from = period.from.max(Timestamp(created_at).min(period.to));
        }
        let reconciliation = &self.node.reconciliation;
        let report =
            reconciliation.report_period(performances.as_ref(), period, grouping, request.compare).await?;
        drop(turn);
        if report.groups.as_ref().is_some_and(|groups| groups.sums.len() > GROUPS_MAX) {
            let what = format!("gives more than {GROUPS_MAX} groups; choose fewer keys or a shorter period");
            return Err(Problem::invalid_field("group_by", what));
        }
        let journals = match request.compare_journals {
            true => Some(self.compare_with_journals(caller, &report, performances, period).await?),
            false => None,
        };
        Ok(v1::Report { journals, time_zone, ..wire_report(report) })
    }

    /// The performances of a report; none for all.
    async fn find_reported(
        &self,
        caller: &Caller,
        request: &v1::GetReportRequest,
    ) -> Result<Option<BTreeSet<PerformanceId>>, Problem> {
        match (request.performance.as_str(), request.show.as_str()) {
            ("", "") => Ok(None),
            ("", show) => Ok(Some(
                CatalogService::new(self.node.clone()).find_dates_of_show(caller, "show", show).await?,
            )),
            (name, "") => {
                let id = names::performance("performance", name)?.into();
                let row = self.node.store.performance(&id).await?;
                row.ok_or_else(|| Problem::from_activation(ActivateError::NotFound))?;
                Ok(Some([id].into()))
            }
            _ => Err(Problem::invalid_field("show", "must be empty with a performance")),
        }
    }
}

/// The keys but that of the time, and the unit of that.
fn check_grouping(keys: &[i32]) -> Result<(Grouping, Option<CalendarUnit>), Problem> {
    let (mut grouping, mut units) = (Grouping::default(), Vec::new());
    for key in keys {
        match ReportGrouping::try_from(*key).unwrap_or_default() {
            ReportGrouping::ByPerformance => grouping.by_performance = true,
            ReportGrouping::ByCategory => grouping.by_category = true,
            ReportGrouping::ByDay => units.push(CalendarUnit::Day),
            ReportGrouping::ByWeek => units.push(CalendarUnit::Week),
            ReportGrouping::ByMonth => units.push(CalendarUnit::Month),
            ReportGrouping::Unspecified => {
                return Err(Problem::invalid_field("group_by", "has an unknown key"));
            }
        }
    }
    if units.len() > 1 {
        return Err(Problem::invalid_field("group_by", "must have at most one of day, week and month"));
    }
    Ok((grouping, units.pop()))
}

fn check_period(request: &v1::GetReportRequest, zone: &TimeZone, now: Timestamp) -> Result<Window, Problem> {
    let check_time = |field, time| parse_time(time).map_err(|what| Problem::invalid_field(field, what));
    let from = match (&request.from_time, request.first_day.as_str()) {
        (None, "") => Timestamp(0),
        (None, day) => bound_day("first_day", day, zone)?.start,
        (Some(time), "") => check_time("from_time", time)?,
        _ => return Err(Problem::invalid_field("first_day", "must be empty with from_time")),
    };
    let to = match (&request.to_time, request.last_day.as_str()) {
        (None, "") => now,
        (None, day) => bound_day("last_day", day, zone)?.end,
        (Some(time), "") => check_time("to_time", time)?,
        _ => return Err(Problem::invalid_field("last_day", "must be empty with to_time")),
    };
    match request.first_day.as_str() {
        _ if from < to => Ok(Window { from, to }),
        "" => Err(Problem::invalid_field("from_time", "must be before to_time")),
        _ => Err(Problem::invalid_field("first_day", "must not be after the end of the period")),
    }
}

fn wire_groups(Groups { grouping, sums }: Groups) -> Vec<v1::ReportGroup> {
    let groups = sums.into_iter().map(|(key, group)| v1::ReportGroup {
        performance: key.performance.map(names::of_performance).unwrap_or_default(),
        first_day: key.first_day.map(|day| day.to_string()).unwrap_or_default(),
        category: key.category.into(),
        channel: if grouping.by_channel { channel_number(key.channel.as_deref()) } else { 0 },
        allotment: key.allotment.into(),
        currency_code: key.currency.into(),
        sums: Some(wire_sums(&group.sums)),
        paid_tickets: group.paid_tickets,
        complimentary_tickets: group.complimentary_tickets,
        owed_minor: grouping.has_owed().then(|| minor(group.owed_minor)),
    });
    groups.collect()
}

fn wire_report(report: Report) -> v1::Report {
    let lines = report.lines.into_iter().map(|(line, sums)| v1::ReportLine {
        performance: names::of_performance(&line.performance),
        category: line.category.into(),
        currency_code: line.currency.into(),
        seats_sold: sums.seats_sold,
        seats_returned: sums.seats_returned,
        price_minor: minor(sums.prices_minor),
        fee_minor: minor(sums.fees_minor),
        discount_minor: minor(sums.discounts_minor),
        refunded_minor: minor(sums.refunded_minor),
        kept_minor: minor(sums.kept_minor()),
        refund_fee_minor: minor(sums.refund_fees_minor),
        channel: channel_number(line.channel.as_deref()),
        allotment: line.allotment.into(),
    });
    let comparison = report.books.map(|books| v1::ReportComparison {
        payments: books.payments,
        differing: books.differing,
        payment_keys: books.named,
        other_sums: books.other_sums,
        gaps: books.gaps,
        outside_orders: books.outside_orders,
    });
    let owed = report.owed.into_iter().map(|(line, owed_minor)| v1::OwedSum {
        performance: names::of_performance(&line.performance),
        channel: channel_number(line.channel.as_deref()),
        currency_code: line.currency.into(),
        owed_minor: minor(owed_minor),
    });
    let taxes = wire_taxes(report.taxes);
    v1::Report {
        lines: lines.collect(),
        owed: owed.collect(),
        comparison,
        damaged_orders: name_orders(&report.damaged),
        groups: report.groups.map(wire_groups).unwrap_or_default(),
        channel_totals: wire_groups(report.channel_totals),
        totals: wire_groups(report.totals),
        tax_totals: sum_taxes(&taxes),
        taxes,
        ..Default::default()
    }
}
