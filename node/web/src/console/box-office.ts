// The box office of one performance: left the hall, right the counter, orders, allotments and takings.

import { Allotments } from "../element/allotments";
import { explain } from "../element/api";
import { h, update } from "../element/dom";
import { createSkin, lookOf, styleStanding } from "../element/looks";
import { Sale } from "../element/sale";
import { drawChosen } from "../element/marks";
import { SeatMap } from "../map/seat-map";
import type { Skin } from "../map/style";
import { SeatState } from "../seat-state";
import { spreadPrices, THEMES } from "../tokens";
import { AllotmentList } from "./allotment-list";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { Counter } from "./counter";
import { Desk } from "./desk";
import { count, counterWords as text, day, doorWords, explainFailure, money, officeWords, setTimeZone, words } from "./format";
import { ReservationList } from "./reservation-list";
import { brand, type Page } from "./sales";
import { Takings } from "./takings";

const TICK_MS = 1_000;
const dark = matchMedia("(prefers-color-scheme: dark)");
const theme = () => THEMES[dark.matches ? "dark" : "light"];

/** `order` is the number of an order to show at once; it may be empty. */
export async function openBoxOffice(api: ConsoleApi, name: string, { head, main }: Page, signal: AbortSignal, order: string): Promise<void> {
  const fail = (error: unknown): void => {
    if (signal.aborted) return;
    update(head, [brand()]);
    update(main, [h("p", { class: "empty", role: "alert" }, explain(error).message)]);
  };
  const sale = await Sale.load(api.buyers, name, null, signal).catch(fail);
  if (!sale || signal.aborted) return;
  setTimeZone(sale.venue.timeZone);
  const { hall, performance } = sale;
  const host = h("div", { class: "hall", "data-key": "hall" });
  const whole = h("button", { type: "button" }, words.wholeHall);
  const takings = new Takings(api, name, signal);
  const takingsPart = h("div", { "data-key": "takings" });
  const looks = new Uint8Array(hall.count);
  /** The allotment whose seats have their full colour, as last painted; null for all, in an exchange. */
  let source: string | null = "";

  const map: SeatMap = new SeatMap(host, {
    hall, looks, skin: createBoxOfficeSkin(sale), inset: [12, 24, 24, 24], labels: { freeOfBlock: sale.freeOfBlock },
    drawOver: (pen, shown) => {
      drawChosen(pen, shown, hall, theme(), counter.seats);
      return false;
    },
    on: { press: seat => counter.press(seat), openBlock: block => map.showBlock(block), point: () => {}, move: () => {} },
  });
  const repaint = (seats: number[] | null): void => {
    if (!seats) map.skin = createBoxOfficeSkin(sale);
    for (const seat of seats ?? looks.keys()) {
      // The style after a price's is the same price dimmed.
      const isDimmed = source !== null && sale.states[seat] === SeatState.FREE && (sale.allotmentOf(seat)?.id ?? "") !== source;
      looks[seat] = lookOf(sale, seat, -1) + Number(isDimmed);
    }
    map.update(seats);
  };
  const showCounter = (): void => {
    const wanted = counter.state.step.is === "exchange" ? null : counter.state.allotment;
    map.redraw();
    if (wanted === source) return;
    source = wanted;
    repaint(null);
  };
  const desk = new Desk(api, sale, signal, () => {}, paid => counter.beginExchange(paid));
  const counter: Counter = new Counter(api, sale, {
    change: showCounter,
    order: () => {
      void takings.read();
      desk.refresh();
      void reservations.read();
    },
  });
  const reservations: ReservationList = new ReservationList(api, name, counter.state.names, reservation => counter.beginPayment(reservation));
  const allotments = new Allotments(api.buyers, sale, { buyerId: "", accessCode: "", id: null }, {
    seats: seats => {
      repaint(seats);
      // The allotment of a free seat may have changed without its state.
      repaint(sale.allotments.flatMap(each => each.freeSeats));
      counter.render();
      allotmentList.render();
    },
    fail: failure => {
      allotmentList.message = explainFailure(failure);
      allotmentList.render();
    },
  });
  const allotmentList: AllotmentList = new AllotmentList(api, sale, () => allotments.read());

  update(head, [brand(), h("h1", {}, `${text.title}: ${performance.displayName}`, h("span", {}, day(performance.startTime))), desk.search, desk.ordersButton,
    h("a", { class: "door", href: `#/${name}/door` }, doorWords.title), h("a", { class: "door", href: "#/cash-up" }, officeWords.cashUp),
    h("a", { class: "door", href: `#/${name}`, hidden: !caller.isAdmin }, text.liveSale)]);
  update(main, [h("div", { class: "left", "data-key": "left" }, h("div", { class: "tools" }, whole), host), h("section", { "data-key": "side" }, desk.element, counter.element, reservations.element, allotmentList.element, takingsPart)]);
  whole.addEventListener("click", () => map.showHall());
  dark.addEventListener("change", () => repaint(null), { signal });
  const tick = (): void => {
    // Unlike a buyer's map, the table shows counts, which change with every hold.
    sale.areAllotmentsStale = true;
    allotments.tick();
    desk.render();
    update(takingsPart, takings.describe(sale));
  };
  const timer = setInterval(tick, TICK_MS);
  signal.addEventListener("abort", () => {
    clearInterval(timer);
    map.close();
  });
  repaint(null);
  counter.open();
  void reservations.follow(signal);
  if (order) desk.showOrder(order);
  tick();
  const failure = await sale.follow(signal, repaint);
  if (failure) fail(failure);
}

/** The hall as buyers see it, because the counter sells by price. */
function createBoxOfficeSkin(sale: Sale): Skin {
  const colors = { ...theme(), ...spreadPrices(theme(), sale.colors) };
  const left = (free: number): string => words.left(count(free));
  return {
    ...createSkin(colors),
    formatSeatsLeft: left,
    styleStanding: block => {
      const { first } = sale.hall.blocks[block];
      const free = sale.freeOfBlock[block];
      return styleStanding(colors, free ? colors.prices[sale.prices[sale.hall.category[first]].color] : undefined, [left(free), money(sale.amountOf(first), sale.performance.currencyCode)]);
    },
  };
}
