//! `issue-coupons`: the job that issues a coupon of a campaign to each of many members.

use std::sync::Arc;

use async_trait::async_trait;
use earlybird_persistence::{
    BuyerId, CampaignId, CouponRow, IssueBatch, IssueOutcome, IssueWish, JobProgress, JobRow,
    MemberCouponStore, MemberFilter, MemberRow, UnixMillis,
};

use super::Coupons;
use crate::jobs::{Arguments, JobKind, Step, StepError, required_argument};
use crate::runtime::clock::Clock;
use crate::runtime::time::to_store;

/// Argument: the members themselves, one to a line.
pub const AUDIENCE_MEMBERS: &str = "members";
/// Argument: all members of this grade.
pub const AUDIENCE_GRADE: &str = "grade";
/// Argument: all members.
pub const AUDIENCE_EVERYONE: &str = "everyone";

pub(crate) struct BulkIssueJob {
    pub issuer: Issuer,
}

/// Issues coupons to members, chunk by chunk.
pub(crate) struct Issuer {
    pub store: Arc<dyn MemberCouponStore>,
    pub coupons: Arc<Coupons>,
    pub clock: Arc<Clock>,
    /// Members of one step.
    pub(crate) chunk_rows: usize,
}

#[async_trait]
impl JobKind for BulkIssueJob {
    fn name(&self) -> &'static str {
        "issue-coupons"
    }

    fn check(&self, arguments: &Arguments) -> Result<(), String> {
        let audiences = [AUDIENCE_MEMBERS, AUDIENCE_GRADE, AUDIENCE_EVERYONE];
        let given: Vec<&str> = audiences.into_iter().filter(|name| arguments.contains_key(*name)).collect();
        let [audience] = given.as_slice() else {
            return Err(format!("one of {} is required", audiences.join(", ")));
        };
        crate::jobs::expect_arguments(arguments, &["campaign", audience])
    }

    async fn do_step(&self, job: &JobRow, arguments: &Arguments) -> Result<Step, StepError> {
        let campaign = required_argument(arguments, "campaign")?;
        // A member has one coupon for each occasion. The job's id is the occasion, so a step that runs twice issues none
        // twice.
        let occasion = job.job.id.as_str();
        let before = &job.progress;
        if let Some(members) = arguments.get(AUDIENCE_MEMBERS) {
            let done = usize::try_from(before.done).unwrap_or(usize::MAX);
            let chunk: Vec<BuyerId> =
                members.lines().skip(done).take(self.issuer.chunk_rows).map(BuyerId::from).collect();
            let total = Some(members.lines().count() as u64);
            self.issuer.issue_coupons(job, campaign, occasion, &chunk, None).await?;
            let progress = JobProgress { done: before.done + chunk.len() as u64, total, ..before.clone() };
            let is_last = Some(progress.done) >= total;
            return Ok(if is_last { Step::Done(progress) } else { Step::More(progress) });
        }
        let filter = match arguments.get(AUDIENCE_GRADE) {
            Some(grade) => MemberFilter::Grade(grade.as_str().into()),
            None => MemberFilter::All,
        };
        let total = match before.total {
            Some(total) => total,
            None => self.issuer.store.count_members(&filter).await?,
        };
        let after = Some(&*before.cursor).filter(|cursor| !cursor.is_empty()).map(BuyerId::from);
        let chunk = self.issuer.store.list_members(&filter, after.as_ref(), self.issuer.chunk_rows).await?;
        let members: Vec<BuyerId> = chunk.into_iter().map(|member: MemberRow| member.id).collect();
        self.issuer.issue_coupons(job, campaign, occasion, &members, None).await?;
        let done = before.done + members.len() as u64;
        let cursor = members.last().map_or_else(|| before.cursor.clone(), |last| last.as_str().into());
        // Members may have been added since they were counted.
        let progress = JobProgress { cursor, done, total: Some(total.max(done)) };
        let is_last = members.len() < self.issuer.chunk_rows;
        Ok(if is_last { Step::Done(progress) } else { Step::More(progress) })
    }
}

impl Issuer {
    /// Issues a coupon to each of these members, except those who have one for this occasion already. `due_at` is set where they should
    /// have had them earlier: then it does not matter if the campaign's time has run out since.
    pub(crate) async fn issue_coupons(
        &self,
        job: &JobRow,
        campaign: &str,
        occasion: &str,
        members: &[BuyerId],
        due_at: Option<UnixMillis>,
    ) -> Result<Vec<CouponRow>, StepError> {
        let campaign = CampaignId::from(campaign);
        let terms = self
            .coupons
            .terms(&campaign)
            .await?
            .ok_or_else(|| StepError::Fatal(format!("there is no campaign {campaign}")))?;
        let mut coupons = Vec::new();
        if members.is_empty() {
            return Ok(coupons);
        }
        let now = to_store(self.clock.now());
        let due_at = due_at.unwrap_or(now).min(now);
        let wishes = members.iter().map(|member| IssueWish {
            member: member.clone(),
            occasion: occasion.into(),
            request: None,
            expires_at: terms.expires_at_late(due_at, now),
            is_allowed: true,
            reuses_unused: false,
            by: job.job.id.as_cause(),
        });
        let batch = IssueBatch { campaign, wishes: wishes.collect(), now, due_at };
        let refused = |why: &str| Err(StepError::Fatal(format!("campaign {}: {why}", batch.campaign)));
        for outcome in self.store.issue_coupons(&batch).await? {
            match outcome {
                IssueOutcome::Issued(coupon) | IssueOutcome::Repeated(coupon) => coupons.push(*coupon),

                // A member who has reached the campaign's limit is skipped, and the others get their coupons.
                IssueOutcome::LimitReached => {}
                IssueOutcome::OutOfStock => return refused("all coupons were issued"),
                IssueOutcome::NotOpen { .. } => return refused("it has not begun"),
                IssueOutcome::Ended => return refused("it has ended"),
                IssueOutcome::NoCampaign => return refused("it is gone"),
                IssueOutcome::RequestIdReused => return refused("a request id where there is none"),
                IssueOutcome::NotAllowed => return refused("it does not allow this"),
            }
        }
        Ok(coupons)
    }
}
