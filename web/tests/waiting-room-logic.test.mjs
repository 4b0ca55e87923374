// The parts of <earlybird-waiting-room> that need no browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./sources.mjs";

const { computeNumber } = await load("waiting-room/draw.ts");
const { choosePollMs } = await load("waiting-room/polling.ts");
const { readWords } = await load("waiting-room/words.ts");
const WORDS = { en: readWords("en"), ko: readWords("ko") };

const RANDOMNESS = Buffer.alloc(32, 7).toString("base64");
const NOW = "2030-01-01T10:00:00Z";
const inSeconds = seconds => new Date(Date.parse(NOW) + seconds * 1000).toISOString();
const admitting = { state: "ADMITTING", updateTime: NOW, called: 1000, callsPerMinute: 600 };

test("the numbers are those of the test vector in libs/draw/src/shuffle.rs", async () => {
  const numbers = await Promise.all([1, 2, 3, 100_000, 100_001].map(arrival => computeNumber("waitingRooms/tour", 100_000, RANDOMNESS, arrival)));
  assert.deepEqual(numbers, [4_921, 13_074, 62_618, 97_251, 100_001]);
});

test("a number is polled more often as it comes nearer, every 2 to 30 ticks", () => {
  assert.deepEqual([900, 1010, 1400, 50_000].map(number => choosePollMs(admitting, number, 0)), [2000, 2000, 10_000, 30_000]);
  assert.equal(choosePollMs({ ...admitting, tick: "0.100s" }, 50_000, 0), 3000);
  assert.equal(choosePollMs(admitting, 50_000, 1), 22_500, "jitter");
});

test("the opening, the draw and the sale are not slept through", () => {
  for (const status of [
    { state: "NOT_OPEN", openTime: inSeconds(7) },
    { state: "BEFORE_DRAW", drawTime: inSeconds(7) },
    { state: "DRAWING", drawTime: inSeconds(-5), draw: { beacon: { roundTime: inSeconds(7) } } },
    { state: "BEFORE_SALE", dates: [{ state: "BEFORE_SALE", saleOpenTime: inSeconds(7) }] },
  ]) {
    assert.deepEqual([0, 1].map(random => choosePollMs({ ...status, updateTime: NOW }, 50_000, random)), [7000, 12_000], status.state);
  }
});

test("a draw that is long overdue is polled seldom", () => {
  assert.equal(choosePollMs({ state: "DRAWING", updateTime: NOW, drawTime: inSeconds(-600) }, 0, 0), 30_000);
});

test("both languages explain the same refusals", () => {
  assert.deepEqual(Object.keys(WORDS.ko.failures), Object.keys(WORDS.en.failures));
});
