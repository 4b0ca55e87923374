// The console in a real browser: a sale as it happens, and what operators do by hand.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { after, afterEach, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { Waitlist } from "../api/earlybird/v1/waitlist_pb.js";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, openShopHouse } from "./house.mjs";

let browser;
let house;

before(async () => {
  browser = await openBrowser();
  // Slow enough to stop the refunds of a cancelled performance.
  process.env.EARLYBIRD_PAYMENTS__CANCELLATION_REFUNDS_PER_SECOND_MAX = "1";
  house = await openShopHouse();
});
// An open console keeps polling and drawing.
afterEach(() => Promise.all(browser.contexts().map(context => context.close())));
after(async () => {
  await browser?.close();
  await house?.close();
});

const performance = "performances/late-set";
/** Of `Order.State`. */
const PAID = 2;
const REFUNDING = 4;
const REFUNDED = 6;
/** The pause between the calls of a simulated buyer, who would otherwise take all CPU time from the page. */
const PACE_MS = 100;
const nameSeat = ({ zone, row, number }) => `${zone.split(" ").at(-1)} ${row} ${number}`;

async function buy(buyerId, seats, { of = performance, paymentKey = randomUUID() } = {}) {
  const { name, amountMinor } = await house.api.seating.holdSeats({ performance: of, buyerId, seats, requestId: randomUUID() });
  return house.api.orders.payHold({ hold: name, buyerId, amountMinor, paymentKey, requestId: randomUUID() });
}

/** Creates one more performance in the club, without a date, whose sale closes in so many seconds. */
async function open(performanceId, { closes = 3_600, ...settings } = {}) {
  const { prices } = await house.api.catalog.getPerformance({ name: performance });
  const fromNow = seconds => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + seconds), nanos: 0 });
  const phases = [{ kind: 2, openTime: fromNow(-7_200), closeTime: fromNow(closes), waitlistOpen: true }];
  const created = { displayName: performanceId, venue: "venues/club", currencyCode: "KRW", prices, phases, ...settings };
  return (await house.api.catalog.createPerformance({ performanceId, performance: created, requestId: randomUUID() })).name;
}

/** Types into the box that finds everything, and waits for what it finds. */
async function find(page, text) {
  await page.keyboard.press("/");
  await page.keyboard.type(text);
  await page.keyboard.press("Enter");
  await page.waitForFunction(() => document.activeElement.matches(".desk"));
}

test("an operator watches a sale, takes a seat out of it, and refunds another one", async () => {
  const page = await openPage(browser, house.console);
  await page.getByRole("link", { name: /Late set.*60 available/ }).waitFor();
  await checkPage(page);
  await page.getByRole("link", { name: /Late set/ }).click();
  const places = name => page.locator(".places div", { hasText: name }).locator("dd");
  await places("Available").getByText("60").waitFor();
  await buy("ann", [0, 1]);
  await places("Sold").getByText("2").waitFor();
  await checkPage(page);

  const { seats } = await house.api.catalog.listSeats({ parent: "venues/club" });
  await find(page, nameSeat(seats[5]));
  await page.getByRole("button", { name: "Block seat", exact: true }).click();
  await places("Blocked").getByText("1").waitFor();
  await page.getByRole("button", { name: "Unblock seat" }).waitFor();

  await find(page, "ann");
  await page.getByText("Order 1").waitFor();
  await find(page, nameSeat(seats[0]));
  await page.getByRole("button", { name: "Refund seat" }).click();
  await checkPage(page);
  await page.getByRole("button", { name: /^Refund ₩200,000$/ }).click();
  await places("Sold").getByText("1").waitFor();

  await page.getByRole("link", { name: "All performances" }).click();
  await page.getByRole("link", { name: "Activity" }).click();
  await page.getByRole("cell", { name: "RefundOrder" }).waitFor();
  await page.getByRole("cell", { name: "BlockSeats" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("an operator blocks a seat in a burst of holds, while a buyer looks at it", async () => {
  const { seats } = await house.api.catalog.listSeats({ parent: "venues/club" });
  const seat = 40;
  const shop = await openPage(browser, `${house.url}/performances/late-set`);
  await shop.getByRole("button", { name: "List" }).click();
  await shop.locator("earlybird-seat-map select").selectOption({ label: await shop.locator("earlybird-seat-map option", { hasText: seats[seat].zone }).first().textContent() });
  await shop.locator(`#seat-${seat}`).click();
  await shop.getByRole("button", { name: "Reserve 1 seat" }).waitFor();

  let isOver = false;
  let held = 0;
  const rush = async crowd => {
    for (let buyer = 0; !isOver; buyer++) {
      await sleep(PACE_MS);
      const buyerId = `crowd-${crowd}-${buyer}`;
      const wanted = (buyer * 7 + crowd) % seat;
      const hold = await house.api.seating.holdSeats({ performance, buyerId, seats: [wanted], requestId: randomUUID() }).catch(() => null);
      if (!hold) continue;
      held++;
      await house.api.seating.releaseHold({ name: hold.name, buyerId, requestId: randomUUID() });
    }
  };
  const burst = Promise.all(Array.from({ length: 20 }, (_, crowd) => rush(crowd)));
  await eventually("burst", () => held > 100);

  const page = await openPage(browser, `${house.console}/#/${performance}`);
  await page.getByRole("searchbox").fill(nameSeat(seats[seat]));
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Block seat", exact: true }).click();
  await page.getByRole("button", { name: "Unblock seat" }).waitFor();
  await shop.getByRole("heading", { name: /^No longer for sale/ }).waitFor();
  assert.equal(await shop.locator(`#seat-${seat}`).count(), 0);
  const late = house.api.seating.holdSeats({ performance, buyerId: "late", seats: [seat], requestId: randomUUID() });
  await assert.rejects(late, /block|sale/i);
  isOver = true;
  await burst;
  assert.deepEqual([...page.faults, ...shop.faults], []);
});

test("the console speaks Korean", async () => {
  const page = await openPage(browser, house.console);
  await page.getByRole("link", { name: "한국어" }).click();
  await page.getByRole("heading", { name: "오늘" }).waitFor();
  await checkPage(page);
  await page.getByRole("link", { name: /Late set/ }).click();
  await page.getByRole("searchbox", { name: "이름, 예매번호, 좌석, 주문 번호 검색" }).waitFor();
  await page.locator(".places div", { hasText: "잔여" }).waitFor();
  await checkPage(page);
  await page.getByRole("link", { name: "전체 공연" }).click();
  await page.getByRole("link", { name: "English" }).click();
  await page.getByRole("link", { name: "Activity" }).click();
  await page.getByRole("heading", { name: "Admin log" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("an operator sees who sells what", async () => {
  const page = await openPage(browser, `${house.console}/#/nodes`);
  await page.getByRole("heading", { name: "1 node" }).waitFor();
  await page.getByRole("row", { name: /^late-set node-1/ }).waitFor();
  await checkPage(page);
  assert.deepEqual(page.faults, []);
});

test("a sale is shown with its own money, refusals and demand", async () => {
  const { coupons, orders, seating } = house.api;
  const [name, other] = [await open("figures"), await open("beside")];
  const { name: coupon } = await coupons.claimCoupon({ campaign: "campaigns/welcome", memberId: "flora", requestId: randomUUID() });
  const { name: hold, amountMinor } = await seating.holdSeats({ performance: name, buyerId: "flora", seats: [0], requestId: randomUUID() });
  const { payableMinor } = await coupons.quotePrice({ hold, buyerId: "flora", coupon });
  assert.ok(payableMinor < amountMinor, "the coupon takes something off");
  await orders.payHold({ hold, buyerId: "flora", coupon, amountMinor: payableMinor, paymentKey: randomUUID(), requestId: randomUUID() });
  const beside = await openPage(browser, `${house.console}/#/${other}`);
  await beside.getByRole("button", { name: /^Show latency/ }).click();
  await beside.getByRole("cell", { name: "No rejections" }).waitFor();
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("button", { name: /^Show latency/ }).click();
  await page.locator(".strips > div", { hasText: "Sales after refunds" }).getByText(`₩${payableMinor.toLocaleString("en")}`).waitFor();

  let isSeen = false;
  const refusals = (async () => {
    for (; !isSeen; await sleep(PACE_MS)) await seating.holdSeats({ performance: name, buyerId: "late", seats: [0], requestId: randomUUID() }).catch(() => {});
  })();
  await page.getByRole("cell", { name: "Seat already taken" }).waitFor();
  await page.getByRole("button", { name: "Demand" }).click();
  await eventually("legend", async () => (await page.locator(".legend span").count()) > 1);
  assert.ok(await beside.getByRole("cell", { name: "No rejections" }).isVisible(), "the refusals are of another sale");
  isSeen = true;
  await refusals;
  await checkPage(page);
  assert.deepEqual([...page.faults, ...beside.faults], []);
});

test("what was sold before the page was opened is not sold now", async () => {
  const name = await open("before");
  await buy("ann", [0, 1], { of: name });
  const page = await openPage(browser, house.console);
  // The seat map comes after the first numbers.
  await page.route("**/earlybird.v1.Seating/WatchSeatMap", async route => {
    await page.locator(".strips").waitFor();
    await route.continue();
  });
  await page.goto(`${house.console}/#/${name}`);
  const rate = await page.waitForFunction(() => document.querySelector(".places dd")?.textContent === "2" && document.querySelector(".strips p").textContent);
  assert.equal(await rate.jsonValue(), "0 per second");
  await page.unrouteAll({ behavior: "wait" });
  assert.deepEqual(page.faults, []);
});

test("the console shows who waits, how fast the node answers and each price, also in the dark", async () => {
  const name = await open("strips");
  await buy("ann", [0, 1], { of: name });
  const page = await openPage(browser, `${house.console}/#/${name}`, { colorScheme: "dark" });
  const strip = title => page.locator(".strips > div", { hasText: title });
  await strip("Waitlist").getByText("0 people").waitFor();
  const waitlist = createClient(Waitlist, createGrpcWebTransport({ baseUrl: house.console }));
  await waitlist.joinWaitlist({ performance: name, seat: 0, buyerId: "waiter", requestId: randomUUID() });
  await strip("Waitlist").getByText("1 person").waitFor();
  assert.ok(await strip("Median latency").isHidden());
  await page.getByRole("button", { name: "Show latency, rejections and nodes" }).click();
  await page.getByRole("cell", { name: /\(owner\)/ }).waitFor();
  await eventually("latency", async () => {
    await assert.rejects(buy("late", [0], { of: name }));
    return /\d ms, p99 \d/.test(await strip("Median latency").textContent());
  });
  const { seats } = await house.api.catalog.listSeats({ parent: "venues/club" });
  const price = page.locator("[data-key=prices] tbody tr").filter({ has: page.getByText(seats[0].category, { exact: true }) });
  const left = seats.filter(({ category }) => category === seats[0].category).length - 2;
  assert.deepEqual((await price.locator("td").allTextContents()).slice(2, 4), ["2", String(left)]);
  await checkPage(page);
});

test("buyers are found by any name, also if they have bought nothing", async () => {
  const name = await open("matinee");
  await buy("48213", [0], { of: name });
  await house.api.seating.holdSeats({ performance: name, buyerId: "holder", seats: [8, 9], requestId: randomUUID() });
  const waitlist = createClient(Waitlist, createGrpcWebTransport({ baseUrl: house.console }));
  await waitlist.joinWaitlist({ performance: name, seat: 0, buyerId: "waiter", requestId: randomUUID() });
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("searchbox").waitFor();
  for (const [text, found] of [["48213", /^Order 1 by 48213: 1 seat/], ["1", /^Order 1 by 48213/], ["holder", /^Holding Stalls B 1, Stalls B 2/], ["waiter", /^On the waitlist for Stalls A 1, position 1/]]) {
    await find(page, text);
    await page.locator(".desk p", { hasText: found }).waitFor();
  }
  await checkPage(page);
  await find(page, "nobody");
  await page.getByRole("alert").getByText("No matching seat, order or buyer").waitFor();
  assert.deepEqual(page.faults, []);
});

test("orders of a performance are listed newest first, in pages, and can be opened", async () => {
  const name = await open("order-list");
  const page = await openPage(browser, `${house.console}/#/${name}`);
  const listOrders = () => page.getByRole("button", { name: "Orders", exact: true }).click();
  await listOrders();
  await page.getByText("No orders yet.").waitFor();

  const buyers = Array.from({ length: 21 }, (_, seat) => `fan-${seat}`);
  for (const [seat, buyerId] of buyers.entries()) await buy(buyerId, [seat], { of: name });
  await eventually("listed orders", async () => (await house.api.orders.listOrders({ parent: name })).orders.length === buyers.length);
  const listed = page.locator(".order-list td:nth-child(2)");
  const older = page.getByRole("button", { name: "Show older orders" });
  await listOrders();
  await older.waitFor();
  assert.deepEqual(await listed.allTextContents(), buyers.slice(1).toReversed());
  await checkPage(page);
  await older.click();
  await older.waitFor({ state: "detached" });
  assert.deepEqual(await listed.allTextContents(), buyers.toReversed());

  await page.getByRole("row", { name: /fan-0 .* 1 ₩198,000 paid$/ }).getByRole("button", { name: "Order 1" }).click();
  await page.locator(".order", { hasText: "Order 1 by fan-0" }).getByRole("button", { name: "Refund order" }).waitFor();
  assert.equal(await listed.count(), 0);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("the first page searches upcoming and past performances by name, id and venue", async () => {
  await open("gala-new", { displayName: "Café Müller" });
  await open("gala-old", { displayName: "Winter ball", closes: -3_600 });
  const { displayName: venue } = await house.api.catalog.getVenue({ name: "venues/club" });
  const page = await openPage(browser, house.console);
  const search = page.getByRole("searchbox", { name: "Search performances" });
  const lateSet = page.getByRole("link", { name: /^Late set/ });
  await lateSet.waitFor();
  for (const [text, expected] of [["MULLER cafe", ["Café Müller"]], ["gala", ["Café Müller", "Winter ball"]], [`winter ${venue}`, ["Winter ball"]], ["opera", []]]) {
    await search.fill(text);
    assert.deepEqual(await page.locator(".shows b").allTextContents(), expected, text);
  }
  await page.getByText("No performances match your search.").waitFor();
  await checkPage(page);
  await search.fill("");
  await lateSet.waitFor();
  await page.getByRole("heading", { name: "Today" }).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("an operator reads the history of a seat, an order and a buyer", async () => {
  const { seating } = house.api;
  const name = await open("history");
  const { name: hold } = await seating.holdSeats({ performance: name, buyerId: "gail", seats: [1], requestId: randomUUID() });
  await seating.releaseHold({ name: hold, buyerId: "gail", requestId: randomUUID() });
  await buy("hugo", [1], { of: name });
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("searchbox").waitFor();
  await page.locator(".places div", { hasText: "Sold" }).locator("dd").getByText("1", { exact: true }).waitFor();
  const readHistory = async (of, expected) => {
    await page.getByRole("button", { name: `${of} history` }).click();
    await eventually(`history of the ${of}`, async () => (await page.locator(".history li b").allTextContents()).join() === expected.join());
  };
  await find(page, "Stalls A 2");
  await readHistory("seat", ["Held", "Released", "Held", "Payment started", "Paid"]);
  await page.locator(".history li", { hasText: "hugo · Stalls A 2 · Order 1" }).first().waitFor();
  await checkPage(page);
  await readHistory("order", ["Held", "Payment started", "Paid"]);
  await find(page, "gail");
  await readHistory("buyer", ["Held", "Released"]);
  assert.deepEqual(page.faults, []);
});

test("several seats of a row are taken out of the sale at once", async () => {
  const name = await open("row");
  await house.api.seating.holdSeats({ performance: name, buyerId: "holder", seats: [10], requestId: randomUUID() });
  const page = await openPage(browser, `${house.console}/#/${name}`);
  const blocked = count => page.locator(".places div", { hasText: "Blocked" }).locator("dd").getByText(count, { exact: true }).waitFor();
  await page.locator(".places div", { hasText: "Held" }).locator("dd").getByText("1", { exact: true }).waitFor();
  await find(page, "Stalls B 2-5");
  await page.getByRole("heading", { name: "Stalls, row B, 4 seats from 2 to 5" }).waitFor();
  await page.getByRole("button", { name: "Block 3 seats" }).click();
  await blocked("3");
  await page.getByRole("button", { name: "Unblock 3 seats" }).click();
  await blocked("0");
  assert.deepEqual(page.faults, []);
});

test("an operator pauses a sale, with a reason, and lets it go on", async () => {
  const name = await open("pause");
  const hold = () => house.api.seating.holdSeats({ performance: name, buyerId: "ida", seats: [0], requestId: randomUUID() });
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("button", { name: "Pause sales" }).click();
  await page.getByLabel(/^Reason/).fill("A fire drill");
  await page.getByLabel(/^Freeze hold timers/).check();
  await checkPage(page);
  await page.getByRole("button", { name: "Pause now" }).click();
  await page.getByText(/^Paused for/).waitFor();
  await page.getByText("A fire drill").waitFor();
  await checkPage(page);
  const { pause } = await house.api.catalog.getPerformance({ name });
  assert.deepEqual([pause.reason, pause.holdsWait], ["A fire drill", true]);
  await assert.rejects(hold(), /paused/i);
  await page.getByRole("button", { name: "Resume sales" }).click();
  await page.getByRole("button", { name: "Pause sales" }).waitFor();
  await hold();
  assert.deepEqual(page.faults, []);
});

test("an operator changes the terms of a sale, and what is not touched stays as it was", async () => {
  const venue = { name: "venues/club", timeZone: "Asia/Seoul" };
  await house.api.catalog.updateVenue({ venue, updateMask: { paths: ["time_zone"] }, requestId: randomUUID() });
  const name = await open("terms", { bookingFeeMinor: 2_000n, ticketTypes: [{ name: "child", prices: [{ category: "VIP", amountMinor: 90_000n }] }] });
  const before = await house.api.catalog.getPerformance({ name });
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("button", { name: "Edit performance" }).click();
  await page.getByLabel("Name", { exact: true }).fill("Second night");
  await page.getByLabel("Start time").fill("2036-11-14T19:30");
  await page.getByLabel("VIP price", { exact: true }).fill("250000");
  await page.getByLabel("VIP price (child)").fill("95000");
  await checkPage(page);
  await page.getByRole("button", { name: "Save changes" }).click();
  await page.getByRole("heading", { name: /^Second night.*2036.* 19:30 GMT\+9/ }).waitFor();
  const { startTime, prices, ticketTypes, phases, bookingFeeMinor } = await house.api.catalog.getPerformance({ name });
  assert.equal(Number(startTime.seconds) * 1000, Date.parse("2036-11-14T19:30+09:00"), "by the clocks of the venue");
  assert.deepEqual([prices[0].amountMinor, ...prices.slice(1)], [250_000n, ...before.prices.slice(1)]);
  assert.equal(ticketTypes[0].prices[0].amountMinor, 95_000n);
  assert.deepEqual([phases, bookingFeeMinor], [before.phases, 2_000n]);
  assert.deepEqual(page.faults, []);
});

test("terms are typed in major units, and an unclear amount or a skipped time is refused", async () => {
  const venue = { name: "venues/club", timeZone: "Europe/Berlin" };
  await house.api.catalog.updateVenue({ venue, updateMask: { paths: ["time_zone"] }, requestId: randomUUID() });
  const name = await open("rupiah", { currencyCode: "IDR", bookingFeeMinor: 50n });
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("button", { name: "Edit performance" }).click();
  const save = async (begins, price) => {
    await page.getByLabel("Start time").fill(begins);
    await page.getByLabel("VIP price", { exact: true }).fill(price);
    await page.getByRole("button", { name: "Save changes" }).click();
  };
  await save("2036-03-30T02:30", "600000");
  await page.getByText("Start time: 2036-03-30 02:30 does not exist in Europe/Berlin.").waitFor();
  await save("2036-10-26T02:30", "600,000");
  await page.getByText("VIP price: enter an amount in IDR with at most 2 digits").waitFor();
  await save("2036-10-26T02:30", "600000");
  await page.getByRole("button", { name: "Edit performance" }).waitFor();
  const { startTime, prices, bookingFeeMinor } = await house.api.catalog.getPerformance({ name });
  assert.deepEqual([Number(startTime.seconds) * 1000, prices[0].amountMinor, bookingFeeMinor], [Date.parse("2036-10-26T02:30+02:00"), 60_000_000n, 50n]);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("support finds a buyer without accents, and cancels an order that awaits a deposit", async () => {
  const name = await open("unpaid", { depositTtl: { seconds: 3_600n, nanos: 0 } });
  const order = await buy("Özlem", [0], { of: name, paymentKey: `sim.virtual-account.${randomUUID()}` });
  await eventually("listed order", async () => (await house.api.orders.listOrders({ parent: name })).orders.length);
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("searchbox").waitFor();
  await find(page, "ozlem");
  await page.getByRole("heading", { name: "Özlem" }).waitFor();
  await page.getByRole("button", { name: "Cancel order" }).click();
  await page.getByRole("button", { name: "Cancel order and release seats" }).click();
  await page.locator(".order", { hasText: ", declined" }).waitFor();
  assert.equal((await house.api.orders.getOrder({ name: order.name })).declineReason, "DEPOSIT_CANCELLED");
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("a refund is followed to its end", async () => {
  const name = await open("refund");
  // The provider makes the refund, and its answer is lost: the node asks again some seconds later.
  const order = await buy("dora", [0], { of: name, paymentKey: `sim.cancel-silent-done.${randomUUID()}` });
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("searchbox").waitFor();
  const refund = house.api.orders.refundOrder({ name: order.name, requestId: randomUUID() });
  await eventually("refund", async () => (await house.api.orders.getOrder({ name: order.name })).state === REFUNDING);
  await find(page, "dora");
  await page.locator(".order", { hasText: "refund pending" }).waitFor();
  await page.locator(".order", { hasText: ", refunded" }).waitFor();
  await refund;
  assert.deepEqual(page.faults, []);
});

test("whoever gives a deposit back says to which account", async () => {
  const behaviour = JSON.stringify({ webhooks: { url: house.webhooks } });
  await fetch(`${house.provider}/sim/behaviour`, { method: "PATCH", headers: { "content-type": "application/json" }, body: behaviour });
  const name = await open("deposit", { depositTtl: { seconds: 3_600n, nanos: 0 } });
  const paymentKey = `sim.virtual-account.${randomUUID()}`;
  const order = await buy("emil", [0], { of: name, paymentKey });
  await fetch(`${house.provider}/sim/payments/${paymentKey}/deposit`, { method: "POST" });
  await eventually("deposit", async () => (await house.api.orders.getOrder({ name: order.name })).state === PAID);
  const page = await openPage(browser, `${house.console}/#/${name}`);
  await page.getByRole("searchbox").waitFor();
  await find(page, "emil");
  await page.getByRole("button", { name: "Refund order" }).click();
  await page.getByLabel("Bank code").fill("20");
  await page.getByLabel("Account number").fill("12345678901");
  await page.getByLabel("Account holder").fill("Emil");
  await checkPage(page);
  await page.getByRole("button", { name: /^Refund ₩/ }).click();
  await page.locator(".order", { hasText: ", refunded" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("sales that nobody has counted are not sold out, and those that are over can be found", async () => {
  await open("premiere", { closes: -3_600 });
  await Promise.all(Array.from({ length: 51 }, (_, number) => open(`tour-${number}`)));
  await house.api.coupons.issueCoupons({ campaign: "campaigns/welcome", audience: { case: "everyone", value: true }, requestId: randomUUID() });
  const page = await openPage(browser, house.console);
  const tour = page.getByRole("link", { name: /^tour-/ });
  await eventually("list", async () => (await tour.count()) === 51);
  assert.deepEqual((await tour.allTextContents()).filter(text => /Sold out/.test(text)), []);
  await page.getByRole("link", { name: "Activity" }).click();
  await page.getByText("Issue coupons for campaign welcome").waitFor();
  await checkPage(page);
  await page.getByRole("link", { name: "All performances" }).click();
  await page.getByRole("heading", { name: "Past performances" }).waitFor();
  await page.getByRole("link", { name: /^premiere/ }).click();
  await page.getByRole("heading", { name: "premiere" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("an operator cancels a performance, which is asked once more, and watches the refunds", async () => {
  // One is refunded each second: that is how long the operator has to stop it, also on a busy machine.
  for (let buyer = 0; buyer < 15; buyer++) await buy(`bob-${buyer}`, [22 + buyer]);
  const order = await buy("bob", [20, 21]);
  const page = await openPage(browser, `${house.console}/#/${performance}`, { viewport: { width: 360, height: 740 } });
  // Whoever presses Enter twice has not read the question.
  await page.getByRole("button", { name: "Cancel performance" }).focus();
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Go back" }).and(page.locator(":focus")).waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Cancel performance" }).click();
  await page.getByText(/sold seats will be refunded in full/).waitFor();
  await page.getByRole("button", { name: "Go back" }).click();
  await page.getByRole("button", { name: "Cancel performance" }).click();
  await page.getByLabel(/^Reason/).fill("The singer is ill");
  await page.keyboard.press("Enter");
  await checkPage(page);
  for (const button of await page.locator(".cancel button").all()) {
    const { x, width } = await button.boundingBox();
    assert.ok(x >= 0 && x + width <= 360, await button.textContent());
  }
  assert.equal((await house.api.catalog.getPerformance({ name: performance })).cancellation, undefined);
  await page.getByRole("button", { name: "Cancel and refund all orders" }).click();
  await page.getByText("The singer is ill").waitFor();

  await page.getByRole("button", { name: "Stop", exact: true }).click();
  await page.getByRole("button", { name: "Keep running" }).and(page.locator(":focus")).waitFor();
  await checkPage(page);
  await page.getByRole("button", { name: "Stop job" }).click();
  await page.getByText(/^Stopped/).waitFor();
  assert.equal((await house.api.orders.getOrder({ name: order.name })).state, PAID);
  await page.getByRole("button", { name: "Retry" }).click();
  await page.getByText(/^Completed/).waitFor();
  await checkPage(page);
  assert.equal((await house.api.orders.getOrder({ name: order.name })).state, REFUNDED);
  await page.getByRole("link", { name: "All performances" }).click();
  await page.getByRole("link", { name: /Late set.*Cancelled/ }).waitFor();
  await page.getByRole("link", { name: "Activity" }).click();
  await page.getByText("Refund orders for late-set").first().waitFor();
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
  const callFrom = async url => {
    const page = await openPage(browser, url);
    const request = { method: "POST", headers: { "content-type": "application/grpc-web+proto" }, body: "\0".repeat(5) };
    const call = ([address, request]) => fetch(address, request).then(answer => answer.text(), () => "refused");
    return page.evaluate(call, [`${house.console}/earlybird.v1.Catalog/ListPerformances`, request]).finally(() => page.context().close());
  };
  const answers = [await callFrom(house.console), await callFrom(`http://127.0.0.1:${elsewhere.address().port}`)];
  elsewhere.close();
  assert.match(answers[0], /late-set/);
  assert.equal(answers[1], "refused");
});
