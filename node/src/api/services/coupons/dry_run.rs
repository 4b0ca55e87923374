//! Checks a campaign as its creation or update does, without changing anything.

use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{CampaignRow, Fingerprint, RequestId};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;
use earlybird_text::codes::folded_key;

use super::campaign::new_campaign;
use super::no_campaign;
use super::organiser::{check_own_performances, confine_campaign};
use super::update::{FIELDS, change_fields, drop_unnamed_scope};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::show_scope::add_stored_dates;
use crate::api::wire::{names, validate};

impl Api {
    pub(in crate::api::services) async fn validate_campaign(
        &self,
        caller: &Caller,
        request: v1::ValidateCampaignRequest,
    ) -> Result<v1::ValidateCampaignResponse, Problem> {
        let (mut wanted, now) = (request.campaign.unwrap_or_default(), to_store(self.node.clock.now()));
        let (id, code) =
            (names::campaign("campaign.name", &wanted.name)?.to_owned(), folded_key(&wanted.promo_code));
        caller.may_see(&id)?;
        let present = self.node.store.campaign(&id.as_str().into()).await?;
        if request.update_mask.is_some() {
            drop_unnamed_scope(&mut wanted, request.update_mask.as_ref());
        }
        add_stored_dates(&self.node, caller, ("campaign.show", &wanted.show), &mut wanted.performances)
            .await?;
        if present.is_none() || caller.organiser().is_some() || !self.predates_organisers(&id).await? {
            check_own_performances(caller, &id, Some(&wanted))?;
            confine_campaign(&id, Some(&mut wanted));
        }
        let row = match (request.update_mask, &present) {
            (None, None) => {
                let creation = v1::CreateCampaignRequest {
                    campaign_id: id.clone(),
                    campaign: Some(wanted),
                    request_id: String::new(),
                };
                CampaignRow {
                    campaign: new_campaign(creation, (RequestId([0; 16]), Fingerprint(0)), now)?,
                    issued: 0,
                    updated_at: now,
                }
            }
            (None, Some(_)) => {
                return Err(Problem::new(
                    Reason::CampaignExists,
                    format!("there is a campaign named campaigns/{id} already"),
                ));
            }
            (mask, present) => change_fields(
                present.as_ref().ok_or_else(no_campaign)?,
                &wanted,
                &validate::update_mask(mask, &FIELDS)?,
                now,
            )?,
        };
        self.check_code_is_no_access_code(&row.campaign, present.as_ref().map(|row| &row.campaign)).await?;
        let Some(key) = &row.campaign.promo_key else { return Ok(v1::ValidateCampaignResponse {}) };
        let (planned, stored) =
            (request.planned_campaigns, self.node.store.campaign_by_promo_key(key).await?);
        let has_code = |other: &&v1::Campaign| {
            folded_key(&other.promo_code) == code
                && organiser_of(other.name.trim_start_matches("campaigns/")) == organiser_of(&id)
        };
        // A planned campaign may give its stored code up.
        let stored = stored
            .filter(|other| other.campaign.id != row.campaign.id)
            .map(|other| names::of_campaign(&other.campaign.id));
        let stored = stored.filter(|name| planned.iter().all(|other| other.name != *name));
        match planned.iter().find(has_code).map(|other| other.name.clone()).or(stored) {
            Some(other) => Err(Problem::new(Reason::CodeExists, "")
                .with_field("campaign.promo_code", format!("{other} already has this promo code"))),
            None => Ok(v1::ValidateCampaignResponse {}),
        }
    }
}
