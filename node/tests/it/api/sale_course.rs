//! Waitlists and offers at the end of a sale, in a pause, and when a waiter is erased.

use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::jobs_client::JobsClient;
use earlybird_proto::{Reason, time, v1};
use prost::Message as _;

use super::house::*;
use super::updating::update;
use crate::support::run;

/// Stops the node and audits its store.
pub(super) async fn assert_clean_audit(house: &mut House) {
    house.server.sigterm();
    assert!(house.server.ended().await.success());
    let audit = run(&["audit", "--store", &house.server.store()]).await;
    assert!(audit.status.success(), "{}", String::from_utf8_lossy(&audit.stdout));
}

async fn holds_of(house: &House, buyer: &str) -> Vec<v1::Hold> {
    let list = v1::ListHoldsRequest { parent: NAME.into(), buyer_id: buyer.into() };
    house.seating.clone().list_holds(list).await.expect("a list").into_inner().holds
}

/// Ann holds seat 0, and bob waits for it.
async fn hold_with_waiter(house: &House) -> v1::Hold {
    let hold = house.hold("ann", &[0]).await.expect("a free seat");
    house.waitlist.clone().join_waitlist(join_request("bob", 0)).await.expect("it is taken");
    hold
}

async fn release(house: &House, hold: &v1::Hold) {
    house.seating.clone().release_hold(release_request(hold)).await.expect("it lives");
}

async fn move_start(house: &House, start_time: prost_types::Timestamp) -> v1::Performance {
    let moved = v1::Performance { start_time: Some(start_time), ..Default::default() };
    update(house, moved, &["start_time"]).await.expect("valid terms")
}

async fn read_changes(house: &House) -> Vec<v1::Change> {
    let mut client = ChangesClient::new(house.server.channel());
    let mut stream =
        client.read_changes(v1::ReadChangesRequest::default()).await.expect("a stream").into_inner();
    let mut changes = Vec::new();
    while let Some(message) = stream.message().await.expect("the stream goes on") {
        changes
            .extend(message.changes.into_iter().map(|change| v1::Change::decode(change).expect("a change")));
    }
    changes
}

fn unix_ms(at: Option<prost_types::Timestamp>) -> u64 {
    time::unix_ms(&at.expect("a time"))
}

#[tokio::test]
async fn closed_sale_makes_no_offer_until_it_reopens() {
    let mut house = House::open().await;
    let hold = hold_with_waiter(&house).await;
    let phase = |closes_s| v1::Performance { phases: vec![general(-3_600, closes_s)], ..Default::default() };
    update(&house, phase(-60), &["phases"]).await.unwrap();
    release(&house, &hold).await;
    assert_eq!(holds_of(&house, "bob").await, []);

    house = house.kill_and_restart().await;
    update(&house, phase(3_600), &["phases"]).await.unwrap();
    assert_eq!(failure(house.hold("cat", &[0]).await).1, Reason::SeatTaken);
    assert!(holds_of(&house, "bob").await[0].offer);
    assert_clean_audit(&mut house).await;
}

#[tokio::test]
async fn phase_that_closes_at_the_start_follows_it() {
    let (first, last) = (presale(-3_600, -60), general(-60, 3_600));
    let phases = vec![first.clone(), last.clone()];
    let house = House::build(Plan { phases: phases.clone(), ..Plan::default() }).await;
    assert_eq!(move_start(&house, last.close_time.unwrap()).await.phases, phases);
    for start in [from_now(600), from_now(5_000)] {
        let moved = move_start(&house, start).await;
        let last = v1::SalePhase { close_time: Some(start), ..last.clone() };
        assert_eq!(moved.phases, [first.clone(), last]);
        assert_eq!(moved.refund_policy.unwrap().close_time, Some(start));
    }
}

#[tokio::test]
async fn postponed_performance_takes_its_door_sale_along() {
    let last = general(-60, 3_600);
    let door = v1::SalePhase { open_time: last.close_time, ..general(0, 5_400) };
    let house = House::build(Plan { phases: vec![last.clone(), door.clone()], ..Plan::default() }).await;
    let next_day = |at: Option<prost_types::Timestamp>| time::timestamp(unix_ms(at) + 86_400_000);
    move_start(&house, last.close_time.unwrap()).await;
    let moved = move_start(&house, next_day(last.close_time)).await;
    let times: Vec<_> = moved.phases.iter().map(|phase| (phase.open_time, phase.close_time)).collect();
    let (start, end) = (Some(next_day(last.close_time)), Some(next_day(door.close_time)));
    assert_eq!(times, [(last.open_time, start), (start, end)]);
}

#[tokio::test]
async fn changes_give_the_deadlines_of_holds_that_wait() {
    let house = House::open().await;
    let untouched = house.hold("cat", &[1]).await.unwrap();
    let hold = hold_with_waiter(&house).await;
    let pause = v1::PauseSaleRequest {
        performance: NAME.into(),
        holds_wait: true,
        request_id: request_id(),
        ..Default::default()
    };
    let later_than = async |at: Option<prost_types::Timestamp>| {
        let has_passed =
            async || (unix_ms(holds_of(&house, "cat").await[0].server_time) > unix_ms(at)).then_some(());
        eventually("the server's clock advances", has_passed).await;
    };
    later_than(hold.server_time).await;
    house.admin.clone().pause_sale(pause).await.unwrap();
    later_than(holds_of(&house, "cat").await[0].server_time).await;
    let extension = extend_request(&hold);
    let extended = house.seating.clone().extend_hold(extension.clone()).await.unwrap().into_inner();
    release(&house, &hold).await;
    let resume = v1::ResumeSaleRequest { performance: NAME.into(), request_id: request_id() };
    house.admin.clone().resume_sale(resume).await.unwrap();

    let changes = read_changes(&house).await;
    let find = |kind: Type| changes.iter().find(|change| change.r#type() == kind).unwrap();
    let (paused, offered, resumed) = (find(Type::Paused), find(Type::Offered), find(Type::Resumed));
    assert!(paused.holds_wait);
    assert_eq!(find(Type::Extended).expire_time, extended.expire_time);
    let shift = time::duration_ms(&resumed.hold_shift.unwrap()).cast_unsigned();
    assert_eq!(unix_ms(holds_of(&house, "cat").await[0].expire_time), unix_ms(untouched.expire_time) + shift);
    let since_offer = unix_ms(resumed.change_time) - unix_ms(offered.change_time);
    assert_eq!(
        unix_ms(holds_of(&house, "bob").await[0].expire_time),
        unix_ms(offered.expire_time) + since_offer
    );
    let repeated = house.seating.clone().extend_hold(extension).await.unwrap().into_inner();
    assert_eq!(repeated.expire_time, extended.expire_time);
}

#[tokio::test]
async fn repeated_extension_of_a_released_offer_gets_the_first_answer() {
    let house = House::open().await;
    release(&house, &hold_with_waiter(&house).await).await;
    let offer = holds_of(&house, "bob").await.remove(0);
    let extension = extend_request(&offer);
    // An extension in the offer's first millisecond adds no time, and is refused.
    let extend = async || house.seating.clone().extend_hold(extension.clone()).await.ok();
    let first = eventually("the offer is extended", extend).await.into_inner();
    release(&house, &offer).await;
    let house = house.kill_and_restart().await;
    let again = house.seating.clone().extend_hold(extension).await.unwrap().into_inner();
    assert!(again.offer);
    assert_eq!(v1::Hold { server_time: first.server_time, remaining: first.remaining, ..again }, first);
}

#[tokio::test]
async fn erasing_a_waiter_ends_the_waitlist_entry() {
    let mut house = House::open().await;
    let hold = hold_with_waiter(&house).await;
    house.waitlist.clone().join_waitlist(join_request("cat", 0)).await.unwrap();
    let mut jobs = JobsClient::new(house.server.channel());
    let arguments = [("buyer".to_owned(), "bob".to_owned())].into();
    let start = v1::StartJobRequest { kind: "buyer-erasure".into(), arguments, request_id: request_id() };
    let get = v1::GetJobRequest { name: jobs.start_job(start).await.unwrap().into_inner().name };
    let job = eventually("the job ends", async || {
        let job = jobs.get_job(get.clone()).await.ok()?.into_inner();
        (!matches!(job.state(), v1::job::State::Pending | v1::job::State::Running)).then_some(job)
    })
    .await;
    assert_eq!(job.state(), v1::job::State::Succeeded, "{job:?}");
    release(&house, &hold).await;
    assert!(holds_of(&house, "cat").await[0].offer);
    assert!(read_changes(&house).await.iter().all(|change| change.buyer_id != "bob"));
    assert_clean_audit(&mut house).await;
}
