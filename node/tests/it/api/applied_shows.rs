//! `ApplyShow`: a run of dates with its show, created and changed in one call.

use earlybird_proto::Reason;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::finding::Kind;
use earlybird_proto::v1::jobs_client::JobsClient;
use earlybird_proto::v1::payments_client::PaymentsClient;
use earlybird_proto::v1::productions_client::ProductionsClient;
use earlybird_proto::v1::shows_client::ShowsClient;
use earlybird_proto::v1::{self, job::State};
use prost_types::{Duration, FieldMask, Timestamp};
use tonic::Status;

use super::house::*;
use crate::support::Options;

/// The dates of 1 to 3 May 2035 at 19:30 in Seoul.
pub(super) const FIRST: &str = "aida-20350501-1930";
pub(super) const SECOND: &str = "aida-20350502-1930";
pub(super) const THIRD: &str = "aida-20350503-1930";

/// A time in Seoul on a day of May 2035.
pub(super) fn at(day: i64, hour: i64, minute: i64) -> Option<Timestamp> {
    let first_of_may = 2_061_558_000;
    Some(Timestamp { seconds: first_of_may + (day - 1) * 86_400 + hour * 3_600 + minute * 60, nanos: 0 })
}

pub(super) fn mask(paths: &[&str]) -> Option<FieldMask> {
    Some(FieldMask { paths: paths.iter().map(|path| (*path).to_owned()).collect() })
}

fn prices(stalls_minor: i64) -> Vec<v1::Price> {
    // Another order and spelling than the node shows.
    [("circle", CIRCLE_MINOR), ("Stalls", stalls_minor)]
        .map(|(category, amount_minor)| v1::Price { category: category.into(), amount_minor })
        .into()
}

pub(super) fn derived(start_time: Option<Timestamp>) -> v1::StatedDate {
    v1::StatedDate { id: "aida".into(), is_id_derived: true, start_time, ..Default::default() }
}

pub(super) fn named(id: &str, start_time: Option<Timestamp>) -> v1::StatedDate {
    v1::StatedDate { id: id.into(), start_time, ..Default::default() }
}

/// A file with a show of two dates, whose sale closes at their starts.
pub(super) fn file() -> v1::ApplyShowRequest {
    let open_time = Some(Timestamp { seconds: 1_700_000_000, nanos: 0 });
    let terms = v1::Performance {
        display_name: "Aida".into(),
        currency_code: "KRW".into(),
        prices: prices(STALLS_MINOR),
        phases: vec![v1::SalePhase { open_time, close_time: None, ..general(0, 0) }],
        limits: Some(v1::Limits {
            hold_ttl: Some(Duration { seconds: 300, nanos: 0 }),
            ..Default::default()
        }),
        relative_times: vec![v1::RelativeTime { field: "phases[0].close_time".into(), ..Default::default() }],
        ..Default::default()
    };
    let venue =
        v1::Venue { name: "venues/opera".into(), time_zone: "Asia/Seoul".into(), ..Default::default() };
    let show = v1::Show { name: "shows/aida".into(), title: "Aida".into(), ..Default::default() };
    let dates = vec![derived(at(1, 19, 30)), derived(at(2, 19, 30))];
    v1::ApplyShowRequest {
        venue: Some(v1::StatedVenue { venue: Some(venue), ..Default::default() }),
        show: Some(v1::StatedShow { show: Some(show), stated: None }),
        groups: vec![v1::DateGroup { terms: Some(terms), dates, ..Default::default() }],
        from_file: true,
        ..Default::default()
    }
}

pub(super) fn file_with(change: impl FnOnce(&mut v1::Performance)) -> v1::ApplyShowRequest {
    let mut request = file();
    change(request.groups[0].terms.get_or_insert_default());
    request
}

fn file_of(dates: Vec<v1::StatedDate>) -> v1::ApplyShowRequest {
    let mut request = file();
    request.groups[0].dates = dates;
    request
}

/// A request as the console sends it, with the fields of `terms` that are set.
pub(super) fn edit(terms: v1::Performance, dates: Vec<v1::StatedDate>) -> v1::ApplyShowRequest {
    let groups = vec![v1::DateGroup { terms: Some(terms), dates, ..Default::default() }];
    v1::ApplyShowRequest { groups, ..Default::default() }
}

pub(super) fn list_findings(findings: &[v1::Finding]) -> Vec<(Kind, String)> {
    findings.iter().map(|found| (found.kind(), format!("{} {}", found.origin, found.field))).collect()
}

impl House {
    pub(super) async fn with_run() -> Self {
        let house = Self::open().await;
        house.apply_show(file()).await;
        house
    }

    async fn send_show(&self, request: v1::ApplyShowRequest) -> Result<v1::ApplyShowResponse, Status> {
        Ok(ProductionsClient::new(self.server.channel()).apply_show(request).await?.into_inner())
    }

    pub(super) async fn review_show(&self, request: v1::ApplyShowRequest) -> v1::ApplyShowResponse {
        let request = v1::ApplyShowRequest { validate_only: true, list_violations: true, ..request };
        self.send_show(request).await.expect("a review")
    }

    async fn follow_job(&self, job: Option<&v1::Job>) -> v1::Job {
        let request = v1::GetJobRequest { name: job.expect("a job").name.clone() };
        eventually("the job has ended", async || {
            let job = JobsClient::new(self.server.channel()).get_job(request.clone()).await;
            Some(job.expect("the job").into_inner()).filter(|job| job.state() > State::Running)
        })
        .await
    }

    /// Reviews a request, applies that plan, and checks that a file then has no further change.
    pub(super) async fn apply_show(&self, request: v1::ApplyShowRequest) -> v1::ApplyShowResponse {
        let review = self.review_show(request.clone()).await;
        assert_eq!(review.violations, []);
        let confirmed =
            v1::ApplyShowRequest { plan_etag: review.plan_etag, request_id: request_id(), ..request.clone() };
        let response = self.send_show(confirmed).await.expect("the reviewed plan");
        let job = self.follow_job(response.job.as_ref()).await;
        assert_eq!((job.state(), Some(job.done)), (State::Succeeded, job.total), "{}", job.error);
        if request.from_file {
            let again = self.review_show(request).await;
            assert_eq!((again.changes, again.violations), (vec![], vec![]));
        }
        response
    }

    pub(super) async fn read_date(&self, id: &str) -> v1::Performance {
        let request = v1::GetPerformanceRequest { name: format!("performances/{id}") };
        CatalogClient::new(self.server.channel()).get_performance(request).await.expect(id).into_inner()
    }

    pub(super) async fn count_dates(&self) -> usize {
        let request = v1::ListPerformancesRequest { page_size: 1_000, ..Default::default() };
        let page = CatalogClient::new(self.server.channel()).list_performances(request).await;
        // The house has one performance of its own.
        page.expect("a page").into_inner().performances.len() - 1
    }

    async fn sell_seat(&self, id: &str) {
        let request =
            v1::HoldSeatsRequest { performance: format!("performances/{id}"), ..hold_request("ann", &[4]) };
        let hold = self.seating.clone().hold_seats(request).await.expect("a free seat").into_inner();
        self.pay(&hold).await.expect("a good payment");
    }
}

#[tokio::test]
async fn run_is_created_with_its_show_and_edited() {
    check_run(Plan::default()).await;
}

#[tokio::test]
async fn run_is_created_and_edited_on_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_run(Plan { server, ..Plan::default() }).await;
    }
}

async fn check_run(plan: Plan) {
    let house = House::build(plan).await;
    let response = house.apply_show(file()).await;
    assert_eq!(response.performances, [FIRST, SECOND].map(|id| format!("performances/{id}")));
    let show = ShowsClient::new(house.server.channel())
        .get_show(v1::GetShowRequest { name: "shows/aida".into() })
        .await;
    let dates = show.expect("the show").into_inner().dates;
    assert_eq!(dates.iter().map(|date| date.draft).collect::<Vec<_>>(), [false; 2]);
    let first = house.read_date(FIRST).await;
    assert_eq!((first.draft, first.phases[0].close_time), (false, at(1, 19, 30)));
    assert!(first.refund_policy.expect("a policy").remaining_seats_must_qualify());
    house.sell_seat(FIRST).await;

    let half_an_hour = Some(Duration { seconds: 1_800, nanos: 0 });
    let response = house
        .apply_show(file_with(|terms| terms.limits.get_or_insert_default().hold_ttl = half_an_hour))
        .await;
    assert_eq!(
        response.changes.iter().map(|change| change.fields.join(" ")).collect::<Vec<_>>(),
        ["limits.hold_ttl"; 2]
    );
    let limits = house.read_date(SECOND).await.limits.expect("limits");
    assert_eq!(limits.offer_ttl, half_an_hour, "a limit that nobody has set follows");
}

#[tokio::test]
async fn refused_request_lists_every_violation_and_changes_nothing() {
    let house = House::open().await;
    let mut request = file_with(|terms| (terms.booking_fee_minor, terms.exchanges_max) = (-1, 101));
    request.groups[0].dates = vec![derived(at(1, 19, 30)), named("No Id", None)];
    request.show.as_mut().and_then(|stated| stated.show.as_mut()).expect("a show").age_min = 100;
    let expected = ["dates[1] id", "dates[0] booking_fee_minor", "dates[0] exchanges_max"];
    let mut expected = expected.map(|place| (Kind::Unspecified, format!("groups[0].{place}"))).to_vec();
    expected.push((Kind::Unspecified, "show age_min".into()));
    assert_eq!(list_findings(&house.review_show(request.clone()).await.violations), expected);
    let (_, reason, details) =
        failure(house.send_show(v1::ApplyShowRequest { request_id: request_id(), ..request }).await);
    let fields = &details.bad_request().expect("the fields").field_violations;
    assert_eq!((reason, fields.len(), fields[3].field.as_str()), (Reason::InvalidField, 4, "show.age_min"));
    assert_eq!(house.count_dates().await, 0);
}

#[tokio::test]
async fn new_time_in_a_file_does_not_put_a_second_date_on_sale() {
    let house = House::with_run().await;
    house.sell_seat(FIRST).await;
    let retimed = file_of(vec![derived(at(1, 20, 0)), derived(at(2, 19, 30))]);
    let violations = house.review_show(retimed.clone()).await.violations;
    assert_eq!(list_findings(&violations), [(Kind::DateOmitted, "groups[0].dates[0] start_time".into())]);
    assert_eq!(violations[0].related, [format!("performances/{FIRST}")]);

    let moved = house.apply_show(file_of(vec![named(FIRST, at(1, 20, 0)), derived(at(2, 19, 30))])).await;
    assert_eq!((moved.changes[0].is_postponement, moved.changes[0].mailed_seats), (true, 1));
    let first = house.read_date(FIRST).await;
    assert_eq!(first.phases[0].close_time, at(1, 20, 0));
    assert!(first.former_starts[0].full_refund_close_time.is_some());
    assert_eq!(house.apply_show(retimed).await.changes, [], "the new time now names the moved date");

    let mut second_file = file_of(vec![derived(at(3, 19, 30))]);
    second_file.keep_omitted_dates = true;
    assert_eq!(house.apply_show(second_file).await.warnings.len(), 2);
    assert_eq!(house.count_dates().await, 3);
}

#[tokio::test]
async fn correction_gives_no_right_to_a_refund_and_is_needed_to_clear_a_start() {
    let house = House::with_run().await;
    house.sell_seat(FIRST).await;
    let request = edit(v1::Performance::default(), vec![named(FIRST, at(1, 19, 0))]);
    let change =
        house.apply_show(v1::ApplyShowRequest { correction: true, ..request }).await.changes.remove(0);
    assert_eq!((change.is_postponement, change.mailed_seats), (false, 1));
    assert_eq!(house.read_date(FIRST).await.former_starts[0].full_refund_close_time, None);

    let mut cleared = edit(v1::Performance::default(), vec![named(FIRST, None)]);
    cleared.groups[0].stated = mask(&["start_time"]);
    assert_eq!(house.review_show(cleared.clone()).await.violations[0].kind(), Kind::CorrectionNeeded);
    assert_eq!(
        house.apply_show(v1::ApplyShowRequest { correction: true, ..cleared }).await.changes[0].mailed_seats,
        0
    );
    assert_eq!(house.read_date(FIRST).await.start_time, None);
}

#[tokio::test]
async fn two_dates_never_share_a_hall_and_a_start() {
    let house = House::with_run().await;
    let onto_second = edit(v1::Performance::default(), vec![named(FIRST, at(2, 19, 30))]);
    let mut other_title = file_with(|terms| terms.display_name = "Tosca".into());
    (other_title.show, other_title.groups[0].dates) = (None, vec![named("tosca", at(1, 19, 30))]);
    let twice = file_of(vec![
        named(FIRST, None),
        named(SECOND, None),
        derived(at(3, 19, 30)),
        derived(at(3, 19, 30)),
    ]);
    for request in [onto_second, other_title, twice] {
        let violations = house.review_show(request).await.violations;
        assert_eq!(violations.iter().map(v1::Finding::kind).collect::<Vec<_>>(), [Kind::HallTaken]);
    }
    let swap = vec![named(FIRST, at(2, 19, 30)), named(SECOND, at(1, 19, 30))];
    assert_eq!(house.review_show(edit(v1::Performance::default(), swap)).await.violations.len(), 2);
    let day_later = vec![named(FIRST, at(2, 19, 30)), named(SECOND, at(3, 19, 30))];
    house.apply_show(edit(v1::Performance::default(), day_later)).await;
    assert_eq!(house.read_date(FIRST).await.start_time, at(2, 19, 30));
}

#[tokio::test]
async fn start_in_the_same_minute_is_refused_and_a_doubtful_one_gets_a_warning() {
    let house = House::with_run().await;
    let move_to = |start| house.review_show(edit(v1::Performance::default(), vec![named(FIRST, start)]));
    let second_later = at(2, 19, 30).map(|time| Timestamp { seconds: time.seconds + 1, ..time });
    assert_eq!(move_to(second_later).await.violations[0].kind(), Kind::HallTaken);
    let near = move_to(at(2, 20, 0)).await.warnings.remove(0).message;
    assert!(near.starts_with(&format!("is 30 min from that of performances/{SECOND}")), "{near}");
    assert_eq!(move_to(at(2, 20, 30)).await.warnings, []);
    assert_eq!(move_to(Some(from_now(-3_600))).await.warnings[0].message, "is in the past");
}

#[tokio::test]
async fn old_file_keeps_newer_changes() {
    let house = House::with_run().await;
    house.sell_seat(FIRST).await;
    let dearer = v1::Performance { prices: prices(15_000), ..Default::default() };
    house.apply_show(edit(dearer, vec![named(FIRST, at(20, 19, 30))])).await;

    let response = house.apply_show(file_with(|terms| terms.display_name = "Aïda".into())).await;
    let kept =
        ["prices", "start_time"].map(|field| (Kind::ChangedElsewhere, format!("groups[0].dates[0] {field}")));
    assert_eq!(list_findings(&response.warnings), kept);
    let first = house.read_date(FIRST).await;
    assert_eq!((first.display_name.as_str(), first.prices[0].amount_minor), ("Aïda", 15_000));
    assert_eq!((first.start_time, first.phases[0].close_time), (at(20, 19, 30), at(20, 19, 30)));
    assert_eq!(first.former_starts.len(), 1);

    let repriced = file_with(|terms| terms.prices = prices(13_000));
    assert_eq!(list_findings(&house.review_show(repriced.clone()).await.violations), kept[..1]);
    house.apply_show(v1::ApplyShowRequest { overwrite: true, ..repriced }).await;
    let first = house.read_date(FIRST).await;
    assert_eq!((first.start_time, first.prices[0].amount_minor), (at(1, 19, 30), 13_000));
}

#[tokio::test]
async fn old_file_does_not_bring_a_deleted_date_back() {
    let house = House::with_run().await;
    let name = format!("performances/{SECOND}");
    let delete = v1::DeletePerformanceRequest { name, request_id: request_id() };
    house.admin.clone().delete_performance(delete).await.expect("nobody has bought");
    for request in [file(), file_of(vec![derived(at(1, 19, 30)), named(SECOND, at(2, 19, 30))])] {
        let response = house.apply_show(request).await;
        assert_eq!(list_findings(&response.warnings), [(Kind::Unspecified, "groups[0].dates[1] id".into())]);
        assert_eq!((response.changes, house.count_dates().await), (vec![], 1));
    }
}

#[tokio::test]
async fn date_that_has_taken_the_start_of_a_cancelled_one_is_meant() {
    let house = House::with_run().await;
    let name = format!("performances/{SECOND}");
    let cancel = v1::CancelPerformanceRequest { name: name.clone(), ..Default::default() };
    let job = house.admin.clone().cancel_performance(cancel).await.expect("a date").into_inner().job;
    house.follow_job(Some(&v1::Job { name: job, ..Default::default() })).await;
    let mut payments = PaymentsClient::new(house.server.channel());
    let settled = payments.get_settlement(v1::GetSettlementRequest { performance: name }).await;
    assert_eq!(settled.expect("a settlement").into_inner().sellable_capacity, 0);
    house.apply_show(edit(v1::Performance::default(), vec![named(FIRST, at(2, 19, 30))])).await;
    let response = house.apply_show(file_of(vec![derived(at(2, 19, 30))])).await;
    assert_eq!(response.performances, [format!("performances/{FIRST}")]);
}

#[tokio::test]
async fn older_copy_of_a_file_does_not_undo_its_postponement() {
    let house = House::with_run().await;
    house.sell_seat(FIRST).await;
    house.apply_show(file_of(vec![named(FIRST, at(8, 19, 30)), derived(at(2, 19, 30))])).await;
    let violations = house.review_show(file()).await.violations;
    assert_eq!(
        list_findings(&violations),
        [(Kind::ChangedElsewhere, "groups[0].dates[0] start_time".into())]
    );
}

#[tokio::test]
async fn file_can_follow_dates_that_have_moved_onto_each_others_starts() {
    let house = House::with_run().await;
    let day_later = vec![named(FIRST, at(2, 19, 30)), named(SECOND, at(3, 19, 30))];
    house.apply_show(edit(v1::Performance::default(), day_later)).await;
    assert_eq!(house.apply_show(file()).await.changes, []);
    let response = house.apply_show(file_of(vec![derived(at(2, 19, 30)), derived(at(3, 19, 30))])).await;
    assert_eq!((response.changes, response.warnings), (vec![], vec![]));
}

#[tokio::test]
async fn dates_without_a_base_take_a_file_only_as_they_are() {
    let house = House::open().await;
    house.apply_show(v1::ApplyShowRequest { from_file: false, ..file() }).await;
    let repriced = file_with(|terms| terms.prices = prices(13_000));
    let violations = house.review_show(repriced.clone()).await.violations;
    assert_eq!(violations.iter().map(v1::Finding::kind).collect::<Vec<_>>(), [Kind::ChangedElsewhere; 2]);
    assert_eq!(house.apply_show(file()).await.changes, []);
    assert_eq!(house.apply_show(repriced).await.changes.len(), 2);
}

#[tokio::test]
async fn added_date_has_the_usual_terms_and_does_not_block_the_file() {
    let house = House::with_run().await;
    let gala = v1::Performance { display_name: "Gala".into(), prices: prices(50_000), ..Default::default() };
    house.apply_show(edit(gala, vec![named(SECOND, None)])).await;
    let mut request =
        v1::ApplyShowRequest { show: file().show, ..edit(Default::default(), vec![derived(at(3, 19, 30))]) };
    request.groups[0].original = "shows/aida".into();
    house.apply_show(request).await;
    let third = house.read_date(THIRD).await;
    assert_eq!((third.display_name.as_str(), third.prices[0].amount_minor), ("Aida", STALLS_MINOR));
    assert_eq!((third.phases[0].close_time, third.shows), (at(3, 19, 30), vec!["shows/aida".to_owned()]));
    assert_eq!(third.refund_policy.expect("a policy").close_time, at(3, 19, 30));
    house.apply_show(file_of([1, 2, 4].map(|day| derived(at(day, 19, 30))).into())).await;
}

#[tokio::test]
async fn new_time_zone_asks_and_can_keep_the_local_times() {
    let house = House::with_run().await;
    house.sell_seat(FIRST).await;
    let fixed = v1::Performance { companion_release_time: at(1, 12, 0), ..Default::default() };
    house.apply_show(edit(fixed, vec![named(FIRST, None)])).await;
    let venue =
        v1::Venue { name: "venues/opera".into(), time_zone: "Asia/Shanghai".into(), ..Default::default() };
    let request = |zone_change: v1::ZoneChange| v1::ApplyShowRequest {
        venue: Some(v1::StatedVenue {
            venue: Some(venue.clone()),
            stated: None,
            zone_change: zone_change.into(),
        }),
        ..Default::default()
    };
    let violations = house.review_show(request(v1::ZoneChange::Unspecified)).await.violations;
    assert_eq!((violations[0].kind(), violations[0].related.len()), (Kind::ZoneChangeNeeded, 2));
    assert_eq!(house.review_show(request(v1::ZoneChange::KeepInstants)).await.changes.len(), 1);
    house.apply_show(request(v1::ZoneChange::KeepLocalTimes)).await;
    let first = house.read_date(FIRST).await;
    assert_eq!((first.start_time, first.former_starts[0].full_refund_close_time), (at(1, 20, 30), None));
    assert_eq!(first.phases[0].close_time, at(1, 20, 30));
    assert_eq!(first.companion_release_time, at(1, 13, 0), "a fixed time keeps its hour too");

    assert_eq!(house.apply_show(file()).await.changes, []);
    let with_third = file_of([1, 2, 3].map(|day| derived(at(day, 19, 30))).into());
    let violations = house.review_show(with_third).await.violations;
    assert_eq!(list_findings(&violations), [(Kind::ChangedElsewhere, "venue time_zone".into())]);
}

#[tokio::test]
async fn only_the_reviewed_plan_is_applied() {
    let house = House::with_run().await;
    let reprice = |minor, etag: &str| {
        let date = v1::StatedDate { etag: etag.into(), ..named(FIRST, None) };
        edit(v1::Performance { prices: prices(minor), ..Default::default() }, vec![date])
    };
    let (plan_etag, etag) =
        (house.review_show(reprice(13_000, "")).await.plan_etag, house.read_date(FIRST).await.etag);
    house.apply_show(reprice(14_000, &etag)).await;
    for request in [v1::ApplyShowRequest { plan_etag, ..reprice(13_000, "") }, reprice(13_000, &etag)] {
        let (_, reason, _) =
            failure(house.send_show(v1::ApplyShowRequest { request_id: request_id(), ..request }).await);
        assert_eq!(reason, Reason::EtagMismatch);
    }
    assert_eq!(house.read_date(FIRST).await.prices[0].amount_minor, 14_000);
}

#[tokio::test]
async fn killed_node_finishes_a_long_run() {
    let house = House::build(Plan::default().with("EARLYBIRD_JOBS__LEASE", "1s")).await;
    let request = v1::ApplyShowRequest {
        request_id: request_id(),
        ..file_of((1..=600).map(|day| derived(at(day, 19, 30))).collect())
    };
    let job = house.send_show(request.clone()).await.expect("a good run").job;
    let house = house.kill_and_restart().await;
    let retried = house.send_show(request.clone()).await.expect("the first job");
    assert_eq!((retried.changes, retried.warnings), (vec![], vec![]));
    assert_eq!(retried.job.map(|job| job.name), job.clone().map(|job| job.name));
    assert_eq!(house.follow_job(job.as_ref()).await.state(), State::Succeeded);
    assert_eq!((house.count_dates().await, house.review_show(request).await.changes), (600, vec![]));
}

#[tokio::test]
async fn next_request_publishes_the_drafts_of_a_stopped_job() {
    let house = House::open().await;
    let request = file_of((1..=600).map(|day| derived(at(day, 19, 30))).collect());
    let job = house.send_show(v1::ApplyShowRequest { request_id: request_id(), ..request.clone() }).await;
    let job = job.expect("a good run").job;
    eventually("some drafts exist", async || (house.count_dates().await > 0).then_some(())).await;
    let name = job.as_ref().expect("a job").name.clone();
    JobsClient::new(house.server.channel()).cancel_job(v1::CancelJobRequest { name }).await.expect("the job");
    house.follow_job(job.as_ref()).await;
    house.apply_show(request).await;
    let page = v1::ListPerformancesRequest { page_size: 1_000, ..Default::default() };
    let page = CatalogClient::new(house.server.channel())
        .list_performances(page)
        .await
        .expect("a page")
        .into_inner();
    assert_eq!(page.performances.iter().filter(|date| !date.draft && !date.shows.is_empty()).count(), 600);
}
