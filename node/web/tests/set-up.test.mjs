// The rules of the console's set-up that need no browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { create } from "@bufbuild/protobuf";
import { PerformanceSchema, SalePhase_Kind as Kind } from "../api/earlybird/v1/catalog_pb.js";
import { load } from "./sources.mjs";

const { copyDate } = await load("console/copied-date.ts");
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
  assert.equal(nameDate("carmen-20270407-1930", "2027-04-08T14:00"), "carmen-20270408-1400");
});

test("a copy keeps the opening of the sale, and moves its end, the sale at the door and the releases", () => {
  const at = hours => ({ seconds: BigInt(hours * 3600) });
  const phase = (kind, opens, closes) => ({ kind, openTime: at(opens), closeTime: at(closes) });
  const phases = [phase(Kind.PRESALE, 1, 10), phase(Kind.GENERAL, 10, 97), phase(Kind.GENERAL, 99, 101)];
  const original = create(PerformanceSchema, { startTime: at(100), phases, allotments: [{ releaseTime: at(98) }, {}], refundPolicy: { closeTime: at(76) } });
  const copy = copyDate(original, 200 * 3_600_000);
  const hours = (...times) => times.map(time => time && Number(time.seconds) / 3600);
  assert.deepEqual(copy.phases.map(each => hours(each.openTime, each.closeTime)), [[1, 10], [10, 197], [199, 201]]);
  assert.deepEqual(hours(...copy.allotments.map(each => each.releaseTime), copy.refundPolicy.closeTime, original.startTime), [198, undefined, 176, 100]);
});
