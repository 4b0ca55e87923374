//! A streaming standby that lacks the last commits is promoted. No number comes again, and reconciliation names the lost payments.

use std::time::Duration;

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_proto::v1::order::State;

use super::restoring::{buy, buyer, read_order_id_prefix, reconcile, stop};
use super::shop::{MoneyShop, number};
use crate::chaos::server::Site;
use crate::chaos::{eventually, house};

/// Buys a seat and gives it back. Returns the number of the refund.
async fn refund(shop: &MoneyShop, name: &str, seat: u32) -> u64 {
    let buyer = buyer(shop, name);
    let order = buyer.pay(&buyer.hold(&[seat]).await, name).await.expect("it is captured");
    let number = buyer.refund(&order, &[]).await.expect("it is paid").refunds[0].number;
    buyer.until(&order, State::Refunded).await;
    number
}

async fn promote_standby(has_new_owner: bool) {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let primary = TempPostgres::start_new().expect("a server");
    let url = primary.new_database().await.expect("a database");
    let mut shop = MoneyShop::at(Site::on(&url)).await;
    let mut server = shop.begin(Duration::from_secs(600)).await;
    let mut standby = primary.start_standby().expect("a standby");
    assert_eq!(number(&buy(&shop, "ann", 1).await.hold), 1);
    standby.fall_behind(&primary).await.expect("the standby has ann's order");
    assert_eq!((number(&buy(&shop, "ben", 2).await.name), refund(&shop, "cat", 3).await), (2, 1));

    if has_new_owner {
        server.kill().await;
        standby.take_over_from(&primary).await.expect("it is promoted");
        shop.site = Site::on(&url).paying_impatiently(&shop.provider);
        server = shop.site.start().await;
    } else {
        standby.take_over_from(&primary).await.expect("it is promoted");
        eventually("the node notices", async || server.log().contains("was promoted").then_some(())).await;
    }
    // The seat of ben is free again.
    let next = buy(&shop, "dan", 2).await;
    assert!(number(&next.hold) > 3 && number(&next.name) == 1_000_001, "{next:?}");
    assert_eq!(refund(&shop, "eve", 4).await, 1_000_001);

    // The store pings a connection only after it has been idle for a second, and the promotion may have cut one since.
    tokio::time::sleep(Duration::from_secs(1)).await;
    let lost = ["CAPTURED_WITHOUT_ORDER".to_owned(), String::new(), read_order_id_prefix(&shop).await + "2"];
    assert_eq!(reconcile(&shop).await, [lost], "cat has the money back");
    stop(server).await;
    house::audit(&url).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn new_owner_repeats_no_number_after_a_promotion() {
    promote_standby(true).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn running_owner_repeats_no_number_after_a_promotion() {
    promote_standby(false).await;
}
