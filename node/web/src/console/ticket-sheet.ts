// Shows tickets with their QR codes over the page. While the sheet is open, the browser prints only the tickets.

import type { Seller } from "../../api/earlybird/v1/sellers_pb.js";
import type { IssuedTicket } from "../../api/earlybird/v1/tickets_pb.js";
import { h } from "../element/dom";
import type { Sale } from "../element/sale";
import { isStanding } from "../hall/standing";
import type { ConsoleApi } from "./api";
import { button } from "./controls";
import { day, doorWords as text, money, shorten, words } from "./format";
import { findOrganiser } from "./ids";
import { drawQrCode } from "./qr-code";
import { CALL } from "./sender";

/** Opens the valid tickets of an order, and the browser's print dialog. */
export async function printOrder(api: ConsoleApi, sale: Sale, order: string): Promise<void> {
  if (await showTickets(api, sale, order)) print();
}

/** Opens the valid tickets of an order, or the one for a seat. Returns false if a sheet or another page is open by then. */
export async function showTickets(api: ConsoleApi, sale: Sale, order: string, seat?: number): Promise<boolean> {
  const page = location.hash;
  // An order has at most 100 seats, so one page has them all.
  const [listed, seller] = await Promise.all([api.tickets.listTickets({ parent: order, withNames: true, withPrices: true }, CALL), api.catalog.getSeller({ organiser: findOrganiser(order), asShown: true }, CALL)]);
  const tickets = listed.tickets.filter(ticket => seat === undefined || ticket.seat === seat);
  if (!tickets.length) throw new Error(text.noTickets);
  return location.hash === page && openTicketSheet(sale, seller, tickets);
}

function openTicketSheet(sale: Sale, seller: Seller, tickets: IssuedTicket[]): boolean {
  if (document.querySelector(".sheet")) return false;
  const [printButton, closeButton] = [button("print-sheet", text.print, { class: "main" }), button("close-sheet", words.close)];
  const sheet = h("section", { class: "sheet", role: "dialog", "aria-modal": "true", "aria-label": text.tickets },
    h("div", { class: "acts" }, printButton, closeButton), tickets.map(ticket => describeTicket(sale, seller, ticket)));
  // A modal `<dialog>` would be in the top layer, outside the flow that printing breaks into pages.
  const behind = [...document.querySelectorAll<HTMLElement>("body > header, body > main")];
  const opener = document.activeElement as HTMLElement | null;
  const listening = new AbortController();
  const close = (): void => {
    listening.abort();
    sheet.remove();
    for (const part of behind) part.inert = false;
    opener?.focus();
  };
  // The second half of the double click that opened the sheet may land on a button.
  printButton.addEventListener("click", event => event.detail < 2 && print());
  closeButton.addEventListener("click", event => event.detail < 2 && close());
  addEventListener("keydown", event => event.key === "Escape" && close(), { signal: listening.signal });
  addEventListener("hashchange", close, { signal: listening.signal });
  for (const part of behind) part.inert = true;
  document.body.append(sheet);
  closeButton.focus();
  return true;
}

function describeTicket({ hall, performance, venue }: Sale, seller: Seller, { seat, paidMinor, entryNumber, ticketType, order, code, buyerName, bookingReference }: IssuedTicket): HTMLElement {
  const place = [
    [text.zone, hall.blocks[hall.block[seat]].name],
    ...(isStanding(hall, seat) ? [[text.entryNumber, String(entryNumber)]] : [[text.row, hall.row[seat]], [text.seat, hall.number[seat]]]),
  ];
  return h("article", { class: "ticket" },
    h("div", {},
      h("h2", {}, performance.displayName), h("p", {}, day(performance.startTime)), h("p", {}, [venue.displayName, seller.displayName].filter(Boolean).join(" · ")),
      h("dl", {}, place.map(([name, value]) => h("div", {}, h("dt", {}, name), h("dd", {}, value)))),
      h("p", {}, [ticketType, money(paidMinor, performance.currencyCode), buyerName, bookingReference, words.order(shorten(order))].filter(Boolean).join(" · "))),
    drawQrCode(code, text.codeOf(place.map(([, value]) => value).join(" "))));
}
