// The door list as a CSV file: one row for each valid ticket, by seat. It has no codes, so a copy admits no one.

import { isStanding } from "../../hall/standing";
import { api } from "../api/client";
import { readList } from "../api/reads";
import type { Door } from "./door";
import { downloadCsv } from "../ui/download";
import { shorten } from "../text/format";
import { doorWords as text } from "./words";
import { TICKETS_PAGE } from "./ticket-search";

export async function downloadDoorList({ hall, performance }: Door): Promise<void> {
  const request = { parent: performance.name, pageSize: TICKETS_PAGE, withoutCodes: true, withNames: true };
  const tickets = await readList(api.tickets.listTickets, request, "tickets");
  const rows = tickets.map(
    ({ seat, entryNumber, ticketType, buyerId, order, reference, presence, buyerName, bookingReference }) => [
      hall.blocks[hall.block[seat]].name,
      ...(isStanding(hall, seat) ? ["", "", entryNumber] : [hall.row[seat], hall.number[seat], ""]),
      ticketType,
      buyerId,
      shorten(order),
      reference,
      text.presence[presence],
      buyerName,
      bookingReference,
    ],
  );
  downloadCsv(`door-list-${shorten(performance.name)}.csv`, [text.columns, ...rows]);
}
