//! Reads and changes the profiles of sellers. Every mail needs one, with its logo, so both are cached.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{ChangeOutcome, ChangeRequest, SellerRow, SellerStore, StoreError};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::Seller;
use prost::Message as _;
use quick_cache::sync::Cache;
use tokio::time::Instant;

/// The start of a picture's name.
pub const PICTURES: &str = "pictures/";
/// For how long a node may not know that another one has changed a profile.
const PROFILE_KEPT_FOR: Duration = Duration::from_secs(1);
const CACHED_MAX: usize = 256;

#[derive(Debug)]
pub struct Sellers {
    store: Arc<dyn SellerStore>,
    profiles: Cache<String, (Instant, Arc<Seller>)>,
    thumbnails: Cache<String, Arc<Vec<u8>>>,
}

impl Sellers {
    pub(super) fn new(store: Arc<dyn SellerStore>) -> Self {
        Self { store, profiles: Cache::new(CACHED_MAX), thumbnails: Cache::new(CACHED_MAX) }
    }

    /// An organiser's own profile, from the store. The house has an empty name.
    ///
    /// # Errors
    /// The store does not answer, or the row is damaged.
    pub async fn read_profile(&self, organiser: &str) -> Result<Seller, StoreError> {
        let row = self.store.seller(organiser).await?.unwrap_or_default();
        let stored = Seller::decode(&*row.body)
            .map_err(|error| StoreError::Corrupt { what: format!("the seller {organiser:?}: {error}") })?;
        Ok(Seller { organiser: organiser.to_owned(), etag: row.revision.to_string(), ..stored })
    }

    /// The profile that buyers see: the house stands in for an organiser without a name.
    ///
    /// # Errors
    /// As [`Self::read_profile`].
    pub async fn find_shown(&self, organiser: &str) -> Result<Arc<Seller>, StoreError> {
        self.profiles.remove_if(organiser, |(read_at, _)| read_at.elapsed() >= PROFILE_KEPT_FOR);
        let read = async {
            let own = self.read_profile(organiser).await?;
            let shown = if own.display_name.is_empty() && !organiser.is_empty() {
                self.read_profile("").await?
            } else {
                own
            };
            Ok::<_, StoreError>((Instant::now(), Arc::new(shown)))
        };
        Ok(self.profiles.get_or_insert_async(organiser, read).await?.1)
    }

    /// The shown profile for the id of a performance.
    ///
    /// # Errors
    /// As [`Self::read_profile`].
    pub async fn find_seller_of(&self, id: &str) -> Result<Arc<Seller>, StoreError> {
        self.find_shown(organiser_of(id).unwrap_or_default()).await
    }

    /// Stores a profile that has the etag with which it was read. The request's answer is the stored profile.
    ///
    /// # Errors
    /// The store does not answer: repeat it with the same request.
    pub async fn change_profile(
        &self,
        request: &ChangeRequest,
        seller: Seller,
    ) -> Result<ChangeOutcome, StoreError> {
        let (organiser, revision) = (seller.organiser.clone(), seller.etag.parse::<i64>().unwrap_or(0) + 1);
        let row = SellerRow {
            organiser,
            revision,
            body: Seller { etag: revision.to_string(), ..seller }.encode_to_vec(),
        };
        let outcome = self.store.change_seller(request, &row, &row.body).await;
        self.profiles.clear();
        outcome
    }

    /// The small JPEG of a picture; none if there is no picture of that name.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_thumbnail(&self, name: &str) -> Result<Option<Arc<Vec<u8>>>, StoreError> {
        let Some(id) = read_picture_id(name) else { return Ok(None) };
        if let Some(known) = self.thumbnails.get(id) {
            return Ok(Some(known));
        }
        let found = self.store.picture(id).await?.map(|row| Arc::new(row.thumbnail));
        Ok(found.inspect(|thumbnail| self.thumbnails.insert(id.to_owned(), Arc::clone(thumbnail))))
    }
}

/// None for a text that cannot be the name of a picture.
#[must_use]
pub fn read_picture_id(name: &str) -> Option<&str> {
    name.strip_prefix(PICTURES).filter(|id| id.bytes().all(|sign| sign.is_ascii_hexdigit()))
}
