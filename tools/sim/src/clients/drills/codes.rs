//! Takes a set of access codes through its life: the list, a code's first buyer, its freeing and its revocation.

use anyhow::{Result, ensure};
use earlybird_proto::{Reason, v1};

use super::Client;
use crate::methods::message;
use crate::world::DAY_MS;

/// Every node follows a change of a code within this time.
const FOLLOWS_WITHIN_MS: u64 = 5_000;

impl Client {
    pub(super) async fn drill_codes(&self) -> Result<()> {
        let performance =
            self.create_spare(self.draft_spare_terms(2, self.now_ms() - DAY_MS).await?).await?.name;
        let (parent, count) = (format!("accessCodeSets/{}", self.draw_spare_id()), 1 + self.dice.below(5));
        let create = message!(CreateAccessCodesRequest {
            parent: parent.clone(),
            grade: "fan".into(),
            performances: vec![performance.clone()],
            count,
            frees_when_unused: Some(false),
            request_id: self.dice.uuid()
        });
        let codes = self
            .demand_such(create.clone(), |told| told.access_codes.len() == count as usize)
            .await?
            .access_codes;
        let code = || codes[0].code.clone();
        let mut list = message!(ListAccessCodesRequest { parent: parent.clone(), page_size: 2 });
        let mut listed = Vec::new();
        for _ in codes.chunks(2) {
            let page = self.demand(list.clone()).await?;
            listed.extend(page.access_codes);
            list.page_token = page.next_page_token;
        }
        ensure!(
            listed.len() == codes.len() && codes.iter().all(|told| listed.contains(told)),
            "the set has {listed:?}"
        );
        let validate = |parent: &str| {
            let creation = v1::CreateAccessCodesRequest {
                parent: parent.into(),
                count: 0,
                codes: vec![code()],
                ..create.clone()
            };
            message!(ValidateAccessCodesRequest { creation: Some(creation) })
        };
        self.demand(validate(&parent)).await?;
        self.demand_refusal(validate("accessCodeSets/other"), Reason::CodeExists).await?;

        let redeem = |buyer: &str| v1::RedeemAccessCodeRequest {
            performance: performance.clone(),
            buyer_id: buyer.into(),
            code: code().to_lowercase(),
        };
        self.demand_such(redeem("ann"), |told| told.grade == "fan").await?;
        self.demand_refusal(redeem("bob"), Reason::AccessCodeUsed).await?;
        let free = || v1::FreeAccessCodeRequest {
            parent: parent.clone(),
            code: code(),
            request_id: self.dice.uuid(),
        };
        self.demand_such(free(), |told| told.buyers == 0).await?;
        self.pause(FOLLOWS_WITHIN_MS..=FOLLOWS_WITHIN_MS).await;
        self.demand(redeem("bob")).await?;
        self.demand_refusal(redeem("ann"), Reason::AccessCodeUsed).await?;
        let revoke = v1::RevokeAccessCodeRequest { parent: parent.clone(), code: code() };
        self.demand_such(revoke, |told| told.revoke_time.is_some() && told.buyers == 1).await?;
        self.pause(FOLLOWS_WITHIN_MS..=FOLLOWS_WITHIN_MS).await;
        self.demand_refusal(redeem("bob"), Reason::AccessCodeInvalid).await?;
        self.demand_refusal(free(), Reason::AccessCodeInvalid).await.map(drop)
    }
}
