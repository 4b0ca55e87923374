//! The dates and the show of a request as they will be, against which rooms, codes and ballots are checked.

use earlybird_engine::Timestamp;
use earlybird_proto::v1;

use super::merge::Merger;
use super::plan::RequestPlace;

/// A date of the request.
pub(super) struct FinalDate {
    pub(super) place: RequestPlace,
    /// None for a new date.
    pub(super) before: Option<v1::Performance>,
    /// With its `name`. If its terms have a violation, they are as stated.
    pub(super) after: v1::Performance,
    /// Whether the request states `sign_in_required`, or copies it from another date.
    pub(super) is_sign_in_stated: bool,
    /// Whether it is new, and takes its terms from an `original`.
    pub(super) is_copy: bool,
}

pub(super) struct FinalState<'s> {
    pub(super) request: &'s v1::ApplyShowRequest,
    pub(super) now: Timestamp,
    pub(super) merger: &'s Merger,
    /// In the order of the request. Cancelled dates are included, and stay as they are.
    pub(super) dates: &'s [FinalDate],
    /// The request's show with all its dates, of which only `performance` is set.
    pub(super) show: Option<&'s v1::Show>,
}
