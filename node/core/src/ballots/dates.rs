//! The steps on one date, which its owner does: lock the allotment, count it, seat winners, and release it.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    Action, BallotRequest, BallotStep, BallotWinner, CategoryIndex, HoldView, Millis, Rejection, State,
    Timestamp,
};
use earlybird_persistence::WinRow;
use futures::future::join_all;

use super::Ballots;
use super::draw::describe_news;
use super::error::BallotError;
use super::stored::{BallotStage, StoredBallot, StoredRound};
use crate::runtime::machine::Machine;
use crate::sale::directory::ActivateError;
use crate::sale::reply::Failure;
use crate::sale::shard::Shard;

const SEATED_PER_STEP: usize = 200;
const DURABLE_WITHIN: Duration = Duration::from_secs(5);
/// The least wait for a hold that is about to lapse.
const LAPSE_PAUSE: Millis = Millis(500);

/// The state of a date, as a round needs it.
#[derive(Default)]
struct DateSupply {
    /// By category; empty if the ballot can give nothing here.
    seats: Vec<u32>,
    is_cancelled: bool,
    /// When the last unpaid hold or resale delay in the allotment ends.
    settles_at: Option<Timestamp>,
}

fn delay(ballot: &StoredBallot, cause: impl std::fmt::Debug) -> BallotError {
    BallotError::Delayed(format!("{}: {cause:?}", ballot.current_performance()))
}

/// Returns the engine's refusal, if there is one.
async fn submit_step(
    (machine, shard): (&dyn Machine, &Shard),
    ballot: &StoredBallot,
    step: BallotStep,
) -> Result<Option<Rejection>, BallotError> {
    let request =
        BallotRequest { ballot: ballot.id.clone(), allotment: ballot.body.settings.allotment.clone(), step };
    let chance = earlybird_engine::Chance(machine.draw_u64());
    match shard
        .submit_and_wait(
            earlybird_engine::Command { chance, ..Action::Ballot(Box::new(request)).into() },
            None,
        )
        .await
    {
        Ok(_) => Ok(None),
        Err(Failure::Rejected(rejection)) => Ok(Some(rejection)),
        Err(failure) => Err(delay(ballot, failure)),
    }
}

/// Reads the state, and waits until no crash can take back what it showed.
async fn read_durably<T>(
    shard: &Shard,
    ballot: &StoredBallot,
    look: impl FnOnce(&State) -> T,
) -> Result<T, BallotError> {
    let (found, sequence) = shard.read_state(|state| (look(state), state.sequence()));
    shard.wait_until_durable(sequence, DURABLE_WITHIN).await.map_err(|cause| delay(ballot, cause))?;
    if shard.is_open() { Ok(found) } else { Err(delay(ballot, "the node no longer owns it")) }
}

async fn count_supply(shard: Option<&Shard>, ballot: &StoredBallot) -> Result<DateSupply, BallotError> {
    let Some(shard) = shard else { return Ok(DateSupply { is_cancelled: true, ..DateSupply::default() }) };
    let (allotment, now) = (&ballot.body.settings.allotment, shard.now());
    let has_begun = shard.start_time().is_some_and(|start| start <= now);
    read_durably(shard, ballot, |state| {
        let is_cancelled = state.cancelled_at().is_some() || state.is_deleted();
        if is_cancelled
            || has_begun
            || state.ballot_lock(allotment).is_none_or(|lock| lock.last.ballot != ballot.id)
        {
            return DateSupply { is_cancelled, ..DateSupply::default() };
        }
        let will_return = |hold: &HoldView<'_>| {
            hold.order.is_none()
                && (hold.buyer.is_nobody() || state.ballot_turn(hold).is_some())
                && state.allotment_of(hold.seats[0]).is_some_and(|own| own.id == *allotment)
        };
        let categories = (0..state.layout().categories.len()).map(|index| CategoryIndex(index as _));
        DateSupply {
            seats: categories.map(|category| state.count_ballot_supply(allotment, category)).collect(),
            is_cancelled,
            settles_at: state
                .holds()
                .filter(will_return)
                .map(|hold| state.lapses_at(now, hold.deadline))
                .max(),
        }
    })
    .await
}

impl DateSupply {
    /// The options of the ballot's current date, each with its number and its seats.
    fn list_options(&self, ballot: &StoredBallot) -> Vec<(u32, u32)> {
        let own = (0..).zip(&ballot.body.options).filter(|(_, option)| option.date == ballot.body.date);
        own.map(|(number, option)| (number, self.seats.get(option.category as usize).copied().unwrap_or(0)))
            .collect()
    }

    fn add_to_round(&self, ballot: &mut StoredBallot) {
        if ballot.body.date == 0 {
            ballot.body.rounds.push(StoredRound::default());
        }
        let options = self.list_options(ballot);
        let round = ballot.body.rounds.last_mut().expect("the first date has added it");
        round.supply.extend(options.iter().map(|(_, seats)| seats));
        round.cancelled.extend(options.iter().filter(|_| self.is_cancelled).map(|(number, _)| number));
    }
}

/// Goes on with the next date, or after the last with another stage.
fn finish_date(ballot: &mut StoredBallot, next: BallotStage) {
    (ballot.body.date, ballot.body.cursor) = (ballot.body.date + 1, 0);
    if ballot.body.date as usize == ballot.body.settings.performances.len() {
        ballot.enter(next);
    }
}

impl Ballots {
    /// A date that refuses the lock, such as one whose allotment was released, has no supply.
    pub(super) async fn lock_date(&self, ballot: &mut StoredBallot) -> Result<(), BallotError> {
        let shard = self.find_shard(ballot).await?;
        if let Some(shard) = &shard
            && let Some(refusal) =
                submit_step((&**self.parts.clock.machine(), shard), ballot, BallotStep::Lock).await?
        {
            tracing::warn!(ballot = ballot.id, performance = %ballot.current_performance(), %refusal, "a date gives a ballot no seats");
        }
        count_supply(shard.as_deref(), ballot).await?.add_to_round(ballot);
        finish_date(ballot, BallotStage::Publish);
        Ok(())
    }

    /// Once the unpaid seats of a date are back, counts them for the next round, or releases them after the last.
    pub(super) async fn collect_unpaid_seats(&self, ballot: &mut StoredBallot) -> Result<(), BallotError> {
        let shard = self.find_shard(ballot).await?;
        let supply = count_supply(shard.as_deref(), ballot).await?;
        if let Some(settles_at) = supply.settles_at {
            ballot.due_at = Some(settles_at.max(self.parts.clock.now().plus(LAPSE_PAUSE)));
        } else if ballot.body.stage() == BallotStage::Count {
            supply.add_to_round(ballot);
            finish_date(ballot, BallotStage::Allot);
        } else if ballot.body.cursor == 0 {
            // The count is stored first, because a repetition of the release would find no lock.
            ballot
                .body
                .released
                .extend(supply.list_options(ballot).into_iter().map(|(_, seats)| seats).collect::<Vec<_>>());
            ballot.body.cursor = 1;
        } else {
            if let Some(shard) = &shard {
                submit_step((&**self.parts.clock.machine(), shard), ballot, BallotStep::End).await?;
            }
            finish_date(ballot, BallotStage::Finished);
        }
        Ok(())
    }

    /// Seats the next winners of a date, and mails them.
    pub(super) async fn seat_winners(&self, ballot: &mut StoredBallot) -> Result<(), BallotError> {
        let (round, performance) = (ballot.body.rounds.len() as u32, ballot.current_performance());
        let after = (ballot.id.clone(), round, ballot.body.cursor as u32);
        let mut wins = self.parts.store.wins(Some(performance.as_str()), &after, SEATED_PER_STEP).await?;
        wins.retain(|win| win.place.0 == ballot.id && win.place.1 == round);
        let Some(shard) = self.find_shard(ballot).await?.filter(|_| !wins.is_empty()) else {
            finish_date(ballot, BallotStage::Tell);
            return Ok(());
        };
        let previous = std::iter::once(after.2).chain(wins.iter().map(|win| win.place.2));
        let machine = &**self.parts.clock.machine();
        let pay_within = find_time_to_pay(ballot, &shard);
        let seatings = wins.iter().zip(previous).map(|(win, previous)| {
            submit_step((machine, &shard), ballot, describe_seating(ballot, win, previous, pay_within))
        });
        let mut outcomes = join_all(seatings).await;
        // A full inbox refuses the end of a batch. The next step begins there, so that each step gets further.
        let done = outcomes
            .iter()
            .take_while(|outcome| matches!(outcome, Ok(None | Some(Rejection::PerformanceCancelled))))
            .count();
        wins.truncate(done);
        let Some(last) = wins.last() else { return Err(delay(ballot, outcomes.swap_remove(0)?)) };
        let is_cancelled = outcomes[..done].iter().any(|outcome| matches!(outcome, Ok(Some(_))));
        if is_cancelled {
            self.parts.mail.tell_void_wins(&wins).await?;
        } else {
            self.parts.mail.tell_winners(&describe_news(ballot), &wins, pay_within).await?;
        }
        let lock =
            read_durably(&shard, ballot, |state| state.ballot_lock(&ballot.body.settings.allotment).cloned())
                .await?
                .unwrap_or_default();
        let body = &mut ballot.body;
        for (counts, count) in
            [(&mut body.groups, lock.groups), (&mut body.groups_together, lock.groups_together)]
        {
            counts.resize(body.settings.performances.len(), 0);
            counts[body.date as usize] = count;
        }
        body.cursor = last.place.2.into();
        Ok(())
    }

    /// None for a performance that was deleted.
    async fn find_shard(&self, ballot: &StoredBallot) -> Result<Option<Arc<Shard>>, BallotError> {
        match self.parts.directory.get_shard(&ballot.current_performance()).await {
            Ok(shard) => Ok(Some(shard)),
            Err(ActivateError::NotFound) => Ok(None),
            Err(error) => Err(delay(ballot, error)),
        }
    }
}

/// A win that would last until the start gets half of the time left, so that unpaid seats can still be sold.
fn find_time_to_pay(ballot: &StoredBallot, shard: &Shard) -> Millis {
    let left = shard.start_time().map(|start| start.since(shard.now()));
    left.filter(|left| *left <= ballot.pay_within())
        .map_or(ballot.pay_within(), |left| Millis((left.0 / 2).max(1)))
}

fn describe_seating(ballot: &StoredBallot, win: &WinRow, previous: u32, pay_within: Millis) -> BallotStep {
    BallotStep::Seat(BallotWinner {
        // Erasure leaves the applications of an unfinished ballot alone.
        buyer: win.buyer.as_ref().map_or("", |buyer| buyer.as_str()).into(),
        category: CategoryIndex(ballot.body.options[usize::from(win.option)].category as _),
        count: win.seats,
        round: win.place.1,
        position: win.place.2,
        previous,
        pay_within,
    })
}
