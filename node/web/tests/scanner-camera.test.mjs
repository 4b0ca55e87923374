// From the shop to the door: the QR code on the buyer's screen, seen by the scanner page through Chromium's fake camera.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Scan_Verdict as Verdict } from "@earlybird/sdk";
import { renderSVG } from "uqr";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, openShopHouse } from "./house.mjs";
import { openScanner, PHONE, waitForConnection, waitForUpload } from "./scanner.mjs";

const performance = "performances/late-set";
/** Chromium plays an MJPEG file in a loop, at this rate. */
const FRAMES_A_SECOND = 30;
const FRAME = { width: 640, height: 480 };

let browser;
let house;
let folder;
let easel;
let emptyFrame;

/** Puts pictures before the camera, each for some seconds. The camera reads the file when it starts. */
const showToCamera = (...scenes) =>
  writeFile(join(folder, "camera.mjpeg"), Buffer.concat(scenes.flatMap(([frame, seconds]) => Array(seconds * FRAMES_A_SECOND).fill(frame))));

/** A camera's frame with this picture in it, held a little askew. */
async function photograph(picture, type = "image/png") {
  const image = picture ? `<img src="data:${type};base64,${picture.toString("base64")}" style="width: 320px; rotate: 12deg">` : "";
  await easel.setContent(`<body style="margin: 0; height: 100vh; display: grid; place-items: center; background: #665">${image}`);
  return easel.screenshot({ type: "jpeg", quality: 60 });
}

/** Buys two seats in the shop, and returns a frame with the QR code of each. */
async function buyTickets() {
  const page = await openPage(browser, `${house.url}/${performance}`);
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
  await page.getByLabel("Ticket").first().selectOption({ index: 1 });
  await page.getByText("₩101,000", { exact: true }).waitFor();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("link", { name: "Show tickets" }).click();
  const frames = [];
  for (const index of [0, 1]) frames.push(await photograph(await page.locator(".ticket-qr").nth(index).screenshot()));
  await page.context().close();
  return frames;
}

const addScanner = () => house.api.checkIns.createScanner({ performance, scanner: { displayName: "North door" } });
const listScans = async ({ number }) => (await house.api.checkIns.listCheckIns({ parent: performance })).scans.filter(scan => scan.scanner === number).reverse();
const pressCamera = page => page.getByRole("button", { name: "Camera" }).click();

/** Opens a scanner, and turns its camera off. */
async function openIdleScanner(scanner) {
  await showToCamera([emptyFrame, 1]);
  const page = await openScanner(browser, scanner.pairingLink);
  await page.waitForFunction(() => document.querySelector("video").currentTime > 0);
  await pressCamera(page);
  return page;
}

/** Shows a ticket again and again, and returns the first two verdicts. */
async function showTwice(page, frame) {
  await showToCamera([frame, 2], [emptyFrame, 4]);
  const verdicts = page.evaluate(() => new Promise(resolve => {
    const seen = new Map();
    new MutationObserver(() => {
      const verdict = document.querySelector(".verdict[data-key]");
      if (verdict) seen.set(verdict.dataset.key, Array.from(verdict.querySelectorAll("h2, dt, dd, p, small"), part => part.textContent).join(" "));
      if (seen.size === 2) resolve([...seen.values()]);
    }).observe(document.querySelector("#verdict"), { childList: true });
  }));
  await pressCamera(page);
  const texts = await verdicts;
  await pressCamera(page);
  return texts;
}

let tickets;

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "earlybird-camera-"));
  browser = await openBrowser(["--use-fake-ui-for-media-stream", "--use-fake-device-for-media-stream", `--use-file-for-fake-video-capture=${join(folder, "camera.mjpeg")}`]);
  house = await openShopHouse();
  easel = await openPage(browser, "about:blank", { viewport: FRAME });
  emptyFrame = await photograph();
  tickets = await buyTickets();
});
after(async () => {
  await browser?.close();
  await house?.close();
  await rm(folder, { recursive: true });
});

test("a ticket from the shop is admitted once and refused the second time, online", { timeout: 90_000 }, async () => {
  // This scanner cannot decide by itself, so the verdicts are the node's however slow the machine is.
  const scanner = await house.api.checkIns.createScanner({ performance, scanner: { displayName: "North door", onlineOnly: true } });
  const page = await openIdleScanner(scanner);
  const [first, second] = await showTwice(page, tickets[0]);
  assert.match(first, /^Admit Zone Stalls Row \w Seat \d+ Child\s*$/);
  assert.match(second, /^Already inside .* Entered at \d\d:\d\d \(.*\), at this scanner/);
  const scans = await listScans(scanner);
  assert.deepEqual(scans.slice(0, 2).map(scan => [scan.verdict, scan.offlineVerdict]), [[Verdict.VALID, 0], [Verdict.ALREADY_INSIDE, 0]]);
  await checkPage(page);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("a ticket from the shop is admitted once and refused the second time, offline", { timeout: 90_000 }, async () => {
  const scanner = await addScanner();
  const page = await openIdleScanner(scanner);
  await page.context().setOffline(true);
  await waitForConnection(page, "offline");
  const [first, second] = await showTwice(page, tickets[1]);
  assert.match(first, /^Admit Zone Stalls Row \w Seat \d+ Standard Checked offline/);
  assert.match(second, /^Already inside .* at this scanner\. Checked offline/);
  assert.deepEqual(await listScans(scanner), []);
  await page.context().setOffline(false);
  await waitForUpload(page);
  const scans = (await listScans(scanner)).slice(0, 2).map(scan => [scan.verdict, scan.offlineVerdict, scan.conflict]);
  assert.deepEqual(scans, [[Verdict.VALID, Verdict.VALID, 0], [Verdict.ALREADY_INSIDE, Verdict.ALREADY_INSIDE, 0]]);
  await page.context().close();
});

test("a code that stays in view is one scan", async () => {
  const scanner = await addScanner();
  await showToCamera([tickets[0], 1]);
  const page = await openScanner(browser, scanner.pairingLink);
  await page.locator(".verdict.old").waitFor();
  await waitForUpload(page);
  assert.equal((await listScans(scanner)).length, 1);
  await page.context().close();
});

test("a page that is not paired reads a pairing code with its camera", async () => {
  const scanner = await addScanner();
  await showToCamera([await photograph(Buffer.from(renderSVG(scanner.pairingLink, { border: 4 })), "image/svg+xml"), 1]);
  const page = await openPage(browser, `${house.browsers}/scanner/`, PHONE);
  await page.getByRole("heading", { name: /Late set.*North door/ }).waitFor();
  await eventually("contact", async () => (await house.api.checkIns.getDoorStatus({ performance })).scanners.at(-1).contactTime);
  assert.equal(await page.locator(".verdict.refuse").count(), 0);
  await page.context().close();
});
