// The form for blocks of rows, without a browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./sources.mjs";

// `Form` imports the console's client, which expects a page. Nothing is called.
Object.assign(globalThis, { location: { origin: "http://127.0.0.1" }, sessionStorage: { getItem: () => null }, BroadcastChannel: class {} });
const { BLANK_BLOCK, readBlocks } = await load("console/halls/blocks.ts");
const { writeSeatList } = await load("console/halls/block-files.ts");
const { Form } = await load("console/ui/form.ts");

const read = (blocks, standing = []) => readBlocks(new Form({ blocks: blocks.map(own => ({ ...BLANK_BLOCK, block: "Stalls", category: "Front", rows: "2", seats: "6", ...own })), standing }, () => {}));

test("rows go on within their block, past Z and past 9", () => {
  const blocks = [{ first: "y" }, { block: "Circle", first: "9" }, { block: "stalls" }, { block: "Box", rows: "1" }].map(block => ({ ...block, seats: "1" }));
  const lines = writeSeatList(read(blocks, [{ block: "Pit", category: "B", capacity: "50" }])).map(line => line.join());
  assert.deepEqual(lines.slice(1, -1).map(line => line.split(",", 2).join(" ")), ["Stalls Y", "Stalls Z", "Stalls AA", "Stalls AB", "Circle 9", "Circle 10", "Box A"]);
  assert.deepEqual([lines[1], lines.at(-1)], ["Stalls,Y,1,Front,,", "Pit,,,B,50,"]);
});

test("aisles and marked seats are read as people type them", () => {
  const seatsOf = block => read([block]).rows.get("Stalls")[1].seats;
  for (const aisles of ["2, 4", "4 2", "２；４", "2,2,4,"]) assert.deepEqual(seatsOf({ aisles }).map(seat => seat.column), [-4, -3, -0.5, 0.5, 3, 4], aisles);
  for (const block of [{ wheelchairs: "b1" }, { wheelchairs: "A 3; B-1" }, { wheelchairs: "B열 1번" }, { first: "11", wheelchairs: "12/1" }, { first: "11", wheelchairs: "12 1" }]) {
    assert.equal(seatsOf(block)[0].category, "Wheelchair", block.wheelchairs);
  }
});

test("an entry that fits no seat is refused at its field", () => {
  const refused = [
    ["aisles", { aisles: "6" }], ["aisles", { aisles: "2-4" }], ["wheelchairs", { wheelchairs: "C1" }], ["wheelchairs", { wheelchairs: "A7" }], ["wheelchairs", { first: "1", wheelchairs: "11" }],
    ["companions", { wheelchairs: "A1", companions: "a 1" }], ["rows", { rows: "0" }], ["rows", { rows: "200", seats: "101" }], ["first", { first: "A1" }], ["category", { category: " " }],
  ];
  for (const [field, block] of refused) assert.throws(() => read([block]), { path: `blocks.0.${field}` }, JSON.stringify(block));
  assert.throws(() => read([{}, { first: "B" }]), { path: "blocks.1.first" });
});
