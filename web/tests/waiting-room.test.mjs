// <earlybird-waiting-room> in the shop, in a real browser, against a real node.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { sell, sellThroughRoom } from "./sales.mjs";
import { checkPage, eventually, openShopHouse, PLANS } from "./house.mjs";
import { findMap, page, press, setHidden, shows, visit } from "./seat-map.mjs";

const TICK_MS = 200;
/** A phone with few pixels to paint. */
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

let shop;

before(async () => {
  shop = await openShopHouse();
});
after(() => shop?.close());

const toSpan = ms => ({ seconds: BigInt(Math.floor(ms / 1000)), nanos: (ms % 1000) * 1e6 });
const inMs = ms => toSpan(Date.now() + ms);
const DAY_MS = 86_400_000;
const room = (where = page) => where.locator("earlybird-waiting-room");
const reads = (name, where = page) => room(where).getByRole("heading", { name }).waitFor();
const says = text => room().locator(".room").getByText(text).waitFor();
const click = name => room().getByRole("button", { name }).click();
const readFigure = (name, where = page) => room(where).locator(`[data-key="${name}"] dd`).textContent();
const refresh = () => setHidden(page, false);
/** Makes the page read the status until `isDone`, instead of waiting for its next poll. */
const refreshUntil = (what, isDone) => eventually(what, async () => (await isDone()) || refresh());

/** Opens a room with its dates. `ahead` buyers enter first, and never take a turn. */
async function openRoom(id, { dates = 1, ahead = 0, phase, ...settings } = {}) {
  const name = `waitingRooms/${id}`;
  const { waitingRooms } = shop.api;
  await waitingRooms.createWaitingRoom({ name, waitingRoom: { displayName: "First Light", tick: toSpan(TICK_MS), ...settings } });
  const phases = [{ kind: 2, openTime: inMs(-60_000), closeTime: inMs(DAY_MS), waitlistOpen: true, waitingRoom: name, ...phase }];
  const performances = [];
  for (let date = 1; date <= dates; date++) {
    performances.push(await sell(shop.api, join(PLANS, "club.json"), `${id}-${date}`, "First Light", { phases, startTime: inMs((date + 1) * DAY_MS) }));
  }
  for (let first = 0; first < ahead; first += 1000) {
    await waitingRooms.enterWaitingRoom({ name, buyerIds: Array.from({ length: Math.min(1000, ahead - first) }, (_, index) => `early-${first + index}`) });
  }
  const snakeCase = key => key.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`);
  return {
    name,
    performances,
    url: `${shop.url}/${performances[0]}`,
    update: waitingRoom => waitingRooms.updateWaitingRoom({ name, waitingRoom, updateMask: { paths: Object.keys(waitingRoom).map(snakeCase) } }),
    readOwnEntrant: async () => (await waitingRooms.enterWaitingRoom({ name, buyerIds: [await room().getAttribute("buyer")] })).entrants[0],
  };
}

/** Checks the width in both languages. With `SCREENSHOTS`, it saves pictures in that folder. */
async function inspect(name) {
  for (const language of ["ko", "en"]) {
    await page.evaluate(each => document.querySelector("earlybird-waiting-room, earlybird-seat-map").setAttribute("lang", each), language);
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `room-${name}-${language}.png`), fullPage: true, scale: "css" });
    assert.ok(await page.evaluate(width => document.documentElement.scrollWidth <= width, page.viewportSize().width), `${name} fits the screen`);
  }
}

/** Also checks accessibility, for a scene with elements that no other has. */
async function inspectFully(name) {
  await inspect(name);
  await checkPage(page, name);
}

/** Changes the node's status on its way, for states that take a crowd or a beacon to reach. */
async function changeStatus(change) {
  const pass = async route => {
    const response = await route.fetch({ headers: { origin: shop.url } });
    await route.fulfill({ response, json: change(await response.json()) });
  };
  // The test may end during a poll.
  await page.route("**/v1/waitingRooms/*", route => pass(route).catch(() => {}));
  await refresh();
}

async function reachesSeats(performance) {
  await page.waitForURL(`${shop.url}/${performance}`);
  await findMap();
}

test("a buyer keeps the number through a reload and a lost connection, and is admitted for a time", async () => {
  const { url, name, performances, update } = await openRoom("plain", { paused: true, ahead: 2 });
  await visit(url, { ...PHONE, colorScheme: "dark" });
  await reads("The queue is paused");
  assert.equal(await readFigure("Your number"), "3");
  await says("₩198,000");
  assert.match(await room().getByRole("status").textContent(), /The queue is paused\. Your number: 3\./);
  await inspect("paused");
  await shop.api.waitingRooms.enterWaitingRoom({ name, buyerIds: ["later"] });
  // The node keeps the number, so a second device would have it too.
  await page.evaluate(() => [localStorage, sessionStorage].map(storage => storage.clear()));
  await page.reload();
  assert.equal(await readFigure("Your number"), "3");
  assert.deepEqual(page.faults, []);

  await page.context().setOffline(true);
  await says("Connection lost. Reconnecting… You keep your place.");
  await inspectFully("offline");
  await update({ paused: false });
  await page.context().setOffline(false);
  await reachesSeats(performances[0]);
  await page.getByText(/^(9:\d\d|10:00) left to choose seats$/).waitFor();
  await inspectFully("seats");
  await press("Find the best 2 seats");
  await page.getByText("left to choose seats").waitFor({ state: "hidden" });
});

for (const hasWebCrypto of [true, false]) {
  test(`the page shows the node's number after the draw, ${hasWebCrypto ? "without a call" : "also without WebCrypto"}`, async () => {
    const draw = { tick: toSpan(100), drawTime: inMs(600_000), phase: { openTime: inMs(900_000) }, ahead: 50 };
    const { url, update, readOwnEntrant } = await openRoom(`draw-${hasWebCrypto}`, draw);
    await visit(url, PHONE);
    await reads("You are in the draw");
    await says(/^\d+:\d\d until the draw$/);
    if (hasWebCrypto) await inspect("before-draw");
    else await page.evaluate(() => Object.defineProperty(crypto, "subtle", { value: undefined }));
    const calls = [];
    page.on("request", request => request.method() === "POST" && calls.push(request.url().split("/").at(-1)));
    await update({ drawTime: inMs(0) });
    await says("until the sale starts");
    assert.equal(await readFigure("Your number"), String((await readOwnEntrant()).number));
    assert.equal(calls.includes("EnterWaitingRoom"), !hasWebCrypto);
    await says("It cannot be verified independently.");
    if (!hasWebCrypto) return;
    await changeStatus(status => ({ ...status, draw: { ...status.draw, beacon: { round: "1234567", roundTime: status.updateTime } } }));
    await says("round 1234567 of the public drand beacon decides it. You were arrival 51 of 51.");
    await inspectFully("before-sale");
  });
}

test("a far number sees its position, its wait, a warning and the end of the sale", async () => {
  const { url } = await openRoom("far", { ahead: 20_000, admissionsPerMinuteMax: 60 });
  await visit(url, PHONE);
  await reads("You are in the queue");
  await refreshUntil("estimate", async () => /^About \d+ (min|hours)$/.test(await readFigure("Estimated wait")));
  const readPosition = async () => Number((await readFigure("Your position")).replace(",", ""));
  const first = await readPosition();
  await refreshUntil("progress", async () => (await readPosition()) < first);
  assert.equal(await room().locator(".warning").count(), 0);
  await changeStatus(status => ({ ...status, unlikelyFrom: 20_001 }));
  await says("You are unlikely to get a seat.");
  await inspectFully("unlikely");
  const withSeats = (state, held) => status =>
    ({ ...status, state, dates: status.dates.map(date => ({ ...date, state, categories: date.categories.map(seats => ({ ...seats, free: 0, held })) })) });
  await changeStatus(withSeats("ADMITTING", 5));
  await says("All remaining seats are on hold");
  await changeStatus(withSeats("SOLD_OUT", 0));
  await reads("Sold out");
  await inspect("sold-out");
  await changeStatus(withSeats("CLOSED", 0));
  await reads("Ticket sales have ended");
});

test("a called buyer stays in the ready line while the cap delays admission", async () => {
  const { url, name, performances: [performance] } = await openRoom("ready", { admissionsPerMinuteMax: 1 });
  const { waitingRooms } = shop.api;
  // Two buyers use up the cap.
  await waitingRooms.enterWaitingRoom({ name, buyerIds: ["first", "second"] });
  const turns = setInterval(() => Promise.allSettled(["first", "second"].map(buyerId => waitingRooms.takeTurn({ name, buyerId, performance }))), TICK_MS);
  try {
    await visit(url, PHONE);
    await reads("It is almost your turn");
    for (let turn = 0; turn < 6; turn++) assert.equal((await (await page.waitForResponse("**/TakeTurn")).json()).state, "READY");
    await inspect("called");
  } finally {
    clearInterval(turns);
  }
});

test("an early buyer enters at the opening, leaves only after confirming, and rejoins with a new session", async () => {
  const { url, update } = await openRoom("leaves", { tick: toSpan(100), openTime: inMs(DAY_MS / 2), paused: true });
  await visit(url, PHONE);
  await says("The queue opens on");
  await inspect("not-open");
  await update({ openTime: inMs(0) });
  assert.equal(await readFigure("Your number"), "1");
  assert.deepEqual(page.faults, []);
  await click("Leave the queue");
  await inspectFully("ask");
  await page.keyboard.press("Enter");
  assert.equal(await readFigure("Your number"), "1");
  await click("Leave the queue");
  await click("Yes, leave");
  await reads("You have left the queue");
  await page.reload();
  await reads("You have left the queue");
  await room().evaluate(element => element.setAttribute("token", "lost-in-a-restart"));
  await click("Join the queue again");
  assert.equal(await readFigure("Your number"), "2");
});

test("a buyer keeps the number for another date, and is admitted to that date only", async () => {
  const { url, performances, update } = await openRoom("dates", { paused: true, dates: 2 });
  await visit(url, PHONE);
  await room().getByRole("button", { pressed: false }).and(room().locator("[data-do=date]")).click();
  await page.waitForURL(`${shop.url}/queue/${performances[1]}`);
  assert.equal(await readFigure("Your number"), "1");
  await inspect("dates");
  await update({ paused: false });
  await reachesSeats(performances[1]);
  await page.goto(url);
  await reads("It is your turn");
  await inspect("admitted");
  await click("Choose seats");
  await reachesSeats(performances[1]);
});

async function sellOut(performance) {
  await shop.api.admin.blockSeats({ performance, seats: Array.from({ length: 59 }, (_, index) => index + 1), requestId: randomUUID() });
  await shop.api.boxOffice.issueComplimentary({ performance, buyerId: "press", seats: [0], note: "press", requestId: randomUUID() });
}

test("a buyer chooses between the waitlist of a sold-out date and another date", async () => {
  const { url, performances, update, readOwnEntrant } = await openRoom("waitlist", { paused: true, dates: 2 });
  await sellOut(performances[0]);
  await visit(url, PHONE);
  await reads("This date is sold out");
  await update({ paused: false });
  await inspect("waitlist");
  assert.equal((await readOwnEntrant()).performance, "", "the page has taken no turn");
  await click("Join the waitlist for this date");
  await reachesSeats(performances[0]);
  await page.goto(`${shop.url}/${performances[1]}`);
  await reachesSeats(performances[1]);
});

const openSaleAt = (openTime, name, waitingRoom) => shop.api.admin.updatePerformance({
  performance: { name, phases: [{ kind: 2, openTime, closeTime: inMs(DAY_MS), waitingRoom }] },
  updateMask: { paths: ["phases"] }, requestId: randomUUID(),
});

test("an admitted buyer waits for a postponed opening, and then reaches the seats", async () => {
  const { url, name, performances: [performance] } = await openRoom("postponed", { tick: toSpan(100), paused: true });
  const openAt = openTime => openSaleAt(openTime, performance, name);
  await visit(url, PHONE);
  await reads("The queue is paused");
  const buyerId = await room().getAttribute("buyer");
  await page.goto("about:blank");
  await shop.api.waitingRooms.admitBuyer({ name, buyerId, performance });
  await openAt(inMs(DAY_MS / 2));
  await eventually("the new opening", async () => (await shop.api.waitingRooms.getWaitingRoomStatus({ name })).dates[0].saleOpenTime.seconds > inMs(0).seconds);
  // A second device, which has not cached the status.
  await visit(`${shop.url}/queue/${performance}`, { ...PHONE, storageState: await page.context().storageState() });
  await says("The sale starts on");
  await openAt(inMs(0));
  await reachesSeats(performance);
});

test("after the admission ends a buyer can pay for a hold, is sent back for another, and can rejoin", async () => {
  const settings = { admissionTtl: toSpan(1_000), phase: { waitingRoom: "" } };
  const { url, name, performances: [performance], update } = await openRoom("ends", settings);
  // The date joins the room only after the hold, so the hold does not have to beat the short admission.
  await visit(url, PHONE);
  const buyerId = await page.locator("earlybird-seat-map").getAttribute("buyer");
  await shop.api.seating.holdSeats({ performance, buyerId, seats: [3], requestId: randomUUID() });
  await openSaleAt(inMs(-60_000), performance, name);
  await shop.api.waitingRooms.admitBuyer({ name, buyerId, performance });
  const readTurn = async () => (await page.request.get(`${shop.url}/turn/${performance}`)).json();
  await eventually("end of the turn", async () => (await readTurn()).timeLeftMs === 0);
  await page.reload();
  await shows(/^Pay ₩/);
  await press("Release seats");
  // Keeps the first event from the shop, which would leave the page.
  await page.evaluate(() => document.addEventListener("earlybird-not-admitted", event => {
    event.stopPropagation();
    window.refusal = event.detail;
  }, { capture: true, once: true }));
  await press("Find the best 2 seats");
  await shows("It is not your turn, or your turn has ended.");
  assert.deepEqual(await page.evaluate(() => window.refusal), { waitingRoom: name });

  await press("Find the best 2 seats");
  await reads("Your turn has ended");
  await inspect("over");
  await update({ admissionTtl: toSpan(600_000) });
  await page.clock.install();
  await click("Join the queue again");
  await reachesSeats(performance);
  // Only the page's clock can be moved, so the shop's answer at the end of the countdown is given here.
  await page.route("**/turn/**", route => route.fulfill({ json: { timeLeftMs: 0 } }));
  await page.getByText(/\d:\d\d left to choose seats$/).waitFor();
  await page.clock.fastForward(600_000);
  await page.getByRole("link", { name: "Go to the waiting room" }).waitFor();
});

test("a presale's room needs an access code", async () => {
  const [{ code }] = (await shop.api.accessCodes.createAccessCodes({ parent: "accessCodeSets/fans", grade: "fan", count: 1 })).accessCodes;
  const { url, performances } = await openRoom("members", { grades: ["fan"], phase: { kind: 1, grades: ["fan"] } });
  await visit(url, PHONE);
  await reads("This presale is for members only");
  await inspectFully("members");
  await page.getByLabel("Access code").fill("WRONG-CODE");
  await page.getByRole("button", { name: "Use code" }).click();
  await page.getByRole("alert").waitFor();
  await page.getByLabel("Access code").fill(code);
  await page.getByRole("button", { name: "Use code" }).click();
  await reachesSeats(performances[0]);
});

test("the sample of `make shop` leads from the list to its draw, and an unknown room is reported", async () => {
  await sellThroughRoom(shop.api);
  await visit(shop.url);
  await page.getByRole("link", { name: /^Waiting room.*Encore/ }).first().click();
  await reads("You are in the draw");
  await eventually("both dates", async () => (await room().locator("[data-do=date]").count()) === 2);
  await inspectFully("desktop");

  const told = await room().evaluate(element => new Promise(resolve => {
    element.addEventListener("earlybird-error", event => resolve(event.detail.reason));
    element.setAttribute("room", "waitingRooms/unknown");
  }));
  assert.equal(told, "WAITING_ROOM_NOT_FOUND");
  await says("Waiting room not found.");
});
