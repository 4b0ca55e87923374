// The console's door in a real browser: check-in by hand, scanners, conflicts, the door list and printed tickets.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { after, afterEach, before, test } from "node:test";
import { PDFiumLibrary } from "@hyzyla/pdfium";
import jsQR from "jsqr";
import Papa from "papaparse";
import { PNG } from "pngjs";
import { BoxOffice } from "../api/earlybird/v1/box_office_pb.js";
import { CheckIns, Scan_Direction, Scan_Verdict } from "../api/earlybird/v1/check_ins_pb.js";
import { Orders } from "../api/earlybird/v1/orders_pb.js";
import { Tickets } from "../api/earlybird/v1/tickets_pb.js";
import { openBrowser, openPage } from "./browser.mjs";
import { review } from "./console.mjs";
import { checkPage, eventually, findFreePort, openHouse } from "./house.mjs";
import { FLOOR, fromNow, PERFORMANCE, photograph, range, sellInventory } from "./inventory.mjs";

const CASH = 1;
const { VALID, VOID } = Scan_Verdict;
/** The time between two polls of the door. */
const POLL_MS = 2_000;

let browser;
let house;
let consoleUrl;
let page;
/** Each test has a date of its own. */
let performance;
let dates = 0;

before(async () => {
  const address = `127.0.0.1:${await findFreePort()}`;
  consoleUrl = `http://${address}/`;
  [browser, house] = [await openBrowser(), await openHouse({ settings: { EARLYBIRD_CONSOLE__LISTEN: address } })];
  await sellInventory(house);
  // QR codes and printed tickets have to be readable in the dark theme too.
  page = await openPage(browser, `${consoleUrl}#/door`, { colorScheme: "dark" });
  await page.clock.install();
});
afterEach(() => page.unrouteAll({ behavior: "ignoreErrors" }));
after(async () => {
  await browser?.close();
  await house?.close();
});

async function createDate(terms = {}) {
  const { venue, currencyCode, prices, phases } = await house.catalog.getPerformance({ name: PERFORMANCE });
  const date = { displayName: `Night ${++dates}`, venue, currencyCode, prices, phases, ...terms };
  const request = { performanceId: `night-${dates}`, performance: date, requestId: randomUUID() };
  return (await house.catalog.createPerformance(request)).name;
}

async function visit(path = "door") {
  page.faults = [];
  await page.goto(`${consoleUrl}#/${performance}/${path}`);
  await page.locator("h1").getByText(`Night ${dates}`, { exact: true }).waitFor();
}

/** Order 1 has Stalls A 1 and A 2, order 2 has Stalls B 1, and order 3 has Floor 1. */
async function open({ path, ...terms } = {}) {
  performance = await createDate(terms);
  await sell("<b>Kim</b>", [0, 1], "R-100", { name: "<i>Mina</i> Park" });
  await sell("김하은", [10]);
  await sell("Zoë", [FLOOR]);
  await visit(path);
}

async function sell(buyerId, seats, reference = "", contact = undefined) {
  const hold = await house.seating.holdSeats({ performance, buyerId, seats, boxOffice: true, requestId: randomUUID() });
  const amountMinor = BigInt(seats.reduce((sum, seat) => sum + (seat < FLOOR ? 50_000 : 40_000), 0));
  await house.client(BoxOffice).sellHold({ hold: hold.name, buyerId, amountMinor, channel: CASH, reference, contact, requestId: randomUUID() });
}

const part = name => page.getByRole("region", { name });
const press = name => page.getByRole("button", { name, exact: true }).click();
const shows = (text, within = page.locator("main")) => within.getByText(text).first().waitFor();
const skipToNextPoll = () => page.clock.fastForward(POLL_MS);
const listScans = async () => (await house.client(CheckIns).listCheckIns({ parent: performance })).scans;
const readStatus = () => house.client(CheckIns).getDoorStatus({ performance });
const readCode = async seat => (await house.client(Tickets).listTickets({ parent: performance })).tickets.find(ticket => ticket.seat === seat).code;
const createScanner = displayName => house.client(CheckIns).createScanner({ performance, scanner: { displayName }, requestId: randomUUID() });
const as = token => ({ headers: token ? { authorization: `Bearer ${token}` } : {} });

async function scan(code, { token, ...fields } = {}) {
  const { scans } = await house.client(CheckIns).checkIn({ performance, scans: [{ id: randomUUID(), ticket: { case: "code", value: code }, ...fields }] }, as(token));
  return scans[0];
}

/** Returns the names of the seats that are found. */
async function find(text) {
  await page.locator("main [type=search]").fill(text);
  await page.keyboard.press("Enter");
  await page.locator(".seat").or(page.getByText("No valid ticket matches")).first().waitFor();
  return page.locator(".seat").allTextContents();
}

/** Reads a QR code from the screen. */
async function decode(locator) {
  const { data, width, height } = PNG.sync.read(await locator.screenshot());
  return jsQR(new Uint8ClampedArray(data), width, height)?.data;
}

/** The node gets each call of the method, but the page gets no reply to the first `count`. */
const loseReplies = (method, count) => page.route(`**/${method}`, async route => {
  await route.fetch();
  await route.abort();
}, { times: count });

test("tickets are found by buyer id, order, reference or seat", async () => {
  await open();
  const ofKim = ["Stalls A 1", "Stalls A 2"];
  for (const [typed, seats] of [
    ["<b>Kim</b>", ofKim], ["r-100", ofKim], ["Stalls A", ofKim], ["a 2", ["Stalls A 2"]], ["2", ["Stalls B 1"]],
    ["＃２", ["Stalls B 1"]], ["하은", ["Stalls B 1"]], [" ZOE ", ["Floor 1"]], ["order 99", []], ["A 9", []],
    ["9".repeat(30), []], ["park", ofKim],
  ]) {
    assert.deepEqual(await find(typed), seats, typed);
  }
  await shows(/^<i>Mina<\/i> Park · \w{4}-1-\w{4} · R-100/);
  assert.deepEqual(page.faults, []);
});

test("a gift is found without the other tickets of its payer, and a transfer by its recipient", async () => {
  await open({ transferPolicy: {} });
  await sell("ann", [2], "", { name: "Ann Lee", email: "ann@example.com" });
  await sell("ann", [3], "", { name: "Bob Gift", email: "bob@example.com" });
  const { token } = await house.client(Tickets).transferTicket({ order: `${performance}/orders/1`, buyerId: "<b>Kim</b>", seats: [1], requestId: randomUUID() });
  await house.client(Tickets).acceptTransfer({ performance, token, buyerId: "ann", contact: { name: "Annie Friend", email: "annie@example.com" }, requestId: randomUUID() });
  const { bookingReference } = await house.client(Orders).getOrder({ name: `${performance}/orders/5` });
  for (const typed of [bookingReference, "Bob Gift", "bob@example.com"]) assert.deepEqual(await find(typed), ["Stalls A 4"], typed);
  assert.deepEqual(await find("Friend"), ["Stalls A 1", "Stalls A 2"], "the order that the ticket is part of");
});

test("a buyer is checked in once despite a double click, checked out, and both are undone", async () => {
  await open();
  await shows("0 inside, of 4 tickets");
  await find("R-100");
  await page.getByRole("button", { name: "Check in: Stalls A 1" }).dblclick({ delay: 150 });
  await shows("1 inside, of 4 tickets");
  await press("Check out: Stalls A 1");
  await shows("Checked out 1");
  assert.deepEqual((await listScans()).map(({ seat, direction, byHand }) => [seat, direction, byHand]), [[0, Scan_Direction.EXIT, true], [0, Scan_Direction.ENTRY, true]]);
  assert.equal(await part("Latest scans").getByRole("button", { name: /^Undo/ }).count(), 1, "only the last passage can be undone");
  await press("Undo: Stalls A 1 · Checked out");
  await press("Undo scan");
  await shows("1 inside, of 4 tickets");
  await press("Scans: Stalls A 1");
  await part("Check in by hand").getByRole("button", { name: "Undo: Stalls A 1 · Checked in" }).click();
  await photograph(page, "door-undo");
  await press("Undo scan");
  await shows("0 inside, of 4 tickets");
  await page.getByRole("button", { name: "Check in: Stalls A 1" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("lost replies do not scan twice, and a ticket that entered meanwhile is refused", async () => {
  await open();
  await find("R-100");
  await loseReplies("CheckIn", 4);
  await press("Check in: Stalls A 1");
  await shows("the result is unknown");
  await press("Try again");
  await shows("Stalls A 1 · Checked in", part("Check in by hand"));
  assert.equal((await listScans()).length, 1);

  await scan(await readCode(1), await createScanner("North door").then(({ token }) => ({ token })));
  await skipToNextPoll();
  await shows("North door", part("Latest scans"));
  await press("Check in: Stalls A 2");
  await shows(/Refused: already inside\. Entered .* at North door/, part("Check in by hand"));
});

test("a scanner is paired once by its QR code, shows its contact, and is revoked", async () => {
  await open();
  await press("Pair a scanner");
  await page.getByLabel("Name", { exact: true }).fill("<i>North</i> door");
  await page.getByLabel("Floor").check();
  await page.getByLabel("Online only").check();
  await page.getByLabel("Valid for").selectOption("3 days");
  await loseReplies("CreateScanner", 1);
  await page.getByRole("button", { name: "Show pairing code" }).dblclick();
  const link = await page.getByLabel("Pairing link").inputValue();
  assert.equal(await decode(page.getByRole("img", { name: "Pairing QR code" })), link);
  await shows("only over HTTPS");
  const { scanners, serverTime } = await readStatus();
  assert.deepEqual(scanners.map(({ displayName, zones, onlineOnly }) => [displayName, zones, onlineOnly]), [["<i>North</i> door", ["Floor"], true]]);
  assert.equal(Math.round(Number(scanners[0].expireTime.seconds - serverTime.seconds) / 86_400), 3);

  await shows("No contact yet");
  const token = new URLSearchParams(new URL(link).hash.slice(1)).get("token");
  await house.client(CheckIns).getScannerTable({ performance }, as(token));
  await skipToNextPoll();
  await shows("The scanner is connected.");
  await press("Done");
  await shows(/Last contact \d+ seconds? ago/);
  await page.getByRole("button", { name: "Revoke: <i>North</i> door" }).dblclick();
  assert.equal((await readStatus()).scanners[0].revoked, false);
  await press("Revoke scanner");
  await shows("Revoked");
  await assert.rejects(house.client(CheckIns).getScannerTable({ performance }, as(token)), { code: 7 });
});

test("conflicts are explained, and the history has each step", async () => {
  await open();
  const [north, south] = [await createScanner("North door"), await createScanner("South door")];
  const offline = { token: south.token, offlineVerdict: VALID };
  const [first, second] = [await readCode(0), await readCode(1)];
  await scan(first, { token: north.token });
  await scan(first, offline);
  await scan(first, { token: north.token });
  const { id } = await scan(first, { token: north.token, direction: Scan_Direction.EXIT });
  await house.client(CheckIns).undoCheckIn({ performance, scanId: id });
  await house.client(Tickets).reissueTicket({ performance, seat: 1, requestId: randomUUID() });
  await scan(second, offline);
  await scan(await readCode(10), { ...offline, offlineVerdict: VOID });
  await scan("https://example.org", { token: north.token });
  await house.client(CheckIns).revokeScanner({ performance, scanner: south.number });
  await scan(await readCode(FLOOR), offline);
  await skipToNextPoll();
  await shows("Conflicts (4)");
  for (const text of [
    /Stalls A 1 · Entered twice.*Entered .* at North door.*South door · offline/, /Stalls A 2 · Let through by mistake.*void ticket/,
    /Stalls B 1 · Refused by mistake.*showed “void ticket”/, /Floor 1 · Revoked scanner/,
  ]) {
    await shows(text, part("Conflicts"));
  }
  await shows("Refused: not a ticket", part("Latest scans"));

  await page.goto(`${consoleUrl}#/${performance}/orders/1`);
  await page.getByText("Order history").click();
  for (const text of ["Checked in", "Scan conflict", "Entered twice", "Scan refused", "Checked out", "Scan undone", "Ticket reissued"]) await shows(text, page.locator(".history"));
  await photograph(page, "door-history");
});

test("a reissue happens once despite a lost reply, voids the old code and shows the new one", async () => {
  await open();
  const old = await readCode(FLOOR);
  await find("Zoë");
  await press("Reissue: Floor 1");
  await photograph(page, "door-reissue");
  let between;
  await page.route("**/ReissueTicket", async route => {
    await route.fetch();
    between = await readCode(FLOOR);
    await route.abort();
  }, { times: 1 });
  await press("Void and reissue");
  const shown = await decode(page.getByRole("img", { name: "QR code of Floor 1" }));
  assert.equal(shown, between);
  await checkPage(page);
  await photograph(page, "door-ticket");
  await press("Close");
  await shows("Floor 1 has a new code.");
  assert.deepEqual([(await scan(old)).verdict, (await scan(shown)).verdict], [VOID, VALID]);
  await press("Show ticket: Floor 1");
  assert.equal(await decode(page.locator(".ticket .qr")), shown);
});

test("the door list has a byte order mark, no codes and no formulas", async () => {
  await open();
  await sell("=1+1", [2], '@SUM(1,"2")');
  await sell("+82 10", [3], "-5");
  await scan(await readCode(10));
  const [download] = await Promise.all([page.waitForEvent("download"), press("Door list (CSV)")]);
  assert.equal(download.suggestedFilename(), `door-list-night-${dates}.csv`);
  const bytes = await readFile(await download.path());
  assert.deepEqual([...bytes.subarray(0, 3)], [0xef, 0xbb, 0xbf]);
  const rows = Papa.parse(bytes.subarray(3).toString(), { skipEmptyLines: true }).data;
  assert.deepEqual(rows[0].slice(9), ["Name", "Booking reference"]);
  assert.equal(rows[1][9], "<i>Mina</i> Park");
  assert.match(rows[1][10], /^\w{4}-1-\w{4}$/);
  assert.deepEqual(rows.map(row => row.slice(0, 9)), [
    ["Block", "Row", "Seat", "Entry number", "Ticket type", "Buyer", "Order", "Reference", "Status"],
    ["Stalls", "A", "1", "", "", "<b>Kim</b>", "1", "R-100", "Not arrived"],
    ["Stalls", "A", "2", "", "", "<b>Kim</b>", "1", "R-100", "Not arrived"],
    ["Stalls", "A", "3", "", "", "'=1+1", "4", `'@SUM(1,"2")`, "Not arrived"],
    ["Stalls", "A", "4", "", "", "'+82 10", "5", "'-5", "Not arrived"],
    ["Stalls", "B", "1", "", "", "김하은", "2", "", "Inside"],
    ["Floor", "", "", "1", "", "Zoë", "3", "", "Not arrived"],
  ]);
  assert.deepEqual(page.faults, []);
});

test("the search, the door list and the scans reach past one page", async () => {
  // A page has 5,000 tickets, and an order at most 100.
  const standingAreas = [{ zone: "Floor", category: "Standing", capacity: 5_001 }];
  const venue = await house.catalog.importVenue({ venueId: "field", standingAreas, requestId: randomUUID() });
  performance = await createDate({ venue: venue.name, prices: [{ category: "Standing", amountMinor: 40_000n }] });
  for (const [order, count] of [...Array(50).fill(100), 1].entries()) {
    const tickets = { performance, buyerId: `guest-${order}`, count, zone: "Floor", requestId: randomUUID() };
    await house.client(BoxOffice).issueComplimentary(tickets);
  }
  const scans = range(0, 11).map(value => ({ id: randomUUID(), ticket: { case: "seat", value } }));
  await house.client(CheckIns).checkIn({ performance, scans });
  await visit();
  await shows("11 inside, of 5,001 tickets");
  await press("Show older scans");
  await shows("Floor 1 · Checked in", part("Latest scans"));
  const [download] = await Promise.all([page.waitForEvent("download"), press("Door list (CSV)")]);
  assert.equal((await readFile(await download.path(), "utf8")).trim().split("\r\n").length, 1 + 5_001);
  assert.deepEqual(await find("Floor 5001"), ["Floor 5001"]);
  assert.equal((await find("Floor")).length, 100);
  await shows("Narrow the search");
});

test("the page says when its figures are stale, and recovers", async () => {
  await open();
  await page.goto(`${consoleUrl}#/door`);
  await page.locator(".rows").getByText(`Night ${dates}`, { exact: true }).click();
  await shows("0 inside");
  await page.route("**/GetDoorStatus", route => route.abort());
  await skipToNextPoll();
  await shows("may be out of date");
  await scan(await readCode(0));
  await page.unrouteAll();
  await skipToNextPoll();
  await shows("1 inside");
  await page.getByText("may be out of date").first().waitFor({ state: "hidden" });
});

test("one pairing serves several dates, warns if it will not last, and is revoked on all of them", async () => {
  const phases = [{ kind: 2, openTime: fromNow(-86_400), closeTime: fromNow(9 * 86_400) }];
  const encore = await createDate({ displayName: "Encore", startTime: fromNow(10 * 86_400), phases });
  await open();
  await press("Pair a scanner");
  await page.getByLabel("Name", { exact: true }).fill("North");
  await page.getByLabel(/Encore/).check();
  await shows("Safari deletes the pairing");
  await page.getByLabel("Valid for").selectOption("1");
  await shows("The pairing expires before");
  await page.getByLabel("Valid for").selectOption("");
  await review(page, "door-pair-dates");
  await press("Show pairing code");
  const link = await page.getByLabel("Pairing link").inputValue();
  assert.equal(await decode(page.getByRole("img", { name: "Pairing QR code" })), link);
  const fields = new URLSearchParams(new URL(link).hash.slice(1));
  assert.deepEqual(fields.getAll("performance").map(id => `performances/${id}`), [performance, encore]);
  const readTables = () => [performance, encore].map((name, index) => house.client(CheckIns).getScannerTable({ performance: name }, as(fields.getAll("token")[index])));
  const [, { scanner }] = await Promise.all(readTables());
  assert.ok(scanner.expireTime.seconds > fromNow(10 * 86_400).seconds);

  const scans = [{ id: randomUUID(), ticket: { case: "code", value: "junk" }, offlineVerdict: VALID }];
  await house.client(CheckIns).checkIn({ performance, scans }, as(fields.get("token")));
  await skipToNextPoll();
  await shows("People in the venue: 1.");
  await press("Done");
  await press("Revoke: North");
  await photograph(page, "door-revoke-dates");
  await press("Revoke this name on all dates");
  await shows("Revoked");
  await Promise.all(readTables().map(table => assert.rejects(table, { code: 7 })));
  await part("Conflicts").getByRole("button", { name: /^Undo/ }).click();
  await press("Undo scan");
  await shows("People in the venue: 0.");
});

// This test is the last one, because its print dialog stays open.
test("the box office prints the tickets of a sale and of an order, and nothing else", async () => {
  await open({ path: "box-office", seatNotes: [{ seats: [4], text: "Behind a pillar" }] });
  await house.catalog.updateSeller({ seller: { displayName: "Harbour Theatre", colour: "#7a1f3d" }, updateMask: { paths: ["display_name", "colour"] }, requestId: randomUUID() });
  // The full browser makes no PDF while its print dialog is open, and Playwright cannot close that. So only the last print opens it.
  await page.evaluate(() => Object.assign(window, { openPrintDialog: print, prints: 0, print: () => window.prints++ }));
  await page.getByLabel("Add seats by name").fill("A 3-10");
  await page.keyboard.press("Enter");
  await shows("Behind a pillar");
  await press("Hold 8 seats");
  await shows("₩400,000");
  await shows("Behind a pillar");
  await press("Paid in cash");
  await page.getByRole("button", { name: "Print tickets" }).dblclick();
  assert.equal(await decode(page.getByRole("img", { name: "QR code of Stalls A 10" })), await readCode(9));
  assert.equal(await page.evaluate(() => window.prints), 1);
  const pdfium = await PDFiumLibrary.init();
  const pdf = await page.pdf({ format: "A4", path: process.env.SCREENSHOTS && `${process.env.SCREENSHOTS}/counter-tickets.pdf` });
  const pages = [...(await pdfium.loadDocument(pdf)).pages()].map(each => each.getText());
  pdfium.destroy();
  const countAll = pattern => pages.map(text => text.match(pattern)?.length ?? 0);
  assert.equal(countAll(/\w{4}-4/g).reduce((a, b) => a + b), 8);
  assert.deepEqual(countAll(/Night \d/g), countAll(/\w{4}-4/g), "no ticket is split between pages");
  assert.deepEqual(countAll(/₩50,000/g), countAll(/\w{4}-4/g));
  assert.deepEqual(countAll(/Harbour Theatre/g), countAll(/Night \d/g));
  assert.equal(pages.join().match(/Behind a pillar/g).length, 1);
  assert.doesNotMatch(pages.join(), /Box office|Close/);
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "hidden" });

  await page.goto(`${page.url()}?order=1`);
  await shows("<i>Mina</i> Park");
  await page.evaluate(() => Object.assign(window, { print: window.openPrintDialog, onbeforeprint: () => window.prints++ }));
  await page.getByRole("region", { name: "Order", exact: true }).getByRole("button", { name: "Print tickets" }).click();
  await eventually("second print", () => page.evaluate(() => window.prints === 2));
  assert.equal(await decode(page.locator(".ticket .qr").last()), await readCode(1));
  assert.equal(await page.locator(".ticket").count(), 2);
  await photograph(page, "counter-tickets");
  assert.deepEqual(page.faults, []);
});
