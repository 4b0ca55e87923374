// Shows tickets with their QR codes over the page. While the sheet is open, the browser prints only the tickets.

import { type JSX, render } from "preact";
import type { Seller } from "../../../api/earlybird/v1/sellers_pb.js";
import type { IssuedTicket } from "../../../api/earlybird/v1/tickets_pb.js";
import { isStanding } from "../../hall/standing";
import type { Hall } from "../../hall/types";
import { api } from "../api/client";
import { findOrganiser } from "../api/ids";
import { Refusal } from "../api/problem";
import { queryClient, readDate, type ShowingDate } from "../api/queries";
import { hallQuery } from "../live/hall-data";
import { day, joinFacts, money } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Figure } from "../ui/page";
import { QrCode } from "./qr-code";
import { doorWords as text } from "./words";
import "./door.css";

interface Sheet {
  date: ShowingDate;
  hall: Hall;
  seller: Seller;
  tickets: IssuedTicket[];
}

/** Opens the valid tickets of an order, and the browser's print dialog. `order` is its name. */
export function PrintTickets({ order }: { order: string }): JSX.Element {
  return (
    <Action label={text.printTickets} isRead run={() => showTickets(order)} onDone={isOpen => isOpen && print()} />
  );
}

/** Opens the valid tickets of an order, or the one for a seat. Returns false if a sheet or another page is open by then. */
export async function showTickets(order: string, seat?: number): Promise<boolean> {
  const page = location.hash;
  const [listed, seller, date] = await Promise.all([
    // An order has at most 100 seats, so one page has them all.
    api.tickets.listTickets({ parent: order, withNames: true, withPrices: true }),
    api.catalog.getSeller({ organiser: findOrganiser(order), asShown: true }),
    readDate(order.split("/orders/")[0]),
  ]);
  const tickets = listed.tickets.filter(ticket => seat === undefined || ticket.seat === seat);
  if (!tickets.length) throw new Refusal(text.noTickets);
  const { hall } = await queryClient.fetchQuery(hallQuery(date.venue.name));
  if (location.hash !== page || document.querySelector(".ticket-sheet")) return false;
  openSheet({ date, hall, seller, tickets });
  return true;
}

/** The sheet stands beside the frame. A modal `<dialog>` would be outside the flow that printing breaks into pages. */
function openSheet(sheet: Sheet): void {
  const root = document.body.appendChild(Object.assign(document.createElement("div"), { className: "ticket-sheet" }));
  const frame = document.querySelector(".frame");
  const opener = document.activeElement;
  const listening = new AbortController();
  const close = (): void => {
    listening.abort();
    render(null, root);
    root.remove();
    frame?.removeAttribute("inert");
    (opener instanceof HTMLElement && opener.isConnected && opener !== document.body
      ? opener
      : document.querySelector("main")
    )?.focus({ preventScroll: true });
  };
  const readKey = (event: KeyboardEvent): void => {
    // The page behind has keys of its own.
    event.stopPropagation();
    if (event.key === "Escape") close();
  };
  addEventListener("keydown", readKey, { signal: listening.signal, capture: true });
  addEventListener("hashchange", close, { signal: listening.signal });
  frame?.setAttribute("inert", "");
  render(
    <section role="dialog" aria-modal="true" aria-label={text.tickets}>
      <div class="acts">
        <Button kind="main" onPress={() => print()}>
          {text.print}
        </Button>
        <Button data-focus onPress={close}>
          {text.close}
        </Button>
      </div>
      {sheet.tickets.map(ticket => (
        <Ticket key={ticket.seat} {...sheet} ticket={ticket} />
      ))}
    </section>,
    root,
  );
  root.querySelector<HTMLElement>("[data-focus]")?.focus();
}

function Ticket({
  date: { performance, venue, timeZone },
  hall,
  seller,
  ticket,
}: Sheet & { ticket: IssuedTicket }): JSX.Element {
  const { seat, paidMinor, entryNumber, ticketType, code, buyerName, bookingReference } = ticket;
  const place = [
    [text.block, hall.blocks[hall.block[seat]].name],
    ...(isStanding(hall, seat)
      ? [[text.entryNumber, String(entryNumber)]]
      : [
          [text.row, hall.row[seat]],
          [text.seat, hall.number[seat]],
        ]),
  ];
  const note = performance.seatNotes.find(({ seats }) => seats.includes(seat));
  return (
    <article class="ticket" style={{ "--seller": seller.colour || "#17161d" }}>
      <div>
        <p>
          <b>{seller.displayName}</b>
        </p>
        <h2>{performance.displayName}</h2>
        <p>{joinFacts([day(performance.startTime, timeZone), venue.displayName, ...venue.address.split("\n")])}</p>
        <dl>
          {place.map(([name, value]) => (
            <Figure key={name} name={name}>
              {value}
            </Figure>
          ))}
        </dl>
        {note && <p dir="auto">{note.text}</p>}
        <p>{joinFacts([ticketType, money(paidMinor, performance.currencyCode), buyerName, bookingReference])}</p>
      </div>
      <QrCode text={code} label={text.codeOf(place.map(([, value]) => value).join(" "))} />
    </article>
  );
}
