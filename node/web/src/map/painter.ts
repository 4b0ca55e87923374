// Paints tiles: ground and plates, then seats, then numbers or the names of blocks.

import type { Area, Hall } from "../hall/hall";
import { BlockNames } from "./labels";
import { shapeArea, shapePlate } from "./plate";
import { paintSeats, type Holes, type Pixels } from "./raster";
import { reaches, ShapeBrush, type Shape } from "./shapes";
import { packColor, type Skin } from "./style";
import { TILE_PX } from "./tile";

/** Neighbours must be so far apart, in CSS pixels, for letters at the rows and for numbers in the seats. */
const ROW_LETTERS_PX = 9;
const SEAT_NUMBERS_PX = 20;
/** The largest size of the name of an area, in units of the plan. */
const AREA_TEXT_MAX = 200;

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
  private readonly image = new ImageData(TILE_PX, TILE_PX);
  private readonly data = new Uint32Array(this.image.data.buffer);
  private readonly brush = new ShapeBrush(TILE_PX);
  private readonly plates: Shape[];
  private readonly areas: Shape[];
  /** None for a hall whose blocks have no names. */
  readonly names: BlockNames | null;

  constructor(private readonly options: PainterOptions, public skin: Skin) {
    Object.assign(this.scratch, { textAlign: "center", textBaseline: "middle" });
    this.names = options.freeOfBlock ? new BlockNames(options.hall, options.freeOfBlock, this.scratch, skin.font) : null;
    this.plates = options.hall.blocks.map(block => shapePlate(block, options.hall));
    this.areas = options.hall.areas.map(shapeArea);
  }

  /** Paints the tile whose first pixel is at `left` and `top`, in pixels of the whole hall. */
  paint(left: number, top: number, scale: number, holes: Holes, density: number): ImageBitmap {
    const { brush, scratch, skin, options: { hall, labels, looks } } = this;
    const pixels = { data: this.data.fill(0xff000000 | packColor(skin.ground)), width: TILE_PX, scale, left, top };
    if (skin.plate !== skin.ground) brush.paint(pixels, this.plates, packColor(skin.plate));
    brush.paint(pixels, this.areas, packColor(skin.stage));
    paintSeats(pixels, hall, looks, skin.seats, holes);
    scratch.putImageData(this.image, 0, 0);
    for (const area of hall.areas) if (reaches(area.box, AREA_TEXT_MAX, pixels)) this.nameArea(area, pixels);
    if (holes) this.names?.write(scratch, pixels, holes, skin, density);
    if (labels && hall.pitch * scale >= ROW_LETTERS_PX * density) this.write(pixels, density);
    return scratch.canvas.transferToImageBitmap();
  }

  /** Writes the name of an area, where it has room. */
  private nameArea({ box, text }: Area, { scale, left, top }: Pixels) {
    if (!text) return;
    const { scratch, skin, options: { hall } } = this;
    const size = Math.min(AREA_TEXT_MAX, Math.max(text.size, 13 / scale));
    scratch.font = `600 ${size * scale}px ${skin.font}`;
    const width = scratch.measureText(text.text).width / scale;
    let hidesSeat = false;
    hall.grid.visit(text.x - width / 2, text.y - size / 2, text.x + width / 2, text.y + size / 2, seat => {
      hidesSeat ||= Math.abs(hall.x[seat] - text.x) < width / 2 && Math.abs(hall.y[seat] - text.y) < size / 2;
    });
    if (hidesSeat || width > box[2] - box[0]) return;
    scratch.fillStyle = skin.stageInk;
    scratch.fillText(text.text, text.x * scale - left, (text.y + size * 0.04) * scale - top);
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
      if (!block.isSolid || !reaches(block.box, hall.pitch * 3, pixels)) continue;
      for (const { first, label } of block.rows) {
        const x = hall.x[first] * scale - left - hall.cos[first] * unit * 1.22;
        const y = hall.y[first] * scale - top - hall.sin[first] * unit * 1.22;
        if (isInside(x, y)) context.fillText(label, x, y);
      }
    }
    if (unit >= SEAT_NUMBERS_PX * density) {
      context.font = `600 ${Math.min(unit * 0.4, 8 * density + unit / 6)}px ${this.skin.font}`;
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
