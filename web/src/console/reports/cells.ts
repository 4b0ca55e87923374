// The tables of a report, whose cells have one form for people and one for spreadsheets.

import { create } from "@bufbuild/protobuf";
import { type SalesSums, SalesSumsSchema } from "../../../api/earlybird/v1/payments_pb.js";
import { formatAmount } from "../../money.mjs";
import { alignedMoney, count } from "../text/format";
import { words } from "./words";

/** A text, a count, an amount, or a text that a file has in another form. */
export type Cell = string | number | bigint | { minor: bigint } | { shown: string; written: string };

export interface SheetRow {
  /** Of the row's amounts; empty if it has none. */
  currency: string;
  cells: Cell[];
}

export interface SheetTable {
  title: string;
  /** The heads of the first columns, which have texts. */
  names: string[];
  /** The heads of the columns of numbers. */
  figures: string[];
  rows: SheetRow[];
  totals?: SheetRow[];
}

export const NO_SUMS: SalesSums = create(SalesSumsSchema);

export function showCell(cell: Cell, currency: string): string {
  if (typeof cell !== "object") return typeof cell === "string" ? cell : count(cell);
  return "minor" in cell ? alignedMoney(cell.minor, currency) : cell.shown;
}

function writeCell(cell: Cell, currency: string): unknown {
  if (typeof cell !== "object") return cell;
  // Only strings are escaped, so a negative amount stays a number in a spreadsheet.
  return "minor" in cell ? { toString: () => formatAmount(cell.minor, currency) } : cell.written;
}

/** One table after the other, with an empty line between them. */
export const writeTables = (tables: SheetTable[]): unknown[][] =>
  tables.flatMap(({ names, figures, rows, totals = [] }, index) => [
    ...(index ? [[]] : []),
    [...names, ...figures, words.currency],
    ...[...rows, ...totals].map(({ currency, cells }) => [...cells.map(cell => writeCell(cell, currency)), currency]),
  ]);
