// A node with a door, and scanner pages that reach it through a network that a test can break.

import { randomUUID } from "node:crypto";
import { cp, mkdir, mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Earlybird } from "@earlybird/sdk";
import { sell, start } from "./sales.mjs";
import { openPage } from "./browser.mjs";
import { eventually, findFreePort, PLANS, PROGRAMS } from "./house.mjs";

/** As in src/scanner/main.ts. */
const POLL_MS = 2000;

export const PHONE = { viewport: { width: 390, height: 760 }, hasTouch: true };
/** Seats of the club, and the third place of the standing area that the tests add to it. */
export const [STALLS_A1, BALCONY_E1, FLOOR_3] = [0, 40, 62];

export async function openVenue() {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-door-"));
  const [data, backup] = [join(folder, "data"), join(folder, "backup")];
  await mkdir(data);
  const [grpc, browsers] = [await findFreePort(), await findFreePort()];
  const args = ["serve", "--grpc-listen", `127.0.0.1:${grpc}`, "--http-listen", "127.0.0.1:0", "--store", `sqlite://${data}/earlybird.db`];
  const startNode = () => start(join(PROGRAMS, "earlybird"), args, join(folder, "ready.json"), { EARLYBIRD_LOG__LEVEL: "error", EARLYBIRD_BROWSERS__LISTEN: `127.0.0.1:${browsers}` });
  let node = await startNode();
  const api = new Earlybird(`http://127.0.0.1:${grpc}`);
  const plan = join(PLANS, "club.json");
  await api.catalog.importVenue({ venueId: "club", seatingPlan: await readFile(plan), standingAreas: [{ zone: "Floor", category: "Standing", capacity: 300, corners: [0, 900, 270, 900, 270, 1060, 0, 1060] }] });
  const restartAfter = async work => {
    await node.stop();
    await work();
    node = await startNode();
  };
  return {
    api,
    port: browsers,
    addPerformance: settings => addPerformance(api, plan, settings),
    backUp: () => restartAfter(() => cp(data, backup, { recursive: true })),
    restore: () => restartAfter(async () => {
      await rm(data, { recursive: true });
      await cp(backup, data, { recursive: true });
      await rm(backup, { recursive: true });
    }),
    async close() {
      await node.stop();
      await rm(folder, { recursive: true });
    },
  };
}

async function addPerformance(api, plan, settings) {
  const performance = await sell(api, plan, `show-${randomUUID().slice(0, 8)}`, "Late set at the club", settings);
  return {
    performance,
    /** Gives the seats to a guest, and returns their codes. */
    async issue(...seats) {
      const order = await api.boxOffice.issueComplimentary({ performance, buyerId: "guest", seats });
      return (await api.tickets.listTickets({ parent: order.name })).tickets.map(ticket => ticket.code);
    },
    addScanner: (scanner = {}, ttl = undefined) => api.checkIns.createScanner({ performance, scanner: { displayName: "North door", ...scanner }, ttl }),
    status: () => api.checkIns.getDoorStatus({ performance }),
    /** The oldest first. */
    scans: async () => (await api.checkIns.listCheckIns({ parent: performance, pageSize: 1000 })).scans.reverse(),
  };
}

/** A proxy before the browser port. With `state` "down" it drops connections, and with "mute" the node's answers to `CheckIn` never arrive. */
export async function openNetwork(port) {
  const network = { state: "up" };
  const server = createServer((incoming, response) => {
    if (network.state === "down") return incoming.socket.destroy();
    const isMuted = network.state === "mute" && incoming.url.endsWith("/CheckIn");
    const onward = request({ host: "127.0.0.1", port, path: incoming.url, method: incoming.method, headers: incoming.headers, agent: false }, async answer => {
      if (!isMuted) return answer.pipe(response.writeHead(answer.statusCode, answer.headers));
      answer.resume();
      await eventually("end of the silence", () => network.state !== "mute").catch(() => {});
      response.destroy();
    });
    incoming.pipe(onward.on("error", () => response.destroy()));
  });
  await new Promise(resolve => server.listen(0, "127.0.0.1", resolve));
  return Object.assign(network, {
    /** The scanner's pairing link, through this network. */
    link: ({ pairingLink }, host = "127.0.0.1") => Object.assign(new URL(pairingLink), { host: `${host}:${server.address().port}` }).href,
    close() {
      network.state = "down";
      server.closeAllConnections();
      server.close();
    },
  });
}

/** Runs in the page. `endPauses` ends the pauses between two polls, and leaves the page's other timers alone. */
function watchPauses(pollMs) {
  const pauses = new Set();
  const { setTimeout } = window;
  window.setTimeout = (callback, ms, ...values) => {
    if (ms !== pollMs) return setTimeout(callback, ms, ...values);
    const end = () => pauses.delete(end) && callback(...values);
    pauses.add(end);
    return setTimeout(end, ms);
  };
  window.endPauses = () => {
    for (const end of [...pauses]) end();
  };
}

/** Lets the page poll without a pause, until `isDone` returns true in it. */
const pollUntil = (page, what, isDone) => eventually(what, () => page.evaluate(`(${isDone}) || void endPauses()`));

export const waitForConnection = (page, state) =>
  pollUntil(page, `${state} scanner`, `document.querySelector(".connection.${state}") !== null`);

export const waitForUpload = page =>
  pollUntil(page, "upload", `!document.querySelector(".waiting") && !!document.querySelector(".connection.online")`);

export const waitForText = (page, text) =>
  pollUntil(page, `"${text}"`, `document.body.innerText.includes(${JSON.stringify(text)})`);

/** Waits until the page has applied a table that it asked for after this call. */
export async function waitForTable(page) {
  let polls = 0;
  const count = request => (polls += request.url().endsWith("/GetScannerTable"));
  page.on("request", count);
  // The first poll may have begun before, and the third begins after the second was applied.
  await eventually("three polls", async () => polls >= 3 || page.evaluate("endPauses()"));
  page.off("request", count);
}

/** Opens a link of the scanner page, whose polls the tests can bring forward. */
export async function openScannerPage(browser, link, options = {}) {
  const page = await openPage(browser, "about:blank", { ...PHONE, ...options });
  await page.context().addInitScript(watchPauses, POLL_MS);
  await page.goto(link);
  return page;
}

/** Opens a pairing link, and waits for the first table. */
export async function openScanner(browser, link, options) {
  const page = await openScannerPage(browser, link, options);
  await waitForConnection(page, "online");
  return page;
}

/** Runs `act`, and returns the text of the verdict that follows it. */
export async function readVerdict(page, act) {
  const before = await page.locator(".verdict").getAttribute("data-key");
  await act();
  const verdict = page.locator(`.verdict[data-key]:not([data-key="${before}"])`);
  return (await verdict.innerText()).replace(/\s+/g, " ");
}

/** Sends the keys of a keyboard-type scanner at once, as such a scanner does. `toKey` gives the fields of the event for a character. */
async function sendKeys(page, text, toKey = () => ({}), suffix = ["Enter"]) {
  const session = await page.context().newCDPSession(page);
  const keys = [
    ...Array.from(text, key => ({ key, text: key, code: /\d/.test(key) ? `Digit${key}` : /[a-z]/i.test(key) ? `Key${key.toUpperCase()}` : "", ...toKey(key) })),
    ...suffix.map(key => ({ key, code: key, text: key === "Enter" ? "\r" : undefined, windowsVirtualKeyCode: key === "Enter" ? 13 : 9 })),
  ];
  // The times are the scanner's, so that a busy machine adds no pauses.
  const timestamp = Date.now() / 1000;
  await Promise.all(keys.map(key => session.send("Input.dispatchKeyEvent", { type: "keyDown", timestamp, ...key })));
  await session.detach();
}

export const scanByKeys = (page, text, toKey, suffix) => readVerdict(page, () => sendKeys(page, text, toKey, suffix));

/** Submits a code through the field, which costs far less than its 132 keys. */
export const submitCode = (page, text) => page.evaluate(value => {
  Object.assign(document.querySelector("input"), { value }).form.requestSubmit();
}, text);

export const scan = (page, text) => readVerdict(page, () => submitCode(page, text));
