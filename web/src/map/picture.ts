// The seats of a hall as one small picture, without the stage.

import type { Hall } from "../hall/types";
import type { Context } from "./labels";
import { paintSeats } from "./raster";
import { packColor, type SeatStyle } from "./style";

/** Which part of the plan a picture shows: left, top, width and height. */
export type Part = [left: number, top: number, width: number, height: number];

/** The part in which there are seats. */
export function measureSeats({ blocks, box: [left, , right, bottom], pitch }: Hall): Part {
  const top = Math.min(...blocks.map(block => block.box[1])) - pitch;
  return [left, top, right - left, bottom - top];
}

/** Paints a part `width` pixels wide. `looks` has the index of each seat's style. */
export function paintPicture(context: Context, hall: Hall, looks: Uint8Array, styles: SeatStyle[], ground: string, width: number, part: Part) {
  const [left, top, length, depth] = part;
  const { canvas } = context;
  const scale = width / length;
  canvas.width = width;
  canvas.height = Math.max(1, Math.round(depth * scale));
  const image = context.createImageData(canvas.width, canvas.height);
  const data = new Int32Array(image.data.buffer).fill(0xff000000 | packColor(ground));
  paintSeats({ data, width, scale, left: left * scale, top: top * scale }, hall, looks, styles, null);
  context.putImageData(image, 0, 0);
}
