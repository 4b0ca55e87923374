// The whole hall, small, with a frame around what the map shows: so one knows where one is, and where there are still seats.

import type { Hall } from "../hall/types";
import { paintPicture, type Part } from "../map/picture";
import type { SeatMap } from "../map/seat-map";
import type { Inset } from "../map/view";
import { h } from "./dom";

const WIDTH_PX = 148;
/** So many times the frame is stretched or squeezed at most, before it gets another size. */
const STRETCH_MAX = 1.3;

export class Overview {
  private readonly canvas = document.createElement("canvas");
  private readonly frame = h("i");
  readonly element = h("div", { class: "overview", "aria-hidden": true, hidden: true }, this.canvas, this.frame);
  private readonly part: Part;
  /** Pixels for each unit of the plan. */
  private readonly scale: number;
  private frameSize = { width: 0, height: 0 };
  private paintedAt = -Infinity;
  /** The areas never change, and there may be 10,000. */
  private areas?: { color: string; picture: OffscreenCanvas };

  constructor(private readonly map: SeatMap, private readonly hall: Hall, private readonly looks: Uint8Array) {
    const [left, top, right, bottom] = hall.box;
    this.part = [left, top, right - left, bottom - top];
    this.scale = WIDTH_PX / (right - left);
    Object.assign(this.canvas, { width: WIDTH_PX * 2, height: Math.round((bottom - top) * this.scale * 2) });
    const look = (event: PointerEvent) => {
      if (!event.buttons) return;
      const box = this.canvas.getBoundingClientRect();
      map.lookAt(left + (event.clientX - box.left) / this.scale, top + (event.clientY - box.top) / this.scale);
    };
    this.element.addEventListener("pointerdown", look);
    this.element.addEventListener("pointermove", look);
  }

  /** An open block stands above it or beside it. */
  get insets(): Inset[] | undefined {
    const isShown = this.map.size.width > WIDTH_PX * 4;
    return isShown ? [[24, 24, this.part[3] * this.scale + 40, 24], [24, 72, 24, WIDTH_PX + 40]] : undefined;
  }

  /** Moves the frame; it is shown from near, while a part of the hall is out of sight. */
  follow() {
    const { map, scale, part: [left, top] } = this;
    this.element.toggleAttribute("hidden", map.showsBlocks || map.showsHall);
    if (this.element.hidden) return;
    const { view, size } = map;
    const { style } = this.frame;
    const [width, height] = [size.width, size.height].map(length => (length / view.scale) * scale);
    // A new size makes the browser lay out and paint again; stretching does not.
    if ([width / this.frameSize.width, height / this.frameSize.height].some(ratio => Math.max(ratio, 1 / ratio) > STRETCH_MAX)) {
      this.frameSize = { width, height };
      Object.assign(style, { width: `${width}px`, height: `${height}px` });
    }
    style.transform = `translate(${Math.round((view.x - left) * scale)}px, ${Math.round((view.y - top) * scale)}px) scale(${width / this.frameSize.width}, ${height / this.frameSize.height})`;
  }

  /** Paints the seats as they are now, if the picture is so old. The first one is painted while it is hidden, or it would hold up the first zoom. */
  refresh(ageMs: number) {
    const now = performance.now();
    if ((this.element.hidden && ageMs > 0 && this.paintedAt > 0) || now - this.paintedAt < ageMs) return;
    this.paintedAt = now;
    const { canvas, hall, looks, map: { skin }, part } = this;
    const context = new OffscreenCanvas(1, 1).getContext("2d")!;
    paintPicture(context, hall, looks, skin.seats, skin.ground, WIDTH_PX * 2, part);
    if (this.areas?.color !== skin.stage) this.areas = { color: skin.stage, picture: this.paintAreas(skin.stage) };
    context.drawImage(this.areas.picture, 0, 0);
    // As a bitmap, which costs nothing while the map is dragged.
    canvas.getContext("bitmaprenderer")!.transferFromImageBitmap(context.canvas.transferToImageBitmap());
  }

  private paintAreas(color: string): OffscreenCanvas {
    const { hall, part: [left, top, , height], scale } = this;
    const context = new OffscreenCanvas(WIDTH_PX * 2, Math.ceil(height * scale * 2)).getContext("2d")!;
    context.fillStyle = color;
    for (const { corners = [] } of [...hall.areas, ...hall.standing]) {
      context.beginPath();
      for (const [x, y] of corners) context.lineTo((x - left) * scale * 2, (y - top) * scale * 2);
      context.fill();
    }
    return context.canvas;
  }
}
