// The Connect protocol's own client against real nodes, with JSON and with binary messages.

import assert from "node:assert/strict";
import { createHmac, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Code, ConnectError, createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { Earlybird } from "@earlybird/sdk";
import { build } from "vite";
import { Admin } from "../api/earlybird/v1/admin_pb.js";
import { Browsers } from "../api/earlybird/v1/browsers_pb.js";
import { Catalog } from "../api/earlybird/v1/catalog_pb.js";
import { Cluster } from "../api/earlybird/v1/cluster_pb.js";
import { Order_State, Orders } from "../api/earlybird/v1/orders_pb.js";
import { Seating, SeatState } from "../api/earlybird/v1/seating_pb.js";
import { ErrorInfoSchema, RetryInfoSchema } from "../api/google/rpc/error_details_pb.js";
import { payThrough, sell, start } from "./sales.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { openCluster, skip } from "./cluster.mjs";
import { eventually, PLANS, PROGRAMS } from "./house.mjs";

const SECRET = "a secret of more than thirty-two bytes";
const SERVICES = { admin: Admin, browsers: Browsers, catalog: Catalog, cluster: Cluster, orders: Orders, seating: Seating };

/** Closed after the tests, the last first. */
const opened = [];
let node;
let cluster;
let browser;
/** Two origins with the same page. The node allows only the first. */
let shop;
let otherSite;
/** A page of each origin, for both formats. */
let page;
let foreign;

function sign(subject, role) {
  const encode = value => Buffer.from(JSON.stringify(value)).toString("base64url");
  const claims = { sub: subject, iss: "login", aud: "seats", exp: Math.floor(Date.now() / 1000) + 3600, roles: [role] };
  const signed = `${encode({ alg: "HS256" })}.${encode(claims)}`;
  return `${signed}.${createHmac("sha256", SECRET).update(signed).digest("base64url")}`;
}

function connect(baseUrl, useBinaryFormat, token) {
  const authorize = next => request => {
    if (token) request.header.set("authorization", `Bearer ${token}`);
    return next(request);
  };
  const transport = createConnectTransport({ baseUrl, useBinaryFormat, interceptors: [authorize] });
  return Object.fromEntries(Object.entries(SERVICES).map(([name, service]) => [name, createClient(service, transport)]));
}

/** Checks that a call fails with this code and reason, and returns the error with the metadata of its `ErrorInfo`. */
async function expectError(call, code, reason) {
  const error = await call.then(() => assert.fail(`the call succeeded instead of failing with ${reason}`), ConnectError.from);
  const [info] = error.findDetails(ErrorInfoSchema);
  assert.deepEqual([Code[error.code], info?.reason, info?.domain], [Code[code], reason, "earlybird"], error.message);
  return { error, metadata: info.metadata };
}

async function bundlePage() {
  const lib = { entry: fileURLToPath(new URL("connect-page.mjs", import.meta.url)), formats: ["es"] };
  const [{ output }] = await build({ configFile: false, logLevel: "error", build: { lib, write: false, minify: false } });
  return output[0].code;
}

async function servePage(script) {
  const server = createServer(({ url }, response) => {
    const [type, body] = url === "/page.js" ? ["text/javascript", script] : ["text/html", '<script type="module" src="/page.js"></script>'];
    response.writeHead(200, { "content-type": type }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  opened.push(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

async function openNode() {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-connect-"));
  opened.push(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "secret"), SECRET);
  const provider = await start(join(PROGRAMS, "toss-sim"), ["--listen", "127.0.0.1:0", "--median", "1ms"], join(folder, "provider.json"), { RUST_LOG: "error" });
  opened.push(provider.stop);
  const args = ["serve", "--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--store", `sqlite://${folder}/earlybird.db`];
  const ready = await start(join(PROGRAMS, "earlybird"), args, join(folder, "node.json"), {
    EARLYBIRD_LOG__LEVEL: "error",
    EARLYBIRD_AUTH__ENABLED: "true",
    EARLYBIRD_AUTH__ISSUER: "login",
    EARLYBIRD_AUTH__AUDIENCE: "seats",
    EARLYBIRD_AUTH__HS256_SECRET_FILE: join(folder, "secret"),
    EARLYBIRD_BROWSERS__LISTEN: "127.0.0.1:0",
    EARLYBIRD_BROWSERS__ORIGINS: JSON.stringify([shop]),
    ...payThrough(provider),
    EARLYBIRD_PAYMENTS__TOSS__READ_TIMEOUT: "2s",
  });
  opened.push(ready.stop);
  return { url: `http://${ready.grpc}`, browsers: `http://${ready.browsers}` };
}

before(async () => {
  const script = await bundlePage();
  [shop, otherSite] = [await servePage(script), await servePage(script)];
  node = await openNode();
  browser = await openBrowser();
  opened.push(() => browser.close());
  [page, foreign] = [await openPage(browser, shop), await openPage(browser, otherSite)];
  if (skip) return;
  cluster = await openCluster();
  opened.push(cluster.close);
});
after(async () => {
  for (const close of opened.reverse()) await close();
});

for (const [format, useBinaryFormat] of [["json", false], ["binary", true]]) {
  describe(format, () => {
    const as = (role, subject = "shop") => connect(node.url, useBinaryFormat, sign(subject, role));
    let performance;
    const hold = (buyerId, seats) => ({ performance, buyerId, seats, requestId: randomUUID() });
    const payment = ({ name, buyerId, amountMinor }, paymentKey = randomUUID()) => ({ hold: name, buyerId, amountMinor, paymentKey, requestId: randomUUID() });

    before(async () => {
      performance = await sell(new Earlybird(node.url, { token: sign("ops", "admin") }), join(PLANS, "club.json"), format, "새벽 \u{1F3B5} Late set", { limits: { holdAgainAfter: { seconds: 300n } } });
    });

    test("a shop backend holds and buys seats, and a retry returns the same order", async () => {
      const { catalog, seating, orders } = as("bff");
      const held = await seating.holdSeats(hold("ann", [0, 1]));
      assert.deepEqual(held.seats, [0, 1]);
      assert.ok(held.amountMinor > 0n && held.remaining.seconds > 0n && held.expireTime.seconds > held.serverTime.seconds);

      const request = payment(held);
      const order = await orders.payHold(request);
      assert.deepEqual([order.state, order.amountMinor], [Order_State.PAID, held.amountMinor]);
      assert.equal((await orders.payHold(request)).name, order.name);
      await eventually("sold seats", async () => (await seating.getSeatMap({ performance })).states.subarray(0, 2).every(state => state === SeatState.SOLD));
      assert.equal((await catalog.getPerformance({ name: performance })).displayName, "새벽 \u{1F3B5} Late set");
    });

    test("a field mask changes only the fields that it names", async () => {
      const { admin, catalog } = as("admin");
      const old = await catalog.getPerformance({ name: performance });
      const changes = { name: performance, displayName: "Ignored", bookingFeeMinor: 500n };
      const updated = await admin.updatePerformance({ performance: changes, updateMask: { paths: ["booking_fee_minor"] }, requestId: randomUUID() });
      assert.deepEqual([updated.displayName, updated.bookingFeeMinor], [old.displayName, 500n]);
    });

    test("errors carry ErrorInfo and RetryInfo", async () => {
      const { seating } = as("bff");
      const { name } = await seating.holdSeats(hold("bob", [10, 11]));
      const taken = await expectError(seating.holdSeats(hold("cat", [10, 11, 12])), Code.Aborted, "SEAT_TAKEN");
      assert.equal(taken.metadata.seats, "10,11");

      await seating.releaseHold({ name, buyerId: "bob", requestId: randomUUID() });
      const { error } = await expectError(seating.holdSeats(hold("bob", [10])), Code.FailedPrecondition, "SEAT_GIVEN_BACK");
      assert.ok(error.findDetails(RetryInfoSchema)[0].retryDelay.seconds > 0n);

      const invalid = await expectError(seating.holdSeats({ ...hold("cat", [12]), requestId: "1" }), Code.InvalidArgument, "INVALID_FIELD");
      assert.equal(invalid.metadata.field, "request_id");
    });

    test("a call needs a valid token with the method's role", async () => {
      for (const token of [undefined, "no-jwt"]) {
        await expectError(connect(node.url, useBinaryFormat, token).seating.holdSeats(hold("dan", [20])), Code.Unauthenticated, "UNAUTHENTICATED");
      }
      await expectError(as("bff").admin.blockSeats({ performance, seats: [20], requestId: randomUUID() }), Code.PermissionDenied, "PERMISSION_DENIED");
      await expectError(as("buyer", "eve").seating.holdSeats(hold("dan", [20])), Code.PermissionDenied, "PERMISSION_DENIED");
      assert.deepEqual((await as("buyer", "dan").seating.holdSeats(hold("dan", [20]))).seats, [20]);
    });

    test("the node refuses a call whose deadline has passed", async () => {
      const { seating } = as("bff");
      // With the option `timeoutMs`, the client would give up before the node has answered.
      await expectError(seating.holdSeats(hold("fay", [30]), { headers: { "connect-timeout-ms": "0" } }), Code.DeadlineExceeded, "DEADLINE_EXCEEDED");
      assert.deepEqual((await seating.holdSeats(hold("gil", [30]), { timeoutMs: 30_000 })).seats, [30]);
    });

    test("a payment goes on after its call's deadline", async () => {
      const { seating, orders } = as("bff");
      // The provider takes the money and does not answer.
      const request = payment(await seating.holdSeats(hold("hal", [40])), `sim.silent-done.${randomUUID()}`);
      await assert.rejects(orders.payHold(request, { timeoutMs: 500 }), ({ code }) => [Code.DeadlineExceeded, Code.Unavailable].includes(code));
      const order = await eventually("order", () => orders.payHold(request).catch(error => assert.equal(error.code, Code.Unavailable, error.message)));
      assert.equal(order.state, Order_State.PAID);
      assert.equal((await orders.listOrders({ parent: performance, buyerId: "hal" })).orders.length, 1);
    });

    test("a page of an allowed origin holds seats with its browser session, and cannot pay", async () => {
      const { token } = await as("bff").browsers.createBrowserSession({ performance, buyerId: "ivy", origin: shop });
      const call = (page, method, request, more) => page.evaluate(options => window.callNode(options), { baseUrl: node.browsers, useBinaryFormat, token, method, request, ...more });
      assert.deepEqual(await call(page, "holdSeats", hold("ivy", [50])), { seats: [50] });
      await as("bff").seating.holdSeats(hold("jon", [51]));
      assert.deepEqual(await call(page, "holdSeats", hold("ivy", [51])), { code: "Aborted", reason: "SEAT_TAKEN" });
      assert.deepEqual(await call(page, "holdSeats", hold("jon", [52])), { code: "PermissionDenied", reason: "PERMISSION_DENIED" });
      assert.deepEqual(await call(page, "holdSeats", hold("ivy", [52]), { token: "forgotten" }), { code: "Unauthenticated", reason: "TOKEN_EXPIRED" });

      const readHolds = async () => (await as("bff").seating.listHolds({ parent: performance, buyerId: "ivy" })).holds;
      const [held] = await readHolds();
      assert.deepEqual(await call(page, "payHold", payment(held)), { code: "PermissionDenied", reason: "PERMISSION_DENIED" });

      foreign.faults = [];
      assert.deepEqual(await call(foreign, "holdSeats", hold("ivy", [53])), { code: "Unknown", reason: "Failed to fetch" });
      await eventually("CORS error", () => foreign.faults.some(fault => fault.includes("CORS")));
      assert.deepEqual((await readHolds()).map(({ seats }) => seats), [[50]]);
    });

    test("a node forwards calls and errors for a performance that another node owns", { skip }, async () => {
      const name = "performances/late-set";
      const { address } = await connect(cluster.urls[0], useBinaryFormat).cluster.getRouting({ performance: name });
      const others = cluster.urls.filter(url => url !== address);
      assert.equal(others.length, 1);
      const [owner, other] = [address, others[0]].map(url => connect(url, useBinaryFormat));
      const seat = Number(useBinaryFormat);

      const held = await other.seating.holdSeats({ ...hold(format, [seat]), performance: name });
      const taken = await expectError(other.seating.holdSeats({ ...hold("kim", [seat]), performance: name }), Code.Aborted, "SEAT_TAKEN");
      assert.equal(taken.metadata.seats, String(seat));
      const order = await other.orders.payHold(payment(held));
      assert.equal(order.state, Order_State.PAID);
      assert.deepEqual(await other.orders.getOrder({ name: order.name }), await owner.orders.getOrder({ name: order.name }));
    });
  });
}
