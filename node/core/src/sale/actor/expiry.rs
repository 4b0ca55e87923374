//! Expires the holds whose deadline has passed, at each tick.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use earlybird_engine::{Action, Chance, Command, Decision, State, Timestamp, decide};
use tokio::time::Instant;

use super::offers::makes_offer;
use super::timers::HoldDeadline;
use super::{ActorState, STORE_SEEN_WITHIN};
use crate::runtime::clock::millis;
use crate::sale::lane::{DecidedCommand, ShardBatch};

/// Most holds expired for one tick. The rest waits for the next, so that commands are decided in between.
const EXPIRIES_PER_TICK_MAX: usize = 1_024;

impl ActorState {
    /// Expires holds whose deadline has passed, and publishes the seat map. Returns whether more holds can be expired at once:
    /// thousands may share a deadline, and the next tick would be too late for the last of them.
    pub(super) fn expire_due_holds(&mut self) -> bool {
        let now = self.shard.now();

        // 1. Renew offers that the store has taken too late. The last durable hold is read before: an offer that becomes durable
        //    meanwhile may be renewed only at the next tick, and must not lapse in step 4.
        let heard = self.shard.holds_durable();
        if !self.renew_late_offers(now) {
            return false;
        }

        // 2. Find out whether the store is away, and collect the holds whose deadline has passed. Those whose seats will be offered
        //    join them, and go first, once the store takes entries again.
        self.notice_outage(now);
        let may_offer = self.is_store_there();
        if may_offer {
            std::mem::swap(&mut self.due_holds, &mut self.unoffered);
            self.due_holds.append(&mut self.unoffered);
        }
        self.timers.take_due(now, &mut self.due_holds);

        let shard = Arc::clone(&self.shard);
        let mut decided = Vec::new();
        if !self.due_holds.is_empty() {
            // 3. Lock the state, unless a handoff has sealed it.
            let instant = Instant::now();
            let mut state = shard.state.write();
            if shard.is_sealed() {
                // The next owner expires them. If the bucket stays after all, they are still in `due_holds`.
                return false;
            }

            // 4. Expire the holds one after the other, as many as one tick may.
            for _ in 0..EXPIRIES_PER_TICK_MAX {
                // While the lane is full the seats stay held. Nobody can pay for them, though: the rules check the deadline (I5).
                if !self.lane.has_room_for_expiries() {
                    break;
                }
                let Some(alarm) = self.due_holds.pop_front() else { break };
                if state.hold(alarm.hold).is_some_and(|hold| hold.is_offer) && alarm.hold > heard {
                    // Nobody has heard of this offer: it begins anew when the store has taken it.
                    self.wait_for_store(alarm, now);
                    continue;
                }
                decided.extend(self.expire_hold(&mut state, now, instant, alarm, may_offer));
            }

            // 5. Queue the entries for the journal before the lock is released, as `decide_waiting_commands` does.
            if !decided.is_empty() {
                shard.used_ms.store(now.0, Ordering::Relaxed);
            }
            self.push_to_lane(&state, decided);
        }

        // 6. If holds wait for the store, ask whether it takes entries again.
        self.ask_store_for_waiting_holds();

        // 7. Drop the timers of ended holds when they are too many, show changed seats to watchers, and tell the ticker when the next
        //    deadline is.
        let counts = { shard.state.read().counts() };
        let live = (counts.held + counts.paying) as usize;
        if self.timers.is_cluttered(live) {
            self.rebuild_timers(now);
        }
        self.publish_seat_map_when_due(now);
        self.schedule_next_tick();
        !self.due_holds.is_empty() && self.lane.has_room_for_expiries()
    }

    /// Asks the store with an empty batch whether it takes entries again, if holds wait for that and it has not been asked.
    fn ask_store_for_waiting_holds(&mut self) {
        if self.due_holds.is_empty() && self.unoffered.is_empty() {
            self.store_away_since = None;
        }
        if !self.unoffered.is_empty() && self.asked_store_at.is_none() {
            self.asked_store_at = Some(Instant::now());
            let shard = Arc::clone(&self.shard);
            self.lane.push(ShardBatch { shard, commands: Vec::new(), holds_accepted: 0 });
        }
    }

    /// Expires a hold, or ends a rest. If its seats would be offered and nothing may be now, it stays as it is: unusable, since its deadline has
    /// passed.
    fn expire_hold(
        &mut self,
        state: &mut State,
        now: Timestamp,
        instant: Instant,
        alarm: HoldDeadline,
        may_offer: bool,
    ) -> Option<DecidedCommand> {
        // A timer is never cancelled, so the hold may be gone, extended, or being paid for.
        state.hold(alarm.hold).filter(|hold| state.due_at(hold) == Some(alarm.deadline))?;
        let (chance, clock_lead) = (Chance(self.shard.machine().draw_u64()), self.shard.clock_lead());
        let command = Command { chance, clock_lead, ..Action::ExpireHold { hold: alarm.hold }.into() };
        let Ok(Decision::Commit(entry)) = decide(state, now, &command) else { return None };
        if makes_offer(&entry) && !may_offer {
            self.wait_for_store(alarm, now);
            return None;
        }
        // A store that answers at once has delayed nothing.
        let is_long = |since: &Timestamp| now.since(*since).0 > millis(STORE_SEEN_WITHIN);
        let entry = match self.store_away_since.filter(is_long) {
            Some(since) => entry.in_outage_since(since),
            None => entry,
        };
        self.expiry_late.record(now.0.saturating_sub(alarm.deadline.0) as f64 / 1e3);
        Some(self.apply_entry(state, &entry, instant).0)
    }
}
