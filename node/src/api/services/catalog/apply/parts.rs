//! Orders the steps of a plan, and cuts them into the parts that the job reads one at a time.

use std::collections::{BTreeMap, HashMap, HashSet};

use bytes::Bytes;
use earlybird_persistence::AppliedFileRow;
use earlybird_proto::masked::split_path;
use earlybird_proto::v1::{self, planned_resource::Resource as Planned};
use prost::Message;

use super::moves::{Wait, list_waits, read_date};
use super::plan::Step;

/// A part takes well under a second.
const PART_STEPS_MAX: usize = 250;

/// The stages of the job, in their order. Changed dates come before new ones, which may take their former starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, prost::Enumeration)]
#[repr(i32)]
pub(super) enum Stage {
    Hall = 0,
    Rooms = 1,
    /// A date can join a waiting room only after the room's other dates have changed their sign-in.
    SignIn = 2,
    SignInAndPhases = 3,
    ChangedDates = 4,
    NewDates = 5,
    Show = 6,
    CodeSets = 7,
    Campaigns = 8,
    Ballots = 9,
    Publishing = 10,
}

/// Steps of one stage.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Part {
    #[prost(enumeration = "Stage", tag = "1")]
    pub(super) stage: i32,
    #[prost(message, repeated, tag = "2")]
    pub(super) steps: Vec<Step>,
    /// The bases of its resources by name, which are stored with their steps.
    #[prost(btree_map = "string, bytes", tag = "3")]
    pub(super) bases: BTreeMap<String, Bytes>,
    /// Whether its new dates are drafts until the last stage.
    #[prost(bool, tag = "4")]
    pub(super) creates_drafts: bool,
    /// The names of the dates that the plan moves away from a start which a step of this part takes.
    #[prost(string, repeated, tag = "5")]
    pub(super) leaving: Vec<String>,
}

fn find_stage(step: &Step) -> Stage {
    let changes = |field| step.change.fields.iter().any(|path| split_path(path).0 == field);
    match step.change.after.as_ref().and_then(|after| after.resource.as_ref()) {
        Some(Planned::Venue(_)) | None => Stage::Hall,
        Some(Planned::WaitingRoom(_)) => Stage::Rooms,
        Some(Planned::Performance(_)) if step.change.before.is_none() => Stage::NewDates,
        Some(Planned::Performance(_)) => match (changes("sign_in_required"), changes("phases")) {
            (true, false) => Stage::SignIn,
            (true, true) => Stage::SignInAndPhases,
            (false, _) => Stage::ChangedDates,
        },
        Some(Planned::Show(_)) => Stage::Show,
        Some(Planned::CodeSet(_)) => Stage::CodeSets,
        Some(Planned::Campaign(_)) => Stage::Campaigns,
        Some(Planned::Ballot(_)) => Stage::Ballots,
    }
}

/// `find_owner` names the node that owns a resource, so that the job changes its node seldom.
pub(super) fn cut_parts<K: Ord>(
    steps: Vec<Step>,
    bases: Vec<AppliedFileRow>,
    find_owner: impl Fn(&str) -> K,
) -> Vec<Part> {
    // Without a later stage, a new date is complete at once.
    let creates_drafts = steps.iter().any(|step| find_stage(step) > Stage::NewDates);
    let waits = list_waits(&steps);
    let (mut ordered, mut published) = (Vec::new(), HashSet::new());
    for (mut step, Wait { depth, leaving, .. }) in steps.into_iter().zip(waits) {
        let (stage, (before, after)) = (find_stage(&step), read_date(&step));
        if after.is_some_and(|date| !date.draft) && before.map_or(creates_drafts, |date| date.draft) {
            let change = v1::PlannedChange { name: step.change.name.clone(), ..Default::default() };
            published.insert(change.name.clone());
            ordered.push((Stage::Publishing, 0, None, Step { change, ..Step::default() }));
        }
        step.written.retain(|path| path != "draft");
        if step.stated.is_none() || step.change.fields != ["draft"] {
            ordered.push((stage, depth, leaving, step));
        }
    }
    // Campaigns keep their order, because one can take the promo code that an earlier one gives up.
    ordered.sort_by_cached_key(|(stage, depth, _, step)| {
        (*stage, *depth, (*stage != Stage::Campaigns).then(|| find_owner(&step.change.name)))
    });

    let mut bases: HashMap<String, Bytes> =
        bases.into_iter().map(|row| (row.name.into(), row.body)).collect();
    let mut parts: Vec<Part> = Vec::new();
    for (stage, _, leaving, step) in ordered {
        let part = match parts.last_mut() {
            Some(part) if part.stage() == stage && part.steps.len() < PART_STEPS_MAX => part,
            _ => parts.push_mut(Part { stage: stage.into(), creates_drafts, ..Part::default() }),
        };
        // The base of an existing draft says that it is published, so it waits for that step.
        if stage >= Stage::NewDates || !published.contains(&step.change.name) {
            part.bases.extend(bases.remove_entry(&step.change.name));
        }
        part.leaving.extend(leaving);
        part.steps.push(step);
    }
    // The bases of the resources without a step come first, so that a failure does not lose them.
    if !bases.is_empty() {
        parts.insert(0, Part { bases: bases.into_iter().collect(), ..Part::default() });
    }
    parts
}

#[cfg(test)]
mod tests {
    use earlybird_proto::time::timestamp;

    use super::super::plan::{Plan, RequestPlace};
    use super::*;

    fn date(minute: u64) -> v1::Performance {
        v1::Performance {
            venue: "venues/hall".into(),
            start_time: Some(timestamp(minute * 60_000)),
            ..Default::default()
        }
    }

    fn place(name: &str) -> RequestPlace {
        RequestPlace { name: name.into(), ..RequestPlace::default() }
    }

    fn outline(plan: Plan) -> Vec<(Stage, String)> {
        let parts = cut_parts(plan.steps, Vec::new(), |_| ());
        let names = |part: &Part| part.steps.iter().map(|step| step.change.name.as_str()).collect();
        parts.iter().map(|part| (part.stage(), names(part))).collect()
    }

    #[test]
    fn date_moves_after_the_one_whose_start_it_takes() {
        let mut plan = Plan::default();
        for (name, from, to) in [("a", 1, 2), ("b", 2, 3), ("c", 3, 4)] {
            plan.add_update(&place(name), date(from), date(to), &["start_time".to_owned()]);
        }
        plan.add_creation(&place("d"), date(1));
        assert_eq!(outline(plan), [(Stage::ChangedDates, "cba".into()), (Stage::NewDates, "d".into())]);
    }

    #[test]
    fn new_dates_are_published_after_their_show_and_codes() {
        let mut plan = Plan::default();
        plan.add_creation(&place("p"), v1::Campaign::default());
        plan.add_creation(&place("s"), v1::Show::default());
        plan.add_creation(&place("a"), date(1));
        plan.add_creation(&place("b"), v1::Performance { draft: true, ..date(2) });
        let expected =
            [(Stage::NewDates, "ab"), (Stage::Show, "s"), (Stage::Campaigns, "p"), (Stage::Publishing, "a")];
        assert_eq!(outline(plan), expected.map(|(stage, names)| (stage, names.to_owned())));
    }
}
