//! The profiles of sellers, and the pictures of sellers and shows.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::admin_changes::{ChangeOutcome, ChangeRequest};
use crate::base::error::StoreError;

#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SellerRow {
    /// Empty for the house.
    pub organiser: String,
    /// Grows by one with each change, from 1 on.
    pub revision: i64,
    /// Opaque to the store.
    pub body: Vec<u8>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PictureRow {
    pub picture_id: String,
    pub media_type: String,
    pub content: Vec<u8>,
    /// A small JPEG, for mail and tickets.
    pub thumbnail: Vec<u8>,
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait SellerStore: Debug + Send + Sync {
    async fn seller(&self, organiser: &str) -> Result<Option<SellerRow>, StoreError>;

    /// Stores a profile onto its revision before, once for each request, together with the request's answer.
    async fn change_seller(
        &self,
        request: &ChangeRequest,
        seller: &SellerRow,
        answer: &[u8],
    ) -> Result<ChangeOutcome, StoreError>;

    async fn picture(&self, id: &str) -> Result<Option<PictureRow>, StoreError>;

    /// A picture with the same id stays as it is.
    async fn add_picture(&self, picture: &PictureRow) -> Result<(), StoreError>;
}
