// Saves a file that the page has made.

import Papa from "papaparse";
import { h } from "../element/dom";

/** Without it, Excel reads the file in the system's code page. */
const BYTE_ORDER_MARK = "\ufeff";
/** Cells that a spreadsheet may run. The library's own pattern misses those with a line break. */
const FORMULA = /^(\s*[=+\-@]|[\t\r])/;
/** The browser has started the download by then. */
const KEEP_MS = 60_000;

export function download(name: string, content: string, type: string): void {
  const href = URL.createObjectURL(new Blob([content], { type: `${type};charset=utf-8` }));
  h("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEEP_MS);
}

export function downloadCsv(name: string, rows: unknown[][]): void {
  download(name, `${BYTE_ORDER_MARK}${Papa.unparse(rows, { escapeFormulae: FORMULA })}\r\n`, "text/csv");
}
