//! The metrics of one loaded room.

use earlybird_persistence::WaitingRoomId;
use metrics::{Counter, Gauge, counter, gauge};

use super::state::RoomState;

/// Sets the gauges to 0 when it is dropped, so that only the owner node reports a queue.
pub(super) struct RoomMetrics {
    waiting: Gauge,
    ready: Gauge,
    stalled: Gauge,
    entered: Counter,
    admitted: Counter,
    /// The arrivals and the used turns that the counters include, or that the log had when it was read.
    counted: (u32, u32),
    has_waiting_buyers: bool,
}

impl RoomMetrics {
    pub(super) fn new(id: &WaitingRoomId, room: &RoomState) -> Self {
        let mut metrics = Self {
            waiting: gauge!("earlybird_waiting_room_waiting", "room" => id.to_string()),
            ready: gauge!("earlybird_waiting_room_ready", "room" => id.to_string()),
            stalled: gauge!("earlybird_waiting_room_stalled", "room" => id.to_string()),
            entered: counter!("earlybird_waiting_room_entered_total", "room" => id.to_string()),
            admitted: counter!("earlybird_waiting_room_admitted_total", "room" => id.to_string()),
            counted: (room.queue().entered(), room.queue().turns_used()),
            has_waiting_buyers: false,
        };
        metrics.measure(room);
        metrics
    }

    /// Call it only when the state is durable.
    pub(super) fn measure(&mut self, room: &RoomState) {
        let (queue, ready) = (room.queue(), room.lines().count_all() as u32);
        let waiting = queue.entered() - queue.called();
        self.waiting.set(waiting);
        self.ready.set(ready);
        self.entered.increment((queue.entered() - self.counted.0).into());
        self.admitted.increment((queue.turns_used() - self.counted.1).into());
        self.counted = (queue.entered(), queue.turns_used());
        self.has_waiting_buyers = waiting + ready > 0;
    }

    pub(super) fn report_fault(&self, has_fault: bool) {
        self.stalled.set(u8::from(has_fault && self.has_waiting_buyers));
    }
}

impl Drop for RoomMetrics {
    fn drop(&mut self) {
        for gauge in [&self.waiting, &self.ready, &self.stalled] {
            gauge.set(0.0);
        }
    }
}
