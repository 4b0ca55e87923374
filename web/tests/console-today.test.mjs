// The console's first page: today's dates and takings, and what needs attention, for each role.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, afterEach, before, test } from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { ListDifferencesResponseSchema, PaymentDifference_Kind } from "../api/earlybird/v1/payments_pb.js";
import { follow, goTo, IDLE, openAs, openEmptyNode, press, reopen, resetPage, review, ZONE } from "./console.mjs";
import { eventually } from "./house.mjs";
import { fromNow, PERFORMANCE as performance, sellInventory } from "./inventory.mjs";

const [CASH, CARD] = [1, 2];
/** Of `Job.State`. */
const RUNNING = 2;
const DAY_S = 86_400;

let house;
let api;
let page;
before(async () => {
  house = await openEmptyNode();
  api = house.api;
  page = await openAs(house, IDLE);
});
afterEach(() => resetPage(page));
after(() => house?.close());

const part = (page, name) => page.getByRole("region", { name });
const listTasks = page => page.locator(".tasks :is(a, b)").allTextContents();
const expectTasks = (page, tasks) => eventually("tasks", async () => (await listTasks(page)).join() === tasks.join()).catch(async () => assert.deepEqual(await listTasks(page), tasks));
const createKey = async (name, role, organiser = "") => (await api.apiKeys.createApiKey({ apiKeyId: name, roles: [role], organiser })).secret;

async function sell(seat, channel, contact) {
  const buyerId = `counter-00000${seat}`;
  const hold = await api.seating.holdSeats({ performance, buyerId, seats: [seat], boxOffice: true, requestId: randomUUID() });
  return api.boxOffice.sellHold({ hold: hold.name, buyerId, amountMinor: 50_000n, channel, contact, requestId: randomUUID() });
}

async function createDate(performanceId, terms) {
  const { venue, currencyCode, prices, phases } = await api.catalog.getPerformance({ name: performance });
  return api.catalog.createPerformance({ performanceId, performance: { venue, currencyCode, prices, phases, ...terms }, requestId: randomUUID() });
}

test("an empty node points to the first steps", async () => {
  await goTo(page, "#/");
  await part(page, "First steps").getByRole("link", { name: "Add a hall" }).waitFor();
  await page.getByText("Nothing needs attention.").waitFor();
  await review(page, "today-empty");
});

test("a read without an answer is named, also where the page has no place for its error", async () => {
  const notice = page.getByText("A part of this page could not be loaded");
  await page.route("**/ListStaff", route => route.abort());
  await goTo(page, "#/settings");
  await notice.waitFor();
  await review(page, "failed-read");
  await page.unroute("**/ListStaff");
  await notice.waitFor({ state: "detached" });
});

test("today's date, its takings and the next dates are shown, and not the whole run", async () => {
  await api.catalog.updateSeller({ seller: { displayName: "The Annex", timeZone: ZONE }, updateMask: { paths: ["display_name", "time_zone"] }, requestId: randomUUID() });
  await sellInventory(api, { startTime: fromNow(7_200) });
  for (let day = 1; day <= 7; day++)
    await createDate(`run-${day}`, { displayName: "The Tempest", startTime: fromNow(day * DAY_S) });
  await createDate("tour", { displayName: "Backstage tour" });
  await sell(0, CASH, { name: "Ann Lee", email: "ann@example.com" });
  await sell(1, CARD, { name: "Bo Kim", email: "gone@example.com" });

  await page.reload();
  await follow(page, "Today");
  await part(page, "On stage").getByText("2 sold 220 available").waitFor();
  await part(page, "Takings").getByText(/Total₩100,000 2 sold/).waitFor();
  await part(page, "Next dates").getByRole("link", { name: "Backstage tour" }).waitFor();
  assert.equal(await part(page, "Next dates").getByRole("link", { name: "The Tempest" }).count(), 6);
  assert.equal(await part(page, "First steps").count(), 0);
  await follow(part(page, "On stage"), "Door");
  await page.getByText("0 inside, of 2 tickets").waitFor();
});

test("each role sees its own tasks, and failed mail goes when its address is corrected", async () => {
  const [first, second] = [1, 2].map(number => `${performance}/orders/${number}`);
  await api.orders.refundOrder({ name: first, requestId: randomUUID() });
  await api.admin.pauseSale({ performance: "performances/run-2", requestId: randomUUID() });
  for (const day of [20, 21]) await createDate(`draft-${day}`, { displayName: "Carmen", startTime: fromNow(day * DAY_S), draft: true });
  await eventually("failed mail", async () => (await api.mail.listMail({ state: 3 })).messages.length);
  const { bookingReference } = await api.orders.getOrder({ name: first });
  const [handBack, failed] = [`Order ${bookingReference}: hand back ₩50,000 in cash`, "Mail did not reach gone@example.com"];

  const [till, blue] = [await createKey("till", "cashier"), await createKey("blue", "admin", "blue")];
  for (const [key, tasks] of [[till, [handBack, failed]], [blue, []]]) {
    const page = await openAs(house, "", key);
    await page.getByText(tasks[0] ?? "Nothing needs attention.").waitFor();
    await expectTasks(page, tasks);
    assert.deepEqual(page.faults, []);
    await page.context().close();
  }

  await goTo(page, "#/");
  await expectTasks(page, ["Sales paused", "Not published: Carmen", handBack, failed]);
  assert.equal(await page.getByRole("link", { name: failed }).getAttribute("href"), `#/${second}`);
  await page.getByText(/Bo Kim · Neon Tide/).waitFor();
  await review(page, "today");
  await press(page, "Resend all failed mail");
  await page.getByText("A wrong address fails again").waitFor();
  await press(page, "Resend all failed mail");
  await page.getByText("Messages queued again: 1.").waitFor();
  await api.orderContacts.correctOrderContact({ name: second, contact: { email: "bo@example.com" }, requestId: randomUUID() });
  await reopen(page);
  await expectTasks(page, ["Sales paused", "Not published: Carmen", handBack]);
});

test("a difference with the provider is put into words, and closed with a reason", async () => {
  const differences = [{ kind: PaymentDifference_Kind.REFUND_UNKNOWN_TO_US, order: `${performance}/orders/2`, paymentKey: "pi_1", oursMinor: 50_000n, theirsMinor: 20_000n }];
  const frame = (flag, bytes) => Buffer.concat([Buffer.from([flag, 0, 0, bytes.length >> 8, bytes.length & 255]), bytes]);
  await page.route("**/ListDifferences", route => {
    const list = toBinary(ListDifferencesResponseSchema, create(ListDifferencesResponseSchema, { differences }));
    return route.fulfill({ contentType: "application/grpc-web+proto", body: Buffer.concat([frame(0, list), frame(128, Buffer.from("grpc-status:0\r\n"))]) });
  });
  await follow(page, "Today");
  await page.getByRole("link", { name: "The provider has refunded more than is booked here" }).waitFor();
  await page.getByText("₩50,000 here, ₩20,000 at the provider").waitFor();
  await press(page, "Mark as settled");
  await page.getByLabel("What was done about it").fill("Goodwill");
  differences.pop();
  const [request] = await Promise.all([page.waitForRequest("**/CloseDifference"), press(page, "Mark as settled")]);
  assert.match(request.postData(), /pi_1.*Goodwill/s);
  await page.getByText("The provider has refunded").waitFor({ state: "hidden" });
});

test("a fault in the provider's set-up is reported until a payment succeeds", async () => {
  async function pay(seat, step) {
    const hold = await api.seating.holdSeats({ performance, buyerId: step, seats: [seat], requestId: randomUUID() });
    return api.orders.payHold({ hold: hold.name, buyerId: step, amountMinor: 50_000n, paymentKey: `ctoken_sim.${step}.${seat}`, requestId: randomUUID() });
  }
  await assert.rejects(pay(5, "foreign"));
  await goTo(page, "#/");
  const fault = page.getByRole("link", { name: "Online payments fail because of your account or keys" });
  await fault.waitFor();
  await pay(6, "card");
  await reopen(page);
  await page.getByText("hand back ₩50,000").waitFor();
  await fault.waitFor({ state: "detached" });
});

test("a failed erasure names its customer and the date in the way, until that customer is erased", async () => {
  async function erase(buyer) {
    const { name } = await api.jobs.startJob({ kind: "buyer-erasure", arguments: { buyer }, requestId: randomUUID() });
    await eventually("erasure", async () => (await api.jobs.getJob({ name })).state > RUNNING);
  }
  await api.contacts.updateContact({ contact: { buyerId: "dee", name: "Dee Ray" } });
  const hold = await api.seating.holdSeats({ performance, buyerId: "dee", seats: [8], requestId: randomUUID() });
  await erase("dee");
  await erase("another");
  await goTo(page, "#/activity");
  await page.getByText(/has a ticket.* for Neon Tide, /).waitFor();
  await follow(page, "Today");
  await follow(page, "Not finished: Erase the data of Dee Ray");
  await page.getByRole("heading", { name: "Dee Ray", level: 1 }).waitFor();

  await api.seating.releaseHold({ name: hold.name, buyerId: "dee", requestId: randomUUID() });
  await erase("dee");
  await follow(page, "Today");
  await page.getByText("hand back ₩50,000").waitFor();
  await page.getByText("Not finished").waitFor({ state: "detached" });
});

test("mail that has waited long for the mail server is reported", async () => {
  house.inbox.close();
  const order = await sell(2, CASH, { email: "cy@example.com" });
  await eventually("a try", async () => (await api.mail.listMail({ state: 1 })).messages.some(({ answer }) => answer));
  await page.clock.setFixedTime(Date.now() + 3_600_000);
  await follow(page, "Today");
  await page.getByText("Mail is waiting for the mail server").waitFor();
  await page.getByText(/Last answer: ./).waitFor();
  await goTo(page, `#/${order.name}`);
  await page.getByRole("listitem").filter({ hasText: /The mail server has not taken it yet.*Cannot use/ }).waitFor();
});
