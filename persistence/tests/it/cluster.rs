//! The cluster's nodes: runs, leases, the coordinator, pins, and the view of it all.

use std::time::Duration;

use earlybird_persistence::{
    Epoch, Incarnation, NewNode, NodeId, NodeRow, NodeState, PinOutcome, PinRow, Renewal, StoreError,
    ViewVersion,
};

use crate::support::{Fixture, bucket, eventually};

/// A lease that outlives every test.
pub(crate) const LONG: Duration = Duration::from_secs(300);

pub(crate) fn node(id: &str) -> NewNode {
    NewNode { id: id.into(), address: format!("http://{id}:7000"), weight: 100 }
}

impl Fixture {
    pub(crate) async fn join(&self, id: &str) -> (NodeId, Incarnation) {
        (id.into(), self.store.join(&node(id), LONG).await.unwrap())
    }

    /// A run that was declared dead.
    pub(crate) async fn join_and_die(&self, id: &str) -> (NodeId, Incarnation) {
        let run = self.join(id).await;
        assert!(self.store.declare_dead(&self.renewal(id).await).await.unwrap());
        run
    }

    /// The last renewal of a live node.
    pub(crate) async fn renewal(&self, id: &str) -> Renewal {
        let last = self.store.renewals().await.unwrap().last;
        last.into_iter().find(|renewal| renewal.node.as_str() == id).unwrap()
    }

    pub(crate) async fn version(&self) -> ViewVersion {
        self.store.view().await.unwrap().version
    }

    async fn row(&self, id: &str) -> NodeRow {
        let nodes = self.store.view().await.unwrap().nodes;
        nodes.into_iter().find(|row| row.id.as_str() == id).unwrap()
    }
}

pub(crate) async fn a_later_run_ends_the_earlier(fixture: &Fixture) {
    let store = &fixture.store;
    let (a, first) = fixture.join("a").await;
    assert_eq!(first.starts(), 1);
    assert!(store.renew(&a, first, LONG).await.unwrap().is_some());
    let again = NewNode { address: "https://a2:7443".into(), weight: 250, ..node("a") };
    let second = store.join(&again, LONG).await.unwrap();
    assert_eq!(second.starts(), 2);
    assert_eq!(store.renew(&a, first, LONG).await.unwrap(), None);
    assert_eq!(store.claim_free(&a, first, &[bucket(5)]).await.unwrap(), []);
    assert!(!store.lead(&a, first, LONG, None).await.unwrap());
    store.leave(&a, first).await.unwrap();
    assert!(store.renew(&a, second, LONG).await.unwrap().is_some());
    // A run that is yet to come is none.
    assert_eq!(store.renew(&a, Incarnation(second.0 + 1), LONG).await.unwrap(), None);
    assert_eq!(store.renew(&"b".into(), second, LONG).await.unwrap(), None);
    let row = fixture.row("a").await;
    assert_eq!((row.incarnation, row.address.as_str(), row.weight), (second, "https://a2:7443", 250));
    assert!((1..=300_000).contains(&row.lease_left_ms), "{row:?}");
}

pub(crate) async fn a_run_that_was_declared_dead_is_over(fixture: &Fixture) {
    let store = &fixture.store;
    let (b, first_b) = fixture.join("b").await;
    let (a, first) = fixture.join("a").await;
    let last = fixture.renewal("a").await;
    assert!(store.declare_dead(&last).await.unwrap());
    assert!(!store.declare_dead(&last).await.unwrap());
    assert_eq!(store.renew(&a, first, LONG).await.unwrap(), None);
    assert_eq!(store.claim_free(&a, first, &[bucket(5)]).await.unwrap(), []);
    assert!(!store.lead(&a, first, LONG, None).await.unwrap());
    for draining in [true, false] {
        assert!(!store.set_draining(&a, draining).await.unwrap());
    }
    let row = fixture.row("a").await;
    assert_eq!(row.state, NodeState::Dead);
    assert!(store.renew(&b, first_b, LONG).await.unwrap().is_some());
    let (_, second) = fixture.join("a").await;
    assert_eq!((second.starts(), fixture.row("a").await.state), (2, NodeState::Active));
}

pub(crate) async fn who_has_renewed_is_not_declared_dead(fixture: &Fixture) {
    let store = &fixture.store;
    let (a, first) = fixture.join("a").await;
    let seen = fixture.renewal("a").await;
    // A failover may repeat a count, but that lease ends at another time.
    let uncounted = Renewal { lease_until_ms: seen.lease_until_ms - 1, ..seen.clone() };
    assert!(!store.declare_dead(&uncounted).await.unwrap());
    assert!(store.renew(&a, first, LONG).await.unwrap().is_some());
    assert!(!store.declare_dead(&seen).await.unwrap());
    // Nor is the next run, which has not renewed yet.
    let seen = fixture.renewal("a").await;
    fixture.join("a").await;
    assert!(!store.declare_dead(&seen).await.unwrap());
    assert!(store.declare_dead(&fixture.renewal("a").await).await.unwrap());
}

pub(crate) async fn crashed_run_is_over_but_keeps_its_lease(fixture: &Fixture) {
    let store = &fixture.store;
    let (a, first) = fixture.join("a").await;
    let outdated = fixture.renewal("a").await;
    store.renew(&a, first, LONG).await.unwrap();
    assert!(!store.declare_crashed(&outdated).await.unwrap());
    let last = fixture.renewal("a").await;
    assert!(store.declare_crashed(&last).await.unwrap());
    assert!(!store.declare_crashed(&last).await.unwrap());
    assert_eq!(store.renew(&a, first, LONG).await.unwrap(), None);
    let row = fixture.row("a").await;
    assert_eq!(
        (row.state, row.has_crashed, fixture.renewal("a").await),
        (NodeState::Dead, true, last.clone())
    );

    let version = fixture.version().await;
    assert!(store.declare_dead(&last).await.unwrap());
    assert!(fixture.version().await > version && !fixture.row("a").await.has_crashed);
    assert!(!store.declare_crashed(&last).await.unwrap() && store.renewals().await.unwrap().last.is_empty());

    fixture.join("a").await;
    assert!(store.declare_crashed(&fixture.renewal("a").await).await.unwrap());
    fixture.join("a").await;
    assert!(!fixture.row("a").await.has_crashed, "the next run ends the lease too");
}

pub(crate) async fn run_is_unlocked_once_its_store_is_closed(fixture: &Fixture) {
    let unlocked = async || fixture.store.renewals().await.unwrap().unlocked;
    let (a, first) = fixture.join("a").await;
    let own = match &fixture.memory {
        Some(database) => database.connect_directly(),
        None if fixture.url.starts_with("sqlite") => return assert_eq!(unlocked().await, []),
        None => earlybird_persistence::open(&fixture.url).await.unwrap(),
    };
    assert_eq!(unlocked().await, [], "the run has not taken its lock yet");
    own.renew(&a, first, LONG).await.unwrap();
    assert_eq!(unlocked().await, []);
    own.close().await;
    eventually(async || unlocked().await == [a.clone()]).await;
    fixture.store.renew(&a, first, LONG).await.unwrap();
    assert_eq!(unlocked().await, [], "a new connection takes the lock again");
    fixture.join("a").await;
    assert_eq!(unlocked().await, [], "the next run does not inherit the renewals of the last");
}

pub(crate) async fn renewals_of_live_runs_are_told(fixture: &Fixture) {
    let store = &fixture.store;
    let none = store.renewals().await.unwrap();
    assert_eq!((none.view_version, none.last), (fixture.version().await, Vec::new()));
    let (a, first) = fixture.join("a").await;
    fixture.join_and_die("b").await;
    let joined = store.renewals().await.unwrap();
    let [renewal] = &joined.last[..] else { panic!("{joined:?}") };
    assert_eq!((&renewal.node, renewal.incarnation, renewal.lease), (&a, first, LONG));
    assert_eq!(joined.view_version, fixture.version().await);
    assert_eq!(store.renewals().await.unwrap(), joined, "nobody has renewed");
    store.renew(&a, first, LONG / 2).await.unwrap();
    let renewed = fixture.renewal("a").await;
    assert_eq!((renewed.count, renewed.lease), (renewal.count + 1, LONG / 2));
}

pub(crate) async fn a_node_drains_until_its_next_run(fixture: &Fixture) {
    let store = &fixture.store;
    let (a, first) = fixture.join("a").await;
    for (draining, expected) in [(true, NodeState::Draining), (false, NodeState::Active)] {
        assert!(store.set_draining(&a, draining).await.unwrap());
        assert_eq!(fixture.row("a").await.state, expected);
    }
    assert!(store.set_draining(&a, true).await.unwrap());
    assert!(store.renew(&a, first, LONG).await.unwrap().is_some());
    assert_eq!(fixture.row("a").await.state, NodeState::Draining);
    let (_, second) = fixture.join("a").await;
    assert_eq!(fixture.row("a").await.state, NodeState::Active);
    store.leave(&a, second).await.unwrap();
    assert_eq!(fixture.row("a").await.state, NodeState::Dead);
    assert_eq!(store.renew(&a, second, LONG).await.unwrap(), None);
    assert!(!store.set_draining(&a, true).await.unwrap());
    assert!(!store.set_draining(&"b".into(), true).await.unwrap());
}

pub(crate) async fn the_version_grows_with_each_change(fixture: &Fixture) {
    let store = &fixture.store;
    let mut version = fixture.version().await;
    let mut grows_by = async |growth: u64, what: &str| {
        let now = fixture.version().await;
        assert_eq!(now.0 - version.0, growth, "{what}");
        version = now;
    };
    let (a, first) = fixture.join("a").await;
    grows_by(1, "join").await;
    let (b, _) = fixture.join("b").await;
    grows_by(1, "another join").await;
    let told = store.renew(&a, first, LONG).await.unwrap();
    assert_eq!(told, Some(fixture.version().await));
    store.lead(&a, first, LONG, None).await.unwrap();
    grows_by(0, "renewals, leading").await;
    let claimed = store.claim_free(&a, first, &[bucket(1), bucket(2), bucket(1)]).await.unwrap();
    assert_eq!(claimed, [(bucket(1), Epoch(1)), (bucket(2), Epoch(1))]);
    grows_by(1, "a claim of two buckets").await;
    store.claim_free(&a, first, &[bucket(1), bucket(2)]).await.unwrap();
    store.claim_free(&a, first, &[]).await.unwrap();
    grows_by(0, "claims of nothing").await;
    assert_eq!(store.transfer(bucket(1), (first, Epoch(1)), &b).await.unwrap(), Some(Epoch(2)));
    grows_by(1, "transfer").await;
    assert_eq!(store.transfer(bucket(1), (first, Epoch(1)), &b).await.unwrap(), None);
    grows_by(0, "a transfer that is late").await;
    store.set_draining(&a, true).await.unwrap();
    grows_by(1, "drain").await;
    store.pin(&pin("carmen", 1, "b")).await.unwrap();
    grows_by(1, "pin").await;
    store.pin(&pin("tosca", 1, "a")).await.unwrap();
    store.unpin(&"tosca".into()).await.unwrap();
    grows_by(0, "a pin that conflicts, and one that is not there").await;
    store.unpin(&"carmen".into()).await.unwrap();
    grows_by(1, "unpin").await;
    store.leave(&a, first).await.unwrap();
    grows_by(1, "leave").await;
    store.leave(&a, first).await.unwrap();
    grows_by(0, "leaving again").await;
}

/// Both the version and the bucket's epoch grow by one with each transfer, so in each view they agree.
pub(crate) async fn a_view_is_of_one_moment(fixture: &Fixture) {
    let (a, first_a) = fixture.join("a").await;
    let (b, first_b) = fixture.join("b").await;
    let mut epoch = fixture.store.claim_free(&a, first_a, &[bucket(5)]).await.unwrap()[0].1;
    let since = fixture.version().await.0 - epoch.0;
    let store = fixture.store.clone();
    let transfers = tokio::spawn(async move {
        for (from, to) in [(first_a, b), (first_b, a)].iter().cycle().take(100) {
            epoch = store.transfer(bucket(5), (*from, epoch), to).await.unwrap().unwrap();
        }
        epoch
    });
    while !transfers.is_finished() {
        let view = fixture.store.view().await.unwrap();
        let [owner] = &view.owners[..] else { panic!("{view:?}") };
        assert_eq!(view.version.0 - owner.epoch.0, since);
        // The first owner has the odd epochs.
        assert_eq!(owner.node.as_str(), if owner.epoch.0 % 2 == 1 { "a" } else { "b" });
    }
    assert_eq!(transfers.await.unwrap(), Epoch(101));
    let names: Vec<NodeId> =
        fixture.store.view().await.unwrap().nodes.into_iter().map(|row| row.id).collect();
    assert_eq!(names, ["a".into(), "b".into()]);
}

pub(crate) async fn one_run_leads_until_it_is_over_or_silent(fixture: &Fixture) {
    let store = &fixture.store;
    assert_eq!(store.leader().await.unwrap(), None);
    let (a, first_a) = fixture.join("a").await;
    let (b, first_b) = fixture.join("b").await;
    assert!(store.lead(&a, first_a, LONG, None).await.unwrap());
    assert!(!store.lead(&b, first_b, LONG, None).await.unwrap());
    // It has renewed its lead since it was seen, and then it has not.
    let seen = store.leader().await.unwrap();
    assert!(store.lead(&a, first_a, LONG * 2, None).await.unwrap());
    assert!(!store.lead(&b, first_b, LONG, seen.as_ref()).await.unwrap());
    let seen = store.leader().await.unwrap();
    assert!(store.lead(&b, first_b, LONG, seen.as_ref()).await.unwrap());
    assert_eq!(store.leader().await.unwrap().unwrap().node, b);
    assert!(!store.lead(&a, first_a, LONG, seen.as_ref()).await.unwrap());
    // A run that is over leads no more.
    let (_, second_b) = fixture.join("b").await;
    assert!(store.lead(&a, first_a, LONG, None).await.unwrap());
    assert!(!store.lead(&b, second_b, LONG, None).await.unwrap());
    store.leave(&a, first_a).await.unwrap();
    assert!(store.lead(&b, second_b, LONG, None).await.unwrap());
    assert!(!store.lead(&"c".into(), first_a, LONG, None).await.unwrap());
}

pub(crate) async fn of_many_runs_one_leads(fixture: &Fixture) {
    let mut racers = Vec::new();
    for turn in 0..8 {
        let (node, incarnation) = fixture.join(&format!("n{turn}")).await;
        let store = fixture.store.clone();
        racers.push(tokio::spawn(async move { store.lead(&node, incarnation, LONG, None).await.unwrap() }));
    }
    let mut leaders = 0;
    for racer in racers {
        leaders += usize::from(racer.await.unwrap());
    }
    assert_eq!(leaders, 1);
}

fn pin(performance: &str, number: u16, node: &str) -> PinRow {
    PinRow { performance: performance.into(), bucket: bucket(number), node: node.into() }
}

pub(crate) async fn a_bucket_is_pinned_to_one_node(fixture: &Fixture) {
    let store = &fixture.store;
    assert_eq!(store.pin(&pin("carmen", 5, "a")).await.unwrap(), PinOutcome::NoSuchNode);
    fixture.join("a").await;
    fixture.join_and_die("b").await;
    for row in [pin("carmen", 5, "a"), pin("carmen", 5, "a"), pin("tosca", 5, "a"), pin("aida", 6, "b")] {
        assert_eq!(store.pin(&row).await.unwrap(), PinOutcome::Pinned);
    }
    // The only one of its bucket may be replaced; another of the bucket holds it.
    assert_eq!(store.pin(&pin("aida", 6, "a")).await.unwrap(), PinOutcome::Pinned);
    let conflict = store.pin(&pin("carmen", 5, "b")).await.unwrap();
    assert_eq!(conflict, PinOutcome::Conflict(pin("tosca", 5, "a")));
    assert!(store.unpin(&"tosca".into()).await.unwrap());
    assert!(!store.unpin(&"tosca".into()).await.unwrap());
    assert_eq!(store.pin(&pin("carmen", 5, "b")).await.unwrap(), PinOutcome::Pinned);
    let pins = store.view().await.unwrap().pins;
    assert_eq!(pins, [pin("aida", 6, "a"), pin("carmen", 5, "b")]);
}

pub(crate) async fn racing_pins_agree_on_a_node(fixture: &Fixture) {
    let mut racers = Vec::new();
    for turn in 0..8 {
        let (node, _) = fixture.join(&format!("n{turn}")).await;
        let store = fixture.store.clone();
        let row = pin(&format!("p{turn}"), 5, node.as_str());
        racers.push(tokio::spawn(async move { (store.pin(&row).await.unwrap(), row) }));
    }
    let mut outcomes = Vec::new();
    for racer in racers {
        outcomes.push(racer.await.unwrap());
    }
    let [winner] = &fixture.store.view().await.unwrap().pins[..] else { panic!("{outcomes:?}") };
    for (outcome, row) in &outcomes {
        let expected = PinOutcome::Conflict(winner.clone());
        assert_eq!(*outcome, if row == winner { PinOutcome::Pinned } else { expected });
    }
}

pub(crate) async fn a_broken_node_names_the_field(fixture: &Fixture) {
    let store = &fixture.store;
    let broken = [
        ("id", NewNode { id: "".into(), ..node("a") }, LONG),
        ("id", node(&"a".repeat(64)), LONG),
        ("address", NewNode { address: String::new(), ..node("a") }, LONG),
        ("address", NewNode { address: "a".repeat(513), ..node("a") }, LONG),
        ("weight", NewNode { weight: 0, ..node("a") }, LONG),
        ("weight", NewNode { weight: 1_000_001, ..node("a") }, LONG),
        ("lease", node("a"), Duration::ZERO),
        ("lease", node("a"), Duration::from_secs(601)),
    ];
    for (field, node, lease) in broken {
        let error = store.join(&node, lease).await.unwrap_err();
        assert!(matches!(error, StoreError::Invalid { .. }), "{error:?}");
        assert!(error.to_string().contains(&format!("{field}: accepted are")), "{error}");
    }
    let (a, first) = fixture.join("a").await;
    assert!(matches!(store.renew(&a, first, Duration::ZERO).await, Err(StoreError::Invalid { .. })));
    assert!(matches!(store.lead(&a, first, Duration::ZERO, None).await, Err(StoreError::Invalid { .. })));
    assert_eq!(store.view().await.unwrap().nodes.len(), 1);
}
