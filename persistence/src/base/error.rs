//! What can go wrong. A caller branches on the variants; the sources are for logs.
//!
//! Each message includes its cause. The fields are spelled `r#source`, so that `Error::source` does not return the cause
//! and a printed chain of errors does not repeat it.

use crate::base::disk_error::DiskError;
use crate::base::ids::{Bucket, Form};

/// Why the database could not answer. Never carries a password: it holds what the driver says of a
/// connection or a statement, not the address that it was opened with.
#[derive(Debug, thiserror::Error)]
pub enum Cause {
    /// The driver or the database said so.
    #[error("{}{}", DiskError::of(.0).map(|disk| format!("{disk}: ")).unwrap_or_default(), .0)]
    Database(sqlx::Error),
    /// SQLite rolled a commit back, and a later statement has replaced its error.
    #[error("the database rolled the commit back")]
    RolledBack,
    /// No answer within the client-side time-out.
    #[error("no answer within {waited_ms} ms")]
    TimedOut {
        /// How long it waited, in milliseconds.
        waited_ms: u64,
    },
    /// Every connection stayed busy for the whole acquire time-out.
    #[error("no free connection within {waited_ms} ms")]
    Busy {
        /// How long it waited, in milliseconds.
        waited_ms: u64,
    },
    /// The store was closed.
    #[error("the store is closed")]
    Closed,
}

impl From<sqlx::Error> for Cause {
    fn from(error: sqlx::Error) -> Self {
        Self::Database(error)
    }
}

impl Cause {
    /// The trouble with the database's disk, if that is the cause.
    #[must_use]
    pub fn disk_error(&self) -> Option<DiskError> {
        match self {
            Self::Database(error) => DiskError::of(error),
            Self::RolledBack | Self::TimedOut { .. } | Self::Busy { .. } | Self::Closed => None,
        }
    }
}

/// What becomes of an append, or another fenced write, that did not succeed.
#[derive(Debug, thiserror::Error)]
pub enum AppendError {
    /// Nothing was written: the writer no longer owns these buckets under the epoch it named. Drop the actors of
    /// those buckets and never retry under another epoch (I9).
    #[error("fenced: buckets {} have another epoch", .buckets.iter().map(Bucket::to_string).collect::<Vec<_>>().join(", "))]
    Fenced {
        /// The buckets that were lost, in order.
        buckets: Vec<Bucket>,
    },
    /// Nothing was written: an entry does not follow its journal's head, or a seat belongs to another order.
    #[error("conflict: {what}")]
    Conflict {
        /// What conflicts with what.
        what: String,
    },
    /// Nothing was written, and trying again may succeed.
    #[error("store unavailable, nothing was written: {source}")]
    Unavailable {
        /// Why.
        r#source: Cause,
    },
    /// It may or may not have been written: read the heads back before anything else.
    #[error("outcome unknown, read back first: {source}")]
    Unknown {
        /// Why.
        r#source: Cause,
    },
    /// Nothing was written: the batch is more than the store takes at once. Append it in parts.
    #[error("batch too large: {what}")]
    TooLarge {
        /// What of it, and the most that is taken.
        what: String,
    },
    /// Nothing was written: the batch breaks the store's rules, and always will.
    #[error("invalid batch: {what}")]
    Invalid {
        /// Which rule, and where.
        what: String,
    },
}

/// What becomes of any other call that did not succeed.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// No answer. A read may be repeated; so may a write, since each carries its own protection against a second effect.
    #[error("store unavailable: {source}")]
    Unavailable {
        /// Why.
        r#source: Cause,
    },
    /// A stored row cannot be what this program wrote.
    #[error("corrupt row: {what}")]
    Corrupt {
        /// Which row, and how.
        what: String,
    },
    /// The arguments break the store's rules.
    #[error("invalid request: {what}")]
    Invalid {
        /// Which rule, and where.
        what: String,
    },
}

impl From<sqlx::Error> for StoreError {
    /// `Invalid` is the database's refusal of a reference to a row that does not exist, or of text that it cannot hold.
    fn from(error: sqlx::Error) -> Self {
        match &error {
            sqlx::Error::Database(refusal) if refusal.is_foreign_key_violation() => {
                Self::Invalid { what: "the venue does not exist".into() }
            }
            sqlx::Error::Database(refusal) if refusal.code().is_some_and(|code| code.starts_with("22")) => {
                Self::Invalid { what: refusal.message().into() }
            }
            sqlx::Error::ColumnDecode { .. } | sqlx::Error::Decode(_) => {
                Self::Corrupt { what: error.to_string() }
            }
            _ => Self::Unavailable { source: Cause::Database(error) },
        }
    }
}

/// Why a store could not be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The address is not one that a store has. The address itself is left out: it may hold a password.
    #[error("{what}; accepted are postgres://user@host:port/database and sqlite://path/to/file")]
    Address {
        /// What is wrong with it.
        what: String,
    },
    /// An option has a value that is not accepted.
    #[error("store option {option}: {what}")]
    Option {
        /// The option's name.
        option: &'static str,
        /// What is wrong, and what is accepted.
        what: String,
    },
    /// Another process has the SQLite file.
    #[error("the database {file} is in use by another earlybird; stop it or use another file")]
    InUse { file: String },
    /// The SQLite file, its write-ahead log or its folder is read-only for this process.
    #[error("{path} is not writable: {reason}")]
    NotWritable { path: String, reason: std::io::Error },
    /// A newer release has upgraded the database.
    #[error(
        "the database is in format {found}, and this earlybird reads up to format {}: start a newer release, or \
         restore the backup from before the upgrade",
        Form::NEWEST
    )]
    TooNew { found: Form },
    /// The database needs an upgrade, which the caller did not ask for.
    #[error(
        "the database is in format {found}, and this earlybird needs format {}: use the release that wrote it, or \
         upgrade it for good with `earlybird migrate` or `earlybird serve`",
        Form::NEWEST
    )]
    TooOld { found: Form },
    /// An upgrade was asked of a database without tables.
    #[error("the database has no tables of earlybird; check its name, and that the restore has succeeded")]
    Empty,
    /// The copy that an upgrade makes of an SQLite file cannot be written. The file is unchanged.
    #[error("cannot copy the database to {path} before its upgrade, so it is unchanged: {reason}")]
    NotCopied { path: String, reason: Box<dyn std::error::Error + Send + Sync> },
    /// The server lacks what the statements use.
    #[error("the server is PostgreSQL {found}, the oldest that works is {oldest}")]
    ServerTooOld {
        /// The server's major version.
        found: i64,
        /// The oldest major version that works.
        oldest: i64,
    },
    /// A pooler gives one server session to several clients.
    #[error(
        "the address leads to a connection pooler in transaction mode or statement mode, which shares server sessions \
         between clients: set pool_mode = session, or connect to PostgreSQL directly"
    )]
    SharedSessions,
    /// The database cannot be reached, or does not accept the preparation.
    #[error("cannot open the database: {source}")]
    Unavailable {
        /// Why.
        r#source: Cause,
    },
}

pub(crate) fn invalid<T>(what: String) -> Result<T, AppendError> {
    Err(AppendError::Invalid { what })
}
