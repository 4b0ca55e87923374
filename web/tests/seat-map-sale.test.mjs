// What an open page shows of its sale while that goes on: payments, pauses, new prices, breaks, and other tabs.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { eventually } from "./house.mjs";
import {
  element, holdFor, house, open, openAlone, page, panel, press, sellDate, setHidden, shows, visit,
} from "./seat-map.mjs";

const ask = () => page.evaluate(() => document.querySelector("earlybird-seat-map").refresh());
const setAttribute = (name, value) => element().evaluate((map, change) => map.setAttribute(...change), [name, value]);
const listErrors = () =>
  page.evaluate(() => window.told.flatMap(([name, { reason }]) => (name === "error" ? [reason] : [])));
const seesHeld = seat =>
  eventually("held seat", () => element().evaluate((map, each) => map.state.sale.states[each] === 1, seat));

/** Runs `act`, and waits until the page has given the element another token. */
async function renewToken(act) {
  const before = await element().getAttribute("token");
  await act();
  await eventually("token", async () => (await element().getAttribute("token")) !== before);
}

test("a hold that lapses is told of, and the seat is free again", async () => {
  await open({ limits: { holdTtl: { seconds: 2n, nanos: 0 } } });
  await press("Find the best 2 seats");
  await eventually("hold", () => page.evaluate(() => window.told.some(([name, { hold }]) => name === "change" && hold)));
  await shows("Your reservation has expired and the seats were released.");
  await shows("Find the best 2 seats");
});

test("who has paid is told that the seats are theirs, and nothing else", async () => {
  await open();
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

test("the map and its hold go on through restarts of the node, however often they end its token", async () => {
  await openAlone();
  await press("Find the best 2 seats");
  await shows("to pay");
  await page.clock.install();
  for (let restarts = 0; restarts < 3; restarts++) {
    // A token that has lasted for two seconds has served.
    await page.clock.fastForward(3_000);
    await renewToken(house.restart);
  }
  await eventually("hold", () => holdFor("bob", [40]).catch(() => null));
  await seesHeld(40);
  await press("Release seats");
  await shows("Find the best 2 seats");
  assert.deepEqual(await listErrors(), []);
});

test("a hidden tab gives up its connection, and shows the seats as they are when it is seen again", async () => {
  await open();
  const isStream = request => request.url().endsWith("/WatchSeatMap");
  await Promise.all([page.waitForEvent("requestfailed", isStream), setHidden(page, true)]);
  await holdFor("bob", [7]);
  await setHidden(page, false);
  await seesHeld(7);
});

test("the next token comes before the present one is over, and the clock is right after a sleep", async () => {
  await openAlone({ limits: { holdTtl: { seconds: 100n, nanos: 0 } } }, { "token-lasts": "1000" });
  await page.clock.install();
  await page.clock.fastForward(700_000);
  const asksEarly = await element().evaluate(map => (map.tick(), Boolean(map.tokenRequests.timer)));
  assert.equal(asksEarly, false);
  // Metrics come in any order.
  const countRefusals = async () => (await house.readMetrics()).match(/^earlybird_requests_refused_total.*$/gm)?.sort();
  const before = await countRefusals();
  for (const ms of [150_000, 850_000]) await renewToken(() => page.clock.fastForward(ms));
  await press("Find the best 2 seats");
  await shows("to pay");
  assert.deepEqual(await countRefusals(), before);

  // This clock stands still while a machine sleeps.
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() - 60_000;
  });
  await shows(/^1:[0-3]\d$/);
});

test("a page may change its performance and its buyer", async () => {
  const splitRows = zone => zone.rows.map((row, index) => ({ ...zone, name: `${zone.name} ${index}`, rows: [row] }));
  await openAlone({ plan: "theatre", change: plan => (plan.zones = plan.zones.flatMap(splitRows)) });
  // The next hall has no block with this number.
  await element().evaluate(map => map.showBlock(map.state.sale.hall.blocks.length - 1));
  const parent = await house.sellMatinee();
  for (const [name, value, buyerId] of [["performance", parent, "ann"], ["buyer", "ben", "ben"]]) {
    await renewToken(() => setAttribute(name, value));
    await press("Find the best 2 seats");
    await shows("to pay");
    assert.equal((await house.seating.listHolds({ parent, buyerId })).holds.length, 1);
  }
  assert.deepEqual([page.faults, await listErrors()], [[], []]);
});

test("a token is replaced if it is for somebody else, fails to come, or is overtaken by the next buyer", async () => {
  await openAlone();
  const foreign = await (await fetch(new URL("/session?buyer=eve", house.page()))).text();
  await Promise.all([page.waitForResponse(/buyer=ann/), setAttribute("token", foreign)]);
  await holdBestAs("ann");

  await page.clock.install();
  await page.route(/buyer=dan/, route => route.abort(), { times: 1 });
  const isForDan = request => request.url().includes("buyer=dan");
  await Promise.all([page.waitForEvent("requestfailed", isForDan), setAttribute("buyer", "dan")]);
  await Promise.all([page.waitForResponse(/buyer=dan/), page.clock.fastForward(5_000)]);
  await holdBestAs("dan");

  let answer;
  await page.route(/buyer=ben/, route => (answer = () => route.continue()));
  await setAttribute("buyer", "ben");
  await eventually("request for a token", () => answer);
  await Promise.all([page.waitForResponse(/ListWaitlistEntries/), setAttribute("buyer", "cat")]);
  await Promise.all([page.waitForResponse(/buyer=cat/), answer()]);
  await holdBestAs("cat");
});

/** Holds seats once the element has started with the token that has just come. */
async function holdBestAs(buyerId) {
  await eventually("start", () => element().evaluate(map => !map.hasFailed));
  await press("Find the best 2 seats");
  await shows("to pay");
  assert.equal((await house.seating.listHolds({ parent: house.performance, buyerId })).holds.length, 1);
  assert.deepEqual(await listErrors(), []);
}

test("a page whose tokens are all refused or foreign is told so, and is not asked without a pause", async () => {
  await openAlone();
  await page.clock.pauseAt(Date.now() + 60_000);
  let asked = 0;
  await page.route(/\/session/, route => route.fulfill({ body: `wrong-${++asked}` }));
  await setAttribute("token", "wrong");
  await eventually("error", async () => (await listErrors()).length);
  assert.ok(asked <= 2, `${asked} times`);
  await page.unroute(/\/session/);
  await Promise.all([page.waitForResponse(/\/session/), page.clock.fastForward(5_000)]);
  await page.clock.resume();
  await press("Find the best 2 seats");
  await shows("to pay");

  await page.route(/\/session/, route => route.continue({ url: route.request().url().replace("ben", "cat") }));
  await setAttribute("buyer", "ben");
  await eventually("error", async () => (await listErrors()).includes("PERMISSION_DENIED"));
});

test("nothing is left of a performance that is taken away", async () => {
  await open();
  await element().evaluate(map => map.removeAttribute("performance"));
  assert.equal(await element().getByRole("button").count(), 0);
});

test("a page names CORS as a cause if its origin is not allowed, and tells of a hall that does not come", async () => {
  await sellDate();
  // The node allows this server only as 127.0.0.1.
  await visit(house.page({ performance: "" }).replace("127.0.0.1", "localhost"));
  await page.clock.install();
  await setAttribute("performance", house.performance);
  await element().locator(".surface").waitFor();
  await page.clock.fastForward(5_000);
  const warns = message => /browsers.origins lists http:..localhost.*CORS/.test(message.text());
  await eventually("warning", async () => (await page.consoleMessages()).some(warns));

  await page.route("**/terms", () => {});
  await setAttribute("buyer", "ben");
  await page.clock.fastForward(5_000);
  await element().getByText("taking longer than usual").waitFor();
});

test("a performance that does not exist is told of", async () => {
  await open();
  await setAttribute("performance", "performances/none");
  await element().getByText("Performance not found.").waitFor();
  assert.deepEqual(await listErrors(), ["PERFORMANCE_NOT_FOUND"]);
});
