// The tax of a period by rate.

import type { JSX } from "preact";
import type { CashUp } from "../../../api/earlybird/v1/box_office_pb.js";
import type { ReportTax } from "../../../api/earlybird/v1/payments_pb.js";
import type { Cell, SheetRow, SheetTable } from "./cells";
import { PeriodReport, readCashUp } from "./period-report";
import { type Days, findMonths } from "./periods";
import { words } from "./words";

export function nameRate({ rate, basisPoints, basisPointTenths }: ReportTax): string {
  return basisPoints === undefined ? words.noTaxRecorded : `${rate} (${(basisPoints * 10 + basisPointTenths) / 1000}%)`;
}

/** Tax that was not recorded is unknown, and not zero. */
const toTaxCell = (tax: ReportTax, minor: bigint): Cell => (tax.soldTaxMinor === undefined ? "" : { minor });

/** The sales after refunds, and the tax in them. */
export const listKept = (tax: ReportTax): Cell[] => [
  { minor: tax.soldMinor - tax.refundedMinor },
  toTaxCell(tax, (tax.soldTaxMinor ?? 0n) - (tax.refundedTaxMinor ?? 0n)),
];

const toRow = (name: string, tax: ReportTax): SheetRow => ({
  currency: tax.currencyCode,
  cells: [
    name,
    { minor: tax.soldMinor },
    toTaxCell(tax, tax.soldTaxMinor ?? 0n),
    { minor: tax.refundedMinor },
    toTaxCell(tax, tax.refundedTaxMinor ?? 0n),
    ...listKept(tax),
  ],
});

const tabulate = ({ taxes, taxTotals }: CashUp): SheetTable[] => [
  {
    title: words.byRate,
    names: [words.taxRate],
    figures: [words.taken, words.taxInSales, words.refunded, words.taxInRefunds, words.withTax, words.taxIncluded],
    rows: taxes.map(tax => toRow(nameRate(tax), tax)),
    totals: taxTotals.map(total => toRow(words.total, total)),
  },
];

const listPeriods = (today: string): [string, Days][] => [
  [words.lastMonth, findMonths(today, 1, 1)],
  [words.thisMonth, findMonths(today, 1, 0)],
  [words.lastQuarter, findMonths(today, 3, 1)],
  [words.thisQuarter, findMonths(today, 3, 0)],
  [words.lastYear, findMonths(today, 12, 1)],
  [words.thisYear, findMonths(today, 12, 0)],
];

export const TaxPage = (): JSX.Element => (
  <PeriodReport
    title={words.tax}
    hint={words.taxHint}
    name="tax"
    listPeriods={listPeriods}
    read={readCashUp(tabulate)}
  />
);
