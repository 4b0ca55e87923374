// The hall as a list: the same seats without a canvas, for whoever cannot use the map, or would rather not.

import { isStanding } from "../hall/standing";
import { WHEELCHAIR } from "../map/painter";
import { SeatState } from "../seat-state";
import { nameLeftInBlock } from "./counts";
import { button, money, nameState, type PanelState } from "./describe";
import { h } from "./dom";

export function describeList(state: PanelState, block: number): HTMLElement[] {
  const { sale, words } = state;
  const { hall } = sale;
  const options = hall.blocks.map(({ name }, index) =>
    h("option", { value: index, selected: index === block },
      [name, nameLeftInBlock(state, index)].filter(Boolean).join(" · ")));
  const rows = hall.blocks[block].rows.flatMap(({ label, first, end }) => {
    if (isStanding(hall, first)) return h("li", { "data-key": first }, button("area", words.chooseQuantity, { "data-block": block }));
    // Nearly always all seats of a row have one price and no note.
    const byPrice = new Map<string, number[]>();
    for (let seat = first; seat < end; seat++) {
      const price = `${hall.category[seat]} ${sale.amountOf(seat)} ${sale.notes.get(seat) ?? ""}`;
      byPrice.set(price, [...(byPrice.get(price) ?? []), seat]);
    }
    return [...byPrice.values()].map(seats => describeRow(state, label, seats));
  });
  return [h("select", { "aria-label": words.block, "data-key": "block" }, options), h("ul", {}, rows)];
}

/** The seats of a row with one price and note. Taken ones are behind a button, for buyers who would wait. */
function describeRow(state: PanelState, label: string, seats: number[]) {
  const { sale, buyer, words } = state;
  const { hall, prices, states } = sale;
  const [row] = seats;
  const free = seats.filter(seat => states[seat] === SeatState.FREE || buyer?.chosen.has(seat));
  const taken = seats.filter(seat => states[seat] !== SeatState.BLOCKED && !free.includes(seat));
  const isOpen = state.openRow === row;
  const describeSeat = (seat: number, attributes: Record<string, string | boolean>) =>
    h("button", { type: "button", "data-do": "toggle", "data-seat": seat, "data-key": seat, ...attributes }, hall.number[seat], hall.wheelchair.has(seat) && ` ${WHEELCHAIR}`,
      sale.wheelchairPlaceOf(seat) >= 0 && ` (${words.companion})`);
  const price = `${prices[hall.category[row]].category} ${money(state, sale.amountOf(row))}`;
  const facts = [price, sale.notes.get(row)].filter(Boolean).join(" · ");
  return h("li", { "data-key": row },
    h("p", {}, h("b", { id: `row-${row}` }, words.rowAt(label)), h("small", { id: `price-${row}` }, facts)),
    h("div", {},
      free.map(seat => describeSeat(seat, {
        id: `seat-${seat}`, "aria-labelledby": `row-${row} seat-${seat} price-${row}`, "aria-pressed": String(Boolean(buyer?.chosen.has(seat))), "aria-disabled": buyer?.hold ? "true" : false,
      })),
      taken.length > 0 && button("row", words.taken(taken.length), { class: "link", "data-seat": row, "aria-expanded": String(isOpen) }),
      isOpen && taken.map(seat => describeSeat(seat, { class: "taken", "aria-label": `${words.rowAt(label)}, ${hall.number[seat]}, ${nameState(state, seat)}` }))));
}
