//! Lets a fault wait for one step of a node, and holds that step up until the fault is in force.

use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::oneshot;

/// Two of the longest steps of a host, in which the waiting fault begins.
const HOLD_UP: Duration = Duration::from_millis(22);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trigger {
    /// A node has sent this call, which has not reached the store yet.
    Sent(&'static str),
    /// The store has executed this call, and has not answered yet.
    Executed(&'static str),
    /// The provider has captured a payment, and has not answered yet.
    Captured,
    /// The same for a refund.
    Refunded,
    /// A buyer is about to release a seat that another buyer waits for.
    OfferDue,
}

#[derive(Default)]
pub(crate) struct Traps(Mutex<Vec<(Trigger, oneshot::Sender<usize>)>>);

impl Traps {
    /// The receiver gets the node of the next such step. Dropping it removes the trap.
    pub(crate) fn set(&self, trigger: Trigger) -> oneshot::Receiver<usize> {
        let (sender, node) = oneshot::channel();
        self.0.lock().push((trigger, sender));
        node
    }

    /// Springs the first trap that waits for this step, if there is one.
    pub(crate) async fn pass(&self, trigger: Trigger, node: usize) {
        let is_sprung = {
            let mut traps = self.0.lock();
            let mut waiting = traps.extract_if(.., |(wanted, _)| *wanted == trigger);
            waiting.any(|(_, sender)| sender.send(node).is_ok())
        };
        if is_sprung {
            tokio::time::sleep(HOLD_UP).await;
        }
    }
}
