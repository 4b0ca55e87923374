// The console's live view of a date: its hall and figures, its seats, and pausing its sale.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { create, toBinary } from "@bufbuild/protobuf";
import { createClient } from "@connectrpc/connect";
import { encodeEnvelope } from "@connectrpc/connect/protocol";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { WatchSeatMapRequestSchema } from "../api/earlybird/v1/seating_pb.js";
import { Waitlist } from "../api/earlybird/v1/waitlist_pb.js";
import { openBrowser, openPage } from "./browser.mjs";
import { follow, press, review } from "./console.mjs";
import { eventually, openShopHouse } from "./house.mjs";
import { chooseSize } from "./sizes.mjs";

let browser;
let house;
let waitlist;
let page;

before(async () => {
  [browser, house] = [await openBrowser(), await openShopHouse()];
  waitlist = createClient(Waitlist, createGrpcWebTransport({ baseUrl: house.console }));
  // The dark theme gives the review of a seat other colours than the reviews of all pages have.
  page = await openPage(browser, `${house.console}/#/customers`, { colorScheme: "dark" });
  await page.clock.install();
});
after(async () => {
  await browser?.close();
  await house?.close();
});

const LATE_SET = "performances/late-set";
const SOLD = 3;
/** The pause between the calls of a simulated buyer, who would otherwise take all CPU time from the page. */
const PACE_MS = 100;

const hold = (performance, buyerId, seats) => house.api.seating.holdSeats({ performance, buyerId, seats, requestId: randomUUID() });
const release = ({ name, buyerId }) => house.api.seating.releaseHold({ name, buyerId, requestId: randomUUID() });
const wait = (performance, buyerId, seat) => waitlist.joinWaitlist({ performance, seat, buyerId, requestId: randomUUID() });

async function buy(performance, buyerId, seats) {
  const { name, amountMinor } = await hold(performance, buyerId, seats);
  return house.api.orders.payHold({ hold: name, buyerId, amountMinor, paymentKey: randomUUID(), requestId: randomUUID() });
}

/** Creates one more date in the club. */
async function open(performanceId, settings = {}) {
  const { prices } = await house.api.catalog.getPerformance({ name: LATE_SET });
  const fromNow = seconds => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + seconds), nanos: 0 });
  const phases = [{ kind: 2, openTime: fromNow(-7_200), closeTime: fromNow(3_600), waitlistOpen: true }];
  const performance = { displayName: performanceId, venue: "venues/club", currencyCode: "KRW", prices, phases, ...settings };
  return (await house.api.catalog.createPerformance({ performanceId, performance, requestId: randomUUID() })).name;
}

async function watch(name) {
  page.faults = [];
  const { displayName } = await house.api.catalog.getPerformance({ name });
  await page.goto(`${house.console}/#/${name}`);
  await page.locator("h1").getByText(displayName, { exact: true }).waitFor();
}

const counts = (state, count) =>
  page.locator(".live-places dl div", { hasText: state }).getByText(String(count), { exact: true }).waitFor();
const strip = name => page.locator(".strip", { hasText: name });
/** The page samples the figures of the sale once a second. */
const skipToNextSample = () => page.clock.fastForward(1_000);

/** Types into the date's own field, and returns the part that shows what was found. */
async function find(text) {
  await page.locator(".live-finder input").fill(text);
  await page.keyboard.press("Enter");
  await page.locator(".live-desk:focus").waitFor();
  return page.locator(".live-desk");
}

test("an operator watches a sale and refunds a seat", async () => {
  const name = await open("watched");
  await house.api.contacts.updateContact({ contact: { buyerId: "ann", name: "Ann Lee" } });
  await watch(name);
  await counts("Available", 60);
  await buy(name, "ann", [0, 1]);
  await counts("Sold", 2);
  assert.equal(await page.locator("main button.main").count(), 0, "a quiet date has no filled button");

  await find("Stalls A 1");
  assert.equal(await page.locator(".live-facts").getByRole("link", { name: "Ann Lee" }).getAttribute("href"), "#/customers/ann");
  await follow(page, "Open order 1");
  await press(page, "Refund seat");
  await press(page, "Refund ₩198,000");
  await counts("Sold", 1);
  await page.goBack();
  await page.locator(".live-facts").getByText("Available").waitFor();
  assert.deepEqual(page.faults, []);
});

test("an operator blocks a seat in a burst of holds, while a buyer looks at it", async () => {
  const { seats } = await house.api.catalog.listSeats({ parent: "venues/club" });
  const seat = 40;
  const { zone, row, number } = seats[seat];
  const shop = await openPage(browser, `${house.url}/${LATE_SET}`);
  await shop.getByRole("button", { name: "List" }).click();
  await shop.locator("earlybird-seat-map select").selectOption({ label: await shop.locator("earlybird-seat-map option", { hasText: zone }).first().textContent() });
  await shop.locator(`#seat-${seat}`).click();
  await shop.getByRole("button", { name: "Reserve 1 seat" }).waitFor();

  let isOver = false;
  let held = 0;
  const rush = async crowd => {
    for (let buyer = 0; !isOver; buyer++) {
      await sleep(PACE_MS);
      const taken = await hold(LATE_SET, `crowd-${crowd}-${buyer}`, [(buyer * 7 + crowd) % seat]).catch(() => null);
      if (!taken) continue;
      held++;
      await release(taken);
    }
  };
  const burst = Promise.all(Array.from({ length: chooseSize(3, 20) }, (_, crowd) => rush(crowd)));
  try {
    await eventually("burst", () => held > chooseSize(3, 100));
    await watch(LATE_SET);
    await find(`${zone} ${row} ${number}`);
    await press(page, "Block seat");
    await page.getByRole("button", { name: "Unblock seat" }).waitFor();
    await shop.getByRole("heading", { name: /^No longer for sale/ }).waitFor();
    assert.equal(await shop.locator(`#seat-${seat}`).count(), 0);
    await assert.rejects(hold(LATE_SET, "late", [seat]), /block|sale/i);
    assert.deepEqual([...page.faults, ...shop.faults], []);
  } finally {
    isOver = true;
    await burst;
    await shop.context().close();
  }
});

test("a sale is shown with its own money, prices, waitlist, refusals, latency and demand", async () => {
  const { admin, catalog, coupons, orders } = house.api;
  const [name, other] = [await open("figures"), await open("beside")];
  const { name: coupon } = await coupons.claimCoupon({ campaign: "campaigns/welcome", memberId: "flora" });
  const held = await hold(name, "flora", [0, 1]);
  const purchase = { hold: held.name, buyerId: "flora", coupon };
  const { payableMinor } = await coupons.quotePrice(purchase);
  assert.ok(payableMinor < held.amountMinor, "the coupon takes something off");
  await orders.payHold({ ...purchase, amountMinor: payableMinor, paymentKey: randomUUID() });
  await watch(name);
  await strip("Sales after refunds").getByText(`₩${payableMinor.toLocaleString("en")}`).waitFor();
  const { seats } = await catalog.listSeats({ parent: "venues/club" });
  const price = page.getByRole("table", { name: "Sales by category" })
    .locator("tr", { has: page.getByText(seats[0].category, { exact: true }) });
  const left = seats.filter(({ category }) => category === seats[0].category).length - 2;
  await counts("Sold", 2);
  assert.deepEqual((await price.locator("td").allTextContents()).slice(2, 4), ["2", String(left)]);

  await strip("Waitlist").getByText("0 people").waitFor();
  await wait(name, "waiter", 0);
  await skipToNextSample();
  await strip("Waitlist").getByText("1 person").waitFor();

  assert.ok(await strip("Median latency").isHidden());
  await press(page, "Show latency, rejections and nodes");
  await page.getByRole("cell", { name: /\(owner\)/ }).waitFor();
  await page.getByRole("cell", { name: "No rejections" }).waitFor();
  await eventually("refusals with their latency", async () => {
    await assert.rejects(hold(name, "late", [0]));
    await skipToNextSample();
    return /\d ms, p99 \d/.test(await strip("Median latency").textContent())
      && page.locator("td", { hasText: "Seat already taken" }).isVisible();
  });
  const { refused } = await admin.getSaleFigures({ performance: other });
  assert.deepEqual(refused, {}, "the refusals are of another sale");
  await press(page, "Demand");
  await page.locator(".live-legend span").nth(1).waitFor();
  assert.deepEqual(page.faults, []);
});

test("what was sold before the page followed the seats is not sold now", async context => {
  const name = await open("before");
  async function sell(buyerId, seats) {
    await buy(name, buyerId, seats);
    // The node publishes a sale a moment after its reply, and the page counts it when it is published.
    await eventually("the sale on the map", async () => {
      const { states } = await house.api.seating.getSeatMap({ performance: name });
      return seats.every(seat => states[seat] === SOLD);
    });
  }
  await sell("ann", [0, 1]);
  // The stream comes after the first figures. Without a version to resume from, it begins with a snapshot.
  const message = toBinary(WatchSeatMapRequestSchema, create(WatchSeatMapRequestSchema, { performance: name }));
  const postData = Buffer.from(encodeEnvelope(0, message));
  const stream = Promise.withResolvers();
  context.after(() => page.unrouteAll({ behavior: "ignoreErrors" }));
  await page.route("**/WatchSeatMap", route => stream.promise.then(() => route.continue({ postData })));
  await watch(name);
  await strip("Sold").waitFor();
  await sell("bob", [2, 3]);
  stream.resolve();
  await counts("Sold", 4);
  const readHeights = async () =>
    (await strip("Sold").locator("polyline").getAttribute("points")).split(" ").map(point => point.split(",")[1]);
  const { length } = await readHeights();
  await eventually("two more samples", async () => {
    await skipToNextSample();
    return (await readHeights()).length >= length + 2;
  });
  assert.equal(new Set(await readHeights()).size, 1);
  assert.equal(await strip("Sold").locator("dd").textContent(), "0 per second");
  assert.deepEqual(page.faults, []);
});

test("an operator reads the history of a seat, an order and a buyer, and who waits for the seat", async () => {
  const name = await open("history");
  await release(await hold(name, "gail", [1]));
  await buy(name, "hugo", [1]);
  await wait(name, "waiter", 1);
  await watch(name);
  const tells = (...steps) => eventually(steps.join(), async () => (await page.locator(".history li b").allTextContents()).join() === steps.join());
  await find("Stalls A 2");
  await tells("Held", "Released", "Held", "Payment started", "Paid", "Joined the waitlist");
  await page.locator(".history li", { hasText: /Paid · hugo.*Order 1/ }).waitFor();
  await page.getByRole("region", { name: "Waitlist" }).getByText("1. waiter").waitFor();
  await review(page, "live-seat");
  await follow(page, "Open order 1");
  await page.locator(".order-panel summary", { hasText: /history/i }).click();
  await tells("Held", "Payment started", "Paid");
  await (await find("gail")).getByText("Buyer history").click();
  await tells("Held", "Released");
  await page.locator(".history li", { hasText: "Stalls, row A, seat 2" }).first().waitFor();
  assert.deepEqual(page.faults, []);
});

test("a date's orders and buyers are found by number, name and id, also if they have bought nothing", async () => {
  const name = await open("matinee");
  for (const [buyerId, person, phone] of [["48213", "Zoë Park", "020 7946 0018"], ["joon", "Joon Park"]]) await house.api.contacts.updateContact({ contact: { buyerId, name: person, phone } });
  await buy(name, "48213", [0]);
  await buy(name, "joon", [1]);
  await hold(name, "holder", [8, 9]);
  await wait(name, "waiter", 0);
  await watch(name);
  const findsText = async (typed, text) => (await find(typed)).getByText(text).first().waitFor();
  for (const typed of ["48213", "1", "park zoe", "0018"]) await findsText(typed, "Zoë Park");
  await findsText("holder", "Holding Stalls, row B, seats 1, 2");
  await findsText("waiter", "On the waitlist, position 1 Stalls, row A, seat 1");
  for (const typed of ["nobody", "order 0", "order 99"]) await findsText(typed, "No matching seat, order or buyer");
  await (await find("Park")).getByRole("link", { name: /^Zoë Park/ }).waitFor();
  await follow(page, /^Joon Park/);
  await page.getByRole("heading", { name: "Joon Park" }).waitFor();
  await follow(page, "Orders");
  await press(page, "Zoë Park");
  await page.getByRole("heading", { name: "Order 1" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("several seats of a row are taken out of the sale at once, also of a draft and of an allotment", async () => {
  const name = await open("row");
  await hold(name, "holder", [10]);
  const draft = await open("draft", { draft: true, allotments: [{ id: "house", displayName: "House seats", seats: [10] }] });
  for (const [date, state, free] of [[name, "Held", 3], [draft, "In allotments", 4]]) {
    await watch(date);
    await counts(state, 1);
    await find("Stalls B 2-5");
    await page.getByRole("heading", { name: "Stalls, row B, seats 2–5" }).waitFor();
    await press(page, `Block ${free} seats`);
    await counts("Blocked", free);
    await press(page, `Unblock ${free} seats`);
    await counts("Blocked", 0);
    await counts(state, 1);
    assert.deepEqual(page.faults, []);
  }
});

test("an operator pauses a sale, with a reason, and lets it go on", async () => {
  const name = await open("pause");
  await watch(name);
  await press(page, "Pause sales");
  await page.getByLabel(/^Reason/).fill("A fire drill");
  await page.getByLabel(/^Freeze hold timers/).check();
  await press(page, "Pause now");
  await page.locator(".live-band", { hasText: /^Paused for.*A fire drill/ }).waitFor();
  const { pause } = await house.api.catalog.getPerformance({ name });
  assert.deepEqual([pause.reason, pause.holdsWait], ["A fire drill", true]);
  await assert.rejects(hold(name, "ida", [0]), /paused/i);
  await press(page, "Resume sales");
  await page.getByRole("button", { name: "Pause sales" }).waitFor();
  await hold(name, "ida", [0]);
  assert.deepEqual(page.faults, []);
});

test("a seat is found by its Korean name, and stays open when the language changes", async () => {
  const name = await open("korean");
  await buy(name, "minji", [0]);
  await watch(name);
  await follow(page, "한국어");
  await counts("잔여", 59);
  await (await find("Stalls A열 1번")).getByText("결제 완료").waitFor();
  await follow(page, "English");
  await page.getByRole("heading", { name: "Stalls, row A, seat 1" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("no other page can read the metrics", async () => {
  const answer = await fetch(`${house.console}/metrics`);
  assert.match(await answer.text(), /earlybird_commands_total/);
  assert.equal(answer.headers.get("access-control-allow-origin"), null);
});

test("the console calls no other host, and no other page calls it", async () => {
  assert.match((await fetch(house.console)).headers.get("content-security-policy"), /^default-src '(none|self)'/);
  const elsewhere = createServer((_, response) => response.writeHead(200, { "content-type": "text/html" }).end("<p>Elsewhere"));
  await new Promise(resolve => elsewhere.listen(0, "127.0.0.1", resolve));
  const request = { method: "POST", headers: { "content-type": "application/grpc-web+proto" }, body: "\0".repeat(5) };
  const call = ([address, request]) => fetch(address, request).then(answer => answer.text(), () => "refused");
  const callFrom = from => from.evaluate(call, [`${house.console}/earlybird.v1.Catalog/ListPerformances`, request]);
  const otherPage = await openPage(browser, `http://127.0.0.1:${elsewhere.address().port}`);
  const answers = [await callFrom(page), await callFrom(otherPage)];
  await otherPage.context().close();
  elsewhere.close();
  assert.match(answers[0], /late-set/);
  assert.equal(answers[1], "refused");
});
