//! Finds the campaign of a promo code that a buyer has typed.
//!
//! A code is unique among the campaigns of one organiser, and among the operator's own. So at most two campaigns can
//! have it for a performance: its organiser's and the operator's.

use earlybird_persistence::{CampaignRow, StoreError};
use earlybird_text::codes::code_key;

use super::{Coupons, Terms, decode_terms, organiser_of_campaign};
use crate::runtime::time::to_store;

impl Terms {
    /// The key under which the store finds a campaign with these terms. None without a promo code.
    #[must_use]
    pub fn promo_key(&self, campaign: &str) -> Option<Box<str>> {
        let organiser = organiser_of_campaign(campaign).filter(|organiser| self.is_confined_to(organiser));
        Some(join_key(organiser, self.promo_code.as_deref()?).into())
    }
}

/// No organiser's name has a slash.
fn join_key(organiser: Option<&str>, code: &str) -> String {
    format!("{}/{}", organiser.unwrap_or_default(), code_key(code))
}

impl Coupons {
    /// The campaign for a performance that has this code, among those whose id `is_visible` accepts. The organiser's
    /// campaign comes before the operator's, unless only the operator's is still running.
    ///
    /// # Errors
    /// The store does not answer, or the stored terms cannot be read.
    pub async fn find_promo_code(
        &self,
        performance: &str,
        code: &str,
        is_visible: impl Fn(&str) -> bool,
    ) -> Result<Option<CampaignRow>, StoreError> {
        let now = to_store(self.clock.now());
        let mut ended = None;
        // The ids of performances name their organiser as those of campaigns do.
        for organiser in organiser_of_campaign(performance).map(Some).into_iter().chain([None]) {
            let Some(row) = self.store.campaign_by_promo_key(&join_key(organiser, code)).await? else {
                continue;
            };
            if !is_visible(row.campaign.id.as_str()) || !decode_terms(&row)?.is_for_performance(performance) {
                continue;
            }
            if row.campaign.ends_at.is_none_or(|end| now < end) {
                return Ok(Some(row));
            }
            ended.get_or_insert(row);
        }
        Ok(ended)
    }
}
