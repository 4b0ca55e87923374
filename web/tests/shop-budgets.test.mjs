// The budgets of clients and the limits of sign-in codes, with the settings of `init --live`.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { get } from "node:http";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { eventually, findFreePort } from "./house.mjs";
import { HttpBrowser, openMailingShop } from "./http-browser.mjs";
import { sell } from "./sales.mjs";
import { chooseSize } from "./sizes.mjs";

let house;
before(async () => {
  house = await openMailingShop({ isLive: true });
  await writeFile(join(house.folder, "hall.csv"), `zone,row,seat,category\n${range(1_000).map(seat => `Stalls,${1 + Math.floor(seat / 40)},${1 + (seat % 40)},A`).join("\n")}`);
});
after(() => house?.close());

const range = length => [...Array(length).keys()];
const sellHall = (shop, id, terms) => sell(shop.api, join(house.folder, "hall.csv"), id, "Hall", terms);
const post = (url, method, body, headers) =>
  fetch(`${url}/earlybird.v1.${method}`, { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json", ...headers } }).then(answer => answer.json());

test("a client that keeps opening guest sessions never holds more than 5% of the hall", async t => {
  const shop = await openMailingShop({ isLive: true, nodeSettings: { EARLYBIRD_BROWSERS__SESSION_TTL: "10s" } });
  t.after(() => shop.close());
  // One guest renews its token. In the large case, the other five leave their places to new guests after 18 seconds,
  // which is more than three hold lifetimes.
  const [guests, holdS] = chooseSize([6, 600n], [11, 4n]);
  const performance = await sellHall(shop, "hoarded", { limits: { holdTtl: { seconds: holdS } } });
  const [sessions, firstGuest, heldCounts] = [new Map(), new HttpBrowser(shop), []];
  await eventually(`${guests} guests with holds`, async () => {
    for (const guest of [firstGuest, new HttpBrowser(shop)]) {
      guest.from(`10.0.0.${heldCounts.length % 250}, 192.0.2.1`);
      const { path, text } = await guest.open(`session/${performance}`);
      if (path !== "sign-in") sessions.set(JSON.parse(text).buyer, JSON.parse(text).token);
    }
    await Promise.all([...sessions].map(async ([buyerId, token]) => {
      const headers = { authorization: `Bearer ${token}`, origin: shop.url };
      const call = (method, body) =>
        post(shop.browsers, method, { buyerId, requestId: randomUUID(), ...body }, headers);
      const { name } = await call("Seating/HoldBestAvailable", { performance, count: 8 });
      if (name) setTimeout(() => call("Seating/ExtendHold", { name }).catch(() => {}), 3_500).unref();
    }));
    heldCounts.push((await shop.api.seating.getSeatMap({ performance })).counts.held);
    return heldCounts.length >= 10 && sessions.size >= guests && Math.max(...heldCounts) >= 40;
  });
  assert.equal(sessions.size, guests);
  assert.ok(Math.max(...heldCounts) <= 50, String(heldCounts));
});

test("guests with a token or an offer still count after a hold's time, and an idle guest makes room", async () => {
  const performance = await house.sellDate({ limits: { holdTtl: { seconds: 1n } }, offerTtlMax: { seconds: 3_600n } });
  const arrive = secret => new HttpBrowser(house, secret && { guest: secret }).from("192.0.2.8");
  // This page gives no token, so it counts a guest only for the lifetime of a hold.
  const isCounted = async secret => (await arrive(secret).open(`turn/${performance}`)).path !== "sign-in";
  const { name } = await house.api.boxOffice.issueComplimentary({ performance, seats: range(5), buyerId: "press", note: "review" });
  for (const seat of range(4)) {
    assert.ok(await isCounted(`waiter-${seat}`));
    const buyerId = `guest-${createHash("sha256").update(`waiter-${seat}`).digest("hex").slice(0, 20)}`;
    await house.api.waitlist.joinWaitlist({ performance, seat, buyerId });
  }
  await house.api.orders.refundOrder({ name, seats: range(3), reason: "ill" });
  await arrive().readBuyer(performance);
  assert.ok(await isCounted("idle"));
  await eventually("the place of the idle guest", async () => (await arrive().open(performance)).path === performance);
  // The idle guest came last, so no other guest keeps a place by a hold's time alone.
  assert.equal(await isCounted("idle"), false);
});

test("past the budget, no page gives a guest or a second account a token or a try at a code", async () => {
  const [performance, arrive] = [await house.sellDate(), () => new HttpBrowser(house).from("192.0.2.2")];
  const order = await arrive().buy(performance, [0], "eve@example.com");
  for (const _ of range(5)) await arrive().readBuyer(performance);
  for (const [page, form] of [[""], ["queue/"], ["turn/"], ["session/"], ["code/", { code: "GUESS" }]]) {
    assert.match((await arrive().open(page + performance, form)).text, /Many people are booking from your network/);
  }
  const viewer = arrive();
  await viewer.open(await house.takeLink("eve@example.com"));
  assert.equal((await viewer.open(`exchange/${order}?seat=0`)).status, 403);
  assert.equal((await (await arrive().signIn("eve@example.com")).open(performance)).path, performance);
  assert.equal((await (await arrive().signIn("eve+1@example.com")).open(performance)).path, "account/duplicate");
});

test("a buyer and an administrator sign in while another client keeps asking for their codes, and guesses", async t => {
  const shop = await openMailingShop({ isLive: true });
  t.after(() => shop.close());
  const [email, boss] = ["ann@example.com", "boss@example.com"];
  const [stranger, ann] = ["192.0.2.5", "192.0.2.6"].map(client => new HttpBrowser(shop).from(client));
  const callStaff = (step, body) => post(shop.console, `Staff/${step}StaffSignIn`, { email: boss, ...body });
  const pester = async (times, code) => {
    for (const _ of range(times)) {
      await Promise.all([stranger.open("sign-in", { email }), callStaff("Begin")]);
      if (code) await Promise.all([stranger.open("sign-in/code", { code }), callStaff("Complete", { code })]);
    }
  };
  const waitForMail = () => eventually("an empty queue", async () => (await shop.api.mail.listMail({})).messages.every(({ state }) => state !== 1));
  const takeLatestCode = async address => {
    await waitForMail();
    let code = await ann.takeCode(address);
    while (shop.inbox.listUnread(address).length) code = await ann.takeCode(address);
    return code;
  };
  const signInBoth = async (browserProofs, guess) => {
    await pester(12, guess);
    await waitForMail();
    await Promise.all([ann.open("sign-in", { email }), callStaff("Begin", { browserProofs })]);
    const [own, ofBoss] = [await takeLatestCode(email), await takeLatestCode(boss)];
    await pester(12, guess);
    assert.equal((await ann.open("sign-in/code", { code: own })).path, "orders");
    const { token, browserProof } = await callStaff("Complete", { code: ofBoss, browserProofs });
    assert.match(token, /^ebs_/);
    await ann.open("sign-out", {});
    return [browserProof];
  };
  await shop.api.staff.inviteStaff({ email: boss, role: "admin" });
  await shop.inbox.take(boss, /account/);
  await signInBoth(await signInBoth([]), "1");
  await ann.open("forget", {});
  assert.equal((await ann.open("sign-in", { email })).status, 429);
});

test("a client that floods gets a retry time, and leaves codes for other buyers and for staff", async t => {
  const shop = await openMailingShop({ isLive: true, more: "codes_per_client_max = 10", nodeSettings: { EARLYBIRD_MAIL__SIGN_INS_PER_MINUTE_MAX: "60" } });
  t.after(() => shop.close());
  const [flooder, pages] = [new HttpBrowser(shop), []];
  for (const number of range(70)) {
    pages.push(await flooder.from(`2001:db8::${number}`).open("sign-in", { email: `nobody${number}@example.com` }));
    assert.ok((await post(shop.console, "Staff/BeginStaffSignIn", { email: `nobody${number}@example.com` })).expireTime);
  }
  assert.equal(pages.filter(({ status, headers }) => status === 429 && headers.get("retry-after") > 0).length, 60);
  assert.match(pages[10].text, /ask again in \d minutes/);
  const buyer = await new HttpBrowser(shop).from("2001:db8:0:1::1").signIn("bob@example.com");
  const email = "till@example.com";
  await shop.api.staff.inviteStaff({ email, role: "cashier" });
  for (const _ of range(7)) {
    await shop.api.staff.beginStaffSignIn({ email });
    assert.ok((await shop.api.staff.completeStaffSignIn({ email, code: await buyer.takeCode(email) })).token);
  }
});

test("a shop that names no proxies trusts the one on its own machine", async t => {
  const shop = await openMailingShop();
  t.after(() => shop.close());
  const performance = await shop.sellDate();
  const arrive = () => new HttpBrowser(shop).from("192.0.2.1").open(`session/${performance}`);
  const pages = await Promise.all(range(9).map(arrive));
  assert.equal(pages.filter(({ path }) => path === "sign-in").length, 3);
});

test("only Caddy and its CDN name clients", async t => {
  const [CDN, port] = ["127.0.0.9", await findFreePort()];
  const shop = await openMailingShop({ more: `trusted_proxies = ["127.0.0.1", "${CDN}"]` });
  t.after(() => shop.close());
  const [performance, file] = [await shop.sellDate(), join(shop.folder, "Caddyfile")];
  const [, site] = /^tickets\.\S+ \{\n(.*?)^\}/ms.exec(await readFile(join(house.folder, "live/Caddyfile"), "utf8"));
  const edited = site.replaceAll(":8000", `:${new URL(shop.url).port}`).replace("192.0.2.0/24", CDN);
  await writeFile(file, `{\nadmin off\n}\nhttp://127.0.0.1:${port} {\nbind 127.0.0.1\n${edited}\n}`);
  const caddy = spawn("caddy", ["run", "--config", file, "--adapter", "caddyfile"], { stdio: "ignore", env: { PATH: process.env.PATH, HOME: shop.folder } });
  await once(caddy, "spawn");
  const countTokens = async (url, localAddress, nameClient) => {
    const ask = number => once(get(`${url}/session/${performance}`, { localAddress, agent: false, headers: nameClient && { "x-forwarded-for": nameClient(number) } }), "response");
    return (await Promise.all(range(9).map(ask))).filter(([answer]) => answer.resume().statusCode === 200).length;
  };
  const [front, vary] = [`http://127.0.0.1:${port}`, number => `198.51.100.${number}`];
  try {
    await eventually("Caddy", () => fetch(front).catch(() => null));
    assert.equal(await countTokens(shop.url, "127.0.0.1"), 9);
    assert.equal(await countTokens(shop.url, "127.0.0.2", vary), 6);
    assert.equal(await countTokens(front, "127.0.0.3", vary), 6);
    assert.equal(await countTokens(front, CDN, vary), 9);
    assert.equal(await countTokens(front, CDN, number => `${vary(number)}, 192.0.2.7`), 6);
  } finally {
    caddy.kill("SIGKILL");
  }
});

// Last, because its node goes on writing tickets.
test("many buyers behind one address all buy, and so do two guests at one computer", async () => {
  const [performance, computer] = [await sellHall(house, "campus"), new HttpBrowser(house).from("192.0.2.4")];
  await computer.buy(performance, [600, 601], "one@example.com");
  await computer.buy(performance, [602, 603], "two@example.com");
  await computer.open("forget", {});
  await computer.buy(performance, range(8).map(seat => 604 + seat), "three@example.com");
  // All sign in before the first pays, so that no code waits for the mail server to finish tickets.
  const count = chooseSize(12, 500);
  const students = range(count).map(seat => ({
    seat, browser: new HttpBrowser(house).from("192.0.2.3"), email: `student${seat}@example.com`,
  }));
  const runAll = (step, waiting = students.values()) => Promise.all(range(50).map(async () => {
    for (const student of waiting) await step(student);
  }));
  await runAll(async ({ browser, email }) => (await browser.open(performance)).path === "sign-in" && browser.signIn(email));
  assert.equal(students.filter(({ browser }) => browser.cookies.has("session")).length, count - 6);
  await runAll(({ browser, seat, email }) => browser.buy(performance, [seat], email));
  const countSold = async () => (await house.api.seating.getSeatMap({ performance })).counts.sold;
  await eventually("all sold seats", async () => (await countSold()) === count + 12);
});
