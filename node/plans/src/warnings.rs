//! Collects what an import accepts but an operator should look at. All cases of one kind make one warning.

use std::collections::BTreeMap;

/// Cases that one warning lists.
const LISTED_MAX: usize = 100;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Warning {
    IgnoredColumn,
    NoZone,
    SeatRange,
    RepeatedGuid,
    RepeatedLabel,
    NoCategory,
    UndeclaredCategory,
    RepeatedCategory,
    SimilarNames,
    AreaLeftOut,
    NoStandingArea,
    RenamedStandingArea,
    SeatWithCapacity,
    UnclearCompanion,
    LoneCompanion,
    TooManyCompanions,
}

impl Warning {
    fn describe(self) -> &'static str {
        match self {
            Self::IgnoredColumn => "columns that are not read",
            Self::NoZone => "seats without a zone, although others have one",
            Self::SeatRange => {
                "seat numbers that look like ranges; each is one seat, so write one line for each seat"
            }
            Self::RepeatedGuid => "repeated seat_guid; each seat is imported",
            Self::RepeatedLabel => "seats with the same zone, row and number; their tickets look alike",
            Self::NoCategory => {
                "rows with seats that have no category; those seats are in the category \"General\""
            }
            Self::UndeclaredCategory => "categories that seats use but the plan does not list; each is added",
            Self::RepeatedCategory => "categories that are listed twice; each is imported once",
            Self::SimilarNames => {
                "zones or categories that differ only in punctuation, accents or width; each is kept"
            }
            Self::AreaLeftOut => "areas that cannot be drawn and are left out",
            Self::NoStandingArea => "areas with a capacity that are not sold as standing areas",
            Self::RenamedStandingArea => "standing areas with the name of another zone; each gets a number",
            Self::SeatWithCapacity => {
                "lines with a seat and a capacity; each is one seat, so leave row and seat empty for a standing area"
            }
            Self::UnclearCompanion => "values of companion that are neither yes nor no; each is ignored",
            Self::LoneCompanion => {
                "companion seats without a wheelchair place; each is sold like other seats"
            }
            Self::TooManyCompanions => {
                "too many companion seats to find their wheelchair places; they are sold like other seats"
            }
        }
    }
}

#[derive(Default)]
pub(crate) struct Warnings(BTreeMap<Warning, (usize, Vec<String>)>);

impl Warnings {
    pub(crate) fn add(&mut self, warning: Warning, case: impl FnOnce() -> String) {
        let (count, listed) = self.0.entry(warning).or_default();
        *count += 1;
        if listed.len() < LISTED_MAX {
            listed.push(case());
        }
    }

    pub(crate) fn into_lines(self) -> Vec<String> {
        let line = |(warning, (count, listed)): (Warning, (usize, Vec<String>))| {
            let more = if count > listed.len() {
                format!(", and {} more", count - listed.len())
            } else {
                String::new()
            };
            format!("{} ({count}): {}{more}", warning.describe(), listed.join(", "))
        };
        self.0.into_iter().map(line).collect()
    }
}
