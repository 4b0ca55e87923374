//! The server itself.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt as _, chown};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection};
use tempfile::TempDir;

use super::HarnessError;
use super::faulty_disk::FaultyDisk;
use super::install::{Installation, User};
use super::process::{Running, Stop, free_port};

/// Tests look for it in errors and logs, where it must not be.
const PASSWORD: &str = "a-secret-of-the-tests";
/// How often another port is tried.
const PORTS_MAX: usize = 5;
/// How long the server may take to follow a changed setting.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(60);

/// A server in a temporary directory, on a port of its own, which ends with the value or with the process.
#[derive(Debug)]
pub struct TempPostgres {
    installation: Installation,
    pub(super) port: u16,
    running: Mutex<Option<Running>>,
    databases: AtomicU32,
    /// Variables of the server's processes, each as `NAME=value`.
    environment: Vec<String>,
    /// Last, so that it is removed behind the server's end.
    directory: TempDir,
}

impl TempPostgres {
    /// Makes a server and starts it.
    ///
    /// # Errors
    /// When PostgreSQL is not installed, or does not start.
    pub fn start_new() -> Result<Self, HarnessError> {
        Self::create_and_start(None, initialize)
    }

    /// Makes a server whose data is on a faulty disk, and starts it.
    ///
    /// # Errors
    /// As [`TempPostgres::start_new`].
    pub fn start_on_disk(disk: &FaultyDisk) -> Result<Self, HarnessError> {
        Self::create_and_start(Some(disk), initialize)
    }

    pub(super) fn create_and_start(
        disk: Option<&FaultyDisk>,
        fill_directory: impl FnOnce(&Installation, &TempDir) -> Result<(), HarnessError>,
    ) -> Result<Self, HarnessError> {
        let installation = Installation::find()?;
        let directory = tempfile::Builder::new().prefix("earlybird-postgres-").tempdir();
        let directory = directory.map_err(HarnessError::of("make a temporary directory"))?;
        give_to(installation.user(), directory.path())?;
        fill_directory(&installation, &directory)?;
        let environment = disk.into_iter().flat_map(|disk| disk.environment(&directory.path().join("data")));
        let mut server = Self {
            installation,
            port: 0,
            running: Mutex::new(None),
            databases: AtomicU32::new(0),
            environment: environment.map(|(name, value)| format!("{name}={value}")).collect(),
            directory,
        };
        let mut last = HarnessError::new("no port was tried");
        for _ in 0..PORTS_MAX {
            server.port = free_port()?;
            match server.start() {
                Ok(()) => return Ok(server),
                Err(error) => last = error,
            }
        }
        Err(last)
    }

    /// The server that all tests of this process share.
    ///
    /// # Errors
    /// As [`TempPostgres::start_new`], for every caller alike.
    pub fn shared() -> Result<&'static Self, HarnessError> {
        static SHARED: OnceLock<Result<TempPostgres, HarnessError>> = OnceLock::new();
        SHARED.get_or_init(Self::start_new).as_ref().map_err(Clone::clone)
    }

    /// The address of the server's first database.
    #[must_use]
    pub fn url(&self) -> String {
        self.url_of("postgres")
    }

    /// The server's port on 127.0.0.1.
    #[must_use]
    pub fn port(&self) -> u16 {
        self.port
    }

    /// Where the server keeps its files.
    #[must_use]
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Creates an empty database and returns its address.
    ///
    /// # Errors
    /// When the server does not answer.
    pub async fn new_database(&self) -> Result<String, HarnessError> {
        let number = self.databases.fetch_add(1, Ordering::Relaxed);
        let name = format!("test_{number}");
        let tried = "create a database";
        let mut connection = PgConnection::connect(&self.url()).await.map_err(HarnessError::of(tried))?;
        let create = connection.execute(AssertSqlSafe(format!("CREATE DATABASE {name}"))).await;
        create.map_err(HarnessError::of(tried))?;
        connection.close().await.map_err(HarnessError::of(tried))?;
        Ok(self.url_of(&name))
    }

    /// Copies the database at `url` as an asynchronous standby has it: without what is committed from now on. Cuts its connections.
    /// Returns the name of the copy.
    ///
    /// # Errors
    /// When the server does not answer.
    pub async fn copy_database(&self, url: &str) -> Result<String, HarnessError> {
        let name = name_of(url);
        let copy = format!("{name}_copy");
        self.close_database(name).await?;
        self.execute(&self.url(), &format!("CREATE DATABASE {copy} TEMPLATE {name}")).await?;
        self.execute(&self.url(), &format!("ALTER DATABASE {name} ALLOW_CONNECTIONS true")).await?;
        Ok(copy)
    }

    /// Puts a copy in the place of the database at `url`, as in a failover. Cuts its connections.
    ///
    /// # Errors
    /// When the server does not answer.
    pub async fn replace_database(&self, url: &str, copy: &str) -> Result<(), HarnessError> {
        let name = name_of(url);
        self.close_database(name).await?;
        self.execute(&self.url(), &format!("DROP DATABASE {name}")).await?;
        self.execute(&self.url(), &format!("ALTER DATABASE {copy} RENAME TO {name}")).await
    }

    /// Refuses connections to a database, and ends those that there are.
    async fn close_database(&self, name: &str) -> Result<(), HarnessError> {
        self.execute(&self.url(), &format!("ALTER DATABASE {name} ALLOW_CONNECTIONS false")).await?;
        // All at once, as a failover does. To wait for each takes a tenth of a second, in which nodes whose turn comes late declare dead
        // who was cut first. Copying or dropping the database waits until all are gone.
        let end = format!("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{name}'");
        self.execute(&self.url(), &end).await
    }

    /// Ends all connections to the database of that address, in the middle of whatever they do. Returns how many there were.
    ///
    /// # Errors
    /// When the server does not answer.
    pub async fn cut_connections(&self, url: &str) -> Result<i64, HarnessError> {
        let tried = "cut connections";
        let mut connection = PgConnection::connect(url).await.map_err(HarnessError::of(tried))?;
        let statement = "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity \
             WHERE datname = current_database() AND pid <> pg_backend_pid()";
        let cut = sqlx::query_scalar(statement).fetch_one(&mut connection).await;
        let cut = cut.map_err(HarnessError::of(tried))?;
        connection.close().await.map_err(HarnessError::of(tried))?;
        Ok(cut)
    }

    /// What the database at `url` takes on disk, with its indexes and without the log of the server.
    ///
    /// # Errors
    /// When the server does not answer.
    pub async fn database_bytes(&self, url: &str) -> Result<u64, HarnessError> {
        let tried = "measure a database";
        let mut connection = PgConnection::connect(url).await.map_err(HarnessError::of(tried))?;
        let size = sqlx::query_scalar("SELECT pg_database_size(current_database())")
            .fetch_one(&mut connection)
            .await;
        size.map(i64::cast_unsigned).map_err(HarnessError::of(tried))
    }

    /// The tables of the database at `url` that logical replication cannot copy: unlogged ones, and those without a replica
    /// identity.
    ///
    /// # Errors
    /// When the server does not answer.
    pub async fn find_unreplicable_tables(&self, url: &str) -> Result<Vec<String>, HarnessError> {
        let tried = "list tables";
        let mut connection = PgConnection::connect(url).await.map_err(HarnessError::of(tried))?;
        let statement = "SELECT relname::text FROM pg_class \
            WHERE relkind = 'r' AND relnamespace = current_schema()::regnamespace \
            AND (relpersistence <> 'p' OR (relreplident <> 'f' AND pg_get_replica_identity_index(oid) IS NULL))";
        sqlx::query_scalar(statement).fetch_all(&mut connection).await.map_err(HarnessError::of(tried))
    }

    /// Runs statements in the database at `url`.
    ///
    /// # Errors
    /// When the server does not answer, or refuses one.
    pub async fn execute(&self, url: &str, statements: &str) -> Result<(), HarnessError> {
        let tried = "run statements";
        let mut connection = PgConnection::connect(url).await.map_err(HarnessError::of(tried))?;
        sqlx::raw_sql(AssertSqlSafe(statements))
            .execute(&mut connection)
            .await
            .map_err(HarnessError::of(tried))?;
        connection.close().await.map_err(HarnessError::of(tried))
    }

    /// Makes commits wait for the synchronous standby of that name; for none if it is empty. New transactions see it at once.
    ///
    /// # Errors
    /// When the server does not answer.
    pub async fn set_synchronous_standby(&self, name: &str) -> Result<(), HarnessError> {
        let tried = "set the synchronous standby";
        let mut connection = PgConnection::connect(&self.url()).await.map_err(HarnessError::of(tried))?;
        let set = format!("ALTER SYSTEM SET synchronous_standby_names = '{name}'");
        for statement in [set.as_str(), "SELECT pg_reload_conf()"] {
            sqlx::query(AssertSqlSafe(statement))
                .execute(&mut connection)
                .await
                .map_err(HarnessError::of(tried))?;
        }
        // The server's processes hear of a setting one after another.
        let began = Instant::now();
        while began.elapsed() < RELOAD_TIMEOUT {
            let is_awaited = self.do_commits_wait(&mut connection).await.map_err(HarnessError::of(tried))?;
            if is_awaited != name.is_empty() {
                return connection.close().await.map_err(HarnessError::of(tried));
            }
        }
        Err(HarnessError::new(format!("{tried}: commits do not follow the setting '{name}'")))
    }

    /// Tries whether a commit waits for a standby.
    async fn do_commits_wait(&self, watcher: &mut PgConnection) -> sqlx::Result<bool> {
        let mut probe = PgConnection::connect(&self.url()).await?;
        // A test may have told its role not to wait.
        sqlx::query("SET synchronous_commit = on").execute(&mut probe).await?;
        let process: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut probe).await?;
        let commit = tokio::spawn(async move {
            sqlx::query("SELECT pg_logical_emit_message(true, '', '')").execute(&mut probe).await
        });
        let end_if_waiting = "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity
            WHERE pid = $1 AND wait_event = 'SyncRep'";
        while !commit.is_finished() {
            if sqlx::query(end_if_waiting).bind(process).fetch_optional(&mut *watcher).await?.is_some() {
                return Ok(true);
            }
        }
        commit.await.map_err(std::io::Error::other)?.map(|_| false)
    }

    /// Has the server show this certificate, and refuse new connections in plain text.
    ///
    /// # Errors
    /// When the server does not answer, or cannot use the files.
    pub async fn require_tls(&self, certificate: &str, key: &str) -> Result<(), HarnessError> {
        let tried = "require TLS";
        let data = self.directory.path().join("data");
        for (name, content) in [("server.crt", certificate), ("server.key", key)] {
            let path = data.join(name);
            fs::write(&path, content).map_err(HarnessError::of(tried))?;
            // The server refuses a key that others may read.
            fs::set_permissions(&path, Permissions::from_mode(0o600)).map_err(HarnessError::of(tried))?;
            give_to(self.installation.user(), &path)?;
        }
        let mut connection = PgConnection::connect(&self.url()).await.map_err(HarnessError::of(tried))?;
        let rules = "hostssl all all 127.0.0.1/32 scram-sha-256\n";
        fs::write(data.join("pg_hba.conf"), rules).map_err(HarnessError::of(tried))?;
        for statement in ["ALTER SYSTEM SET ssl = on", "SELECT pg_reload_conf()"] {
            sqlx::query(AssertSqlSafe(statement))
                .execute(&mut connection)
                .await
                .map_err(HarnessError::of(tried))?;
        }
        // From when on the first process has read its files again, it takes no plain text.
        let plain = format!("{}?sslmode=disable", self.url());
        while PgConnection::connect(&plain).await.is_ok() {}
        connection.close().await.map_err(HarnessError::of(tried))
    }

    /// Starts the stopped server again, with its data, on its port. Does nothing while it runs.
    ///
    /// # Errors
    /// When it does not start.
    pub fn start(&self) -> Result<(), HarnessError> {
        let mut running = self.running.lock();
        if running.is_none() {
            *running = Some(Running::start(self.directory.path(), &self.command())?);
        }
        Ok(())
    }

    /// Stops the server in order: connections are cut, data is written out.
    pub fn stop(&self) {
        self.stop_by(Stop::Fast);
    }

    /// Stops the server as a crash would: the next start recovers.
    pub fn crash(&self) {
        self.stop_by(Stop::Immediate);
    }

    /// Suspends all the server's processes: connections stay open, nothing answers.
    ///
    /// # Errors
    /// When the signal cannot be sent.
    pub fn freeze(&self) -> Result<(), HarnessError> {
        self.signal("STOP")
    }

    /// Lets the suspended server go on.
    ///
    /// # Errors
    /// When the signal cannot be sent.
    pub fn thaw(&self) -> Result<(), HarnessError> {
        self.signal("CONT")
    }

    fn stop_by(&self, stop: Stop) {
        if let Some(mut running) = self.running.lock().take() {
            running.stop(stop);
        }
    }

    fn signal(&self, name: &str) -> Result<(), HarnessError> {
        match &*self.running.lock() {
            Some(running) => running.signal(name),
            None => Err(HarnessError::new("the server is stopped")),
        }
    }

    fn url_of(&self, database: &str) -> String {
        format!("postgres://earlybird:{PASSWORD}@127.0.0.1:{}/{database}", self.port)
    }

    fn command(&self) -> Vec<String> {
        let directory = self.directory.path().display();
        let mut words =
            [&["env".to_owned()][..], &self.environment, &self.installation.words("postgres")].concat();
        words.extend(["-D".to_owned(), format!("{directory}/data"), "-p".to_owned(), self.port.to_string()]);
        let settings = [
            "listen_addresses=127.0.0.1".to_owned(),
            format!("unix_socket_directories={directory}"),
            "fsync=on".to_owned(),
            "max_connections=200".to_owned(),
            "shared_buffers=128MB".to_owned(),
            "max_wal_size=2GB".to_owned(),
            "logging_collector=off".to_owned(),
        ];
        words.extend(settings.into_iter().flat_map(|setting| ["-c".to_owned(), setting]));
        words
    }
}

fn name_of(url: &str) -> &str {
    url.rsplit('/').next().unwrap_or(url)
}

fn give_to(user: Option<&User>, path: &Path) -> Result<(), HarnessError> {
    let Some(User { uid, gid, .. }) = user else { return Ok(()) };
    chown(path, Some(*uid), Some(*gid)).map_err(HarnessError::of("hand over a file or directory"))
}

fn initialize(installation: &Installation, directory: &TempDir) -> Result<(), HarnessError> {
    let password_file = directory.path().join("password");
    fs::write(&password_file, PASSWORD).map_err(HarnessError::of("write the password file"))?;
    let words = installation.words("initdb");
    let output = Command::new(&words[0])
        .args(&words[1..])
        .arg("-D")
        .arg(directory.path().join("data"))
        .arg("--pwfile")
        .arg(&password_file)
        // Nothing of value is lost if the machine stops now; the server itself syncs.
        .args(["-U", "earlybird", "-A", "scram-sha-256", "-E", "UTF8", "--locale=C", "--no-sync"])
        .current_dir(directory.path())
        .stdin(Stdio::null())
        .output()
        .map_err(HarnessError::of("run initdb"))?;
    if output.status.success() {
        return Ok(());
    }
    Err(HarnessError::new(format!("initdb: {}", String::from_utf8_lossy(&output.stderr))))
}
