//! From an address to a store.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use crate::base::error::OpenError;
use crate::base::options::StoreOptions;
use crate::base::report::StoreReport;
use crate::base::wait::BoxFuture;
use crate::postgres::PostgresStore;
use crate::sqlite::SqliteStore;
use crate::store::Store;

/// Opens `postgres://user@host:port/database`, or `sqlite://path` (also `sqlite:path`).
/// An empty database gets its tables, and one of an older format is refused.
///
/// # Errors
/// See [`OpenError`]; none of them shows the address, which may hold a password.
pub async fn open(url: &str) -> Result<Arc<dyn Store>, OpenError> {
    open_with(StoreOptions { url: url.to_owned(), ..StoreOptions::default() }).await
}

/// As [`open`], with options of one's own beside the address.
///
/// # Errors
/// See [`OpenError`].
pub fn open_with(options: StoreOptions) -> BoxFuture<'static, Result<Arc<dyn Store>, OpenError>> {
    Box::pin(open_by_scheme(options))
}

/// As [`open_with`], but first calls [`upgrade_store`] for a database of an older format.
///
/// # Errors
/// See [`OpenError`].
pub async fn open_and_upgrade(
    options: StoreOptions,
    default_lease: Duration,
) -> Result<Arc<dyn Store>, OpenError> {
    match open_with(options.clone()).await {
        Err(OpenError::TooOld { .. }) => upgrade_store(options, default_lease).await,
        opened => opened,
    }
}

/// Upgrades an existing database for good, and opens it. On PostgreSQL it first waits, without a limit, until each
/// older node has left or was silent for its lease: `default_lease` if it does not tell its own.
///
/// # Errors
/// See [`OpenError`]. The next call resumes the upgrade.
pub fn upgrade_store(
    options: StoreOptions,
    default_lease: Duration,
) -> BoxFuture<'static, Result<Arc<dyn Store>, OpenError>> {
    Box::pin(async move {
        match strip_sqlite_scheme(&options.url) {
            Some(path) => crate::sqlite::open::upgrade(&sqlite_path(path)?).await?,
            None => {
                let (address, _) = crate::postgres::address::parse_address(&options.url)?;
                crate::postgres::open::upgrade(&address, &options, default_lease).await?;
            }
        }
        open_with(options).await
    })
}

fn strip_sqlite_scheme(url: &str) -> Option<&str> {
    url.strip_prefix("sqlite://").or(url.strip_prefix("sqlite:"))
}

async fn open_by_scheme(options: StoreOptions) -> Result<Arc<dyn Store>, OpenError> {
    options.validate()?;
    let url = options.url.as_str();
    if let Some(path) = strip_sqlite_scheme(url) {
        let file = sqlite_path(path)?;
        return Ok(Arc::new(SqliteStore::open(file, options).await?));
    }
    if url.starts_with("postgres://") || url.starts_with("postgresql://") {
        return Ok(Arc::new(PostgresStore::open(options).await?));
    }
    // The scheme is no secret, as long as it is one: "user:password@host" must not come back as "user".
    let scheme = url.split_once("://").map(|(scheme, _)| scheme).filter(|scheme| is_scheme(scheme));
    let what = scheme.map_or_else(|| "no scheme".to_owned(), |scheme| format!("unknown scheme {scheme}"));
    Err(OpenError::Address { what })
}

/// Describes the database if a node could open it. Nothing is created, migrated or locked, so a node may be using it.
///
/// # Errors
/// See [`OpenError`].
pub fn inspect_store(options: &StoreOptions) -> BoxFuture<'_, Result<StoreReport, OpenError>> {
    Box::pin(inspect_by_scheme(options))
}

async fn inspect_by_scheme(options: &StoreOptions) -> Result<StoreReport, OpenError> {
    let url = options.url.as_str();
    let Some(path) = strip_sqlite_scheme(url) else {
        let (address, _) = crate::postgres::address::parse_address(url)?;
        return crate::postgres::open::inspect(&address, options).await;
    };
    let file = sqlite_path(path)?;
    let file = std::path::absolute(&file).unwrap_or(file);
    let opened = std::fs::OpenOptions::new().append(true).open(&file);
    let description = match opened {
        Ok(_) => format!("the SQLite file {}", file.display()),
        Err(error) if error.kind() == ErrorKind::NotFound && file.parent().is_some_and(Path::is_dir) => {
            format!("a new SQLite file {}", file.display())
        }
        Err(reason) => return Err(OpenError::NotWritable { path: file.display().to_string(), reason }),
    };
    Ok(StoreReport { description, archives_log: false, unarchived_file: None })
}

/// Checks a PostgreSQL address without connecting. Any other address passes.
///
/// # Errors
/// [`OpenError::Address`].
pub fn check_postgres_address(url: &str) -> Result<(), OpenError> {
    if url.starts_with("postgres://") || url.starts_with("postgresql://") {
        crate::postgres::address::parse_address(url)?;
    }
    Ok(())
}

fn is_scheme(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+-.".contains(&byte))
}

fn sqlite_path(path: &str) -> Result<PathBuf, OpenError> {
    let refuse = |what: &str| Err(OpenError::Address { what: what.to_owned() });
    if path.is_empty() {
        return refuse("no path to the SQLite file");
    }
    if path.starts_with(":memory:") {
        return refuse("an SQLite database in memory keeps nothing");
    }
    if path.contains('?') {
        return refuse("parameters behind the path of an SQLite file");
    }
    Ok(PathBuf::from(path))
}
