// Areas of a plan: shapes, shapes with a text, and texts alone.

import { boxAround } from "./geometry";
import type { Area } from "./types";

/** The usual width of a Latin letter, in parts of the font size. East Asian letters are square. */
const LETTER_WIDTH = 0.6;

/** The area with these corners and this text; none if it has neither. The box of a text alone is estimated, since no font is known yet. */
export function buildArea(corners: Area["corners"], text?: Area["text"]): Area[] {
  const named = text?.text ? { text } : undefined;
  if (corners.length) return [{ corners, box: boxAround(corners.map(([x]) => x), corners.map(([, y]) => y)), ...named }];
  if (!named) return [];
  const { text: letters, size, x, y } = named.text;
  const width = size * [...letters].reduce((sum, letter) => sum + (letter < "\u1100" ? LETTER_WIDTH : 1), 0);
  return [{ corners, box: [x - width / 2, y - size / 2, x + width / 2, y + size / 2], ...named }];
}
