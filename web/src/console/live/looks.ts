// How the seats of a hall look: by their state, by how often they were asked for, or by their price.

import { createSkin, lookOf, styleStanding } from "../../element/looks";
import type { Sale } from "../../element/sale";
import { filled, hollow, type Skin } from "../../map/style";
import { SeatState } from "../../seat-state";
import { DEMAND, spreadPrices, THEMES } from "../../tokens";
import { count, money } from "../text/format";
import { STATES } from "../ui/seat-states";
import type { LiveSale } from "./live-sale";
import type { Scheme } from "./scheme";
import { text } from "./words";

export interface Look {
  /** The whole map is painted again when this is another function. */
  createSkin: (sale: Sale, scheme: Scheme) => Skin;
  /** An index into the skin's seats. */
  styleOf: (live: LiveSale, seat: number) => number;
  /** Of selected seats. A tick hides the colour of its seat. */
  mark: "tick" | "ring";
}

/** The styles of the states, and then those of the steps of demand. */
function createStateSkin({ hall, freeOfBlock }: Sale, scheme: Scheme): Skin {
  const theme = THEMES[scheme];
  const { colors, inks } = DEMAND[scheme];
  return {
    ...createSkin(theme),
    plate: theme.ground,
    stage: theme.soft,
    styleStanding: block => {
      const { first, end } = hall.blocks[block];
      return styleStanding(theme, undefined, [text.left(count(freeOfBlock[block])), text.ofAll(count(end - first))]);
    },
    seats: [
      filled(theme.free, theme.ink),
      filled(theme.held, THEMES.light.ink),
      filled(theme.paying, theme.onink),
      filled(theme.sold, theme.onink),
      hollow(theme.taken),
      filled(theme.good, theme.ground),
      ...colors.map((color, step) => filled(color, inks[step])),
    ],
  };
}

function createPriceSkin(sale: Sale, scheme: Scheme): Skin {
  const theme = { ...THEMES[scheme], ...spreadPrices(THEMES[scheme], sale.colors) };
  const left = (free: number): string => text.left(count(free));
  return {
    ...createSkin(theme),
    formatSeatsLeft: left,
    styleStanding: block => {
      const { first } = sale.hall.blocks[block];
      const free = sale.freeOfBlock[block];
      const color = free ? theme.prices[sale.prices[sale.hall.category[first]].color] : undefined;
      return styleStanding(theme, color, [left(free), money(sale.amountOf(first), sale.performance.currencyCode)]);
    },
  };
}

export const BY_STATE: Look = {
  createSkin: createStateSkin,
  styleOf: (live, seat) => live.stateOf(seat),
  mark: "ring",
};

export const byDemand = (stepOf: (seat: number) => number): Look => ({
  ...BY_STATE,
  styleOf: (_, seat) => STATES.length + stepOf(seat),
});

/** The hall as buyers see it. Only the free seats of `allotment` have their full colour: "" is the public sale, and null is all. */
export const byPrice = (allotment: string | null): Look => ({
  createSkin: createPriceSkin,
  styleOf: ({ sale }, seat) => {
    const isDimmed =
      allotment !== null && sale.states[seat] === SeatState.FREE && (sale.allotmentOf(seat)?.id ?? "") !== allotment;
    // The style after a price's is the same price dimmed.
    return lookOf(sale, seat, -1) + Number(isDimmed);
  },
  mark: "tick",
});
