//! Creates, changes and cancels ballots. The API has checked the form of each field.

use earlybird_engine::Timestamp;
use earlybird_persistence::{PAGE_ROWS_MAX, UnixMillis};
use earlybird_proto::v1;

use super::Ballots;
use super::cache::BallotDate;
use super::error::BallotError;
use super::stored::{BallotBody, BallotStage, StoredBallot, StoredOption, id_in, read_time};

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
            check_times(&settings, self.parts.clock.now())?;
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
            let is_open = ballot.opens_at() <= now;
            for (field, is_refused, when) in [
                ("performances", old.performances != new.performances, ""),
                ("allotment", old.allotment != new.allotment, ""),
                ("open_time", is_open && old.open_time != new.open_time, " after the opening"),
                ("grades", is_open && old.grades != new.grades, " after the opening"),
                ("seats_max", is_open && old.seats_max != new.seats_max, " after the opening"),
                ("choices_max", is_open && old.choices_max != new.choices_max, " after the opening"),
            ] {
                if is_refused {
                    let what =
                        format!("cannot change{when}; cancel the ballot, and create one with a new id");
                    return Err(BallotError::invalid(format!("ballot.{field}"), what));
                }
            }
            check_times(&new, now)?;
            if new.seats_max > old.seats_max {
                for date in self.read_dates(&ballot).await? {
                    check_seat_limit(&new, &date)?;
                }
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
        let refuse = |field: &str, what: String| Err(BallotError::invalid(format!("ballot.{field}"), what));
        for (index, date) in (0..).zip(self.read_dates(ballot).await?) {
            let (id, allotment) = (ballot.performance_at(index), &settings.allotment);
            match date.has_release_time {
                _ if date.is_cancelled => {
                    return refuse("performances", format!("{id} does not exist, or is cancelled"));
                }
                None => return refuse("allotment", format!("{id} has no allotment {allotment:?}")),
                Some(true) => {
                    return refuse(
                        "allotment",
                        format!(
                            "has a release_time in {id}; remove it, because the ballot releases the seats"
                        ),
                    );
                }
                Some(false) => check_seat_limit(settings, &date)?,
            }
            let categories = (0..).zip(date.categories);
            options.extend(categories.map(|(category, category_name)| StoredOption {
                date: index,
                category,
                category_name,
            }));
        }
        if options.len() > usize::from(u16::MAX) {
            return refuse("performances", "have more than 65,535 categories together".to_owned());
        }
        for row in self.parts.store.ballots("", Some(UnixMillis(u64::MAX)), PAGE_ROWS_MAX).await? {
            let StoredBallot { id, body, .. } = StoredBallot::decode(row)?;
            let shared = body.settings.performances.iter().find(|name| settings.performances.contains(name));
            if let Some(shared) = shared.filter(|_| {
                id != ballot.id && !body.is_cancelled && body.settings.allotment == settings.allotment
            }) {
                return refuse("allotment", format!("the ballot {id} sells it already in {}", id_in(shared)));
            }
        }
        Ok(options)
    }
}

fn check_times(settings: &v1::Ballot, now: Timestamp) -> Result<(), BallotError> {
    let closes_at = read_time(settings.close_time);
    if closes_at <= now.max(read_time(settings.open_time)) {
        return Err(BallotError::invalid("ballot.close_time", "must be in the future, and after open_time"));
    }
    if settings.draw_time.is_some() && read_time(settings.draw_time) < closes_at {
        return Err(BallotError::invalid("ballot.draw_time", "must not be before close_time"));
    }
    Ok(())
}

fn check_seat_limit(settings: &v1::Ballot, date: &BallotDate) -> Result<(), BallotError> {
    if settings.seats_max > date.seats_per_buyer_max && !date.is_cancelled {
        let what =
            format!("exceeds seats_per_buyer_max of a performance, which is {}", date.seats_per_buyer_max);
        return Err(BallotError::invalid("ballot.seats_max", what));
    }
    Ok(())
}
