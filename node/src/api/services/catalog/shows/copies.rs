//! Adds the copy of a date to the shows of its original.

use earlybird_persistence::{PerformanceId, ShowId};
use earlybird_proto::v1;
use prost_types::FieldMask;
use tonic::Code;

use super::CatalogService;
use super::stored_dates::DATES_MAX;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;

impl CatalogService {
    /// Refuses a new copy if a show of its original has no room for it. Call it before the copy is created.
    pub(in crate::api::services::catalog) async fn require_room_in_shows(
        &self,
        caller: &Caller,
        original: &PerformanceId,
    ) -> Result<(), Problem> {
        for id in self.list_shows_to_join(caller, original).await? {
            if self.read_show(&id).await?.dates.len() >= DATES_MAX {
                let what = format!("belongs to shows/{id}, which has {DATES_MAX} dates and takes no more");
                return Err(Problem::invalid_field("name", what));
            }
        }
        Ok(())
    }

    /// Adds a copy to the shows of its original, and to their codes. It may be repeated.
    pub(in crate::api::services::catalog) async fn join_shows(
        &self,
        caller: &Caller,
        original: &PerformanceId,
        copy: &PerformanceId,
    ) -> Result<(), Problem> {
        for id in self.list_shows_to_join(caller, original).await? {
            self.join_show(caller, &id, copy).await?;
        }
        Ok(())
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

    async fn join_show(&self, caller: &Caller, id: &ShowId, copy: &PerformanceId) -> Result<(), Problem> {
        let performance = names::of_performance(copy);
        loop {
            let mut show = self.read_show(id).await?;
            if show.dates.iter().any(|date| date.performance == performance) {
                return Ok(());
            }
            show.dates.push(v1::ShowDate { performance: performance.clone(), ..Default::default() });
            let request = v1::UpdateShowRequest {
                show: Some(show),
                update_mask: Some(FieldMask { paths: vec!["dates".to_owned()] }),
                request_id: self.node.clock.machine().draw_uuid().to_string(),
            };
            match self.change_show(request, Some(caller)).await {
                Err(problem) if problem.reason.code() == Code::Aborted => {}
                outcome => return outcome.map(drop),
            }
        }
    }
}
