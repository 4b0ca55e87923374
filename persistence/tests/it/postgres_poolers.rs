//! The store behind a real PgBouncer.

use earlybird_persistence::testing::{TempPgBouncer, TempPostgres, skips_postgres};
use earlybird_persistence::{AppendError, OpenError, StoreOptions, open, open_with};
use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions as _, Executor as _, PgConnection, Row as _};
use url::Url;

use crate::proxy::Proxy;
use crate::support::{eventually, impatient, take_over};

/// A pooler in front of an empty database. It ends with the value.
struct PgBouncer {
    _process: TempPgBouncer,
    url: Url,
}

impl PgBouncer {
    /// None if the test is left out. `settings` are lines of the section `[pgbouncer]`.
    async fn start(settings: &str) -> Option<Self> {
        if skips_postgres().unwrap() {
            return None;
        }
        let server = TempPostgres::shared().unwrap();
        let process = TempPgBouncer::start(server, settings).await.unwrap()?;
        let url = process.detour(&server.new_database().await.unwrap()).unwrap();
        Some(Self { _process: process, url })
    }

    /// The connection of another application.
    async fn connect(&self) -> PgConnection {
        PgConnectOptions::from_url(&self.url).unwrap().extra_float_digits(None).connect().await.unwrap()
    }
}

/// The connections of one node fit into the `default_pool_size` of 20.
#[tokio::test]
async fn session_mode_works_with_default_settings() {
    let Some(pooler) = PgBouncer::start("").await else { return };
    // The second store gets the server sessions of the first.
    for sequence in 1..=2 {
        let store = open(pooler.url.as_str()).await.unwrap();
        let writer = take_over(&*store, 5).await;
        store.append(&writer.batch("a", sequence, sequence)).await.unwrap();
        assert_eq!(store.heads(&["a".into()]).await.unwrap()[0].1.0, sequence);
        store.close().await;
    }
}

/// From version 1.24 on, PgBouncer carries prepared statements between server sessions by default.
#[tokio::test]
async fn shared_sessions_are_refused_before_any_change() {
    for settings in [
        "pool_mode = transaction",
        "pool_mode = transaction\nserver_round_robin = 1",
        "pool_mode = statement",
    ] {
        let Some(pooler) = PgBouncer::start(settings).await else { return };
        let mut others = [pooler.connect().await, pooler.connect().await, pooler.connect().await];
        // The pool then has several idle sessions.
        let [first, second, third] = others.each_mut().map(|other| other.execute("SELECT pg_sleep(0.2)"));
        tokio::try_join!(first, second, third).unwrap();

        let error = open(pooler.url.as_str()).await.unwrap_err();
        assert!(matches!(error, OpenError::SharedSessions), "{settings}: {error}");
        assert!(error.to_string().contains("transaction mode"), "{error}");
        let traces = "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'";
        assert_eq!(others[0].fetch_one(traces).await.unwrap().get::<i64, _>(0), 0);
    }
}

/// Even in session mode, the server process of a lost connection goes to the pooler's next client.
#[tokio::test]
async fn process_that_serves_another_client_is_not_ended() {
    let Some(pooler) = PgBouncer::start("").await else { return };
    let proxy = Proxy::to(pooler.url.port().unwrap()).await;
    let mut url = pooler.url.clone();
    url.set_port(Some(proxy.port)).unwrap();
    let store = open_with(StoreOptions { lanes: 1, ..impatient(url.as_str()) }).await.unwrap();
    let writer = take_over(&*store, 5).await;
    store.append(&writer.batch("a", 1, 1)).await.unwrap();
    let mut watcher = pooler.connect().await;
    let find = "SELECT pid FROM pg_stat_activity \
        WHERE datname = current_database() AND query LIKE '%WITH owned AS%' AND pid <> pg_backend_pid()";
    let writing: i32 = watcher.fetch_one(find).await.unwrap().get(0);

    proxy.let_answers_pass(false);
    let lost = store.append(&writer.batch("a", 2, 2)).await;
    assert!(matches!(lost, Err(AppendError::Unknown { .. })), "{lost:?}");
    proxy.cut();
    proxy.let_answers_pass(true);
    let mut heir = None;
    eventually(async || {
        let mut others = [pooler.connect().await, pooler.connect().await, pooler.connect().await];
        let mut process_ids = Vec::new();
        for other in &mut others {
            process_ids.push(other.fetch_one("SELECT pg_backend_pid()").await.unwrap().get::<i32, _>(0));
        }
        heir = others.into_iter().zip(process_ids).find(|(_, process_id)| *process_id == writing);
        heir.is_some()
    })
    .await;

    eventually(async || store.heads(&["a".into()]).await.is_ok()).await;
    heir.unwrap().0.execute("SELECT 1").await.unwrap();
    store.close().await;
}
