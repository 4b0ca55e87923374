// The orders of a settlement as CSV.

import type { Settlement } from "../../../api/earlybird/v1/payments_pb.js";
import { formatAmount } from "../../money.mjs";
import { toLocal, toMs } from "../../time";
import { api } from "../api/client";
import { PAGE } from "../api/queries";
import { readList } from "../api/reads";
import { nameOrderState } from "../orders/order-state";
import { BROWSER_ZONE, nameChannel, shorten } from "../text/format";
import { downloadCsv } from "../ui/download";
import { words } from "./words";

export async function downloadOrders(file: string, dates: Settlement[]): Promise<void> {
  const rows: unknown[][] = [words.orderColumns];
  for (const { performance: parent, startTime, timeZone } of dates) {
    const local = (ms: number): string => (ms ? toLocal(ms, timeZone || BROWSER_ZONE).replace("T", " ") : "");
    const request = { parent, pageSize: PAGE, oldestFirst: true, withNames: true };
    for (const order of await readList(api.orders.listOrders, request, "orders")) {
      rows.push([
        ...[shorten(parent), local(toMs(startTime)), shorten(order.name), order.bookingReference],
        ...[order.buyerName || order.buyerId, local(toMs(order.createTime)), nameChannel(order.channel)],
        ...[nameOrderState(order)?.toLowerCase(), order.seats.length, order.seatsLeft.length],
        ...[order.amountMinor, order.refundedMinor].map(minor => formatAmount(minor, order.currencyCode)),
        ...[order.currencyCode, order.reference],
      ]);
    }
  }
  downloadCsv(file, rows);
}
