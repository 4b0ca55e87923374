//! Receivers of webhooks: changed by one at a time, with what became of each change that was sent.

use bytes::Bytes;
use earlybird_persistence::{
    DELIVERIES_MAX, DeliveryRow, DeliveryState, ReceiverRow, Sequence, StoreError, UnixMillis,
};

use crate::support::Fixture;

const AT: u64 = 1_700_000_000_000;
const MONTH_MS: u64 = 30 * 24 * 3_600_000;

fn receiver(id: &str, revision: u64, body: &'static [u8]) -> ReceiverRow {
    ReceiverRow { id: id.into(), revision, body: Bytes::from_static(body) }
}

fn delivery(sequence: u64, state: DeliveryState, tried_at: u64) -> DeliveryRow {
    DeliveryRow {
        performance: "a".into(),
        sequence: Sequence(sequence),
        part: 1,
        state,
        tries: 3,
        answer: "500 Internal Server Error".into(),
        tried_at: UnixMillis(tried_at),
    }
}

pub(crate) async fn a_receiver_is_changed_by_who_knows_it(fixture: &Fixture) {
    let store = &fixture.store;
    let put = async |row: &ReceiverRow, progress: &str| store.put_receiver(row, progress).await.unwrap();
    assert_eq!(store.receivers().await.unwrap(), []);
    assert_eq!(put(&receiver("mails", 0, b"\x00one\xff"), "start").await.as_deref(), Some("start"));
    assert_eq!(put(&receiver("mails", 0, b"other"), "other").await, None, "there is one");
    assert_eq!(put(&receiver("books", 0, b"books"), "").await.as_deref(), Some(""));
    assert_eq!(
        store.receivers().await.unwrap(),
        [receiver("books", 1, b"books"), receiver("mails", 1, b"\x00one\xff")]
    );

    let id = "mails".into();
    assert!(store.save_progress((&id, 1), "further", &[]).await.unwrap());
    assert_eq!(put(&receiver("mails", 1, b"two"), "start").await.as_deref(), Some("further"));
    assert_eq!(put(&receiver("mails", 1, b"late"), "start").await, None);
    // Who had it before comes late.
    let delivered = delivery(7, DeliveryState::Delivered, AT);
    assert!(!store.save_progress((&id, 1), "back", std::slice::from_ref(&delivered)).await.unwrap());
    assert_eq!(store.list_deliveries(&id, DeliveryState::Delivered, None, 10).await.unwrap(), []);
    assert_eq!(put(&receiver("mails", 2, b"two"), "").await.as_deref(), Some("further"));
}

pub(crate) async fn what_was_sent_is_known_for_a_month(fixture: &Fixture) {
    let store = &fixture.store;
    for id in ["books", "mails"] {
        store.put_receiver(&receiver(id, 0, b"it"), "").await.unwrap();
    }
    let (id, other) = ("mails".into(), "books".into());
    let save = async |rows: &[DeliveryRow]| store.save_progress((&id, 1), "", rows).await;
    let list = async |state, after, limit| store.list_deliveries(&id, state, after, limit).await.unwrap();
    let (delivered, failed) = (DeliveryState::Delivered, DeliveryState::Failed);
    let rows: Vec<DeliveryRow> = (1..=3).map(|number| delivery(number, delivered, AT)).collect();
    assert!(save(&rows).await.unwrap());
    assert!(save(&[delivery(4, failed, AT + 1)]).await.unwrap());
    assert!(store.save_progress((&other, 1), "", &[delivery(9, failed, AT)]).await.unwrap());

    let newest_first = [rows[2].clone(), rows[1].clone(), rows[0].clone()];
    assert_eq!(list(delivered, None, 10).await, newest_first);
    assert_eq!(list(delivered, None, 2).await, newest_first[..2]);
    assert_eq!(list(delivered, Some(&rows[1]), 2).await, newest_first[2..]);
    // The last try counts.
    let skipped = delivery(4, DeliveryState::Skipped, AT + 2);
    assert!(save(std::slice::from_ref(&skipped)).await.unwrap());
    assert_eq!(list(failed, None, 10).await, []);
    assert_eq!(list(DeliveryState::Skipped, None, 10).await, [skipped]);

    // What is new takes the place of what is old.
    assert!(save(&[delivery(5, failed, AT + 1 + MONTH_MS)]).await.unwrap());
    assert_eq!(list(delivered, None, 10).await.len(), 1);
    assert_eq!(store.list_deliveries(&other, failed, None, 10).await.unwrap().len(), 1);
    let later: Vec<_> = (6..=9).map(|number| delivery(number, failed, AT + 3 * MONTH_MS)).collect();
    assert!(save(&later).await.unwrap());
    assert_eq!(list(delivered, None, 10).await, []);
    assert_eq!(list(DeliveryState::Skipped, None, 10).await.len(), 1, "it is kept for a replay");

    let too_many: Vec<_> = (0..=DELIVERIES_MAX as u64).map(|number| delivery(number, failed, AT)).collect();
    let refused = save(&too_many).await;
    assert!(matches!(refused, Err(StoreError::Invalid { .. })), "{refused:?}");
}
