// The scenarios that the TypeScript SDK and the Python SDK both pass, under the same names.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { AccessCodeInvalid, AccessCodeUsed, Change_Type, Code, Order_State, SalesChannel, SeatTaken, verifyWebhook, WebhookVerificationError } from "@earlybird/sdk";
import { buy, eventually, openNode, PRICE, range, runAll } from "./node.mjs";

let node;
let client;
before(async () => {
  node = await openNode();
  client = node.client;
});
after(() => node?.close());

const readChanges = async request => {
  const all = [];
  for await (const { changes } of client.changes.readChanges(request)) all.push(...changes);
  return all;
};
const sortedNames = items => items.map(item => item.name).sort();

/** Runs the work, and kills the node when a third of it is done. */
async function runWithCrash(count, concurrency, work) {
  node.retries.length = 0;
  let done = 0;
  let crash;
  const results = await runAll(count, concurrency, async index => {
    const result = await work(index);
    if (++done === Math.floor(count / 3)) crash = node.crash();
    return result;
  });
  await crash;
  assert.ok(node.retries.length > 0, "the crash interrupted calls");
  return results;
}

test("purchase", async () => {
  const performance = await node.sell("purchase");
  const orders = [await buy(client, performance, 0), await buy(client, performance, 1, client.session)];
  for (const [seat, order] of orders.entries()) {
    assert.deepEqual([order.state, order.seats, order.amountMinor], [Order_State.PAID, [seat], PRICE]);
    assert.equal(JSON.parse(JSON.stringify({ order })).order.amountMinor, String(PRICE));
    assert.equal((await node.readPayments()).find(payment => payment.payment_key === order.paymentKey).captured_amount, Number(PRICE));
  }
});

test("access_code_opens_an_allotment_and_the_box_office_sells", async () => {
  const performance = await node.sell("fans", "club", { allotments: [{ id: "fan-club", seats: [0, 1, 2], grades: ["fan"] }] });
  const parent = "accessCodeSets/fans";
  const terms = { parent, grade: "fan", count: 1, freesWhenUnused: false };
  const [{ code }] = (await client.accessCodes.createAccessCodes(terms)).accessCodes;
  assert.equal((await client.accessCodes.redeemAccessCode({ performance, buyerId: "ann", code })).grade, "fan");
  await assert.rejects(client.accessCodes.redeemAccessCode({ performance, buyerId: "bob", code }), AccessCodeUsed);
  await assert.rejects(client.accessCodes.redeemAccessCode({ performance, buyerId: "bob", code: "wrong" }), AccessCodeInvalid);
  await client.session.holdSeats({ performance, buyerId: "ann", seats: [0], allotment: "fan-club", accessCode: code });
  await client.accessCodes.revokeAccessCode({ parent, code });
  const [listed] = await client.accessCodes.listAccessCodes.all({ parent }).toArray();
  assert.deepEqual([listed.buyers, Boolean(listed.revokeTime)], [1, true]);

  const hold = await client.seating.holdSeats({ performance, buyerId: "cy", seats: [1], allotment: "fan-club", boxOffice: true });
  const order = await client.boxOffice.sellHold({ hold: hold.name, buyerId: "cy", amountMinor: PRICE, channel: SalesChannel.BOX_OFFICE_CASH });
  assert.deepEqual((await client.orders.exchangeSeats({ name: order.name, oldSeats: [1], newSeats: [9] })).seats, [9]);
  await client.allotments.releaseAllotment({ performance, allotment: "fan-club" });
  const gift = await client.boxOffice.issueComplimentary({ performance, buyerId: "critic", seats: [2] });
  assert.deepEqual([gift.channel, gift.amountMinor], [SalesChannel.COMPLIMENTARY, 0n]);
});

test("seat_taken_names_its_seats", async () => {
  const performance = await node.sell("taken");
  await client.seating.holdSeats({ performance, buyerId: "ann", seats: [10, 11] });
  node.retries.length = 0;
  for (const via of [client.seating, client.session]) {
    const error = await via.holdSeats({ performance, buyerId: "bob", seats: [9, 10, 11] }).catch(error => error);
    assert.ok(error instanceof SeatTaken);
    assert.deepEqual([error.seats, error.reason, error.code, error.outcomeUnknown], [[10, 11], "SEAT_TAKEN", Code.Aborted, false]);
  }
  assert.deepEqual(node.retries, []);
});

test("paging", async () => {
  const { venue: parent } = await client.catalog.getPerformance({ name: await node.sell("paging") });
  const whole = await client.catalog.listSeats({ parent, pageSize: 10_000 });
  assert.ok(whole.seats.length > 50 && !whole.nextPageToken);
  const paged = await client.catalog.listSeats.all({ parent, pageSize: 7 }).toArray();
  assert.deepEqual(paged, whole.seats);
});

test("webhook_signature", async t => {
  const requests = [];
  const receiver = createServer(async (request, response) => {
    requests.push({ body: await buffer(request), headers: request.headers });
    response.end();
  }).listen(0, "127.0.0.1");
  t.after(() => receiver.close().closeAllConnections());
  await once(receiver, "listening");
  const name = "receivers/mails";
  const { secret } = await client.webhooks.putReceiver({ receiver: { name, url: `http://127.0.0.1:${receiver.address().port}`, types: [Change_Type.PAID] } });
  const order = await buy(client, await node.sell("webhook"), 0);
  const { body, headers } = await eventually("webhook", () => requests.find(request => request.body.includes(order.name)));
  await client.webhooks.disableReceiver({ name });

  const { id, type, change } = verifyWebhook(secret, body, headers);
  assert.deepEqual([id, type, change.type, change.order], [change.id, "PAID", Change_Type.PAID, order.name]);
  assert.equal(verifyWebhook(secret, body.toString(), new Headers(headers)).id, id);
  assert.throws(() => verifyWebhook(secret, body.toString().replace("PAID", "HELD"), headers), WebhookVerificationError);
  assert.throws(() => verifyWebhook(`whsec_${"A".repeat(32)}`, body, headers), WebhookVerificationError);
  assert.throws(() => verifyWebhook(secret, body, {}), WebhookVerificationError);
  assert.throws(() => verifyWebhook(secret, JSON.parse(body), headers), /raw text or bytes/);
});

test("killed_during_unary_purchases", async () => {
  const performance = await node.sell("unary", "arena");
  const orders = await runWithCrash(90, 12, seat => buy(client, performance, seat));
  assert.deepEqual(orders.map(order => [order.state, order.seats]), range(90).map(seat => [Order_State.PAID, [seat]]));
  const listed = () => client.orders.listOrders.all({ parent: performance }).toArray();
  await eventually("list of paid orders", async () => (await listed()).filter(order => order.state === Order_State.PAID).length >= 90);
  assert.deepEqual(sortedNames(await listed()), sortedNames(orders));
  const payments = (await node.readPayments()).filter(payment => payment.payment_key.startsWith("unary-"));
  assert.deepEqual(
    payments.map(payment => [payment.payment_key, payment.captured_amount, payment.refunded_amount]).sort(),
    orders.map(order => [order.paymentKey, Number(PRICE), 0]).sort(),
  );
});

test("killed_during_stream_holds", async () => {
  const performance = await node.sell("stream", "arena");
  // The node chooses the seats, so a command that ran twice would make a second hold.
  const holds = await runWithCrash(1500, 200, index => client.session.holdBestAvailable({ performance, buyerId: `buyer-${index}`, count: 1 }));
  assert.equal(new Set(holds.flatMap(hold => hold.seats)).size, 1500);
  const held = await readChanges({ performances: [performance], types: [Change_Type.HELD] });
  assert.deepEqual(held.map(change => [change.hold, change.buyerId, change.seats]).sort(), holds.map(hold => [hold.name, hold.buyerId, hold.seats]).sort());
  await eventually("seat map with all holds", async () => (await client.seating.getSeatMap({ performance })).counts.held === 1500);
});

test("killed_while_following_changes", async () => {
  const performance = await node.sell("follow");
  const request = { performances: [performance], types: [Change_Type.HELD, Change_Type.PAID] };
  const seen = [];
  let cursor;
  const following = (async () => {
    for await (const page of client.changes.readChanges({ ...request, follow: true })) {
      seen.push(...page.changes);
      cursor = page.cursor;
      if (seen.length >= 120) return;
    }
  })();
  await buy(client, performance, 59);
  await eventually("first changes", () => seen.length === 2);
  await Promise.all([runWithCrash(59, 6, seat => buy(client, performance, seat)), following]);
  assert.equal(seen.length, 120);
  assert.deepEqual(seen, await readChanges(request));
  assert.deepEqual(await readChanges({ ...request, cursor }), []);
});
