//! Keeps answers for a moment. Callers that ask for one key at the same time share one read.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use crate::node::Outcome;

const FAILURE_AGE_MAX: Duration = Duration::from_secs(1);
const ENTRIES_MAX: usize = 4_096;

/// Each outcome has the time at which its read ended.
pub(crate) struct Cache<T>(quick_cache::sync::Cache<String, (Instant, Outcome<Arc<T>>)>);

impl<T> Default for Cache<T> {
    fn default() -> Self {
        Self(quick_cache::sync::Cache::new(ENTRIES_MAX))
    }
}

impl<T> Cache<T> {
    pub(crate) async fn get(
        &self,
        key: &str,
        age_max: Duration,
        read: impl Future<Output = Outcome<T>>,
    ) -> Outcome<Arc<T>> {
        self.0.remove_if(key, |(read_at, outcome)| {
            read_at.elapsed() >= if outcome.is_ok() { age_max } else { age_max.min(FAILURE_AGE_MAX) }
        });
        // A failure is stored too. Otherwise the waiting callers would repeat the read, one after the other.
        let read_entry = async {
            let outcome = read.await.map(Arc::new);
            Ok::<_, Infallible>((Instant::now(), outcome))
        };
        let Ok((_, outcome)) = self.0.get_or_insert_async(key, read_entry).await;
        outcome
    }
}
