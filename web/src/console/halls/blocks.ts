// Reads the form for blocks of rows, and gives each seat its place.

import { Refusal } from "../api/problem";
import { count } from "../text/format";
import type { Form, NameOf } from "../ui/form";
import { words } from "./words";

export const BLANK_BLOCK = {
  block: "",
  category: "",
  rows: "",
  seats: "",
  first: "",
  aisles: "",
  wheelchairs: "",
  companions: "",
};
export const BLANK_STANDING = { block: "", category: "", capacity: "" };
type BlockValues = typeof BLANK_BLOCK;

export interface BlocksValues {
  blocks: BlockValues[];
  standing: (typeof BLANK_STANDING)[];
}

export interface PlacedSeat {
  number: number;
  category: string;
  /** In widths of a seat, from the middle of the hall. */
  column: number;
  kind?: "wheelchairs" | "companions";
}

export interface PlacedRow {
  label: string;
  seats: PlacedSeat[];
}

export interface Blocks {
  /** The rows of each block by its name, from the stage backwards. */
  rows: Map<string, PlacedRow[]>;
  standing: { zone: string; category: string; capacity: number }[];
  hasAisles: boolean;
}

/** A field is still empty, which the preview does not show as an error. */
export class Incomplete extends Refusal {}

const SEATS_MAX = 20_000;
const SIDE_MAX = 200;
const CAPACITY_MAX = 200_000;
const AISLE_COLUMNS = 1.5;

/** 9 is followed by 10, and Z by AA. */
function nextRow(row: string): string {
  if (/^\d+$/.test(row)) return String(Number(row) + 1);
  const [rest, last] = [row.slice(0, -1), row.slice(-1)];
  if (!last) return "A";
  return last === "Z" ? `${nextRow(rest)}A` : rest + String.fromCharCode(last.charCodeAt(0) + 1);
}

function readText<Values>(line: Form<Values>, name: NameOf<Values, string>): string {
  if (!line.text(name)) throw new Incomplete(words.fillBlocks, line.pathOf(name));
  return line.text(name);
}

function readCount<Values>(line: Form<Values>, name: NameOf<Values, string>, max: number): number {
  readText(line, name);
  const value = line.integer(name) ?? 0;
  return value >= 1 && value <= max ? value : line.refuse(name, words.noCount(count(max)));
}

const readList = (line: Form<BlockValues>, name: keyof BlockValues, separator: RegExp): string[] =>
  line
    .text(name)
    .normalize("NFKC")
    .toUpperCase()
    .split(separator)
    .map(part => part.trim())
    .filter(Boolean);

function placeSeats(line: Form<BlockValues>): PlacedSeat[] {
  const [category, length] = [readText(line, "category"), readCount(line, "seats", SIDE_MAX)];
  const readAisle = (text: string): number =>
    /^[1-9]\d*$/.test(text) && Number(text) < length ? Number(text) : line.refuse("aisles", words.noAisle(text));
  const aisles = [...new Set(readList(line, "aisles", /[,;\s]/).map(readAisle))];
  const columnOf = (number: number): number => number + AISLE_COLUMNS * aisles.filter(after => after < number).length;
  const middle = (1 + columnOf(length)) / 2;
  return Array.from({ length }, (_, index) => ({ number: index + 1, category, column: columnOf(index + 1) - middle }));
}

function markSeats(line: Form<BlockValues>, kind: "wheelchairs" | "companions", rows: PlacedRow[]): void {
  for (const text of readList(line, kind, /[,;]/)) {
    const [, label, number] = /^([A-Z]+|\d+(?!\d))[\s/열-]*(\d+)번?$/.exec(text) ?? [];
    const seat =
      rows.find(row => row.label === label)?.seats[Number(number) - 1] ??
      line.refuse(kind, words.noSeat(text, `${rows[0].label} 1`));
    if (seat.kind) line.refuse(kind, words.seatTwice(text));
    seat.kind = kind;
    if (kind === "wheelchairs") seat.category = words.wheelchairCategory;
  }
}

/** Without a first row, the line goes on after the `earlier` rows of its block. */
function placeRows(line: Form<BlockValues>, earlier: PlacedRow[]): PlacedRow[] {
  const [seats, length] = [placeSeats(line), readCount(line, "rows", SIDE_MAX)];
  let label = line.text("first").normalize("NFKC").toUpperCase() || nextRow(earlier.at(-1)?.label ?? "");
  if (!/^([A-Z]{1,3}|\d{1,4})$/.test(label)) line.refuse("first", words.noRow);
  const rows: PlacedRow[] = [];
  for (; rows.length < length; label = nextRow(label)) {
    if (earlier.some(row => row.label === label)) line.refuse("first", words.rowTwice(label));
    rows.push({ label, seats: seats.map(seat => ({ ...seat })) });
  }
  markSeats(line, "wheelchairs", rows);
  markSeats(line, "companions", rows);
  return rows;
}

/** Throws a `Refusal` that names the field. */
export function readBlocks(form: Form<BlocksValues>): Blocks {
  const rows = new Map<string, PlacedRow[]>();
  let seatCount = 0;
  for (const line of form.rows("blocks")) {
    const typed = readText(line, "block");
    const name = [...rows.keys()].find(known => known.toLowerCase() === typed.toLowerCase()) ?? typed;
    const earlier = rows.get(name) ?? [];
    const added = placeRows(line, earlier);
    rows.set(name, [...earlier, ...added]);
    seatCount += added.length * added[0].seats.length;
    if (seatCount > SEATS_MAX) line.refuse("rows", words.tooManySeats(count(SEATS_MAX)));
  }
  const standing = form.rows("standing").map(line => ({
    zone: readText(line, "block"),
    category: readText(line, "category"),
    capacity: readCount(line, "capacity", CAPACITY_MAX),
  }));
  if (!seatCount && !standing.length) throw new Incomplete(words.fillBlocks);
  return { rows, standing, hasAisles: form.rows("blocks").some(line => line.text("aisles")) };
}
