// Which part of the hall is seen: pure functions, so that flights and gestures are easy to follow.

import type { Box } from "../hall/types";

/** `x` and `y` are the plan's coordinates of the upper left corner, `scale` is pixels for each unit of the plan. */
export interface View {
  scale: number;
  x: number;
  y: number;
}

export interface Size {
  width: number;
  height: number;
}

/** Space at the top, right, bottom and left that the hall leaves free, in pixels. */
export type Inset = [number, number, number, number];

/** The view in which a box is as large as it fits, but no larger than `scaleMax`. */
export function fitBox([left, top, right, bottom]: Box, size: Size, inset: Inset, scaleMax = Infinity): View {
  const width = Math.max(1, size.width - inset[1] - inset[3]);
  const height = Math.max(1, size.height - inset[0] - inset[2]);
  const scale = Math.min(width / (right - left), height / (bottom - top), scaleMax);
  return {
    scale,
    x: (left + right) / 2 - (inset[3] + width / 2) / scale,
    y: (top + bottom) / 2 - (inset[0] + height / 2) / scale,
  };
}

/** The view in which a place of the plan is in the middle. */
export function centerOn(x: number, y: number, scale: number, size: Size): View {
  return { scale, x: x - size.width / 2 / scale, y: y - size.height / 2 / scale };
}

/** The nearest view in which a box reaches into the middle third. */
export function keepInSight({ scale, x, y }: View, { width, height }: Size, [left, top, right, bottom]: Box): View {
  const limit = (at: number, from: number, to: number, third: number) => Math.max(from - 2 * third, Math.min(to - third, at));
  return { scale, x: limit(x, left, right, width / 3 / scale), y: limit(y, top, bottom, height / 3 / scale) };
}

/** Another scale, with the place under the pixel `px`, `py` where it was. */
export function zoomAround(view: View, scale: number, px: number, py: number): View {
  return { scale, x: view.x + px / view.scale - px / scale, y: view.y + py / view.scale - py / scale };
}

/** The pixel around which one view is zoomed into another. None if it is not on the map: then the view is rather dragged than zoomed. */
export function findPivot(from: View, to: View, { width, height }: Size): [number, number] | null {
  const [x, y] = [to.x - from.x, to.y - from.y].map(moved => moved / (1 / from.scale - 1 / to.scale));
  return x >= 0 && x <= width && y >= 0 && y <= height ? [x, y] : null;
}

/** The view at `progress` (0 to 1) of a flight. It zooms by ratio, and moves so that the picture does not swing. */
export function flyBetween(from: View, to: View, size: Size, progress: number): View {
  const eased = progress < 0.5 ? 4 * progress ** 3 : 1 - (2 - 2 * progress) ** 3 / 2;
  const scale = from.scale * (to.scale / from.scale) ** eased;
  const isSameScale = Math.abs(to.scale / from.scale - 1) < 1e-6;
  const moved = isSameScale ? eased : (1 / from.scale - 1 / scale) / (1 / from.scale - 1 / to.scale);
  const middle = (view: View) => [view.x + size.width / 2 / view.scale, view.y + size.height / 2 / view.scale];
  const [fromX, fromY] = middle(from);
  const [toX, toY] = middle(to);
  return centerOn(fromX + (toX - fromX) * moved, fromY + (toY - fromY) * moved, scale, size);
}
