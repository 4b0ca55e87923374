//! The keys that sign tickets.

use earlybird_persistence::{KeySeed, NewTicketKey, RequestId, TicketKeyRow, UnixMillis};

use crate::support::Fixture;

const HOUR_MS: u64 = 3_600_000;

fn key(number: u8, request: u8, start_after_ms: u64) -> NewTicketKey {
    NewTicketKey {
        number,
        seed: KeySeed([request; 32]),
        start_after_ms,
        request_id: RequestId([request; 16]),
    }
}

pub(crate) async fn one_of_two_racing_first_keys_is_kept(fixture: &Fixture) {
    let store = &fixture.store;
    assert_eq!(store.ticket_keys().await.unwrap(), []);
    let (one, other) = (key(1, 1, 0), key(1, 2, 0));
    let (first, second) = tokio::join!(store.add_ticket_key(&one), store.add_ticket_key(&other));
    let (first, second) = (first.unwrap(), second.unwrap());
    assert_ne!(first, second);
    let kept = TicketKeyRow { key: if first { one } else { other }, start: UnixMillis(0) };
    assert_eq!(store.ticket_keys().await.unwrap(), [kept]);
}

pub(crate) async fn a_later_key_starts_by_the_clock_and_after_all_others(fixture: &Fixture) {
    let store = &fixture.store;
    assert!(store.add_ticket_key(&key(1, 1, 0)).await.unwrap());
    let before = store.now().await.unwrap();
    assert!(store.add_ticket_key(&key(2, 2, 2 * HOUR_MS)).await.unwrap());
    let after = store.now().await.unwrap();
    for refused in [key(3, 3, HOUR_MS), key(2, 3, 3 * HOUR_MS), key(3, 2, 3 * HOUR_MS)] {
        assert!(!store.add_ticket_key(&refused).await.unwrap(), "{refused:?}");
    }
    let keys = store.ticket_keys().await.unwrap();
    assert_eq!((keys.len(), &keys[1].key), (2, &key(2, 2, 2 * HOUR_MS)));
    assert!((before.0..=after.0).contains(&(keys[1].start.0 - 2 * HOUR_MS)));
}
