//! Coupons of an organiser, whoever has created their campaign.

use super::*;

on_both_stores! {
    coupons_of_an_organiser_are_for_its_own_performances,
}

/// The house made the campaign, and named no performances.
async fn coupons_of_an_organiser_are_for_its_own_performances(house: Option<House>) {
    let Some(house) = house else { return };
    house.campaign("blue--spring", |_| {}).await;
    let people = house.people("a", &config());
    let _desk = decide_claims(&people);
    let claimed = people.coupons.claim_coupon("blue--spring".into(), "ann".into(), request(), "caller").await;
    let (coupon, now) = (claimed.expect("a coupon").id, house.clock.now());
    let quote = async |performance: &str| {
        let line = PriceLine { index: CategoryIndex(0), category: "A", amount_minor: 12_000 };
        let price = Price { performance, currency: "KRW", lines: vec![line] };
        let token = HoldToken { performance: performance.into(), hold: HoldId(1) };
        people.coupons.quote_discount(coupon, &"ann".into(), &token, &price, now).await
    };
    assert_eq!(quote("blue--carmen").await.expect("it is its own").applied.discount_minor, 1_200);
    for other in ["red--carmen", "carmen"] {
        let quoted = quote(other).await;
        assert!(matches!(quoted, Err(CouponError::NotApplicable(_))), "{other}: {quoted:?}");
    }
}
