// Turns blocks of rows into a seat list, as `ImportVenue` reads it.

import Papa from "papaparse";

export interface RowBlock {
  zone: string;
  category: string;
  rows: number;
  seatsPerRow: number;
  /** Letters or a number. If empty, the block goes on after the last one of its zone, or starts at A. */
  firstRow: string;
}

export interface StandingBlock {
  zone: string;
  category: string;
  capacity: number;
}

/** 9 is followed by 10, and Z by AA. */
function nextRow(row: string): string {
  if (/^\d+$/.test(row)) return String(Number(row) + 1);
  const [rest, last] = [row.slice(0, -1), row.slice(-1)];
  if (!last) return "A";
  return last === "Z" ? `${nextRow(rest)}A` : rest + String.fromCharCode(last.charCodeAt(0) + 1);
}

export function writeSeatList(blocks: RowBlock[], standing: StandingBlock[]): string {
  const lines: (string | number)[][] = [["zone", "row", "seat", "category", "capacity"]];
  const nextOfZone = new Map<string, string>();
  for (const { zone, category, rows, seatsPerRow, firstRow } of blocks) {
    let row = firstRow.toUpperCase() || (nextOfZone.get(zone) ?? "A");
    for (let made = 0; made < rows; made++, row = nextRow(row)) {
      for (let seat = 1; seat <= seatsPerRow; seat++) lines.push([zone, row, seat, category, ""]);
    }
    nextOfZone.set(zone, row);
  }
  for (const { zone, category, capacity } of standing) lines.push([zone, "", "", category, capacity]);
  return Papa.unparse(lines);
}
