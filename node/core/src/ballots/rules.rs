//! What a ballot needs of its times, of its dates and of other ballots. Nothing here does IO, so `ApplyShow` can check
//! dates that do not exist yet.
//!
//! A change is refused only for the faults that it adds, so that a ballot which has one already can still be edited.

use earlybird_engine::{Allotment, Settings, Timestamp};
use earlybird_proto::names::of_performance;
use earlybird_proto::time::timestamp;
use earlybird_proto::v1;

use super::error::BallotError;
use super::stored::{id_in, read_time};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BallotRule {
    /// A rule for the ballot's own fields.
    Settings,
    DateIsOn,
    AllotmentExists,
    AllotmentIsKept,
    AllotmentHasNoGrades,
    AllotmentHasOneBallot,
    ClosesBeforeStart,
    FitsSeatLimit,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BallotFault {
    pub rule: BallotRule,
    /// A field of the ballot, such as `close_time`.
    pub field: String,
    pub what: String,
}

impl BallotFault {
    pub fn in_settings(field: impl Into<String>, what: impl Into<String>) -> Self {
        Self { rule: BallotRule::Settings, field: field.into(), what: what.into() }
    }

    /// # Errors
    /// The first of the faults, if there is one.
    pub fn refuse_first(faults: impl IntoIterator<Item = Self>) -> Result<(), BallotError> {
        let Some(Self { field, what, .. }) = faults.into_iter().next() else { return Ok(()) };
        Err(BallotError::invalid(format!("ballot.{field}"), what))
    }
}

/// The fields of a performance that the rules read.
#[must_use]
pub fn outline_date(
    id: &str,
    display_name: &str,
    start: Option<Timestamp>,
    settings: &Settings,
) -> v1::Performance {
    let outline_allotment = |allotment: &Allotment| v1::Allotment {
        id: allotment.id.clone(),
        display_name: allotment.display_name.clone(),
        grades: allotment.grades.clone(),
        release_time: allotment.release_at_ms.map(timestamp),
        ..Default::default()
    };
    let seats_per_buyer_max = Some(settings.limits.seats_per_buyer_max);
    v1::Performance {
        name: of_performance(id),
        display_name: display_name.to_owned(),
        start_time: start.map(|start| timestamp(start.0)),
        allotments: settings.allotments().iter().map(outline_allotment).collect(),
        limits: Some(v1::Limits { seats_per_buyer_max, ..Default::default() }),
        ..Default::default()
    }
}

/// Stands for a performance that does not exist.
#[must_use]
pub fn outline_missing_date(name: &str) -> v1::Performance {
    v1::Performance { name: name.to_owned(), cancellation: Some(Default::default()), ..Default::default() }
}

/// Checks the times of a ballot, and that a change keeps what its applicants rely on.
#[must_use]
pub fn check_settings(old: Option<&v1::Ballot>, new: &v1::Ballot, now: Timestamp) -> Vec<BallotFault> {
    let mut faults = Vec::new();
    if let Some(old) = old {
        let is_open = read_time(old.open_time) <= now;
        for (field, is_refused, when) in [
            ("performances", old.performances != new.performances, ""),
            ("allotment", old.allotment != new.allotment, ""),
            ("open_time", is_open && old.open_time != new.open_time, " after the opening"),
            ("grades", is_open && old.grades != new.grades, " after the opening"),
            ("seats_max", is_open && old.seats_max != new.seats_max, " after the opening"),
            ("choices_max", is_open && old.choices_max != new.choices_max, " after the opening"),
        ] {
            if is_refused {
                let what = format!("cannot change{when}; cancel the ballot, and create one with a new id");
                faults.push(BallotFault::in_settings(field, what));
            }
        }
    }
    let closes_at = read_time(new.close_time);
    if closes_at <= now.max(read_time(new.open_time)) {
        faults.push(BallotFault::in_settings("close_time", "must be in the future, and after open_time"));
    }
    if new.draw_time.is_some() && read_time(new.draw_time) < closes_at {
        faults.push(BallotFault::in_settings("draw_time", "must not be before close_time"));
    }
    faults
}

/// The faults of a ballot on one of its dates, without those that the two had `before`.
#[must_use]
pub fn check_date(
    before: Option<(&v1::Ballot, &v1::Performance)>,
    (ballot, date): (&v1::Ballot, &v1::Performance),
) -> Vec<BallotFault> {
    let known = before.map(|(ballot, date)| list_faults(ballot, date)).unwrap_or_default();
    let mut faults = list_faults(ballot, date);
    faults.retain(|fault| known.iter().all(|old| old.rule != fault.rule));
    faults
}

fn list_faults(ballot: &v1::Ballot, date: &v1::Performance) -> Vec<BallotFault> {
    let (mut faults, title, named) = (Vec::new(), &ballot.display_name, describe_date(date));
    let mut add = |rule, field: &str, what| faults.push(BallotFault { rule, field: field.to_owned(), what });
    if date.cancellation.is_some() {
        add(BallotRule::DateIsOn, "performances", format!("{named} does not exist, or is cancelled"));
        return faults;
    }
    if let Some(allotment) = date.allotments.iter().find(|allotment| allotment.id == ballot.allotment) {
        let name = if allotment.display_name.is_empty() { &allotment.id } else { &allotment.display_name };
        let seats = format!("the allotment \"{name}\" of {named}");
        if allotment.release_time.is_some() {
            let what =
                format!("{seats} must have no release_time, because the ballot \"{title}\" releases it");
            add(BallotRule::AllotmentIsKept, "allotment", what);
        }
        if !allotment.grades.is_empty() {
            let what = format!(
                "{seats} must have no grades, or their members and access codes could buy the seats of the ballot \
                 \"{title}\""
            );
            add(BallotRule::AllotmentHasNoGrades, "allotment", what);
        }
    } else {
        let what =
            format!("{named} has no allotment {:?}, which the ballot \"{title}\" sells", ballot.allotment);
        add(BallotRule::AllotmentExists, "allotment", what);
    }
    if date.start_time.is_some() && read_time(date.start_time) < read_time(ballot.close_time) {
        let what = format!("the ballot \"{title}\" must close before {named} starts");
        add(BallotRule::ClosesBeforeStart, "close_time", what);
    } else if date.start_time.is_some() && read_time(date.start_time) < read_time(ballot.draw_time) {
        let what = format!("the ballot \"{title}\" must be drawn before {named} starts");
        add(BallotRule::ClosesBeforeStart, "draw_time", what);
    }
    let limit = date.limits.as_ref().and_then(|limits| limits.seats_per_buyer_max);
    if let Some(limit) = limit.filter(|limit| *limit < ballot.seats_max) {
        let what = format!("exceeds seats_per_buyer_max of {named}, which is {limit}");
        add(BallotRule::FitsSeatLimit, "seats_max", what);
    }
    faults
}

/// Refuses the allotment of a date that one of the `unfinished` ballots sells already.
pub fn check_rivals<'b>(
    (ballot, date): (&v1::Ballot, &v1::Performance),
    unfinished: impl IntoIterator<Item = &'b v1::Ballot>,
) -> Option<BallotFault> {
    let rival = unfinished.into_iter().find(|other| {
        other.name != ballot.name
            && other.allotment == ballot.allotment
            && other.performances.contains(&date.name)
    })?;
    let what = format!("the ballot \"{}\" sells it already in {}", rival.display_name, describe_date(date));
    Some(BallotFault { rule: BallotRule::AllotmentHasOneBallot, field: "allotment".to_owned(), what })
}

/// The dates of a run share their title, so the id follows it.
pub(super) fn describe_date(date: &v1::Performance) -> String {
    match date.display_name.as_str() {
        "" => format!("the date {}", id_in(&date.name)),
        title => format!("the date \"{title}\" ({})", id_in(&date.name)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ballot(close_ms: u64) -> v1::Ballot {
        v1::Ballot {
            display_name: "Fan club".into(),
            allotment: "fans".into(),
            close_time: Some(timestamp(close_ms)),
            ..Default::default()
        }
    }

    fn date(grades: &[&str]) -> v1::Performance {
        let grades = grades.iter().map(|grade| (*grade).to_owned()).collect();
        v1::Performance {
            name: "performances/carmen-1".into(),
            display_name: "Carmen".into(),
            start_time: Some(timestamp(100)),
            allotments: vec![v1::Allotment { id: "fans".into(), grades, ..Default::default() }],
            ..Default::default()
        }
    }

    #[test]
    fn ballot_may_close_at_the_start_but_not_after_it() {
        assert_eq!(check_date(None, (&ballot(100), &date(&[]))), []);
        let faults = check_date(None, (&ballot(101), &date(&[])));
        assert_eq!(
            faults[0].what,
            r#"the ballot "Fan club" must close before the date "Carmen" (carmen-1) starts"#
        );
    }

    #[test]
    fn change_is_refused_only_for_the_faults_that_it_adds() {
        let graded = date(&["vip"]);
        let faults = check_date(Some((&ballot(50), &graded)), (&ballot(101), &graded));
        assert_eq!(Vec::from_iter(faults.iter().map(|fault| fault.rule)), [BallotRule::ClosesBeforeStart]);
    }
}
