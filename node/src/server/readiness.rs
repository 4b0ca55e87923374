//! Whether load balancers may send calls to the node.

use std::sync::Arc;
use std::time::Duration;

use earlybird_core::cluster::StoreContact;
use earlybird_persistence::DiskError;
use parking_lot::Mutex;

#[derive(Debug)]
enum NodeStage {
    Starting,
    /// Ready while the store answers.
    Serving(Arc<StoreContact>),
    Draining,
}

/// Why the node is not ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
pub enum NotReady {
    #[display("starting")]
    Starting,
    #[display("draining")]
    Draining,
    /// The store has not answered for this long.
    #[display("the store has been silent for {} s", _0.as_secs())]
    StoreSilent(Duration),
    /// The store answers, but cannot write.
    Disk(DiskError),
}

#[derive(Debug)]
pub struct Readiness {
    stage: Mutex<NodeStage>,
    store_silence_max: Duration,
}

impl Readiness {
    /// The readiness of a node that starts. Once it serves, it is ready unless its store is silent for longer than
    /// `store_silence_max`, or cannot write to its disk.
    #[must_use]
    pub fn new(store_silence_max: Duration) -> Self {
        Self { stage: Mutex::new(NodeStage::Starting), store_silence_max }
    }

    /// Checks whether the node is ready.
    ///
    /// # Errors
    /// The reason why it is not.
    pub fn check(&self) -> Result<(), NotReady> {
        match &*self.stage.lock() {
            NodeStage::Starting => Err(NotReady::Starting),
            NodeStage::Draining => Err(NotReady::Draining),
            NodeStage::Serving(contact) => match (contact.disk_error(), contact.silence()) {
                (Some(error), _) => Err(NotReady::Disk(error)),
                (None, silence) if silence > self.store_silence_max => Err(NotReady::StoreSilent(silence)),
                _ => Ok(()),
            },
        }
    }

    /// Marks the node as serving. `contact` knows when the store last answered.
    pub fn set_serving(&self, contact: Arc<StoreContact>) {
        *self.stage.lock() = NodeStage::Serving(contact);
    }

    /// Marks the node as draining, which it does until it ends.
    pub fn set_draining(&self) {
        *self.stage.lock() = NodeStage::Draining;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_ready_between_start_and_drain() {
        let readiness = Readiness::new(Duration::from_secs(60));
        assert_eq!(readiness.check(), Err(NotReady::Starting));
        readiness.set_serving(Arc::default());
        assert_eq!(readiness.check(), Ok(()));
        readiness.set_draining();
        assert_eq!(readiness.check(), Err(NotReady::Draining));
    }

    #[test]
    fn a_silent_store_makes_it_unready() {
        let readiness = Readiness::new(Duration::ZERO);
        readiness.set_serving(Arc::default());
        std::thread::yield_now();
        assert!(matches!(readiness.check(), Err(NotReady::StoreSilent(_))));
    }
}
