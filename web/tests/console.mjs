// What the tests of the console share. With SCREENSHOTS, that folder gets a picture of each reviewed page.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Earlybird } from "@earlybird/sdk";
import Papa from "papaparse";
import { findFreeAddress } from "../../sdk/typescript/tests/ports.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, findFreePort, PROGRAMS } from "./house.mjs";
import { openInbox } from "./inbox.mjs";
import { payThroughStripe, start } from "./sales.mjs";

const DAY_MS = 86_400_000;
const localTime = (ms, timeZone) => new Date(ms).toLocaleString("sv", { timeZone });
/** A zone in which it is daytime, so that no day ends during a test and tonight's performance is still to come. */
export const ZONE = ["Europe/London", "Asia/Seoul", "America/Chicago", "Asia/Dubai", "Pacific/Honolulu"].find(zone => /^(0[6-9]|1[0-5])$/.test(localTime(Date.now(), zone).slice(11, 13)));
/** Half past seven in so many days, as a field for times takes it. */
export const evening = days => `${localTime(Date.now() + days * DAY_MS, ZONE).slice(0, 10)}T19:30`;

/** An empty node that checks tokens, with mail, simulated payments and a browser. `api` calls it with `firstKey`. */
export async function openEmptyNode(settings = {}, inboxFlags = []) {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-venue-"));
  const [inbox, shopPort, store] = [await openInbox(inboxFlags), await findFreePort(), `sqlite://${folder}/earlybird.db`];
  const shopUrl = `http://127.0.0.1:${shopPort}`;
  const provider = await start(join(PROGRAMS, "stripe-sim"), ["--listen", "127.0.0.1:0"], join(folder, "provider.json"), { RUST_LOG: "error" });
  const firstKey = execFileSync(join(PROGRAMS, "earlybird"), ["keys", "create", "first", "--role", "admin", "--store", store], { encoding: "utf8", stdio: "pipe" }).trim();
  const [grpc, address] = [await findFreeAddress(), await findFreeAddress()];
  const startNode = () => start(join(PROGRAMS, "earlybird"), ["serve", "--grpc-listen", grpc, "--http-listen", "127.0.0.1:0", "--store", store], join(folder, "node.json"), {
    EARLYBIRD_LOG__LEVEL: "error", EARLYBIRD_AUTH__ENABLED: "true", EARLYBIRD_CONSOLE__LISTEN: address,
    EARLYBIRD_BROWSERS__LISTEN: "127.0.0.1:0", EARLYBIRD_BROWSERS__ORIGINS: JSON.stringify([shopUrl]), ...payThroughStripe(provider), ...inbox.nodeSettings(shopUrl), ...settings,
  });
  const house = {
    folder, inbox, provider, firstKey, shopPort, shopUrl, node: await startNode(), browser: await openBrowser(), url: `http://${address}`,
    api: new Earlybird(`http://${grpc}`, { token: firstKey }),
    async withoutNode(work) {
      await house.node.stop();
      try {
        await work();
      } finally {
        house.node = await startNode();
      }
    },
    async close() {
      await house.browser.close();
      await house.node.stop();
      await provider.stop();
      inbox.close();
      await rm(folder, { recursive: true });
    },
  };
  return house;
}

/** Opens the console at its sign-in. A call that the role may not make is one of `page.faults`. */
export async function openConsole({ browser, url }, address = "", options = {}) {
  const page = await openPage(browser, `${url}/${address}`, { timezoneId: ZONE, ...options });
  page.on("response", response => response.headers()["grpc-status"] === "7" && page.faults.push(`denied: ${response.url()}`));
  return page;
}

export async function enterKey(page, key) {
  await page.locator("[name=token]").fill(key);
  await page.locator("[name=token]").press("Enter");
  await page.locator("header.top").waitFor();
}

/** Opens an address such as `#/shows` or `?language=ko#/shows`, signed in with a key. */
export async function openAs(house, address = "", key = house.firstKey, options = {}) {
  const page = await openConsole(house, address, options);
  await enterKey(page, key);
  return page;
}

/** An address whose page reads little. */
export const IDLE = "#/customers";

/** Opens an address such as `#/shows` in a loaded console, and waits until the previous page is gone. */
export const goTo = (page, address) =>
  page.evaluate(async hash => {
    if (location.hash === hash) throw new Error(`${hash} is open already`);
    const change = new Promise(resolve => addEventListener("hashchange", resolve, { once: true }));
    location.hash = hash;
    await change;
    await new Promise(requestAnimationFrame);
  }, address);

/** Leaves the open page and returns to it, so that it reads its data and its drafts again. */
export async function reopen(page) {
  const { hash } = new URL(page.url());
  await goTo(page, IDLE);
  await goTo(page, hash);
}

/**
 * Checks the faults of a page that tests share, and prepares it for the next test. The console caches halls and the
 * profile for ten seconds, so a test that changes them through the API has to reload.
 */
export async function resetPage(page) {
  await page.unrouteAll({ behavior: "ignoreErrors" });
  if (!page.url().endsWith(IDLE)) await goTo(page, IDLE);
  await page.evaluate(() => {
    for (const storage of [localStorage, sessionStorage])
      for (const name of Object.keys(storage)) if (name.startsWith("earlybird-draft ")) storage.removeItem(name);
  });
  // The browser reports each reply that a test has lost.
  assert.deepEqual(page.faults.splice(0).filter(fault => !fault.includes("ERR_FAILED")), []);
}

export const press = (scope, name) => scope.getByRole("button", { name, exact: typeof name === "string" }).click();
export const follow = (scope, name) => scope.getByRole("link", { name, exact: typeof name === "string" }).first().click();
export async function fill(scope, values) {
  for (const [label, value] of Object.entries(values)) await scope.getByLabel(label).last().fill(value);
}

/** Waits for the heading, because a reload clears the notice about an ended sign-in. */
export const waitForSignInPage = page =>
  eventually("end of the sign-in", async () => {
    await page.reload();
    return (await page.getByRole("heading", { level: 1 }).first().textContent()) === "Sign in";
  });

export async function download(page, button) {
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, button)]);
  return file;
}
export const readCsv = async file => Papa.parse(await readFile(await file.path(), "utf8")).data;

/** The node carries out the calls of a method, but its replies do not arrive until the returned function is called. */
export async function loseReplies(page, method) {
  const lose = route => route.fetch().then(() => route.abort()).catch(() => {});
  await page.route(`**/${method}`, lose);
  return () => page.unroute(`**/${method}`, lose);
}

/** The page gets the first reply of a method for all later calls too, as from a copy that lags behind. */
export async function freezeReplies(page, method) {
  let first;
  await page.route(`**/${method}`, async route => {
    first ??= route.fetch();
    await route.fulfill({ response: await first });
  });
}

/** The page gets the messages of a method's stream, but not its end until the returned function is called. */
export async function holdStreamOpen(page, method) {
  const gate = await page.evaluateHandle(path => {
    const { fetch } = window;
    const { promise, resolve } = Promise.withResolvers();
    window.fetch = async (url, options) => {
      const response = await fetch(url, options);
      if (!String(url).endsWith(path)) return response;
      return new Response(response.body.pipeThrough(new TransformStream({ flush: () => promise })), response);
    };
    return resolve;
  }, `/${method}`);
  return () => gate.evaluate(open => open());
}

/** Checks a page on a phone and on a laptop: nothing is wider than the window, no heading or error has a resource name, and axe finds nothing. */
export async function review(page, name, widths = [390, 1280]) {
  await page.locator("h1:visible").waitFor();
  await page.locator(".loading").first().waitFor({ state: "hidden" });
  for (const width of widths) {
    await page.setViewportSize({ width, height: 800 });
    const findWide = () => [document.documentElement, ...document.querySelectorAll(":has(> table)")].filter(part => part.scrollWidth > part.clientWidth + 1).map(part => part.outerHTML.slice(0, 200));
    await eventually(`fit of ${name} at ${width}`, async () => !(await page.evaluate(findWide)).length).catch(async () => assert.deepEqual(await page.evaluate(findWide), [], `${name} at ${width}`));
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${width}.png`), fullPage: true });
  }
  const prominent = await page.locator("h1, h2, h3, [role=alert]").allTextContents();
  assert.deepEqual(prominent.filter(text => /\b[a-z][A-Za-z]+s\/[\w-]|\b(counter|guest)-[0-9a-f]{6}/.test(text)), [], name);
  if (!name.endsWith("-ko")) await checkPage(page, name);
}
