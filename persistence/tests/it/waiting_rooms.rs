//! Waiting rooms: settings, joined performances, and the fenced log.

use bytes::Bytes;
use earlybird_persistence::{
    AppendError, BuyerId, Epoch, Incarnation, NewWaitingRoom, ROOM_BATCH_BYTES_MAX, ROOM_PERFORMANCES_MAX,
    RoomBatch, RoomJoinOutcome, RoomLogCursor, RoomLogId, RoomUpdateOutcome, Sequence, Store, StoreError,
    UnixMillis, WaitingRoomId, WaitingRoomRow,
};
use tokio::task::JoinSet;

use crate::support::{Fixture, Writer, assert_conflict, assert_fenced, assert_invalid};

pub(crate) fn room(id: &str, organiser: &str) -> NewWaitingRoom {
    let settings = Bytes::from_static(b"\0first");
    NewWaitingRoom { id: id.into(), organiser: organiser.into(), settings, created_at: UnixMillis(7) }
}

pub(crate) fn batch(sequence: u64, buyers: &[&str]) -> RoomBatch {
    let buyers = buyers.iter().map(|buyer| Some((*buyer).into())).collect();
    RoomBatch { sequence: Sequence(sequence), buyers, body: Bytes::from_static(b"\0\xffbody") }
}

pub(crate) async fn create(store: &dyn Store, id: &str) -> RoomLogId {
    store.create_waiting_room(&room(id, "")).await.unwrap().log
}

pub(crate) async fn append(
    store: &dyn Store,
    writer: Writer,
    log: RoomLogId,
    batch: &RoomBatch,
) -> Result<(), AppendError> {
    store.append_room_batch(log, (writer.bucket, writer.epoch, writer.run), batch).await
}

async fn read_pages(store: &dyn Store, log: RoomLogId) -> Vec<Vec<RoomBatch>> {
    let (mut pages, mut after) = (Vec::new(), Sequence::NONE);
    loop {
        let page = store.room_batches(log, after).await.unwrap();
        let Some(last) = page.last() else { return pages };
        after = last.sequence;
        pages.push(page);
    }
}

pub(crate) async fn read_log(store: &dyn Store, log: RoomLogId) -> Vec<RoomBatch> {
    read_pages(store, log).await.concat()
}

async fn erase(store: &dyn Store, buyer: &str) {
    let mut cursor = Some(RoomLogCursor::default());
    while let Some(after) = cursor {
        cursor = store.erase_in_room_logs(&buyer.into(), after).await.unwrap();
    }
}

async fn count_pruning_steps(store: &dyn Store) -> usize {
    let mut steps = 0;
    while store.prune_room_logs().await.unwrap() {
        steps += 1;
    }
    steps
}

pub(crate) async fn room_is_created_once_and_listed_by_organiser(fixture: &Fixture) {
    let store = &*fixture.store;
    let first = store.create_waiting_room(&room("opera--b", "opera")).await.unwrap();
    assert_eq!((first.version, &first.settings[..], first.created_at), (1, &b"\0first"[..], UnixMillis(7)));
    let other = NewWaitingRoom { settings: Bytes::new(), ..room("opera--b", "opera") };
    assert_eq!(store.create_waiting_room(&other).await.unwrap(), first);
    assert_eq!(store.waiting_room(&first.id).await.unwrap(), Some(first));
    assert_eq!(store.waiting_room(&"none".into()).await.unwrap(), None);

    store.create_waiting_room(&room("opera--a", "opera")).await.unwrap();
    create(store, "gala").await;
    let list = async |organiser: Option<&str>, after: Option<&str>, limit| -> Vec<String> {
        let rooms = store.list_waiting_rooms(organiser, after.map(WaitingRoomId::from).as_ref(), limit).await;
        rooms.unwrap().iter().map(|room| room.id.to_string()).collect()
    };
    assert_eq!(list(None, None, 2).await, ["gala", "opera--a"]);
    assert_eq!(list(None, Some("opera--a"), 2).await, ["opera--b"]);
    assert_eq!(list(Some("opera"), None, 9).await, ["opera--a", "opera--b"]);
    assert_eq!(list(Some(""), None, 9).await, ["gala"]);
}

pub(crate) async fn room_settings_change_once_for_each_version(fixture: &Fixture) {
    let store = &*fixture.store;
    let first = store.create_waiting_room(&room("gala", "")).await.unwrap();
    let (log, second) = (first.log, WaitingRoomRow { version: 2, settings: "second".into(), ..first });
    for _ in 0..2 {
        let updated = store.update_waiting_room(log, 1, b"second").await.unwrap();
        assert_eq!(updated, RoomUpdateOutcome::Updated(second.clone()));
    }
    for version in [1, 3, u64::MAX] {
        let refused = store.update_waiting_room(log, version, b"other").await.unwrap();
        assert_eq!(refused, RoomUpdateOutcome::Outdated(second.clone()));
    }
}

pub(crate) async fn racing_performances_join_a_room_up_to_its_limit(fixture: &Fixture) {
    let store = &fixture.store;
    let id = WaitingRoomId::from("gala");
    assert_eq!(store.join_waiting_room(&id, &"a".into(), "").await.unwrap(), RoomJoinOutcome::NotFound);
    create(&**store, "gala").await;
    let foreign = store.join_waiting_room(&id, &"opera--a".into(), "opera").await.unwrap();
    assert_eq!(foreign, RoomJoinOutcome::OtherOrganiser);

    let mut racers = JoinSet::new();
    for racer in 0..2 {
        let (store, id) = (store.clone(), id.clone());
        racers.spawn(async move {
            let mut joined = Vec::new();
            for number in 0..ROOM_PERFORMANCES_MAX / 2 + 2 {
                let performance = format!("p{racer}-{number}").into();
                match store.join_waiting_room(&id, &performance, "").await.unwrap() {
                    RoomJoinOutcome::Joined => joined.push(performance),
                    refused => assert_eq!(refused, RoomJoinOutcome::Full),
                }
            }
            joined
        });
    }
    let mut joined = racers.join_all().await.concat();
    assert_eq!(store.join_waiting_room(&id, &joined[0], "").await.unwrap(), RoomJoinOutcome::Joined);
    let mut stored = store.waiting_room(&id).await.unwrap().unwrap();
    joined.sort();
    stored.performances.sort();
    assert_eq!((joined.len(), stored.version), (ROOM_PERFORMANCES_MAX, 1));
    assert_eq!(stored.performances, joined);
}

pub(crate) async fn room_log_is_fenced_by_epoch_and_run(fixture: &Fixture) {
    let (store, old) = (&*fixture.store, fixture.writer(5).await);
    let log = create(store, "gala").await;
    let first = batch(1, &["ann"]);
    assert_fenced(append(store, Writer { run: Incarnation(old.run.0 + 1), ..old }, log, &first).await, &[5]);
    assert_fenced(append(store, Writer { epoch: Epoch(old.epoch.0 + 1), ..old }, log, &first).await, &[5]);
    append(store, old, log, &first).await.unwrap();

    let new = fixture.writer(5).await;
    let second = batch(2, &["ben"]);
    assert_fenced(append(store, old, log, &second).await, &[5]);
    append(store, new, log, &second).await.unwrap();
    assert_fenced(append(store, old, log, &second).await, &[5]);
    // A repeat of its own stored batch tells the former owner the truth.
    append(store, old, log, &first).await.unwrap();
    assert_eq!(read_log(store, log).await, [first, second]);
}

pub(crate) async fn room_log_takes_a_repeat_but_no_gap_and_no_other_batch(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    let log = create(store, "gala").await;
    assert_conflict(append(store, writer, log, &batch(2, &["ann"])).await);
    let batches = [batch(1, &["ann", "벤"]), RoomBatch { body: Bytes::new(), ..batch(2, &[]) }];
    for batch in batches.iter().chain(&batches) {
        append(store, writer, log, batch).await.unwrap();
    }
    let other_body = RoomBatch { body: "other".into(), ..batches[0].clone() };
    for refused in [batch(4, &["eve"]), batch(1, &["ann", "eve"]), batch(1, &["ann"]), other_body] {
        assert_conflict(append(store, writer, log, &refused).await);
    }
    assert_invalid(append(store, writer, log, &batch(0, &["eve"])).await);
    assert_invalid(append(store, writer, log, &batch(3, &[""])).await);
    let large = RoomBatch { body: vec![0; ROOM_BATCH_BYTES_MAX].into(), ..batch(3, &["eve"]) };
    assert!(matches!(append(store, writer, log, &large).await, Err(AppendError::TooLarge { .. })));
    assert_eq!(read_log(store, log).await, batches);
}

pub(crate) async fn million_entrants_are_read_and_deleted_in_pages(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    let (log, kept) = (create(store, "gala").await, create(store, "kept").await);
    append(store, writer, kept, &batch(1, &["ann"])).await.unwrap();
    let entrants = |sequence: u64| {
        let ids = (0..4_000).map(|place| Some(BuyerId::from(format!("buyer-{sequence:04}-{place:04}"))));
        RoomBatch { buyers: ids.collect(), ..batch(sequence, &[]) }
    };
    let batches: Vec<RoomBatch> = (1..=250).map(entrants).collect();
    for batch in &batches {
        append(store, writer, log, batch).await.unwrap();
    }
    let pages = read_pages(store, log).await;
    assert_eq!(pages.len(), 15, "17 batches of 64 kB fill a page");
    assert!(pages.iter().flatten().eq(&batches));

    store.delete_waiting_room(log).await.unwrap();
    assert_eq!(count_pruning_steps(store).await, pages.len() + 1, "the last step removes the room's row");
    assert_eq!(read_log(store, log).await, []);
    assert_eq!(read_log(store, kept).await, [batch(1, &["ann"])]);
}

pub(crate) async fn recreated_room_has_a_new_log(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    let old = create(store, "gala").await;
    append(store, writer, old, &batch(1, &["ann"])).await.unwrap();
    store.join_waiting_room(&"gala".into(), &"a".into(), "").await.unwrap();
    store.delete_waiting_room(old).await.unwrap();
    assert_eq!(store.list_waiting_rooms(None, None, 9).await.unwrap(), []);

    let new = store.create_waiting_room(&room("gala", "")).await.unwrap();
    assert!(new.log != old && new.performances.is_empty());
    assert_eq!(read_log(store, new.log).await, []);
    append(store, writer, new.log, &batch(1, &["ben"])).await.unwrap();
    // Late calls for the old room.
    assert_conflict(append(store, writer, old, &batch(2, &["eve"])).await);
    assert_eq!(store.update_waiting_room(old, 1, b"late").await.unwrap(), RoomUpdateOutcome::NotFound);
    store.delete_waiting_room(old).await.unwrap();
    assert_eq!(count_pruning_steps(store).await, 2);
    assert_conflict(append(store, writer, old, &batch(1, &["eve"])).await);
    assert_eq!(store.waiting_room(&new.id).await.unwrap().as_ref(), Some(&new));
    assert_eq!(read_log(store, new.log).await, [batch(1, &["ben"])]);

    store.delete_waiting_room(new.log).await.unwrap();
    count_pruning_steps(store).await;
    assert!(create(store, "gala").await > new.log, "the id of a pruned log is not given again");
}

pub(crate) async fn erasure_blanks_a_buyer_in_all_room_logs(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    let logs = [create(store, "gala").await, create(store, "deleted").await];
    // The first batch fills a page.
    let full = RoomBatch { body: vec![1; 1 << 20].into(), ..batch(1, &["ann", "anna", "ben"]) };
    let mut batches = [full, batch(2, &["joann"]), batch(3, &["ann", "eve", "ann"])];
    for (log, batch) in logs.iter().flat_map(|log| batches.iter().map(move |batch| (*log, batch))) {
        append(store, writer, log, batch).await.unwrap();
    }
    store.delete_waiting_room(logs[1]).await.unwrap();
    tokio::join!(erase(store, "ann"), erase(store, "eve"));

    // An append that is repeated after the erasure does not bring the id back.
    append(store, writer, logs[0], &batches[2]).await.unwrap();
    batches[0].buyers[0] = None;
    batches[2].buyers.fill(None);
    for log in logs {
        assert!(read_log(store, log).await == batches);
    }
}

pub(crate) async fn damaged_room_log_is_reported(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    let log = create(store, "gala").await;
    for sequence in 1..=4 {
        append(store, writer, log, &batch(sequence, &["ann"])).await.unwrap();
    }
    store.close().await;
    fixture.run("DELETE FROM waiting_room_batch WHERE sequence = 2").await;
    fixture.run("UPDATE waiting_room_batch SET buyers = body WHERE sequence = 4").await;
    let store = earlybird_persistence::open(&fixture.url).await.unwrap();
    for (after, expected) in [(0, "2 of log 1 is missing"), (2, "4 of log 1 has damaged buyer ids")] {
        let read = store.room_batches(log, Sequence(after)).await;
        assert!(matches!(&read, Err(StoreError::Corrupt { what }) if what.ends_with(expected)), "{read:?}");
    }
    store.close().await;
}
