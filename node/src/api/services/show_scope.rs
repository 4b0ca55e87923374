//! Keeps the access codes and campaigns of a show valid for its dates.
//!
//! A code stores its show beside the list of its performances, and readers look only at the list. A change of the show
//! extends the lists before it writes the show, so no date of a show lacks its codes. It extends them again afterwards,
//! and a new code reads its show again after its own write. Of two such callers, one therefore sees the other's write.

use std::collections::HashSet;

use earlybird_core::coupons::decode_terms;
use earlybird_core::node::Node;
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{
    CampaignRow, ChangeRequest, Fingerprint, PerformanceId, RequestId, ScopeExtension, ShowId, StoreError,
};
use earlybird_proto::names::organiser_of;

use super::changes;
use super::coupons::select_campaigns;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

/// How often the extension of a campaign begins anew because another caller has changed it.
const TRIES_MAX: usize = 10;

/// Whether the codes of a show are valid for one of its dates. A house's show can list an organiser's date, whose
/// prices the house's campaign must not cut unasked.
pub(super) fn is_in_scope(show: &str, performance: &str) -> bool {
    organiser_of(show) == organiser_of(performance)
}

/// Adds the names of a show's dates to `named`.
///
/// # Errors
/// The show has no date. The list could stay empty, which means all performances.
pub(super) fn add_dates<'d>(
    named: &mut Vec<String>,
    show: &str,
    dates: impl IntoIterator<Item = &'d str>,
) -> Result<(), String> {
    let dates: Vec<String> =
        dates.into_iter().filter(|id| is_in_scope(show, id)).map(names::of_performance).collect();
    if dates.is_empty() {
        return Err(format!("shows/{show} has no date of its own organiser yet, so it takes no codes"));
    }
    add_missing(named, &dates);
    Ok(())
}

pub(super) fn add_missing(named: &mut Vec<String>, added: &[String]) {
    let known: HashSet<&String> = named.iter().collect();
    let missing: Vec<String> = added.iter().filter(|name| !known.contains(name)).cloned().collect();
    named.extend(missing);
}

/// The ids of the dates of a show; none if there is no such show.
pub(super) async fn read_dates(node: &Node, show: &str) -> Result<Option<Vec<Box<str>>>, StoreError> {
    let Some(found) = node.shows.find_show(&show.into()).await? else { return Ok(None) };
    let dates = found.spec.dates.iter().filter(|date| !date.sale.is_deleted);
    Ok(Some(dates.map(|date| date.performance.clone()).collect()))
}

/// Adds the dates of the stored show that `field` of a request names, unless the field is empty.
pub(super) async fn add_stored_dates(
    node: &Node,
    caller: &Caller,
    (field, show): (&'static str, &str),
    named: &mut Vec<String>,
) -> Result<(), Problem> {
    if show.is_empty() {
        return Ok(());
    }
    let id = names::show(field, show)?;
    caller.may_see(id)?;
    let dates = read_dates(node, id).await?;
    let dates =
        dates.ok_or_else(|| Problem::new(Reason::ShowNotFound, format!("there is no show named {show}")))?;
    add_dates(named, id, dates.iter().map(|date| &**date)).map_err(|what| Problem::invalid_field(field, what))
}

/// Follows the write of a code with this `show`, which may be empty, and these performances.
pub(super) async fn catch_up(node: &Node, show: &str, named: &[String]) -> Result<(), Problem> {
    let Ok(id) = names::show("show", show) else { return Ok(()) };
    let dates = read_dates(node, id).await?.unwrap_or_default();
    let extension = describe_extension(&id.into(), dates.iter().map(|date| &**date));
    let known: HashSet<&str> = named.iter().filter_map(|name| names::performance_in(name)).collect();
    if extension.dates.iter().all(|date| known.contains(date.as_str())) {
        return Ok(());
    }
    extend_scopes(node, &extension, None).await
}

/// The extension by which the codes of a show get these dates.
pub(super) fn describe_extension<'d>(
    show: &ShowId,
    dates: impl IntoIterator<Item = &'d str>,
) -> ScopeExtension {
    let dates = dates.into_iter().filter(|id| is_in_scope(show.as_str(), id)).map(Into::into).collect();
    ScopeExtension { show: show.clone(), dates, originals: Vec::new(), copies: Vec::new() }
}

/// Extends the access codes and campaigns. It may be repeated. Of the campaigns without the show, only those that the
/// `copier` sees gain a copy.
pub(super) async fn extend_scopes(
    node: &Node,
    extension: &ScopeExtension,
    copier: Option<&Caller>,
) -> Result<(), Problem> {
    node.store.extend_access_codes(extension).await?;
    let extend = |present: &CampaignRow| -> Result<Option<CampaignRow>, StoreError> {
        let mut terms = decode_terms(present)?;
        let show = terms.show.as_deref().map(ShowId::from);
        let may_change = show.as_ref() == Some(&extension.show)
            || copier.is_some_and(|caller| caller.sees(present.campaign.id.as_str()));
        let named: Vec<PerformanceId> = terms.performances.iter().map(|id| (&**id).into()).collect();
        let Some(extended) = extension.extend_scope(show.as_ref(), &named).filter(|_| may_change) else {
            return Ok(None);
        };
        terms.performances = extended.iter().map(|id| id.as_str().into()).collect();
        let mut changed = present.clone();
        changed.campaign.terms = terms.encode().into();
        Ok(Some(changed))
    };
    for _ in 0..TRIES_MAX {
        let mut is_complete = true;
        for changed in select_campaigns(node, &extend).await? {
            is_complete &= write_campaign(node, changed).await?;
        }
        if is_complete {
            return Ok(());
        }
    }
    Err(Problem::new(Reason::EtagMismatch, "other callers keep changing a campaign of the show"))
}

/// Returns false if the campaign has changed since `changed` was read.
async fn write_campaign(node: &Node, mut changed: CampaignRow) -> Result<bool, Problem> {
    let id = RequestId(node.clock.machine().draw_uuid().into_bytes());
    let request = ChangeRequest { id, fingerprint: Fingerprint(0), at: to_store(node.clock.now()) };
    let read_at = changed.updated_at;
    changed.updated_at = changed.next_update_time(request.at);
    let outcome = node.store.update_campaign(&request, &changed, read_at, &[]).await;
    node.coupons.forget_open_campaigns();
    changes::is_made(outcome?)
}
