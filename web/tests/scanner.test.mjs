// The scanner page with a keyboard-type scanner, a real node, and a network that fails.

import assert from "node:assert/strict";
import { after, afterEach, before, beforeEach, test } from "node:test";
import { RecordedScan_Conflict as Conflict, Scan_Verdict as Verdict, ZoneChange } from "@earlybird/sdk";
import { openBrowser } from "./browser.mjs";
import { checkPage } from "./house.mjs";
import { photograph } from "./inventory.mjs";
import {
  BALCONY_E1, FLOOR_3, openNetwork, openScanner, openScannerPage, openVenue, readVerdict, scan, scanByKeys, STALLS_A1,
  submitCode, waitForConnection, waitForTable, waitForText, waitForUpload,
} from "./scanner.mjs";

/** A name for this machine that is not a secure context. */
const PLAIN_HOST = "door.test";

let browser;
let venue;
let network;
let show;

before(async () => {
  browser = await openBrowser([`--host-resolver-rules=MAP ${PLAIN_HOST} 127.0.0.1`, "--no-proxy-server"]);
  venue = await openVenue();
});
beforeEach(async () => {
  network = await openNetwork(venue.port);
  show = await venue.addPerformance();
});
afterEach(async () => {
  for (const context of browser.contexts()) await context.close();
  network.close();
});
after(async () => {
  await browser?.close();
  await venue?.close();
});

const pair = async (scanner, options) => openScanner(browser, network.link(await show.addScanner(scanner)), options);
const press = (page, name) => page.getByRole("button", { name, exact: typeof name === "string" }).click();
const undo = page => readVerdict(page, () => press(page, /^Undo /));
const listVerdicts = async () => (await show.scans()).map(each => each.verdict);
const enterElsewhere = value => venue.api.checkIns
  .checkIn({ performance: show.performance, scans: [{ id: crypto.randomUUID(), ticket: { case: "code", value } }] });

async function goOffline(page) {
  network.state = "down";
  await waitForConnection(page, "offline");
}

async function goOnline(page) {
  network.state = "up";
  await waitForUpload(page);
}

/** Opens another pairing link in the same tab, which loads the page again. */
const follow = (page, link) => Promise.all([page.waitForEvent("load"), page.evaluate(to => location.assign(to), link)]);

async function pairAgain(page, scanner) {
  await follow(page, network.link(scanner));
  await page.locator(".connection").waitFor();
}

for (const where of ["online", "offline"]) {
  test(`each kind of code gets its verdict ${where}, with a shape for each meaning`, async () => {
    const [valid, leaked, balcony, standing] = await show.issue(STALLS_A1, STALLS_A1 + 1, BALCONY_E1, FLOOR_3);
    await venue.api.tickets.reissueTicket({ performance: show.performance, seat: STALLS_A1 + 1 });
    const [foreign] = await (await venue.addPerformance()).issue(STALLS_A1);
    const scanner = await show.addScanner({ zones: ["Stalls", "Floor"], onlineOnly: where === "online" });
    // Without HTTPS the page has no camera and no WebCrypto, and must still verify codes.
    const page = await openScanner(browser, network.link(scanner, where === "offline" ? PLAIN_HOST : undefined));
    if (where === "offline") await page.getByText("The camera needs HTTPS.").waitFor();
    await page.getByText("Only Stalls, Floor").waitFor();
    assert.doesNotMatch(page.url(), /#|token/);
    if (where === "offline") await goOffline(page);
    const cases = [
      [valid, Verdict.VALID, "tick", /^Admit Zone Stalls Row A Seat 1 Standard/],
      [valid.toLowerCase(), Verdict.ALREADY_INSIDE, "triangle", /^Already inside .* Entered .*at this scanner/],
      [standing, Verdict.VALID, "tick", /^Admit Zone Floor Entry number 3 /],
      [leaked, Verdict.VOID, "cross", /^Void ticket Zone Stalls Row A Seat 2 It was refunded, transferred/],
      [balcony, Verdict.OTHER_ZONE, "triangle", /^Wrong door Zone Balcony/],
      [foreign, Verdict.OTHER_PERFORMANCE, "cross", /^Wrong performance/],
      [`${valid.slice(0, 60)}${valid[60] === "A" ? "B" : "A"}${valid.slice(61)}`, Verdict.NOT_A_TICKET, "cross", /^Not a ticket/],
      ["<b>hello</b> world", Verdict.NOT_A_TICKET, "cross", /^Not a ticket/],
    ];
    const shapes = new Set();
    for (const [code, , shape, text] of cases) {
      assert.match(await scan(page, code), text);
      assert.equal(await page.locator(".shape").getAttribute("data-key"), shape);
      if (where === "online" && !shapes.has(shape)) await checkPage(page, shape);
      shapes.add(shape);
    }
    // Too long for a request, and cut in the middle of a surrogate pair.
    await page.getByLabel("Ticket code").fill(`x${"🎫".repeat(3000)}`);
    assert.match(await readVerdict(page, () => press(page, "Check")), /^Not a ticket/);
    await goOnline(page);
    assert.deepEqual(await listVerdicts(), [...cases.map(([, verdict]) => verdict), Verdict.NOT_A_TICKET]);
    assert.equal((await show.status()).conflicts, 0);
    if (where === "online") assert.deepEqual(page.faults, []);
  });
}

test("a ticket exits and enters again, and a scan is undone, online and offline", async () => {
  const codes = await show.issue(0, 1);
  const page = await pair();
  for (const [index, code] of codes.entries()) {
    if (index === 1) await goOffline(page);
    assert.match(await scan(page, code), /^Admit/);
    assert.match(await undo(page), new RegExp(`^Undone Zone Stalls Row A Seat ${index + 1}`));
    assert.ok(await page.getByRole("button", { name: "Undo last scan" }).isDisabled());
    assert.match(await scan(page, code), /^Admit/);
    await press(page, "Exit");
    assert.match(await scan(page, code), /^Checked out/);
    assert.match(await scan(page, code), /^Not inside/);
    await press(page, "Entry");
    assert.match(await scan(page, code), /^Admit/);
  }
  await goOnline(page);
  const { VALID, NOT_INSIDE } = Verdict;
  const ofOneTicket = [[VALID, true], [VALID, false], [VALID, false], [NOT_INSIDE, false], [VALID, false]];
  assert.deepEqual((await show.scans()).map(each => [each.verdict, each.undone]), [...ofOneTicket, ...ofOneTicket]);
  const { inside, conflicts } = await show.status();
  assert.deepEqual({ inside, conflicts }, { inside: 2, conflicts: 0 });
});

test("a keyboard-type scanner works with any layout, input method, focus, prefix and suffix", async () => {
  const codes = await show.issue(0, 1, 2, 3, 4, 5, 6);
  const page = await pair();
  const azerty = key => {
    const typed = { A: "Q", Q: "A", W: "Z", Z: "W", M: "?", 2: "é", 3: '"', 4: "'", 5: "(", 6: "-", 7: "è" }[key] ?? key;
    return { key: typed, text: typed };
  };
  const scannerForQwertz = key => ({ Y: { code: "KeyZ" }, Z: { code: "KeyY" } })[key];
  const korean = key => (/\d/.test(key) ? {} : { key: "Process", text: undefined, windowsVirtualKeyCode: 229 });
  assert.match(await scanByKeys(page, codes[0], azerty), /^Admit .* Seat 1 /);
  assert.match(await scanByKeys(page, `]Q1${codes[1]}$`, scannerForQwertz, ["Tab"]), /^Admit .* Seat 2 /);
  assert.match(await scanByKeys(page, codes[2], undefined, []), /^Admit .* Seat 3 /);
  await page.getByLabel("Ticket code").focus();
  assert.match(await scanByKeys(page, codes[3], korean), /^Admit .* Seat 4 /);
  assert.match(await scanByKeys(page, codes[4], azerty), /^Admit .* Seat 5 /);
  assert.equal(await page.getByLabel("Ticket code").inputValue(), "");
  // The scanner's Enter must not press the button.
  await page.getByRole("button", { name: /^Undo / }).focus();
  assert.match(await scanByKeys(page, codes[5], undefined, ["Enter", "Enter"]), /^Admit .* Seat 6 /);
  await page.getByLabel("Ticket code").fill(` ${codes[6]} `);
  assert.match(await readVerdict(page, () => press(page, "Check")), /^Admit .* Seat 7 /);
  await waitForUpload(page);
  assert.deepEqual((await show.scans()).map(each => [each.verdict, each.undone]), codes.map(() => [Verdict.VALID, false]));
});

test("a scan whose answer is lost stays one scan, and an offline scan of a ticket inside is a conflict", async () => {
  const [code, shared] = await show.issue(0, 1);
  const page = await pair();
  network.state = "mute";
  assert.match(await scan(page, code), /^Admit .* Checked offline/);
  await page.getByText("1 waiting to upload").waitFor();
  await goOnline(page);
  const recorded = (await show.scans()).map(each => [each.verdict, each.offlineVerdict, each.conflict]);
  assert.deepEqual(recorded, [[Verdict.VALID, Verdict.VALID, 0]]);

  await goOffline(page);
  await enterElsewhere(shared);
  assert.match(await scan(page, shared), /^Admit/);
  await goOnline(page);
  assert.deepEqual((await show.scans()).map(each => each.conflict), [0, 0, Conflict.DOUBLE_ENTRY]);
  assert.equal((await show.status()).inside, 2);
  await waitForText(page, "1 conflict");
});

test("a scanner that is online only admits nobody without an answer, and its second try is the same scan", async () => {
  const [code] = await show.issue(STALLS_A1);
  const page = await pair({ onlineOnly: true });
  network.state = "mute";
  assert.match(await scan(page, code), /^Not checked The server did not answer/);
  await goOffline(page);
  await page.getByText("This scanner may not check tickets offline.").waitFor();
  assert.match(await scan(page, code), /^Not checked/);
  network.state = "up";
  assert.match(await scan(page, code), /^Admit/);
  assert.deepEqual(await listVerdicts(), [Verdict.VALID]);
});

test("a reload while offline keeps the page, the scans and the table with an entry at another door", async () => {
  const [first, second, elsewhere] = await show.issue(0, 1, 2);
  const page = await pair();
  await page.evaluate(() => navigator.serviceWorker.ready);
  await enterElsewhere(elsewhere);
  await waitForTable(page);
  await goOffline(page);
  assert.match(await scan(page, first), /^Admit/);
  await page.reload();
  await page.getByText("1 waiting to upload").waitFor();
  assert.match(await scan(page, first), /^Already inside/);
  assert.match(await scan(page, second), /^Admit .* Seat 2 /);
  assert.match(await scan(page, elsewhere), /^Already inside .* This ticket has already entered/);
  await goOnline(page);
  const { VALID, ALREADY_INSIDE } = Verdict;
  assert.deepEqual(await listVerdicts(), [VALID, VALID, ALREADY_INSIDE, VALID, ALREADY_INSIDE]);
});

test("a scanner whose clock shows 2001 or 2099 gives the same verdicts", async () => {
  const page = await pair();
  for (const [year, seat] of [[2001, 0], [2099, 3]]) {
    const [old, leaked] = await show.issue(seat, seat + 1);
    await venue.api.tickets.reissueTicket({ performance: show.performance, seat: seat + 1 });
    await page.evaluate(wrongMs => {
      const { now } = Date;
      const shiftMs = wrongMs - now();
      Date.now = () => now() + shiftMs;
    }, Date.UTC(year, 5));
    await waitForTable(page);
    await page.getByText("Tickets updated just now").waitFor();
    await goOffline(page);
    const [soldMeanwhile] = await show.issue(seat + 2);
    assert.match(await scan(page, old), /^Admit/);
    assert.match(await scan(page, leaked), /^Void/);
    assert.match(await scan(page, soldMeanwhile), /^Admit/);
    assert.match(await scan(page, soldMeanwhile), /^Already inside/);
    await goOnline(page);
    const readYear = ({ scanTime }) => new Date(Number(scanTime.seconds) * 1000).getUTCFullYear();
    const scans = (await show.scans()).slice(-4);
    assert.deepEqual(scans.map(each => [readYear(each), each.conflict]), Array(4).fill([year, 0]));
  }
});

test("a revoked scanner uploads its scans and stops, also after a reload offline, until it is paired again", async () => {
  const [first, second] = await show.issue(0, 1);
  const page = await pair();
  await page.evaluate(() => navigator.serviceWorker.ready);
  await goOffline(page);
  assert.match(await scan(page, first), /^Admit/);
  await venue.api.checkIns.revokeScanner({ performance: show.performance, scanner: 1 });
  await goOnline(page);
  await waitForText(page, "This scanner was revoked or has expired.");
  await checkPage(page);
  network.state = "down";
  await page.reload();
  await page.getByText("This scanner was revoked or has expired.").waitFor();
  await submitCode(page, second);
  network.state = "up";
  await pairAgain(page, await show.addScanner({ displayName: "South door" }));
  await page.getByText("South door").waitFor();
  assert.match(await scan(page, second), /^Admit/);
  await waitForUpload(page);
  assert.deepEqual((await show.scans()).map(each => [each.scanner, each.conflict]), [[1, Conflict.REVOKED_SCANNER], [2, 0]]);
});

test("a missing pairing, a wrong token, an expired scanner and a second tab each have a message", async () => {
  const expiring = network.link(await show.addScanner({}, { seconds: 1n }));
  const link = network.link(await show.addScanner());
  const page = await openScannerPage(browser, link.split("#")[0]);
  await page.getByRole("heading", { name: "Not paired" }).waitFor();
  await follow(page, link.slice(0, -10));
  await page.getByText("The server does not accept this pairing.").waitFor();
  await follow(page, expiring);
  await waitForText(page, "This scanner was revoked or has expired.");
  const second = await page.context().newPage();
  await second.goto(link);
  await waitForConnection(second, "online");
  await page.getByRole("heading", { name: "Open in another tab" }).waitFor();
});

test("waiting scans survive pairing again, for the same performance and for another", async () => {
  const [first, second] = await show.issue(0, 1);
  const page = await pair();
  await page.evaluate(() => navigator.serviceWorker.ready);
  await goOffline(page);
  assert.match(await scan(page, first), /^Admit/);
  await venue.api.checkIns.revokeScanner({ performance: show.performance, scanner: 1 });
  await pairAgain(page, await show.addScanner());
  await page.getByText("until it has loaded the ticket list").waitFor();
  await goOnline(page);
  await goOffline(page);
  assert.match(await scan(page, second), /^Admit/);
  await pairAgain(page, await (await venue.addPerformance()).addScanner());
  await page.getByText("1 waiting to upload").waitFor();
  await goOnline(page);
  assert.deepEqual((await show.scans()).map(each => [each.scanner, each.verdict, each.conflict]), Array(2).fill([2, Verdict.VALID, 0]));
});

test("after a restored backup the scanner uploads its scans and undos again, also if the backup lacks it", async () => {
  const codes = await show.issue(0, 1, 2);
  await venue.backUp();
  const page = await pair();
  assert.match(await scan(page, codes[0]), /^Admit/);
  await waitForUpload(page);
  await venue.restore();
  await waitForText(page, "Scanner stopped");
  await pairAgain(page, await show.addScanner());
  await waitForTable(page);
  await waitForUpload(page);
  assert.deepEqual(await listVerdicts(), [Verdict.VALID]);
  assert.equal((await show.status()).inside, 1);
  assert.equal(await page.getByText("The server was restored from a backup").count(), 0);

  await venue.backUp();
  for (const code of codes.slice(1)) assert.match(await scan(page, code), /^Admit/);
  await undo(page);
  await waitForUpload(page);
  const summarise = async () => (await show.scans()).map(({ id, verdict, undone, conflict }) => ({ id, verdict, undone, conflict }));
  const before = await summarise();
  await venue.restore();
  await waitForText(page, "The server was restored from a backup");
  await waitForUpload(page);
  assert.deepEqual(await summarise(), before);
  assert.match(await scan(page, codes[1]), /^Already inside/);
});

test("offline, a code with an unknown key and a scan that cannot be stored admit nobody, and say why", async () => {
  const page = await pair();
  await goOffline(page);
  const [code] = await show.issue(STALLS_A1);
  // The first character holds the high bits of the key's number.
  assert.match(await scan(page, `B${code.slice(1)}`), /^Not a ticket This code may have a newer signing key/);
  await page.evaluate(() => {
    IDBObjectStore.prototype.put = () => {
      throw new DOMException("The disk is full.", "QuotaExceededError");
    };
  });
  assert.match(await scan(page, code), /^Not checked This device could not store the scan/);
});

test("the page speaks Korean, fits a small phone in the dark, and warns of a pairing that ends early", async () => {
  const [code] = await show.issue(FLOOR_3);
  const forOneDay = await show.addScanner({ displayName: "<i>북문</i>".repeat(15) }, { seconds: 86_400n });
  const phone = { locale: "ko-KR", colorScheme: "dark", viewport: { width: 320, height: 640 } };
  const page = await openScanner(browser, network.link(forOneDay), phone);
  await page.getByText(/카메라를 찾을 수 없습니다|카메라 접근이 차단되었습니다/).waitFor();
  assert.match(await scan(page, code), /^입장 가능 구역 Floor 입장 번호 3 일반/);
  await checkPage(page);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320);
  await press(page, "English");
  await page.getByRole("heading", { name: "Admit" }).waitFor();
  assert.match(await page.locator(".date").innerText(), /\d\d:\d\d/);
  for (const warning of [/This pairing expires on/, /Safari deletes/]) await page.getByText(warning).waitFor();
  await photograph(page, "scanner-early");
});

test("one link pairs a matinee and an evening, and the steward changes the date offline", async () => {
  const { etag } = await venue.api.catalog.getVenue({ name: "venues/club" });
  await venue.api.catalog.updateVenue({
    venue: { name: "venues/club", timeZone: "Asia/Seoul", etag },
    updateMask: { paths: ["time_zone"] },
    zoneChange: ZoneChange.KEEP_INSTANTS,
  });
  const midnightUtc = (Math.floor(Date.now() / 86_400_000) + 2) * 86_400;
  const [matinee, evening] = await Promise.all([5, 10].map(hours => {
    const [startTime, openTime] = [hours, -72].map(offset => ({ seconds: BigInt(midnightUtc + offset * 3600) }));
    return venue.addPerformance({ startTime, phases: [{ kind: 2, openTime, closeTime: startTime }] });
  }));
  const [[early], [late]] = [await matinee.issue(STALLS_A1), await evening.issue(STALLS_A1)];
  const [first, second] = await Promise.all([matinee, evening].map(date => date.addScanner({}, { seconds: 7n * 86_400n })));
  const page = await openScanner(browser, `${network.link(first)}&${second.pairingLink.split("#")[1]}`);
  await page.getByRole("option", { name: /19:00/ }).waitFor({ state: "attached" });
  assert.match(await page.locator("option:checked").innerText(), /14:00/);
  assert.equal(await page.getByText(/pairing/).count(), 0);

  await goOffline(page);
  assert.match(await scan(page, early), /^Admit/);
  assert.match(await scan(page, late), /^Wrong performance This ticket is for .*19:00/);
  await checkPage(page);
  await photograph(page, "scanner-dates");
  await page.getByLabel("Date").selectOption(evening.performance);
  assert.match(await scan(page, late), /^Admit/);
  await page.evaluate(() => navigator.serviceWorker.ready);
  await page.reload();
  assert.match(await page.locator("option:checked").innerText(), /19:00/);
  assert.match(await scan(page, late), /^Already inside/);
  await page.setViewportSize({ width: 760, height: 390 });
  await photograph(page, "scanner-dates-landscape");
  await goOnline(page);
  for (const date of [matinee, evening]) assert.deepEqual(await date.status().then(({ inside, conflicts }) => [inside, conflicts]), [1, 0]);
});
