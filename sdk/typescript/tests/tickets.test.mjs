// Offline verification of codes, and check-in.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { Scan_Verdict, timestampDate, timestampFromDate, verifyTicket } from "@earlybird/sdk";
import { buy, openNode, ROOT } from "./node.mjs";

const vector = JSON.parse(await readFile(join(ROOT, "proto/ticket-codes.json"), "utf8"));
const KEYS = vector.keys.map(key => ({ number: key.number, publicKey: Buffer.from(key.public_key, "base64"), startTime: timestampFromDate(new Date(key.start_time_ms)) }));
const CAUSES = {
  "a changed seat": "WRONG_SIGNATURE",
  "a changed signature": "WRONG_SIGNATURE",
  "signed by another key": "WRONG_SIGNATURE",
  "an unknown key": "UNKNOWN_KEY",
  "a retired key": "OUTSIDE_KEY_PERIOD",
  "a key before its start": "OUTSIDE_KEY_PERIOD",
};

test("a genuine code gives its seat and issue time", () => {
  for (const { note, code, seat, issue_time_ms } of vector.valid) {
    assert.deepEqual(verifyTicket(code, KEYS.toReversed(), vector.performance), { genuine: true, seat, issueTime: new Date(issue_time_ms) }, note);
  }
});

test("other text gives its cause", () => {
  for (const { note, code } of vector.invalid) {
    assert.deepEqual(verifyTicket(code, KEYS, vector.performance), { genuine: false, cause: CAUSES[note] ?? "MALFORMED" }, note);
  }
});

test("a code is genuine only for its performance", () => {
  const [{ code, performance }] = vector.other_performance;
  assert.equal(verifyTicket(code, KEYS, vector.performance).cause, "OTHER_PERFORMANCE");
  assert.equal(verifyTicket(code, KEYS, performance).genuine, true);
  assert.throws(() => verifyTicket(code, KEYS, "aida"), /performances\/carmen/);
});

test("a code with one changed character is refused", () => {
  const characters = [...vector.valid[0].code];
  for (const [place, character] of characters.entries()) {
    const changed = characters.with(place, character === "A" ? "Q" : "A").join("");
    assert.equal(verifyTicket(changed, KEYS, vector.performance).genuine, false, changed);
  }
});

test("the codes of a node are genuine also when they are void, and the door's calls are retried after a crash", async t => {
  const node = await openNode();
  t.after(() => node.close());
  const { client } = node;
  const performance = await node.sell("door");
  for (const seat of [10, 11]) await buy(client, performance, seat);
  const { keys } = await client.tickets.listTicketKeys({});
  const old = await client.tickets.listTickets.all({ parent: performance, pageSize: 1 }).toArray();
  const reissued = await client.tickets.reissueTicket({ performance, seat: 10 });
  assert.deepEqual(old.map(ticket => ticket.seat), [10, 11]);
  for (const { code, seat, issueTime } of [...old, reissued]) {
    assert.deepEqual(verifyTicket(code, keys, performance), { genuine: true, seat, issueTime: timestampDate(issueTime) });
  }

  const scans = [old[0], reissued, reissued].map(({ code }) => ({ id: randomUUID(), ticket: { case: "code", value: code } }));
  const [recorded] = await Promise.all([client.checkIns.checkIn({ performance, scans }), node.crash()]);
  assert.deepEqual(recorded.scans.map(scan => scan.verdict), [Scan_Verdict.VOID, Scan_Verdict.VALID, Scan_Verdict.ALREADY_INSIDE]);
  const [undone] = await Promise.all([client.checkIns.undoCheckIn({ performance, scanId: scans[1].id }), node.crash()]);
  assert.equal(undone.undone, true);
  const status = await client.checkIns.getDoorStatus({ performance });
  assert.deepEqual([status.scans, status.inside], [3, 0]);
  assert.ok(node.retries.length > 0);
});
