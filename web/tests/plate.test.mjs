// What lies under the seats, pixel by pixel, in halls as others draw them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./sources.mjs";

const { buildHall } = await load("hall/hall.ts");
const { shapeArea, shapePlate } = await load("map/plate.ts");
const { ShapeBrush } = await load("map/shapes.ts");

const WIDTH = 64;
const brush = new ShapeBrush(WIDTH);

/** Paints in red on black, and returns the cover of each pixel, 0 to 255. */
function paint(shapes, { scale = 1, left = 0, top = 0 } = {}) {
  const data = new Int32Array(WIDTH * WIDTH);
  brush.paint({ data, width: WIDTH, scale, left, top }, shapes, 0xff);
  return (x, y) => data[y * WIDTH + x] & 0xff;
}

const everyPixel = Array.from({ length: WIDTH * WIDTH }, (_, at) => [at % WIDTH, Math.floor(at / WIDTH)]);

/** The plate of a block whose rows have seats at these `x`, with 12 from row to row. */
function plateOf(rows) {
  const hall = buildHall(rows.map((x, row) => ({ zone: "Stalls", row: String(row), seats: x.map(String), categories: x.map(() => 0), x, y: x.map(() => 20 + 12 * row) })), ["A"]);
  return { plate: shapePlate(hall.blocks[0], hall), reach: hall.pitch * 0.85 };
}

/** Fails unless just those pixels are covered that are within `reach` of a rectangle. Those on the edge may be anything. */
function assertAround(cover, [x0, y0, x1, y1], reach) {
  for (const [x, y] of everyPixel) {
    const away = Math.hypot(Math.max(x0 - x - 0.5, 0, x + 0.5 - x1), Math.max(y0 - y - 0.5, 0, y + 0.5 - y1)) - reach;
    if (Math.abs(away) > 1) assert.equal(cover(x, y), away < 0 ? 255 : 0, `at ${x}, ${y}`);
  }
}

const ROW = [12, 20, 28, 36, 44, 52];
const BACK = ROW.toReversed();

for (const [name, rows, around] of [
  ["rows that are numbered from the left", [ROW, ROW, ROW], [12, 20, 52, 44]],
  ["rows that are numbered from the right", [BACK, BACK, BACK], [12, 20, 52, 44]],
  ["rows that are numbered to and fro", [ROW, BACK, ROW, BACK], [12, 20, 52, 56]],
  ["a single row", [ROW], [12, 20, 52, 20]],
  ["seats behind each other", [[30], [30], [30]], [30, 20, 30, 44]],
  ["a single seat", [[30]], [30, 20, 30, 20]],
]) {
  test(`a plate lies evenly around ${name}`, () => {
    const { plate, reach } = plateOf(rows);
    assertAround(paint([plate]), around, reach);
  });
}

test("rows that are numbered to and fro keep their plate around a row of one seat", () => {
  const cover = paint([plateOf([ROW, [28], BACK]).plate]);
  for (const x of ROW) assert.deepEqual([cover(x, 20), cover(x, 44)], [255, 255]);
});

test("an edge covers a pixel by as much as lies inside", () => {
  const cover = paint([{ rings: [[2.25, 2, 10, 2, 18, 10, 2.25, 10]], box: [2, 2, 18, 10] }]);
  assert.deepEqual([cover(1, 5), cover(2, 5), cover(3, 5), cover(13, 5), cover(14, 5)].map(each => Math.round(each / 64)), [0, 3, 4, 2, 0]);
});

test("tiles agree where they overlap, also on shapes that begin far outside", () => {
  const shapes = [shapeArea({ corners: [[-900, 10], [40, 25], [25, 50]], box: [-900, 10, 40, 50] })];
  const [first, second] = [paint(shapes, { scale: 1.3 }), paint(shapes, { scale: 1.3, left: 31, top: 17 })];
  const shared = everyPixel.filter(([x, y]) => x >= 31 && y >= 17);
  assert.ok(shared.some(([x, y]) => first(x, y) === 255) && shared.some(([x, y]) => first(x, y) === 0));
  for (const [x, y] of shared) assert.ok(Math.abs(first(x, y) - second(x - 31, y - 17)) <= 1, `at ${x}, ${y}`);
});

test("both halves are painted of an area whose line crosses itself", () => {
  const cover = paint([shapeArea({ corners: [[0, 0], [64, 64], [64, 0], [0, 64]], box: [0, 0, 64, 64] })]);
  assert.deepEqual([cover(12, 32), cover(52, 32)], [255, 255]);
});
