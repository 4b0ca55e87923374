//! One read of a changing resource, which all who poll it share.

use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::Instant;
use tonic::Status;
use xxhash_rust::xxh3::xxh3_64;

use super::found::Found;

/// Readers share an error for this long. Otherwise each of them would wait in turn for an owner that is down.
const ERROR_KEPT_FOR: Duration = Duration::from_millis(250);

/// The latest result, and its expiry. The reader that fetches the next one holds the lock.
#[derive(Default)]
pub(super) struct SharedRead(Mutex<Option<(Result<Found, Status>, Instant)>>);

impl SharedRead {
    /// `fetch` returns the body, and how long it is shared. `encode` gets its tag, and runs only if the body has changed.
    pub(super) async fn read(
        &self,
        fetch: impl Future<Output = Result<(Vec<u8>, Duration), Status>>,
        encode: impl FnOnce(String, Vec<u8>) -> Result<Found, Status>,
    ) -> Result<Found, Status> {
        let asked_at = Instant::now();
        let mut latest = self.0.lock().await;
        if let Some((result, _)) = latest.as_ref().filter(|(_, expires_at)| asked_at < *expires_at) {
            return result.clone();
        }
        let (result, kept_for) = match Box::pin(fetch).await {
            Ok((body, kept_for)) => {
                let tag = format!("\"{:x}\"", xxh3_64(&body));
                let known =
                    latest.take().and_then(|(result, _)| result.ok()).filter(|known| known.tag == tag);
                (known.map_or_else(|| encode(tag, body), Ok), kept_for)
            }
            Err(error) => (Err(error), ERROR_KEPT_FOR),
        };
        *latest = Some((result.clone(), Instant::now() + kept_for));
        result
    }
}
