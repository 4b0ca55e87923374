// <earlybird-seat-map> as buyers use it: what its tests do on the page that is open.

import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { after, afterEach } from "node:test";
import { Browsers } from "../api/earlybird/v1/browsers_pb.js";
import { openBrowser, openPage } from "./browser.mjs";
import { eventually, openHouse, PLANS } from "./house.mjs";
import { fromNow } from "./inventory.mjs";

const DAY_S = 86_400;
const DESKTOP = { width: 1280, height: 800 };

let browser;
/** The tests of a file share this house. Each has a date of its own. */
let sharedHouse;
/** The venues of the shared house, by their unchanged plans. */
const venues = new Map();
/** One page for each kind of device. A test gets a new element on it, which costs far less than a new page. */
const sharedPages = new Map();
let ownHouse;
let ownPage;
export let house;
export let page;

after(async () => {
  await browser?.close();
  await sharedHouse?.close();
});
afterEach(close);

async function leavePage() {
  if (page === ownPage) await page?.context().close();
  else if (page) {
    await page.evaluate(() => document.querySelector("earlybird-seat-map")?.remove());
    await page.unrouteAll({ behavior: "ignoreErrors" });
  }
  page = ownPage = undefined;
}

/** Leaves the page, and stops the test's own house. */
async function close() {
  await leavePage();
  await ownHouse?.close();
  house = ownHouse = undefined;
}

/** Leaves the page for another one, in a context of its own. */
export async function visit(url, options) {
  browser ??= await openBrowser();
  await leavePage();
  page = ownPage = await openPage(browser, url, options);
}

/** Waits until the map shows the seats as they are, and follows them. */
export async function findMap() {
  await element().locator(".surface").waitFor();
  await eventually("seat map", () => page.evaluate(() => document.querySelector("earlybird-seat-map").state?.sale.liveSince < Infinity));
}

/** Opens a house for this test alone. Unlike the shared one, it gives new tokens to its page, and may restart. */
export async function openOwnHouse(options) {
  await close();
  house = ownHouse = await openHouse(options);
}

/** Opens a house and a page for this test alone. */
export async function openAlone(options, attributes) {
  await openOwnHouse(options);
  await visit(house.page(attributes));
  await findMap();
}

/** Makes `house` the shared one, and returns an id for the test's date in it. */
export async function enterSharedHouse() {
  await close();
  sharedHouse ??= await openHouse({ payments: true });
  const id = `date-${randomUUID()}`;
  house = { ...sharedHouse, performance: `performances/${id}` };
  return id;
}

async function importVenue(venueId, plan, change) {
  const drawn = JSON.parse(await readFile(`${PLANS}${plan}.json`));
  change?.(drawn);
  const seatingPlan = new TextEncoder().encode(JSON.stringify(drawn));
  const venue = await house.catalog.importVenue({ venueId, seatingPlan, requestId: randomUUID() });
  if (!change) venues.set(plan, venue);
  return venue;
}

/** Sells a date in the shared house. `plan` is a file of `venues/`, and `terms` are fields of the performance. */
export async function sellDate({ plan = "club", change, ...terms } = {}) {
  const performanceId = await enterSharedHouse();
  const venue = (!change && venues.get(plan)) || (await importVenue(performanceId, plan, change));
  const priceOf = (category, index) => ({ category, amountMinor: BigInt(Math.round(198 * 0.8 ** index) * 1000) });
  const performance = {
    displayName: "First Light", venue: venue.name, currencyCode: "KRW", startTime: fromNow(90 * DAY_S),
    prices: venue.categories.map(priceOf),
    phases: [{ kind: 2, openTime: fromNow(-60), closeTime: fromNow(89 * DAY_S), waitlistOpen: true }],
    ...terms,
  };
  await house.catalog.createPerformance({ performanceId, performance, requestId: randomUUID() });
}

export async function createToken(buyerId = "ann") {
  const session = { performance: house.performance, buyerId, origin: new URL(house.page()).origin };
  return (await house.client(Browsers).createBrowserSession(session)).token;
}

/** Runs in the page. The address gets the same attributes, so that a reload shows the same map. */
function mountElement(url) {
  document.querySelector("earlybird-seat-map")?.remove();
  history.replaceState(null, "", url);
  performance.clearResourceTimings();
  const map = document.createElement("earlybird-seat-map");
  for (const [name, value] of new URL(url).searchParams) map.setAttribute(name, value);
  map.style.height = "100dvh";
  window.told = [];
  for (const name of ["change", "pay", "pick", "error"]) {
    map.addEventListener(`earlybird-${name}`, event => window.told.push([name, event.detail]));
  }
  document.querySelector("main").append(map);
}

/** Shows the test's date in a new element on a shared page. A test that changes the page's clock needs `visit`. */
export async function showMap(attributes = {}, options = {}) {
  const { viewport = DESKTOP, colorScheme = "light", reducedMotion = "reduce", ...device } = options;
  browser ??= await openBrowser();
  await leavePage();
  const key = JSON.stringify(device);
  if (!sharedPages.has(key)) {
    sharedPages.set(key, await openPage(browser, house.page({ performance: "" }), { viewport, ...device }));
  }
  page = sharedPages.get(key);
  page.faults = [];
  const [token] = await Promise.all([
    createToken(attributes.buyer), page.setViewportSize(viewport), page.emulateMedia({ colorScheme, reducedMotion }),
  ]);
  await page.evaluate(mountElement, house.page({ performance: house.performance, token, ...attributes }));
  await findMap();
}

/** Sells a date in the shared house, and shows its map with these attributes. */
export async function open({ browser: options, ...date } = {}, attributes = {}) {
  await sellDate(date);
  await showMap(attributes, options);
}

export const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, deviceScaleFactor: 2 };

export const element = () => page.locator("earlybird-seat-map");
export const panel = () => element().locator(".panel");
export const press = name => element().getByRole("button", { name }).click();
export const shows = text => element().locator(".panel, .bar").getByText(text).first().waitFor();
/** Waits until a screen reader is told something. */
export const hears = text => eventually(`"${text}" to hear`, async () => text.test(await element().locator(".spoken").textContent()));
export const holdFor = (buyerId, seats) => house.seating.holdSeats({ performance: house.performance, buyerId, seats, requestId: randomUUID() });

const findNode = () => new URL(house.page()).searchParams.get("server");
/** The seats that a map begins with. They come from a cache, so they may lack the latest changes. */
export const readSeats = async () => (await fetch(`${findNode()}/v1/${house.performance}/seats`)).json();

/** Waits until the map has nothing more to paint. */
export const rest = () => eventually("map at rest", () => page.evaluate(() => !document.querySelector("earlybird-seat-map").map.frame));

export const readPicture = () => element().locator(".surface").screenshot();

/** Where a seat is on the page, once the map rests. */
export async function locate(seat) {
  let before;
  return eventually("map at rest", async () => {
    const at = await page.evaluate(each => {
      const { map } = document.querySelector("earlybird-seat-map");
      const [x, y] = map.locate(each);
      // On a busy machine a flight may stand still between two looks.
      return !map.flight && [x, y + map.surface.getBoundingClientRect().top];
    }, seat);
    const isResting = at && before && Math.abs(before[0] - at[0]) + Math.abs(before[1] - at[1]) < 0.01;
    before = at;
    return isResting && at;
  });
}

/** A seat in the middle of the map, wherever that is now. */
export const seatInSight = () => page.evaluate(() => {
  const { map } = document.querySelector("earlybird-seat-map");
  return map.seatAt(map.size.width / 2, map.size.height / 2, 1000);
});

/** Opens the block of a seat, as one does before choosing. */
export const openBlockOf = seat => page.evaluate(each => {
  const shop = document.querySelector("earlybird-seat-map");
  if (shop.map.showsBlocks) shop.showBlock(shop.state.sale.hall.block[each]);
}, seat);

export const chosen = () => page.evaluate(() => [...document.querySelector("earlybird-seat-map").state.buyer.chosen]);

/** Waits until the map shows a seat as free. */
export const seesFree = seat => eventually(`free seat ${seat}`, () => page.evaluate(each => document.querySelector("earlybird-seat-map").state.sale.states[each] === 0, seat));

/** Waits until the button that does this has the focus, without a press of the tab key. */
export const isAt = does => eventually(`focus at "${does}"`, () => page.evaluate(each => document.querySelector("earlybird-seat-map").shadowRoot.activeElement?.dataset.do === each, does));

/** Presses the tab key until the element with this text has the focus; the map, if there is none. */
export async function tabTo(text) {
  const find = name => {
    const focused = document.activeElement?.shadowRoot?.activeElement ?? document.activeElement;
    return name ? new RegExp(name).test(focused?.textContent.trim()) : focused?.role === "application";
  };
  await eventually(text ?? "map by keyboard", async () => (await page.evaluate(find, text)) || (await page.keyboard.press("Tab"), false));
}

/** Tells a page that nobody sees it, or that it is seen again. */
export const setHidden = (where, isHidden) => where.evaluate(hidden => {
  Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
  document.dispatchEvent(new Event("visibilitychange"));
}, isHidden);
