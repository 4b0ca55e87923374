// Each buyer sees the true outcome of a payment or a refund, also when it is slow or the shop has a wrong key.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Order_DeclineCause } from "@earlybird/sdk";
import { eventually, openShopHouse, PLANS, PROGRAMS } from "./house.mjs";
import { HttpBrowser, readField } from "./http-browser.mjs";
import { payThroughStripe, sell } from "./sales.mjs";
import { chooseSize } from "./sizes.mjs";

const LATE_SET = "performances/late-set";

async function openStripeShop(context, behaviour, settings) {
  const house = await openShopHouse({ stripe: { key: "pk_test_house" }, ...settings });
  context.after(() => house.close());
  const changed = await fetch(`${house.provider}/sim/behaviour`, { method: "PATCH", headers: { "content-type": "application/json" }, body: JSON.stringify(behaviour) });
  assert.ok(changed.ok);
  return house;
}

/** Returns a function that presses "Pay" with a token of these steps. */
async function prepare(browser, performance, seats) {
  const hold = await browser.hold(performance, seats);
  const form = await browser.fillCheckout(hold, `fan${seats[0]}@example.com`);
  return (steps, more) => browser.open(`pay/${hold}`, { ...form, paymentKey: `ctoken_sim.${steps}.${randomUUID()}`, ...more });
}

async function visitBank(browser, page, end) {
  const bank = /href="(http[^"]*actions[^"]*)"/.exec(page.text.replaceAll("&#x2f;", "/"));
  assert.ok(bank, page.text);
  return browser.waitForPayment(await browser.open(bank[1], { end }));
}

test("a crowd pays faster than the provider allows, and each buyer sees the true outcome", async context => {
  const [count, callsPerSecond] = chooseSize([20, 10], [500, 25]);
  const behaviour = { calls_per_second_max: callsPerSecond, latency_median_ms: 300 };
  const house = await openStripeShop(context, behaviour, { config: "" });
  const describeSeat = (_, seat) => `Floor,${1 + Math.floor(seat / 25)},${1 + (seat % 25)},Stalls\n`;
  const seatingPlan = Buffer.from(`zone,row,seat,category\n${Array.from({ length: count }, describeSeat).join("")}`);
  const venue = await house.api.catalog.importVenue({ venueId: "floor", seatingPlan });
  const performance = await sell(house.api, join(PLANS, "club.json"), "rush", "Rush", { venue: venue.name, prices: [{ category: "Stalls", amountMinor: 1_000n }] });
  const kinds = [
    { steps: "card", says: /Booking confirmed/ },
    { steps: "action", end: "complete", says: /Booking confirmed/ },
    { steps: "action", end: "fail", says: /not confirmed with your bank/ },
    { steps: "decline", says: /Your payment was declined/ },
    { steps: "incorrect_cvc", says: /security code is wrong/ },
  ];
  const buyers = [];
  for (let seat = 0; seat < count; seat++) {
    const browser = new HttpBrowser(house);
    buyers.push({ browser, pay: await prepare(browser, performance, [seat]), ...kinds[seat % 5] });
  }
  // However short the queue is, one payment outlasts the three seconds that the shop waits for it.
  buyers[0].steps = "card.delay-3500";
  const counts = { waited: 0, paidAgain: 0 };
  const payUntilStarted = async buyer => {
    const first = await buyer.pay(buyer.steps);
    const page = await buyer.browser.waitForPayment(first);
    counts.waited += first.url.searchParams.has("attempt");
    // A busy machine turns some buyers away. The provider's count of payments shows whether that was true.
    if (!/did not reach us/.test(page.text) && (first.status !== 503 || first.url.search || !first.path.startsWith("pay/"))) return page;
    assert.ok(++counts.paidAgain < 3 * count);
    return payUntilStarted(buyer);
  };
  await Promise.all(buyers.map(async buyer => {
    const page = await payUntilStarted(buyer);
    assert.match((buyer.end ? await visitBank(buyer.browser, page, buyer.end) : page).text, buyer.says);
  }));
  context.diagnostic(JSON.stringify(counts));
  assert.ok(counts.waited > 0);
  const { totals } = await (await fetch(`${house.provider}/sim/ledger`)).json();
  const sold = (2 * count) / kinds.length;
  assert.deepEqual([totals.payments, totals.captured_amount], [count, 1_000 * sold]);
  const countSold = async () => (await house.api.seating.getSeatMap({ performance })).counts.sold;
  await eventually(`${sold} sold seats`, async () => (await countSold()) === sold);
});

test("the page of a slow payment outlasts a restart of the node, and a decline keeps the ticket types", async context => {
  const house = await openStripeShop(context, {});
  const browser = new HttpBrowser(house);
  const pay = await prepare(browser, LATE_SET, [0]);
  const child = { ticket: "0:child", amount: "101000" };
  const declined = await browser.waitForPayment(await pay("expired_card.delay-2000", child));
  assert.match(declined.text, /The card has expired/);
  assert.equal(readField(declined, "amount"), child.amount);
  const waiting = await pay("action.delay-2000", child);
  await house.withoutNode(async () => assert.match((await browser.open(waiting.url)).text, /Processing your payment/));
  assert.match((await visitBank(browser, await browser.waitForPayment(waiting), "complete")).text, /Booking confirmed/);
});

test("a buyer at the bank's step learns that the performance is cancelled", async context => {
  const house = await openStripeShop(context, {});
  const browser = new HttpBrowser(house);
  const { url } = await browser.waitForPayment(await (await prepare(browser, LATE_SET, [0]))("action"));
  await house.api.admin.cancelPerformance({ name: LATE_SET, reason: "A storm" });
  await eventually("notice", async () => /<h1>[^<]*cancelled.*did not go through/s.test((await browser.open(url)).text));
});

test("a refund that waits for funds is owed, and the other ticket stays usable", async context => {
  const house = await openStripeShop(context, { lacks_funds: true });
  const [browser, performance] = [new HttpBrowser(house), await sell(house.api, join(PLANS, "club.json"), "gala", "Gala", { transferPolicy: {}, exchangesMax: 1 })];
  const order = await browser.waitForPayment(await (await prepare(browser, performance, [0, 1]))("card"));
  const { text } = await browser.press(await browser.open(`refund/${order.path}?seat=0`), "Confirm refund");
  for (const part of [/We owe you ₩198,000/, /href="\/transfer/, /href="\/exchange/, /name="seat" value="1"/]) assert.match(text, part);
  assert.doesNotMatch(text, />Refunded<|name="seat" value="0"/);
  assert.match((await browser.open("orders")).text, /Still owed to you/);
});

test("a total below Stripe's minimum is named, and is no fault of the account", async context => {
  const house = await openStripeShop(context, {});
  const performance = await sell(house.api, join(PLANS, "club.json"), "cheap", "Cheap", prices => ({ currencyCode: "EUR", prices: prices.map(price => ({ ...price, amountMinor: 30n })) }));
  const browser = new HttpBrowser(house);
  assert.match((await browser.waitForPayment(await (await prepare(browser, performance, [0]))("card"))).text, /too small to pay online/);
  const { declineReason, declineCause } = await house.api.orders.getOrder({ name: `${performance}/orders/1` });
  assert.deepEqual([declineReason, declineCause], ["amount_too_small", Order_DeclineCause.OTHER]);
});

test("a key of another mode is the seller's fault, and doctor finds it", async context => {
  const house = await openStripeShop(context, {}, { stripe: { key: "pk_live_house" } });
  const browser = new HttpBrowser(house);
  assert.match((await browser.waitForPayment(await (await prepare(browser, LATE_SET, [0]))("foreign"))).text, /a fault on our side/);
  const env = {
    ...payThroughStripe({ url: house.provider }), EARLYBIRD_HTTP__LISTEN: new URL(house.webhooks).host,
    EARLYBIRD_BROWSERS__LISTEN: new URL(house.browsers).host, EARLYBIRD_BROWSERS__ORIGINS: JSON.stringify([house.url]),
  };
  const said = spawnSync(join(PROGRAMS, "earlybird"), ["doctor"], { env, cwd: tmpdir(), encoding: "utf8" }).stdout.replace(/\s+/g, " ");
  assert.match(said, /PROBLEM payments stripe_key of \S+ is a live key, and the node has a test key/);
  assert.match(said, /because of the set-up since the node's start: 1/);
});

test("each organiser's checkout has its own provider and key, or refuses", async context => {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-keys-"));
  context.after(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "stripe"), "sk_test_simulator");
  await writeFile(join(folder, "toss"), "test_sk_simulator");
  await writeFile(join(folder, "green"), "sk_test_green");
  const house = await openStripeShop(context, {}, {
    config: 'payment_hosts = "https://bank.example"\n[organisers]\nblue.stripe_key = "pk_test_blue"\nred.toss_client_key = "test_gck_red"',
    nodeSettings: () => ({
      EARLYBIRD_PAYMENTS__STRIPE__ORGANISER_KEY_FILES: `{ blue = "${folder}/stripe", green = "${folder}/green" }`,
      EARLYBIRD_PAYMENTS__STRIPE__SECRET_KEY: "sk_test_house",
      EARLYBIRD_PAYMENTS__TOSS__ORGANISER_KEY_FILES: `{ red = "${folder}/toss" }`,
      EARLYBIRD_PAYMENTS__TOSS__BASE_URL: "http://127.0.0.1:1",
    }),
  });
  const [browser, pages] = [new HttpBrowser(house), {}];
  for (const name of ["blue", "red", "green", "grey"]) {
    pages[name] = await browser.open(`pay/${await browser.hold(await sell(house.api, join(PLANS, "club.json"), `${name}--gala`, "Gala"), [0])}`);
  }
  assert.deepEqual(Object.values(pages).map(({ text }) => /data-(?:key|client)="(\w+)"/.exec(text)?.[1]), ["pk_test_blue", "test_gck_red", undefined, "pk_test_house"]);
  assert.match(pages.red.headers.get("content-security-policy"), /frame-src .*\*\.toss\.im https:\/\/bank\.example$/);
  assert.match(pages.green.text, /a fault on our side/);
  const { path } = await browser.waitForPayment(await (await prepare(browser, "performances/blue--gala", [1]))("card"));
  assert.equal((await house.api.orders.getOrder({ name: path })).merchantAccount, "stripe:blue");
  assert.match(house.readShopLog(), /organisers\.green\.stripe_key/);
});
