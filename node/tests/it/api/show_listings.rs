//! The venues and prices that a show lists, and how searches find it.

use earlybird_core::catalog::{ListedSale, ShowSpec};
use earlybird_persistence as store;
use earlybird_proto::v1;
use earlybird_proto::v1::allotments_client::AllotmentsClient;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::shows_client::ShowsClient;
use prost_types::FieldMask;

use super::house::*;
use crate::support::Options;

fn mask(field: &str) -> Option<FieldMask> {
    Some(FieldMask { paths: vec![field.to_owned()] })
}

async fn create_show(house: &House, performance: &str) {
    let dates = vec![v1::ShowDate { performance: performance.into(), ..Default::default() }];
    let show =
        v1::Show { title: "Les Misérables".into(), genre: "Comédie".into(), dates, ..Default::default() };
    let request =
        v1::CreateShowRequest { show_id: "les-mis".into(), show: Some(show), request_id: request_id() };
    ShowsClient::new(house.server.channel()).create_show(request).await.expect("a good show");
}

async fn listed_date(house: &House) -> v1::ShowDate {
    let request = v1::GetShowRequest { name: "shows/les-mis".into() };
    ShowsClient::new(house.server.channel())
        .get_show(request)
        .await
        .expect("it exists")
        .into_inner()
        .dates
        .remove(0)
}

async fn listed_range(house: &House) -> (i64, i64) {
    let date = listed_date(house).await;
    (date.price_min_minor, date.price_max_minor)
}

async fn is_found(house: &House, request: v1::SearchShowsRequest) -> bool {
    let found = ShowsClient::new(house.server.channel()).search_shows(request).await.expect("a page");
    !found.into_inner().shows.is_empty()
}

fn at_place(place: &str) -> v1::SearchShowsRequest {
    v1::SearchShowsRequest { place: place.into(), ..Default::default() }
}

fn up_to(price_max_minor: i64) -> v1::SearchShowsRequest {
    v1::SearchShowsRequest { price_max_minor, currency_code: "KRW".into(), ..Default::default() }
}

fn seat_price(seats: impl IntoIterator<Item = u32>, amount_minor: i64) -> v1::SeatPrice {
    v1::SeatPrice {
        seats: seats.into_iter().collect(),
        price: Some(v1::seat_price::Price::AmountMinor(amount_minor)),
    }
}

async fn set_seat_prices(house: &House, seat_prices: Vec<v1::SeatPrice>) {
    let performance = Some(v1::Performance { name: NAME.into(), seat_prices, ..Default::default() });
    let request = v1::UpdatePerformanceRequest {
        performance,
        update_mask: mask("seat_prices"),
        request_id: request_id(),
        ..Default::default()
    };
    house.admin.clone().update_performance(request).await.expect("good prices");
}

fn change_request() -> store::ChangeRequest {
    store::ChangeRequest {
        id: store::RequestId([1; 16]),
        fingerprint: store::Fingerprint(1),
        at: store::UnixMillis(1),
    }
}

#[tokio::test]
async fn search_ignores_case_accents_and_width() {
    let house = House::open().await;
    create_show(&house, NAME).await;
    for (text, expected) in
        [("miserables", true), ("MISE\u{301}RABLES ", true), ("ｌｅｓ", true), ("misery", false)]
    {
        let request =
            v1::SearchShowsRequest { text: text.into(), genre: "comedie".into(), ..at_place("opéra") };
        assert_eq!(is_found(&house, request).await, expected, "{text}");
    }
}

#[tokio::test]
async fn show_follows_the_name_of_its_venue() {
    let mut house = House::open().await;
    create_show(&house, NAME).await;
    let venue =
        v1::Venue { name: "venues/opera".into(), display_name: "Blue Hall".into(), ..Default::default() };
    let request = v1::UpdateVenueRequest {
        venue: Some(venue),
        update_mask: mask("display_name"),
        request_id: request_id(),
        ..Default::default()
    };
    CatalogClient::new(house.server.channel()).update_venue(request).await.unwrap();
    for is_restarted in [false, true] {
        if is_restarted {
            house = house.kill_and_restart().await;
        }
        assert_eq!(listed_date(&house).await.venue_display_name, "Blue Hall");
        assert!(is_found(&house, at_place("blue")).await);
        assert!(!is_found(&house, at_place("opera")).await);
    }
}

#[tokio::test]
async fn show_follows_a_venue_that_another_node_renames() {
    let Some(server) = Options::on_postgres().await else { return };
    let house = House::build(Plan { server, ..Plan::default() }).await;
    create_show(&house, NAME).await;
    let renamed = store::VenueChangesRow {
        venue: "opera".into(),
        revision: 1,
        display_name: "Blue Hall".into(),
        time_zone: "".into(),
        address: "".into(),
        is_deleted: false,
        hints: None,
    };
    store::open(&house.server.store())
        .await
        .unwrap()
        .change_venue(&change_request(), &renamed)
        .await
        .unwrap();
    eventually("the new name is found", async || is_found(&house, at_place("blue")).await.then_some(()))
        .await;
    assert_eq!(listed_date(&house).await.venue_display_name, "Blue Hall");
}

#[tokio::test]
async fn category_without_seats_is_not_in_the_price_range() {
    let house = House::open().await;
    let mut catalog = CatalogClient::new(house.server.channel());
    let origin = serde_json::json!({"x": 0, "y": 0});
    let seat =
        serde_json::json!({"seat_guid": "1", "seat_number": "1", "position": origin, "category": "Stalls"});
    let plan = serde_json::json!({
        "name": "Club", "categories": [{"name": "Stalls"}, {"name": "Unused"}],
        "zones": [{"name": "Main", "position": origin, "rows": [{"row_number": "A", "position": origin, "seats": [seat]}]}],
    });
    let mut import = v1::ImportVenueRequest::default();
    (import.venue_id, import.seating_plan, import.request_id) =
        ("club".into(), plan.to_string().into(), request_id());
    catalog.import_venue(import).await.unwrap();
    let price = |category: &str, amount_minor| v1::Price { category: category.into(), amount_minor };
    let performance = Some(v1::Performance {
        display_name: "Gig".into(),
        venue: "venues/club".into(),
        currency_code: "KRW".into(),
        prices: vec![price("Stalls", 900), price("Unused", 0)],
        phases: vec![general(-60, 3_600)],
        ..Default::default()
    });
    let request =
        v1::CreatePerformanceRequest { performance_id: "gig".into(), performance, request_id: request_id() };
    catalog.create_performance(request).await.unwrap();
    create_show(&house, "performances/gig").await;
    assert_eq!(listed_range(&house).await, (900, 900));
    assert!(!is_found(&house, up_to(899)).await);
}

#[tokio::test]
async fn price_range_follows_seat_prices() {
    let house = House::open().await;
    set_seat_prices(&house, vec![seat_price([3], 500)]).await;
    create_show(&house, NAME).await;
    assert_eq!(listed_range(&house).await, (500, STALLS_MINOR));
    assert!(is_found(&house, up_to(500)).await);

    // No seat is left at the price of the stalls.
    set_seat_prices(&house, vec![seat_price(0..SEATS / 2, 8_000)]).await;
    eventually("the range follows", async || {
        (listed_range(&house).await == (CIRCLE_MINOR, 8_000)).then_some(())
    })
    .await;
}

#[tokio::test]
async fn price_range_that_an_older_release_stored_is_corrected() {
    let mut house = House::open().await;
    set_seat_prices(&house, vec![seat_price([3], 500)]).await;
    create_show(&house, NAME).await;
    house.server.kill9().await;

    // Older releases stored the range of the categories. A sequence ahead of the journal keeps the owner from replacing it.
    let stored = store::open(&house.server.store()).await.unwrap();
    let row = stored.show(&"les-mis".into()).await.unwrap().unwrap();
    let mut spec = ShowSpec::decode(&row.body).unwrap();
    let sequence = earlybird_engine::Sequence(1_000);
    spec.dates[0].sale = ListedSale { sequence, price_min_minor: CIRCLE_MINOR, ..spec.dates[0].sale };
    let body = spec.encode().unwrap().into();
    let change =
        store::ShowChange { id: row.id, request: change_request(), follows: Some(row.revision), body };
    assert_eq!(stored.change_show(&change).await.unwrap(), store::ChangeOutcome::Made);
    stored.close().await;
    drop(stored);

    let house = house.restart().await;
    assert_eq!(listed_range(&house).await, (500, STALLS_MINOR));
    assert!(is_found(&house, up_to(500)).await);
}

#[tokio::test]
async fn lowest_price_is_one_that_anybody_can_buy() {
    let house = House::open().await;
    let mut catalog = CatalogClient::new(house.server.channel());
    let seats =
        "zone,row,seat,category\nMain,A,1,Wheelchair\nMain,A,2,Companion\nMain,B,1,Stalls\nMain,C,1,Club\n";
    let mut import = v1::ImportVenueRequest::default();
    (import.venue_id, import.seating_plan, import.request_id) = ("club".into(), seats.into(), request_id());
    catalog.import_venue(import).await.unwrap();
    let price = |category: &str, amount_minor| v1::Price { category: category.into(), amount_minor };
    let gig = v1::Performance {
        name: "performances/gig".into(),
        display_name: "Gig".into(),
        venue: "venues/club".into(),
        currency_code: "KRW".into(),
        prices: vec![
            price("Stalls", 900),
            price("Wheelchair", 700),
            price("Companion", 0),
            price("Club", 800),
        ],
        allotments: vec![v1::Allotment { id: "club".into(), seats: vec![3], ..Default::default() }],
        companion_release_time: Some(from_now(-60)),
        phases: vec![general(-60, 3_600)],
        ..Default::default()
    };
    let performance = Some(gig.clone());
    let request =
        v1::CreatePerformanceRequest { performance_id: "gig".into(), performance, request_id: request_id() };
    catalog.create_performance(request).await.unwrap();
    create_show(&house, &gig.name).await;
    assert_eq!(listed_range(&house).await, (900, 900));
    assert!(!is_found(&house, up_to(899)).await);

    let request = v1::ReleaseAllotmentRequest {
        performance: gig.name,
        allotment: "club".into(),
        request_id: request_id(),
    };
    AllotmentsClient::new(house.server.channel()).release_allotment(request).await.expect("an allotment");
    eventually("the released seat counts", async || (listed_range(&house).await == (800, 900)).then_some(()))
        .await;
    let house = house.kill_and_restart().await;
    assert_eq!(listed_range(&house).await, (800, 900));
}
