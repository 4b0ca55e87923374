//! The entries at the door of each line of an order, and the people inside on it, over all tickets that the line has had.
//!
//! A line is found by its latest ticket. From format 10 on, an exchange or a reissue links the old ticket to the new one, so the scan of
//! an old code counts for the line whether it is recorded before or after that.

use std::collections::BTreeMap;
use std::iter::successors;
use std::mem::take;

use super::key_index::{Key, KeyIndex};
use super::paged_list::PagedList;
use super::shareable::Shareable;
use crate::ticket_id::TicketId;
use crate::{Direction, Scan, Timestamp};

impl Key for Option<TicketId> {}

#[derive(Clone, Debug)]
pub(crate) struct LineEntries {
    /// The ticket that replaced another. It has the same seat after a reissue, and another seat after an exchange.
    successors: Shareable<BTreeMap<TicketId, TicketId>>,
    lines: PagedList<ScannedLine>,
    by_ticket: KeyIndex,
    /// The sum over all lines.
    people_inside: u32,
}

#[derive(Clone, Debug, Default)]
struct ScannedLine {
    /// None for the scans that name no ticket.
    ticket: Option<TicketId>,
    entries: u32,
    /// Ascending, because offline scans arrive in any order.
    crossings: Vec<Crossing>,
    /// More than one if copies of a code were admitted.
    people_inside: u32,
}

/// A person goes through the door.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Crossing {
    at: Timestamp,
    /// That of its scan among all scans.
    position: u32,
    is_entry: bool,
}

impl Crossing {
    fn of(position: u32, scan: &Scan) -> Self {
        Self { at: scan.made_at(), position, is_entry: scan.direction == Direction::Entry }
    }
}

/// An exit counts only while somebody is inside.
fn count_people(before: u32, crossings: &[Crossing]) -> u32 {
    crossings
        .iter()
        .fold(before, |people, it| if it.is_entry { people + 1 } else { people.saturating_sub(1) })
}

impl ScannedLine {
    fn add_crossing(&mut self, crossing: Crossing) {
        let place = self.crossings.partition_point(|other| *other < crossing);
        self.crossings.insert(place, crossing);
        self.people_inside = if place + 1 == self.crossings.len() {
            count_people(self.people_inside, &[crossing])
        } else {
            count_people(0, &self.crossings)
        };
    }
}

impl LineEntries {
    pub(crate) fn new(seed: u64) -> Self {
        let (lines, by_ticket) = (PagedList::new(), KeyIndex::new(seed));
        Self { successors: Shareable::default(), lines, by_ticket, people_inside: 0 }
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.successors.share();
        self.lines.share();
        self.by_ticket.share();
    }

    /// Each old ticket with its successor, ascending.
    pub(crate) fn replacements(&self) -> impl Iterator<Item = (TicketId, TicketId)> {
        self.successors.iter().map(|(old, new)| (*old, *new))
    }

    pub(crate) fn replace_ticket(&mut self, old: TicketId, new: TicketId) {
        self.successors.get_mut().insert(old, new);
        if self.position_of(Some(old)).is_some() {
            let (entries, crossings) = self.change_line(Some(old), |line| {
                line.people_inside = 0;
                (take(&mut line.entries), take(&mut line.crossings))
            });
            self.change_line(Some(new), |line| {
                line.entries += entries;
                crossings.into_iter().for_each(|crossing| line.add_crossing(crossing));
            });
        }
    }

    /// The ticket that has the presence of this one. An exchange passes it on, and a reissue does not.
    pub(crate) fn follow_exchanges(&self, ticket: TicketId) -> TicketId {
        self.follow(ticket, |old, new| old.seat != new.seat)
    }

    /// The limit ends the cycles that a damaged journal can make.
    fn follow(&self, ticket: TicketId, is_followed: fn(&TicketId, &TicketId) -> bool) -> TicketId {
        let next = |old: &TicketId| self.successors.get(old).copied().filter(|new| is_followed(old, new));
        successors(Some(ticket), next).take(self.successors.len() + 1).last().unwrap_or(ticket)
    }

    /// `ticket` is the latest of its line.
    pub(crate) fn has_entered(&self, ticket: TicketId) -> bool {
        let line = self.position_of(Some(ticket)).and_then(|position| self.lines.get(position));
        line.is_some_and(|line| line.entries > 0)
    }

    pub(crate) fn people_inside(&self) -> u32 {
        self.people_inside
    }

    pub(crate) fn add_scan(&mut self, position: u32, scan: &Scan) {
        self.change_line(self.latest_ticket(scan), |line| {
            line.entries += u32::from(scan.is_entry_of_line());
            if scan.has_moved_person() {
                line.add_crossing(Crossing::of(position, scan));
            }
        });
    }

    /// The reverse of [`Self::add_scan`].
    pub(crate) fn remove_scan(&mut self, position: u32, scan: &Scan) {
        self.change_line(self.latest_ticket(scan), |line| {
            line.entries -= u32::from(scan.is_entry_of_line());
            if let Ok(place) = line.crossings.binary_search(&Crossing::of(position, scan)) {
                line.crossings.remove(place);
                line.people_inside = count_people(0, &line.crossings);
            }
        });
    }

    fn latest_ticket(&self, scan: &Scan) -> Option<TicketId> {
        scan.ticket_id().map(|ticket| self.follow(ticket, |_, _| true))
    }

    fn position_of(&self, ticket: Option<TicketId>) -> Option<usize> {
        let is_line = |position: u32| self.lines.get(position as usize).is_some_and(|it| it.ticket == ticket);
        self.by_ticket.find(&ticket, is_line).map(|position| position as usize)
    }

    fn change_line<T>(&mut self, ticket: Option<TicketId>, change: impl FnOnce(&mut ScannedLine) -> T) -> T {
        let position = self.position_of(ticket).unwrap_or_else(|| {
            self.by_ticket.insert(&ticket, self.lines.len() as u32);
            self.lines.push(ScannedLine { ticket, ..ScannedLine::default() });
            self.lines.len() - 1
        });
        let line = self.lines.get_mut(position).expect("the index has only positions of the list");
        self.people_inside -= line.people_inside;
        let changed = change(line);
        self.people_inside += line.people_inside;
        changed
    }
}
