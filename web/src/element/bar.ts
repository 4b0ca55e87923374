// The line over the map: where one is, what the seats mean, and the way to the list.

import type { SeatMap } from "../map/seat-map";
import { nameAllLeft, nameLeftInBlock } from "./counts";
import { button, type PanelState } from "./describe";
import { h } from "./dom";
import type { Words } from "./words";

export function describeBar(state: PanelState, { showsBlocks, showsHall }: SeatMap, block: number, isList: boolean): HTMLElement[] {
  const { sale, buyer, words } = state;
  const free = sale.prices.reduce((sum, price) => sum + price.free, 0);
  const isHall = showsHall || isList;
  const back = isHall ? [] : [button("hall", `‹ ${words.wholeHall}`)];
  const hasBlocksToChoose = free > 0 && sale.hall.seated > 0 && (showsBlocks || isList);
  const place = isHall || showsBlocks
    ? [h("span", { "data-key": "place" }, hasBlocksToChoose ? words.choose : nameAllLeft(state) || words.chooseSeats)]
    : [h("b", {}, sale.hall.blocks[block].name), h("span", {}, nameLeftInBlock(state, block))];
  const { yours, held, sold, waiting } = words.legend;
  const keys = h("ul", { class: "keys" }, h("li", { class: "yours" }, yours), h("li", { class: "held" }, held), h("li", { class: "sold" }, sold),
    Boolean(buyer?.waiting.size) && h("li", { class: "position" }, waiting));
  return [...back, ...place, sale.hall.seated > 0 ? keys : h("ul", { class: "keys" }), button("list", isList ? words.asMap : words.asList, { class: "switch" })];
}

export const describeZoom = (words: Words): HTMLElement[] =>
  [button("closer", "+", { "aria-label": words.zoomIn }), button("further", "−", { "aria-label": words.zoomOut })];
