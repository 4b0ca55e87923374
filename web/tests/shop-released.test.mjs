// The documented names of the last release still work, and so do its cookies. The shop runs as a program.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { before, test } from "node:test";
import { Earlybird, timestampFromDate } from "@earlybird/sdk";
import { readDocumentedNames } from "../../sdk/typescript/tests/released.mjs";
import { concert, payThroughStripe, sell } from "./sales.mjs";
import { eventually, findFreePort, PLANS, PROGRAMS } from "./house.mjs";
import { opened, openNode, openShop, sign } from "./own-node.mjs";
import { createAccount, nameGuest, SHOP_SECRET, sealAsGuest, signValue, writeCodes, writeLinks, writeSession } from "./released-cookies.mjs";

const performance = "performances/late-set";
const SHOP_URL = "https://shop.example";
/** A loopback address other than the default. */
const HOST = process.platform === "linux" ? "127.0.0.2" : "::1";

let api;
let node;
let member;
let address;
let folder;
let statusAddress;
let nextSeat = 0;

before(async () => {
  node = await openNode(SHOP_URL);
  api = new Earlybird(`http://${node.grpc}`, { token: sign("ops", "admin") });
  member = await createAccount(api);
  const startTime = timestampFromDate(new Date("2046-11-14T10:30Z"));
  const terms = {
    transferPolicy: {},
    resalePolicy: {},
    returnPolicy: {},
    allotments: [{ id: "fans", seats: [59] }, { id: "club", seats: [58], grades: ["fan"] }],
  };
  await sell(api, join(PLANS, "club.json"), "late-set", "Late set", async prices => ({ ...(await concert(prices)), startTime, ...terms }));
  const ballot = { displayName: "Fans", performances: [performance], allotment: "fans", closeTime: timestampFromDate(new Date(Date.now() + 2000)) };
  await api.ballots.createBallot({ name: "ballots/fans", ballot });
  folder = await mkdtemp(join(tmpdir(), "earlybird-released-"));
  opened.push(() => rm(folder, { recursive: true }));
  statusAddress = `127.0.0.1:${await findFreePort()}`;
  const config = `sign_in = "optional"\nsecret_file = "shop.secret"\nfiles_dir = "shop"\nstatus_listen = "${statusAddress}"
    # All guests of these tests are one client.
    guests_per_client_max = 1000
    [openid]\nname = "Town ID"\nissuer = "${await openIssuer()}"\nclient_id = "shop"`;
  await mkdir(join(folder, "shop/public"), { recursive: true });
  await writeFile(join(folder, "shop.toml"), config);
  for (const file of ["shop.secret", "shop.token", "openid.secret", "shop/terms.md", "shop/privacy.md", "shop/public/logo.png"]) await writeFile(join(folder, file), SHOP_SECRET);
  const PORT = String(await findFreePort());
  address = `http://${HOST.includes(":") ? `[${HOST}]` : HOST}:${PORT}`;
  await openShop({
    NODE: `http://${node.grpc}`, BROWSERS: `http://${node.browsers}`, TOKEN: sign("web", "bff"), SHOP_URL, HOST, PORT,
    PICTURES: "https://pictures.example", TOSS_CLIENT_KEY: "test_gck_released",
  }, "earlybird-shop", "--config", join(folder, "shop.toml"));
});

/** An identity provider that has one sign-in under way, with the nonce `n`. Returns its address. */
async function openIssuer() {
  const port = await findFreePort();
  const issuer = `http://127.0.0.1:${port}`;
  const claims = { iss: issuer, aud: "shop", sub: "one", nonce: "n", exp: 2 ** 32 - 1 };
  const token = { access_token: "a", token_type: "bearer", id_token: `e30.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.` };
  const discovery = { issuer, authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/token` };
  const server = createServer(({ url }, response) => response.setHeader("content-type", "application/json").end(JSON.stringify(url === "/token" ? token : discovery)));
  opened.push(() => server.close());
  server.listen(port, "127.0.0.1");
  return issuer;
}

const holdSeat = buyerId => api.seating.holdSeats({ performance, buyerId, seats: [nextSeat++] });
const payHold = ({ name: hold, buyerId, amountMinor }) => api.orders.payHold({ hold, buyerId, amountMinor, paymentKey: randomUUID() });
const get = (path, cookie) => fetch(`${address}/${path}`, { headers: { cookie }, redirect: "manual" });

/**
 * Requests a route, such as `GET /orders`, as a new buyer who owns the hold or the order in its path.
 * @type {(route: string) => Promise<Response>}
 */
async function request(route) {
  const [method, template] = route.split(" ");
  const session = await fetch(`${address}/session/${performance}`);
  const cookie = session.headers.getSetCookie().map(line => line.split(";")[0]).join("; ");
  const headers = { origin: SHOP_URL, cookie };
  const { buyer: buyerId } = await session.json();
  const names = { performance, ballot: "fans" };
  // This node has no mail server, so the sign-in gets no address.
  const form = new URLSearchParams({ buyerName: "Ann", email: template === "/sign-in" ? "" : "ann@example.com" });
  if (template.includes("{token}")) {
    const { name: order, buyerId: payer, seats } = await payHold(await holdSeat(randomUUID()));
    names.token = (await api.tickets.transferTicket({ order, buyerId: payer, seats })).token;
  } else if (/\{(hold|order)\}/.test(template)) {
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

test("every documented route answers, unlike an unknown one", async () => {
  const unknown = ["GET /unknown/performances/{performance}", "POST /unknown/performances/{performance}"];
  const failed = [];
  await eventually("ballot record", () => api.ballots.getBallotRecord({ name: "ballots/fans" }).catch(() => null));
  for (const route of [...readDocumentedNames("shop-route"), ...unknown]) {
    const answer = await request(route);
    await answer.arrayBuffer();
    if (answer.status >= 400) failed.push(`${route} ${answer.status}`);
  }
  assert.deepEqual(failed, unknown.map(route => `${route} 404`));
});

test("every documented variable of make own-shop has its effect", async () => {
  const answer = await request("GET /");
  const list = await answer.text();
  const PORT = String(await findFreePort());
  const NODE = `http://${(await openNode(SHOP_URL, payThroughStripe({ url: "http://127.0.0.1:1" }))).grpc}`;
  const stripeApi = new Earlybird(NODE, { token: sign("ops", "admin") });
  await openShop({ NODE, TOKEN: sign("web", "bff"), PORT, STRIPE_KEY: "pk_test_released", STRIPE_METHODS: "card,ideal" });
  const hold = await stripeApi.seating.holdSeats({ performance: await sell(stripeApi, join(PLANS, "club.json"), "gala", "Gala"), buyerId: nameGuest("stripe"), seats: [0] });
  const withStripe = await (await fetch(`http://127.0.0.1:${PORT}/pay/${hold.name}`, { headers: { cookie: "guest=stripe" } })).text();
  const hasEffect = {
    STRIPE_KEY: withStripe.includes("pk_test_released"),
    STRIPE_METHODS: withStripe.includes("ideal"),
    HOST: answer.ok,
    PORT: answer.ok,
    NODE: list.includes("Late set"),
    TOKEN: list.includes("Late set"),
    PICTURES: /img-src[^;]* https:\/\/pictures\.example/.test(answer.headers.get("content-security-policy")),
    // The shop accepts forms only from its own origin.
    SHOP_URL: (await request("POST /code/performances/{performance}")).status === 303,
    BROWSERS: (await read("GET /performances/{performance}")).includes(`server="http://${node.browsers}"`),
    TOSS_CLIENT_KEY: (await read("GET /pay/performances/{performance}/holds/{hold}")).includes("test_gck_released"),
  };
  assert.deepEqual(readDocumentedNames("shop-variable").filter(name => !hasEffect[name]), []);
});

test("make shop sells a hall of one's own, and each of its variables has its effect", async () => {
  const [PORT, ORIGIN] = [String(await findFreePort()), "https://page.example"];
  await openShop({ PROGRAMS, PORT, ORIGIN, STRIPE: "1" }, "local-shop", join(PLANS, "club.json"));
  const answer = await fetch(`http://127.0.0.1:${PORT}/`);
  const [, browsers] = /connect-src 'self' ([^;]+)/.exec(answer.headers.get("content-security-policy"));
  const preflight = await fetch(`${browsers}/earlybird.v1.Seating/HoldSeats`, { method: "OPTIONS", headers: { origin: ORIGIN, "access-control-request-method": "POST" } });
  const hasEffect = {
    PORT: answer.ok,
    STRIPE: existsSync(new URL("../../target/shop/stripe-sim.json", import.meta.url)),
    PROGRAMS: (await answer.text()).includes("Opening night"),
    ORIGIN: preflight.headers.get("access-control-allow-origin") === ORIGIN,
  };
  assert.deepEqual(Object.keys(hasEffect).filter(name => !hasEffect[name]), []);
});

test("every documented setting is accepted", async () => {
  const ISSUER = "http://127.0.0.1:1";
  // A shop has the keys of one provider.
  for (const other of ["stripe_key", "toss_client_key"]) {
    const lines = readDocumentedNames("shop-setting").map(line => line.replace("https://id.example.com", ISSUER));
    const settings = new Map(lines.map(line => [line.split(" ")[0], line]));
    for (const key of settings.keys()) if (key.endsWith(other)) settings.delete(key);
    await writeFile(join(folder, "all.toml"), [...settings.values()].join("\n"));
    assert.match(execFileSync(join(PROGRAMS, "earlybird-shop"), ["--config", join(folder, "all.toml"), "--check-config"], { encoding: "utf8", env: {} }), /valid/);
  }
});

test("the status port has its documented routes and metrics", async () => {
  await read("GET /");
  for (const path of ["healthz", "readyz"]) assert.equal((await fetch(`http://${statusAddress}/${path}`)).status, 200);
  const metrics = await (await fetch(`http://${statusAddress}/metrics`)).text();
  for (const series of [/^earlybird_shop_requests_total\{route=.*status=/m, /^earlybird_shop_request_seconds_count\{route=/m, /^earlybird_shop_node_calls_total\{method=.*code=/m]) assert.match(metrics, series);
  // Some series begin with a refusal under load, so only the program has their names.
  const program = readFileSync(join(PROGRAMS, "earlybird-shop"));
  assert.deepEqual(readDocumentedNames("shop-metric").filter(name => !program.includes(name)), []);
});

test("every cookie of the last release has its effect", async () => {
  const has = async (path, cookie, text) => (await (await get(path, cookie)).text()).includes(text) && !(await (await get(path, "")).text()).includes(text);
  const [ofGuest, ofMember] = [await payHold(await holdSeat(nameGuest("kept"))), await payHold(await holdSeat(member))];
  await api.accessCodes.createAccessCodes({ parent: "accessCodeSets/fans", grade: "fan", buyersMax: 9, codes: ["FAN-CLUB-1"] });
  const proofs = { state: "s", nonce: "n", verifier: "v".repeat(43) };
  const attempt = signValue("openid", { ...proofs, next: "/account", provider: "Town ID" });
  const hasEffect = {
    guest: await has(ofGuest.name, "guest=kept", ofGuest.bookingReference),
    links: await has(ofGuest.name, writeLinks(ofGuest), "Mail a new link"),
    session: await has(ofMember.name, writeSession(member), ofMember.bookingReference),
    language: await has("", "language=ko", '<html lang="ko"'),
    codes: await has(performance, writeCodes(performance, "FAN-CLUB-1"), "FAN-CLUB-1"),
    address: await has("sign-in/code", `address=${signValue("address", "ann@example.com")}`, "ann@example.com"),
    openid: (await get("sign-in/openid/return?state=s&code=c", `openid=${attempt}`)).headers.get("location") === "/account",
  };
  const cookies = [...Object.keys(hasEffect), ...readDocumentedNames("shop-cookie")];
  assert.deepEqual(cookies.filter(name => !hasEffect[name]), []);
});

test("a checkout of the last release, with or without a secret, is paid on the return from the provider", async () => {
  const signSeal = hold => signValue(`checkout ${hold.name}`, hold.buyerId);
  for (const seal of [signSeal, hold => sealAsGuest(hold.name, "paying")]) {
    const hold = await holdSeat(nameGuest("paying"));
    const form = { contact: { name: "Ann", email: "ann@example.com" }, termsVersion: "terms.md" };
    await api.orderContacts.setOrderContact({ name: hold.name, visitor: { guestId: hold.buyerId }, ...form });
    const { payableMinor: amount } = await api.coupons.quotePrice({ hold: hold.name, buyerId: hold.buyerId });
    const comeBack = sent => get(`paid/${hold.name}?${new URLSearchParams({ seal: sent, amount, paymentKey: randomUUID() })}`, "guest=paying");
    assert.equal((await comeBack(sealAsGuest(hold.name, "another"))).status, 403);
    const answer = await comeBack(seal(hold));
    assert.equal(answer.status, 303);
    assert.match(await (await get(answer.headers.get("location").slice(1), "guest=paying")).text(), /Booking confirmed/);
  }
});
