//! Where a store is, how it connects and how long it waits.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::base::error::OpenError;
use crate::base::written::{duration, text};

/// The most connections of one kind.
const CONNECTIONS_MAX: usize = 64;

/// What a node is told of its store: the keys of `[store]` in `node/earlybird.example.toml`, which explains them. The defaults
/// suit one node beside a database in the same zone.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, derive_more::Debug)]
#[serde(default, deny_unknown_fields)]
#[debug("StoreOptions {{ .. }}")]
pub struct StoreOptions {
    #[serde(with = "text")]
    pub url: String,
    // Each kind of work has connections of its own, so that none of it delays an append.
    pub lanes: usize,
    pub readers: usize,
    pub workers: usize,
    #[serde(with = "duration")]
    pub connect_timeout: Duration,
    #[serde(with = "duration")]
    pub acquire_timeout: Duration,
    /// Bounds every call, also when the database is frozen.
    #[serde(with = "duration")]
    pub call_timeout: Duration,
    /// Below `call_timeout`, so that the database's answer, which is definite, mostly comes before the client gives up, which is
    /// not.
    #[serde(with = "duration")]
    pub statement_timeout: Duration,
    #[serde(with = "duration")]
    pub lock_timeout: Duration,
    #[serde(with = "duration")]
    pub idle_in_transaction_timeout: Duration,
}

impl Default for StoreOptions {
    fn default() -> Self {
        Self {
            url: "sqlite://earlybird.db".into(),
            lanes: 2,
            readers: 6,
            workers: 4,
            connect_timeout: Duration::from_secs(3),
            acquire_timeout: Duration::from_secs(3),
            call_timeout: Duration::from_secs(5),
            statement_timeout: Duration::from_secs(4),
            lock_timeout: Duration::from_secs(2),
            idle_in_transaction_timeout: Duration::from_secs(2),
        }
    }
}

impl StoreOptions {
    /// The name of each option whose value is not accepted, with a message.
    #[must_use]
    pub fn find_faults(&self) -> Vec<(&'static str, String)> {
        let mut faults = Vec::new();
        for (option, value) in [("lanes", self.lanes), ("readers", self.readers), ("workers", self.workers)] {
            if !(1..=CONNECTIONS_MAX).contains(&value) {
                faults.push((option, format!("{value} is out of range: 1 to {CONNECTIONS_MAX} is accepted")));
            }
        }
        // In less no database on another machine answers. PostgreSQL reads 0 ms as "no time-out", and nothing here may wait for
        // ever (I13).
        for (option, value, min_ms, max_ms) in [
            ("connect_timeout", self.connect_timeout, 100, 600_000),
            ("acquire_timeout", self.acquire_timeout, 100, 600_000),
            ("call_timeout", self.call_timeout, 1_000, 600_000),
            ("statement_timeout", self.statement_timeout, 500, 599_000),
            ("lock_timeout", self.lock_timeout, 100, 599_000),
            ("idle_in_transaction_timeout", self.idle_in_transaction_timeout, 100, 600_000),
        ] {
            let [min, max] = [min_ms, max_ms].map(Duration::from_millis);
            if !(min..=max).contains(&value) {
                let [value, min, max] = [value, min, max].map(humantime::format_duration);
                faults.push((option, format!("{value} is out of range: {min} to {max} is accepted")));
            }
        }
        if self.statement_timeout >= self.call_timeout || self.lock_timeout >= self.call_timeout {
            let message = "must be more than store.statement_timeout and store.lock_timeout";
            faults.push(("call_timeout", message.into()));
        }
        faults
    }

    pub(crate) fn validate(&self) -> Result<(), OpenError> {
        match self.find_faults().into_iter().next() {
            Some((option, what)) => Err(OpenError::Option { option, what }),
            None => Ok(()),
        }
    }
}

/// Milliseconds of a time-out, for errors and settings.
pub(crate) fn whole_ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
