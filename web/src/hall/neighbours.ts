// Which seat is next: where an arrow key leads, as it is seen, and along a row.

import type { Hall } from "./types";

/** What lies aside counts so many times as much as what lies ahead. */
const ASIDE = 3;
/** The tangent of the widest angle, 58°, at which something is still ahead. */
const WIDEST = 1.6;

export type Direction = [dx: -1 | 0 | 1, dy: -1 | 0 | 1];

function cost([dx, dy]: Direction, x: number, y: number): number {
  const ahead = x * dx + y * dy;
  const aside = Math.abs(x * dy) + Math.abs(y * dx);
  return ahead > 0 && aside <= ahead * WIDEST ? ahead + ASIDE * aside : Infinity;
}

/** The seat that an arrow leads to; the same one at the end of the hall. A standing area counts as its first place. */
export function nextSeat(hall: Hall, from: number, direction: Direction): number {
  const size = Math.max(hall.box[2] - hall.box[0], hall.box[3] - hall.box[1]);
  // Nearly always the next seat is near. A cost above the reach may be beaten by a seat outside.
  for (let reach = hall.pitch * 3; ; reach *= 4) {
    let best = Infinity;
    let found = from;
    const consider = (seat: number) => {
      const price = cost(direction, hall.x[seat] - hall.x[from], hall.y[seat] - hall.y[from]);
      if (price < best) [best, found] = [price, seat];
    };
    hall.grid.visit(hall.x[from] - reach, hall.y[from] - reach, hall.x[from] + reach, hall.y[from] + reach, consider);
    for (const { first } of hall.standing) consider(first);
    if (best <= reach || reach > size) return found;
  }
}

/** The block that an arrow leads to. */
export function nextBlock(hall: Hall, from: number, direction: Direction): number {
  const [x, y] = hall.blocks[from].middle;
  const costs = hall.blocks.map(({ middle }) => cost(direction, middle[0] - x, middle[1] - y));
  const best = Math.min(...costs);
  return best === Infinity ? from : costs.indexOf(best);
}

/** The nearest seat of the same row that is wanted; -1 if there is none. */
export function findInRow(hall: Hall, seat: number, isWanted: (seat: number) => boolean): number {
  const row = hall.blocks[hall.block[seat]].rows.find(({ first, end }) => seat >= first && seat < end)!;
  for (let away = 1; away < row.end - row.first; away++) {
    for (const other of [seat - away, seat + away]) if (other >= row.first && other < row.end && isWanted(other)) return other;
  }
  return -1;
}
