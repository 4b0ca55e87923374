// The tables of a cash-up or a settlement, for the screen, for paper and as CSV.

import { create } from "@bufbuild/protobuf";
import { type SalesSums, SalesSumsSchema } from "../../api/earlybird/v1/payments_pb.js";
import { h } from "../element/dom";
import { formatAmount } from "../money.mjs";
import { downloadCsv } from "./download";
import { count, money, officeWords as text } from "./format";
import { describeTable } from "./table";

/** A text, a count or an amount. */
export type Cell = string | number | bigint | { minor: bigint };

export interface SheetRow {
  /** Of the row's amounts; empty if it has none. */
  currency: string;
  cells: Cell[];
}

export interface SheetTable {
  title: string;
  heads: string[];
  rows: SheetRow[];
  totals: SheetRow[];
}

export const NO_SUMS: SalesSums = create(SalesSumsSchema);

export function describeSheet(tables: SheetTable[], damagedOrders: string[]): HTMLElement[] {
  const describeCell = (cell: Cell, currency: string): HTMLElement =>
    typeof cell === "string" ? h("td", { class: "words" }, cell) : h("td", {}, typeof cell === "object" ? money(cell.minor, currency) : count(cell));
  const describeRow = ({ currency, cells }: SheetRow): HTMLElement => h("tr", {}, cells.map(cell => describeCell(cell, currency)));
  return [
    h("p", { class: "band danger", role: "alert", "data-key": "damaged", hidden: !damagedOrders.length }, damagedOrders.length > 0 && text.damaged(damagedOrders.join(", "))),
    ...tables.map(({ title, heads, rows, totals }) => h("section", { class: "part", "data-key": title },
      h("h2", {}, title), rows.length ? describeTable(title, heads, rows.map(describeRow), totals.map(describeRow)) : h("p", { class: "hint" }, text.nothingSold))),
  ];
}

/** One table after the other, with an empty line between them. */
export function downloadSheet(name: string, tables: SheetTable[]): void {
  // Only strings are escaped, so a negative amount stays a number in a spreadsheet.
  const writeRow = ({ currency, cells }: SheetRow): unknown[] => [...cells.map(cell => (typeof cell === "object" ? { toString: () => formatAmount(cell.minor, currency) } : cell)), currency];
  downloadCsv(name, tables.flatMap(({ heads, rows, totals }, index) => [...(index ? [[]] : []), [...heads, text.currency], ...[...rows, ...totals].map(writeRow)]));
}
