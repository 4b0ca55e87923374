//! What buyers cannot give themselves, whatever they send: a member's grade, and coupons that are not theirs to claim.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::coupons_client::CouponsClient;
use earlybird_proto::v1::members_client::MembersClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use earlybird_proto::v1::waitlist_client::WaitlistClient;
use tonic::Code;
use tonic::transport::Channel;

use super::tokens::{server, token, with};
use super::{CLUB, import, performance, reason, request_id};

const PRESALE_ONLY: (Code, Reason) = (Code::FailedPrecondition, Reason::PresaleOnly);

/// Opens performances to members of the grade `vip` alone.
pub(crate) async fn open_presales(channel: Channel, ids: &[&str]) {
    let admin = token("ops", "admin");
    let mut catalog = CatalogClient::new(channel).max_encoding_message_size(usize::MAX);
    catalog.import_venue(with(&admin, import("club", CLUB))).await.expect("a good plan");
    for id in ids {
        let mut request = performance(id);
        for phase in request.performance.iter_mut().flat_map(|performance| &mut performance.phases) {
            phase.kind = v1::sale_phase::Kind::Presale.into();
            phase.grades = vec!["vip".into()];
        }
        catalog.create_performance(with(&admin, request)).await.expect("a good performance");
    }
}

fn hold_as(grade: &str, performance: &str, buyer: &str, seat: u32) -> v1::HoldSeatsRequest {
    v1::HoldSeatsRequest {
        performance: format!("performances/{performance}"),
        buyer_id: buyer.into(),
        grade: grade.into(),
        seats: vec![seat],
        request_id: request_id(),
        ..Default::default()
    }
}

/// Asserts that mallory, who is no member, does not get into a presale by saying that she is one, and that a frontend may say
/// so. The seat must be free, and is held in the end.
pub(crate) async fn assert_grade_is_not_taken_from_buyers(channel: Channel, performance: &str, seat: u32) {
    let mallory = token("mallory", "buyer");
    let (mut seating, mut waitlist) = (SeatingClient::new(channel.clone()), WaitlistClient::new(channel));
    let hold = hold_as("vip", performance, "mallory", seat);
    let best = v1::HoldBestAvailableRequest {
        performance: hold.performance.clone(),
        buyer_id: "mallory".into(),
        grade: "vip".into(),
        count: 1,
        request_id: request_id(),
        ..Default::default()
    };
    let join = v1::JoinWaitlistRequest {
        performance: hold.performance.clone(),
        seat,
        buyer_id: "mallory".into(),
        grade: "vip".into(),
        request_id: request_id(),
        ..Default::default()
    };
    let answers = [
        seating.hold_seats(with(&mallory, hold.clone())).await.map(drop),
        seating.hold_best_available(with(&mallory, best.clone())).await.map(drop),
        waitlist.join_waitlist(with(&mallory, join.clone())).await.map(drop),
    ];
    for answer in answers {
        assert_eq!(reason(&answer.expect_err("she is no member")), PRESALE_ONLY, "{performance}");
    }

    let commands = [Command::HoldSeats(hold), Command::HoldBestAvailable(best), Command::JoinWaitlist(join)];
    let request = |(tag, command)| v1::SessionRequest { tag, timeout_ms: 0, command: Some(command) };
    let requests: Vec<_> = (1..).zip(commands).map(request).collect();
    let session = seating.session(with(&mallory, tokio_stream::iter(requests))).await;
    let mut replies = session.expect("a session").into_inner();
    for _ in 0..3 {
        let reply = replies.message().await.expect("the session lives").expect("a reply to each");
        let Some(Reply::Error(error)) = &reply.result else { panic!("{performance}: {reply:?}") };
        assert_eq!(error.reason, Reason::PresaleOnly.as_str_name(), "{performance}");
    }

    let hold = hold_as("vip", performance, "mallory", seat);
    seating.hold_seats(with(&token("web", "bff"), hold)).await.expect("the frontend says so");
}

pub(super) async fn import_ann(channel: Channel) {
    let ann = v1::Member { member_id: "ann".into(), grade: "vip".into(), ..Default::default() };
    let messages = tokio_stream::iter([v1::ImportMembersRequest { members: vec![ann] }]);
    let imported = MembersClient::new(channel).import_members(with(&token("ops", "admin"), messages)).await;
    let mut answers = imported.expect("an administrator may").into_inner();
    while let Some(answer) = answers.message().await.expect("an answer") {
        assert_eq!(answer.rejected, 0, "{answer:?}");
    }
}

#[tokio::test]
async fn a_presale_does_not_take_a_buyers_word() {
    let server = server().await;
    open_presales(server.channel(), &["night"]).await;
    assert_grade_is_not_taken_from_buyers(server.channel(), "night", 0).await;
    // The grade of a member counts, whichever she names.
    import_ann(server.channel()).await;
    let mut seating = SeatingClient::new(server.channel());
    for (seat, grade) in [(1, ""), (2, "gold")] {
        let hold = hold_as(grade, "night", "ann", seat);
        seating.hold_seats(with(&token("ann", "buyer"), hold)).await.expect("she is a member");
    }
}

#[tokio::test]
async fn coupons_are_claimed_by_those_whom_the_campaign_lets() {
    let server = server().await;
    import_ann(server.channel()).await;
    let admin = token("ops", "admin");
    let mut coupons = CouponsClient::new(server.channel());
    let given = v1::Campaign {
        display_name: "Summer".into(),
        discount: Some(Discount::PercentBasisPoints(1_000)),
        valid_days: 30,
        ..Default::default()
    };
    let birthday = v1::Campaign { birthday: true, ..given.clone() };
    let open = v1::Campaign { claimable: true, per_member_max: 3, ..given.clone() };
    let members = v1::Campaign { claim_grades: vec!["VIP".into()], ..open.clone() };
    // Whether ann, a member, and mallory, who is none, may claim.
    let campaigns = [
        ("given", given, [false, false]),
        ("birthday", birthday, [false, false]),
        ("members", members, [true, false]),
        ("open", open, [true, true]),
    ];
    for (id, campaign, may_claim) in campaigns {
        let request = v1::CreateCampaignRequest {
            campaign_id: id.into(),
            campaign: Some(campaign),
            request_id: request_id(),
        };
        let campaign = coupons.create_campaign(with(&admin, request)).await.expect("it is good").into_inner();
        for (member, may_claim) in ["ann", "mallory"].into_iter().zip(may_claim) {
            // A frontend claims for its buyers, by the same rules.
            for caller in [token(member, "buyer"), token("web", "bff")] {
                let claim = v1::ClaimCouponRequest {
                    campaign: campaign.name.clone(),
                    member_id: member.into(),
                    request_id: request_id(),
                    ..Default::default()
                };
                let claimed = coupons.claim_coupon(with(&caller, claim)).await;
                let expected =
                    (!may_claim).then_some((Code::FailedPrecondition, Reason::CampaignNotClaimable));
                assert_eq!(claimed.err().map(|status| reason(&status)), expected, "{member} claims of {id}");
            }
            let issue = v1::IssueCouponRequest {
                campaign: campaign.name.clone(),
                member_id: member.into(),
                request_id: request_id(),
            };
            coupons.issue_coupon(with(&admin, issue)).await.expect("an administrator issues to everybody");
        }
    }
}
