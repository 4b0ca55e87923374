//! Writes the published record from the store, page by page.

use earlybird_draw::Randomness;
use earlybird_draw::ballot::Application;
use earlybird_draw::record::{RecordBeacon, RecordRules, RecordText};
use earlybird_persistence::{ApplicationRow, BallotStore, PAGE_ROWS_MAX, StoreError};

use super::Ballots;
use super::error::BallotError;
use super::stored::{StoredBallot, read_time};
use crate::runtime::time::rfc3339;

/// Small enough that SQLite, which has one connection, keeps no sale waiting for long.
const LIST_PAGE_ROWS: usize = 5_000;

/// The start of a page: the part, which is 0 for the list and else a round, and the last receipt or position before the page.
pub type RecordCursor = (u32, u64);

impl Ballots {
    /// Returns the text of a page, and the start of the next.
    ///
    /// # Errors
    /// The list is not published yet, or the store does not answer.
    pub async fn read_record(
        &self,
        id: &str,
        (part, after): RecordCursor,
    ) -> Result<(String, Option<RecordCursor>), BallotError> {
        let (store, mut text) = (&*self.parts.store, RecordText::default());
        let ballot = StoredBallot::read(store, id).await?;
        let rounds = ballot.decided_rounds();
        if ballot.body.list_digest.is_empty() || part as usize > rounds.len() {
            return Err(BallotError::NotPublished);
        }
        let next = if part == 0 {
            let (applications, next) = read_list_page(store, &ballot, after).await?;
            if after == 0 {
                write_rules(&ballot, &mut text);
            }
            applications.iter().for_each(|application| text.add_application(application));
            if next.is_none() {
                write_beacon(&ballot, &mut text);
                text.add_digest(&ballot.body.list_digest);
            }
            next
        } else {
            let round = &rounds[part as usize - 1];
            let count = (u64::from(round.winners).saturating_sub(after) as usize).min(PAGE_ROWS_MAX);
            if after == 0 {
                write_round_start(&ballot, part as usize, &mut text)?;
            }
            for win in store.wins(None, &(ballot.id.clone(), part, after as u32), count).await? {
                text.add_win(win.receipt, win.option);
            }
            let next = Some(after + count as u64).filter(|last| *last < u64::from(round.winners));
            if next.is_none() {
                text.add_digest(&round.digest);
            }
            next
        };
        let next_part = ((part as usize) < rounds.len()).then_some((part + 1, 0));
        Ok((text.0, next.map(|after| (part, after)).or(next_part)))
    }
}

/// The applications after a receipt that are not withdrawn, and the receipt that the next page follows.
pub(super) async fn read_list_page(
    store: &dyn BallotStore,
    ballot: &StoredBallot,
    after: u64,
) -> Result<(Vec<Application>, Option<u64>), StoreError> {
    let rows = store.applications(&ballot.id, after, LIST_PAGE_ROWS).await?;
    let read = |row: &ApplicationRow| {
        Application::new(row.receipt, row.seats, &row.choices)
            .filter(|_| row.choices.iter().all(|option| usize::from(*option) < ballot.body.options.len()))
            .ok_or_else(|| StoreError::Corrupt {
                what: format!("ballot {}: the choices of receipt {}", ballot.id, row.receipt),
            })
    };
    let applications = rows.iter().filter(|row| row.seats > 0).map(read).collect::<Result<_, _>>()?;
    Ok((applications, rows.get(LIST_PAGE_ROWS - 1).map(|row| row.receipt)))
}

pub(super) fn write_rules(ballot: &StoredBallot, text: &mut RecordText) {
    let settings = &ballot.body.settings;
    let rules = RecordRules {
        ballot: &ballot.id,
        allotment: &settings.allotment,
        close_time: rfc3339(ballot.closes_at()),
        grades: &settings.grades,
        seats_max: settings.seats_max,
        choices_max: settings.choices_max,
        rounds: settings.rounds,
        options: ballot
            .body
            .options
            .iter()
            .map(|option| (ballot.performance_at(option.date), &*option.category_name))
            .collect(),
    };
    text.add_rules(&rules, &ballot.body.rounds[0].supply);
}

pub(super) fn write_beacon(ballot: &StoredBallot, text: &mut RecordText) {
    let beacon = ballot.body.beacon.as_ref().map(|beacon| RecordBeacon {
        public_key: beacon.public_key.clone(),
        round: beacon.round,
        time_s: read_time(beacon.round_time).0 / 1_000,
    });
    text.add_beacon(beacon.as_ref());
}

/// `number` is from 1.
pub(super) fn write_round_start(
    ballot: &StoredBallot,
    number: usize,
    text: &mut RecordText,
) -> Result<(), StoreError> {
    let (body, round) = (&ballot.body, &ballot.body.rounds[number - 1]);
    match number {
        1 => text.add_first_round(
            &read_randomness(ballot)?,
            body.beacon.as_ref().map_or(&[], |beacon| &beacon.signature),
        ),
        _ => text.add_later_round(number, &round.supply, &round.list_cancelled()),
    }
    Ok(())
}

pub(super) fn read_randomness(ballot: &StoredBallot) -> Result<Randomness, StoreError> {
    Randomness::try_from(&*ballot.body.randomness)
        .map_err(|_| StoreError::Corrupt { what: format!("ballot {}: its randomness", ballot.id) })
}
