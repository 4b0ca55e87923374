//! Adds a date with the terms of another.

use std::collections::HashSet;
use std::sync::Arc;

use earlybird_core::catalog::{FoundPerformance, ListedPerformance, PerformanceChanges};
use earlybird_core::runtime::time::to_calendar;
use earlybird_engine::Timestamp;
use earlybird_persistence::{Fingerprint, PerformanceId, RequestId};
use earlybird_proto::v1;
use jiff::ZonedDateTime;
use jiff::civil::DateTime;
use prost::Message as _;
use xxhash_rust::xxh3::xxh3_64;

use super::CatalogService;
use super::defaults::find_zone;
use super::dry_run::performance_not_found;
use super::hall_starts::HallClaim;
use super::performance::wire_performance;
use super::relative_times::{MoveCause, StartMove};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::time::required_time;
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

const DATE_IN_ID: &str = "-%Y%m%d-%H%M";
const DATE_IN_ID_BYTES: usize = "-20270501-1930".len();
const ID_BYTES_MAX: usize = 63;
const ID_ATTEMPTS_MAX: u32 = 20;

impl Api {
    pub(in crate::api::services) async fn copy_performance(
        &self,
        caller: &Caller,
        request: v1::CopyPerformanceRequest,
    ) -> Result<v1::Performance, Problem> {
        let catalog = CatalogService::new(Arc::clone(&self.node));
        let original = PerformanceId::from(caller.see_performance("name", &request.name)?);
        catalog.create_copy(caller, &original, request).await
    }
}

impl CatalogService {
    async fn create_copy(
        &self,
        caller: &Caller,
        original: &PerformanceId,
        mut request: v1::CopyPerformanceRequest,
    ) -> Result<v1::Performance, Problem> {
        let request_id = validate::stored_request_id(&std::mem::take(&mut request.request_id))?;
        let (stamp, start) = (
            (request_id, Fingerprint(xxh3_64(&request.encode_to_vec()))),
            required_time("start_time", request.start_time)?,
        );
        let info =
            self.node.catalog.performance(original).await?.ok_or_else(|| performance_not_found(original))?;
        let (zone, now) =
            (find_zone(&self.node, original.as_str(), &info.venue).await?, self.node.clock.now());
        let id = match request.performance_id.as_str() {
            "" => {
                self.find_free_id(
                    original,
                    &to_calendar(start).to_zoned_datetime(zone.clone()),
                    (start, request_id),
                )
                .await?
            }
            given => given.to_owned(),
        };
        names::chosen_id("performance_id", &id)?;
        if earlybird_proto::names::organiser_of(&id)
            != earlybird_proto::names::organiser_of(original.as_str())
        {
            return Err(Problem::invalid_field("performance_id", "must have the original's organiser"));
        }
        if let Some(first) = self.find_first_creation(&id, stamp).await? {
            return Ok(first);
        }
        let mut found = vec![wire_performance(original.as_str(), info.venue.as_str(), &info.spec)];
        self.show_stored_changes(&mut found, original, original).await?;
        let present = found.pop().ok_or_else(|| performance_not_found(original))?;
        if present.start_time.is_none() {
            return Err(Problem::invalid_field("name", "has no start_time; set one with UpdatePerformance"));
        }
        if start <= now {
            return Err(Problem::invalid_field("start_time", "must be in the future"));
        }
        let mut copy = v1::Performance {
            start_time: request.start_time,
            draft: request.draft || present.draft,
            ..present.clone()
        };
        if let Some(policy) = copy.refund_policy.as_mut().filter(|policy| policy.close_before_start.is_some())
        {
            policy.close_time = None;
        }
        let mut wrong = Violations::default();
        StartMove { cause: MoveCause::Copy, zone: &zone, now }.move_times(&present, &mut copy, &mut wrong);
        wrong.into_result(Reason::InvalidPerformance)?;
        let wanted = [(PerformanceId::from(id.as_str()), info.venue.clone(), start)];
        let claim = HallClaim::take(&self.node, &wanted, &HashSet::new()).await?;
        let creating = async {
            let (row, spec) = self
                .check_creation((id, info.venue.clone()), copy, Some(stamp), Violations::default())
                .await?;
            let listed = ListedPerformance { id: row.id.clone(), venue: row.venue.clone(), spec };
            let changes = PerformanceChanges::default();
            let date = FoundPerformance { listed, changes, is_cancelled: false, ordered_seats: 0 };
            let outcome = self.store_copy(caller, original, (&row, &date)).await?;
            self.finish_creation(&row, &date.listed.spec, outcome).await
        };
        let created = creating.await;
        claim.release_after(&self.node, &created).await;
        created
    }

    /// Passes over the ids of dates that were deleted, cancelled or moved. It stops at a date with this start, so that none exists twice.
    async fn find_free_id(
        &self,
        original: &PerformanceId,
        local_start: &ZonedDateTime,
        (start, request): (Timestamp, RequestId),
    ) -> Result<String, Problem> {
        let (store, catalog) = (&self.node.store, &self.node.catalog);
        for attempt in 1..ID_ATTEMPTS_MAX {
            let id = PerformanceId::from(name_date(original.as_str(), attempt, local_start));
            if store.performance(&id).await?.is_none_or(|row| row.request_id == request) {
                return Ok(id.to_string());
            }
            let changes =
                catalog.changes(&id, &id).await?.pop().map(|(_, changes)| changes).unwrap_or_default();
            let has_moved = changes.terms.is_some_and(|terms| terms.start_time != Some(start));
            if !changes.is_deleted && !has_moved && store.cancellations(&id, &id).await?.is_empty() {
                return Ok(id.to_string());
            }
        }
        Ok(name_date(original.as_str(), ID_ATTEMPTS_MAX, local_start))
    }
}

/// `carmen-20270508-1930` for a copy of `carmen` or of `carmen-20270501-1930`. The second attempt is `carmen-20270508-1930-2`.
pub(super) fn name_date(original: &str, attempt: u32, start: &ZonedDateTime) -> String {
    let number = if attempt > 1 { format!("-{attempt}") } else { String::new() };
    let unnumbered =
        original.rsplit_once('-').filter(|(_, last)| last.parse::<u32>().is_ok()).map(|(rest, _)| rest);
    let mut parts = [original]
        .into_iter()
        .chain(unnumbered)
        .map(|id| id.split_at(id.len().saturating_sub(DATE_IN_ID_BYTES)));
    let run =
        parts.find(|(_, date)| DateTime::strptime(DATE_IN_ID, date).is_ok()).map_or(original, |(run, _)| run);
    format!(
        "{}{}{number}",
        run[..run.len().min(ID_BYTES_MAX - DATE_IN_ID_BYTES - number.len())].trim_end_matches('-'),
        start.strftime(DATE_IN_ID)
    )
}
