//! Within ten seconds after the faults, every performance and the room can commit through every node (L1).

use earlybird_proto::v1;
use futures::future::join_all;

use crate::clients::Crowd;
use crate::methods::message;

/// Call this when the last fault has ended. Its commits also make each owner notice entries that a failover has lost.
pub(crate) async fn check_recovery(crowd: &Crowd) -> Vec<String> {
    let at_node = |node| async move {
        let performances =
            (0..crowd.sale.performances.len()).map(|index| probe_performance(crowd, index, node));
        let (mut violations, room) = tokio::join!(join_all(performances), probe_room(crowd, node));
        violations.push(room);
        violations
    };
    let nodes = crowd.around.conditions.lock().list_remaining_nodes(crowd.around.world.nodes());
    join_all(nodes.into_iter().map(at_node)).await.into_iter().flatten().flatten().collect()
}

/// The scan of a text that is no ticket is committed like any change, but needs no admission and takes no seat.
async fn probe_performance(crowd: &Crowd, index: usize, node: usize) -> Option<String> {
    let (client, name) = (crowd.hire("probe", index), &crowd.sale.performances[index].name);
    let scan = || {
        message!(Scan { id: client.dice.uuid(), ticket: Some(v1::scan::Ticket::Code("probe".to_owned())) })
    };
    let check_in = || v1::CheckInRequest { performance: name.clone(), scans: vec![scan()] };
    client.probe(Some(node), check_in).await.err().map(|error| describe_failure(name, node, &error))
}

/// Each attempt names a new buyer, because the room answers a known one without a commit.
async fn probe_room(crowd: &Crowd, node: usize) -> Option<String> {
    let (client, name) = (crowd.hire("probe", 0), &crowd.sale.room.as_ref()?.name);
    let enter =
        || message!(EnterWaitingRoomRequest { name: name.clone(), buyer_ids: vec![client.dice.uuid()] });
    client.probe(Some(node), enter).await.err().map(|error| describe_failure(name, node, &error))
}

fn describe_failure(name: &str, node: usize, error: &str) -> String {
    format!("L1: {name} committed nothing through node-{node} within ten seconds after the faults: {error}")
}
