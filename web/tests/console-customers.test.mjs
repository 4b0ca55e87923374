// The console's search, a customer's page, and what staff do about an order.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { MoneyOutcome } from "../api/earlybird/v1/orders_pb.js";
import {
  download, enterKey, fill, follow, goTo, loseReplies, openConsole, openEmptyNode, press, review,
} from "./console.mjs";
import { eventually, openShopHouse, PLANS } from "./house.mjs";
import { concert, sell } from "./sales.mjs";

/** Of `Order.State`. */
const [PAID, REFUNDING] = [2, 4];
const CASH = 1;
/** The longest time between two polls of an order's mail, a passing state or a list of orders. */
const POLL_MS = 5_000;
const DAY_S = 86_400;
const inDays = days => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + days * DAY_S), nanos: 0 });

/** `house` checks tokens and sends mail. `toss` has a provider that takes deposits. */
let house;
let toss;
/** Tests that follow each other share a page, for as long as they need the same node and sign-in. */
let shared;
before(async () => {
  [house, toss] = await Promise.all([openEmptyNode(), openShopHouse()]);
});
after(() => Promise.all([house?.close(), toss?.close()]));

const open = ({ api }, id, title, settings) => sell(api, join(PLANS, "club.json"), id, title, settings);
const hold = ({ api }, performance, buyerId, seats) => api.seating.holdSeats({ performance, buyerId, seats, requestId: randomUUID() });

async function sellAtCounter(performance, seats, contact, buyerId = `counter-${randomUUID().slice(0, 8)}`) {
  const { name, amountMinor } = await hold(house, performance, buyerId, seats);
  return house.api.boxOffice.sellHold({ hold: name, buyerId, amountMinor, channel: CASH, contact, requestId: randomUUID() });
}

async function buy(performance, buyerId, seats, paymentKey = randomUUID()) {
  const { name, amountMinor } = await hold(toss, performance, buyerId, seats);
  return toss.api.orders.payHold({ hold: name, buyerId, amountMinor, paymentKey, requestId: randomUUID() });
}

async function visit(url, key, address) {
  if (shared?.url === url && shared.key === key) {
    shared.page.faults = [];
    if (!shared.page.url().endsWith(`#/${address}`)) await goTo(shared.page, `#/${address}`);
  } else {
    await shared?.page.context().close();
    shared = { url, key, page: await openConsole({ browser: house.browser, url }, `#/${address}`) };
    await shared.page.clock.install();
    if (key) await enterKey(shared.page, key);
  }
  return shared.page;
}

const openHouse = (address, key = house.firstKey) => visit(house.url, key, address);
const openToss = address => visit(toss.console, undefined, address);
const skipToNextPoll = page => page.clock.fastForward(POLL_MS);
const settleRefund = ({ name }) => house.api.orders.settleRefund({ name, refund: 1, outcome: MoneyOutcome.MOVED });
const searchBox = page => page.getByRole("combobox", { name: "Find a customer" });
const showsState = (page, state) => page.locator(".badge").getByText(state, { exact: true }).first().waitFor();
const showsCustomer = (page, name) => page.getByRole("heading", { name, level: 1 }).waitFor();

/** A hidden page does not poll. An order that it opens later stays as it was first read, until the end of the test. */
async function stopPolling(page, context) {
  await page.evaluate(() => {
    Object.defineProperty(document, "visibilityState", { value: "hidden", configurable: true });
  });
  context.after(() => page.evaluate(() => delete document.visibilityState));
}

/** The two steps that find a caller. */
async function find(page, text, result) {
  await searchBox(page).fill(text);
  await page.getByRole("option", { name: result }).click();
}

test("a caller who forgot the date is found in two steps, with the orders of all their ids", async () => {
  const [first, second] = [await open(house, "tempest", "The Tempest", concert), await open(house, "carmen", "Carmen", { startTime: inDays(100) })];
  const mara = { name: "Mara Müller", email: "mara@example.com", phone: "020 7946 0123" };
  const orders = [await sellAtCounter(first, [0, 1], mara), await sellAtCounter(second, [0], mara)];
  await sellAtCounter(first, [2], { name: "Tamara Quill", email: "tamara@example.com" });
  await sellAtCounter(first, [3], { name: "김민준" });
  for (const name of ["박서준", "박하나"]) await house.api.contacts.updateContact({ contact: { buyerId: name, name, email: "park@example.com" } });
  const page = await openHouse("customers");
  await find(page, "mueller", /Mara Müller/);
  await showsCustomer(page, "Mara Müller");
  const references = async () => (await page.locator(".customer-order > summary").allTextContents())
    .map(text => /[A-Z]+-\d+-[A-Z]{4}/.exec(text)[0]).sort();
  assert.deepEqual(await references(), orders.map(order => order.bookingReference).sort());
  await page.getByText("Stalls, row A, seat 2").waitFor();

  await page.keyboard.press("/");
  await page.keyboard.type("mara");
  await page.getByRole("option", { name: /Tamara/ }).waitFor();
  assert.equal(await page.getByRole("listbox").getByRole("option").count(), 2);
  await page.keyboard.press("ArrowDown");
  await review(page, "search-box");
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await showsCustomer(page, "Tamara Quill");

  await searchBox(page).fill("park@");
  await page.getByRole("option", { name: /박서준/ }).waitFor();
  await page.getByRole("option", { name: /박하나/ }).click();
  await showsCustomer(page, "박하나");

  await page.keyboard.press("/");
  await page.keyboard.insertText("김민");
  const browser = await page.context().newCDPSession(page);
  await browser.send("Input.imeSetComposition", { text: "ㅈ", selectionStart: 1, selectionEnd: 1 });
  await page.getByRole("option", { name: "김민준" }).click();
  await showsCustomer(page, "김민준");
  assert.equal(await searchBox(page).inputValue(), "");
  assert.ok((await page.locator("header.top").boundingBox()).height < 70, "the header has one row");
  await find(page, orders[1].bookingReference, /Mara Müller/);
  await page.locator(".customer-order", { hasText: "Carmen" }).getByRole("link", { name: "Open order" }).click();
  await showsCustomer(page, `Order ${orders[1].bookingReference}`);
  await follow(page, "All orders of this customer");
  await showsCustomer(page, "Mara Müller");
  assert.deepEqual(page.faults, []);
});

test("a late answer does not replace the matches of a newer text", async () => {
  const performance = await open(house, "late", "Late");
  await sellAtCounter(performance, [0], { name: "Early Bird" });
  await sellAtCounter(performance, [1], { name: "Night Owl" });
  const page = await openHouse("customers");
  let first;
  await page.route("**/SearchContacts", route => (first = route), { times: 1 });
  await searchBox(page).fill("early");
  await eventually("search", () => first);
  await searchBox(page).fill("night");
  await page.getByRole("option", { name: /Night Owl/ }).waitFor();
  await first.continue();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await showsCustomer(page, "Night Owl");
});

test("a refused address is shown with its cause, and is corrected and resent", async () => {
  const gil = { name: "Gil Noor", email: "gone@example.com" };
  const { buyerId } = await sellAtCounter(await open(house, "typo", "Typo"), [0], gil);
  const page = await openHouse(`customers/${buyerId}`);
  await page.locator(".order-address").waitFor();
  await skipToNextPoll(page);
  await page.getByText("Mail does not arrive").waitFor();
  await page.getByRole("listitem").filter({ hasText: /Confirmation Failed.*550/ }).waitFor();
  await press(page, "Correct the address");
  await fill(page, { "E-mail address": "no address" });
  await press(page, "Save and resend");
  await page.locator(".field", { hasText: "E-mail address" }).getByRole("alert").waitFor();
  await fill(page, { "E-mail address": "gil@example.com" });
  assert.ok(await page.getByLabel("Void the old tickets").isChecked());
  await press(page, "Save and resend");
  await house.inbox.take("gil@example.com", /Typo/);
  await page.locator(".order-address", { hasText: "gil@example.com" }).getByText("The mail is on its way").waitFor();
  await skipToNextPoll(page);
  await page.getByRole("listitem").filter({ hasText: "Confirmation Sent" }).getByRole("button", { name: "Resend" }).click();
  await house.inbox.take("gil@example.com", /Typo/);

  await press(page, "Correct the address");
  await fill(page, { "E-mail address": "" });
  await page.locator(".order-address").getByRole("button", { name: "Save", exact: true }).click();
  await page.locator(".order-address").getByText(/^No .*address/).waitFor();
  assert.deepEqual(page.faults, []);
});

test("one form corrects a caller's reservation and order, after their mail has come back", async () => {
  const [{ api }, performance, buyerId] = [house, await open(house, "misheard", "Misheard"), "counter-5a1f09c2"];
  const contact = { name: "Hal Mayer", email: "gone@example.net" };
  const order = await sellAtCounter(performance, [0], contact, buyerId);
  await api.boxOffice.createLongHold({ performance, buyerId, seats: [1], expireTime: inDays(2), contact });
  const page = await openHouse("");
  const listFailed = async () => (await api.mail.listMail({ performance, state: 3 })).messages;
  await eventually("both failures", async () => (await listFailed()).length === 2);
  await page.reload();
  await page.locator(`a[href="#/customers/${buyerId}"]`, { hasText: "Mail did not reach gone@example.net" }).click();
  await press(page, "Edit contact");
  assert.ok(await page.getByLabel(/^Reservation · Misheard/).isChecked());
  await fill(page, { Name: "Hal Meier", "E-mail address": "hal@example.net" });
  await press(page, "Save");
  await showsCustomer(page, "Hal Meier");
  await house.inbox.take("hal@example.net", /Your reservation/);
  await house.inbox.take("hal@example.net", /Your booking/);
  assert.deepEqual((await api.contacts.searchContacts({ text: "Mayer" })).contacts, []);
  assert.equal((await api.orderContacts.getOrderContact({ name: order.name })).payerDetails, undefined);
  assert.deepEqual(page.faults, []);
});

test("the export and the erasure of a guest cover only the person who was searched for", async () => {
  const [performance, buyerId] = [await open(house, "library", "Library"), "guest-0123456789abcdef0123"];
  const orders = [];
  for (const [seat, name] of ["Uma", "Vic"].entries()) {
    const held = await hold(house, performance, buyerId, [seat]);
    const contact = { name, email: `${name.toLowerCase()}@example.com` };
    await house.api.orderContacts.setOrderContact({ name: held.name, visitor: { guestId: buyerId }, contact });
    const payment = { hold: held.name, buyerId, amountMinor: held.amountMinor, paymentKey: `ctoken_sim.card.${name}` };
    orders.push(await house.api.orders.payHold({ ...payment, requestId: randomUUID() }));
  }
  await house.api.orders.refundOrder({ name: orders[0].name, requestId: randomUUID() });
  const page = await openHouse("customers");
  await find(page, "uma@example.com", /Uma/);
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, "Download the data")]);
  const text = await readFile(await file.path(), "utf8");
  assert.ok(text.includes("uma@example.com") && !text.includes("Vic"), text);
  await press(page, "Erase: Uma");
  await page.getByText("Only the details of uma@example.com are erased.").waitFor();
  await press(page, "Erase for good");
  await page.waitForURL(/erased/);
  const contacts = await Promise.all(orders.map(({ name }) => house.api.orderContacts.getOrderContact({ name })));
  assert.deepEqual(contacts.map(({ details }) => details.name), ["", "Vic"]);
});

async function refundAtCounter(id) {
  const order = await sellAtCounter(await open(house, id, id), [0]);
  await house.api.orders.refundOrder({ name: order.name, requestId: randomUUID() });
  const page = await openHouse(order.name);
  await page.getByText("Hand back ₩198,000").waitFor();
  return { order, page };
}

test("the second person to hand money back is told", async context => {
  await stopPolling(await openHouse("customers"), context);
  const { order, page } = await refundAtCounter("twice");
  await settleRefund(order);
  await press(page, "Money handed back");
  await showsState(page, "Refunded");
  await page.getByRole("alert").getByText("₩198,000 had already been handed back").waitFor();
});

test("a lost reply does not make a person the second to hand money back", async () => {
  const { page } = await refundAtCounter("lost");
  await page.route("**/SettleRefund", route => route.fetch().then(() => route.abort()), { times: 1 });
  await press(page, "Money handed back");
  await showsState(page, "Refunded");
  assert.equal(await page.getByRole("alert").count(), 0);
});

test("a refund is followed to its end", async () => {
  const { order, page } = await refundAtCounter("followed");
  await settleRefund(order);
  await skipToNextPoll(page);
  await showsState(page, "Refunded");
  assert.deepEqual(page.faults, []);
});

test("a refund at the counter is cancelled", async () => {
  const { page } = await refundAtCounter("undo");
  await press(page, "Cancel refund");
  await showsState(page, "Paid");
  assert.equal(await page.getByText(/Hand back|has failed/).count(), 0);
  assert.deepEqual(page.faults, []);
});

test("the mail of a gift names its recipients, and the payer's data is not offered as the recipient's", async () => {
  await house.api.contacts.updateContact({ contact: { buyerId: "ann", name: "Ann", email: "ann@example.com" } });
  const { name, amountMinor } = await hold(house, await open(house, "gift", "Gift"), "ann", [0]);
  await house.api.orderContacts.setOrderContact({ name, visitor: { accountId: "ann", verifiedEmail: "ann@example.com" }, contact: { name: "Bob", email: "bob@example.com" } });
  const order = await house.api.orders.payHold({ hold: name, buyerId: "ann", amountMinor, paymentKey: "ctoken_sim.card.0", requestId: randomUUID() });
  const page = await openHouse(order.name);
  const rows = page.getByRole("list", { name: "Mail" }).getByRole("listitem");
  await rows.nth(1).waitFor();
  await rows.first().getByText("Copy to the payer, ann@example.com").waitFor();
  await rows.last().getByText("To bob@example.com").waitFor();
  await find(page, "bob@example.com", /Bob/);
  await page.getByText("This order is for Bob · bob@example.com, but this page belongs to its payer, Ann.").waitFor();
  assert.equal(await page.getByRole("button", { name: /Download the data|Erase|Edit contact/ }).count(), 0);
  await follow(page, "Open the account of Ann");
  await page.getByRole("button", { name: "Download the data" }).waitFor();
  await press(page, "Erase: Ann");
  await page.locator(".asked").getByText("This record also covers the orders in the name of Bob.").waitFor();
  assert.deepEqual(page.faults, []);
});

test("a contact and a grade are changed, and the date of birth stays", async () => {
  const memberId = "club/7 100%";
  const members = async function* () {
    yield { members: [{ memberId, grade: "silver", birthDate: "1990-02-03", contact: { name: "Jo Park", email: "jo@example.com", language: "ko" } }] };
  };
  for await (const { written } of house.api.members.importMembers(members())) assert.equal(written, 1n);
  const page = await openHouse("customers");
  await find(page, "jo park", /Jo Park/);
  await page.getByText("Grade: silver").waitFor();
  await press(page, "Change grade");
  await page.getByRole("textbox", { name: "Grade" }).fill("g".repeat(40));
  await press(page, "Save");
  await page.locator(".field").getByRole("alert").waitFor();
  await page.getByRole("textbox", { name: "Grade" }).fill("Gold");
  await press(page, "Save");
  await page.getByText("Grade: gold").waitFor();
  await page.getByText("Saved.").waitFor();
  await press(page, "Edit contact");
  await page.getByText("A new address voids the tickets that went to the old one").waitFor();
  await fill(page, { Name: "Jo Parker" });
  await press(page, "Save");
  await showsCustomer(page, "Jo Parker");
  await press(page, "Count as a separate person");
  await page.locator(".asked").getByRole("button", { name: "Count" }).click();
  await page.getByText("already counts as a person").waitFor();
  const { member, contacts } = JSON.parse(await readFile(await (await download(page, "Download the data")).path(), "utf8"));
  assert.deepEqual([member.grade, member.birthDate, contacts[0].language], ["gold", "1990-02-03", "ko"]);
  assert.deepEqual(page.faults, []);
});

test("a request for erasure is carried out or dismissed, and a ticket in the way is named", async () => {
  for (const name of ["Kai", "Lea", "Max"]) {
    await house.api.contacts.updateContact({ contact: { buyerId: name.toLowerCase(), name } });
    await house.api.contacts.requestErasure({ buyerId: name.toLowerCase() });
  }
  await sellAtCounter(await open(house, "soon", "Coming Soon"), [0], undefined, "kai");
  const page = await openHouse("customers");
  await press(page, "Erase: Kai");
  await press(page, "Erase for good");
  await page.getByRole("alert").getByText(/has a ticket.* for Coming Soon, /).waitFor();
  await press(page, "Dismiss: Lea");
  await press(page, "Dismiss");
  await page.getByRole("link", { name: /Lea/ }).waitFor({ state: "detached" });
  await follow(page, /Max/);
  await showsCustomer(page, "Max");
  await press(page, "Erase: Max");
  await press(page, "Erase for good");
  await page.getByText("The customer's data is erased.").waitFor();
  await assert.rejects(house.api.contacts.getContact({ buyerId: "max" }), { reason: "CONTACT_NOT_FOUND" });
  assert.equal((await house.api.contacts.getContact({ buyerId: "lea" })).name, "Lea");
  assert.deepEqual(page.faults, []);
});

test("orders of a performance are listed newest first, in pages, and can be opened", async () => {
  const performance = await open(house, "order-list", "Order list");
  const page = await openHouse(`${performance}/box-office`);
  await page.locator("summary", { hasText: "Orders" }).click();
  await page.getByText("No orders yet.").waitFor();
  const names = Array.from({ length: 21 }, (_, seat) => `Fan ${seat}`);
  for (const [seat, name] of names.entries()) await sellAtCounter(performance, [seat], { name });
  await skipToNextPoll(page);
  const list = page.locator(".order-list");
  const listed = list.getByRole("listitem").getByRole("button");
  await list.getByRole("button", { name: "Show older orders" }).waitFor();
  assert.deepEqual(await listed.allTextContents(), names.slice(1).toReversed());
  await press(list, "Show older orders");
  await listed.nth(20).waitFor();
  assert.deepEqual(await listed.allTextContents(), names.toReversed());

  await list.getByLabel("Channel").selectOption("Online");
  await list.getByText("No matching orders.").waitFor();
  await list.getByLabel("Channel").selectOption("Cash");
  await list.getByRole("textbox").fill("fan 20");
  await eventually("one match", async () => (await listed.count()) === 1);
  await press(list, "Fan 20");
  await page.locator(".order-panel", { hasText: "Fan 20" }).getByRole("button", { name: "Refund order" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("a declined payment is listed after the paid one of its hold, and cannot be corrected", async () => {
  const { name, amountMinor } = await hold(house, await open(house, "second-try", "Second try"), "ike", [0]);
  await house.api.orderContacts.setOrderContact({ name, visitor: { guestId: "ike" }, contact: { name: "Ike Dunn", email: "ike@example.com" } });
  const pay = card => house.api.orders.payHold({ hold: name, buyerId: "ike", amountMinor, paymentKey: `ctoken_sim.${card}.${randomUUID()}`, requestId: randomUUID() });
  await pay("expired_card").catch(() => {});
  await pay("card");
  await eventually("listed orders", async () => (await house.api.orders.listOrders({ parent: "performances/-", buyerId: "ike" })).orders.length === 2);
  const page = await openHouse("customers");
  await find(page, "dunn", /Ike Dunn/);
  await showsState(page, "Declined");
  assert.deepEqual(await page.locator(".customer-order > summary .badge").allTextContents(), ["Paid", "Declined"]);
  const declined = page.locator(".customer-order").last();
  await declined.locator("summary").click();
  await declined.locator(".order-address").waitFor();
  assert.equal(await declined.getByRole("button", { name: "Correct the address" }).count(), 0);
});

test("a seat is refunded once, and a cashier hands the money back without a forbidden call", async () => {
  const order = await sellAtCounter(await open(house, "cash", "Cash"), [0, 1], { name: "Hal Ito", email: "hal@example.com" });
  const page = await openHouse(order.name);
  await page.getByRole("checkbox", { name: "Stalls, row A, seat 2" }).check();
  await press(page, "Refund seat");
  await page.getByText("Refund ₩198,000 for Stalls, row A, seat 2?").waitFor();
  const restore = await loseReplies(page, "RefundOrder");
  await press(page, "Refund ₩198,000");
  await page.getByText(/the result is unknown|Hand back/).first().waitFor();
  await restore();

  const { secret } = await house.api.apiKeys.createApiKey({ apiKeyId: "till", roles: ["cashier"] });
  const till = await openHouse("customers", secret);
  await find(till, "hal ito", /Hal Ito/);
  await till.getByText("Hand back ₩198,000 in cash.").waitFor();
  await press(till, "Money handed back");
  await showsState(till, "Partially refunded");
  const buttons = await till.getByRole("main").getByRole("button").allTextContents();
  assert.deepEqual(buttons, ["Print tickets", "Paid by card instead", "Correct the address", "Edit contact"]);
  assert.deepEqual((await house.api.orders.getOrder({ name: order.name })).refunds.map(refund => refund.seats), [[1]]);
  assert.deepEqual(till.faults, []);
});

test("an organiser's administrator finds only that organiser's customers", async () => {
  const { secret } = await house.api.apiKeys.createApiKey({ apiKeyId: "blue--office", roles: ["admin"], organiser: "blue" });
  const { name: venue } = await house.api.catalog.importVenue({ venueId: "blue--club", seatingPlan: await readFile(join(PLANS, "club.json")) });
  await sellAtCounter(await open(house, "blue--gala", "Gala", { venue }), [0], { name: "Ivy Blue", email: "ivy@example.com" });
  await sellAtCounter(await open(house, "house-gala", "Gala"), [0], { name: "Ivy House" });
  const page = await openHouse("customers?text=ivy", secret);
  await page.getByRole("link", { name: /Ivy Blue/ }).waitFor();
  assert.equal(await page.getByRole("link", { name: /Ivy/ }).count(), 1);
  await follow(page, /Ivy Blue/);
  await page.getByText("Confirmation").waitFor();
  await download(page, "Download the data");
  assert.equal(await page.getByRole("button", { name: /Erase|grade/ }).count(), 0);
  assert.deepEqual(page.faults, []);
});

test("listed seats are withdrawn from resale", async () => {
  const { name } = await buy(await open(toss, "resale", "Resale", { resalePolicy: {}, returnPolicy: {} }), "rex", [0]);
  await toss.api.orders.listForResale({ name, buyerId: "rex", seats: [0], requestId: randomUUID() });
  const listed = await openToss(name);
  await press(listed, "Withdraw from resale");
  await press(listed, "Return the seats to the seller");
  await listed.getByText("Listed for resale").waitFor({ state: "detached" });
  assert.deepEqual((await toss.api.orders.getOrder({ name })).resales, []);
  assert.deepEqual(listed.faults, []);
});

test("a refund of a seat that was refunded meanwhile says so", async context => {
  const { name } = await buy(await open(toss, "meanwhile", "Meanwhile"), "gus", [0, 1, 2]);
  await stopPolling(await openToss("customers"), context);
  const page = await openToss(name);
  for (const seat of [1, 2]) await page.getByRole("checkbox", { name: `Stalls, row A, seat ${seat}` }).check();
  await press(page, "Refund 2 seats");
  await page.getByText("The tickets become void.").waitFor();
  await toss.api.orders.refundOrder({ name, seats: [0], requestId: randomUUID() });
  await press(page, "Refund ₩396,000");
  await page.getByRole("button", { name: "Refund seat" }).waitFor();
  await page.getByRole("alert").getByText("refunded or exchanged in the meantime").waitFor();
});

test("an erased customer is called so, and cannot be changed", async () => {
  const { name } = await buy(await open(toss, "erased", "Erased"), "eve", [0]);
  await toss.api.orders.refundOrder({ name, requestId: randomUUID() });
  await toss.api.jobs.startJob({ kind: "buyer-erasure", arguments: { buyer: "eve" }, requestId: randomUUID() });
  const readBuyer = async () => (await toss.api.orders.getOrder({ name }).catch(() => ({ buyerId: "eve" }))).buyerId;
  await eventually("erasure", async () => (await readBuyer()) !== "eve");
  for (const address of [name, `customers/${await readBuyer()}`]) {
    const page = await openToss(address);
    await page.getByText("The customer's data was erased.").waitFor();
    assert.doesNotMatch(await page.getByRole("main").innerText(), /All orders of|Correct the|Edit contact|Change grade|Erase$|erased-/m);
    assert.deepEqual(page.faults, []);
  }
});

test("buyers are found by any name, also if they have bought nothing", async () => {
  const performance = await open(toss, "matinee", "Matinee");
  const order = await buy(performance, "48213", [0]);
  await hold(toss, performance, "holder", [8, 9]);
  await toss.api.waitlist.joinWaitlist({ performance, seat: 0, buyerId: "waiter", requestId: randomUUID() });
  const page = await openToss("customers");
  const search = async text => {
    await searchBox(page).fill(text);
    await page.keyboard.press("Enter");
  };
  for (const [text, result, found] of [
    ["48213", order.bookingReference, "Customer ID 48213"],
    ["holder", "ID holder", "Holding Stalls, row B, seats 1, 2 until"],
    ["waiter", "ID waiter", "On the waitlist for Stalls, row A, seat 1, position 1"],
  ]) {
    await search(text);
    await follow(page, new RegExp(result));
    await page.getByText(found).waitFor();
  }
  await search("nobody");
  await page.getByRole("main").getByText("No matching customer or order.").waitFor();
  assert.deepEqual(page.faults, []);
});

test("support finds a buyer without accents, and cancels an order that awaits a deposit", async () => {
  const performance = await open(toss, "unpaid", "Unpaid", { depositTtl: { seconds: 3_600n, nanos: 0 } });
  const order = await buy(performance, "Özlem", [0], `sim.virtual-account.${randomUUID()}`);
  const page = await openToss("customers");
  await find(page, "ozlem", order.bookingReference);
  await page.getByText("Customer ID Özlem").waitFor();
  await press(page, "Cancel order");
  await press(page, "Cancel order and release seats");
  await showsState(page, "Declined");
  assert.equal((await toss.api.orders.getOrder({ name: order.name })).declineReason, "DEPOSIT_CANCELLED");
  assert.deepEqual(page.faults, []);
});

test("a refund that the provider never makes is ended, and the seat stays sold", async () => {
  const order = await buy(await open(toss, "stuck", "Stuck"), "gus", [0], `sim.cancel-COMMON_ERROR-always.${randomUUID()}`);
  const refusal = assert.rejects(toss.api.orders.refundOrder({ name: order.name, requestId: randomUUID() }));
  await eventually("refund", async () => (await toss.api.orders.getOrder({ name: order.name })).state === REFUNDING);
  const page = await openToss(order.name);
  await showsState(page, "Refund pending");
  await press(page, "Stop waiting for the refund");
  await page.getByText("the refund counts as failed").waitFor();
  await press(page, "Stop waiting for the refund");
  await showsState(page, "Paid");
  await page.getByText("Staff stopped waiting for a refund of ₩198,000.").waitFor();
  assert.doesNotMatch(await page.getByRole("main").textContent(), /ENDED_BY_HAND/);
  await refusal;
  assert.deepEqual(page.faults, []);
});

test("a refund by the terms keeps their fee", async () => {
  const refundPolicy = { fee: { case: "feeBasisPoints", value: 1000 } };
  const order = await buy(await open(toss, "fee", "Fee", { refundPolicy }), "finn", [0]);
  const page = await openToss(order.name);
  await page.getByText("The terms allow the customer a refund until").waitFor();
  await press(page, "Refund less the fee");
  await page.getByText("You keep a fee of ₩19,800.").waitFor();
  await press(page, "Refund ₩178,200");
  await page.getByRole("listitem").filter({ hasText: "Refund fee kept ₩19,800" }).waitFor();
  assert.deepEqual(page.faults, []);
});

async function buyByDeposit(id, buyerId) {
  const behaviour = JSON.stringify({ webhooks: { url: toss.webhooks } });
  await fetch(`${toss.provider}/sim/behaviour`, { method: "PATCH", headers: { "content-type": "application/json" }, body: behaviour });
  const paymentKey = `sim.virtual-account.${randomUUID()}`;
  const order = await buy(await open(toss, id, "Deposit", { depositTtl: { seconds: 3_600n, nanos: 0 } }), buyerId, [0], paymentKey);
  await fetch(`${toss.provider}/sim/payments/${paymentKey}/deposit`, { method: "POST" });
  await eventually("deposit", async () => (await toss.api.orders.getOrder({ name: order.name })).state === PAID);
  return order;
}

test("whoever gives a deposit back says to which account", async () => {
  const page = await openToss((await buyByDeposit("deposit", "emil")).name);
  await press(page, "Refund order");
  await page.getByRole("combobox", { name: "Bank" }).selectOption({ label: "Woori Bank" });
  await fill(page, { "Account number": "123-4567-8901", "Account holder": "Emil" });
  await press(page, /^Refund ₩/);
  await showsState(page, "Refunded");
  assert.deepEqual(page.faults, []);
});

test("the deposit of a cancelled date goes back once an account is entered", async () => {
  const order = await buyByDeposit("called-off", "hana");
  await toss.api.admin.cancelPerformance({ name: "performances/called-off" });
  const page = await openToss(order.name);
  await showsState(page, "Refund account required");
  await press(page, "Enter refund account");
  await page.getByRole("combobox", { name: "Bank" }).selectOption({ label: "Woori Bank" });
  await fill(page, { "Account number": "123-4567-8901", "Account holder": "Hana" });
  await press(page, "Refund to this account");
  await showsState(page, "Refunded");
  assert.deepEqual(page.faults, []);
});
