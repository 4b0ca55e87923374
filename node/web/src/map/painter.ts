// Paints tiles: ground and plates, then seats, then numbers or the names of blocks.

import type { Box } from "../hall/geometry";
import type { Area, Block, Hall } from "../hall/hall";
import { BlockNames } from "./labels";
import { paintSeats, type Holes, type Pixels } from "./raster";
import type { Skin } from "./style";
import { TILE_PX, type Tile } from "./tile";

/** Neighbours must be so far apart, in CSS pixels, for letters at the rows and for numbers in the seats. */
const ROW_LETTERS_PX = 9;
const SEAT_NUMBERS_PX = 20;
/** The width of the pen that makes an outline of seats a plate around them, in parts of the usual distance of neighbours. */
const PLATE_PEN = 1.7;
/** The width of the pen that rounds the corners of the stage, in units of the plan. */
const AREA_PEN = 16;

/** The sign of a place for somebody in a wheelchair, as text and not as a coloured picture. */
export const WHEELCHAIR = "\u267f\ufe0e";

export interface PainterOptions {
  hall: Hall;
  /** The style of each seat, as an index into `skin.seats`. */
  looks: Uint8Array;
  /** Whether rows have their letters and seats their numbers. */
  labels: boolean;
  /** How many seats of each block are free. Without it blocks have no names. */
  freeOfBlock?: ArrayLike<number> | undefined;
}

export class Painter {
  private readonly scratch = new OffscreenCanvas(TILE_PX, TILE_PX).getContext("2d", { alpha: false, willReadFrequently: true })!;
  private readonly outlines: Path2D[];
  /** None for a hall whose blocks have no names. */
  readonly names: BlockNames | null;

  constructor(private readonly options: PainterOptions, public skin: Skin) {
    Object.assign(this.scratch, { textAlign: "center", textBaseline: "middle", lineJoin: "round", lineCap: "round" });
    this.names = options.freeOfBlock ? new BlockNames(options.hall, options.freeOfBlock, this.scratch, skin.font) : null;
    this.outlines = options.hall.blocks.map(block => outline(block, options.hall));
  }

  paint(tile: Tile, holes: Holes, density: number) {
    const { hall, looks } = this.options;
    tile.plate ??= this.paintPlate(tile);
    for (const rect of tile.takeStale()) {
      tile.clear(rect);
      paintSeats(tile.pixels, hall, looks, this.skin.seats, holes, rect);
    }
    const { scratch } = this;
    scratch.putImageData(tile.image, 0, 0);
    if (holes) this.names?.write(scratch, tile.pixels, holes, this.skin, density);
    if (this.options.labels && hall.pitch * tile.pixels.scale >= ROW_LETTERS_PX * density) this.write(tile.pixels, density);
    tile.context.transferFromImageBitmap(scratch.canvas.transferToImageBitmap());
  }

  /** Whether something within `margin` of a box is in a tile. */
  private reaches([x0, y0, x1, y1]: Box, margin: number, { scale, left, top }: Pixels): boolean {
    return (x1 + margin) * scale > left && (x0 - margin) * scale < left + TILE_PX && (y1 + margin) * scale > top && (y0 - margin) * scale < top + TILE_PX;
  }

  private paintPlate(tile: Tile): Uint32Array {
    const { hall } = this.options;
    const { scratch, skin } = this;
    const { scale, left, top } = tile.pixels;
    scratch.fillStyle = skin.ground;
    scratch.fillRect(0, 0, TILE_PX, TILE_PX);
    scratch.setTransform(scale, 0, 0, scale, -left, -top);
    scratch.fillStyle = scratch.strokeStyle = skin.plate;
    scratch.lineWidth = hall.pitch * PLATE_PEN;
    hall.blocks.forEach((block, index) => {
      if (skin.plate === skin.ground || !this.reaches(block.box, hall.pitch * 2, tile.pixels)) return;
      if (block.isSolid) scratch.fill(this.outlines[index]);
      scratch.stroke(this.outlines[index]);
    });
    for (const area of hall.areas) if (this.reaches(area.box, AREA_PEN, tile.pixels)) this.paintArea(area, scale);
    scratch.resetTransform();
    return new Uint32Array(scratch.getImageData(0, 0, TILE_PX, TILE_PX).data.buffer);
  }

  private paintArea({ box, corners, text }: Area, scale: number) {
    const { scratch, skin } = this;
    scratch.fillStyle = scratch.strokeStyle = skin.stage;
    scratch.lineWidth = AREA_PEN;
    scratch.beginPath();
    for (const [x, y] of corners) scratch.lineTo(x, y);
    scratch.closePath();
    scratch.fill();
    scratch.stroke();
    if (!text) return;
    const size = Math.min(200, Math.max(text.size, 13 / scale));
    scratch.font = `600 ${size}px ${skin.font}`;
    if (scratch.measureText(text.text).width > box[2] - box[0]) return;
    scratch.fillStyle = skin.stageInk;
    scratch.fillText(text.text, text.x, text.y + size * 0.04);
  }

  /** Writes the letters of the rows before their first seats, and numbers into the seats. */
  private write(pixels: Pixels, density: number) {
    const { hall, looks } = this.options;
    const context = this.scratch;
    const { left, scale, top } = pixels;
    const unit = hall.pitch * scale;
    const isInside = (x: number, y: number) => Math.min(x, y) > -unit / 2 && Math.max(x, y) < TILE_PX + unit / 2;
    context.font = `600 ${Math.min(13, Math.max(9, unit / density / 2)) * density}px ${this.skin.font}`;
    context.fillStyle = this.skin.muted;
    for (const block of hall.blocks) {
      if (!block.isSolid || !this.reaches(block.box, hall.pitch * 3, pixels)) continue;
      for (const { first, label } of block.rows) {
        const x = hall.x[first] * scale - left - hall.cos[first] * unit * 1.22;
        const y = hall.y[first] * scale - top - hall.sin[first] * unit * 1.22;
        if (isInside(x, y)) context.fillText(label, x, y);
      }
    }
    if (unit >= SEAT_NUMBERS_PX * density) {
      context.font = `600 ${Math.min(14 * density, unit * 0.4)}px ${this.skin.font}`;
      let inkBefore = "";
      hall.grid.visit((left - unit) / scale, (top - unit) / scale, (left + TILE_PX + unit) / scale, (top + TILE_PX + unit) / scale, seat => {
        const { ink } = this.skin.seats[looks[seat]];
        const x = hall.x[seat] * scale - left;
        const y = hall.y[seat] * scale - top;
        if (!ink || !isInside(x, y)) return;
        if (ink !== inkBefore) context.fillStyle = inkBefore = ink;
        context.fillText(hall.wheelchair.has(seat) ? WHEELCHAIR : hall.number[seat], x, y + unit * 0.02);
      });
    }
  }
}

/** Around a solid block: first row, ends of the rows, last row. Else along each row. A broad round pen makes plates of it. */
function outline({ rows, isSolid }: Block, { x, y }: Hall): Path2D {
  const path = new Path2D();
  const lineTo = (seat: number) => path.lineTo(x[seat], y[seat]);
  const follow = (first: number, end: number) => {
    // Every fourth seat is enough for a curve. The point beside the last one makes a single seat visible.
    for (let seat = first; seat < end; seat += 4) lineTo(seat);
    path.lineTo(x[end - 1] + 0.01, y[end - 1]);
  };
  if (!isSolid) {
    for (const { first, end } of rows) {
      path.moveTo(x[first], y[first]);
      follow(first, end);
    }
    return path;
  }
  const last = rows[rows.length - 1];
  follow(rows[0].first, rows[0].end);
  for (const row of rows.slice(1, -1)) lineTo(row.end - 1);
  for (let seat = last.end - 1; seat > last.first; seat -= 4) lineTo(seat);
  lineTo(last.first);
  for (const row of rows.slice(1, -1).reverse()) lineTo(row.first);
  path.closePath();
  return path;
}
