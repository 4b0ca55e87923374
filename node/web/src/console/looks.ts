// How the seats of a hall look to operators: by their state, by how often they were asked for, or by their price.

import type { Sale } from "../element/sale";
import { filled, hollow, type Skin } from "../map/style";
import { SeatState } from "../seat-state";
import { DEMAND, FONT, spreadPrices, THEMES } from "../tokens";
import { DEMAND_STEPS, type Demand } from "./demand";
import { ALLOTTED, count, words } from "./format";

export const LOOKS = ["state", "demand", "price"] as const;
export type Look = (typeof LOOKS)[number];

const STATES = 6;

export const stateOf = (sale: Sale, seat: number): number => (sale.states[seat] === SeatState.FREE && sale.allotmentOf(seat) ? ALLOTTED : sale.states[seat]);

/** First the states, then the steps of demand, then so many prices. */
export function createSkin(scheme: "light" | "dark", { colors: priceCount, hall, freeOfBlock }: Sale): Skin {
  const theme = THEMES[scheme];
  const { prices, onPrices } = spreadPrices(theme, priceCount);
  const states = [filled(theme.free, theme.ink), filled(theme.held, "#17161d"), filled(theme.paying, theme.onink), filled(theme.sold, theme.onink), hollow(theme.taken), filled(theme.good, theme.ground)];
  const { colors, inks } = DEMAND[scheme];
  return {
    ground: theme.ground, plate: theme.ground, ink: theme.ink, muted: theme.ink2, stage: theme.soft, stageInk: theme.ink2, font: FONT,
    styleStanding: block => ({ fill: theme.soft, edge: theme.taken, facts: [words.left(count(freeOfBlock[block])), words.ofAll(count(hall.blocks[block].end - hall.blocks[block].first))] }),
    seats: [...states, ...colors.map((color, step) => filled(color, inks[step])), ...prices.map((color, index) => filled(color, onPrices[index]))],
  };
}

/** The style of a seat, as an index into those of `createSkin`. Only free seats have their price. */
export function lookOf(look: Look, sale: Sale, demand: Demand, seat: number): number {
  const { hall, prices, states } = sale;
  if (look === "demand") return STATES + demand.stepOf(seat);
  if (look === "price" && states[seat] === SeatState.FREE) return STATES + DEMAND_STEPS + prices[hall.category[seat]].color;
  return stateOf(sale, seat);
}
