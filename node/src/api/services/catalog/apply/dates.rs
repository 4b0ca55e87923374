//! Plans the creation or the change of one date.

use earlybird_core::catalog::PerformanceChanges;
use earlybird_core::payments::Payments;
use earlybird_engine::Timestamp;
use earlybird_persistence::PerformanceId;
use earlybird_proto::Masked as _;
use earlybird_proto::v1::{self, finding::Kind};
use jiff::tz::TimeZone;

use super::super::defaults::{check_currency, fill_in_from_seller, list_unsafe_terms};
use super::super::former_starts::postpone_for_buyers;
use super::super::performance::{check_spec, show_changes, wire_performance};
use super::super::relative_times::{MoveCause, StartMove};
use super::super::rooms::{check_organiser, named_rooms};
use super::super::update::change_terms;
use super::final_dates::FinalDate;
use super::groups::{FIXED_FIELDS, Group};
use super::halls::{Hall, Halls};
use super::identity::NamedDate;
use super::merge::{Merger, Versions};
use super::plan::{Plan, RequestPlace, pick};
use super::request::find_id;
use super::terms::{
    clear_following_times, clear_implied_refund_close, list_changed_fields, list_fixed_times,
    put_stated_values, to_comparable,
};
use crate::api::wire::violations::Violations;

const DRAFT: &str = "draft";

pub(super) struct DatePlanner<'p> {
    pub(super) request: &'p v1::ApplyShowRequest,
    pub(super) halls: &'p Halls<'p>,
    pub(super) merger: &'p Merger,
    pub(super) seller: &'p v1::Seller,
    pub(super) payments: &'p Payments,
    pub(super) now: Timestamp,
}

/// A date that exists.
#[derive(Clone, Copy)]
pub(super) struct KnownDate<'d> {
    pub(super) present: &'d v1::Performance,
    /// Counted only if its start may change.
    pub(super) sold_seats: u32,
}

impl DatePlanner<'_> {
    pub(super) fn plan_creation(
        &self,
        plan: &mut Plan,
        named: &NamedDate<'_>,
        group: &Group<'_>,
    ) -> FinalDate {
        let (place, hall) = (named.place(), self.halls.find(&group.hall));
        let (stated, paths) = group.state_date(named.date.start_time, group.original);
        let mut wrong = Violations::default();
        let hall_zone = hall.map_or("", |hall| &hall.shown.time_zone);
        let mut after =
            put_stated_values(group.original, (&stated, &paths), (hall_zone, self.seller), &mut wrong);
        (after.name, after.venue, after.cancellation) = (place.name.clone(), group.hall.clone(), None);
        plan.check_etag(&place, &named.date.etag, "");
        match hall {
            Some(hall) => {
                if let Some(shown) = self.check_new_terms(&after, (group.original, hall), &mut wrong) {
                    after = shown;
                }
                if hall.zone.is_none() && after.start_time.is_some() {
                    wrong
                        .add("venue", format!("{} has no time zone, and neither has the seller", group.hall));
                }
                check_currency(self.payments, &named.id, (None, &after), &mut wrong);
            }
            None if group.hall.is_empty() => wrong.add("venue", "must be set for a new date"),
            None => wrong.add("venue", format!("there is no {}", group.hall)),
        }
        if plan.take_violations(&place, wrong) {
            let paths: Vec<String> =
                paths.into_iter().filter(|path| !FIXED_FIELDS.contains(&&**path)).collect();
            self.merger.remember(plan, &place, (&to_comparable(&after), &paths), !after.draft);
            plan.add_creation(&place, after.clone());
            warn_of_unsafe_terms(plan, &place, &after);
        }
        let is_copy = group.original.is_some();
        let is_sign_in_stated = is_copy || group.states("sign_in_required");
        FinalDate { place, before: None, after, is_sign_in_stated, is_copy }
    }

    /// Returns the terms as the node will show them, if they have no violation.
    fn check_new_terms(
        &self,
        terms: &v1::Performance,
        (original, hall): (Option<&v1::Performance>, &Hall),
        wrong: &mut Violations,
    ) -> Option<v1::Performance> {
        let mut terms = terms.clone();
        let zone = hall.zone.clone().unwrap_or(TimeZone::UTC);
        if let Some(original) = original {
            clear_implied_refund_close(&mut terms, original.start_time);
            StartMove { cause: MoveCause::Copy, zone: &zone, now: self.now }
                .move_times(original, &mut terms, wrong);
        } else {
            fill_in_from_seller(self.seller, (&zone, self.now), &mut terms, wrong);
        }
        show_checked(&terms, hall, wrong)
    }

    pub(super) fn plan_change(
        &self,
        plan: &mut Plan,
        (named, group): (&NamedDate<'_>, &Group<'_>),
        known: KnownDate<'_>,
    ) -> FinalDate {
        let (place, present) = (named.place(), known.present);
        plan.check_etag(&place, &named.date.etag, &present.etag);
        let (mut stated, mut paths) = group.state_date(named.date.start_time, Some(present));
        self.check_fixed_fields(plan, &place, (&stated, group), present);
        paths.retain(|path| !FIXED_FIELDS.contains(&path.as_str()));
        let mut after = present.clone();
        if let Some(hall) = self.halls.find(&present.venue) {
            let is_unfinished = present.draft
                && !stated.draft
                && (self.request.from_file || named.date.is_id_derived)
                && self.merger.find_base(&place.name).is_some_and(|base| base.publishes_when_complete);
            // For the merge, such a draft is what its request has asked for.
            let finished = v1::Performance { draft: present.draft && !is_unfinished, ..present.clone() };
            let mut written = self.merge_terms(plan, &place, (&finished, hall), (&stated, &paths));
            if written.iter().any(|path| path == "start_time") {
                self.refuse_former_start(plan, &place, &stated, present);
            }
            if is_unfinished && present.cancellation.is_none() {
                stated.draft = false;
                written.retain(|path| path != DRAFT);
                written.push(DRAFT.to_owned());
            }
            after = self.plan_update(plan, &place, (known, self.request.correction), (&stated, written));
        }
        if after.cancellation.is_none() {
            warn_of_unsafe_terms(plan, &place, &after);
        }
        FinalDate {
            place,
            before: Some(present.clone()),
            after,
            is_sign_in_stated: group.states("sign_in_required"),
            is_copy: false,
        }
    }

    /// The base cannot tell an older copy of a file from an edit, but the former starts of a sold date can.
    fn refuse_former_start(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        stated: &v1::Performance,
        present: &v1::Performance,
    ) {
        let is_undone = stated.start_time != present.start_time
            && present.former_starts.iter().any(|former| former.start_time == stated.start_time);
        if is_undone && self.request.from_file && !self.request.overwrite {
            let message = "is a start that this date has left, so the file may be an older copy".to_owned();
            plan.refuse_as(Kind::ChangedElsewhere, place, ("start_time", message), []);
        }
    }

    fn check_fixed_fields(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        (stated, group): (&v1::Performance, &Group<'_>),
        present: &v1::Performance,
    ) {
        // A file's hall is that of all its dates.
        let hall = if self.request.from_file { &group.hall } else { &stated.venue };
        let hold_ack = if stated.hold_ack == 0 { v1::HoldAck::Durable.into() } else { stated.hold_ack };
        let currency = &stated.currency_code;
        for (field, is_changed, value) in [
            ("venue", !hall.is_empty() && *hall != present.venue, present.venue.as_str()),
            (
                "currency_code",
                !currency.is_empty() && *currency != present.currency_code,
                &present.currency_code,
            ),
            (
                "hold_ack",
                group.states("hold_ack") && hold_ack != present.hold_ack,
                present.hold_ack().as_str_name(),
            ),
        ] {
            if is_changed && present.cancellation.is_none() {
                plan.refuse(place, field, format!("is {value} and cannot change"));
            }
        }
    }

    /// The stated paths that are to be written; none if the date has all their values.
    fn merge_terms(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        (present, hall): (&v1::Performance, &Hall),
        (stated, paths): (&v1::Performance, &[String]),
    ) -> Vec<String> {
        // The stated terms are read as those of a new date, so that they do not depend on how the date has moved.
        let mut wrong = Violations::default();
        let literal = put_stated_values(
            Some(present),
            (stated, paths),
            (&hall.shown.time_zone, self.seller),
            &mut wrong,
        );
        let mut terms = literal.clone();
        clear_following_times(&mut terms, present.start_time);
        let checked = self.check_new_terms(&terms, (None, hall), &mut wrong);
        let file = checked.unwrap_or(literal);
        let [node_values, file_values] = [present, &file].map(to_comparable);
        let is_same = |path: &String| node_values.has_same(&file_values, path);
        if present.cancellation.is_some() {
            if !paths.iter().all(is_same) {
                let message = "is cancelled and cannot change, so it is skipped".to_owned();
                plan.warn_as(Kind::Cancelled, place, ("", message), []);
            }
            return Vec::new();
        }
        // A fixed time may become a relative one with the same value, whoever has set it.
        let is_untouched = |path: &&String| present.etag == "0" || present.has_same(&file, path);
        let untouched: Vec<String> = paths.iter().filter(is_untouched).cloned().collect();
        let versions =
            Versions { present: &node_values, file: &file_values, stated: paths, untouched: &untouched };
        let written = self.merger.merge(plan, place, &versions);
        if written.iter().all(is_same) { Vec::new() } else { written }
    }

    /// Adds the step that writes these paths, and returns the date as it will be.
    pub(super) fn plan_update(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        (known, is_correction): (KnownDate<'_>, bool),
        (stated, written): (&v1::Performance, Vec<String>),
    ) -> v1::Performance {
        let present = known.present;
        let Some(hall) = self.halls.find(&present.venue).filter(|_| !written.is_empty()) else {
            return present.clone();
        };
        let mut wrong = Violations::default();
        let wanted = put_stated_values(
            Some(present),
            (stated, &written),
            (&hall.shown.time_zone, self.seller),
            &mut wrong,
        );
        check_currency(self.payments, find_id(&place.name), (Some(present), &wanted), &mut wrong);
        let zone = hall.zone.clone().unwrap_or(TimeZone::UTC);
        let is_sold_and_moved = known.sold_seats > 0 && wanted.start_time != present.start_time;
        let is_postponement = is_sold_and_moved
            && !is_correction
            && match postpone_for_buyers(present, wanted.start_time, self.now, &zone) {
                Ok(postponement) => postponement.is_some(),
                Err(_) => {
                    let message =
                        "must be in the future, unless it is a correction, because the date has buyers";
                    plan.refuse_as(Kind::CorrectionNeeded, place, ("start_time", message.to_owned()), []);
                    false
                }
            };
        let cause = if is_postponement {
            MoveCause::Postponement
        } else {
            MoveCause::Edit { has_buyers: is_sold_and_moved }
        };
        let (fields, start_move) =
            (list_changed_fields(present, &wanted), StartMove { cause, zone: &zone, now: self.now });
        let fixed_times = list_fixed_times(stated, &written);
        let terms =
            change_terms(present, &wanted, (&fields, &fixed_times), &hall.layout(&wanted), &start_move);
        plan.take_violations(place, wrong);
        let Some(terms) = plan.take_checked(place, terms) else { return wanted };
        let mut after = present.clone();
        show_changes(&mut after, &PerformanceChanges { terms: Some(terms), ..PerformanceChanges::default() });
        after.copy_fields(present, &["etag", "pause", "former_starts"].map(str::to_owned));

        let [old, new] = [present, &after].map(to_comparable);
        let changed: Vec<String> = written.iter().filter(|path| !old.has_same(&new, path)).cloned().collect();
        if !changed.is_empty() {
            let stated =
                v1::Performance { relative_times: stated.relative_times.clone(), ..pick(stated, &written) };
            // The times that follow depend on whether the date has buyers, so the etag covers only their causes.
            plan.hash_change(place, &changed, &[&pick(&old, &changed), &stated]);
            plan.hash_change(place, &[], &[&is_correction]);
            let step = plan.push_step(place, Some(present.clone()), after.clone(), changed);
            step.change.is_postponement = is_postponement;
            step.change.mailed_seats =
                if is_sold_and_moved && after.start_time.is_some() { known.sold_seats } else { 0 };
            (step.stated, step.written, step.is_correction) = (Some(stated), written, is_correction);
        }
        after
    }
}

/// Checks terms whose times are all set, and returns them as the node would show them.
fn show_checked(terms: &v1::Performance, hall: &Hall, wrong: &mut Violations) -> Option<v1::Performance> {
    let spec = check_spec(terms, &hall.layout(terms), Timestamp(0), wrong);
    let (id, venue) = (find_id(&terms.name), find_id(&terms.venue));
    if let Err(problem) = check_organiser(&PerformanceId::from(id), &named_rooms(&spec.settings)) {
        wrong.check_field::<()>(Err(problem));
    }
    let shown = wire_performance(id, venue, &spec);
    // A dry run knows only the capacity that the request describes.
    wrong.is_empty().then_some(v1::Performance { capacity: hall.shown.capacity, create_time: None, ..shown })
}

fn warn_of_unsafe_terms(plan: &mut Plan, place: &RequestPlace, terms: &v1::Performance) {
    for (field, message) in list_unsafe_terms(terms) {
        plan.warn_as(Kind::UnsafeTerms, place, (&field, message), []);
    }
}
