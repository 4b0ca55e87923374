//! Terms that change while a performance is sold.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::refund_policy::Fee;
use tonic::{Code, Status};

use super::house::*;
use crate::support::MapCopy;

fn update_request(performance: v1::Performance, fields: &[&str]) -> v1::UpdatePerformanceRequest {
    let paths = fields.iter().map(|field| (*field).to_owned()).collect();
    v1::UpdatePerformanceRequest {
        performance: Some(v1::Performance { name: NAME.into(), ..performance }),
        update_mask: Some(prost_types::FieldMask { paths }),
        request_id: request_id(),
        ..Default::default()
    }
}

pub(super) async fn update(
    house: &House,
    performance: v1::Performance,
    fields: &[&str],
) -> Result<v1::Performance, Status> {
    let request = update_request(performance, fields);
    house.admin.clone().update_performance(request).await.map(tonic::Response::into_inner)
}

/// What the catalog shows, alone and in the list.
async fn shown(house: &House) -> [v1::Performance; 2] {
    let mut catalog = CatalogClient::new(house.server.channel());
    let get = v1::GetPerformanceRequest { name: NAME.into() };
    let one = catalog.get_performance(get).await.expect("it exists").into_inner();
    let list = catalog.list_performances(v1::ListPerformancesRequest::default()).await.expect("a page");
    let [listed] = <[_; 1]>::try_from(list.into_inner().performances).expect("there is one");
    [one, listed]
}

fn prices(stalls_minor: i64) -> v1::Performance {
    let price = |category: &str, amount_minor| v1::Price { category: category.into(), amount_minor };
    let prices = vec![price("Stalls", stalls_minor), price("Circle", CIRCLE_MINOR)];
    v1::Performance { prices, ..Default::default() }
}

#[tokio::test]
async fn an_opening_is_put_off_and_everybody_is_shown_when() {
    let mut house = House::open().await;
    let later = v1::Performance {
        display_name: "Carmen, an hour later".into(),
        phases: vec![general(3_600, 7_200)],
        ..Default::default()
    };
    let watch = v1::WatchSeatMapRequest { performance: NAME.into(), ..Default::default() };
    let mut watch = house.seating.clone().watch_seat_map(watch).await.expect("a stream").into_inner();
    let mut copy = MapCopy::default();
    copy.apply(watch.message().await.expect("the stream goes on").expect("a snapshot"));
    let request = update_request(later.clone(), &["display_name", "phases"]);
    let mut admin = house.admin.clone();
    let updated = admin.update_performance(request.clone()).await.expect("good terms").into_inner();
    assert_eq!((&updated.display_name, &updated.phases), (&later.display_name, &later.phases));
    let again = admin.update_performance(request).await.expect("a repeated request").into_inner();
    assert_eq!(again, updated, "it has one effect");
    assert_ne!((&copy.performance_etag, &copy.phases), (&updated.etag, &updated.phases));
    let told = tokio::time::timeout(PATIENCE, watch.message()).await.expect("news comes in time");
    copy.apply(told.expect("the stream goes on").expect("a delta"));
    let heard = (&copy.performance_etag, &copy.phases);
    assert_eq!(heard, (&updated.etag, &updated.phases), "who watches the seat map hears the new times");
    assert_eq!(shown(&house).await, [updated.clone(), updated.clone()]);
    assert_eq!(failure(house.hold("alice", &[0]).await).1, Reason::SaleNotOpen);

    house.server.kill9().await;
    house.server.restart().await;
    assert_eq!(shown(&house).await, [updated.clone(), updated]);
    let mut seating = v1::seating_client::SeatingClient::new(house.server.channel());
    assert_eq!(failure(seating.hold_seats(hold_request("alice", &[0])).await).1, Reason::SaleNotOpen);
}

#[tokio::test]
async fn a_hold_keeps_its_price_and_an_order_its_refunds() {
    let house = House::open().await;
    let bought = house.hold("alice", &[0]).await.expect("a free seat");
    let bought = house.pay(&bought).await.expect("it is paid");
    let held = house.hold("alice", &[1]).await.expect("a free seat");
    let kept = v1::RefundPolicy { fee: Some(Fee::FeeBasisPoints(10_000)), ..Default::default() };
    let dearer = v1::Performance { refund_policy: Some(kept), ..prices(2 * STALLS_MINOR) };
    update(&house, dearer, &["prices", "refund_policy"]).await.expect("good terms");
    let house = house.kill_and_restart().await;

    let get = v1::GetHoldRequest { name: held.name.clone(), buyer_id: "alice".into() };
    let shown = house.seating.clone().get_hold(get).await.expect("it lives").into_inner();
    assert_eq!(shown.amount_minor, STALLS_MINOR);
    assert_eq!(house.pay(&held).await.expect("it is paid").amount_minor, STALLS_MINOR);
    let dear = house.hold("bob", &[2]).await.expect("a free seat");
    assert_eq!(dear.amount_minor, 2 * STALLS_MINOR);
    let dear = house.pay(&dear).await.expect("it is paid");
    for (order, back_minor) in [(bought, STALLS_MINOR), (dear, 0)] {
        let refunded = house.orders.clone().refund_order(refund(&order, &[])).await.expect("it is paid");
        assert_eq!(refunded.into_inner().refunded_minor, back_minor);
    }
    let audit = v1::AuditPerformanceRequest { name: NAME.into() };
    let report = house.admin.clone().audit_performance(audit).await.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
}

#[tokio::test]
async fn of_two_updates_of_what_was_read_one_wins() {
    let house = House::open().await;
    let [read, _] = shown(&house).await;
    let named = |display_name: &str| v1::Performance { display_name: display_name.into(), ..read.clone() };
    update(&house, named("Carmen I"), &["display_name"]).await.expect("nobody was faster");
    let (status, reason, _) = failure(update(&house, named("Carmen II"), &["display_name"]).await);
    assert_eq!((status.code(), reason), (Code::Aborted, Reason::EtagMismatch));
    let whatever_it_is = v1::Performance { etag: String::new(), ..named("Carmen III") };
    let updated = update(&house, whatever_it_is, &["display_name"]).await.expect("it names no etag");
    assert_eq!(updated.display_name, "Carmen III");
}

#[tokio::test]
async fn updates_at_once_undo_nothing_of_each_other() {
    let house = House::open().await;
    for round in 1..=20 {
        let renamed = v1::Performance { display_name: format!("Carmen {round}"), ..Default::default() };
        let with_fee = v1::Performance { booking_fee_minor: round, ..Default::default() };
        tokio::try_join!(
            update(&house, renamed.clone(), &["display_name"]),
            update(&house, with_fee, &["booking_fee_minor"]),
        )
        .expect("neither names an etag");
        let [now, _] = shown(&house).await;
        assert_eq!((&now.display_name, now.booking_fee_minor), (&renamed.display_name, round));
        assert_eq!(now.etag, (2 * round).to_string());
    }
}

/// I8, also where the same fields would be wrong by now.
#[tokio::test]
async fn a_repeated_update_is_not_judged_by_later_terms() {
    let house = House::open().await;
    let mut admin = house.admin.clone();
    let without_start = update_request(v1::Performance::default(), &["start_time"]);
    let first = admin.update_performance(without_start.clone()).await.expect("no time is needed");
    let steps = v1::RefundPolicy {
        steps: vec![v1::RefundStep::default()],
        time_zone: "Asia/Seoul".into(),
        ..Default::default()
    };
    let later = v1::Performance {
        start_time: Some(from_now(86_400)),
        refund_policy: Some(steps),
        ..Default::default()
    };
    update(&house, later, &["start_time", "refund_policy"]).await.expect("good terms");
    let again = admin.update_performance(without_start).await.expect("a repeated request").into_inner();
    assert_eq!(again, first.into_inner());
}

#[tokio::test]
async fn what_cannot_change_is_named() {
    let house = House::open().await;
    let (status, reason, details) = failure(update(&house, prices(-1), &["prices"]).await);
    assert_eq!((status.code(), reason), (Code::InvalidArgument, Reason::InvalidPerformance));
    let fields = &details.bad_request().expect("BadRequest").field_violations;
    assert_eq!(fields[0].field, "performance.prices[0].amount_minor");
    for fields in [&["currency_code"][..], &["venue"], &[]] {
        assert_eq!(failure(update(&house, prices(1), fields).await).1, Reason::InvalidField);
    }
}
