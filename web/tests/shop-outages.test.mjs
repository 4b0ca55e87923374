// Behind a node that is slow, frozen or down, each page of the shop is right, or says that it retries.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";
import { timestampFromDate } from "@earlybird/sdk";
import { eventually, PROGRAMS } from "./house.mjs";
import { HttpBrowser, importMember, openMailingShop } from "./http-browser.mjs";
import { NodeRelay } from "./node-relay.mjs";

/** Longer than the shop keeps a page or a performance. */
const SLOW_MS = 1_100;
const PIXEL = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg==";
const CODE = "GOLD-CODE-1";
const relay = new NodeRelay();
const inDays = days => timestampFromDate(new Date(Date.now() + days * 86_400_000));
let house;
/** Each step has a `path`, the `cookies` of its browser, maybe a `form`, and its page and calls on a healthy node. */
let steps;

const withDefaultCache = config => config.replace("cache_ms = 0", "");
const take = ({ path, form, cookies }) => new HttpBrowser(house, cookies).open(path, form);
const nameStep = ({ path, form }) => `${form ? "POST" : "GET"} /${path}`;

/** What a buyer sees. A token, a file and the reply to a script differ each time, or have no words. */
function describe(page) {
  const isText = /html|xml/.test(page.headers.get("content-type")) || page.path === "feed.json";
  const buyer = page.path.startsWith("session/") && page.status === 200 ? JSON.parse(page.text).buyer : "";
  return `${page.status} /${page.path} ${isText ? page.words : buyer}`;
}

function isRetrying(page) {
  const repeats = page.headers.has("refresh") || page.text.includes('<form id="retry"');
  if (page.status === 503 && repeats) return page.words.includes("tries again by itself");
  return page.heading === "Processing your payment" && page.text.includes('http-equiv="refresh"');
}

/** Returns the steps whose page is wrong. */
async function listWrongPages(chosen) {
  const pages = await Promise.all(chosen.map(async step => [step, await take(step)]));
  const isRight = (step, page) => describe(page) === step.page || (step.orHeading && page.heading === step.orHeading);
  const wrong = pages.filter(([step, page]) => !isRight(step, page) && !isRetrying(page));
  return wrong.map(([step, page]) => `${nameStep(step)}: ${describe(page)}`);
}

async function openSales() {
  const { api } = house;
  await rm(join(house.folder, "terms.md"));
  const { name: logo } = await api.catalog.uploadPicture({ content: Buffer.from(PIXEL, "base64") });
  for (const [organiser, displayName] of [["", "Lantern"], ["blue", "Blue Note"]]) {
    const seller = { organiser, displayName, terms: `The terms of ${displayName}.`, logo: organiser ? "" : logo };
    await api.catalog.updateSeller({ seller, updateMask: { paths: ["display_name", "terms", "logo"] } });
  }
  const allotments = [{ id: "fans", seats: [50, 51] }, { id: "gold", seats: [52], grades: ["gold"] }];
  const { categories } = await api.catalog.getVenue({ name: "venues/club" });
  const date = await house.sellDate({
    allotments,
    prices: categories.map(category => ({ category, amountMinor: 10_000n })),
    depositTtl: { seconds: 86_400n },
    limits: { seatsPerBuyerMax: 20 },
  });
  await api.shows.createShow({ showId: "gala", show: { title: "Gala", dates: [{ performance: date }] } });
  const ballot = { displayName: "Fans", performances: [date], allotment: "fans", closeTime: inDays(9) };
  await api.ballots.createBallot({ name: "ballots/fans", ballot });
  const { status } = await api.ballots.getBallot({ name: "ballots/fans" });
  const codes = { parent: "accessCodeSets/gold", grade: "gold", buyersMax: 9, codes: [CODE] };
  await api.accessCodes.createAccessCodes(codes);
  const { name: waitingRoom } = await api.waitingRooms.createWaitingRoom({
    name: "waitingRooms/encore", waitingRoom: { displayName: "Encore", drawTime: inDays(1) },
  });
  const phases = [{ kind: 2, openTime: inDays(1), closeTime: inDays(9), waitingRoom }];
  const queued = await house.sellDate({ phases, startTime: inDays(20) });
  return { date, queued, logo, choice: `${date} ${status.options[0].category}` };
}

/** Each form can be sent again and again, and leads to the same page. `orHeading` is that of another right page. */
async function listSteps() {
  const { date, queued, logo, choice } = await openSales();
  await importMember(house, "1001", "ann@example.com");
  const [guest, stranger] = [new HttpBrowser(house), new HttpBrowser(house)];
  const [ann, bo, cy] = await Promise.all(
    ["ann", "bo", "cy"].map(name => new HttpBrowser(house).signIn(`${name}@example.com`)),
  );
  const order = await ann.buy(date, [0, 1, 2, 3, 4], "ann@example.com");
  const gift = await guest.buy(date, [5, 6], "di@example.com");
  const returned = await guest.buy(date, [7], "di@example.com");
  const buyerId = await guest.readBuyer(date);
  const offer = async (name, seat) =>
    `${date}/transfers/${(await house.api.tickets.transferTicket({ order: name, buyerId, seats: [seat] })).token}`;
  const [accepted, open] = [await offer(gift, 5), await offer(gift, 6)];
  const contact = { buyerName: "Ann", email: "ann@example.com" };
  await ann.open(await offer(returned, 7), contact);
  const payByTransfer = async seat => {
    const hold = await ann.hold(date, [seat]);
    const form = { ...(await ann.fillCheckout(hold, contact.email)), paymentKey: `sim.KRW.virtual-account.${seat}` };
    return (await ann.waitForPayment(await ann.open(`pay/${hold}`, form))).path;
  };
  const [deposit, cancelled] = [await payByTransfer(8), await payByTransfer(9)];
  const paid = await ann.hold(date, [10]);
  const payment = await ann.fillCheckout(paid, contact.email);
  await ann.waitForPayment(await ann.open(`pay/${paid}`, payment));
  const { seal, amount, paymentKey } = payment;
  const hold = await ann.hold(date, [11]);
  await guest.open(`code/${date}`, { code: CODE });
  await stranger.open("sign-in", { email: "ed@example.com" });
  await bo.open("account", { buyerName: "Bo", email: "moved@example.com" });
  const code = { code: await stranger.takeCode("ed@example.com"), request: randomUUID() };
  const as = (browser, path, form, orHeading) =>
    ({ path, form, orHeading, cookies: Object.fromEntries(browser.cookies) });
  const readForm = async path => Object.fromEntries((await ann.open(path)).listFields());
  const signedOut = "You are signed out of this browser";
  return [
    as(guest, `code/${date}`, { code: CODE }),
    as(guest, `waitlist/${date}`, { email: "di@example.com" }),
    as(guest, `address/${gift}`, { email: "no address" }),
    as(guest, "sign-in", { email: "di@example.com" }),
    as(guest, "sign-out", {}, signedOut),
    as(guest, "forget", {}, signedOut),
    as(stranger, `link/${order}`, { key: "0".repeat(32) }),
    as(stranger, "sign-in/code", code),
    as(ann, accepted, { ...contact, request: "accept" }),
    as(ann, `received/${returned}`, { request: "return" }),
    as(ann, `cancel/${cancelled}`, {}),
    as(ann, `exchange/${order}`, { old: 0, new: 12, request: "exchange" }),
    as(ann, `refund/${order}`, await readForm(`refund/${order}?seat=1`)),
    as(ann, `resell/${order}`, await readForm(`resell/${order}?seat=2`)),
    as(ann, `withdraw/${order}`, { request: "withdraw" }),
    as(ann, `transfer/${order}`, { seat: 3, request: "transfer" }),
    as(ann, "ballots/fans", { ...contact, seats: 1, "choice-1": choice }),
    as(ann, `pay/${paid}`, payment),
    as(ann, `cancel-payment/${order}`, {}),
    as(ann, `choice/${hold}`, { promo: CODE }),
    as(ann, `contact/${hold}`, contact),
    as(ann, `disown/${hold}`, {}),
    as(ann, "account", contact),
    as(bo, "account/address", { code: "1" }),
    as(bo, "account/erasure", {}),
    as(cy, "account/sign-out", {}),
    ...[
      "", "?q=gala", date.replace("performances", "events"), "shows/gala", "feed.json", "sitemap.xml", "robots.txt",
      logo, "seller-style?colour=7a1f3d", "terms", "terms?organiser=blue", "privacy", "payment-keys",
      "record/ballots/fans", date, `queue/${queued}`, `turn/${queued}`, `session/${date}`, "orders",
      "sign-in", "sign-in/openid", "sign-in/openid/return", `pay/${paid}`,
    ].map(path => as(guest, path)),
    // A shop that has never reached its node shows this page without the seller's name.
    as(guest, "forget", undefined, "Forget this browser"),
    // While the waiting room does not answer, a buyer gets the seat map. The node checks the admission of each hold.
    as(guest, queued, undefined, "Gala"),
    as(stranger, "sign-in/code"),
    as(bo, "account/address"),
    as(bo, open),
    ...[
      date, `pay/${hold}`, `disown/${hold}`, `paid/${paid}?${new URLSearchParams({ seal, amount, paymentKey })}`,
      `returned/${paid}`, `payment/${paid}`, "orders", order, deposit, cancelled, `cancel/${deposit}`,
      `address/${order}`, `tickets/${order}`, `pdf/${order}`, `calendar/${order}`, `refund/${order}?seat=4`,
      `exchange/${order}?old=4`, `transfer/${order}`, `resell/${order}?seat=4`, `received/${gift}`, "ballots/fans",
      "account", "account/duplicate", "account/export", "account/erasure",
    ].map(path => as(ann, path)),
  ];
}

before(async () => {
  house = await openMailingShop({ reachNode: node => relay.open(node) });
  steps = await listSteps();
  for (const step of steps.filter(({ form }) => form)) {
    const { url } = await take(step);
    const isSettled = async () => !(await take({ ...step, path: url, form: undefined })).text.includes('content="2"');
    if (url.pathname.includes("/orders/")) await eventually("settled order", isSettled);
  }
  for (const step of steps) {
    relay.calls = [];
    const page = await take(step);
    assert.ok(!isRetrying(page), `${nameStep(step)} needs no retry while the node is healthy`);
    Object.assign(step, { page: describe(page), methods: new Set(relay.calls) });
  }
});
afterEach(() => Object.assign(relay, { delayMs: 0, lostMethod: "", unansweredMethod: "" }));
after(async () => {
  await house?.close();
  await relay.close();
});

test("the walk takes every route of the shop", () => {
  const routes = execFileSync(join(PROGRAMS, "earlybird-shop"), ["--list-routes"], { encoding: "utf8" });
  const isTaken = route => {
    const pattern = new RegExp(`^${route.replaceAll(/\{\w+\}/g, "[^/?]+")}(\\?|$)`);
    return steps.some(step => pattern.test(nameStep(step)));
  };
  const isFile = route => /\.(css|js|svg)$/.test(route);
  assert.deepEqual(routes.trim().split("\n").filter(route => !isFile(route) && !isTaken(route)), []);
});

test("no page puts a default in the place of one call that times out", async () => {
  const wrong = [];
  for (const method of new Set(steps.flatMap(({ methods }) => [...methods]))) {
    relay.lostMethod = method;
    const pages = await listWrongPages(steps.filter(({ methods }) => methods.has(method)));
    wrong.push(...pages.map(page => `without ${method}, ${page}`));
  }
  assert.deepEqual(wrong, []);
});

test("each page is right or retries, behind a node that is slow, then frozen, then down", async () => {
  for (const delayMs of [SLOW_MS, Infinity]) {
    await house.killAndRestartShop(withDefaultCache);
    relay.delayMs = delayMs;
    assert.deepEqual(await listWrongPages(steps), [], `with a delay of ${delayMs} ms`);
  }
  await relay.close();
  assert.deepEqual(await listWrongPages(steps), [], "without a node");
  await relay.open();

  const secrets = steps.flatMap(({ path, form = {}, cookies }) => [
    /transfers\/(.+)/.exec(path)?.[1], form.seal, form.paymentKey, form.email, cookies.session, cookies.guest,
  ]);
  const log = house.readShopLog();
  assert.match(log, /transfers\/\{token\}/);
  assert.deepEqual([CODE, ...secrets].filter(secret => secret && log.includes(secret)), [], "the log has no secret");
});

test("behind a slow node, the programme reads a hall once for all of its dates", async () => {
  for (let day = 30; day < 50; day++) await house.sellDate({ startTime: inDays(day) });
  await house.killAndRestartShop(withDefaultCache);
  Object.assign(relay, { delayMs: SLOW_MS, calls: [] });
  assert.equal((await new HttpBrowser(house).open("/")).heading, "Events");
  assert.equal(relay.calls.filter(method => method.endsWith("/GetVenue")).length, 1);
});

test("a payment waits for the seller's terms, and records them", async () => {
  const buyer = new HttpBrowser(house);
  const hold = await buyer.hold(await house.sellDate({ startTime: inDays(60) }), [0]);
  const { terms, ...form } = await buyer.fillCheckout(hold, "flo@example.com");
  relay.lostMethod = "Catalog/GetSeller";
  await house.killAndRestartShop(withDefaultCache);
  assert.ok(isRetrying(await buyer.open(`pay/${hold}`, form)));
  await house.killAndRestartShop();
  const waiting = await buyer.open(`pay/${hold}`, { ...form, terms });
  relay.lostMethod = "";
  const { path: name } = await buyer.waitForPayment(await buyer.press(waiting, "Try now"));
  assert.match((await house.api.orderContacts.getOrderContact({ name })).termsVersion, /^profile /);
});

test("a refund whose answer is lost is sent again, is paid once, and leaves no doubt on the page", async () => {
  const buyer = new HttpBrowser(house);
  const name = await buyer.buy(await house.sellDate({ startTime: inDays(61) }), [0, 1], "gil@example.com");
  relay.unansweredMethod = "Orders/RefundOrder";
  const waiting = await buyer.press(await buyer.open(`refund/${name}?seat=0`), "Confirm refund");
  relay.unansweredMethod = "";
  const order = await buyer.waitForHeading(await buyer.press(waiting, "Try now"), "Partially refunded");
  assert.deepEqual([order.alert, (await house.api.orders.getOrder({ name })).refunds.length], ["", 1]);
});

test("a sign-in outlasts a failure of the list of orders", async () => {
  const buyer = new HttpBrowser(house);
  await buyer.buy(await house.sellDate({ startTime: inDays(62) }), [0], "hal@example.com");
  await buyer.open("sign-in", { email: "hal@example.com" });
  relay.lostMethod = "OrderContacts/ListVisitorOrders";
  const waiting = await buyer.open("sign-in/code", { code: await buyer.takeCode("hal@example.com"), next: "/account" });
  assert.ok(isRetrying(waiting));
  relay.lostMethod = "";
  assert.equal((await buyer.open(waiting.url)).heading, "My account");
});
