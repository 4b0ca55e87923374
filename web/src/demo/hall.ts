// How the hall of the demo looks: only the state of a seat has colour, and what has just changed is larger.

import type { Hall } from "../hall/types";
import type { SeatMap } from "../map/seat-map";
import type { Pen } from "../map/sheet";
import { filled, type Skin } from "../map/style";
import { SeatState } from "../seat-state";
import { FONT, type Theme } from "../tokens";
import type { Playback } from "./recording";

/** A change is seen for so long. */
const SPARK_MS = 360;

/** By the number of the state. A blocked seat looks free: the demo has none. */
export const stateColors = (theme: Theme): string[] => [theme.free, theme.held, theme.paying, theme.sold, theme.free];

export const createSkin = (theme: Theme): Skin => ({
  ground: theme.ground, plate: theme.ground, ink: theme.ink, muted: theme.ink3, stage: theme.soft, stageInk: theme.ink3, font: FONT,
  seats: stateColors(theme).map(color => filled(color)),
});

/** Draws what has just changed larger. Returns whether there is something that shrinks. */
export function showSparks(pen: Pen, map: SeatMap, hall: Hall, playback: Playback, theme: Theme, nowMs: number): boolean {
  const colors = stateColors(theme);
  const unit = hall.pitch * map.view.scale;
  let isMoving = false;
  playback.changedMs.forEach((changedMs, seat) => {
    const age = (nowMs - changedMs) / SPARK_MS;
    if (age < 0 || age > 1 || playback.states[seat] === SeatState.FREE) return;
    isMoving = true;
    const half = unit * (0.43 + 0.62 * (1 - age) ** 2);
    const [x, y] = map.locate(seat);
    const context = pen();
    context.fillStyle = colors[playback.states[seat]];
    context.beginPath();
    context.roundRect(x - half, y - half, half * 2, half * 2, half / 2);
    context.fill();
  });
  return isMoving;
}
