// The console's box office in a real browser: sales, complimentary tickets, exchanges, refunds, allotments and takings.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, afterEach, before, test } from "node:test";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, findFreePort, openHouse } from "./house.mjs";
import { FLOOR, PERFORMANCE, photograph, range, sellInventory } from "./inventory.mjs";

const [CASH, CARD, COMPLIMENTARY] = [1, 2, 3];
const REFUNDED = 6;
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const TERMS = {
  bookingFeeMinor: 1_000n,
  ticketTypes: [{ name: "Student", boxOfficeOnly: true, waivesBookingFee: true, prices: [{ category: "R", amountMinor: 15_000n }] }],
  allotments: [{ id: "house", displayName: "House seats", seats: range(10, 4) }],
};

let browser;
let house;
let page;

before(async () => {
  browser = await openBrowser();
});
after(() => browser?.close());
afterEach(async () => {
  await page?.context().close();
  await house?.close();
});

async function open({ language = "en", ...options } = {}) {
  const address = `127.0.0.1:${await findFreePort()}`;
  house = await openHouse({ settings: { EARLYBIRD_CONSOLE__LISTEN: address } });
  await sellInventory(house, TERMS);
  page = await openPage(browser, `http://${address}/?language=${language}#/${PERFORMANCE}`, options);
  await page.locator(".strips").waitFor();
  await photograph(page, `console-${language}`);
  await page.locator("a[href$=box-office]").click();
  await page.locator("[name=allotment]").waitFor();
}

const press = name => page.getByRole("button", { name, exact: true }).click();
const shows = text => page.locator("main").getByText(text).first().waitFor();
const total = text => page.locator(".total").getByText(text).waitFor();
const row = (part, text) => page.locator(`[data-key=${part}] tr`, { hasText: text }).waitFor();
const listOrders = async () => (await house.orders.listOrders({ parent: PERFORMANCE, oldestFirst: true })).orders;

async function add(seats) {
  await page.getByLabel("Add seats by name").fill(seats);
  await page.keyboard.press("Enter");
}

async function sell(seats, way = "Paid in cash") {
  await add(seats);
  await page.getByRole("button", { name: /^Hold \d/ }).click();
  await total("₩");
  await press(way);
  await shows(/is complete/);
}

async function openOrder(number) {
  await page.getByRole("searchbox").fill(`#${number}`);
  await page.keyboard.press("Enter");
}

/** Clicks a point of the plan, while the whole hall is shown. The floor and the seats span 270 by 300. */
async function clickPlan(x, y) {
  const box = await page.locator(".hall").boundingBox();
  const margin = 30 * 1.6;
  const scale = Math.min((box.width - 48) / (270 + 2 * margin), (box.height - 36) / (300 + 2 * margin));
  await page.mouse.click(box.x + box.width / 2 + (x - 135) * scale, box.y + 12 + (box.height - 36) / 2 + (y - 150) * scale);
}

test("seats from the hall are sold for cash with a ticket type, once despite double clicks", async () => {
  await open();
  await clickPlan(0, 220);
  await clickPlan(30, 220);
  assert.match(await page.getByLabel("Customer ID").inputValue(), /^counter-\w{8}$/);
  await page.getByLabel("Customer ID").fill("<b>Kim</b>");
  await checkPage(page);
  await photograph(page, "counter-choose");
  await page.getByRole("button", { name: "Hold 2 seats" }).dblclick();
  await total("₩102,000");
  await page.getByLabel("Ticket type of Stalls A 2").selectOption("Student");
  await total("₩66,000");
  await checkPage(page);
  await photograph(page, "counter-pay");
  await page.getByRole("button", { name: "Paid in cash" }).dblclick();
  await shows("Order 1 is complete");
  assert.deepEqual((await listOrders()).map(({ buyerId, seats, amountMinor, channel }) => [buyerId, seats, amountMinor, channel]), [["<b>Kim</b>", [0, 1], 66_000n, CASH]]);
  await press("Next customer");
  assert.match(await page.getByLabel("Customer ID").inputValue(), /^counter-/);
  assert.deepEqual(page.faults, []);
});

test("a group above the public limit buys standing places by card, on a phone and in Korean", async () => {
  await open({ language: "ko", colorScheme: "dark", ...PHONE });
  await clickPlan(135, 80);
  await page.getByLabel("매수").fill("12");
  await photograph(page, "counter-phone");
  await press("자동 배정");
  await total("492,000원");
  await page.getByLabel("영수증 번호").fill("T-77");
  await checkPage(page);
  await press("카드 단말기 결제 완료");
  await page.locator("[data-do=next]").waitFor();
  await shows("Floor 12");
  const [{ seats, channel, reference }] = await listOrders();
  assert.deepEqual([seats, channel, reference], [range(FLOOR, 12), CARD, "T-77"]);
  await row("takings", /카드 단말기12/);
  await photograph(page, "counter-phone-done");
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= 390), "the page is as wide as the phone");
});

test("house seats and complimentary tickets have their own takings, and orders are found by channel and text", async () => {
  await open();
  await sell("A 1");
  await press("Next customer");
  await sell("B 1", "Paid by card terminal");
  await press("Next customer");
  await page.getByLabel("Customer ID").fill("critic");
  await page.getByLabel("Seats from").selectOption("house");
  await press("Complimentary");
  await page.getByLabel("Reason").fill("press");
  await page.getByRole("button", { name: "Issue 2 complimentary tickets" }).dblclick();
  await shows("Order 3 is complete");
  const { channel, note, amountMinor } = (await listOrders())[2];
  assert.deepEqual([channel, note, amountMinor], [COMPLIMENTARY, "press", 0n]);
  for (const text of [/Public saleCash10₩51,000/, /House seatsCard terminal10₩51,000/, /House seatsComplimentary20₩0/, /Total40₩102,000/]) await row("takings", text);

  await press("Orders");
  const listed = count => eventually(`${count} orders`, async () => (await page.locator(".order-list tbody tr").count()) === count);
  await listed(3);
  await checkPage(page);
  await photograph(page, "counter-orders");
  await page.getByRole("combobox", { name: "Channel" }).selectOption("Cash");
  await listed(1);
  await page.getByLabel("Name, phone, e-mail or reference").fill("CRIT");
  await press("Search");
  await shows("No matching orders.");
  await page.getByRole("combobox", { name: "Channel" }).selectOption("All channels");
  await row("order-list", /critic.*Complimentary/);

  await page.getByRole("link", { name: "Live sale" }).click();
  await row("prices", /^R.*₩102,000/);
});

test("an allotment is released after a confirmation", async () => {
  await open();
  await row("allotments", /House seats44By hand/);
  await page.getByRole("button", { name: "Release House seats" }).dblclick();
  await shows("This cannot be undone.");
  await checkPage(page);
  await press("Release to the public");
  await row("allotments", /House seats.*Released/);
  assert.deepEqual((await house.seating.holdSeats({ performance: PERFORMANCE, buyerId: "ann", seats: [10], requestId: randomUUID() })).seats, [10]);
});

test("a seat is exchanged for a house seat, and the order is refunded by handing the money back", async () => {
  await open();
  await sell("A 1-2");
  await openOrder(1);
  await press("Exchange seats");
  await add("B 2");
  await press("Exchange 2 seats");
  await shows("Select the same number of each.");
  await page.getByLabel("Stalls A 1").uncheck();
  await checkPage(page);
  await photograph(page, "counter-exchange");
  await press("Exchange 1 seat");
  await shows("Order 1 has new seats");
  assert.deepEqual((await listOrders())[0].seatsLeft, [0, 11]);

  await openOrder(1);
  await press("Refund order");
  await page.getByRole("button", { name: "Refund ₩102,000" }).click();
  await shows("Hand back ₩102,000 in cash.");
  await checkPage(page);
  await photograph(page, "counter-refund");
  await press("Money handed back");
  await eventually("a refunded order", async () => (await listOrders())[0].state === REFUNDED);
  await row("allotments", /House seats44/);
});

test("wrong seats and quantities are refused with their cause", async () => {
  await open();
  await add("Z 99");
  await shows("No seat has this name.");
  await add("Floor");
  await shows("One order has at most 100 tickets.");
  await add("A 1-2");
  await add("B 1");
  await shows("from one allotment, or from the public sale");
  await house.seating.holdSeats({ performance: PERFORMANCE, buyerId: "ann", seats: [1], requestId: randomUUID() });
  await press("Hold 2 seats");
  await shows("Not available: Stalls A 2.");
  await press("Remove Stalls A 1");
  await page.getByLabel("Quantity").fill("101");
  await press("Hold best available");
  assert.equal(await page.locator("[name=count]:invalid:focus").count(), 1);
});

test("a sale and complimentary tickets whose replies are lost happen once", async () => {
  await open();
  const loseReply = async route => {
    await route.fetch();
    await route.abort();
  };
  await page.route("**/SellHold", loseReply);
  await press("Hold best available");
  await total("₩102,000");
  // The hold stays on the counter through a reload.
  await page.reload();
  await total("₩102,000");
  await press("Paid in cash");
  await shows("the result is unknown");
  assert.ok(await page.getByRole("button", { name: "Paid by card terminal" }).isDisabled());
  await page.unroute("**/SellHold");
  await press("Try again");
  await shows("Order 1 is complete");

  await press("Next customer");
  await page.route("**/IssueComplimentary", loseReply);
  await press("Complimentary");
  await press("Issue 2 complimentary tickets");
  await eventually("the second order", async () => (await listOrders()).length === 2);
  await page.goto("about:blank");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.goBack();
  await shows("Order 2 is complete");
  assert.deepEqual((await listOrders()).map(({ channel }) => channel), [CASH, COMPLIMENTARY]);
});
