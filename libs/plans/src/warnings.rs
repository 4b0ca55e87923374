//! Collects what an import accepts but an operator should look at. All cases of one kind make one warning.

use std::collections::BTreeMap;

use earlybird_tables::Notes;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Warning {
    NoZone,
    SeatRange,
    RepeatedGuid,
    NoCategory,
    UndeclaredCategory,
    RepeatedCategory,
    SimilarNames,
    AreaLeftOut,
    NoStandingArea,
    RenamedStandingArea,
    SeatWithCapacity,
    UnclearCompanion,
    UnclearWheelchair,
    LoneCompanion,
    TooManyCompanions,
}

impl Warning {
    fn describe(self) -> &'static str {
        match self {
            Self::NoZone => "seats without a zone, although others have one",
            Self::SeatRange => {
                "seat numbers that look like ranges; each is one seat, so write one line for each seat"
            }
            Self::RepeatedGuid => "repeated seat_guid; each seat is imported",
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
            Self::UnclearWheelchair => "values of wheelchair that are neither yes nor no; each is ignored",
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
pub(crate) struct Warnings {
    /// Notes on the parts of a seat list that were not read.
    pub(crate) list_notes: Vec<String>,
    kinds: BTreeMap<Warning, Notes>,
}

impl Warnings {
    pub(crate) fn add(&mut self, warning: Warning, case: impl FnOnce() -> String) {
        self.kinds.entry(warning).or_default().add(warning.describe(), case);
    }

    pub(crate) fn into_lines(self) -> Vec<String> {
        self.list_notes.into_iter().chain(self.kinds.into_values().flat_map(Notes::into_lines)).collect()
    }
}
