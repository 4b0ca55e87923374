//! Decide and record a batch of scans (I19). The sale's phases and pauses do not concern the door.

use crate::event::Events;
use crate::{
    Admission, Conflict, Direction, Event, LimitKind, Reading, Rejection, RequestId, SCANS_PER_BATCH_MAX,
    Scan, ScannedTicket, Scanner, ScannerId, SeatIndex, State, Timestamp, Verdict, scans_max,
};

/// A request to record scans.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScanBatch {
    /// None for a cashier or an administrator.
    pub scanner: Option<ScannerId>,
    pub scans: Vec<ScanInput>,
}

/// One scan of a request. The fields are those of [`Scan`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScanInput {
    pub id: RequestId,
    pub reading: Reading,
    pub direction: Direction,
    pub scanned_at: Option<Timestamp>,
    pub offline_verdict: Option<Verdict>,
}

/// Gives no event if all scans are recorded already.
pub(super) fn decide(state: &State, now: Timestamp, batch: &ScanBatch) -> Result<Events, Rejection> {
    check_shape(state, &batch.scans)?;
    let is_active = batch.scanner.is_none_or(|id| state.require_active_scanner(id, now).is_ok());
    if !is_active && batch.scans.iter().any(|scan| scan.offline_verdict.is_none()) {
        return Err(Rejection::ScannerRevoked);
    }
    // The rest is reserved, so that a lost phone cannot close the door by using up the limit.
    let max = scans_max(state.capacity()) / if is_active { 1 } else { 2 };
    let scanner = batch.scanner.and_then(|id| state.find_scanner(id));
    let mut judge = Judge { state, now, scanner, recorded: Vec::with_capacity(batch.scans.len()) };
    let mut events = Events::new();
    for input in &batch.scans {
        if let Some(known) = judge.find_scan(input.id) {
            if let (None, Some(shown)) = (known.offline_verdict, input.offline_verdict)
                && judge.may_amend(known, is_active)
            {
                let conflict = find_conflict(known.verdict, shown);
                let scan = Box::new(Scan { offline_verdict: Some(shown), conflict, ..*known });
                // A batch may name one scan several times, and only its first offline verdict counts.
                let is_amended =
                    |event: &Event| matches!(event, Event::ScanAmended { scan } if scan.id == input.id);
                if !events.iter().any(is_amended) {
                    events.push(Event::ScanAmended { scan });
                }
            }
            continue;
        }
        if state.door.count_scans() + judge.recorded.len() >= max {
            return Err(Rejection::LimitReached { limit: LimitKind::Scans, max: max as u64 });
        }
        let scan = judge.decide_scan(input);
        judge.recorded.push(scan);
        events.push(Event::Scanned { scan: Box::new(scan) });
    }
    Ok(events)
}

fn check_shape(state: &State, scans: &[ScanInput]) -> Result<(), Rejection> {
    if scans.len() > SCANS_PER_BATCH_MAX {
        return Err(Rejection::LimitReached {
            limit: LimitKind::ScansPerBatch,
            max: SCANS_PER_BATCH_MAX as u64,
        });
    }
    scans.iter().try_for_each(|scan| match scan.reading {
        Reading::ByHand { seat } if !state.layout.contains(seat) => {
            Err(Rejection::SeatOutOfRange { seat, capacity: state.capacity() })
        }
        _ => Ok(()),
    })
}

fn find_conflict(verdict: Verdict, shown: Verdict) -> Option<Conflict> {
    match (verdict, shown) {
        (Verdict::Valid, Verdict::Valid) => None,
        (Verdict::AlreadyInside, Verdict::Valid) => Some(Conflict::DoubleEntry),
        (_, Verdict::Valid) => Some(Conflict::WronglyAdmitted),
        (Verdict::Valid, _) => Some(Conflict::WronglyRefused),
        _ => None,
    }
}

/// Decides each scan on the state and the earlier scans of its batch.
struct Judge<'s> {
    state: &'s State,
    now: Timestamp,
    scanner: Option<&'s Scanner>,
    /// The new scans of the batch so far.
    recorded: Vec<Scan>,
}

impl Judge<'_> {
    fn find_scan(&self, id: RequestId) -> Option<&Scan> {
        self.recorded.iter().find(|scan| scan.id == id).or_else(|| self.state.scan(id))
    }

    /// Only the device that made a scan knows what it showed. After a new pairing it uploads for its revoked or expired scanner.
    fn may_amend(&self, scan: &Scan, is_active: bool) -> bool {
        let is_own = self.scanner.map_or(is_active && scan.scanner == 0, |own| own.number == scan.scanner);
        let has_ended = self.state.scanner(scan.scanner).is_some_and(|maker| !maker.is_active(self.now));
        is_own || (is_active && has_ended)
    }

    fn decide_scan(&self, input: &ScanInput) -> Scan {
        let ScanInput { id, reading, direction, scanned_at, offline_verdict } = *input;
        let ticket = reading.seat().and_then(|seat| self.state.ticket(seat)).filter(|ticket| match reading {
            Reading::Code { issued_at, .. } => issued_at == ticket.issued_at,
            _ => true,
        });
        let admission = ticket.and_then(|ticket| self.find_admission(ticket.seat));
        let verdict = match (reading, ticket, direction) {
            (Reading::NotATicket, ..) => Verdict::NotATicket,
            (Reading::OtherPerformance, ..) => Verdict::OtherPerformance,
            (_, None, _) => Verdict::Void,
            (_, Some(ticket), Direction::Entry) if !self.serves(ticket.seat) => Verdict::OtherZone,
            (.., Direction::Entry) if admission.is_some() => Verdict::AlreadyInside,
            (.., Direction::Exit) if admission.is_none() => Verdict::NotInside,
            _ => Verdict::Valid,
        };
        let is_revoked = self.scanner.is_some_and(|scanner| scanner.is_revoked);
        let conflict = offline_verdict.and_then(|shown| match shown {
            Verdict::Valid if is_revoked => Some(Conflict::RevokedScanner),
            _ => find_conflict(verdict, shown),
        });
        Scan {
            id,
            reading,
            direction,
            scanner: self.scanner.map_or(0, |scanner| scanner.number),
            recorded_at: self.now,
            scanned_at,
            ticket: ticket.map(|ticket| ScannedTicket { order: ticket.order, issued_at: ticket.issued_at }),
            verdict,
            admission: admission.filter(|_| verdict == Verdict::AlreadyInside),
            offline_verdict,
            conflict,
            has_passed: verdict == Verdict::Valid && conflict.is_none(),
            is_undone: false,
            extension: None,
        }
    }

    /// None unless the seat's ticket is inside.
    fn find_admission(&self, seat: SeatIndex) -> Option<Admission> {
        let in_batch =
            self.recorded.iter().rfind(|scan| scan.has_passed && scan.reading.seat() == Some(seat));
        let last = in_batch.or_else(|| self.state.door.last_passage(seat))?;
        (last.direction == Direction::Entry)
            .then_some(Admission { at: last.made_at(), scanner: last.scanner })
    }

    fn serves(&self, seat: SeatIndex) -> bool {
        let layout = self.state.layout();
        let zone = layout.rows[layout.seats[seat.as_usize()].row.0 as usize].zone;
        self.scanner.is_none_or(|scanner| scanner.zones.is_empty() || scanner.zones.contains(&zone))
    }
}
