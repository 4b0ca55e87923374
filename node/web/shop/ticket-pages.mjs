// The page that a buyer shows at the door, on a phone or on paper.

import { IssuedTicket_Presence } from "@earlybird/sdk";
import { renderSVG } from "uqr";
import { html, trustMarkup } from "./html.mjs";
import { layout, namePlace, nameType, title } from "./pages.mjs";
import { formatTime } from "./words.mjs";

/**
 * @import { IssuedTicket } from "@earlybird/sdk"
 * @import { FoundOrder } from "./lookups.mjs"
 * @import { Visit, Words } from "./visit.mjs"
 */

/** The white margin that the QR standard requires. */
const QUIET_ZONE_MODULES = 4;

/**
 * The library encodes Base32 in the alphanumeric mode, which gives 41 × 41 modules instead of the 49 × 49 of bytes.
 * @type {(words: Words, code: string) => object}
 */
const drawCode = (words, code) =>
  html`<div class="ticket-qr" role="img" aria-label="${words.qrCode}">${trustMarkup(renderSVG(code, { ecc: "M", border: QUIET_ZONE_MODULES, pixelSize: 1 }))}</div>`;

/**
 * Each ticket has all facts, so that it can be cut out or photographed alone. A used one keeps its code, for the exit scan.
 * @type {(words: Words, found: FoundOrder, ticket: IssuedTicket, position: string | false) => object}
 */
function drawTicket(words, found, { seat, ticketType, code, revealTime, presence }, position) {
  const { order, venue, ranks } = found;
  const category = order.charges.findLast(charge => charge.seat === seat)?.category ?? venue.seats[seat].category;
  const use = presence === IssuedTicket_Presence.INSIDE ? words.used : presence === IssuedTicket_Presence.EXITED && words.exited;
  return html`
    <li class="pass price-${ranks.get(category)}">
      <div class="facts">
        ${title(words, found)}
        <dl>${namePlace(words, venue.seats[seat]).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
        <p><b>${category}, ${nameType(words, ticketType)}</b> <small>${words.order(order.name.split("/").at(-1))}${position && ` · ${position}`}</small></p>
      </div>
      <div class="stub">
        ${use && html`<p class="used">${use}</p>`}
        ${code ? drawCode(words, code) : html`<p class="withheld">${words.withheld} <b>${formatTime(revealTime, words, venue)}</b></p>`}
      </div>
    </li>`;
}

/** @type {(visit: Visit, found: FoundOrder, tickets: IssuedTicket[]) => object} */
export function ticketsPage(visit, found, tickets) {
  const { words } = visit;
  const { order, performance, venue } = found;
  const heading = words.yourTickets(tickets.length);
  const back = html`<p><a href="/${order.name}">${words.toOrder}</a></p>`;
  if (!tickets.length) {
    const cause = performance.cancellation ? words.failures.PERFORMANCE_CANCELLED : words.noTicketsNote;
    return layout(visit, { title: words.noTickets, body: html`<h1>${words.noTickets}</h1>${title(words, found)}<p>${cause}</p>${back}` });
  }
  const hasCodes = tickets.some(({ code }) => code);
  return layout(visit, {
    title: `${heading}: ${performance.displayName}`,
    script: html`<script type="module" src="/print.js"></script>`,
    body: html`
      <h1>${heading}</h1>
      <ul class="passes">${tickets.map((ticket, index) => drawTicket(words, found, ticket, tickets.length > 1 && words.position(index + 1, tickets.length)))}</ul>
      <p>${hasCodes ? words.doorNote : words.withheldNote} ${tickets.some(({ seat }) => venue.seats[seat].standing) && words.entryNote}</p>
      <div class="actions">
        ${performance.startTime && html`<a class="button" href="/calendar/${order.name}">${words.addToCalendar}</a>`}
        ${hasCodes && html`<button id="print" hidden>${words.print}</button>`}
      </div>
      ${back}`,
  });
}
