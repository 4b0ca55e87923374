// Companion seats, which are sold only with their wheelchair place until the performance releases them.

import { SeatState } from "../seat-state";
import { button, nameSeat, type PanelState } from "./describe";
import { h } from "./dom";

/** Explains the rule under a selection that it applies to, and offers the free companion seats of chosen wheelchair places. */
export function describeCompanions({ sale, buyer, words }: PanelState): HTMLElement | false {
  const { hall, states } = sale;
  const seats = [...hall.companionOf.keys()].filter(seat => sale.wheelchairPlaceOf(seat) >= 0);
  const offered = seats.filter(seat => buyer?.chosen.has(sale.wheelchairPlaceOf(seat)) && !buyer.chosen.has(seat) && states[seat] === SeatState.FREE);
  return (offered.length > 0 || seats.some(seat => buyer?.chosen.has(seat))) && h("div", { class: "companions", "data-key": "companions" },
    h("p", {}, words.companionNote),
    offered.map(seat => button("toggle", words.addCompanion(words.rowSeat(hall.row[seat], hall.number[seat])), { "data-seat": seat, "data-key": seat })));
}

/** Names the other half of a pair, for the tip and the screen reader; empty for other seats. */
export function namePartner({ sale, words }: PanelState, seat: number): string {
  const { hall } = sale;
  const name = (each: number): string => words.rowSeat(hall.row[each], hall.number[each]);
  if (sale.wheelchairPlaceOf(seat) >= 0) return words.onlyWith(name(sale.wheelchairPlaceOf(seat)));
  const companions = hall.wheelchair.has(seat) ? [...hall.companionOf.keys()].filter(each => sale.wheelchairPlaceOf(each) === seat) : [];
  return companions.length ? words.companionIs(companions.map(name).join(", ")) : "";
}

/** `wheelchairSeats` is the metadata of a `SEAT_BLOCKED`. */
export const explainCompanionRule = ({ sale, words }: PanelState, wheelchairSeats: string): string =>
  `${words.companionNote} ${wheelchairSeats.split(",").map(seat => nameSeat(sale.hall, words, Number(seat))).join("; ")}`;
