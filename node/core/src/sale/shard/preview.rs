//! Rejects holds that cannot succeed before they are queued.

use earlybird_engine::{
    Action, Command, Millis, Rejection, RequestId, SeatIndex, SeatList, State, Timestamp, decide,
    find_taken_seats, find_unmet_wish, lacks_admission,
};
use parking_lot::RwLockReadGuard;

use super::Shard;
use super::inbox::holds_named_seats;

/// Most seats on their way back that each rejection is compared with.
const RETURNING_MAX: usize = 256;
/// Most waiting commands that are looked at, under the lock of the inbox.
const VISITED_MAX: usize = 1_024;

/// The state under a read lock, for a batch of commands. Must be dropped soon, since the actor waits.
///
/// At an on-sale nearly every hold is rejected. A rejection changes nothing and is not recorded, so sessions can decide it
/// themselves, on all cores at once. Only holds that may succeed go to the one actor, which decides them again.
pub struct HoldPreview<'s> {
    pub(super) shard: &'s Shard,
    pub(super) state: RwLockReadGuard<'s, State>,
    pub(super) now: Timestamp,
    /// Requests of the batch that were sent before and are undecided. An earlier attempt may succeed in its turn, and one request
    /// gets one answer (I8).
    pub(super) waiting: Vec<RequestId>,
    /// The seats of releases that are undecided, if there are some.
    pub(super) returning: Option<Vec<SeatIndex>>,
}

impl HoldPreview<'_> {
    /// Keeps the preview from rejecting holds of seats that an undecided release gives back. Each release is in the batch, in the inbox, or
    /// already in the state, since the actor takes commands under the state's lock. None if a refund is undecided, too many seats come back, or too many commands wait.
    #[must_use]
    pub fn allow_for_returns<'a>(mut self, batch: impl Iterator<Item = &'a Action>) -> Option<Self> {
        let (mut seats, mut has_release, mut has_refund) = (Vec::new(), false, false);
        let mut visit = |action: &Action| match action {
            Action::ReleaseHold { hold, .. } => {
                has_release = true;
                if let Some(hold) = self.state.hold(*hold).filter(|_| seats.len() <= RETURNING_MAX) {
                    seats.extend_from_slice(hold.seats);
                }
            }
            Action::BeginRefund { .. } => has_refund = true,
            _ => {}
        };
        batch.for_each(&mut visit);
        self.shard.inbox.visit_urgent(VISITED_MAX, visit)?;
        if has_refund || seats.len() > RETURNING_MAX {
            return None;
        }
        self.returning = has_release.then_some(seats);
        Some(self)
    }

    /// The seats for which [`Self::find_rejection`] would reject a hold as taken, found without building its command.
    #[inline]
    #[must_use]
    pub fn find_taken_seats(&self, request: RequestId, seats: &[SeatIndex]) -> Option<SeatList> {
        let true_time = Timestamp(self.now.0.saturating_sub(self.shard.clock_lead().0));
        let taken = find_taken_seats(&self.state, true_time, request, seats)?;
        let is_returning = |returning: &Vec<SeatIndex>| taken.iter().any(|seat| returning.contains(seat));
        (!self.waiting.contains(&request) && !self.returning.as_ref().is_some_and(is_returning))
            .then_some(taken)
    }

    /// Whether an earlier attempt of a request was answered, or waits for its decision.
    #[must_use]
    pub fn is_retry(&self, request: RequestId) -> bool {
        self.waiting.contains(&request) || self.state.has_answered(request)
    }

    /// Why a hold of named seats, or of more best available seats than are free, is rejected now, or a command of a buyer who is
    /// not admitted. None if the actor has to answer it, and for all other commands.
    ///
    /// Commands that the same caller sent before may still be undecided. Only those that give seats back could turn a rejection
    /// into a success, so a caller with one of them in flight asks [`Self::allow_for_returns`] first.
    #[must_use]
    pub fn find_rejection(&self, command: &Command) -> Option<Rejection> {
        if !holds_named_seats(&command.action)
            && !self.is_sold_out(&command.action)
            && !self.is_unadmitted(&command.action)
        {
            return None;
        }
        if command.request.is_some_and(|stamp| self.waiting.contains(&stamp.id)) {
            return None;
        }
        let rejection = match self.shard.clock_lead() {
            Millis(0) => decide(&self.state, self.now, command),
            clock_lead => decide(&self.state, self.now, &Command { clock_lead, ..command.clone() }),
        };
        let rejection = rejection.err()?;
        match rejection {
            // An undecided hold may get the wheelchair place.
            Rejection::CompanionAlone(_) => return None,
            // The actor releases an allotment that is due before it decides.
            Rejection::SeatBlocked(_)
                if self.state.next_release().is_some_and(|(due, _)| due <= self.now) =>
            {
                return None;
            }
            _ => {}
        }
        // A release also changes what its buyer may hold, so only other seats are certain to stay taken.
        if let Some(returning) = &self.returning
            && !matches!(rejection, Rejection::NotEnoughSeats { .. } | Rejection::NotAdmitted { .. })
            && !matches!(&rejection, Rejection::SeatTaken(seats) if !seats.iter().any(|seat| returning.contains(seat)))
        {
            return None;
        }
        self.shard.may_be_told(&self.state, &rejection).then_some(rejection)
    }

    /// Whether a command needs an admission that its buyer does not have. Such buyers must not fill the inbox.
    #[inline(never)]
    fn is_unadmitted(&self, action: &Action) -> bool {
        self.state.settings().has_waiting_room() && {
            let true_time = Timestamp(self.now.0.saturating_sub(self.shard.clock_lead().0));
            lacks_admission(&self.state, self.now, true_time, action)
        }
    }

    /// Whether best available has too few free seats for a command, and neither an undecided release nor an allotment that is due
    /// adds one. The search is left to the actor.
    #[inline(never)]
    fn is_sold_out(&self, action: &Action) -> bool {
        find_unmet_wish(&self.state, action).is_some_and(|wish| {
            !self.returning.iter().flatten().any(|&seat| wish.covers(self.state.layout(), seat))
                && self.state.next_release().is_none_or(|(due, _)| self.now < due)
        })
    }
}
