//! Finds the steps that are due, and does those that fall to this node.

use std::collections::HashMap;
use std::time::Duration;

use earlybird_cluster::bucket_of;
use earlybird_persistence::{Bucket, PAGE_ROWS_MAX, StoreError};
use earlybird_proto::names::of_ballot;
use tokio::time::{Instant, sleep};

use super::Ballots;
use super::error::BallotError;
use super::stored::{BallotStage, StoredBallot};
use crate::runtime::time::to_store;

const POLL_EVERY: Duration = Duration::from_secs(1);
/// While a step is due on another node, the one after it may fall to this one.
const HANDOVER_PAUSE: Duration = Duration::from_millis(200);
const RETRY_AFTER: Duration = Duration::from_secs(2);

impl Ballots {
    pub(super) async fn keep_stepping(&self) {
        let (mut failed, mut pause) = (HashMap::new(), POLL_EVERY);
        loop {
            sleep(pause).await;
            pause = self.do_due_steps(&mut failed).await.unwrap_or(POLL_EVERY);
        }
    }

    /// Does one step of each ballot, and returns the pause before the next. `failed` has the time of each ballot's last failure.
    async fn do_due_steps(&self, failed: &mut HashMap<String, Instant>) -> Result<Duration, StoreError> {
        let mut pause = POLL_EVERY;
        failed.retain(|_, at| at.elapsed() < RETRY_AFTER);
        for row in self.parts.store.ballots("", Some(to_store(self.parts.clock.now())), PAGE_ROWS_MAX).await?
        {
            if failed.contains_key(&row.id) {
                continue;
            }
            let (id, mut was_delayed) = (row.id.clone(), false);
            let step = async {
                let ballot = StoredBallot::decode(row)?;
                was_delayed = !ballot.body.obstacle.is_empty();
                if self.is_own_step(&ballot) {
                    self.do_step(ballot).await.map(|()| Duration::ZERO)
                } else {
                    Ok(HANDOVER_PAUSE)
                }
            };
            match step.await {
                Ok(own_pause) => pause = pause.min(own_pause),
                Err(error) => {
                    // A handoff or a full inbox delays a step once, which is no fault.
                    if was_delayed || !matches!(error, BallotError::Delayed(_)) {
                        metrics::counter!("earlybird_ballot_steps_failed_total").increment(1);
                        tracing::warn!(ballot = id, %error, "a step of a ballot failed; it is tried again");
                    }
                    failed.insert(id, Instant::now());
                }
            }
        }
        Ok(pause)
    }

    fn is_own_step(&self, ballot: &StoredBallot) -> bool {
        let key = match ballot.body.stage() {
            BallotStage::Lock | BallotStage::Seat | BallotStage::Count | BallotStage::Release => {
                ballot.current_performance().to_string()
            }
            _ => of_ballot(&ballot.id),
        };
        Bucket::new(bucket_of(&key)).is_some_and(|bucket| self.parts.directory.serves_bucket(bucket))
    }

    async fn do_step(&self, mut before: StoredBallot) -> Result<(), BallotError> {
        let mut ballot = before.clone();
        ballot.body.obstacle.clear();
        let done = match ballot.body.stage() {
            BallotStage::Open => {
                ballot.enter(BallotStage::Lock);
                Ok(())
            }
            BallotStage::Lock => self.lock_date(&mut ballot).await,
            BallotStage::Publish => self.publish_list(&mut ballot).await,
            BallotStage::Draw => self.fetch_randomness(&mut ballot).await,
            BallotStage::Allot => self.allot_round(&mut ballot).await,
            BallotStage::Seat => self.seat_winners(&mut ballot).await,
            BallotStage::Tell => self.tell_losers(&mut ballot).await,
            BallotStage::Count | BallotStage::Release => self.collect_unpaid_seats(&mut ballot).await,
            BallotStage::Finished => {
                Err(BallotError::Delayed("it has finished, and has a time for a step".to_owned()))
            }
        };
        match &done {
            Ok(()) => _ = self.store_change(&mut ballot).await?,
            Err(BallotError::Delayed(cause)) if *cause != before.body.obstacle => {
                before.body.obstacle.clone_from(cause);
                self.store_change(&mut before).await?;
            }
            Err(_) => {}
        }
        done
    }
}
