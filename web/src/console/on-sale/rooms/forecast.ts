// Figures that the console derives from the status of a waiting room.

import {
  type WaitingRoomStatus,
  WaitingRoomStatus_State as State,
} from "../../../../api/earlybird/v1/waiting_rooms_pb.js";
import { toMs } from "../../../time";

/** The seats' trend needs at least `min` of history, and ignores history older than `max`. */
const TREND_MS = { min: 5_000, max: 60_000 };

export const countWaiting = ({ entered, called }: WaitingRoomStatus): number => Math.max(0, entered - called);

/** Over all dates whose sale has not closed. */
export const countFree = ({ dates }: WaitingRoomStatus): number =>
  dates
    .filter(({ state }) => state !== State.CLOSED)
    .flatMap(({ categories }) => categories)
    .reduce((sum, { free }) => sum + free, 0);

export interface Forecast {
  /** Until the last number is called, at the present pace. */
  queueSeconds: number | null;
  /** Until no seat is free, at the pace of the last minute. */
  seatsSeconds: number | null;
  /** The waiting numbers from `unlikely_from` on. */
  unlikely: number;
}

export class Forecaster {
  private samples: { atMs: number; free: number }[] = [];

  /** Adds the latest status to the history, and returns the forecast. */
  add(status: WaitingRoomStatus): Forecast {
    const { state, entered, called, callsPerMinute, unlikelyFrom, updateTime } = status;
    const unlikely = unlikelyFrom ? Math.max(0, entered - Math.max(called, unlikelyFrom - 1)) : 0;
    if (state !== State.ADMITTING) {
      // Time without admissions would flatten the trend.
      this.samples = [];
      return { queueSeconds: null, seatsSeconds: null, unlikely };
    }
    const last = { atMs: toMs(updateTime), free: countFree(status) };
    this.samples = [...this.samples.filter(({ atMs }) => atMs >= last.atMs - TREND_MS.max), last];
    const [first] = this.samples;
    const [spanMs, taken, waiting] = [last.atMs - first.atMs, first.free - last.free, countWaiting(status)];
    return {
      queueSeconds: waiting && callsPerMinute ? (waiting / callsPerMinute) * 60 : null,
      seatsSeconds: spanMs >= TREND_MS.min && taken > 0 && last.free ? (last.free / taken) * (spanMs / 1000) : null,
      unlikely,
    };
  }
}
