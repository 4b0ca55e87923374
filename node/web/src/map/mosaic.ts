// A layer with a canvas for each tile, so it grows to wherever it is dragged.

import { keyOf, Layer, LAYER_STYLE, TILE_STRIDE_PX, type Tile } from "./layer";
import { TILE_PX, type Painter } from "./painter";
import type { Size, View } from "./view";

/** With more tiles it forgets those that are out of sight. */
const TILES_MAX = 48;

export class Mosaic extends Layer {
  readonly element = document.createElement("div");
  private readonly scratch = new OffscreenCanvas(TILE_PX, TILE_PX).getContext("2d", { alpha: false, willReadFrequently: true })!;
  private readonly canvases = new Map<Tile, HTMLCanvasElement>();
  /** Canvases of forgotten tiles. To make a new one takes longer than to paint it. */
  private readonly spare: HTMLCanvasElement[] = [];

  constructor(painter: Painter, scale: number, density: number) {
    super(painter, scale, density);
    this.element.style.cssText = LAYER_STYLE;
    // Not at the origin of the plan, which may be further away than a page can lay out.
    [this.left, this.top] = painter.hall.box.map(at => Math.floor(at * this.resolution));
  }

  /** Calls `take` with the place of each tile of a view, until it returns false. */
  private visit(view: View, size: Size, take: (column: number, line: number) => boolean | void): boolean {
    const [left, top, right, bottom] = this.locateView(view, size).map(at => Math.floor(at / TILE_STRIDE_PX));
    for (let line = top; line <= bottom; line++) {
      for (let column = left; column <= right; column++) if (take(column, line) === false) return false;
    }
    return true;
  }

  covers(view: View, size: Size): boolean {
    return this.visit(view, size, (column, line) => Boolean(this.tiles.get(keyOf(column, line))?.paintedAt));
  }

  /** From the middle outwards. */
  protected listTiles(view: View, size: Size): Tile[] {
    const tiles: Tile[] = [];
    this.visit(view, size, (column, line) => {
      const key = keyOf(column, line);
      if (!this.tiles.has(key)) this.tiles.set(key, { column, line, paintedAt: 0, isStale: false });
      tiles.push(this.tiles.get(key)!);
    });
    const [left, top, right, bottom] = this.locateView(view, size);
    const away = ({ column, line }: Tile) => ((2 * column + 1) * TILE_STRIDE_PX - left - right) ** 2 + ((2 * line + 1) * TILE_STRIDE_PX - top - bottom) ** 2;
    return tiles.sort((a, b) => away(a) - away(b));
  }

  protected paintTile(tile: Tile) {
    const [left, top] = [tile.column * TILE_STRIDE_PX, tile.line * TILE_STRIDE_PX];
    let canvas = this.canvases.get(tile);
    if (!canvas) {
      canvas = this.spare.pop() ?? Object.assign(document.createElement("canvas"), { width: TILE_PX, height: TILE_PX });
      canvas.style.cssText = `position:absolute;left:${left}px;top:${top}px;width:${TILE_PX}px;height:${TILE_PX}px;contain:strict`;
      this.canvases.set(tile, this.element.appendChild(canvas));
    }
    this.painter.paint(this.scratch, 0, 0, { left: this.left + left, top: this.top + top, scale: this.resolution }, this.holes, this.density);
    // Not a context to draw with: each of those costs something in every frame, also while it stays as it is.
    canvas.getContext("bitmaprenderer", { alpha: false })!.transferFromImageBitmap(this.scratch.canvas.transferToImageBitmap());
  }

  /** A view with one more tile on each side. */
  widenView({ scale, x, y }: View, { width, height }: Size): [View, Size] {
    const more = TILE_STRIDE_PX / this.density;
    return [{ scale, x: x - more / scale, y: y - more / scale }, { width: width + 2 * more, height: height + 2 * more }];
  }

  /** Forgets tiles that are out of sight. */
  trim(view: View, size: Size) {
    if (this.tiles.size <= TILES_MAX) return;
    const kept = new Set<number>();
    this.visit(...this.widenView(view, size), (column, line) => void kept.add(keyOf(column, line)));
    for (const [key, tile] of this.tiles) {
      if (kept.has(key)) continue;
      const canvas = this.canvases.get(tile);
      if (canvas) this.spare.push(this.element.removeChild(canvas));
      this.canvases.delete(tile);
      this.tiles.delete(key);
    }
  }
}
