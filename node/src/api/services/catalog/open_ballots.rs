//! Keeps a change of a performance from taking the seats or the time of a ballot. From the close on, the engine's lock
//! guards the allotment.

use earlybird_core::ballots::rules::{BallotRule, check_date, outline_date};
use earlybird_core::node::Node;
use earlybird_engine::Terms;
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1::{self, ballot_status::State};

use crate::api::errors::{Problem, Reason};
use crate::api::wire::violations::Violations;

pub(super) fn is_before_close(ballot: &v1::Ballot) -> bool {
    ballot.status.as_ref().is_some_and(|status| matches!(status.state(), State::Scheduled | State::Open))
}

/// The field of a performance whose change is refused for breaking this rule.
pub(super) fn find_guarded_field(rule: BallotRule) -> Option<&'static str> {
    match rule {
        BallotRule::AllotmentExists | BallotRule::AllotmentIsKept | BallotRule::AllotmentHasNoGrades => {
            Some("allotments")
        }
        BallotRule::ClosesBeforeStart => Some("start_time"),
        BallotRule::Settings
        | BallotRule::DateIsOn
        | BallotRule::AllotmentHasOneBallot
        | BallotRule::FitsSeatLimit => None,
    }
}

/// Refuses terms that remove, release or open the allotment of a ballot. With `checks_start`, it also refuses a start
/// before a ballot's close. `ApplyShow` has checked the start against the close that it is about to write.
pub(super) async fn check_open_ballots(
    node: &Node,
    id: &PerformanceId,
    (present, terms): (&v1::Performance, &Terms),
    checks_start: bool,
) -> Result<(), Problem> {
    let mut changed = outline_date(id.as_str(), &terms.display_name, terms.start_time, &terms.settings);
    if !checks_start {
        changed.start_time = present.start_time;
    }
    let is_kept = |old: &v1::Allotment| {
        changed
            .allotments
            .iter()
            .any(|new| new.id == old.id && new.grades == old.grades && new.release_time.is_none())
    };
    let mut for_ballots = present.allotments.iter().filter(|allotment| allotment.release_time.is_none());
    if for_ballots.all(|allotment| is_kept(allotment) && changed.start_time == present.start_time) {
        return Ok(());
    }
    let mut wrong = Violations::default();
    for ballot in node.ballots.list_unfinished().await? {
        if is_before_close(&ballot) && ballot.performances.contains(&changed.name) {
            for fault in check_date(Some((&ballot, present)), (&ballot, &changed)) {
                if let Some(field) = find_guarded_field(fault.rule) {
                    wrong.add(format!("performance.{field}"), fault.what);
                }
            }
        }
    }
    wrong.into_result(Reason::InvalidPerformance)
}

/// Refuses the release of an allotment whose ballot has not closed: it is final, and would leave nothing to win.
pub(in crate::api::services) async fn require_no_open_ballot(
    node: &Node,
    performance: &str,
    allotment: &str,
) -> Result<(), Problem> {
    let needs_it = |ballot: &v1::Ballot| {
        is_before_close(ballot)
            && ballot.allotment == allotment
            && ballot.performances.iter().any(|name| name == performance)
    };
    let Some(ballot) = node.ballots.list_unfinished().await?.into_iter().find(needs_it) else {
        return Ok(());
    };
    let message = format!("a ballot sells this allotment; cancel the ballot {:?} first", ballot.display_name);
    Err(Problem::new(Reason::AllotmentClosed, message).with_fact("cause", "IN_BALLOT"))
}
