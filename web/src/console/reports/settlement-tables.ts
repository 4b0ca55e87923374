// Reads the settlement of one date or of a whole show.

import type { SalesSums, Settlement } from "../../../api/earlybird/v1/payments_pb.js";
import { api } from "../api/client";
import type { ShowingDate } from "../api/queries";
import { callForEach } from "../api/batches";
import { day } from "../text/format";
import { type Cell, NO_SUMS, type SheetRow, type SheetTable } from "./cells";
import type { Report } from "./sheet";
import { listKept, nameRate } from "./tax";
import { words } from "./words";

/** The sheet has no attendance, because only a performance's owner node knows it. */
async function addAttendance(dates: Settlement[], totals: Settlement[]): Promise<void> {
  const unread = dates.filter(date => date.lines.length);
  await callForEach(unread, async date => {
    const { inside, exited } = await api.checkIns.getDoorStatus({ performance: date.performance });
    date.attendance = inside + exited;
    for (const total of totals) if (total.currencyCode === date.currencyCode) total.attendance += date.attendance;
  });
}

function tabulateHouse(dates: ShowingDate[], settlements: Settlement[], totals: Settlement[]): SheetTable {
  const toRow = (name: string, { capacity, paidTickets, complimentaryTickets, attendance }: Settlement): SheetRow => ({
    currency: "",
    cells: [name, capacity, paidTickets, complimentaryTickets, attendance],
  });
  const nameDate = ({ performance: { startTime, cancellation }, timeZone }: ShowingDate): string =>
    (day(startTime, timeZone) || words.noStart) + (cancellation ? ` (${words.cancelled})` : "");
  const nameTotal = ({ currencyCode }: Settlement): string =>
    totals.length > 1 ? `${words.total} (${currencyCode})` : words.total;
  return {
    title: words.house,
    names: [words.date],
    figures: [words.capacity, words.paidTickets, words.complimentary, words.attendance],
    rows: dates.flatMap(date =>
      settlements.filter(each => each.performance === date.performance.name).map(each => toRow(nameDate(date), each)),
    ),
    totals: dates.length > 1 ? totals.map(total => toRow(nameTotal(total), total)) : [],
  };
}

function tabulateTickets(totals: Settlement[]): SheetTable {
  const toRow = (names: Cell[], currency: string, sums: SalesSums = NO_SUMS): SheetRow => {
    const { priceMinor, feeMinor, discountMinor, refundedMinor, refundFeeMinor, keptMinor } = sums;
    const amounts = [priceMinor, feeMinor, discountMinor, refundedMinor, refundFeeMinor, keptMinor];
    return { currency, cells: [...names, sums.seatsSold, sums.seatsReturned, ...amounts.map(minor => ({ minor }))] };
  };
  return {
    title: words.tickets,
    names: [words.category, words.ticketType],
    figures: [
      ...[words.price, words.ticketsSold, words.returned, words.faceValue, words.bookingFees],
      ...[words.discounts, words.refunded, words.refundFees, words.net],
    ],
    rows: totals.flatMap(({ lines, currencyCode }) =>
      lines.map(({ category, complimentary, ticketType, unitPriceMinor, sums }) => {
        const type = complimentary ? words.complimentary : ticketType || words.standard;
        return toRow([category, type, { minor: unitPriceMinor }], currencyCode, sums);
      }),
    ),
    totals: totals.map(({ currencyCode, total }) => toRow([words.total, "", ""], currencyCode, total)),
  };
}

/** No table if no order has recorded a tax. */
function tabulateTax(totals: Settlement[]): SheetTable[] {
  const taxes = totals.flatMap(total => total.taxes);
  if (taxes.every(tax => tax.basisPoints === undefined)) return [];
  const rows = taxes.map(tax => ({ currency: tax.currencyCode, cells: [nameRate(tax), ...listKept(tax)] }));
  return [{ title: words.tax, names: [words.taxRate], figures: [words.withTax, words.taxIncluded], rows }];
}

/** `name` is that of a performance or a show, and `dates` are in their order. */
export async function readSettlement(name: string, dates: ShowingDate[]): Promise<Report> {
  const { dates: settlements, totals } = await api.payments.getSettlementSheet({ name }, { timeoutMs: 60_000 });
  await addAttendance(settlements, totals);
  return {
    tables: [tabulateHouse(dates, settlements, totals), tabulateTickets(totals), ...tabulateTax(totals)],
    damagedOrders: totals.flatMap(total => total.damagedOrders),
  };
}
