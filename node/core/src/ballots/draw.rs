//! The steps that decide a ballot: publish its list, fetch its randomness, and allot a round.

use std::collections::HashSet;

use earlybird_draw::ballot::{Application, Drawing, Win};
use earlybird_draw::record::{PartDigest, RecordText};
use earlybird_persistence::{StoreError, WinRow};

use super::Ballots;
use super::error::BallotError;
use super::record::{read_list_page, read_randomness, write_beacon, write_round_start, write_rules};
use super::stored::{BallotDemand, BallotStage, StoredBallot, read_time};
use crate::mail::BallotNews;
use crate::waiting_rooms::beacon::BeaconFault;

const WINS_PER_WRITE: usize = 2_000;
const TOLD_PER_STEP: usize = 500;

fn beacon_is_down(fault: &BeaconFault) -> BallotError {
    BallotError::Delayed(format!("the draw waits for the beacon: {}", fault.cause))
}

fn finish_list(ballot: &StoredBallot, mut digest: PartDigest) -> [u8; 32] {
    let mut text = RecordText::default();
    write_beacon(ballot, &mut text);
    digest.add_text(&text.0);
    digest.finish()
}

impl Ballots {
    pub(super) async fn publish_list(&self, ballot: &mut StoredBallot) -> Result<(), BallotError> {
        let draws_at = read_time(ballot.body.settings.draw_time);
        let announce = async || match &self.parts.beacon {
            Some(beacon) => beacon
                .announce(self.parts.clock.now().max(draws_at))
                .await
                .map(Some)
                .map_err(|fault| beacon_is_down(&fault)),
            None => Ok(None),
        };
        // The first call spares the store the reading while the beacon is down. The round of the second is still to come after it.
        announce().await?;
        let (applications, digest) = self.read_list(ballot).await?;
        ballot.body.beacon = announce().await?;
        let mut demand = BallotDemand::new(ballot.body.options.len());
        applications.iter().for_each(|application| demand.add_application(application));
        (ballot.body.demand, ballot.body.list_digest) = (Some(demand), finish_list(ballot, digest).into());
        ballot.due_at = Some(
            ballot
                .body
                .beacon
                .as_ref()
                .map_or(draws_at.max(self.parts.clock.now()), |beacon| read_time(beacon.round_time)),
        );
        ballot.enter(BallotStage::Draw);
        Ok(())
    }

    pub(super) async fn fetch_randomness(&self, ballot: &mut StoredBallot) -> Result<(), BallotError> {
        ballot.body.randomness = match (&mut ballot.body.beacon, &self.parts.beacon) {
            (None, _) => (0..4).flat_map(|_| self.parts.clock.machine().draw_u64().to_be_bytes()).collect(),
            (Some(round), Some(beacon)) => {
                let randomness;
                (round.signature, randomness) =
                    beacon.fetch(round).await.map_err(|fault| beacon_is_down(&fault))?;
                randomness.into()
            }
            (Some(_), None) => {
                return Err(BallotError::Delayed(
                    "the list names a beacon, but this node has none configured".to_owned(),
                ));
            }
        };
        ballot.enter(BallotStage::Allot);
        Ok(())
    }

    /// Decides the last round, and stores its wins. The earlier rounds are played again, as a verifier does.
    pub(super) async fn allot_round(&self, ballot: &mut StoredBallot) -> Result<(), BallotError> {
        let (applications, digest) = self.read_list(ballot).await?;
        let (list_digest, randomness, rounds) =
            (finish_list(ballot, digest), read_randomness(ballot)?, ballot.body.rounds.clone());
        if ballot.body.list_digest != list_digest {
            return Err(BallotError::Delayed(
                "the stored applications differ from the published list".to_owned(),
            ));
        }
        let play = async move {
            let mut drawing = Drawing::new(applications, &list_digest, &randomness);
            rounds
                .iter()
                .fold(Vec::new(), |_, round| drawing.play_round(&round.supply, &round.list_cancelled()))
        };
        let wins = self.parts.clock.machine().run_low_priority("earlybird-ballot", play).await;
        let wins: Vec<Win> = wins.map_err(|error| BallotError::Delayed(error.to_string()))?;

        let (number, mut text, mut won) =
            (ballot.body.rounds.len(), RecordText::default(), vec![0; ballot.body.options.len()]);
        text.add_digest(
            ballot.decided_rounds().last().map_or(&ballot.body.list_digest, |round| &round.digest),
        );
        write_round_start(ballot, number, &mut text)?;
        let mut rows = Vec::with_capacity(wins.len());
        for (position, &Win { receipt, seats, option }) in (1..).zip(&wins) {
            text.add_win(receipt, option);
            won[usize::from(option)] += seats;
            let performance = ballot.performance_at(ballot.body.options[usize::from(option)].date).to_owned();
            rows.push(WinRow {
                place: (ballot.id.clone(), number as u32, position),
                receipt,
                option,
                performance,
                buyer: None,
                seats,
            });
        }
        for rows in rows.chunks(WINS_PER_WRITE) {
            self.parts.store.put_wins(rows).await?;
        }
        let (round, mut digest) = (&mut ballot.body.rounds[number - 1], PartDigest::default());
        digest.add_text(&text.0);
        (round.digest, round.winners, round.won) = (digest.finish().into(), wins.len() as u32, won);
        ballot.enter(BallotStage::Seat);
        Ok(())
    }

    /// Mails the next applicants who have not won the first round. After the last, it waits for the winners to pay.
    pub(super) async fn tell_losers(&self, ballot: &mut StoredBallot) -> Result<(), BallotError> {
        let (store, is_wanted) =
            (&self.parts.store, ballot.body.rounds.len() <= 1 && self.parts.mail.is_wanted().await?);
        let rows = if is_wanted {
            store.applications(&ballot.id, ballot.body.cursor, TOLD_PER_STEP).await?
        } else {
            Vec::new()
        };
        if let Some((first, last)) = rows.first().zip(rows.last()) {
            let winners: HashSet<u64> = store
                .wins_of(&ballot.id, first.receipt, last.receipt)
                .await?
                .iter()
                .map(|win| win.receipt)
                .collect();
            let losers = rows
                .iter()
                .filter(|row| row.seats > 0 && !winners.contains(&row.receipt))
                .filter_map(|row| {
                    Some((
                        row.buyer.as_ref()?,
                        ballot.performance_at(
                            ballot.body.options.get(usize::from(*row.choices.first()?))?.date,
                        ),
                    ))
                });
            self.parts.mail.tell_losers(&describe_news(ballot), losers.collect()).await?;
            ballot.body.cursor = last.receipt;
        } else if ballot.body.is_cancelled {
            ballot.enter(BallotStage::Finished);
        } else {
            let has_winners = ballot.body.rounds.last().is_some_and(|round| round.winners > 0);
            let now = self.parts.clock.now();
            ballot.due_at = Some(if has_winners { now.plus(ballot.pay_within()) } else { now });
            ballot.enter(if ballot.has_more_rounds() { BallotStage::Count } else { BallotStage::Release });
        }
        Ok(())
    }

    /// All applications, and the digest of the list up to the last of them.
    async fn read_list(&self, ballot: &StoredBallot) -> Result<(Vec<Application>, PartDigest), StoreError> {
        let (mut applications, mut digest, mut text, mut after) =
            (Vec::new(), PartDigest::default(), RecordText::default(), Some(0));
        write_rules(ballot, &mut text);
        while let Some(receipt) = after {
            let page;
            (page, after) = read_list_page(&*self.parts.store, ballot, receipt).await?;
            page.iter().for_each(|application| text.add_application(application));
            digest.add_text(&std::mem::take(&mut text.0));
            applications.extend(page);
        }
        Ok((applications, digest))
    }
}

pub(super) fn describe_news(ballot: &StoredBallot) -> BallotNews {
    BallotNews {
        id: ballot.id.clone(),
        title: ballot.body.settings.display_name.clone(),
        has_more_rounds: ballot.has_more_rounds(),
        is_cancelled: ballot.body.is_cancelled,
    }
}
