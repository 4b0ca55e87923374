// Reads the settlement of one date, of a whole show or of a month.

import type { ReportTax, SalesSums, Settlement, SettlementSheet } from "../../../api/earlybird/v1/payments_pb.js";
import { api } from "../api/client";
import { BROWSER_ZONE, day, joinFacts } from "../text/format";
import { type Cell, NO_SUMS, type SheetRow, type SheetTable } from "./cells";
import type { Report } from "./sheet";
import { listKept, nameRate } from "./tax";
import { words } from "./words";

/** The name of a performance or a show, or a month such as 2027-05. */
export type Settled = { name: string } | { month: string };

export const readSheet = (settled: Settled): Promise<SettlementSheet> =>
  api.payments.getSettlementSheet(settled, { timeoutMs: 60_000 });

function tabulateHouse({ dates, totals }: SettlementSheet, hasTitles: boolean): SheetTable {
  const toRow = (name: string, house: Settlement): SheetRow => ({
    currency: "",
    cells: [
      ...[name, house.capacity, house.paidTickets, house.complimentaryTickets, house.attendance],
      ...[house.blockedSeats, house.sellableCapacity],
    ],
  });
  const nameDate = ({ displayName, startTime, timeZone, cancelled }: Settlement): string =>
    joinFacts([hasTitles && displayName, day(startTime, timeZone) || words.noStart]) +
    (cancelled ? ` (${words.cancelled})` : "");
  const nameTotal = ({ currencyCode }: Settlement): string =>
    totals.length > 1 ? `${words.total} (${currencyCode})` : words.total;
  return {
    title: words.house,
    names: [words.date],
    figures: [
      ...[words.capacity, words.paidTickets, words.complimentary, words.attendance],
      ...[words.blockedSeats, words.sellableSeats],
    ],
    rows: dates.map(date => toRow(nameDate(date), date)),
    totals: dates.length > 1 ? totals.map(total => toRow(nameTotal(total), total)) : [],
  };
}

function tabulateTickets(totals: Settlement[]): SheetTable {
  const toRow = (names: Cell[], currency: string, owedMinor: bigint, sums: SalesSums = NO_SUMS): SheetRow => {
    const { priceMinor, feeMinor, discountMinor, refundedMinor, refundFeeMinor, keptMinor } = sums;
    const amounts = [priceMinor, feeMinor, discountMinor, refundedMinor, refundFeeMinor, keptMinor, owedMinor];
    return { currency, cells: [...names, sums.seatsSold, sums.seatsReturned, ...amounts.map(minor => ({ minor }))] };
  };
  return {
    title: words.tickets,
    names: [words.category, words.ticketType],
    figures: [
      ...[words.price, words.ticketsSold, words.returned, words.faceValue, words.bookingFees],
      ...[words.discounts, words.refunded, words.refundFees, words.net, words.ofThatOwed],
    ],
    rows: totals.flatMap(({ lines, currencyCode }) =>
      lines.map(({ category, complimentary, ticketType, unitPriceMinor, owedMinor, sums }) => {
        const type = complimentary ? words.complimentary : ticketType || words.standard;
        return toRow([category, type, { minor: unitPriceMinor }], currencyCode, owedMinor, sums);
      }),
    ),
    totals: totals.map(all => toRow([words.total, "", ""], all.currencyCode, all.owedMinor, all.total)),
  };
}

/** No table if no order has recorded a tax. */
function tabulateTax(totals: Settlement[]): SheetTable[] {
  const taxes = totals.flatMap(total => total.taxes);
  if (taxes.every(tax => tax.basisPoints === undefined)) return [];
  const toRow = (name: string, tax: ReportTax): SheetRow => ({
    currency: tax.currencyCode,
    cells: [name, ...listKept(tax)],
  });
  return [
    {
      title: words.tax,
      names: [words.taxRate],
      figures: [words.withTax, words.taxIncluded],
      rows: taxes.map(tax => toRow(nameRate(tax), tax)),
      totals: totals.flatMap(({ taxTotal }) => (taxTotal ? [toRow(words.total, taxTotal)] : [])),
    },
  ];
}

export async function readSettlement(settled: Settled): Promise<Report> {
  const sheet = await readSheet(settled);
  const { dates, totals } = sheet;
  return {
    tables: [tabulateHouse(sheet, "month" in settled), tabulateTickets(totals), ...tabulateTax(totals)],
    damagedOrders: totals.flatMap(total => total.damagedOrders),
    timeZone: dates[0]?.timeZone || BROWSER_ZONE,
  };
}
