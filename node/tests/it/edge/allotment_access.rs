//! Which tokens open an allotment and the box office.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::admin_client::AdminClient;
use earlybird_proto::v1::ballots_client::BallotsClient;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::coupons_client::CouponsClient;
use earlybird_proto::v1::seating_client::SeatingClient;

use super::tokens::{server, token, token_with, with};
use super::{CLUB, import, performance, reason, request_id};
use crate::support::Server;

const NAME: &str = "performances/night";

/// A performance whose seats 0 and 1 are in the allotment `partner`, for the grade `fan`.
async fn server_with_allotment() -> Server {
    let (server, admin) = (server().await, token("ops", "admin"));
    let mut catalog = CatalogClient::new(server.channel()).max_encoding_message_size(usize::MAX);
    catalog.import_venue(with(&admin, import("club", CLUB))).await.expect("a good plan");
    let mut request = performance("night");
    let partner = v1::Allotment {
        id: "partner".into(),
        seats: vec![0, 1],
        grades: vec!["fan".into()],
        ..Default::default()
    };
    request.performance.get_or_insert_default().allotments = vec![partner];
    catalog.create_performance(with(&admin, request)).await.expect("a good performance");
    server
}

fn hold(box_office: bool) -> v1::HoldSeatsRequest {
    v1::HoldSeatsRequest {
        performance: NAME.into(),
        buyer_id: "ann".into(),
        grade: "fan".into(),
        seats: vec![0],
        allotment: "partner".into(),
        box_office,
        request_id: request_id(),
        ..Default::default()
    }
}

#[tokio::test]
async fn the_claim_opens_its_own_allotment_and_a_grade_that_a_buyer_names_does_not() {
    let server = server_with_allotment().await;
    let mut seating = SeatingClient::new(server.channel());
    for refused in [token("ann", "buyer"), token_with("ann", "buyer", "allotment", "house")] {
        let status = seating.hold_seats(with(&refused, hold(false))).await.expect_err("it is not hers");
        assert_eq!(reason(&status).1, Reason::AllotmentClosed);
    }
    let partner = token_with("ann", "buyer", "allotment", "partner");
    seating.hold_seats(with(&partner, hold(false))).await.expect("her token names it");
}

#[tokio::test]
async fn buyers_do_not_see_the_seats_and_grades_of_allotments() {
    let server = server_with_allotment().await;
    let mut catalog = CatalogClient::new(server.channel());
    for (role, expected) in [("buyer", (0, 0)), ("admin", (2, 1))] {
        let request = with(&token("ann", role), v1::GetPerformanceRequest { name: NAME.into() });
        let shown = catalog.get_performance(request).await.expect("it exists").into_inner().allotments;
        assert_eq!((shown[0].seats.len(), shown[0].grades.len()), expected, "{role}");
    }
}

#[tokio::test]
async fn a_cashier_holds_quotes_and_releases_at_the_box_office() {
    let (server, till) = (server_with_allotment().await, token("till", "cashier"));
    let mut seating = SeatingClient::new(server.channel());
    for (token, box_office) in
        [(token("ann", "buyer"), true), (token("web", "bff"), true), (till.clone(), false)]
    {
        let status = seating.hold_seats(with(&token, hold(box_office))).await.expect_err("another role");
        assert_eq!(reason(&status).1, Reason::PermissionDenied);
    }
    seating
        .get_seat_map(with(&till, v1::GetSeatMapRequest { performance: NAME.into() }))
        .await
        .expect("a map");
    let held = seating.hold_seats(with(&till, hold(true))).await.expect("a free seat").into_inner();
    let quote =
        v1::QuotePriceRequest { hold: held.name.clone(), buyer_id: "ann".into(), ..Default::default() };
    CouponsClient::new(server.channel()).quote_price(with(&till, quote)).await.expect("a quote");
    let list = v1::ListHoldsRequest { parent: NAME.into(), buyer_id: "ann".into() };
    assert_eq!(seating.list_holds(with(&till, list)).await.expect("a list").into_inner().holds.len(), 1);
    let release =
        v1::ReleaseHoldRequest { name: held.name, buyer_id: "ann".into(), request_id: request_id() };
    seating.release_hold(with(&till, release)).await.expect("it is released");
}

#[tokio::test]
async fn a_cashier_claims_for_a_customer_only_with_a_promo_code() {
    let (server, till) = (server_with_allotment().await, token("till", "cashier"));
    let mut coupons = CouponsClient::new(server.channel());
    for (id, code) in [("spring", "SPRING10"), ("open", "")] {
        let campaign = v1::Campaign {
            display_name: id.into(),
            waives_booking_fee: true,
            valid_days: 7,
            claimable: true,
            per_member_max: 1,
            promo_code: code.into(),
            ..Default::default()
        };
        let request = v1::CreateCampaignRequest {
            campaign_id: id.into(),
            campaign: Some(campaign),
            request_id: request_id(),
        };
        coupons.create_campaign(with(&token("ops", "admin"), request)).await.expect("a good campaign");
    }
    let claim =
        v1::ClaimCouponRequest { member_id: "ann".into(), request_id: request_id(), ..Default::default() };
    let named = v1::ClaimCouponRequest { campaign: "campaigns/open".into(), ..claim.clone() };
    let typed = v1::ClaimCouponRequest { promo_code: "SPRING10".into(), performance: NAME.into(), ..claim };
    for (token, request) in [(till.clone(), named), (token("bob", "buyer"), typed.clone())] {
        let status = coupons.claim_coupon(with(&token, request)).await.expect_err("it is for another buyer");
        assert_eq!(reason(&status).1, Reason::PermissionDenied);
    }
    let coupon = coupons.claim_coupon(with(&till, typed)).await.expect("a coupon").into_inner();
    assert_eq!((coupon.campaign.as_str(), coupon.member_id.as_str()), ("campaigns/spring", "ann"));
}

#[tokio::test]
async fn ballot_on_a_draft_exists_only_for_staff_until_the_date_is_published() {
    let (server, admin, ann) = (server().await, token("ops", "admin"), token("ann", "buyer"));
    let mut catalog = CatalogClient::new(server.channel()).max_encoding_message_size(usize::MAX);
    catalog.import_venue(with(&admin, import("club", CLUB))).await.expect("a good plan");
    let mut request = performance("night");
    let terms = request.performance.get_or_insert_default();
    terms.allotments = vec![v1::Allotment { id: "fans".into(), seats: vec![0, 1], ..Default::default() }];
    terms.draft = true;
    let mut later = v1::CreatePerformanceRequest {
        performance_id: "later".into(),
        request_id: request_id(),
        ..request.clone()
    };
    later.performance.get_or_insert_default().start_time = None;
    for request in [request, later] {
        catalog.create_performance(with(&admin, request)).await.expect("a good performance");
    }
    let (mut ballots, name) = (BallotsClient::new(server.channel()), "ballots/fans".to_owned());
    let ballot = v1::Ballot {
        display_name: "Secret gig".into(),
        performances: vec![NAME.into(), "performances/later".into()],
        allotment: "fans".into(),
        close_time: Some((std::time::SystemTime::now() + std::time::Duration::from_secs(3_600)).into()),
        ..Default::default()
    };
    let request = v1::CreateBallotRequest { name: name.clone(), ballot: Some(ballot), validate_only: false };
    ballots.create_ballot(with(&admin, request)).await.expect("a good ballot");

    let get = v1::GetBallotRequest { name: name.clone(), with_payments: false };
    for (token, count) in [(&admin, 1), (&ann, 0), (&token("web", "bff"), 0)] {
        let page =
            ballots.list_ballots(with(token, v1::ListBallotsRequest::default())).await.expect("a page");
        assert_eq!(page.into_inner().ballots.len(), count);
        assert_eq!(ballots.get_ballot(with(token, get.clone())).await.is_ok(), count == 1);
    }
    let application =
        v1::ApplyRequest { ballot: name, buyer_id: "ann".into(), seats: 1, ..Default::default() };
    let status = ballots.apply(with(&ann, application.clone())).await.expect_err("it is hidden");
    assert_eq!(reason(&status).1, Reason::BallotNotFound);

    let publish = v1::UpdatePerformanceRequest {
        performance: Some(v1::Performance { name: NAME.into(), ..Default::default() }),
        update_mask: Some(prost_types::FieldMask { paths: vec!["draft".into()] }),
        request_id: request_id(),
        ..Default::default()
    };
    AdminClient::new(server.channel()).update_performance(with(&admin, publish)).await.expect("a draft");
    let shown = ballots.get_ballot(with(&ann, get.clone())).await.expect("a date is on sale").into_inner();
    let listed = ballots.list_ballots(with(&ann, v1::ListBallotsRequest::default())).await.expect("a page");
    assert_eq!(shown.performances, [NAME]);
    assert!(!format!("{shown:?} {listed:?}").contains("later"), "the other date is still a draft");
    for (token, expected) in [(&ann, Reason::BallotNotFound), (&admin, Reason::DrawNotDue)] {
        let request = v1::GetBallotRecordRequest { name: get.name.clone(), ..Default::default() };
        let refused = ballots.get_ballot_record(with(token, request)).await.expect_err("no record");
        assert_eq!(reason(&refused).1, expected);
    }
    let options = ballots.get_ballot(with(&admin, get)).await.expect("a ballot").into_inner().status;
    let of_draft = options.expect("a status").options.remove(0);
    assert_eq!(of_draft.performance, "performances/later");
    let choices = vec![v1::BallotChoice { performance: of_draft.performance, category: of_draft.category }];
    let refused = ballots.apply(with(&ann, v1::ApplyRequest { choices, ..application })).await;
    assert_eq!(reason(&refused.expect_err("it is a draft")).1, Reason::InvalidField);
}
