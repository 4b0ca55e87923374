//! A ballot on two small performances, whose applicants apply, withdraw and pay while the faults strike.

use earlybird_proto::v1;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::Crowd;
use super::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::model::{to_time, wire_span, wire_time};
use crate::world::DAY_MS;

const APPLICANTS: usize = 7;

impl Crowd {
    /// A failover of the store would excuse too much of what its checks require.
    pub(crate) async fn open_ballot(&self) -> anyhow::Result<()> {
        let client = self.hire("fan-club", 0);
        let dice = &client.dice;
        if self.sale.may_lose_commits || !dice.roll(0.3) {
            return Ok(());
        }
        let seats = dice.pick(&[3, 4]);
        let mut terms = client.draft_spare_terms(seats, client.now_ms() - DAY_MS).await?;
        // A refund of cash would wait for a cashier, and money has its checks elsewhere.
        terms.prices[0].amount_minor = 0;
        terms.allotments = vec![message!(Allotment { id: "fans".into(), seats: (0..seats).collect() })];
        terms.return_policy = Some(message!(ReturnPolicy { rest_max: wire_span(dice.pick(&[0, 0, 1_500])) }));
        let performances =
            vec![client.create_spare(terms.clone()).await?.name, client.create_spare(terms).await?.name];
        let mut ballot = message!(Ballot {
            display_name: "Fans".into(),
            performances,
            allotment: "fans".into(),
            close_time: wire_time(client.now_ms() + DAY_MS),
            seats_max: 3,
            rounds: 3,
            pay_within: wire_span(1_000),
        });
        if dice.roll(0.2) {
            client
                .demand(message!(CreateBallotRequest {
                    name: "ballots/draft".into(),
                    ballot: Some(ballot.clone())
                }))
                .await?;
            client.demand(v1::CancelBallotRequest { name: "ballots/draft".into() }).await?;
        }
        let name = client
            .demand(message!(CreateBallotRequest {
                name: "ballots/fans".into(),
                ballot: Some(ballot.clone())
            }))
            .await?
            .name;
        ballot.close_time = wire_time(client.now_ms() + dice.between(1_000..=3_000));
        let update_mask = Some(prost_types::FieldMask { paths: vec!["close_time".into()] });
        let ballot =
            client.demand(message!(UpdateBallotRequest { name, ballot: Some(ballot), update_mask })).await?;
        self.told.lock().ballot = Some(ballot);
        Ok(())
    }

    pub(super) fn send_applicants(&self, end: Instant, tasks: &mut JoinSet<()>) {
        let Some(ballot) = self.told.lock().ballot.clone() else { return };
        for number in 0..APPLICANTS {
            let (mut applicant, ballot) = (self.hire("applicant", 0), ballot.clone());
            (applicant.name, applicant.end) = (format!("applicant-{number}"), end);
            tasks.spawn(async move {
                while Instant::now() < end {
                    applicant.pause(0..=900).await;
                    applicant.take_part(&ballot).await.ok();
                }
            });
        }
    }
}

impl Client {
    async fn take_part(&self, ballot: &v1::Ballot) -> Step {
        let (buyer_id, mut dates) = (self.name.clone(), ballot.performances.clone());
        dates.rotate_left(self.dice.index(2));
        let closes_in_ms = to_time(ballot.close_time).unwrap_or(0).checked_sub(self.now_ms());
        if closes_in_ms.is_some() || self.dice.roll(0.05) {
            // Some arrive in the instant of the close.
            if let Some(left_ms) = closes_in_ms.filter(|left_ms| *left_ms < 900) {
                self.pause(left_ms.saturating_sub(60)..=left_ms).await;
            }
            let ballot = ballot.name.clone();
            if self.dice.roll(0.1) {
                return self.insist(v1::WithdrawApplicationRequest { ballot, buyer_id }).await.map(drop);
            }
            let choices = dates
                .into_iter()
                .take(1 + self.dice.index(2))
                .map(|performance| v1::BallotChoice { performance, category: "Only".into() });
            return self
                .insist(message!(ApplyRequest {
                    ballot,
                    buyer_id,
                    seats: 1 + self.dice.below(3),
                    choices: choices.collect()
                }))
                .await
                .map(drop);
        }
        let date = dates.swap_remove(0);
        if date == ballot.performances[0] && self.dice.roll(0.01) {
            return self
                .insist(message!(CancelPerformanceRequest { name: date, reason: "ill".into() }))
                .await
                .map(drop);
        }
        let holds =
            self.obtain(v1::ListHoldsRequest { parent: date, buyer_id: buyer_id.clone() }).await?.holds;
        let v1::Hold { name: hold, amount_minor, .. } = holds.into_iter().next().ok_or(Gone)?;
        // The winners of a date that is cancelled now take part in the next round.
        if hold.starts_with(&ballot.performances[0]) && self.dice.has_habit("cancelled dates", 0.45) {
            let name = ballot.performances[0].clone();
            return self
                .insist(message!(CancelPerformanceRequest { name, reason: "ill".into() }))
                .await
                .map(drop);
        }
        let channel = v1::SalesChannel::BoxOfficeCard.into();
        self.insist(message!(SellHoldRequest {
            hold,
            buyer_id,
            amount_minor,
            channel,
            request_id: self.dice.uuid()
        }))
        .await
        .map(drop)
    }
}
