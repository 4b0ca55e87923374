// The console's forecast for a waiting room.

import assert from "node:assert/strict";
import { test } from "node:test";
import { WaitingRoomStatus_State as State } from "../api/earlybird/v1/waiting_rooms_pb.js";
import { load } from "./sources.mjs";

const { Forecaster } = await load("console/on-sale/rooms/forecast.ts");

const statusAt = (seconds, free, changes = {}) => ({
  state: State.ADMITTING, updateTime: { seconds: BigInt(seconds), nanos: 0 }, entered: 1_000, called: 400, callsPerMinute: 120, unlikelyFrom: 0,
  dates: [{ state: State.ADMITTING, categories: [{ free }] }, { state: State.CLOSED, categories: [{ free: 500 }] }], ...changes,
});

test("the queue's time follows the pace of calls, and is unknown without one", () => {
  const queueSeconds = changes => new Forecaster().add(statusAt(0, 100, changes)).queueSeconds;
  assert.deepEqual([{}, { callsPerMinute: 0 }, { called: 1_000 }, { state: State.PAUSED }].map(queueSeconds), [300, null, null, null]);
});

test("the seats' time follows the last minute of open dates, and starts again after a pause", () => {
  const forecaster = new Forecaster();
  const steps = [[0, 1_000], [2, 990], [10, 900], [70, 600], [71, 600, { state: State.PAUSED }], [72, 600], [80, 610], [82, 500], [90, 0]];
  assert.deepEqual(steps.map(step => forecaster.add(statusAt(...step)).seatsSeconds), [null, null, 90, 120, null, null, null, 50, null]);
});

test("only numbers that still wait count as unlikely", () => {
  const unlikely = unlikelyFrom => new Forecaster().add(statusAt(0, 100, { unlikelyFrom })).unlikely;
  assert.deepEqual([0, 300, 901, 1_000, 1_001, 5_000].map(unlikely), [0, 600, 100, 1, 0, 0]);
});
