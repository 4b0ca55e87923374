//! Runs the jobs that issue coupons to many members, and requires their counts and exactly one coupon for each member.

use anyhow::Result;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::issue_coupons_request::Audience;
use earlybird_proto::{names, v1};

use super::Client;
use crate::methods::message;

/// 2027 has no leap day, so the first two are celebrated together.
const BIRTH_DATES: [&str; 3] = ["1999-02-28", "2004-02-29", "1999-03-01"];

impl Client {
    pub(super) async fn drill_jobs(&self) -> Result<()> {
        let (id, birthday) = (self.draw_spare_id(), self.dice.roll(0.6));
        let draw_member = |number| {
            let grade = self.dice.pick(&[id.clone(), String::new()]);
            message!(Member {
                member_id: format!("{id}-{number}"),
                grade,
                birth_date: self.dice.text(&BIRTH_DATES)
            })
        };
        let members: Vec<v1::Member> = (0..self.dice.between(1..=9)).map(draw_member).collect();
        self.demand(v1::ImportMembersRequest { members: members.clone() }).await?;
        let discount = Some(Discount::AmountMinor(500));
        let campaign = Some(message!(Campaign {
            display_name: "Spare".into(),
            discount,
            currency_code: "KRW".into(),
            valid_days: 90,
            // The clock of the job's node may be behind that of this call's.
            open_time: Some(prost_types::Timestamp {
                seconds: self.world().unix_ms() / 1_000 - 60,
                nanos: 0
            }),
            birthday
        }));
        self.demand(message!(CreateCampaignRequest {
            campaign_id: id.clone(),
            campaign,
            request_id: self.dice.uuid()
        }))
        .await?;
        let is_served = |member: &v1::Member| {
            if birthday { member.birth_date != BIRTH_DATES[2] } else { member.grade == id }
        };
        let others = if birthday { self.count_leaplings() } else { 0 };
        let count = members.iter().filter(|member| is_served(member)).count() as u64;
        // A second job for one birthday finds that everyone has a coupon.
        for _ in 0..=u32::from(birthday) {
            let (campaign, request_id) = (names::of_campaign(&id), self.dice.uuid());
            let job = if birthday {
                let arguments =
                    [("campaign".into(), id.clone()), ("date".into(), "2027-02-28".into())].into();
                self.demand(v1::StartJobRequest { kind: "birthday".into(), arguments, request_id }).await?
            } else {
                self.demand(v1::IssueCouponsRequest {
                    campaign,
                    audience: Some(Audience::Grade(id.clone())),
                    request_id,
                })
                .await?
            };
            let is_done = |job: &v1::Job| {
                job.state() == v1::job::State::Succeeded
                    && job.total == Some(job.done)
                    && (count..=count + others).contains(&job.done)
                    && job.node.is_empty()
            };
            self.demand_soon(v1::GetJobRequest { name: job.name }, is_done).await?;
        }
        for member in &members {
            let has_coupon = |list: &v1::ListCouponsResponse| {
                list.coupons.iter().filter(|coupon| coupon.campaign == names::of_campaign(&id)).count()
                    == usize::from(is_served(member))
            };
            self.demand_such(
                message!(ListCouponsRequest { member_id: member.member_id.clone() }),
                has_coupon,
            )
            .await?;
        }
        Ok(())
    }

    /// The buyers of the sale who were born on a leap day. Some of them may be erased by now.
    fn count_leaplings(&self) -> u64 {
        let calls = &self.told.lock().calls;
        let first = calls.iter().find_map(|call| {
            if let crate::methods::Request::ImportMembers(sent) = &*call.request { Some(sent) } else { None }
        });
        first.map_or(0, |sent| {
            sent.members.iter().filter(|member| member.birth_date == BIRTH_DATES[1]).count() as u64
        })
    }
}
