// A hall as flat arrays: what is drawn sixty times a second must be read without a look-up.

import { buildGrid } from "./grid";
import { boxAround, distance, lineUp, measureBlock } from "./geometry";
import { buildStandingBlock } from "./standing";
import type { Area, Block, Box, Hall, RowPlaces, StandingPlaces } from "./types";

/** Space around the outermost seats, in parts of the distance of neighbours: room for plates and the letters of rows. */
const MARGIN = 1.6;

/** Builds a hall of rows in the order of their seats' indexes. */
export function buildHall(rows: RowPlaces[], categories: string[], areas: Area[] = [], standingPlaces: StandingPlaces[] = []): Hall {
  const seated = rows.reduce((sum, { seats }) => sum + seats.length, 0);
  const count = standingPlaces.reduce((sum, { capacity }) => sum + capacity, seated);
  const x = new Float32Array(count);
  const y = new Float32Array(count);
  const category = new Uint16Array(count);
  const row = new Array<string>(count);
  const number = new Array<string>(count);
  const wheelchair = new Set<number>();
  const companionOf = new Map<number, number>();
  let first = 0;
  rows.forEach(places => {
    x.set(places.x, first);
    y.set(places.y, first);
    category.set(places.categories, first);
    row.fill(places.row, first, first + places.seats.length);
    for (let at = 0; at < places.seats.length; at++) {
      number[first + at] = places.seats[at];
      if (places.wheelchair?.[at]) wheelchair.add(first + at);
      if (places.companionOf && places.companionOf[at] >= 0) companionOf.set(first + at, places.companionOf[at]);
    }
    first += places.seats.length;
  });
  const standing = standingPlaces.map(places => {
    const area = buildStandingBlock(places, first);
    x.fill(area.middle[0], first, area.end);
    y.fill(area.middle[1], first, area.end);
    category.fill(places.category, first, area.end);
    row.fill("", first, area.end);
    for (let at = 0; at < places.capacity; at++) number[first + at] = String(at + 1);
    first = area.end;
    return area;
  });
  const runs = splitIntoBlocks(rows);
  const { cos, sin, pitch } = lineUp(runs.flatMap(run => run.rows), x, y);
  const blocks = [...runs.map(run => ({ ...run, ...measureBlock(run, x, y, pitch) })), ...standing];
  const block = new Uint16Array(count);
  blocks.forEach((each, index) => block.fill(index, each.first, each.end));
  const box = surround(blocks, areas, pitch * MARGIN);
  return {
    count, x, y, cos, sin, category, block, row, number, categories, blocks, areas, box, pitch,
    wheelchair, companionOf, seated, standing,
    grid: buildGrid(x.subarray(0, seated), y.subarray(0, seated), box, pitch * 4),
  };
}

/** Seats that follow each other in one zone are a block, and those of one row label in it a row. */
function splitIntoBlocks(rows: RowPlaces[]): Pick<Block, "name" | "first" | "end" | "rows">[] {
  const blocks: Pick<Block, "name" | "first" | "end" | "rows">[] = [];
  for (const { zone, row: label, seats } of rows) {
    if (!seats.length) continue;
    let block = blocks.at(-1);
    const first = block?.end ?? 0;
    if (block?.name !== zone) blocks.push((block = { name: zone, first, end: first, rows: [] }));
    let row = block.rows.at(-1);
    if (row?.label !== label) block.rows.push((row = { label, first, end: first }));
    block.end = row.end = first + seats.length;
  }
  return blocks;
}

function surround(blocks: Block[], areas: Area[], margin: number): Box {
  const corners = [
    ...blocks.flatMap(({ box: [left, top, right, bottom] }) => [[left, top], [right, bottom]]),
    ...areas.flatMap(({ box: [left, top, right, bottom] }) => [[left, top], [right, bottom]]),
  ];
  const [left, top, right, bottom] = boxAround(corners.map(corner => corner[0]), corners.map(corner => corner[1]));
  return [left - margin, top - margin, right + margin, bottom + margin];
}

/** The seat nearest to a point, at most `reach` away; -1 when there is none. */
export function findSeat(hall: Hall, x: number, y: number, reach: number): number {
  let nearest = reach;
  let found = -1;
  hall.grid.visit(x - reach, y - reach, x + reach, y + reach, seat => {
    const away = distance(hall.x[seat] - x, hall.y[seat] - y);
    if (away < nearest) [nearest, found] = [away, seat];
  });
  return found;
}
