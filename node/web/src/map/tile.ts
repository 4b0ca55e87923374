// A square part of the hall at one scale. Its pixels are kept, so a seat that changes is a patch of a few pixels.

import type { Pixels, Rect } from "./raster";

export const TILE_PX = 256;
/** From one tile to the next. They share a line of pixels, or a seam would show between enlarged ones. */
export const STEP_PX = TILE_PX - 1;
/** With so many changes a tile is painted anew: that is cheaper than its patches. */
const PATCHES_MAX = 60;
const PATCH_DELAY_MS = 300;

export class Tile {
  readonly canvas = document.createElement("canvas");
  readonly pixels: Pixels;
  /** The ground and the plates, without seats. */
  plate: Uint32Array | null = null;
  isPainted = false;
  column = 0;
  line = 0;
  readonly image = new ImageData(TILE_PX, TILE_PX);
  /** Not one to draw with: that would cost something in each frame, also while it stays as it is. */
  readonly context = this.canvas.getContext("bitmaprenderer", { alpha: false })!;
  private paintedAt = 0;
  private patches: Rect[] = [];
  private isStale = false;

  constructor() {
    this.canvas.width = this.canvas.height = TILE_PX;
    this.canvas.style.cssText = `position:absolute;width:${TILE_PX}px;height:${TILE_PX}px;contain:strict`;
    this.pixels = { data: new Uint32Array(this.image.data.buffer), width: TILE_PX, scale: 1, left: 0, top: 0 };
  }

  /** Makes it another part of the hall. Its canvas is used again, since a new one takes longer than to paint it. */
  reset(column: number, line: number, scale: number): this {
    Object.assign(this, { column, line, plate: null, isPainted: false, isStale: false, patches: [] });
    const [left, top] = [column * STEP_PX, line * STEP_PX];
    Object.assign(this.pixels, { scale, left, top });
    Object.assign(this.canvas.style, { left: `${left}px`, top: `${top}px` });
    return this;
  }

  /** Whether it is to be painted now. While the picture moves, changes of seats wait a little. */
  needsPaint(isMoving: boolean): boolean {
    if (!this.isPainted) return true;
    const isWaiting = isMoving && performance.now() - this.paintedAt < PATCH_DELAY_MS;
    return !isWaiting && (this.isStale || this.patches.length > 0);
  }

  /** Marks a rectangle, in pixels of the tile, as out of date. */
  markStale(rect?: Rect) {
    if (rect && this.patches.length < PATCHES_MAX) this.patches.push(rect);
    else this.isStale = true;
  }

  /** Takes what is out of date, as rectangles to paint. */
  takeStale(): Rect[] {
    const rects: Rect[] = this.isPainted && !this.isStale ? this.patches : [[0, 0, TILE_PX, TILE_PX]];
    this.patches = [];
    this.isStale = false;
    this.isPainted = true;
    this.paintedAt = performance.now();
    return rects;
  }

  /** Puts the ground back where seats are about to be painted. */
  clear([x0, y0, x1, y1]: Rect) {
    if (!this.plate) return;
    if (x1 - x0 === TILE_PX) return this.pixels.data.set(this.plate);
    for (let line = y0; line < y1; line++) {
      for (let at = line * TILE_PX + x0, end = line * TILE_PX + x1; at < end; at++) this.pixels.data[at] = this.plate[at];
    }
  }
}
