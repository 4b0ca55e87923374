// Draws standing areas: the shape, and its name with a few facts.

import type { Block } from "../hall/types";
import type { Context } from "./labels";
import type { Skin, StandingStyle } from "./style";

/** The font size of an area's name, in CSS pixels. Below the minimum, the facts are left out from the last. */
const TEXT_PX = { min: 10, max: 20 };
const LINE_HEIGHT = 1.3;

/** Makes the outline the current path. `left` and `top` are in pixels of the whole hall. */
export function traceStanding(context: Context, { corners = [] }: Block, scale: number, left: number, top: number): void {
  context.beginPath();
  for (const [x, y] of corners) context.lineTo(x * scale - left, y * scale - top);
  context.closePath();
  context.lineJoin = "round";
}

export function paintStanding(context: Context, block: Block, { fill, edge, facts }: StandingStyle, skin: Skin, { scale, left, top }: { scale: number; left: number; top: number }, density: number): void {
  traceStanding(context, block, scale, left, top);
  context.fillStyle = fill;
  context.fill();
  context.strokeStyle = edge;
  context.lineWidth = 1.5 * density;
  context.stroke();
  const { box, middle: [x, y], name } = block;
  const [width, height] = [(box[2] - box[0]) * scale * 0.9, (box[3] - box[1]) * scale * 0.9];
  const lines = [name, ...facts].slice(0, Math.floor(height / (TEXT_PX.min * density * LINE_HEIGHT)));
  const size = Math.max(TEXT_PX.min * density, Math.min(TEXT_PX.max * density, height / lines.length / LINE_HEIGHT, width / 8));
  context.fillStyle = skin.ink;
  lines.forEach((text, index) => {
    context.font = index ? `500 ${size * 0.85}px ${skin.font}` : `700 ${size}px ${skin.font}`;
    context.fillText(text, x * scale - left, y * scale - top + (index - (lines.length - 1) / 2) * size * LINE_HEIGHT, width);
  });
}
