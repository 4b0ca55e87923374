//! Within ten seconds after the faults, every performance and the room can commit through every node (L1).

use std::time::Duration;

use earlybird_proto::v1;
use earlybird_proto::v1::check_ins_client::CheckInsClient;
use earlybird_proto::v1::waiting_rooms_client::WaitingRoomsClient;
use futures::future::join_all;
use rand::Rng as _;
use tokio::time::{Instant, sleep, timeout_at};
use tonic::{Response, Status};

use crate::sale::Sale;
use crate::world::{NODES, World};

const RECOVERS_WITHIN: Duration = Duration::from_secs(10);
/// An attempt that began in the last moments of a fault may hang, although a new one would succeed.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(1);
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// Call this when the last fault has ended. Its commits also make each owner notice entries that a failover has lost.
pub(crate) async fn check_recovery(world: &World, sale: &Sale) -> Vec<String> {
    let at_node = |node| async move {
        let performances =
            sale.performances.iter().map(|performance| probe_performance(world, &performance.name, node));
        let (mut violations, room) =
            tokio::join!(join_all(performances), probe_room(world, &sale.room.name, node));
        violations.push(room);
        violations
    };
    join_all((0..NODES).map(at_node)).await.into_iter().flatten().flatten().collect()
}

/// The scan of a text that is no ticket is committed like any change, but needs no admission and takes no seat.
async fn probe_performance(world: &World, name: &str, node: usize) -> Option<String> {
    let mut rng = world.rng(&format!("probe of {name} at {node}"));
    let scanned = retry_until_recovered(|| {
        let id = uuid::Builder::from_random_bytes(rng.random()).into_uuid().to_string();
        let scan =
            v1::Scan { id, ticket: Some(v1::scan::Ticket::Code("probe".to_owned())), ..Default::default() };
        let request = v1::CheckInRequest { performance: name.to_owned(), scans: vec![scan] };
        async move { CheckInsClient::new(world.connect(node)).check_in(request).await }
    });
    scanned.await.err().map(|error| describe_failure(name, node, &error))
}

/// Each attempt names a new buyer, because the room answers a known one without a commit.
async fn probe_room(world: &World, name: &str, node: usize) -> Option<String> {
    let mut attempts = 0;
    let entered = retry_until_recovered(|| {
        attempts += 1;
        let buyer_ids = vec![format!("probe-{node}-{attempts}")];
        let request = v1::EnterWaitingRoomRequest { name: name.to_owned(), buyer_ids, ..Default::default() };
        async move { WaitingRoomsClient::new(world.connect(node)).enter_waiting_room(request).await }
    });
    entered.await.err().map(|error| describe_failure(name, node, &error))
}

fn describe_failure(name: &str, node: usize, error: &str) -> String {
    format!(
        "L1: {name} committed nothing through node-{node} within {RECOVERS_WITHIN:?} after the faults: {error}"
    )
}

/// Returns the first reply, or else the last error.
pub(super) async fn retry_until_recovered<T, F>(mut attempt: impl FnMut() -> F) -> Result<T, String>
where
    F: Future<Output = Result<Response<T>, Status>>,
{
    let deadline = Instant::now() + RECOVERS_WITHIN;
    loop {
        let error = match timeout_at(deadline.min(Instant::now() + ATTEMPT_TIMEOUT), attempt()).await {
            Ok(Ok(reply)) => return Ok(reply.into_inner()),
            Ok(Err(status)) => status.message().to_owned(),
            Err(_) => "no answer".to_owned(),
        };
        if Instant::now() + RETRY_PAUSE >= deadline {
            return Err(error);
        }
        sleep(RETRY_PAUSE).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn recover_after(outage: Duration) -> Result<(), String> {
        let end = Instant::now() + outage;
        let answer = || {
            if Instant::now() < end { Err(Status::unavailable("no owner")) } else { Ok(Response::new(())) }
        };
        retry_until_recovered(|| std::future::ready(answer())).await
    }

    #[tokio::test(start_paused = true)]
    async fn recovery_after_the_bound_is_reported() {
        assert_eq!(recover_after(RECOVERS_WITHIN / 2).await, Ok(()));
        assert_eq!(recover_after(RECOVERS_WITHIN * 2).await, Err("no owner".to_owned()));
    }
}
