// The counter of the box office: the steps of a sale, of complimentary tickets and of an exchange. `counter-view.ts` describes them.
//
//   choose ──► pay ──► done        choose ──► give ──► done        exchange ──► done        choose ──► reserve ──► reserved

import type { LongHold } from "../../api/earlybird/v1/box_office_pb.js";
import { SalesChannel, type Order } from "../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../api/earlybird/v1/seating_pb.js";
import { createUuid, explain, send, type Failure } from "../element/api";
import { h, update } from "../element/dom";
import type { Sale } from "../element/sale";
import { isStanding } from "../hall/standing";
import { SeatState } from "../seat-state";
import { fromLocal, toLocal, toMs } from "../time";
import type { ConsoleApi } from "./api";
import { describeCounter, ORDER_SEATS_MAX, type CounterState, type Step, type TypedContact } from "./counter-view";
import { counterWords as text, explainFailure, words } from "./format";
import { SeatNames } from "./seat-names";
import { CALL } from "./sender";
import { printOrder } from "./ticket-sheet";
import { Till, type TillRequest, type Wanted } from "./till";

const HOLD_GONE = ["HOLD_EXPIRED", "HOLD_NOT_FOUND"];

const DAY_MS = 86_400_000;
/** A reservation is suggested for a week, and to end half an hour before the start at the latest. */
const RESERVATION_MS = { usual: 7 * DAY_MS, max: 14 * DAY_MS, beforeStart: 1_800_000 };

const createCustomer = (): { buyerId: string; contact: TypedContact } => ({ buyerId: `counter-${createUuid().slice(0, 8)}`, contact: { name: "", phone: "", email: "" } });

export class Counter {
  readonly element = h("form", { class: "counter", "data-key": "counter", tabindex: -1, novalidate: true }) as HTMLFormElement;
  readonly state: CounterState;
  private readonly till: Till;
  /** Counts the requests for a price, so that a late answer is ignored. */
  private quotes = 0;

  constructor(private readonly api: ConsoleApi, private readonly sale: Sale, private readonly on: { change(): void; order(): void }) {
    this.till = new Till(api, sale.performance.name);
    this.state = { sale, till: this.till, names: new SeatNames(sale.hall), step: { is: "choose" }, chosen: new Set(), ...createCustomer(), allotment: "", where: "", count: "2", isBusy: false, message: "" };
    this.element.addEventListener("click", event => {
      const pressed = (event.target as Element).closest<HTMLElement>("[data-do]");
      // The second half of a double click may land on a button of the next step.
      if (pressed?.dataset.do && event.detail < 2) this.run(pressed.dataset.do, Number(pressed.dataset.seat));
    });
    // Enter adds typed seats. It never takes money.
    this.element.addEventListener("submit", event => event.preventDefault());
    this.element.addEventListener("keydown", event => {
      if (event.key === "Enter" && !event.isComposing && (event.target as Element).matches("[name=seats]")) this.run("add");
    });
    this.element.addEventListener("input", event => this.edit(event.target as HTMLInputElement));
  }

  /** Shows the counter, and goes on where the tab was before a reload. */
  open(): void {
    void this.try(() => this.resume());
  }

  /** The seats to mark on the hall. */
  get seats(): Iterable<number> {
    const { step, chosen } = this.state;
    return "hold" in step ? step.hold.seats : step.is === "done" ? step.order.seatsLeft : chosen;
  }

  private get isLocked(): boolean {
    return this.state.isBusy || this.till.pending !== undefined;
  }

  /** A seat or a standing area was pressed on the hall. */
  press(seat: number): void {
    const { state, sale } = this;
    if (this.isLocked || state.step.is === "pay" || "wanted" in state.step) return;
    if (state.step.is === "done" || state.step.is === "reserved") this.startOver();
    state.message = "";
    const block = sale.hall.block[seat];
    if (!isStanding(sale.hall, seat)) {
      if (!state.chosen.delete(seat)) this.choose([seat]);
    } else if (state.step.is === "exchange") {
      this.choose(sale.findFree(1, each => sale.hall.block[each] === block && !state.chosen.has(each) && (sale.allotmentOf(each)?.id ?? "") === state.allotment));
    } else {
      state.chosen.clear();
      state.where = `zone:${sale.hall.blocks[block].name}`;
      this.render();
      this.field("count").select();
    }
    this.render();
  }

  beginExchange(order: Order): void {
    this.begin(() => {
      this.state.step = { is: "exchange", order, oldSeats: new Set(order.seatsLeft) };
      this.state.contact.name = order.buyerName;
    });
  }

  beginPayment({ hold, buyerName }: LongHold): void {
    this.begin(() => {
      this.till.takeReservation(hold as Hold);
      this.state.contact.name = buyerName;
      void this.showHold(hold as Hold);
    });
  }

  /** Serves another customer, unless a sale is open. */
  private begin(firstStep: () => unknown): void {
    if (!this.isLocked && this.state.step.is !== "pay") {
      this.startOver();
      firstStep();
    } else {
      this.state.message = text.finishFirst;
    }
    this.render();
    this.element.focus();
  }

  render(): void {
    const { element, state } = this;
    // A released allotment is not offered any more.
    if (!this.sale.allotments.some(({ id, released }) => id === state.allotment && !released)) state.allotment = "";
    const hadFocus = element.contains(document.activeElement);
    update(element, describeCounter(state));
    // Once a user has changed a field, it ignores its attributes.
    for (const field of element.querySelectorAll<HTMLInputElement>("[data-value]")) if (field.value !== field.dataset.value) field.value = field.dataset.value ?? "";
    if (hadFocus && !element.contains(document.activeElement)) element.focus();
    this.on.change();
  }

  private field(name: string): HTMLInputElement {
    return this.element.elements.namedItem(name) as HTMLInputElement;
  }

  private edit({ name, value, checked, dataset }: HTMLInputElement): void {
    const { state } = this;
    const { step } = state;
    if (name === "buyerId" || name === "where" || name === "count" || name === "allotment") state[name] = value;
    if (dataset.contact) state.contact[dataset.contact as keyof TypedContact] = value;
    if (name === "allotment" && step.is === "choose") state.chosen.clear();
    if (name === "old" && step.is === "exchange") step.oldSeats[checked ? "add" : "delete"](Number(value));
    if (name === "type" && step.is === "pay") {
      for (const seat of dataset.seat ? [Number(dataset.seat)] : step.hold.seats) step.types.set(seat, value);
      void this.quote(step);
    }
    this.render();
  }

  private run(does: string, seat = -1): void {
    const { state, till } = this;
    const { step } = state;
    if (state.isBusy || (till.pending && does !== "retry" && does !== "dismiss")) return;
    const buyerId = state.buyerId.trim();
    const steps: Record<string, () => unknown> = {
      add: () => this.addTyped(),
      remove: () => state.chosen.delete(seat),
      hold: () => this.isValid() && this.submit({ does: "hold", buyerId, wanted: this.findWanted() }),
      complimentary: () => {
        if (this.isValid()) state.step = { is: "give", wanted: this.findWanted() };
      },
      give: () => step.is === "give" && this.submitWithContact({ does: "give", buyerId, wanted: step.wanted, note: this.field("note").value.trim() }),
      "ask-reserve": () => {
        if (this.isValid()) state.step = { is: "reserve", wanted: this.findWanted(), until: this.suggestDeadline() };
      },
      reserve: () => step.is === "reserve" && this.isValid() && this.reserve(buyerId, step.wanted),
      cash: () => this.sell(SalesChannel.BOX_OFFICE_CASH),
      card: () => this.sell(SalesChannel.BOX_OFFICE_CARD),
      quote: () => step.is === "pay" && this.quote(step),
      release: () => step.is === "pay" && this.release(step.hold),
      exchange: () => this.exchange(),
      print: () => step.is === "done" && printOrder(this.api, this.sale, step.order.name),
      back: () => (state.step = { is: "choose" }),
      next: () => this.startOver(),
      retry: () => till.canRetry && this.finish(),
      dismiss: () => {
        till.clear();
        this.startOver();
      },
    };
    void this.try(steps[does]);
  }

  private async try(step: () => unknown): Promise<void> {
    const { state } = this;
    state.message = "";
    try {
      const going = step();
      if (going instanceof Promise) {
        state.isBusy = true;
        this.render();
        await going;
      }
    } catch (error) {
      if (!this.till.pending) this.fail(explain(error));
    }
    state.isBusy = false;
    this.render();
  }

  private fail(failure: Failure): void {
    const { state } = this;
    state.message = explainFailure(failure);
    if (HOLD_GONE.includes(failure.reason)) {
      this.till.clear();
      Object.assign(state, { step: { is: "choose" }, message: text.holdOver });
    }
    const taken = failure.reason === "SEAT_TAKEN" ? (failure.metadata.seats ?? "").split(",").map(Number).filter(seat => state.chosen.delete(seat)) : [];
    if (!taken.length) return;
    state.message = text.notFree(taken.map(seat => state.names.name(seat)).join(", "));
    if ("wanted" in state.step) state.step = { is: "choose" };
  }

  private async resume(): Promise<void> {
    const { hold: stored, pending, canRetry } = this.till;
    // The hold is gone if the pending request has sold it.
    const hold = stored && (await send(() => this.api.seating.getHold(stored)).catch(() => null));
    if (hold) await this.showHold(hold);
    else if (!pending) this.till.clear();
    if (pending && canRetry) await this.finish();
  }

  private startOver(): void {
    this.state.chosen.clear();
    Object.assign(this.state, { step: { is: "choose" }, ...createCustomer(), allotment: "", message: "" });
  }

  private isValid(): boolean {
    return this.element.reportValidity();
  }

  private addTyped(): void {
    const { names } = this.state;
    const field = this.field("seats");
    const seats = names.find(field.value.trim());
    if (!seats.length) this.state.message = `${text.noSuchSeat} ${words.seatExample(names.name(0))}`;
    else if (this.choose(seats)) field.value = "";
  }

  /** Adds all of these seats, or says why not. The first seat of a sale decides its allotment. */
  private choose(seats: number[]): boolean {
    const { state, sale } = this;
    const all = new Set([...state.chosen, ...seats]);
    const { step } = state;
    const taken = seats.find(seat => sale.states[seat] !== SeatState.FREE && !(step.is === "exchange" && step.oldSeats.has(seat)));
    const sources = new Set([...all].map(seat => sale.allotmentOf(seat)?.id ?? ""));
    const isSale = state.step.is === "choose";
    if (!seats.length) state.message = text.areaFull;
    else if (all.size > ORDER_SEATS_MAX) state.message = text.tooMany(ORDER_SEATS_MAX);
    else if (taken !== undefined) state.message = text.notFree(state.names.name(taken));
    else if (isSale && sources.size > 1) state.message = text.mixed;
    else {
      state.chosen = all;
      if (isSale) [state.allotment] = sources;
      return true;
    }
    return false;
  }

  private findWanted(): Wanted {
    const { chosen, where, count, allotment } = this.state;
    if (chosen.size) return { seats: [...chosen], count: 0, category: "", zone: "", allotment };
    const read = (kind: string): string => (where.startsWith(kind) ? where.slice(kind.length) : "");
    return { seats: [], count: Number(count), category: read("category:"), zone: read("zone:"), allotment };
  }

  private suggestDeadline(): string {
    const { performance: { startTime }, venue } = this.sale;
    const [now, beforeStart] = [Date.now(), toMs(startTime) - RESERVATION_MS.beforeStart];
    const deadline = !startTime ? Infinity : beforeStart > now + 60_000 ? beforeStart : now + RESERVATION_MS.beforeStart;
    return toLocal(Math.min(deadline, now + RESERVATION_MS.usual), venue.timeZone || undefined);
  }

  private reserve(buyerId: string, wanted: Wanted): Promise<void> | undefined {
    const untilMs = fromLocal(this.field("until").value, this.sale.venue.timeZone || undefined) ?? 0;
    if (untilMs > Date.now() && untilMs <= Date.now() + RESERVATION_MS.max) return this.submitWithContact({ does: "reserve", buyerId, wanted, untilMs });
    this.state.message = text.noDeadline;
    return undefined;
  }

  private sell(channel: SalesChannel): Promise<void> | undefined {
    const { step } = this.state;
    if (step.is !== "pay" || !step.quote || step.isStale) return undefined;
    const { hold: { name: hold, buyerId }, quote } = step;
    return this.submitWithContact({ does: "sell", buyerId, hold, amountMinor: String(quote.payableMinor), channel, tickets: listTickets(step), reference: this.field("reference").value.trim() });
  }

  private exchange(): Promise<void> | undefined {
    const { step, chosen } = this.state;
    if (step.is !== "exchange") return undefined;
    const oldSeats = step.order.seatsLeft.filter(seat => step.oldSeats.has(seat));
    if (chosen.size && chosen.size === oldSeats.length) return this.submit({ does: "exchange", buyerId: step.order.buyerId, order: step.order.name, oldSeats, newSeats: [...chosen] });
    this.state.message = text.sameCount(oldSeats.length, chosen.size);
    return undefined;
  }

  private async release({ name, buyerId }: Hold): Promise<void> {
    await send(requestId => this.api.seating.releaseHold({ name, buyerId, requestId }));
    this.till.clear();
    this.state.step = { is: "choose" };
  }

  /** The order gets its own contact. Only a customer who has none yet also keeps it for later sales. */
  private async submitWithContact(request: TillRequest): Promise<void> {
    const { buyerId } = request;
    const contact = Object.fromEntries(Object.entries(this.state.contact).filter(([, value]) => value.trim()));
    const isNew = (): Promise<boolean> => this.api.contacts.getContact({ buyerId }, CALL).then(() => false, error => explain(error).reason === "CONTACT_NOT_FOUND");
    if (Object.keys(contact).length && (await isNew())) await send(() => this.api.contacts.updateContact({ contact: { ...contact, buyerId } }, CALL));
    return this.submit({ ...request, contact });
  }

  private submit(request: TillRequest): Promise<void> {
    this.till.begin(request);
    return this.finish();
  }

  private async finish(): Promise<void> {
    const does = this.till.pending?.does;
    const answer = await this.till.finish();
    this.state.chosen.clear();
    if (answer.$typeName !== "earlybird.v1.Hold") this.state.step = { is: "done", order: answer, isExchange: does === "exchange" };
    else if (does === "reserve") this.state.step = { is: "reserved", hold: answer };
    else return this.showHold(answer);
    this.on.order();
  }

  private showHold(hold: Hold): Promise<void> {
    const step: Step = { is: "pay", hold, types: new Map(), quote: null, isStale: true };
    Object.assign(this.state, { step, buyerId: hold.buyerId });
    return this.quote(step);
  }

  /** The node's price decides, so the total always comes from it. */
  private async quote(step: Step & { is: "pay" }): Promise<void> {
    const turn = ++this.quotes;
    step.isStale = true;
    this.state.message = "";
    try {
      const quote = await send(() => this.api.coupons.quotePrice({ hold: step.hold.name, buyerId: step.hold.buyerId, tickets: listTickets(step) }));
      if (turn === this.quotes) Object.assign(step, { quote, isStale: false });
    } catch (error) {
      if (turn === this.quotes) this.fail(explain(error));
    }
    this.render();
  }
}

const listTickets = ({ types }: Step & { is: "pay" }): { seat: number; ticketType: string }[] =>
  [...types].filter(([, ticketType]) => ticketType).map(([seat, ticketType]) => ({ seat, ticketType }));
