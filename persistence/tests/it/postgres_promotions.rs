//! The count of promotions, with real standbys.

use earlybird_persistence::open;
use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use sqlx::{Connection as _, PgConnection};

use crate::support::eventually;

async fn take_coupon_number(url: &str) -> i64 {
    let mut connection = PgConnection::connect(url).await.unwrap();
    sqlx::query_scalar("SELECT nextval('coupon_coupon_id_seq')").fetch_one(&mut connection).await.unwrap()
}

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
    assert_eq!(take_coupon_number(&url).await, 1);

    let mut second = first.start_standby().unwrap();
    second.fall_behind(&first).await.unwrap();
    second.take_over_from(&first).await.unwrap();
    let mut third = second.start_standby().unwrap();
    third.fall_behind(&second).await.unwrap();
    eventually(async || store.now().await.is_ok()).await;
    assert_eq!(store.promotions(), 1);
    let lost_coupon = take_coupon_number(&url).await;
    assert!(lost_coupon > 1_000_000, "{lost_coupon}");

    third.take_over_from(&second).await.unwrap();
    let later = open(&url).await.unwrap();
    later.now().await.unwrap();
    assert_eq!(later.promotions(), 2);
    assert!(take_coupon_number(&url).await > lost_coupon + 900_000);
}
