//! The front and the wheelchair categories of a venue, from the import to best available.

use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::venue_front::Place;
use earlybird_proto::v1::{self, Price};
use serde_json::json;
use tonic::Status;

use super::{catalog, import, performance, request_id};
use crate::chaos::house::audit;
use crate::support::{Options, Server};

/// One seat in each of the rows A, B and C, whose category is the row's letter. The stage is before A, the organ behind C.
fn plan() -> String {
    let row = |(row, y): (&str, i32)| {
        let seat =
            json!({"seat_guid": "copy", "seat_number": "1", "position": {"x": 0, "y": y}, "category": row});
        json!({"row_number": row, "row_label": "Table %s", "seats": [seat]})
    };
    let area = |(text, y): (&str, i32)| json!({"position": {"x": 0, "y": y}, "text": {"text": text}});
    let zone = json!({"rows": ([("A", 50), ("B", 80), ("C", 110)].map(row)), "areas": ([("Stage", 0), ("Organ", 200)].map(area))});
    json!({"name": "Church", "categories": [{"name": "A"}, {"name": "B"}, {"name": "C"}], "zones": [zone]})
        .to_string()
}

fn area(text: &str) -> Option<v1::VenueFront> {
    Some(v1::VenueFront { place: Some(Place::Area(text.into())) })
}

async fn create(server: &Server, id: &str) {
    let mut request = performance(id);
    let prices = ["A", "B", "C"].map(|category| Price { category: category.into(), amount_minor: 1_000 });
    request.performance.as_mut().expect("a performance").prices = prices.into();
    catalog(server).create_performance(request).await.expect("the performance is created");
}

async fn hold_best(server: &Server, id: &str) -> Vec<u32> {
    let request = v1::HoldBestAvailableRequest {
        performance: format!("performances/{id}"),
        buyer_id: "ann".into(),
        count: 1,
        request_id: request_id(),
        ..Default::default()
    };
    SeatingClient::new(server.channel())
        .hold_best_available(request)
        .await
        .expect("a hold")
        .into_inner()
        .seats
}

async fn update(server: &Server, venue: v1::Venue, field: &str) -> Result<v1::Venue, Status> {
    let request = v1::UpdateVenueRequest {
        venue: Some(v1::Venue { name: "venues/club".into(), ..venue }),
        update_mask: Some(prost_types::FieldMask { paths: vec![field.into()] }),
        request_id: request_id(),
        ..Default::default()
    };
    catalog(server).update_venue(request).await.map(tonic::Response::into_inner)
}

async fn check_correction(mut server: Server) {
    let imported = catalog(&server).import_venue(import("club", plan())).await.expect("a plan").into_inner();
    let report = imported.import_report.expect("a report");
    assert_eq!(report.front, "the area \"Stage\", guessed from its text");
    assert_eq!(report.warnings, ["repeated seat_guid; each seat is imported (1): \"copy\""]);
    create(&server, "before").await;
    assert_eq!(hold_best(&server, "before").await, [0]);

    let refused = update(&server, v1::Venue { front: area("Moon"), ..Default::default() }, "front")
        .await
        .expect_err("no such area");
    assert!(refused.message().starts_with("venue.front: no area has the text \"Moon\""), "{refused:?}");
    update(&server, v1::Venue { front: area("organ"), ..Default::default() }, "front")
        .await
        .expect("an area");
    create(&server, "turned").await;
    let named = v1::Venue { wheelchair_categories: vec!["c".into()], ..Default::default() };
    let shown = update(&server, named, "wheelchair_categories").await.expect("a category");
    assert_eq!((shown.front, shown.wheelchair_categories), (area("organ"), vec!["C".to_owned()]));
    create(&server, "reserved").await;

    server.kill9().await;
    assert_eq!(audit(&server.store()).await.len(), 3);
    server.restart().await;
    assert_eq!(hold_best(&server, "before").await, [1]);
    assert_eq!(hold_best(&server, "turned").await, [2]);
    assert_eq!(hold_best(&server, "reserved").await, [1]);
}

#[tokio::test]
async fn corrected_front_applies_to_new_performances_on_sqlite() {
    check_correction(Server::start().await).await;
}

#[tokio::test]
async fn corrected_front_applies_to_new_performances_on_postgres() {
    if let Some(options) = Options::on_postgres().await {
        check_correction(Server::start_with(options).await).await;
    }
}

#[tokio::test]
async fn import_keeps_the_named_front_and_the_labels() {
    let mut server = Server::start().await;
    let request = v1::ImportVenueRequest {
        front: area("Organ"),
        wheelchair_categories: vec!["C".into()],
        ..import("club", plan())
    };
    catalog(&server).import_venue(request).await.expect("a plan");
    server.kill9().await;
    server.restart().await;
    let venue = catalog(&server)
        .get_venue(v1::GetVenueRequest { name: "venues/club".into() })
        .await
        .expect("a venue");
    assert_eq!(venue.into_inner().front, area("Organ"));
    let list = v1::ListSeatsRequest { parent: "venues/club".into(), ..Default::default() };
    let seats = catalog(&server).list_seats(list).await.expect("seats").into_inner().seats;
    let seats: Vec<_> = seats.iter().map(|seat| (&*seat.row_label, seat.wheelchair)).collect();
    assert_eq!(seats, [("Table A", false), ("Table B", false), ("Table C", true)]);
    create(&server, "night").await;
    assert_eq!(hold_best(&server, "night").await, [1]);
}
