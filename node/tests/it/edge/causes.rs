//! Readers of changes are told who has changed a member or a coupon.

use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::coupons_client::CouponsClient;
use earlybird_proto::v1::issue_coupons_request::Audience;
use earlybird_proto::v1::members_client::MembersClient;
use prost::Message as _;

use super::buyers::import_ann;
use super::request_id;
use super::tokens::{server, token, with};
use crate::chaos::eventually;
use crate::support::Server;

/// The type and the cause of so many changes, once they are there.
async fn read_causes(server: &Server, count: usize) -> Vec<String> {
    let read = async || {
        let request = with(&token("ops", "admin"), v1::ReadChangesRequest::default());
        let answer = ChangesClient::new(server.channel()).read_changes(request).await;
        let (mut stream, mut told) = (answer.expect("an administrator may").into_inner(), Vec::new());
        while let Some(message) = stream.message().await.expect("it comes to its end") {
            for change in message.changes {
                let change = v1::Change::decode(change).expect("it is a change");
                told.push(format!("{} {}", change.r#type().as_str_name(), change.caused_by));
            }
        }
        (told.len() >= count).then_some(told)
    };
    eventually("all changes can be read", read).await
}

#[tokio::test]
async fn changes_of_members_and_coupons_say_who_has_caused_them() {
    let server = server().await;
    let (kim, eve) = (token("kim", "admin"), token("eve", "admin"));
    import_ann(server.channel()).await;
    let mut coupons = CouponsClient::new(server.channel());
    let campaign = v1::Campaign {
        display_name: "Summer".into(),
        discount: Some(Discount::PercentBasisPoints(1_000)),
        valid_days: 30,
        claimable: true,
        per_member_max: 9,
        ..Default::default()
    };
    let (campaign_id, campaign) = ("summer".into(), Some(campaign));
    let create = v1::CreateCampaignRequest { campaign_id, campaign, request_id: request_id() };
    let campaign = coupons.create_campaign(with(&kim, create)).await.expect("it is good").into_inner().name;

    for caller in [token("ann", "buyer"), token("web", "bff")] {
        let (campaign, member_id) = (campaign.clone(), "ann".into());
        let claim =
            v1::ClaimCouponRequest { campaign, member_id, request_id: request_id(), ..Default::default() };
        coupons.claim_coupon(with(&caller, claim)).await.expect("everybody may");
    }
    let issue = v1::IssueCouponRequest {
        campaign: campaign.clone(),
        member_id: "ann".into(),
        request_id: request_id(),
    };
    let name = coupons.issue_coupon(with(&kim, issue)).await.expect("it is issued").into_inner().name;
    let revoke = v1::RevokeCouponRequest { name, request_id: request_id() };
    coupons.revoke_coupon(with(&eve, revoke)).await.expect("it is unused");
    let audience = Some(Audience::Everyone(true));
    let to_all = v1::IssueCouponsRequest { campaign, audience, request_id: request_id() };
    let job = coupons.issue_coupons(with(&kim, to_all)).await.expect("it starts").into_inner().name;
    read_causes(&server, 6).await;
    let delete = v1::DeleteMemberRequest { member_id: "ann".into() };
    MembersClient::new(server.channel()).delete_member(with(&eve, delete)).await.expect("she is a member");

    let expected = [
        "MEMBER_CHANGED admin:ops",
        "COUPON_ISSUED caller",
        "COUPON_ISSUED bff:web",
        "COUPON_ISSUED admin:kim",
        "COUPON_EXPIRED admin:eve",
        &format!("COUPON_ISSUED {}", job.replace("jobs/", "job:")),
        "MEMBER_DELETED admin:eve",
    ];
    assert_eq!(read_causes(&server, expected.len()).await, expected);
}
