//! Standing areas, from the import to entry numbers in orders.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use tonic::{Response, Status};

use super::house::*;
use crate::chaos::house::audit;

const GIG: &str = "performances/gig";
/// Seats 0 and 1, and then the places 2 to 4.
const LIST: &str =
    "zone,row,seat,category,capacity\nDeck,A,1,Wheelchair,\nDeck,A,2,Companion,\nFloor,,,GA,3\n";

fn area(zone: &str, capacity: u32) -> v1::StandingArea {
    v1::StandingArea { zone: zone.into(), category: "GA".into(), capacity, ..Default::default() }
}

fn import_request(plan: &str, standing_areas: Vec<v1::StandingArea>) -> v1::ImportVenueRequest {
    v1::ImportVenueRequest {
        venue_id: "park".into(),
        seating_plan: plan.to_owned().into(),
        standing_areas,
        request_id: request_id(),
        ..Default::default()
    }
}

async fn import(house: &House, request: v1::ImportVenueRequest) -> Result<v1::Venue, Status> {
    CatalogClient::new(house.server.channel()).import_venue(request).await.map(Response::into_inner)
}

async fn open_gig(request: v1::ImportVenueRequest) -> (House, v1::Venue) {
    let house = House::open().await;
    let venue = import(&house, request).await.expect("the venue is valid");
    let price = |category: &String| v1::Price { category: category.clone(), amount_minor: 50_000 };
    let performance = v1::Performance {
        display_name: "Gig".into(),
        venue: venue.name.clone(),
        currency_code: "KRW".into(),
        prices: venue.categories.iter().map(price).collect(),
        phases: vec![general(-3_600, 3_600)],
        ..Default::default()
    };
    let request = v1::CreatePerformanceRequest {
        performance_id: "gig".into(),
        performance: Some(performance),
        request_id: request_id(),
    };
    CatalogClient::new(house.server.channel()).create_performance(request).await.expect("it is valid");
    (house, venue)
}

fn best_request(buyer: &str, count: u32) -> v1::HoldBestAvailableRequest {
    v1::HoldBestAvailableRequest {
        performance: GIG.into(),
        buyer_id: buyer.into(),
        count,
        request_id: request_id(),
        ..Default::default()
    }
}

async fn hold_best(house: &House, request: v1::HoldBestAvailableRequest) -> Result<v1::Hold, Status> {
    house.seating.clone().hold_best_available(request).await.map(Response::into_inner)
}

async fn find_seat(house: &House, label: &str) -> v1::Seat {
    let request =
        v1::ListSeatsRequest { parent: "venues/park".into(), label: label.into(), ..Default::default() };
    let found = CatalogClient::new(house.server.channel()).list_seats(request).await.expect("a page");
    found.into_inner().seats.pop().expect("a seat has the label")
}

#[tokio::test]
async fn entry_numbers_show_in_seats_holds_and_orders() {
    let (house, venue) = open_gig(import_request(LIST, Vec::new())).await;
    let floor = &venue.standing_areas[0];
    assert_eq!((&*floor.zone, floor.first_seat, floor.capacity, floor.corners.len()), ("Floor", 2, 3, 8));
    let place = find_seat(&house, "Floor, entry 2").await;
    assert_eq!((place.seat, place.standing, &*place.row, &*place.number), (3, true, "", "2"));
    assert_eq!(find_seat(&house, "Deck/A/2").await.companion_of, Some(0));

    let hold = hold_best(&house, best_request("ann", 2)).await.expect("free places");
    assert_eq!((&hold.seats[..], &hold.entry_numbers[..]), (&[2, 3][..], &[1, 2][..]));
    let order = house.pay(&hold).await.expect("the payment succeeds");
    assert!(order.charges.iter().map(|charge| charge.entry_number).eq([1, 2]));
    let mixed = v1::HoldSeatsRequest { performance: GIG.into(), ..hold_request("ben", &[0, 4]) };
    let mixed = house.seating.clone().hold_seats(mixed).await.expect("both are free").into_inner();
    assert_eq!(mixed.entry_numbers, [0, 3]);
    assert_eq!(failure(hold_best(&house, best_request("cat", 1)).await).1, Reason::NotEnoughSeats);
    assert!(house.hold("ann", &[0]).await.expect("a seat of another venue").entry_numbers.is_empty());
}

#[tokio::test]
async fn numbers_and_waitlist_of_a_venue_without_a_plan_survive_a_kill() {
    let (house, venue) = open_gig(import_request("", vec![area("Lawn", 3)])).await;
    let first = best_request("ann", 2);
    let ann = hold_best(&house, first.clone()).await.expect("free places");
    hold_best(&house, best_request("ben", 1)).await.expect("the last place");
    for (position, (buyer, place)) in (1..).zip([("cat", 2), ("dan", 1), ("eve", 0)]) {
        let join = v1::JoinWaitlistRequest { performance: GIG.into(), ..join_request(buyer, place) };
        let entry = house.waitlist.clone().join_waitlist(join).await.expect("it is sold out").into_inner();
        assert_eq!((entry.seat, entry.position), (0, position));
    }

    let mut house = house.kill_and_restart().await;
    let request = v1::GetVenueRequest { name: venue.name };
    let stored = CatalogClient::new(house.server.channel()).get_venue(request).await.expect("it is stored");
    assert_eq!(stored.into_inner().standing_areas, venue.standing_areas);
    let again =
        hold_best(&house, first).await.expect("the retry gets its answer, although the area is sold out");
    assert_eq!((&again.name, &again.entry_numbers[..]), (&ann.name, &[1, 2][..]));
    house.seating.clone().release_hold(release_request(&ann)).await.expect("the hold lives");
    let request = v1::GetWaitlistEntryRequest {
        performance: GIG.into(),
        seat: 2,
        buyer_id: "eve".into(),
        ..Default::default()
    };
    let entry = house.waitlist.clone().get_waitlist_entry(request).await.expect("eve waits").into_inner();
    assert_eq!((entry.seat, entry.position), (0, 1));
    house.server.kill9().await;
    assert_eq!(audit(&house.server.store()).await.len(), 2);
}

#[tokio::test]
async fn wrong_areas_are_refused_by_their_field() {
    let house = House::open().await;
    for (plan, areas, field) in [
        ("", vec![], "seating_plan"),
        ("", vec![area("Lawn", 0)], "standing_areas[0].capacity"),
        ("", vec![area("Lawn", 1), area("Pit", 200_000)], "standing_areas[1]"),
        (LIST, vec![area("floor", 1)], "standing_areas[0]"),
        ("zone,category,capacity\nLawn,GA,200001\n", vec![], "seating_plan"),
    ] {
        let (_, reason, details) = failure(import(&house, import_request(plan, areas)).await);
        let named = &details.bad_request().expect("a field is named").field_violations[0].field;
        assert_eq!((reason, &**named), (Reason::InvalidVenue, field));
    }
    let request = import_request("", vec![area("Lawn", 5)]);
    import(&house, request.clone()).await.expect("the area is valid");
    import(&house, request.clone()).await.expect("a retry");
    let other = v1::ImportVenueRequest { standing_areas: vec![area("Lawn", 6)], ..request };
    assert_eq!(failure(import(&house, other).await).1, Reason::RequestIdReused);
}
