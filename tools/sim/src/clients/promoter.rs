//! The marketing desk: campaigns, coupons, access codes and members.

use earlybird_proto::v1::issue_coupons_request::Audience;
use earlybird_proto::{Reason, v1};

use super::caller::{Client, Gone, Step};
use super::organiser::write_mask;
use crate::methods::message;
use crate::model::{last_segment, wire_time};
use crate::sale::CODE_SET;

#[derive(Clone, Copy, Debug)]
enum PromotionChore {
    IssueCoupon,
    IssueToMany,
    RevokeCoupon,
    UpdateCampaign,
    EndCampaign,
    ReadCampaign,
    StartCouponJob,
    RedeemCode,
    FreeCode,
    RevokeCode,
    ChangeMember,
}

impl Client {
    pub(super) async fn promote(&self) -> Step {
        use PromotionChore::*;
        let chores = [
            (IssueCoupon, 16),
            (IssueToMany, 8),
            (RevokeCoupon, 8),
            (UpdateCampaign, 8),
            (EndCampaign, 3),
            (ReadCampaign, 8),
            (StartCouponJob, 5),
            (RedeemCode, 10),
            (FreeCode, 7),
            (RevokeCode, 3),
            (ChangeMember, 5),
        ];
        let campaign =
            || self.dice.pick_any(&self.sale.campaigns).filter(|campaign| !campaign.birthday).ok_or(Gone);
        let (code, buyer) = (
            || self.dice.pick_any(&self.sale.codes).map(|code| code.code).ok_or(Gone),
            self.dice.pick(&self.sale.buyers),
        );
        let (request_id, parent) = (self.dice.uuid(), CODE_SET.to_owned());
        match self.dice.pick_habit(&chores).ok_or(Gone)? {
            IssueCoupon => drop(
                self.insist(v1::IssueCouponRequest {
                    campaign: campaign()?.name,
                    member_id: buyer,
                    request_id,
                })
                .await?,
            ),
            IssueToMany => {
                let members =
                    Audience::Members(v1::MemberList { member_ids: self.sale.buyers[..4].to_vec() });
                let audience =
                    Some(self.dice.pick(&[members, Audience::Grade("vip".into()), Audience::Everyone(true)]));
                let job = self
                    .obtain(v1::IssueCouponsRequest { campaign: campaign()?.name, audience, request_id })
                    .await?;
                self.follow_job(job).await?;
            }
            RevokeCoupon => {
                let name = self.dice.pick_any(&self.board.lock().coupons).ok_or(Gone)?.name;
                self.insist(v1::RevokeCouponRequest { name: name.clone(), request_id }).await?.ok();
                self.ask(v1::GetCouponRequest { name }).await?.ok();
            }
            UpdateCampaign => self.update_campaign(campaign()?.name).await?,
            EndCampaign => {
                let end_time = wire_time(self.now_ms() + self.dice.between(0..=3_000));
                let told = self
                    .obtain(v1::EndCampaignRequest { name: campaign()?.name, end_time, request_id })
                    .await?;
                self.expect(told.end_time == end_time, || {
                    format!("I8: a campaign ends at another time than was asked for: {told:?}")
                });
            }
            ReadCampaign => {
                self.ask(v1::GetCampaignRequest { name: campaign()?.name }).await?.ok();
                self.ask(message!(ListCouponsRequest { member_id: buyer })).await?.ok();
            }
            StartCouponJob => {
                let birthday = self
                    .sale
                    .campaigns
                    .iter()
                    .find(|campaign| campaign.birthday)
                    .filter(|_| self.dice.roll(0.7));
                let arguments = birthday.into_iter().flat_map(|campaign| {
                    [("campaign", last_segment(&campaign.name)), ("date", "2027-01-15")]
                });
                let (kind, arguments) = (
                    birthday.map_or("coupon-expiry", |_| "birthday").into(),
                    arguments.map(|(key, value)| (key.into(), value.into())).collect(),
                );
                let job = self.obtain(v1::StartJobRequest { kind, arguments, request_id }).await?;
                self.follow_job(job).await?;
            }
            RedeemCode => drop(
                self.insist(v1::RedeemAccessCodeRequest {
                    performance: self.target(),
                    buyer_id: buyer,
                    code: code()?,
                })
                .await?,
            ),
            FreeCode => {
                drop(self.insist(v1::FreeAccessCodeRequest { parent, code: code()?, request_id }).await?)
            }
            RevokeCode => drop(self.insist(v1::RevokeAccessCodeRequest { parent, code: code()? }).await?),
            ChangeMember => self.change_member().await?,
        }
        Ok(())
    }

    async fn follow_job(&self, job: v1::Job) -> Step {
        self.think().await?;
        let name = job.name.clone();
        let answer = if self.dice.roll(0.25) {
            self.insist(v1::CancelJobRequest { name }).await?
        } else {
            self.insist(v1::GetJobRequest { name }).await?
        };
        self.expect(
            answer.as_ref().is_ok_and(|told| (&told.kind, told.create_time) == (&job.kind, job.create_time)),
            || format!("jobs: {job:?} has become {answer:?}"),
        );
        Ok(())
    }

    async fn update_campaign(&self, name: String) -> Step {
        let etag = self.obtain(v1::GetCampaignRequest { name: name.clone() }).await?.etag;
        let (stock, per_member_max) = (self.dice.pick(&[None, Some(2), Some(6)]), 1 + self.dice.below(3));
        let (campaign, update_mask) = (
            Some(message!(Campaign { name, stock, per_member_max, etag })),
            write_mask(&["stock", "per_member_max"]),
        );
        let told = self
            .obtain(v1::UpdateCampaignRequest { campaign, update_mask, request_id: self.dice.uuid() })
            .await?;
        let is_updated = (told.stock, told.per_member_max) == (stock, per_member_max)
            && stock.is_none_or(|stock| told.issued <= stock);
        self.expect(is_updated, || format!("I14: a campaign is not updated as was asked for: {told:?}"));
        Ok(())
    }

    /// The member is no buyer, so that the checks know every buyer's grade.
    async fn change_member(&self) -> Step {
        let member = message!(Member {
            member_id: self.dice.uuid(),
            grade: " Gold".into(),
            birth_date: "1999-12-31".into()
        });
        let wrong = message!(Member {
            member_id: "wrong date".into(),
            birth_date: self.dice.text(&["1999-02-30", "31.12.1999"])
        });
        let (member_id, members) = (
            member.member_id.clone(),
            vec![v1::Member { grade: String::new(), ..member.clone() }, wrong, member],
        );
        let progress = self.obtain(v1::ImportMembersRequest { members }).await?;
        self.expect((progress.received, progress.rejected) == (3, 1), || {
            format!("members: an import counts {progress:?}")
        });
        let told = self.insist(v1::GetMemberRequest { member_id: member_id.clone() }).await?;
        self.expect(
            told.as_ref().is_ok_and(|told| (&*told.grade, &*told.birth_date) == ("gold", "1999-12-31")),
            || format!("members: an import has stored {told:?}"),
        );
        self.obtain(v1::DeleteMemberRequest { member_id: member_id.clone() }).await?;
        let told = self.insist(v1::GetMemberRequest { member_id }).await?;
        let is_gone = told.as_ref().is_err_and(|failure| failure.reason == Reason::MemberNotFound);
        self.expect(is_gone || self.sale.profile.has_faults, || {
            format!("members: a deleted member is {told:?}")
        });
        Ok(())
    }
}
