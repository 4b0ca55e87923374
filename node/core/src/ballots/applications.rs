//! Checks, stores and shows applications.

use std::ops::Range;

use earlybird_engine::Grade;
use earlybird_persistence::{ApplicationRow, BuyerId, WinRow};
use earlybird_proto::names::of_ballot;
use earlybird_proto::v1::{self, application::State};
use earlybird_text::names::find_name;

use super::Ballots;
use super::cache::BallotView;
use super::error::BallotError;
use super::rules::describe_date;
use super::stored::{BallotStage, StoredBallot, id_in};

const RECEIPTS: Range<u64> = 100_000_000_000_000..1_000_000_000_000_000;

impl Ballots {
    /// Whether [`Self::apply`] needs the buyer's grade.
    ///
    /// # Errors
    /// There is no such ballot, or the store does not answer.
    pub async fn asks_for_grade(&self, id: &str) -> Result<bool, BallotError> {
        Ok(!self.read_view(id).await?.ballot.body.settings.grades.is_empty())
    }

    /// # Errors
    /// The ballot is not open to the buyer, or cannot give what is asked for.
    pub async fn apply(
        &self,
        id: &str,
        (buyer, grade): (BuyerId, Option<Grade>),
        seats: u32,
        choices: &[v1::BallotChoice],
    ) -> Result<v1::Application, BallotError> {
        let view = self.read_view(id).await?;
        let receipt =
            RECEIPTS.start + self.parts.clock.machine().draw_u64() % (RECEIPTS.end - RECEIPTS.start);
        let row = ApplicationRow {
            receipt,
            buyer: Some(buyer),
            seats,
            choices: find_options(&view.ballot, seats, choices)?,
        };
        let grades = &view.ballot.body.settings.grades;
        let is_allowed =
            grades.is_empty() || grade.is_some_and(|grade| find_name(grades, &grade.0).is_some());
        let verdict = if is_allowed { check_dates(&view, &row) } else { Err(BallotError::WrongGrade) };
        self.write_application(&view, row, verdict).await
    }

    /// # Errors
    /// The buyer has not applied, or the ballot has closed.
    pub async fn withdraw(&self, id: &str, buyer: &BuyerId) -> Result<v1::Application, BallotError> {
        let view = self.read_view(id).await?;
        let row = self.find_application(id, buyer).await?.ok_or(BallotError::NoApplication)?;
        self.write_application(&view, ApplicationRow { seats: 0, choices: Vec::new(), ..row }, Ok(())).await
    }

    /// # Errors
    /// The buyer has not applied, or the store does not answer.
    pub async fn get_application(&self, id: &str, buyer: &BuyerId) -> Result<v1::Application, BallotError> {
        let view = self.read_view(id).await?;
        let row = self.find_application(id, buyer).await?.ok_or(BallotError::NoApplication)?;
        self.add_results(&view, vec![row]).await?.pop().ok_or(BallotError::NoApplication)
    }

    /// The applications of a ballot after a receipt.
    ///
    /// # Errors
    /// There is no such ballot, or the store does not answer.
    pub async fn list_applications(
        &self,
        id: &str,
        after: u64,
        limit: usize,
    ) -> Result<Vec<v1::Application>, BallotError> {
        self.add_results(&*self.read_view(id).await?, self.parts.store.applications(id, after, limit).await?)
            .await
    }

    /// The applications of a buyer in the ballots from `first` on whose ids begin with `prefix`.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn list_applications_of(
        &self,
        buyer: &BuyerId,
        (prefix, first): (&str, &str),
        limit: usize,
    ) -> Result<Vec<v1::Application>, BallotError> {
        let (rows, mut applications) =
            (self.parts.store.applications_of(buyer, first.max(prefix), limit).await?, Vec::new());
        for (id, row) in rows.into_iter().filter(|(id, _)| id.starts_with(prefix)) {
            applications.extend(self.add_results(&*self.read_view(&id).await?, vec![row]).await?);
        }
        Ok(applications)
    }

    async fn find_application(
        &self,
        id: &str,
        buyer: &BuyerId,
    ) -> Result<Option<ApplicationRow>, BallotError> {
        Ok(self
            .parts
            .store
            .applications_of(buyer, id, 1)
            .await?
            .pop()
            .filter(|(ballot, _)| ballot == id)
            .map(|(_, row)| row))
    }

    /// A request that repeats the stored application succeeds whatever the `verdict` and the time, because its first try has succeeded.
    async fn write_application(
        &self,
        view: &BallotView,
        row: ApplicationRow,
        verdict: Result<(), BallotError>,
    ) -> Result<v1::Application, BallotError> {
        let (ballot, now) = (&view.ballot, self.parts.clock.now());
        let refusal = match ballot.require_before_close(now).and(verdict) {
            Ok(()) if now < ballot.opens_at() => {
                return Err(BallotError::NotOpen { opens_at: ballot.opens_at() });
            }
            Ok(()) => match self.intake.write(&ballot.id, row.clone()).await? {
                Some(receipt) => {
                    return Ok(describe_application(view, ApplicationRow { receipt, ..row }, &[]));
                }
                None => BallotError::Closed,
            },
            Err(refusal) => refusal,
        };
        let Some(buyer) = &row.buyer else { return Err(refusal) };
        let stored = self.find_application(&ballot.id, buyer).await?;
        let same = stored.filter(|stored| (stored.seats, &stored.choices) == (row.seats, &row.choices));
        self.add_results(view, Vec::from_iter(same)).await?.pop().ok_or(refusal)
    }

    /// `rows` are by receipt.
    async fn add_results(
        &self,
        view: &BallotView,
        rows: Vec<ApplicationRow>,
    ) -> Result<Vec<v1::Application>, BallotError> {
        let mut wins = match (rows.first(), rows.last(), view.ballot.decided_rounds()) {
            (Some(first), Some(last), [_, ..]) => {
                self.parts.store.wins_of(&view.ballot.id, first.receipt, last.receipt).await?
            }
            _ => Vec::new(),
        };
        wins.retain(|win| win.place.1 as usize <= view.ballot.decided_rounds().len());
        let describe = |row: ApplicationRow| {
            let own = wins.partition_point(|win| win.receipt < row.receipt)
                ..wins.partition_point(|win| win.receipt <= row.receipt);
            describe_application(view, row, &wins[own])
        };
        Ok(rows.into_iter().map(describe).collect())
    }
}

fn find_options(
    ballot: &StoredBallot,
    seats: u32,
    choices: &[v1::BallotChoice],
) -> Result<Vec<u16>, BallotError> {
    let v1::Ballot { seats_max, choices_max, performances, .. } = &ballot.body.settings;
    if !(1..=*seats_max).contains(&seats) {
        return Err(BallotError::invalid("seats", format!("must be from 1 to {seats_max}")));
    }
    if !(1..=*choices_max as usize).contains(&choices.len()) {
        return Err(BallotError::invalid(
            "choices",
            format!("has {} entries; 1 to {choices_max} are needed", choices.len()),
        ));
    }
    let (all, mut options) = (&ballot.body.options, Vec::new());
    for (index, choice) in choices.iter().enumerate() {
        let refuse =
            |field: &str, what: String| BallotError::invalid(format!("choices[{index}]{field}"), what);
        let date = performances.iter().position(|name| *name == choice.performance);
        let date = date.ok_or_else(|| BallotError::unknown_date(index))? as u32;
        let first = all.partition_point(|option| option.date < date);
        let names: Vec<&str> = all[first..]
            .iter()
            .take_while(|option| option.date == date)
            .map(|option| &*option.category_name)
            .collect();
        let category = find_name(&names, &choice.category);
        let option = (first
            + category.ok_or_else(|| refuse(".category", format!("must be one of {}", names.join(", "))))?)
            as u16;
        if options.contains(&option) {
            return Err(refuse("", "repeats an earlier choice".to_owned()));
        }
        options.push(option);
    }
    Ok(options)
}

/// Refuses a choice that could never be won.
fn check_dates(view: &BallotView, row: &ApplicationRow) -> Result<(), BallotError> {
    for (index, option) in
        row.choices.iter().map(|option| &view.ballot.body.options[usize::from(*option)]).enumerate()
    {
        let date = &view.dates[option.date as usize];
        let named = || describe_date(&date.outline);
        let what = match date.seats.get(option.category as usize).copied().unwrap_or(0) {
            _ if date.is_cancelled => format!("{} is cancelled", named()),
            _ if row.seats > date.seats_per_buyer_max => {
                format!("{} allows a buyer at most {} seats", named(), date.seats_per_buyer_max)
            }
            seats if seats < row.seats => {
                format!("the ballot has {seats} seats of {} in {}", option.category_name, named())
            }
            _ => continue,
        };
        return Err(BallotError::invalid(format!("choices[{index}]"), what));
    }
    Ok(())
}

fn describe_application(
    BallotView { ballot, dates, .. }: &BallotView,
    row: ApplicationRow,
    wins: &[WinRow],
) -> v1::Application {
    let body = &ballot.body;
    let describe_choice = |option: u16| {
        let option = body.options.get(usize::from(option))?;
        Some(v1::BallotChoice {
            performance: body.settings.performances[option.date as usize].clone(),
            category: option.category_name.clone(),
        })
    };
    let date_of = |win: &WinRow| {
        body.settings.performances.iter().position(|name| id_in(name) == win.performance).unwrap_or(0)
    };
    let is_unseated = |win: &WinRow| {
        body.stage() == BallotStage::Seat
            && win.place.1 as usize == body.rounds.len()
            && (date_of(win), u64::from(win.place.2)) > (body.date as usize, body.cursor)
    };
    let state = match wins.last() {
        _ if row.seats == 0 => State::Withdrawn,
        _ if body.is_cancelled => State::Cancelled,
        _ if ballot.decided_rounds().is_empty() => State::Pending,
        Some(win) if dates[date_of(win)].is_cancelled && ballot.has_more_rounds() => State::Waiting,
        Some(win) if is_unseated(win) => State::Pending,
        Some(_) => State::Won,
        None if ballot.has_more_rounds() => State::Waiting,
        None => State::Lost,
    };
    let describe_win = |win: &WinRow| v1::BallotWin {
        round: win.place.1,
        choice: describe_choice(win.option),
        cancelled: dates[date_of(win)].is_cancelled,
    };
    v1::Application {
        ballot: of_ballot(&ballot.id),
        buyer_id: row.buyer.map(|buyer| buyer.to_string()).unwrap_or_default(),
        receipt: row.receipt,
        seats: row.seats,
        choices: row.choices.into_iter().filter_map(describe_choice).collect(),
        state: state.into(),
        wins: wins.iter().map(describe_win).collect(),
    }
}
