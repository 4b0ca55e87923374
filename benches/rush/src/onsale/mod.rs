//! The on-sale: ten times more buyers than seats, in the same second.
//!
//! ```text
//! prepare ──► connect ──► curve ──► settle ──► check ──► report
//! ```

pub(crate) mod appeal;
pub(crate) mod choices;
mod desk;
mod director;
mod lane;
mod series;
pub(crate) mod settle;
pub(crate) mod shared;

pub use crate::options::{House, OnsaleOptions};

use futures::future::BoxFuture;

use crate::check::Violation;
use crate::progress::Progress;
use crate::report::Report;

#[derive(Clone, Debug)]
pub struct OnsaleOutcome {
    pub report: Report,
    /// What must hold and did not.
    pub violations: Vec<Violation>,
    /// Whether every seat that can be sold is sold.
    pub sold_out: bool,
}

/// Runs an on-sale to its end.
///
/// Must be called within a tokio runtime, best one with several threads. The server may go away and come back on its
/// address meanwhile: what was in flight is sent again with the same `request_id`.
///
/// # Errors
/// When the options are wrong, or the server cannot be reached in the beginning. What happens later is in the report.
pub fn run(options: OnsaleOptions, progress: &dyn Progress) -> BoxFuture<'_, anyhow::Result<OnsaleOutcome>> {
    run_until(options, progress, Box::pin(std::future::pending()))
}

/// As [`run`], but tries no more once `stop` resolves: what is in flight is answered, then the check and the report follow.
///
/// The future is boxed so that it is compiled here, and not once more in each program that awaits it.
///
/// # Errors
/// As [`run`].
pub fn run_until<'a>(
    options: OnsaleOptions,
    progress: &'a dyn Progress,
    stop: BoxFuture<'a, ()>,
) -> BoxFuture<'a, anyhow::Result<OnsaleOutcome>> {
    Box::pin(async move {
        options.validate()?;
        director::Director::prepare(options, progress).await?.run(stop).await
    })
}
