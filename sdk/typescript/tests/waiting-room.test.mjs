// Waiting for a turn in a waiting room.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Code, durationFromMs, NotAdmitted, SalePhase_Kind, timestampFromDate, WaitingRoomNotOpen, waitForTurn } from "@earlybird/sdk";
import { eventually, openNode, range } from "./node.mjs";

const node = await openNode();
after(() => node.close());
const { client } = node;
const inDays = days => timestampFromDate(new Date(Date.now() + days * 86_400_000));

async function openRoom(id, settings = {}, phase = {}) {
  const name = `waitingRooms/${id}`;
  await client.waitingRooms.createWaitingRoom({ name, waitingRoom: { tick: durationFromMs(50), ...settings } });
  const phases = [{ kind: SalePhase_Kind.GENERAL, openTime: inDays(-2), closeTime: inDays(29), waitingRoom: name, ...phase }];
  return { name, performance: await node.sell(id, "club", { phases }), buyerId: "ann" };
}

test("a buyer holds seats only after the turn", async () => {
  const ann = await openRoom("turn");
  const hold = () => client.session.holdSeats({ performance: ann.performance, buyerId: "ann", seats: [1] });
  await assert.rejects(hold(), error => error instanceof NotAdmitted && error.metadata.waiting_room === ann.name);
  const { outcome, entrant } = await waitForTurn(client, ann);
  assert.deepEqual([outcome, entrant.number, entrant.performance], ["ADMITTED", 1, ann.performance]);
  assert.deepEqual((await hold()).seats, [1]);
});

test("the number survives an abort and a crash of the node", async () => {
  const ann = await openRoom("crash", { paused: true });
  await client.waitingRooms.enterWaitingRoom({ name: ann.name, buyerIds: ["bob"] });
  const abort = new AbortController();
  await assert.rejects(waitForTurn(client, ann, { signal: abort.signal, onProgress: () => abort.abort() }), { code: Code.Canceled });

  const numbers = new Set();
  const waiting = waitForTurn(client, ann, { onProgress: entrant => numbers.add(entrant.number) });
  await eventually("progress", () => numbers.size);
  await node.crash();
  await client.waitingRooms.updateWaitingRoom({ name: ann.name, waitingRoom: {}, updateMask: { paths: ["paused"] } }, { idempotent: true });
  assert.equal((await waiting).outcome, "ADMITTED");
  assert.deepEqual([...numbers], [2]);
});

test("a buyer who has left needs rejoin, and gets a new number", async () => {
  const ann = await openRoom("left");
  await client.waitingRooms.enterWaitingRoom({ name: ann.name, buyerIds: ["ann"] });
  await client.waitingRooms.leaveWaitingRoom({ name: ann.name, buyerId: "ann" });
  assert.equal((await waitForTurn(client, ann)).outcome, "OVER");
  const { outcome, entrant } = await waitForTurn(client, { ...ann, rejoin: true });
  assert.deepEqual([outcome, entrant.number], ["ADMITTED", 2]);
});

test("a presale's room needs a grade or a code", async () => {
  const ann = await openRoom("fans", { grades: ["fan"] }, { kind: SalePhase_Kind.PRESALE, grades: ["fan"] });
  await client.accessCodes.createAccessCodes({ parent: "accessCodeSets/radio", grade: "fan", codes: ["RADIO"], buyersMax: 1 });
  assert.equal((await waitForTurn(client, ann)).outcome, "NOT_ELIGIBLE");
  assert.equal((await waitForTurn(client, { ...ann, accessCode: "RADIO" })).outcome, "ADMITTED");
});

test("the wait ends when the sale cannot go on", async () => {
  assert.equal((await waitForTurn(client, await openRoom("closed", {}, { closeTime: inDays(-1) }))).outcome, "CLOSED");
  await assert.rejects(waitForTurn(client, await openRoom("early", { openTime: inDays(1) })), WaitingRoomNotOpen);

  const ann = await openRoom("full");
  await client.admin.blockSeats({ performance: ann.performance, seats: range(60).slice(1) });
  await waitForTurn(client, ann);
  const hold = await client.seating.holdSeats({ performance: ann.performance, buyerId: "ann", seats: [0] });
  await client.orders.payHold({ hold: hold.name, buyerId: "ann", amountMinor: hold.amountMinor, paymentKey: "full-0" });
  assert.equal((await waitForTurn(client, { ...ann, buyerId: "bob" })).outcome, "SOLD_OUT");
});

test("a buyer can wait for the waitlist of a sold-out performance", async () => {
  const ann = await openRoom("waitlist", {}, { waitlistOpen: true });
  const { performance } = ann;
  await client.admin.blockSeats({ performance, seats: range(60).slice(1) });
  await waitForTurn(client, ann);
  const hold = await client.seating.holdSeats({ performance, buyerId: "ann", seats: [0] });
  await client.orders.payHold({ hold: hold.name, buyerId: "ann", amountMinor: hold.amountMinor, paymentKey: "waitlist-0" });
  assert.equal((await waitForTurn(client, { ...ann, buyerId: "bob" }, { waitlist: true })).outcome, "ADMITTED");
  assert.equal((await client.waitlist.joinWaitlist({ performance, buyerId: "bob", seat: 0 })).position, 1);
});
