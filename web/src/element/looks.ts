// How each seat of a sale looks.

import { mixColors } from "../colors";
import { dot, filled, hollow, type SeatStyle, type Skin, type StandingStyle } from "../map/style";
import { SeatState } from "../seat-state";
import { FONT, type Theme } from "../tokens";
import type { Sale } from "./sale";

/** How much of its colour a seat keeps when another price is chosen. */
const DIMMED = 0.22;

/** The styles of `lookOf`: held, sold, then each price and the same dimmed. */
export function createSkin(theme: Theme): Skin {
  return {
    ground: theme.ground, plate: theme.soft, ink: theme.ink, muted: theme.ink2, stage: theme.stage, stageInk: theme.ink2, font: FONT,
    seats: [
      hollow(theme.taken),
      dot(theme.taken),
      ...theme.prices.flatMap((color, index): SeatStyle[] => [filled(color, theme.onPrices[index]), filled(mixColors(theme.soft, color, DIMMED))]),
    ],
  };
}

export function lookOf({ states, hall, prices }: Sale, seat: number, onlyCategory: number): number {
  if (states[seat] === SeatState.HELD || states[seat] === SeatState.PAYING) return 0;
  if (states[seat] !== SeatState.FREE) return 1;
  const category = hall.category[seat];
  const isDimmed = onlyCategory >= 0 && onlyCategory !== category;
  return 2 + 2 * prices[category].color + Number(isDimmed);
}

/** An area is tinted with its price, lightly enough for text in ink. `color` is none for an area that is full or dimmed. */
export const styleStanding = (theme: Theme, color: string | undefined, facts: string[]): StandingStyle =>
  ({ fill: color ? mixColors(theme.soft, color, DIMMED) : theme.soft, edge: color ?? theme.taken, facts });

export function setLooks(looks: Uint8Array, sale: Sale, onlyCategory: number) {
  for (let seat = 0; seat < looks.length; seat++) looks[seat] = lookOf(sale, seat, onlyCategory);
}
