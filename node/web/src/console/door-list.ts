// The door list as a CSV file: one row for each valid ticket, by seat. It has no codes, so a copy admits no one.

import { IssuedTicket_Presence as Presence } from "../../api/earlybird/v1/tickets_pb.js";
import { readPages } from "../element/api";
import { isStanding } from "../hall/standing";
import type { DoorContext } from "./door-context";
import { downloadCsv } from "./download";
import { doorWords as text, shorten } from "./format";
import { CALL } from "./sender";
import { TICKETS_PAGE } from "./ticket-search";

export async function downloadDoorList({ api, sale: { hall, performance } }: DoorContext): Promise<void> {
  const tickets = await readPages(pageToken => api.tickets.listTickets({ parent: performance.name, pageSize: TICKETS_PAGE, pageToken, withoutCodes: true, withNames: true }, CALL), page => page.tickets);
  const rows = tickets.map(({ seat, entryNumber, ticketType, buyerId, order, reference, presence, buyerName, bookingReference }) => [
    hall.blocks[hall.block[seat]].name, ...(isStanding(hall, seat) ? ["", "", entryNumber] : [hall.row[seat], hall.number[seat], ""]),
    ticketType, buyerId, shorten(order), reference, text.presence[Presence[presence]], buyerName, bookingReference,
  ]);
  downloadCsv(`door-list-${shorten(performance.name)}.csv`, [text.columns, ...rows]);
}
