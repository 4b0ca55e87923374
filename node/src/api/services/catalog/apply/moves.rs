//! Orders the moves of a plan so that two dates never have one hall and start, wherever its job ends.

use std::collections::HashMap;

use earlybird_proto::v1::{self, finding::Kind};

use super::plan::{Plan, RequestPlace, Resource as _, Step};
use super::starts::{Slot, find_slot};

/// What a step waits for.
#[derive(Clone, Default)]
pub(super) struct Wait {
    /// The length of the chain of dates that must move first.
    pub(super) depth: usize,
    /// The name of the date that has the start which this step takes.
    pub(super) leaving: Option<String>,
    /// Whether that date in turn waits for this one.
    is_circular: bool,
}

/// The date of a step before and after it.
pub(super) fn read_date(step: &Step) -> (Option<&v1::Performance>, Option<&v1::Performance>) {
    (
        v1::Performance::find_in(step.change.before.as_ref()),
        v1::Performance::find_in(step.change.after.as_ref()),
    )
}

/// The hall and the start that a step newly takes.
pub(super) fn find_arrival(step: &Step) -> Option<Slot<'_>> {
    let (before, after) = read_date(step);
    find_slot(after?).filter(|slot| before.and_then(find_slot) != Some(*slot))
}

pub(super) fn list_waits(steps: &[Step]) -> Vec<Wait> {
    let find_departure = |(index, step)| {
        let (before, after) = read_date(step);
        let slot = find_slot(before?)?;
        (after.and_then(find_slot) != Some(slot)).then_some((slot, index))
    };
    let departures: HashMap<Slot<'_>, usize> = steps.iter().enumerate().filter_map(find_departure).collect();
    let next: Vec<_> = steps.iter().map(|step| departures.get(&find_arrival(step)?).copied()).collect();
    let (mut waits, mut is_visited) = (vec![Wait::default(); steps.len()], vec![false; steps.len()]);
    for first in 0..steps.len() {
        let (mut chain, mut at) = (Vec::new(), Some(first));
        while let Some(index) = at.filter(|index| !is_visited[*index]) {
            is_visited[index] = true;
            chain.push(index);
            at = next[index];
        }
        let is_circular = at.is_some_and(|index| chain.contains(&index));
        for (depth, index) in (at.map_or(0, |index| waits[index].depth + 1)..).zip(chain.into_iter().rev()) {
            let leaving = next[index].map(|other| steps[other].change.name.clone());
            waits[index] = Wait { depth, leaving, is_circular };
        }
    }
    waits
}

/// Refuses dates that swap their starts. Each date has its own journal, so they would share a start between two steps.
pub(super) fn refuse_swaps(plan: &mut Plan) {
    for (index, wait) in list_waits(&plan.steps).into_iter().enumerate().filter(|(_, wait)| wait.is_circular)
    {
        let v1::PlannedChange { origin, name, .. } = &plan.steps[index].change;
        let place = RequestPlace { origin: origin.clone(), name: name.clone() };
        let other = wait.leaving.as_deref().unwrap_or_default();
        let message = format!("swaps with that of {other}; move one of the dates to a free start first");
        plan.refuse_as(Kind::HallTaken, &place, ("start_time", message), wait.leaving);
    }
}
