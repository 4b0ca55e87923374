// Paints tiles: ground and plates, then seats, then numbers or the names of blocks.

import type { Area, Hall } from "../hall/types";
import { BlockNames, type Context } from "./labels";
import { shapeArea, shapePlate } from "./plate";
import { paintSeats, type Holes, type Pixels } from "./raster";
import { reaches, ShapeBrush, type Shape } from "./shapes";
import { paintStanding } from "./standing";
import { packColor, type Skin } from "./style";

export const TILE_PX = 256;
/** Neighbours must be so far apart, in CSS pixels, for letters at the rows and for numbers in the seats. */
const ROW_LETTERS_PX = 9;
const SEAT_NUMBERS_PX = 20;
/** The largest size of the name of an area, in units of the plan. */
const AREA_TEXT_MAX = 200;
/** A text without a shape is left out while its letters are smaller, in pixels of a tile. */
const TEXT_PX_MIN = 5;
/** No letter is narrower, in parts of the font size. */
const LETTER_WIDTH_MIN = 0.2;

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
  readonly hall: Hall;
  private readonly image = new ImageData(TILE_PX, TILE_PX);
  private readonly data = new Int32Array(this.image.data.buffer);
  private readonly brush = new ShapeBrush(TILE_PX);
  private readonly edge = new Path2D(`M0 0H${TILE_PX}V${TILE_PX}H0z`);
  private readonly plates: Shape[];
  private readonly areas: Shape[];
  /** The width of the name of each area, at a font size of 1. */
  private readonly textWidths = new Map<string, number>();
  /** None for a hall whose blocks have no names. */
  names: BlockNames | null = null;

  constructor(private readonly options: PainterOptions, public skin: Skin) {
    this.hall = options.hall;
    this.setSkin(skin);
    this.plates = options.hall.blocks.filter(({ corners }) => !corners).map(block => shapePlate(block, options.hall));
    this.areas = options.hall.areas.filter(({ corners }) => corners.length).map(shapeArea);
  }

  /** Measures the labels of the blocks again, because their language may have changed. */
  setSkin(skin: Skin) {
    const { hall, freeOfBlock } = this.options;
    this.skin = skin;
    this.names = freeOfBlock ? new BlockNames(hall, freeOfBlock, skin) : null;
  }

  /** Paints a tile of the hall onto a canvas, at `x` and `y`. */
  paint(context: Context, x: number, y: number, { scale, left, top }: Pick<Pixels, "scale" | "left" | "top">, holes: Holes, density: number) {
    const { brush, hall, skin, options: { labels, looks } } = this;
    const pixels = { data: this.data.fill(0xff000000 | packColor(skin.ground)), width: TILE_PX, scale, left, top };
    if (skin.plate !== skin.ground) brush.paint(pixels, this.plates, packColor(skin.plate));
    brush.paint(pixels, this.areas, packColor(skin.stage));
    paintSeats(pixels, hall, looks, skin.seats, holes);
    context.putImageData(this.image, x, y);
    // A word on the edge is written by both tiles, each its own part.
    context.save();
    context.translate(x, y);
    context.clip(this.edge);
    context.textAlign = "center";
    context.textBaseline = "middle";
    for (const area of hall.areas) if (reaches(area.box, AREA_TEXT_MAX, pixels)) this.nameArea(context, area, pixels);
    for (const block of hall.standing) {
      if (skin.styleStanding && reaches(block.box, (2 * density) / scale, pixels)) paintStanding(context, block, skin.styleStanding(hall.block[block.first]), skin, pixels, density);
    }
    if (holes) this.names?.write(context, pixels, holes, skin, density);
    this.names?.writeCaptions(context, pixels, skin, density);
    if (labels && hall.pitch * scale >= ROW_LETTERS_PX * density) this.write(context, pixels, density);
    context.restore();
  }

  /** Writes the name of an area, where it has room. */
  private nameArea(context: Context, { box, corners, text }: Area, { scale, left, top }: Pixels) {
    if (!text) return;
    const { hall, skin } = this;
    // A name grows to stay legible while its shape has room. A text alone keeps its size, or it would run into its neighbours.
    const size = Math.min(AREA_TEXT_MAX, corners.length ? Math.max(text.size, 13 / scale) : text.size);
    const room = corners.length ? box[2] - box[0] : Infinity;
    if (corners.length ? size * LETTER_WIDTH_MIN * text.text.length > room : size * scale < TEXT_PX_MIN) return;
    // Measured once: a browser is slow to make a font of a new size, and most names have no room at most scales.
    if (!this.textWidths.has(text.text)) {
      context.font = `600 ${AREA_TEXT_MAX}px ${skin.font}`;
      this.textWidths.set(text.text, context.measureText(text.text).width / AREA_TEXT_MAX);
    }
    const width = this.textWidths.get(text.text)! * size;
    if (width > room) return;
    let hidesSeat = false;
    hall.grid.visit(text.x - width / 2, text.y - size / 2, text.x + width / 2, text.y + size / 2, seat => {
      hidesSeat ||= Math.abs(hall.x[seat] - text.x) < width / 2 && Math.abs(hall.y[seat] - text.y) < size / 2;
    });
    if (hidesSeat) return;
    context.font = `600 ${Math.max(1, Math.floor(size * scale))}px ${skin.font}`;
    context.fillStyle = corners.length ? skin.stageInk : skin.muted;
    context.fillText(text.text, text.x * scale - left, (text.y + size * 0.04) * scale - top);
  }

  /** Writes the letters of the rows before their first seats, and numbers into the seats. */
  private write(context: Context, pixels: Pixels, density: number) {
    const { hall, looks } = this.options;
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
