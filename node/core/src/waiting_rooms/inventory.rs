//! The last known seat counts of one performance of a room, and the admissions that those counts do not include yet.

use earlybird_engine::Timestamp;
use earlybird_proto::v1::waiting_room_status::State;

use super::controller::Supply;
use super::dates::DateFigures;
use super::settings::RoomSettings;

#[derive(Debug, Default)]
pub(super) struct DateInventory {
    /// None if the performance does not name the room, or has not been read.
    counts: Option<DateFigures>,
    /// When the last successful reading began.
    read_at: Option<Timestamp>,
    /// When the reading under way began, and `answered` at that time.
    reading: Option<(Timestamp, u64)>,
    /// Buyers that the performance was asked to admit, those for which it has answered, and those that `counts` includes.
    asked: u64,
    answered: u64,
    counted: u64,
}

impl DateInventory {
    pub(super) fn counts(&self) -> Option<&DateFigures> {
        self.counts.as_ref()
    }

    pub(super) fn is_being_read(&self) -> bool {
        self.reading.is_some()
    }

    pub(super) fn begin_reading(&mut self, now: Timestamp) {
        self.reading = Some((now, self.answered));
    }

    /// `counts` is none if the performance does not name the room.
    pub(super) fn finish_reading(&mut self, counts: Option<DateFigures>) {
        if let Some((began, answered)) = self.reading.take() {
            (self.counts, self.read_at, self.counted) = (counts, Some(began), answered);
        }
    }

    pub(super) fn abandon_reading(&mut self) {
        self.reading = None;
    }

    pub(super) fn count_asked(&mut self, buyers: usize) {
        self.asked += buyers as u64;
    }

    pub(super) fn count_answered(&mut self, buyers: usize) {
        self.answered += buyers as u64;
    }

    pub(super) fn was_read(&self) -> bool {
        self.read_at.is_some()
    }

    /// Whether the performance may be on sale, with counts that are too old to admit by.
    pub(super) fn is_stale(&self, now: Timestamp, settings: &RoomSettings) -> bool {
        let is_over =
            self.was_read() && self.counts().is_none_or(|counts| counts.status.state() == State::Closed);
        !is_over && self.read_at.is_none_or(|read_at| now.since(read_at) > settings.counts_age_max())
    }

    /// The state of the performance in the status; none if it does not name the room.
    pub(super) fn state(&self, now: Timestamp, settings: &RoomSettings) -> Option<State> {
        if self.is_stale(now, settings) {
            return Some(State::Paused);
        }
        let state = self.counts()?.status.state();
        Some(if state == State::Admitting && settings.is_paused { State::Paused } else { state })
    }

    /// The input of the controller, if buyers can be admitted now.
    pub(super) fn supply(&self, now: Timestamp, settings: &RoomSettings) -> Option<Supply> {
        let &DateFigures { ref status, seats, free, held, holds, held_seats, .. } = self.counts()?;
        let choosing = status.choosing + (self.asked - self.counted) as u32;
        let has_open_waitlist = status.waitlist_open;
        let supply =
            Supply { seats, free, held, has_open_waitlist, choosing, holds, seats_in_holds: held_seats };
        match self.state(now, settings)? {
            State::Admitting => Some(supply),
            State::SoldOut if has_open_waitlist && !settings.is_paused => Some(supply),
            _ => None,
        }
    }
}
