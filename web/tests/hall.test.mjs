// Halls as others draw them: round stages, turned ones, and any number of prices.

import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./sources.mjs";

const { readPlan } = await load("hall/plan.ts");
const { findInRow } = await load("hall/neighbours.ts");
const { spreadPrices, THEMES } = await load("tokens.ts");

/** A row with a seat of each category, and these areas. */
function draw(categories, areas = []) {
  const seats = categories.map((category, index) => ({ seat_number: String(index + 1), position: { x: index * 25, y: 0 }, category }));
  return readPlan({ categories: categories.map(name => ({ name })), zones: [{ name: "Stalls", position: { x: 100, y: 200 }, areas, rows: [{ row_number: "A", seats }] }] });
}

const round = corners => corners.map(corner => corner.map(Math.round));

test("a round stage is drawn, and a turned one", () => {
  const { areas: [circle, ellipse, turned, text, ...others] } = draw(["A"], [
    { position: { x: 10, y: 0 }, circle: { radius: 50 } },
    { rotation: 90, ellipse: { radius: { x: 50, y: 20 } } },
    { rotation: 90, rectangle: { width: 50, height: 10 }, text: { text: "STAGE", position: { x: 25, y: 5 } } },
    { text: { text: "only a text", position: { x: 0, y: 0 } } },
    { text: { text: "" } },
  ]);
  assert.deepEqual([text.corners, text.text], [[], { text: "only a text", size: 16, x: 100, y: 200 }]);
  assert.deepEqual(text.box.map(Math.round), [47, 192, 153, 208]);
  assert.deepEqual(others, []);
  assert.equal(circle.corners.length, 48);
  assert.deepEqual(round([0, 12, 24, 36].map(corner => circle.corners[corner])), [[160, 200], [110, 250], [60, 200], [110, 150]]);
  assert.deepEqual(ellipse.box.map(Math.round), [80, 150, 120, 250]);
  assert.deepEqual(round(turned.corners), [[100, 200], [100, 250], [90, 250], [90, 200]]);
  assert.deepEqual([turned.text.x, turned.text.y].map(Math.round), [95, 225]);
});

test("seats have the price of their category, however many there are", () => {
  const hall = draw(Array.from({ length: 300 }, (_, index) => `Category ${index}`));
  assert.deepEqual([hall.category[0], hall.category[255], hall.category[299]], [0, 255, 299]);
});

test("each price has a colour of its own", () => {
  for (const theme of Object.values(THEMES)) {
    assert.equal(spreadPrices(theme, 4).prices, theme.prices);
    for (const count of [5, 6, 12, 32]) {
      const { prices, onPrices } = spreadPrices(theme, count);
      assert.equal(new Set(prices).size, count);
      assert.deepEqual([prices[0], prices.at(-1)], [theme.prices[0], theme.prices[3]]);
      assert.equal(onPrices.length, count);
    }
  }
});

test("the nearest seat of the row is found", () => {
  const hall = draw(["A", "A", "A", "A", "A"]);
  assert.equal(findInRow(hall, 2, seat => seat !== 1), 3);
  assert.equal(findInRow(hall, 4, seat => seat === 0), 0);
  assert.equal(findInRow(hall, 4, () => false), -1);
});

test("only a number or a letter stands for the name of a block", async () => {
  const { shortNames } = await load("map/labels.ts");
  const names = ["Lower 106", "Floor A", "Left box", "East 1", "West 1"];
  assert.deepEqual(shortNames(names.map(name => ({ name }))), ["106", "A", ...names.slice(2)]);
});

test("the console finds seats as people name them", async () => {
  const { SeatNames } = await load("console/halls/seat-names.ts");
  const { buildHall } = await load("hall/hall.ts");
  const names = new SeatNames(buildHall([{ zone: "Lower 106", row: "C", seats: ["13", "14"], categories: [0, 0], x: [0, 25], y: [0, 0] }], ["A"]));
  assert.deepEqual(["106 C 14", "Lower 106 C 14", "lower 106 c 13-14", "Upper 106 C 14"].map(name => names.find(name)), [[1], [1], [0, 1], []]);
  assert.deepEqual(["106 C", "block 106, row C, seat 14", "C 14", "C", "106"].map(name => names.find(name)), [[0, 1], [1], [1], [], []]);
  assert.deepEqual(["106 C열 14번", "row C", "row 106 seat C"].map(name => names.find(name)), [[1], [0, 1], []]);
});

test("the console ignores case, accents, width and normal form, unless they tell seats apart", async () => {
  const { SeatNames } = await load("console/halls/seat-names.ts");
  const { buildHall } = await load("hall/hall.ts");
  const rows = [["Balcón", "A"], ["Balcón", "Ä"], ["Balcón", "a"], ["Große Loge", "Ø"], ["1층".normalize("NFD"), "가".normalize("NFD")]];
  const names = new SeatNames(buildHall(rows.map(([zone, row], index) => ({ zone, row, seats: ["1"], categories: [0], x: [0], y: [40 * index] })), ["A"]));
  for (const [typed, seats] of [
    ["Balcón A 1", [0]], ["Balcón a 1", [2]], ["BALCÓN ä 1", [1]], ["balcon A 1", [0]], ["ＢＡＬＣＯＮ　Ａ　１", [0]], ["Balcón Ä 1".normalize("NFD"), [1]],
    ["\ufeffgrosse loge o 1", [3]], ["1층 가열 1번", [4]], ["1층 나열 1번", []],
  ]) {
    assert.deepEqual(names.find(typed), seats, typed);
  }
});
