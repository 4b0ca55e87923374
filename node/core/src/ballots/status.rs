//! Shows ballots with their figures.

use std::sync::Arc;
use std::time::Duration;

use data_encoding::HEXLOWER;
use earlybird_draw::ballot::Application;
use earlybird_persistence::{BallotStore, PAGE_ROWS_MAX, StoreError, UnixMillis};
use earlybird_proto::time::timestamp;
use earlybird_proto::v1::{self, ballot_status::State};
use tokio::time::{Instant, timeout};

use super::Ballots;
use super::cache::BallotView;
use super::error::BallotError;
use super::record::read_list_page;
use super::stored::{BallotDemand, BallotStage, StoredBallot, StoredRound, id_in};

/// A count of the applications serves so many times as long as it took, so counting takes a small share of the store's time.
const COUNT_SERVES_FOR: u32 = 50;
/// After this, a caller gets the count before.
const COUNT_AWAITED_FOR: Duration = Duration::from_millis(500);

impl BallotDemand {
    pub(super) fn new(options: usize) -> Self {
        Self { applications: 0, first_choice: vec![0; options], any_choice: vec![0; options] }
    }

    pub(super) fn add_application(&mut self, application: &Application) {
        self.applications += 1;
        self.first_choice[usize::from(application.choices()[0])] += u64::from(application.seats);
        for &option in application.choices() {
            self.any_choice[usize::from(option)] += u64::from(application.seats);
        }
    }
}

impl Ballots {
    /// # Errors
    /// There is no such ballot, or the store does not answer.
    pub async fn get(&self, id: &str) -> Result<v1::Ballot, BallotError> {
        let view = self.read_view(id).await?;
        let demand = match &view.ballot.body.demand {
            Some(demand) => demand.clone(),
            None => self.find_demand(&view).await?,
        };
        let mut ballot = self.describe(&view.ballot);
        let status = ballot.status.get_or_insert_default();
        (status.applications, status.options) = (demand.applications, describe_options(&view, &demand));
        Ok(ballot)
    }

    /// The ballots from `first` on whose ids begin with `prefix`, without their options.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn list(
        &self,
        (prefix, first): (&str, &str),
        unfinished_only: bool,
        limit: usize,
    ) -> Result<Vec<v1::Ballot>, BallotError> {
        let rows = self
            .parts
            .store
            .ballots(first.max(prefix), unfinished_only.then_some(UnixMillis(u64::MAX)), limit)
            .await?;
        rows.into_iter()
            .filter(|row| row.id.starts_with(prefix))
            .map(|row| Ok(self.describe(&StoredBallot::decode(row)?)))
            .collect()
    }

    /// A ballot as the store has it now, without its options, and whether it has changed since its creation.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find(&self, id: &str) -> Result<Option<(v1::Ballot, bool)>, BallotError> {
        match StoredBallot::read(&*self.parts.store, id).await {
            Err(BallotError::NotFound) => Ok(None),
            found => found.map(|ballot| Some((self.describe(&ballot), ballot.version > 1))),
        }
    }

    /// The ballots that are neither finished nor cancelled, without their options.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn list_unfinished(&self) -> Result<Vec<v1::Ballot>, BallotError> {
        let mut ballots = self.list(("", ""), true, PAGE_ROWS_MAX).await?;
        ballots
            .retain(|ballot| ballot.status.as_ref().is_some_and(|status| status.state() != State::Cancelled));
        Ok(ballots)
    }

    /// The dates of a ballot that are not drafts. Without any, the ballot does not exist for buyers.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn list_published_dates(&self, ballot: &v1::Ballot) -> Result<Vec<String>, BallotError> {
        let mut published = Vec::new();
        for name in &ballot.performances {
            if !self.parts.catalog.is_draft(&id_in(name).into()).await? {
                published.push(name.clone());
            }
        }
        Ok(published)
    }

    /// # Errors
    /// The ballot has no published date, or a choice names another date.
    pub async fn require_published(&self, id: &str, choices: &[v1::BallotChoice]) -> Result<(), BallotError> {
        let view = self.read_view(id).await?;
        let published = self.list_published_dates(&view.ballot.body.settings).await?;
        if published.is_empty() {
            return Err(BallotError::NotFound);
        }
        match choices.iter().position(|choice| !published.contains(&choice.performance)) {
            Some(index) => Err(BallotError::unknown_date(index)),
            None => Ok(()),
        }
    }

    /// Whether a date of the ballot is a draft.
    ///
    /// # Errors
    /// There is no such ballot, or the store does not answer.
    pub async fn has_draft(&self, id: &str) -> Result<bool, BallotError> {
        let view = self.read_view(id).await?;
        let ballot = &view.ballot.body.settings;
        Ok(self.list_published_dates(ballot).await?.len() < ballot.performances.len())
    }

    pub(super) fn describe(&self, ballot: &StoredBallot) -> v1::Ballot {
        let (body, now) = (&ballot.body, self.parts.clock.now());
        let state = match body.stage() {
            _ if body.is_cancelled => State::Cancelled,
            BallotStage::Open if now < ballot.opens_at() => State::Scheduled,
            BallotStage::Open if now < ballot.closes_at() => State::Open,
            BallotStage::Finished => State::Finished,
            _ if ballot.decided_rounds().is_empty() => State::Closed,
            _ => State::Drawn,
        };
        let sum = |seats: &[u32]| seats.iter().copied().map(u64::from).sum();
        let describe_round = |round: &StoredRound| v1::BallotRound {
            supply: sum(&round.supply),
            winners: round.winners,
            won_seats: sum(&round.won),
        };
        let status = v1::BallotStatus {
            state: state.into(),
            next_time: ballot.due_at.filter(|_| !body.is_cancelled).map(|at| timestamp(at.0)),
            applications: body.demand.as_ref().map_or(0, |demand| demand.applications),
            options: Vec::new(),
            rounds: ballot.decided_rounds().iter().map(describe_round).collect(),
            list_digest: HEXLOWER.encode(&body.list_digest),
            beacon: body.beacon.clone(),
            groups: body.groups.iter().sum(),
            groups_together: body.groups_together.iter().sum(),
            obstacle: body.obstacle.clone(),
            shop_url: String::new(),
        };
        v1::Ballot { status: Some(status), ..body.settings.clone() }
    }

    async fn find_demand(&self, view: &Arc<BallotView>) -> Result<BallotDemand, BallotError> {
        let entry = self.cache.entry_of(&view.ballot.id);
        let is_outdated = entry.demand.lock().as_ref().is_none_or(|(_, until)| *until <= Instant::now());
        if is_outdated && let Ok(counting) = Arc::clone(&entry.counting).try_lock_owned() {
            let (entry, store, view) = (Arc::clone(&entry), Arc::clone(&self.parts.store), Arc::clone(view));
            // In a task of its own, so that a long count outlives the call that began it.
            tokio::spawn(async move {
                let (began, _counting) = (Instant::now(), counting);
                if let Ok(demand) = count_demand(&*store, &view.ballot).await {
                    *entry.demand.lock() = Some((demand, began + began.elapsed() * COUNT_SERVES_FOR));
                }
            });
        }
        if is_outdated
            && timeout(COUNT_AWAITED_FOR, entry.counting.lock()).await.is_err()
            && entry.demand.lock().is_none()
        {
            drop(entry.counting.lock().await);
        }
        let demand = entry.demand.lock().as_ref().map(|(demand, _)| demand.clone());
        demand.ok_or_else(|| BallotError::Delayed("the applications cannot be counted".to_owned()))
    }
}

async fn count_demand(store: &dyn BallotStore, ballot: &StoredBallot) -> Result<BallotDemand, StoreError> {
    let (mut demand, mut after) = (BallotDemand::new(ballot.body.options.len()), Some(0));
    while let Some(receipt) = after {
        let page;
        (page, after) = read_list_page(store, ballot, receipt).await?;
        page.iter().for_each(|application| demand.add_application(application));
    }
    Ok(demand)
}

fn describe_options(
    BallotView { ballot, dates, .. }: &BallotView,
    demand: &BallotDemand,
) -> Vec<v1::BallotOption> {
    let (body, rounds) = (&ballot.body, ballot.decided_rounds());
    let options = body.options.iter().enumerate().map(|(number, option)| {
        let date = &dates[option.date as usize];
        v1::BallotOption {
            performance: body.settings.performances[option.date as usize].clone(),
            category: option.category_name.clone(),
            seats: match body.rounds.first().filter(|_| body.demand.is_some()) {
                Some(first) => first.supply[number],
                None => date.seats.get(option.category as usize).copied().unwrap_or(0),
            },
            first_choice_seats: demand.first_choice[number],
            requested_seats: demand.any_choice[number],
            won_seats: rounds.iter().map(|round| round.won[number]).sum(),
            paid_seats: 0,
            leftover_seats: body
                .released
                .get(number)
                .copied()
                .or(rounds.last().map(|round| round.supply[number] - round.won[number]))
                .unwrap_or(0),
            cancelled: date.is_cancelled,
        }
    });
    options.filter(|option| option.seats > 0 || option.requested_seats > 0).collect()
}
