// The hall at one scale, painted in square tiles. The browser moves and enlarges its element beside the page's thread.

import type { Box } from "../hall/types";
import { TILE_PX, type Painter } from "./painter";
import type { Holes } from "./raster";
import type { Size, View } from "./view";

/** From one tile to the next. They share a line of pixels, or a seam would show between enlarged ones. */
export const TILE_STRIDE_PX = TILE_PX - 1;
/** What a seat and its line reach from its middle, in parts of the distance of neighbours. */
const SEAT_REACH = 0.62;

export interface Tile {
  column: number;
  line: number;
  /** By `performance.now()`; 0 until it is painted. */
  paintedAt: number;
  /** Whether something in it has changed since. */
  isStale: boolean;
}

/** The time that a frame has for painting. */
export interface Budget {
  until: number;
  /** A stale tile waits until it is so old. */
  ageMs: number;
}

/** A number for each place; no hall has so many lines of tiles. */
export const keyOf = (column: number, line: number) => column * 65_536 + line;

export const LAYER_STYLE = "position:absolute;left:0;top:0;transform-origin:0 0;will-change:transform";

export const isSameScale = (a: number, b: number) => Math.abs(a / b - 1) < 1e-4;

export abstract class Layer {
  protected readonly tiles = new Map<number, Tile>();
  protected readonly holes: Holes;
  /** Its own pixels for each unit of the plan. */
  protected readonly resolution: number;
  /** Where its element begins, in pixels of the whole hall. */
  protected left = 0;
  protected top = 0;

  /** `scale` is that of the view for which it is painted, and `density` its pixels for each CSS pixel there. */
  constructor(protected readonly painter: Painter, readonly scale: number, protected readonly density: number) {
    this.holes = painter.names?.holes(scale, density) ?? null;
    this.resolution = scale * density;
  }

  /** Whether it has painted all that a view shows of the hall. */
  abstract covers(view: View, size: Size): boolean;

  /** The tiles that it needs for a view, the most urgent first. */
  protected abstract listTiles(view: View, size: Size): Tile[];

  protected abstract paintTile(tile: Tile): void;

  /** Paints what is missing, then what is out of date, the oldest first. Returns whether all is done. */
  paint(view: View, size: Size, { until, ageMs }: Budget): boolean {
    const start = performance.now();
    const todo = this.listTiles(view, size).filter(tile => !tile.paintedAt || (tile.isStale && start - tile.paintedAt >= ageMs));
    for (const [done, tile] of todo.sort((a, b) => a.paintedAt - b.paintedAt).entries()) {
      // At least one, or a slow machine would never get on. Further ones only if they will be finished in time.
      const now = performance.now();
      if (done > 0 && now + (now - start) / done > until) return false;
      this.paintTile(tile);
      tile.paintedAt = now;
      tile.isStale = false;
    }
    return true;
  }

  /** The part of the hall that a view shows, in pixels of its element. */
  protected locateView({ scale, x, y }: View, size: Size): Box {
    const { box } = this.painter.hall;
    const { resolution, left, top } = this;
    return [
      Math.max(x, box[0]) * resolution - left, Math.max(y, box[1]) * resolution - top,
      Math.min(x + size.width / scale, box[2]) * resolution - left, Math.min(y + size.height / scale, box[3]) * resolution - top,
    ];
  }

  /** Moves the element that shows it to where a view has it. */
  place(element: HTMLElement, view: View) {
    const { density } = this;
    const ratio = isSameScale(view.scale, this.scale) ? 1 : view.scale / this.scale;
    // Whole pixels, or the picture would be blurred.
    const shift = (begin: number, at: number) => Math.round(begin * ratio - at * view.scale * density) / density;
    element.style.transform = `translate(${shift(this.left, view.x)}px,${shift(this.top, view.y)}px) scale(${ratio / density})`;
  }

  /** Marks seats as out of date, and the counts of their blocks. */
  markStale(seats: Iterable<number>) {
    const { painter: { hall }, holes, resolution } = this;
    const reach = hall.pitch * resolution * SEAT_REACH + 1;
    let block = -1;
    for (const seat of seats) {
      if (seat >= hall.seated) {
        if (block === hall.block[seat]) continue;
        block = hall.block[seat];
        const [x0, y0, x1, y1] = hall.blocks[block].box.map(at => at * resolution);
        this.markRect(x0 - 4, y0 - 4, x1 + 4, y1 + 4);
        continue;
      }
      const x = hall.x[seat] * resolution;
      const y = hall.y[seat] * resolution;
      this.markRect(x - reach, y - reach, x + reach, y + reach);
      if (!holes || block === hall.block[seat]) continue;
      block = hall.block[seat];
      if (holes[block * 4] < holes[block * 4 + 2]) this.markRect(holes[block * 4], holes[block * 4 + 1], holes[block * 4 + 2], holes[block * 4 + 3]);
    }
  }

  private markRect(x0: number, y0: number, x1: number, y1: number) {
    const { left, top } = this;
    for (let column = Math.floor((x0 - left - 1) / TILE_STRIDE_PX); column * TILE_STRIDE_PX <= x1 - left; column++) {
      for (let line = Math.floor((y0 - top - 1) / TILE_STRIDE_PX); line * TILE_STRIDE_PX <= y1 - top; line++) {
        const tile = this.tiles.get(keyOf(column, line));
        if (tile) tile.isStale = true;
      }
    }
  }

  markAllStale() {
    for (const tile of this.tiles.values()) tile.isStale = true;
  }
}
