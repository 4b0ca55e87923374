// A venue's copies of the last release's templates and texts keep working, with the documented variables.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { appendFileSync, cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { before, test } from "node:test";
import { timestampFromDate } from "@earlybird/sdk";
import { readDocumentedNames } from "../../sdk/typescript/tests/released.mjs";
import { findFreePort, openShopHouse, PLANS } from "./house.mjs";
import { opened, openShop } from "./own-node.mjs";
import { createAccount, SHOP_SECRET, signValue, writeSession } from "./released-cookies.mjs";
import { concert, sell, sellThroughRoom } from "./sales.mjs";

const RELEASED = join(import.meta.dirname, "../../node/tests/released/templates");
const SHOP = join(import.meta.dirname, "../../shop");
const TEMPLATES = execFileSync("tar", ["-tzf", join(RELEASED, "shop-templates.tar.gz")], { encoding: "utf8" })
  .match(/[\w-]+\.html/g);
const FRAME = ["layout.html", "parts.html"];
/** Parts of other pages, and pages that need a refusal or a further cookie. The shop only checks their syntax. */
const UNVISITED = ["address", "duplicate", "event-row", "old-link", "retry", "waitlist"].map(name => `${name}.html`);
const performance = "performances/gala";

let buyerId;
let house;
/** Addresses that together use the other templates. */
let paths;

before(async () => {
  house = await openShopHouse();
  opened.push(() => house.close());
  const { api } = house;
  buyerId = await createAccount(api);
  const [club, inDays] = [join(PLANS, "club.json"), days => timestampFromDate(new Date(Date.now() + days * 86_400_000))];
  const terms = {
    transferPolicy: {}, resalePolicy: {}, returnPolicy: {},
    exchangesMax: 2, depositTtl: { seconds: 86_400n }, allotments: [{ id: "fans", seats: [50, 51] }],
    taxRates: [{ name: "VAT", basisPoints: 1000 }], defaultTaxRate: "VAT",
  };
  await sell(api, club, "gala", "Gala", async prices => ({ ...(await concert(prices)), ...terms }));
  await sellThroughRoom(api);
  const dates = [{ performance }];
  for (const day of [91, 92, 93, 94, 95]) dates.push({ performance: await sell(api, club, `gala-${day}`, "Gala", { startTime: inDays(day) }) });
  await api.shows.createShow({ showId: "gala", show: { title: "Gala", artist: "Club Orchestra", genre: "concert", dates } });
  await api.ballots.createBallot({ name: "ballots/fans", ballot: { displayName: "Fans", performances: [performance], allotment: "fans", closeTime: inDays(9) } });
  const { category } = (await api.ballots.getBallot({ name: "ballots/fans" })).status.options[0];
  await api.ballots.apply({ ballot: "ballots/fans", buyerId, seats: 1, choices: [{ performance, category }] });

  const hold = (date, buyer, ...seats) => api.seating.holdSeats({ performance: date, buyerId: buyer, seats });
  async function pay({ name, buyerId: payer, amountMinor }, paymentKey = randomUUID()) {
    const contact = { name: payer, email: `${payer}@example.com` };
    await api.orderContacts.setOrderContact({ name, visitor: { accountId: payer }, contact });
    return (await api.orders.payHold({ hold: name, buyerId: payer, amountMinor, paymentKey })).name;
  }
  const offer = async (order, payer, seat) => (await api.tickets.transferTicket({ order, buyerId: payer, seats: [seat] })).token;
  await api.admin.updatePerformance({ performance: { name: performance, limits: { seatsPerBuyerMax: 9 } }, updateMask: { paths: ["limits"] } });
  const [order, gift] = [await pay(await hold(performance, buyerId, 0, 1, 2)), await pay(await hold(performance, "friend", 3, 4))];
  const deposit = await pay(await hold(performance, buyerId, 5), "sim.virtual-account.1");
  await offer(order, buyerId, 2);
  await api.tickets.acceptTransfer({ performance, buyerId, token: await offer(gift, "friend", 3) });
  await api.waitlist.joinWaitlist({ performance, buyerId, seat: 4 });
  const unpaid = (await hold(performance, buyerId, 6)).name;
  paths = [
    "", "events/gala", "terms", "unknown", performance, "queue/performances/encore-first-night", `pay/${unpaid}`,
    `disown/${unpaid}`, `payment/${unpaid}?attempt=1&until=${Date.now() + 3_600_000}`, `address/${order}`, "forget",
    "orders", order, deposit, `cancel/${deposit}`, `tickets/${order}`, `refund/${order}?seat=0`, `resell/${order}`, `resell/${order}?seat=0`,
    `exchange/${order}`, `exchange/${order}?old=0`, `exchange/${order}?old=0&new=7`, `transfer/${order}`, `received/${gift}`,
    `${performance}/transfers/${await offer(gift, "friend", 4)}`, "ballots/fans", "sign-in", "sign-in/code", "account", "account/erasure",
  ];
});

/**
 * Opens a shop with the released texts, and those of the released templates that `isKept` accepts. The layout gets a
 * mark and `ending`. A page without the mark has failed, and is the built-in one. Returns the shop's address.
 */
async function openWithTemplates(isKept, ending = "") {
  const folder = mkdtempSync(join(tmpdir(), "earlybird-templates-"));
  opened.push(() => rmSync(folder, { recursive: true }));
  for (const archive of ["shop-templates", "shop-texts"]) {
    execFileSync("tar", ["-xzf", join(RELEASED, `${archive}.tar.gz`)], { cwd: folder });
  }
  for (const name of TEMPLATES) {
    if (!isKept(name)) cpSync(join(SHOP, "templates", name), join(folder, name));
    if (!FRAME.includes(name)) appendFileSync(join(folder, name), `{% set probed_page = "${name}" %}`);
  }
  appendFileSync(join(folder, "layout.html"), `<samp>{{ probed_page or "" }}</samp>${ending}`);
  const files = { secret: SHOP_SECRET, "terms.md": "No resale.", settings: 'sign_in = "optional"\nsecret_file = "secret"\nfiles_dir = "."' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const PORT = String(await findFreePort());
  await openShop({ NODE: house.node, BROWSERS: house.browsers, SHOP_URL: house.url, PORT }, "earlybird-shop", "--config", join(folder, "settings"), "--simulate-payments");
  return `http://127.0.0.1:${PORT}`;
}

async function readPages(isKept, ending = "", languages = ["en", "ko"]) {
  const [shop, pages, unused] = [await openWithTemplates(isKept, ending), [], new Set(TEMPLATES)];
  for (const language of languages) {
    for (const path of paths) {
      const identity = path.startsWith("sign-in") ? `address=${signValue("address", "ann@example.com")}` : writeSession(buyerId);
      const headers = { cookie: `language=${language}; ${identity}` };
      const page = await (await fetch(`${shop}/${path}`, { headers, redirect: "manual" })).text();
      assert.ok(page.includes("<samp>"), `/${path} in ${language} has the venue's templates`);
      unused.delete(page.match(/<samp>(.*?)</)[1]);
      pages.push(page);
    }
  }
  assert.deepEqual(unused, new Set([...FRAME, ...UNVISITED]));
  return pages;
}

test("released texts, pages and frames each work beside today's other templates", async () => {
  for (const isKept of [() => false, name => FRAME.includes(name), name => !FRAME.includes(name)]) {
    await readPages(isKept);
  }
});

test("a show's page works in the released frame, and a released row keeps its calendar", async () => {
  const shop = await openWithTemplates(() => true);
  assert.match(await (await fetch(`${shop}/shows/gala`)).text(), /When to book.*<samp>/s);
  assert.match(await (await fetch(shop)).text(), /<li class="show">.*class="calendar"/s);
});

test("released templates work together, and every documented variable is defined", async () => {
  const names = [...readDocumentedNames("shop-template"), "shop.made_up"];
  const probe = names.map(name => `{% if ${name} is undefined %}<var>${name}</var>{% endif %}`).join("");
  for (const page of await readPages(() => true, probe, ["en"])) {
    assert.deepEqual(page.match(/(?<=<var>).+?(?=<)/g), ["shop.made_up"]);
  }
});
