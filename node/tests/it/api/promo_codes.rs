//! Promo codes, which a buyer types to claim a coupon.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::coupons_client::CouponsClient;
use futures::future::join_all;
use tonic::{Response, Status};

use super::coupon_orders::pay;
use super::house::*;

fn promotion(code: &str) -> v1::Campaign {
    v1::Campaign {
        discount: Some(Discount::PercentBasisPoints(1_000)),
        claimable: true,
        per_member_max: 2,
        promo_code: code.into(),
        ..Default::default()
    }
}

pub(super) async fn create(house: &House, id: &str, campaign: v1::Campaign) -> Result<v1::Campaign, Status> {
    let campaign = Some(v1::Campaign { display_name: "Spring".into(), valid_days: 7, ..campaign });
    let request = v1::CreateCampaignRequest { campaign_id: id.into(), campaign, request_id: request_id() };
    CouponsClient::new(house.server.channel()).create_campaign(request).await.map(Response::into_inner)
}

async fn change_code(house: &House, id: &str, code: &str) -> Result<v1::Campaign, Status> {
    let request = v1::UpdateCampaignRequest {
        campaign: Some(v1::Campaign {
            name: format!("campaigns/{id}"),
            promo_code: code.into(),
            ..Default::default()
        }),
        update_mask: Some(prost_types::FieldMask { paths: vec!["promo_code".into()] }),
        request_id: request_id(),
    };
    CouponsClient::new(house.server.channel()).update_campaign(request).await.map(Response::into_inner)
}

fn typed(member: &str, code: &str) -> v1::ClaimCouponRequest {
    v1::ClaimCouponRequest {
        member_id: member.into(),
        promo_code: code.into(),
        performance: NAME.into(),
        request_id: request_id(),
        ..Default::default()
    }
}

async fn claim(house: &House, request: v1::ClaimCouponRequest) -> Result<v1::Coupon, Status> {
    CouponsClient::new(house.server.channel()).claim_coupon(request).await.map(Response::into_inner)
}

#[tokio::test]
async fn typing_a_code_again_returns_the_unused_coupon_also_after_a_kill() {
    let house = House::open().await;
    let campaign = create(&house, "spring", promotion("Spring-10")).await.expect("a good campaign");
    assert_eq!(campaign.promo_code, "Spring-10");
    let spellings = ["SPRING10", " spring 10\n", "ＳＰＲＩＮＧ－１０"];
    let claimed = join_all(spellings.map(|code| claim(&house, typed("alice", code)))).await;
    let house = house.kill_and_restart().await;
    let first = claim(&house, typed("alice", "spring10")).await.expect("a coupon").name;
    for coupon in claimed {
        assert_eq!(coupon.expect("a coupon").name, first);
    }

    for seat in [0, 1] {
        let coupon = claim(&house, typed("alice", "spring10")).await.expect("the limit is two").name;
        assert_eq!(coupon == first, seat == 0, "a used coupon is not returned");
        let hold = house.hold("alice", &[seat]).await.expect("a free seat");
        let request = pay(&hold, STALLS_MINOR * 9 / 10, &coupon, &payment_key());
        house.orders.clone().pay_hold(request).await.expect("it is paid");
    }
    assert_eq!(failure(claim(&house, typed("alice", "spring10")).await).1, Reason::LimitReached);
}

#[tokio::test]
async fn wrong_claims_name_their_cause() {
    let house = House::open().await;
    create(&house, "spring", promotion("SPRING10")).await.expect("a good campaign");
    let elsewhere = v1::Campaign { performances: vec!["performances/tosca".into()], ..promotion("TOSCA") };
    create(&house, "tosca", elsewhere).await.expect("a good campaign");
    let named = |code| v1::ClaimCouponRequest { campaign: "campaigns/spring".into(), ..typed("alice", code) };
    for (request, expected) in [
        (typed("alice", "AUTUMN"), Reason::PromoCodeInvalid),
        (typed("alice", "TOSCA"), Reason::PromoCodeInvalid),
        (typed("alice", "--"), Reason::PromoCodeInvalid),
        (typed("alice", "  "), Reason::InvalidField),
        (typed("alice", "A\0B"), Reason::InvalidField),
        (typed("alice", &"A".repeat(2_000)), Reason::InvalidField),
        (named("SPRING10"), Reason::InvalidField),
        (named(""), Reason::CampaignNotClaimable),
    ] {
        assert_eq!(failure(claim(&house, request.clone()).await).1, expected, "{request:?}");
    }
    let nowhere = v1::ClaimCouponRequest { performance: String::new(), ..typed("alice", "SPRING10") };
    let (status, ..) = failure(claim(&house, nowhere).await);
    assert!(status.message().contains("performance"), "{status:?}");
}

#[tokio::test]
async fn code_belongs_to_one_campaign_and_can_be_changed() {
    let house = House::open().await;
    for wrong in
        [promotion("A-B"), promotion(&"A".repeat(65)), v1::Campaign { claimable: false, ..promotion("ABC") }]
    {
        let (status, reason, _) = failure(create(&house, "spring", wrong).await);
        assert!(reason == Reason::InvalidCampaign && status.message().contains("promo_code"), "{status:?}");
    }
    create(&house, "spring", promotion("SPRING10")).await.expect("a good campaign");
    assert_eq!(failure(create(&house, "autumn", promotion("spring 10")).await).1, Reason::CodeExists);
    assert_eq!(failure(create(&house, "spring", promotion("SPRING10")).await).1, Reason::CampaignExists);
    create(&house, "autumn", promotion("AUTUMN")).await.expect("a good campaign");
    assert_eq!(failure(change_code(&house, "autumn", "Spring10").await).1, Reason::CodeExists);

    change_code(&house, "spring", "").await.expect("a code can be removed");
    change_code(&house, "autumn", "Spring10").await.expect("the code is free");
    assert_eq!(failure(claim(&house, typed("alice", "AUTUMN")).await).1, Reason::PromoCodeInvalid);
    assert_eq!(
        claim(&house, typed("alice", "SPRING10")).await.expect("a coupon").campaign,
        "campaigns/autumn"
    );
}

#[tokio::test]
async fn wrong_codes_are_rate_limited_for_each_buyer() {
    let house = House::open().await;
    create(&house, "spring", promotion("SPRING10")).await.expect("a good campaign");
    claim(&house, typed("alice", "SPRING10")).await.expect("a right code does not count");
    for number in 0..10 {
        let wrong = typed("alice", &format!("GUESS{number}"));
        assert_eq!(failure(claim(&house, wrong).await).1, Reason::PromoCodeInvalid);
    }
    let (_, reason, details) = failure(claim(&house, typed("alice", "SPRING10")).await);
    assert!(reason == Reason::LimitReached && details.retry_info().is_some(), "{details:?}");
    claim(&house, typed("bob", "SPRING10")).await.expect("another buyer is not limited");
}

#[tokio::test]
async fn retry_gets_its_first_coupon_after_it_was_used_and_the_code_has_moved() {
    let house = House::open().await;
    create(&house, "spring", promotion("SPRING10")).await.expect("a good campaign");
    let requests = [typed("alice", "SPRING10"), typed("alice", "SPRING10")];
    let first = claim(&house, requests[0].clone()).await.expect("a coupon");
    assert_eq!(claim(&house, requests[1].clone()).await.expect("the unused coupon"), first);
    let hold = house.hold("alice", &[0]).await.expect("a free seat");
    let request = pay(&hold, STALLS_MINOR * 9 / 10, &first.name, &payment_key());
    house.orders.clone().pay_hold(request).await.expect("it is paid");
    let retry_both = async || {
        for request in &requests {
            assert_eq!(claim(&house, request.clone()).await.expect("a retry"), first);
        }
    };
    retry_both().await;
    change_code(&house, "spring", "").await.expect("a code can be removed");
    retry_both().await;
    create(&house, "autumn", promotion("SPRING10")).await.expect("the code is free");
    retry_both().await;
    let other = v1::ClaimCouponRequest { member_id: "bob".into(), ..requests[1].clone() };
    assert_eq!(failure(claim(&house, other).await).1, Reason::RequestIdReused);
}

#[tokio::test]
async fn turkish_code_is_accepted_in_either_case() {
    let house = House::open().await;
    for (id, code, spelling) in [("a", "İNDİRİM10", "indirim10"), ("b", "KIRMIZI", "kırmızı")] {
        let campaign = create(&house, id, promotion(code)).await.expect("a good campaign");
        assert_eq!(claim(&house, typed("alice", spelling)).await.expect("a coupon").campaign, campaign.name);
        assert_eq!(failure(create(&house, "c", promotion(spelling)).await).1, Reason::CodeExists);
    }
}

#[tokio::test]
async fn orders_max_counts_orders_and_not_claims() {
    let house = House::open().await;
    let campaign = v1::Campaign { orders_max: 2, returns_on_refund: true, ..promotion("SPRING10") };
    create(&house, "spring", campaign).await.expect("a good campaign");
    let mut payments = Vec::new();
    for seat in 0..5 {
        let buyer = format!("buyer-{seat}");
        let coupon = claim(&house, typed(&buyer, "SPRING10")).await.expect("typing uses up nothing").name;
        let hold = house.hold(&buyer, &[seat]).await.expect("a free seat");
        payments.push(pay(&hold, STALLS_MINOR * 9 / 10, &coupon, &payment_key()));
    }
    let send = async |request: v1::PayHoldRequest| house.orders.clone().pay_hold(request).await;
    let declined = v1::PayHoldRequest {
        payment_key: "sim.REJECT_CARD_PAYMENT.1".into(),
        request_id: request_id(),
        ..payments[0].clone()
    };
    assert_eq!(failure(send(declined).await).1, Reason::PaymentDeclined);
    let (mut orders, mut refused) = (Vec::new(), Vec::new());
    for (result, request) in join_all(payments.iter().cloned().map(send)).await.into_iter().zip(payments) {
        match result {
            Ok(order) => orders.push(order.into_inner()),
            refusal => refused.push((failure(refusal).1, request)),
        }
    }
    assert!(orders.len() == 2 && refused.iter().all(|(reason, _)| *reason == Reason::CampaignOutOfStock));
    assert_eq!(failure(claim(&house, typed("late", "SPRING10")).await).1, Reason::CampaignOutOfStock);
    let request = v1::GetCampaignRequest { name: "campaigns/spring".into() };
    let shown = CouponsClient::new(house.server.channel()).get_campaign(request).await.expect("it exists");
    assert_eq!((shown.get_ref().issued, shown.get_ref().orders), (5, 2));

    let whole = v1::RefundOrderRequest { buyer_id: String::new(), ..refund(&orders[0], &[]) };
    house.orders.clone().refund_order(whole).await.expect("a refund");
    send(refused.remove(0).1).await.expect("the returned coupon has left its place");
}
