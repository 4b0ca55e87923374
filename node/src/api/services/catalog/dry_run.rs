//! Checks venues and performances as their mutations do, without changing anything.
//!
//! A waiting room that a phase names does not have to exist yet, because a sale file is checked before any part of it is created.

use std::collections::HashSet;

use earlybird_core::catalog::PerformanceInfo;
use earlybird_engine::{CategoryIndex, Layout, RowIndex, SeatPlace};
use earlybird_persistence::{PerformanceId, VenueChangesRow, VenueId};
use earlybird_plans::SEATS_MAX;
use earlybird_proto::v1;
use prost_types::FieldMask;

use super::defaults::{check_currency, choose_zone, fill_in_defaults, fill_in_safe_terms};
use super::hall_starts::require_free_starts;
use super::performance::{check_spec, wire_performance};
use super::refund_steps::{count_days_at_seller, count_days_in_zone};
use super::relative_times::{MoveCause, StartMove};
use super::rooms::{check_organiser, named_rooms};
use super::update_venue::change_fields;
use super::{CatalogService, update};
use crate::api::errors::{Problem, Reason};
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

impl CatalogService {
    pub(super) async fn dry_run_venue(
        &self,
        id: &VenueId,
        request: v1::ValidateVenueRequest,
    ) -> Result<(), Problem> {
        let (wanted, fields) =
            (request.venue.unwrap_or_default(), request.update_mask.unwrap_or_default().paths);
        if !request.is_new {
            let mut changed = change_fields(self.present_changes(id).await?, &wanted, &fields)?;
            return self.change_hints(&mut changed, &wanted, &fields).await;
        }
        let imported = VenueChangesRow {
            venue: id.clone(),
            revision: 0,
            display_name: "".into(),
            time_zone: "".into(),
            address: "".into(),
            is_deleted: false,
            hints: None,
        };
        change_fields(imported, &wanted, &fields)?;
        if self.node.catalog.summarize_venue(id).await?.is_some() {
            let message = format!("there is a venue named venues/{id} already, or there was one");
            return Err(Problem::new(Reason::VenueExists, message));
        }
        Ok(())
    }

    pub(super) async fn dry_run_performance(
        &self,
        id: &PerformanceId,
        request: v1::ValidatePerformanceRequest,
    ) -> Result<(), Problem> {
        let (mut wanted, venue) =
            (request.performance.unwrap_or_default(), request.venue.unwrap_or_default());
        let stored = self.node.catalog.performance(id).await?;
        if let Some(mask) = request.update_mask {
            let stored = stored.ok_or_else(|| performance_not_found(id))?;
            return self.dry_run_update(&stored, wanted, mask, &venue.time_zone).await;
        }
        let mut wrong = Violations::default();
        wrong.check_field(names::venue("performance.venue", &wanted.venue));
        count_days_in_zone(&mut wanted, &venue.time_zone, &mut wrong);
        count_days_at_seller(&mut wanted, &*self.node.catalog.sellers.find_seller_of(id.as_str()).await?);
        fill_in_safe_terms(None, &mut wanted);
        let zone = choose_zone(&self.node, id.as_str(), &venue.time_zone).await?;
        fill_in_defaults(&self.node, (id.as_str(), &zone), &mut wanted, &mut wrong).await?;
        let spec = check_spec(&wanted, &stand_in_layout(&venue, &wanted), self.node.clock.now(), &mut wrong);
        check_currency(&self.node.payments, id.as_str(), (None, &wanted), &mut wrong);
        wrong.into_result(Reason::InvalidPerformance)?;
        check_organiser(id, &named_rooms(&spec.settings))?;
        if stored.is_some() {
            let message = format!("there is a performance named performances/{id} already, or there was one");
            return Err(Problem::new(Reason::PerformanceExists, message));
        }
        Ok(())
    }

    async fn dry_run_update(
        &self,
        stored: &PerformanceInfo,
        mut wanted: v1::Performance,
        mask: FieldMask,
        time_zone: &str,
    ) -> Result<(), Problem> {
        let (id, fields) = (&stored.id, validate::update_mask(Some(mask), &update::FIELDS)?);
        let mut present = vec![wire_performance(id.as_str(), stored.venue.as_str(), &stored.spec)];
        self.show_stored_changes(&mut present, id, id).await?;
        let present = present.pop().ok_or_else(|| performance_not_found(id))?;
        if !self.node.store.cancellations(id, id).await?.is_empty() {
            let message = format!("performances/{id} is cancelled and cannot change");
            return Err(Problem::new(Reason::PerformanceCancelled, message));
        }
        let mut wrong = Violations::default();
        if fields.iter().any(|field| field == "refund_policy") {
            count_days_in_zone(&mut wanted, time_zone, &mut wrong);
            count_days_at_seller(&mut wanted, &*self.node.catalog.sellers.find_seller_of(id.as_str()).await?);
        }
        let zone = choose_zone(&self.node, id.as_str(), time_zone).await?;
        let start_move = StartMove {
            cause: MoveCause::Edit { has_buyers: true },
            zone: &zone,
            now: self.node.clock.now(),
        };
        let plan = update::TermsPlan::of_update(&self.node, id.as_str(), &present, (&wanted, &fields))?;
        let terms =
            update::change_terms(&present, &plan.wanted, (&plan.fields, &[]), &stored.layout, &start_move)?;
        wrong.into_result(Reason::InvalidPerformance)?;
        let moved = update::find_move(stored, &present, &terms);
        let is_free = require_free_starts(&self.node, moved.as_slice(), &HashSet::new()).await;
        is_free.map_err(|problem| problem.inside_message("performance"))?;
        check_organiser(id, &named_rooms(&terms.settings))
    }
}

pub(super) fn performance_not_found(id: &PerformanceId) -> Problem {
    Problem::new(Reason::PerformanceNotFound, format!("there is no performance named performances/{id}"))
}

/// All that the checks of a performance read of a layout: the categories, and which of the named seats exist.
pub(super) fn stand_in_layout(venue: &v1::Venue, performance: &v1::Performance) -> Layout {
    let allotted = performance.allotments.iter().flat_map(|allotment| &allotment.seats);
    let noted = performance.seat_notes.iter().flat_map(|note| &note.seats);
    let priced = performance.seat_prices.iter().flat_map(|price| &price.seats);
    let last_named = priced.chain(allotted).chain(noted).max();
    let seats = last_named.map_or(0, |last| last.saturating_add(1)).min(venue.capacity).min(SEATS_MAX as u32);
    let seat = |_| SeatPlace {
        category: CategoryIndex(0),
        row: RowIndex(0),
        centre_distance: 0,
        is_for_wheelchair: false,
    };
    Layout {
        categories: venue.categories.iter().take(u16::MAX.into()).map(|name| name.as_str().into()).collect(),
        zones: Vec::new(),
        rows: Vec::new(),
        seats: (0..seats).map(seat).collect(),
        ..Layout::default()
    }
}
