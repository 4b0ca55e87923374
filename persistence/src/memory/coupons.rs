//! Coupons. `coupons/issue.rs` and `journal/coupon_changes.rs` decide about them, as in the SQL stores.

use std::collections::{BTreeMap, HashMap};

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, CampaignId, CouponId, UnixMillis};
use crate::base::requests::{CreateOutcome, Fingerprint, RequestId};
use crate::commits::PersonChange;
use crate::coupons::issue::{Before, Verdict, decide};
use crate::coupons::rows::{check_batch, issued, outcomes};
use crate::coupons::{
    CampaignRow, CouponLimits, CouponOffer, CouponRow, CouponState, CouponStore, HoldToken, IssueBatch,
    IssueOutcome, NewCampaign,
};
use crate::journal::coupon_changes::{CouponPlan, Standing};
use crate::order_contacts::OrderContactFilter;

use super::contacts::ContactTables;
use super::order_contacts::is_selected;
use super::pages::{rows_after, take_page, take_sorted_page};
use super::{MemoryStore, Tables};

#[derive(Clone, Default)]
pub(super) struct CouponTables {
    rows: BTreeMap<CouponId, CouponRow>,
    occasions: BTreeMap<CouponId, Box<str>>,
    /// By request id, the coupon as that request has got it.
    claims: BTreeMap<[u8; 16], CouponRow>,
    pub(super) last_number: u64,
}

fn describe_change(kind: &str, row: &CouponRow, at: UnixMillis, by: &str) -> PersonChange {
    let (coupon, expires_at) = (Some(row.id), Some(row.expires_at));
    PersonChange { at, kind: kind.into(), member: row.member.clone(), coupon, expires_at, by: by.into() }
}

/// Returns the row for the outbox.
pub(super) fn expire_coupon(row: &mut CouponRow, now: UnixMillis, by: &str) -> PersonChange {
    row.state = CouponState::Expired;
    describe_change("COUPON_EXPIRED", row, now, by)
}

fn give_back(row: &mut CouponRow) {
    (row.state, row.reserved_for, row.reserved_at) = (CouponState::Issued, None, None);
}

fn is_reserved_without_order(row: &CouponRow) -> bool {
    row.state == CouponState::Reserved && row.order.is_none()
}

/// The condition of `change_coupons.sql`.
fn has_standing(row: &CouponRow, standing: &Standing<'_>) -> bool {
    let is_same_place = match &row.order {
        Some((performance, _)) => standing.hold.is_some_and(|(held, _)| held == performance),
        None => row.reserved_for.as_ref().map(|token| (&token.performance, token.hold)) == standing.hold,
    };
    is_same_place
        && row.order.as_ref().map(|(_, order)| *order) == standing.order
        && (row.state == CouponState::Redeemed) == standing.is_redeemed
}

impl CouponTables {
    /// Applies the changes of a commit, and returns the rows for the outbox.
    pub(super) fn follow_orders(&mut self, plans: &[CouponPlan<'_>], now: UnixMillis) -> Vec<PersonChange> {
        let mut changes = Vec::new();
        for plans in plans.chunk_by(|one, other| one.coupon == other.coupon) {
            let Some(row) = self.rows.get_mut(&plans[0].coupon) else { continue };
            let fits = |plan: &&CouponPlan<'_>| {
                plan.returns_on_refund == row.returns_on_refund && has_standing(row, &plan.before)
            };
            let Some(CouponPlan { before, after, valid_until, .. }) = plans.iter().find(fits) else {
                continue;
            };
            match after.hold {
                None => give_back(row),
                Some((performance, hold)) => {
                    row.state = if after.is_redeemed { CouponState::Redeemed } else { CouponState::Reserved };
                    row.reserved_for = Some(HoldToken { performance: performance.clone(), hold });
                }
            }
            row.order = after.hold.map(|(performance, _)| performance.clone()).zip(after.order);
            row.expires_at = row.expires_at.max(*valid_until);
            if before.is_redeemed != after.is_redeemed {
                let kind = if after.is_redeemed { "COUPON_USED" } else { "COUPON_RETURNED" };
                changes.push(describe_change(kind, row, now, ""));
            }
        }
        changes
    }

    /// The coupon, unless a payment has it or has used it.
    pub(super) fn find_unused(&mut self, id: CouponId) -> Option<&mut CouponRow> {
        self.rows.get_mut(&id).filter(|row| matches!(row.state, CouponState::Issued | CouponState::Expired))
    }

    pub(super) fn rename_member(&mut self, person: &BuyerId, alias: &BuyerId) {
        for row in self.rows.values_mut().chain(self.claims.values_mut()).filter(|row| row.member == *person)
        {
            row.member = alias.clone();
            row.request = row.request.map(|(request, _)| (request, Fingerprint(0)));
        }
    }

    fn count_orders(&self, campaign: &CampaignId) -> u64 {
        let is_taken = |row: &&CouponRow| matches!(row.state, CouponState::Reserved | CouponState::Redeemed);
        self.rows.values().filter(|row| row.campaign == *campaign).filter(is_taken).count() as u64
    }

    fn reserve(
        &mut self,
        id: CouponId,
        member: &BuyerId,
        token: &HoldToken,
        now: UnixMillis,
    ) -> Option<CouponRow> {
        let row = self.rows.get_mut(&id).filter(|row| row.member == *member)?;
        let is_own = row.reserved_for.as_ref() == Some(token);
        match row.state {
            CouponState::Issued if row.expires_at > now => {}
            CouponState::Reserved if is_own => {}
            CouponState::Redeemed if is_own => return Some(row.clone()),
            _ => return None,
        }
        (row.state, row.reserved_for, row.reserved_at) =
            (CouponState::Reserved, Some(token.clone()), Some(now));
        Some(row.clone())
    }

    fn find_issued_before(&self, batch: &IssueBatch, contacts: &ContactTables) -> Before {
        let by_request =
            self.claims.iter().map(|(request, row)| (RequestId(*request), row.clone())).collect();
        let mut before = Before { by_request, ..Before::default() };
        for row in self.rows.values().filter(|row| row.campaign == batch.campaign) {
            before.by_occasion.insert((row.member.clone(), self.occasions[&row.id].clone()), row.clone());
            *before.counts.entry(row.member.clone()).or_default() += 1;
            if let Some(successor) = contacts.find_successor(&row.member) {
                *before.counts.entry(successor.clone()).or_default() += 1;
            }
            let longest = before.unused.get(&row.member).map_or(batch.now, |unused| unused.expires_at);
            if row.state == CouponState::Issued && row.expires_at > longest {
                before.unused.insert(row.member.clone(), row.clone());
            }
        }
        before
    }
}

impl Tables {
    fn issue_coupons(&mut self, batch: &IssueBatch) -> Vec<IssueOutcome> {
        let Some(campaign) = self.campaigns.0.get_mut(&batch.campaign) else {
            return vec![IssueOutcome::NoCampaign; batch.wishes.len()];
        };
        let verdicts = decide(campaign, &self.coupons.find_issued_before(batch, &self.contacts), batch);
        let (returns_on_refund, commit) = (campaign.campaign.returns_on_refund, self.journals.begin_commit());
        let mut ids = HashMap::new();
        for (wish, _) in batch.wishes.iter().zip(&verdicts).filter(|(_, verdict)| **verdict == Verdict::Issue)
        {
            campaign.issued += 1;
            self.coupons.last_number += 1;
            let row = issued(batch, returns_on_refund, wish, CouponId(self.coupons.last_number));
            self.outbox.add(commit, describe_change("COUPON_ISSUED", &row, batch.now, &wish.by));
            ids.insert((wish.member.to_string(), wish.occasion.to_string()), row.id);
            self.coupons.occasions.insert(row.id, wish.occasion.clone());
            self.coupons.rows.insert(row.id, row);
        }
        let outcomes = outcomes(batch, returns_on_refund, verdicts, &ids);
        for (wish, outcome) in batch.wishes.iter().zip(&outcomes) {
            if let (Some((request, _)), IssueOutcome::Issued(row) | IssueOutcome::Repeated(row)) =
                (wish.request, outcome)
            {
                let mut claimed = CouponRow { request: wish.request, order: None, ..(**row).clone() };
                give_back(&mut claimed);
                self.coupons.claims.entry(request.0).or_insert(claimed);
            }
        }
        outcomes
    }
}

impl Tables {
    fn list_near_mailbox(
        &self,
        campaign: &CampaignId,
        payers: &[BuyerId],
        mailbox_key: Option<&str>,
    ) -> Vec<CouponRow> {
        let filter = OrderContactFilter::Mailbox { payers, mailbox_key };
        let checkouts = self.contacts.of_orders.values().filter(|row| is_selected(filter, row));
        let of_checkouts =
            checkouts.flat_map(|row| row.payer.iter().map(|payer| &payer.id).chain([&row.key.buyer]));
        let members = Vec::from_iter(of_checkouts.chain(payers));
        let is_near = |row: &&CouponRow| {
            row.campaign == *campaign
                && matches!(row.state, CouponState::Reserved | CouponState::Redeemed)
                && members.contains(&&row.member)
        };
        self.coupons.rows.values().filter(is_near).cloned().collect()
    }
}

#[async_trait]
impl CouponStore for MemoryStore {
    async fn create_campaign(&self, new: &NewCampaign) -> Result<CreateOutcome<CampaignRow>, StoreError> {
        self.write("create_campaign", |tables, _| Ok(tables.campaigns.create(new))).await
    }

    async fn campaign(&self, id: &CampaignId) -> Result<Option<CampaignRow>, StoreError> {
        self.read("campaign", |tables, _| Ok(tables.campaigns.0.get(id).cloned())).await
    }

    async fn campaign_by_request(&self, request: RequestId) -> Result<Option<CampaignRow>, StoreError> {
        self.read("campaign_by_request", |tables, _| Ok(tables.campaigns.find_by_request(request).cloned()))
            .await
    }

    async fn campaign_by_promo_key(&self, key: &str) -> Result<Option<CampaignRow>, StoreError> {
        self.read("campaign_by_promo_key", |tables, _| Ok(tables.campaigns.find_by_promo_key(key).cloned()))
            .await
    }

    async fn list_campaigns(
        &self,
        after: Option<&CampaignId>,
        limit: usize,
    ) -> Result<Vec<CampaignRow>, StoreError> {
        self.read("list_campaigns", |tables, _| {
            Ok(take_page(rows_after(&tables.campaigns.0, after).cloned(), limit))
        })
        .await
    }

    async fn birthday_campaigns(
        &self,
        now: UnixMillis,
        after: Option<&CampaignId>,
        limit: usize,
    ) -> Result<Vec<CampaignRow>, StoreError> {
        self.read("birthday_campaigns", |tables, _| {
            let rows = rows_after(&tables.campaigns.0, after)
                .filter(|row| row.campaign.is_birthday && row.campaign.ends_at.is_none_or(|end| end > now));
            Ok(take_page(rows.cloned(), limit))
        })
        .await
    }

    async fn campaign_of_claim(&self, request: RequestId) -> Result<Option<CampaignId>, StoreError> {
        self.read("campaign_of_claim", |tables, _| {
            Ok(tables.coupons.claims.get(&request.0).map(|row| row.campaign.clone()))
        })
        .await
    }

    async fn issue_coupons(&self, batch: &IssueBatch) -> Result<Vec<IssueOutcome>, StoreError> {
        check_batch(batch)?;
        self.write("issue_coupons", |tables, _| Ok(tables.issue_coupons(batch))).await
    }

    async fn number_coupons_from(&self, first: CouponId) -> Result<(), StoreError> {
        self.write("number_coupons_from", |tables, _| {
            tables.coupons.last_number = tables.coupons.last_number.max(first.0.saturating_sub(1));
            Ok(())
        })
        .await
    }

    async fn coupon(&self, id: CouponId) -> Result<Option<CouponRow>, StoreError> {
        self.read("coupon", |tables, _| Ok(tables.coupons.rows.get(&id).cloned())).await
    }

    async fn list_coupons(
        &self,
        member: &BuyerId,
        before: Option<CouponId>,
        limit: usize,
    ) -> Result<Vec<CouponRow>, StoreError> {
        self.read("list_coupons", |tables, _| {
            let rows =
                tables.coupons.rows.range(..before.unwrap_or(CouponId(u64::MAX))).rev().map(|(_, row)| row);
            Ok(take_page(rows.filter(|row| row.member == *member).cloned(), limit))
        })
        .await
    }

    async fn reserve_coupon(
        &self,
        id: CouponId,
        member: &BuyerId,
        token: &HoldToken,
        now: UnixMillis,
    ) -> Result<Option<CouponRow>, StoreError> {
        self.write("reserve_coupon", |tables, _| Ok(tables.coupons.reserve(id, member, token, now))).await
    }

    async fn count_coupon_orders(&self, campaign: &CampaignId) -> Result<u64, StoreError> {
        self.read("count_coupon_orders", |tables, _| Ok(tables.coupons.count_orders(campaign))).await
    }

    async fn open_campaigns(
        &self,
        now: UnixMillis,
        after: Option<&CampaignId>,
        limit: usize,
    ) -> Result<Vec<CampaignRow>, StoreError> {
        self.read("open_campaigns", |tables, _| {
            let rows = rows_after(&tables.campaigns.0, after).filter(|CampaignRow { campaign, .. }| {
                campaign.promo_key.is_none()
                    && !campaign.is_birthday
                    && campaign.ends_at.is_none_or(|end| now < end)
            });
            Ok(take_page(rows.cloned(), limit))
        })
        .await
    }

    async fn coupon_offers(&self, members: &[BuyerId], limit: usize) -> Result<Vec<CouponOffer>, StoreError> {
        self.read("coupon_offers", |tables, _| {
            let mut rows = Vec::from_iter(
                tables.coupons.rows.values().rev().filter(|row| members.contains(&row.member)),
            );
            rows.sort_by_key(|row| row.state != CouponState::Issued);
            let offers = rows.into_iter().filter_map(|row| {
                let NewCampaign { display_name, terms, .. } =
                    tables.campaigns.0.get(&row.campaign)?.campaign.clone();
                Some(CouponOffer { coupon: row.clone(), display_name, terms })
            });
            Ok(take_page(offers, limit))
        })
        .await
    }

    async fn coupons_near_mailbox(
        &self,
        campaign: &CampaignId,
        accounts: &[BuyerId],
        mailbox_key: Option<&str>,
    ) -> Result<Vec<CouponRow>, StoreError> {
        self.read("coupons_near_mailbox", |tables, _| {
            Ok(tables.list_near_mailbox(campaign, accounts, mailbox_key))
        })
        .await
    }

    async fn reserve_limited_coupon(
        &self,
        coupon: &CouponRow,
        CouponLimits { orders_max, mailbox }: CouponLimits<'_>,
        token: &HoldToken,
        now: UnixMillis,
    ) -> Result<Option<CouponRow>, StoreError> {
        self.write("reserve_limited_coupon", |tables, _| {
            let campaign = &coupon.campaign;
            let is_limit_reached = orders_max
                .is_some_and(|max| tables.coupons.count_orders(campaign) >= u64::from(max))
                || mailbox.is_some_and(|limit| {
                    limit.is_reached_by(&tables.list_near_mailbox(
                        campaign,
                        &limit.accounts,
                        limit.mailbox_key.as_deref(),
                    ))
                });
            let coupons = &mut tables.coupons;
            let needs_place =
                coupons.rows.get(&coupon.id).is_some_and(|row| row.state == CouponState::Issued);
            if needs_place && is_limit_reached {
                return Ok(None);
            }
            Ok(coupons.reserve(coupon.id, &coupon.member, token, now))
        })
        .await
    }

    async fn give_back_coupon(&self, id: CouponId, token: &HoldToken) -> Result<bool, StoreError> {
        self.write("give_back_coupon", |tables, _| {
            let row = tables.coupons.rows.get_mut(&id);
            let own =
                row.filter(|row| is_reserved_without_order(row) && row.reserved_for.as_ref() == Some(token));
            Ok(own.map(give_back).is_some())
        })
        .await
    }

    async fn expire_coupons(&self, until: UnixMillis, limit: usize, by: &str) -> Result<u64, StoreError> {
        self.write("expire_coupons", |tables, now| {
            let rows = tables.coupons.rows.values();
            let due = rows.filter(|row| row.state == CouponState::Issued && row.expires_at <= until);
            let (due, commit) =
                (take_sorted_page(due, |row| row.expires_at, limit), tables.journals.begin_commit());
            let count = due.len() as u64;
            for mut row in due {
                tables.outbox.add(commit, expire_coupon(&mut row, now, by));
                tables.coupons.rows.insert(row.id, row);
            }
            Ok(count)
        })
        .await
    }

    async fn give_back_stale_coupons(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError> {
        self.write("give_back_stale_coupons", |tables, _| {
            let rows = tables.coupons.rows.values();
            let stale = rows.filter(|row| {
                is_reserved_without_order(row) && row.reserved_at.is_some_and(|at| at <= before)
            });
            let stale = take_sorted_page(stale, |row| row.reserved_at, limit);
            for row in &stale {
                tables.coupons.rows.entry(row.id).and_modify(give_back);
            }
            Ok(stale.len() as u64)
        })
        .await
    }
}
