//! Reads what the dates of a group share.

use earlybird_proto::masked::split_path;
use earlybird_proto::v1;

use super::super::update::FIELDS;
use super::merge::read_mask;
use super::plan::{Plan, RequestPlace, pick};
use super::stored_dates::StoredDates;
use super::terms::{REFUND_ZONE, find_owner_of_time};
use super::usual_terms::find_usual_date;

/// The fields that only a new date can state freely.
pub(super) const FIXED_FIELDS: [&str; 3] = ["currency_code", "hold_ack", "venue"];
const START: &str = "start_time";

pub(super) struct Group<'s> {
    /// Only the stated values, with all relative times.
    terms: v1::Performance,
    /// Without the start.
    paths: Vec<String>,
    /// Whether a date without a start loses the one that it has.
    pub(super) states_start: bool,
    waiting_room: Option<String>,
    pub(super) original: Option<&'s v1::Performance>,
    /// The name of the hall of its new dates; empty if the request names none.
    pub(super) hall: String,
}

impl<'s> Group<'s> {
    /// `original_show` is the show that the group's `original` names, if it exists.
    pub(super) fn read(
        plan: &mut Plan,
        (index, request): (usize, &v1::ApplyShowRequest),
        stored: &'s StoredDates,
        original_show: Option<&v1::Show>,
    ) -> Self {
        let (group, unset) = (&request.groups[index], v1::Performance::default());
        let (wanted, place) = (
            group.terms.as_ref().unwrap_or(&unset),
            RequestPlace { origin: format!("groups[{index}]"), ..RequestPlace::default() },
        );
        let accepted = [&FIELDS[..], &FIXED_FIELDS].concat();
        let mut paths =
            read_mask(plan, &place, (wanted, group.stated.as_ref()), &accepted, &["name", "etag"]);
        let states_start = group.stated.is_some() && paths.iter().any(|path| path == START);
        paths.retain(|path| path != START && path != "relative_times");
        if group.stated.is_none() {
            paths.extend(wanted.relative_times.iter().map(|entry| find_owner_of_time(entry).to_owned()));
        }
        // Stated refund terms count their days in the hall's present time zone.
        if paths.iter().any(|path| matches!(split_path(path), ("refund_policy", Some(_)))) {
            paths.push(REFUND_ZONE.to_owned());
        }
        paths.sort_unstable();
        paths.dedup();
        let original = match original_show {
            Some(show) => {
                find_usual_date(show.dates.iter().filter_map(|date| stored.find(&date.performance)))
            }
            None => stored.find(&group.original).filter(|date| date.start_time.is_some()),
        };
        if original.is_none() && !group.original.is_empty() {
            plan.refuse(
                &place,
                "original",
                "must name a performance with a start_time, or a show that has one",
            );
        }
        let terms = v1::Performance { relative_times: wanted.relative_times.clone(), ..pick(wanted, &paths) };
        let own_hall = request.venue.as_ref().and_then(|stated| stated.venue.as_ref()).map(|hall| &hall.name);
        let halls = [Some(&terms.venue), original.map(|date| &date.venue), own_hall];
        let hall = halls.into_iter().flatten().find(|name| !name.is_empty()).cloned().unwrap_or_default();
        Self { terms, paths, states_start, waiting_room: group.waiting_room.clone(), original, hall }
    }

    pub(super) fn states(&self, path: &str) -> bool {
        self.paths.iter().any(|own| own == path)
    }

    /// The stated values of one date, and their paths. `before` has the phases that it has, or copies.
    pub(super) fn state_date(
        &self,
        start: Option<prost_types::Timestamp>,
        before: Option<&v1::Performance>,
    ) -> (v1::Performance, Vec<String>) {
        let (mut stated, mut paths) =
            (v1::Performance { start_time: start, ..self.terms.clone() }, self.paths.clone());
        if start.is_some() || self.states_start {
            paths.push(START.to_owned());
        }
        if let (Some(room), Some(before)) = (&self.waiting_room, before)
            && !self.states("phases")
        {
            let is_of_phases = |entry: &v1::RelativeTime| find_owner_of_time(entry) == "phases";
            stated.relative_times.retain(|entry| !is_of_phases(entry));
            stated
                .relative_times
                .extend(before.relative_times.iter().filter(|entry| is_of_phases(entry)).cloned());
            let join = |phase: &v1::SalePhase| v1::SalePhase { waiting_room: room.clone(), ..phase.clone() };
            stated.phases = before.phases.iter().map(join).collect();
            paths.push("phases".to_owned());
        }
        (stated, paths)
    }
}
