//! Checks `sign_in_required` against the waiting rooms and ballots of a file.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{Ballot, GetPerformanceRequest, ListMailRequest, Performance};
use tonic::Code;

use super::phase_rooms::find_room;
use super::steps::{Review, Wanted};
use crate::connect::Node;
use crate::failure::Failure;

pub(super) const SIGN_IN_KEY: &str = "sign_in_required";

pub(super) async fn check_sign_in(
    on: &Node,
    performances: &[Wanted<'_, Performance>],
    ballots: &[Wanted<'_, Ballot>],
    review: &mut Review,
) -> Result<(), Failure> {
    let mut rooms: BTreeMap<&str, Vec<&Wanted<'_, Performance>>> = BTreeMap::new();
    for date in performances {
        list_coming_rooms(&date.wanted)
            .into_iter()
            .for_each(|room| rooms.entry(room).or_default().push(date));
    }
    for (room, dates) in &rooms {
        let is_switched = |date: &Wanted<'_, Performance>| {
            date.changes.iter().any(|change| change.outer_field() == SIGN_IN_KEY)
        };
        if dates.iter().any(|date| date.exists && date.wanted.sign_in_required && is_switched(date)) {
            review.notes.push(format!(
                "warning: with {SIGN_IN_KEY}, guests who are already in {room} lose their numbers"
            ));
        }
        let outside = read_other_dates(on, room, performances).await?;
        let mut all = dates
            .iter()
            .map(|date| (&date.name, &date.wanted))
            .chain(outside.iter().map(|date| (&date.name, date)));
        let first = dates[0];
        if let Some((name, _)) =
            all.find(|(_, other)| other.sign_in_required != first.wanted.sign_in_required)
        {
            let cause = format!("differs from that of {name}, but all dates of {room} must agree");
            // A room's dates may be in several files, which are applied one after another.
            if first.exists && outside.iter().any(|date| date.name == *name) {
                review
                    .notes
                    .push(format!("warning: {SIGN_IN_KEY} of {} {cause}. Change that date too", first.name));
            } else {
                first.section.add_fault(&mut review.faults, SIGN_IN_KEY, cause);
            }
        }
    }
    let is_undecided = |date: &Wanted<'_, Performance>| {
        !date.wanted.sign_in_required && !date.section.has_field(SIGN_IN_KEY)
    };
    let rooms =
        rooms.iter().filter(|(_, dates)| dates.iter().any(|date| is_undecided(date))).map(|(room, _)| *room);
    let ballots = ballots.iter().filter(|ballot| {
        performances.iter().any(|date| is_undecided(date) && ballot.wanted.performances.contains(&date.name))
    });
    let open: Vec<&str> = rooms.chain(ballots.map(|ballot| ballot.name.as_str())).collect();
    if !open.is_empty() && sends_mail(on).await {
        review.notes.push(format!(
            "warning: one person can enter {} several times. Set {SIGN_IN_KEY} = true in [defaults], or false to accept that",
            open.join(" and ")
        ));
    }
    Ok(())
}

fn list_coming_rooms(date: &Performance) -> BTreeSet<&str> {
    let now_ms = jiff::Timestamp::now().as_millisecond().unsigned_abs();
    let coming = date.phases.iter().filter(|phase| {
        date.cancellation.is_none() && phase.close_time.is_some_and(|close| now_ms < unix_ms(&close))
    });
    coming.map(|phase| phase.waiting_room.as_str()).filter(|room| !room.is_empty()).collect()
}

/// The room's dates that are not in the file.
async fn read_other_dates(
    on: &Node,
    room: &str,
    performances: &[Wanted<'_, Performance>],
) -> Result<Vec<Performance>, Failure> {
    let (names, mut dates) = (find_room(on, room).await?.unwrap_or_default().performances, Vec::new());
    for name in names.into_iter().filter(|name| performances.iter().all(|date| date.name != *name)) {
        match on.call(GetPerformanceRequest { name }).await {
            Err(status) if status.code() == Code::NotFound => {}
            found => dates.push(found?),
        }
    }
    dates.retain(|date| list_coming_rooms(date).contains(room));
    Ok(dates)
}

/// The node does not know the settings of shops. With mail, a sign-in is at least possible.
async fn sends_mail(on: &Node) -> bool {
    let page = on.call(ListMailRequest { page_size: 1, ..Default::default() }).await;
    page.is_ok_and(|page| !page.mail_off)
}
