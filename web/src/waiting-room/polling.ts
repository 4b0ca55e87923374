// Decides when a buyer reads the status again: seldom while the number is far away, so that a large crowd stays cheap.

import { countSeats, readTickMs, type Status } from "./messages";

const TICKS_MIN = 2;
const TICKS_MAX = 30;
/** The pace changes, so the status is read about this often within the estimated wait. */
const READS_PER_WAIT = 4;
/** A room that opens calls up to one number for this many seats in a tick. */
const SEATS_PER_CALL = 60;
/** All buyers wake for the opening and the draw. Their reads are spread over this many ticks. */
const SPREAD_TICKS = 5;

/** `number` is 0 while it is unknown. `random` is from 0 to 1. */
export function choosePollMs(status: Status, number: number, random: number): number {
  const tickMs = readTickMs(status);
  const dates = status.dates ?? [];
  const seats = dates.reduce((sum, date) => sum + countSeats(date, "free"), 0);
  const callsPerTick = ((status.callsPerMinute ?? 0) * tickMs) / 60_000 || Math.max(1, seats / SEATS_PER_CALL);
  const isMoving = number > 0 && ["ADMITTING", "PAUSED", "SOLD_OUT"].includes(status.state);
  const waitTicks = isMoving ? (number - (status.called ?? 0)) / callsPerTick : Infinity;
  const usualTicks = Math.min(waitTicks / READS_PER_WAIT, TICKS_MAX) * (1 - random / 4);

  const saleTimes = dates.filter(date => date.state === "BEFORE_SALE").map(date => date.saleOpenTime);
  const changes: Partial<Record<Status["state"], (string | undefined)[]>> = {
    NOT_OPEN: [status.openTime],
    BEFORE_DRAW: [status.drawTime],
    DRAWING: [status.draw?.beacon?.roundTime ?? status.drawTime],
  };
  // Both times are the node's: the buyer's clock may be wrong.
  const changeMs = Math.min(...(changes[status.state] ?? saleTimes).map(time => (time ? Date.parse(time) : Infinity))) - Date.parse(status.updateTime);
  // An overdue change, such as a draw whose beacon is down, is polled less and less often.
  const changeTicks = (changeMs < 0 ? -changeMs / READS_PER_WAIT : changeMs) / tickMs + random * SPREAD_TICKS;
  return Math.max(Math.min(usualTicks, changeTicks), TICKS_MIN + random / 2) * tickMs;
}
