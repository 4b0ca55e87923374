// What all parts of the element say in the same way: seats, sums, times. And their buttons, which say by `data-do` what they do.

import { translateDayPeriod } from "../day-period";
import { isStanding } from "../hall/standing";
import type { Hall } from "../hall/types";
import { formatMoney } from "../money.mjs";
import type { Buyer } from "./buyer";
import { h } from "./dom";
import type { Sale } from "./sale";
import { cacheFormat, type Language, type Words } from "./words";

export interface PanelState {
  sale: Sale;
  buyer: Buyer | null;
  words: Words;
  language: Language;
  /** For times at a venue that has no time zone; empty for that of the browser. */
  timeZone: string;
  /** Whether the seats that are left are named only when they are few. */
  countsFew: boolean;
  /** Those of the prices, by their number. */
  colors: string[];
  /** How many seats "the best" are. */
  party: number;
  /** The category that alone is shown; -1 for all. */
  category: number;
  /** The block of the standing area whose picker is open; -1 for none. */
  area: number;
  /** A taken seat that was pressed; -1 for none. */
  asked: number;
  /** The first seat of the row whose taken seats the list shows; -1 for none. */
  openRow: number;
  /** Whether nothing is heard of the seats. */
  isOffline: boolean;
  /** Whether the first picture is on the screen. The date is written after it, since a browser is slow to format its first date. */
  hasPicture: boolean;
}

export const colorOf = ({ sale, colors }: PanelState, category: number): string => colors[sale.prices[category].color];

export const money = ({ sale, language }: PanelState, amount: number): string =>
  formatMoney(amount, sale.performance.currencyCode, language);

/** A time in milliseconds since 1970, or as text of the API, as the clocks of the venue show it. */
export function formatTime(state: PanelState, time: number | string, dateStyle: "full" | "medium" = "full"): string {
  const { language } = state;
  const timeZone = state.sale.venue.timeZone || state.timeZone || undefined;
  const locale = language === "en" ? "en-GB" : language;
  const make = () => new Intl.DateTimeFormat(locale, { dateStyle, timeStyle: "short", timeZone });
  return translateDayPeriod(cacheFormat(`${language} ${dateStyle} time ${timeZone}`, make).format(new Date(time)));
}

export function nameSeat(hall: Hall, words: Words, seat: number): string {
  const block = hall.blocks[hall.block[seat]].name;
  if (isStanding(hall, seat)) return words.entryAt(block, hall.number[seat]);
  const name = words.seatAt(block, hall.row[seat], hall.number[seat]);
  if (hall.companionOf.has(seat)) return `${name} (${words.companion})`;
  return hall.wheelchair.has(seat) ? `${name} (${words.wheelchair})` : name;
}

/** Says when the wanted seats that are set aside go on sale; empty if none will. */
export function nameRelease(state: PanelState, isWanted: (seat: number) => boolean): string {
  const time = state.sale.findRelease(isWanted);
  return time < Infinity ? state.words.releasedOn(formatTime(state, time, "medium")) : "";
}

export function nameState(state: PanelState, seat: number): string {
  const { sale, buyer, words: { states } } = state;
  if (buyer?.chosen.has(seat)) return states.chosen;
  if (buyer?.bought.has(seat)) return states.bought;
  if (buyer?.waiting.has(seat)) return states.waiting;
  if (buyer?.hasClaim(seat)) return states.yours;
  const allotment = sale.allotmentOf(seat);
  if (allotment) return `${states.free} (${allotment.displayName || allotment.id})`;
  const release = nameRelease(state, each => each === seat);
  return release || [states.free, states.held, states.held, states.sold, states.blocked][sale.states[seat]];
}

type ButtonAttributes = Record<string, string | number | boolean | undefined>;

/** One that is `disabled` keeps the focus, and does nothing. */
export const button = (does: string, text: string, { disabled, ...attributes }: ButtonAttributes = {}) =>
  h("button", { type: "button", "data-do": does, "data-key": does, part: "button", "aria-disabled": disabled ? "true" : undefined, ...attributes }, text);

export const mainButton = (state: PanelState, does: string, text: string, { disabled, ...attributes }: ButtonAttributes = {}) =>
  button(does, text, { class: "main", part: "button main-button", disabled: disabled || state.buyer?.isBusy, ...attributes });

/** What a performance allows unless it says otherwise. */
const SEATS_MAX = 8;

export const seatsMaxOf = ({ performance: { limits } }: Sale): number => Math.min(limits?.seatsPerHoldMax ?? SEATS_MAX, limits?.seatsPerBuyerMax ?? SEATS_MAX);

/** How many seats "the best" are, and `more`: as many as one may hold, and as the open standing area has. */
export function partyOf({ party, sale, buyer, area }: PanelState, more = 0): number {
  const max = Math.min(buyer?.isPicking ? buyer.options.pickMax - buyer.chosen.size : seatsMaxOf(sale), sale.freeOfBlock[area] || Infinity);
  return Math.max(1, Math.min(Math.min(party, max) + more, max));
}

export function describeParty(state: PanelState): HTMLElement {
  const { words } = state;
  const party = partyOf(state);
  const isArea = state.area >= 0;
  return h("div", { class: "party" },
    button("fewer", "−", { "aria-label": isArea ? words.fewerPlaces : words.fewer, disabled: party === 1 }),
    h("b", { "aria-label": isArea ? words.standingPlaces(party) : words.places(party) }, party),
    button("more", "+", { "aria-label": isArea ? words.morePlaces : words.more, disabled: party === partyOf(state, 1) }));
}

export const describeSum = (state: PanelState, amount: number): HTMLElement =>
  h("p", { class: "sum" }, h("span", {}, state.sale.performance.bookingFeeMinor ? state.words.totalWithFees : state.words.total), h("b", {}, money(state, amount)));
