//! Which run owns a bucket: claims of what nobody alive owns, transfers, and the fence behind both (I9).

use std::collections::BTreeSet;

use earlybird_persistence::{Bucket, Epoch, Incarnation, NodeId, OwnerRow};

use crate::cluster::{LONG, node};
use crate::support::{Fixture, Writer, assert_fenced, bucket};

fn writer(run: Incarnation, number: u16, epoch: u64) -> Writer {
    Writer { run, bucket: bucket(number), epoch: Epoch(epoch) }
}

pub(crate) async fn only_what_nobody_alive_owns_is_claimed(fixture: &Fixture) {
    let store = &fixture.store;
    let (a, first_a) = fixture.join("a").await;
    let (b, first_b) = fixture.join("b").await;
    let (one, two, three) = (bucket(1), bucket(2), bucket(3));
    let claimed = store.claim_free(&a, first_a, &[two, one]).await.unwrap();
    assert_eq!(claimed, [(one, Epoch(1)), (two, Epoch(1))]);
    assert_eq!(store.claim_free(&a, first_a, &[one, two]).await.unwrap(), []);
    let claimed = store.claim_free(&b, first_b, &[one, two, three]).await.unwrap();
    assert_eq!(claimed, [(three, Epoch(1))]);
    store.append(&writer(first_a, 1, 1).batch("carmen", 1, 1)).await.unwrap();
    assert!(store.declare_dead(&fixture.renewal("a").await).await.unwrap());
    assert_eq!(store.claim_free(&b, first_b, &[one]).await.unwrap(), [(one, Epoch(2))]);
    assert_fenced(store.append(&writer(first_a, 1, 1).batch("carmen", 2, 2)).await, &[1]);
    store.append(&writer(first_b, 1, 2).batch("carmen", 2, 2)).await.unwrap();
    // Of a node that is back, the buckets of its earlier run alone are free.
    let (a, second_a) = fixture.join("a").await;
    let claimed = store.claim_free(&a, second_a, &[one, two, three]).await.unwrap();
    assert_eq!(claimed, [(two, Epoch(2))]);
    let owner = |bucket, node: &NodeId, incarnation, epoch| OwnerRow {
        bucket,
        node: node.clone(),
        incarnation,
        epoch: Epoch(epoch),
    };
    let expected = [owner(one, &b, first_b, 2), owner(two, &a, second_a, 2), owner(three, &b, first_b, 1)];
    assert_eq!(store.view().await.unwrap().owners, expected);
}

/// Nodes that all reach for every bucket: first when none has an owner, then when each has one that left.
pub(crate) async fn claimers_at_once_get_disjoint_buckets(fixture: &Fixture) {
    let everything: Vec<Bucket> = Bucket::all().collect();
    for round in 1..=3 {
        let mut claimers = Vec::new();
        for turn in 0..4 {
            let (node, incarnation) = fixture.join(&format!("n{turn}")).await;
            let (store, buckets) = (fixture.store.clone(), everything.clone());
            claimers.push(tokio::spawn(async move {
                let claimed = store.claim_free(&node, incarnation, &buckets).await.unwrap();
                (node, incarnation, claimed)
            }));
        }
        let before = fixture.version().await.0;
        let (mut taken, mut runs, mut winners) = (BTreeSet::new(), Vec::new(), 0);
        for claimer in claimers {
            let (node, incarnation, claimed) = claimer.await.unwrap();
            winners += u64::from(!claimed.is_empty());
            for (bucket, epoch) in claimed {
                assert_eq!(epoch, Epoch(round));
                assert!(taken.insert(bucket), "{bucket} twice");
            }
            runs.push((node, incarnation));
        }
        assert!(taken.into_iter().eq(Bucket::all()));
        assert!(fixture.version().await.0 <= before + winners);
        for (node, incarnation) in runs {
            fixture.store.leave(&node, incarnation).await.unwrap();
        }
    }
}

pub(crate) async fn a_transfer_fences_the_old_owner(fixture: &Fixture) {
    let store = &fixture.store;
    let (a, first_a) = fixture.join("a").await;
    let (b, first_b) = fixture.join("b").await;
    store.claim_free(&a, first_a, &[bucket(5), bucket(6)]).await.unwrap();
    store.append(&writer(first_a, 5, 1).batch("carmen", 1, 9)).await.unwrap();
    assert_eq!(store.transfer(bucket(5), (first_a, Epoch(1)), &b).await.unwrap(), Some(Epoch(2)));
    assert_fenced(store.append(&writer(first_a, 5, 1).batch("carmen", 10, 10)).await, &[5]);
    store.append(&writer(first_b, 5, 2).batch("carmen", 10, 10)).await.unwrap();
    store.append(&writer(first_a, 6, 1).batch("tosca", 1, 1)).await.unwrap();
    let owners = store.view().await.unwrap().owners;
    assert_eq!((&owners[0].node, owners[0].incarnation, owners[0].epoch), (&b, first_b, Epoch(2)));
    assert_eq!((&owners[1].node, owners[1].incarnation, owners[1].epoch), (&a, first_a, Epoch(1)));
}

pub(crate) async fn a_transfer_needs_an_active_node_and_the_epoch(fixture: &Fixture) {
    let store = &fixture.store;
    let (a, first) = fixture.join("a").await;
    let (b, _) = fixture.join("b").await;
    let (draining, _) = fixture.join("draining").await;
    store.set_draining(&draining, true).await.unwrap();
    let (dead, _) = fixture.join_and_die("dead").await;
    store.claim_free(&a, first, &[bucket(5)]).await.unwrap();
    let before = fixture.version().await;
    for to in [&"unknown".into(), &draining, &dead, &a] {
        assert_eq!(store.transfer(bucket(5), (first, Epoch(1)), to).await.unwrap(), None, "{to}");
    }
    for (number, epoch) in [(5, 0), (5, 2), (6, 0), (6, 1)] {
        assert_eq!(store.transfer(bucket(number), (first, Epoch(epoch)), &b).await.unwrap(), None);
    }
    let other = Incarnation(first.0 + 1);
    assert_eq!(store.transfer(bucket(5), (other, Epoch(1)), &b).await.unwrap(), None, "it is not the owner");
    assert_eq!(fixture.version().await, before);
    store.append(&writer(first, 5, 1).batch("carmen", 1, 1)).await.unwrap();
    // What an earlier run owns may be given to the run that followed it.
    let second = store.join(&node("a"), LONG).await.unwrap();
    assert_eq!(store.transfer(bucket(5), (first, Epoch(1)), &a).await.unwrap(), Some(Epoch(2)));
    assert_eq!(store.view().await.unwrap().owners[0].incarnation, second);
}

/// A failover took back that a gave the bucket away, and a third node has claimed it since.
pub(crate) async fn an_epoch_that_is_given_twice_has_one_owner(fixture: &Fixture) {
    let store = &fixture.store;
    let (a, first_a) = fixture.join("a").await;
    let (b, first_b) = fixture.join("b").await;
    let (c, first_c) = fixture.join("c").await;
    store.claim_free(&a, first_a, &[bucket(5)]).await.unwrap();
    store.leave(&a, first_a).await.unwrap();
    assert_eq!(store.claim_free(&c, first_c, &[bucket(5)]).await.unwrap(), [(bucket(5), Epoch(2))]);
    assert_fenced(store.append(&writer(first_b, 5, 2).batch("carmen", 1, 1)).await, &[5]);
    assert_eq!(store.transfer(bucket(5), (first_b, Epoch(2)), &b).await.unwrap(), None);
    store.append(&writer(first_c, 5, 2).batch("carmen", 1, 1)).await.unwrap();
}

pub(crate) async fn of_two_transfers_one_wins(fixture: &Fixture) {
    let (a, first) = fixture.join("a").await;
    let targets = [fixture.join("b").await.0, fixture.join("c").await.0];
    let everything: Vec<Bucket> = Bucket::all().take(50).collect();
    fixture.store.claim_free(&a, first, &everything).await.unwrap();
    let racers = targets.map(|to| {
        let (store, buckets) = (fixture.store.clone(), everything.clone());
        tokio::spawn(async move {
            let mut given = Vec::new();
            for bucket in buckets {
                given.push(store.transfer(bucket, (first, Epoch(1)), &to).await.unwrap());
            }
            given
        })
    });
    let [left, right] = racers;
    for (left, right) in left.await.unwrap().into_iter().zip(right.await.unwrap()) {
        assert_eq!(left.xor(right), Some(Epoch(2)));
    }
}
