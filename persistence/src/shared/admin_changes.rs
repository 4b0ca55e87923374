//! Changes of venues, campaigns and coupons.

use async_trait::async_trait;

use crate::admin_changes::queries;
use crate::admin_changes::{AdminChangeStore, ChangeOutcome, ChangeRequest, VenueChangesRow};
use crate::base::columns::{page_limit, saturating};
use crate::base::error::StoreError;
use crate::base::ids::{CouponId, PerformanceId, UnixMillis, VenueId};
use crate::base::requests::RequestId;
use crate::coupons::CampaignRow;
use crate::shared::replays::confirm_change;

for_both_stores!(
    #[async_trait]
    impl AdminChangeStore for SqlStore {
        async fn earlier_change(&self, request: &ChangeRequest) -> Result<Option<ChangeOutcome>, StoreError> {
            match on!(self.workers, |connection| queries::earlier_change(connection, request))? {
                Some(outcome) => confirm_change(self, outcome).await.map(Some),
                None => Ok(None),
            }
        }

        async fn change_answer(&self, request: RequestId) -> Result<Option<Vec<u8>>, StoreError> {
            on!(self.readers, |connection| queries::change_answer(connection, request))
        }

        async fn keep_change_answer(&self, request: RequestId, answer: &[u8]) -> Result<(), StoreError> {
            on!(self.workers, |connection| async {
                queries::put_change_answer(connection, request, answer).await?;
                let query = sqlx::query(include_str!("../../sql/shared/put_show_answer.sql"));
                query
                    .bind(&request.0[..])
                    .bind(answer)
                    .execute(connection)
                    .await
                    .map(drop)
                    .map_err(StoreError::from)
            })
        }

        async fn venue_changes(
            &self,
            first: &VenueId,
            last: &VenueId,
        ) -> Result<Vec<VenueChangesRow>, StoreError> {
            on!(self.readers, |connection| queries::venue_changes(connection, first, last))
        }

        async fn change_venue(
            &self,
            request: &ChangeRequest,
            venue: &VenueChangesRow,
        ) -> Result<ChangeOutcome, StoreError> {
            change_once!(self, request, |transaction| { put_venue_changes(&mut transaction, venue).await? })
        }

        async fn performances_of_venue(
            &self,
            venue: &VenueId,
            after: Option<&PerformanceId>,
            limit: usize,
        ) -> Result<Vec<PerformanceId>, StoreError> {
            let sql = include_str!("../../sql/shared/performances_of_venue.sql");
            let query = sqlx::query_scalar::<_, String>(sql)
                .bind(venue.as_str())
                .bind(after.map_or("", PerformanceId::as_str))
                .bind(page_limit(limit));
            Ok(run!(self.readers, query.fetch_all)?.into_iter().map(Into::into).collect())
        }

        async fn delete_venue(
            &self,
            request: &ChangeRequest,
            venue: &VenueChangesRow,
            performances: usize,
        ) -> Result<ChangeOutcome, StoreError> {
            change_once!(self, request, |transaction| {
                let lock = include_str!(concat!("../../sql/", dialect!(), "/lock_venue.sql"));
                let lock = sqlx::query(lock).bind(venue.venue.as_str());
                lock.execute(&mut *transaction).await?;
                let count = include_str!("../../sql/shared/count_performances_of_venue.sql");
                let count = sqlx::query_scalar::<_, i64>(count).bind(venue.venue.as_str());
                let found = count.fetch_one(&mut *transaction).await?;
                if usize::try_from(found) == Ok(performances) {
                    put_venue_changes(&mut transaction, venue).await?
                } else {
                    0
                }
            })
        }

        async fn update_campaign(
            &self,
            request: &ChangeRequest,
            row: &CampaignRow,
            read_at: UnixMillis,
            answer: &[u8],
        ) -> Result<ChangeOutcome, StoreError> {
            change_once!(self, request, |transaction| {
                let campaign = &row.campaign;
                let changed = sqlx::query(include_str!("../../sql/shared/update_campaign.sql"))
                    .bind(campaign.id.as_str())
                    .bind(&*campaign.display_name)
                    .bind(&campaign.terms[..])
                    .bind(campaign.stock.map(saturating))
                    .bind(campaign.per_member_max.map(i64::from))
                    .bind(saturating(campaign.opens_at.0))
                    .bind(campaign.ends_at.map(|at| saturating(at.0)))
                    .bind(saturating(row.updated_at.0))
                    .bind(saturating(read_at.0))
                    .bind(campaign.promo_key.as_deref())
                    .execute(&mut *transaction)
                    .await;
                let rows_changed = match changed {
                    // Another campaign has the promo key.
                    Err(sqlx::Error::Database(refusal)) if refusal.is_unique_violation() => 0,
                    changed => changed?.rows_affected(),
                };
                if rows_changed > 0 {
                    queries::put_change_answer(&mut transaction, request.id, answer).await?;
                }
                rows_changed
            })
        }

        async fn revoke_coupon(
            &self,
            request: &ChangeRequest,
            coupon: CouponId,
            by: &str,
        ) -> Result<ChangeOutcome, StoreError> {
            change_once!(self, request, |transaction| {
                let revoke = sqlx::query(include_str!("../../sql/shared/revoke_coupon.sql"))
                    .bind(saturating(coupon.0))
                    .bind(saturating(request.at.0));
                queries::execute_with_cause(&mut transaction, revoke, by).await?
            })
        }
    }

    async fn put_venue_changes(
        connection: &mut SqlConnection,
        venue: &VenueChangesRow,
    ) -> Result<u64, StoreError> {
        let query = sqlx::query(include_str!("../../sql/shared/put_venue_changes.sql"))
            .bind(venue.venue.as_str())
            .bind(saturating(venue.revision))
            .bind(&*venue.display_name)
            .bind(&*venue.time_zone)
            .bind(venue.is_deleted)
            .bind(venue.hints.as_deref())
            .bind(&*venue.address);
        Ok(query.execute(connection).await?.rows_affected())
    }
);
