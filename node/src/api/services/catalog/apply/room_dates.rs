//! The dates that one waiting room serves, and what they must have in common.

use earlybird_engine::Timestamp;
use earlybird_persistence::ROOM_PERFORMANCES_MAX;
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{self, finding::Kind};

use super::final_dates::FinalDate;
use super::plan::Plan;
use super::sign_in::{SIGN_IN, check_sign_in_is_decided};

pub(super) struct RoomDates<'d> {
    /// The name of the room.
    pub(super) room: &'d str,
    pub(super) now: Timestamp,
    /// The dates of the request that need the room: they gain it, or name it in a phase that has not closed.
    pub(super) own: Vec<&'d FinalDate>,
    /// The room's dates that are in the request, as they are now.
    pub(super) former: Vec<&'d v1::Performance>,
    /// The room's dates that are not in the request.
    pub(super) others: Vec<&'d v1::Performance>,
}

/// The phases of a date that name a room and have not closed.
fn list_coming_phases<'d>(
    date: &'d v1::Performance,
    room: &str,
    now: Timestamp,
) -> impl Iterator<Item = &'d v1::SalePhase> {
    date.phases.iter().filter(move |phase| {
        phase.waiting_room == room
            && date.cancellation.is_none()
            && phase.close_time.is_some_and(|close| now.0 < unix_ms(&close))
    })
}

fn gains_room(date: &FinalDate, room: &str) -> bool {
    date.before.as_ref().is_none_or(|before| before.phases.iter().all(|phase| phase.waiting_room != room))
}

/// Whether a date needs a room that one of its phases names. The room of phases that have closed may be deleted.
pub(super) fn needs_room(date: &FinalDate, room: &str, now: Timestamp) -> bool {
    gains_room(date, room) || list_coming_phases(&date.after, room, now).next().is_some()
}

impl RoomDates<'_> {
    /// When the first phase opens that has not closed: before the request, and after it.
    pub(super) fn find_openings(&self) -> [Option<prost_types::Timestamp>; 2] {
        let after = self.own.iter().map(|date| &date.after).collect();
        [&self.former, &after].map(|dates| {
            let phases = dates
                .iter()
                .chain(&self.others)
                .flat_map(|date| list_coming_phases(date, self.room, self.now));
            phases.filter_map(|phase| phase.open_time).min_by_key(unix_ms)
        })
    }

    pub(super) fn find_joining_date(&self) -> Option<&FinalDate> {
        self.own.iter().copied().find(|date| gains_room(date, self.room))
    }

    /// The path of a date's first phase that names the room.
    pub(super) fn find_field(&self, date: &FinalDate) -> String {
        let index = date.after.phases.iter().position(|phase| phase.waiting_room == self.room);
        format!("phases[{}].waiting_room", index.unwrap_or_default())
    }

    /// Checks the dates against the room as it will be. None stands for a room that does not exist.
    pub(super) fn check_dates(&self, plan: &mut Plan, room: Option<&v1::WaitingRoom>) {
        let Some(room) = room else {
            for date in &self.own {
                let message = format!("there is no {}; add it to the rooms", self.room);
                plan.refuse(&date.place, &self.find_field(date), message);
            }
            return;
        };
        let mut joining = self.own.iter().filter(|date| !room.performances.contains(&date.place.name));
        if let Some(date) = joining.nth(ROOM_PERFORMANCES_MAX.saturating_sub(room.performances.len())) {
            let message = format!("{} serves at most {ROOM_PERFORMANCES_MAX} performances", self.room);
            plan.refuse(&date.place, &self.find_field(date), message);
        }
        self.review_grades(plan, room);
        let is_coming =
            |date: &v1::Performance| list_coming_phases(date, self.room, self.now).next().is_some();
        let coming = self.own.iter().filter(|date| is_coming(&date.after));
        let coming: Vec<(&FinalDate, bool)> =
            coming.map(|date| (*date, gains_room(date, self.room))).collect();
        check_sign_in_is_decided(plan, self.room, &coming);
        let others: Vec<&v1::Performance> =
            self.others.iter().copied().filter(|date| is_coming(date)).collect();
        self.check_same_sign_in(plan, &coming, &others);
    }

    fn review_grades(&self, plan: &mut Plan, room: &v1::WaitingRoom) {
        let differs = |phase: &v1::SalePhase| phase.grades.is_empty() != room.grades.is_empty();
        let has_other_grades =
            |date: &&&FinalDate| list_coming_phases(&date.after, self.room, self.now).any(differs);
        let Some(date) = self.own.iter().find(has_other_grades) else { return };
        let consequence = match room.grades.is_empty() {
            true => {
                "has no grades, but serves a presale, so buyers who cannot buy yet would use up their turns; give the \
                 presale its own room with grades, or no room"
            }
            false => "has grades, but serves a general sale, so only these grades can buy",
        };
        let message = format!("{} {consequence}", self.room);
        plan.warn_as(
            Kind::Unspecified,
            &date.place,
            (&self.find_field(date), message),
            [self.room.to_owned()],
        );
    }

    /// A guest of one date gets a number in the queue of all, so the dates must agree.
    fn check_same_sign_in(&self, plan: &mut Plan, own: &[(&FinalDate, bool)], others: &[&v1::Performance]) {
        let is_switched = |date: &FinalDate| {
            date.before.as_ref().is_some_and(|before| before.sign_in_required != date.after.sign_in_required)
        };
        let switched_on =
            own.iter().find(|(date, is_new)| !is_new && is_switched(date) && date.after.sign_in_required);
        if let Some((date, _)) = switched_on {
            plan.warn(
                &date.place,
                SIGN_IN,
                format!("guests who are already in {} lose their numbers", self.room),
            );
        }
        // The date that the request changes most answers for a difference.
        let Some(&(date, is_new)) = own.iter().min_by_key(|(date, is_new)| (!is_new, !is_switched(date)))
        else {
            return;
        };
        let differs = |other: &&v1::Performance| other.sign_in_required != date.after.sign_in_required;
        let in_request = own.iter().map(|(date, _)| &date.after).find(differs);
        let Some(other) = in_request.or_else(|| others.iter().copied().find(differs)) else { return };
        let message =
            format!("differs from that of {}, but all dates of {} must agree", other.name, self.room);
        // A room's dates may be in several files, which change the term one after another.
        if is_new || (in_request.is_some() && is_switched(date)) {
            plan.refuse_as(Kind::Unspecified, &date.place, (SIGN_IN, message), [other.name.clone()]);
        } else {
            let message = format!("{message}; change that date too");
            plan.warn_as(Kind::UnsafeTerms, &date.place, (SIGN_IN, message), [other.name.clone()]);
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::time::timestamp;

    use super::*;

    #[test]
    fn opening_ignores_closed_phases_and_other_rooms() {
        let phase = |(room, open, close): (&str, u64, u64)| v1::SalePhase {
            waiting_room: room.into(),
            open_time: Some(timestamp(open)),
            close_time: Some(timestamp(close)),
            ..Default::default()
        };
        let phases = [("a", 10, 20), ("b", 110, 120), ("a", 300, 400), ("a", 200, 300)].map(phase);
        let date = v1::Performance { phases: phases.into(), ..Default::default() };
        let dates =
            RoomDates { room: "a", now: Timestamp(100), own: vec![], former: vec![&date], others: vec![] };
        assert_eq!(dates.find_openings(), [Some(timestamp(200)), None]);
    }
}
