// Measures the seat map as a buyer has it: a hall of 50,000 seats, of which 2,000 change each second, on a real node.
//
//   node measure-map.mjs    with PROGRAMS, the folder of the node's program, and CHROMIUM
//
// Fails when a target is missed. What the machine does besides counts as well, so leave it alone.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { openBrowser } from "./tests/browser.mjs";
import { openHouse } from "./tests/house.mjs";

const COPIES = 5;
const CHANGES = { perSecond: 2_000, messages: 10 };
/** The seats of a call are put back after so many further calls have taken others out. */
const UNDONE_AFTER = 3;
/** How many times the picture may be enlarged, in 19 frames of 20. */
const ENLARGED_MAX = 2.5;
const MOVING_MS = 4_000;
/** What the map must reach, by how many times the processor is slowed: usable after so long, and frames a second. */
const TARGETS = { 1: { usableS: 0.5, dragged: 60, zoomed: 60 }, 4: { usableS: 1, dragged: 58, zoomed: 55 } };

/** Five arenas in two lines. */
function enlarge(plan) {
  const { width, height } = plan.size;
  const copy = index => plan.zones.map(zone => ({
    ...zone,
    name: `${"ABCDE"[index]} ${zone.name}`,
    position: { x: zone.position.x + (index % 3) * width, y: zone.position.y + Math.floor(index / 3) * height },
    rows: zone.rows.map(row => ({ ...row, seats: row.seats.map(seat => ({ ...seat, seat_guid: `${index} ${seat.seat_guid}` })) })),
  }));
  plan.zones = Array.from({ length: COPIES }, (_, index) => copy(index)).flat();
}

/** Takes seats out of the sale and puts them back, until `signal`. Each call changes seats that are far apart. */
async function change({ admin, performance }, signal) {
  const perCall = CHANGES.perSecond / CHANGES.messages;
  for (let call = 0, next = Date.now(); !signal.aborted; call++) {
    // Not the seats of the call before: the node would tell nothing of what is undone at once.
    const first = (Math.floor(call / 2) + (call % 2 ? 0 : UNDONE_AFTER)) % 200;
    const seats = Array.from({ length: perCall }, (_, index) => first + index * 240);
    const request = { performance, seats, requestId: randomUUID() };
    if (call % 2 === 0) await admin.blockSeats(request);
    else if (call > 2 * UNDONE_AFTER) await admin.unblockSeats(request);
    next += 1000 / CHANGES.messages;
    await sleep(Math.max(0, next - Date.now()));
  }
}

/** Runs in the page: moves the view in each frame, counts them, and notes how much the picture is enlarged. */
function move([kind, lengthMs]) {
  const { map } = document.querySelector("earlybird-seat-map");
  const { scale } = map.view;
  const [x, y] = [map.view.x + map.size.width / 2 / scale, map.view.y + map.size.height / 2 / scale];
  return new Promise(resolve => {
    const begin = performance.now();
    let [frames, last, longest] = [0, begin, 0];
    const enlarged = [];
    const step = () => {
      const now = performance.now();
      const turn = ((now - begin) / lengthMs) * 2 * Math.PI;
      longest = Math.max(longest, now - last);
      last = now;
      if (now - begin > lengthMs) return resolve({ perSecond: Math.round((1000 * frames) / (now - begin)), longest, enlarged: enlarged.sort((a, b) => a - b) });
      frames++;
      enlarged.push(map.layers.enlargement);
      if (kind === "drag") map.lookAt(x + 900 * Math.sin(turn), y + 500 * Math.sin(2 * turn));
      // From the whole hall to single seats, and back.
      else map.zoomTo(map.home * 60 ** ((1 - Math.cos(turn)) / 2), map.size.width / 2, map.size.height / 2, false);
      requestAnimationFrame(step);
    };
    requestAnimationFrame(step);
  });
}

/** Runs in the page, from its start: notes when the frame is over in which the seats were first drawn, and when the panel is complete. */
function noteUsable() {
  const when = isThere => new Promise(resolve => {
    const look = () => (isThere(document.querySelector("earlybird-seat-map")) ? resolve(performance.now()) : setTimeout(look, 5));
    look();
  });
  window.usable = when(element => element?.map?.layers).then(async drawn => [drawn, await when(element => element.state.hasPicture)]);
}

/** Runs in the page: counts the seats that the map is told have changed. */
function countChanges() {
  const { map } = document.querySelector("earlybird-seat-map");
  const [update, begin] = [map.update.bind(map), performance.now()];
  let count = 0;
  map.update = seats => {
    count += seats?.length ?? 0;
    update(seats);
  };
  window.changesPerSecond = () => Math.round((1000 * count) / (performance.now() - begin));
}

async function measure(browser, house, slowness) {
  const page = await (await browser.newContext({ viewport: { width: 1280, height: 800 } })).newPage();
  await page.addInitScript(noteUsable);
  const session = await page.context().newCDPSession(page);
  await session.send("Emulation.setCPUThrottlingRate", { rate: slowness });
  await page.goto(house.page({ hasToken: true }));
  const [usableMs, completeMs] = await page.evaluate(() => window.usable);
  await sleep(1000);
  await page.evaluate(countChanges);
  const zoom = await page.evaluate(move, ["zoom", MOVING_MS]);
  await page.evaluate(() => document.querySelector("earlybird-seat-map").showBlock(3));
  await sleep(2000);
  const drag = await page.evaluate(move, ["drag", MOVING_MS]);
  const changes = await page.evaluate(() => window.changesPerSecond());
  await page.context().close();
  const targets = TARGETS[slowness];
  console.log(`\n${slowness === 1 ? "At full speed" : `With the processor slowed ${slowness} times`}`);
  report("usable", `after ${(usableMs / 1000).toFixed(2)} s`, `≤ ${targets.usableS} s`, usableMs / 1000 <= targets.usableS, `the date follows after ${(completeMs / 1000).toFixed(2)} s`);
  report("changes", `${changes} a second`, `≥ ${CHANGES.perSecond * 0.95}`, changes >= CHANGES.perSecond * 0.95);
  for (const [name, { perSecond, longest, enlarged }] of Object.entries({ dragged: drag, zoomed: zoom })) {
    const [median, most] = [0.5, 0.95].map(share => enlarged[Math.floor(share * enlarged.length)].toFixed(1));
    const picture = `the longest took ${longest.toFixed(0)} ms; enlarged ${median} times, 1 in 20 over ${most}`;
    report(name, `${perSecond} frames a second`, `≥ ${targets[name]}`, perSecond >= targets[name] && most <= ENLARGED_MAX, picture);
  }
}

/** Prints a line, and has the program fail if a target was missed. */
function report(name, measured, target, isReached, more = "") {
  if (!isReached) process.exitCode = 1;
  console.log(`  ${name.padEnd(8)} ${measured.padEnd(20)} ${target.padEnd(8)} ${isReached ? "     " : "SHORT"}  ${more}`.trimEnd());
}

const browser = await openBrowser();
const house = await openHouse({ plan: "arena", change: enlarge });
const stop = new AbortController();
const changes = change(house, stop.signal);
console.log(`50,000 seats at 1,280 × 800, of which ${CHANGES.perSecond.toLocaleString("en")} change each second`);
try {
  for (const slowness of [1, 4]) await measure(browser, house, slowness);
} finally {
  stop.abort();
  await changes;
  await browser.close();
  await house.close();
}
