// Standing areas. Each is a block whose places all lie at the middle of its shape, and are neither drawn nor found one by one.

import { boxAround } from "./geometry";
import type { Block, Hall, StandingPlaces } from "./types";

export function buildStandingBlock({ zone, capacity, corners }: StandingPlaces, first: number): Block {
  const box = boxAround(corners.map(([x]) => x), corners.map(([, y]) => y));
  const end = first + capacity;
  return { name: zone, first, end, rows: [{ label: "", first, end }], box, middle: [(box[0] + box[2]) / 2, (box[1] + box[3]) / 2], depth: 0, isSolid: false, corners };
}

export const isStanding = (hall: Hall, seat: number): boolean => seat >= hall.seated;

/** The first place of the standing area that contains a point of the plan, or -1. */
export function findStanding(hall: Hall, x: number, y: number): number {
  return hall.standing.findLast(({ corners = [] }) => contains(corners, x, y))?.first ?? -1;
}

/** The even-odd rule. */
function contains(corners: [number, number][], x: number, y: number): boolean {
  const crossed = corners.filter(([x0, y0], index) => {
    const [x1, y1] = corners[(index + 1) % corners.length];
    return y0 > y !== y1 > y && x < x0 + ((x1 - x0) * (y - y0)) / (y1 - y0);
  });
  return crossed.length % 2 === 1;
}
