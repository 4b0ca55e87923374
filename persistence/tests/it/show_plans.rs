//! The tables of `ApplyShow`.

use bytes::Bytes;
use earlybird_persistence::{
    AppliedFileRow, Fingerprint, JobEnd, JobId, LastShowJob, NewJob, ShowJobOutcome, UnixMillis,
};

use crate::support::{Fixture, request_id};

const NOW: UnixMillis = UnixMillis(1_700_000_000_000);
const KIND: &str = "apply-show";
const PARTS: [Bytes; 2] = [Bytes::from_static(b"first\0"), Bytes::from_static(b"second")];

fn job_id(number: u8) -> JobId {
    format!("job-{number}").into()
}

fn job(number: u8) -> NewJob {
    let request = Some((request_id(number), Fingerprint(1_000)));
    NewJob { id: job_id(number), kind: KIND.into(), arguments: "{}".into(), request, created_at: NOW }
}

async fn create(fixture: &Fixture, job: &NewJob, organiser: &str, after: Option<u8>) -> ShowJobOutcome {
    fixture.store.create_show_job(job, organiser, after.map(job_id).as_ref(), &PARTS).await.unwrap()
}

pub(crate) async fn applied_files_are_replaced_and_read_by_name(fixture: &Fixture) {
    let store = &fixture.store;
    let name = |number: u32| format!("performances/가-{number:05}");
    let row =
        |number: u32, byte: u8| AppliedFileRow { name: name(number).into(), body: vec![0, byte].into() };
    store.put_applied_files(&[]).await.unwrap();
    store.put_applied_files(&Vec::from_iter((0..2_500).map(|number| row(number, 1)))).await.unwrap();
    store.put_applied_files(&[row(7, 2), row(7, 3)]).await.unwrap();

    let names = Vec::from_iter((1..25_000).chain([7]).map(name));
    let mut found = store.applied_files(&names).await.unwrap();
    found.sort_by(|first, second| first.name.cmp(&second.name));
    assert!(found.into_iter().eq((1..2_500).map(|number| row(number, if number == 7 { 3 } else { 1 }))));
    assert_eq!(store.applied_files(&[]).await.unwrap(), []);
}

pub(crate) async fn show_job_follows_the_ended_last_job_of_its_organiser(fixture: &Fixture) {
    use ShowJobOutcome::{Created, Outdated, Replayed, RequestIdReused};
    let store = &fixture.store;
    assert_eq!(store.last_show_job("").await.unwrap(), None);
    assert_eq!(create(fixture, &job(1), "", Some(9)).await, Outdated);
    assert_eq!(create(fixture, &job(1), "", None).await, Created);
    assert_eq!(store.last_show_job("").await.unwrap(), Some(LastShowJob { id: job_id(1), is_open: true }));

    let first = store.job(&job_id(1)).await.unwrap().unwrap();
    let retry = NewJob { id: job_id(2), ..job(1) };
    assert_eq!(create(fixture, &retry, "", Some(1)).await, Replayed(first));
    let other = NewJob { request: Some((request_id(1), Fingerprint(2_000))), ..retry };
    assert_eq!(create(fixture, &other, "", Some(1)).await, RequestIdReused);
    for after in [None, Some(1)] {
        assert_eq!(create(fixture, &job(2), "", after).await, Outdated);
    }
    assert_eq!(store.job(&job_id(2)).await.unwrap(), None);
    assert_eq!(store.show_plan_part(&job_id(2), 0).await.unwrap(), None);
    assert_eq!(create(fixture, &job(3), "blue", None).await, Created);

    store.cancel_job(&job_id(1), NOW).await.unwrap();
    assert_eq!(store.prune_jobs(NOW, 10).await.unwrap(), 1);
    assert_eq!(store.last_show_job("").await.unwrap(), Some(LastShowJob { id: job_id(1), is_open: false }));
    assert_eq!(create(fixture, &job(2), "", None).await, Outdated);
    assert_eq!(create(fixture, &job(2), "", Some(1)).await, Created);
}

pub(crate) async fn of_racing_show_jobs_one_is_created(fixture: &Fixture) {
    let mut last = None;
    for round in 0..10 {
        let numbers = [2 * round + 1, 2 * round + 2];
        let jobs = numbers.map(job);
        let outcomes = tokio::join!(create(fixture, &jobs[0], "", last), create(fixture, &jobs[1], "", last));
        let winner = match outcomes {
            (ShowJobOutcome::Created, ShowJobOutcome::Outdated) => numbers[0],
            (ShowJobOutcome::Outdated, ShowJobOutcome::Created) => numbers[1],
            other => panic!("{other:?}"),
        };
        fixture.store.cancel_job(&job_id(winner), NOW).await.unwrap();
        last = Some(winner);
    }
}

pub(crate) async fn plan_is_deleted_when_its_job_ends(fixture: &Fixture) {
    let store = &fixture.store;
    let part = async |number: u8, index: u32| store.show_plan_part(&job_id(number), index).await.unwrap();
    create(fixture, &job(1), "", None).await;
    assert_eq!((part(1, 1).await, part(1, 2).await), (Some(PARTS[1].clone()), None));
    store.cancel_job(&job_id(1), NOW).await.unwrap();
    assert_eq!(part(1, 1).await, None);

    for (number, end) in [(2, JobEnd::Succeeded), (3, JobEnd::Failed("no".into())), (4, JobEnd::Cancelled)] {
        create(fixture, &job(number), "", Some(number - 1)).await;
        let held = store.take_job(&[KIND], &"node-a".into(), NOW, NOW, None).await.unwrap().unwrap();
        store.cancel_job(&job_id(number), NOW).await.unwrap();
        assert_eq!(part(number, 0).await, Some(PARTS[0].clone()), "a running job keeps its plan");
        assert!(store.end_job(&held, &end, NOW).await.unwrap());
        assert_eq!((part(number, 0).await, part(number, 1).await), (None, None));
    }
}
