//! Each fault once more, at the peak of a whole on-sale. `make test` compiles these tests, and `make soak` runs them.

mod chance;
mod nodes;
mod operations;

use std::time::Duration;

/// About how long the nodes take to restart one after another, and the database to come back.
const RESTARTS: Duration = Duration::from_secs(10);
