//! The rooms, codes and ballots of a show, through `ApplyShow` and through their own methods.

use earlybird_persistence::testing::execute_on_file;
use earlybird_proto::Reason;
use earlybird_proto::v1::allotments_client::AllotmentsClient;
use earlybird_proto::v1::ballots_client::BallotsClient;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::coupons_client::CouponsClient;
use earlybird_proto::v1::finding::Kind;
use earlybird_proto::v1::shows_client::ShowsClient;
use earlybird_proto::v1::waiting_rooms_client::WaitingRoomsClient;
use earlybird_proto::v1::{self, campaign::Discount};
use prost_types::Timestamp;
use tonic::{Response, Status};

use super::access_codes::{self, import};
use super::applied_shows::{
    FIRST, SECOND, THIRD, at, derived, edit, file, file_with, list_findings, mask, named,
};
use super::house::*;
use super::promo_codes;
use crate::support::Options;

const SHOW: &str = "shows/aida";
const ROOM: &str = "waitingRooms/aida";

fn name_dates(ids: &[&str]) -> Vec<String> {
    ids.iter().map(|id| format!("performances/{id}")).collect()
}

fn promo(code: &str) -> v1::Campaign {
    v1::Campaign {
        name: "campaigns/half".into(),
        discount: Some(Discount::PercentBasisPoints(5_000)),
        valid_days: 7,
        promo_code: code.into(),
        ..Default::default()
    }
}

/// As `CreateCampaign` needs it.
fn claimable(code: &str) -> v1::Campaign {
    v1::Campaign { claimable: true, per_member_max: 1, ..promo(code) }
}

fn state_campaign(campaign: v1::Campaign) -> v1::StatedCampaign {
    v1::StatedCampaign { campaign: Some(campaign), stated: None }
}

fn state_codes(codes: &[&str]) -> v1::StatedCodeSet {
    let set = v1::CreateAccessCodesRequest { frees_when_unused: None, ..import(codes, 0) };
    v1::StatedCodeSet { code_set: Some(set), stated: None }
}

fn file_with_codes() -> v1::ApplyShowRequest {
    let (code_sets, campaigns) = (vec![state_codes(&["RADIO"])], vec![state_campaign(promo("HALF"))]);
    v1::ApplyShowRequest { code_sets, campaigns, ..file() }
}

fn fans(grades: &[&str]) -> Vec<v1::Allotment> {
    let grades = grades.iter().map(|grade| (*grade).to_owned()).collect();
    vec![v1::Allotment { id: "fans".into(), seats: vec![0, 1], grades, ..Default::default() }]
}

fn ballot(close_time: Option<Timestamp>) -> v1::Ballot {
    v1::Ballot { name: "ballots/fans".into(), allotment: "fans".into(), close_time, ..Default::default() }
}

fn file_with_ballot(allotments: Vec<v1::Allotment>, close_time: Option<Timestamp>) -> v1::ApplyShowRequest {
    let ballots = vec![v1::StatedBallot { ballot: Some(ballot(close_time)), stated: None }];
    v1::ApplyShowRequest {
        ballots,
        ..file_with(|terms| (terms.allotments, terms.sign_in_required) = (allotments, true))
    }
}

fn file_with_room(opening: Option<Timestamp>, sign_in_required: bool) -> v1::ApplyShowRequest {
    let room = v1::WaitingRoom { name: ROOM.into(), ..Default::default() };
    let request = file_with(|terms| {
        (terms.phases[0].open_time, terms.phases[0].waiting_room) = (opening, ROOM.into());
        terms.sign_in_required = sign_in_required;
    });
    v1::ApplyShowRequest { rooms: vec![v1::StatedRoom { waiting_room: Some(room), stated: None }], ..request }
}

fn finding(kind: Kind, place: &str) -> (Kind, String) {
    (kind, place.to_owned())
}

impl House {
    async fn list_violations(&self, request: v1::ApplyShowRequest) -> Vec<(Kind, String)> {
        list_findings(&self.review_show(request).await.violations)
    }

    async fn read_half(&self) -> v1::Campaign {
        let request = v1::GetCampaignRequest { name: "campaigns/half".into() };
        CouponsClient::new(self.server.channel())
            .get_campaign(request)
            .await
            .expect("a campaign")
            .into_inner()
    }

    async fn update_half(&self, values: v1::Campaign, paths: &[&str]) -> Result<v1::Campaign, Status> {
        let request = v1::UpdateCampaignRequest {
            campaign: Some(values),
            update_mask: mask(paths),
            request_id: request_id(),
        };
        CouponsClient::new(self.server.channel()).update_campaign(request).await.map(Response::into_inner)
    }

    /// Asserts the performances of the campaign and of the first access code.
    async fn assert_scopes(&self, ids: &[&str]) {
        assert_eq!(self.read_half().await.performances, name_dates(ids));
        assert_eq!(access_codes::list(self, 0).await.expect("codes")[0].performances, name_dates(ids));
    }

    async fn copy_first_date(&self, start_time: Option<Timestamp>) -> Result<v1::Performance, Status> {
        let name = format!("performances/{FIRST}");
        let request =
            v1::CopyPerformanceRequest { name, start_time, request_id: request_id(), ..Default::default() };
        self.admin.clone().copy_performance(request).await.map(Response::into_inner)
    }

    async fn set_show_dates(&self, ids: &[&str], etag: &str) -> Result<v1::Show, Status> {
        let dates =
            name_dates(ids).into_iter().map(|performance| v1::ShowDate { performance, ..Default::default() });
        let show =
            v1::Show { name: SHOW.into(), dates: dates.collect(), etag: etag.into(), ..Default::default() };
        let request = v1::UpdateShowRequest {
            show: Some(show),
            update_mask: mask(&["dates"]),
            request_id: request_id(),
        };
        ShowsClient::new(self.server.channel()).update_show(request).await.map(Response::into_inner)
    }

    async fn update_first_date(&self, values: v1::Performance, path: &str) -> Result<(), Status> {
        let request = v1::UpdatePerformanceRequest {
            performance: Some(v1::Performance { name: format!("performances/{FIRST}"), ..values }),
            update_mask: mask(&[path]),
            request_id: request_id(),
            ..Default::default()
        };
        self.admin.clone().update_performance(request).await.map(drop)
    }

    async fn read_aida_room(&self) -> v1::WaitingRoom {
        let request = v1::GetWaitingRoomRequest { name: ROOM.into() };
        WaitingRoomsClient::new(self.server.channel())
            .get_waiting_room(request)
            .await
            .expect("a room")
            .into_inner()
    }
}

#[tokio::test]
async fn codes_of_a_show_work_for_that_show_alone_and_follow_it() {
    check_codes_of_a_show(Plan::default()).await;
}

#[tokio::test]
async fn codes_follow_their_show_on_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_codes_of_a_show(Plan { server, ..Plan::default() }).await;
    }
}

async fn check_codes_of_a_show(plan: Plan) {
    let house = House::build(plan).await;
    assert_eq!(house.apply_show(file_with_codes()).await.warnings, []);
    house.assert_scopes(&[FIRST, SECOND]).await;
    let client = access_codes::client(&house);
    assert_eq!(
        failure(access_codes::redeem(client.clone(), "ann", "RADIO").await).1,
        Reason::AccessCodeInvalid
    );
    let typed = v1::FindPromoCodeRequest {
        performance: NAME.into(),
        member_id: "ann".into(),
        promo_code: "HALF".into(),
    };
    let found = CouponsClient::new(house.server.channel()).find_promo_code(typed).await;
    assert_eq!(failure(found).1, Reason::PromoCodeInvalid);

    let mut longer = file_with_codes();
    longer.groups[0].dates.push(derived(at(3, 19, 30)));
    assert_eq!(house.apply_show(longer.clone()).await.warnings, []);
    house.assert_scopes(&[FIRST, SECOND, THIRD]).await;
    house.copy_first_date(at(4, 19, 30)).await.expect("a free start");
    let mut dates = vec![FIRST, SECOND, THIRD, "aida-20350504-1930"];
    house.assert_scopes(&dates).await;

    let refused = house.set_show_dates(&[FIRST, "carmen"], "1").await;
    assert_eq!(failure(refused).1, Reason::EtagMismatch);
    house.assert_scopes(&dates).await;
    dates.push("carmen");
    house.set_show_dates(&dates, "").await.expect("a further date");
    house.assert_scopes(&dates).await;
    assert_eq!(access_codes::redeem(client, "ann", "RADIO").await.expect("it opens the new date"), "vip");
    assert_eq!(house.review_show(longer).await.changes, []);
}

#[tokio::test]
async fn only_a_copy_joins_the_codes_that_name_every_date_of_its_show() {
    let house = House::with_run().await;
    let performances = name_dates(&[FIRST, SECOND]);
    let codes = v1::CreateAccessCodesRequest { performances: performances.clone(), ..import(&["RADIO"], 9) };
    access_codes::create(&house, codes).await.expect("good codes");
    let campaign = v1::Campaign { performances, ..claimable("HALF") };
    promo_codes::create(&house, "half", campaign).await.expect("a good campaign");
    house.copy_first_date(at(3, 19, 30)).await.expect("a free start");
    house.assert_scopes(&[FIRST, SECOND, THIRD]).await;

    let group =
        v1::DateGroup { original: SHOW.into(), dates: vec![derived(at(4, 19, 30))], ..Default::default() };
    house
        .apply_show(v1::ApplyShowRequest { show: file().show, groups: vec![group], ..Default::default() })
        .await;
    let dates = [FIRST, SECOND, THIRD, "aida-20350504-1930"];
    house.assert_scopes(&dates).await;
    house.set_show_dates(&[&dates[..], &["carmen"]].concat(), "").await.expect("a further date");
    house.assert_scopes(&dates).await;
}

#[tokio::test]
async fn copy_whose_show_cannot_be_written_is_not_on_sale() {
    let mut house = House::with_run().await;
    house.server.kill9().await;
    let refusal = "CREATE TRIGGER refuse BEFORE UPDATE ON shows BEGIN SELECT RAISE(ABORT, 'refused'); END";
    let file = house.server.store().replace("sqlite://", "");
    execute_on_file(file.as_ref(), refusal).await.expect("the store is free");
    let house = house.restart().await;
    house.copy_first_date(at(3, 19, 30)).await.expect_err("the show cannot be written");
    let request = v1::GetPerformanceRequest { name: format!("performances/{THIRD}") };
    let found = CatalogClient::new(house.server.channel()).get_performance(request).await;
    assert_eq!(failure(found).1, Reason::PerformanceNotFound);
}

#[tokio::test]
async fn copy_for_a_full_show_creates_nothing() {
    let house = House::open().await;
    let mut request = file();
    request.groups[0].dates = (1..=1_000).map(|day| derived(at(day, 19, 30))).collect();
    request.from_file = false;
    house.apply_show(request).await;
    assert_eq!(failure(house.copy_first_date(at(1, 14, 0)).await).1, Reason::InvalidField);
    let request = v1::GetPerformanceRequest { name: "performances/aida-20350501-1400".into() };
    let found = CatalogClient::new(house.server.channel()).get_performance(request).await;
    assert_eq!(failure(found).1, Reason::PerformanceNotFound);
}

#[tokio::test]
async fn scope_is_never_unlimited_by_accident() {
    let house = House::open().await;
    let alone = v1::ApplyShowRequest { groups: Vec::new(), show: None, ..file_with_codes() };
    let expected = ["code_sets[0] performances", "campaigns[0] performances"];
    assert_eq!(
        house.list_violations(alone.clone()).await,
        expected.map(|place| finding(Kind::Unspecified, place))
    );
    let without_dates = v1::ApplyShowRequest { show: file().show, ..alone.clone() };
    let in_show = ["code_sets[0] show", "campaigns[0] show"].map(|place| finding(Kind::Unspecified, place));
    assert_eq!(house.list_violations(without_dates).await, in_show);
    house.apply_show(v1::ApplyShowRequest { groups: Vec::new(), ..file() }).await;
    let campaign = v1::Campaign { show: SHOW.into(), ..claimable("HALF") };
    assert_eq!(failure(promo_codes::create(&house, "half", campaign.clone()).await).1, Reason::InvalidField);
    let codes = v1::CreateAccessCodesRequest { show: SHOW.into(), ..import(&["RADIO"], 9) };
    assert_eq!(failure(access_codes::create(&house, codes).await).1, Reason::InvalidField);

    let mut for_all = alone;
    for_all.code_sets[0].stated = mask(&["grade", "codes", "performances"]);
    for_all.campaigns[0].stated = mask(&["percent_basis_points", "valid_days", "promo_code", "performances"]);
    let warnings = expected.map(|place| finding(Kind::UnlimitedScope, place));
    assert_eq!(list_findings(&house.apply_show(for_all).await.warnings), warnings);
    // Existing codes keep their scope.
    assert_eq!(list_findings(&house.apply_show(file_with_codes()).await.warnings), warnings);
    house.assert_scopes(&[]).await;
    assert_eq!(failure(house.update_half(campaign, &["show"]).await).1, Reason::InvalidCampaign);
}

#[tokio::test]
async fn campaign_of_a_house_show_leaves_the_dates_of_organisers_alone() {
    let house = House::open().await;
    house.apply_show(file_with_codes()).await;
    let mut guest = v1::ApplyShowRequest { show: None, ..file() };
    guest.groups[0].dates = vec![named("blue--guest", at(9, 19, 30))];
    guest.campaigns =
        vec![state_campaign(v1::Campaign { name: "campaigns/blue--half".into(), ..promo("HALF") })];
    house.apply_show(guest).await;
    house.set_show_dates(&[FIRST, SECOND, "blue--guest"], "").await.expect("a further date");
    house.assert_scopes(&[FIRST, SECOND]).await;
}

#[tokio::test]
async fn file_changes_a_campaign_and_keeps_what_was_changed_elsewhere() {
    let house = House::open().await;
    let with = |campaign| v1::ApplyShowRequest { campaigns: vec![state_campaign(campaign)], ..file() };
    house
        .apply_show(with(v1::Campaign { performances: name_dates(&[FIRST]), orders_max: 5, ..promo("HALF") }))
        .await;
    house
        .update_half(v1::Campaign { orders_max: 9, ..promo("") }, &["orders_max"])
        .await
        .expect("a good limit");
    let for_show = v1::Campaign { show: SHOW.into(), orders_max: 5, valid_days: 3, ..promo("half") };
    let response = house.apply_show(with(for_show.clone())).await;
    assert_eq!(response.changes[0].fields, ["valid_days", "performances", "show"]);
    assert_eq!(
        list_findings(&response.warnings),
        [finding(Kind::ChangedElsewhere, "campaigns[0] orders_max")]
    );
    let stored = house.read_half().await;
    assert_eq!((stored.orders_max, &*stored.promo_code, stored.performances.len()), (9, "HALF", 2));

    let cheaper = v1::Campaign { discount: Some(Discount::PercentBasisPoints(9_000)), ..for_show };
    let expected = [finding(Kind::Unspecified, "campaigns[0] percent_basis_points")];
    assert_eq!(house.list_violations(with(cheaper)).await, expected);
}

#[tokio::test]
async fn further_date_with_the_allotment_of_a_ballot_gets_a_warning() {
    let house = House::open().await;
    let mut request = file_with_ballot(fans(&[]), at(1, 12, 0));
    house.apply_show(request.clone()).await;
    request.groups[0].dates.push(derived(at(3, 19, 30)));
    let warnings = house.review_show(request).await.warnings;
    assert_eq!(list_findings(&warnings), [finding(Kind::Unspecified, "groups[0].dates[2] allotments")]);
}

#[tokio::test]
async fn copied_file_does_not_change_the_campaign_of_its_original() {
    let house = House::open().await;
    house
        .apply_show(v1::ApplyShowRequest { campaigns: vec![state_campaign(promo("AIDA10"))], ..file() })
        .await;
    let mut copy = v1::ApplyShowRequest { campaigns: vec![state_campaign(promo("AIDA10"))], ..file() };
    copy.campaigns[0].campaign.get_or_insert_default().promo_code = "TOSCA10".into();
    copy.show.get_or_insert_default().show.get_or_insert_default().name = "shows/tosca".into();
    copy.groups[0].dates =
        vec![v1::StatedDate { id: "tosca".into(), start_time: at(9, 19, 30), ..Default::default() }];
    let violations = house.review_show(copy).await.violations;
    assert_eq!(list_findings(&violations), [finding(Kind::Unspecified, "campaigns[0] name")]);
}

#[tokio::test]
async fn promo_code_and_access_code_cannot_be_equal() {
    let house = House::open().await;
    let equal =
        v1::ApplyShowRequest { campaigns: vec![state_campaign(promo("ra-dio"))], ..file_with_codes() };
    assert_eq!(house.list_violations(equal).await, [finding(Kind::CodeTaken, "campaigns[0] promo_code")]);
    house.apply_show(file_with_codes()).await;
    let equal = v1::ApplyShowRequest { code_sets: vec![state_codes(&["RADIO", "half"])], ..file() };
    assert_eq!(house.list_violations(equal).await, [finding(Kind::CodeTaken, "code_sets[0] codes[1]")]);

    assert_eq!(failure(access_codes::create(&house, import(&["half"], 1)).await).1, Reason::CodeExists);
    assert_eq!(failure(promo_codes::create(&house, "other", claimable("radio")).await).1, Reason::CodeExists);
    assert_eq!(failure(house.update_half(promo("radio"), &["promo_code"]).await).1, Reason::CodeExists);
    promo_codes::create(&house, "blue--radio", claimable("radio")).await.expect("another organiser's code");
}

#[tokio::test]
async fn personal_code_stays_free_until_its_guest_has_a_seat() {
    let house = access_codes::open_presale(Plan::default()).await;
    for (code, buyers_max, is_personal) in [("GUEST", 0, true), ("OTHER", 1, true), ("RADIO", 2, false)] {
        let request = v1::CreateAccessCodesRequest { frees_when_unused: None, ..import(&[code], buyers_max) };
        let created = access_codes::create(&house, request).await.expect("a good code");
        assert_eq!(created[0].frees_when_unused, is_personal, "{code}");
    }
    let hold = async |buyer, seat, code| {
        access_codes::hold(&house, access_codes::with_code(buyer, seat, code)).await
    };
    hold("ben", 0, "RADIO").await.expect("a free seat");
    assert_eq!(failure(hold("phone", 0, "GUEST").await).1, Reason::SeatTaken);
    hold("laptop", 1, "GUEST").await.expect("she has bought nothing yet");
}

#[tokio::test]
async fn room_draws_when_its_first_phase_opens_and_needs_a_decision_on_sign_in() {
    let house = House::open().await;
    let mut undecided = file_with_room(at(-9, 10, 0), false);
    let expected = [finding(Kind::SignInNotStated, "groups[0].dates[0] sign_in_required")];
    assert_eq!(house.list_violations(undecided.clone()).await, expected);
    undecided.rooms.clear();
    let missing = house.list_violations(undecided).await;
    assert_eq!(missing[0], finding(Kind::Unspecified, "groups[0].dates[0] phases[0].waiting_room"));

    for opening in [at(-9, 10, 0), at(-8, 10, 0)] {
        assert_eq!(house.apply_show(file_with_room(opening, true)).await.warnings, []);
        let room = house.read_aida_room().await;
        assert_eq!((&*room.display_name, room.draw_time, room.performances.len()), ("Aida", opening, 2));
    }
    let mut one_date = edit(v1::Performance::default(), vec![named(FIRST, None)]);
    one_date.groups[0].stated = mask(&["sign_in_required"]);
    let warnings = list_findings(&house.review_show(one_date).await.warnings);
    assert_eq!(warnings, [finding(Kind::UnsafeTerms, "groups[0].dates[0] sign_in_required")]);
}

#[tokio::test]
async fn room_whose_buyers_have_numbers_gains_no_draw() {
    let house = House::open().await;
    let mut request = file_with_room(Some(from_now(-60)), true);
    house.apply_show(request.clone()).await;
    let enter = v1::EnterWaitingRoomRequest {
        name: ROOM.into(),
        buyer_ids: vec!["ann".into()],
        ..Default::default()
    };
    WaitingRoomsClient::new(house.server.channel()).enter_waiting_room(enter).await.expect("an open room");
    let room = request.rooms[0].waiting_room.get_or_insert_default();
    (room.draw_time, room.tick, room.grades) = (at(1, 10, 0), Some(Default::default()), vec![String::new()]);
    let expected = ["rooms[0] grades", "rooms[0] tick", "rooms[0] draw_time"];
    assert_eq!(house.list_violations(request).await, expected.map(|place| finding(Kind::Unspecified, place)));
}

#[tokio::test]
async fn ballot_that_closes_late_or_shares_its_seats_is_refused() {
    let house = House::open().await;
    let faulty = file_with_ballot(fans(&["vip"]), at(2, 10, 0));
    let violations = house.review_show(faulty.clone()).await.violations;
    let expected = [
        finding(Kind::BallotAllotment, "ballots[0] allotment"),
        finding(Kind::BallotClosesLate, "ballots[0] close_time"),
    ];
    assert_eq!(list_findings(&violations), expected);
    assert_eq!(violations[1].related, name_dates(&[FIRST]));

    let mut dates = v1::ApplyShowRequest { ballots: Vec::new(), ..faulty };
    dates.groups[0].terms.get_or_insert_default().sign_in_required = false;
    house.apply_show(dates).await;
    let create = async |close_time| {
        let ballot = v1::Ballot {
            display_name: "Fans".into(),
            performances: name_dates(&[FIRST]),
            ..ballot(close_time)
        };
        let request =
            v1::CreateBallotRequest { name: ballot.name.clone(), ballot: Some(ballot), validate_only: false };
        failure(BallotsClient::new(house.server.channel()).create_ballot(request).await)
            .0
            .message()
            .to_owned()
    };
    assert!(
        create(at(1, 10, 0)).await.contains(r#"of the date "Aida" (aida-20350501-1930) must have no grades"#)
    );
    let without_grades = v1::Performance { allotments: fans(&[]), ..Default::default() };
    house.update_first_date(without_grades, "allotments").await.expect("it has no ballot");
    assert!(create(at(2, 10, 0)).await.contains(r#"the ballot "Fans" must close before the date "Aida""#));

    let alone = v1::Ballot { performances: name_dates(&[FIRST]), ..ballot(at(1, 10, 0)) };
    let ballots = vec![v1::StatedBallot { ballot: Some(alone), stated: None }];
    let violations = house.list_violations(v1::ApplyShowRequest { ballots, ..Default::default() }).await;
    assert_eq!(violations, [finding(Kind::SignInNotStated, "ballots[0] performances")]);
}

#[tokio::test]
async fn edit_cannot_take_the_seats_or_the_time_of_an_open_ballot() {
    let house = House::open().await;
    house.apply_show(file_with_ballot(fans(&[]), at(1, 10, 0))).await;
    let released = vec![v1::Allotment { release_time: at(1, 9, 0), ..fans(&[]).remove(0) }];
    for allotments in [Vec::new(), released, fans(&["vip"])] {
        let terms = v1::Performance { allotments, ..Default::default() };
        assert_eq!(
            failure(house.update_first_date(terms.clone(), "allotments").await).1,
            Reason::InvalidPerformance
        );
        let mut request = edit(terms, vec![named(FIRST, None)]);
        request.groups[0].stated = mask(&["allotments"]);
        let expected = [finding(Kind::BallotAllotment, "groups[0].dates[0] allotments")];
        assert_eq!(house.list_violations(request).await, expected);
    }
    let earlier = v1::Performance { start_time: at(1, 9, 0), ..Default::default() };
    assert_eq!(failure(house.update_first_date(earlier, "start_time").await).1, Reason::InvalidPerformance);
    let with_earlier_start = |close_time| {
        let mut request = file_with_ballot(fans(&[]), close_time);
        request.groups[0].dates[0] = named(FIRST, at(1, 9, 0));
        request
    };
    let expected = [finding(Kind::BallotClosesLate, "groups[0].dates[0] start_time")];
    assert_eq!(house.list_violations(with_earlier_start(at(1, 10, 0))).await, expected);
    house.apply_show(with_earlier_start(at(1, 8, 0))).await;
}

#[tokio::test]
async fn allotment_of_an_open_ballot_is_released_only_after_the_ballot_is_cancelled() {
    let house = House::open().await;
    house.apply_show(file_with_ballot(fans(&[]), at(1, 10, 0))).await;
    let release = async || {
        let request = v1::ReleaseAllotmentRequest {
            performance: format!("performances/{FIRST}"),
            allotment: "fans".into(),
            request_id: request_id(),
        };
        AllotmentsClient::new(house.server.channel()).release_allotment(request).await
    };
    let (status, reason, _) = failure(release().await);
    assert_eq!(reason, Reason::AllotmentClosed);
    assert!(status.message().contains(r#"cancel the ballot "Aida" first"#), "{status:?}");
    let request = v1::CancelBallotRequest { name: "ballots/fans".into() };
    BallotsClient::new(house.server.channel()).cancel_ballot(request).await.expect("it is open");
    release().await.expect("no ballot needs the seats");
}
