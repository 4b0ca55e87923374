// The names of blocks, at every scale.

import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./sources.mjs";

const { buildHall } = await load("hall/hall.ts");
const { placeCaptions } = await load("map/captions.ts");

/** Zones one below the other, as a seat list without positions has them. Each is its name, its rows and its seats in a row. */
function listedHall(zones, zoneGap = 30) {
  let y = 0;
  const rows = zones.flatMap(([zone, rowCount, seatCount]) => {
    const x = Array.from({ length: seatCount }, (_, seat) => (seat - (seatCount - 1) / 2) * 25);
    y += zoneGap;
    return Array.from({ length: rowCount }, (_, row) => {
      y += 30;
      return { zone, row: String(row), seats: x.map(String), categories: x.map(() => 0), x, y: x.map(() => y) };
    });
  });
  return buildHall(rows, ["A"]);
}

test("each zone of a seat list has its name above it", () => {
  const hall = listedHall([["Stalls", 12, 22], ["Circle", 8, 16], ["Box", 1, 4]]);
  const captions = placeCaptions(hall, [60, 60, 40], 20);
  assert.deepEqual(captions.map(({ block, x }) => [block, x]), [[0, 0], [1, 0], [2, 0]]);
  for (const { block, box } of captions) {
    assert.ok(box[3] < hall.blocks[block].box[1] - 10 && box[1] > (hall.blocks[block - 1]?.box[3] ?? -Infinity) + 10);
  }
});

test("a name that would hide seats stands beside its block, and a block without a name gets none", () => {
  const hall = listedHall([["", 2, 20], ["Circle", 2, 10]], 0);
  const [caption, ...others] = placeCaptions(hall, [0, 60], 20);
  assert.deepEqual([caption.block, others], [1, []]);
  assert.ok(caption.box[0] > hall.blocks[1].box[2] + 10);
});

test("a name keeps clear of other names", () => {
  const hall = listedHall([["Stalls", 2, 20], ["Circle", 2, 10]]);
  const [{ box }] = placeCaptions(hall, [0, 60], 20);
  const [moved] = placeCaptions(hall, [0, 60], 20, [box]);
  assert.ok(moved.box[0] > box[2]);
});
