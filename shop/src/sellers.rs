//! The seller on a page: its profile in the node, with defaults for the empty fields.

use std::sync::Arc;
use std::time::Duration;

use earlybird_proto::v1;
use tokio::time::timeout;
use tonic::Code;

use crate::cache::Cache;
use crate::node::{NodeClient, Outcome, ShopError};
use crate::settings::{Settings, find_system_time_zone};

/// A profile is kept this many times longer than seat counts.
const SELDOM: u32 = 5;
/// After this time, a page goes on with the profile that the shop has read last.
const REFRESH_TIME_MAX: Duration = Duration::from_secs(1);
const KNOWN_MAX: usize = 1_024;
/// A longer name is no organiser's, and must not become the key of a cache.
const ORGANISER_BYTES_MAX: usize = 64;

/// The part of the seller's profile that a route needs.
#[derive(Clone, Copy)]
pub(crate) enum SellerNeed {
    Nothing,
    /// The name and the look, which may be old while the node does not answer.
    Brand,
    /// The present terms.
    Terms,
}

pub(crate) struct ShownSeller {
    /// `logo` is a path of the shop.
    pub(crate) shown: v1::Seller,
    pub(crate) stored: v1::Seller,
}

pub(crate) struct SellerCache {
    node: NodeClient,
    age_max: Duration,
    /// The setting `name`, which overrides the profile's unless it is empty.
    own_name: String,
    system_time_zone: String,
    fresh: Cache<ShownSeller>,
    /// For the time in which the node does not answer.
    last_known: quick_cache::sync::Cache<String, Arc<ShownSeller>>,
}

impl SellerCache {
    pub(crate) fn new(node: NodeClient, age_max: Duration, settings: &Settings) -> Self {
        Self {
            node,
            age_max: age_max * SELDOM,
            own_name: settings.name.clone(),
            system_time_zone: find_system_time_zone(),
            fresh: Cache::default(),
            last_known: quick_cache::sync::Cache::new(KNOWN_MAX),
        }
    }

    /// The present profile. An empty `organiser` is that of the shop's key, or else the house.
    pub(crate) async fn read(&self, organiser: &str) -> Outcome<Arc<ShownSeller>> {
        if organiser.len() > ORGANISER_BYTES_MAX {
            return Err(ShopError::not_found());
        }
        let read = async {
            let request = v1::GetSellerRequest { organiser: organiser.into(), as_shown: true };
            let stored = match self.node.call(request).await {
                // The shop's key is another organiser's.
                Err(error) if error.code == Code::PermissionDenied && !organiser.is_empty() => {
                    return Err(ShopError::not_found());
                }
                stored => stored?,
            };
            self.last_known.insert(organiser.to_owned(), Arc::new(self.apply_defaults(stored.clone())));
            Ok(self.apply_defaults(stored))
        };
        self.fresh.get(organiser, self.age_max, read).await
    }

    /// For the name, the logo and the time zone, which may be old while the node does not answer. Terms may not.
    pub(crate) async fn read_or_recall(&self, organiser: &str) -> Outcome<Arc<ShownSeller>> {
        let Some(known) = self.last_known.get(organiser) else { return self.read(organiser).await };
        Ok(timeout(REFRESH_TIME_MAX, self.read(organiser)).await.ok().and_then(Result::ok).unwrap_or(known))
    }

    /// For the frame of pages that must work without a node, such as the one that retries.
    pub(crate) fn recall_house(&self) -> Arc<ShownSeller> {
        self.last_known.get("").unwrap_or_else(|| Arc::new(self.apply_defaults(v1::Seller::default())))
    }

    fn apply_defaults(&self, stored: v1::Seller) -> ShownSeller {
        let first = |texts: &[&str]| {
            texts.iter().copied().find(|text| !text.is_empty()).unwrap_or_default().to_owned()
        };
        let shown = v1::Seller {
            display_name: first(&[&self.own_name, &stored.display_name, "earlybird"]),
            address: stored.address.clone(),
            contact: stored.contact.clone(),
            logo: format!("/{}", first(&[&stored.logo, "icon.svg"])),
            colour: stored.colour.clone(),
            time_zone: first(&[&stored.time_zone, &self.system_time_zone]),
            ..Default::default()
        };
        ShownSeller { shown, stored }
    }
}
