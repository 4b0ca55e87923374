// Sends buyers through the waiting room of a performance. The node checks each admission, so this only decides which page to show.

import { EarlybirdError, Entrant_State } from "@earlybird/sdk";
import { findAccess, takesCodes } from "./access-codes.mjs";
import { html } from "./html.mjs";
import { accessCode, layout } from "./pages.mjs";
import { createToken, goTo } from "./visit.mjs";

/**
 * @import { Performance } from "@earlybird/sdk"
 * @import { Answer, Visit } from "./visit.mjs"
 * @typedef {Performance["phases"][number]} Phase
 */

/** An admitted buyer must reach the seats even while the room does not answer. */
const TURN_MS_MAX = 2_000;

/** @type {(time: Phase["openTime"]) => boolean} */
const hasCome = time => time !== undefined && Number(time.seconds) * 1000 + time.nanos / 1e6 <= Date.now();

/**
 * The first phase in which a buyer of this grade can buy, or else the next phase of any grade.
 * @type {(performance: Performance, grade: string) => Phase | undefined}
 */
function findPhase({ cancellation, phases }, grade) {
  const coming = phases.filter(({ closeTime }) => !cancellation && !hasCome(closeTime)).sort((a, b) => Number(a.openTime?.seconds) - Number(b.openTime?.seconds));
  return coming.find(({ grades }) => !grades.length || grades.includes(grade)) ?? coming[0];
}

/**
 * The milliseconds that are left of the buyer's admission: 0 without one, and null if the room does not answer.
 * @type {(visit: Visit, room: string, performance: string) => Promise<number | null>}
 */
async function readTimeLeft({ shop, buyer }, room, performance) {
  try {
    const entrant = await shop.api.waitingRooms.takeTurn({ name: room, buyerId: buyer, performance }, { timeoutMs: TURN_MS_MAX });
    const { seconds = 0n, nanos = 0 } = entrant.remaining ?? {};
    return entrant.state === Entrant_State.ADMITTED && entrant.performance === performance ? Number(seconds) * 1000 + nanos / 1e6 : 0;
  } catch (error) {
    if (!(error instanceof EarlybirdError)) throw error;
    return error.reason === "ENTRANT_NOT_FOUND" ? 0 : null;
  }
}

/**
 * Whether the buyer needs the seat map without an admission: to pay, to follow a waitlist, or for an allotment that opens before the phase.
 * @type {(visit: Visit, performance: Performance, phase: Phase, grade: string) => Promise<boolean>}
 */
async function needsSeatMap({ shop, buyer }, { name, allotments }, phase, grade) {
  if (!hasCome(phase.openTime) && allotments.some(({ grades, openTime }) => grades.includes(grade) && hasCome(openTime))) return true;
  const request = { parent: name, buyerId: buyer };
  const [{ holds }, { entries }] = await Promise.all([shop.api.seating.listHolds(request), shop.api.waitlist.listWaitlistEntries(request)]);
  return holds.length + entries.length > 0;
}

/**
 * `timeLeftMs` is null if the buyer's phase has no room, or if the room does not answer.
 * @type {(visit: Visit, performance: Performance, grade: string) => Promise<{ mustQueue: boolean, timeLeftMs: number | null }>}
 */
export async function findTurn(visit, performance, grade) {
  const phase = findPhase(performance, grade);
  if (!phase?.waitingRoom) return { mustQueue: false, timeLeftMs: null };
  const timeLeftMs = await readTimeLeft(visit, phase.waitingRoom, performance.name);
  return { mustQueue: timeLeftMs === 0 && !(await needsSeatMap(visit, performance, phase, grade)), timeLeftMs };
}

/**
 * The seat map's page asks again when its countdown ends, because a pause extends an admission.
 * @type {(visit: Visit, name: string) => Promise<Answer>}
 */
export async function sendTimeLeft(visit, name) {
  const performance = await visit.shop.api.catalog.getPerformance({ name });
  const { timeLeftMs } = await findTurn(visit, performance, (await findAccess(visit, performance)).grade);
  return { type: "application/json", body: JSON.stringify({ timeLeftMs }) };
}

/** @type {(visit: Visit, name: string) => Promise<Answer>} */
export async function showWaitingRoom(visit, name) {
  const { shop, words, buyer, form } = visit;
  const performance = await shop.api.catalog.getPerformance({ name });
  const { code, grade, failure = form.get("failure"), cookies } = await findAccess(visit, performance);
  const room = findPhase(performance, grade)?.waitingRoom;
  if (!room) return goTo(`/${name}`);
  const { token } = await createToken(visit, name);
  const isPresale = performance.phases.some(({ grades, closeTime }) => grades.length > 0 && !hasCome(closeTime));
  const body = layout(visit, {
    title: `${words.waitingRoom}: ${performance.displayName}`,
    script: html`<script type="module" src="/queue.js"></script><script type="module" src="/earlybird-waiting-room.js"></script>`,
    body: html`<h1 class="spoken">${words.waitingRoom}</h1>
      ${takesCodes(performance) && accessCode(words, { performance, code, failure, isPresale })}
      <earlybird-waiting-room server="${shop.browsers}" room="${room}" performance="${name}" buyer="${buyer}" token="${token}"
        time-zone="${words.timeZone}" ${code && html`access-code="${code}"`}></earlybird-waiting-room>`,
  });
  return { body, cookies };
}
