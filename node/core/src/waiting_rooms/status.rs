//! Builds the public status of a room.

use earlybird_engine::{Millis, Timestamp};
use earlybird_proto::v1::waiting_room_status::State;
use earlybird_proto::{time, v1};

use super::controller::forecast_unlikely_from;
use super::dates::DateFigures;
use super::state::RoomState;

/// A beacon that is late by more than this counts as down.
const BEACON_DELAY_MAX: Millis = Millis(5_000);

pub(super) fn build_status(room: &RoomState, now: Timestamp) -> v1::WaitingRoomStatus {
    let (queue, settings) = (room.queue(), room.settings().to_wire());
    v1::WaitingRoomStatus {
        name: queue.name().to_owned(),
        display_name: settings.display_name,
        state: find_state(room, now).into(),
        update_time: Some(time::timestamp(now.0)),
        open_time: settings.open_time,
        draw_time: settings.draw_time,
        draw: queue.public_draw().cloned(),
        entered: queue.entered(),
        called: queue.called(),
        calls_per_minute: room.rates().calls_per_minute(),
        admissions_per_minute: room.rates().admissions_per_minute(),
        admitted: queue.turns_used(),
        unlikely_from: forecast(room),
        dates: list_dates(room, now),
        tick: settings.tick,
    }
}

fn find_state(room: &RoomState, now: Timestamp) -> State {
    let settings = room.settings();
    if !settings.is_open(now) {
        return State::NotOpen;
    }
    if room.is_draw_due() {
        return State::Drawing;
    }
    if !room.queue().has_numbers() && settings.draw_time.is_some() {
        return State::BeforeDraw;
    }
    // The room has the most hopeful state of its performances.
    let states: Vec<State> = room.dates().values().filter_map(|date| date.state(now, settings)).collect();
    let by_hope = [State::Admitting, State::Paused, State::BeforeSale, State::SoldOut, State::Closed];
    by_hope.into_iter().find(|state| states.contains(state)).unwrap_or(State::BeforeSale)
}

fn list_dates(room: &RoomState, now: Timestamp) -> Vec<v1::WaitingRoomDate> {
    let dates = room.dates().iter().filter_map(|(id, date)| {
        let state = match date.state(now, room.settings())? {
            State::Admitting if room.is_draw_due() => State::Paused,
            state => state,
        };
        let ready = room.lines().count_in(id) as u32;
        Some(v1::WaitingRoomDate { state: state.into(), ready, ..date.counts()?.status.clone() })
    });
    let mut dates: Vec<_> = dates.collect();
    dates.sort_by_key(|date| date.start_time.as_ref().map_or(u64::MAX, time::unix_ms));
    dates
}

fn forecast(room: &RoomState) -> u32 {
    let (mut taken, mut unsold, mut has_sale) = (0, 0, false);
    for (id, date) in room.dates() {
        if !date.was_read() {
            return 0;
        }
        let Some(DateFigures { status, free, held, .. }) = date.counts() else { continue };
        taken += u64::from(room.queue().free_at_opening(id).unwrap_or(0).saturating_sub(*free));
        if status.state() != State::Closed {
            unsold += u64::from(free + held);
            has_sale = true;
        }
    }
    if has_sale { forecast_unlikely_from(room.queue().called(), taken, unsold) } else { 0 }
}

/// Whether the beacon or old seat counts keep the room from drawing or admitting.
pub(super) fn is_held_up(room: &RoomState, now: Timestamp) -> bool {
    let settings = room.settings();
    if room.is_draw_due() {
        let round_time = room.awaited_round().and_then(|round| round.round_time);
        let due_since = round_time.map(|at| Timestamp(time::unix_ms(&at))).or(settings.draw_time);
        return due_since.is_some_and(|due_since| now.since(due_since) > BEACON_DELAY_MAX);
    }
    room.queue().has_numbers()
        && !settings.is_paused
        && room.dates().values().any(|date| date.is_stale(now, settings))
}
