//! Hides drafts from all but staff.

use earlybird_engine::Rejection;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;

impl Api {
    /// For a read. The engine itself refuses holds.
    pub(super) async fn hide_draft(&self, caller: &Caller, id: &str) -> Result<(), Problem> {
        let is_hidden = match self.node.directory.active_shard(id) {
            Some(shard) => {
                shard.performance().settings.is_draft()
                    && shard.read_state(|state| state.settings().is_draft())
                    && !caller.sees_drafts()
            }
            None => !caller.sees_drafts() && self.node.catalog.is_draft(&id.into()).await?,
        };
        if is_hidden { Err(Problem::from_rejection(Rejection::Draft, "")) } else { Ok(()) }
    }
}
