//! Takes a ballot through its stages, and requires its figures and what each applicant is told.

use anyhow::{Context as _, Result, ensure};
use earlybird_proto::v1::application::State as Outcome;
use earlybird_proto::v1::ballot_status::State;
use earlybird_proto::v1::mail_message::Kind;
use earlybird_proto::{Reason, v1};

use super::Client;
use crate::clients::organiser::write_mask;
use crate::mail_server::address_of;
use crate::methods::message;
use crate::model::{wire_span, wire_time};
use crate::world::DAY_MS;

const SEATS: u32 = 4;
/// Longer than a node keeps its copy of a ballot.
const CACHED_MS: u64 = 1_500;

impl Client {
    pub(super) async fn drill_ballots(&self) -> Result<()> {
        if !self.has_true_clock() {
            return Ok(());
        }
        let (ballot, known) = (self.open_spare_ballot().await?, self.count_letters());
        let (name, date) = (&ballot.name, &ballot.performances[0]);
        let mut applications = Vec::new();
        for _ in 0..self.dice.between(2..=6) {
            applications.push(self.apply_to(&ballot).await?);
        }
        let gone = applications.remove(0);
        let withdraw = v1::WithdrawApplicationRequest { ballot: name.clone(), buyer_id: gone.buyer_id };
        self.demand_such(withdraw, |told| told.state() == Outcome::Withdrawn && told.seats == 0).await?;
        let wanted = applications.iter().map(|told| u64::from(told.seats)).sum();
        let has_demand = |status: &v1::BallotStatus| {
            let options =
                status.options.iter().map(|told| (told.seats, told.first_choice_seats, told.requested_seats));
            status.applications == applications.len() as u64 && options.eq([(SEATS, wanted, wanted)])
        };
        self.await_ballot(name, State::Open, has_demand).await?;

        self.update_ballot(name, "close_time", wire_time(self.now_ms() + 3_000)).await?;
        let drawn = self.await_ballot(name, State::Drawn, has_demand).await?;
        let mut winners = Vec::new();
        for v1::Application { buyer_id, receipt, .. } in &applications {
            let get = v1::GetApplicationRequest { ballot: name.clone(), buyer_id: buyer_id.clone() };
            let told =
                self.demand_soon(get, |told| matches!(told.state(), Outcome::Won | Outcome::Waiting)).await?;
            ensure!(
                told.receipt == *receipt && told.wins.is_empty() != (told.state() == Outcome::Won),
                "{told:?}"
            );
            winners.extend((!told.wins.is_empty()).then_some(told));
        }
        let won_seats = winners.iter().map(|told| u64::from(told.seats)).sum();
        let round = v1::BallotRound { supply: SEATS.into(), winners: winners.len() as u32, won_seats };
        ensure!(
            drawn.rounds == [round] && drawn.list_digest.len() == 64,
            "{winners:?} have won, but {drawn:?}"
        );
        let payer = &winners[0];
        let holds = v1::ListHoldsRequest { parent: date.clone(), buyer_id: payer.buyer_id.clone() };
        let hold = self.demand(holds).await?.holds.pop().context("a winner has no hold")?;
        if self.sale.profile.has_mail {
            let letter = self.await_letter(known, Kind::BallotWon, &address_of(&payer.buyer_id)).await?;
            ensure!(letter.seats.len() == hold.seats.len(), "the winner of {hold:?} gets {letter:?}");
        }
        self.demand(self.draft_payment(&hold, "")).await?;

        let is_settled = |status: &v1::BallotStatus| {
            let options = status
                .options
                .iter()
                .map(|told| (told.won_seats.into(), told.paid_seats, told.leftover_seats));
            let won_seats: u64 = status.rounds.iter().map(|round| round.won_seats).sum();
            options.eq([(won_seats, payer.seats, SEATS - payer.seats)]) && status.next_time.is_none()
        };
        self.await_ballot(name, State::Finished, is_settled).await?;
        let mut receipts = Vec::from_iter(applications.iter().map(|told| told.receipt).chain([gone.receipt]));
        receipts.sort_unstable();
        self.require_receipts(name, &receipts).await?;
        for unfinished_only in [false, true] {
            let is_listed =
                |list: &v1::ListBallotsResponse| list.ballots.iter().any(|told| told.name == *name);
            self.demand_soon(message!(ListBallotsRequest { unfinished_only }), |list| {
                is_listed(list) != unfinished_only
            })
            .await?;
        }
        Ok(())
    }

    async fn open_spare_ballot(&self) -> Result<v1::Ballot> {
        let mut terms = self.draft_spare_terms(SEATS, self.now_ms() - DAY_MS).await?;
        terms.allotments = vec![message!(Allotment { id: "fans".into(), seats: (0..SEATS).collect() })];
        let ballot = message!(Ballot {
            display_name: "Spare".into(),
            performances: vec![self.create_spare(terms).await?.name],
            allotment: "fans".into(),
            open_time: wire_time(self.now_ms() + DAY_MS / 4),
            close_time: wire_time(self.now_ms() + DAY_MS / 2),
            grades: vec!["fan".into()],
            rounds: 2,
            pay_within: wire_span(6_000),
        });
        let create = |ballot| {
            message!(CreateBallotRequest {
                name: format!("ballots/{}", self.draw_spare_id()),
                ballot: Some(ballot)
            })
        };
        for invalid in [
            v1::Ballot { close_time: ballot.open_time, ..ballot.clone() },
            v1::Ballot { draw_time: ballot.open_time, ..ballot.clone() },
            v1::Ballot { allotment: "press".into(), ..ballot.clone() },
            v1::Ballot { seats_max: 100, ..ballot.clone() },
        ] {
            self.demand_refusal(create(invalid), Reason::InvalidField).await?;
        }
        let created = self.demand(create(ballot.clone())).await?;
        self.demand_refusal(create(ballot), Reason::InvalidField).await?;
        self.await_ballot(&created.name, State::Scheduled, |status| status.next_time == created.close_time)
            .await?;
        self.demand_refusal(self.draft_application(&created), Reason::BallotClosed).await?;
        self.update_ballot(&created.name, "open_time", None).await?;
        self.pause(CACHED_MS..=CACHED_MS).await;
        let update_mask = write_mask(&["grades"]);
        let change = message!(UpdateBallotRequest {
            name: created.name.clone(),
            ballot: Some(message!(Ballot {})),
            update_mask
        });
        self.demand_refusal(change, Reason::InvalidField).await?;
        Ok(created)
    }

    async fn update_ballot(
        &self,
        name: &str,
        field: &str,
        time: Option<prost_types::Timestamp>,
    ) -> Result<()> {
        let ballot = Some(message!(Ballot { open_time: time, close_time: time }));
        self.demand(message!(UpdateBallotRequest {
            name: name.into(),
            ballot,
            update_mask: write_mask(&[field])
        }))
        .await
        .map(drop)
    }

    fn draft_application(&self, ballot: &v1::Ballot) -> v1::ApplyRequest {
        let choice =
            v1::BallotChoice { performance: ballot.performances[0].clone(), category: "Only".into() };
        let (buyer_id, seats) = (self.draw_spare_id(), 1 + self.dice.below(2));
        v1::ApplyRequest {
            ballot: ballot.name.clone(),
            buyer_id,
            seats,
            choices: vec![choice],
            grade: "fan".into(),
        }
    }

    async fn apply_to(&self, ballot: &v1::Ballot) -> Result<v1::Application> {
        let apply = self.draft_application(ballot);
        let contact =
            Some(message!(Contact { buyer_id: apply.buyer_id.clone(), email: address_of(&apply.buyer_id) }));
        self.demand(message!(UpdateContactRequest { contact })).await?;
        let is_stored = |told: &v1::Application| {
            (told.seats, &told.choices, told.state()) == (apply.seats, &apply.choices, Outcome::Pending)
        };
        self.demand_such(apply.clone(), is_stored).await
    }

    async fn await_ballot(
        &self,
        name: &str,
        state: State,
        fits: impl Fn(&v1::BallotStatus) -> bool,
    ) -> Result<v1::BallotStatus> {
        let get = v1::GetBallotRequest { name: name.into(), with_payments: true };
        let has_status = |ballot: &v1::Ballot| {
            ballot.status.as_ref().is_some_and(|status| status.state() == state && fits(status))
        };
        Ok(self.demand_soon(get, has_status).await?.status.unwrap_or_default())
    }

    async fn require_receipts(&self, ballot: &str, receipts: &[u64]) -> Result<()> {
        let (mut list, mut listed) =
            (message!(ListApplicationsRequest { ballot: ballot.into(), page_size: 2 }), Vec::new());
        while listed.len() <= receipts.len() {
            let page = self.demand(list.clone()).await?;
            listed.extend(page.applications.iter().map(|told| told.receipt));
            list.page_token = page.next_page_token;
            if list.page_token.is_empty() {
                break;
            }
        }
        ensure!(listed == receipts, "{ballot} lists {listed:?} instead of {receipts:?}");
        Ok(())
    }
}
