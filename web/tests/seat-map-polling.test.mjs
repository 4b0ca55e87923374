// A seat map in a crowd, which polls instead of having a stream.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { eventually } from "./house.mjs";
import {
  element, findMap, holdFor, house, openAlone, openOwnHouse, page, press, readSeats, seesFree, shows, visit,
} from "./seat-map.mjs";

const settings = { EARLYBIRD_BROWSERS__SEAT_MAP_STREAMS_MAX: "0" };
const readState = seat => element().evaluate((map, each) => map.state.sale.states[each], seat);
const seesHeld = seat => eventually("held seat", async () => (await readState(seat)) === 1);
const answerWith = json => page.route("**/seats", route => route.fulfill({ json, headers: { "access-control-allow-origin": "*" } }));

test("holds, prices, a pause and a cancellation reach a map without any call", async () => {
  await openOwnHouse({ settings });
  await visit("about:blank");
  const calls = [];
  page.on("request", request => request.method() === "POST" && calls.push(request.url()));
  await page.goto(house.page({ hasToken: true, claims: "none" }));
  await findMap();
  await holdFor("bob", [3]);
  await seesHeld(3);
  const performance = await house.catalog.getPerformance({ name: house.performance });
  const prices = performance.prices.map(price => ({ ...price, amountMinor: price.amountMinor * 2n }));
  await house.admin.updatePerformance({ performance: { ...performance, prices }, updateMask: { paths: ["prices"] }, requestId: randomUUID() });
  await shows("₩396,000");
  await house.admin.pauseSale({ performance: house.performance, reason: "A fire drill", requestId: randomUUID() });
  await shows("Ticket sales are paused. A fire drill");
  await house.admin.cancelPerformance({ name: house.performance, reason: "A fire" });
  await shows("This performance has been cancelled.");
  assert.deepEqual(calls, []);
});

test("an older version from a cache is ignored, and a refusal corrects the map", async () => {
  await openAlone({ settings }, { hasToken: true });
  const older = await readSeats();
  await holdFor("bob", [3]);
  await seesHeld(3);
  await answerWith(older);
  for (const _ of [1, 2]) await page.waitForResponse("**/seats");
  const { name } = await holdFor("cat", [5]);
  assert.deepEqual([await readState(3), await readState(5)], [1, 0]);
  await element().evaluate(map => map.press(5));
  await press("Reserve 1 seat");
  await seesHeld(5);
  await house.seating.releaseHold({ name, buyerId: "cat", requestId: randomUUID() });
  await page.unroute("**/seats");
  await seesFree(5);
});

test("a map that is refused a stream polls, also through a restart, and its buyer still gets an offer", async () => {
  await openOwnHouse({ settings });
  await visit("about:blank");
  await answerWith({ ...(await readSeats()), pollMs: undefined });
  await Promise.all([page.waitForResponse("**/WatchSeatMap"), page.goto(house.page({ hasToken: true }))]);
  await page.unroute("**/seats");
  await house.restart();
  const { name } = await holdFor("bob", [3]);
  await seesHeld(3);
  await element().evaluate(map => map.press(3));
  await Promise.all([page.waitForRequest("**/WatchOffers"), press("Join the waitlist")]);
  await house.seating.releaseHold({ name, buyerId: "bob", requestId: randomUUID() });
  await eventually("offer", () => page.evaluate(() => window.told.some(([, { offers }]) => offers?.length)));
});
