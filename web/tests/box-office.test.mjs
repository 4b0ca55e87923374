// The console's box office in a real browser: sales, reservations, complimentary tickets, exchanges, allotments and takings.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { enterKey, evening, fill, follow, loseReplies, openConsole, openEmptyNode, press, review } from "./console.mjs";
import { eventually } from "./house.mjs";
import { FLOOR, fromNow, PERFORMANCE, range, sellInventory } from "./inventory.mjs";

const [CASH, CARD, COMPLIMENTARY] = [1, 2, 3];
/** The longest time between two polls of a date, its hold or its reservations. */
const POLL_MS = 5_000;
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
const TERMS = {
  bookingFeeMinor: 1_000n,
  ticketTypes: [{ name: "Student", boxOfficeOnly: true, waivesBookingFee: true, prices: [{ category: "R", amountMinor: 15_000n }] }],
  allotments: [{ id: "house", displayName: "House seats", seats: range(10, 4) }],
};

let house;
let cashierKey;
/** Tests that follow each other share the page, for as long as they need the same sign-in. */
let page;
let pageKey;
/** Each test has a date of its own. */
let performance;
let dates = 0;

const createKey = async (apiKeyId, role) => (await house.api.apiKeys.createApiKey({ apiKeyId, roles: [role] })).secret;

before(async () => {
  house = await openEmptyNode();
  await sellInventory(house.api, TERMS);
  cashierKey = await createKey("till", "cashier");
});
after(() => house?.close());

async function createDate(terms = {}) {
  const { venue, currencyCode, prices, phases } = await house.api.catalog.getPerformance({ name: PERFORMANCE });
  dates++;
  const date = { displayName: `Night ${dates}`, venue, currencyCode, prices, phases, ...TERMS, ...terms };
  performance = (await house.api.catalog.createPerformance({ performanceId: `date-${dates}`, performance: date })).name;
}

async function signIn(key, address = "", options = {}) {
  await page?.context().close();
  page = await openConsole(house, address, options);
  await page.clock.install();
  await enterKey(page, key);
  pageKey = key;
}

/** Opens the box office of a new date. */
async function open({ key = house.firstKey, terms } = {}) {
  await createDate(terms);
  const address = `#/${performance}/box-office`;
  if (key === pageKey) {
    page.faults = [];
    await page.goto(`${house.url}/${address}`);
  } else {
    await signIn(key, address);
  }
  await page.locator("h1").getByText(`Night ${dates}`, { exact: true }).waitFor();
  await page.locator(terms?.draft ? ".counter" : "[name=allotment]").waitFor();
}

const skipToNextPoll = () => page.clock.fastForward(POLL_MS);
const shows = text => page.locator("main").getByText(text).first().waitFor();
const total = text => page.locator(".counter-total").getByText(text).waitFor();
const row = text => page.locator("tr, li").filter({ hasText: text }).waitFor();
const listOrders = async () => (await house.api.orders.listOrders({ parent: performance, oldestFirst: true, withNames: true })).orders;
const holdOnline = seats => house.api.seating.holdSeats({ performance, buyerId: "ann", seats });
const hasFocus = control => control.and(page.locator(":focus")).waitFor();
const button = name => page.getByRole("button", { name, exact: true });
const errorAt = (name, text) => page.locator(`.field:has([name=${name}]) [role=alert]`).getByText(text).waitFor();
const readStorage = () => page.evaluate(() => JSON.stringify({ ...sessionStorage }));
const nameField = () => page.getByLabel("Name", { exact: true });

/** Ends the hold on the counter, as its expiry does. */
async function endHold() {
  const drafts = Object.entries(JSON.parse(await readStorage()));
  const { step } = JSON.parse(drafts.find(([key]) => key.endsWith(` counter ${performance}`))[1]).edits;
  await house.api.seating.releaseHold({ name: step.hold, buyerId: step.buyerId });
  await skipToNextPoll();
  await shows("The hold has ended, and nothing was sold.");
}

async function sellElsewhere(seats, buyerId = "walk-in", contact = undefined) {
  const { name, amountMinor } = await house.api.seating.holdSeats({ performance, buyerId, seats });
  await house.api.boxOffice.sellHold({ hold: name, buyerId, amountMinor, channel: CASH, contact });
}

function reserveElsewhere(seats, name) {
  const reservation = { performance, buyerId: name, seats, contact: { name }, expireTime: fromNow(600) };
  return house.api.boxOffice.createLongHold(reservation);
}

/** Takes cash for a seat, and the request does not reach the node. */
async function sellUnheard(seat, name) {
  await add(seat);
  await press(page, "Hold 1 seat");
  await total("₩51,000");
  await nameField().fill(name);
  await page.route("**/SubmitCheckout", route => route.abort());
  await press(page, "Paid in cash");
  await shows("the result is unknown");
  await page.unroute("**/SubmitCheckout");
}

async function add(seats) {
  await page.getByLabel("Add seats by name").fill(seats);
  await page.keyboard.press("Enter");
}

async function pay(sum, way, order) {
  await total(sum);
  await press(page, way);
  await shows(`Order ${order} is complete`);
}

/** Clicks a point of the plan, while the whole hall is shown. The floor and the seats span 270 by 300. */
async function clickPlan(x, y) {
  const box = await page.locator(".hall").boundingBox();
  const margin = 30 * 1.6;
  const scale = Math.min((box.width - 48) / (270 + 2 * margin), (box.height - 36) / (300 + 2 * margin));
  await page.mouse.click(box.x + box.width / 2 + (x - 135) * scale, box.y + 12 + (box.height - 36) / 2 + (y - 150) * scale);
}

test("a group above the public limit buys standing places by card, on a phone and in Korean", async () => {
  await createDate();
  await signIn(house.firstKey, `?language=ko#/${performance}/box-office`, PHONE);
  // No other test can use a phone in Korean.
  pageKey = undefined;
  await page.locator("[name=allotment]").waitFor();
  await clickPlan(135, 80);
  await page.getByLabel("매수").fill("12");
  await press(page, "자동 배정");
  await total("492,000원");
  await page.getByLabel("영수증 번호").fill("T-77");
  await page.getByLabel("티켓을 받을 이메일").fill("han@example.com");
  await press(page, "카드 단말기 결제 완료");
  await row(/카드 단말기12/);
  const [{ seats, channel, reference }] = await listOrders();
  assert.deepEqual([seats, channel, reference], [range(FLOOR, 12), CARD, "T-77"]);
  assert.match((await house.inbox.take("han@example.com", /Night/)).text, /예매/);
});

test("a cashier sells twice with the keyboard alone, from the list of dates", async () => {
  await createDate({ displayName: "Keys" });
  await signIn(cashierKey, "#/box-office");
  const { keyboard } = page;
  await shows("Keys");
  await keyboard.press("Tab");
  await keyboard.type("keys");
  await eventually("one date", async () => (await page.locator(".rows a").count()) === 1);
  await keyboard.press("Tab");
  await keyboard.press("Enter");

  await hasFocus(page.getByLabel("Quantity"));
  for (const key of ["3", "Tab", "R", "Enter", "Enter"]) await keyboard.press(key);
  await hasFocus(page.getByLabel("Ticket type for all"));
  await keyboard.press("ArrowDown");
  await total("₩45,000");
  await keyboard.press("Enter");
  await hasFocus(button("Paid in cash"));
  assert.deepEqual(await listOrders(), []);
  await keyboard.press("Enter");

  await hasFocus(page.getByLabel("Quantity"));
  await shows("Order 1 is complete");
  for (const key of ["Tab", "Tab", "Tab", ..."C 1", "Enter", "Enter"]) await keyboard.press(key);
  await hasFocus(page.getByLabel("Name", { exact: true }));
  await keyboard.type("Dee");
  // A key that is held down stops at the button.
  await keyboard.down("Enter");
  await keyboard.down("Enter");
  await keyboard.up("Enter");
  await hasFocus(button("Paid in cash"));
  await keyboard.press("Enter");
  await shows("Order 2 is complete");
  await hasFocus(page.getByLabel("Quantity"));
  assert.deepEqual((await listOrders()).map(({ buyerName, amountMinor, channel }) => [buyerName, amountMinor, channel]), [["", 45_000n, CASH], ["Dee", 31_000n, CASH]]);
  assert.deepEqual(page.faults, []);
});

test("a cashier finds a known customer and uses a promo code, and a gift's recipient joins no account", async () => {
  const { coupons, contacts } = house.api;
  await coupons.createCampaign({ campaignId: "storm", campaign: { displayName: "Storm", discount: { case: "percentBasisPoints", value: 1_000 }, promoCode: "STORM10", claimable: true, perMemberMax: 1, validDays: 30 } });
  await contacts.updateContact({ contact: { buyerId: "member-7", name: "Ida Lovell", email: "ida@example.com", phone: "020 7946 0123" } });
  await open({ key: cashierKey });
  await sellElsewhere([9], "member-7", { name: "Nephew Ned", email: "ned@example.com" });

  await page.getByLabel("Known customer").fill("ida@");
  await press(page, /^Ida Lovell/);
  await add("A 1-2");
  await press(page, "Hold 2 seats");
  await press(page, "Use a promo code");
  await page.getByLabel("Promo code", { exact: true }).fill("CALM");
  await press(page, "Apply code");
  await errorAt("code", "This code is not valid for this date.");
  await page.getByLabel("Promo code", { exact: true }).fill("storm 10");
  await press(page, "Paid in cash");
  await errorAt("code", "Apply this code first");
  await hasFocus(page.locator("[name=code][aria-invalid=true]"));
  await page.keyboard.press("Enter");
  await row(/^Discount.*10,000/);
  await row("Booking fees₩2,000");
  await pay("₩92,000", "Paid in cash", 2);

  await page.getByLabel("Known customer").fill("nephew");
  await press(page, /^Nephew Ned/);
  await add("A 3");
  await press(page, "Hold 1 seat");
  await pay("₩51,000", "Paid in cash", 3);
  const [, ida, ned] = await listOrders();
  assert.deepEqual([ida.buyerId, ida.discountMinor, ned.buyerName], ["member-7", 10_000n, "Nephew Ned"]);
  assert.match(ned.buyerId, /^counter-/);
  assert.deepEqual(page.faults, []);
});

test("a reservation by phone is found and paid later, and a cashier cannot refund it", async () => {
  await open({ key: cashierKey, terms: { startTime: fromNow(5 * 86_400) } });
  await add("A 4~5");
  await press(page, "Reserve by phone");
  await fill(page.locator(".counter"), { Phone: "020 7946 0000", "Keep until": evening(15) });
  await nameField().fill("Eve Müller");
  await press(page, "Reserve seats");
  await shows("Choose a time within the next 14 days.");
  await page.getByLabel("Keep until").fill(evening(3));
  await press(page, "Reserve seats");
  await page.locator(".counter-receipt", { hasText: "Eve Müller" }).waitFor();
  assert.equal(await page.getByText("The reservation ends earlier than you entered").count(), 0);

  await page.getByLabel("Name or phone number").fill("79460");
  await press(page, "Take payment: Eve Müller");
  await pay("₩102,000", "Paid by card terminal", 1);
  const orders = (await listOrders()).map(({ buyerName, seats, channel }) => [buyerName, seats, channel]);
  assert.deepEqual(orders, [["Eve Müller", [3, 4], CARD]]);
  await follow(page, "Open the order");
  await button("Exchange seats").waitFor();
  assert.equal(await page.getByRole("button", { name: /Refund|Complimentary|Release House/ }).count(), 0);
  assert.deepEqual(page.faults, []);
});

test("a reservation that would outlast the start is shortened, and its release delays the next sale", async () => {
  const returnPolicy = { restMin: { seconds: 600n }, restMax: { seconds: 600n } };
  await open({ key: cashierKey, terms: { startTime: fromNow(5 * 86_400), returnPolicy } });
  await add("A 7");
  await press(page, "Reserve by phone");
  await nameField().fill("Fay");
  await page.getByLabel("Keep until").fill(evening(7));
  await press(page, "Reserve seats");
  await shows("The reservation ends earlier than you entered");
  await press(page, "Release reservation: Fay");
  await shows("nobody can sell or book a seat for up to 10 minutes");
  await press(page, "Release reservation");
  await page.locator("li", { hasText: "Fay" }).waitFor({ state: "detached" });
  await add("A 7");
  await errorAt("typedSeats", /Not available: Stalls A 7\. .* up to 10 minutes/);
  assert.deepEqual(page.faults, []);
});

test("a reservation that another till has sold leaves the counter, with a link to its order", async () => {
  await open({ key: cashierKey });
  const { name, buyerId, amountMinor } = await reserveElsewhere([0], "Gil");
  await skipToNextPoll();
  await press(page, "Take payment: Gil");
  await total("₩51,000");
  const sale = { hold: name, buyerId, amountMinor, channel: CASH, contact: { name: "Gil" } };
  const { bookingReference } = await house.api.boxOffice.sellHold(sale);
  await skipToNextPoll();
  await shows(`These seats are already paid. Booking reference ${bookingReference}`);
  await follow(page, "Open the order");
  await page.getByRole("heading", { name: "Gil" }).waitFor();
});

test("a draft, a paused and a cancelled date say so, and only the paused one sells", async () => {
  await open({ key: cashierKey, terms: { draft: true } });
  await shows("This date is a draft.");
  assert.equal(await page.locator(".counter button").count(), 0);

  await createDate();
  await house.api.admin.pauseSale({ performance });
  // A cashier has no live view, so the address of a date leads to its box office.
  await page.goto(`${house.url}/#/${performance}`);
  await shows("Online sales are paused.");
  await press(page, "Hold best available");
  await total("₩");
  await house.api.admin.cancelPerformance({ name: performance });
  await skipToNextPoll();
  await shows("This date is cancelled");
  assert.equal(await page.locator(".counter button").count(), 0);
});

test("after a sign-in has ended, another person sends or discards each unanswered sale", async () => {
  await open({ key: cashierKey });
  await sellUnheard("A 1", "Max");
  const firstDate = performance;
  await open({ key: cashierKey });
  await sellUnheard("A 1", "Noa");
  await page.evaluate(() => sessionStorage.removeItem("earlybird-token"));
  await skipToNextPoll();
  await enterKey(page, house.firstKey);
  pageKey = house.firstKey;
  await shows("This was begun by till");
  assert.deepEqual(await listOrders(), []);
  await press(page, "Send it in my name");
  await shows("Order 1 is complete");

  performance = firstDate;
  await page.goto(`${house.url}/#/${performance}/box-office`);
  await press(page, "Discard it");
  await add("A 2");
  await press(page, "Hold 1 seat");
  await pay("₩51,000", "Paid in cash", 1);
  assert.deepEqual((await listOrders()).map(({ buyerName, seats }) => [buyerName, seats]), [["", [1]]]);
});

test("seats from the hall are sold for cash with a ticket type, once despite double clicks", async () => {
  await open();
  await clickPlan(0, 220);
  await clickPlan(30, 220);
  await button("Hold 2 seats").dblclick();
  await total("₩102,000");
  await page.getByLabel("Ticket type of Stalls A 2").selectOption("Student");
  await total("₩66,000");
  await row("Booking fees₩1,000");
  await page.getByLabel("Name", { exact: true }).fill("<b>Kim</b>");
  await page.getByLabel("E-mail for the tickets").fill("kim");
  await press(page, "Paid by card terminal");
  await hasFocus(page.locator("[name=email][aria-invalid=true]"));
  await page.getByLabel("E-mail for the tickets").fill("");
  await review(page, "counter-pay");
  await button("Paid in cash").dblclick();
  await shows("Order 1 is complete");
  await shows("<b>Kim</b>");
  assert.deepEqual((await listOrders()).map(({ buyerName, seats, amountMinor, channel }) => [buyerName, seats, amountMinor, channel]), [["<b>Kim</b>", [0, 1], 66_000n, CASH]]);
  assert.deepEqual(page.faults, []);
});

test("a past date is asked about, its sale corrected to card, and a used ticket refunded and owed", async () => {
  await open({ terms: { startTime: fromNow(-16 * 86_400) } });
  await clickPlan(0, 220);
  await clickPlan(30, 220);
  await press(page, "Hold 2 seats");
  await shows(/This date began on .+, and may be over/);
  await press(page, "Hold 2 seats");
  await press(page, "Paid in cash");
  await shows("Order 1 is complete");
  const scans = [{ id: crypto.randomUUID(), ticket: { case: "seat", value: 0 } }];
  await house.api.checkIns.checkIn({ performance, scans });

  await page.goto(`${house.url}/#/${performance}/box-office?order=1`);
  await row("Stalls, row A, seat 1 Checked in");
  await press(page, "Paid by card instead");
  await press(page, "Correct the payment");
  await button("Paid in cash instead").waitFor();
  assert.equal((await listOrders())[0].channel, CARD);

  await press(page, "Refund order");
  await shows("Already checked in: Stalls, row A, seat 1.");
  await press(page, "Refund ₩102,000");
  await shows("Refund ₩102,000 on the card terminal.");
  await skipToNextPoll();
  await skipToNextPoll();
  await shows("Owed to buyers: Card terminal ₩102,000");
  assert.deepEqual(page.faults, []);
});

test("a refund whose fee has changed since its question is not made", async () => {
  const refundPolicy = fee => ({ fee: { case: "feePerSeatMinor", value: fee } });
  await open({ terms: { startTime: fromNow(86_400), refundPolicy: refundPolicy(5_000n) } });
  const { name: hold, amountMinor } = await holdOnline([0]);
  await house.api.boxOffice.sellHold({ hold, buyerId: "ann", amountMinor, channel: CASH });
  await page.goto(`${house.url}/#/${performance}/box-office?order=1`);
  await press(page, "Refund less the fee");
  await button("Refund ₩46,000").waitFor();
  const terms = { name: performance, refundPolicy: refundPolicy(2_000n) };
  await house.api.admin.updatePerformance({ performance: terms, updateMask: { paths: ["refund_policy"] } });
  await press(page, "Refund ₩46,000");
  await shows("its amount has changed");
  assert.deepEqual((await listOrders())[0].refunds, []);
  await press(page, "Refund less the fee");
  await press(page, "Refund ₩49,000");
  await shows("Hand back ₩49,000 in cash.");
});

test("house seats and complimentary tickets have their own takings, and an allotment is released after a confirmation", async () => {
  await open();
  await sellElsewhere([0]);
  await add("B 1");
  await press(page, "Hold 1 seat");
  await pay("₩51,000", "Paid by card terminal", 2);
  await page.getByLabel("Seats from").selectOption("house");
  await press(page, "Complimentary");
  await page.getByLabel("Name", { exact: true }).fill("A critic");
  await page.getByLabel("Reason").fill("press");
  await button("Issue 2 complimentary tickets").dblclick();
  await shows("Order 3 is complete");
  assert.deepEqual((await listOrders()).slice(2).map(({ channel, note, amountMinor }) => [channel, note, amountMinor]), [[COMPLIMENTARY, "press", 0n]]);
  for (const text of [/Public sale · RCash10₩51,000/, /House seats · RCard terminal10₩51,000/, /House seats · RComplimentary20₩0/, /Total40₩102,000/]) await row(text);

  await row("House seats 1 of 4 available · Release: by hand");
  await button("Release House seats").dblclick();
  await shows("This cannot be undone.");
  await press(page, "Release to the public");
  await row("House seats Released");
  const sold = (await listOrders()).flatMap(order => order.seats);
  await holdOnline(range(10, 4).filter(seat => !sold.includes(seat)));
});

test("a seat is exchanged for a house seat, which a refund returns to its allotment", async () => {
  await open({ terms: { returnPolicy: { restMax: { seconds: 1n } } } });
  await sellElsewhere([0, 1]);
  await page.goto(`${house.url}/#/${performance}/box-office?order=1`);
  await press(page, "Exchange seats");
  await hasFocus(page.getByLabel("Add seats by name"));
  await add("B 2");
  await press(page, "Exchange 2 seats");
  await shows("Select the same number of each.");
  await page.getByLabel("Stalls A 1").uncheck();
  await press(page, "Exchange 1 seat");
  await shows("Order 1 has new seats");
  assert.deepEqual((await listOrders())[0].seatsLeft, [0, 11]);
  await row("House seats 3 of 4");

  await follow(page, "Open the order");
  await press(page, "Refund order");
  await shows("nobody can sell or book a seat for up to 1 second");
  await press(page, "Refund ₩102,000");
  await press(page, "Money handed back");
  await page.locator(".badge").getByText("Refunded", { exact: true }).waitFor();
  await skipToNextPoll();
  await row("House seats 4 of 4");
});

test("wrong seats and quantities are refused with their cause", async () => {
  await open();
  await add("Z 99");
  await errorAt("typedSeats", "No seat has this name.");
  await add("Floor");
  await errorAt("typedSeats", "One order has at most 100 tickets.");
  await page.getByLabel("Add seats by name").fill("A 1-2");
  await press(page, "Hold best available");
  await errorAt("typedSeats", "Add these seats first");
  await press(page, "Add");
  await page.locator(".counter [role=alert]").waitFor({ state: "hidden" });
  await add("B 1");
  await errorAt("typedSeats", "from one allotment, or from the public sale");
  await page.getByLabel("Add seats by name").clear();
  await page.locator(".counter [role=alert]").waitFor({ state: "hidden" });
  await holdOnline([1]);
  await press(page, "Hold 2 seats");
  await shows("Not available: Stalls A 2.");
  await press(page, "Remove Stalls A 1");
  await page.getByLabel("Quantity").fill("101");
  await press(page, "Hold best available");
  await hasFocus(page.locator("[name=count][aria-invalid=true]"));
});

test("a customer's details do not pass unseen to the next one", async () => {
  await open();
  await press(page, "Hold best available");
  await nameField().fill("Hal");
  await fill(page, { "E-mail for the tickets": "hal@example.com" });
  await press(page, "Release seats");
  await press(page, "Hold best available");
  await total("₩");
  assert.doesNotMatch(await readStorage(), /Hal|hal@/);

  await nameField().fill("Ivy");
  await fill(page, { "E-mail for the tickets": "ivy@example.com", "Receipt number": "T-9" });
  await endHold();
  await shows("Ivy · ivy@example.com");
  await press(page, "Another customer");
  assert.doesNotMatch(await readStorage(), /Ivy|ivy@|T-9/);

  await press(page, "Reserve by phone");
  await nameField().fill("Jo");
  await press(page, "Go back");
  await shows("Customer: Jo");
});

test("after the end of a hold, the next one says that the ticket types are gone", async () => {
  await open();
  await add("A 1");
  await press(page, "Hold 1 seat");
  await page.getByLabel("Ticket type of Stalls A 1").selectOption("Student");
  await endHold();
  await press(page, "Hold 1 seat");
  await shows("Choose them again.");
});

test("requests whose replies are lost happen once, also after a reload", async () => {
  await open();
  await press(page, "Hold best available");
  await total("₩102,000");
  // The hold stays on the counter through a reload.
  await page.reload();
  await total("₩102,000");
  let restore = await loseReplies(page, "SubmitCheckout");
  await press(page, "Paid in cash");
  await shows("the result is unknown");
  assert.deepEqual(await page.locator(".counter button").allTextContents(), ["Try again"]);
  await restore();
  await press(page, "Try again");
  await shows("Order 1 is complete");

  restore = await loseReplies(page, "IssueComplimentary");
  await press(page, "Complimentary");
  await press(page, "Issue 2 complimentary tickets");
  await shows("the result is unknown");
  await restore();
  await page.reload();
  await shows("Order 2 is complete");

  restore = await loseReplies(page, "CreateLongHold");
  await press(page, "Reserve by phone");
  await page.getByLabel("Name", { exact: true }).fill("Gus");
  await press(page, "Reserve seats");
  await shows("the result is unknown");
  await restore();
  await page.clock.setSystemTime((await page.evaluate(() => Date.now())) + 26 * 60_000);
  await page.reload();
  await shows("too late to repeat it safely");
  await press(page, "I have checked");
  await page.clock.setSystemTime(Date.now());
  await shows("Reservations (1)");
  assert.deepEqual((await listOrders()).map(({ channel }) => channel), [CASH, COMPLIMENTARY]);
});

test("a sign-out asks about the open sales of all dates, releases their holds and leaves nothing", async () => {
  await open();
  const reservedDate = performance;
  await reserveElsewhere([0], "Kay");
  await skipToNextPoll();
  await press(page, "Take payment: Kay");
  await open();
  await sellUnheard("A 1", "Lou Unheard");
  await follow(page, "Customers");
  await press(page, "Sign out");
  pageKey = undefined;
  await page.locator("header.top").getByText("A sale · Lou Unheard").waitFor();
  await press(page, "Sign out anyway");
  await page.locator("[name=token]").waitFor();
  assert.doesNotMatch(await readStorage(), /Lou|Kay/);
  assert.equal((await house.api.boxOffice.listLongHolds({ parent: reservedDate })).longHolds.length, 1);
  await holdOnline([0]);
});
