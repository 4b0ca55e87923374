//! Looks through the performances in memory for orders that were declined long ago, and has them forgotten.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Action, OrderId};

use super::directory::Directory;
use super::shard::Shard;

/// Shorter than a performance usually stays in memory, so that one which is only looked at also gets rid of them.
const LOOK_EVERY: Duration = Duration::from_secs(60);
/// A performance whose commits take longer is left to the next look.
const COMMIT_WAIT_MAX: Duration = Duration::from_secs(1);

pub(crate) async fn keep_forgetting_orders(directory: Arc<Directory>) {
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        forget_old_orders(&directory).await;
    }
}

pub(crate) async fn forget_old_orders(directory: &Directory) {
    for shard in directory.active_shards() {
        forget_in_steps(&shard).await;
    }
}

/// The sale goes on between the steps. What is refused is tried again the next time.
async fn forget_in_steps(shard: &Arc<Shard>) {
    // A forgotten order is read from its row, so its decline has to be in the store first.
    let (now, last) = (shard.now(), shard.read_state(|state| state.sequence()));
    if shard.wait_until_durable(last, COMMIT_WAIT_MAX).await.is_err() {
        return;
    }
    let mut next = Some(OrderId(0));
    while let Some(first) = next {
        let old = shard.read_state(|state| state.find_old_orders(now, first));
        if old.orders.is_empty() {
            tokio::task::yield_now().await;
        } else if shard.submit_and_wait(Action::ForgetOrders { first }.into(), None).await.is_err() {
            return;
        }
        next = old.next;
    }
}
