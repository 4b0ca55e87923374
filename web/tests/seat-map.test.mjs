// <earlybird-seat-map> in a real browser, against a real node.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { ANIMATED } from "./browser.mjs";
import { checkPage, eventually } from "./house.mjs";
import {
  chosen, element, hears, holdFor, house, isAt, locate, open, openBlockOf, page, panel, PHONE, press, readSeats,
  seatInSight, seesFree, shows, tabTo,
} from "./seat-map.mjs";
import { chooseSize } from "./sizes.mjs";

/** A phone with few pixels to paint. */
const SMALL_PHONE = { ...PHONE, viewport: { width: 360, height: 740 }, deviceScaleFactor: 1 };

/** An element that is moved forgets everything, and loads its sale again. */
const restartElement = () => element().evaluate(map => map.parentNode.append(map));

test("two seats are chosen, held and given back by mouse", async () => {
  await open({ plan: "arena" });
  await checkPage(page, "prices");
  const [x, y] = await locate(0);
  await page.mouse.click(x, y);
  await shows("All blocks");
  for (const seat of [0, 1]) await page.mouse.click(...(await locate(seat)));
  await checkPage(page, "chosen");
  await press("Reserve 2 seats");
  await shows("to pay");
  await checkPage(page, "held");
  const { holds } = await house.seating.listHolds({ parent: house.performance, buyerId: "ann" });
  assert.deepEqual(holds.map(hold => hold.seats), [[0, 1]]);
  await press(/^Pay ₩396,000$/);
  const told = await page.evaluate(() => window.told.find(([name]) => name === "pay")[1]);
  assert.deepEqual(told, { hold: holds[0].name, seats: [0, 1], amountMinor: 396000, currency: "KRW" });
  const changes = await page.evaluate(() => window.told.filter(([name]) => name === "change").map(([, detail]) => detail));
  assert.ok(changes.some(({ seats, hold }) => seats.join() === "0,1" && hold === null));
  assert.equal(changes.at(-1).hold, holds[0].name);
  await press("Release seats");
  await shows("Find the best 2 seats");
  assert.deepEqual(page.faults, []);
});

test("the first picture has the seats that are taken, before any is followed", async () => {
  await open();
  await page.route("**/WatchSeatMap", route => route.abort());
  await element().evaluate(map => map.removeAttribute("performance"));
  await holdFor("ben", [0, 1]);
  await eventually("the hold in the node's cache", async () => (await readSeats()).states.startsWith("11"));
  await element().evaluate((map, name) => map.setAttribute("performance", name), house.performance);
  await element().locator(".bar").getByText("58 of 60 seats left").waitFor();
});

test("a small hall shows where one is, and leads elsewhere", async () => {
  await open({ plan: "arena" });
  const overview = element().locator(".overview");
  assert.ok(await overview.isHidden());
  await openBlockOf(0);
  await overview.waitFor();
  await locate(0);
  const before = await seatInSight();
  const { x, y, width, height } = await overview.boundingBox();
  await page.mouse.click(x + width * 0.5, y + height * 0.9);
  const after = await seatInSight();
  const [from, to] = await page.evaluate(seats => seats.map(seat => document.querySelector("earlybird-seat-map").state.sale.hall.y[seat]), [before, after]);
  assert.ok(to > from + 500, "the map is at the other end of the hall");
});

test("a hall that is seen as a whole needs no way back to it", async () => {
  await open();
  await element().locator(".bar").getByText("60 of 60 seats left").waitFor();
  const back = element().getByRole("button", { name: "All blocks" });
  assert.equal(await back.count(), 0);
  await press("Zoom in");
  await back.click();
  await back.waitFor({ state: "detached" });
});

test("places for wheelchairs are told apart, on the map and in the list", async () => {
  const change = plan => (plan.zones.find(zone => zone.rows.length).rows[0].row_number = "Wheelchair");
  await open({ change });
  await openBlockOf(0);
  await page.mouse.move(...(await locate(0)));
  await element().locator(".tip").getByText("(wheelchair space)").waitFor();
  await press("List");
  await element().getByRole("button", { name: /1 \u267f/ }).first().waitFor();
  await checkPage(page);
});

test("a seat is held by touch", async () => {
  await open({ plan: "arena", browser: SMALL_PHONE });
  await page.touchscreen.tap(...(await locate(0)));
  await shows("All blocks");
  await locate(0);
  await page.touchscreen.tap(...(await locate(await seatInSight())));
  await element().getByRole("button", { name: "Reserve 1 seat" }).tap();
  await shows("to pay");
});

test("the best seats are shown, also where the panel takes room from the map", async () => {
  await open({ plan: "arena", browser: { ...ANIMATED, viewport: { width: 390, height: 844 } } });
  await press("Find the best 2 seats");
  await shows("to pay");
  const { holds } = await house.seating.listHolds({ parent: house.performance, buyerId: "ann" });
  const [x, y] = await locate(holds[0].seats[0]);
  assert.equal(await page.evaluate(() => document.querySelector("earlybird-seat-map").map.showsBlocks), false);
  assert.ok(x > 0 && x < 390 && y > 0 && y < 844);
});

test("a seat is held by keyboard alone, and each step is spoken", async () => {
  await open({ plan: "arena" });
  await tabTo();
  await page.keyboard.press("ArrowRight");
  await hears(/, \d+ left/);
  await page.keyboard.press("Enter");
  await hears(/row .+, seat .+, available/);
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("Space");
  await hears(/selected/);
  await tabTo("^Reserve 1 seat$");
  await page.keyboard.press("Enter");
  await hears(/reserved for you, 10 minutes left/);
  await isAt("pay");
  await tabTo("^Release seats$");
  await page.keyboard.press("Enter");
  await isAt("best");
});

test("the map is dragged, and zoomed by wheel and by two fingers, without choosing a seat", async () => {
  await open({ plan: "arena", browser: { ...SMALL_PHONE, viewport: { width: 1000, height: 700 } } });
  await openBlockOf(0);
  await locate(0);
  const [x, y] = [450, 400];
  const view = () => page.evaluate(() => ({ ...document.querySelector("earlybird-seat-map").map.view }));
  const start = await view();
  await page.mouse.move(x, y);
  await page.mouse.down();
  await page.mouse.move(x + 60, y + 40, { steps: 4 });
  await page.mouse.up();
  const dragged = await view();
  assert.ok(Math.abs((start.x - dragged.x) * start.scale - 60) < 2 && Math.abs((start.y - dragged.y) * start.scale - 40) < 2);
  await page.mouse.wheel(0, -200);
  const zoomed = await eventually("larger seats", async () => ((await view()).scale > start.scale * 1.2 ? view() : null));
  const client = await page.context().newCDPSession(page);
  const touch = (type, ...fingers) => client.send("Input.dispatchTouchEvent", { type, touchPoints: fingers.map((at, id) => ({ x: at, y, id })) });
  await touch("touchStart", x - 100, x + 100);
  await touch("touchMove", x - 70, x + 70);
  await touch("touchMove", x - 50, x + 50);
  await touch("touchEnd");
  await eventually("smaller seats", async () => (await view()).scale < zoomed.scale * 0.7);
  assert.deepEqual(await chosen(), []);
});

test("who loses a seat hears of it, takes another of the row, or waits for it and buys it", async () => {
  await open({ browser: { colorScheme: "dark" } });
  await openBlockOf(3);
  await page.mouse.click(...(await locate(3)));
  await shows("Reserve 1 seat");
  const hold = await holdFor("bob", [3]);
  await shows("Just taken by another customer");
  await hears(/Just taken by another customer: .+ seat/);
  assert.equal(await element().locator(".ticket.gone").count(), 1);
  await checkPage(page, "lost");
  await press(/^Select .+ instead$/);
  await shows("Reserve 1 seat");
  const [other] = await chosen();
  const [first, second] = await page.evaluate(seats => seats.map(seat => document.querySelector("earlybird-seat-map").state.sale.hall.row[seat]), [3, other]);
  assert.equal(first, second);
  await element().locator(`.tickets [data-seat="${other}"]`).click();
  await page.mouse.click(...(await locate(3)));
  await press("Join the waitlist");
  await shows("Waitlist position #1");
  await checkPage(page, "waiting");
  await house.seating.releaseHold({ name: hold.name, buyerId: "bob", requestId: randomUUID() });
  await shows("An offer from the waitlist");
  await checkPage(page, "offered");
  await press(/^Buy for ₩/);
  const [, offer] = await page.evaluate(() => window.told.find(([name]) => name === "pay"));
  assert.deepEqual(offer.seats, [3]);
  await house.orders.payHold({ hold: offer.hold, buyerId: "ann", amountMinor: BigInt(offer.amountMinor), paymentKey: randomUUID(), requestId: randomUUID() });
  await element().evaluate(map => map.refresh());
  await shows("Your tickets");
  assert.equal(await panel().getByText("An offer from the waitlist").count(), 0);
});

test("in a draw nobody is told of a place in line, and the offer may be declined", async () => {
  await open({ returnPolicy: { draw: true } });
  await openBlockOf(3);
  await page.mouse.click(...(await locate(3)));
  await shows("Reserve 1 seat");
  const hold = await holdFor("bob", [3]);
  await press("Join the waitlist");
  await shows("Leave the waitlist");
  assert.equal(await panel().getByText("Waitlist position #1").count(), 0);
  await house.seating.releaseHold({ name: hold.name, buyerId: "bob", requestId: randomUUID() });
  await shows("An offer from the waitlist");
  await press("Decline offer");
  await panel().getByText("An offer from the waitlist").waitFor({ state: "detached" });
});

test("a taken seat is waited for from the list as well, and given up", async () => {
  await open();
  await holdFor("bob", [0]);
  await press("List");
  await press("1 unavailable");
  await element().getByRole("button", { name: /, on hold for another customer$/ }).click();
  await press("Join the waitlist");
  await shows("Waitlist position #1");
  await press("Leave the waitlist");
  await eventually("empty waitlist", async () => !(await house.waitlist.listWaitlistEntries({ parent: house.performance, buyerId: "ann" })).entries.length);
});

test("the list keeps the chosen block when the hidden map comes to rest", async () => {
  await open({ browser: ANIMATED });
  await element().getByRole("button", { name: "List" }).waitFor();
  const last = await element().evaluate(({ root }) => {
    for (const action of ["closer", "list"]) root.querySelector(`[data-do=${action}]`).click();
    const select = root.querySelector("select");
    select.selectedIndex = select.length - 1;
    select.dispatchEvent(new Event("change", { bubbles: true }));
    return select.value;
  });
  await eventually("rest", () => element().evaluate(({ map, isStale }) => !map.isMoving && !isStale));
  assert.equal(await element().locator("select").inputValue(), last);
});

test("the hall comes as a plain resource, and is the one that the list of seats gives", async () => {
  await open({ plan: chooseSize("club", "arena"), change: ({ zones }) => (zones[1].position.x -= 5_000.25) });
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map(entry => new URL(entry.name).pathname));
  assert.deepEqual(loaded.flatMap(path => path.match(/places$|ListSeats$/) ?? []), ["places"]);
  const readHall = () => eventually("hall", () => element().evaluate(({ state }) =>
    state && JSON.stringify(["x", "y", "category", "row", "number", "blocks"].map(list => [...state.sale.hall[list]]))));
  const packed = await readHall();
  await page.route("**/places", route => route.abort());
  await Promise.all([page.waitForRequest("**/ListSeats"), restartElement()]);
  assert.ok(packed === (await readHall()));
});

test("a seat that was given back a moment ago is left to others, and the page says for how long", async () => {
  await open({ limits: { holdAgainAfter: { seconds: 60n, nanos: 0 } } });
  await openBlockOf(0);
  const hold = async () => {
    await seesFree(0);
    await page.mouse.click(...(await locate(0)));
    await press("Reserve 1 seat");
  };
  await hold();
  await press("Release seats");
  await shows("Find the best 2 seats");
  await hold();
  await shows(/You have just released these seats.+Try again in (1 minute|\d+ seconds)/);
});

test("more time is given as often as the performance allows", async () => {
  await open({ limits: { holdTtl: { seconds: 100n, nanos: 0 } } });
  await press("Find the best 2 seats");
  await shows(/^1:[0-3]\d$/);
  // The clock shows the full time for only a second, which a busy test would miss.
  await panel().evaluate(each => new MutationObserver(() => {
    window.hadFullTime ||= each.textContent.includes("1:40");
  }).observe(each, { childList: true, subtree: true, characterData: true }));
  await press("Extend time");
  await eventually("full time on the clock", () => page.evaluate(() => window.hadFullTime));
  await panel().getByRole("button", { name: "Extend time" }).waitFor({ state: "detached" });
  // An element that starts again does not know how often there was more.
  await restartElement();
  await press("Extend time");
  await shows("This reservation cannot be extended again.");
});

test("no more seats are searched for than one may hold", async () => {
  await open({ limits: { seatsPerHoldMax: 3 } });
  await press("More seats");
  await press("Find the best 3 seats");
  await shows("to pay");
});

/** Records the texts that canvases draw from now on. Returns a function that waits for a matching text. */
async function recordCanvasTexts() {
  await page.evaluate(() => {
    window.drawn = [];
    for (const { prototype } of [CanvasRenderingContext2D, OffscreenCanvasRenderingContext2D]) {
      const { fillText } = prototype;
      prototype.fillText = function (text, ...place) {
        window.drawn.push(text);
        fillText.call(this, text, ...place);
      };
    }
  });
  return pattern => eventually(`${pattern} on the map`, async () => (await page.evaluate(() => window.drawn)).some(text => pattern.test(text)));
}

test("a block labels its number of seats left, in the language of the page", async () => {
  await open({ plan: "arena" });
  const draws = await recordCanvasTexts();
  for (const [lang, label] of [["ko", /^잔여 \d+석$/], ["en", /^\d+ left$/]]) {
    await element().evaluate((map, value) => map.setAttribute("lang", value), lang);
    await draws(label);
  }
});

test("a phone shows the legend, which explains the waitlist position on a seat", async () => {
  await open({ browser: SMALL_PHONE });
  await holdFor("bob", [3]);
  await eventually("taken seat", () => element().evaluate(map => map.state.sale.states[3]));
  const draws = await recordCanvasTexts();
  await element().evaluate(map => (map.map.showSeat(3), map.press(3)));
  await press("Join the waitlist");
  await shows("Waitlist position #1");
  await draws(/^#1$/);
  for (const text of ["Yours", "On hold", "Sold", "Waitlist position"]) {
    const { x, width } = await element().locator(".keys").getByText(text).boundingBox();
    assert.ok(x >= 0 && x + width <= 360, text);
  }
});

test("after SEAT_TAKEN, one click holds as many best seats of the same category", async () => {
  await open({ browser: SMALL_PHONE });
  const { hall, seats } = await element().evaluate(map => {
    const { category, count, categories } = map.state.sale.hall;
    const last = [1, 2, 3].map(back => count - back);
    for (const seat of last) map.press(seat);
    return { hall: { category: [...category], categories }, seats: last };
  });
  // The other buyer wins while the request is on its way.
  await page.route("**/HoldSeats", route => holdFor("bob", [seats[0]]).then(() => route.continue()));
  await press("Reserve 3 seats");
  await shows("Just taken by another customer");
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/seat-taken.png`, scale: "css" });
  await press(`Get the best 3 seats in ${hall.categories[hall.category[seats[0]]]}`);
  await shows("to pay");
  const { holds } = await house.seating.listHolds({ parent: house.performance, buyerId: "ann" });
  assert.deepEqual(holds.map(hold => hold.seats.map(seat => hall.category[seat])), [Array(3).fill(hall.category[seats[0]])]);
});
