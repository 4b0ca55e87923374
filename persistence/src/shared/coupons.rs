//! Coupons and campaigns. Lists go in as one JSON array, which both databases can take apart.

use std::collections::{BTreeSet, HashMap};

use async_trait::async_trait;
use earlybird_text::codes::fold_code_key;
use serde_json::json;
use sqlx::{AssertSqlSafe, Connection as _, Row as _};

use crate::base::columns::{corrupt, page_limit, request_id, saturating, stamp, state, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, CampaignId, CouponId, HoldId, OrderId, PerformanceId, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::base::requests::{CreateOutcome, Fingerprint, RequestId};
use crate::commits::queries;
use crate::coupons::issue::{Before, Verdict, decide};
use crate::coupons::rows::outcomes;
use crate::coupons::{CampaignRow, CouponRow, CouponStore, HoldToken, IssueBatch, IssueOutcome, NewCampaign};
use crate::coupons::{CouponLimits, CouponOffer, CouponState, rows};

fn encode_ids(ids: &[BuyerId]) -> String {
    encode_rows(ids.iter().map(|id| [id.as_str()]))
}

for_both_stores!(
    fn read_campaign(row: &SqlRow) -> Result<CampaignRow, StoreError> {
        let id: &str = row.try_get("campaign_id")?;
        let number = |column: &str| unsigned(row.try_get(column)?, id);
        let optional = |column: &str| {
            row.try_get::<Option<i64>, _>(column)?.map(|number| unsigned(number, id)).transpose()
        };
        let per_member_max = row.try_get::<Option<i64>, _>("per_member_max")?.map(|max| {
            u32::try_from(max).map_err(|_| corrupt(id, format_args!("grants {max} coupons to a member")))
        });
        let campaign = NewCampaign {
            id: id.into(),
            request_id: request_id(row.try_get("request_id")?, id)?,
            fingerprint: Fingerprint(row.try_get::<i64, _>("fingerprint")?.cast_unsigned()),
            display_name: row.try_get("display_name")?,
            terms: row.try_get::<Vec<u8>, _>("terms")?.into(),
            stock: optional("stock")?,
            per_member_max: per_member_max.transpose()?,
            opens_at: UnixMillis(number("opens_at_ms")?),
            ends_at: optional("ends_at_ms")?.map(UnixMillis),
            returns_on_refund: row.try_get("returns_on_refund")?,
            is_birthday: row.try_get("is_birthday")?,
            promo_key: row.try_get("promo_key")?,
            created_at: UnixMillis(number("created_at_ms")?),
        };
        Ok(CampaignRow {
            campaign,
            issued: number("issued")?,
            updated_at: UnixMillis(number("updated_at_ms")?),
        })
    }

    fn read_coupon(row: &SqlRow) -> Result<CouponRow, StoreError> {
        let of = format!("coupon {}", row.try_get::<i64, _>("coupon_id")?);
        let number = |column: &str| unsigned(row.try_get(column)?, &of);
        let optional = |column: &str| {
            row.try_get::<Option<i64>, _>(column)?.map(|number| unsigned(number, &of)).transpose()
        };
        let performance =
            |column: &str| row.try_get::<Option<&str>, _>(column).map(|id| id.map(PerformanceId::from));
        let reserved_for = performance("reserved_performance")?.zip(optional("reserved_hold")?.map(HoldId));
        Ok(CouponRow {
            id: CouponId(number("coupon_id")?),
            campaign: row.try_get::<&str, _>("campaign_id")?.into(),
            member: row.try_get::<&str, _>("member_id")?.into(),
            request: stamp(row.try_get("request_id")?, row.try_get("fingerprint")?, &of)?,
            state: state(row.try_get("state")?, &of)?,
            returns_on_refund: row.try_get("returns_on_refund")?,
            issued_at: UnixMillis(number("issued_at_ms")?),
            expires_at: UnixMillis(number("expires_at_ms")?),
            reserved_for: reserved_for.map(|(performance, hold)| HoldToken { performance, hold }),
            reserved_at: optional("reserved_at_ms")?.map(UnixMillis),
            order: performance("order_performance")?.zip(optional("order_id")?.map(OrderId)),
        })
    }

    #[async_trait]
    impl CouponStore for SqlStore {
        async fn create_campaign(&self, new: &NewCampaign) -> Result<CreateOutcome<CampaignRow>, StoreError> {
            on!(self.workers, |connection| async {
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
                    .await?;
                if done.rows_affected() == 1 {
                    return Ok(CreateOutcome::Created);
                }
                let earlier = campaign_by_request(connection, new.request_id).await?;
                Ok(CreateOutcome::of_conflict(earlier, |row| row.campaign.fingerprint == new.fingerprint))
            })
        }

        async fn campaign(&self, id: &CampaignId) -> Result<Option<CampaignRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/campaign.sql")).bind(id.as_str());
            run!(self.readers, query.fetch_optional)?.as_ref().map(read_campaign).transpose()
        }

        async fn campaign_by_promo_key(&self, key: &str) -> Result<Option<CampaignRow>, StoreError> {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/campaign_by_promo_key.sql"));
            let query = sqlx::query(sql).bind(key).bind(fold_code_key(key));
            run!(self.readers, query.fetch_optional)?.as_ref().map(read_campaign).transpose()
        }

        async fn list_campaigns(
            &self,
            after: Option<&CampaignId>,
            limit: usize,
        ) -> Result<Vec<CampaignRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/list_campaigns.sql"))
                .bind(after.map_or("", CampaignId::as_str))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.iter().map(read_campaign).collect()
        }

        async fn birthday_campaigns(
            &self,
            now: UnixMillis,
            after: Option<&CampaignId>,
            limit: usize,
        ) -> Result<Vec<CampaignRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/birthday_campaigns.sql"))
                .bind(saturating(now.0))
                .bind(after.map_or("", CampaignId::as_str))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.iter().map(read_campaign).collect()
        }

        async fn campaign_by_request(&self, request: RequestId) -> Result<Option<CampaignRow>, StoreError> {
            on!(self.readers, |connection| campaign_by_request(connection, request))
        }

        async fn campaign_of_claim(&self, request: RequestId) -> Result<Option<CampaignId>, StoreError> {
            let sql = include_str!("../../sql/shared/campaign_of_claim.sql");
            let query = sqlx::query_scalar::<_, String>(sql).bind(&request.0[..]);
            Ok(run!(self.readers, query.fetch_optional)?.map(Into::into))
        }

        async fn issue_coupons(&self, batch: &IssueBatch) -> Result<Vec<IssueOutcome>, StoreError> {
            on!(self.workers, |connection| issue_coupons(connection, batch))
        }

        async fn number_coupons_from(&self, first: CouponId) -> Result<(), StoreError> {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/number_coupons.sql"));
            let query = sqlx::query(sql).bind(saturating(first.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn coupon(&self, id: CouponId) -> Result<Option<CouponRow>, StoreError> {
            on!(self.readers, |connection| coupon(connection, id))
        }

        async fn list_coupons(
            &self,
            member: &BuyerId,
            before: Option<CouponId>,
            limit: usize,
        ) -> Result<Vec<CouponRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/list_coupons_of_member.sql"))
                .bind(member.as_str())
                .bind(before.map_or(i64::MAX, |id| saturating(id.0)))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.iter().map(read_coupon).collect()
        }

        async fn reserve_coupon(
            &self,
            id: CouponId,
            member: &BuyerId,
            token: &HoldToken,
            now: UnixMillis,
        ) -> Result<Option<CouponRow>, StoreError> {
            on!(self.workers, |connection| reserve_coupon(connection, id, member, token, now))
        }

        async fn count_coupon_orders(&self, campaign: &CampaignId) -> Result<u64, StoreError> {
            on!(self.readers, |connection| count_coupon_orders(connection, campaign))
        }

        async fn open_campaigns(
            &self,
            now: UnixMillis,
            after: Option<&CampaignId>,
            limit: usize,
        ) -> Result<Vec<CampaignRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/open_campaigns.sql"))
                .bind(saturating(now.0))
                .bind(after.map_or("", CampaignId::as_str))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.iter().map(read_campaign).collect()
        }

        async fn coupon_offers(
            &self,
            members: &[BuyerId],
            limit: usize,
        ) -> Result<Vec<CouponOffer>, StoreError> {
            let sql = with_rows(include_str!("../../sql/shared/coupon_offers.sql"));
            let query = sqlx::query(AssertSqlSafe(sql)).bind(encode_ids(members)).bind(page_limit(limit));
            let read = |row: &SqlRow| {
                let terms = row.try_get::<Vec<u8>, _>("terms")?.into();
                Ok(CouponOffer {
                    coupon: read_coupon(row)?,
                    display_name: row.try_get("display_name")?,
                    terms,
                })
            };
            run!(self.readers, query.fetch_all)?.iter().map(read).collect()
        }

        async fn coupons_near_mailbox(
            &self,
            campaign: &CampaignId,
            accounts: &[BuyerId],
            mailbox_key: Option<&str>,
        ) -> Result<Vec<CouponRow>, StoreError> {
            on!(self.readers, |connection| coupons_near_mailbox(connection, campaign, accounts, mailbox_key))
        }

        async fn reserve_limited_coupon(
            &self,
            wanted: &CouponRow,
            limits: CouponLimits<'_>,
            token: &HoldToken,
            now: UnixMillis,
        ) -> Result<Option<CouponRow>, StoreError> {
            on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                let lock = sqlx::query(include_str!(concat!("../../sql/", dialect!(), "/lock_campaign.sql")));
                lock.bind(wanted.campaign.as_str()).execute(&mut *transaction).await?;
                let present = coupon(&mut transaction, wanted.id).await?;
                let needs_place = present.is_some_and(|row| row.state == CouponState::Issued);
                let mut reserved = None;
                if !needs_place || has_place(&mut transaction, &wanted.campaign, limits).await? {
                    reserved =
                        reserve_coupon(&mut transaction, wanted.id, &wanted.member, token, now).await?;
                }
                transaction.commit().await?;
                Ok(reserved)
            })
        }

        async fn give_back_coupon(&self, id: CouponId, token: &HoldToken) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/give_back_coupon.sql"))
                .bind(saturating(id.0))
                .bind(token.performance.as_str())
                .bind(saturating(token.hold.0));
            Ok(run!(self.workers, query.execute)?.rows_affected() > 0)
        }

        async fn expire_coupons(&self, now: UnixMillis, limit: usize, by: &str) -> Result<u64, StoreError> {
            on!(self.workers, |connection| async {
                let query = sqlx::query(include_str!("../../sql/shared/expire_coupons.sql"))
                    .bind(saturating(now.0))
                    .bind(page_limit(limit));
                queries::commit_with_cause(connection, query, by).await
            })
        }

        async fn give_back_stale_coupons(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/give_back_stale_coupons.sql"))
                .bind(saturating(before.0))
                .bind(page_limit(limit));
            Ok(run!(self.workers, query.execute)?.rows_affected())
        }
    }

    async fn coupons_near_mailbox(
        connection: &mut SqlConnection,
        campaign: &CampaignId,
        accounts: &[BuyerId],
        mailbox_key: Option<&str>,
    ) -> Result<Vec<CouponRow>, StoreError> {
        let sql = with_rows(include_str!(concat!("../../sql/", dialect!(), "/coupons_near_mailbox.sql")));
        let query = sqlx::query(AssertSqlSafe(sql))
            .bind(encode_ids(accounts))
            .bind(mailbox_key)
            .bind(campaign.as_str());
        query.fetch_all(connection).await?.iter().map(read_coupon).collect()
    }

    async fn has_place(
        transaction: &mut SqlConnection,
        campaign: &CampaignId,
        CouponLimits { orders_max, mailbox }: CouponLimits<'_>,
    ) -> Result<bool, StoreError> {
        if let Some(max) = orders_max
            && count_coupon_orders(transaction, campaign).await? >= u64::from(max)
        {
            return Ok(false);
        }
        let Some(limit) = mailbox else { return Ok(true) };
        let near = coupons_near_mailbox(transaction, campaign, &limit.accounts, limit.mailbox_key.as_deref())
            .await?;
        Ok(!limit.is_reached_by(&near))
    }

    async fn campaign_by_request(
        connection: &mut SqlConnection,
        request: RequestId,
    ) -> Result<Option<CampaignRow>, StoreError> {
        let sql = include_str!("../../sql/shared/campaign_by_request.sql");
        let query = sqlx::query(sql).bind(&request.0[..]);
        query.fetch_optional(connection).await?.as_ref().map(read_campaign).transpose()
    }

    /// Locks the campaign, looks at what was issued before, decides, writes.
    async fn issue_coupons(
        connection: &mut SqlConnection,
        batch: &IssueBatch,
    ) -> Result<Vec<IssueOutcome>, StoreError> {
        rows::check_batch(batch)?;
        let mut transaction = connection.begin().await?;
        let sql = include_str!(concat!("../../sql/", dialect!(), "/lock_campaign.sql"));
        let query = sqlx::query(sql).bind(batch.campaign.as_str());
        let found = query.fetch_optional(&mut *transaction).await?;
        let Some(campaign) = found.as_ref().map(read_campaign).transpose()? else {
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
                .await?;
        }
        let outcomes = outcomes(batch, returns, verdicts, &ids);
        if let Some(claims) = rows::reusing_claims(batch, &outcomes) {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/insert_coupon_claims.sql"));
            sqlx::query(sql).bind(claims).execute(&mut *transaction).await?;
        }
        transaction.commit().await?;
        Ok(outcomes)
    }

    async fn issued_before(
        connection: &mut SqlConnection,
        campaign: &CampaignRow,
        batch: &IssueBatch,
    ) -> Result<Before, StoreError> {
        let mut before = Before::default();
        let requests = batch.wishes.iter().filter_map(|wish| wish.request);
        let requests: Vec<String> = requests.map(|(id, _)| rows::hexadecimal(id)).collect();
        if !requests.is_empty() {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/coupons_by_request.sql"));
            let query = sqlx::query(sql).bind(serde_json::Value::from(requests).to_string());
            for columns in query.fetch_all(&mut *connection).await? {
                let row = read_coupon(&columns)?;
                before.by_request.extend(row.request.map(|(id, _)| (id, row)));
            }
        }
        let asked = batch.wishes.iter().map(|wish| json!([wish.member.as_str(), wish.occasion]));
        let sql = include_str!(concat!("../../sql/", dialect!(), "/coupons_by_key.sql"));
        let query = sqlx::query(sql)
            .bind(batch.campaign.as_str())
            .bind(serde_json::Value::from_iter(asked).to_string());
        for columns in query.fetch_all(&mut *connection).await? {
            let (occasion, row) = (columns.try_get("issue_key")?, read_coupon(&columns)?);
            before.by_occasion.insert((row.member.clone(), occasion), row);
        }
        let reusing = batch.wishes.iter().filter(|wish| wish.reuses_unused);
        let members: BTreeSet<&str> = reusing.map(|wish| wish.member.as_str()).collect();
        if !members.is_empty() {
            let sql = include_str!(concat!("../../sql/", dialect!(), "/unused_coupons_of_members.sql"));
            let query = sqlx::query(sql)
                .bind(batch.campaign.as_str())
                .bind(serde_json::Value::from_iter(members).to_string())
                .bind(saturating(batch.now.0));
            for columns in query.fetch_all(&mut *connection).await? {
                let row = read_coupon(&columns)?;
                before.unused.insert(row.member.clone(), row);
            }
        }
        if campaign.campaign.per_member_max.is_some() {
            // Each member once, or it would be counted as often as it is named.
            let members: BTreeSet<&str> = batch.wishes.iter().map(|wish| wish.member.as_str()).collect();
            let sql = include_str!(concat!("../../sql/", dialect!(), "/count_coupons_of_members.sql"));
            let query = sqlx::query_as(sql)
                .bind(batch.campaign.as_str())
                .bind(serde_json::Value::from_iter(members).to_string());
            let counts: Vec<(String, i64)> = query.fetch_all(connection).await?;
            for (member, count) in counts {
                let count = unsigned(count, &member)?;
                before.counts.insert(member.into(), count);
            }
        }
        Ok(before)
    }

    /// Writes what is to be issued, and returns the ids by member and occasion.
    async fn insert(
        connection: &mut SqlConnection,
        batch: &IssueBatch,
        returns_on_refund: bool,
        verdicts: &[Verdict],
    ) -> Result<HashMap<(String, String), CouponId>, StoreError> {
        let Some(granted) = rows::granted(batch, verdicts) else { return Ok(HashMap::new()) };
        let sql = include_str!(concat!("../../sql/", dialect!(), "/insert_coupons.sql"));
        let written: Vec<(i64, String, String)> = sqlx::query_as(sql)
            .bind(batch.campaign.as_str())
            .bind(returns_on_refund)
            .bind(saturating(batch.now.0))
            .bind(granted)
            .fetch_all(connection)
            .await?;
        let id = |(id, member, occasion)| Ok(((member, occasion), CouponId(unsigned(id, "coupon")?)));
        written.into_iter().map(id).collect()
    }

    async fn coupon(connection: &mut SqlConnection, id: CouponId) -> Result<Option<CouponRow>, StoreError> {
        let query = sqlx::query(include_str!("../../sql/shared/coupon.sql")).bind(saturating(id.0));
        query.fetch_optional(connection).await?.as_ref().map(read_coupon).transpose()
    }

    async fn reserve_coupon(
        connection: &mut SqlConnection,
        id: CouponId,
        member: &BuyerId,
        token: &HoldToken,
        now: UnixMillis,
    ) -> Result<Option<CouponRow>, StoreError> {
        let query = sqlx::query(include_str!("../../sql/shared/reserve_coupon.sql"))
            .bind(saturating(id.0))
            .bind(member.as_str())
            .bind(token.performance.as_str())
            .bind(saturating(token.hold.0))
            .bind(saturating(now.0));
        query.fetch_optional(connection).await?.as_ref().map(read_coupon).transpose()
    }

    async fn count_coupon_orders(
        connection: &mut SqlConnection,
        campaign: &CampaignId,
    ) -> Result<u64, StoreError> {
        let sql = include_str!("../../sql/shared/count_coupon_orders.sql");
        let query = sqlx::query_scalar(sql).bind(campaign.as_str());
        unsigned(query.fetch_one(connection).await?, campaign.as_str())
    }
);
