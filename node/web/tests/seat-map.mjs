// <earlybird-seat-map> as buyers use it: what its tests do on the page that is open.

import { randomUUID } from "node:crypto";
import { after, afterEach } from "node:test";
import { openBrowser, openPage } from "./browser.mjs";
import { eventually, openHouse } from "./house.mjs";

let browser;
export let house;
export let page;

after(() => browser?.close());
afterEach(close);

/** Leaves the page, and stops its house. */
export async function close() {
  await page?.context().close();
  await house?.close();
  house = page = undefined;
}

/** Leaves the page for another one, in a context of its own. */
export async function visit(url, options) {
  browser ??= await openBrowser();
  await page?.context().close();
  page = await openPage(browser, url, options);
}

/** Waits until the map shows the seats as they are, and follows them. */
export async function findMap() {
  await element().locator(".surface").waitFor();
  await eventually("seat map", () => page.evaluate(() => document.querySelector("earlybird-seat-map").state?.sale.liveSince < Infinity));
}

/** Opens a house. The one before it is closed: a node that still runs keeps its tests from ending. */
export async function openWithoutPage(options) {
  await close();
  house = await openHouse(options);
}

/** Opens a house, and its page with these attributes. */
export async function open(options, attributes) {
  await openWithoutPage(options);
  await visit(house.page(attributes), options?.browser);
  await findMap();
}

export const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, deviceScaleFactor: 2 };

export const element = () => page.locator("earlybird-seat-map");
export const panel = () => element().locator(".panel");
export const press = name => element().getByRole("button", { name }).click();
export const shows = text => element().locator(".panel, .bar").getByText(text).first().waitFor();
/** Waits until a screen reader is told something. */
export const hears = text => eventually(`"${text}" to hear`, async () => text.test(await element().locator(".spoken").textContent()));
export const holdFor = (buyerId, seats) => house.seating.holdSeats({ performance: house.performance, buyerId, seats, requestId: randomUUID() });

/** Waits until the map has nothing more to paint. */
export const rest = () => eventually("map at rest", () => page.evaluate(() => !document.querySelector("earlybird-seat-map").map.frame));

export const readPicture = () => element().locator(".surface").screenshot();

/** Where a seat is on the page, once the map rests. */
export async function locate(seat) {
  let before;
  return eventually("map at rest", async () => {
    // On a busy machine a flight may stand still between two looks.
    if (await page.evaluate(() => document.querySelector("earlybird-seat-map").map.flight)) return false;
    const at = await page.evaluate(each => document.querySelector("earlybird-seat-map").map.locate(each), seat);
    const top = await page.evaluate(() => document.querySelector("earlybird-seat-map").map.surface.getBoundingClientRect().top);
    const isResting = before && Math.abs(before[0] - at[0]) + Math.abs(before[1] - at[1]) < 0.01;
    before = at;
    return isResting && [at[0], at[1] + top];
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
