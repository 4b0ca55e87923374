//! The ballots of a request, and the stored ones whose dates it changes.

use std::collections::{HashMap, HashSet};

use earlybird_core::ballots::BallotError;
use earlybird_core::ballots::rules::{
    BallotFault, BallotRule, check_date, check_rivals, check_settings, outline_missing_date,
};
use earlybird_proto::Masked as _;
use earlybird_proto::v1::{self, finding::Kind};
use prost_types::FieldMask;

use super::super::open_ballots::{find_guarded_field, is_before_close};
use super::final_dates::{FinalDate, FinalState};
use super::merge::{Versions, read_mask};
use super::other_dates::{OtherDates, read_other_dates};
use super::plan::{Plan, RequestPlace, pick};
use super::request::find_id;
use super::scope::list_own_dates;
use super::scope::refuse_other_show;
use super::sign_in::{SIGN_IN, check_sign_in_is_decided, refuse_other_dates};
use super::writer::{Writer, list_pending, read_versions};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::services::ballot_fields::{BALLOT_FIELDS, normalize_ballot};
use crate::api::services::ballots::see_ballot;

pub(super) struct StoredBallots {
    /// The stated ones by name, each with whether it was ever changed.
    stated: HashMap<String, (v1::Ballot, bool)>,
    unfinished: Vec<v1::Ballot>,
    other_dates: OtherDates,
}

pub(super) async fn read_ballots(
    api: &Api,
    caller: &Caller,
    request: &v1::ApplyShowRequest,
    dates: &[FinalDate],
) -> Result<StoredBallots, Problem> {
    let wanted: Vec<&v1::Ballot> =
        request.ballots.iter().filter_map(|stated| stated.ballot.as_ref()).collect();
    let mut stated = HashMap::new();
    for ballot in &wanted {
        let Ok(id) = see_ballot(caller, "name", &ballot.name) else { continue };
        stated.extend(api.node.ballots.find(id).await?.map(|found| (ballot.name.clone(), found)));
    }
    let is_concerned = !wanted.is_empty()
        || dates.iter().any(|date| date.before.is_some() || !date.after.allotments.is_empty());
    let unfinished = if is_concerned { api.node.ballots.list_unfinished().await? } else { Vec::new() };
    let present = stated.values().map(|(ballot, _): &(v1::Ballot, bool)| ballot);
    let named = wanted.into_iter().chain(present).flat_map(|ballot| &ballot.performances).collect();
    let other_dates = read_other_dates(api, caller, named, dates).await?;
    Ok(StoredBallots { stated, unfinished, other_dates })
}

pub(super) fn plan_ballots(plan: &mut Plan, state: &FinalState<'_>, stored: &StoredBallots) {
    let dates = state.dates.iter().map(|date| (&date.place.name, date)).collect();
    let planner = BallotPlanner { state, stored, dates };
    let mut created = Vec::new();
    for (index, stated) in state.request.ballots.iter().enumerate() {
        let wanted = stated.ballot.clone().unwrap_or_default();
        let place = RequestPlace { origin: format!("ballots[{index}]"), name: wanted.name.clone() };
        // The request's check has refused a ballot that the real caller may not see.
        if plan.take_checked(&place, see_ballot(&Caller::default(), "name", &wanted.name)).is_none() {
            continue;
        }
        let paths =
            read_mask(plan, &place, (&wanted, stated.stated.as_ref()), &BALLOT_FIELDS, &["name", "status"]);
        match stored.stated.get(&place.name) {
            Some(known) => planner.plan_change(plan, &place, (&wanted, &paths), known),
            None => {
                let ballot = planner.plan_creation(plan, &place, (&wanted, &paths), &created);
                created.push(ballot);
            }
        }
    }
    for ballot in stored.unfinished.iter().filter(|ballot| !stored.stated.contains_key(&ballot.name)) {
        if is_before_close(ballot) {
            planner.check_changed_dates(plan, None, (ballot, ballot));
        }
    }
    warn_of_seats_without_ballot(plan, state, (&stored.unfinished, &created));
}

/// A ballot never gains a date. So a further date of its show keeps that allotment, and no buyer can get its seats.
fn warn_of_seats_without_ballot(
    plan: &mut Plan,
    state: &FinalState<'_>,
    (unfinished, created): (&[v1::Ballot], &[v1::Ballot]),
) {
    let of_show = state.show.into_iter().flat_map(|show| &show.dates).map(|date| &date.performance);
    let run: HashSet<&String> = state.dates.iter().map(|date| &date.place.name).chain(of_show).collect();
    let is_of_run = |ballot: &&v1::Ballot| ballot.performances.iter().any(|name| run.contains(name));
    let allotments: HashSet<&String> =
        unfinished.iter().filter(is_of_run).map(|ballot| &ballot.allotment).collect();
    for date in state.dates.iter().filter(|date| date.before.is_none()) {
        for v1::Allotment { id, .. } in date.after.allotments.iter().filter(|it| allotments.contains(&it.id))
        {
            if !created.iter().any(|new| new.allotment == *id && new.performances.contains(&date.place.name))
            {
                let message =
                    format!("{id:?} is for a ballot that lacks this date, so buyers cannot get its seats");
                plan.warn(&date.place, "allotments", message);
            }
        }
    }
}

fn find_kind(rule: BallotRule) -> Kind {
    match rule {
        BallotRule::ClosesBeforeStart => Kind::BallotClosesLate,
        BallotRule::AllotmentExists
        | BallotRule::AllotmentIsKept
        | BallotRule::AllotmentHasNoGrades
        | BallotRule::AllotmentHasOneBallot => Kind::BallotAllotment,
        BallotRule::Settings | BallotRule::DateIsOn | BallotRule::FitsSeatLimit => Kind::Unspecified,
    }
}

/// Returns whether there were no faults.
fn refuse_settings(plan: &mut Plan, place: &RequestPlace, faults: &[BallotFault]) -> bool {
    faults.iter().for_each(|fault| plan.refuse(place, &fault.field, fault.what.clone()));
    faults.is_empty()
}

/// Adds one violation for each rule, with the names of all dates that break it.
fn refuse_dates(plan: &mut Plan, place: &RequestPlace, mut faults: Vec<(BallotFault, &String)>) {
    while let Some((BallotFault { rule, field, what }, _)) = faults.first().cloned() {
        let dates = faults.extract_if(.., |(fault, _)| fault.rule == rule).map(|(_, date)| date.clone());
        plan.refuse_as(find_kind(rule), place, (&field, what), Vec::from_iter(dates));
    }
}

struct BallotPlanner<'p> {
    state: &'p FinalState<'p>,
    stored: &'p StoredBallots,
    /// The request's dates by name.
    dates: HashMap<&'p String, &'p FinalDate>,
}

impl BallotPlanner<'_> {
    /// A date as it will be; none if there is no such performance.
    fn find_date(&self, name: &String) -> Option<&v1::Performance> {
        self.dates.get(name).map(|date| &date.after).or_else(|| self.stored.other_dates.get(name))
    }

    /// Returns the ballot as it will be. `created` has the request's earlier new ballots.
    fn plan_creation(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        (wanted, paths): (&v1::Ballot, &[String]),
        created: &[v1::Ballot],
    ) -> v1::Ballot {
        let (id, mut ballot) = (find_id(&place.name), pick(wanted, paths));
        let states = |field| paths.iter().any(|path| path == field);
        if !states("performances") {
            ballot.performances =
                list_own_dates(place, self.state).map(|date| date.place.name.clone()).collect();
        }
        if !states("display_name") {
            let first = ballot.performances.first().and_then(|name| self.find_date(name));
            first.map_or(id, |date| &date.display_name).clone_into(&mut ballot.display_name);
        }
        let mut faults = normalize_ballot(id, &mut ballot);
        if faults.iter().all(|fault| !fault.field.ends_with("_time")) {
            faults.extend(check_settings(None, &ballot, self.state.now));
        }
        refuse_settings(plan, place, &faults);
        if faults.iter().all(|fault| fault.field != "allotment" && !fault.field.starts_with("performances")) {
            self.check_new_dates(plan, place, &ballot, created);
        }
        self.state.merger.remember_new(plan, place, &ballot, paths);
        plan.add_creation(place, ballot.clone());
        ballot
    }

    fn check_new_dates(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        ballot: &v1::Ballot,
        created: &[v1::Ballot],
    ) {
        let mut faults = Vec::new();
        for name in &ballot.performances {
            let missing = outline_missing_date(name);
            let pair = (ballot, self.find_date(name).unwrap_or(&missing));
            let rival = check_rivals(pair, self.stored.unfinished.iter().chain(created));
            faults.extend(check_date(None, pair).into_iter().chain(rival).map(|fault| (fault, name)));
        }
        refuse_dates(plan, place, faults);
        self.check_sign_in(plan, ballot, true);
        // The file of such a date may have decided against a sign-in.
        let is_undecided = |date: &&v1::Performance| {
            let base = self.state.merger.find_base(&date.name);
            !date.sign_in_required && base.is_none_or(|base| base.stated.iter().all(|path| path != SIGN_IN))
        };
        let others = ballot.performances.iter().filter_map(|name| self.stored.other_dates.get(name));
        refuse_other_dates(plan, place, others.filter(is_undecided).map(|date| date.name.clone()).collect());
    }

    fn check_sign_in(&self, plan: &mut Plan, ballot: &v1::Ballot, is_new: bool) {
        let dates = ballot.performances.iter().filter_map(|name| Some((*self.dates.get(name)?, is_new)));
        check_sign_in_is_decided(plan, &ballot.name, &Vec::from_iter(dates));
    }

    fn plan_change(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        (wanted, stated): (&v1::Ballot, &[String]),
        (shown, is_updated): &(v1::Ballot, bool),
    ) {
        let present = v1::Ballot { status: None, ..shown.clone() };
        let mut file = present.clone();
        file.copy_fields(wanted, stated);
        if !refuse_settings(plan, place, &normalize_ballot(find_id(&place.name), &mut file)) {
            return;
        }
        let untouched = if *is_updated { &[] } else { stated };
        let versions = Versions { present: &present, file: &file, stated, untouched };
        let (mut after, written) = (present.clone(), self.state.merger.merge(plan, place, &versions));
        after.copy_fields(&file, &written);
        if after != present && stated.iter().all(|path| path != "performances") {
            refuse_other_show(plan, place, self.state, &present.performances);
        }
        if is_before_close(shown) {
            if after != present {
                refuse_settings(plan, place, &check_settings(Some(&present), &after, self.state.now));
            }
            self.check_changed_dates(plan, Some(place), (&present, &after));
        }
        let fields = plan.add_update(place, present, after, &written).map(|step| step.change.fields.clone());
        for field in fields.iter().flatten().filter(|_| !is_before_close(shown)) {
            plan.refuse(place, field, "cannot change, because the ballot has closed or was cancelled");
        }
    }

    /// Refuses what the request's changes of a stored ballot and of its dates break. A violation belongs to the ballot,
    /// at `place`, if the request changes the ballot's field, and otherwise to the date.
    fn check_changed_dates(
        &self,
        plan: &mut Plan,
        place: Option<&RequestPlace>,
        (old, new): (&v1::Ballot, &v1::Ballot),
    ) {
        let mut ballot_faults = Vec::new();
        for name in &old.performances {
            let own = self.dates.get(name);
            let Some(after) = self.find_date(name) else { continue };
            let before = own.and_then(|date| date.before.as_ref()).unwrap_or(after);
            for fault in check_date(Some((old, before)), (new, after)) {
                if !old.has_same(new, &fault.field) {
                    ballot_faults.push((fault, name));
                } else if let (Some(date), Some(field)) = (own, find_guarded_field(fault.rule)) {
                    plan.refuse_as(find_kind(fault.rule), &date.place, (field, fault.what), [name.clone()]);
                }
            }
        }
        if let Some(place) = place {
            refuse_dates(plan, place, ballot_faults);
        }
        self.check_sign_in(plan, old, false);
    }
}

pub(super) async fn write_ballot(writer: &Writer<'_>, change: &v1::PlannedChange) -> Result<(), Problem> {
    let (Writer { api, caller, .. }, (before, after)) = (writer, read_versions::<v1::Ballot>(change)?);
    let (name, ballot) = (change.name.clone(), Some(after.clone()));
    let Some(before) = before else {
        let request = v1::CreateBallotRequest { name, ballot, validate_only: false };
        return api.create_ballot(caller, request).await.map(drop);
    };
    let (present, _) = api.node.ballots.find(find_id(&name)).await?.ok_or(BallotError::NotFound)?;
    let paths = list_pending(&present, (before, after), &change.fields)?;
    if !paths.is_empty() {
        let update_mask = Some(FieldMask { paths });
        api.update_ballot(
            caller,
            v1::UpdateBallotRequest { name, ballot, update_mask, validate_only: false },
        )
        .await?;
    }
    Ok(())
}
