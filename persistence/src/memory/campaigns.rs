//! The campaigns of coupons.

use std::collections::BTreeMap;

use earlybird_text::codes::fold_code_key;

use crate::base::ids::{CampaignId, UnixMillis};
use crate::base::requests::{CreateOutcome, RequestId};
use crate::coupons::{CampaignRow, NewCampaign};

#[derive(Clone, Default)]
pub(super) struct Campaigns(pub(super) BTreeMap<CampaignId, CampaignRow>);

impl Campaigns {
    pub(super) fn create(&mut self, new: &NewCampaign) -> CreateOutcome<CampaignRow> {
        match self.find_by_request(new.request_id) {
            Some(row) if row.campaign.fingerprint == new.fingerprint => CreateOutcome::Replayed(row.clone()),
            Some(_) => CreateOutcome::RequestIdReused,
            None if self.0.contains_key(&new.id) || self.is_promo_key_taken(new) => {
                CreateOutcome::AlreadyExists
            }
            None => {
                let row = CampaignRow { campaign: new.clone(), issued: 0, updated_at: new.created_at };
                self.0.insert(new.id.clone(), row);
                CreateOutcome::Created
            }
        }
    }

    /// Returns false, and changes nothing, under the conditions of `update_campaign.sql`.
    pub(super) fn update(&mut self, new: &CampaignRow, read_at: UnixMillis) -> bool {
        let is_key_free = !self.is_promo_key_taken(&new.campaign);
        let fits = |old: &&mut CampaignRow| {
            is_key_free
                && old.updated_at == read_at
                && new.campaign.stock.is_none_or(|stock| old.issued <= stock)
        };
        let Some(old) = self.0.get_mut(&new.campaign.id).filter(fits) else { return false };
        let NewCampaign { request_id, fingerprint, returns_on_refund, is_birthday, created_at, .. } =
            old.campaign;
        old.campaign = NewCampaign {
            request_id,
            fingerprint,
            returns_on_refund,
            is_birthday,
            created_at,
            ..new.campaign.clone()
        };
        old.updated_at = new.updated_at;
        true
    }

    pub(super) fn find_by_request(&self, request: RequestId) -> Option<&CampaignRow> {
        self.0.values().find(|row| row.campaign.request_id == request)
    }

    /// The exact spelling wins.
    pub(super) fn find_by_promo_key(&self, key: &str) -> Option<&CampaignRow> {
        let folded = Some(fold_code_key(key));
        let found =
            self.0.values().filter(|row| row.campaign.promo_key.as_deref().map(fold_code_key) == folded);
        found.min_by_key(|row| row.campaign.promo_key.as_deref() != Some(key))
    }

    fn is_promo_key_taken(&self, new: &NewCampaign) -> bool {
        let mut others = self.0.values().filter(|row| row.campaign.id != new.id);
        new.promo_key.is_some() && others.any(|row| row.campaign.promo_key == new.promo_key)
    }
}
