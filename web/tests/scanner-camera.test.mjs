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
import { openScanner, PHONE, waitForUpload } from "./scanner.mjs";

const performance = "performances/late-set";
/** As in src/scanner/camera.ts, with one more frame. */
const ABSENCE_MS = 1600;
const FRAME = { width: 640, height: 480 };

let browser;
let house;
let folder;
let easel;

/** Puts a picture before the camera. Chromium reads the file when the camera starts, and plays it in a loop. */
const showToCamera = frame => writeFile(join(folder, "camera.mjpeg"), Buffer.concat([frame, frame]));

/** A camera's frame with this picture in it, held a little askew. */
async function photograph(picture, type = "image/png") {
  const image = picture ? `<img src="data:${type};base64,${picture.toString("base64")}" style="width: 320px; rotate: 12deg">` : "";
  await easel.setContent(`<body style="margin: 0; height: 100vh; display: grid; place-items: center; background: #665">${image}`);
  return easel.screenshot({ type: "jpeg", quality: 60 });
}

/** Buys two seats in the shop, and returns a frame with the QR code of the first. */
async function buyTicket() {
  const page = await openPage(browser, `${house.url}/${performance}`);
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
  await page.getByLabel("Ticket").first().selectOption({ index: 1 });
  await page.getByText("₩101,000", { exact: true }).waitFor();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("link", { name: "Show tickets" }).click();
  const frame = await photograph(await page.locator(".ticket-qr").first().screenshot());
  await page.context().close();
  return frame;
}

const addScanner = more =>
  house.api.checkIns.createScanner({ performance, scanner: { displayName: "North door", ...more } });
const listScans = async ({ number }) => (await house.api.checkIns.listCheckIns({ parent: performance })).scans.filter(scan => scan.scanner === number).reverse();

/** Runs in the page. Collects the text of each verdict, by its number. */
function recordVerdicts() {
  window.verdicts = new Map();
  new MutationObserver(() => {
    const verdict = document.querySelector(".verdict[data-key]");
    const parts = verdict?.querySelectorAll("h2, dt, dd, p, small");
    if (verdict) window.verdicts.set(verdict.dataset.key, Array.from(parts, part => part.textContent).join(" "));
  }).observe(document.querySelector("#verdict"), { childList: true });
}

/** Runs in the page. Counts the frames that the page reads. */
function countFrames() {
  const { prototype } = CanvasRenderingContext2D;
  const { getImageData } = prototype;
  window.framesRead = 0;
  prototype.getImageData = function (...area) {
    window.framesRead++;
    return getImageData.apply(this, area);
  };
}

/** Turns the camera off and on, so that it shows this frame. */
async function restartCamera(page, frame) {
  const button = page.getByRole("button", { name: "Camera" });
  await page.waitForFunction(() => document.querySelector("video").currentTime > 0);
  await button.click();
  await showToCamera(frame);
  await button.click();
}

/** Waits until the page has read frames for longer than a code must be away to be a new scan. */
async function watchFrames(page) {
  const read = () => page.evaluate(() => [window.framesRead, performance.now()]);
  const [frames, startMs] = await read();
  await eventually("frames", () => read().then(([count, nowMs]) => count > frames + 8 && nowMs > startMs + ABSENCE_MS));
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "earlybird-camera-"));
  browser = await openBrowser(["--use-fake-ui-for-media-stream", "--use-fake-device-for-media-stream", `--use-file-for-fake-video-capture=${join(folder, "camera.mjpeg")}`]);
  house = await openShopHouse();
  easel = await openPage(browser, "about:blank", { viewport: FRAME });
});
after(async () => {
  await browser?.close();
  await house?.close();
  await rm(folder, { recursive: true });
});

test("a ticket from the shop is one scan while it stays in view, and is refused when it comes back", async () => {
  const [ticket, nothing] = [await buyTicket(), await photograph()];
  // This scanner cannot decide by itself, so the verdicts are the node's however slow the machine is.
  const scanner = await addScanner({ onlineOnly: true });
  await showToCamera(nothing);
  const page = await openScanner(browser, scanner.pairingLink);
  for (const script of [recordVerdicts, countFrames]) await page.evaluate(script);
  const readVerdicts = () => page.evaluate(() => [...window.verdicts.values()]);
  await restartCamera(page, ticket);
  const first = await eventually("verdict", async () => (await readVerdicts())[0]);
  assert.match(first, /^Admit Zone Stalls Row \w Seat \d+ Child\s*$/);
  await watchFrames(page);
  assert.equal((await readVerdicts()).length, 1);

  await restartCamera(page, nothing);
  await watchFrames(page);
  await restartCamera(page, ticket);
  const second = await eventually("second verdict", async () => (await readVerdicts())[1]);
  assert.match(second, /^Already inside .* Entered at \d\d:\d\d \(.*\), at this scanner/);
  await waitForUpload(page);
  const scans = (await listScans(scanner)).map(scan => [scan.verdict, scan.offlineVerdict]);
  assert.deepEqual(scans, [[Verdict.VALID, 0], [Verdict.ALREADY_INSIDE, 0]]);
  await checkPage(page);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("a page that is not paired reads a pairing code with its camera", async () => {
  const scanner = await addScanner();
  await showToCamera(await photograph(Buffer.from(renderSVG(scanner.pairingLink, { border: 4 })), "image/svg+xml"));
  const page = await openPage(browser, `${house.browsers}/scanner/`, PHONE);
  await page.getByRole("heading", { name: /Late set.*North door/ }).waitFor();
  await eventually("contact", async () => (await house.api.checkIns.getDoorStatus({ performance })).scanners.at(-1).contactTime);
  assert.equal(await page.locator(".verdict.refuse").count(), 0);
  await page.context().close();
});
