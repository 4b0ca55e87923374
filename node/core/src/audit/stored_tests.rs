//! Journals in a store, and performances on sale.

use earlybird_engine::{Command, Form, RequestId, RequestStamp};
use earlybird_persistence::PerformanceId;
use earlybird_persistence::testing::execute_on_file;
use rand::SeedableRng;
use rand::rngs::StdRng;

use super::fixture_for_tests::{Fixture, write};
use super::market_for_tests::wish;
use super::script_for_tests::*;
use crate::audit::{AuditReport, LiveAuditError};
use crate::config::{Config, ShardConfig};
use crate::node::Node;
use crate::sale::directory::ActivateError;
use crate::sale::reply::Failure;

const COMMANDS: u32 = 1_000;

#[track_caller]
fn assert_clean(report: &AuditReport) {
    assert!(report.clean, "{}", report.to_text());
}

/// Sends random commands one after another; returns how many were accepted.
async fn sell(node: &Node, id: &PerformanceId, commands: u32, random: &mut StdRng) -> u64 {
    let mut accepted = 0;
    for _ in 0..commands {
        let shard = node.directory.get_shard(id).await.unwrap();
        let action = shard.read_state(|state| wish(random, state));
        let request = RequestStamp { id: RequestId(*uuid::Uuid::new_v4().as_bytes()), fingerprint: 0 };
        match shard.submit_and_wait(Command { request: Some(request), ..action.into() }, None).await {
            Ok(_) => accepted += 1,
            Err(Failure::Rejected(_)) => {}
            Err(other) => panic!("{other:?}"),
        }
    }
    accepted
}

#[tokio::test(flavor = "multi_thread")]
async fn a_performance_on_sale_is_audited_and_its_store_afterwards() {
    let fixture = Fixture::new().await;
    let shard = ShardConfig { snapshot_every_entries: 200, ..ShardConfig::default() };
    let config = Config { shard, ..Config::default() };
    let node = Node::start_for_tests(&config, fixture.open().await).await.unwrap();
    let mut random = StdRng::seed_from_u64(4);
    let selling = sell(&node, &fixture.performance, COMMANDS, &mut random);
    let auditing = async {
        let mut entries = Vec::new();
        for _ in 0..5 {
            let report = node.audit_performance(&fixture.performance).await.unwrap();
            assert_clean(&report);
            entries.push(report.entries);
        }
        entries
    };
    let (accepted, _entries) = tokio::join!(selling, auditing);
    assert!(accepted > 300, "only {accepted} commands were accepted");
    let live = node.audit_performance(&fixture.performance).await.unwrap();
    assert_clean(&live);
    assert!(live.entries >= accepted);
    let compared = live.checks.iter().find(|check| check.description.contains("live state")).unwrap();
    assert_eq!((compared.checked, compared.violations), (1, 0));
    node.drain().await;
    drop(node);
    let stored = fixture.audit().await;
    assert_clean(&stored);
    assert!(stored.entries >= live.entries);
}

#[tokio::test]
async fn what_does_not_exist_is_not_found() {
    let fixture = Fixture::new().await;
    let node = Node::start_for_tests(&Config::default(), fixture.open().await).await.unwrap();
    let outcome = node.audit_performance(&"tosca".into()).await;
    assert!(matches!(outcome, Err(LiveAuditError::NotFound)), "{outcome:?}");
}

#[tokio::test]
async fn a_garbled_entry_in_the_store_is_reported() {
    let fixture = Fixture::new().await;
    let store = fixture.open().await;
    let info = fixture.info(&store).await;
    let mut script = Script::new();
    script.hold("ann", &[1]).hold("ben", &[2]).hold("cat", &[3]);
    script.records[1].body = vec![Form::NEWEST.number(), 0, 0xff, 0xff].into();
    write(&*store, &info, &script.records).await;
    store.close().await;
    let report = fixture.audit().await;
    assert!(!report.clean && report.entries == 1, "{}", report.to_text());
    assert!(report.to_text().contains("entry 2: corrupt: malformed"), "{}", report.to_text());
    // The performance cannot go on sale either, and the audit of the running node says why.
    let node = Node::start_for_tests(&Config::default(), fixture.open().await).await.unwrap();
    let live = node.audit_performance(&fixture.performance).await.unwrap();
    assert_eq!((live.clean, live.entries, live.checks), (false, 1, report.checks));
}

#[tokio::test]
async fn a_damaged_row_is_reported_and_nobody_sells_from_it() {
    let fixture = Fixture::new().await;
    let store = fixture.open().await;
    let info = fixture.info(&store).await;
    let mut script = Script::new();
    script.hold("ann", &[1]).hold("ben", &[2]);
    write(&*store, &info, &script.records).await;
    store.close().await;
    execute_on_file(&fixture.file(), "UPDATE journal SET epoch = epoch + 1").await.unwrap();
    let report = fixture.audit().await;
    let fault = "carmen has a damaged row in its journal, of the entries 1 to 2";
    assert!(!report.clean && report.to_text().contains(fault), "{}", report.to_text());
    let node = Node::start_for_tests(&Config::default(), fixture.open().await).await.unwrap();
    let refused = node.directory.get_shard(&fixture.performance).await.err();
    assert_eq!(refused, Some(ActivateError::Corrupt(fault.to_owned())));
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_audit_goes_up_to_a_damaged_row_and_blames_no_snapshot() {
    let fixture = Fixture::new().await;
    let shard = ShardConfig { snapshot_every_entries: 100, ..ShardConfig::default() };
    let (store, mut random) = (fixture.open().await, StdRng::seed_from_u64(4));
    let node = Node::start_for_tests(&Config { shard, ..Config::default() }, store.clone()).await.unwrap();
    while store.latest_snapshot(&fixture.performance).await.unwrap().is_none() {
        sell(&node, &fixture.performance, 50, &mut random).await;
    }
    node.drain().await;
    drop((node, store));
    let damage = "UPDATE journal SET epoch = epoch + 1 WHERE 50 BETWEEN sequence AND sequence + entries - 1";
    execute_on_file(&fixture.file(), damage).await.unwrap();

    let report = fixture.audit().await;
    let (text, violations) = (report.to_text(), report.checks.iter().map(|check| check.violations));
    assert!(text.contains("carmen has a damaged row") && violations.sum::<u64>() == 1, "{text}");
    assert!((40..50).contains(&report.entries), "{text}");
}

#[tokio::test]
async fn an_order_that_is_not_in_the_table_is_reported() {
    let fixture = Fixture::new().await;
    let store = fixture.open().await;
    let info = fixture.info(&store).await;
    let mut script = Script::new();
    script.buy("ann", &[1], 1);
    write(&*store, &info, &script.records).await;
    store.close().await;
    let report = fixture.audit().await;
    assert!(report.to_text().contains("order 1 is not in the table"), "{}", report.to_text());
}

#[tokio::test]
async fn an_empty_journal_is_clean() {
    let report = Fixture::new().await.audit().await;
    assert_clean(&report);
    assert_eq!((report.entries, report.last_sequence, &*report.performance), (0, 0, "performances/carmen"));
}
