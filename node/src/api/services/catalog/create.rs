//! Creates venues and performances, one for each `request_id`.

use earlybird_core::catalog::{BodyError, PerformanceSpec, VenueBytes as _, VenueSummary};
use earlybird_core::runtime::time::to_store;
use earlybird_engine::SeatIndex;
use earlybird_persistence::{
    Bucket, CreateOutcome, Fingerprint, NewPerformance, NewVenue, PerformanceId, PerformanceRow, RequestId,
    StoreError, VenueId, VenueRow,
};
use earlybird_plans::{
    ImportedPlan, ListOptions, NewStandingArea, PlanError, SeatingHints, import_with_options,
    require_distinct_labels,
};
use earlybird_proto::v1;
use prost::Message;
use xxhash_rust::xxh3::{Xxh3, xxh3_64};

use super::defaults::{check_currency, fill_in_defaults, fill_in_safe_terms, find_zone};
use super::hints::{changed_hints, read_front};
use super::performance::{check_spec, wire_performance};
use super::refund_steps::count_days_at_venue;
use super::rooms::{join_rooms, named_rooms, require_same_sign_in};
use super::venue::{wire_seat, wire_venue};
use super::{CatalogService, venue_not_found};
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

impl CatalogService {
    pub(in crate::api::services) async fn import_venue(
        &self,
        caller: &Caller,
        request: v1::ImportVenueRequest,
    ) -> Result<v1::Venue, Problem> {
        caller.may_see(&request.venue_id)?;
        let mut wrong = Violations::default();
        let request_id = wrong.check_field(validate::stored_request_id(&request.request_id));
        wrong.check_field(names::chosen_id("venue_id", &request.venue_id));
        let front = wrong.check_value("front", read_front(request.front.as_ref())).flatten();
        wrong.into_result(Reason::InvalidVenue)?;
        let Some(request_id) = request_id else { return Err(internal_error()) };

        let named = SeatingHints { front, wheelchair_categories: request.wheelchair_categories.clone() };
        let id = VenueId::from(request.venue_id.as_str());
        let fingerprint = fingerprint_import(&request, &named);
        if let Some(row) = self.node.store.venue(&id).await?
            && self.is_retry((row.request_id, row.fingerprint), (request_id, fingerprint)).await?
        {
            return self.answer_import_again(&row, self.read_plan(&request, named).await.ok()).await;
        }
        let (ImportedPlan { venue, front, warnings }, [body, areas]) =
            self.read_plan(&request, named).await?;
        let import_report = Some(v1::ImportReport { front, warnings });
        let new = NewVenue {
            id: id.clone(),
            request_id,
            fingerprint,
            display_name: venue.display_name.clone(),
            body: body.into(),
            areas: areas.into(),
            created_at: to_store(self.node.clock.now()),
        };
        match self.node.store.create_venue(&new).await? {
            CreateOutcome::Created => {
                let summary = self.node.catalog.keep_summary(&id, &venue, new.created_at).await;
                Ok(v1::Venue { import_report, ..wire_venue(&summary) })
            }
            // Another attempt of this request was faster.
            CreateOutcome::Replayed(row) => {
                Ok(v1::Venue { import_report, ..self.answer_import_again(&row, None).await? })
            }
            CreateOutcome::RequestIdReused => Err(Problem::request_id_reused()),
            CreateOutcome::AlreadyExists => {
                let message = format!("there is a venue named venues/{id} already");
                Err(Problem::new(Reason::VenueExists, message))
            }
        }
    }

    pub(in crate::api::services) async fn preview_venue(
        &self,
        _: &Caller,
        request: v1::ImportVenueRequest,
    ) -> Result<v1::PreviewVenueResponse, Problem> {
        let mut wrong = Violations::default();
        let front = wrong.check_value("front", read_front(request.front.as_ref())).flatten();
        wrong.into_result(Reason::InvalidVenue)?;
        let named = SeatingHints { front, wheelchair_categories: request.wheelchair_categories.clone() };
        let (ImportedPlan { venue, front, warnings }, _) = self.read_plan(&request, named).await?;
        let summary = VenueSummary::new(&VenueId::from(""), &venue, to_store(self.node.clock.now()));
        let import_report = Some(v1::ImportReport { front, warnings });
        Ok(v1::PreviewVenueResponse {
            venue: Some(v1::Venue { name: String::new(), import_report, ..wire_venue(&summary) }),
            seats: (0..).map_while(|seat| wire_seat(SeatIndex(seat), &venue)).collect(),
        })
    }

    /// Whether a request is the one that has created a stored row. Then that row is durable.
    async fn is_retry(
        &self,
        stored: (RequestId, Fingerprint),
        sent: (RequestId, Fingerprint),
    ) -> Result<bool, Problem> {
        if stored.0 != sent.0 {
            return Ok(false);
        }
        if stored.1 != sent.1 {
            return Err(Problem::request_id_reused());
        }
        self.node.store.confirm_commits().await?;
        Ok(true)
    }

    /// The venue as it was stored. The import report is not stored, so the answer has it only if this release reads the plan
    /// as the first attempt did.
    async fn answer_import_again(
        &self,
        row: &VenueRow,
        read_now: Option<(ImportedPlan, [Vec<u8>; 2])>,
    ) -> Result<v1::Venue, Problem> {
        let summary = self.node.catalog.summarize_venue(&row.id).await?;
        let same = read_now.filter(|(_, [body, areas])| row.body == *body && row.areas == *areas);
        let import_report =
            same.map(|(ImportedPlan { front, warnings, .. }, _)| v1::ImportReport { front, warnings });
        Ok(v1::Venue { import_report, ..wire_venue(&*summary.ok_or_else(internal_error)?) })
    }

    /// Imports a seating plan on a thread for blocking work, a few at a time. Returns the venue, and its body and areas as they
    /// are stored.
    async fn read_plan(
        &self,
        request: &v1::ImportVenueRequest,
        named: SeatingHints,
    ) -> Result<(ImportedPlan, [Vec<u8>; 2]), Problem> {
        let permit = self.imports.clone().acquire_owned().await.map_err(|_| internal_error())?;
        let plan = request.seating_plan.clone();
        let standing_areas: Vec<_> = request.standing_areas.iter().map(read_standing_area).collect();
        let options = ListOptions {
            columns: request.columns.clone(),
            sheet: Some(request.sheet.clone()).filter(|sheet| !sheet.is_empty()),
            header_line: Some(request.header_line.into()).filter(|line| *line > 0),
            ..ListOptions::default()
        };
        let work = move || {
            let _permit = permit;
            let imported = import_with_options(&plan, &options, &named, &standing_areas)
                .map_err(|error| plan_error(&error, &named))?;
            let venue = &imported.venue;
            require_distinct_labels(venue).map_err(|error| plan_error(&error, &named))?;
            let bodies = venue.encode().and_then(|body| Ok([body, venue.encode_areas()?]));
            let bodies = bodies.map_err(|error| encoding_failed(&error))?;
            Ok((imported, bodies))
        };
        self.node.clock.machine().run_blocking(async move { work() }).await.map_err(|_| internal_error())?
    }

    pub(in crate::api::services) async fn create_performance(
        &self,
        caller: &Caller,
        mut request: v1::CreatePerformanceRequest,
    ) -> Result<v1::Performance, Problem> {
        caller.may_see(&request.performance_id)?;
        if let Some(performance) = &request.performance {
            caller.may_see(performance.venue.strip_prefix("venues/").unwrap_or_default())?;
        }
        let mut wrong = Violations::default();
        let request_id =
            wrong.check_field(validate::stored_request_id(&std::mem::take(&mut request.request_id)));
        wrong.check_field(names::chosen_id("performance_id", &request.performance_id));
        let Some(performance) = &mut request.performance else {
            wrong.add("performance", "must be set");
            return Err(wrong.into_result(Reason::InvalidPerformance).err().unwrap_or_else(internal_error));
        };
        // Fields that the server sets are ignored, so they must not change the fingerprint.
        (performance.name, performance.capacity, performance.create_time) = (String::new(), 0, None);
        (performance.cancellation, performance.pause, performance.etag) = (None, None, String::new());
        (performance.shows, performance.summary) = (Vec::new(), None);
        let Some(venue) = wrong.check_field(names::venue("performance.venue", &performance.venue)) else {
            return Err(wrong.into_result(Reason::InvalidPerformance).err().unwrap_or_else(internal_error));
        };
        let venue = VenueId::from(venue);
        // A copy: the request as it was sent is what its repetition is known by.
        let mut performance = performance.clone();
        fill_in_safe_terms(None, &mut performance);
        let stamp = request_id.map(|id| (id, Fingerprint(xxh3_64(&request.encode_to_vec()))));
        if let Some(stamp) = stamp
            && let Some(first) = self.find_first_creation(&request.performance_id, stamp).await?
        {
            return Ok(first);
        }
        let (row, spec) =
            self.check_creation((request.performance_id, venue), performance, stamp, wrong).await?;
        let created = self.node.store.create_performance(&row).await.map_err(|error| match error {
            // Somebody has deleted it since it was read.
            StoreError::Invalid { .. } => venue_not_found(&row.venue),
            error => Problem::from(error),
        });
        self.finish_creation(&row, &spec, created?).await
    }

    /// The answer to a request that has created this performance before.
    pub(super) async fn find_first_creation(
        &self,
        id: &str,
        stamp: (RequestId, Fingerprint),
    ) -> Result<Option<v1::Performance>, Problem> {
        match self.node.store.performance(&id.into()).await? {
            Some(row) if self.is_retry((row.request_id, row.fingerprint), stamp).await? => {
                answer_creation_again(&row).map(Some)
            }
            _ => Ok(None),
        }
    }

    /// Checks a new performance, adds it to its waiting rooms, and returns what is to be stored. Without a `stamp`,
    /// `wrong` has a violation already.
    pub(super) async fn check_creation(
        &self,
        (name, venue): (String, VenueId),
        mut performance: v1::Performance,
        stamp: Option<(RequestId, Fingerprint)>,
        mut wrong: Violations,
    ) -> Result<(NewPerformance, PerformanceSpec), Problem> {
        let id = PerformanceId::from(name.as_str());
        let imported = self.find_venue(&venue).await?;
        let layout = imported.venue.layout.0.clone();
        let now = self.node.clock.now();
        count_days_at_venue(&self.node, &name, &mut performance, &venue).await?;
        let zone = find_zone(&self.node, &name, &venue).await?;
        fill_in_defaults(&self.node, (&name, &zone), &mut performance, &mut wrong).await?;
        let mut spec = check_spec(&performance, &layout, now, &mut wrong);
        check_currency(&self.node.payments, &name, (None, &performance), &mut wrong);
        wrong.into_result(Reason::InvalidPerformance)?;
        // Read from the store, because the cache can be a second behind a change on another node.
        if let Some(changes) = self.node.store.venue_changes(&venue, &venue).await?.pop() {
            spec.hints = changed_hints(&changes)?.filter(|hints| *hints != imported.venue.hints());
        }
        let (request_id, fingerprint) = stamp.ok_or_else(internal_error)?;
        let rooms = named_rooms(&spec.settings);
        // If the id is taken, the call fails, and must not change a room.
        if !rooms.is_empty() && self.node.store.performance(&id).await?.is_none() {
            require_same_sign_in(&self.node, &id, &spec.settings, &[]).await?;
            join_rooms(&self.node, &id, &rooms).await?;
        }
        let bucket = Bucket::new(earlybird_cluster::bucket_of(&name)).ok_or_else(internal_error)?;
        spec.settings.set_order_id_salt(self.node.clock.machine().draw_u64() as u32);
        let body = spec.encode().map_err(|error| encoding_failed(&error))?.into();
        let created_at = to_store(now);
        Ok((NewPerformance { id, bucket, venue, request_id, fingerprint, body, created_at }, spec))
    }

    /// Answers the request whose write had this outcome.
    pub(super) async fn finish_creation(
        &self,
        NewPerformance { id, venue, .. }: &NewPerformance,
        spec: &PerformanceSpec,
        outcome: CreateOutcome<PerformanceRow>,
    ) -> Result<v1::Performance, Problem> {
        match outcome {
            CreateOutcome::Created => {
                if spec.settings.allotments().iter().any(|allotment| allotment.release_at().is_some()) {
                    // Only a loaded performance has timers. If another node owns it, the first call there starts them.
                    let _ = self.node.directory.get_shard(id).await;
                }
                Ok(wire_performance(id.as_str(), venue.as_str(), spec))
            }
            CreateOutcome::Replayed(row) => answer_creation_again(&row),
            CreateOutcome::RequestIdReused => Err(Problem::request_id_reused()),
            CreateOutcome::AlreadyExists => {
                let message = format!("there is a performance named performances/{id} already");
                Err(Problem::new(Reason::PerformanceExists, message))
            }
        }
    }
}

/// Stored venues have this fingerprint, so it must never change.
fn fingerprint_import(request: &v1::ImportVenueRequest, named: &SeatingHints) -> Fingerprint {
    let mut hash = Xxh3::new();
    hash.update(&(request.venue_id.len() as u64).to_le_bytes());
    hash.update(request.venue_id.as_bytes());
    hash.update(&request.seating_plan);
    hash.update(&named.encode_to_vec());
    for area in &request.standing_areas {
        hash.update(&v1::StandingArea { first_seat: 0, ..area.clone() }.encode_length_delimited_to_vec());
    }
    // Empty for a request without these fields, which so keeps its fingerprint.
    let (columns, sheet, header_line) = (request.columns.clone(), request.sheet.clone(), request.header_line);
    hash.update(
        &v1::ImportVenueRequest { columns, sheet, header_line, ..Default::default() }.encode_to_vec(),
    );
    Fingerprint(hash.digest())
}

/// The performance as it was stored.
fn answer_creation_again(row: &PerformanceRow) -> Result<v1::Performance, Problem> {
    let spec = PerformanceSpec::decode(&row.body)
        .map_err(|error| Problem::new(Reason::StoreCorrupt, error.to_string()))?;
    Ok(wire_performance(row.id.as_str(), row.venue.as_str(), &spec))
}

fn read_standing_area(area: &v1::StandingArea) -> NewStandingArea {
    let v1::StandingArea { zone, category, first_seat: _, capacity, corners } = area.clone();
    NewStandingArea { zone, category, capacity, corners }
}

/// Names the field of the request if that has the fault, and otherwise the field of the plan.
fn plan_error(error: &PlanError, named: &SeatingHints) -> Problem {
    let is_of_request = (error.path == "front" && named.front.is_some())
        || error.path.starts_with("standing_areas")
        || (error.path.starts_with("wheelchair_categories") && !named.wheelchair_categories.is_empty());
    let field = match error.path.as_str() {
        path if is_of_request => path.to_owned(),
        "" => "seating_plan".to_owned(),
        path if path.starts_with("line ") => {
            return Problem::new(Reason::InvalidVenue, "").with_field("seating_plan", error.to_string());
        }
        path => format!("seating_plan.{path}"),
    };
    Problem::new(Reason::InvalidVenue, "").with_field(field, error.message.clone())
}

fn encoding_failed(error: &BodyError) -> Problem {
    tracing::error!(%error, "cannot encode what was checked");
    internal_error()
}

/// The error for a bug in the server.
fn internal_error() -> Problem {
    Problem::new(Reason::Internal, "internal error")
}
