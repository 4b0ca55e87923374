//! Copies of the stores that releases wrote, each with the books of its payment provider.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::testing::TempPostgres;
use earlybird_persistence::{Store, StoreOptions};
use tempfile::TempDir;
use toss_sim::{Behaviour, Simulator};

use super::{list_releases_since, unpack};
use crate::support::Options;

/// Opens a store of any released format, as `earlybird migrate` does.
pub(super) async fn open_upgraded(url: &str) -> Arc<dyn Store> {
    let options = StoreOptions { url: url.into(), ..StoreOptions::default() };
    // The recorded nodes have left the cluster, so no lease is waited for.
    let opened = earlybird_persistence::open_and_upgrade(options, Duration::from_secs(1)).await;
    opened.expect("the store opens")
}

pub(super) struct ReleasedStore {
    /// Where its files are among the recorded data, such as `557500f/sqlite`.
    pub(super) recording: String,
    pub(super) url: String,
    pub(super) provider: Simulator,
    _folder: TempDir,
}

impl ReleasedStore {
    pub(super) async fn on_sqlite(release: &str) -> Self {
        let (folder, recording) = (TempDir::new().expect("a folder"), format!("{release}/sqlite"));
        let file = folder.path().join("store.db");
        std::fs::write(&file, unpack(&format!("{recording}/store.db.gz"))).expect("a copy");
        Self::with_provider(recording, format!("sqlite://{}", file.display()), folder).await
    }

    /// None when the tests that need PostgreSQL are left out.
    pub(super) async fn on_postgres(release: &str) -> Option<Self> {
        let url = Options::on_postgres().await?.store.expect("a database");
        let recording = format!("{release}/postgres");
        let dump = String::from_utf8(unpack(&format!("{recording}/store.sql.gz"))).expect("text");
        TempPostgres::shared().expect("a server").execute(&url, &dump).await.expect("the dump is restored");
        Some(Self::with_provider(recording, url, TempDir::new().expect("a folder")).await)
    }

    /// Both stores of this release and of each later one.
    pub(super) async fn list_since(first: &str) -> Vec<Self> {
        let mut stores = Vec::new();
        for release in list_releases_since(first) {
            stores.push(Self::on_sqlite(release).await);
            stores.extend(Self::on_postgres(release).await);
        }
        stores
    }

    async fn with_provider(recording: String, url: String, folder: TempDir) -> Self {
        let ledger = folder.path().join("ledger");
        std::fs::write(&ledger, unpack(&format!("{recording}/ledger.gz"))).expect("a copy");
        let behaviour = Behaviour { latency_median_ms: 1.0, ..Behaviour::default() };
        let options =
            toss_sim::Options { ledger_file: Some(ledger), behaviour, ..toss_sim::Options::default() };
        let provider = Simulator::start(options).await.expect("the simulator reads the released ledger");
        Self { recording, url, provider, _folder: folder }
    }

    /// The options of a node that serves this store.
    pub(super) fn options(&self) -> Options {
        Options { store: Some(self.url.clone()), ..Options::default() }
            .paying_through(&self.provider)
            // Stripe's books are not recorded, so a reconciliation must not reach back to a recording of an hour ago.
            .with("EARLYBIRD_PAYMENTS__RECONCILE_EVERY", "1m")
    }
}
