//! Creates, changes and cancels ballots. The API has checked the form of each field.

use earlybird_proto::v1;

use super::Ballots;
use super::error::BallotError;
use super::rules::{BallotFault, check_date, check_rivals, check_settings};
use super::stored::{BallotBody, BallotStage, StoredBallot, StoredOption, read_time};

impl Ballots {
    /// # Errors
    /// The name is taken, or the settings do not fit the time or the performances.
    pub async fn create(
        &self,
        id: &str,
        settings: v1::Ballot,
        validate_only: bool,
    ) -> Result<v1::Ballot, BallotError> {
        loop {
            match StoredBallot::read(&*self.parts.store, id).await {
                Ok(known) if known.body.settings == settings => return Ok(self.describe(&known)),
                Ok(_) => return Err(BallotError::Exists),
                Err(BallotError::NotFound) => {}
                Err(error) => return Err(error),
            }
            let body = BallotBody { settings: settings.clone(), ..BallotBody::default() };
            let mut ballot = StoredBallot {
                id: id.to_owned(),
                version: 0,
                due_at: Some(read_time(settings.close_time)),
                body,
            };
            BallotFault::refuse_first(check_settings(None, &settings, self.parts.clock.now()))?;
            if !validate_only {
                ballot.body.options = self.list_options(&ballot).await?;
            }
            if validate_only || self.store_change(&mut ballot).await? {
                return Ok(self.describe(&ballot));
            }
        }
    }

    /// `change` makes the new settings from the present ones.
    ///
    /// # Errors
    /// The ballot has closed, or a field cannot change any more.
    pub async fn update(
        &self,
        id: &str,
        change: impl Fn(&v1::Ballot) -> Result<v1::Ballot, BallotError>,
        validate_only: bool,
    ) -> Result<v1::Ballot, BallotError> {
        loop {
            let (mut ballot, now) =
                (StoredBallot::read(&*self.parts.store, id).await?, self.parts.clock.now());
            let (old, new) = (&ballot.body.settings, change(&ballot.body.settings)?);
            if *old == new {
                return Ok(self.describe(&ballot));
            }
            ballot.require_before_close(now)?;
            BallotFault::refuse_first(check_settings(Some(old), &new, now))?;
            for date in self.read_dates(&ballot).await? {
                BallotFault::refuse_first(check_date(Some((old, &date.outline)), (&new, &date.outline)))?;
            }
            (ballot.due_at, ballot.body.settings) = (Some(read_time(new.close_time)), new);
            if validate_only || self.store_change(&mut ballot).await? {
                return Ok(self.describe(&ballot));
            }
        }
    }

    /// # Errors
    /// The ballot has closed.
    pub async fn cancel(&self, id: &str) -> Result<v1::Ballot, BallotError> {
        loop {
            let (mut ballot, now) =
                (StoredBallot::read(&*self.parts.store, id).await?, self.parts.clock.now());
            if ballot.body.is_cancelled {
                return Ok(self.describe(&ballot));
            }
            ballot.require_before_close(now)?;
            (ballot.body.is_cancelled, ballot.due_at) = (true, Some(now));
            ballot.enter(BallotStage::Tell);
            if self.store_change(&mut ballot).await? {
                return Ok(self.describe(&ballot));
            }
        }
    }

    /// Checks the performances of a new ballot, and returns its options.
    async fn list_options(&self, ballot: &StoredBallot) -> Result<Vec<StoredOption>, BallotError> {
        let (settings, mut options) = (&ballot.body.settings, Vec::new());
        let unfinished = self.list_unfinished().await?;
        for (index, date) in (0..).zip(self.read_dates(ballot).await?) {
            let pair = (settings, &date.outline);
            BallotFault::refuse_first(
                check_date(None, pair).into_iter().chain(check_rivals(pair, &unfinished)),
            )?;
            let categories = (0..).zip(date.categories);
            options.extend(categories.map(|(category, category_name)| StoredOption {
                date: index,
                category,
                category_name,
            }));
        }
        if options.len() > usize::from(u16::MAX) {
            return Err(BallotError::invalid(
                "ballot.performances",
                "have more than 65,535 categories together",
            ));
        }
        Ok(options)
    }
}
