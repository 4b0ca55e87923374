// Checkouts and session tokens on two nodes, through the SDK.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { CheckoutField, Job_State, Order_State } from "@earlybird/sdk";
import { openCluster, skip } from "./cluster.mjs";
import { eventually, PLANS } from "./house.mjs";
import { sell } from "./sales.mjs";

/** Ids whose buckets the two nodes own in turn. */
let dates;
let cluster;
let [first, second] = [];
before(async () => {
  if (skip) return;
  cluster = await openCluster();
  [first, second] = cluster.apis;
  dates = [];
  for (let index = 0; index < 6; index++) {
    dates.push(
      await sell(first, join(PLANS, "club.json"), `date-${index}`, "Gala", { limits: { seatsPerBuyerMax: 2 } }),
    );
    if (index % 2) await move(dates[index], "node-2");
  }
});
after(() => cluster?.close());

const move = (performance, node) => first.cluster.movePerformance({ performance, node: `nodes/${node}` });
const signIn = (email, api = first) =>
  api.signIn.signInWithIdentity({ issuer: "https://id.example", subject: email, verifiedEmail: email });
const readReason = call =>
  call.then(
    () => "OK",
    error => error.reason,
  );

/** Holds seats, and returns the fields that all calls of its checkout have. */
async function holdFor(visitor, performance, seats) {
  const { buyerId } = await second.checkouts.openSale({ performance, visitor });
  const { name } = await first.seating.holdSeats({ performance, buyerId, seats });
  return { performance, visitor, parts: [{ hold: name, seats }] };
}

const submit = (request, amountMinor, fields = {}, api = first) =>
  api.checkouts.submitCheckout({
    ...request,
    amountMinor,
    payment: { case: "provider", value: { paymentKey: randomUUID() } },
    ...fields,
  });

test("a purchase takes one call for each page, and a retry pays once", { skip }, async () => {
  const visitor = { sessionToken: (await signIn("ann@example.com")).sessionToken };
  const request = await holdFor(visitor, dates[1], [0, 1]);
  const {
    contact,
    totalMinor,
    parts: [{ coupons }],
  } = await second.checkouts.openCheckout(request);
  assert.deepEqual([contact.email, coupons], ["ann@example.com", []]);

  const form = { contact: { ...contact, name: "Ann" }, required: [CheckoutField.NAME, CheckoutField.TERMS] };
  const { problem } = await first.checkouts.updateCheckout({ ...request, ...form });
  assert.deepEqual([problem.reason, problem.metadata.field], ["INVALID_FIELD", "terms_version"]);
  const complete = { ...form, termsVersion: "1" };
  const otherSeats = { ...complete, parts: [{ ...request.parts[0], seats: [0] }] };
  const stranger = { ...complete, visitor: { guestId: "stranger" } };
  const refused = [
    [totalMinor, form],
    [totalMinor, otherSeats],
    [1n, complete],
    [totalMinor, stranger],
  ];
  const reasons = await Promise.all(refused.map(([amount, fields]) => readReason(submit(request, amount, fields))));
  assert.deepEqual(reasons, ["INVALID_FIELD", "INVALID_FIELD", "AMOUNT_MISMATCH", "NOT_HOLDER"]);

  const once = { ...complete, requestId: randomUUID(), payment: { case: "provider", value: { paymentKey: "once" } } };
  for (const { parts } of await Promise.all([first, second].map(api => submit(request, totalMinor, once, api)))) {
    assert.equal(parts[0].order.name, `${dates[1]}/orders/1`);
  }
  assert.equal(await readReason(submit(request, totalMinor, { ...once, ...stranger })), "NOT_HOLDER");
  const [[own], [foreign]] = await Promise.all(
    [visitor, stranger.visitor].map(
      async asking => (await first.checkouts.openCheckout({ ...request, visitor: asking })).parts,
    ),
  );
  assert.deepEqual([own.order.state, foreign.order, foreign.booked], [Order_State.PAID, undefined, true]);
});

test("a mailbox uses a once-only code once, on six dates of two nodes at the same time", { skip }, async () => {
  const discount = { case: "percentBasisPoints", value: 1000 };
  const campaign = { displayName: "Once", promoCode: "ONCE", discount, perMemberMax: 1, validDays: 1, claimable: true };
  await first.coupons.createCampaign({ campaignId: "once", campaign });
  const payments = await Promise.all(
    dates.map(async (performance, index) => {
      const request = await holdFor({ guestId: `guest-${randomUUID().replaceAll("-", "")}` }, performance, [10]);
      const contact = { email: `bob+${index}@example.com` };
      const {
        totalMinor,
        parts: [{ coupon }],
      } = await first.checkouts.updateCheckout({ ...request, contact, code: "ONCE" });
      return () => submit(request, totalMinor, { parts: [{ ...request.parts[0], coupon }] });
    }),
  );
  const reasons = await Promise.all(payments.map(pay => readReason(pay())));
  assert.deepEqual(reasons.sort(), [...Array(5).fill("LIMIT_REACHED"), "OK"]);
});

test("a mailbox's limit holds when its date moves to another node", { skip }, async () => {
  const contact = { email: "cat@example.com" };
  const check = async (guestId, seats) => {
    const request = await holdFor({ guestId }, dates[0], seats);
    const { totalMinor, problem } = await first.checkouts.updateCheckout({ ...request, contact });
    assert.equal(problem, undefined);
    return () =>
      first.orders.payHold({
        hold: request.parts[0].hold,
        buyerId: guestId,
        amountMinor: totalMinor,
        paymentKey: guestId,
      });
  };
  const early = await check("cat-1", [20, 21]);
  await move(dates[0], "node-2");
  const late = await check("cat-2", [22, 23]);
  assert.deepEqual((await Promise.all([early, late].map(pay => readReason(pay())))).sort(), ["LIMIT_REACHED", "OK"]);
});

test("two imports through two nodes keep the fields of both", { skip }, async () => {
  const ids = Array.from({ length: 300 }, (_, number) => `member-${number}`);
  const importAll = async (api, fields) => {
    async function* messages() {
      yield { members: ids.map(memberId => ({ memberId, ...fields })) };
    }
    await Array.fromAsync(api.members.importMembers(messages()));
  };
  await Promise.all([
    importAll(first, { grade: "gold", contact: { name: "Ann" } }),
    importAll(second, { birthDate: "2000-01-02", contact: { phone: "555 0100" } }),
  ]);
  const { grade, birthDate } = await first.members.getMember({ memberId: ids[0] });
  const { name, phone } = await first.contacts.getContact({ buyerId: ids[0] });
  assert.deepEqual([grade, birthDate, name, phone], ["gold", "2000-01-02", "Ann", "555 0100"]);
});

test("a forged token opens nothing, and a revoked one ends on the other node", { skip }, async t => {
  // An open transaction stalls the change feed meanwhile.
  const psql = spawn("psql", ["--tuples-only", cluster.store], { stdio: ["pipe", "pipe", "inherit"] });
  t.after(() => psql.stdin.end());
  psql.stdin.write("BEGIN; SELECT pg_current_xact_id();\n");
  for await (const line of createInterface(psql.stdout)) if (/\d/.test(line)) break;
  const open = sessionToken =>
    readReason(second.checkouts.openSale({ performance: dates[1], visitor: { sessionToken } }));
  const [dan, eve] = [await signIn("dan@example.com"), await signIn("eve@example.com")];
  const [facts, signature] = [dan.sessionToken.split(".")[0], eve.sessionToken.split(".")[1]];
  for (const forged of [`${facts}.${signature}`, facts, "."]) assert.equal(await open(forged), "SESSION_ENDED");
  assert.deepEqual([await open(dan.sessionToken), await open(eve.sessionToken)], ["OK", "OK"]);

  await first.signIn.endSessions({ session: dan });
  const { name } = await first.jobs.startJob({ kind: "buyer-erasure", arguments: { buyer: eve.buyerId } });
  await eventually("the erasure", async () => (await first.jobs.getJob({ name })).state === Job_State.SUCCEEDED);
  for (const { sessionToken } of [dan, eve])
    await eventually("its end", async () => (await open(sessionToken)) === "SESSION_ENDED");
  assert.equal(await open((await signIn("dan@example.com")).sessionToken), "OK");
});
