//! Reports with groups and totals, and the settlement of a month.

use earlybird_proto::Reason;
use earlybird_proto::v1::ReportGrouping::{ByCategory, ByDay, ByMonth, ByPerformance, ByWeek};
use earlybird_proto::v1::payments_client::PaymentsClient;
use earlybird_proto::v1::{self, ReportGrouping};
use toss_sim::Behaviour;

use super::house::*;
use super::paying::Shop;
use super::show_lists::{create_date, create_show};
use crate::support::{Options, workspace_program};

const ZONE: &str = "Pacific/Kiritimati";

/// Sells a seat of each category for three dates, and refunds one. The first two dates are the show `aida`.
async fn sell_three_dates(plan: Plan) -> (Shop, Vec<String>) {
    let shop = Shop::build(Behaviour::default(), plan).await;
    let house = &shop.house;
    let dates =
        vec![create_date(house, "b", Some(100)).await, create_date(house, "a", Some(200)).await, NAME.into()];
    create_show(house, "aida", &dates[..2]).await;
    for (number, performance) in dates.iter().enumerate() {
        let hold =
            v1::HoldSeatsRequest { performance: performance.clone(), ..hold_request("ann", &[0, SEATS - 1]) };
        let hold = house.seating.clone().hold_seats(hold).await.expect("free seats").into_inner();
        let order = shop.pay(&hold, &format!("key-{number}")).await.expect("it is paid");
        if number == 0 {
            house.orders.clone().refund_order(refund(&order, &[0])).await.expect("one goes back");
        }
    }
    (shop, dates)
}

fn group_show_by(keys: &[ReportGrouping]) -> v1::GetReportRequest {
    let group_by = keys.iter().map(|key| (*key).into()).collect();
    v1::GetReportRequest { show: "shows/aida".into(), group_by, time_zone: ZONE.into(), ..Default::default() }
}

/// The seats sold and returned, the paid tickets, and the money that is refunded and kept.
fn add_up(groups: &[v1::ReportGroup]) -> [i64; 5] {
    groups.iter().fold([0; 5], |total, group| {
        let v1::SalesSums { seats_sold, seats_returned, refunded_minor, kept_minor, .. } =
            group.sums.unwrap_or_default();
        let part = [seats_sold as i64, seats_returned as i64, group.paid_tickets, refunded_minor, kept_minor];
        std::array::from_fn(|place| total[place] + part[place])
    })
}

async fn check_groups(plan: Plan) {
    let (shop, _) = sell_three_dates(plan).await;
    let mut payments = PaymentsClient::new(shop.house.server.channel());
    let expected = [4, 1, 3, STALLS_MINOR, STALLS_MINOR + 2 * CIRCLE_MINOR];
    let groupings: [(&[ReportGrouping], usize); 6] = [
        (&[ByPerformance], 2),
        (&[ByCategory], 2),
        (&[ByDay], 1),
        (&[ByWeek], 1),
        (&[ByMonth], 1),
        (&[ByMonth, ByPerformance, ByCategory], 4),
    ];
    for (keys, groups_min) in groupings {
        let report = payments.get_report(group_show_by(keys)).await.expect("a report").into_inner();
        assert!(report.groups.len() >= groups_min, "{report:?}");
        for sums in [&report.groups, &report.channel_totals, &report.totals] {
            assert_eq!(add_up(sums), expected, "{keys:?}");
        }
        assert_eq!((report.totals.len(), report.totals[0].owed_minor), (1, Some(0)));
        assert_eq!(report.groups[0].owed_minor.is_some(), keys == [ByPerformance]);
        let [tax] = &report.tax_totals[..] else { panic!("one currency: {report:?}") };
        assert_eq!((tax.sold_minor - tax.refunded_minor, tax.sold_tax_minor), (expected[4], None));
    }

    // The days of the groups are those by which a period is named, and the provider's other payment is left out.
    let days = payments.get_report(group_show_by(&[ByDay])).await.expect("a report").into_inner().groups;
    let (first_day, last_day) = (days[0].first_day.clone(), days[days.len() - 1].first_day.clone());
    let request = v1::GetReportRequest {
        first_day,
        last_day,
        compare: true,
        compare_journals: true,
        ..group_show_by(&[])
    };
    let report = payments.get_report(request.clone()).await.expect("a report").into_inner();
    let (books, journals) = (report.comparison.expect("books"), report.journals.expect("journals"));
    assert_eq!((add_up(&report.totals), report.groups.len()), (expected, 0));
    assert_eq!((books.payments, books.differing, journals.performances), (2, 0, 2));
    // In a zone that is 26 hours behind, the last of these days has not begun.
    let behind = v1::GetReportRequest {
        first_day: request.last_day.clone(),
        time_zone: "Etc/GMT+12".into(),
        ..request
    };
    assert_eq!(payments.get_report(behind).await.expect("a report").into_inner().totals, []);
}

#[tokio::test]
async fn groups_add_up_to_the_totals_on_sqlite() {
    check_groups(Plan::default()).await;
}

#[tokio::test]
async fn groups_add_up_to_the_totals_on_postgres() {
    let Some(server) = Options::on_postgres().await else { return };
    check_groups(Plan { server, ..Plan::default() }).await;
}

#[tokio::test]
async fn report_names_the_field_that_is_wrong() {
    let house = House::open().await;
    create_show(&house, "aida", &[]).await;
    let mut payments = PaymentsClient::new(house.server.channel());
    let by_day = || group_show_by(&[ByDay]);
    assert_eq!(payments.get_report(by_day()).await.expect("a show without dates").into_inner().totals, []);
    for (request, field) in [
        (group_show_by(&[ByDay, ByWeek]), "group_by"),
        (v1::GetReportRequest { group_by: vec![99], ..by_day() }, "group_by"),
        (v1::GetReportRequest { time_zone: String::new(), ..by_day() }, "time_zone"),
        (v1::GetReportRequest { performance: NAME.into(), ..by_day() }, "show"),
        (v1::GetReportRequest { last_day: "2027-02-30".into(), ..by_day() }, "last_day"),
        (v1::GetReportRequest { first_day: "2099-01-01".into(), ..by_day() }, "first_day"),
    ] {
        let (status, reason, _) = failure(payments.get_report(request).await);
        assert!(reason == Reason::InvalidField && status.message().starts_with(field), "{field}: {status}");
    }
    for month in ["2027-13", "2027-05-01", "May"] {
        let request = v1::GetSettlementSheetRequest { name: String::new(), month: month.into() };
        assert!(
            failure(payments.get_settlement_sheet(request).await).0.message().starts_with("month"),
            "{month}"
        );
    }
}

#[tokio::test]
async fn month_is_settled_by_the_dates_that_start_in_it() {
    let (shop, dates) = sell_three_dates(Plan::default()).await;
    let block =
        v1::BlockSeatsRequest { performance: dates[0].clone(), seats: vec![5, 6], request_id: request_id() };
    shop.house.admin.clone().block_seats(block).await.expect("free seats");
    let mut payments = PaymentsClient::new(shop.house.server.channel());
    let of_show = v1::GetSettlementSheetRequest { name: "shows/aida".into(), month: String::new() };
    let sheet = payments.get_settlement_sheet(of_show).await.expect("a sheet").into_inner();
    assert!(sheet.dates.iter().map(|date| &date.performance).eq(&dates[..2]), "by start: {sheet:?}");
    assert_eq!((sheet.totals[0].blocked_seats, sheet.totals[0].sellable_capacity), (2, 2 * SEATS - 2));

    let month = sheet.dates[0].start_time.expect("a start").to_string()[..7].to_owned();
    let of_month = v1::GetSettlementSheetRequest { name: String::new(), month: month.clone() };
    let of_month = payments.get_settlement_sheet(of_month).await.expect("a sheet").into_inner();
    assert_eq!(of_month.dates, sheet.dates[..1]);
    let one = v1::GetSettlementRequest { performance: dates[0].clone() };
    assert_eq!(payments.get_settlement(one).await.expect("a settlement").into_inner(), sheet.dates[0]);

    let endpoint = format!("http://{}", shop.house.server.grpc());
    let print = async |line: &str| {
        let mut command = workspace_program("earlybirdctl");
        let output =
            command.args(["--endpoint", &endpoint]).args(line.split(' ')).output().await.expect("it runs");
        String::from_utf8([output.stdout, output.stderr].concat()).expect("text")
    };
    let printed = print(&format!("settlement --month {month}")).await;
    assert!(printed.contains(&month) && printed.contains("20 ┆       2 ┆       18 ┆"), "{printed}");
    let printed = print("report aida --by category --csv --minor-units").await;
    assert!(printed.contains("\n\"Circle\",\"KRW\",2,0,14000,"), "{printed}");
    let printed = print("report aida --by week").await;
    assert!(printed.contains("pass --time-zone"), "{printed}");
    let printed = print("report aida --by week --time-zone UTC").await;
    assert!(printed.contains("26000 │\n└") && printed.contains("days begin in UTC"), "{printed}");
}
