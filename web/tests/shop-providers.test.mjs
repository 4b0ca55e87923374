// Sign-in at stand-ins for Google, Kakao and Naver, which follow those providers' discovery documents and guides.

import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { HttpBrowser, importMember, openMailingShop } from "./http-browser.mjs";

const EMAIL = "kim@example.com";
const PROVIDERS = {
  Kakao: {
    settings: 'scopes = ["openid", "account_email"]', scope: "openid account_email", expiresIn: 21_599,
    claims: nonce => ({ nonce, email: EMAIL }), userInfo: sub => ({ sub, email: EMAIL, email_verified: true }),
  },
  Naver: {
    discovery: { scopes_supported: ["openid", "profile"] }, scope: "openid profile", expiresIn: "3600", wantsState: true,
    claims: () => ({}), userInfo: id => ({ resultcode: "00", response: { id, email: EMAIL } }),
  },
  // The shop knows Google by the end of its issuer.
  "accounts.google.com": { scope: "openid email" },
  Lax: { discovery: { code_challenge_methods_supported: [] }, scope: "openid email", claims: () => ({}), userInfo: sub => ({ sub }) },
};
let [house, server, folder, performance, changes, asked] = [];

async function answer(request, response) {
  const { origin, pathname, searchParams } = new URL(request.url, `http://${request.headers.host}`);
  const [, name, step] = pathname.split("/");
  const [provider, issuer] = [{ ...PROVIDERS[name], ...changes }, `${origin}/${name}`];
  const send = body => response.writeHead(body ? 200 : 503, { "content-type": "application/json;charset=utf-8" }).end(JSON.stringify(body));
  if (step === "user") return send(provider.userInfo(provider.sub));
  if (step === "authorize") {
    asked = Object.fromEntries(searchParams);
    return response.writeHead(303, { location: `${asked.redirect_uri}?state=${asked.state}&${asked.scope === provider.scope ? "code=1" : "error=invalid_scope"}` }).end();
  }
  if (step !== "token") {
    const endpoints = { authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/token`, userinfo_endpoint: `${issuer}/user` };
    return send({ issuer, ...endpoints, token_endpoint_auth_methods_supported: ["client_secret_post"], code_challenge_methods_supported: ["S256"], ...provider.discovery });
  }
  const form = Object.fromEntries(new URLSearchParams(await readText(request)));
  if (form.client_id !== name || form.client_secret !== (provider.secret ?? "secret")) return send({ error: "invalid_client" });
  if (createHash("sha256").update(form.code_verifier).digest("base64url") !== asked.code_challenge || (provider.wantsState && form.state !== asked.state)) return send({ error: "invalid_request" });
  const claims = { iss: issuer, aud: name, sub: provider.sub, exp: 2 ** 32, ...provider.claims(asked.nonce) };
  send({ access_token: "access", token_type: "bearer", expires_in: provider.expiresIn, id_token: `e30.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.` });
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "earlybird-providers-"));
  await writeFile(join(folder, "secret"), "secret");
  server = createServer(answer).listen(0, "127.0.0.1");
  await once(server, "listening");
  const tables = Object.entries(PROVIDERS).map(([name, { settings = "" }]) =>
    `[[openid]]\nname = "${name}"\nissuer = "http://127.0.0.1:${server.address().port}/${name}"\nclient_id = "${name}"\nclient_secret_file = "${folder}/secret"\n${settings}`);
  house = await openMailingShop({ more: tables.join("\n") });
  performance = await house.sellDate({ signInRequired: true, limits: { seatsPerBuyerMax: 1 } });
  await importMember(house, "1001", EMAIL);
});
after(async () => {
  server?.close();
  await house?.close();
  await rm(folder, { recursive: true });
});

/** Returns a new browser, and the page to which the provider sends it back. */
async function visitProvider(name, behaviour = {}) {
  changes = { sub: randomUUID(), ...behaviour };
  const browser = new HttpBrowser(house);
  const [, link] = new RegExp(`href="([^"]*)">Sign in with ${name}`).exec((await browser.open(performance)).text);
  return [browser, await browser.open(link.replaceAll("&#x2f;", "/").replaceAll("&amp;", "&"))];
}

/** Returns the browser, or null if it does not reach the seat map. */
async function signInAt(name, behaviour) {
  const [browser, page] = await visitProvider(name, behaviour);
  return page.path === performance ? browser : null;
}

const GOOGLE = "accounts.google.com";
const asGoogleUser = (sub, email, hd) => ({ sub, claims: nonce => ({ nonce, email, email_verified: true, hd }) });

test("an address that Google does not vouch for needs a mailed code, once for each Google account", async () => {
  const [browser, asked] = await visitProvider(GOOGLE, asGoogleUser("owner", EMAIL));
  assert.match(asked.words, /confirm once that this address is yours/);
  await browser.press(asked, "Sign in", { code: await browser.takeCode(EMAIL) });
  assert.equal(await browser.readBuyer(performance), "1001");
  assert.equal(await (await signInAt(GOOGLE, asGoogleUser("owner", EMAIL))).readBuyer(performance), "1001");

  const [shared] = await visitProvider(GOOGLE, asGoogleUser("former owner", EMAIL));
  assert.equal(shared.cookies.has("session"), false);
  await shared.signIn(EMAIL);
  assert.equal(await signInAt(GOOGLE, asGoogleUser("former owner", EMAIL)), null);
});

test("a known Google account gains nothing by naming another outside address", async () => {
  const browser = await signInAt(GOOGLE, asGoogleUser("mover", "mover@gmail.com"));
  const moved = await signInAt(GOOGLE, asGoogleUser("mover", EMAIL));
  assert.equal(await moved.readBuyer(performance), await browser.readBuyer(performance));
  assert.doesNotMatch((await moved.open("account")).words, new RegExp(EMAIL));
});

test("an address of Google Workspace needs no code", async () => {
  const browser = await signInAt(GOOGLE, asGoogleUser("employee", EMAIL, "example.com"));
  assert.equal(await browser.readBuyer(performance), "1001");
});

test("a sign-in at Naver does not need its profile API", async () => {
  assert.ok(await signInAt("Naver", { userInfo: () => null }));
});

test("Kakao's user info links a verified address to its member, and no other", async () => {
  assert.equal(await (await signInAt("Kakao")).readBuyer(performance), "1001");
  assert.notEqual(await (await signInAt("Kakao", { userInfo: sub => ({ sub, email: EMAIL, email_verified: false }) })).readBuyer(performance), "1001");
});

test("a buyer of Naver keeps one account, without an address", async () => {
  const browser = await signInAt("Naver", { sub: "n" });
  assert.notEqual(await browser.readBuyer(performance), "1001");
  const order = await browser.buy(performance, [0], "lee@example.com");
  assert.deepEqual(await (await signInAt("Naver", { sub: "n" })).listOrders(), [order]);
  const other = await signInAt("Naver");
  const hold = await other.hold(performance, [1]);
  assert.match((await other.open(`pay/${hold}`, await other.fillCheckout(hold, "lee+2@example.com"))).text, /exceed the limit/);
});

test("an address that a provider verifies later gives no second share", async () => {
  const consent = (sub, email) => signInAt("Kakao", { sub, userInfo: () => ({ sub, email, email_verified: true }) });
  const buyer = await (await consent("late")).readBuyer(performance);
  assert.equal(await (await consent("late", "park@example.com")).readBuyer(performance), buyer);
  assert.equal(await (await new HttpBrowser(house).signIn("park@example.com")).readBuyer(performance), buyer);
  assert.ok(await consent("member"));
  assert.equal(await consent("member", EMAIL), null);
});

test("a sign-in fails without a proof that it is this browser's, and when the provider fails", async () => {
  assert.equal(await signInAt("Naver", { secret: "other" }), null);
  assert.equal(await signInAt("Lax"), null);
  for (const behaviour of [{ claims: () => ({ nonce: "other" }) }, { userInfo: () => ({ sub: "other" }) }, { userInfo: () => null }]) {
    assert.equal(await signInAt("Kakao", behaviour), null);
  }
  assert.match(house.readShopLog(), /invalid_client/);
});
