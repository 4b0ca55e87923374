// The takings of a period over all performances, by day, cashier and channel.

import type { JSX } from "preact";
import type { CashUp, CashUpLine } from "../../../api/earlybird/v1/box_office_pb.js";
import { nameChannel, shorten } from "../text/format";
import { type Cell, NO_SUMS, type SheetRow, type SheetTable } from "./cells";
import { tabulateOwedByChannel } from "./owed";
import { PeriodReport, readCashUp } from "./period-report";
import { type Days, findDay, findMonths, showDay } from "./periods";
import { words } from "./words";

const FIGURES = [words.ticketsSold, words.returned, words.taken, words.refunded, words.net];

const toRow = (names: Cell[], { currencyCode, sums = NO_SUMS }: CashUpLine): SheetRow => ({
  currency: currencyCode,
  cells: [
    ...[...names, sums.seatsSold, sums.seatsReturned],
    ...[sums.keptMinor + sums.refundedMinor, sums.refundedMinor, sums.keptMinor].map(minor => ({ minor })),
  ],
});

export const nameLine = (line: CashUpLine): string =>
  line.paidOutside ? words.paidOutside : nameChannel(line.channel);

function toCashierRow(line: CashUpLine): SheetRow {
  const day = { shown: showDay(line.day), written: line.day };
  const cashier = line.cashierName || { shown: shorten(line.cashier), written: line.cashier };
  return toRow([day, cashier, nameLine(line)], line);
}

const tabulate = ({ lines, channelTotals, totals, owed }: CashUp): SheetTable[] => [
  {
    title: words.byChannel,
    names: [words.channel],
    figures: FIGURES,
    rows: channelTotals.map(line => toRow([nameLine(line)], line)),
    totals: totals.map(line => toRow([words.total], line)),
  },
  ...tabulateOwedByChannel(owed),
  {
    title: words.byCashier,
    names: [words.day, words.cashier, words.channel],
    figures: FIGURES,
    rows: lines.map(toCashierRow),
  },
];

const listPeriods = (today: string): [string, Days][] => [
  [words.today, findDay(today, 0)],
  [words.yesterday, findDay(today, 1)],
  [words.thisMonth, findMonths(today, 1, 0)],
  [words.lastMonth, findMonths(today, 1, 1)],
];

export const CashUpPage = (): JSX.Element => (
  <PeriodReport
    title={words.cashUp}
    hint={words.cashUpHint}
    name="cash-up"
    listPeriods={listPeriods}
    read={readCashUp(tabulate)}
  />
);
