//! Venues that are given another name or time zone, or that nobody needs any more.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::admin_client::AdminClient;
use tonic::{Code, Response, Status};
use tonic_types::StatusExt;

use super::tokens::{self, token, with};
use super::{CLUB, catalog, import, performance, reason, request_id};
use crate::support::{Options, Server};

const NAME: &str = "venues/club";

fn update_request(venue: v1::Venue, fields: &[&str]) -> v1::UpdateVenueRequest {
    let paths = fields.iter().map(|field| (*field).to_owned()).collect();
    v1::UpdateVenueRequest {
        venue: Some(v1::Venue { name: NAME.into(), ..venue }),
        update_mask: Some(prost_types::FieldMask { paths }),
        request_id: request_id(),
        ..Default::default()
    }
}

fn named(display_name: &str, etag: &str) -> v1::Venue {
    v1::Venue { display_name: display_name.into(), etag: etag.into(), ..Default::default() }
}

async fn update(server: &Server, venue: v1::Venue, fields: &[&str]) -> Result<v1::Venue, Status> {
    catalog(server).update_venue(update_request(venue, fields)).await.map(Response::into_inner)
}

async fn delete(server: &Server, etag: &str) -> Result<(), Status> {
    let request = v1::DeleteVenueRequest { name: NAME.into(), etag: etag.into(), request_id: request_id() };
    catalog(server).delete_venue(request).await.map(drop)
}

/// What is shown of the venues, one by one and in the list.
async fn shown(server: &Server) -> (Result<v1::Venue, Status>, Vec<v1::Venue>) {
    let mut client = catalog(server);
    let one = client.get_venue(v1::GetVenueRequest { name: NAME.into() }).await.map(Response::into_inner);
    let list = client.list_venues(v1::ListVenuesRequest::default()).await.expect("a page");
    (one, list.into_inner().venues)
}

#[tokio::test]
async fn a_venue_is_renamed_and_deleted() {
    check_changes(Server::start().await).await;
}

#[tokio::test]
async fn so_it_is_on_postgresql() {
    if let Some(options) = Options::on_postgres().await {
        check_changes(Server::start_with(options).await).await;
    }
}

async fn check_changes(mut server: Server) {
    let imported = catalog(&server).import_venue(import("club", CLUB)).await.expect("a good plan");
    let imported = v1::Venue { import_report: None, ..imported.into_inner() };
    let wanted = v1::Venue { time_zone: "asia/seoul".into(), ..named("The Club", &imported.etag) };
    let request = update_request(wanted, &["display_name", "time_zone"]);
    let updated = catalog(&server).update_venue(request.clone()).await.expect("a good name").into_inner();
    let expected = v1::Venue {
        display_name: "The Club".into(),
        time_zone: "Asia/Seoul".into(),
        etag: updated.etag.clone(),
        ..imported.clone()
    };
    assert_eq!(updated, expected);
    assert_ne!(updated.etag, imported.etag);
    let again = catalog(&server).update_venue(request).await.expect("a repeated request").into_inner();
    assert_eq!(again, updated, "it has one effect");
    server.kill9().await;
    server.restart().await;
    let (one, list) = shown(&server).await;
    assert_eq!((one.expect("it is there"), list), (updated.clone(), vec![updated]));

    let late = update(&server, named("Barn", &imported.etag), &["display_name"]).await;
    assert_eq!(reason(&late.expect_err("it was changed")), (Code::Aborted, Reason::EtagMismatch));
    let late = delete(&server, &imported.etag).await.expect_err("it was changed");
    assert_eq!(reason(&late), (Code::Aborted, Reason::EtagMismatch));
    let barn = update(&server, named("Barn", ""), &["display_name"]).await.expect("no etag is asked for");
    assert_eq!((barn.display_name.as_str(), barn.time_zone.as_str()), ("Barn", "Asia/Seoul"));

    // One that was deleted does not count.
    for id in ["day", "night"] {
        catalog(&server).create_performance(performance(id)).await.expect("all is well");
    }
    let mut admin = AdminClient::new(server.channel());
    for id in ["day", "night"] {
        let used = delete(&server, "").await.expect_err("something is played there");
        assert_eq!(reason(&used), (Code::FailedPrecondition, Reason::VenueInUse));
        let facts = used.get_details_error_info().expect("facts").metadata;
        assert_eq!(facts["performance"], format!("performances/{id}"));
        let name = format!("performances/{id}");
        let request = v1::DeletePerformanceRequest { name, request_id: request_id() };
        admin.delete_performance(request).await.expect("nobody has held a seat");
    }
    let request = v1::DeleteVenueRequest { name: NAME.into(), etag: barn.etag, request_id: request_id() };
    for _ in 0..2 {
        catalog(&server).delete_venue(request.clone()).await.expect("the same request has the same answer");
    }
    let gone = (Code::NotFound, Reason::VenueNotFound);
    let (one, list) = shown(&server).await;
    assert_eq!((reason(&one.expect_err("it is gone")), list), (gone, Vec::new()));
    assert_eq!(reason(&delete(&server, "").await.expect_err("it is gone")), gone);
    let seats = v1::ListSeatsRequest { parent: NAME.into(), ..Default::default() };
    assert_eq!(reason(&catalog(&server).list_seats(seats).await.expect_err("it is gone")), gone);
    let late = catalog(&server).create_performance(performance("late")).await;
    assert_eq!(reason(&late.expect_err("it is gone")), gone);
    let again = catalog(&server).import_venue(import("club", CLUB)).await.expect_err("its name was given");
    assert_eq!(reason(&again), (Code::AlreadyExists, Reason::VenueExists));
}

#[tokio::test]
async fn wrong_changes_of_venues_are_refused_by_their_field() {
    let server = Server::start().await;
    catalog(&server).import_venue(import("club", CLUB)).await.expect("a good plan");
    let nowhere = v1::Venue { time_zone: "Asia/Nowhere".into(), ..Default::default() };
    for (venue, field, message) in [
        (nowhere, "time_zone", "venue.time_zone: must be a name of the IANA time zone database"),
        (named(" ", ""), "display_name", "venue.display_name: must have 1 to 200 characters"),
    ] {
        let status = update(&server, venue, &[field]).await.expect_err("it is wrong");
        assert_eq!(reason(&status), (Code::InvalidArgument, Reason::InvalidVenue));
        assert!(status.message().starts_with(message), "{}", status.message());
    }
    for fields in [&["capacity"][..], &[]] {
        let status = update(&server, named("Barn", ""), fields).await.expect_err("it cannot change");
        assert_eq!(reason(&status), (Code::InvalidArgument, Reason::InvalidField));
        assert_eq!(
            status.message(),
            "update_mask: must name some of display_name, time_zone, address, front, wheelchair_categories"
        );
    }
    let mut request = update_request(named("Barn", ""), &["display_name"]);
    catalog(&server).update_venue(request.clone()).await.expect("a good name");
    request.venue = Some(v1::Venue { name: NAME.into(), ..named("Shed", "") });
    let status = catalog(&server).update_venue(request).await.expect_err("the id of another request");
    assert_eq!(reason(&status), (Code::InvalidArgument, Reason::RequestIdReused));
    let missing =
        v1::DeleteVenueRequest { name: "venues/none".into(), request_id: request_id(), ..Default::default() };
    let status = catalog(&server).delete_venue(missing).await.expect_err("there is none");
    assert_eq!(reason(&status), (Code::NotFound, Reason::VenueNotFound));
}

#[tokio::test]
async fn who_changes_a_venue_is_recorded() {
    let server = tokens::server().await;
    let ops = token("ops", "admin");
    let mut client = catalog(&server);
    client.import_venue(with(&ops, import("club", CLUB))).await.expect("a good plan");
    let request = update_request(named("Barn", ""), &["display_name"]);
    client.update_venue(with(&ops, request)).await.expect("a good name");
    let list = v1::ListAdminCallsRequest { page_size: 1, page_token: String::new() };
    let calls = AdminClient::new(server.channel()).list_admin_calls(with(&ops, list)).await;
    let call = calls.expect("a list").into_inner().calls.remove(0);
    assert_eq!(
        [&*call.caller, &*call.method, &*call.request, &*call.outcome],
        ["ops", "Catalog/UpdateVenue", "venue: venues/club, update_mask: display_name", "OK"]
    );
}
