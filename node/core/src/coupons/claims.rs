//! Issues coupons to the members who claim them, many in one transaction.
//!
//! ```text
//!  claim ──► queue (bounded) ──► batch: all that wait, up to 1,024 ──► one transaction for each campaign ──► replies
//!             └ full: OVERLOADED at once
//! ```
//!
//! All claims of a campaign change the same row. One by one, each would wait for that row's lock and for a commit of its
//! own; in a batch they share both.

use std::collections::{BTreeMap, HashMap};

use earlybird_persistence::{
    BuyerId, CampaignId, CouponRow, Fingerprint, IssueBatch, IssueOutcome, IssueWish, RequestId, StoreError,
    UnixMillis,
};
use futures::future::join_all;
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};

use super::old_campaigns::HOW_TO_ALLOW_CLAIMS;
use super::{ClaimableBy, Coupons, Terms, decode_terms};
use crate::runtime::time::to_store;

const BATCH_MAX: usize = 1_024;

#[derive(Debug, thiserror::Error)]
pub enum IssueError {
    #[error("no such campaign")]
    CampaignNotFound,
    /// The campaign does not let the member claim, with the reason.
    #[error("{0}")]
    NotClaimable(String),
    #[error("the campaign has no coupons left")]
    OutOfStock,
    #[error("the member has reached the campaign's limit of coupons per member")]
    LimitReached,
    #[error("the campaign has not begun")]
    NotOpen { opens_at: UnixMillis },
    #[error("the campaign has ended")]
    Ended,
    #[error("the request id was used before for another request")]
    RequestIdReused,
    /// The queue is full, and nothing was done.
    #[error("too many claims are waiting")]
    Overloaded,
    /// The store does not answer, so the coupon may have been issued.
    #[error("the store does not answer")]
    Unavailable,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ClaimKind {
    /// The member has named the campaign, which is not enough for a campaign with a promo code.
    Named,
    /// The member has typed the campaign's promo code, which [`Coupons::find_promo_code`] has found. A member who has an
    /// unused coupon of it gets that one again.
    Typed,
    /// An administrator may issue coupons of every campaign to every member.
    Granted,
}

struct QueuedClaim {
    campaign: CampaignId,
    member: BuyerId,
    request: (RequestId, Fingerprint),
    /// Who asks for it, as readers of changes are told.
    by: Box<str>,
    kind: ClaimKind,
    reply: oneshot::Sender<Result<CouponRow, IssueError>>,
}

/// Claims that wait for the next batch.
pub(crate) struct ClaimQueue {
    sender: mpsc::Sender<QueuedClaim>,
    /// Taken by [`Coupons::decide_claims`].
    receiver: Mutex<Option<mpsc::Receiver<QueuedClaim>>>,
}

impl ClaimQueue {
    pub(super) fn new(waiting_max: usize) -> Self {
        let (sender, receiver) = mpsc::channel(waiting_max.max(1));
        Self { sender, receiver: Mutex::new(Some(receiver)) }
    }
}

impl Coupons {
    /// Issues a coupon to a member who claims it, if the campaign lets them and while its stock lasts, once for each request
    /// id (I8). A caller who stops waiting before the claim is in a batch gets none.
    ///
    /// # Errors
    /// See [`IssueError`].
    pub async fn claim_coupon(
        &self,
        campaign: CampaignId,
        member: BuyerId,
        request: (RequestId, Fingerprint),
        by: &str,
        kind: ClaimKind,
    ) -> Result<CouponRow, IssueError> {
        let (reply, answer) = oneshot::channel();
        let claim = QueuedClaim { campaign, member, request, by: by.into(), kind, reply };
        self.claims.sender.try_send(claim).map_err(|_| IssueError::Overloaded)?;
        answer.await.unwrap_or(Err(IssueError::Unavailable))
    }

    /// Decides claims until it is dropped. Call it once: a second call returns immediately.
    pub async fn decide_claims(&self) {
        let taken = self.claims.receiver.lock().take();
        let Some(mut waiting) = taken else { return };
        if !self.config.claimable_by_default
            && let Err(error) = self.warn_of_old_campaigns().await
        {
            tracing::debug!(%error, "cannot look for campaigns of earlier releases");
        }
        let mut batch = Vec::with_capacity(BATCH_MAX);
        while waiting.recv_many(&mut batch, BATCH_MAX).await > 0 {
            let mut by_campaign: BTreeMap<CampaignId, Vec<QueuedClaim>> = BTreeMap::new();
            // Callers who have stopped waiting get no coupon.
            for claim in batch.drain(..).filter(|claim| !claim.reply.is_closed()) {
                by_campaign.entry(claim.campaign.clone()).or_default().push(claim);
            }
            let batches =
                by_campaign.into_iter().map(|(campaign, claims)| self.decide_batch(campaign, claims));
            join_all(batches).await;
        }
    }

    async fn decide_batch(&self, campaign: CampaignId, claims: Vec<QueuedClaim>) {
        let outcomes = self.issue_batch(campaign, &claims).await;
        let outcomes = outcomes.unwrap_or_else(|error| {
            tracing::debug!(%error, "cannot issue coupons");
            claims.iter().map(|_| Err(IssueError::Unavailable)).collect()
        });
        for (claim, outcome) in claims.into_iter().zip(outcomes) {
            // The caller may have stopped waiting meanwhile. The coupon is issued all the same, and listed as theirs.
            drop(claim.reply.send(outcome));
        }
    }

    async fn issue_batch(
        &self,
        campaign: CampaignId,
        claims: &[QueuedClaim],
    ) -> Result<Vec<Result<CouponRow, IssueError>>, StoreError> {
        let Some(row) = self.store.campaign(&campaign).await? else {
            return Ok(claims.iter().map(|_| Err(IssueError::CampaignNotFound)).collect());
        };
        let (mut terms, is_birthday) = (decode_terms(&row)?, row.campaign.is_birthday);
        if self.config.claimable_by_default && terms.claimable_by == ClaimableBy::Nobody && !is_birthday {
            terms.claimable_by = ClaimableBy::Everyone;
        }
        let grades = self.grades_of_claimants(&terms, claims).await?;
        let now = to_store(self.clock.now());
        let is_out_of_orders = self.is_out_of_orders(&campaign, &terms).await?;
        let lacks_code = |claim: &QueuedClaim| claim.kind == ClaimKind::Named && terms.promo_code.is_some();
        let wishes = claims.iter().map(|claim| IssueWish {
            member: claim.member.clone(),
            // A member has one coupon for each occasion, so every claim needs an occasion of its own.
            occasion: uuid::Uuid::from_bytes(claim.request.0.0).to_string().into(),
            request: Some(claim.request),
            by: claim.by.clone(),
            expires_at: terms.expires_at(now),
            is_allowed: claim.kind == ClaimKind::Granted
                || (!lacks_code(claim)
                    && !is_out_of_orders
                    && terms.claimable_by.includes(grades.get(&claim.member).map(|grade| &**grade))),
            reuses_unused: claim.kind == ClaimKind::Typed,
        });
        let batch = IssueBatch { campaign, wishes: wishes.collect(), now, due_at: now };
        let outcomes = self.store.issue_coupons(&batch).await?;
        metrics::histogram!("earlybird_coupon_claims_entries").record(claims.len() as f64);
        let read = |(outcome, claim)| match outcome {
            IssueOutcome::NotAllowed if lacks_code(claim) => Err(IssueError::NotClaimable(
                "coupons of this campaign can be claimed only with its promo_code".to_owned(),
            )),
            IssueOutcome::NotAllowed if is_out_of_orders => Err(IssueError::OutOfStock),
            outcome => read_outcome(outcome, &terms, is_birthday),
        };
        Ok(outcomes.into_iter().zip(claims).map(read).collect())
    }

    /// The grades of the members who claim, where the campaign asks for them. They are read from the store, not from the
    /// claims, so nobody can give themselves one.
    async fn grades_of_claimants(
        &self,
        terms: &Terms,
        claims: &[QueuedClaim],
    ) -> Result<HashMap<BuyerId, Box<str>>, StoreError> {
        if !matches!(terms.claimable_by, ClaimableBy::Grades(_)) {
            return Ok(HashMap::new());
        }
        let members: Vec<BuyerId> = claims.iter().map(|claim| claim.member.clone()).collect();
        let found = self.store.grades_of(&members).await?;
        Ok(found.into_iter().filter_map(|(member, grade)| Some((member, grade?))).collect())
    }
}

fn read_outcome(outcome: IssueOutcome, terms: &Terms, is_birthday: bool) -> Result<CouponRow, IssueError> {
    match outcome {
        IssueOutcome::Issued(row) | IssueOutcome::Repeated(row) => Ok(*row),
        IssueOutcome::RequestIdReused => Err(IssueError::RequestIdReused),
        IssueOutcome::NotAllowed => Err(IssueError::NotClaimable(match terms.claimable_by {
            ClaimableBy::Grades(_) => {
                "only members of certain grades may claim coupons of this campaign".to_owned()
            }
            _ if is_birthday => {
                "coupons of a birthday campaign cannot be claimed; members get one on their birthday"
                    .to_owned()
            }
            ClaimableBy::Nobody | ClaimableBy::Everyone => {
                format!("coupons of this campaign cannot be claimed; to allow claims, {HOW_TO_ALLOW_CLAIMS}")
            }
        })),
        IssueOutcome::LimitReached => Err(IssueError::LimitReached),
        IssueOutcome::OutOfStock => Err(IssueError::OutOfStock),
        IssueOutcome::NotOpen { opens_at } => Err(IssueError::NotOpen { opens_at }),
        IssueOutcome::Ended => Err(IssueError::Ended),
        IssueOutcome::NoCampaign => Err(IssueError::CampaignNotFound),
    }
}
