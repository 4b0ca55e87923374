//! Members: imported by stream, and their grades where a frontend sends none.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::members_client::MembersClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use serde_json::json;
use tonic::transport::Channel;

use super::house::{
    House, Plan, eventually, failure, general, hold_request, join_request, presale, request_id,
};
use crate::released::calls::call;
use crate::support::{Options, Server};

fn member(id: &str, grade: &str, birth_date: &str) -> v1::Member {
    v1::Member {
        member_id: id.into(),
        grade: grade.into(),
        birth_date: birth_date.into(),
        ..Default::default()
    }
}

fn client(house: &House) -> MembersClient<Channel> {
    MembersClient::new(house.server.channel())
}

/// Imports in one call, a message each, and returns the answers.
async fn import(house: &House, messages: Vec<Vec<v1::Member>>) -> Vec<v1::ImportMembersResponse> {
    let messages: Vec<_> = messages.into_iter().map(|members| v1::ImportMembersRequest { members }).collect();
    let mut answers =
        client(house).import_members(tokio_stream::iter(messages)).await.expect("it is taken").into_inner();
    let mut all = Vec::new();
    while let Some(answer) = answers.message().await.expect("an answer") {
        all.push(answer);
    }
    all
}

#[tokio::test]
async fn an_import_tells_its_progress_and_what_is_wrong() {
    let house = House::open().await;
    let first = vec![
        member("ann", "VIP", "2004-02-29"),
        member("ben", "", "2004-02-30"),
        member("", "vip", "1990-01-01"),
        member("cid", "x".repeat(33).as_str(), ""),
    ];
    let second = vec![member("dan", "", "2999-01-01"), member("eve", "gold", "")];
    let answers = import(&house, vec![first.clone(), second.clone()]).await;
    let sums: Vec<_> =
        answers.iter().map(|answer| (answer.received, answer.written, answer.rejected)).collect();
    assert_eq!(sums, [(4, 1, 3), (6, 2, 4)]);
    let faults: Vec<_> = answers
        .iter()
        .flat_map(|answer| &answer.faults)
        .map(|fault| (fault.row, fault.field.as_str(), fault.description.as_str()))
        .collect();
    assert_eq!(
        faults[..3],
        [
            (2, "birth_date", "2004-02-30 is not a valid date"),
            (3, "member_id", "required"),
            (4, "grade", "must have at most 32 bytes"),
        ]
    );
    assert_eq!((faults[3].0, faults[3].1), (5, "birth_date"));

    // Again, nothing changes.
    let answers = import(&house, vec![first, second]).await;
    assert_eq!(answers.last().map(|answer| answer.written), Some(0));
    let mut client = client(&house);
    let request = v1::GetMemberRequest { member_id: "ann".into() };
    let ann = client.get_member(request).await.expect("she is there").into_inner();
    assert_eq!((ann.grade.as_str(), ann.birth_date.as_str()), ("vip", "2004-02-29"));

    let many = vec![member("x", "", ""); 10_001];
    let messages = tokio_stream::iter([v1::ImportMembersRequest { members: many }]);
    let mut refused = client.import_members(messages).await.expect("it is taken").into_inner();
    let (_, reason, _) = failure(refused.message().await);
    assert_eq!(reason, Reason::InvalidField);
}

#[tokio::test]
async fn members_are_listed_in_pages_and_forgotten() {
    let house = House::open().await;
    let members = ["a", "b", "c", "d"].map(|id| member(id, if id == "b" { "" } else { "vip" }, ""));
    import(&house, vec![members.to_vec()]).await;
    let mut client = client(&house);
    let mut seen = Vec::new();
    let mut page_token = String::new();
    loop {
        let request = v1::ListMembersRequest { grade: "VIP".into(), page_size: 2, page_token };
        let page = client.list_members(request).await.expect("a page").into_inner();
        seen.extend(page.members.into_iter().map(|member| member.member_id));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    assert_eq!(seen, ["a", "c", "d"]);
    for _ in 0..2 {
        let request = v1::DeleteMemberRequest { member_id: "a".into() };
        client.delete_member(request).await.expect("forgotten is forgotten");
    }
    let (_, reason, _) = failure(client.get_member(v1::GetMemberRequest { member_id: "a".into() }).await);
    assert_eq!(reason, Reason::MemberNotFound);
    let request = v1::ListMembersRequest { page_token: "x".into(), ..Default::default() };
    let (_, reason, _) = failure(client.list_members(request).await);
    assert_eq!(reason, Reason::InvalidField);
}

#[tokio::test]
async fn a_presale_knows_its_members() {
    let phases = vec![presale(-60, 3_600), general(3_600, 7_200)];
    let house = House::build(Plan { phases, ..Plan::default() }).await;
    let (_, reason, _) = failure(house.hold("ann", &[1]).await);
    assert_eq!(reason, Reason::PresaleOnly);
    // Known at once, although it was just remembered that she is none.
    import(&house, vec![vec![member("ann", "VIP", ""), member("ben", "gold", "")]]).await;
    house.hold("ann", &[1]).await.expect("she is a member");
    let (_, reason, _) = failure(house.hold("ben", &[2]).await);
    assert_eq!(reason, Reason::PresaleOnly);
    // What a frontend sends wins.
    let request = v1::HoldSeatsRequest { grade: "vip".into(), ..hold_request("ben", &[2]) };
    house.seating.clone().hold_seats(request).await.expect("he is one, says the frontend");
    let best = v1::HoldBestAvailableRequest {
        performance: super::house::NAME.into(),
        buyer_id: "ann".into(),
        count: 1,
        request_id: request_id(),
        ..Default::default()
    };
    house.seating.clone().hold_best_available(best).await.expect("she is a member");
    house.waitlist.clone().join_waitlist(join_request("ann", 2)).await.expect("she is a member");
}

/// Whoever sent first was second when their grade had to be looked up.
#[tokio::test]
async fn a_look_up_of_a_grade_keeps_the_order_of_a_session() {
    let phases = vec![presale(-60, 3_600), general(3_600, 7_200)];
    let house = House::build(Plan { phases, ..Plan::default() }).await;
    let members: Vec<_> = (0..10).map(|number| member(&format!("m{number}"), "vip", "")).collect();
    import(&house, vec![members]).await;
    // Each seat is wanted by a member whom the node has to look up, and then by a buyer whose grade is sent along.
    let wanted = (0..10).flat_map(|seat| {
        let first = hold_request(&format!("m{seat}"), &[seat]);
        let second =
            v1::HoldSeatsRequest { grade: "vip".into(), ..hold_request(&format!("known{seat}"), &[seat]) };
        [first, second]
    });
    let commands: Vec<_> = (0..)
        .zip(wanted)
        .map(|(tag, hold)| v1::SessionRequest { tag, timeout_ms: 0, command: Some(Command::HoldSeats(hold)) })
        .collect();
    let mut replies =
        house.seating.clone().session(tokio_stream::iter(commands)).await.expect("a session").into_inner();
    let mut held = Vec::new();
    while let Some(reply) = replies.message().await.expect("a reply") {
        held.extend(matches!(reply.result, Some(Reply::Hold(_))).then_some(reply.tag));
    }
    held.sort_unstable();
    assert_eq!(held, (0..20).step_by(2).collect::<Vec<u64>>(), "the first sent has the seat");
}

#[tokio::test]
async fn a_session_knows_members_as_well() {
    let phases = vec![presale(-60, 3_600), general(3_600, 7_200)];
    let house = House::build(Plan { phases, ..Plan::default() }).await;
    let members: Vec<_> = (0..10).map(|number| member(&format!("m{number}"), "vip", "")).collect();
    import(&house, vec![members]).await;
    // Even ones are members; each asks twice, so the second time the answer is known.
    let buyers: Vec<String> =
        (0..20).map(|number| format!("{}{}", if number % 2 == 0 { "m" } else { "x" }, number / 2)).collect();
    let command = |(tag, buyer): (usize, &String)| v1::SessionRequest {
        tag: tag as u64,
        timeout_ms: 0,
        command: Some(Command::HoldSeats(hold_request(buyer, &[tag as u32]))),
    };
    let commands: Vec<_> = buyers.iter().enumerate().map(command).collect();
    let mut replies =
        house.seating.clone().session(tokio_stream::iter(commands)).await.expect("a session").into_inner();
    let mut outcomes = vec![false; 20];
    while let Some(reply) = replies.message().await.expect("a reply") {
        outcomes[reply.tag as usize] = match reply.result {
            Some(Reply::Hold(_)) => true,
            Some(Reply::Error(error)) if error.reason == Reason::PresaleOnly => false,
            other => panic!("{other:?}"),
        };
    }
    assert!(outcomes.iter().enumerate().all(|(tag, held)| *held == (tag % 2 == 0)), "{outcomes:?}");
}

#[tokio::test]
async fn member_who_is_imported_on_her_birthday_gets_its_coupon() {
    let Some(library) = crate::faketime::library() else { return };
    // In this zone, the next midnight is an hour away or more.
    let now = jiff::Timestamp::now();
    let zone = if now.to_zoned_datetime(jiff::tz::TimeZone::UTC).hour() < 23 { "UTC" } else { "Asia/Seoul" };
    let options = Options::default()
        .with("EARLYBIRD_COUPONS__BIRTHDAY_TIME", "00:00")
        .with("EARLYBIRD_COUPONS__BIRTHDAY_ZONE", zone);
    let mut server = Server::start_with(options).await;
    let campaign =
        json!({"display_name": "Cake", "percent_basis_points": 1000, "valid_days": 7, "birthday": true});
    call(&server, "Coupons/CreateCampaign", json!({"campaign_id": "cake", "campaign": campaign})).await;
    server.kill9().await;
    for (name, value) in [("LD_PRELOAD", library), ("FAKETIME", "+1d"), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")]
    {
        server.set_variable(name, value);
    }
    server.restart().await;
    eventually("the day's birthdays are over", async || {
        let jobs = call(&server, "Jobs/ListJobs", json!({})).await;
        jobs["jobs"]
            .as_array()?
            .iter()
            .find(|job| job["kind"] == "birthday" && job["state"] == "SUCCEEDED")
            .map(drop)
    })
    .await;

    let zone = jiff::tz::TimeZone::get(zone).unwrap();
    let day = now.to_zoned_datetime(zone).date().tomorrow().unwrap();
    let ann = json!({"member_id": "ann", "birth_date": format!("2000-{:02}-{:02}", day.month(), day.day())});
    call(&server, "Members/ImportMembers", json!({"members": [ann]})).await;
    eventually("she has a coupon", async || {
        call(&server, "Coupons/ListCoupons", json!({"member_id": "ann"})).await["coupons"].get(0).map(drop)
    })
    .await;
}
