// What an open page shows of its sale while that goes on: payments, pauses, new prices, breaks, and other tabs.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { eventually } from "./house.mjs";
import { element, holdFor, house, open, openBlockOf, openWithoutPage, page, panel, press, setHidden, shows, visit } from "./seat-map.mjs";

const ask = () => page.evaluate(() => document.querySelector("earlybird-seat-map").refresh());

test("a hold that lapses is told of, and the seat is free again", async () => {
  await open({ limits: { holdTtl: { seconds: 2n, nanos: 0 } } });
  await press("Find the best 2 seats");
  await eventually("hold", () => page.evaluate(() => window.told.some(([name, { hold }]) => name === "change" && hold)));
  await shows("Your reservation has expired and the seats were released.");
  await shows("Find the best 2 seats");
});

test("who has paid is told that the seats are theirs, and nothing else", async () => {
  await open({ payments: true });
  await press("Find the best 2 seats");
  await shows("to pay");
  const { holds: [hold] } = await house.seating.listHolds({ parent: house.performance, buyerId: "ann" });
  await page.evaluate(() => {
    const { panel } = document.querySelector("earlybird-seat-map");
    window.read = [];
    new MutationObserver(() => window.read.push(panel.textContent)).observe(panel, { childList: true, subtree: true, characterData: true });
  });
  await house.orders.payHold({ hold: hold.name, buyerId: "ann", amountMinor: hold.amountMinor, paymentKey: randomUUID(), requestId: randomUUID() });
  await ask();
  await shows("Your tickets");
  const read = await page.evaluate(() => window.read);
  assert.deepEqual(read.filter(text => /Your reservation has/.test(text)), []);
});

test("pauses and new prices reach a page that is open", async () => {
  await open();
  const request = () => ({ performance: house.performance, requestId: randomUUID() });
  await house.admin.pauseSale({ ...request(), reason: "A fire drill" });
  await shows("Ticket sales are paused. A fire drill");
  assert.ok(await element().getByRole("button", { name: "Find the best 2 seats" }).isDisabled());
  await house.admin.resumeSale(request());
  await panel().getByText("A fire drill").waitFor({ state: "detached" });
  const performance = await house.catalog.getPerformance({ name: house.performance });
  const prices = performance.prices.map(price => ({ ...price, amountMinor: price.amountMinor * 2n }));
  await house.admin.updatePerformance({ performance: { ...performance, prices }, updateMask: { paths: ["prices"] }, requestId: randomUUID() });
  await shows("₩396,000");
});

test("a page that is open hears that the performance is cancelled, without asking", async () => {
  await open();
  let reads = 0;
  page.on("request", request => (reads += request.url().endsWith("/GetPerformance")));
  await house.admin.cancelPerformance({ name: house.performance, reason: "The singer is ill" });
  await shows("This performance has been cancelled.");
  assert.ok(await element().getByRole("button", { name: "Find the best 2 seats" }).isDisabled());
  assert.equal(reads, 0);
});

test("a hall of one's own has a colour for each price, and its round stage", async () => {
  const names = ["A", "B", "C", "D", "E", "F"];
  const change = plan => {
    plan.categories = names.map(name => ({ name, color: "#000000" }));
    plan.zones.flatMap(zone => zone.rows.flatMap(row => row.seats)).forEach((seat, index) => (seat.category = names[index % 6]));
    plan.zones[0].areas = [{ shape: "circle", position: { x: 100, y: 0 }, circle: { radius: 40 } }];
  };
  await open({ change });
  const colors = await element().locator(".price").evaluateAll(prices => prices.map(price => price.style.getPropertyValue("--color")));
  assert.equal(new Set(colors).size, 6);
  assert.equal(await page.evaluate(() => document.querySelector("earlybird-seat-map").state.sale.hall.areas[0].corners.length), 48);
});

test("the map goes on after the node was restarted", async () => {
  await open();
  await press("Find the best 2 seats");
  await shows("to pay");
  await house.restart();
  await eventually("hold", () => holdFor("bob", [40]).catch(() => null));
  await eventually("news of seat 40", () => page.evaluate(() => document.querySelector("earlybird-seat-map").state.sale.states[40] === 1));
  await press("Release seats");
  await shows("Find the best 2 seats");
});

test("tabs that nobody sees take no connection from the one that is seen", async () => {
  await open();
  for (const buyer of ["bob", "cat", "dan"]) {
    const tab = await page.context().newPage();
    await tab.goto(house.page({ buyer }));
    await tab.locator("earlybird-seat-map .surface").waitFor();
    await setHidden(tab, true);
  }
  await press("Find the best 2 seats");
  await shows("to pay");
});

test("a tab that is seen again shows the seats as they are", async () => {
  await open();
  await setHidden(page, true);
  await holdFor("bob", [7]);
  await setHidden(page, false);
  await eventually("news of seat 7", () => page.evaluate(() => document.querySelector("earlybird-seat-map").state.sale.states[7] === 1));
});

test("the clock is right after the machine has slept", async () => {
  await open({ limits: { holdTtl: { seconds: 100n, nanos: 0 } } });
  await press("Find the best 2 seats");
  await shows("to pay");
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() - 60_000;
  });
  await shows(/^1:[0-3]\d$/);
});

test("the next token is there before the present one is over", async () => {
  await open({ settings: { EARLYBIRD_BROWSERS__SESSION_TTL: "10s" } }, { "token-lasts": "10" });
  // Metrics come in any order.
  const countRefusals = async () => (await house.readMetrics()).match(/^earlybird_requests_refused_total.*$/gm)?.sort();
  const before = await countRefusals();
  let renewals = 0;
  page.on("request", request => (renewals += request.url().includes("/session")));
  await eventually("third token", () => renewals === 2);
  await press("Find the best 2 seats");
  await shows("to pay");
  assert.deepEqual(await countRefusals(), before);
});

test("a page may change its performance and its buyer", async () => {
  await open({ plan: "arena" });
  await openBlockOf(6_000);
  const parent = await house.sellMatinee();
  for (const [name, value, buyerId] of [["performance", parent, "ann"], ["buyer", "ben", "ben"]]) {
    const before = await element().getAttribute("token");
    await element().evaluate((map, change) => map.setAttribute(...change), [name, value]);
    await eventually("token", async () => (await element().getAttribute("token")) !== before);
    await press("Find the best 2 seats");
    await shows("to pay");
    assert.equal((await house.seating.listHolds({ parent, buyerId })).holds.length, 1);
  }
  assert.deepEqual([page.faults, await page.evaluate(() => window.told.filter(([name]) => name === "error"))], [[], []]);
});

test("a token that is on its way when the buyer changes again is replaced", async () => {
  await open();
  const asked = page.waitForRequest(/buyer=ben/);
  const refused = () => page.waitForResponse(/ListWaitlistEntries/);
  let answer;
  await page.route(/buyer=ben/, route => (answer = () => route.continue()));
  await element().evaluate(map => map.setAttribute("buyer", "ben"));
  await asked;
  await Promise.all([refused(), element().evaluate(map => map.setAttribute("buyer", "cat"))]);
  await Promise.all([page.waitForResponse(/buyer=cat/), eventually("route", () => answer).then(() => answer())]);
  await holdBestAs("cat");
});

test("a page that has failed to give the token of the next buyer is asked again", async () => {
  await open();
  await page.route(/buyer=ben/, route => route.abort(), { times: 1 });
  await Promise.all([page.waitForResponse(/buyer=ben/), element().evaluate(map => map.setAttribute("buyer", "ben"))]);
  await holdBestAs("ben");
});

/** Holds seats once the element has started with the token that has just come. */
async function holdBestAs(buyerId) {
  await eventually("start", () => element().evaluate(map => !map.hasFailed));
  await press("Find the best 2 seats");
  await shows("to pay");
  assert.equal((await house.seating.listHolds({ parent: house.performance, buyerId })).holds.length, 1);
  assert.deepEqual(await page.evaluate(() => window.told.filter(([name]) => name === "error")), []);
}

test("a token for somebody else that comes as a renewal is replaced", async () => {
  await open();
  const foreign = await (await fetch(new URL("/session?buyer=ben", house.page()))).text();
  await Promise.all([page.waitForResponse(/buyer=ann/), element().evaluate((map, token) => map.setAttribute("token", token), foreign)]);
  await holdBestAs("ann");
});

test("a page whose tokens are all refused is told so, and is not asked without a pause", async () => {
  await open();
  let asked = 0;
  await page.route(/\/session/, route => route.fulfill({ body: `wrong-${++asked}` }));
  await element().evaluate(map => map.setAttribute("token", "wrong"));
  await eventually("error", () => page.evaluate(() => window.told.some(([name]) => name === "error")));
  assert.ok(asked <= 2, `${asked} times`);
  await page.unroute(/\/session/);
  await page.waitForResponse(/\/session/);
  await press("Find the best 2 seats");
  await shows("to pay");
});

test("tokens that have served are no reason for an error, however often they end", async () => {
  await open();
  await page.clock.install();
  for (let restarts = 0; restarts < 3; restarts++) {
    await page.clock.fastForward(3_000);
    const before = await element().getAttribute("token");
    await house.restart();
    await eventually("token", async () => (await element().getAttribute("token")) !== before);
  }
  await holdBestAs("ann");
});

test("nothing is left of a performance that is taken away", async () => {
  await open();
  await element().evaluate(map => map.removeAttribute("performance"));
  assert.equal(await element().getByRole("button").count(), 0);
});

test("a page whose tokens are all for somebody else is told so", async () => {
  await open();
  await page.route(/\/session/, route => route.continue({ url: route.request().url().replace("ben", "cat") }));
  await element().evaluate(map => map.setAttribute("buyer", "ben"));
  await eventually("error", () => page.evaluate(() => window.told.some(([, { reason }]) => reason === "PERMISSION_DENIED")));
});

test("a hall that does not come is told of", async () => {
  await open();
  await page.clock.install();
  await page.route("**/terms", () => {});
  await element().evaluate(map => map.setAttribute("buyer", "ben"));
  await page.clock.runFor(6_000);
  await element().getByText("taking longer than usual").waitFor();
});

test("a page on an origin that is not allowed names CORS as a cause", async () => {
  await openWithoutPage();
  // The node allows this server only as 127.0.0.1.
  await visit(house.page().replace("127.0.0.1", "localhost"));
  await page.waitForEvent("console", message => /browsers.origins lists http:..localhost.*CORS/.test(message.text()));
});
