//! Scans, scanners and the end of tickets into state.

use super::Application;
use crate::ticket_id::TicketId;
use crate::{Answer, Form, Scan, Scanner, SeatIndex, Timestamp};

/// A ticket that is about to be replaced within its line.
#[derive(Clone, Copy)]
pub(super) struct OutgoingTicket {
    id: TicketId,
    last_passage: Option<u32>,
}

impl Application<'_> {
    pub(super) fn record_scan(&mut self, scan: &Scan) -> Answer {
        let door = &mut self.state.door;
        assert!(door.find_scan(scan.id).is_none(), "I19: a scan is recorded once");
        door.push_scan(*scan, scan.reading.seat().filter(|_| scan.has_passed));
        if let Some(scanner) = door.scanner_mut(scan.scanner) {
            scanner.scans += 1;
        }
        Answer::Done
    }

    pub(super) fn amend_scan(&mut self, scan: &Scan) -> Answer {
        self.state.door.replace_scan(*scan);
        Answer::Done
    }

    pub(super) fn undo_scan(&mut self, scan: &Scan) -> Answer {
        let door = &mut self.state.door;
        let previous = door.replace_scan(*scan);
        if scan.has_passed {
            door.set_last_passage(door.present_seat(scan).expect("only a ticket passes"), previous);
        }
        Answer::Done
    }

    pub(super) fn reissue_ticket(&mut self, seat: SeatIndex, issued_at: Timestamp) -> Answer {
        let old = self.read_outgoing_ticket(seat);
        self.state.door.earliest_issue_ms.get_mut().insert(seat.0, issued_at.0);
        self.state.door.set_last_passage(seat, None);
        // The new code may enter, because the person inside may have stolen the old one.
        self.continue_line(old.map(|old| OutgoingTicket { last_passage: None, ..old }), seat);
        Answer::TicketIssued { seat, issued_at }
    }

    /// None before format 10, where a new ticket inherits nothing.
    pub(super) fn read_outgoing_ticket(&self, seat: SeatIndex) -> Option<OutgoingTicket> {
        let issued_at = self.state.issue_time(seat).filter(|_| self.state.form >= Form::V10)?;
        let last_passage = self.state.door.position_of_last_passage(seat);
        Some(OutgoingTicket { id: TicketId { seat, issued_at }, last_passage })
    }

    /// Makes the new ticket of a seat the successor of an old one.
    pub(super) fn continue_line(&mut self, old: Option<OutgoingTicket>, seat: SeatIndex) {
        let Some((old, issued_at)) = old.zip(self.state.issue_time(seat)) else { return };
        self.state.door.lines.replace_ticket(old.id, TicketId { seat, issued_at });
        self.state.door.set_last_passage(seat, old.last_passage);
    }

    /// Ends the tickets of seats that are about to leave their order. If the clock has not passed a ticket's issue time, the
    /// next ticket of its seat could get the same code, so the seat keeps a lower bound (I18).
    pub(super) fn end_tickets(&mut self, seats: &[SeatIndex]) {
        if self.state.form < Form::V9 {
            return;
        }
        for &seat in seats {
            let recent = self.state.issue_time(seat).filter(|issued_at| *issued_at >= self.at);
            let door = &mut self.state.door;
            door.set_last_passage(seat, None);
            if let Some(issued_at) = recent {
                door.earliest_issue_ms.get_mut().insert(seat.0, issued_at.0.saturating_add(1));
            } else if door.earliest_issue_ms.contains_key(&seat.0) {
                door.earliest_issue_ms.get_mut().remove(&seat.0);
            }
        }
    }

    pub(super) fn create_scanner(&mut self, scanner: &Scanner) -> Answer {
        let scanners = self.state.door.scanners.get_mut();
        assert_eq!(scanner.number as usize, scanners.len() + 1, "scanners are numbered in their order");
        scanners.push(scanner.clone());
        Answer::ScannerCreated { number: scanner.number }
    }

    pub(super) fn revoke_scanner(&mut self, number: u32) -> Answer {
        self.state.door.scanner_mut(number).expect("events name scanners that exist").is_revoked = true;
        Answer::Done
    }
}
