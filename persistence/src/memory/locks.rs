//! The locks of runs. They belong to sessions, so no copy of the database has them.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use crate::base::ids::Incarnation;

use super::{MemoryStore, StoreLink};

#[derive(Default)]
pub(super) struct RunLocks(Mutex<BTreeMap<Incarnation, LockHolder>>);

struct LockHolder {
    is_closed: Weak<AtomicBool>,
    /// The link, and its session that took the lock.
    link: Option<(Weak<dyn StoreLink>, Option<u64>)>,
}

impl RunLocks {
    pub(super) fn take(&self, run: Incarnation, store: &MemoryStore) {
        let link = store.link.as_ref().map(|link| (Arc::downgrade(link), link.session()));
        self.0.lock().insert(run, LockHolder { is_closed: Arc::downgrade(&store.is_closed), link });
    }

    pub(super) fn is_held(&self, run: Incarnation) -> bool {
        self.0.lock().get(&run).is_some_and(LockHolder::is_connected)
    }
}

impl LockHolder {
    fn is_connected(&self) -> bool {
        let is_open = self.is_closed.upgrade().is_some_and(|is_closed| !is_closed.load(Ordering::Relaxed));
        let has_session = |(link, session): &(Weak<dyn StoreLink>, Option<u64>)| {
            session.is_some() && link.upgrade().is_some_and(|link| link.session() == *session)
        };
        is_open && self.link.as_ref().is_none_or(has_session)
    }
}
