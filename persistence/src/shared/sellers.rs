//! The profiles of sellers, and pictures.

use async_trait::async_trait;
use sqlx::{FromRow, Row as _};

use crate::admin_changes::{ChangeOutcome, ChangeRequest, queries};
use crate::base::error::StoreError;
use crate::sellers::{PictureRow, SellerRow, SellerStore};

for_both_stores!(
    impl FromRow<'_, SqlRow> for SellerRow {
        fn from_row(row: &SqlRow) -> sqlx::Result<Self> {
            Ok(Self { organiser: row.try_get("organiser")?, revision: row.try_get("revision")?, body: row.try_get("body")? })
        }
    }

    impl FromRow<'_, SqlRow> for PictureRow {
        fn from_row(row: &SqlRow) -> sqlx::Result<Self> {
            Ok(Self { picture_id: row.try_get("picture_id")?, media_type: row.try_get("media_type")?, content: row.try_get("content")?, thumbnail: row.try_get("thumbnail")? })
        }
    }

    #[async_trait]
    impl SellerStore for SqlStore {
        async fn seller(&self, organiser: &str) -> Result<Option<SellerRow>, StoreError> {
            let query = sqlx::query_as("SELECT organiser, revision, body FROM seller WHERE organiser = $1").bind(organiser);
            run!(self.readers, query.fetch_optional)
        }

        async fn change_seller(&self, request: &ChangeRequest, seller: &SellerRow, answer: &[u8]) -> Result<ChangeOutcome, StoreError> {
            let put = sqlx::query(include_str!("../../sql/shared/put_seller.sql")).bind(&seller.organiser).bind(seller.revision).bind(&seller.body);
            change_once!(self, request, |transaction| {
                let changed = put.execute(&mut *transaction).await?;
                queries::put_change_answer(&mut transaction, request.id, answer).await?;
                changed.rows_affected()
            })
        }

        async fn picture(&self, id: &str) -> Result<Option<PictureRow>, StoreError> {
            let sql = "SELECT picture_id, media_type, content, thumbnail FROM picture WHERE picture_id = $1";
            let query = sqlx::query_as(sql).bind(id);
            run!(self.readers, query.fetch_optional)
        }

        async fn add_picture(&self, picture: &PictureRow) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/add_picture.sql")).bind(&picture.picture_id).bind(&picture.media_type).bind(&picture.content).bind(&picture.thumbnail);
            run!(self.workers, query.execute).map(drop)
        }
    }
);
