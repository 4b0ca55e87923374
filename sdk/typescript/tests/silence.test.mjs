// Nodes that do not answer, and clients that are closed while they wait.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { Code, Earlybird, SalePhase_Kind } from "@earlybird/sdk";
import { blamesNode } from "../dist/retries.js";
import { openNode } from "./node.mjs";

let node;
let frozen;
before(async () => {
  node = await openNode({ payments: false });
  frozen = await openNode({ payments: false });
});
after(() => Promise.all([node?.close(), frozen?.close()]));

async function freeze(t) {
  t.after(frozen.thaw);
  await frozen.freeze();
}

function connect(t, endpoints, options) {
  const client = new Earlybird(endpoints, options);
  t.after(() => client.close());
  return client;
}

test("a silent first endpoint is left before anything is sent to it", async t => {
  const performance = await node.sell("silent");
  await freeze(t);
  const errors = [];
  const options = { connectTimeoutMs: 500, onRetry: error => errors.push(error) };
  // This method has no request id, so it moves on only if the first attempt changed nothing.
  await connect(t, [frozen.url, node.url], options).members.deleteMember({ memberId: "ann" });
  assert.match(errors[0].message, /no answer within 500 ms/);
  const hold = await connect(t, [frozen.url, node.url], options).session.holdSeats({ performance, buyerId: "ann", seats: [1] });
  assert.deepEqual(hold.seats, [1]);
});

test("a ping finds a node that freezes during a call", async t => {
  await node.sell("pinged");
  // With the pings of a single endpoint, the call would time out.
  const client = connect(t, [frozen.url, node.url], { timeoutMs: 9_000 });
  assert.deepEqual((await client.catalog.listVenues({})).venues, []);
  await freeze(t);
  assert.equal((await client.catalog.listVenues({})).venues.length, 1);
});

test("a client leaves a node only when it loses the owner twice", () => {
  const lost = { reason: "OWNER_LOST" };
  assert.deepEqual([blamesNode(lost, 0), blamesNode(lost, 1), blamesNode({ reason: "DRAINING" }, 0)], [false, true, true]);
});

test("a time limit that is not positive is refused by name", () => {
  for (const name of ["connectTimeoutMs", "pingIntervalMs", "pingTimeoutMs"]) {
    assert.throws(() => new Earlybird(node.url, { [name]: 0 }), new RegExp(`${name} must be a positive number`));
  }
});

/** Runs a program that closes its client during a call. It must end by itself, long before its time limits. */
async function closeDuring(url, options, call) {
  const program = `
    import { Earlybird, waitForTurn } from "@earlybird/sdk";
    const client = new Earlybird("${url}", { timeoutMs: 600_000, connectTimeoutMs: 600_000, ${options} });
    setTimeout(() => client.close(), 500);
    await ${call}.catch(error => console.log(String(error.code)));`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], { timeout: 20_000 });
  assert.equal(stdout.trim(), String(Code.Canceled), `${url} ${call}`);
}

test("a closed client keeps no process alive", async t => {
  await freeze(t);
  await closeDuring(frozen.url, "", "client.catalog.listVenues({})");
  await closeDuring(frozen.url.replace("http:", "https:"), "", "client.session.holdSeats({})");
  await closeDuring(node.url, "token: () => new Promise(() => {})", "client.catalog.listVenues({})");

  const name = "waitingRooms/slow";
  await node.client.waitingRooms.createWaitingRoom({ name, waitingRoom: { paused: true, tick: { seconds: 10n } } });
  const phases = [{ kind: SalePhase_Kind.GENERAL, openTime: { seconds: 4_000_000_000n }, closeTime: { seconds: 4_000_000_001n }, waitingRoom: name }];
  const performance = await node.sell("queued", "club", { phases });
  await closeDuring(node.url, "", `waitForTurn(client, ${JSON.stringify({ name, performance, buyerId: "ann" })})`);
});
