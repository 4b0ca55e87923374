// Writes blocks of rows as the files that `ImportVenue` reads.

import type { Blocks, PlacedRow } from "./blocks";

/** Lengths in units of a plan. */
const SEAT_WIDTH = 25;
const ROW_DEPTH = 30;
const STAGE = { widthMin: 150, depth: 50, gap: 60 };
const STANDING_DEPTH = 120;

/** The fields of `ImportVenueRequest` that describe the places. */
export interface HallFile {
  seatingPlan: Uint8Array;
  standingAreas?: { zone: string; category: string; capacity: number; corners: number[] }[];
}

/** The rows of each block with their `y`, which starts at 0. */
function stackRows(blocks: Blocks): { name: string; rows: (PlacedRow & { y: number })[] }[] {
  let above = 0;
  return [...blocks.rows].map(([name, rows], index) => ({
    name,
    rows: rows.map(row => ({ ...row, y: (index + above++) * ROW_DEPTH })),
  }));
}

/** A plan and not a seat list, because aisles need positions, and the node draws no stage for a list that has them. */
export function writePlan(blocks: Blocks): HallFile {
  const seats = [...blocks.rows.values()].flat().flatMap(row => row.seats);
  const half = seats.reduce((most, seat) => Math.max(most, seat.column * SEAT_WIDTH), STAGE.widthMin / 2);
  const top = -blocks.standing.length * (STANDING_DEPTH + ROW_DEPTH);
  const standingAreas = blocks.standing.map((area, index) => {
    const front = top + index * (STANDING_DEPTH + ROW_DEPTH);
    const back = front + STANDING_DEPTH - ROW_DEPTH / 2;
    return { ...area, corners: seats.length ? [-half, front, half, front, half, back, -half, back] : [] };
  });
  if (!seats.length) return { seatingPlan: new Uint8Array(), standingAreas };
  const stage = {
    shape: "rectangle",
    position: { x: -half, y: top - STAGE.gap - STAGE.depth },
    rectangle: { width: 2 * half, height: STAGE.depth },
    text: { text: "Stage", size: 20, position: { x: half, y: STAGE.depth / 2 } },
  };
  const zones = stackRows(blocks).map(({ name, rows }, index) => ({
    name,
    areas: index ? [] : [stage],
    rows: rows.map(({ label, seats, y }) => ({
      row_number: label,
      position: { x: 0, y },
      seats: seats.map(({ number, category, column, kind }) => ({
        seat_guid: `${index + 1}-${label}-${number}`,
        seat_number: String(number),
        position: { x: column * SEAT_WIDTH, y: 0 },
        category,
        companion: kind === "companions" || undefined,
      })),
    })),
  }));
  const byKind = seats.toSorted((a, b) => Number(a.kind === "wheelchairs") - Number(b.kind === "wheelchairs"));
  const categories = [...new Set(byKind.map(seat => seat.category))].map(name => ({ name }));
  return { seatingPlan: new TextEncoder().encode(JSON.stringify({ name: "Hall", categories, zones })), standingAreas };
}

/** For changes in a spreadsheet, where positions are a burden, so only a hall with aisles has them. */
export function writeSeatList(blocks: Blocks): unknown[][] {
  const lines = stackRows(blocks).flatMap(({ name, rows }) =>
    rows.flatMap(({ label, seats, y }) =>
      seats.map(({ number, category, column, kind }) => [
        ...[name, label, number, category, "", kind === "companions" ? "yes" : ""],
        ...[column * SEAT_WIDTH, y],
      ]),
    ),
  );
  return [
    ["zone", "row", "seat", "category", "capacity", "companion", "x", "y"],
    ...lines,
    ...blocks.standing.map(({ zone, category, capacity }) => [zone, "", "", category, capacity, "", "", ""]),
  ].map(line => (blocks.hasAisles ? line : line.slice(0, -2)));
}
