//! Scans, scanners, and the presence of tickets. Nothing is allocated before the first scan, scanner or reissue.

use std::collections::BTreeMap;

use super::key_index::KeyIndex;
use super::line_entries::LineEntries;
use super::paged_list::PagedList;
use super::shareable::Shareable;
use crate::{Presence, RequestId, Scan, Scanner, SeatIndex};

#[derive(Clone, Debug)]
pub(crate) struct Door {
    /// In the order of the journal.
    scans: PagedList<LinkedScan>,
    by_id: KeyIndex,
    /// By seat, as far as needed: the position of the last scan that let its present ticket pass and was not undone.
    last_passages: PagedList<Option<u32>>,
    pub(crate) lines: LineEntries,
    /// By number, from 1.
    pub(crate) scanners: Shareable<Vec<Scanner>>,
    /// By seat, in milliseconds: a lower bound for the issue time of its ticket. Only two kinds of seats have one: those that were
    /// reissued, and those that lost a ticket in the millisecond of its issue (I18).
    pub(crate) earliest_issue_ms: Shareable<BTreeMap<u32, u64>>,
    /// The numbers of sold seats by presence, including those whose refund is pending.
    pub(crate) inside: u32,
    pub(crate) exited: u32,
    pub(crate) conflicts: u32,
}

#[derive(Clone, Debug)]
struct LinkedScan {
    scan: Scan,
    /// The passage of the same ticket that an undo returns to.
    previous_passage: Option<u32>,
}

impl Door {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            scans: PagedList::new(),
            by_id: KeyIndex::new(seed),
            last_passages: PagedList::new(),
            lines: LineEntries::new(seed),
            scanners: Shareable::default(),
            earliest_issue_ms: Shareable::default(),
            inside: 0,
            exited: 0,
            conflicts: 0,
        }
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.scans.share();
        self.by_id.share();
        self.last_passages.share();
        self.lines.share();
        self.scanners.share();
        self.earliest_issue_ms.share();
    }

    pub(crate) fn count_scans(&self) -> usize {
        self.scans.len()
    }

    pub(crate) fn scans(&self) -> impl Iterator<Item = &Scan> {
        self.scans.iter().map(|linked| &linked.scan)
    }

    pub(crate) fn scan_at(&self, position: u32) -> Option<&Scan> {
        self.scans.get(position as usize).map(|linked| &linked.scan)
    }

    pub(crate) fn find_scan(&self, id: RequestId) -> Option<&Scan> {
        self.scan_at(self.position_of(id)?)
    }

    fn position_of(&self, id: RequestId) -> Option<u32> {
        self.by_id.find(&id, |position| self.scan_at(position).is_some_and(|scan| scan.id == id))
    }

    pub(crate) fn last_passage(&self, seat: SeatIndex) -> Option<&Scan> {
        self.scan_at(self.position_of_last_passage(seat)?)
    }

    pub(crate) fn position_of_last_passage(&self, seat: SeatIndex) -> Option<u32> {
        *self.last_passages.get(seat.as_usize())?
    }

    /// The seat to which exchanges have moved the ticket of a scan.
    pub(crate) fn present_seat(&self, scan: &Scan) -> Option<SeatIndex> {
        Some(self.lines.follow_exchanges(scan.ticket_id()?).seat)
    }

    pub(crate) fn presence(&self, seat: SeatIndex) -> Presence {
        self.last_passage(seat).map_or(Presence::NotEntered, |scan| Presence::after(scan.direction))
    }

    /// Records a scan with a new id. With `passes`, it becomes the last passage of that seat.
    pub(crate) fn push_scan(&mut self, scan: Scan, passes: Option<SeatIndex>) {
        let position = self.scans.len() as u32;
        let previous_passage = passes.and_then(|seat| self.position_of_last_passage(seat));
        self.scans.push(LinkedScan { scan, previous_passage });
        self.by_id.insert(&scan.id, position);
        self.lines.add_scan(position, &scan);
        self.conflicts += u32::from(scan.conflict.is_some());
        if let Some(seat) = passes {
            self.set_last_passage(seat, Some(position));
        }
    }

    /// Replaces the scan of the same id. Returns the passage of its ticket before it.
    pub(crate) fn replace_scan(&mut self, scan: Scan) -> Option<u32> {
        let position = self.position_of(scan.id).expect("events name scans that were recorded");
        let linked = self.scans.get_mut(position as usize).expect("the index has only positions of the list");
        self.conflicts += u32::from(scan.conflict.is_some());
        self.conflicts -= u32::from(linked.scan.conflict.is_some());
        self.lines.remove_scan(position, &linked.scan);
        self.lines.add_scan(position, &scan);
        linked.scan = scan;
        linked.previous_passage
    }

    pub(crate) fn set_last_passage(&mut self, seat: SeatIndex, position: Option<u32>) {
        let before = self.presence(seat);
        if position.is_none() && before == Presence::NotEntered {
            return;
        }
        while self.last_passages.len() <= seat.as_usize() {
            self.last_passages.push(None);
        }
        *self.last_passages.get_mut(seat.as_usize()).expect("the list reaches the seat") = position;
        let after = self.presence(seat);
        for (count, presence) in [(&mut self.inside, Presence::Inside), (&mut self.exited, Presence::Exited)]
        {
            *count = *count + u32::from(after == presence) - u32::from(before == presence);
        }
    }

    pub(crate) fn scanner(&self, number: u32) -> Option<&Scanner> {
        self.scanners.get(number.checked_sub(1)? as usize)
    }

    pub(crate) fn scanner_mut(&mut self, number: u32) -> Option<&mut Scanner> {
        self.scanners.get_mut().get_mut(number.checked_sub(1)? as usize)
    }
}
