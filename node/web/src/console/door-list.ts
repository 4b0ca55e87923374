// The door list as a CSV file: one row for each valid ticket, by seat. It has no codes, so a copy admits no one.

import Papa from "papaparse";
import { IssuedTicket_Presence as Presence } from "../../api/earlybird/v1/tickets_pb.js";
import { readPages } from "../element/api";
import { h } from "../element/dom";
import { isStanding } from "../hall/standing";
import type { DoorContext } from "./door-context";
import { doorWords as text, shorten } from "./format";
import { CALL } from "./sender";
import { TICKETS_PAGE } from "./ticket-search";

/** Without it, Excel reads the file in the system's code page. */
const BYTE_ORDER_MARK = "\ufeff";
/** Cells that a spreadsheet may run. The library's own pattern misses those with a line break. */
const FORMULA = /^(\s*[=+\-@]|[\t\r])/;
/** The browser has started the download by then. */
const KEEP_MS = 60_000;

export async function downloadDoorList({ api, sale: { hall, performance } }: DoorContext): Promise<void> {
  const tickets = await readPages(pageToken => api.tickets.listTickets({ parent: performance.name, pageSize: TICKETS_PAGE, pageToken, withoutCodes: true }, CALL), page => page.tickets);
  const rows = tickets.map(({ seat, entryNumber, ticketType, buyerId, order, reference, presence }) => [
    hall.blocks[hall.block[seat]].name, ...(isStanding(hall, seat) ? ["", "", entryNumber] : [hall.row[seat], hall.number[seat], ""]),
    ticketType, buyerId, shorten(order), reference, text.presence[Presence[presence]],
  ]);
  const csv = Papa.unparse([text.columns, ...rows], { escapeFormulae: FORMULA });
  const href = URL.createObjectURL(new Blob([BYTE_ORDER_MARK, csv, "\r\n"], { type: "text/csv;charset=utf-8" }));
  h("a", { href, download: `door-list-${shorten(performance.name)}.csv` }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEEP_MS);
}
