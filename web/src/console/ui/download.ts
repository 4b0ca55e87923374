// Saves a file that the page has made.

import Papa from "papaparse";

/** Without it, Excel reads the file in the system's code page. */
const BYTE_ORDER_MARK = "\ufeff";
/** Cells that a spreadsheet may run. The library's own pattern misses those with a line break. */
const FORMULA = /^(\s*[=+\-@]|[\t\r])/;
/** A spreadsheet that splits at semicolons or tabs ignores the quotes, and starts a cell here. */
const INNER_FORMULA = /[;\t\r\n](?=[\s"]*[=+\-@＝＋－＠])/g;
/** The browser has started the download by then. */
const KEEP_MS = 60_000;

export function download(name: string, content: BlobPart, type: string): void {
  const href = URL.createObjectURL(new Blob([content], { type: `${type};charset=utf-8` }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEEP_MS);
}

export function downloadCsv(name: string, rows: unknown[][]): void {
  const inert = rows.map(row =>
    row.map(cell => (typeof cell === "string" ? cell.replace(INNER_FORMULA, "$&'") : cell)),
  );
  const quotes = (cell: unknown): boolean => /[;\t]/.test(String(cell));
  download(name, `${BYTE_ORDER_MARK}${Papa.unparse(inert, { escapeFormulae: FORMULA, quotes })}\r\n`, "text/csv");
}
