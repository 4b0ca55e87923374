//! A fixed number of locks for any number of keys. Two keys may share a lock, and then wait for each other.

use std::hash::{DefaultHasher, Hash, Hasher as _};

use tokio::sync::{Mutex, MutexGuard};

const LOCKS: usize = 1_024;

pub(crate) struct StripedLocks(Vec<Mutex<()>>);

impl Default for StripedLocks {
    fn default() -> Self {
        Self((0..LOCKS).map(|_| Mutex::new(())).collect())
    }
}

impl StripedLocks {
    pub(crate) async fn lock(&self, key: impl Hash) -> MutexGuard<'_, ()> {
        let mut hasher = DefaultHasher::new();
        key.hash(&mut hasher);
        self.0[(hasher.finish() % LOCKS as u64) as usize].lock().await
    }
}
