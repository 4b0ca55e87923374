// The routes and variables of each released shop still work. The tests start the shop as a program, and use only HTTP.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { before, test } from "node:test";
import { Earlybird, timestampFromDate } from "@earlybird/sdk";
import { readReleasedNames, recordNames } from "../../../sdk/typescript/tests/released.mjs";
import { concert, sell } from "./sales.mjs";
import { findFreePort, PLANS, PROGRAMS } from "./house.mjs";
import { openNode, openShop, sign } from "./own-node.mjs";
import { listShopNames } from "./shop-names.mjs";

recordNames("shop.txt", listShopNames());

const performance = "performances/late-set";
const SHOP_URL = "https://shop.example";
/** A loopback address other than the default. */
const HOST = process.platform === "linux" ? "127.0.0.2" : "::1";

let api;
let node;
let address;
let nextSeat = 0;

before(async () => {
  node = await openNode(SHOP_URL);
  api = new Earlybird(`http://${node.grpc}`, { token: sign("ops", "admin") });
  const startTime = timestampFromDate(new Date("2046-11-14T10:30Z"));
  await sell(api, join(PLANS, "club.json"), "late-set", "Late set", async prices => ({ ...(await concert(prices)), startTime }));
  const PORT = String(await findFreePort());
  address = `http://${HOST.includes(":") ? `[${HOST}]` : HOST}:${PORT}`;
  await openShop({
    NODE: `http://${node.grpc}`, BROWSERS: `http://${node.browsers}`, TOKEN: sign("web", "bff"), SHOP_URL, HOST, PORT,
    TIME_ZONE: "Asia/Kathmandu", PICTURES: "https://pictures.example", TOSS_CLIENT_KEY: "test_ck_released",
  });
});

/** @type {(prefix: string) => string[]} */
const listReleased = prefix => readReleasedNames("shop.txt").filter(line => line.startsWith(prefix)).map(line => line.slice(prefix.length));

/**
 * Requests a route, such as `GET /orders`, as a new buyer who owns the hold or the order in its path.
 * @type {(route: string) => Promise<Response>}
 */
async function request(route) {
  const [method, template] = route.split(" ");
  const session = await fetch(`${address}/session/${performance}`);
  const headers = { origin: SHOP_URL, cookie: session.headers.getSetCookie().map(cookie => cookie.split(";")[0]).join("; ") };
  const { buyer: buyerId } = await session.json();
  const names = { performance };
  const form = new URLSearchParams();
  if (/\{(hold|order)\}/.test(template)) {
    const { name: hold, amountMinor } = await api.seating.holdSeats({ performance, buyerId, seats: [nextSeat++] });
    const payment = await (await fetch(`${address}/pay/${hold}`, { headers })).text();
    form.set("seal", /name="seal" value="(.+?)"/.exec(payment)[1]);
    names.hold = hold;
    if (template.includes("{order}")) names.order = (await api.orders.payHold({ hold, buyerId, amountMinor, paymentKey: randomUUID() })).name;
  }
  const url = address + template.replace(/\{(\w+)\}/g, (_, kind) => names[kind].split("/").at(-1));
  return method === "GET" ? fetch(`${url}?${form}`, { headers, redirect: "manual" }) : fetch(url, { method, headers, body: form, redirect: "manual" });
}

/** @type {(route: string) => Promise<string>} */
const read = async route => (await request(route)).text();

/** @type {(target: string, hasEffect: Record<string, boolean>) => void} */
const checkVariables = (target, hasEffect) => assert.deepEqual(listReleased(`variable ${target} `).filter(name => !hasEffect[name]), []);

test("every released route answers, unlike an unknown one", async () => {
  const unknown = ["GET /unknown/performances/{performance}", "POST /unknown/performances/{performance}"];
  const failed = [];
  for (const route of [...listReleased("route "), ...unknown]) {
    const answer = await request(route);
    await answer.arrayBuffer();
    if (answer.status >= 400) failed.push(`${route} ${answer.status}`);
  }
  assert.deepEqual(failed, unknown.map(route => `${route} 404`));
});

test("every released variable of make own-shop has its effect", async () => {
  const answer = await request("GET /");
  const list = await answer.text();
  checkVariables("own-shop", {
    HOST: answer.ok,
    PORT: answer.ok,
    NODE: list.includes("Late set"),
    TOKEN: list.includes("Late set"),
    TIME_ZONE: list.includes("16:15"),
    PICTURES: /img-src[^;]* https:\/\/pictures\.example/.test(answer.headers.get("content-security-policy")),
    // The shop accepts forms only from its own origin.
    SHOP_URL: (await request("POST /code/performances/{performance}")).status === 303,
    BROWSERS: (await read("GET /performances/{performance}")).includes(`server="http://${node.browsers}"`),
    TOSS_CLIENT_KEY: (await read("GET /pay/performances/{performance}/holds/{hold}")).includes("test_ck_released"),
  });
});

test("make shop sells a hall of one's own, and every released variable has its effect", async () => {
  const [PORT, ORIGIN] = [String(await findFreePort()), "https://page.example"];
  await openShop({ PROGRAMS, PORT, ORIGIN }, "local-shop", join(PLANS, "club.json"));
  const answer = await fetch(`http://127.0.0.1:${PORT}/`);
  const [, browsers] = /connect-src 'self' ([^;]+)/.exec(answer.headers.get("content-security-policy"));
  const preflight = await fetch(`${browsers}/earlybird.v1.Seating/HoldSeats`, { method: "OPTIONS", headers: { origin: ORIGIN, "access-control-request-method": "POST" } });
  checkVariables("shop", {
    PORT: answer.ok,
    PROGRAMS: (await answer.text()).includes("Opening night"),
    ORIGIN: preflight.headers.get("access-control-allow-origin") === ORIGIN,
  });
});
