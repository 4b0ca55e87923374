//! Confines the campaign of an organiser to that organiser's performances, whoever creates or changes it.
//!
//! A request is stored with the fingerprint of its confined form. Releases before organisers stored that of the request as it was
//! sent, so a retry may have either.

use earlybird_core::coupons::organiser_of_campaign;
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

/// Replaces "all performances" with all performances of the campaign's organiser. A show brings its own dates.
pub(in crate::api::services) fn confine_campaign(id: &str, campaign: Option<&mut v1::Campaign>) {
    if let (Some(organiser), Some(campaign)) = (organiser_of_campaign(id), campaign)
        && campaign.performances.is_empty()
        && campaign.show.is_empty()
    {
        campaign.performances.push(names::of_performance(names::organiser_prefix(organiser)));
    }
}

/// Refuses performances of others than the campaign's organiser.
pub(in crate::api::services) fn check_own_performances(
    caller: &Caller,
    id: &str,
    campaign: Option<&v1::Campaign>,
) -> Result<(), Problem> {
    let (Some(organiser), Some(campaign)) = (organiser_of_campaign(id), campaign) else { return Ok(()) };
    for name in &campaign.performances {
        let performance = name.strip_prefix("performances/").unwrap_or_default();
        caller.may_see(performance)?;
        if organiser_of(performance) != Some(organiser) {
            let what = format!("must belong to {organiser}, the campaign's organiser");
            return Err(Problem::new(Reason::InvalidCampaign, "").with_field("campaign.performances", what));
        }
    }
    Ok(())
}

impl Api {
    /// Whether a stored campaign has `--` in its id, but is not confined to the organiser that this would name.
    pub(in crate::api::services) async fn predates_organisers(&self, id: &str) -> Result<bool, Problem> {
        let Some(organiser) = organiser_of_campaign(id) else { return Ok(false) };
        let terms = self.node.coupons.terms(&id.into()).await?;
        Ok(terms.is_some_and(|terms| !terms.is_confined_to(organiser)))
    }
}
