//! Keeps answers for a moment. Callers that ask for one key at the same time share one read.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::OnceCell;
use tokio::time::Instant;

use crate::node::Outcome;

const FAILURE_AGE_MAX: Duration = Duration::from_secs(1);
/// Keys come from addresses, so a full cache starts anew.
const ENTRIES_MAX: usize = 4_096;

type Entry<T> = Arc<OnceCell<(Instant, Outcome<Arc<T>>)>>;

pub(crate) struct Cache<T>(Mutex<HashMap<String, Entry<T>>>);

impl<T> Default for Cache<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T> Cache<T> {
    pub(crate) async fn get(
        &self,
        key: &str,
        age_max: Duration,
        read: impl Future<Output = Outcome<T>>,
    ) -> Outcome<Arc<T>> {
        let entry = self.find_entry(key, age_max);
        let (_, outcome) = entry.get_or_init(|| async { (Instant::now(), read.await.map(Arc::new)) }).await;
        outcome.clone()
    }

    fn find_entry(&self, key: &str, age_max: Duration) -> Entry<T> {
        let is_fresh = |(read_at, outcome): &(Instant, Outcome<Arc<T>>)| {
            read_at.elapsed() < if outcome.is_ok() { age_max } else { age_max.min(FAILURE_AGE_MAX) }
        };
        let mut entries = self.0.lock();
        if let Some(entry) = entries.get(key).filter(|entry| entry.get().is_none_or(is_fresh)) {
            return Arc::clone(entry);
        }
        if entries.len() >= ENTRIES_MAX {
            entries.clear();
        }
        let entry = Entry::default();
        entries.insert(key.to_owned(), Arc::clone(&entry));
        entry
    }
}
