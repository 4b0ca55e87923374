// The client of the benchmark `failover`: holds and releases a seat of each performance until its standard input ends.
// It then writes the longest call of each of two clients, with all retries, to a file. Both have the default options.
//
//   node gaps.mjs FILE FAILING_NODE OTHER_NODE,OTHER_NODE SEAT PERFORMANCE...

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Earlybird } from "@earlybird/sdk";

const PAUSE_MS = 50;
/** One in so many performances gets unary calls, and the others share a stream. */
const UNARY_EVERY = 4;
/** The first calls include the start of the process. */
const WARM_UP_MS = 2_000;

const [file, failing, others, firstSeat, ...performances] = process.argv.slice(2);
const [one, another] = others.split(",");
let isRunning = true;

/**
 * @param {string[]} endpoints
 * @param {number} seat
 * @returns {Promise<number>}
 */
async function measureLongestMs(endpoints, seat) {
  const client = new Earlybird(endpoints);
  let longestMs = 0;
  /** @type {<T>(call: () => Promise<T>) => Promise<T>} */
  const time = async call => {
    await sleep(PAUSE_MS * (0.5 + Math.random()));
    const began = performance.now();
    const reply = await call();
    if (began > WARM_UP_MS) longestMs = Math.max(longestMs, performance.now() - began);
    return reply;
  };
  const churns = performances.map(async (name, index) => {
    const seating = index % UNARY_EVERY ? client.session : client.seating;
    while (isRunning) {
      const buyerId = crypto.randomUUID();
      const hold = await time(() => seating.holdSeats({ performance: name, buyerId, seats: [seat] }));
      await time(() => seating.releaseHold({ name: hold.name, buyerId }));
    }
  });
  await Promise.all(churns).finally(() => client.close());
  return longestMs;
}

once(process.stdin.resume(), "end").then(() => {
  isRunning = false;
});
const clients = [measureLongestMs([one, failing, another], Number(firstSeat)), measureLongestMs([failing, one, another], Number(firstSeat) + 1)];
writeFileSync(file, JSON.stringify(await Promise.all(clients)));
