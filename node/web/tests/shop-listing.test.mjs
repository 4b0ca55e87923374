// The shop's list of events, its list of a buyer's tickets, and the prices that it shows.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { createClient } from "@connectrpc/connect";
import { createGrpcWebTransport } from "@connectrpc/connect-web";
import { Admin } from "../api/earlybird/v1/admin_pb.js";
import { SalePhase_Kind } from "../api/earlybird/v1/catalog_pb.js";
import { sell } from "./sales.mjs";
import { checkPage, eventually, openShopHouse, PLANS } from "./house.mjs";
import { element, findMap, page, press, shows, visit } from "./seat-map.mjs";

let shop;

before(async () => (shop = await openShopHouse()));
after(() => shop?.close());

/** @type {(id: string, settings?: object) => Promise<string>} */
const createPerformance = (id, settings = {}) => sell(shop.api, join(PLANS, "club.json"), id, id, settings);

/** @type {(locator: import("playwright-core").Locator) => Promise<void>} */
const reloadUntil = locator => eventually(String(locator), async () => (await locator.count()) || page.reload().then(() => false));

test("a ticket has the same price on the seat map and at checkout", async () => {
  await visit(`${shop.url}/performances/late-set`);
  await press("Find the best 2 seats");
  await shows("left to pay");
  const prices = ["₩200,000", "₩200,000"];
  assert.deepEqual(await page.locator(".ticket p b").allTextContents(), prices);
  await press(/^Pay ₩/);
  await page.getByText("Prices include ₩4,000 in booking fees.").waitFor();
  assert.deepEqual(await page.locator(".ticket p b").allTextContents(), prices);
  assert.equal(await page.locator("option:checked").first().textContent(), "Standard: ₩200,000");
});

test("My tickets lists a running hold, also after a visit to another performance", async () => {
  const [held, other] = [await createPerformance("held"), await createPerformance("other")];
  await visit(`${shop.url}/${held}`);
  await press("Find the best 2 seats");
  await shows("left to pay");
  await page.goto(`${shop.url}/${other}`);
  await page.getByRole("link", { name: "My tickets" }).click();
  await page.waitForURL(/orders$/);
  await checkPage(page);
  await page.getByRole("link", { name: /held.*2 seats Reserved for you\. Pay by / }).click();
  await press("Release seats");
  await shows("Find the best 2 seats");
  await page.getByRole("link", { name: "My tickets" }).click();
  await page.getByText("You have no tickets yet.").waitFor();
});

test("My tickets lists a waitlist offer", async () => {
  const performance = await createPerformance("offered");
  const { name } = await shop.api.seating.holdSeats({ performance, buyerId: "bob", seats: [3], requestId: randomUUID() });
  await visit(`${shop.url}/${performance}`);
  await findMap();
  await eventually("taken seat", () => element().evaluate(map => map.state.sale.states[3]));
  await element().evaluate(map => map.press(3));
  await press("Join the waitlist");
  await shows("Leave the waitlist");
  await shop.api.seating.releaseHold({ name, buyerId: "bob", requestId: randomUUID() });
  await page.goto(`${shop.url}/orders`);
  await reloadUntil(page.getByRole("link", { name: /offered.*1 seat Waitlist offer\. Buy by / }));
});

test("paused and members-only sales are marked in the list", async () => {
  const { phases } = await shop.api.catalog.getPerformance({ name: "performances/late-set" });
  await createPerformance("fans", { phases: [{ ...phases[0], kind: SalePhase_Kind.PRESALE, grades: ["vip"] }] });
  const admin = createClient(Admin, createGrpcWebTransport({ baseUrl: shop.node }));
  await admin.pauseSale({ performance: await createPerformance("stopped"), reason: "A fire drill", requestId: randomUUID() });
  await visit(shop.url);
  await reloadUntil(page.getByRole("link", { name: /stopped.*Sales paused/ }));
  await page.getByRole("link", { name: /fans.*Members-only presale/ }).waitFor();
  assert.equal(await page.locator(".status").count(), 2);
  await checkPage(page);
});

test("a search finds the events that contain all of its words", async () => {
  await createPerformance("late-brunch");
  await visit(shop.url);
  for (const [text, titles] of [["SET late", ["Late set at the club"]], ["<nothing>", []]]) {
    await page.getByRole("searchbox").fill(text);
    await page.getByRole("button", { name: "Search" }).click();
    await page.waitForURL(url => url.searchParams.get("q") === text);
    assert.deepEqual(await page.locator(".shows h2").allTextContents(), titles);
  }
  await page.getByText("No events match your search.").waitFor();
});

test("a show with 30 dates is listed compactly", async () => {
  const { catalog } = shop.api;
  const { prices, phases } = await catalog.getPerformance({ name: "performances/late-set" });
  const dates = await Promise.all(Array.from({ length: 30 }, async (_, night) => {
    const startTime = { seconds: BigInt(Date.UTC(2035, 4, night + 1, 10) / 1000), nanos: 0 };
    const performance = { displayName: "Tosca", venue: "venues/club", currencyCode: "KRW", prices, phases, startTime };
    return { performance: (await catalog.createPerformance({ performanceId: `tosca-${night}`, performance, requestId: randomUUID() })).name };
  }));
  await shop.api.shows.createShow({ showId: "tosca", show: { title: "Tosca", artist: "Ensemble", dates }, requestId: randomUUID() });
  await visit(`${shop.url}/?q=ensemble`);
  await reloadUntil(page.locator(".show a").nth(29));
  assert.ok((await page.locator(".show").boundingBox()).height < 1_000);
  await checkPage(page);
});

test("searches at one time each get their own dates and language", async () => {
  const read = async query => (await fetch(`${shop.url}/?${query}`)).text();
  const pages = await Promise.all(["q=tosca", "q=tosca&date=2035-05-02", "q=tosca&language=ko"].map(read));
  assert.deepEqual(pages.map(html => [html.match(/href="[^"]*tosca-\d+"/g).length, html.includes("May 2035")]), [[30, true], [1, true], [30, false]]);
});
