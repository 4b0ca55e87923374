// A layer of one canvas, as large as the map. Its tiles cost less than a mosaic's, since the browser has no element and no memory to make for each.

import { keyOf, Layer, LAYER_STYLE, TILE_STRIDE_PX, type Tile } from "./layer";
import type { Painter } from "./painter";
import type { Size, View } from "./view";

/** It reaches so far beyond its view, in its own pixels: a zoom rarely arrives at the very view that was foreseen. */
const MARGIN_PX = 8;

export class Board extends Layer {
  readonly canvas: OffscreenCanvas;
  /** How many tiles were ever painted on it. */
  version = 0;
  private readonly context: OffscreenCanvasRenderingContext2D;

  constructor(painter: Painter, view: View, size: Size, density: number) {
    super(painter, view.scale, density);
    [this.left, this.top] = [view.x, view.y].map(at => Math.round(at * this.resolution) - MARGIN_PX);
    const [width, height] = [size.width, size.height].map(length => Math.ceil(length * density) + 2 * MARGIN_PX);
    this.canvas = new OffscreenCanvas(width, height);
    this.context = this.canvas.getContext("2d", { alpha: false })!;
    for (let line = 0; line * TILE_STRIDE_PX < height; line++) {
      for (let column = 0; column * TILE_STRIDE_PX < width; column++) this.tiles.set(keyOf(column, line), { column, line, paintedAt: 0, isStale: false });
    }
  }

  /** Takes for granted that it was painted: a board is not shown before. */
  covers(view: View, size: Size): boolean {
    const [left, top, right, bottom] = this.locateView(view, size);
    return left >= 0 && top >= 0 && right <= this.canvas.width && bottom <= this.canvas.height;
  }

  protected listTiles(): Tile[] {
    return [...this.tiles.values()];
  }

  protected paintTile({ column, line }: Tile) {
    const [x, y] = [column * TILE_STRIDE_PX, line * TILE_STRIDE_PX];
    this.painter.paint(this.context, x, y, { left: this.left + x, top: this.top + y, scale: this.resolution }, this.holes, this.density);
    this.version++;
  }

  /** Gives its memory back at once. */
  close() {
    this.canvas.width = 0;
  }
}

/** Shows one board after another. A canvas in the page has four copies of its pixels, and to get memory for those would be seen as a jerk. */
export class Easel {
  readonly element = document.createElement("canvas");
  private board?: Board;
  private version = 0;

  constructor() {
    this.element.style.cssText = LAYER_STYLE;
  }

  show(board: Board): HTMLElement {
    const { element } = this;
    if (board !== this.board || board.version !== this.version) {
      const { width, height } = board.canvas;
      if (element.width !== width || element.height !== height) Object.assign(element, { width, height });
      element.getContext("2d", { alpha: false })!.drawImage(board.canvas, 0, 0);
      [this.board, this.version] = [board, board.version];
    }
    return element;
  }
}
