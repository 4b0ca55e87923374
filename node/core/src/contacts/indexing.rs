//! Feeds the search index in the background, so that no commit of a sale pays for it.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{IndexWork, SearchStore};
use tokio::time::{Instant, sleep};

const IDLE_PAUSE: Duration = Duration::from_secs(2);

/// Runs for as long as the node does.
pub(crate) async fn keep_indexing(store: Arc<dyn SearchStore>) {
    let (mut enters_history, mut has_failed) = (false, false);
    loop {
        let began = Instant::now();
        let step = store.update_search_index().await;
        if let Err(error) = &step
            && !has_failed
        {
            tracing::info!(%error, "cannot update the search index; trying again");
        }
        if let Ok(work) = step
            && enters_history != (work == IndexWork::History)
        {
            enters_history = !enters_history;
            tracing::info!(
                "the search index {} the earlier orders and contacts",
                if enters_history { "is reading" } else { "has read" }
            );
        }
        has_failed = step.is_err();
        // Many changes are the sign of a busy sale, which keeps three quarters of the time.
        let pause = match step {
            Ok(IndexWork::Changes) => began.elapsed() * 3,
            Ok(IndexWork::History) => began.elapsed() / 2,
            Ok(IndexWork::Idle) | Err(_) => IDLE_PAUSE,
        };
        sleep(pause.min(IDLE_PAUSE)).await;
    }
}
