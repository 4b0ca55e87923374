//! A token for one organiser: its owner makes and sees what is that organiser's, beside what others sell.

use std::time::Duration;

use bytes::Bytes;
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::coupons_client::CouponsClient;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::productions_client::ProductionsClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::shows_client::ShowsClient;
use futures::future::join_all;
use futures::stream;
use http_body_util::StreamBody;
use hyper::body::Frame;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tonic::body::Body;
use tonic::{Code, Status};
use tower::ServiceExt as _;

use super::tokens::{options_with_tokens, organiser_token, server, token, with};
use super::{CLUB, catalog, import, performance, reason, request_id};
use crate::chaos::eventually;
use crate::support::{Server, provider};

fn summer(prefix: &str, performances: &[&str]) -> v1::CreateCampaignRequest {
    let campaign = v1::Campaign {
        display_name: "Summer".into(),
        discount: Some(Discount::PercentBasisPoints(1_000)),
        valid_days: 30,
        per_member_max: 1,
        performances: performances.iter().map(|name| (*name).to_owned()).collect(),
        ..Default::default()
    };
    let campaign_id = format!("{prefix}summer");
    v1::CreateCampaignRequest { campaign_id, campaign: Some(campaign), request_id: request_id() }
}

fn hold_request(performance: &str) -> v1::HoldSeatsRequest {
    v1::HoldSeatsRequest {
        performance: performance.into(),
        buyer_id: "alice".into(),
        seats: vec![0],
        request_id: request_id(),
        ..Default::default()
    }
}

/// Makes a venue, a performance, a show and a campaign whose ids begin so, and sells a seat.
async fn open_house(server: &Server, token: &str, prefix: &str) -> v1::Campaign {
    let mut catalog = catalog(server);
    catalog.import_venue(with(token, import(&format!("{prefix}club"), CLUB))).await.expect("a good plan");
    let mut night = performance(&format!("{prefix}night"));
    night.performance.as_mut().expect("it is set").venue = format!("venues/{prefix}club");
    let night = catalog.create_performance(with(token, night)).await.expect("all is well").into_inner();

    let date = v1::ShowDate { performance: night.name.clone(), ..Default::default() };
    let show = v1::CreateShowRequest {
        show_id: format!("{prefix}carmen"),
        show: Some(v1::Show { title: "Carmen".into(), dates: vec![date], ..Default::default() }),
        request_id: request_id(),
    };
    ShowsClient::new(server.channel()).create_show(with(token, show)).await.expect("a good show");

    let hold = SeatingClient::new(server.channel()).hold_seats(with(token, hold_request(&night.name))).await;
    let hold = hold.expect("a free seat").into_inner();
    let pay = v1::BeginPaymentRequest {
        hold: hold.name,
        buyer_id: hold.buyer_id,
        amount_minor: hold.amount_minor,
        payment_key: format!("{prefix}till"),
        reference: "A-1".into(),
        request_id: request_id(),
        settle_within: Some(prost_types::Duration { seconds: 60, nanos: 0 }),
        ..Default::default()
    };
    OrdersClient::new(server.channel()).begin_payment(with(token, pay)).await.expect("it is held");

    let campaign =
        CouponsClient::new(server.channel()).create_campaign(with(token, summer(prefix, &[]))).await;
    campaign.expect("a good campaign").into_inner()
}

/// The names in all lists that the owner of a token reads.
async fn listed(server: &Server, token: &str) -> Vec<String> {
    let channel = server.channel();
    let mut names = Vec::new();
    let venues = catalog(server).list_venues(with(token, v1::ListVenuesRequest::default())).await;
    names.extend(venues.expect("a page").into_inner().venues.into_iter().map(|venue| venue.name));
    let performances = v1::ListPerformancesRequest::default();
    let performances = catalog(server).list_performances(with(token, performances)).await;
    names.extend(performances.expect("a page").into_inner().performances.into_iter().map(|night| night.name));
    let shows = v1::SearchShowsRequest::default();
    let shows = ShowsClient::new(channel.clone()).search_shows(with(token, shows)).await;
    let found = shows.expect("a page").into_inner().shows;
    let shows =
        ShowsClient::new(channel.clone()).list_shows(with(token, v1::ListShowsRequest::default())).await;
    assert_eq!(shows.expect("a page").into_inner().shows.len(), found.len());
    names.extend(found.into_iter().map(|show| show.name));
    let campaigns = v1::ListCampaignsRequest::default();
    let campaigns = CouponsClient::new(channel.clone()).list_campaigns(with(token, campaigns)).await;
    names.extend(campaigns.expect("a page").into_inner().campaigns.into_iter().map(|campaign| campaign.name));
    let orders = v1::ListOrdersRequest { parent: "performances/-".into(), ..Default::default() };
    let orders = OrdersClient::new(channel).list_orders(with(token, orders)).await;
    // Without the number of the order.
    let orders = orders.expect("a page").into_inner().orders.into_iter();
    names.extend(orders.map(|order| order.name.rsplit_once('/').expect("a name").0.to_owned()));
    names
}

#[tokio::test]
async fn organisers_sell_beside_one_another() {
    let server = server().await;
    let (ops, blue) = (token("ops", "admin"), organiser_token("blue", "admin"));
    assert_eq!(open_house(&server, &ops, "").await.performances, [""; 0]);
    let campaign = open_house(&server, &blue, "blue--").await;
    assert_eq!(campaign.performances, ["performances/blue--"], "coupons are good for its own performances");
    let own = [
        "venues/blue--club",
        "performances/blue--night",
        "shows/blue--carmen",
        "campaigns/blue--summer",
        "performances/blue--night/orders",
    ];
    assert_eq!(listed(&server, &blue).await, own);
    assert_eq!(listed(&server, &organiser_token("red", "bff")).await, [""; 0]);
    for (token, count) in [(&blue, 1), (&ops, 2)] {
        let (parent, reference) = ("performances/-".into(), "A-1".into());
        let list = with(token, v1::ListOrdersRequest { parent, reference, ..Default::default() });
        let found = OrdersClient::new(server.channel()).list_orders(list).await.expect("a page");
        assert_eq!(
            found.into_inner().orders.len(),
            count,
            "a reference finds only orders that the caller sees"
        );
    }
    let all = listed(&server, &ops).await;
    assert!(
        all.len() == 2 * own.len() && own.iter().all(|name| all.iter().any(|one| one == name)),
        "{all:?}"
    );
    // A page that ends with the last of its own is the last one.
    let first = v1::ListVenuesRequest { page_size: 1, page_token: String::new() };
    let page = catalog(&server).list_venues(with(&blue, first)).await.expect("a page").into_inner();
    assert_eq!((page.venues.len(), page.next_page_token.as_str()), (1, ""));
}

/// Its owner issues the coupons, whoever has created it.
#[tokio::test]
async fn a_campaign_of_an_organiser_is_for_its_own_performances() {
    let (server, ops) = (server().await, token("ops", "admin"));
    let mut coupons = CouponsClient::new(server.channel());
    let foreign = coupons.create_campaign(with(&ops, summer("blue--", &["performances/night"]))).await;
    let invalid = (Code::InvalidArgument, Reason::InvalidCampaign);
    assert_eq!(reason(&foreign.expect_err("the night is the house's")), invalid);
    let campaign = coupons.create_campaign(with(&ops, summer("blue--", &[]))).await;
    assert_eq!(campaign.expect("a good campaign").into_inner().performances, ["performances/blue--"]);
}

#[tokio::test]
async fn campaign_of_the_house_discounts_an_organisers_seats_only_if_it_says_so() {
    let (server, ops) = (server().await, token("ops", "admin"));
    open_house(&server, &ops, "blue--").await;
    let hold = v1::HoldSeatsRequest { seats: vec![1], ..hold_request("performances/blue--night") };
    let hold = SeatingClient::new(server.channel()).hold_seats(with(&ops, hold)).await.expect("a free seat");
    let coupons = || CouponsClient::new(server.channel());
    let mut request = summer("", &[]);
    request.campaign.get_or_insert_default().claimable = true;
    let campaign = coupons().create_campaign(with(&ops, request)).await.expect("a campaign").into_inner();
    let claim = v1::ClaimCouponRequest {
        campaign: campaign.name.clone(),
        member_id: "alice".into(),
        request_id: request_id(),
        ..Default::default()
    };
    let coupon = coupons().claim_coupon(with(&ops, claim)).await.expect("a coupon").into_inner();
    let quote = async || {
        let request = v1::QuotePriceRequest {
            hold: hold.get_ref().name.clone(),
            buyer_id: "alice".into(),
            coupon: coupon.name.clone(),
            ..Default::default()
        };
        coupons().quote_price(with(&ops, request)).await
    };
    let cover = async |covers_organisers| {
        let request = v1::UpdateCampaignRequest {
            campaign: Some(v1::Campaign { covers_organisers, etag: String::new(), ..campaign.clone() }),
            update_mask: Some(prost_types::FieldMask { paths: vec!["covers_organisers".into()] }),
            request_id: request_id(),
        };
        coupons().update_campaign(with(&ops, request)).await
    };
    assert_eq!(reason(&quote().await.expect_err("the seat is blue's")).1, Reason::CouponNotApplicable);
    assert!(cover(true).await.expect("its scope may grow").into_inner().covers_organisers);
    assert!(quote().await.expect("it covers blue").into_inner().discount_minor > 0);
    assert_eq!(reason(&cover(false).await.expect_err("alice has a coupon")).1, Reason::InvalidCampaign);
}

#[tokio::test]
async fn what_is_an_organisers_is_put_together_from_its_own() {
    let server = server().await;
    let (ops, blue) = (token("ops", "admin"), organiser_token("blue", "admin"));
    open_house(&server, &ops, "").await;
    let denied = (Code::PermissionDenied, Reason::PermissionDenied);
    let at_club = catalog(&server).create_performance(with(&blue, performance("blue--night"))).await;
    assert_eq!(reason(&at_club.expect_err("the club is not its own")), denied);
    let show = v1::CreateShowRequest {
        show_id: "blue--carmen".into(),
        show: Some(v1::Show {
            title: "Carmen".into(),
            dates: vec![v1::ShowDate { performance: "performances/night".into(), ..Default::default() }],
            ..Default::default()
        }),
        request_id: request_id(),
    };
    let show = ShowsClient::new(server.channel()).create_show(with(&blue, show)).await;
    assert_eq!(reason(&show.expect_err("the night is not its own")), denied);
    let date = v1::StatedDate { id: "blue--night".into(), ..Default::default() };
    let copy =
        v1::DateGroup { original: "performances/night".into(), dates: vec![date], ..Default::default() };
    let copy = v1::ApplyShowRequest { groups: vec![copy], validate_only: true, ..Default::default() };
    let copy = ProductionsClient::new(server.channel()).apply_show(with(&blue, copy)).await;
    assert_eq!(reason(&copy.expect_err("the night is not its own")), denied);
    let campaign = summer("blue--", &["performances/night"]);
    let campaign = CouponsClient::new(server.channel()).create_campaign(with(&blue, campaign)).await;
    assert_eq!(reason(&campaign.expect_err("the night is not its own")), denied);
    let (hold, web) = (hold_request("performances/night"), organiser_token("blue", "bff"));
    let hold = SeatingClient::new(server.channel()).hold_seats(with(&web, hold)).await;
    assert_eq!(reason(&hold.expect_err("for alice, but not there")), denied);
}

#[tokio::test]
async fn an_organiser_does_not_fill_the_queue_of_jobs() {
    let (server, blue) = (server().await, organiser_token("blue", "admin"));
    let mut coupons = CouponsClient::new(server.channel());
    let campaign =
        coupons.create_campaign(with(&blue, summer("blue--", &[]))).await.expect("a good campaign");
    let member_ids: Vec<_> = (0..10_000).map(|number| format!("member-{number}")).collect();
    let audience = v1::issue_coupons_request::Audience::Members(v1::MemberList { member_ids });
    // Each is asked for much sooner than it is done.
    let mut accepted = None;
    for _ in 0..100 {
        let (campaign, audience) = (campaign.get_ref().name.clone(), Some(audience.clone()));
        let request = v1::IssueCouponsRequest { campaign, audience, request_id: request_id() };
        if let Err(refused) = coupons.issue_coupons(with(&blue, request.clone())).await {
            assert_eq!(reason(&refused), (Code::ResourceExhausted, Reason::Overloaded));
            let again = with(&blue, accepted.expect("the first was accepted"));
            coupons.issue_coupons(again).await.expect("who repeats a request hears of its job");
            return;
        }
        accepted = Some(request);
    }
    panic!("all of them were queued");
}

/// Calls that waited for their turn kept their requests, also after their clients had hung up.
#[tokio::test]
async fn an_organiser_with_too_many_administrative_calls_is_refused_at_once() {
    let (server, blue) = (server().await, organiser_token("blue", "admin"));
    let (channel, mut calls) = (server.channel(), JoinSet::new());
    for _ in 0..17 {
        let without_end = Body::new(StreamBody::new(stream::pending::<Result<Frame<Bytes>, Status>>()));
        let request = http::Request::post("/earlybird.v1.Catalog/ImportVenue")
            .header("content-type", "application/grpc")
            .header("authorization", format!("Bearer {blue}"));
        calls.spawn(channel.clone().oneshot(request.body(without_end).expect("a request")));
    }
    let first = timeout(Duration::from_secs(20), calls.join_next()).await.expect("one is refused");
    let answer = first.expect("a call").expect("it does not panic").expect("an answer");
    let refused = Status::from_header_map(answer.headers()).expect("a refusal");
    assert_eq!(reason(&refused), (Code::ResourceExhausted, Reason::Overloaded));
    let red = with(&organiser_token("red", "admin"), import("red--club", CLUB));
    catalog(&server).import_venue(red).await.expect("another organiser has calls of its own");
}

/// Each payment keeps a task until the provider has answered, also when its caller has given up.
#[tokio::test]
async fn an_organiser_with_too_many_payments_at_the_provider_begins_no_further_one() {
    let (slow, (options, _secret)) = (provider(600_000.0).await, options_with_tokens());
    let options = options.paying_through(&slow).with("EARLYBIRD_PAYMENTS__CONCURRENCY_MAX", "1");
    let (server, ops) = (Server::start_with(options).await, token("ops", "admin"));
    let mut payments = Vec::new();
    for (organiser, seats) in [("blue", 1..=20), ("red", 1..=1)] {
        open_house(&server, &ops, &format!("{organiser}--")).await;
        for seat in seats {
            let hold = v1::HoldSeatsRequest {
                buyer_id: format!("buyer-{seat}"),
                seats: vec![seat],
                ..hold_request(&format!("performances/{organiser}--night"))
            };
            let hold = SeatingClient::new(server.channel()).hold_seats(with(&ops, hold)).await;
            let v1::Hold { name: hold, buyer_id, amount_minor, .. } = hold.expect("a free seat").into_inner();
            let (payment_key, request_id) = (request_id(), request_id());
            payments.push(v1::PayHoldRequest {
                hold,
                buyer_id,
                amount_minor,
                payment_key,
                request_id,
                ..Default::default()
            });
        }
    }
    let find_refused = async || {
        let calls = payments.iter().map(async |payment| {
            let mut payment = with(&ops, payment.clone());
            payment.set_timeout(Duration::from_secs(2));
            let answer = OrdersClient::new(server.channel()).pay_hold(payment).await;
            answer.expect_err("the provider is silent").code() == Code::ResourceExhausted
        });
        join_all(calls).await
    };
    // A payment counts twice for the moment in which it gets its task, so one round may begin fewer.
    let refused = eventually("the share is used up", async || {
        let refused = find_refused().await;
        let begun = refused[..20].iter().filter(|is_refused| !**is_refused).count();
        assert!(begun <= 8, "{refused:?}");
        (begun == 8).then_some(refused)
    })
    .await;
    assert_eq!(refused.last(), Some(&false), "another organiser has a share of its own");
    assert_eq!(
        find_refused().await,
        refused,
        "who repeats a payment that has begun is not told that nothing was done"
    );
}

#[tokio::test]
async fn each_organiser_has_its_own_promo_codes() {
    let server = server().await;
    let coupons = || CouponsClient::new(server.channel());
    let ops = token("ops", "admin");
    for (prefix, code) in [("blue--", "SUMMER"), ("red--", "SUMMER"), ("", "EVERYWHERE")] {
        let mut request = summer(prefix, &[]);
        let campaign = request.campaign.as_mut().expect("it is set");
        (campaign.claimable, campaign.promo_code) = (true, code.into());
        campaign.covers_organisers = prefix.is_empty();
        coupons().create_campaign(with(&ops, request)).await.expect("a good campaign");
    }
    let (blue, alice) = (organiser_token("blue", "bff"), token("alice", "buyer"));
    let invalid = Err(Code::FailedPrecondition);
    for (token, performance, code, expected) in [
        (&blue, "blue--night", "summer", Ok("campaigns/blue--summer")),
        (&blue, "red--night", "summer", Err(Code::PermissionDenied)),
        (&blue, "blue--night", "everywhere", invalid),
        (&alice, "red--night", "summer", Ok("campaigns/red--summer")),
        (&alice, "red--night", "everywhere", Ok("campaigns/summer")),
        (&alice, "night", "summer", invalid),
    ] {
        let request = v1::ClaimCouponRequest {
            member_id: "alice".into(),
            promo_code: code.into(),
            performance: format!("performances/{performance}"),
            request_id: request_id(),
            ..Default::default()
        };
        let claimed = coupons().claim_coupon(with(token, request)).await;
        let campaign =
            claimed.as_ref().map(|coupon| coupon.get_ref().campaign.as_str()).map_err(Status::code);
        assert_eq!(campaign, expected, "{code} at {performance}");
    }
}
