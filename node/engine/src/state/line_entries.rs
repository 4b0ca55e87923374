//! The entries at the door of each line of an order, over all tickets that the line has had.
//!
//! A line is found by its latest ticket. From format 10 on, an exchange or a reissue links the old ticket to the new one, so the scan of
//! an old code counts for the line whether it is recorded before or after that.

use std::collections::BTreeMap;
use std::iter::successors;
use std::mem::take;

use super::key_index::{Key, KeyIndex};
use super::paged_list::PagedList;
use super::shareable::Shareable;
use crate::Scan;
use crate::door::TicketId;

impl Key for Option<TicketId> {}

#[derive(Clone, Debug)]
pub(crate) struct LineEntries {
    /// The ticket that replaced another. It has the same seat after a reissue, and another seat after an exchange.
    successors: Shareable<BTreeMap<TicketId, TicketId>>,
    lines: PagedList<ScannedLine>,
    by_ticket: KeyIndex,
}

#[derive(Clone, Debug, Default)]
struct ScannedLine {
    /// None for the scans that name no ticket.
    ticket: Option<TicketId>,
    entries: u32,
}

impl LineEntries {
    pub(crate) fn new(seed: u64) -> Self {
        Self { successors: Shareable::default(), lines: PagedList::new(), by_ticket: KeyIndex::new(seed) }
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
            let entries = take(&mut self.line_mut(Some(old)).entries);
            self.line_mut(Some(new)).entries += entries;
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

    pub(crate) fn add_scan(&mut self, scan: &Scan) {
        if scan.is_entry_of_line() {
            self.line_of(scan).entries += 1;
        }
    }

    /// The reverse of [`Self::add_scan`].
    pub(crate) fn remove_scan(&mut self, scan: &Scan) {
        if scan.is_entry_of_line() {
            self.line_of(scan).entries -= 1;
        }
    }

    fn line_of(&mut self, scan: &Scan) -> &mut ScannedLine {
        self.line_mut(scan.ticket_id().map(|ticket| self.follow(ticket, |_, _| true)))
    }

    fn position_of(&self, ticket: Option<TicketId>) -> Option<usize> {
        let is_line = |position: u32| self.lines.get(position as usize).is_some_and(|it| it.ticket == ticket);
        self.by_ticket.find(&ticket, is_line).map(|position| position as usize)
    }

    fn line_mut(&mut self, ticket: Option<TicketId>) -> &mut ScannedLine {
        let position = self.position_of(ticket).unwrap_or_else(|| {
            self.by_ticket.insert(&ticket, self.lines.len() as u32);
            self.lines.push(ScannedLine { ticket, ..ScannedLine::default() });
            self.lines.len() - 1
        });
        self.lines.get_mut(position).expect("the index has only positions of the list")
    }
}
