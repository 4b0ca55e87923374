//! Access codes on a real store, through one node or two.

use earlybird_persistence::{
    AccessCodeTerms, Fingerprint, NewAccessCodes, RequestId, SqliteStore, Store, StoreOptions,
};
use futures::future::join_all;
use tempfile::TempDir;

use super::*;

/// A store with the shared code `fan2027` in the house's set `fans`.
async fn open_store(buyers_max: u32) -> (Arc<SqliteStore>, TempDir) {
    let folder = TempDir::new().unwrap();
    let store = SqliteStore::open(folder.path().join("codes.db"), StoreOptions::default()).await.unwrap();
    let new = NewAccessCodes {
        request: (RequestId([1; 16]), Fingerprint(1)),
        set: "fans".into(),
        terms: AccessCodeTerms {
            grade: "fan".into(),
            performances: Vec::new(),
            created_at: UnixMillis(1),
            tickets_max: 0,
            frees_when_unused: false,
            show: None,
        },
        buyers_max,
        codes: vec![(stored_code_key("fans", "fan2027"), "FAN-2027".into())],
        are_generated: false,
    };
    store.create_access_codes(&new).await.unwrap();
    (Arc::new(store), folder)
}

fn start_node(store: &Arc<SqliteStore>) -> Arc<AccessCodes> {
    let codes = AccessCodes::new(store.clone());
    let deciding = Arc::clone(&codes);
    tokio::spawn(async move { deciding.decide_uses().await });
    codes
}

async fn redeem(node: &AccessCodes, buyer: &str, code: &str) -> Result<Grade, AccessCodeError> {
    node.use_code(describe_use(&"carmen".into(), buyer, code, true)).await
}

#[tokio::test]
async fn burst_on_two_nodes_keeps_to_buyers_max() {
    let (store, _folder) = open_store(3_000).await;
    let nodes = [start_node(&store), start_node(&store)];
    let buyers: Vec<String> = (0..5_000).map(|number| format!("buyer-{number}")).collect();
    let burst = |shift: usize| {
        let nodes = nodes.iter().cycle().skip(shift);
        join_all(buyers.iter().zip(nodes).map(|(buyer, node)| redeem(node, buyer, "fan2027")))
    };
    let first = burst(0).await;
    assert_eq!(first.iter().filter(|result| result.is_ok()).count(), 3_000);
    assert_eq!(first.iter().filter(|result| **result == Err(AccessCodeError::Used)).count(), 2_000);
    assert_eq!(burst(1).await, first, "the other node gives each buyer the same answer");
}

#[tokio::test]
async fn code_of_the_house_is_unknown_to_an_organiser() {
    let (store, _folder) = open_store(1).await;
    let wanted = describe_use(&"blue--carmen".into(), "ann", "fan2027", true);
    assert_eq!(start_node(&store).use_code(wanted).await, Err(AccessCodeError::Invalid));
}

#[tokio::test]
async fn guesses_that_are_sent_together_meet_the_limit() {
    let (store, _folder) = open_store(1).await;
    let node = start_node(&store);
    redeem(&node, "ann", "fan2027").await.unwrap();
    let guesses: Vec<String> = (0..100).map(|number| format!("guess{number}")).collect();
    let results = join_all(guesses.iter().map(|guess| redeem(&node, "ann", guess))).await;
    assert!(results[..10].iter().all(|result| *result == Err(AccessCodeError::Invalid)));
    assert!(
        results[10..].iter().all(|result| matches!(result, Err(AccessCodeError::TooManyAttempts { .. })))
    );
    node.cache.evict_codes();
    assert_eq!(redeem(&node, "ann", "fan2027").await, Ok(Grade("fan".into())), "her own code still works");
}

#[tokio::test]
async fn no_code_is_wrong_while_the_store_is_down() {
    let (store, _folder) = open_store(1).await;
    let node = start_node(&store);
    store.close().await;
    for code in (0..20).map(|number| format!("guess{number}")).chain(["fan2027".to_owned()]) {
        assert_eq!(redeem(&node, "ann", &code).await, Err(AccessCodeError::Unavailable));
    }
}
