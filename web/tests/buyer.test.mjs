// What a buyer is told of their seats, with a node that answers when the test wants it to.

import assert from "node:assert/strict";
import { beforeEach, mock, test } from "node:test";
import { load } from "./sources.mjs";

const { Buyer } = await load("element/buyer.ts");
const [FREE, HELD, PAYING, SOLD] = [0, 1, 2, 3];
const TEN_MINUTES = { seconds: 600n, nanos: 0 };

let now = 0;
mock.method(performance, "now", () => now);

let holds;
let states;
let sale;
let buyer;

const hold = (number, seats, state = 1) => ({ name: `performances/tonight/holds/${number}`, seats, state, amountMinor: 1000n, offer: false, remaining: TEN_MINUTES });
const answer = async () => ({ holds: [...holds] });
const api = {
  seating: { listHolds: answer, holdSeats: async ({ seats }) => (holds.push(hold(holds.length + 1, seats)), holds.at(-1)) },
  waitlist: { listWaitlistEntries: async () => ({ entries: [], groupEntries: [] }) },
};

beforeEach(() => {
  now = 0;
  holds = [];
  states = new Uint8Array(4);
  api.seating.listHolds = answer;
  sale = { performance: { name: "performances/tonight" }, states, liveSince: 0, lagMs: 2_000, markTaken() {}, allotmentOf: () => undefined, wheelchairPlaceOf: () => -1 };
  buyer = new Buyer(api, sale, "ann", () => {});
});

/** Holds the first two seats, which the map shows unless it is too late for that. */
async function holdTwo(isOnMap = true) {
  [0, 1].forEach(seat => buyer.toggle(seat));
  await buyer.holdChosen();
  if (isOnMap) states.fill(HELD, 0, 2);
  buyer.tick();
}

/** Some time passes, and the node is asked if there is a reason to. */
async function pass(ms) {
  now += ms;
  buyer.tick();
  await new Promise(setImmediate);
  buyer.tick();
}

test("seats are yours once they are paid for, although the map is behind", async () => {
  await holdTwo(false);
  holds = [];
  await buyer.refresh();
  assert.ok(buyer.hold.isPaying);
  assert.equal(buyer.notice, null, "nothing is known yet");
  states.fill(SOLD, 0, 2);
  buyer.tick();
  assert.deepEqual([buyer.hold, buyer.notice, [...buyer.bought]], [undefined, null, [0, 1]]);
});

test("a hold appears once the node answers again", async t => {
  t.mock.method(globalThis, "setTimeout", setImmediate);
  holds = [hold(1, [0])];
  api.seating.listHolds = () => Promise.reject(new Error("no connection"));
  await assert.rejects(buyer.refresh());
  api.seating.listHolds = answer;
  await pass(5_000);
  assert.deepEqual(buyer.hold?.seats, [0]);
});

test("a payment on another page is followed by the map", async () => {
  await holdTwo();
  [holds, now] = [[hold(1, [0, 1], 2)], 5_000];
  states.fill(PAYING, 0, 2);
  await pass(0);
  assert.ok(buyer.hold.isPaying);
  [holds, now] = [[hold(1, [0, 1])], 10_000];
  states.fill(HELD, 0, 2);
  await pass(0);
  assert.ok(!buyer.hold.isPaying, "the card was declined");
});

test("a hold whose time is over has lapsed", async () => {
  await holdTwo();
  holds = [];
  states.fill(FREE);
  await pass(601_000);
  assert.deepEqual([buyer.hold, buyer.notice], [undefined, { kind: "lapsed" }]);
});

test("seats that were offered to the next in line at once have lapsed as well", async () => {
  await holdTwo();
  holds = [];
  await pass(601_000);
  assert.equal(buyer.notice, null);
  await pass(2_000);
  assert.deepEqual([buyer.hold, buyer.notice], [undefined, { kind: "lapsed" }]);
});

test("who was away for long is not told that the seats of others are theirs", async () => {
  await holdTwo();
  holds = [];
  states.fill(SOLD, 0, 2);
  await pass(3_600_000);
  assert.deepEqual([buyer.notice, buyer.bought.size], [{ kind: "over" }, 0]);
});

test("nothing is said while the map is not followed", async () => {
  await holdTwo();
  [holds, sale.liveSince] = [[], Infinity];
  await pass(900_000);
  assert.deepEqual([buyer.hold?.seats, buyer.notice], [[0, 1], null]);
  sale.liveSince = now;
  states.fill(FREE);
  await pass(100);
  assert.deepEqual([buyer.hold, buyer.notice], [undefined, { kind: "lapsed" }]);
});

test("the time of holds stands still where a pause says so", async () => {
  await holdTwo();
  sale.pause = { holdsWait: true };
  await pass(300_000);
  assert.equal(buyer.hold.endsAt - now, 600_000);
});

test("a list that was asked for before a hold does not take it away", async () => {
  let send;
  api.seating.listHolds = () => new Promise(resolve => {
    const { length } = holds;
    send = () => resolve({ holds: holds.slice(0, length) });
  });
  const refreshed = buyer.refresh();
  const held = holdTwo();
  await new Promise(setImmediate);
  send();
  await Promise.all([refreshed, held]);
  assert.deepEqual(buyer.hold.seats, [0, 1]);
  assert.equal(buyer.notice, null);
});
