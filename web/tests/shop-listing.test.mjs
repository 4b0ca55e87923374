// The shop's list of events, and its list of a buyer's tickets.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { SalePhase_Kind } from "../api/earlybird/v1/catalog_pb.js";
import { sell } from "./sales.mjs";
import { eventually, openShopHouse, PLANS } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";

let shop;

before(async () => (shop = await openShopHouse()));
after(() => shop?.close());

/** @type {(id: string, settings?: object) => Promise<string>} */
const createPerformance = (id, settings = {}) => sell(shop.api, join(PLANS, "club.json"), id, id, settings);

/** Reloads a page until it has these words, and returns it. */
const reloadUntil = (browser, path, words) => eventually(String(words), async () => {
  const page = await browser.open(path);
  return words.test(page.words) && page;
});

test("My tickets lists a running hold, also after a visit to another performance", async () => {
  const [held, other] = [await createPerformance("held"), await createPerformance("other")];
  const buyer = new HttpBrowser(shop);
  const name = await buyer.hold(held, [0, 1]);
  const orders = await buyer.follow(await buyer.open(other), "My tickets");
  const map = await buyer.follow(orders, /held.*2 seats Reserved for you\. Pay by /);
  assert.equal(map.path, held);
  await shop.api.seating.releaseHold({ name, buyerId: await buyer.readBuyer(held) });
  assert.match((await buyer.follow(map, "My tickets")).words, /You have no tickets yet/);
});

test("My tickets lists a waitlist offer", async () => {
  const [performance, buyer] = [await createPerformance("offered"), new HttpBrowser(shop)];
  const { name } = await shop.api.seating.holdSeats({ performance, buyerId: "bob", seats: [3], requestId: randomUUID() });
  await shop.api.waitlist.joinWaitlist({ performance, buyerId: await buyer.readBuyer(performance), seat: 3 });
  await shop.api.seating.releaseHold({ name, buyerId: "bob", requestId: randomUUID() });
  const orders = await reloadUntil(buyer, "orders", /Waitlist offer/);
  assert.match(orders.find("a", "offered").words, /1 seat Waitlist offer\. Buy by /);
});

test("paused and members-only sales are marked in the list", async () => {
  const { phases } = await shop.api.catalog.getPerformance({ name: "performances/late-set" });
  await createPerformance("fans", { phases: [{ ...phases[0], kind: SalePhase_Kind.PRESALE, grades: ["vip"] }] });
  await shop.api.admin.pauseSale({ performance: await createPerformance("stopped"), reason: "A fire drill" });
  const list = await reloadUntil(new HttpBrowser(shop), "/", /Sales paused/);
  assert.match(list.find("li", "stopped").words, /Sales paused/);
  assert.match(list.find("li", "fans").words, /Members-only presale/);
  assert.equal(list.list("strong", "status").length, 2);
});

test("a search finds the events that contain all of its words", async () => {
  await createPerformance("late-brunch");
  const guest = new HttpBrowser(shop);
  const search = async q => guest.press(await guest.open("/"), "Search", { q });
  assert.deepEqual((await search("SET late")).listWords("h2"), ["Late set at the club"]);
  assert.match((await search("<nothing>")).words, /No events match your search/);
});

test("a show with 30 dates is listed in a calendar", async () => {
  const { catalog } = shop.api;
  const { prices, phases } = await catalog.getPerformance({ name: "performances/late-set" });
  const dates = await Promise.all(Array.from({ length: 30 }, async (_, night) => {
    const startTime = { seconds: BigInt(Date.UTC(2035, 4, night + 1, 10) / 1000), nanos: 0 };
    const performance = { displayName: "Tosca", venue: "venues/club", currencyCode: "KRW", prices, phases, startTime };
    return { performance: (await catalog.createPerformance({ performanceId: `tosca-${night}`, performance, requestId: randomUUID() })).name };
  }));
  await shop.api.shows.createShow({ showId: "tosca", show: { title: "Tosca", artist: "Ensemble", dates }, requestId: randomUUID() });
  const list = await reloadUntil(new HttpBrowser(shop), "/?q=ensemble", /30 May 2035/);
  assert.deepEqual(list.list("table").map(month => month.list("a").length), [30]);
  assert.deepEqual(list.list("div", "dates")[0].list("li"), []);
});

test("searches at one time each get their own dates and language", async () => {
  const read = async query => (await fetch(`${shop.url}/?${query}`)).text();
  const pages = await Promise.all(["q=tosca", "q=tosca&date=2035-05-02", "q=tosca&language=ko"].map(read));
  const facts = pages.map(html => [html.match(/href="[^"]*tosca-\d+"/g).length, html.includes("May 2035")]);
  assert.deepEqual(facts, [[30, true], [1, true], [30, false]]);
});

test("a search uses ten words and 200 characters, and a query has a limit", async () => {
  const search = words => new HttpBrowser(shop).open(`/?${new URLSearchParams({ q: words })}`);
  assert.match((await search(`${"tosca ".repeat(10)}unknown`)).words, /Tosca/);
  assert.match((await search(`tosca${" ".repeat(200)}unknown`)).words, /Tosca/);
  assert.match((await search(`${"tosca ".repeat(9)}unknown`)).words, /No events match/);
  assert.equal((await search("a ".repeat(30_000))).status, 414);
});
