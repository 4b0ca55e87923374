// The parts of the scanner page that need no browser: its offline verdict, and how it reads camera frames and keys.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { create } from "@bufbuild/protobuf";
import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { Scan_Direction as Direction, Scan_Verdict as Verdict, ScannerTableSchema } from "../api/earlybird/v1/check_ins_pb.js";
import { load } from "./sources.mjs";

const { Sightings } = await load("scanner/camera.ts");
const { chooseReading, parseCode } = await load("scanner/code.ts");
const { decide } = await load("scanner/decide.ts");
const { undoHangul } = await load("scanner/keyboard.ts");
const { findPlace, updateTable } = await load("scanner/table.ts");

const VECTOR = JSON.parse(await readFile(new URL("../../proto/ticket-codes.json", import.meta.url), "utf8"));
const KEYS = VECTOR.keys.map(key => ({ number: key.number, publicKey: Buffer.from(key.public_key, "base64"), startTime: timestampFromMs(key.start_time_ms) }));
const ROWS = [{ zone: "Stalls", row: "A", firstSeat: 0, numbers: [..."123456789"] }, { zone: "Floor", firstSeat: 9, standingPlaces: 70_000 }];
const { code: CODE, seat: SEAT, issue_time_ms: ISSUED } = VECTOR.valid[0];

/** An answer of the node that lists one seat. */
const makeAnswer = ({ issueMs = ISSUED, isInside = false, type = 0, timeMs = ISSUED + 1000, ...fields } = {}) => create(ScannerTableSchema, {
  isComplete: true, tableTime: timestampFromMs(timeMs), keys: KEYS, rows: ROWS, ticketTypes: ["child"],
  seats: [SEAT], issueTimesMs: [BigInt(issueMs)], inside: [isInside], ticketTypeNumbers: [type], ...fields,
});
const makeTable = (fields, logLength = 0) => updateTable(undefined, makeAnswer(fields), logLength);
const passage = (isInside, issueMs = ISSUED) => ({ passage: { seat: SEAT, issueMs, isInside } });
const enter = (table, log = [], code = CODE) => decide(code, Direction.ENTRY, VECTOR.performance, table, log);
const exit = (table, log = []) => decide(CODE, Direction.EXIT, VECTOR.performance, table, log);

test("the codes of the shared test vector get their verdicts", () => {
  const table = makeTable({ issueMs: 0, timeMs: 0 });
  for (const { note, code, key, seat, issue_time_ms } of VECTOR.valid) {
    const { keyNumber, issueMs } = parseCode(code);
    assert.deepEqual([keyNumber, issueMs], [key, issue_time_ms], note);
    assert.deepEqual(enter(table, [], code), { verdict: Verdict.VALID, seat, ticketType: undefined }, note);
  }
  for (const { code } of VECTOR.other_performance) assert.equal(enter(table, [], code).verdict, Verdict.OTHER_PERFORMANCE);
  for (const { note, code } of VECTOR.invalid) assert.equal(enter(table, [], code).verdict, Verdict.NOT_A_TICKET, note);
});

test("a code with any one character changed is not a ticket", () => {
  const table = makeTable();
  for (const [index, character] of [...CODE].entries()) {
    const changed = CODE.slice(0, index) + (character === "A" ? "Q" : "A") + CODE.slice(index + 1);
    assert.equal(enter(table, [], changed).verdict, Verdict.NOT_A_TICKET, `character ${index}`);
  }
});

test("a code older than the table must match it, and a newer one passes by its signature", () => {
  for (const [note, fields, verdict] of [
    ["listed", {}, Verdict.VALID],
    ["refunded", { issueMs: 0 }, Verdict.VOID],
    ["reissued", { issueMs: ISSUED + 1 }, Verdict.VOID],
    ["lost in a restored backup", { issueMs: ISSUED - 1 }, Verdict.VOID],
    ["sold at the table's time", { issueMs: 0, timeMs: ISSUED }, Verdict.VALID],
    ["sold just before the table's time", { issueMs: 0, timeMs: ISSUED + 1 }, Verdict.VOID],
    ["replaces a ticket that is inside", { issueMs: ISSUED - 9, isInside: true, timeMs: ISSUED - 5 }, Verdict.VALID],
    ["newer than the table's time, but listed as inside", { isInside: true, timeMs: ISSUED - 5 }, Verdict.ALREADY_INSIDE],
    ["newer than the table's time, but replaced", { issueMs: ISSUED + 1, timeMs: ISSUED - 5 }, Verdict.VOID],
    ["cancelled", { issueMs: 0, timeMs: 0, cancelled: true }, Verdict.VOID],
  ]) assert.equal(enter(makeTable(fields)).verdict, verdict, note);
  assert.equal(enter(makeTable({ type: 1 })).ticketType, "child");
  assert.equal(enter(makeTable()).ticketType, "");
});

test("the scanner's own scans count until the table has them", () => {
  assert.equal(enter(makeTable(), [passage(true)]).verdict, Verdict.ALREADY_INSIDE);
  assert.equal(enter(makeTable({ isInside: true }), [passage(false)]).verdict, Verdict.VALID);
  assert.equal(exit(makeTable(), [passage(true)]).verdict, Verdict.VALID);
  assert.equal(exit(makeTable(), [passage(true), {}, passage(false)]).verdict, Verdict.NOT_INSIDE);
  // The ticket has left at another door since.
  assert.equal(enter(makeTable({}, 1), [passage(true)]).verdict, Verdict.VALID);
});

test("a newer code of a seat voids the older one, and is not affected by its entry", () => {
  assert.equal(enter(makeTable(), [passage(true, ISSUED + 5000)]).verdict, Verdict.VOID);
  assert.equal(enter(makeTable(), [passage(true, ISSUED - 5000)]).verdict, Verdict.VALID);
});

test("zones limit entries, and not exits", () => {
  assert.equal(enter(makeTable({ scanner: { zones: ["Floor", "Stalls"] } })).verdict, Verdict.VALID);
  const table = makeTable({ scanner: { zones: ["Floor"] }, isInside: true });
  assert.equal(enter(table).verdict, Verdict.OTHER_ZONE);
  assert.equal(exit(table).verdict, Verdict.VALID);
});

test("a code with a key that the table lacks is refused with that cause", () => {
  const { code } = VECTOR.valid.find(({ key }) => key === 2);
  assert.deepEqual(enter(makeTable({ keys: KEYS.slice(0, 1) }), [], code), { verdict: Verdict.NOT_A_TICKET, hasNewerKey: true });
});

test("a rotated key comes with a partial table, and the codes of both keys are valid", () => {
  const unsold = { issueMs: 0, timeMs: 0 };
  const old = makeTable({ ...unsold, keys: KEYS.slice(0, 1) });
  const table = updateTable(old, makeAnswer({ ...unsold, isComplete: false }), 0);
  for (const number of [1, 2]) {
    assert.equal(enter(table, [], VECTOR.valid.find(({ key }) => key === number).code).verdict, Verdict.VALID);
  }
});

test("a scanner's prefix or suffix is ignored, also one of the code's own letters", () => {
  for (const [prefix, suffix] of [["]Q1", ""], ["#", ""], ["P01", "$"], ["Q", "A"]]) {
    assert.equal(chooseReading([prefix + CODE + suffix], makeTable().keys), CODE, prefix);
  }
});

test("a partial table changes the seats that it lists, and a complete one replaces all", () => {
  const otherSeat = { seats: [0], rows: [] };
  const changed = updateTable(makeTable(), makeAnswer({ ...otherSeat, isComplete: false }), 0);
  assert.deepEqual([changed.issueMs[0], changed.issueMs[SEAT]], [ISSUED, ISSUED]);
  const replaced = updateTable(changed, makeAnswer(otherSeat), 0);
  assert.deepEqual([replaced.issueMs[0], replaced.issueMs[SEAT]], [ISSUED, 0]);
  assert.deepEqual(findPlace(replaced, 8), { zone: "Stalls", row: "A", number: "9", isStanding: false });
  assert.deepEqual(findPlace(replaced, 9), { zone: "Floor", row: "", number: "1", isStanding: true });
});

test("of two readings that both have the form of a code, the signed one is chosen", () => {
  const swapped = CODE.replace(/[YZ]/g, letter => (letter === "Y" ? "Z" : "Y"));
  assert.equal(chooseReading(["é", swapped, CODE], makeTable().keys), CODE);
  assert.equal(chooseReading(["hello", "HELLO"], makeTable().keys), "hello");
});

test("Hangul from a Korean input method is read as the keys that made it", () => {
  assert.equal(undoHangul("닭2값ㅘ뷁ㅄㅀ7ㄳㅒ까"), "ekfr2rkqthkqnpfrqtfg7rtork");
  assert.equal(undoHangul("ㅁㅠㅊㅇㄷㄹㅎㅗㅑㅓㅏㅣㅡㅜㅐㅔㅂㄱㄴㅅㅕㅍㅈㅌㅛㅋ"), "abcdefghijklmnopqrstuvwxyz");
});

test("a code in view is a new scan only after it was away for a while", () => {
  const sightings = new Sightings();
  let nowMs = 0;
  const film = (frames, frameMs = 100) => [...frames].filter(text => {
    nowMs += frameMs;
    return sightings.isNew(text === "." ? undefined : text, nowMs);
  }).join("");
  assert.equal(film(`AAA..A.....A${"A".repeat(50)}`), "A");
  assert.equal(film("BABABA"), "B");
  // The page stalled.
  assert.equal(film(".A", 5000), "");
  assert.equal(film(`${".".repeat(20)}A`), "A");
});
