//! The count of promotions, with real standbys.

use earlybird_persistence::open;
use earlybird_persistence::testing::{TempPostgres, skips_postgres};

use crate::support::eventually;

#[tokio::test(flavor = "multi_thread")]
async fn promotion_counts_even_if_the_next_failover_loses_its_record() {
    if skips_postgres().unwrap() {
        return;
    }
    let first = TempPostgres::start_new().unwrap();
    let url = first.new_database().await.unwrap();
    let store = open(&url).await.unwrap();
    store.now().await.unwrap();
    first.crash();
    first.start().unwrap();
    eventually(async || store.now().await.is_ok()).await;
    assert_eq!(store.promotions(), 0, "a restart loses nothing");

    let mut second = first.start_standby().unwrap();
    second.fall_behind(&first).await.unwrap();
    second.take_over_from(&first).await.unwrap();
    let mut third = second.start_standby().unwrap();
    third.fall_behind(&second).await.unwrap();
    eventually(async || store.now().await.is_ok()).await;
    assert_eq!(store.promotions(), 1);

    third.take_over_from(&second).await.unwrap();
    let later = open(&url).await.unwrap();
    later.now().await.unwrap();
    assert_eq!(later.promotions(), 2);
}
