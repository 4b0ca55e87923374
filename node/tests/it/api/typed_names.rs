//! Grades, categories, zones and ticket types match however people spell them.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::coupons_client::CouponsClient;
use earlybird_proto::v1::members_client::MembersClient;
use prost_types::FieldMask;

use super::house::*;

/// 골드플러스 as separate letters, which have 36 bytes.
const GOLD_PLUS_NFD: &str =
    "\u{1100}\u{1169}\u{11af}\u{1103}\u{1173}\u{1111}\u{1173}\u{11af}\u{1105}\u{1165}\u{1109}\u{1173}";

async fn open_presale(grades: &[&str]) -> House {
    let grades = grades.iter().map(|grade| (*grade).to_owned()).collect();
    House::build(Plan { phases: vec![v1::SalePhase { grades, ..presale(-60, 3_600) }], ..Plan::default() })
        .await
}

async fn import(house: &House, members: &[(&str, &str)]) -> v1::ImportMembersResponse {
    let member = |&(id, grade): &(&str, &str)| v1::Member {
        member_id: id.into(),
        grade: grade.into(),
        ..Default::default()
    };
    let request = v1::ImportMembersRequest { members: members.iter().map(member).collect() };
    let mut client = MembersClient::new(house.server.channel());
    let mut answers =
        client.import_members(tokio_stream::iter([request])).await.expect("a stream").into_inner();
    answers.message().await.expect("no error").expect("an answer")
}

async fn update(house: &House, performance: v1::Performance, fields: &[&str]) -> v1::Performance {
    let request = v1::UpdatePerformanceRequest {
        performance: Some(v1::Performance { name: NAME.into(), ..performance }),
        update_mask: Some(FieldMask { paths: fields.iter().map(|field| (*field).to_owned()).collect() }),
        request_id: request_id(),
        ..Default::default()
    };
    house.admin.clone().update_performance(request).await.expect("good terms").into_inner()
}

async fn create_campaign(house: &House, campaign: v1::Campaign) {
    let campaign = v1::Campaign {
        display_name: "Summer".into(),
        discount: Some(v1::campaign::Discount::PercentBasisPoints(1_000)),
        valid_days: 30,
        claimable: true,
        per_member_max: 1,
        ..campaign
    };
    let request = v1::CreateCampaignRequest {
        campaign_id: "summer".into(),
        campaign: Some(campaign),
        request_id: request_id(),
    };
    CouponsClient::new(house.server.channel()).create_campaign(request).await.expect("a good campaign");
}

fn claim_request(member: &str) -> v1::ClaimCouponRequest {
    v1::ClaimCouponRequest {
        campaign: "campaigns/summer".into(),
        member_id: member.into(),
        request_id: request_id(),
        ..Default::default()
    }
}

#[tokio::test]
async fn presale_admits_every_spelling_of_its_grades() {
    // Terms store these as the released versions did: only ASCII letters are put into lower case.
    let house = open_presale(&["VIP", "vip ", "골드플러스", "FÖRDERER ", "GROSSKUNDE"]).await;
    let members =
        [("ann", " Vip\u{a0}"), ("bob", GOLD_PLUS_NFD), ("cid", "Fo\u{308}rderer"), ("dan", "Großkunde")];
    assert_eq!(import(&house, &members).await.faults, []);
    for (seat, (buyer, grade)) in (0..).zip(members) {
        house.hold(buyer, &[seat]).await.expect(buyer);
        let sent = v1::HoldSeatsRequest { grade: grade.into(), ..hold_request("guest", &[10 + seat]) };
        house.seating.clone().hold_seats(sent).await.expect(grade);
    }
    let other = v1::HoldSeatsRequest { grade: "forderer".into(), ..hold_request("eve", &[9]) };
    assert_eq!(failure(house.seating.clone().hold_seats(other).await).1, Reason::PresaleOnly);

    let listed =
        MembersClient::new(house.server.channel()).list_members(v1::ListMembersRequest::default()).await;
    let grades: Vec<_> =
        listed.unwrap().into_inner().members.into_iter().map(|member| member.grade).collect();
    assert_eq!(grades, ["vip", "골드플러스", "förderer", "großkunde"]);
    update(&house, v1::Performance { display_name: "Aida".into(), ..Default::default() }, &["display_name"])
        .await;
}

#[tokio::test]
async fn member_id_with_stray_characters_is_a_wrong_row() {
    let house = House::open().await;
    let ids = ["\u{feff}carl", "ann ", "\u{a0}bob", "cid\u{200b}", "Dora Ö"];
    let answer = import(&house, &ids.map(|id| (id, "vip"))).await;
    let faults: Vec<_> = answer.faults.iter().map(|fault| (fault.row, fault.field.as_str())).collect();
    assert_eq!(faults, [1, 2, 3, 4].map(|row| (row, "member_id")));
    assert!(answer.faults[0].description.contains("byte order mark"), "{answer:?}");
    assert!(answer.faults[2].description.contains("U+00A0"), "{answer:?}");
    let request = v1::GetMemberRequest { member_id: "Dora Ö".into() };
    MembersClient::new(house.server.channel())
        .get_member(request)
        .await
        .expect("the id is stored as it was sent");
}

#[tokio::test]
async fn grades_that_older_releases_stored_match() {
    let mut house = open_presale(&["förderer"]).await;
    house.server.kill9().await;
    let row = |(id, grade): (&str, &str)| earlybird_persistence::MemberRow {
        id: id.into(),
        grade: Some(grade.into()),
        birth: None,
        updated_at: earlybird_persistence::UnixMillis(1),
    };
    let rows = [("ann", "fÖrderer"), ("bob", "fo\u{308}rderer "), ("cid", "gold")].map(row);
    let store = earlybird_persistence::open(&house.server.store()).await.unwrap();
    store.put_members(&rows, "admin:kim").await.unwrap();
    store.close().await;
    drop(store);
    let house = house.restart().await;

    create_campaign(&house, v1::Campaign { claim_grades: vec![" Förderer".into()], ..Default::default() })
        .await;
    let mut coupons = CouponsClient::new(house.server.channel());
    for (seat, buyer, is_admitted) in [(0, "ann", true), (1, "bob", true), (2, "cid", false)] {
        assert_eq!(house.hold(buyer, &[seat]).await.is_ok(), is_admitted, "{buyer}");
        assert_eq!(coupons.claim_coupon(claim_request(buyer)).await.is_ok(), is_admitted, "{buyer}");
    }
    let request = v1::ListMembersRequest { grade: "FÖRDERER".into(), ..Default::default() };
    let listed = MembersClient::new(house.server.channel()).list_members(request).await.unwrap().into_inner();
    assert_eq!(listed.members.iter().map(|member| &member.member_id).collect::<Vec<_>>(), ["ann", "bob"]);
}

#[tokio::test]
async fn categories_zones_and_ticket_types_match_in_any_spelling() {
    let house = House::open().await;
    let price = |category: &str, amount_minor| v1::Price { category: category.into(), amount_minor };
    let terms = v1::Performance {
        prices: vec![price("CIRCLE ", 5_000), price("stalls", 9_000)],
        ticket_types: vec![v1::TicketType {
            name: "Élève".into(),
            prices: vec![price(" circle", 2_000)],
            ..Default::default()
        }],
        seat_prices: vec![v1::SeatPrice {
            seats: vec![0],
            price: Some(v1::seat_price::Price::Category("circle".into())),
        }],
        ..Default::default()
    };
    let updated = update(&house, terms, &["prices", "ticket_types", "seat_prices"]).await;
    assert_eq!(updated.prices, [price("Stalls", 9_000), price("Circle", 5_000)]);
    assert_eq!(house.hold("bob", &[0]).await.unwrap().amount_minor, 5_000);

    let best = v1::HoldBestAvailableRequest {
        performance: NAME.into(),
        buyer_id: "ann".into(),
        count: 1,
        category: "cIRCLE".into(),
        zone: " main".into(),
        request_id: request_id(),
        ..Default::default()
    };
    let hold = house.seating.clone().hold_best_available(best).await.unwrap().into_inner();
    create_campaign(&house, v1::Campaign { categories: vec!["circle ".into()], ..Default::default() }).await;
    let mut coupons = CouponsClient::new(house.server.channel());
    let coupon = coupons.claim_coupon(claim_request("ann")).await.unwrap().into_inner().name;
    let tickets = vec![v1::Ticket { seat: hold.seats[0], ticket_type: "e\u{301}LÈVE ".into() }];
    let request = v1::QuotePriceRequest {
        hold: hold.name,
        buyer_id: hold.buyer_id,
        coupon,
        tickets,
        ..Default::default()
    };
    let quote = coupons.quote_price(request).await.unwrap().into_inner();
    let charge = &quote.charges[0];
    assert_eq!((&*charge.category, &*charge.ticket_type, quote.payable_minor), ("Circle", "Élève", 1_800));
}
