// A node that requires TLS and tokens.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { createServer } from "node:tls";
import { Code, Earlybird } from "@earlybird/sdk";
import { eventually, openNode } from "./node.mjs";

const SECRET = "a secret of more than thirty-two bytes";
let folder;
let node;
let tls;
let performance;

function sign(lifeS, secret = SECRET) {
  const claims = { sub: "shop", iss: "tests", aud: "seats", roles: ["admin"], exp: Math.floor(Date.now() / 1000) + lifeS };
  const text = [{ alg: "HS256", typ: "JWT" }, claims].map(part => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "earlybird-sdk-keys-"));
  const request = "req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=node -addext subjectAltName=IP:127.0.0.1";
  execFileSync("openssl", request.split(" "), { cwd: folder, stdio: "pipe" });
  await writeFile(join(folder, "secret"), SECRET);
  tls = { ca: await readFile(join(folder, "cert.pem")) };
  const settings = {
    EARLYBIRD_TLS__CERT_FILE: join(folder, "cert.pem"),
    EARLYBIRD_TLS__KEY_FILE: join(folder, "key.pem"),
    EARLYBIRD_AUTH__ENABLED: "true",
    EARLYBIRD_AUTH__ISSUER: "tests",
    EARLYBIRD_AUTH__AUDIENCE: "seats",
    EARLYBIRD_AUTH__HS256_SECRET_FILE: join(folder, "secret"),
  };
  node = await openNode({ settings, options: { tls, token: sign(3600) }, payments: false });
  performance = await node.sell("secure");
});
after(async () => {
  await node?.close();
  await rm(folder, { recursive: true });
});

test("an untrusted certificate, a wrong token and a missing provider are not retried", async () => {
  const onRetry = error => assert.fail(error);
  await assert.rejects(new Earlybird(node.url, { onRetry }).catalog.listVenues({}), /self-signed certificate/);
  await assert.rejects(new Earlybird(node.url, { tls, onRetry, token: sign(60, "wrong") }).session.holdSeats({}), { reason: "UNAUTHENTICATED" });
  const { name, amountMinor } = await node.client.session.holdSeats({ performance, buyerId: "ann", seats: [9] });
  await assert.rejects(node.client.orders.payHold({ hold: name, buyerId: "ann", amountMinor, paymentKey: "k" }), { reason: "PAYMENTS_OFF" });
  assert.deepEqual(node.retries, []);
});

test("a peer that is silent after the TLS handshake gets no call", async t => {
  const silent = createServer({ cert: tls.ca, key: await readFile(join(folder, "key.pem")), ALPNProtocols: ["h2"] }, socket => socket.resume());
  await once(silent.listen(0, "127.0.0.1"), "listening");
  const client = new Earlybird([`https://127.0.0.1:${silent.address().port}`, node.url], { tls, token: sign(3600), connectTimeoutMs: 500 });
  t.after(() => client.close());
  t.after(() => silent.close());
  await client.members.deleteMember({ memberId: "ann" });
});

test("a refused token is replaced once for all waiting calls", async () => {
  const tokens = [sign(3600, "a removed key"), sign(3600)];
  const client = new Earlybird(node.url, { tls, token: async () => tokens.shift() ?? assert.fail("a third token") });
  const holds = await Promise.all([client.seating, client.session].map((via, seat) => via.holdSeats({ performance, buyerId: "bob", seats: [seat] })));
  assert.deepEqual(holds.flatMap(hold => hold.seats), [0, 1]);
  await assert.rejects(new Earlybird(node.url, { tls, token: () => "bad" }).catalog.listVenues({}), { code: Code.Unauthenticated });
});

test("a token is renewed without a refusal", async () => {
  let fetched = 0;
  const client = new Earlybird(node.url, { tls, token: () => sign(++fetched === 1 ? 2 : 3600), onRetry: error => assert.fail(error) });
  await eventually("second token", async () => (await client.catalog.listVenues({})) && fetched === 2);
});
