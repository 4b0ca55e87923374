//! A backup is restored with the commands of the operators' page, and without a setting. No id at the provider and no
//! booking reference comes again, and the provider's books name what the backup does not know.

use std::collections::BTreeSet;
use std::time::{Duration, SystemTime};

use earlybird_persistence::testing::{Installation, TempPostgres};
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::{Change, GetPerformanceRequest, ListOrdersRequest, Order, ReadChangesRequest};
use prost::Message as _;
use serde_json::Value;
use tokio::process::Command;
use toss_sim::Simulator;

use super::buyers::Buyer;
use super::shop::{MoneyShop, number};
use crate::chaos::house;
use crate::chaos::server::{ChaosServer, Site};
use crate::pages;
use crate::support::run;

const HOLD_TTL: Duration = Duration::from_secs(600);

on_both_stores!(what_a_restored_backup_has_forgotten_is_named);

async fn what_a_restored_backup_has_forgotten_is_named(mut shop: MoneyShop) {
    let server = shop.begin(HOLD_TTL).await;
    let ann = buyer(&shop, "ann");
    let known = ann.pay(&ann.hold(&[1]).await, "ann").await.expect("it is captured");
    let server = back_up(&shop.site, server).await;
    ann.refund(&known, &[]).await.expect("it is paid");
    ann.until(&known, State::Refunded).await;
    let lost = [buy(&shop, "ben", 2).await, buy(&shop, "cat", 3).await];
    let told = read_ids(&shop, &[]).await;
    stop(server).await;

    shop.site = restore(shop.site, &shop.provider).await;
    let server = shop.site.start().await;
    // The seat of ben is free again, and so is the number of his order.
    let next = buy(&shop, "dan", 2).await;
    assert_eq!(number(&next.name), number(&lost[0].name));
    assert!(lost.iter().all(|lost| number(&lost.hold) < number(&next.hold)), "{next:?}");
    assert_ne!(next.booking_reference, lost[0].booking_reference);
    assert_eq!(find_orders(&shop, &lost[0].booking_reference).await, [""; 0]);
    assert_eq!(find_orders(&shop, &next.booking_reference).await, [next.name.as_str()]);
    assert_eq!(find_orders(&shop, &known.booking_reference).await, [known.name.as_str()]);
    let paid = read_ids(&shop, &[Type::Paid]).await;
    assert_eq!(paid.difference(&told).count(), 1, "nobody takes what dan has paid for something lost");
    let eve = buyer(&shop, "eve");
    let order = eve.pay(&eve.hold(&[4]).await, "eve").await.expect("it is captured");
    eve.refund(&order, &[]).await.expect("it is paid");
    eve.until(&order, State::Refunded).await;

    let named = reconcile(&shop).await;
    let prefix = read_order_id_prefix(&shop).await;
    let reference = |order: &Order| format!("{prefix}{}", number(&order.hold));
    let without_order = |order| ["CAPTURED_WITHOUT_ORDER".to_owned(), String::new(), reference(order)];
    let refund = ["REFUND_UNKNOWN_TO_US".to_owned(), known.name.clone(), reference(&known)];
    assert_eq!(named, [without_order(&lost[0]), without_order(&lost[1]), refund]);

    stop(server).await;
    house::audit(shop.site.store()).await;
}

/// The kind, the order and the provider's id of each difference.
pub(super) async fn reconcile(shop: &MoneyShop) -> Vec<[String; 3]> {
    let time = |time| humantime::format_rfc3339_seconds(time).to_string();
    let (from, to) =
        (SystemTime::now() - Duration::from_secs(3_600), SystemTime::now() + Duration::from_secs(60));
    let (node, from, to) = (shop.site.endpoint(), time(from), time(to));
    let reconcile = ["reconcile", "--node", &node, "--repair", "--from", &from, "--to", &to];
    let output = run(&[&reconcile[..], &["--output", "json"]].concat()).await;
    assert_eq!(output.status.code(), Some(1), "{}", String::from_utf8_lossy(&output.stderr));
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let fields = |difference: &Value| {
        ["kind", "order", "payment_order_id"]
            .map(|field| difference[field].as_str().expect("text").to_owned())
    };
    let mut named: Vec<_> = report["differences"].as_array().expect("a list").iter().map(fields).collect();
    named.sort_unstable();
    named
}

pub(super) fn buyer(shop: &MoneyShop, name: &str) -> Buyer {
    Buyer::new(&shop.site.endpoint(), "carmen", name)
}

pub(super) async fn read_order_id_prefix(shop: &MoneyShop) -> String {
    let mut catalog = CatalogClient::new(house::connect(&shop.site.endpoint()));
    let request = GetPerformanceRequest { name: "performances/carmen".into() };
    catalog.get_performance(request).await.expect("it exists").into_inner().payment_order_id_prefix
}

async fn find_orders(shop: &MoneyShop, text: &str) -> Vec<String> {
    let mut orders = OrdersClient::new(house::connect(&shop.site.endpoint()));
    let request =
        ListOrdersRequest { parent: "performances/-".into(), text: text.into(), ..Default::default() };
    let found = orders.list_orders(request).await.expect("a list").into_inner().orders;
    found.into_iter().map(|order| order.name).collect()
}

pub(super) async fn buy(shop: &MoneyShop, name: &str, seat: u32) -> Order {
    let buyer = buyer(shop, name);
    let hold = buyer.hold(&[seat]).await;
    buyer.pay(&hold, name).await.expect("it is captured")
}

/// The ids of all changes of these types so far; of all types if there is none.
async fn read_ids(shop: &MoneyShop, types: &[Type]) -> BTreeSet<String> {
    let types: Vec<i32> = types.iter().map(|kind| (*kind).into()).collect();
    let mut changes = ChangesClient::new(house::connect(&shop.site.endpoint()));
    let request = ReadChangesRequest { types, ..Default::default() };
    let mut stream = changes.read_changes(request).await.expect("a stream").into_inner();
    let mut ids = BTreeSet::new();
    while let Some(message) = stream.message().await.expect("all is told") {
        let changes = message.changes.into_iter();
        ids.extend(changes.map(|change| Change::decode(change).expect("a change").id));
    }
    ids
}

pub(super) async fn stop(server: ChaosServer) {
    let (status, _) = server.terminate().await;
    assert!(status.success(), "{status}");
}

fn is_on_file(site: &Site) -> bool {
    site.store().starts_with("sqlite:")
}

/// A database is dumped while the node serves, a file is copied while it is stopped.
async fn back_up(site: &Site, server: ChaosServer) -> ChaosServer {
    if !is_on_file(site) {
        run_block(site, "pg_dump --format=custom --file=earlybird.dump postgres://user@host/earlybird").await;
        return server;
    }
    stop(server).await;
    follow_page(site, "mkdir -m 700 backup").await;
    site.start().await
}

/// Returns the site of a node on what was restored.
async fn restore(site: Site, provider: &Simulator) -> Site {
    if is_on_file(&site) {
        follow_page(&site, "mkdir -m 700 lost").await;
        return site;
    }
    // The page's commands need an installed system. The test of "Going live" runs them.
    let commands = "createdb --maintenance-db=postgres://user@host/postgres restored
        pg_restore --exit-on-error --no-owner --dbname=postgres://user@host/restored earlybird.dump";
    run_block(&site, commands).await;
    Site::on(&format!("{}/restored", server_address())).paying_impatiently(provider)
}

/// The address of the tests' PostgreSQL server, without a database.
fn server_address() -> String {
    let url = TempPostgres::shared().expect("a server").url();
    url.strip_suffix("/postgres").expect("its first database").to_owned()
}

/// Runs the line of the operators' page that begins so, with the store of this site.
async fn follow_page(site: &Site, begin: &str) {
    let page = pages::read("docs/operations/backup.md");
    run_block(site, page.lines().find(|line| line.starts_with(begin)).expect("the page has it")).await;
}

async fn run_block(site: &Site, block: &str) {
    let mut shell = Command::new("bash");
    if is_on_file(site) {
        shell.args(["-euc", &block.replace("earlybird.db", "house.db")]);
    } else {
        let block = block.replace("postgres://user@host/earlybird", site.store());
        let programs = Installation::find().expect("PostgreSQL");
        let path = std::env::var("PATH").expect("where programs are");
        shell.args(["-euc", &block.replace("postgres://user@host", &server_address())]);
        shell.env("PATH", format!("{}:{path}", programs.directory().display()));
    }
    let output = shell.current_dir(site.folder()).output().await.expect("bash");
    assert!(output.status.success(), "{block}: {}", String::from_utf8_lossy(&output.stderr));
}
