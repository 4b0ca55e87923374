//! Campaigns that change while they run, and coupons that are taken back.

use earlybird_persistence::{self as store, CouponStore as _, Store as _};
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::coupons_client::CouponsClient;
use prost::Message as _;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::house::{House, NAME, Plan, failure, from_now, pay_request, payment_key, request_id};
use crate::support::Options;

const CAMPAIGN: &str = "campaigns/summer";

fn client(house: &House) -> CouponsClient<Channel> {
    CouponsClient::new(house.server.channel())
}

/// A campaign with one coupon, for another performance than the one that there is.
async fn create(house: &House) -> v1::Campaign {
    let campaign = v1::Campaign {
        display_name: "Summer".into(),
        discount: Some(Discount::PercentBasisPoints(1_000)),
        valid_days: 30,
        stock: Some(1),
        per_member_max: 1,
        performances: vec!["performances/tosca".into()],
        claimable: true,
        ..Default::default()
    };
    let request = v1::CreateCampaignRequest {
        campaign_id: "summer".into(),
        campaign: Some(campaign),
        request_id: request_id(),
    };
    client(house).create_campaign(request).await.expect("a good campaign").into_inner()
}

async fn claim(house: &House, member: &str) -> Result<v1::Coupon, Status> {
    let request = v1::ClaimCouponRequest {
        campaign: CAMPAIGN.into(),
        member_id: member.into(),
        request_id: request_id(),
        ..Default::default()
    };
    client(house).claim_coupon(request).await.map(Response::into_inner)
}

fn update_request(campaign: v1::Campaign, fields: &[&str]) -> v1::UpdateCampaignRequest {
    let paths = fields.iter().map(|field| (*field).to_owned()).collect();
    v1::UpdateCampaignRequest {
        campaign: Some(v1::Campaign { name: CAMPAIGN.into(), ..campaign }),
        update_mask: Some(prost_types::FieldMask { paths }),
        request_id: request_id(),
    }
}

async fn revoke(house: &House, coupon: &v1::Coupon) -> Result<v1::Coupon, Status> {
    let request = v1::RevokeCouponRequest { name: coupon.name.clone(), request_id: request_id() };
    client(house).revoke_coupon(request).await.map(Response::into_inner)
}

#[tokio::test]
async fn a_campaign_grows_while_it_runs() {
    let house = House::open().await;
    let created = create(&house).await;
    let ann = claim(&house, "ann").await.expect("the first");
    assert_eq!(failure(claim(&house, "ben").await).1, Reason::CampaignOutOfStock);
    let hold = house.hold("ann", &[0]).await.expect("a free seat");
    let quote = v1::QuotePriceRequest {
        hold: hold.name,
        buyer_id: "ann".into(),
        coupon: ann.name,
        ..Default::default()
    };
    assert_eq!(failure(client(&house).quote_price(quote.clone()).await).1, Reason::CouponNotApplicable);

    let more = v1::Campaign {
        stock: Some(2),
        performances: vec!["performances/tosca".into(), NAME.into()],
        etag: created.etag.clone(),
        ..Default::default()
    };
    let request = update_request(more.clone(), &["stock", "performances"]);
    let updated = client(&house).update_campaign(request.clone()).await.expect("more").into_inner();
    assert_eq!((updated.stock, &updated.performances), (Some(2), &more.performances));
    assert_eq!((&updated.display_name, updated.issued), (&created.display_name, 1));
    let again = client(&house).update_campaign(request).await.expect("a repeated request").into_inner();
    assert_eq!(again, updated, "it has one effect");
    client(&house).quote_price(quote).await.expect("her coupon is good for more now");
    claim(&house, "ben").await.expect("the second");

    let late = client(&house).update_campaign(update_request(more, &["stock"])).await;
    let (status, reason, _) = failure(late);
    assert_eq!((status.code(), reason), (Code::Aborted, Reason::EtagMismatch));
}

#[tokio::test]
async fn wrong_changes_of_campaigns_are_refused_by_their_field() {
    let house = House::open().await;
    create(&house).await;
    claim(&house, "ann").await.expect("the first");
    let none = v1::Campaign { stock: Some(0), ..Default::default() };
    let (status, reason, details) =
        failure(client(&house).update_campaign(update_request(none.clone(), &["stock"])).await);
    assert_eq!((status.code(), reason), (Code::InvalidArgument, Reason::InvalidCampaign));
    assert_eq!(details.bad_request().expect("BadRequest").field_violations[0].field, "campaign.stock");
    for fields in [&["discount"][..], &["currency_code"], &[]] {
        let refused = client(&house).update_campaign(update_request(none.clone(), fields)).await;
        assert_eq!(failure(refused).1, Reason::InvalidField);
    }
    let mut missing = update_request(none, &["stock"]);
    missing.campaign = Some(v1::Campaign { name: "campaigns/none".into(), ..Default::default() });
    assert_eq!(failure(client(&house).update_campaign(missing).await).1, Reason::CampaignNotFound);
}

#[tokio::test]
async fn a_coupon_is_taken_back_until_it_is_used() {
    let house = House::open().await;
    create(&house).await;
    let everywhere =
        update_request(v1::Campaign { stock: Some(2), ..Default::default() }, &["stock", "performances"]);
    client(&house).update_campaign(everywhere).await.expect("good for all performances");
    let (ann, ben) = (claim(&house, "ann").await.expect("one"), claim(&house, "ben").await.expect("two"));

    let request = v1::RevokeCouponRequest { name: ann.name.clone(), request_id: request_id() };
    let revoked = client(&house).revoke_coupon(request.clone()).await.expect("it is unused").into_inner();
    assert_eq!(revoked.state(), v1::coupon::State::Expired);
    let again = client(&house).revoke_coupon(request.clone()).await.expect("a repeated request");
    assert_eq!(again.into_inner(), revoked);
    assert_eq!(revoke(&house, &ann).await.expect("it is over already"), revoked);
    let hold = house.hold("ann", &[0]).await.expect("a free seat");
    let pay = v1::PayHoldRequest { coupon: ann.name, ..pay_request(&hold, &payment_key()) };
    assert_eq!(failure(house.orders.clone().pay_hold(pay).await).1, Reason::CouponExpired);
    assert_eq!(failure(claim(&house, "cid").await).1, Reason::CampaignOutOfStock, "its place stays taken");

    let hold = house.hold("ben", &[1]).await.expect("a free seat");
    let mut pay = v1::PayHoldRequest { coupon: ben.name.clone(), ..pay_request(&hold, &payment_key()) };
    pay.amount_minor -= pay.amount_minor / 10;
    house.orders.clone().pay_hold(pay).await.expect("it is paid with the coupon");
    let (status, reason, _) = failure(revoke(&house, &ben).await);
    assert_eq!((status.code(), reason), (Code::FailedPrecondition, Reason::CouponUsed));
    let other = v1::RevokeCouponRequest { name: ben.name, ..request };
    assert_eq!(failure(client(&house).revoke_coupon(other).await).1, Reason::RequestIdReused);
    let missing = v1::RevokeCouponRequest { name: "coupons/999999".into(), request_id: request_id() };
    assert_eq!(failure(client(&house).revoke_coupon(missing).await).1, Reason::CouponNotFound);
}

#[tokio::test]
async fn retries_get_their_first_answers_after_later_changes() {
    let house = House::open().await;
    let campaign = v1::Campaign {
        display_name: "Summer".into(),
        discount: Some(Discount::PercentBasisPoints(1_000)),
        valid_days: 30,
        per_member_max: 1,
        claimable: true,
        ..Default::default()
    };
    let creation = v1::CreateCampaignRequest {
        campaign_id: "summer".into(),
        campaign: Some(campaign),
        request_id: request_id(),
    };
    let stock = |stock| update_request(v1::Campaign { stock: Some(stock), ..Default::default() }, &["stock"]);
    let end = |seconds, request_id| v1::EndCampaignRequest {
        name: CAMPAIGN.into(),
        end_time: Some(from_now(seconds)),
        request_id,
    };
    let (update, ending) = (stock(5), end(3_600, request_id()));
    let send_all = async || {
        [
            client(&house).create_campaign(creation.clone()).await.expect("a campaign").into_inner(),
            client(&house).update_campaign(update.clone()).await.expect("an update").into_inner(),
            client(&house).end_campaign(ending.clone()).await.expect("an end").into_inner(),
        ]
    };
    let first = send_all().await;
    claim(&house, "ann").await.expect("a coupon");
    client(&house).update_campaign(stock(9)).await.expect("another stock");
    let without_id = end(-1, String::new());
    let ended = client(&house).end_campaign(without_id.clone()).await.expect("another end").into_inner();
    assert_eq!(send_all().await, first);
    assert_eq!(client(&house).end_campaign(without_id).await.expect("a repetition").into_inner(), ended);
    assert_eq!((ended.stock, ended.issued), (Some(9), 1));
}

#[tokio::test]
async fn retry_of_a_campaign_from_before_organisers_is_recognised() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let file = folder.path().join("store.db");
    let old = store::SqliteStore::open(&file, store::StoreOptions::default()).await.expect("a store");
    let mut requests = Vec::new();
    // Today the first would be confined to `summer`, the second refused for its performance, and the third for its end.
    for (id, performances, end_time) in [
        ("summer--all", vec![], None),
        ("summer--one", vec![NAME.to_owned()], None),
        ("over", vec![], Some(from_now(-60))),
    ] {
        let campaign = Some(v1::Campaign { performances, end_time, valid_days: 30, ..Default::default() });
        let request =
            v1::CreateCampaignRequest { campaign_id: id.into(), campaign, request_id: String::new() };
        let request_id = uuid::Uuid::new_v4();
        let terms = r#"{"discount": {"percent": {"basis_points": 1000}}, "spend_min_minor": 0,
            "validity": {"days": 30}, "categories": [], "performances": []}"#;
        let row = store::NewCampaign {
            id: id.into(),
            request_id: store::RequestId(request_id.into_bytes()),
            fingerprint: store::Fingerprint(xxhash_rust::xxh3::xxh3_64_with_seed(
                &request.encode_to_vec(),
                1,
            )),
            display_name: "Summer".into(),
            terms: terms.into(),
            stock: None,
            per_member_max: None,
            opens_at: store::UnixMillis(1),
            ends_at: None,
            returns_on_refund: false,
            is_birthday: false,
            promo_key: None,
            created_at: store::UnixMillis(1),
        };
        old.create_campaign(&row).await.expect("it is stored");
        requests.push(v1::CreateCampaignRequest { request_id: request_id.to_string(), ..request });
    }
    old.close().await;
    let server = Options { store: Some(format!("sqlite://{}", file.display())), ..Options::default() };
    let house = House::build(Plan { server, ..Plan::default() }).await;
    for request in requests {
        let answer = client(&house).create_campaign(request.clone()).await.expect("a retry").into_inner();
        assert_eq!(answer.name, format!("campaigns/{}", request.campaign_id));
        let other = v1::CreateCampaignRequest { campaign_id: "other".into(), ..request };
        assert_eq!(failure(client(&house).create_campaign(other).await).1, Reason::RequestIdReused);
    }
}
