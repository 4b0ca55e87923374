// Paints shapes into pixels. Canvas could, but to read its pixels back takes longer than all else that a tile needs.
//
// Each edge notes in the pixels that it crosses by how much the cover changes there. The sum along a line is then the cover of each pixel.

import type { Box } from "../hall/types";
import { blend, type Pixels } from "./raster";

/** For fewer pixels a loop is quicker than `fill`. */
const FILLED_FROM = 48;
/** A shape that is smaller both ways is painted as its box: a plan may have 10,000 areas, all in one tile. */
const OUTLINED_FROM_PX = 6;

/** Closed lines, clockwise, each as `[x0, y0, x1, y1, …]` in units of the plan. They may overlap. */
export interface Shape {
  rings: number[][];
  box: Box;
}

/** Whether something within `margin` of a box is in a tile. */
export function reaches([x0, y0, x1, y1]: Box, margin: number, { scale, left, top, width }: Pixels): boolean {
  return (x1 + margin) * scale > left && (x0 - margin) * scale < left + width && (y1 + margin) * scale > top && (y0 - margin) * scale < top + width;
}

export class ShapeBrush {
  /** By how much the cover changes at each pixel, with spare ones at the end of each line. All zero between two calls. */
  private readonly changes: Float32Array;
  /** A bit for each of those that an edge has touched: few are, and the others need no look. */
  private readonly noted: Int32Array;
  /** From one line to the next. Each begins with a word of `noted`. */
  private readonly stride: number;

  constructor(private readonly width: number) {
    this.stride = (width | 31) + 1;
    this.changes = new Float32Array(this.stride * width);
    this.noted = new Int32Array(this.changes.length / 32);
  }

  paint(pixels: Pixels, shapes: Shape[], color: number) {
    const { scale, left, top } = pixels;
    const shown = shapes.filter(({ box }) => reaches(box, 0, pixels));
    for (const ring of shown.flatMap(shape => findRings(shape, scale))) {
      for (let from = ring.length - 2, to = 0; to < ring.length; from = to, to += 2) {
        this.addEdge(ring[from] * scale - left, ring[from + 1] * scale - top, ring[to] * scale - left, ring[to + 1] * scale - top);
      }
    }
    if (shown.length) for (let line = 0; line < this.width; line++) this.paintLine(pixels.data, line, color);
  }

  /** Notes an edge in each line that it crosses. There it lies within `half` of `middle`, and its change is shared among those pixels. */
  private addEdge(x0: number, y0: number, x1: number, y1: number) {
    const { stride, width } = this;
    const end = Math.min(width, Math.max(y0, y1));
    const slope = (x1 - x0) / (y1 - y0);
    for (let y = Math.max(0, Math.min(y0, y1)), line = Math.floor(y); y < end; y = ++line) {
      const height = Math.min(line + 1, end) - y;
      const change = y1 < y0 ? height : -height;
      const at = line * stride;
      const middle = x0 + (y + height / 2 - y0) * slope;
      // Never zero, so that an upright edge is no special case.
      const half = Math.abs(height * slope) / 2 + 1e-3;
      // What lies left of the tile counts for its first pixel.
      if (middle < half) this.addChange(at, change * Math.min(1, (half - middle) / half / 2));
      const right = Math.min(width, middle + half);
      for (let x = Math.max(0, middle - half), column = Math.floor(x); x < right; x = ++column) {
        const length = Math.min(column + 1, right) - x;
        const part = (change * length) / half / 2;
        const next = part * (x + length / 2 - column);
        this.addChange(at + column, part - next);
        this.addChange(at + column + 1, next);
      }
    }
  }

  /** Sums up the changes of a line, and paints each run of pixels that have the same cover. */
  private paintLine(data: Int32Array, line: number, color: number) {
    const { changes, noted, stride, width } = this;
    let from = 0;
    let sum = 0;
    for (let first = 0; first < stride; first += 32) {
      const word = (line * stride + first) >> 5;
      for (let bits = noted[word]; bits; bits &= bits - 1) {
        const column = first + 31 - Math.clz32(bits & -bits);
        paintRun(data, line * width + from, line * width + column, color, (Math.abs(sum) * 255 + 0.5) | 0);
        sum += changes[line * stride + column];
        changes[line * stride + column] = 0;
        from = column;
      }
      noted[word] = 0;
    }
    paintRun(data, line * width + from, (line + 1) * width, color, (Math.abs(sum) * 255 + 0.5) | 0);
  }

  private addChange(at: number, change: number) {
    this.changes[at] += change;
    this.noted[at >> 5] |= 1 << (at & 31);
  }
}

function findRings(shape: Shape, scale: number): number[][] {
  const [left, top, right, bottom] = shape.box;
  return Math.max(right - left, bottom - top) * scale < OUTLINED_FROM_PX ? [[left, top, right, top, right, bottom, left, bottom]] : shape.rings;
}

function paintRun(data: Int32Array, first: number, end: number, color: number, cover: number) {
  if (cover >= 255 && end - first > FILLED_FROM) data.fill(0xff000000 | color, first, end);
  else if (cover > 0) for (let each = first; each < end; each++) blend(data, each, color, cover);
}
