// Retries, sessions and streams, beyond the scenarios that both SDKs share.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readdir, readFile } from "node:fs/promises";
import { createServer } from "node:http2";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { ConnectError } from "@connectrpc/connect";
import { connectNodeAdapter } from "@connectrpc/connect-node";
import { AccessCodes, Code, Earlybird, Members, Order_State, PaymentDeclined, PaymentUnknown } from "@earlybird/sdk";
import { openNode, PRICE, ROOT, range } from "./node.mjs";

let node;
let client;
before(async () => {
  node = await openNode();
  client = node.client;
});
after(() => node?.close());

/** Serves routes in place of a node, for failures that a real one cannot be made to show on demand. */
async function serve(t, routes) {
  const server = createServer(connectNodeAdapter({ routes })).listen(0, "127.0.0.1");
  server.on("session", session => t.after(() => session.destroy()));
  t.after(() => server.close());
  await once(server, "listening");
  return { server, url: `http://127.0.0.1:${server.address().port}` };
}

async function findClosedUrl(t) {
  const { server, url } = await serve(t, () => {});
  await new Promise(resolve => server.close(resolve));
  return url;
}

test("every method of the API is reachable", async () => {
  const folder = join(ROOT, "proto/earlybird/v1");
  const lower = name => name[0].toLowerCase() + name.slice(1);
  let count = 0;
  for (const file of await readdir(folder)) {
    let service;
    for (const [, kind, name] of (await readFile(join(folder, file), "utf8")).matchAll(/^\s*(service|rpc) (\w+)/gm)) {
      if (kind === "service") service = lower(name);
      else assert.equal(typeof client[service]?.[lower(name)], "function", `${service}.${name}`);
      count++;
    }
  }
  assert.ok(count > 80);
});

test("a request id of the caller is kept, and a reused request object gets a new one", async () => {
  const request = { performance: await node.sell("ids"), buyerId: "ann", count: 1 };
  const own = { ...request, requestId: randomUUID() };
  assert.equal((await client.seating.holdBestAvailable(own)).name, (await client.session.holdBestAvailable(own)).name);
  assert.notEqual((await client.seating.holdBestAvailable(request)).name, (await client.seating.holdBestAvailable(request)).name);
});

test("calls move to the next endpoint, also those without a request id", async t => {
  const performance = await node.sell("endpoints");
  const endpoints = [await findClosedUrl(t), node.url];
  await new Earlybird(endpoints).members.deleteMember({ memberId: "ann" });
  assert.deepEqual((await new Earlybird(endpoints).session.holdSeats({ performance, buyerId: "ann", seats: [1] })).seats, [1]);
});

test("an unreachable node is named, and the outcome is known", async t => {
  const url = await findClosedUrl(t);
  const away = new Earlybird(url, { timeoutMs: 1000 });
  const expected = { code: Code.Unavailable, message: new RegExp(url), outcomeUnknown: false };
  await assert.rejects(away.seating.holdSeats({}), expected);
  await assert.rejects(away.changes.readChanges({ follow: true }).next(), expected);
});

test("a change without a request id is not repeated after an unknown outcome", async t => {
  let calls = 0;
  const { url } = await serve(t, router =>
    router.rpc(Members.method.deleteMember, () => {
      if (++calls <= 2) throw new ConnectError("lost", Code.Unavailable);
      return {};
    }),
  );
  const { members } = new Earlybird(url);
  await assert.rejects(members.deleteMember({ memberId: "ann" }), { outcomeUnknown: true });
  assert.equal(calls, 1);
  await members.deleteMember({ memberId: "ann" }, { idempotent: true });
  assert.equal(calls, 3);
});

test("access codes are redeemed and revoked again after an unknown outcome", async t => {
  let calls = 0;
  const loseFirst = () => {
    if (++calls % 2) throw new ConnectError("lost", Code.Unavailable);
    return { grade: "fan" };
  };
  const { url } = await serve(t, router => router.service(AccessCodes, { redeemAccessCode: loseFirst, revokeAccessCode: loseFirst }));
  const { accessCodes } = new Earlybird(url);
  await accessCodes.redeemAccessCode({ code: "FAN" });
  await accessCodes.revokeAccessCode({ code: "FAN" });
  assert.equal(calls, 4);
});

test("a bad command fails alone, and large commands are split over messages", async () => {
  const performance = await node.sell("bad");
  node.retries.length = 0;
  const hold = seats => client.session.holdSeats({ performance, buyerId: "ann", seats }).then(({ seats }) => seats, error => error.code);
  const results = await Promise.all([[-1], range(50_000), range(20_000), range(20_000), [3]].map(hold));
  assert.deepEqual(results, [...Array(4).fill(Code.InvalidArgument), [3]]);
  await assert.rejects(client.seating.holdSeats({ performance, seats: [-1] }), { code: Code.InvalidArgument, message: /seats/ });
  assert.deepEqual(node.retries, []);
});

test("a session pays with a coupon", async () => {
  const performance = await node.sell("coupon");
  const campaign = { displayName: "Half", discount: { case: "percentBasisPoints", value: 5000 }, currencyCode: "KRW", perMemberMax: 1, validDays: 1, claimable: true, stock: 5n };
  const { name } = await client.coupons.createCampaign({ campaignId: "half", campaign });
  const coupon = await client.coupons.claimCoupon({ campaign: name, memberId: "ann" });
  const hold = await client.session.holdSeats({ performance, buyerId: "ann", seats: [0] });
  const order = await client.session.payHold({ hold: hold.name, buyerId: "ann", amountMinor: PRICE / 2n, paymentKey: "half", coupon: coupon.name });
  assert.equal(order.state, Order_State.PAID);
});

test("a declined payment is final, and an unanswered one has an unknown outcome", async () => {
  const hold = await client.seating.holdSeats({ performance: await node.sell("declined"), buyerId: "ann", seats: [0] });
  const pay = (paymentKey, options) => client.orders.payHold({ hold: hold.name, buyerId: "ann", amountMinor: PRICE, paymentKey }, options).catch(error => error);
  const declined = await pay("sim.REJECT_CARD_PAYMENT.1");
  assert.ok(declined instanceof PaymentDeclined);
  assert.deepEqual([declined.providerReason, declined.outcomeUnknown], ["REJECT_CARD_PAYMENT", false]);
  const unknown = await pay("sim.silent-done.1", { timeoutMs: 1000 });
  assert.ok(unknown instanceof PaymentUnknown || unknown.code === Code.DeadlineExceeded, unknown.stack);
  assert.ok(unknown.outcomeUnknown && unknown.requestId);
});

test("watches continue after a crash, and end when they are aborted", async () => {
  const performance = await node.sell("watch");
  const { name } = await client.seating.holdSeats({ performance, buyerId: "ann", seats: [0, 1] });
  await client.session.joinWaitlist({ performance, buyerId: "bob", seat: 0 });
  await client.session.releaseHold({ name, buyerId: "ann" });
  const second = await client.seating.holdSeats({ performance, buyerId: "cem", seats: [2] });
  await client.session.joinWaitlist({ performance, buyerId: "bob", seat: 2 });
  const controller = new AbortController();
  const offers = client.waitlist.watchOffers({ performance, buyerId: "bob" }, { signal: controller.signal });
  const maps = client.seating.watchSeatMap({ performance });
  assert.equal((await offers.next()).value.news.value.seat, 0);
  const before = (await maps.next()).value.update.value;
  assert.equal(JSON.parse(JSON.stringify(before)).generation, String(before.generation));

  await node.crash();
  await client.session.releaseHold({ name: second.name, buyerId: "cem" });
  assert.equal((await offers.next()).value.news.value.seat, 2);
  for await (const { update } of maps) if (update.case === "snapshot" && update.value.generation !== before.generation) break;
  const waiting = offers.next();
  controller.abort();
  await assert.rejects(waiting, { code: Code.Canceled });
});

test("a stream in both directions imports members", async () => {
  async function* members() {
    yield { members: [{ memberId: "zoe", grade: "vip" }] };
  }
  for await (const reply of client.members.importMembers(members())) assert.ok(JSON.stringify(reply));
  assert.equal((await client.members.getMember({ memberId: "zoe" })).grade, "vip");
});

test("closing the client ends its streams and refuses new calls", async () => {
  const own = new Earlybird(node.url);
  const maps = own.seating.watchSeatMap({ performance: await node.sell("closed") });
  await maps.next();
  own.close();
  await assert.rejects(maps.next(), { code: Code.Canceled, message: "the client is closed" });
  await assert.rejects(own.session.holdSeats({}), { code: Code.Canceled });
});

test("an endpoint that is no URL is refused", () => {
  assert.throws(() => new Earlybird("127.0.0.1:50051"), /must be a URL/);
  assert.throws(() => new Earlybird([]), /at least one/);
  assert.throws(() => new Earlybird(node.url, { tls: {} }), /https/);
});

test("an unknown field is refused by name, so a typo does not refund a whole order", async () => {
  const performance = await node.sell("typos");
  const buyerId = "ann";
  const hold = await client.seating.holdSeats({ performance, buyerId, seats: [1, 2] });
  const payment = { hold: hold.name, buyerId, amountMinor: hold.amountMinor, paymentKey: randomUUID() };
  const { name } = await client.orders.payHold(payment);
  const refusal = message => ({ code: Code.InvalidArgument, message, outcomeUnknown: false });
  for (const orders of [client.orders, client.session]) {
    await assert.rejects(orders.refundOrder({ name, seat: [1] }), refusal(/RefundOrderRequest has no field "seat"/));
  }
  assert.deepEqual((await client.orders.getOrder({ name })).seatsLeft, [1, 2]);
  await assert.rejects(client.orders.listOrders({ parent: performance, buyer_id: "bob" }), refusal(/"buyer_id"; write "buyerId"/));
  await assert.rejects(client.orders.payHold({ ...payment, tickets: [{ seat: 1, type: "child" }] }), refusal(/no field "type"/));
  await assert.rejects(client.orders.refundOrder({ name, refundAccount: { bnak: "88" } }), refusal(/no field "bnak"/));
  await assert.rejects(client.changes.readChanges({ performance }).next(), refusal(/no field "performance"/));
});
