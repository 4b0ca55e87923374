// Two seats that somebody has chosen, from the hall to "Booking confirmed": by mouse, by touch, and by keyboard alone.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { checkPage, eventually, openShopHouse } from "./house.mjs";
import { chosen, findMap, hears, isAt, locate, openBlockOf, page, PHONE, tabTo, visit } from "./seat-map.mjs";

let shop;

before(async () => (shop = await openShopHouse()));
after(() => shop?.close());

const goToHall = async options => {
  await visit(`${shop.url}/performances/late-set`, options);
  await findMap();
};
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

test("two seats are bought by mouse", async () => {
  await goToHall();
  await openBlockOf(0);
  for (const seat of [0, 1]) await page.mouse.click(...(await locate(seat)));
  const seats = await nameSeats([0, 1]);
  await page.getByRole("button", { name: "Reserve 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await checkOrder(seats);
});

test("two seats are bought by touch", async () => {
  await goToHall(PHONE);
  await openBlockOf(2);
  for (const seat of [2, 3]) {
    // The first tap may only go nearer.
    await eventually(`chosen seat ${seat}`, async () => (await chosen()).includes(seat) || (await page.touchscreen.tap(...(await locate(seat))), false));
  }
  const seats = await nameSeats([2, 3]);
  await page.getByRole("button", { name: "Reserve 2 seats" }).tap();
  await page.getByRole("button", { name: /^Pay ₩/ }).tap();
  await page.waitForURL(/\/pay\//);
  await page.getByRole("button", { name: /^Pay ₩/ }).tap();
  await checkOrder(seats);
});

test("two seats are bought by keyboard alone", async () => {
  await goToHall();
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
