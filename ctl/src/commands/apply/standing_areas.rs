//! The `standing_areas` of a file's venue. Only the import sets them.

use earlybird_plans::NewStandingArea;
use earlybird_proto::v1::StandingArea;
use earlybird_text::names::find_name;

use super::review::Review;
use crate::sale_file::{FieldChange, Section};

pub(super) const STANDING_AREAS: &str = "standing_areas";

/// The areas as the plan importer takes them.
pub(super) fn to_new_areas(areas: &[StandingArea]) -> Vec<NewStandingArea> {
    let convert = |StandingArea { zone, category, capacity, corners, .. }| NewStandingArea {
        zone,
        category,
        capacity,
        corners,
    };
    areas.iter().cloned().map(convert).collect()
}

/// Reports each stated area that the existing venue lacks. Returns whether it has all.
pub(super) fn check_unchanged(
    section: &Section,
    stated: &[StandingArea],
    present: &[StandingArea],
    review: &mut Review,
) -> bool {
    let (zones, mut has_all) = (Vec::from_iter(present.iter().map(|area| &area.zone)), true);
    for (index, area) in stated.iter().enumerate() {
        let difference = match find_name(&zones, &area.zone).map(|index| &present[index]) {
            Some(known)
                if known.capacity == area.capacity
                    && find_name(&[&known.category], &area.category).is_some() =>
            {
                continue;
            }
            Some(known) => format!("{} has {}", known.zone, describe(known)),
            None => format!("the venue has no standing area {:?}", area.zone),
        };
        let cause =
            format!("{difference}. The standing areas of a venue cannot change: give the venue a new id");
        section.add_fault(&mut review.faults, &format!("{STANDING_AREAS}[{index}]"), cause);
        has_all = false;
    }
    has_all
}

pub(super) fn list_new_areas(areas: &[StandingArea]) -> impl Iterator<Item = FieldChange> {
    areas.iter().map(|area| FieldChange {
        field: format!("{STANDING_AREAS} {}", area.zone),
        before: String::new(),
        after: describe(area),
    })
}

fn describe(area: &StandingArea) -> String {
    format!("{} places of the category {}", area.capacity, area.category)
}
