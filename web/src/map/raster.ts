// Paints seats into pixels. Canvas takes 70 ms for 50,000 rectangles and 200 ms for as many pictures; this takes 5 ms.
//
// From near, each pixel asks how far it is from a rounded square that is turned along its row, after
// https://iquilezles.org/articles/distfunctions2d. From afar, a seat is an upright box that covers a part of each pixel.

import type { Hall } from "../hall/types";
import type { SeatStyle } from "./style";

/** Seats whose neighbour is nearer than this, in pixels, are painted as upright boxes. */
const FAR_PX = 6;
/** Rows are further apart than neighbours, so from afar a seat is deeper than it is wide. */
const FAR_DEPTH = 1.34;
/** Steps in a pixel, for the edges of a box. */
const FINE_BITS = 8;
const FINE = 1 << FINE_BITS;

/** A part of the hall, as opaque pixels. */
export interface Pixels {
  data: Int32Array;
  width: number;
  /** Pixels for each unit of the plan. */
  scale: number;
  /** Where its first pixel is, in pixels of the whole hall. */
  left: number;
  top: number;
}

/** Where nothing is painted: a rectangle for each block, in pixels of the whole hall, under its name. */
export type Holes = Float32Array | null;

/** `looks` has the index of each seat's style. */
export function paintSeats(pixels: Pixels, hall: Hall, looks: Uint8Array, styles: SeatStyle[], holes: Holes) {
  const { data, width, scale, left, top } = pixels;
  const unit = hall.pitch * scale;
  const height = data.length / width;
  for (const seats of hall.grid.find((left - unit) / scale, (top - unit) / scale, (left + width + unit) / scale, (top + height + unit) / scale)) {
    paintListedSeats(seats, pixels, hall, looks, styles, holes);
  }
}

function paintListedSeats(seats: Uint32Array, { data, width, scale, left, top }: Pixels, hall: Hall, looks: Uint8Array, styles: SeatStyle[], holes: Holes) {
  const unit = hall.pitch * scale;
  const height = (data.length / width) | 0;
  for (let at = 0; at < seats.length; at++) {
    const seat = seats[at];
    const x = hall.x[seat] * scale - left;
    const y = hall.y[seat] * scale - top;
    if (holes && isInHole(holes, hall.block[seat], x + left, y + top)) continue;
    const style = styles[looks[seat]];
    const sin = hall.sin[seat];
    if (unit >= FAR_PX) {
      paintRounded(data, width, height, x, y, hall.cos[seat], sin, unit, style);
      continue;
    }
    const turned = (FAR_DEPTH - 1) * sin * sin;
    const reachX = style.far.half * unit * (1 + turned);
    const reachY = style.far.half * unit * (FAR_DEPTH - turned);
    paintBox(
      data, width, Math.max(0, ((x - reachX) * FINE) | 0), Math.max(0, ((y - reachY) * FINE) | 0),
      Math.min(width * FINE, ((x + reachX) * FINE) | 0), Math.min(height * FINE, ((y + reachY) * FINE) | 0), style,
    );
  }
}

function isInHole(holes: Float32Array, block: number, x: number, y: number): boolean {
  const at = block * 4;
  return x > holes[at] && y > holes[at + 1] && x < holes[at + 2] && y < holes[at + 3];
}

/** Its edges are in fine steps, as whole numbers: fractions are much slower. */
function paintBox(data: Int32Array, width: number, left: number, top: number, right: number, bottom: number, { far, pixel }: SeatStyle) {
  for (let y = top; y < bottom; ) {
    const below = Math.min(bottom, (y | (FINE - 1)) + 1);
    const part = (below - y) * far.cover;
    let at = (y >> FINE_BITS) * width + (left >> FINE_BITS);
    for (let x = left; x < right; ) {
      const beside = Math.min(right, (x | (FINE - 1)) + 1);
      blend(data, at++, pixel, ((beside - x) * part) >> (2 * FINE_BITS));
      x = beside;
    }
    y = below;
  }
}

function paintRounded(
  data: Int32Array, width: number, height: number,
  x: number, y: number, cos: number, sin: number, unit: number, style: SeatStyle,
) {
  const half = style.half * unit;
  const radius = half * style.round;
  const core = half - radius;
  const stroke = style.line * unit;
  // A turned square reaches further than half of its side.
  const reach = core * (Math.abs(cos) + Math.abs(sin)) + radius + 0.5;
  const firstColumn = Math.max(0, Math.floor(x - reach));
  const lastColumn = Math.min(width - 1, Math.floor(x + reach));
  const lastLine = Math.min(height - 1, Math.floor(y + reach));
  for (let line = Math.max(0, Math.floor(y - reach)); line <= lastLine; line++) {
    const dy = line + 0.5 - y;
    // From the left until the inside begins, and then from the right. The pixels in between are all inside, and need no distance.
    let left = firstColumn;
    let right = lastColumn;
    for (let isLeft = true; left <= right; ) {
      const column = isLeft ? left++ : right--;
      const dx = column + 0.5 - x;
      const along = Math.abs(dx * cos + dy * sin) - core;
      const across = Math.abs(dy * cos - dx * sin) - core;
      const outside = along > 0 && across > 0 ? Math.sqrt(along * along + across * across) : along > across ? along : across;
      const away = outside - radius;
      if (away >= 0.5) continue;
      const inner = away + stroke;
      let cover = away > -0.5 ? 0.5 - away : 1;
      if (stroke > 0 && inner < 0.5) cover -= inner > -0.5 ? 0.5 - inner : 1;
      if (cover > 0) blend(data, line * width + column, style.pixel, (cover * 255) | 0);
      if (inner > -0.5) continue;
      if (!isLeft) break;
      isLeft = false;
    }
    if (stroke === 0) for (let at = line * width + left, last = line * width + right, pixel = 0xff000000 | style.pixel; at <= last; at++) data[at] = pixel;
  }
}

/** Lays a colour over a pixel; `cover` is 0 to 255. Red and blue are computed at once. */
export function blend(data: Int32Array, at: number, color: number, cover: number) {
  if (cover > 250) {
    data[at] = 0xff000000 | color;
    return;
  }
  const under = data[at];
  const redBlue = under & 0xff00ff;
  const green = under & 0xff00;
  data[at] =
    0xff000000 |
    ((redBlue + ((((color & 0xff00ff) - redBlue) * cover) >> 8)) & 0xff00ff) |
    ((green + ((((color & 0xff00) - green) * cover) >> 8)) & 0xff00);
}
