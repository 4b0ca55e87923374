// The panel's picker for standing places: an area and a quantity, or the area's waitlist.

import type { Hall } from "../hall/types";
import { nameLeftInBlock } from "./counts";
import { button, colorOf, describeParty, describeSum, mainButton, money, partyOf, type PanelState } from "./describe";
import { h } from "./dom";
import { offerGroup } from "./groups";
import { isClosed } from "./notices";

/** The area that a price stands for: the first one of a category without seats. -1 if the category has seats. */
export const findAreaOfCategory = (hall: Hall, category: number): number => {
  const first = hall.category.indexOf(category);
  return first < hall.seated ? -1 : hall.block[first];
};

export function describeStanding(state: PanelState): HTMLElement {
  const { sale, words, area } = state;
  const { hall, freeOfBlock } = sale;
  const rows = hall.standing.map(({ name, first, end }) => {
    const block = hall.block[first];
    return h("button", { type: "button", class: "price", "data-do": "area", "data-block": block, "aria-pressed": String(block === area), "--color": colorOf(state, hall.category[first]), "--part": `${(100 * freeOfBlock[block]) / (end - first)}%` },
      h("i", { class: "chip" }), h("b", {}, name), h("span", {}, nameLeftInBlock(state, block)),
      h("strong", {}, money(state, sale.amountOf(first))), !state.countsFew && h("i", { class: "gauge" }));
  });
  return h("section", { class: "standing", "data-key": "standing" },
    h("div", { class: "head" }, h("h3", {}, words.standing), hall.seated > 0 && button("area", words.allPrices, { class: "link", "data-block": -1 })),
    h("div", { class: "prices" }, rows),
    describeChoice(state));
}

function describeChoice(state: PanelState): (HTMLElement | false)[] {
  const { sale, buyer, words, area } = state;
  if (!buyer) return [];
  const { first } = sale.hall.blocks[area];
  if (!sale.freeOfBlock[area]) {
    const canWait = !buyer.isPicking && !buyer.waiting.has(first);
    const group = offerGroup(state, [sale.prices[sale.hall.category[first]].category]);
    const single = canWait && button("wait", words.wait(1), { "data-seat": first, disabled: buyer.isBusy });
    return [h("p", { "data-key": "full" }, words.areaFull, canWait && ` ${words.areaWaitNote}`), group && h("div", { class: "best", "data-key": "group" }, describeParty(state), group), single];
  }
  const party = partyOf(state);
  return [
    h("p", { "data-key": "note" }, words.entryNote),
    sale.notes.has(first) && h("p", { "data-key": "seat-note" }, sale.notes.get(first)),
    h("div", { class: "quantity", "data-key": "quantity" }, describeParty(state), !buyer.isPicking && describeSum(state, party * sale.amountOf(first))),
    mainButton(state, "stand", buyer.isPicking ? words.pickPlaces(party) : words.holdPlaces(party), { disabled: isClosed(sale) }),
  ];
}
