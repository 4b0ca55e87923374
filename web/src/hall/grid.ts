// A grid over the hall, by which the seats near a place are found. A hall never changes and is evenly filled, so a grid of
// our own is as fast as a tree, and a tenth of its size.

import type { Box, Grid } from "./types";

/** Sorts places into square cells of the length `cell`. */
export function buildGrid(x: Float32Array, y: Float32Array, box: Box, cell: number): Grid {
  const [left, top, right, bottom] = box;
  const columns = Math.ceil((right - left) / cell) + 1;
  const lines = Math.ceil((bottom - top) / cell) + 1;
  const column = (at: number) => Math.min(columns - 1, Math.max(0, Math.floor((at - left) / cell)));
  const line = (at: number) => Math.min(lines - 1, Math.max(0, Math.floor((at - top) / cell)));

  // The seats of cell `c` are `seats[starts[c]]` until before `seats[starts[c + 1]]`.
  const cellOf = new Uint32Array(x.length);
  const starts = new Uint32Array(columns * lines + 1);
  for (let seat = 0; seat < x.length; seat++) {
    cellOf[seat] = line(y[seat]) * columns + column(x[seat]);
    starts[cellOf[seat] + 1]++;
  }
  for (let each = 1; each < starts.length; each++) starts[each] += starts[each - 1];
  const seats = new Uint32Array(x.length);
  const next = starts.slice();
  for (let seat = 0; seat < x.length; seat++) seats[next[cellOf[seat]]++] = seat;

  const find: Grid["find"] = (fromX, fromY, toX, toY) => {
    const runs = [];
    for (let each = line(fromY), first = column(fromX), last = column(toX), end = line(toY); each <= end; each++) {
      runs.push(seats.subarray(starts[each * columns + first], starts[each * columns + last + 1]));
    }
    return runs;
  };
  return { find, visit: (fromX, fromY, toX, toY, take) => find(fromX, fromY, toX, toY).forEach(run => run.forEach(take)) };
}
