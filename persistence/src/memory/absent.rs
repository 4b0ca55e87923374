//! The subjects that the simulation does not use, and that have no tables: coupons, access codes, webhook receivers, daily
//! digests and shows. Reads find nothing, housekeeping has nothing to do, and other writes fail. No call reaches the link.

use async_trait::async_trait;

use crate::access_codes::{
    AccessCodeKey, AccessCodeRow, AccessCodeStore, AccessCodeUse, AccessCodeVerdict, AccessCodesOutcome,
    FreeCodeOutcome, NewAccessCodes,
};
use crate::admin_changes::{ChangeOutcome, ChangeRequest};
use crate::base::error::StoreError;
use crate::base::ids::{
    AccessCodeSetId, BuyerId, CampaignId, CouponId, PerformanceId, ReceiverId, Sequence, ShowId, UnixMillis,
};
use crate::base::requests::{CreateOutcome, RequestId};
use crate::coupons::{CampaignRow, CouponRow, CouponStore, HoldToken, IssueBatch, IssueOutcome, NewCampaign};
use crate::journal::hashes::Hash;
use crate::receivers::{DeliveryRow, DeliveryState, ReceiverRow, ReceiverStore};
use crate::seals::{JournalHead, JournalHeads, Seal, SealStore};
use crate::shows::{ListedSaleRow, ListingCursor, ShowChange, ShowRow, ShowStore};

use super::MemoryStore;

type Answer<T> = Result<T, StoreError>;

pub(super) fn refuse_write<T>(table: &str) -> Answer<T> {
    Err(StoreError::Invalid { what: format!("the memory store has no table {table}") })
}

#[async_trait]
impl CouponStore for MemoryStore {
    async fn create_campaign(&self, _: &NewCampaign) -> Answer<CreateOutcome<CampaignRow>> {
        refuse_write("coupon_campaign")
    }

    async fn campaign(&self, _: &CampaignId) -> Answer<Option<CampaignRow>> {
        Ok(None)
    }

    async fn campaign_by_promo_key(&self, _: &str) -> Answer<Option<CampaignRow>> {
        Ok(None)
    }

    async fn list_campaigns(&self, _: Option<&CampaignId>, _: usize) -> Answer<Vec<CampaignRow>> {
        Ok(Vec::new())
    }

    async fn birthday_campaigns(
        &self,
        _: UnixMillis,
        _: Option<&CampaignId>,
        _: usize,
    ) -> Answer<Vec<CampaignRow>> {
        Ok(Vec::new())
    }

    async fn campaign_by_request(&self, _: RequestId) -> Answer<Option<CampaignRow>> {
        Ok(None)
    }

    async fn campaign_of_claim(&self, _: RequestId) -> Answer<Option<CampaignId>> {
        Ok(None)
    }

    async fn issue_coupons(&self, _: &IssueBatch) -> Answer<Vec<IssueOutcome>> {
        refuse_write("coupon")
    }

    /// Every node calls this when it starts.
    async fn number_coupons_from(&self, _: CouponId) -> Answer<()> {
        Ok(())
    }

    async fn coupon(&self, _: CouponId) -> Answer<Option<CouponRow>> {
        Ok(None)
    }

    async fn list_coupons(&self, _: &BuyerId, _: Option<CouponId>, _: usize) -> Answer<Vec<CouponRow>> {
        Ok(Vec::new())
    }

    async fn reserve_coupon(
        &self,
        _: CouponId,
        _: &BuyerId,
        _: &HoldToken,
        _: UnixMillis,
    ) -> Answer<Option<CouponRow>> {
        refuse_write("coupon")
    }

    async fn count_coupon_orders(&self, _: &CampaignId) -> Answer<u64> {
        Ok(0)
    }

    async fn reserve_limited_coupon(
        &self,
        _: &CouponRow,
        _: u32,
        _: &HoldToken,
        _: UnixMillis,
    ) -> Answer<Option<CouponRow>> {
        refuse_write("coupon")
    }

    async fn give_back_coupon(&self, _: CouponId, _: &HoldToken) -> Answer<bool> {
        refuse_write("coupon")
    }

    async fn expire_coupons(&self, _: UnixMillis, _: usize, _: &str) -> Answer<u64> {
        Ok(0)
    }

    async fn give_back_stale_coupons(&self, _: UnixMillis, _: usize) -> Answer<u64> {
        Ok(0)
    }
}

#[async_trait]
impl AccessCodeStore for MemoryStore {
    async fn create_access_codes(&self, _: &NewAccessCodes) -> Answer<AccessCodesOutcome> {
        refuse_write("access_code")
    }

    async fn has_access_code_request(&self, _: RequestId) -> Answer<bool> {
        Ok(false)
    }

    async fn list_access_codes(
        &self,
        _: &AccessCodeSetId,
        _: Option<&AccessCodeKey>,
        _: usize,
    ) -> Answer<Vec<AccessCodeRow>> {
        Ok(Vec::new())
    }

    async fn revoke_access_code(
        &self,
        _: &AccessCodeSetId,
        _: &AccessCodeKey,
        _: UnixMillis,
    ) -> Answer<Option<AccessCodeRow>> {
        refuse_write("access_code")
    }

    async fn free_access_code(
        &self,
        _: &ChangeRequest,
        _: &AccessCodeSetId,
        _: &AccessCodeKey,
    ) -> Answer<FreeCodeOutcome> {
        refuse_write("access_code")
    }

    async fn give_back_reservations(&self, _: &[u64]) -> Answer<()> {
        refuse_write("access_code_reservation")
    }

    async fn use_access_codes(&self, _: &[AccessCodeUse]) -> Answer<Vec<AccessCodeVerdict>> {
        refuse_write("access_code")
    }
}

#[async_trait]
impl ReceiverStore for MemoryStore {
    async fn receivers(&self) -> Answer<Vec<ReceiverRow>> {
        Ok(Vec::new())
    }

    async fn put_receiver(&self, _: &ReceiverRow, _: &str) -> Answer<Option<Box<str>>> {
        refuse_write("receiver")
    }

    async fn save_progress(&self, _: (&ReceiverId, u64), _: &str, _: &[DeliveryRow]) -> Answer<bool> {
        refuse_write("receiver")
    }

    async fn list_deliveries(
        &self,
        _: &ReceiverId,
        _: DeliveryState,
        _: Option<&DeliveryRow>,
        _: usize,
    ) -> Answer<Vec<DeliveryRow>> {
        Ok(Vec::new())
    }
}

#[async_trait]
impl SealStore for MemoryStore {
    /// Without heads, a node makes no digest.
    async fn journal_heads(
        &self,
        _: UnixMillis,
        _: Option<&PerformanceId>,
        _: usize,
    ) -> Answer<JournalHeads> {
        Ok(JournalHeads { heads: Vec::new(), last: None })
    }

    async fn journal_hash(&self, _: &PerformanceId, _: Sequence) -> Answer<Option<Hash>> {
        Ok(None)
    }

    async fn add_seal(&self, _: &Seal, _: &[JournalHead]) -> Answer<bool> {
        refuse_write("journal_seal")
    }

    async fn last_seal(&self) -> Answer<Option<Seal>> {
        Ok(None)
    }

    async fn seals(&self, _: u64, _: usize) -> Answer<Vec<(Seal, Vec<JournalHead>)>> {
        Ok(Vec::new())
    }
}

#[async_trait]
impl ShowStore for MemoryStore {
    async fn change_show(&self, _: &ShowChange) -> Answer<ChangeOutcome> {
        refuse_write("show")
    }

    async fn show(&self, _: &ShowId) -> Answer<Option<ShowRow>> {
        Ok(None)
    }

    async fn is_show_id_taken(&self, _: &ShowId) -> Answer<bool> {
        Ok(false)
    }

    async fn put_listed_sales(&self, _: &[ListedSaleRow], _: UnixMillis) -> Answer<()> {
        refuse_write("listed_sale")
    }

    async fn last_listing_change(&self) -> Answer<u64> {
        Ok(0)
    }

    async fn count_venue_changes(&self) -> Answer<u64> {
        Ok(0)
    }

    async fn changed_shows(&self, _: &ListingCursor, _: usize) -> Answer<Vec<(ListingCursor, ShowRow)>> {
        Ok(Vec::new())
    }

    async fn changed_sales(
        &self,
        _: &ListingCursor,
        _: usize,
    ) -> Answer<Vec<(ListingCursor, ListedSaleRow)>> {
        Ok(Vec::new())
    }

    async fn count_seats_of_orders(&self, _: &PerformanceId) -> Answer<u64> {
        Ok(0)
    }
}
