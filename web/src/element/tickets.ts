// A seat as a ticket: block, row and number in large type, as people look for them at the door.

import { isStanding } from "../hall/standing";
import { button, colorOf, money, nameSeat, type PanelState } from "./describe";
import { h } from "./dom";

/** `gone` are tickets that somebody else has now. */
type Kind = "plain" | "removable" | "gone";

function describeTicket(state: PanelState, seat: number, kind: Kind) {
  const { sale: { hall, prices }, words } = state;
  const price = prices[hall.category[seat]];
  const fact = (name: string, value: string) => h("div", {}, h("dt", {}, name), h("dd", {}, value));
  const block = hall.blocks[hall.block[seat]].name;
  return h("li", { class: `ticket ${kind}`, part: "ticket", "data-key": `seat-${seat}`, "--color": colorOf(state, hall.category[seat]) },
    isStanding(hall, seat)
      ? h("dl", { class: "entry" }, fact(words.standing, block), fact(words.entryNumber, hall.number[seat]))
      : h("dl", {}, fact(words.block, block), fact(words.row, hall.row[seat]), fact(words.seat, hall.number[seat])),
    h("p", {}, h("span", {}, price.category), h("b", {}, money(state, state.sale.amountOf(seat)))),
    state.sale.notes.has(seat) && h("small", { class: "seat-note" }, state.sale.notes.get(seat)),
    kind === "removable" && button("toggle", "×", { class: "remove", "data-seat": seat, "aria-label": `${words.remove}: ${nameSeat(hall, words, seat)}` }));
}

export const describeTickets = (state: PanelState, seats: Iterable<number>, kind: Kind = "plain") =>
  h("ul", { class: "tickets" }, [...seats].map(seat => describeTicket(state, seat, kind)));
