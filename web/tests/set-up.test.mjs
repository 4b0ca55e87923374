// The rules of the console's set-up that need no browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./sources.mjs";

const { addOrganiser, findOrganiser, suggestId } = await load("console/api/ids.ts");

test("a name becomes an id that the node accepts, with its organiser", () => {
  const names = ["Così fan tutte!", "12 Angry Men -- live", "카르멘", `${"a".repeat(27)} b`];
  assert.deepEqual(names.map(name => suggestId(name, "show-1")), ["cosi-fan-tutte", "angry-men-live", "show-1", "a".repeat(27)]);
  assert.deepEqual([addOrganiser("carmen", findOrganiser("venues/blue-2--hall")), addOrganiser("red--carmen", "blue"), findOrganiser("venues/hall")], ["blue-2--carmen", "red--carmen", ""]);
});
