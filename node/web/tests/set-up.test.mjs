// The rules of the console's set-up that need no browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./sources.mjs";

const { writeSeatList } = await load("console/hall-blocks.ts");
const { addOrganiser, findOrganiser, nameDate, suggestId } = await load("console/ids.ts");

test("rows go on within their block, past Z and past 9", () => {
  const block = (zone, rows, firstRow = "") => ({ zone, category: "A, front", rows, seatsPerRow: 1, firstRow });
  const list = writeSeatList([block("Stalls", 2, "y"), block("Circle", 2, "9"), block("Stalls", 2), block("Box", 1)], [{ zone: "Pit", category: "B", capacity: 50 }]).split("\r\n");
  assert.deepEqual(list.slice(1, -1).map(line => line.split(",")[1]), ["Y", "Z", "9", "10", "AA", "AB", "A"]);
  assert.deepEqual([list[1], list.at(-1)], ['Stalls,Y,1,"A, front",', "Pit,,,B,50"]);
});

test("a name becomes an id that the node accepts, with its organiser and date", () => {
  const names = ["Così fan tutte!", "12 Angry Men -- live", "카르멘", `${"a".repeat(27)} b`];
  assert.deepEqual(names.map(name => suggestId(name, "show-1")), ["cosi-fan-tutte", "angry-men-live", "show-1", "a".repeat(27)]);
  assert.deepEqual([addOrganiser("carmen", findOrganiser("venues/blue-2--hall")), addOrganiser("red--carmen", "blue"), findOrganiser("venues/hall")], ["blue-2--carmen", "red--carmen", ""]);
  assert.equal(nameDate("carmen", "2027-04-08T14:00"), "carmen-20270408-1400");
});
