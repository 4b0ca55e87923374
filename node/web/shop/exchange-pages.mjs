// The pages of an exchange.

import { randomUUID } from "node:crypto";
import { html } from "./html.mjs";
import { countExchangesLeft, layout, MAP_SCRIPTS, notice, seatMap, tickets, title } from "./pages.mjs";

/**
 * @import { SeatCharge } from "@earlybird/sdk"
 * @import { FoundOrder } from "./lookups.mjs"
 * @import { Visit } from "./visit.mjs"
 */

/** @type {(found: FoundOrder, seats: number[]) => SeatCharge[]} */
const findCharges = ({ order }, seats) => seats.flatMap(seat => order.charges.findLast(charge => charge.seat === seat) ?? []);

/** @type {(name: string, value: string) => object} */
const hidden = (name, value) => html`<input type="hidden" name="${name}" value="${value}">`;

/** @type {(visit: Visit, found: FoundOrder, lacksSeats: boolean) => object} */
export function chooseTickets(visit, found, lacksSeats) {
  const { words } = visit;
  const { order, performance } = found;
  const mark = (/** @type {SeatCharge} */ { seat }) => html`<label><input type="checkbox" name="old" value="${seat}" checked>${words.exchangeTicket}</label>`;
  return layout(visit, {
    title: words.exchange,
    body: html`
      <h1>${words.exchange}</h1>${title(words, found)}
      ${lacksSeats && notice(words, "EXCHANGE_NONE")}
      <p>${words.exchangeRule} ${words.exchangesLeft(countExchangesLeft(order, performance))}</p>
      <form action="/exchange/${order.name}">
        ${hidden("chosen", "1")}${tickets(words, found, findCharges(found, order.seatsLeft), mark)}
        <button class="main">${words.pickSeats}</button>
      </form>
      <p><a href="/${order.name}">${words.keepSeats}</a></p>`,
  });
}

/** @type {(visit: Visit, found: FoundOrder, oldSeats: number[], session: { buyer: string, server: string, token: string, lastsS: number, code: string }) => object} */
export function pickSeats(visit, found, oldSeats, session) {
  const { words, form } = visit;
  const { order, performance } = found;
  const charges = findCharges(found, oldSeats);
  const categories = [...new Set(charges.map(({ category }) => category))].join(", ");
  // A seat of an allotment may be exchanged within that allotment.
  const allotment = charges.find(charge => charge.allotment)?.allotment;
  return layout(visit, {
    title: words.pickSeats,
    isWide: true,
    script: html`${MAP_SCRIPTS}<script type="module" src="/exchange.js"></script>`,
    body: html`<main class="seats picking"><h1 class="spoken">${words.pickSeats}</h1>
      ${seatMap(words, { ...session, performance }, html`mode="pick" pick-max="${oldSeats.length}" ${allotment && html`allotment="${allotment}"`}`, notice(words, form.get("failure")))}
      <form id="exchange" action="/exchange/${order.name}">
        ${hidden("old", oldSeats.join(" "))}${hidden("new", "")}
        <p>${words.pickCount(oldSeats.length, categories)} <a href="/${order.name}">${words.keepSeats}</a></p>
        <button class="main" disabled>${words.proceed}</button>
      </form></main>`,
  });
}

/** @type {(visit: Visit, found: FoundOrder, oldSeats: number[], newSeats: number[]) => object} */
export function confirm(visit, found, oldSeats, newSeats) {
  const { words } = visit;
  const { order, performance, venue } = found;
  const charges = findCharges(found, oldSeats);
  const moved = charges.map((charge, index) => ({ ...charge, seat: newSeats[index], category: venue.seats[newSeats[index]].category }));
  return layout(visit, {
    title: words.askExchange,
    body: html`
      <h1>${words.askExchange}</h1>${title(words, found)}
      <section class="swap"><h2>${words.oldSeats}</h2>${tickets(words, found, charges)}</section>
      <section class="swap"><h2>${words.newSeats}</h2>${tickets(words, found, moved)}</section>
      <p>${words.exchangeNote} ${words.exchangesLeft(countExchangesLeft(order, performance))}</p>
      <form method="post" action="/exchange/${order.name}">
        ${hidden("request", randomUUID())}${hidden("old", oldSeats.join(" "))}${hidden("new", newSeats.join(" "))}
        <button class="main">${words.confirmExchange}</button>
      </form>
      <p><a href="/${order.name}">${words.keepSeats}</a></p>`,
  });
}
