//! Lists of shows and of their dates, with the summaries of their sales.

use earlybird_core::catalog::ListedSale;
use earlybird_persistence as store;
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::shows_client::ShowsClient;

use super::house::*;
use crate::support::workspace_program;

const DAY_S: i64 = 86_400;
const LOADS: &str = "earlybird_activation_seconds_count";

/// Another date in the hall of the house, which starts so many days from now. Returns its name.
pub(super) async fn create_date(house: &House, id: &str, day: Option<i64>) -> String {
    let price = |category: &str, amount_minor| v1::Price { category: category.into(), amount_minor };
    let performance = Some(v1::Performance {
        display_name: "Aida".into(),
        venue: "venues/opera".into(),
        currency_code: "KRW".into(),
        start_time: day.map(|day| from_now(day * DAY_S)),
        prices: vec![price("Stalls", STALLS_MINOR), price("Circle", CIRCLE_MINOR)],
        phases: vec![general(-60, 3_600)],
        ..Default::default()
    });
    let request =
        v1::CreatePerformanceRequest { performance_id: id.into(), performance, request_id: request_id() };
    let created = CatalogClient::new(house.server.channel()).create_performance(request).await;
    created.expect("a good date").into_inner().name
}

pub(super) async fn create_show(house: &House, id: &str, dates: &[String]) {
    let dates = dates.iter().map(|name| v1::ShowDate { performance: name.clone(), ..Default::default() });
    let show = Some(v1::Show { title: id.into(), dates: dates.collect(), ..Default::default() });
    let request = v1::CreateShowRequest { show_id: id.into(), show, request_id: request_id() };
    ShowsClient::new(house.server.channel()).create_show(request).await.expect("a good show");
}

async fn list_shows(house: &House, request: v1::ListShowsRequest) -> v1::ListShowsResponse {
    ShowsClient::new(house.server.channel()).list_shows(request).await.expect("a page").into_inner()
}

/// Reads all pages.
async fn list_dates(house: &House, mut request: v1::ListPerformancesRequest) -> Vec<v1::Performance> {
    let (mut catalog, mut dates) = (CatalogClient::new(house.server.channel()), Vec::new());
    loop {
        let page = catalog.list_performances(request.clone()).await.expect("a page").into_inner();
        dates.extend(page.performances);
        request.page_token = page.next_page_token;
        if request.page_token.is_empty() {
            return dates;
        }
    }
}

async fn list_summaries(house: &House) -> Vec<v1::SaleSummary> {
    let dates =
        list_dates(house, v1::ListPerformancesRequest { with_summaries: true, ..Default::default() }).await;
    dates.iter().map(|date| date.summary.expect("each date has one")).collect()
}

#[tokio::test]
async fn show_is_listed_with_more_dates_than_a_search_returns() {
    let house = House::open().await;
    let mut run = vec![NAME.to_owned()];
    for day in (1..=104).rev() {
        // The ids lie on both sides of a date that is not in the show.
        run.push(
            create_date(&house, &format!("{}-{day}", if day % 2 == 0 { "a" } else { "z" }), Some(day)).await,
        );
    }
    let other = create_date(&house, "m", Some(200)).await;
    create_show(&house, "aida", &run).await;
    create_show(&house, "tosca", std::slice::from_ref(&other)).await;
    let cancel = v1::CancelPerformanceRequest { name: run[1].clone(), ..Default::default() };
    house.admin.clone().cancel_performance(cancel).await.expect("it is cancelled");

    let first = eventually("the cancellation is listed", async || {
        let page = list_shows(&house, v1::ListShowsRequest { page_size: 1, ..Default::default() }).await;
        page.shows[0].dates[103].cancelled.then_some(page)
    })
    .await;
    assert!(first.shows[0].dates.iter().map(|date| &date.performance).eq(run.iter().rev()), "by start");
    let rest =
        list_shows(&house, v1::ListShowsRequest { page_token: first.next_page_token, ..Default::default() })
            .await;
    assert_eq!((rest.shows.len(), &*rest.shows[0].name, &*rest.next_page_token), (1, "shows/tosca", ""));

    let of_show =
        v1::ListPerformancesRequest { show: "shows/aida".into(), page_size: 30, ..Default::default() };
    let dates = list_dates(&house, of_show).await;
    assert_eq!(dates.len(), run.len());
    assert!(dates.iter().all(|date| date.shows == ["shows/aida"] && date.summary.is_none()));
    let mut catalog = CatalogClient::new(house.server.channel());
    let unknown = v1::ListPerformancesRequest { show: "shows/norma".into(), ..Default::default() };
    assert_eq!(failure(catalog.list_performances(unknown).await).1, Reason::ShowNotFound);

    // The first has no start, the second is cancelled, and the third has left its show.
    let delete =
        v1::DeleteShowRequest { name: "shows/tosca".into(), request_id: request_id(), ..Default::default() };
    ShowsClient::new(house.server.channel()).delete_show(delete).await.expect("it is deleted");
    for (name, shows) in [(&run[0], &["shows/aida"][..]), (&run[1], &["shows/aida"]), (&other, &[])] {
        let date = catalog
            .get_performance(v1::GetPerformanceRequest { name: name.clone() })
            .await
            .expect("it exists");
        assert_eq!(date.into_inner().shows, shows, "{name}");
    }
}

#[tokio::test]
async fn summaries_exist_without_a_show_and_load_no_performance() {
    let house = House::build(Plan::default().with("EARLYBIRD_SHARD__PASSIVATE_AFTER", "1s")).await;
    house.pay(&house.hold("ann", &[0, 1]).await.expect("free seats")).await.expect("it is paid");
    let block = v1::BlockSeatsRequest { performance: NAME.into(), seats: vec![5], request_id: request_id() };
    house.admin.clone().block_seats(block).await.expect("a free seat");
    let hold = house.hold("ben", &[2]).await.expect("a free seat");
    let sold = v1::SaleSummary {
        free_seats: SEATS - 3,
        sold_seats: Some(2),
        held_seats: Some(0),
        attendance: Some(0),
        price_min_minor: CIRCLE_MINOR,
        price_max_minor: STALLS_MINOR,
    };
    assert_eq!(
        list_summaries(&house).await,
        [v1::SaleSummary { free_seats: SEATS - 4, held_seats: Some(1), ..sold }]
    );
    // The gauge lags, so it must rise before its fall says that the performance is at rest.
    let has_loaded =
        async |count| (house.metric("earlybird_performances_active").await == count).then_some(());
    eventually("it is in memory", async || has_loaded(1.0).await).await;
    house.seating.clone().release_hold(release_request(&hold)).await.expect("it is held");
    eventually("it is at rest", async || has_loaded(0.0).await).await;

    // An older release has stored a summary without figures, which a crash has left ahead of the journal.
    let mut house = house;
    house.server.kill9().await;
    let stored = store::open(&house.server.store()).await.unwrap();
    let older = ListedSale {
        sequence: earlybird_engine::Sequence(1_000),
        start_time: None,
        price_min_minor: 1,
        price_max_minor: 1,
        free_seats: 1,
        is_cancelled: false,
        is_deleted: false,
        is_draft: false,
        figures: None,
    };
    let (sequence, body) = (store::Sequence(1_000), older.encode().unwrap().into());
    let row = store::ListedSaleRow { performance: "carmen".into(), sequence, body };
    stored.put_listed_sales(&[row], store::UnixMillis(1)).await.unwrap();
    stored.close().await;
    drop(stored);
    let house = house.restart().await;
    create_date(&house, "tosca", Some(1)).await;

    let loads = house.metric(LOADS).await;
    let unsold = v1::SaleSummary { free_seats: SEATS, sold_seats: Some(0), ..sold };
    assert_eq!(list_summaries(&house).await, [sold, unsold]);
    let endpoint = format!("http://{}", house.server.grpc());
    let mut command = workspace_program("earlybirdctl");
    let printed = command.args(["--endpoint", &endpoint, "--output", "json", "list"]).output().await.unwrap();
    let rows: serde_json::Value = serde_json::from_slice(&printed.stdout).expect("a list");
    assert_eq!([&rows[1]["sold"], &rows[1]["blocked"], &rows[1]["free"]], [2, 1, SEATS - 3], "{rows}");
    assert_eq!(house.metric(LOADS).await, loads);

    create_show(&house, "carmen", &[NAME.into()]).await;
    let date = list_shows(&house, Default::default()).await.shows.remove(0).dates.remove(0);
    assert_eq!((date.sold_seats, date.attendance), (Some(2), Some(0)), "the replayed summary is stored");
}
