// A real node with a performance, and a shop beside it: a page that shows the element, and a backend that knows who buys.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { Earlybird } from "@earlybird/sdk";
import { findFreeAddress, findFreePort } from "../../sdk/typescript/tests/ports.mjs";
import { Admin } from "../api/earlybird/v1/admin_pb.js";
import { Browsers } from "../api/earlybird/v1/browsers_pb.js";
import { Catalog } from "../api/earlybird/v1/catalog_pb.js";
import { Orders } from "../api/earlybird/v1/orders_pb.js";
import { Seating } from "../api/earlybird/v1/seating_pb.js";
import { Waitlist } from "../api/earlybird/v1/waitlist_pb.js";
import { concert, giveCoupons, openHouse as openWithShop, sell, start } from "./sales.mjs";

const ROOT = new URL("../../", import.meta.url);
/** The folder of the programs that are tested. */
export const PROGRAMS = process.env.PROGRAMS ?? new URL("target/debug", ROOT).pathname;
/** The folder of the example venues. */
export const PLANS = new URL("venues/", ROOT).pathname;
const MATINEE = "performances/matinee";
const PATIENCE_MS = 30_000;
const AXE = new URL(import.meta.resolve("axe-core/axe.min.js"));

const POLICY = node => `default-src 'none'; script-src 'self'; connect-src 'self' ${node}; base-uri 'none'`;
const PAGE = attributes => `<!doctype html><html lang="${attributes.lang ?? "en"}"><head><meta charset="utf-8"><title>Seats</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<script type="module" src="/page.js"></script><script type="module" src="/earlybird-seat-map.js"></script></head>
<body><main><h1>Seats</h1><earlybird-seat-map ${Object.entries(attributes).map(([name, value]) => `${name}="${value}"`).join(" ")}></earlybird-seat-map></main></body></html>`;
// The element is as high as the window, and its events are kept for the tests. Its tokens come from the shop's backend.
const SCRIPT = `document.body.style.margin = 0; document.querySelector("h1").style.cssText = "position: absolute; clip-path: inset(50%)";
const element = document.querySelector("earlybird-seat-map"); element.style.height = "100dvh"; window.told = [];
for (const name of ["change", "pay", "pick", "error"]) element.addEventListener("earlybird-" + name, event => window.told.push([name, event.detail]));
element.addEventListener("earlybird-token", async () => {
  const response = await fetch("/session?buyer=" + element.getAttribute("buyer") + "&performance=" + element.getAttribute("performance"));
  element.setAttribute("token", await response.text());
});`;

/** Waits until `get` returns something. */
export async function eventually(what, get) {
  const deadline = Date.now() + PATIENCE_MS;
  for (;;) {
    const found = await get();
    if (found) return found;
    if (Date.now() > deadline) throw new Error(`no ${what} within ${PATIENCE_MS / 1000} s`);
    await sleep(50);
  }
}

/** Fails on what axe finds on a page. */
export async function checkPage(page, what = page.url()) {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(`${await readFile(AXE, "utf8")};0`);
  // All rules run, but axe does not describe the elements that pass.
  const violations = await page.evaluate(async () => (await axe.run({ resultTypes: ["violations"] })).violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`));
  assert.deepEqual(violations, [], what);
}

export { findFreePort };

/** Opens the shop that people copy, with a concert in the club, a payment provider and the console. */
export async function openShopHouse(settings = {}) {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-shop-"));
  // The node has to know the address of the shop before there is one.
  const house = await openWithShop({ folder, programs: PROGRAMS, port: await findFreePort(), ...settings });
  await sell(house.api, join(PLANS, "club.json"), "late-set", "Late set at the club", concert);
  await giveCoupons(house.api);
  return {
    ...house,
    async close() {
      await house.close();
      await rm(folder, { recursive: true });
    },
  };
}

/**
 * Opens a house with a performance of `plan`, a file of `venues/`, which `change` may change before. With `payments` there is a provider, which
 * answers at once. `settings` are further ones of the node.
 */
export async function openHouse({ plan = "club", change = () => {}, limits = {}, returnPolicy, payments = false, settings = {} } = {}) {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-web-"));
  const seatingPlan = JSON.parse(await readFile(new URL(`venues/${plan}.json`, ROOT)));
  change(seatingPlan);
  const planFile = join(folder, `${plan}.json`);
  await writeFile(planFile, JSON.stringify(seatingPlan));
  const shop = await openShop();
  const provider = payments && (await start(join(PROGRAMS, "toss-sim"), ["--listen", "127.0.0.1:0", "--median", "1ms", "--sigma", "0"], join(folder, "provider.json"), { RUST_LOG: "error" }));
  const gateway = provider && {
    EARLYBIRD_PAYMENTS__GATEWAY: "toss",
    EARLYBIRD_PAYMENTS__OWN_SERVICE: "true",
    EARLYBIRD_PAYMENTS__TOSS__BASE_URL: provider.url,
    EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY: "test_sk_simulator",
  };
  const startNode = ports => {
    const args = ["serve", "--grpc-listen", ports.grpc, "--http-listen", "127.0.0.1:0", "--store", `sqlite://${folder}/earlybird.db`];
    const ofBrowsers = { EARLYBIRD_BROWSERS__LISTEN: ports.browsers, EARLYBIRD_BROWSERS__ORIGINS: JSON.stringify([shop.url]) };
    return start(join(PROGRAMS, "earlybird"), args, join(folder, "ready.json"), { EARLYBIRD_LOG__LEVEL: "error", ...ofBrowsers, ...gateway, ...settings });
  };
  let node = await startNode({ grpc: await findFreeAddress(), browsers: await findFreeAddress() });
  const transport = createGrpcWebTransport({ baseUrl: `http://${node.grpc}` });
  const client = service => createClient(service, transport);
  const sdk = new Earlybird(`http://${node.grpc}`);
  const performance = await sell(sdk, planFile, "tonight", "First Light", { limits, returnPolicy });
  shop.node = `http://${node.browsers}`;
  shop.openSession = async (buyerId, wanted) => (await client(Browsers).createBrowserSession({ performance: wanted === MATINEE ? wanted : performance, buyerId, origin: shop.url })).token;
  return {
    performance,
    client,
    seating: client(Seating),
    waitlist: client(Waitlist),
    admin: client(Admin),
    catalog: client(Catalog),
    orders: client(Orders),
    /** Sells a second performance, in the club. Returns its name. */
    sellMatinee: () => sell(sdk, join(PLANS, "club.json"), "matinee", "Matinee", {}),
    readMetrics: async () => (await fetch(`http://${node.http}/metrics`)).text(),
    /** With `hasToken` the page comes with its first token, as that of the shop does. */
    page: ({ hasToken, ...attributes } = {}) => `${shop.url}/${hasToken ? "with-token" : ""}?${new URLSearchParams({ performance, buyer: "ann", server: shop.node, ...attributes })}`,
    /** Serves a page of the test's own. It has to come from a server: Chromium lets no other page call a node on this machine. */
    serve(html) {
      shop.ownPage = html;
      return `${shop.url}/own`;
    },
    async restart() {
      await node.stop();
      node = await startNode(node);
    },
    async close() {
      shop.close();
      await node.stop();
      await provider?.stop?.();
      await rm(folder, { recursive: true });
    },
  };
}

/** The shop's own server. It knows who buys, and asks the node for their sessions. */
async function openShop() {
  const scripts = { "/page.js": async () => SCRIPT, "/earlybird-seat-map.js": () => readFile(new URL("../dist/element/earlybird-seat-map.js", import.meta.url)) };
  const shop = { node: "", ownPage: "", openSession: async () => "" };
  const server = createServer(async (incoming, response) => {
    const { pathname, searchParams } = new URL(incoming.url, "http://localhost");
    const send = (type, body) => response.writeHead(200, { "content-type": type, "content-security-policy": POLICY(shop.node) }).end(body);
    if (pathname === "/") return send("text/html", PAGE(Object.fromEntries(searchParams)));
    if (pathname === "/with-token") return send("text/html", PAGE({ ...Object.fromEntries(searchParams), token: await shop.openSession(searchParams.get("buyer")) }));
    if (pathname === "/session") return send("text/plain", await shop.openSession(searchParams.get("buyer"), searchParams.get("performance")).catch(() => ""));
    if (pathname === "/own") return response.writeHead(200, { "content-type": "text/html" }).end(shop.ownPage);
    if (scripts[pathname]) return send("text/javascript", await scripts[pathname]());
    response.writeHead(404).end();
  });
  await new Promise(resolve => server.listen(0, "127.0.0.1", resolve));
  return Object.assign(shop, {
    url: `http://127.0.0.1:${server.address().port}`,
    close() {
      server.closeAllConnections();
      server.close();
    },
  });
}
