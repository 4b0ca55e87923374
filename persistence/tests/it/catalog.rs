//! Venues and performances: created once per request id (I8), read and listed.

use earlybird_persistence::{
    AdminCallRow, AppendBatch, CancellationRow, CreateOutcome, PerformanceChangesRow, StoreError, UnixMillis,
};

use crate::support::{Fixture, assert_conflict, assert_invalid, performance, venue};

pub(crate) async fn a_venue_is_created_once(fixture: &Fixture) {
    let store = &fixture.store;
    let hall = venue("hall", 1, 11);
    assert_eq!(store.create_venue(&hall).await.unwrap(), CreateOutcome::Created);
    assert_eq!(store.create_venue(&hall).await.unwrap(), CreateOutcome::Replayed(hall.clone()));
    // The stored answer counts, whatever the repetition says of the time.
    let mut later = hall.clone();
    later.created_at.0 += 5;
    assert_eq!(store.create_venue(&later).await.unwrap(), CreateOutcome::Replayed(hall.clone()));
    assert_eq!(store.create_venue(&venue("hall", 1, 12)).await.unwrap(), CreateOutcome::RequestIdReused);
    assert_eq!(store.create_venue(&venue("barn", 1, 12)).await.unwrap(), CreateOutcome::RequestIdReused);
    assert_eq!(store.create_venue(&venue("hall", 2, 11)).await.unwrap(), CreateOutcome::AlreadyExists);
    assert_eq!(store.venue(&"hall".into()).await.unwrap(), Some(hall));
    assert_eq!(store.venue(&"barn".into()).await.unwrap(), None);
}

pub(crate) async fn a_performance_is_created_once(fixture: &Fixture) {
    let store = &fixture.store;
    store.create_venue(&venue("hall", 1, 11)).await.unwrap();
    let night = performance("night", "hall", 2, u64::MAX);
    assert_eq!(store.create_performance(&night).await.unwrap(), CreateOutcome::Created);
    assert_eq!(store.create_performance(&night).await.unwrap(), CreateOutcome::Replayed(night.clone()));
    let other = performance("night", "hall", 2, 0);
    assert_eq!(store.create_performance(&other).await.unwrap(), CreateOutcome::RequestIdReused);
    let other = performance("night", "hall", 3, 0);
    assert_eq!(store.create_performance(&other).await.unwrap(), CreateOutcome::AlreadyExists);
    assert_eq!(store.performance(&"night".into()).await.unwrap(), Some(night));
    assert_eq!(store.performance(&"day".into()).await.unwrap(), None);
}

pub(crate) async fn a_performance_needs_its_venue(fixture: &Fixture) {
    let created = fixture.store.create_performance(&performance("night", "nowhere", 1, 1)).await;
    assert!(matches!(created, Err(StoreError::Invalid { .. })), "{created:?}");
}

pub(crate) async fn performances_are_created_in_one_transaction(fixture: &Fixture) {
    use CreateOutcome::{AlreadyExists, Created, Replayed};
    let store = &fixture.store;
    store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    let (day, night) = (performance("day", "hall", 2, 1), performance("night", "hall", 3, 1));
    let refused = store.create_performances(&[day.clone(), performance("noon", "nowhere", 4, 1)]).await;
    assert!(matches!(refused, Err(StoreError::Invalid { .. })), "{refused:?}");
    assert_eq!(store.performance(&day.id).await.unwrap(), None);

    store.create_performance(&night).await.unwrap();
    let batch = [night.clone(), day.clone(), performance("day", "hall", 5, 1)];
    assert_eq!(store.create_performances(&batch).await.unwrap(), [Replayed(night), Created, AlreadyExists]);
    assert_eq!(store.performance(&day.id).await.unwrap(), Some(day));
}

pub(crate) async fn venues_are_listed_by_id(fixture: &Fixture) {
    let store = &fixture.store;
    for (request, id) in ["b", "B", "a-2", "a", "가"].iter().enumerate() {
        store.create_venue(&venue(id, request as u8, 1)).await.unwrap();
    }
    let mut seen = Vec::new();
    loop {
        let page = store.list_venues(seen.last(), 2).await.unwrap();
        seen.extend(page.iter().cloned());
        if page.len() < 2 {
            break;
        }
    }
    // By bytes, in every store and locale.
    assert_eq!(seen, ["B", "a", "a-2", "b", "가"].map(Into::into));
}

pub(crate) async fn a_venue_has_one_summary(fixture: &Fixture) {
    let (store, hall) = (&fixture.store, "hall".into());
    assert!(store.put_venue_summary(&hall, b"early").await.is_err(), "there is no such venue");
    store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    assert_eq!(store.venue_summary(&hall).await.unwrap(), None);
    for body in [&b"first"[..], b"second\0"] {
        store.put_venue_summary(&hall, body).await.unwrap();
        assert_eq!(store.venue_summary(&hall).await.unwrap().as_deref(), Some(body));
    }
}

pub(crate) async fn performances_are_listed_by_id(fixture: &Fixture) {
    let store = &fixture.store;
    store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    for (request, id) in ["c", "a", "b"].iter().enumerate() {
        store.create_performance(&performance(id, "hall", request as u8, 1)).await.unwrap();
    }
    let ids = |page: Vec<earlybird_persistence::PerformanceRow>| {
        page.iter().map(|row| row.id.to_string()).collect::<Vec<_>>()
    };
    assert_eq!(ids(store.list_performances(None, 2).await.unwrap()), ["a", "b"]);
    assert_eq!(ids(store.list_performances(Some(&"b".into()), 2).await.unwrap()), ["c"]);
    assert_eq!(ids(store.list_performances(Some(&"c".into()), 2).await.unwrap()), [""; 0]);
}

pub(crate) async fn performances_are_found_with_their_cancellations_and_ordered_seats(fixture: &Fixture) {
    let (store, writer) = (&fixture.store, fixture.writer(5).await);
    store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    for (id, request) in [("a", 2), ("b", 3), ("c", 4)] {
        store.create_performance(&performance(id, "hall", request, 1)).await.unwrap();
    }
    store.append(&writer.seats("a", 1, &[(7, 1), (7, 2)])).await.unwrap();
    let (cancelled_at, cancelled_by, reason) = (UnixMillis(1), "ops".into(), "ill".into());
    let cancellation = CancellationRow { performance: "c".into(), cancelled_at, cancelled_by, reason };
    store.note_cancellation(&cancellation).await.unwrap();
    let found = store.find_performances(&["c", "missing", "a"].map(Into::into)).await.unwrap();
    let facts = found.iter().map(|facts| (facts.row.id.as_str(), facts.is_cancelled, facts.ordered_seats));
    assert_eq!(Vec::from_iter(facts), [("a", false, 2), ("c", true, 0)]);
}

pub(crate) async fn a_cancellation_is_noted_once(fixture: &Fixture) {
    let store = &fixture.store;
    let row = |id: &str, at: u64, reason: &str| CancellationRow {
        performance: id.into(),
        cancelled_at: UnixMillis(at),
        cancelled_by: "ops".into(),
        reason: reason.into(),
    };
    for row in [row("b", 5, "fire"), row("b", 6, ""), row("d", 7, ""), row("B", 8, "")] {
        store.note_cancellation(&row).await.unwrap();
    }
    let between =
        async |first: &str, last: &str| store.cancellations(&first.into(), &last.into()).await.unwrap();
    assert_eq!(between("a", "d").await, [row("b", 5, "fire"), row("d", 7, "")]);
    assert_eq!(between("b", "b").await, [row("b", 5, "fire")]);
    assert_eq!(between("c", "c").await, []);
}

pub(crate) async fn a_performance_changes_with_its_journal(fixture: &Fixture) {
    let (store, writer) = (&fixture.store, fixture.writer(5).await);
    let row =
        |id: &str, body: &'static [u8]| PerformanceChangesRow { performance: id.into(), body: body.into() };
    let append = async |id: &str, first: u64, last: u64, performance_changes: Vec<PerformanceChangesRow>| {
        store.append(&AppendBatch { performance_changes, ..writer.batch(id, first, last) }).await
    };
    append("b", 1, 1, vec![row("b", b"paused")]).await.unwrap();
    append("b", 2, 3, vec![row("b", b"goes on"), row("b", &[0, 255])]).await.unwrap();
    append("d", 1, 1, vec![row("d", b"")]).await.unwrap();
    // What is not in the journal has not happened.
    assert_conflict(append("b", 3, 3, vec![row("b", b"late")]).await);
    assert_invalid(append("b", 4, 4, vec![row("c", b"of another")]).await);
    let between =
        async |first: &str, last: &str| store.performance_changes(&first.into(), &last.into()).await.unwrap();
    assert_eq!(between("a", "d").await, [row("b", &[0, 255]), row("d", b"")]);
    assert_eq!(between("c", "c").await, []);
}

pub(crate) async fn what_administrators_change_is_listed_latest_first(fixture: &Fixture) {
    let store = &fixture.store;
    let call = |at: u64, outcome: &str| AdminCallRow {
        called_at: UnixMillis(at),
        caller: "ops".into(),
        address: "192.0.2.7".into(),
        method: "Admin/BlockSeats".into(),
        request: "performance: performances/a, seats: 1".into(),
        outcome: outcome.into(),
    };
    for call in [call(5, "OK"), call(9, "SEAT_NOT_FREE"), call(7, "OK")] {
        store.add_admin_call(&call).await.unwrap();
    }
    let page = store.list_admin_calls(None, 2).await.unwrap();
    let last = page[1].0;
    assert_eq!(
        page.into_iter().map(|(_, call)| call).collect::<Vec<_>>(),
        [call(7, "OK"), call(9, "SEAT_NOT_FREE")]
    );
    let rest = store.list_admin_calls(Some(last), 2).await.unwrap();
    assert_eq!(rest.into_iter().map(|(_, call)| call).collect::<Vec<_>>(), [call(5, "OK")]);
}

pub(crate) async fn racing_creations_create_once(fixture: &Fixture) {
    let racers = (0..8).map(|_| {
        let store = fixture.store.clone();
        tokio::spawn(async move { store.create_venue(&venue("hall", 1, 11)).await.unwrap() })
    });
    let mut created = 0;
    for racer in racers.collect::<Vec<_>>() {
        match racer.await.unwrap() {
            CreateOutcome::Created => created += 1,
            CreateOutcome::Replayed(row) => assert_eq!(row, venue("hall", 1, 11)),
            other => panic!("{other:?}"),
        }
    }
    assert_eq!(created, 1);
}

pub(crate) async fn the_clock_is_of_this_time(fixture: &Fixture) {
    let here = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap().as_millis() as u64;
    let there = fixture.store.now().await.unwrap().0;
    assert!(there.abs_diff(here) < 10_000, "the store says {there}, this machine {here}");
}
