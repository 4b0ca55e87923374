// The page of `rush demo`, opened while the sale goes on and after it.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, PROGRAMS } from "./house.mjs";
import { chooseSize } from "./sizes.mjs";

const browser = await openBrowser();
const folder = await mkdtemp(join(tmpdir(), "earlybird-demo-"));
const buyers = chooseSize(300, 2_000);
const flags = ["--dir", folder, "--buyers", String(buyers), "--tries", "4", "--compress", "30"];
const demo = spawn(join(PROGRAMS, "rush"), ["demo", ...flags], { stdio: ["ignore", "ignore", "pipe"] });
after(async () => {
  await browser.close();
  const ended = demo.exitCode ?? demo.signalCode ?? new Promise(resolve => demo.once("exit", resolve));
  demo.kill("SIGTERM");
  await ended;
  await rm(folder, { recursive: true });
});

let said = "";
demo.stderr.on("data", text => (said += text));
const findAddress = async () => (await eventually("address", () => /Watch the seats go: (\S+)/.exec(said)))[1];

test("the page calls no other host", async () => {
  assert.match((await fetch(await findAddress())).headers.get("content-security-policy"), /^default-src '(none|self)'/);
});

test("ledgers that do not agree are told of", async () => {
  const [page, url] = [await openPage(browser, "about:blank"), await findAddress()];
  const outcome = { requests: 9, latencyMedianMs: 1, latencyP99Ms: 2, soldMinor: 198_000, currency: "KRW", waited: 0, offered: 0, isProven: false };
  const play = async doLedgersAgree => {
    const lines = [{ kind: "sale", buyers: 9 }, { kind: "seats", atMs: 1, changes: [[0, 3]] }, { kind: "outcome", ...outcome, doLedgersAgree }];
    await page.route("**/sale", route => route.fulfill({ body: lines.map(line => `${JSON.stringify(line)}\n`).join("") }));
    await page.goto(url);
  };
  await play(true);
  await page.getByText("orders, payment provider and journal match").waitFor();
  await play(false);
  await page.getByText("the payment records do not match").waitFor();
  await checkPage(page);
  await page.context().close();
});

/**
 * Opens a page whose time passes only when the test advances it.
 * @type {(url: string) => Promise<import("playwright-core").Page>}
 */
async function openPaused(url) {
  const page = await openPage(browser, "about:blank");
  await page.clock.pauseAt(Date.now() + 3_600_000);
  await page.goto(url);
  return page;
}

test("whoever opens the page late sees the sale from its first second", async () => {
  const url = await findAddress();
  const sold = page => page.locator("#sold").textContent().then(text => Number(text.replace(",", "")));
  const first = await openPaused(url);
  await eventually("sold seat", async () => {
    await first.clock.fastForward(500);
    return (await sold(first)) > buyers / 20;
  });
  const second = await openPaused(url);
  await eventually("beginning", async () => {
    await second.clock.runFor(16);
    return /^sold in 0\./.test(await second.locator("#elapsed").textContent());
  });
  assert.ok((await sold(second)) < (await sold(first)));
  await second.clock.resume();
  await checkPage(second);
  assert.deepEqual([...first.faults, ...second.faults], []);
});
