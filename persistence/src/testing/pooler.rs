//! A real PgBouncer in front of a test server.

use std::fs;
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use tempfile::TempDir;
use url::Url;

use super::process::free_port;
use super::{HarnessError, TempPostgres};

/// A pooler for all databases of a server. It ends with the value.
#[derive(Debug)]
pub struct TempPgBouncer {
    command: Command,
    process: Child,
    port: u16,
    folder: TempDir,
}

impl TempPgBouncer {
    /// `settings` are lines of the section `[pgbouncer]`. Returns none if PgBouncer is not installed.
    ///
    /// # Errors
    /// When it does not start, or is missing in continuous integration.
    pub async fn start(server: &TempPostgres, settings: &str) -> Result<Option<Self>, HarnessError> {
        let is_installed = |program: &&str| Command::new(program).arg("--version").output().is_ok();
        let Some(program) = ["pgbouncer", "/usr/sbin/pgbouncer"].into_iter().find(is_installed) else {
            if std::env::var("CI").as_deref() == Ok("true") {
                return Err(HarnessError::new("PgBouncer is missing; run `make setup`"));
            }
            eprintln!("SKIPPED: a test without PgBouncer; `make setup` installs it");
            return Ok(None);
        };
        let failed = || HarnessError::of::<std::io::Error>("start PgBouncer");
        let (folder, port) = (TempDir::new().map_err(failed())?, free_port()?);
        let url = Url::parse(&server.url()).map_err(HarnessError::of("read the server's address"))?;
        let [users, config, log] = ["users", "pgbouncer.ini", "log"].map(|name| folder.path().join(name));
        let user = format!("\"{}\" \"{}\"\n", url.username(), url.password().unwrap_or_default());
        fs::write(&users, user).map_err(failed())?;
        let text = format!(
            "[databases]\n* = host=127.0.0.1 port={}\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\n\
             unix_socket_dir =\nauth_file = {}\n{settings}\n",
            server.port(),
            users.display(),
        );
        fs::write(&config, text).map_err(failed())?;
        let mut command = Command::new(program);
        // PgBouncer refuses to run as root.
        if Command::new("id").arg("-u").output().map_err(failed())?.stdout == b"0\n" {
            command.args(["--user", "nobody"]);
        }
        command.arg(config).stdin(Stdio::null()).stderr(fs::File::create(log).map_err(failed())?);
        let mut pooler = Self { process: command.spawn().map_err(failed())?, command, port, folder };
        pooler.wait_until_ready().await?;
        Ok(Some(pooler))
    }

    /// The address of a database of the server, through the pooler.
    ///
    /// # Errors
    /// When `url` is no address.
    pub fn detour(&self, url: &str) -> Result<Url, HarnessError> {
        let mut url = Url::parse(url).map_err(HarnessError::of("read the database's address"))?;
        url.set_port(Some(self.port)).map_err(|()| HarnessError::new("the address has no host"))?;
        Ok(url)
    }

    /// Kills the pooler, and starts it again on its port.
    ///
    /// # Errors
    /// When it does not start.
    pub async fn restart(&mut self) -> Result<(), HarnessError> {
        self.kill();
        self.process = self.command.spawn().map_err(HarnessError::of("start PgBouncer"))?;
        self.wait_until_ready().await
    }

    async fn wait_until_ready(&mut self) -> Result<(), HarnessError> {
        while TcpStream::connect(("127.0.0.1", self.port)).is_err() {
            if !matches!(self.process.try_wait(), Ok(None)) {
                let log = fs::read_to_string(self.folder.path().join("log")).unwrap_or_default();
                return Err(HarnessError::new(format!("PgBouncer did not start:\n{log}")));
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        Ok(())
    }

    fn kill(&mut self) {
        // It may have ended by itself.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for TempPgBouncer {
    fn drop(&mut self) {
        self.kill();
    }
}
