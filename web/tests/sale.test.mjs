// What is sold, as a page has it: the hall that the node has, at the prices that count now.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { beforeEach, mock, test } from "node:test";
import { SeatState } from "../api/earlybird/v1/seating_pb.js";
import { load } from "./sources.mjs";

const { Sale } = await load("element/sale.ts");
const PLAN = await readFile(new URL("../../venues/club.json", import.meta.url), "utf8");

const seatsOf = plan => plan.zones.flatMap(zone => zone.rows.flatMap(row => row.seats.map(({ seat_number: number, category, position }) =>
  ({ zone: zone.name, row: row.row_number, number, category, x: zone.position.x + row.position.x + position.x, y: zone.position.y + row.position.y + position.y }))));
const pricesOf = (plan, amountMinor) => plan.categories.map(({ name: category }, index) => ({ category, amountMinor: amountMinor - BigInt(index) }));

const plan = JSON.parse(PLAN);
const seats = seatsOf(plan);
const venue = {
  name: "venues/club", displayName: "Club", capacity: seats.length, areas: [], standingAreas: [],
  categories: plan.categories.map(category => category.name), zones: [...new Set(plan.zones.map(zone => zone.name))],
};
let performance;
let news;
let seatsRead;
const api = {
  catalog: {
    getPerformance: async () => performance,
    getVenue: async () => venue,
    listSeats: async () => ((seatsRead += 1), { seats, nextPageToken: "" }),
  },
  seating: {
    getSeatMap: async () => ({ states: new Uint8Array(seats.length), version: 0n, generation: 0n }),
    watchSeatMap: () => news,
  },
};

beforeEach(() => {
  performance = {
    name: "performances/tonight", venue: venue.name, etag: "0", prices: pricesOf(plan, 1_000n), seatPrices: [],
    bookingFeeMinor: 0n, phases: [], seatNotes: [], allotments: [],
  };
  seatsRead = 0;
});

/** Loads the sale from a node that has these bytes as a resource, or none. */
async function open(places) {
  mock.method(globalThis, "fetch", async url => (places && url === "https://node/v1/venues/club/places" ? new Response(places) : new Response("", { status: 404 })));
  return Sale.load(api, performance.name, "https://node/", new AbortController().signal);
}

const nameFirstSeat = ({ hall }) => [hall.count, hall.blocks[0].name, hall.row[0], hall.number[0]];
const firstSeat = [seats.length, seats[0].zone, seats[0].row, seats[0].number];

test("the states of a seat have the numbers of the API", async () => {
  const { SeatState: states } = await load("seat-state.ts");
  assert.deepEqual({ ...states }, { ...SeatState });
});

const NAMES = JSON.stringify({ numberings: [["7"], ["1", "2"]], rows: [["Floor", "A", 1], ["Floor", "B", 0]] }).padEnd(100);
const PLACES = new Blob([Uint32Array.of(NAMES.length), NAMES, Int32Array.of(100, 100, 500), Int32Array.of(0, 0, 100), Uint16Array.of(0, 0, 1)]);

test("the hall is read as a plain resource", async () => {
  const { hall } = await open(PLACES);
  assert.deepEqual([hall.row, hall.number, [...hall.category], [...hall.x]], [["A", "A", "B"], ["1", "2", "7"], [0, 0, 1], [1, 2, 7]]);
  assert.deepEqual(hall.blocks[0].rows, [{ label: "A", first: 0, end: 2 }, { label: "B", first: 2, end: 3 }]);
  assert.equal(seatsRead, 0);
});

test("without it, or with a broken one, the seats are listed", async () => {
  for (const places of [null, "<html>", PLACES.slice(0, -2)]) assert.deepEqual(nameFirstSeat(await open(places)), firstSeat);
});

test("an open map follows pauses, new prices and the end of the sale", async () => {
  const sale = await open();
  const stop = new AbortController();
  const message = (version, more) => ({ version, performanceEtag: performance.etag, changes: [], ...more });
  const reasons = [];
  news = (async function* () {
    yield { update: { case: "snapshot", value: message(1n, { states: new Uint8Array(seats.length), generation: 1n }) } };
    yield { update: { case: "delta", value: message(2n, { fromVersion: 1n, pause: { reason: "A fire drill" } }) } };
    reasons.push(sale.pause?.reason);
    const seatPrices = [{ seats: [0], price: { case: "amountMinor", value: 70n } }];
    performance = { ...performance, etag: "1", prices: pricesOf(plan, 2_000n), seatPrices };
    yield { update: { case: "delta", value: message(3n, { fromVersion: 2n }) } };
    reasons.push(sale.pause?.reason);
    await new Promise(setImmediate);
    yield { update: { case: "delta", value: message(4n, { fromVersion: 3n, cancelled: true }) } };
    stop.abort();
  })();
  await sale.follow(stop.signal, () => {});
  assert.deepEqual(reasons, ["A fire drill", undefined]);
  assert.ok(sale.isCancelled);
  assert.equal(sale.prices[0].amount, 2_000);
  assert.deepEqual([sale.amountOf(0), sale.amountOf(1)], [70, sale.prices[sale.hall.category[1]].amount]);
});

test("a map replaces a silent stream, and reads new prices again until the node answers", async t => {
  const [sale, stop] = [await open(), new AbortController()];
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const pass = async (seconds, isDone = () => false) => {
    for (let second = 0; second < seconds && !isDone(); second++) {
      await new Promise(setImmediate);
      t.mock.timers.tick(1_000);
    }
  };
  performance = { ...performance, etag: "1", prices: pricesOf(plan, 2_000n) };
  const failing = t.mock.method(api.catalog, "getPerformance", () => Promise.reject(new Error("no connection")));
  const watch = t.mock.method(api.seating, "watchSeatMap", async function* ({ resumeVersion }, { signal }) {
    const value = { version: 1n, generation: 1n, performanceEtag: "1", states: new Uint8Array(seats.length) };
    if (!resumeVersion) yield { update: { case: "snapshot", value } };
    await once(signal, "abort");
  });
  void sale.follow(stop.signal, () => {});
  await pass(600);
  assert.ok(watch.mock.callCount() > 1, "the stream is opened anew");
  failing.mock.restore();
  await pass(600, () => sale.prices[0].amount === 2_000);
  stop.abort();
  assert.equal(sale.prices[0].amount, 2_000);
});
