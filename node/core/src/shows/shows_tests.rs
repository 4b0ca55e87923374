//! Shows on a node that sells.

use earlybird_engine::Sequence;
use earlybird_persistence::{ChangeOutcome, ChangeRequest, Fingerprint, RequestId, ShowChange, UnixMillis};

use super::*;
use crate::catalog::{CategorySeats, ListedSale, ShowDate, ShowSpec};
use crate::config::Config;
use crate::node::node_tests::{House, held, hold, until};

/// What lists say of the performance of the only show.
fn listed_sale(shows: &Shows) -> Option<ListedSale> {
    let found = shows.index.read().search(&ShowQuery::default(), None, 1);
    Some(found.first()?.show.spec.dates.first()?.sale)
}

#[tokio::test(flavor = "multi_thread")]
async fn lists_follow_the_sale() {
    let house = House::new();
    let (node, shard) = house.start(&Config::default()).await;
    let capacity = shard.performance().spec.capacity;
    let date = ShowDate {
        performance: "carmen".into(),
        venue: "club".into(),
        venue_name: "Club".into(),
        currency: "KRW".into(),
        capacity,
        sale: ListedSale::new(
            Sequence(0),
            &CategorySeats::count(&shard.performance().layout),
            &shard.performance().settings,
            None,
            capacity,
            shard.now(),
        ),
    };
    let spec = ShowSpec { title: "Carmen".into(), dates: vec![date], ..ShowSpec::default() };
    let change = ShowChange {
        id: "carmen".into(),
        request: ChangeRequest { id: RequestId([1; 16]), fingerprint: Fingerprint(1), at: UnixMillis(1) },
        follows: None,
        body: spec.encode().expect("a show encodes").into(),
    };
    assert_eq!(node.store.change_show(&change).await.expect("it is stored"), ChangeOutcome::Made);
    let found = node.shows.search(&ShowQuery::default(), None, 1).await.expect("the store answers");
    assert!(found.len() <= 1, "it may have been read a moment before");

    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let free_seats = |shows: &Shows| listed_sale(shows).map(|sale| sale.free_seats);
    until("the list has one seat less", || free_seats(&node.shows) == Some(capacity - 1)).await;
    let shown = node.shows.find_show(&"carmen".into()).await.expect("the store answers").expect("a show");
    assert_eq!(shown.spec.dates[0].sale.free_seats, capacity - 1);

    // The last hold is told by the next run, if this one has not told it.
    held(shard.submit_and_wait(hold(2, "ben", 2), None).await);
    node.drain().await;
    drop((node, shard));
    let (node, _) = house.start(&Config::default()).await;
    until("the list has two seats less", || free_seats(&node.shows) == Some(capacity - 2)).await;
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn searches_leave_cores_to_the_sales() {
    let house = House::new();
    let (node, _) = house.start(&Config::default()).await;
    node.shows.read_changes().await.expect("the store answers");
    let searches = &node.shows.searches;
    let others = searches.acquire_many(searches.available_permits() as u32).await.expect("it stays open");
    let query = ShowQuery::default();
    let mut search = Box::pin(node.shows.search(&query, None, 1));
    assert!(futures::poll!(&mut search).is_pending(), "as many as there may be are under way");
    drop(others);
    assert!(search.await.expect("all shows are known").is_empty());
    node.drain().await;
}
