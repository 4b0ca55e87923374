//! The profiles of sellers, and pictures.

use async_trait::async_trait;

use super::MemoryStore;
use crate::admin_changes::{ChangeOutcome, ChangeRequest};
use crate::base::error::StoreError;
use crate::sellers::{PictureRow, SellerRow, SellerStore};

#[async_trait]
impl SellerStore for MemoryStore {
    async fn seller(&self, organiser: &str) -> Result<Option<SellerRow>, StoreError> {
        self.read("seller", |tables, _| Ok(tables.sellers.get(organiser).cloned())).await
    }

    async fn change_seller(
        &self,
        request: &ChangeRequest,
        seller: &SellerRow,
        answer: &[u8],
    ) -> Result<ChangeOutcome, StoreError> {
        self.write("change_seller", |tables, _| {
            let follows =
                tables.sellers.get(&seller.organiser).is_none_or(|old| old.revision + 1 == seller.revision);
            let outcome = tables.change_requests.change_once(request, || Ok(follows))?;
            if outcome == ChangeOutcome::Made {
                tables.sellers.insert(seller.organiser.clone(), seller.clone());
                tables.change_requests.keep_answer(request.id, answer);
            }
            Ok(outcome)
        })
        .await
    }

    async fn picture(&self, id: &str) -> Result<Option<PictureRow>, StoreError> {
        self.read("picture", |tables, _| Ok(tables.pictures.get(id).cloned())).await
    }

    async fn add_picture(&self, picture: &PictureRow) -> Result<(), StoreError> {
        self.change("add_picture", |tables| {
            tables.pictures.entry(picture.picture_id.clone()).or_insert_with(|| picture.clone());
        })
        .await
    }
}
