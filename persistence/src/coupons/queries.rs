//! Coupons and campaigns: statements for both databases. Lists go in as one JSON array, which both can take apart.

macro_rules! campaign_queries {
    ($connection:ty, $dialect:literal) => {
        pub(crate) async fn create_campaign(
            connection: &mut $connection,
            new: &NewCampaign,
        ) -> Result<CreateOutcome<CampaignRow>, StoreError> {
            let optional = |number: Option<u64>| number.map(saturating);
            let done = sqlx::query(include_str!("../../sql/shared/create_campaign.sql"))
                .bind(new.id.as_str())
                .bind(&new.request_id.0[..])
                .bind(new.fingerprint.0.cast_signed())
                .bind(&*new.display_name)
                .bind(&new.terms[..])
                .bind(optional(new.stock))
                .bind(new.per_member_max.map(i64::from))
                .bind(saturating(new.opens_at.0))
                .bind(optional(new.ends_at.map(|at| at.0)))
                .bind(new.returns_on_refund)
                .bind(new.is_birthday)
                .bind(saturating(new.created_at.0))
                .bind(new.promo_key.as_deref())
                .execute(&mut *connection)
                .await
                .map_err(store_error)?;
            if done.rows_affected() == 1 {
                return Ok(CreateOutcome::Created);
            }
            Ok(match campaign_by_request(connection, new.request_id).await? {
                Some(row) if row.campaign.fingerprint == new.fingerprint => CreateOutcome::Replayed(row),
                Some(_) => CreateOutcome::RequestIdReused,
                None => CreateOutcome::AlreadyExists,
            })
        }

        pub(crate) async fn campaign(
            connection: &mut $connection,
            id: &CampaignId,
        ) -> Result<Option<CampaignRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/campaign.sql")).bind(id.as_str());
            query.fetch_optional(connection).await.map_err(store_error)?.map(rows::campaign).transpose()
        }

        pub(crate) async fn campaign_by_request(
            connection: &mut $connection,
            request: RequestId,
        ) -> Result<Option<CampaignRow>, StoreError> {
            let sql = include_str!("../../sql/shared/campaign_by_request.sql");
            let query = sqlx::query_as(sql).bind(&request.0[..]);
            query.fetch_optional(connection).await.map_err(store_error)?.map(rows::campaign).transpose()
        }

        pub(crate) async fn campaign_by_promo_key(
            connection: &mut $connection,
            key: &str,
        ) -> Result<Option<CampaignRow>, StoreError> {
            let sql = include_str!(concat!("../../sql/", $dialect, "/campaign_by_promo_key.sql"));
            let query = sqlx::query_as(sql).bind(key).bind(fold_code_key(key));
            query.fetch_optional(connection).await.map_err(store_error)?.map(rows::campaign).transpose()
        }

        pub(crate) async fn list_campaigns(
            connection: &mut $connection,
            after: Option<&CampaignId>,
            limit: usize,
        ) -> Result<Vec<CampaignRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/list_campaigns.sql"))
                .bind(after.map_or("", CampaignId::as_str))
                .bind(page_limit(limit));
            query.fetch_all(connection).await.map_err(store_error)?.into_iter().map(rows::campaign).collect()
        }

        pub(crate) async fn birthday_campaigns(
            connection: &mut $connection,
            now: UnixMillis,
            after: Option<&CampaignId>,
            limit: usize,
        ) -> Result<Vec<CampaignRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/birthday_campaigns.sql"))
                .bind(saturating(now.0))
                .bind(after.map_or("", CampaignId::as_str))
                .bind(page_limit(limit));
            query.fetch_all(connection).await.map_err(store_error)?.into_iter().map(rows::campaign).collect()
        }

        pub(crate) async fn campaign_of_claim(
            connection: &mut $connection,
            request: RequestId,
        ) -> Result<Option<CampaignId>, StoreError> {
            let sql = include_str!("../../sql/shared/campaign_of_claim.sql");
            let query = sqlx::query_scalar::<_, String>(sql).bind(&request.0[..]);
            Ok(query.fetch_optional(connection).await.map_err(store_error)?.map(Into::into))
        }
    };
}

macro_rules! issue_queries {
    ($connection:ty, $dialect:literal) => {
        /// Locks the campaign, looks at what was issued before, decides, writes.
        pub(crate) async fn issue_coupons(
            connection: &mut $connection,
            batch: &IssueBatch,
        ) -> Result<Vec<IssueOutcome>, StoreError> {
            rows::check_batch(batch)?;
            let mut transaction = connection.begin().await.map_err(store_error)?;
            let sql = include_str!(concat!("../../sql/", $dialect, "/lock_campaign.sql"));
            let query = sqlx::query_as(sql).bind(batch.campaign.as_str());
            let found = query.fetch_optional(&mut *transaction).await.map_err(store_error)?;
            let Some(campaign) = found.map(rows::campaign).transpose()? else {
                return Ok(batch.wishes.iter().map(|_| IssueOutcome::NoCampaign).collect());
            };
            let before = issued_before(&mut transaction, &campaign, batch).await?;
            let verdicts = decide(&campaign, &before, batch);
            let returns = campaign.campaign.returns_on_refund;
            let ids = insert(&mut transaction, batch, returns, &verdicts).await?;
            if !ids.is_empty() {
                sqlx::query(include_str!("../../sql/shared/add_issued.sql"))
                    .bind(batch.campaign.as_str())
                    .bind(ids.len() as i64)
                    .execute(&mut *transaction)
                    .await
                    .map_err(store_error)?;
            }
            let outcomes = outcomes(batch, returns, verdicts, &ids);
            if let Some(claims) = rows::reusing_claims(batch, &outcomes) {
                let sql = include_str!(concat!("../../sql/", $dialect, "/insert_coupon_claims.sql"));
                sqlx::query(sql).bind(claims).execute(&mut *transaction).await.map_err(store_error)?;
            }
            transaction.commit().await.map_err(store_error)?;
            Ok(outcomes)
        }

        pub(crate) async fn number_coupons_from(
            connection: &mut $connection,
            first: CouponId,
        ) -> Result<(), StoreError> {
            let sql = include_str!(concat!("../../sql/", $dialect, "/number_coupons.sql"));
            let query = sqlx::query(sql).bind(saturating(first.0));
            query.execute(connection).await.map(drop).map_err(store_error)
        }

        async fn issued_before(
            connection: &mut $connection,
            campaign: &CampaignRow,
            batch: &IssueBatch,
        ) -> Result<Before, StoreError> {
            let mut before = Before::default();
            let requests = batch.wishes.iter().filter_map(|wish| wish.request);
            let requests: Vec<String> = requests.map(|(id, _)| rows::hexadecimal(id)).collect();
            if !requests.is_empty() {
                let sql = include_str!(concat!("../../sql/", $dialect, "/coupons_by_request.sql"));
                let query = sqlx::query_as(sql).bind(serde_json::Value::from(requests).to_string());
                for columns in query.fetch_all(&mut *connection).await.map_err(store_error)? {
                    let row = rows::coupon(columns)?;
                    before.by_request.extend(row.request.map(|(id, _)| (id, row)));
                }
            }
            let asked = batch.wishes.iter().map(|wish| json!([wish.member.as_str(), wish.occasion]));
            let sql = include_str!(concat!("../../sql/", $dialect, "/coupons_by_key.sql"));
            let query = sqlx::query_as(sql)
                .bind(batch.campaign.as_str())
                .bind(serde_json::Value::from_iter(asked).to_string());
            for columns in query.fetch_all(&mut *connection).await.map_err(store_error)? {
                let (occasion, row) = rows::coupon_of_occasion(columns)?;
                before.by_occasion.insert((row.member.clone(), occasion), row);
            }
            let reusing = batch.wishes.iter().filter(|wish| wish.reuses_unused);
            let members: BTreeSet<&str> = reusing.map(|wish| wish.member.as_str()).collect();
            if !members.is_empty() {
                let sql = include_str!(concat!("../../sql/", $dialect, "/unused_coupons_of_members.sql"));
                let query = sqlx::query_as(sql)
                    .bind(batch.campaign.as_str())
                    .bind(serde_json::Value::from_iter(members).to_string())
                    .bind(saturating(batch.now.0));
                for columns in query.fetch_all(&mut *connection).await.map_err(store_error)? {
                    let row = rows::coupon(columns)?;
                    before.unused.insert(row.member.clone(), row);
                }
            }
            if campaign.campaign.per_member_max.is_some() {
                // Each member once, or it would be counted as often as it is named.
                let members: BTreeSet<&str> = batch.wishes.iter().map(|wish| wish.member.as_str()).collect();
                let sql = include_str!(concat!("../../sql/", $dialect, "/count_coupons_of_members.sql"));
                let query = sqlx::query_as(sql)
                    .bind(batch.campaign.as_str())
                    .bind(serde_json::Value::from_iter(members).to_string());
                let counts: Vec<(String, i64)> = query.fetch_all(connection).await.map_err(store_error)?;
                for (member, count) in counts {
                    let count = unsigned(count, &member)?;
                    before.counts.insert(member.into(), count);
                }
            }
            Ok(before)
        }

        /// Writes what is to be issued, and returns the ids by member and occasion.
        async fn insert(
            connection: &mut $connection,
            batch: &IssueBatch,
            returns_on_refund: bool,
            verdicts: &[Verdict],
        ) -> Result<HashMap<(String, String), CouponId>, StoreError> {
            let Some(granted) = rows::granted(batch, verdicts) else { return Ok(HashMap::new()) };
            let sql = include_str!(concat!("../../sql/", $dialect, "/insert_coupons.sql"));
            let written: Vec<(i64, String, String)> = sqlx::query_as(sql)
                .bind(batch.campaign.as_str())
                .bind(returns_on_refund)
                .bind(saturating(batch.now.0))
                .bind(granted)
                .fetch_all(connection)
                .await
                .map_err(store_error)?;
            let id = |(id, member, occasion)| Ok(((member, occasion), CouponId(unsigned(id, "coupon")?)));
            written.into_iter().map(id).collect()
        }
    };
}

macro_rules! coupon_queries {
    ($connection:ty, $dialect:literal) => {
        pub(crate) async fn coupon(
            connection: &mut $connection,
            id: CouponId,
        ) -> Result<Option<CouponRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/coupon.sql")).bind(saturating(id.0));
            query.fetch_optional(connection).await.map_err(store_error)?.map(rows::coupon).transpose()
        }

        pub(crate) async fn list_coupons(
            connection: &mut $connection,
            member: &BuyerId,
            before: Option<CouponId>,
            limit: usize,
        ) -> Result<Vec<CouponRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/list_coupons_of_member.sql"))
                .bind(member.as_str())
                .bind(before.map_or(i64::MAX, |id| saturating(id.0)))
                .bind(page_limit(limit));
            query.fetch_all(connection).await.map_err(store_error)?.into_iter().map(rows::coupon).collect()
        }

        pub(crate) async fn reserve_coupon(
            connection: &mut $connection,
            id: CouponId,
            member: &BuyerId,
            token: &HoldToken,
            now: UnixMillis,
        ) -> Result<Option<CouponRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/reserve_coupon.sql"))
                .bind(saturating(id.0))
                .bind(member.as_str())
                .bind(token.performance.as_str())
                .bind(saturating(token.hold.0))
                .bind(saturating(now.0));
            query.fetch_optional(connection).await.map_err(store_error)?.map(rows::coupon).transpose()
        }

        pub(crate) async fn count_coupon_orders(
            connection: &mut $connection,
            campaign: &CampaignId,
        ) -> Result<u64, StoreError> {
            let sql = include_str!("../../sql/shared/count_coupon_orders.sql");
            let query = sqlx::query_scalar(sql).bind(campaign.as_str());
            unsigned(query.fetch_one(connection).await.map_err(store_error)?, campaign.as_str())
        }

        pub(crate) async fn reserve_limited_coupon(
            connection: &mut $connection,
            wanted: &CouponRow,
            orders_max: u32,
            token: &HoldToken,
            now: UnixMillis,
        ) -> Result<Option<CouponRow>, StoreError> {
            let mut transaction = connection.begin().await.map_err(store_error)?;
            let lock = sqlx::query(include_str!(concat!("../../sql/", $dialect, "/lock_campaign.sql")));
            lock.bind(wanted.campaign.as_str()).execute(&mut *transaction).await.map_err(store_error)?;
            let present = coupon(&mut transaction, wanted.id).await?;
            let needs_place = present.is_some_and(|row| row.state == CouponState::Issued);
            let mut reserved = None;
            if !needs_place
                || count_coupon_orders(&mut transaction, &wanted.campaign).await? < u64::from(orders_max)
            {
                reserved = reserve_coupon(&mut transaction, wanted.id, &wanted.member, token, now).await?;
            }
            transaction.commit().await.map_err(store_error)?;
            Ok(reserved)
        }

        pub(crate) async fn give_back_coupon(
            connection: &mut $connection,
            id: CouponId,
            token: &HoldToken,
        ) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/give_back_coupon.sql"))
                .bind(saturating(id.0))
                .bind(token.performance.as_str())
                .bind(saturating(token.hold.0));
            Ok(query.execute(connection).await.map_err(store_error)?.rows_affected() > 0)
        }

        pub(crate) async fn expire_coupons(
            connection: &mut $connection,
            now: UnixMillis,
            limit: usize,
            by: &str,
        ) -> Result<u64, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/expire_coupons.sql"))
                .bind(saturating(now.0))
                .bind(page_limit(limit));
            commit_with_cause(connection, query, by).await
        }

        pub(crate) async fn give_back_stale_coupons(
            connection: &mut $connection,
            before: UnixMillis,
            limit: usize,
        ) -> Result<u64, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/give_back_stale_coupons.sql"))
                .bind(saturating(before.0))
                .bind(page_limit(limit));
            Ok(query.execute(connection).await.map_err(store_error)?.rows_affected())
        }
    };
}

macro_rules! all_queries {
    ($connection:ty, $dialect:literal) => {
        use std::collections::{BTreeSet, HashMap};

        use earlybird_text::codes::fold_code_key;
        use serde_json::json;
        use sqlx::Connection as _;

        use super::outcomes;
        use $crate::base::columns::{page_limit, saturating, store_error, unsigned};
        use $crate::base::error::StoreError;
        use $crate::base::ids::{BuyerId, CampaignId, CouponId, UnixMillis};
        use $crate::base::requests::{CreateOutcome, RequestId};
        use $crate::coupons::issue::{Before, Verdict, decide};
        use $crate::coupons::rows;
        use $crate::coupons::{
            CampaignRow, CouponRow, CouponState, HoldToken, IssueBatch, IssueOutcome, NewCampaign,
        };

        campaign_queries!($connection, $dialect);
        issue_queries!($connection, $dialect);
        coupon_queries!($connection, $dialect);
    };
}

use std::collections::HashMap;

use crate::base::ids::CouponId;
use crate::coupons::issue::Verdict;
use crate::coupons::rows;
use crate::coupons::{IssueBatch, IssueOutcome};

/// What is told of each wish, now that what was granted is written.
pub(crate) fn outcomes(
    batch: &IssueBatch,
    returns_on_refund: bool,
    verdicts: Vec<Verdict>,
    ids: &HashMap<(String, String), CouponId>,
) -> Vec<IssueOutcome> {
    let mut told: Vec<IssueOutcome> = Vec::with_capacity(verdicts.len());
    for (wish, verdict) in batch.wishes.iter().zip(verdicts) {
        let outcome = match verdict {
            Verdict::Done(outcome) => outcome,
            Verdict::As(place) => match &told[place] {
                IssueOutcome::Issued(row) => IssueOutcome::Repeated(row.clone()),
                other => other.clone(),
            },
            Verdict::Issue => {
                let key = (wish.member.as_str().to_owned(), wish.occasion.to_string());
                // What was left out met its request id under another campaign, in a transaction at the same time.
                ids.get(&key).map_or(IssueOutcome::RequestIdReused, |id| {
                    IssueOutcome::Issued(Box::new(rows::issued(batch, returns_on_refund, wish, *id)))
                })
            }
        };
        told.push(outcome);
    }
    told
}

pub(crate) mod postgres {
    use crate::commits::queries::postgres::commit_with_cause;

    all_queries!(sqlx::PgConnection, "postgres");
}

pub(crate) mod sqlite {
    use crate::commits::queries::sqlite::commit_with_cause;

    all_queries!(sqlx::SqliteConnection, "sqlite");
}
