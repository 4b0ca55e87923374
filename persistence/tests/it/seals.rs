//! Seals: one hash over the ends of all journals.

use earlybird_persistence::{JournalHead, Seal, Sequence, UnixMillis};

use crate::support::{Fixture, performance, venue};

/// When the last entry of a journal was decided that has so many.
fn decided_at(entries: u64) -> UnixMillis {
    UnixMillis(1_700_000_000_000 + entries)
}

/// The ends of journals since then, looked for among so many performances at a time.
async fn heads(fixture: &Fixture, since: UnixMillis, limit: usize) -> Vec<JournalHead> {
    let (mut heads, mut after) = (Vec::new(), None);
    loop {
        let page = fixture.store.journal_heads(since, after.as_ref(), limit).await.unwrap();
        heads.extend(page.heads);
        let Some(last) = page.last else { return heads };
        after = Some(last);
    }
}

fn names(heads: &[JournalHead]) -> Vec<(&str, u64)> {
    heads.iter().map(|head| (head.performance.as_str(), head.last.0)).collect()
}

pub(crate) async fn the_ends_of_journals_are_found(fixture: &Fixture) {
    fixture.store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    for (request, name) in (2..).zip(["a", "b", "c", "never-sold"]) {
        fixture.store.create_performance(&performance(name, "hall", request, 1)).await.unwrap();
    }
    let writer = fixture.writer(1023).await;
    for (name, entries) in [("a", 3), ("b", 7), ("c", 5)] {
        fixture.store.append(&writer.batch(name, 1, entries)).await.unwrap();
    }
    for limit in [1, 2, 10] {
        assert_eq!(names(&heads(fixture, UnixMillis(0), limit).await), [("a", 3), ("b", 7), ("c", 5)]);
        assert_eq!(names(&heads(fixture, decided_at(5), limit).await), [("b", 7), ("c", 5)]);
    }

    let before = heads(fixture, decided_at(7), 10).await;
    fixture.store.append(&writer.batch("b", 8, 9)).await.unwrap();
    let after = heads(fixture, decided_at(7), 10).await;
    assert!(before[0].chain != after[0].chain);
    let found = async |last| fixture.store.journal_hash(&"b".into(), Sequence(last)).await.unwrap();
    assert_eq!(found(7).await.as_ref(), Some(&before[0].chain), "it stays what it was");
    assert_eq!(found(9).await.as_ref(), Some(&after[0].chain));
    for last in [0, 6, 8, 10] {
        assert_eq!(found(last).await, None, "no row ends with entry {last}");
    }
}

pub(crate) async fn a_seal_is_kept_once(fixture: &Fixture) {
    let store = &fixture.store;
    let writer = fixture.writer(5).await;
    store.append(&writer.batch("a", 1, 3)).await.unwrap();
    let chain = store.journal_hash(&"a".into(), Sequence(3)).await.unwrap().unwrap();
    let heads = vec![JournalHead { performance: "a".into(), last: Sequence(3), chain }];
    assert_eq!(store.last_seal().await.unwrap(), None);
    let first = Seal::new(None, UnixMillis(1), &heads);
    assert!(store.add_seal(&first, &heads).await.unwrap());
    // Two nodes may seal a day at the same time.
    let other = Seal::new(None, UnixMillis(2), &heads);
    assert!(!store.add_seal(&other, &heads).await.unwrap());
    let second = Seal::new(Some(&first), UnixMillis(3), &[]);
    assert!(store.add_seal(&second, &[]).await.unwrap());
    assert_eq!(store.last_seal().await.unwrap().as_ref(), Some(&second));
    assert_eq!((first.number, second.number), (1, 2));
    assert_eq!(store.seals(0, 10).await.unwrap(), [(first.clone(), heads), (second.clone(), vec![])]);
    assert_eq!(store.seals(1, 1).await.unwrap(), [(second.clone(), vec![])]);
    // It follows from the one before, and from all that it is over.
    assert!(Seal::new(Some(&other), UnixMillis(3), &[]).hash != second.hash);
    assert!(first.hash != other.hash);
}
