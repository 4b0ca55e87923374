//! Names and addresses of buyers, and their requests for erasure.

use std::fmt::Debug;

use async_trait::async_trait;
use earlybird_text::search::{contact_search_text, list_contact_keys};

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};

/// A contact. An empty text is not known.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[debug("ContactRow {{ buyer: {buyer:?}, .. }}")]
pub struct ContactRow {
    pub buyer: BuyerId,
    /// Empty for the house.
    pub organiser: String,
    pub name: String,
    pub email: String,
    pub phone: String,
    pub language: String,
    pub updated_at: UnixMillis,
}

impl ContactRow {
    /// A contact of which nothing is known.
    #[must_use]
    pub fn blank(buyer: BuyerId, organiser: &str) -> Self {
        let [name, email, phone, language] = Default::default();
        Self {
            buyer,
            organiser: organiser.to_owned(),
            name,
            email,
            phone,
            language,
            updated_at: UnixMillis(0),
        }
    }

    #[must_use]
    pub fn is_blank(&self) -> bool {
        [&self.name, &self.email, &self.phone, &self.language].iter().all(|field| field.is_empty())
    }

    #[must_use]
    pub fn list_search_keys(&self) -> Vec<String> {
        list_contact_keys(&self.name, &self.email, &self.phone)
    }

    pub(crate) fn search_text(&self) -> String {
        contact_search_text(&self.name, &self.email, &self.phone)
    }
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait ContactStore: Debug + Send + Sync {
    /// Adds or replaces contacts, which must be distinct and sorted by buyer.
    async fn put_contacts(&self, contacts: &[ContactRow]) -> Result<(), StoreError>;

    async fn delete_contact(&self, buyer: &BuyerId, organiser: &str) -> Result<(), StoreError>;

    /// All contacts of these buyers, by buyer and organiser.
    async fn contacts_of(&self, buyers: &[BuyerId]) -> Result<Vec<ContactRow>, StoreError>;

    /// Up to `limit` contacts that follow a buyer and an organiser: those with this key of an address, or all.
    async fn list_contacts(
        &self,
        email_key: Option<&str>,
        after: (&str, &str),
        limit: usize,
    ) -> Result<Vec<ContactRow>, StoreError>;

    /// Records a request for erasure. Returns the time of the buyer's first open request.
    async fn request_erasure(&self, buyer: &BuyerId, at: UnixMillis) -> Result<UnixMillis, StoreError>;

    /// Up to `limit` requests by buyer, from the id `first` on.
    async fn erasure_requests(
        &self,
        first: &str,
        limit: usize,
    ) -> Result<Vec<(BuyerId, UnixMillis)>, StoreError>;

    async fn dismiss_erasure_request(&self, buyer: &BuyerId) -> Result<(), StoreError>;
}
