// The tickets of an order: their page, and their calendar file.

import { Code, EarlybirdError } from "@earlybird/sdk";
import { writeCalendarFile } from "./calendar-file.mjs";
import { readOrder } from "./lookups.mjs";
import { ticketsPage } from "./ticket-pages.mjs";

/**
 * @import { Performance } from "@earlybird/sdk"
 * @import { Answer, Shop, Visit } from "./visit.mjs"
 */

/**
 * An order of this buyer, with its valid tickets.
 * @param {Visit} visit
 * @param {string} name
 */
async function readTickets(visit, name) {
  const found = await readOrder(visit, name);
  const listed = await visit.shop.api.tickets.listTickets.all({ parent: name, buyerId: visit.buyer }).toArray();
  // The node does not withhold codes from a cashier, and the shop's token may have that role.
  return { found, tickets: listed.map(ticket => (ticket.revealTime ? { ...ticket, code: "" } : ticket)) };
}

/**
 * The running time of the performance's show, or 0. A performance does not name its show, so the search finds it by the start time.
 * @type {(shop: Shop, performance: Performance, startS: bigint) => Promise<number>}
 */
async function readRunningTimeS({ api }, { name }, startS) {
  const shows = await api.shows.searchShows.all({ fromTime: { seconds: startS }, toTime: { seconds: startS + 1n }, pageSize: 100 }).toArray();
  return Number(shows.find(show => show.dates.some(date => date.performance === name))?.runningTime?.seconds ?? 0);
}

/** @type {(visit: Visit, name: string) => Promise<Answer>} */
export async function showTickets(visit, name) {
  const { found, tickets } = await readTickets(visit, name);
  return { body: ticketsPage(visit, found, tickets) };
}

/** @type {(visit: Visit, name: string) => Promise<Answer>} */
export async function sendCalendarFile(visit, name) {
  const { found, tickets } = await readTickets(visit, name);
  const { performance } = found;
  if (!tickets.length || !performance.startTime) throw new EarlybirdError("the order has no ticket with a date", { code: Code.NotFound });
  const startS = performance.startTime.seconds;
  const runningTimeS = await readRunningTimeS(visit.shop, performance, startS);
  return {
    type: "text/calendar; charset=utf-8",
    // An id has only letters, digits and hyphens, unlike the name for people.
    headers: { "content-disposition": `attachment; filename="${performance.name.split("/")[1]}.ics"` },
    body: writeCalendarFile(visit, found, tickets, { startS: Number(startS), runningTimeS }),
  };
}
