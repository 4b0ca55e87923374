// What lies under the seats: the plates of blocks, and areas such as the stage. Both have round corners.

import type { Area, Block, Box, Hall, Row } from "../hall/types";
import type { Shape } from "./shapes";

/** How far a plate reaches beyond the middle of a seat, in parts of the usual distance of neighbours. */
const PLATE_REACH = 0.85;
/** How far an area reaches beyond its corners, in units of the plan. */
const AREA_REACH = 8;
/** A round corner is made of steps that turn by so much at most, in radians. */
const STEP = 0.25;
/** A point at which a line turns by less is left out. */
const STRAIGHT = 0.01;

/** Around a solid block: first row, ends of the rows, last row. Else along each row, and back. */
export function shapePlate({ box, rows, isSolid }: Block, { x, y, pitch }: Hall): Shape {
  const lines = rows.map(followRow);
  alignLines(lines, x, y);
  const between = lines.slice(1, -1);
  const rings = isSolid
    ? [[...lines[0], ...between.map(line => line.at(-1)!), ...lines.at(-1)!.reverse(), ...between.map(line => line[0]).reverse()]]
    : lines.map(line => [...line, ...line.reverse()]);
  const reach = pitch * PLATE_REACH;
  return { rings: rings.map(ring => widenRing(ring.map(seat => x[seat]), ring.map(seat => y[seat]), reach)), box: widenBox(box, reach) };
}

export function shapeArea({ box, corners }: Area): Shape {
  let rings: number[][] | undefined;
  return {
    // Made on first use, so that thousands of small areas do not delay the first picture.
    get rings() {
      return (rings ??= [widenRing(corners.map(([x]) => x), corners.map(([, y]) => y), AREA_REACH)]);
    },
    box: widenBox(box, AREA_REACH),
  };
}

/** Every fourth seat is enough for a curve. */
function followRow({ first, end }: Row): number[] {
  const seats = [];
  for (let seat = first; seat < end - 1; seat += 4) seats.push(seat);
  seats.push(end - 1);
  return seats;
}

/** Turns lines of seats so that all run the same way. Rows may be numbered to and fro, and a ring around those would cross itself. */
function alignLines(lines: number[][], x: Float32Array, y: Float32Array) {
  const span = (line: number[], along: Float32Array) => along[line.at(-1)!] - along[line[0]];
  let before = lines[0];
  for (const line of lines.filter(each => each.length > 1)) {
    if (span(line, x) * span(before, x) + span(line, y) * span(before, y) < 0) line.reverse();
    before = line;
  }
}

const widenBox = ([left, top, right, bottom]: Box, reach: number): Box => [left - reach, top - reach, right + reach, bottom + reach];

/** The line that goes around a ring of points at a distance. */
function widenRing(x: number[], y: number[], reach: number): number[] {
  const count = x.length;
  let area = 0;
  for (let at = 0; at < count; at++) area += x[at] * y[(at + 1) % count] - x[(at + 1) % count] * y[at];
  // A negative area means that they go anticlockwise.
  if (area < 0) for (const each of [x, y]) each.reverse();
  // Where each edge begins, and in which direction its outside is.
  const starts: number[] = [];
  const outwards: number[] = [];
  for (let at = 0; at < count; at++) {
    const next = (at + 1) % count;
    if (x[at] === x[next] && y[at] === y[next]) continue;
    starts.push(at);
    outwards.push(Math.atan2(x[at] - x[next], y[next] - y[at]));
  }
  const ring: number[] = [];
  const turnAround = (at: number, from: number, turn: number) => {
    // An inner corner needs no arc: the line crosses itself there, and its loop is inside.
    const steps = turn < 0 ? 1 : Math.ceil(turn / STEP);
    for (let step = 0; step <= steps; step++) ring.push(x[at] + reach * Math.cos(from + (turn * step) / steps), y[at] + reach * Math.sin(from + (turn * step) / steps));
  };
  // A single point gets a circle.
  if (count && !starts.length) turnAround(0, 0, 2 * Math.PI);
  let before = outwards[outwards.length - 1];
  starts.forEach((at, edge) => {
    // Half a turn, as at the end of a single row, counts as one to the right.
    const turn = ((outwards[edge] - before + 5 * Math.PI - STRAIGHT) % (2 * Math.PI)) - Math.PI + STRAIGHT;
    if (Math.abs(turn) < STRAIGHT) return;
    turnAround(at, before, turn);
    before = outwards[edge];
  });
  return ring;
}
