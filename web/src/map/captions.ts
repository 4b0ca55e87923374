// Where the name of a block stands when it cannot stand among the seats: beside the block, hiding nothing.

import type { Block, Box, Hall } from "../hall/types";

/** The middle of a name, and the space that it takes, in units of the plan. */
export interface Caption {
  block: number;
  x: number;
  y: number;
  box: Box;
}

/** Half the side of a seat, and the space between a seat and a name, in parts of the distance of neighbours. */
const SEAT_HALF = 0.4;
const GAP = 0.25;
/** Before the first seats stand the letters of the rows. */
const ROW_LETTERS = 1.22;

const overlap = (one: Box, other: Box): boolean => one[0] < other[2] && other[0] < one[2] && one[1] < other[3] && other[1] < one[3];

/**
 * Places names of this `height`. `widths` has the width of each block's name, or 0 for a block that needs none.
 * `labels` are the boxes of other names. A name for which no side of its block has room is left out.
 */
export function placeCaptions(hall: Hall, widths: number[], height: number, labels: Box[] = []): Caption[] {
  const captions: Caption[] = [];
  const taken = [...hall.standing, ...hall.areas.filter(({ text }) => text)].map(({ box }) => box).filter(box => !hidesSeat(hall, box)).concat(labels);
  hall.blocks.forEach((block, index) => {
    const width = widths[index];
    if (!width) return;
    for (const [x, y] of listSides(hall, block, width, height)) {
      const box: Box = [x - width / 2, y - height / 2, x + width / 2, y + height / 2];
      // Nothing is painted outside the hall.
      const isOutside = box[0] < hall.box[0] || box[1] < hall.box[1] || box[2] > hall.box[2] || box[3] > hall.box[3];
      if (isOutside || hidesSeat(hall, box) || taken.some(other => overlap(box, other))) continue;
      taken.push(box);
      captions.push({ block: index, x, y, box });
      return;
    }
  });
  return captions;
}

/** Above the block, then beside it, then below it. A name below a block can be taken for that of the next. */
function listSides({ pitch, x, y }: Hall, { box: [left, top, right, bottom], rows }: Block, width: number, height: number): [number, number][] {
  const away = pitch * (SEAT_HALF + GAP);
  // The middle of a curved row is further in than the box of its block.
  const middles = [rows[0], rows[rows.length - 1]].map(({ first, end }): [number, number] => {
    const [one, other] = [(first + end - 1) >> 1, (first + end) >> 1];
    return [(x[one] + x[other]) / 2, (y[one] + y[other]) / 2];
  });
  const [upper, lower] = middles.sort((one, other) => one[1] - other[1]);
  return [
    [upper[0], upper[1] - away - height / 2],
    [(left + right) / 2, top - away - height / 2],
    [(left + right) / 2, top - away - pitch * ROW_LETTERS - height / 2],
    [right + away + pitch / 2 + width / 2, (top + bottom) / 2],
    [left - away - pitch * ROW_LETTERS - width / 2, (top + bottom) / 2],
    [lower[0], lower[1] + away + height / 2],
    [(left + right) / 2, bottom + away + height / 2],
  ];
}

/** The letter of a row counts as a seat. */
function hidesSeat({ block, cos, grid, pitch, row, sin, x, y }: Hall, [left, top, right, bottom]: Box): boolean {
  const half = pitch * SEAT_HALF;
  const back = pitch * ROW_LETTERS;
  const covers = (atX: number, atY: number) => overlap([left - half, top - half, right + half, bottom + half], [atX, atY, atX, atY]);
  let isHidden = false;
  grid.visit(left - 2 * pitch, top - 2 * pitch, right + 2 * pitch, bottom + 2 * pitch, seat => {
    const isFirst = row[seat] !== row[seat - 1] || block[seat] !== block[seat - 1];
    isHidden ||= covers(x[seat], y[seat]) || (isFirst && covers(x[seat] - cos[seat] * back, y[seat] - sin[seat] * back));
  });
  return isHidden;
}
