//! Lists the coupons that a checkout offers. Its cost does not grow with the campaigns of other performances.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use earlybird_persistence::{
    BuyerId, CampaignId, CampaignRow, CouponId, CouponState, PAGE_ROWS_MAX, PerformanceId, StoreError,
};
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::{ClaimableBy, Coupons, Terms, decode_terms};
use crate::catalog::PerformanceInfo;
use crate::runtime::time::to_store;

/// A change through this node shows at once, and one through another node after this.
const CACHED_FOR: Duration = Duration::from_secs(5);

pub struct CouponOffer {
    pub campaign: CampaignId,
    /// None for a campaign of which the payer may claim a coupon.
    pub coupon: Option<CouponId>,
    pub display_name: Box<str>,
}

/// The campaigns that everybody may claim without a code.
#[derive(Default)]
pub(super) struct OpenCampaigns {
    /// Grows with each change of a campaign through this node.
    changes: AtomicU64,
    /// One checkout reads the store for all that wait.
    cached: Mutex<Option<CachedCampaigns>>,
}

struct CachedCampaigns {
    read_at: Instant,
    changes: u64,
    all: Vec<(CampaignRow, Terms)>,
    by_performance: HashMap<PerformanceId, Arc<[CampaignRow]>>,
}

fn is_usable_for(terms: &Terms, info: &PerformanceInfo) -> bool {
    terms.is_for_performance(info.id.as_str())
        && terms.currency.as_deref().is_none_or(|currency| *currency == *info.settings.currency)
}

impl Coupons {
    /// Call it after a campaign was created or changed.
    pub fn forget_open_campaigns(&self) {
        self.open_campaigns.changes.fetch_add(1, Ordering::AcqRel);
    }

    /// The unused coupons of these ids for a performance, and then the campaigns of which they have had none.
    ///
    /// # Errors
    /// The store does not answer, or stored terms cannot be read.
    pub async fn list_offers(
        &self,
        owners: &[BuyerId],
        info: &PerformanceInfo,
    ) -> Result<Vec<CouponOffer>, StoreError> {
        let (owned, now) =
            (self.store.coupon_offers(owners, PAGE_ROWS_MAX).await?, to_store(self.clock.now()));
        let mut offers = Vec::new();
        for offer in owned
            .iter()
            .filter(|offer| offer.coupon.state == CouponState::Issued && now < offer.coupon.expires_at)
        {
            let campaign = offer.coupon.campaign.clone();
            if is_usable_for(&super::parse_terms(&campaign, &offer.terms)?, info) {
                offers.push(CouponOffer {
                    campaign,
                    coupon: Some(offer.coupon.id),
                    display_name: offer.display_name.clone(),
                });
            }
        }
        for CampaignRow { campaign, .. } in self.list_open_campaigns(info).await?.iter() {
            let is_running = campaign.opens_at <= now && campaign.ends_at.is_none_or(|end| now < end);
            if is_running && owned.iter().all(|offer| offer.coupon.campaign != campaign.id) {
                let display_name = campaign.display_name.clone();
                offers.push(CouponOffer { campaign: campaign.id.clone(), coupon: None, display_name });
            }
        }
        Ok(offers)
    }

    async fn list_open_campaigns(&self, info: &PerformanceInfo) -> Result<Arc<[CampaignRow]>, StoreError> {
        let mut cached = self.open_campaigns.cached.lock().await;
        let changes = self.open_campaigns.changes.load(Ordering::Acquire);
        let cached =
            match cached.take().filter(|old| old.changes == changes && old.read_at.elapsed() < CACHED_FOR) {
                Some(current) => cached.insert(current),
                None => {
                    let (read_at, all) = (Instant::now(), self.read_open_campaigns().await?);
                    cached.insert(CachedCampaigns { read_at, changes, all, by_performance: HashMap::new() })
                }
            };
        let select = || {
            cached
                .all
                .iter()
                .filter(|(_, terms)| is_usable_for(terms, info))
                .map(|(row, _)| row.clone())
                .collect()
        };
        Ok(Arc::clone(cached.by_performance.entry(info.id.clone()).or_insert_with(select)))
    }

    async fn read_open_campaigns(&self) -> Result<Vec<(CampaignRow, Terms)>, StoreError> {
        let (now, mut open, mut after) = (to_store(self.clock.now()), Vec::new(), None);
        loop {
            let rows = self.store.open_campaigns(now, after.as_ref(), PAGE_ROWS_MAX).await?;
            after = rows.get(PAGE_ROWS_MAX - 1).map(|row| row.campaign.id.clone());
            for row in rows {
                let terms = decode_terms(&row)?;
                open.extend((terms.claimable_by == ClaimableBy::Everyone).then_some((row, terms)));
            }
            if after.is_none() {
                return Ok(open);
            }
        }
    }
}
