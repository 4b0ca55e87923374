// Two seats that somebody has chosen, from the hall to "Booking confirmed".

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { checkPage, eventually, openShopHouse } from "./house.mjs";
import { chosen, findMap, hears, isAt, page, tabTo, visit } from "./seat-map.mjs";

let shop;

before(async () => (shop = await openShopHouse()));
after(() => shop?.close());

const nameSeats = seats => page.evaluate(each => each.map(seat => {
  const { hall } = document.querySelector("earlybird-seat-map").state.sale;
  return [hall.row[seat], hall.number[seat]];
}), seats);
/** Waits until the seats are bought, and compares them with those that were chosen. */
async function checkOrder(seats) {
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  const facts = await page.locator(".ticket dl").evaluateAll(tickets => tickets.map(ticket => [...ticket.querySelectorAll("dd")].slice(1).map(each => each.textContent)));
  assert.deepEqual(facts, seats);
  await checkPage(page);
  assert.deepEqual(page.faults, []);
}

test("two seats are bought by keyboard alone", async () => {
  await visit(`${shop.url}/performances/late-set`);
  await findMap();
  await tabTo();
  const isFree = async () => /, available/.test(await page.locator("earlybird-seat-map .spoken").textContent());
  const choose = async () => {
    await eventually("free seat by keyboard", async () => (await isFree()) || (await page.keyboard.press("ArrowRight"), false));
    await page.keyboard.press("Space");
    await hears(/, selected/);
  };
  await choose();
  await page.keyboard.press("ArrowRight");
  await choose();
  const seats = await nameSeats(await chosen());
  await tabTo("^Reserve 2 seats$");
  await page.keyboard.press("Enter");
  await hears(/reserved for you/);
  await isAt("pay");
  await page.keyboard.press("Enter");
  await page.waitForURL(/\/pay\//);
  await tabTo("^Pay ₩");
  await page.keyboard.press("Enter");
  await checkOrder(seats);
});
