//! Reads what is stored, and makes the plan of a request. Nothing here writes.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use earlybird_proto::names::{of_performance, organiser_of};
use earlybird_proto::v1::{self, finding::Kind};
use jiff::tz::TimeZone;

use super::super::CatalogService;
use super::ballots::{plan_ballots, read_ballots};
use super::campaigns::{plan_campaigns, read_campaigns};
use super::code_sets::{plan_code_sets, read_code_sets};
use super::dates::{DatePlanner, KnownDate};
use super::final_dates::{FinalDate, FinalState};
use super::groups::Group;
use super::halls::Halls;
use super::identity::{NamedDate, check_omitted_dates, identify_dates, list_dates, skip_deleted_dates};
use super::merge::Merger;
use super::moves::refuse_swaps;
use super::plan::{Plan, RequestPlace};
use super::request::{find_id, list_named_resources};
use super::rooms::{plan_rooms, read_rooms};
use super::show::{self, check_references, plan_show, read_show};
use super::starts::{check_hall_starts, warn_of_doubtful_starts};
use super::stored_dates::StoredDates;
use super::zones::{list_shifted_dates, refuse_former_zone, state_local_times};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;

pub(super) struct Planning<'p> {
    pub(super) api: &'p Api,
    pub(super) caller: &'p Caller,
    pub(super) request: &'p v1::ApplyShowRequest,
    /// Empty for the house.
    pub(super) organiser: &'p str,
}

/// The request's show and those that its groups copy, by name. A show that does not exist is left out.
type StoredShows = HashMap<String, v1::Show>;

impl Planning<'_> {
    /// Also returns the name of each date of the request.
    pub(super) async fn make_plan(&self) -> Result<(Plan, Vec<String>), Problem> {
        let Self { api, caller, request, organiser } = *self;
        let (catalog, now, mut plan) =
            (CatalogService::new(Arc::clone(&api.node)), api.node.clock.now(), Plan::default());

        // 1. Read the shows, the dates and the bases.
        let mut named = list_dates(&mut plan, request);
        let shows = self.read_shows(&catalog).await?;
        let stored = StoredDates::read(&api.node, &self.list_prefixes(&named, &shows)).await?;
        let mut base_names = self.check_names(&mut plan);
        let is_own = |id: &str| organiser_of(id).unwrap_or_default() == organiser;
        let own_dates =
            stored.shown.keys().chain(&stored.deleted).filter(|id| is_own(id)).map(of_performance);
        base_names.extend(own_dates.chain(named.iter().map(|date| date.place().name)));
        let merger = Merger::read(&*api.node.store, request, &Vec::from_iter(base_names)).await?;

        // 2. Plan the hall and the dates.
        let seller = api.node.catalog.sellers.find_shown(organiser).await?;
        let mut halls = Halls::new(&catalog, &seller.time_zone);
        if let Some(stated) = &request.venue {
            halls.plan_stated(&mut plan, &merger, (stated, request.validate_only)).await?;
        }
        let (mut groups, mut zones) = (Vec::new(), Vec::new());
        for (index, stated) in request.groups.iter().enumerate() {
            let group = Group::read(&mut plan, (index, request), &stored, shows.get(&stated.original));
            halls.read(&group.hall).await?;
            zones.push(halls.find(&group.hall).and_then(|hall| hall.zone.clone()).unwrap_or(TimeZone::UTC));
            groups.push(group);
        }
        identify_dates(&mut plan, &mut named, (&stored, &merger), &zones, request.from_file);
        let performances = named.iter().map(|date| date.place().name).collect();
        skip_deleted_dates(&mut plan, &mut named, &stored);
        for present in named.iter().filter_map(|date| stored.shown.get(&date.id)) {
            halls.read(&present.venue).await?;
        }
        let planner = DatePlanner {
            request,
            halls: &halls,
            merger: &merger,
            seller: &seller,
            payments: &api.node.payments,
            now,
        };
        let all_dates = self.plan_dates(&mut plan, &planner, (&named, &groups), &stored).await?;
        check_hall_starts(&mut plan, caller, &all_dates, &stored);
        refuse_swaps(&mut plan);
        let dates = &all_dates[..named.len()];

        // 3. Plan everything else against the dates as they will be.
        let show_before = request.show.as_ref().and_then(|stated| shows.get(&stated.show.as_ref()?.name));
        let show = request
            .show
            .as_ref()
            .map(|stated| plan_show(&mut plan, &merger, (stated, show_before), (dates, &stored)));
        if let Some(after) = &show {
            check_references(&catalog, &mut plan, (after, show_before.is_none()), request.validate_only)
                .await?;
        }
        let state = FinalState { request, now, merger: &merger, dates, show: show.as_ref() };
        warn_of_doubtful_starts(&mut plan, caller, &state, &stored);
        if request.from_file && !dates.is_empty() {
            let dates_before = show_before.into_iter().flat_map(show::list_dates).collect();
            check_omitted_dates(&mut plan, &state, &stored, (organiser, &dates_before));
        }
        let rooms = read_rooms(api, caller, request, &all_dates).await?;
        plan_rooms(&mut plan, &FinalState { dates: &all_dates, ..state }, &rooms);
        plan_code_sets(&mut plan, &state, &read_code_sets(api, caller, request, dates).await?);
        plan_campaigns(&mut plan, &state, &read_campaigns(api, caller, request, dates).await?);
        plan_ballots(&mut plan, &state, &read_ballots(api, caller, request, dates).await?);
        self.check_organiser(&mut plan);
        if let Some(hall) = request.venue.as_ref().and_then(|stated| halls.find(&stated.venue.as_ref()?.name))
        {
            refuse_former_zone(&mut plan, hall);
        }
        Ok((plan, performances))
    }

    async fn read_shows(&self, catalog: &CatalogService) -> Result<StoredShows, Problem> {
        let own = self.request.show.as_ref().and_then(|stated| stated.show.as_ref()).map(|show| &show.name);
        let names: BTreeSet<&String> =
            self.request.groups.iter().map(|group| &group.original).chain(own).collect();
        let mut shows = StoredShows::new();
        for name in names {
            shows.extend(read_show(catalog, name).await?.map(|show| (name.clone(), show)));
        }
        Ok(shows)
    }

    /// The beginnings of the ids of all performances that the request can mean.
    fn list_prefixes(&self, named: &[NamedDate<'_>], shows: &StoredShows) -> BTreeSet<String> {
        let own_show = self.request.show.iter().filter_map(|stated| stated.show.as_ref());
        let of_shows = shows.values().chain(own_show).flat_map(show::list_dates);
        let originals = self.request.groups.iter().map(|group| group.original.as_str());
        let ids = of_shows.chain(originals).filter_map(names::performance_in);
        ids.chain(named.iter().map(|date| date.id.as_str())).map(str::to_owned).collect()
    }

    /// Refuses a resource that is stated twice. Returns the names of all but the dates.
    fn check_names(&self, plan: &mut Plan) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for place in list_named_resources(self.request) {
            if !names.insert(place.name.clone()) {
                plan.refuse(&place, "name", "is named twice");
            }
        }
        names.retain(|name| names::is_id(find_id(name)));
        names
    }

    /// Returns the request's dates, and behind them the others that keep their local times in a new time zone.
    async fn plan_dates(
        &self,
        plan: &mut Plan,
        planner: &DatePlanner<'_>,
        (named, groups): (&[NamedDate<'_>], &[Group<'_>]),
        stored: &StoredDates,
    ) -> Result<Vec<FinalDate>, Problem> {
        let mut dates = Vec::with_capacity(named.len());
        for date in named {
            let group = &groups[date.group];
            dates.push(match stored.shown.get(&date.id) {
                Some(present) => {
                    let may_move = date.date.start_time != present.start_time
                        && (date.date.start_time.is_some() || group.states_start);
                    let sold_seats = if may_move { self.count_sold_seats(present).await? } else { 0 };
                    planner.plan_change(plan, (date, group), KnownDate { present, sold_seats })
                }
                None => planner.plan_creation(plan, date, group),
            });
            // A large request must not keep this thread from the holds of a sale.
            tokio::task::coop::consume_budget().await;
        }
        let Some(stated) = &self.request.venue else { return Ok(dates) };
        let Some(hall) = stated.venue.as_ref().and_then(|hall| planner.halls.find(&hall.name)) else {
            return Ok(dates);
        };
        let place = RequestPlace { origin: "venue".to_owned(), name: hall.shown.name.clone() };
        let with_start: HashSet<&str> =
            named.iter().filter(|date| date.date.start_time.is_some()).map(|date| date.id.as_str()).collect();
        let mut shifted = list_shifted_dates(hall, stored, planner.now);
        shifted.retain(|date| !with_start.contains(find_id(&date.name)));
        if shifted.is_empty() || stated.zone_change() == v1::ZoneChange::KeepInstants {
            return Ok(dates);
        }
        let own: HashSet<&str> = named.iter().map(|date| date.id.as_str()).collect();
        let is_seen = |date: &v1::Performance| self.caller.sees(find_id(&date.name));
        if stated.zone_change() == v1::ZoneChange::Unspecified {
            let message = format!(
                "shifts the shown start of {} coming dates; say whether they keep their instants or their local times",
                shifted.len()
            );
            let related = shifted.iter().filter(|date| is_seen(date)).map(|date| date.name.clone());
            plan.refuse_as(Kind::ZoneChangeNeeded, &place, ("time_zone", message), related);
            return Ok(dates);
        }
        for present in shifted {
            if own.contains(find_id(&present.name)) || !is_seen(present) {
                let cause =
                    "cannot keep the local time of a foreign date, or of one in groups without a start";
                plan.refuse(&place, "time_zone", cause);
                break;
            }
            let place = RequestPlace { name: present.name.clone(), ..place.clone() };
            let known = KnownDate { present, sold_seats: self.count_sold_seats(present).await? };
            let (terms, paths) = state_local_times(hall, present, planner.now);
            let after = planner.plan_update(plan, &place, (known, true), (&terms, paths));
            let before = Some(present.clone());
            dates.push(FinalDate { place, before, after, is_sign_in_stated: false, is_copy: false });
        }
        Ok(dates)
    }

    async fn count_sold_seats(&self, date: &v1::Performance) -> Result<u32, Problem> {
        let seats = self.api.node.store.count_seats_of_orders(&find_id(&date.name).into()).await?;
        Ok(u32::try_from(seats).unwrap_or(u32::MAX))
    }

    /// One organiser has one open job, and so everything that a job creates is that organiser's.
    fn check_organiser(&self, plan: &mut Plan) {
        let created = plan
            .steps
            .iter()
            .map(|step| &step.change)
            .filter(|it| it.before.is_none() && it.origin != "venue");
        let foreign: Vec<RequestPlace> = created
            .filter(|change| organiser_of(find_id(&change.name)).unwrap_or_default() != self.organiser)
            .map(|change| RequestPlace { origin: change.origin.clone(), name: change.name.clone() })
            .collect();
        for place in foreign {
            plan.refuse(
                &place,
                "id",
                "must have the organiser of the request's show, or else of its first date",
            );
        }
    }
}
