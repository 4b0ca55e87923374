//! The performances that rooms, codes and ballots name, but that are not among the dates of the request.

use std::collections::{BTreeSet, HashMap, HashSet};

use earlybird_core::catalog::{FoundPerformance, find_performances};
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1;

use super::super::performance::{show_changes, wire_performance};
use super::final_dates::FinalDate;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;

/// The most of them that the rooms, the code sets, the campaigns or the ballots of one request name.
const OTHER_DATES_MAX: usize = 20_000;

/// By name. A cancelled one has an empty `cancellation`.
pub(super) type OtherDates = HashMap<String, v1::Performance>;

/// Reads those of the `named` performances that exist, and are not among the `own` dates.
pub(super) async fn read_other_dates(
    api: &Api,
    caller: &Caller,
    named: Vec<&String>,
    own: &[FinalDate],
) -> Result<OtherDates, Problem> {
    let own: HashSet<&String> = own.iter().map(|date| &date.place.name).collect();
    let others = named.into_iter().filter(|name| !own.contains(name));
    let ids: BTreeSet<&str> = others.filter_map(|name| name.strip_prefix("performances/")).collect();
    ids.iter().try_for_each(|id| caller.may_see(id))?;
    if ids.len() > OTHER_DATES_MAX {
        let description =
            format!("a request can name at most {OTHER_DATES_MAX} performances besides its dates");
        return Err(Problem::limit_reached("performances", description));
    }
    let ids: Vec<PerformanceId> = ids.into_iter().filter(|id| names::is_id(id)).map(Into::into).collect();
    let describe = |FoundPerformance { listed, changes, is_cancelled, .. }| {
        let mut shown = wire_performance(listed.id.as_str(), listed.venue.as_str(), &listed.spec);
        show_changes(&mut shown, &changes);
        shown.cancellation = is_cancelled.then(Default::default);
        (shown.name.clone(), shown)
    };
    Ok(find_performances(&*api.node.store, &ids).await?.into_values().map(describe).collect())
}
