//! Changes of a campaign in, a row or violations out.

use earlybird_core::coupons::decode_terms;
use earlybird_persistence::{Fingerprint, RequestId};
use prost_types::Timestamp as Time;

use super::super::campaign::new_campaign;
use super::*;

const NOW: UnixMillis = UnixMillis(1_500_000);

fn at(seconds: i64) -> Option<Time> {
    Some(Time { seconds, nanos: 0 })
}

/// A campaign of which 7 coupons were issued, and that was ended before it opened.
fn present() -> CampaignRow {
    let campaign = v1::Campaign {
        display_name: "Summer".into(),
        discount: Some(v1::campaign::Discount::PercentBasisPoints(1_000)),
        valid_days: 30,
        stock: Some(100),
        per_member_max: 1,
        performances: vec!["performances/carmen".into()],
        open_time: at(2_000),
        claimable: true,
        claim_grades: vec!["vip".into()],
        ..Default::default()
    };
    let request = v1::CreateCampaignRequest {
        campaign_id: "summer".into(),
        campaign: Some(campaign),
        request_id: String::new(),
    };
    let ids = (RequestId([1; 16]), Fingerprint(1));
    let campaign = new_campaign(request, ids, UnixMillis(1_000_000)).expect("a good campaign");
    let campaign = NewCampaign { ends_at: Some(UnixMillis(1_100_000)), ..campaign };
    CampaignRow { campaign, issued: 7, updated_at: UnixMillis(1_600_000) }
}

fn change(wanted: &v1::Campaign, fields: &[&str]) -> Result<CampaignRow, Problem> {
    let fields: Vec<String> = fields.iter().map(|field| (*field).to_owned()).collect();
    change_fields(&present(), wanted, &fields, NOW)
}

#[track_caller]
fn check_refused(wanted: &v1::Campaign, fields: &[&str], message: &str) {
    let status = change(wanted, fields).expect_err("it is wrong");
    assert_eq!(status.message, message);
}

#[test]
fn only_what_the_mask_names_changes() {
    let wanted = v1::Campaign { display_name: "Autumn".into(), stock: Some(7), ..Default::default() };
    let changed = change(&wanted, &["display_name"]).expect("a good name");
    let expected = NewCampaign { display_name: "Autumn".into(), ..present().campaign };
    assert_eq!(changed.campaign, expected);
    assert_eq!(changed.updated_at, UnixMillis(1_600_001), "it grows, whatever the clock says");
    assert_eq!(change(&wanted, &["stock"]).expect("enough").campaign.stock, Some(7));
    assert_eq!(change(&v1::Campaign::default(), &["stock"]).expect("no limit").campaign.stock, None);
}

#[test]
fn coupons_stay_good_for_what_they_were() {
    let none = v1::Campaign { stock: Some(6), ..Default::default() };
    check_refused(
        &none,
        &["stock"],
        "campaign.stock: must be at least 7, the number of coupons already issued",
    );
    let performances = |names: &[&str]| v1::Campaign {
        performances: names.iter().map(|name| format!("performances/{name}")).collect(),
        ..Default::default()
    };
    let kept =
        "campaign.performances: must include all current values, because issued coupons are valid for them";
    check_refused(&performances(&["tosca"]), &["performances"], kept);
    let more = change(&performances(&["tosca", "carmen"]), &["performances"]).expect("one more");
    assert_eq!(decode_terms(&more).expect("terms").performances.len(), 2);
    check_refused(&performances(&["car"]), &["performances"], kept);
    check_refused(&performances(&["car--"]), &["performances"], kept);
    check_promises(&performances(&["blue--carmen"]), &performances(&["blue--"]))
        .expect("all of an organiser");
    check_promises(&performances(&["blue--carmen"]), &performances(&[]))
        .expect_err("only those of the house");
    let all = change(&performances(&[]), &["performances"]).expect("all of them");
    assert!(decode_terms(&all).expect("terms").performances.is_empty());
}

#[test]
fn what_is_changed_is_checked_as_in_a_new_campaign() {
    let early = v1::Campaign { end_time: at(1_900), ..Default::default() };
    check_refused(&early, &["end_time"], "campaign.end_time: must be after open_time and in the future");
    let closed = v1::Campaign::default();
    check_refused(&closed, &["claimable"], "campaign.claim_grades: must be empty unless claimable is true");
    assert!(change(&closed, &["claimable", "claim_grades"]).is_ok());
    let times = v1::Campaign { open_time: at(1_000), end_time: at(1_200), ..Default::default() };
    let past = change(&times, &["open_time", "end_time"]).expect("it may be over");
    assert_eq!(past.campaign.ends_at, Some(UnixMillis(1_200_000)));
}

#[test]
fn promo_code_with_a_stock_needs_a_limit_on_orders_unless_it_is_stored_without() {
    let with_code =
        v1::Campaign { promo_code: "SUMMER".into(), ..wire_campaign(&present()).expect("a campaign") };
    let creation = v1::CreateCampaignRequest {
        campaign_id: "summer".into(),
        campaign: Some(v1::Campaign { end_time: None, ..with_code.clone() }),
        request_id: String::new(),
    };
    let stamp = (RequestId([1; 16]), Fingerprint(1));
    let created = new_campaign(creation.clone(), stamp, NOW).map(drop);
    for refused in [created, change(&with_code, &["promo_code"]).map(drop)] {
        assert!(refused.expect_err("typing would use it up").message.starts_with("campaign.stock"));
    }
    let limited = v1::Campaign { orders_max: 3, ..with_code };
    change(&limited, &["promo_code", "orders_max"]).expect("it counts orders");

    let campaign = build_campaign(creation, stamp, NOW, Violations::default()).expect("a stored campaign");
    let more = v1::Campaign { stock: Some(200), ..Default::default() };
    change_fields(&CampaignRow { campaign, ..present() }, &more, &["stock".to_owned()], NOW)
        .expect("it stays editable");
}
