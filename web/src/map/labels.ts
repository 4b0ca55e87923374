// The names of blocks, and the letters of rows whose ends are out of sight.

import type { Block, Box, Hall } from "../hall/types";
import { placeCaptions, type Caption } from "./captions";
import type { Pixels } from "./raster";
import { reaches } from "./shapes";
import type { Pen } from "./sheet";
import type { Skin } from "./style";
import type { Size, View } from "./view";

export type Context = CanvasRenderingContext2D | OffscreenCanvasRenderingContext2D;

/** Neighbours further apart than this, in pixels, are seats to choose; nearer ones are a block to open. */
const SEATS_FROM_PX = 11;

/** Size of names and counts in a hall that is `HALL_PX` wide. They grow and shrink a little with it. */
const NAME_PX = 13.5;
const COUNT_PX = 10;
const HALL_PX = 560;
/** Size of a name beside its block: in parts of the distance of neighbours, and its bounds in pixels. */
const CAPTION = { size: 0.75, minPx: 9, maxPx: 16 };

/** Whether blocks are shown by their names, and a press opens one. */
export const showsBlocks = (hall: Hall, scale: number): boolean => hall.pitch * scale < SEATS_FROM_PX;

/** The number or letter at the end of each name, where that tells the blocks apart: "106" for "Lower 106". */
export function shortNames(blocks: Block[]): string[] {
  const last = blocks.map(({ name, corners }) => corners ? name : name.match(/ (\S*\d\S*|[A-Z]{1,2})$/)?.[1] ?? name);
  return last.map((name, index) => (last.indexOf(name) === last.lastIndexOf(name) ? name : blocks[index].name));
}

/** The names of the blocks, each with the number of its free seats. */
export class BlockNames {
  private readonly names: string[];
  /** At the sizes of `NAME_PX` and `COUNT_PX`. */
  private readonly widths: { name: number; count: number }[];
  /** For the scale that was painted last. */
  private captions: { scale: number; placed: Caption[] } | undefined;

  constructor(private readonly hall: Hall, private readonly free: ArrayLike<number>, { font, formatSeatsLeft }: Skin) {
    const context = new OffscreenCanvas(1, 1).getContext("2d")!;
    this.names = shortNames(hall.blocks);
    context.font = `700 ${NAME_PX}px ${font}`;
    const nameWidths = this.names.map(name => context.measureText(name).width);
    context.font = `500 ${COUNT_PX}px ${font}`;
    this.widths = hall.blocks.map(({ first, end }, index) =>
      ({ name: nameWidths[index], count: formatSeatsLeft ? context.measureText(formatSeatsLeft(end - first)).width : Infinity }));
  }

  private size(scale: number): number {
    return Math.min(1.35, Math.max(0.8, ((this.hall.box[2] - this.hall.box[0]) * scale) / HALL_PX));
  }

  /** The space that a label takes. A small block shows only its name, and a smaller one nothing. */
  private room(index: number, scale: number): { width: number; height: number; hasCount: boolean } | undefined {
    const { box: [left, top, right, bottom], depth, corners } = this.hall.blocks[index];
    // A standing area has its own label.
    if (corners) return undefined;
    const size = this.size(scale);
    const { name, count } = this.widths[index];
    return [
      { width: Math.max(name + 8, count + 7) * size, height: (NAME_PX + COUNT_PX + 8) * size, hasCount: true },
      { width: (name + 8) * size, height: (NAME_PX + 6) * size, hasCount: false },
    ].find(({ width, height }) => (right - left + this.hall.pitch) * scale > width + 2 && (bottom - top + depth) * scale > height + 2);
  }

  /** Rectangles that the seats leave free for the names, in device pixels of the whole hall; none from near. */
  holes(scale: number, density: number): Float32Array | null {
    if (!showsBlocks(this.hall, scale)) return null;
    const holes = new Float32Array(this.names.length * 4);
    this.hall.blocks.forEach(({ middle }, index) => {
      const room = this.room(index, scale);
      if (!room) return;
      const x = middle[0] * scale;
      const y = middle[1] * scale;
      const corners = [x - room.width / 2, y - room.height / 2, x + room.width / 2, y + room.height / 2];
      holes.set(corners.map(at => at * density), index * 4);
    });
    return holes;
  }

  /** Writes the names that have no room among the seats, which from near are all, beside their blocks. */
  writeCaptions(context: Context, pixels: Pixels, skin: Skin, density: number) {
    const { hall } = this;
    const scale = pixels.scale / density;
    const sizePx = Math.min(CAPTION.maxPx, Math.max(CAPTION.minPx, hall.pitch * scale * CAPTION.size));
    if (this.captions?.scale !== scale) {
      const holes = this.holes(scale, 1 / scale) ?? new Float32Array(this.names.length * 4);
      const labels = hall.blocks.map((_, index) => [...holes.subarray(index * 4, index * 4 + 4)] as Box);
      const isNamed = (index: number) => hall.blocks[index].corners || labels[index][0] < labels[index][2];
      const widths = this.widths.map(({ name }, index) => (isNamed(index) ? 0 : (name * sizePx) / NAME_PX / scale));
      this.captions = { scale, placed: placeCaptions(hall, widths, sizePx / scale, labels.filter(([left, , right]) => left < right)) };
    }
    const shown = this.captions.placed.filter(({ box }) => reaches(box, sizePx / scale, pixels));
    if (!shown.length) return;
    context.font = `700 ${sizePx * density}px ${skin.font}`;
    context.fillStyle = skin.ink;
    for (const { block, x, y } of shown) context.fillText(this.names[block], x * pixels.scale - pixels.left, y * pixels.scale - pixels.top);
  }

  /** Writes the names that reach into a tile. */
  write(context: Context, { left, scale, top, width }: Pixels, holes: Float32Array, skin: Skin, density: number) {
    const size = this.size(scale / density) * density;
    const shown = this.hall.blocks.flatMap(({ middle: [x, y] }, index) => {
      const at = index * 4;
      const isInside = holes[at + 2] > Math.max(left, holes[at]) && holes[at] < left + width && holes[at + 3] > top && holes[at + 1] < top + width;
      return isInside ? [{ index, x: x * scale - left, y: y * scale - top, hasCount: this.room(index, scale / density)?.hasCount }] : [];
    });
    if (!shown.length) return;
    context.font = `700 ${NAME_PX * size}px ${skin.font}`;
    context.fillStyle = skin.ink;
    for (const { index, x, y, hasCount } of shown) context.fillText(this.names[index], x, y + (hasCount ? -COUNT_PX / 2 : 1) * size);
    context.font = `500 ${COUNT_PX * size}px ${skin.font}`;
    context.fillStyle = skin.muted;
    for (const { index, x, y, hasCount } of shown) {
      if (hasCount && skin.formatSeatsLeft) context.fillText(skin.formatSeatsLeft(this.free[index]), x, y + (NAME_PX / 2 + 1.5) * size);
    }
  }
}

/** So wide is the edge of the view in which rows have their letters. */
export const ROW_EDGE_PX = 64;

/** Writes the letter of each row whose first seat is out of sight at the edge of the view. */
export function drawRowLetters(pen: Pen, hall: Hall, skin: Skin, view: View, size: Size) {
  const unit = hall.pitch * view.scale;
  if (unit < 16) return;
  const margin = 14;
  const screenX = (seat: number) => (hall.x[seat] - view.x) * view.scale;
  const screenY = (seat: number) => (hall.y[seat] - view.y) * view.scale;
  const isSeen = (seat: number) =>
    screenX(seat) > margin && screenX(seat) < size.width - margin && screenY(seat) > margin && screenY(seat) < size.height - margin;
  const letters: { label: string; y: number; width: number }[] = [];
  for (const { box, rows, isSolid } of hall.blocks) {
    const isOutside = (box[2] - view.x) * view.scale < 0 || (box[0] - view.x) * view.scale > margin ||
      (box[3] - view.y) * view.scale < 0 || (box[1] - view.y) * view.scale > size.height;
    if (!isSolid || isOutside) continue;
    for (const { first, end, label } of rows) {
      if (screenX(first) > margin) continue;
      let seat = first;
      while (seat < end && !isSeen(seat)) seat++;
      if (seat === end) continue;
      const back = Math.min(unit * 0.5, screenX(seat) - margin);
      const width = screenX(seat) - back * hall.cos[seat] + 11;
      if (width <= ROW_EDGE_PX) letters.push({ label, y: screenY(seat) - back * hall.sin[seat], width });
    }
  }
  if (!letters.length) return;
  const context = pen();
  context.fillStyle = skin.plate;
  for (const { y, width } of letters) context.fillRect(0, y - unit / 2, width, unit);
  context.font = `650 12px ${skin.font}`;
  context.textAlign = "center";
  context.textBaseline = "middle";
  context.fillStyle = skin.muted;
  for (const { label, y } of letters) context.fillText(label, margin, y + 0.5);
}
