//! Shows: created, found, changed and deleted, on both stores.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::search_shows_request::Order;
use earlybird_proto::v1::shows_client::ShowsClient;
use prost_types::FieldMask;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::house::*;
use crate::support::Options;

const SHOW: &str = "shows/carmen";
const NEXT_YEAR_S: i64 = 365 * 24 * 3_600;

fn date(performance: &str) -> v1::ShowDate {
    v1::ShowDate { performance: format!("performances/{performance}"), ..Default::default() }
}

fn create_request(id: &str, show: v1::Show) -> v1::CreateShowRequest {
    v1::CreateShowRequest { show_id: id.into(), show: Some(show), request_id: request_id() }
}

/// A show in Korean, with the performance that each house has.
fn carmen() -> v1::Show {
    v1::Show {
        title: "오페라 카르멘".into(),
        artist: "국립 오페라단".into(),
        genre: "Opera".into(),
        poster_url: "https://posters.example/carmen.jpg".into(),
        running_time: Some(prost_types::Duration { seconds: 9_000, nanos: 0 }),
        age_min: 8,
        organiser: "Opera House".into(),
        dates: vec![date("carmen")],
        ..Default::default()
    }
}

/// Another evening of the same performance, at this time.
async fn add_evening(house: &House, id: &str, starts_s: i64) {
    let mut catalog = CatalogClient::new(house.server.channel());
    let get = v1::GetPerformanceRequest { name: NAME.into() };
    let mut evening = catalog.get_performance(get).await.expect("it exists").into_inner();
    evening.start_time = Some(from_now(starts_s));
    evening.refund_policy = None;
    let (performance_id, request_id) = (id.to_owned(), request_id());
    let request = v1::CreatePerformanceRequest { performance_id, performance: Some(evening), request_id };
    catalog.create_performance(request).await.expect("all is well");
}

async fn search(shows: &ShowsClient<Channel>, request: v1::SearchShowsRequest) -> Vec<String> {
    let found = shows.clone().search_shows(request).await.expect("a page").into_inner();
    assert_eq!(found.next_page_token, "");
    found.shows.into_iter().map(|show| show.name).collect()
}

#[tokio::test]
async fn a_show_is_found_changed_and_deleted() {
    check_show(Plan::default()).await;
}

#[tokio::test]
async fn so_it_is_on_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_show(Plan { server, ..Plan::default() }).await;
    }
}

async fn check_show(plan: Plan) {
    let house = House::build(plan).await;
    let mut shows = ShowsClient::new(house.server.channel());
    add_evening(&house, "carmen-2", NEXT_YEAR_S).await;
    let created = check_creation(&mut shows).await;
    check_updates(&mut shows, &created).await;
    check_venue(&house, &mut shows).await;
    check_searches(&mut shows).await;
    check_sales(&house, &shows).await;
    check_deletion(&house, &mut shows).await;
}

/// Whoever creates a show sees what the server knows of its date, and creates it once.
async fn check_creation(shows: &mut ShowsClient<Channel>) -> v1::Show {
    let create = create_request("carmen", carmen());
    let created = shows.create_show(create.clone()).await.expect("a good show").into_inner();
    let expected = v1::ShowDate {
        performance: NAME.into(),
        venue: "venues/opera".into(),
        venue_display_name: "Opera".into(),
        start_time: None,
        currency_code: "KRW".into(),
        price_min_minor: CIRCLE_MINOR,
        price_max_minor: STALLS_MINOR,
        free_seats: SEATS,
        capacity: SEATS,
        cancelled: false,
        draft: false,
        sold_seats: None,
        attendance: None,
    };
    assert_eq!((created.name.as_str(), &created.dates), (SHOW, &vec![expected]));
    assert_eq!(shows.create_show(create.clone()).await.expect("the same answer").into_inner(), created);
    let get = v1::GetShowRequest { name: SHOW.into() };
    assert_eq!(shows.get_show(get.clone()).await.expect("it exists").into_inner(), created);
    let other = v1::CreateShowRequest { request_id: request_id(), ..create };
    let (status, reason, _) = failure(shows.create_show(other).await);
    assert_eq!((status.code(), reason), (Code::AlreadyExists, Reason::ShowExists));
    created
}

/// An update replaces what its mask names, if nobody was faster.
async fn check_updates(shows: &mut ShowsClient<Channel>, created: &v1::Show) {
    let update = |show: v1::Show, paths: &[&str]| v1::UpdateShowRequest {
        show: Some(v1::Show { name: SHOW.into(), ..show }),
        update_mask: Some(FieldMask { paths: paths.iter().map(|path| (*path).to_owned()).collect() }),
        request_id: request_id(),
    };
    let both = v1::Show {
        title: "ignored".into(),
        dates: vec![date("carmen-2"), date("carmen")],
        etag: created.etag.clone(),
        ..Default::default()
    };
    let request = update(both, &["dates"]);
    let updated = shows.update_show(request.clone()).await.expect("a good update").into_inner();
    assert_eq!((&updated.title, updated.dates.len()), (&created.title, 2));
    assert!(updated.dates[0].start_time.is_some());
    assert_eq!(shows.update_show(request).await.expect("the same answer").into_inner(), updated);
    let late = v1::Show { title: "Carmen".into(), etag: created.etag.clone(), ..Default::default() };
    let (status, reason, _) = failure(shows.update_show(update(late, &["title"])).await);
    assert_eq!((status.code(), reason), (Code::Aborted, Reason::EtagMismatch));
}

/// A venue that has another name has it in a show as well, also after an update of the show.
async fn check_venue(house: &House, shows: &mut ShowsClient<Channel>) {
    let mask = |field: &str| Some(FieldMask { paths: vec![field.to_owned()] });
    let venue =
        v1::Venue { name: "venues/opera".into(), display_name: "Grand Opera".into(), ..Default::default() };
    let rename = v1::UpdateVenueRequest {
        venue: Some(venue),
        update_mask: mask("display_name"),
        request_id: request_id(),
        ..Default::default()
    };
    CatalogClient::new(house.server.channel()).update_venue(rename).await.expect("a good name");
    let show = v1::Show { name: SHOW.into(), age_min: 9, ..Default::default() };
    let update =
        v1::UpdateShowRequest { show: Some(show), update_mask: mask("age_min"), request_id: request_id() };
    let updated = shows.update_show(update).await.expect("a good age").into_inner();
    let names: Vec<&str> = updated.dates.iter().map(|date| date.venue_display_name.as_str()).collect();
    assert_eq!(names, ["Grand Opera"; 2]);
}

/// A show is found by what it is, and by each of its dates.
async fn check_searches(shows: &mut ShowsClient<Channel>) {
    let gala = v1::Show { title: "Gala".into(), ..Default::default() };
    shows.create_show(create_request("gala", gala)).await.expect("a show without a date");
    let all = v1::SearchShowsRequest::default;
    assert_eq!(search(shows, all()).await, [SHOW, "shows/gala"]);
    assert_eq!(
        search(shows, v1::SearchShowsRequest { text: "카르멘 오페라단".into(), ..all() }).await,
        [SHOW]
    );
    assert_eq!(search(shows, v1::SearchShowsRequest { place: "OPERA".into(), ..all() }).await, [SHOW]);
    let newest = v1::SearchShowsRequest { order: Order::Newest.into(), ..all() };
    assert_eq!(search(shows, newest).await, ["shows/gala", SHOW]);
    let cheap =
        v1::SearchShowsRequest { price_max_minor: CIRCLE_MINOR, currency_code: "KRW".into(), ..all() };
    assert_eq!(search(shows, cheap.clone()).await, [SHOW]);
    let cheaper = v1::SearchShowsRequest { price_max_minor: CIRCLE_MINOR - 1, ..cheap };
    assert_eq!(search(shows, cheaper).await, [""; 0]);
    let next_year = v1::SearchShowsRequest { from_time: Some(from_now(3_600)), ..all() };
    let found = shows.search_shows(next_year).await.expect("a page").into_inner().shows;
    assert_eq!(
        found[0].dates.iter().map(|date| &date.performance).collect::<Vec<_>>(),
        ["performances/carmen-2"]
    );
}

/// Lists tell how many seats are left, and what was bought.
async fn check_sales(house: &House, shows: &ShowsClient<Channel>) {
    let all = v1::SearchShowsRequest::default;
    let hold = house.hold("alice", &[0, 1]).await.expect("free seats");
    eventually("the list has two seats less", async || {
        let found = shows.clone().search_shows(all()).await.expect("a page").into_inner();
        let dates = &found.shows[0].dates;
        dates.iter().any(|date| date.performance == NAME && date.free_seats == SEATS - 2).then_some(())
    })
    .await;
    let order = house.pay(&hold).await.expect("it is paid");
    let of_show = |show: &str| v1::ListOrdersRequest {
        parent: "performances/-".into(),
        show: show.into(),
        ..Default::default()
    };
    let mut orders = house.orders.clone();
    let listed = orders.list_orders(of_show(SHOW)).await.expect("a page").into_inner();
    assert_eq!((&listed.orders, listed.next_page_token.as_str()), (&vec![order], ""));
    for (buyer, count) in [("alice", 1), ("bob", 0)] {
        let of_buyer = v1::ListOrdersRequest { buyer_id: buyer.into(), ..of_show(SHOW) };
        let found = orders.list_orders(of_buyer).await.expect("a page").into_inner().orders;
        assert_eq!(found, listed.orders[..count], "{buyer}");
    }
    assert_eq!(orders.list_orders(of_show("shows/gala")).await.expect("a page").into_inner().orders, []);
    assert_eq!(failure(orders.list_orders(of_show("shows/aida")).await).1, Reason::ShowNotFound);
}

/// Who deletes a show deletes no performance.
async fn check_deletion(house: &House, shows: &mut ShowsClient<Channel>) {
    let get = v1::GetShowRequest { name: SHOW.into() };
    let delete = v1::DeleteShowRequest { name: SHOW.into(), etag: String::new(), request_id: request_id() };
    for _ in 0..2 {
        shows.delete_show(delete.clone()).await.expect("it is gone");
    }
    let (status, reason, _) = failure(shows.get_show(get).await);
    assert_eq!((status.code(), reason), (Code::NotFound, Reason::ShowNotFound));
    let again = v1::DeleteShowRequest { request_id: request_id(), ..delete };
    assert_eq!(failure(shows.delete_show(again).await).1, Reason::ShowNotFound);
    assert_eq!(search(shows, v1::SearchShowsRequest::default()).await, ["shows/gala"]);
    house.hold("bob", &[2]).await.expect("its sale goes on");
}

/// A performance that a request names may be gone when the request comes again (I8).
#[tokio::test]
async fn a_repeated_change_is_answered_whatever_has_changed_since() {
    let house = House::open().await;
    let mut shows = ShowsClient::new(house.server.channel());
    add_evening(&house, "gala", NEXT_YEAR_S).await;
    let gala = v1::Show { title: "Gala".into(), dates: vec![date("gala")], ..Default::default() };
    let create = create_request("gala", gala.clone());
    let created = shows.create_show(create.clone()).await.expect("a good show").into_inner();
    let update = |show: v1::Show| v1::UpdateShowRequest {
        show: Some(v1::Show { name: "shows/gala".into(), ..show }),
        update_mask: Some(FieldMask { paths: vec!["dates".into()] }),
        request_id: request_id(),
    };
    let same_dates = update(gala);
    let updated = shows.update_show(same_dates.clone()).await.expect("a good update").into_inner();
    let no_dates = update(v1::Show::default());
    shows.update_show(no_dates).await.expect("a show needs no dates");
    let delete = v1::DeletePerformanceRequest { name: "performances/gala".into(), request_id: request_id() };
    house.admin.clone().delete_performance(delete).await.expect("nobody has held a seat");

    assert_eq!(shows.create_show(create).await.expect("it was created").into_inner(), created);
    assert_eq!(shows.update_show(same_dates).await.expect("it was updated").into_inner(), updated);
}

#[tokio::test]
async fn shows_are_listed_in_pages() {
    let house = House::open().await;
    let mut shows = ShowsClient::new(house.server.channel());
    for title in ["가", "나", "b", "a", "다"] {
        let show = v1::Show { title: title.into(), ..Default::default() };
        let id = format!("show-{}", request_id());
        shows.create_show(create_request(&id, show)).await.expect("a good show");
    }
    let mut request =
        v1::SearchShowsRequest { order: Order::Title.into(), page_size: 2, ..Default::default() };
    let mut seen = Vec::new();
    loop {
        let page = shows.search_shows(request.clone()).await.expect("a page").into_inner();
        assert!((1..=2).contains(&page.shows.len()));
        seen.extend(page.shows.into_iter().map(|show| show.title));
        if page.next_page_token.is_empty() {
            break;
        }
        request.page_token = page.next_page_token;
    }
    assert_eq!(seen, ["a", "b", "가", "나", "다"]);
    request.text = "another list".into();
    assert!(failure(shows.search_shows(request).await).0.message().starts_with("page_token"));
}

#[tokio::test]
async fn wrong_values_of_a_show_are_named() {
    let house = House::open().await;
    let shows = ShowsClient::new(house.server.channel());
    let fields = async |show: v1::Show| {
        let refused =
            shows.clone().create_show(create_request("wrong", show)).await.map(Response::into_inner);
        let (status, reason, details) = failure(refused);
        assert_eq!((status.code(), reason), (Code::InvalidArgument, Reason::InvalidField));
        let violations = &details.bad_request().expect("BadRequest").field_violations;
        violations.iter().map(|violation| violation.field.clone()).collect::<Vec<_>>()
    };
    let wrong = v1::Show {
        title: " ".into(),
        artist: "a".repeat(201),
        genre: "a\n".into(),
        poster_url: "javascript:alert(1)".into(),
        running_time: Some(prost_types::Duration { seconds: 59, nanos: 0 }),
        age_min: 100,
        organiser: "o".repeat(201),
        dates: vec![date("carmen"), date("carmen"), date("missing"), date("Not a name")],
        ..Default::default()
    };
    let expected = [
        "show.title",
        "show.artist",
        "show.genre",
        "show.organiser",
        "show.poster_url",
        "show.running_time",
        "show.age_min",
        "show.dates[1].performance",
        "show.dates[2].performance",
        "show.dates[3].performance",
    ];
    assert_eq!(fields(wrong).await, expected);
    assert_eq!(fields(v1::Show { dates: vec![date("carmen"); 1_001], ..carmen() }).await, ["show.dates"]);
    let refused: Result<_, Status> = shows.clone().create_show(v1::CreateShowRequest::default()).await;
    assert!(failure(refused.map(Response::into_inner)).0.message().starts_with("request_id"));
}
