// A clear canvas over the tiles. To draw on it copies all of its pixels, so it is hidden while it is empty, and moved instead of drawn anew.

import type { Size, View } from "./view";

/** Gives what to draw with, in CSS pixels. Whoever has nothing to draw does not call it. */
export type Pen = () => CanvasRenderingContext2D;

/** What was drawn follows a view that is zoomed up to so many times, or moved up to this part of its size. */
const FOLLOWS = { zoom: 1.25, move: 0.25 };

export class Sheet {
  readonly canvas = document.createElement("canvas");
  /** The view for which something is on it. */
  private view: View | null = null;

  constructor() {
    this.canvas.style.cssText = "display:none;position:absolute;left:0;top:0;transform-origin:0 0;will-change:transform";
  }

  /** Replaces what is on it. */
  draw<T>(view: View, { width, height }: Size, density: number, draw: (pen: Pen) => T): T {
    const { canvas } = this;
    let context: CanvasRenderingContext2D | undefined;
    const begin = () => {
      const [columns, lines] = [Math.round(width * density), Math.round(height * density)];
      if (canvas.width !== columns || canvas.height !== lines) Object.assign(canvas, { width: columns, height: lines });
      Object.assign(canvas.style, { width: `${columns / density}px`, height: `${lines / density}px`, transform: "" });
      const cleared = canvas.getContext("2d")!;
      cleared.setTransform(density, 0, 0, density, 0, 0);
      cleared.clearRect(0, 0, width + 1, height + 1);
      return cleared;
    };
    const result = draw(() => (context ??= begin()));
    this.view = context ? view : null;
    canvas.style.display = context ? "" : "none";
    return result;
  }

  /** Moves what is on it along with the hall. Returns false if it has to be drawn anew for this view. */
  follow({ scale, x, y }: View, size: Size): boolean {
    if (!this.view) return false;
    const [ratio, left, top] = [scale / this.view.scale, (this.view.x - x) * scale, (this.view.y - y) * scale];
    if (Math.max(ratio, 1 / ratio) > FOLLOWS.zoom || Math.max(Math.abs(left) / size.width, Math.abs(top) / size.height) > FOLLOWS.move) return false;
    this.canvas.style.transform = `translate(${left}px,${top}px) scale(${ratio})`;
    return true;
  }
}
