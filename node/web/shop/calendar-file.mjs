// An order as an iCalendar file. It has no ticket codes, because calendars are often shared.

import ical from "ical-generator";
import { namePlace } from "./pages.mjs";
import { createUuid } from "./visit.mjs";

/**
 * @import { IssuedTicket } from "@earlybird/sdk"
 * @import { FoundOrder } from "./lookups.mjs"
 * @import { Visit } from "./visit.mjs"
 */

/** @type {(visit: Visit, found: FoundOrder, tickets: IssuedTicket[], time: { startS: number, runningTimeS: number }) => string} */
export function writeCalendarFile({ shop, buyer, words }, { order, performance, venue }, tickets, { startS, runningTimeS }) {
  const url = `${shop.url}/tickets/${order.name}`;
  const places = tickets.map(({ seat }) => namePlace(words, venue.seats[seat]).map(fact => fact.join(" ")).join(", "));
  const event = {
    // With the same id and a higher sequence, a later download replaces the event in the buyer's calendar.
    id: createUuid(`calendar ${buyer} ${order.name}`),
    sequence: Math.max(0, Math.floor(Date.now() / 1000) - Number(order.createTime?.seconds)),
    start: new Date(startS * 1000),
    end: runningTimeS ? new Date((startS + runningTimeS) * 1000) : null,
    summary: performance.displayName,
    location: venue.displayName || null,
    description: [words.order(order.name.split("/").at(-1)), ...places, url].join("\n"),
    url,
  };
  return `${ical({ prodId: { company: "earlybird", product: "shop" }, events: [event] })}\r\n`;
}
