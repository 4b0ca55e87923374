//! Coupons of an organiser, whoever has created their campaign.

use super::*;

on_both_stores! {
    coupons_of_an_organiser_are_for_its_own_performances,
}

/// The API stores every campaign of an organiser with these terms. Release 557500f had no organisers, and stored
/// `sale--2027` for all performances.
async fn coupons_of_an_organiser_are_for_its_own_performances(house: Option<House>) {
    let Some(house) = house else { return };
    let own = serde_json::to_vec(&Terms { performances: vec!["blue--".into()], ..terms() }).expect("terms");
    house.campaign("blue--spring", |campaign| campaign.terms = own.into()).await;
    house.campaign("sale--2027", |_| {}).await;
    let people = house.people("a", &config());
    let _desk = decide_claims(&people);
    let now = house.clock.now();
    let quote = async |campaign: &str, performance: &str| {
        let claimed = people
            .coupons
            .claim_coupon(campaign.into(), performance.into(), request(), "caller", ClaimKind::Named)
            .await;
        let coupon = claimed.expect("a coupon").id;
        let line = PriceLine { index: CategoryIndex(0), amount_minor: 12_000, fee_minor: 0 };
        let price = Price { performance, currency: "KRW", categories: &[], lines: vec![line] };
        let token = HoldToken { performance: performance.into(), hold: HoldId(1) };
        people
            .coupons
            .quote_coupon(coupon, &[performance.into()], &token, &price, now)
            .await
            .map(|quote| quote.0)
    };
    assert_eq!(quote("sale--2027", "carmen").await.expect("it is for all").applied.discount_minor, 1_200);
    assert_eq!(
        quote("blue--spring", "blue--carmen").await.expect("it is its own").applied.discount_minor,
        1_200
    );
    for other in ["red--carmen", "carmen"] {
        let quoted = quote("blue--spring", other).await;
        assert!(matches!(quoted, Err(CouponError::NotApplicable(_))), "{other}: {quoted:?}");
    }
}
