//! A streaming standby of a test server, and its promotion.

use std::process::{Command, Stdio};
use std::time::Duration;

use sqlx::{Connection as _, PgConnection};

use super::{HarnessError, TempPostgres};

impl TempPostgres {
    /// Starts an asynchronous standby that has all commits so far.
    ///
    /// # Errors
    /// When the copy fails, or the standby does not start.
    pub fn start_standby(&self) -> Result<Self, HarnessError> {
        Self::create_and_start(None, |installation, directory| {
            let words = installation.words("pg_basebackup");
            let output = Command::new(&words[0])
                .args(&words[1..])
                .args([
                    "--write-recovery-conf",
                    "--checkpoint=fast",
                    "--no-sync",
                    "--dbname",
                    &self.url(),
                    "--pgdata",
                ])
                .arg(directory.path().join("data"))
                .current_dir(directory.path())
                .stdin(Stdio::null())
                .output()
                .map_err(HarnessError::of("run pg_basebackup"))?;
            let error =
                || HarnessError::new(format!("pg_basebackup: {}", String::from_utf8_lossy(&output.stderr)));
            output.status.success().then_some(()).ok_or_else(error)
        })
    }

    /// Lets this standby receive the primary's commits so far, and none after them.
    ///
    /// # Errors
    /// When a server does not answer.
    pub async fn fall_behind(&self, primary: &Self) -> Result<(), HarnessError> {
        let position = primary.ask("SELECT pg_current_wal_flush_lsn()::text").await?;
        self.wait_until(&format!("pg_last_wal_replay_lsn() >= '{position}'")).await?;
        self.execute(&self.url(), "ALTER SYSTEM SET primary_conninfo = ''").await?;
        self.execute(&self.url(), "SELECT pg_reload_conf()").await?;
        self.wait_until("NOT EXISTS (SELECT FROM pg_stat_wal_receiver)").await
    }

    /// Crashes the primary. This standby takes its address, and is promoted only then.
    ///
    /// # Errors
    /// When this server does not start or answer.
    pub async fn take_over_from(&mut self, primary: &Self) -> Result<(), HarnessError> {
        primary.crash();
        self.stop();
        self.port = primary.port;
        self.start()?;
        self.execute(&self.url(), "SELECT pg_promote()").await
    }

    async fn wait_until(&self, condition: &str) -> Result<(), HarnessError> {
        while self.ask(&format!("SELECT ({condition})::text")).await? != "true" {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        Ok(())
    }

    async fn ask(&self, query: &str) -> Result<String, HarnessError> {
        let mut connection = PgConnection::connect(&self.url()).await.map_err(HarnessError::of("connect"))?;
        sqlx::query_scalar(sqlx::AssertSqlSafe(query))
            .fetch_one(&mut connection)
            .await
            .map_err(HarnessError::of(query))
    }
}
