// What is said beside the pointer: of a seat its price and state, of a block its prices and the places left.

import type { SeatMap } from "../map/seat-map";
import { SeatState } from "../seat-state";
import { namePartner } from "./companions";
import { nameLeft } from "./counts";
import { money, nameSeat, nameState, type PanelState } from "./describe";
import { h, update } from "./dom";
import type { Spot } from "./marks";

const MARGIN_PX = 8;
/** Between the tip and what it is about. */
const GAP_PX = 16;

export function showTip(tip: HTMLElement, map: SeatMap, state: PanelState, { seat, block }: Spot) {
  tip.hidden = seat < 0 && block < 0;
  if (tip.hidden) return;
  update(tip, seat >= 0 ? describeSeat(state, seat) : describeBlock(state, block));
  const [x, y] = seat >= 0 ? map.locate(seat) : map.locateTop(block);
  const { offsetWidth: width, offsetHeight: height } = tip;
  const left = Math.min(Math.max(MARGIN_PX, x - width / 2), map.size.width - width - MARGIN_PX);
  const above = y - height - GAP_PX;
  const top = above < MARGIN_PX ? y + GAP_PX * 1.5 : above;
  tip.style.transform = `translate(${Math.round(left)}px, ${Math.round(top)}px)`;
}

function describeSeat(state: PanelState, seat: number): HTMLElement[] {
  const { hall, prices } = state.sale;
  const price = prices[hall.category[seat]];
  return [h("b", {}, nameSeat(hall, state.words, seat)), h("span", {}, `${price.category} ${money(state, state.sale.amountOf(seat))} · ${nameState(state, seat)}`),
    h("div", { class: "seat-note" }, state.sale.notes.get(seat)), h("div", {}, namePartner(state, seat))];
}

function describeBlock(state: PanelState, block: number): HTMLElement[] {
  const { hall, prices, states } = state.sale;
  const { first, end, name } = hall.blocks[block];
  const counts = prices.map(() => ({ free: 0, total: 0 }));
  for (let seat = first; seat < end; seat++) {
    counts[hall.category[seat]].total++;
    if (states[seat] === SeatState.FREE) counts[hall.category[seat]].free++;
  }
  const rows = prices.flatMap((price, index) => {
    const { free, total } = counts[index];
    const isPart = (seat: number) => hall.block[seat] === block && hall.category[seat] === index;
    if (!free && state.sale.findRelease(isPart) === Infinity) return [];
    const facts = [`${price.category} ${money(state, price.amount)}`, nameLeft(state, free, total, isPart)];
    return [h("div", {}, facts.filter(Boolean).join(" · "))];
  });
  return [h("b", {}, name), ...rows];
}
