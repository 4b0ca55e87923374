// What the pages say: whatever the node refuses a buyer or an operator has words, and a concert has one date.

import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import { test } from "node:test";
import { load } from "./sources.mjs";

const { formatTime } = await load("element/describe.ts");
const { readWords } = await load("element/words.ts");
const WORDS = { en: readWords("en"), ko: readWords("ko") };
const { REASONS } = await load("console/text/reasons.ts");
const API = new URL("../../proto/earlybird/v1/", import.meta.url);
/** The outcome is unknown, or the page itself is at fault: all that one can say is that it did not work. */
const WORDLESS = ["UNAVAILABLE", "DEADLINE_EXCEEDED", "INVALID_ARGUMENT"];

/** All texts of a folder that have this ending. */
async function readAll(folder, ending) {
  const names = (await readdir(folder, { recursive: true })).filter(name => ending.test(name));
  return (await Promise.all(names.map(name => readFile(new URL(name, folder), "utf8")))).join("");
}

const api = await readAll(API, /\.proto$/);
const codes = new Map([...api.matchAll(/^ {2}([A-Z_]+) = \d+ \[\(code\) = "(\w+)"\]/gm)].map(([, reason, code]) => [reason, code]));
const comments = new Map([...api.matchAll(/((?:^ *\/\/.*\n)+) *(?:rpc|service) (\w+)/gm)].map(([, comment, name]) => [name, comment]));

function findReasons(name) {
  const comment = comments.get(name) ?? "";
  const named = [...comment.matchAll(/`([A-Z_]+)`/g)].map(([, reason]) => reason).filter(reason => codes.has(reason));
  // "Errors: as `HoldSeats`".
  const others = [...comment.matchAll(/Errors: as `(\w+)`/g)].flatMap(([, other]) => findReasons(other));
  return [...named, ...others];
}

/** Why these services and methods are refused, and `usual` reasons among them. */
function findRefusals(names, usual) {
  const reasons = new Set(names.flatMap(findReasons).filter(reason => !WORDLESS.includes(codes.get(reason))));
  for (const reason of usual) assert.ok(reasons.has(reason), `${reason} is found`);
  return [...reasons];
}

test("every refusal that the API names for what the seat map calls has words in each language", async () => {
  const used = await readFile(new URL("../buf.gen.yaml", import.meta.url), "utf8");
  const names = [...used.matchAll(/earlybird\.v1\.(\w+)\.(\w+)/g)].flatMap(([, service, method]) => [service, method]);
  const reasons = findRefusals(names, ["SEAT_GIVEN_BACK", "OVERLOADED", "ALREADY_WAITING", "PERFORMANCE_CANCELLED"]);
  for (const [language, { failures }] of Object.entries(WORDS)) {
    assert.deepEqual(reasons.filter(reason => !failures[reason]), [], language);
  }
});

test("every refusal that the API names for what the console calls has words in each language", async () => {
  const sources = await readAll(new URL("../src/console/", import.meta.url), /\.tsx?$/);
  const names = [...sources.matchAll(/\bapi\.(\w+)\s*\.(\w+)/g)].flatMap(([, ...called]) => called.map(name => name[0].toUpperCase() + name.slice(1)));
  const reasons = findRefusals(names, ["SEAT_NOT_FREE", "REFUND_FAILED", "LAST_NODE"]);
  assert.deepEqual(reasons.filter(reason => !REASONS[reason]), []);
});

test("the seat map writes a time by the venue's clocks, and a Korean time in Korean", () => {
  const write = (language, timeZone) => formatTime({ language, timeZone: "Europe/Berlin", sale: { venue: { timeZone } } }, 1_800_000_000_000);
  assert.match(write("en", "Asia/Seoul"), /15 January 2027.* 17:00/);
  assert.match(write("en", ""), /15 January 2027.* 09:00/);
  assert.deepEqual([write("ko", "Asia/Seoul"), write("ko", "")], ["2027년 1월 15일 금요일 오후 5:00", "2027년 1월 15일 금요일 오전 9:00"]);
});

test("a time is read as it was written, also on days on which clocks are set", async () => {
  const { fromLocal, toLocal } = await load("time.ts");
  for (const [text, timeZone, utc] of [
    ["2036-11-14T19:30", "Asia/Seoul", "2036-11-14T10:30Z"],
    ["2026-03-29T01:30", "Europe/Berlin", "2026-03-29T00:30Z"],
    ["2026-03-29T03:30", "Europe/Berlin", "2026-03-29T01:30Z"],
    ["2026-10-25T12:00", "Europe/Berlin", "2026-10-25T11:00Z"],
  ]) {
    assert.equal(fromLocal(text, timeZone), Date.parse(utc), text);
    assert.equal(toLocal(Date.parse(utc), timeZone), text);
  }
});

test("a time that clocks skip is refused, and one that they repeat is the earlier", async () => {
  const { fromLocal } = await load("time.ts");
  for (const [text, timeZone, utc] of [
    ["2027-03-28T02:30", "Europe/Berlin", null],
    ["2027-03-14T02:00", "America/New_York", null],
    ["2027-10-03T02:15", "Australia/Lord_Howe", null],
    ["2011-12-30T12:00", "Pacific/Apia", null],
    ["2027-10-31T02:30", "Europe/Berlin", "2027-10-31T00:30Z"],
    ["2027-11-07T01:30", "America/New_York", "2027-11-07T05:30Z"],
    ["2027-04-04T02:30", "Pacific/Auckland", "2027-04-03T13:30Z"],
  ]) {
    assert.equal(fromLocal(text, timeZone), utc && Date.parse(utc), `${text} in ${timeZone}`);
  }
});
