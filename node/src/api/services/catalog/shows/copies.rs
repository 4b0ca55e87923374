//! Stores the copy of a date together with the shows of its original, so that it is never on sale without them.

use earlybird_core::catalog::{FoundPerformance, ShowDate};
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{
    ChangeRequest, CreateOutcome, Fingerprint, NewPerformance, PerformanceId, PerformanceRow, RequestId,
    ScopeExtension, ShowChange, ShowId,
};

use super::CatalogService;
use super::change::{TRIES_MAX, find_extension};
use super::stored_dates::DATES_MAX;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::show_scope::extend_scopes;

/// The additions to one show and its codes.
struct ShowGain {
    change: ShowChange,
    extension: Option<ScopeExtension>,
}

impl CatalogService {
    /// Gives the copy to the codes of its original's shows, and then creates it and changes these shows at once.
    pub(in crate::api::services::catalog) async fn store_copy(
        &self,
        caller: &Caller,
        original: &PerformanceId,
        (row, copy): (&NewPerformance, &FoundPerformance),
    ) -> Result<CreateOutcome<PerformanceRow>, Problem> {
        let (node, date) = (&self.node, self.describe_new_date(row, copy).await?);
        for _ in 0..TRIES_MAX {
            let mut gains = Vec::new();
            // If the id is taken, nothing is created, and no code must gain the date that has it.
            if node.store.performance(&row.id).await?.is_none() {
                for show in self.list_shows_to_join(caller, original).await? {
                    gains.extend(self.plan_gain(show, &date).await?);
                }
            }
            // `show_scope.rs` says why the codes are extended twice.
            self.extend_codes(caller, &gains).await?;
            let changes = Vec::from_iter(gains.iter().map(|gain| gain.change.clone()));
            let Some(outcome) = node.store.create_date_of_shows(row, &changes).await? else { continue };
            if outcome == CreateOutcome::Created {
                // Searches of this node find the copy at once. If this fails, they do within a second.
                drop(node.shows.read_changes().await);
                self.extend_codes(caller, &gains).await?;
            }
            return Ok(outcome);
        }
        Err(Problem::new(Reason::Overloaded, "other callers keep changing the show; retry later"))
    }

    async fn list_shows_to_join(
        &self,
        caller: &Caller,
        original: &PerformanceId,
    ) -> Result<Vec<ShowId>, Problem> {
        self.node.shows.read_changes().await?;
        let shows = self.node.shows.list_shows_of(original).await?;
        Ok(shows.into_iter().map(|show| show.id).filter(|id| caller.sees(id.as_str())).collect())
    }

    /// None if the show was deleted meanwhile.
    async fn plan_gain(&self, id: ShowId, date: &ShowDate) -> Result<Option<ShowGain>, Problem> {
        let Some(present) = self.node.shows.find_show(&id).await? else { return Ok(None) };
        let mut spec = present.spec.clone();
        spec.dates.retain(|known| !known.sale.is_deleted && known.performance != date.performance);
        if spec.dates.len() >= DATES_MAX {
            let what = format!("belongs to shows/{id}, which has {DATES_MAX} dates and takes no more");
            return Err(Problem::invalid_field("name", what));
        }
        spec.dates.push(date.clone());
        let request = ChangeRequest {
            id: RequestId(self.node.clock.machine().draw_uuid().into_bytes()),
            fingerprint: Fingerprint(0),
            at: to_store(self.node.clock.now()),
        };
        let body = spec.encode().map_err(|error| Problem::new(Reason::Internal, error.to_string()))?.into();
        Ok(Some(ShowGain {
            extension: find_extension(&id, &present.spec.dates, &spec.dates, true),
            change: ShowChange { id, request, follows: Some(present.revision), body },
        }))
    }

    async fn extend_codes(&self, caller: &Caller, gains: &[ShowGain]) -> Result<(), Problem> {
        for extension in gains.iter().filter_map(|gain| gain.extension.as_ref()) {
            extend_scopes(&self.node, extension, Some(caller)).await?;
        }
        Ok(())
    }
}
