// How rows lie, and where the middle of a block is.

import type { Block, Box, Hall, Row } from "./types";

/** Ten times faster than `Math.hypot`, which is felt at 50,000 seats. */
export const distance = (dx: number, dy: number): number => Math.sqrt(dx * dx + dy * dy);

/** A gap between neighbours that is so many times wider than the other one is an aisle. */
const AISLE = 1.5;

/** The direction in which each seat's row runs there, and the usual distance of neighbours. */
export function lineUp(rows: Row[], x: Float32Array, y: Float32Array) {
  const cos = new Float32Array(x.length).fill(1);
  const sin = new Float32Array(x.length);
  const gaps: number[] = [];
  for (const { first, end } of rows) {
    let after = Infinity;
    for (let seat = first; seat < end; seat++) {
      const before = after;
      after = seat + 1 < end ? distance(x[seat + 1] - x[seat], y[seat + 1] - y[seat]) : Infinity;
      if (before === Infinity && after === Infinity) continue;
      // A sample is enough for what is usual.
      if (seat % 7 === 0 && after > 0 && after !== Infinity) gaps.push(after);
      // Across an aisle a curved row has another direction, so only near neighbours count.
      const from = before < after * AISLE ? seat - 1 : seat;
      const to = after < before * AISLE ? seat + 1 : seat;
      const length = distance(x[to] - x[from], y[to] - y[from]) || 1;
      cos[seat] = (x[to] - x[from]) / length;
      sin[seat] = (y[to] - y[from]) / length;
    }
  }
  return { cos, sin, pitch: median(gaps) ?? 25 };
}

/** Measures a block of which the seats and rows are known. */
export function measureBlock(
  { first, end, rows }: Pick<Block, "first" | "end" | "rows">,
  x: Float32Array,
  y: Float32Array,
  pitch: number,
): Pick<Block, "box" | "middle" | "depth" | "isSolid"> {
  const box = boxAround(x.subarray(first, end), y.subarray(first, end));
  const depths = rows.slice(1).map((row, index) => distanceOfRows(rows[index], row, x, y));
  const isSolid = depths.length > 0 && depths.every(depth => depth < pitch * 2.6);
  const depth = Math.min(median(depths) ?? pitch * 1.7, pitch * 2);
  return { box, depth, isSolid, middle: isSolid ? middleOf(rows, x, y) : [(box[0] + box[2]) / 2, (box[1] + box[3]) / 2] };
}

export function boxAround(x: ArrayLike<number>, y: ArrayLike<number>): Box {
  const box: Box = [Infinity, Infinity, -Infinity, -Infinity];
  for (let at = 0; at < x.length; at++) {
    if (x[at] < box[0]) box[0] = x[at];
    if (y[at] < box[1]) box[1] = y[at];
    if (x[at] > box[2]) box[2] = x[at];
    if (y[at] > box[3]) box[3] = y[at];
  }
  return box;
}

/** How near a row comes to the one before it, looked at from its ends and its middle. */
function distanceOfRows(before: Row, row: Row, x: Float32Array, y: Float32Array): number {
  let nearest = Infinity;
  for (const from of [before.first, (before.first + before.end) >> 1, before.end - 1]) {
    for (let to = row.first; to < row.end; to++) nearest = Math.min(nearest, distance(x[from] - x[to], y[from] - y[to]));
  }
  return nearest;
}

/** The middle of the middle row: inside the block, also where it is bent. */
function middleOf(rows: Row[], x: Float32Array, y: Float32Array): [number, number] {
  const { first, end } = rows[rows.length >> 1];
  const seat = (first + end) >> 1;
  const chord: [number, number] = [(x[first] + x[end - 1]) / 2, (y[first] + y[end - 1]) / 2];
  const isNearlyStraight = distance(chord[0] - x[seat], chord[1] - y[seat]) < 60;
  return isNearlyStraight ? chord : [x[seat], y[seat]];
}

/** A line around a block, which follows its rows. */
export function surroundBlock(hall: Hall, { rows, box, middle, isSolid, corners }: Block): [number, number][] {
  if (corners) return corners;
  const margin = hall.pitch * 0.95;
  const [left, top, right, bottom] = [box[0] - margin, box[1] - margin, box[2] + margin, box[3] + margin];
  if (!isSolid) return [[left, top], [right, top], [right, bottom], [left, bottom]];
  const { x, y, cos, sin } = hall;
  /** A place beside a seat: `along` its row, and away from the middle of the block. */
  const beside = (seat: number, along: number, isOutermost: boolean): [number, number] => {
    const isBehind = (middle[1] - y[seat]) * cos[seat] - (middle[0] - x[seat]) * sin[seat] < 0;
    const across = isOutermost ? (isBehind ? margin : -margin) : 0;
    return [x[seat] + along * margin * cos[seat] - across * sin[seat], y[seat] + along * margin * sin[seat] + across * cos[seat]];
  };
  const along = ({ first, end }: Row) =>
    Array.from({ length: end - first }, (_, index) => beside(first + index, index === 0 ? -1 : index === end - first - 1 ? 1 : 0, true));
  const between = rows.slice(1, -1);
  return [
    ...along(rows[0]),
    ...between.map(row => beside(row.end - 1, 1, false)),
    ...along(rows[rows.length - 1]).reverse(),
    ...between.map(row => beside(row.first, -1, false)).reverse(),
  ];
}

function median(values: number[]): number | undefined {
  return new Float64Array(values).sort()[values.length >> 1];
}
