//! The `show` and the `performances` that access codes or a campaign are valid for.

use std::collections::{BTreeSet, HashMap, HashSet};

use earlybird_persistence::SCOPE_PERFORMANCES_MAX;
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::finding::Kind;

use super::final_dates::{FinalDate, FinalState};
use super::other_dates::read_other_dates;
use super::plan::{Plan, RequestPlace};
use super::request::find_id;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::services::show_scope::{add_dates, read_dates};
use crate::api::wire::names;

pub(super) const SHOW: &str = "show";
pub(super) const PERFORMANCES: &str = "performances";

#[derive(Clone, Default)]
pub(super) struct Scope {
    /// The name of a show, or empty.
    pub(super) show: String,
    /// Empty for all performances.
    pub(super) performances: Vec<String>,
}

/// What exists of the shows and performances that a request's scopes name.
pub(super) struct StoredScopes {
    /// The ids of each show's dates, by its name.
    shows: HashMap<String, Vec<Box<str>>>,
    /// The names of the performances, with the request's dates.
    performances: HashSet<String>,
}

pub(super) fn is_scope_stated(paths: &[String]) -> bool {
    paths.iter().any(|path| path == SHOW || path == PERFORMANCES)
}

impl StoredScopes {
    /// `scopes` has the `show` and the `performances` of each resource.
    pub(super) async fn read(
        api: &Api,
        caller: &Caller,
        scopes: Vec<(&String, &Vec<String>)>,
        dates: &[FinalDate],
    ) -> Result<Self, Problem> {
        let mut shows = HashMap::new();
        for name in BTreeSet::from_iter(scopes.iter().map(|(show, _)| *show)) {
            if let Ok(id) = names::show(SHOW, name) {
                caller.may_see(id)?;
                shows.extend(read_dates(&api.node, id).await?.map(|dates| (name.clone(), dates)));
            }
        }
        let named = scopes.iter().flat_map(|(_, named)| named.iter().take(SCOPE_PERFORMANCES_MAX)).collect();
        let others = read_other_dates(api, caller, named, dates).await?.into_keys();
        Ok(Self {
            shows,
            performances: others.chain(dates.iter().map(|date| date.place.name.clone())).collect(),
        })
    }

    /// The scope of a new resource, which by default is the request's show, or else its dates. Its list is empty only
    /// if the request states so, or has a violation.
    pub(super) fn choose_scope(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        state: &FinalState<'_>,
        (mut scope, paths): (Scope, &[String]),
    ) -> Scope {
        self.check_performances(plan, place, &scope.performances);
        if !is_scope_stated(paths) {
            scope.show = state.show.map(|show| show.name.clone()).unwrap_or_default();
        }
        if !scope.show.is_empty() {
            self.add_show_dates(plan, place, state, &mut scope);
        } else if paths.iter().all(|path| path != PERFORMANCES) {
            scope.performances = list_own_dates(place, state).map(|date| date.place.name.clone()).collect();
            if scope.performances.is_empty() {
                let message =
                    "must be stated, because the request has no dates; an empty list means all performances";
                plan.refuse(place, PERFORMANCES, message);
            }
        }
        scope.performances = sort_names(scope.performances);
        scope
    }

    /// Refuses a mistyped performance, for which codes would be sent to buyers before anyone noticed.
    pub(super) fn check_performances(&self, plan: &mut Plan, place: &RequestPlace, named: &[String]) {
        for (index, name) in named.iter().enumerate().take(SCOPE_PERFORMANCES_MAX) {
            // Such a name stands for all performances of an organiser.
            if !self.performances.contains(name) && !name.ends_with("--") {
                plan.refuse(place, &format!("{PERFORMANCES}[{index}]"), format!("there is no {name}"));
            }
        }
    }

    /// Adds the dates that the scope's show will have.
    pub(super) fn add_show_dates(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        state: &FinalState<'_>,
        scope: &mut Scope,
    ) {
        let dates: Vec<&str> = match (state.show, self.shows.get(&scope.show)) {
            (Some(show), _) if show.name == scope.show => {
                show.dates.iter().map(|date| find_id(&date.performance)).collect()
            }
            (_, Some(dates)) => dates.iter().map(|date| &**date).collect(),
            _ => return plan.refuse(place, SHOW, format!("there is no {}", scope.show)),
        };
        if let Err(message) = add_dates(&mut scope.performances, find_id(&scope.show), dates) {
            plan.refuse(place, SHOW, message);
        }
    }
}

pub(super) fn sort_names(mut names: Vec<String>) -> Vec<String> {
    names.sort_unstable();
    names.dedup();
    names
}

/// The dates of the request that are not cancelled, and have the organiser of a resource.
pub(super) fn list_own_dates<'s>(
    place: &RequestPlace,
    state: &FinalState<'s>,
) -> impl Iterator<Item = &'s FinalDate> {
    let organiser = organiser_of(find_id(&place.name));
    let is_own = move |date: &&FinalDate| organiser_of(find_id(&date.place.name)) == organiser;
    state.dates.iter().filter(|date| date.after.cancellation.is_none()).filter(is_own)
}

/// Warns if the request states that a new resource is valid for all performances.
pub(super) fn review_new_scope(plan: &mut Plan, place: &RequestPlace, (scope, paths): (&Scope, &[String])) {
    if scope.show.is_empty() && scope.performances.is_empty() && paths.iter().any(|path| path == PERFORMANCES)
    {
        warn_of_unlimited_scope(plan, place);
    }
}

fn warn_of_unlimited_scope(plan: &mut Plan, place: &RequestPlace) {
    let message = "is valid for every performance, also for other shows";
    plan.warn_as(Kind::UnlimitedScope, place, (PERFORMANCES, message.to_owned()), []);
}

/// Warns if a stored scope, which the request leaves as it is, is unlimited or will lack new dates of the request.
pub(super) fn review_kept_scope(plan: &mut Plan, place: &RequestPlace, state: &FinalState<'_>, kept: &Scope) {
    if kept.performances.is_empty() || kept.performances.iter().any(|name| name.ends_with("--")) {
        return warn_of_unlimited_scope(plan, place);
    }
    if state.show.is_none_or(|show| show.name != kept.show) {
        let new_dates = list_own_dates(place, state).filter(|date| date.before.is_none());
        warn_of_missing_dates(plan, place, new_dates.map(|date| date.place.name.clone()).collect());
    }
}

pub(super) fn warn_of_missing_dates(plan: &mut Plan, place: &RequestPlace, missing: Vec<String>) {
    if let Some(first) = missing.first() {
        let message = format!("keeps its scope, which lacks {} of the dates, such as {first}", missing.len());
        plan.warn_as(Kind::Unspecified, place, (PERFORMANCES, message), missing);
    }
}

/// Refuses a file's change of a campaign or ballot that has none of the file's dates. A file that was copied from
/// another show's would otherwise change that show's.
pub(super) fn refuse_other_show(
    plan: &mut Plan,
    place: &RequestPlace,
    state: &FinalState<'_>,
    performances: &[String],
) {
    let of_show = state.show.into_iter().flat_map(|show| &show.dates).map(|date| &date.performance);
    let own: BTreeSet<&String> = state.dates.iter().map(|date| &date.place.name).chain(of_show).collect();
    let is_foreign = performances.iter().all(|name| !name.ends_with("--") && !own.contains(name));
    if let Some(first) = performances.first()
        && is_foreign
        && !own.is_empty()
        && state.request.from_file
        && !state.request.overwrite
    {
        let message =
            format!("belongs to other dates than the file's, such as {first}; give this one another id");
        plan.refuse(place, "name", message);
    }
}
