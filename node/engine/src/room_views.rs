//! Reads of the state for a waiting room: admissions, and the figures that set the room's pace.

use crate::room_seats::{CategorySeats, RoomSeats};
use crate::{BuyerId, Millis, Rejection, State, Timestamp};

/// An admission as it is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AdmissionView<'s> {
    pub buyer: &'s BuyerId,
    /// The id of the room.
    pub room: &'s str,
    /// The end of the admission, without the length of a pause that has not ended.
    pub deadline: Timestamp,
}

/// The stage of a performance's sale, for one waiting room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoomStage {
    /// No phase names the room, or the performance was deleted.
    NotNamed,
    /// A phase that names the room is still to open, or the only seats for its buyers are in an allotment that is.
    BeforeSale,
    /// A phase that names the room is open. Buyers can be admitted in this stage only.
    OnSale,
    /// Such a phase is open, but the sale is paused.
    Paused,
    /// All phases that name the room have closed, or the performance was cancelled.
    Closed,
}

/// The figures of one performance that a waiting room decides by.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoomFigures {
    pub stage: RoomStage,
    /// When the current or next phase with the room opens. None in the stages `NotNamed` and `Closed`.
    pub opens_at: Option<Timestamp>,
    /// When the last phase with the room closes, or when the performance was cancelled if that is earlier. None in the stage `NotNamed`.
    pub closes_at: Option<Timestamp>,
    /// The seats that the room's buyers may hold in that phase, by [`crate::CategoryIndex`].
    pub categories: Vec<CategorySeats>,
    /// Whether an admitted buyer could join a waitlist in that phase.
    pub has_open_waitlist: bool,
    /// The buyers whom the room admitted within the given span, whose admission is valid, and who have made no hold and are on
    /// no waitlist.
    pub choosing: u32,
    /// The number of holds that admitted buyers have ever made, through any room.
    pub holds: u64,
    /// The number of seats in those holds.
    pub held_seats: u64,
}

impl RoomFigures {
    /// The seats on sale: free, held or sold.
    #[must_use]
    pub fn seats(&self) -> u32 {
        self.categories.iter().map(|seats| seats.free + seats.held + seats.sold).sum()
    }
}

impl State {
    /// The time that deadlines of admissions are compared with. It stands still in every pause, also in one in which holds do not
    /// wait, because an admission is useless until the sale resumes.
    pub(crate) fn admission_time(&self, now: Timestamp) -> Timestamp {
        self.pause.as_ref().map_or(now, |pause| now.min(pause.since))
    }

    /// How long a buyer's admission by this room is still valid. None if there is none, or if it has expired. The span does not
    /// shrink while the sale is paused or postponed.
    #[must_use]
    pub fn admission_remaining(&self, now: Timestamp, room: &str, buyer: &BuyerId) -> Option<Millis> {
        let admission = self.admissions.find(buyer).filter(|admission| admission.room == room)?;
        Some(admission.remaining(self.admission_time(now))).filter(|remaining| *remaining > Millis(0))
    }

    /// All admissions, oldest first. Expired ones are among them until a later entry evicts them.
    pub fn admissions(&self) -> impl Iterator<Item = AdmissionView<'_>> {
        let admissions = self.admissions.iter();
        admissions.map(|one| AdmissionView { buyer: &one.buyer, room: &one.room, deadline: one.deadline })
    }

    /// Rejects a buyer without a valid admission, if the phase that is open at `true_time` has a waiting room (I20).
    #[inline]
    pub(crate) fn require_admission(
        &self,
        now: Timestamp,
        true_time: Timestamp,
        buyer: &BuyerId,
    ) -> Result<(), Rejection> {
        match self.find_barring_room(now, true_time, buyer) {
            Some(room) => Err(Rejection::NotAdmitted { room: room.into() }),
            None => Ok(()),
        }
    }

    /// The room of the phase that is open at `true_time`, if it has one and the buyer has no valid admission by it.
    #[inline]
    #[must_use]
    pub fn find_barring_room(&self, now: Timestamp, true_time: Timestamp, buyer: &BuyerId) -> Option<&str> {
        let room = self.settings().waiting_room_at(true_time)?;
        self.admission_remaining(now, room, buyer).is_none().then_some(room)
    }

    /// The figures for a room, given by its id and the grades that may enter it. Phases go by `true_time`, which is `now` without the
    /// lead of the node's clock. It reads every seat once, so it is for a room's tick and not for each request.
    #[must_use]
    pub fn room_figures(
        &self,
        now: Timestamp,
        true_time: Timestamp,
        room: &str,
        grades: &[String],
        choosing_span: Millis,
    ) -> RoomFigures {
        let phases = || {
            self.settings().phases_of_room(room).filter(|_| !self.is_deleted && !self.settings().is_draft())
        };
        let is_running = self.cancelled_at.is_none() && !self.has_withheld_offers;
        let phase = phases().find(|phase| is_running && true_time < phase.closes_at);
        let seats =
            phase.or_else(|| phases().last()).map(|phase| RoomSeats::count(self, true_time, phase, grades));
        let RoomSeats { categories, has_open_waitlist, first_seats_at } = seats.unwrap_or_default();
        let opens_at = phase.map(|phase| first_seats_at.unwrap_or(phase.opens_at));
        let closes_at =
            phases().last().map(|last| self.cancelled_at.into_iter().fold(last.closes_at, Ord::min));
        let stage = match (closes_at, opens_at) {
            (None, _) => RoomStage::NotNamed,
            (_, None) => RoomStage::Closed,
            (_, Some(opens_at)) if true_time < opens_at => RoomStage::BeforeSale,
            _ if self.pause.is_some() => RoomStage::Paused,
            _ => RoomStage::OnSale,
        };
        let time = self.admission_time(now);
        let recent =
            self.admissions.iter().rev().take_while(|one| time.since(one.admitted_at) < choosing_span);
        let choosing = recent.filter(|one| !one.has_held && time < one.deadline && one.room == room);
        let choosing = choosing.filter(|one| !self.is_waiting(&one.buyer));
        RoomFigures {
            stage,
            opens_at,
            closes_at,
            categories,
            has_open_waitlist: has_open_waitlist && phase.is_some(),
            choosing: choosing.count() as u32,
            holds: self.admissions.holds,
            held_seats: self.admissions.held_seats,
        }
    }
}
