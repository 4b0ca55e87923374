// A layer with a canvas for each tile, so it grows to wherever it is dragged.

import type { Box } from "../hall/types";
import { keyOf, Layer, LAYER_STYLE, TILE_STRIDE_PX, type Tile } from "./layer";
import { TILE_PX, type Painter } from "./painter";
import type { Size, View } from "./view";

export class Mosaic extends Layer {
  readonly element = document.createElement("div");
  private readonly scratch = new OffscreenCanvas(TILE_PX, TILE_PX).getContext("2d", { alpha: false, willReadFrequently: true })!;
  private readonly canvases = new Map<Tile, ImageBitmapRenderingContext>();
  /** The columns and lines of tiles that keep their canvases. */
  private kept: Box = [0, 0, 0, 0];

  constructor(painter: Painter, scale: number, density: number) {
    super(painter, scale, density);
    this.element.style.cssText = LAYER_STYLE;
    // Not at the origin of the plan, which may be further away than a page can lay out.
    [this.left, this.top] = painter.hall.box.map(at => Math.floor(at * this.resolution));
  }

  /** The first and the last column and line of a view. */
  private locateTiles(view: View, size: Size): Box {
    return this.locateView(view, size).map(at => Math.floor(at / TILE_STRIDE_PX)) as Box;
  }

  /** Calls `take` with the place of each tile of a view, until it returns false. */
  private visit(view: View, size: Size, take: (column: number, line: number) => boolean | void): boolean {
    const [left, top, right, bottom] = this.locateTiles(view, size);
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
    let context = this.canvases.get(tile);
    if (!context) {
      this.canvases.set(tile, (context = this.takeSpareCanvas() ?? this.addCanvas()));
      (context.canvas as HTMLCanvasElement).style.transform = `translate(${left}px,${top}px)`;
    }
    this.painter.paint(this.scratch, 0, 0, { left: this.left + left, top: this.top + top, scale: this.resolution }, this.holes, this.density);
    context.transferFromImageBitmap(this.scratch.canvas.transferToImageBitmap());
  }

  /** Forgets the oldest tile that is not kept. To move its canvas costs little; to add or remove one has the page laid out and painted. */
  private takeSpareCanvas(): ImageBitmapRenderingContext | null {
    const [left, top, right, bottom] = this.kept;
    for (const [tile, context] of this.canvases) {
      if (tile.column >= left && tile.column <= right && tile.line >= top && tile.line <= bottom) continue;
      this.canvases.delete(tile);
      this.tiles.delete(keyOf(tile.column, tile.line));
      return context;
    }
    return null;
  }

  private addCanvas(): ImageBitmapRenderingContext {
    const canvas = Object.assign(document.createElement("canvas"), { width: TILE_PX, height: TILE_PX });
    canvas.style.cssText = `${LAYER_STYLE};width:${TILE_PX}px;height:${TILE_PX}px`;
    // Not a context to draw with: each of those costs something in every frame, also while it stays as it is.
    return this.element.appendChild(canvas).getContext("bitmaprenderer", { alpha: false })!;
  }

  /** Keeps the tiles of a view: new tiles take the canvases of others. Call it before `paint`, with all that is to be painted. */
  keep(view: View, size: Size) {
    this.kept = this.locateTiles(view, size);
  }
}
