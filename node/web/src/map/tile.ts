// A square part of the hall at one scale. It keeps no pixels beside those that it shows: to paint it anew is quicker than to get memory for them.

export const TILE_PX = 256;
/** From one tile to the next. They share a line of pixels, or a seam would show between enlarged ones. */
export const STEP_PX = TILE_PX - 1;
/** While the picture moves, changes of seats wait so long. */
const CHANGE_DELAY_MS = 300;

export class Tile {
  readonly canvas = document.createElement("canvas");
  isPainted = false;
  /** Whether something in it has changed since. */
  isStale = false;
  paintedAt = 0;
  column = 0;
  line = 0;
  /** Not one to draw with: that would cost something in each frame, also while it stays as it is. */
  private readonly context = this.canvas.getContext("bitmaprenderer", { alpha: false })!;

  constructor() {
    this.canvas.width = this.canvas.height = TILE_PX;
    this.canvas.style.cssText = `position:absolute;width:${TILE_PX}px;height:${TILE_PX}px;contain:strict`;
  }

  /** Makes it another part of the hall. Its canvas is used again, since a new one takes longer than to paint it. */
  reset(column: number, line: number): this {
    Object.assign(this, { column, line, isPainted: false, paintedAt: 0 });
    Object.assign(this.canvas.style, { left: `${column * STEP_PX}px`, top: `${line * STEP_PX}px` });
    return this;
  }

  /** Whether it is to be painted now. */
  needsPaint(isMoving: boolean): boolean {
    return !this.isPainted || (this.isStale && !(isMoving && performance.now() - this.paintedAt < CHANGE_DELAY_MS));
  }

  show(picture: ImageBitmap) {
    this.context.transferFromImageBitmap(picture);
    this.isStale = false;
    this.isPainted = true;
    this.paintedAt = performance.now();
  }
}
