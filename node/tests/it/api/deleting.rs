//! A performance that was created by mistake.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::payments_client::PaymentsClient;
use earlybird_proto::v1::shows_client::ShowsClient;
use tonic::Code;

use super::house::*;

fn delete_request() -> v1::DeletePerformanceRequest {
    v1::DeletePerformanceRequest { name: NAME.into(), request_id: request_id() }
}

#[tokio::test]
async fn it_is_gone_for_everybody() {
    let mut house = House::open().await;
    let request = delete_request();
    for _ in 0..2 {
        let deleted = house.admin.clone().delete_performance(request.clone()).await;
        deleted.expect("the same request has the same answer");
    }
    for _ in 0..2 {
        let mut catalog = CatalogClient::new(house.server.channel());
        let get = v1::GetPerformanceRequest { name: NAME.into() };
        let (status, reason, _) = failure(catalog.get_performance(get).await);
        assert_eq!((status.code(), reason), (Code::NotFound, Reason::PerformanceNotFound));
        let list = catalog.list_performances(v1::ListPerformancesRequest::default()).await.expect("a page");
        assert_eq!(list.into_inner().performances, []);
        let mut seating = v1::seating_client::SeatingClient::new(house.server.channel());
        let map = v1::GetSeatMapRequest { performance: NAME.into() };
        assert_eq!(failure(seating.get_seat_map(map).await).1, Reason::PerformanceNotFound);
        let hold = seating.hold_seats(hold_request("alice", &[0])).await;
        assert_eq!(failure(hold).1, Reason::PerformanceNotFound);
        house.server.kill9().await;
        house.server.restart().await;
    }
}

#[tokio::test]
async fn deleted_date_leaves_settlements_at_once() {
    let house = House::open().await;
    let dates = vec![v1::ShowDate { performance: NAME.into(), ..Default::default() }];
    let show = Some(v1::Show { title: "Carmen".into(), dates, ..Default::default() });
    let create = v1::CreateShowRequest { show_id: "run".into(), show, request_id: request_id() };
    ShowsClient::new(house.server.channel()).create_show(create).await.expect("a good show");
    let settle = async |name: &str| {
        let request = v1::GetSettlementSheetRequest { name: name.into(), ..Default::default() };
        PaymentsClient::new(house.server.channel()).get_settlement_sheet(request).await
    };
    assert_eq!(settle("shows/run").await.expect("a sheet").into_inner().dates.len(), 1);

    house.admin.clone().delete_performance(delete_request()).await.expect("nobody has held a seat");
    assert_eq!(settle("shows/run").await.expect("a sheet").into_inner(), v1::SettlementSheet::default());
    assert_eq!(failure(settle(NAME).await).1, Reason::PerformanceNotFound);
}

#[tokio::test]
async fn what_somebody_has_held_stays() {
    let house = House::open().await;
    let hold = house.hold("alice", &[0]).await.expect("a free seat");
    house.seating.clone().release_hold(release_request(&hold)).await.expect("it lives");
    let (status, reason, _) = failure(house.admin.clone().delete_performance(delete_request()).await);
    assert_eq!((status.code(), reason), (Code::FailedPrecondition, Reason::PerformanceInUse));
}
