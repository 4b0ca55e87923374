//! Connections of strangers and clients, more than a node has places for: the other nodes still reach it.

use earlybird_persistence::testing::skips_postgres;
use earlybird_proto::Reason;
use earlybird_proto::v1::WatchSeatMapRequest;
use futures::future::join_all;
use tokio::net::TcpStream;

use super::Cluster;
use crate::chaos::eventually;
use crate::chaos::house::reason;

#[tokio::test(flavor = "multi_thread")]
async fn strangers_do_not_keep_a_cluster_apart() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let cluster = Cluster::of(2).await.manual().with("GRPC__CONNECTIONS_MAX", "20");
    let mut servers = cluster.start_uneven().await;
    // The first node comes back later, and has to connect to the second one anew.
    servers.remove(0).kill().await;
    let is_second = async || (cluster.routing(1, "aida").await.node == "nodes/node-1").then_some(());
    eventually("the second node has taken over", is_second).await;
    // Each client has a connection of its own with a watch, until none is let in.
    let mut watches = Vec::new();
    let refused = loop {
        let mut client = cluster.client(1).seating;
        let request =
            WatchSeatMapRequest { performance: "performances/aida".into(), ..WatchSeatMapRequest::default() };
        match client.watch_seat_map(request).await {
            Ok(watch) => watches.push((client, watch.into_inner())),
            Err(refused) => break refused,
        }
    };
    assert_eq!((reason(&refused).as_str(), watches.len()), (Reason::Overloaded.as_str_name(), 18));
    let _silent = join_all((0..40).map(|_| TcpStream::connect(cluster.sites[1].grpc()))).await;

    servers.push(cluster.sites[0].start().await);
    cluster.move_to(0, "aida", 0).await.expect("the nodes reach each other");
    drop(watches);
    cluster.judge(servers, Vec::new()).await;
}
