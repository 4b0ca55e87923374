// A venue's copies of released templates and texts keep working, and each page keeps its variables.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { appendFileSync, cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { before, test } from "node:test";
import { timestampFromDate } from "@earlybird/sdk";
import { checkReleasedNames } from "../../sdk/typescript/tests/released.mjs";
import { findFreePort, openShopHouse, PLANS } from "./house.mjs";
import { opened, openShop } from "./own-node.mjs";
import { createAccount, SHOP_SECRET, signValue, writeSession } from "./released-cookies.mjs";
import { concert, sell, sellThroughRoom } from "./sales.mjs";

const RELEASED = join(import.meta.dirname, "../../node/tests/released");
const SHOP = join(import.meta.dirname, "../../shop");
const FRAME = ["layout.html", "parts.html"];
const performance = "performances/gala";

let buyerId;
let house;
/** Addresses that together use every template. */
let paths;

before(async () => {
  house = await openShopHouse();
  opened.push(() => house.close());
  const { api } = house;
  buyerId = await createAccount(api);
  const [club, inDays] = [join(PLANS, "club.json"), days => timestampFromDate(new Date(Date.now() + days * 86_400_000))];
  const terms = {
    transferPolicy: {}, resalePolicy: {}, exchangesMax: 2, depositTtl: { seconds: 86_400n }, allotments: [{ id: "fans", seats: [50, 51] }],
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
  const pay = async (held, paymentKey = randomUUID()) => (await api.orders.payHold({ hold: held.name, buyerId: held.buyerId, amountMinor: held.amountMinor, paymentKey })).name;
  const offer = async (order, payer, seat) => (await api.tickets.transferTicket({ order, buyerId: payer, seats: [seat] })).token;
  await api.admin.updatePerformance({ performance: { name: performance, limits: { seatsPerBuyerMax: 9 } }, updateMask: { paths: ["limits"] } });
  const [order, gift] = [await pay(await hold(performance, buyerId, 0, 1, 2)), await pay(await hold(performance, "friend", 3, 4))];
  const deposit = await pay(await hold(performance, buyerId, 5), "sim.virtual-account.1");
  await offer(order, buyerId, 2);
  await api.tickets.acceptTransfer({ performance, buyerId, token: await offer(gift, "friend", 3) });
  await api.waitlist.joinWaitlist({ performance, buyerId, seat: 4 });
  paths = [
    "", "events/gala", "terms", "unknown", performance, "queue/performances/encore-first-night", `pay/${(await hold(performance, buyerId, 6)).name}`,
    "orders", order, deposit, `cancel/${deposit}`, `tickets/${order}`, `refund/${order}?seat=0`, `resell/${order}`, `resell/${order}?seat=0`,
    `exchange/${order}`, `exchange/${order}?old=0`, `exchange/${order}?old=0&new=7`, `transfer/${order}`, `received/${gift}`,
    `${performance}/transfers/${await offer(gift, "friend", 4)}`, "ballots/fans", "sign-in", "sign-in/code", "account", "account/erasure",
  ];
});

/** Template code that prints the path of each variable. A template cannot list its variables, so each released name and each in the shop's source is tried. */
function writeProbe() {
  const sources = readdirSync(join(SHOP, "src"), { recursive: true }).filter(file => file.endsWith(".rs"));
  const names = new Set(sources.flatMap(file => readFileSync(join(SHOP, "src", file), "utf8").match(/\b[a-z][a-z_]*(?= =>|,| \})/g) ?? []));
  for (const name of releases.flatMap(release => readFileSync(join(RELEASED, release, "shop-variables.txt"), "utf8").match(/(?<=html )\w+$/gm))) names.add(name);
  for (const word of ["true", "false", "none", "not", "self", "loop", "if", "in", "is", "or", "and", "parts"]) names.delete(word);
  return `{% macro probe(path, value) %}<var>{{ probed_page }} {{ path }}</var>
    {% if path == "event.places" %}{{ probe(path ~ "[]", value[0]) }}{% elif path is endingwith(".ranks") or path is endingwith(".places") %}
    {% elif value is mapping %}{% for key in value %}{{ probe(path ~ "." ~ key, value[key]) }}{% endfor %}
    {% elif value is sequence %}{% for item in value %}{{ probe(path ~ "[]", item) }}{% endfor %}{% endif %}{% endmacro %}
    ${[...names].map(name => `{% if ${name} is defined %}{{ probe("${name}", ${name}) }}{% endif %}`).join("")}`;
}

/**
 * Reads all pages from a shop with a release's texts, and those of its templates that `isKept` accepts. The layout gets `ending`. A page
 * without it has failed, and is the built-in one.
 */
async function readPages(release, isKept, ending, languages = ["en", "ko"]) {
  const folder = mkdtempSync(join(tmpdir(), "earlybird-templates-"));
  opened.push(() => rmSync(folder, { recursive: true }));
  for (const archive of ["shop-templates", "shop-texts"]) execFileSync("tar", ["-xzf", join(RELEASED, release, `${archive}.tar.gz`)], { cwd: folder });
  const templates = readdirSync(folder).filter(name => name.endsWith(".html"));
  for (const name of templates) {
    if (!isKept(name)) cpSync(join(SHOP, "templates", name), join(folder, name));
    if (!FRAME.includes(name)) appendFileSync(join(folder, name), `{% set probed_page = "${name}" %}`);
  }
  appendFileSync(join(folder, "layout.html"), `<samp>{{ probed_page }}</samp>${ending}`);
  const files = { secret: SHOP_SECRET, "terms.md": "No resale.", settings: 'sign_in = "optional"\nsecret_file = "secret"\nfiles_dir = "."' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const PORT = String(await findFreePort());
  await openShop({ NODE: house.node, BROWSERS: house.browsers, SHOP_URL: house.url, PORT }, "earlybird-shop", "--config", join(folder, "settings"), "--simulate-payments");
  const [pages, unused] = [[], new Set(templates)];
  for (const language of languages) {
    for (const path of paths) {
      const identity = path.startsWith("sign-in") ? `address=${signValue("address", "ann@example.com")}` : writeSession(buyerId);
      const page = await (await fetch(`http://127.0.0.1:${PORT}/${path}`, { headers: { cookie: `language=${language}; ${identity}` }, redirect: "manual" })).text();
      assert.ok(page.includes("<samp>"), `/${path} in ${language} has the venue's templates`);
      unused.delete(page.match(/<samp>(.*?)</)[1]);
      pages.push(page);
    }
  }
  assert.deepEqual([...unused], FRAME);
  return pages;
}

const releases = readdirSync(RELEASED).filter(release => existsSync(join(RELEASED, release, "shop-templates.tar.gz")));

test("released texts, pages and frames each work beside today's other templates", async () => {
  assert.ok(releases.length > 0);
  for (const release of releases) {
    for (const isKept of [() => false, name => FRAME.includes(name), name => !FRAME.includes(name)]) await readPages(release, isKept, "");
  }
});

test("each page has its released variables", async () => {
  const pages = [];
  for (const release of releases) pages.push(...(await readPages(release, () => true, writeProbe(), ["en"])));
  checkReleasedNames("shop-variables.txt", pages.flatMap(page => [...page.matchAll(/<var>(.*?)</g)].map(([, line]) => line)));
});
