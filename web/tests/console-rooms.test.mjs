// The console's waiting rooms in a real browser, with a real node and a beacon on loopback.

import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { durationFromMs, timestampFromMs, timestampMs } from "@bufbuild/protobuf/wkt";
import { bls12_381 } from "@noble/curves/bls12-381.js";
import { Contacts } from "../api/earlybird/v1/contacts_pb.js";
import { WaitingRooms } from "../api/earlybird/v1/waiting_rooms_pb.js";
import { openBrowser, openPage } from "./browser.mjs";
import { review } from "./console.mjs";
import { eventually, findFreePort, openHouse } from "./house.mjs";
import { photograph } from "./inventory.mjs";

const HOUR_MS = 3_600_000;

let browser;
let beacon;
let house;
let rooms;
let address;
let page;

before(async () => {
  browser = await openBrowser();
  beacon = await openBeacon();
  address = `127.0.0.1:${await findFreePort()}`;
  const settings = {
    EARLYBIRD_CONSOLE__LISTEN: address,
    EARLYBIRD_WAITING_ROOMS__BEACON_URL: beacon.url,
    EARLYBIRD_WAITING_ROOMS__BEACON_PUBLIC_KEY: beacon.publicKey,
    EARLYBIRD_WAITING_ROOMS__BEACON_GENESIS_TIME: "1700000000",
    EARLYBIRD_WAITING_ROOMS__BEACON_PERIOD: "1s",
  };
  house = await openHouse({ settings });
  rooms = house.client(WaitingRooms);
  await house.catalog.updateSeller({ seller: { timeZone: "Europe/Berlin" }, updateMask: { paths: ["time_zone"] }, requestId: randomUUID() });
  page = await openPage(browser, `http://${address}/#/on-sale`, { timezoneId: "America/Chicago" });
  await page.clock.install();
});
after(async () => {
  await browser?.close();
  await house?.close();
  beacon?.close();
});

/** A drand relay with a round each second. It publishes rounds only while `isPublishing`. */
async function openBeacon() {
  const bls = bls12_381.shortSignatures;
  const { secretKey, publicKey } = bls.keygen();
  const relay = { isPublishing: false, publicKey: publicKey.toHex() };
  const server = createServer(({ url }, response) => {
    if (url === "/info") return response.end(JSON.stringify({ public_key: relay.publicKey, period: 1, genesis_time: 1_700_000_000, schemeID: "bls-unchained-g1-rfc9380" }));
    if (!relay.isPublishing) return response.writeHead(503).end();
    const round = Buffer.alloc(8);
    round.writeBigUInt64BE(BigInt(url.split("/").at(-1)));
    response.end(JSON.stringify({ signature: bls.sign(bls.hash(createHash("sha256").update(round).digest()), secretKey).toHex() }));
  });
  await new Promise(resolve => server.listen(0, "127.0.0.1", resolve));
  return Object.assign(relay, { url: `http://127.0.0.1:${server.address().port}`, close: () => server.close().closeAllConnections() });
}

async function createRoom(id, settings = {}) {
  return (await rooms.createWaitingRoom({ name: `waitingRooms/${id}`, waitingRoom: { displayName: id, tick: durationFromMs(100), ...settings } })).name;
}

/** Creates a performance with the club's 60 seats. */
async function sellThrough(waitingRoom, performanceId) {
  const { venue, currencyCode, prices, phases, startTime } = await house.catalog.getPerformance({ name: house.performance });
  const performance = { displayName: performanceId, venue, currencyCode, prices, startTime, phases: phases.map(phase => ({ ...phase, waitingRoom })) };
  return (await house.catalog.createPerformance({ performanceId, performance, requestId: randomUUID() })).name;
}

const open = path => page.goto(`http://${address}/#/${path}`);
/** The page of a room polls once a second. */
const skipToNextPoll = () => page.clock.fastForward(1_000);
const enter = (name, count, prefix = "fan") => rooms.enterWaitingRoom({ name, buyerIds: Array.from({ length: count }, (_, index) => `${prefix}-${index}`) });
const hold = (performance, buyerId, seats) => house.seating.holdSeats({ performance, buyerId, seats, requestId: randomUUID() });
const press = name => page.getByRole("button", { name, exact: true }).click();
const shows = text => page.locator("main").getByText(text).first().waitFor();
const readDateCells = async () => (await page.locator("tbody tr").first().locator("td").allInnerTexts()).slice(1);

test("an operator creates a room, gives it to a phase, takes it away, and deletes it", async () => {
  await open("waitingRooms");
  await shows("No waiting rooms yet.");
  await press("Create a waiting room");
  await page.getByLabel("Show", { exact: true }).selectOption({ label: "None yet" });
  await page.getByLabel("Name", { exact: true }).fill("<b>Tour</b>");
  await page.getByLabel("Member grades").fill("gold, silver,");
  await page.getByLabel("Draw").fill("2036-03-30T02:30");
  await press("Create room");
  await shows("does not exist in Europe/Berlin");
  await page.getByLabel("Draw").fill("2036-03-30T20:00");
  await press("Create room");
  await press("Confirm");
  await page.getByRole("heading", { name: "<b>Tour</b>" }).waitFor();
  await shows("No date uses this room yet.");
  const name = "waitingRooms/b-tour-b";
  const { grades, drawTime, openTime } = await rooms.getWaitingRoom({ name });
  assert.deepEqual([grades, timestampMs(drawTime), openTime], [["gold", "silver"], Date.parse("2036-03-30T20:00+02:00"), undefined]);

  const edit = async change => {
    await open(`${house.performance}/edit`);
    await change();
    await press("Review changes");
    await press("Save");
    await shows("Saved.");
    await open(house.performance);
    return (await house.catalog.getPerformance({ name: house.performance })).phases[0].waitingRoom;
  };
  const choose = label => () => page.getByLabel("Waiting room").selectOption({ label });
  assert.equal(await edit(choose("<b>Tour</b>")), name);
  assert.equal(await edit(() => page.getByLabel("Name", { exact: true }).fill("Renamed")), name, "another change keeps the room");
  await page.getByRole("link", { name: "Waiting room" }).click();
  await page.getByRole("heading", { name: "Renamed", level: 2 }).waitFor();
  await press("Delete room");
  await press("Delete room and queue");
  await page.getByRole("region", { name: "Settings" }).getByRole("alert").waitFor();
  assert.equal((await rooms.getWaitingRoom({ name })).name, name, "a room in use stays");

  assert.equal(await edit(choose("None")), "");
  await page.getByRole("button", { name: "Pause sales" }).waitFor();
  assert.equal(await page.getByRole("link", { name: "Waiting room" }).count(), 0);
  await open(name);
  await press("Delete room");
  await press("Delete room and queue");
  await shows("No waiting rooms yet.");
  await open("waitingRooms/unknown");
  await shows("no such waiting room");
  assert.deepEqual(page.faults, []);
});

test("a room for a date gets a draw at the opening of its sale, and its buyers sign in", async () => {
  const club = await house.catalog.getPerformance({ name: house.performance });
  const { venue, currencyCode, prices, phases: [phase], startTime } = club;
  const openTime = timestampFromMs(Math.floor(Date.now() / HOUR_MS + 2) * HOUR_MS);
  const terms = { displayName: "Opening", venue, currencyCode, prices, startTime, phases: [{ ...phase, openTime }] };
  const creation = { performanceId: "opening", performance: terms, requestId: randomUUID() };
  const { name } = await house.catalog.createPerformance(creation);
  await open("waitingRooms");
  await press("Create a waiting room");
  await page.getByLabel("Show", { exact: true }).selectOption(name);
  await page.getByLabel("Name", { exact: true }).fill("Fair");
  await press("Create room");
  await shows("Queue numbers are drawn on");
  await review(page, "room-new");
  await press("Confirm");
  await shows("get their numbers in a random order");
  const { signInRequired, phases } = await house.catalog.getPerformance({ name });
  const { drawTime } = await rooms.getWaitingRoom({ name: phases[0].waitingRoom });
  assert.deepEqual([signInRequired, drawTime], [true, openTime]);
  assert.deepEqual(page.faults, []);
});

test("an operator watches a queue, pauses and caps it, and admits a buyer", async () => {
  const name = await createRoom("rush", { paused: true });
  const performance = await sellThrough(name, "friday");
  await sellThrough(name, "saturday");
  await enter(name, 1_000);
  await open("waitingRooms");
  const row = page.getByRole("listitem").filter({ hasText: /rush.*2 dates.*1,000 waiting.*Paused/ });
  await row.waitFor();
  await row.getByRole("link").click();
  await shows("Admissions are paused.");
  await shows("Entered: 1,000");

  await page.getByLabel("Most admissions per minute").fill("90");
  await press("Set cap");
  await shows("At most 90 per minute");
  assert.equal((await rooms.getWaitingRoom({ name })).admissionsPerMinuteMax, 90);
  await page.getByLabel("Most admissions per minute").fill("");
  await press("Set cap");
  await shows("No cap");

  await assert.rejects(hold(performance, "vip", [0, 1]));
  await page.locator("select[name=performance]").selectOption(performance);
  await house.client(Contacts).updateContact({ contact: { buyerId: "vip", name: "Vera Ip", email: "vera@example.com" } });
  await page.getByLabel("E-mail address or buyer ID").fill("vera@example.org");
  await press("Admit");
  await shows("No customer has the address vera@example.org.");
  await press("Go back");
  await page.getByLabel("E-mail address or buyer ID").fill("vera@example.com");
  await press("Admit");
  await shows(/Vera Ip is admitted to friday, .* for 10 minutes/);
  await hold(performance, "vip", [0, 1]);
  await skipToNextPoll();
  await eventually("two held seats", async () => (await readDateCells()).join() === "Paused,0,0,58,2");
  await review(page, "room-paused");

  await rooms.updateWaitingRoom({ name, waitingRoom: { admissionsPerMinuteMax: 120 }, updateMask: { paths: ["admissions_per_minute_max"] } });
  await skipToNextPoll();
  await shows("At most 120 per minute");
  assert.equal(await page.getByLabel("Most admissions per minute").inputValue(), "120");
  await page.getByRole("button", { name: "Resume admissions" }).dblclick();
  await page.getByRole("button", { name: "Pause admissions" }).waitFor();
  const forecast = label => page.locator(".room-forecast div", { hasText: label }).locator("dd").textContent();
  await eventually("forecast", async () => {
    // Nobody takes a turn, so the node calls ever more numbers. An empty queue has no forecast.
    const { entered, called } = await rooms.getWaitingRoomStatus({ name });
    if (entered - called < 500) await enter(name, 1_000, `absent-${entered}`);
    await skipToNextPoll();
    return (await forecast("Last number is called in")).startsWith("about");
  });
  await hold(performance, "vip", [2]);
  await eventually("forecast of the seats", async () => {
    await skipToNextPoll();
    return (await forecast("Available seats run out in")).startsWith("about");
  });
  await photograph(page, "room-admitting");
  await press("Pause admissions");
  await shows("Admissions are paused.");
  await eventually("the status on the page", async () => {
    const { entered, called, admitted, unlikelyFrom } = await rooms.getWaitingRoomStatus({ name });
    const counts = (await page.locator(".room-counts").textContent()).replaceAll(",", "");
    const unlikely = (await forecast("A seat is unlikely from")).replaceAll(",", "");
    return counts === `Paused${entered - called} in the queueEntered: ${entered} · Last number called: ${called} · Admitted: ${admitted}`
      && unlikely.startsWith(unlikelyFrom ? `number ${unlikelyFrom}` : "No forecast");
  });
  assert.equal(await forecast("Last number is called in"), "No forecast");
  assert.deepEqual(page.faults, []);
});

test("editing the settings sends only the changed fields", async () => {
  const drawTime = timestampFromMs(Math.floor(Date.now() / HOUR_MS + 2) * HOUR_MS + 30_000);
  const name = await createRoom("edited", { drawTime, admissionTtl: durationFromMs(90_000) });
  await open(name);
  await press("Edit settings");
  await page.getByLabel("Name", { exact: true }).fill("Encore");
  await rooms.updateWaitingRoom({ name, waitingRoom: { grades: ["gold"] }, updateMask: { paths: ["grades"] } });
  await skipToNextPoll();
  await shows("For members only: gold.");
  await press("Save changes");
  await page.getByRole("heading", { name: "Encore" }).waitFor();
  const room = await rooms.getWaitingRoom({ name });
  assert.deepEqual([room.drawTime, room.admissionTtl, room.grades], [drawTime, durationFromMs(90_000), ["gold"]]);
  assert.deepEqual(page.faults, []);
});

/** Creates a room with 25 buyers, and opens its page before the draw. Returns a function that makes the draw due. */
async function openBeforeDraw(id) {
  const name = await createRoom(id, { drawTime: timestampFromMs(Date.now() + HOUR_MS) });
  await sellThrough(name, id);
  await enter(name, 25);
  await open(name);
  await page.locator("h1").getByText(id, { exact: true }).waitFor();
  await shows("get their numbers in a random order");
  return async () => {
    const waitingRoom = { drawTime: timestampFromMs(Date.now()) };
    await rooms.updateWaitingRoom({ name, waitingRoom, updateMask: { paths: ["draw_time"] } });
  };
}

test("while the beacon is down, an operator draws locally after a warning", async () => {
  beacon.isPublishing = false;
  const startDraw = await openBeforeDraw("local");
  const readDraw = async () => (await rooms.getWaitingRoomStatus({ name: "waitingRooms/local" })).draw;
  assert.equal(await page.getByRole("button", { name: "Draw locally" }).count(), 0);
  await startDraw();
  await shows("Buyers in the draw: 25. Waiting for round");
  await press("Draw locally");
  await shows("A local draw cannot be verified");
  await press("Go back");
  assert.equal((await readDraw()).randomness.length, 0);
  await press("Draw locally");
  await press("Draw without the beacon");
  await shows("Drawn locally, so the draw cannot be verified.");
  const { beacon: round, randomness } = await readDraw();
  assert.deepEqual([round, randomness.length], [undefined, 32]);
  assert.deepEqual(page.faults, []);
});

test("a draw by the beacon is shown with its round", async () => {
  beacon.isPublishing = true;
  const startDraw = await openBeforeDraw("verified");
  await startDraw();
  // The node announces a round ten seconds ahead.
  await shows("Drawn with round");
  const { draw } = await rooms.getWaitingRoomStatus({ name: "waitingRooms/verified" });
  await shows(`Buyers in the draw: 25. Drawn with round ${draw.beacon.round} of the beacon.`);
  assert.deepEqual(page.faults, []);
});
