// Finds seats, a buyer or an order, tells their history, and does what an operator may do about them. What cannot be undone is asked once more.

import { MoneyOutcome, Order_State, Refund_Reason, SalesChannel, type Order } from "../../api/earlybird/v1/orders_pb.js";
import { Hold_State, type Hold } from "../../api/earlybird/v1/seating_pb.js";
import { send, sleep } from "../element/api";
import { h, update } from "../element/dom";
import type { Sale } from "../element/sale";
import { isStanding } from "../hall/standing";
import { SeatState } from "../seat-state";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { button } from "./controls";
import { ALLOTTED, clock, count, counterWords, doorWords, explainFailure, money, nameChannel, shorten, STATES, words } from "./format";
import { findBuyer, findMatches, findOrder, findOrderOfSeat, isEmpty, MATCHES_MAX, NOTHING, type Found } from "./found";
import { History, type Subject } from "./history";
import { stateOf } from "./looks";
import { findOwedRefund, nameOrderState, needsRefundAccount, OrderList } from "./order-list";
import { SeatNames } from "./seat-names";
import { PHONE_ENDING_DIGITS } from "./ticket-search";
import { printOrder } from "./ticket-sheet";

const REFRESH_MS = 2_000;
const REFUNDABLE = [Order_State.PAID, Order_State.PARTIALLY_REFUNDED];
/** Orders in these states go on by themselves. */
const PASSING = [Order_State.PAYING, Order_State.REFUNDING, Order_State.AWAITING_DEPOSIT];

/** A refund, the end of a listing, or the cancellation of an order that awaits a deposit, that waits for a second press. */
interface Question {
  does: "refund" | "cancel-deposit" | "withdraw";
  order: string;
  seats: number[];
  yes: string;
  /** Whether somebody has to say which account it goes to. */
  needsAccount: boolean;
}

export class Desk {
  readonly element = h("section", { class: "desk", "data-key": "desk", "aria-live": "polite", tabindex: -1, hidden: true });
  readonly search = h("form", { class: "find", role: "search", "data-key": "find" },
    h("input", { type: "search", "aria-label": words.find, placeholder: words.find, autocomplete: "off", spellcheck: "false" }), h("kbd", { "aria-hidden": true }, "/"));
  readonly ordersButton = button("orders", words.orderList);
  /** The seats that are looked at; none while it is about a buyer or an order. */
  seats: number[] = [];
  private title = "";
  /** The seat or the buyer that is looked at. */
  private subject: Subject | null = null;
  private found = NOTHING;
  /** Reads `found` anew. */
  private read: (() => Promise<Found>) | null = null;
  private message = "";
  private asked: Question | null = null;
  /** Grows whenever something else is looked at or done, so that a late answer knows that it is late. */
  private turn = 0;
  private names: SeatNames | null = null;
  private readonly history: History;
  private readonly orderList: OrderList;

  /** With `onExchange`, a paid order has a button that calls it, and one that prints its tickets. */
  constructor(private readonly api: ConsoleApi, private readonly sale: Sale, signal: AbortSignal, private readonly onSeats: (seats: number[]) => void, private readonly onExchange?: (order: Order) => void) {
    this.history = new History(api, sale.performance.currencyCode);
    this.orderList = new OrderList(api, sale.performance.name, sale.performance.currencyCode);
    this.ordersButton.addEventListener("click", () => void this.try(() => this.openOrderList()).then(() => this.element.focus()));
    const input = this.search.querySelector("input")!;
    this.search.addEventListener("submit", event => {
      event.preventDefault();
      if (input.value.trim()) void this.try(() => this.find(input.value.trim())).then(() => this.element.focus());
    });
    this.element.addEventListener("click", event => this.run(event));
    this.orderList.filter.addEventListener("submit", event => {
      event.preventDefault();
      void this.try(() => this.orderList.search());
    });
    document.onkeydown = event => {
      if (event.key !== "/" || (event.target as HTMLElement).matches("input")) return;
      event.preventDefault();
      input.select();
    };
    void this.follow(signal);
  }

  /** Shows a seat, or all places of its standing area. */
  showPlace(seat: number) {
    const { hall } = this.sale;
    const { first, end } = hall.blocks[hall.block[seat]];
    void this.try(() => this.openSeats(isStanding(hall, seat) ? Array.from({ length: end - first }, (_, at) => first + at) : [seat]));
  }

  showOrder(number: string): void {
    void this.try(() => this.openOrder(number));
  }

  /** Reads the open orders again, because the counter has changed one. */
  refresh() {
    const { read } = this;
    if (read) void this.try(() => this.show(read));
    else if (this.title === words.orderList) void this.try(() => this.orderList.search());
  }

  private get seatNames(): SeatNames {
    return (this.names ??= new SeatNames(this.sale.hall));
  }

  private async find(text: string) {
    const seats = this.seatNames.find(text);
    if (seats.length) return this.openSeats(seats);
    const { api, sale: { performance: { name: parent } } } = this;
    const [, word, number] = /^(order[s ]*\/?|주문|#)? *(\d+)$/i.exec(text.normalize("NFKC")) ?? [];
    this.look([], word ? words.order(number) : text, word ? null : { parent, buyerId: text });
    const found = await this.show(async () => {
      // A mere number may be that of an order, the id of a buyer, and the end of a phone number.
      const [named, ofBuyer] = await Promise.all([number ? findOrder(api, parent, number) : NOTHING, word ? NOTHING : findBuyer(api, parent, text)]);
      const isSettled = word || !isEmpty(ofBuyer) || (!isEmpty(named) && number.length < PHONE_ENDING_DIGITS);
      const others = isSettled ? ofBuyer : await findMatches(api, parent, text);
      return { ...others, orders: [...named.orders, ...others.orders.filter(order => order.name !== named.orders[0]?.name)] };
    });
    if (!found) return;
    if (isEmpty(found)) return void (this.message = `${words.notFound} ${words.seatExample(this.seatNames.name(0))}`);
    const buyerIds = [...new Set(found.orders.map(order => order.buyerId))];
    if (word || number || !buyerIds.length || buyerIds.includes(text)) return;
    Object.assign(this, buyerIds.length === 1 ? { title: found.orders[0].buyerName || buyerIds[0], subject: { parent, buyerId: buyerIds[0] } } : { subject: null });
    if (found.orders.length >= MATCHES_MAX) this.message = words.moreMatches;
  }

  private openOrderList(): Promise<void> {
    this.look([], words.orderList);
    return this.orderList.readNextPage();
  }

  private async openOrder(number: string): Promise<void> {
    this.look([], words.order(number));
    // The clicked button is gone, so keyboard users need a new focus.
    this.element.focus();
    await this.show(() => findOrder(this.api, this.sale.performance.name, number));
  }

  private async openSeats(seats: number[]) {
    const { api, sale: { hall, states, performance: { name: parent } } } = this;
    const [first, last] = [seats[0], seats.at(-1)!];
    const numbers = seats.length > 1 ? words.seatsFrom(count(seats.length), hall.number[first], hall.number[last]) : words.seat(hall.number[first]);
    const block = hall.blocks[hall.block[first]].name;
    const title = isStanding(hall, first) ? words.entries(block, seats.length > 1 ? words.range(hall.number[first], hall.number[last]) : hall.number[first]) : words.place(block, hall.row[first], numbers);
    this.look(seats, title, seats.length > 1 ? null : { parent, seat: first });
    if (seats.length > 1 || states[first] !== SeatState.SOLD) return;
    const { turn } = this;
    const order = await findOrderOfSeat(api, parent, first, () => turn === this.turn);
    if (order && turn === this.turn) await this.show(() => findOrder(api, parent, order));
  }

  /** Shows what `read` finds, and reads it again while it changes by itself. Nothing if something else is looked at by then. */
  private async show(read: () => Promise<Found>): Promise<Found | undefined> {
    const { turn } = this;
    const found = await read();
    if (turn !== this.turn) return undefined;
    Object.assign(this, { read, found });
    return found;
  }

  private look(seats: number[], title: string, subject: Subject | null = null) {
    this.history.close();
    this.orderList.close();
    Object.assign(this, { seats, title, subject, found: NOTHING, read: null, message: "", asked: null, turn: this.turn + 1 });
    this.onSeats(seats);
    this.render();
  }

  /** Holds end, and payments and refunds go on, while somebody looks at them. */
  private async follow(signal: AbortSignal) {
    for (; !signal.aborted; await sleep(REFRESH_MS)) {
      const { found: { orders, holds, waits }, read, turn } = this;
      const isMoving = holds.length > 0 || waits.length > 0 || orders.some(order => PASSING.includes(order.state));
      const found = read && isMoving ? await read().catch(() => null) : null;
      if (!found || turn !== this.turn) continue;
      this.found = found;
      this.render();
    }
  }

  private async try(step: () => Promise<unknown>) {
    const going = step();
    const { turn } = this;
    try {
      await going;
    } catch (error) {
      if (turn !== this.turn) return;
      this.message = explainFailure(error);
    }
    this.render();
  }

  private run(event: Event) {
    const button = (event.target as Element).closest<HTMLElement>("[data-do]");
    // The second half of a double click may come down on the answer to the question that the first has asked.
    if (!button || ([this.asked?.does, "handed-back", "not-handed-back"].includes(button.dataset.do) && (event as MouseEvent).detail > 1)) return;
    const { api, sale: { performance, states }, seats } = this;
    const { do: does = "", order = "" } = button.dataset;
    // Whoever reads a history still waits for what is being looked for.
    const turn = ["history", "later", "print"].includes(does) ? this.turn : ++this.turn;
    const change = { performance: performance.name, seats: seats.filter(seat => states[seat] === (does === "block" ? SeatState.FREE : SeatState.BLOCKED)) };
    const steps: Record<string, () => Promise<unknown>> = {
      close: async () => this.look([], ""),
      block: () => send(requestId => api.admin.blockSeats({ ...change, requestId })),
      unblock: () => send(requestId => api.admin.unblockSeats({ ...change, requestId })),
      ask: async () => {
        const quote = await api.orders.quoteRefund({ name: order, seats });
        if (turn !== this.turn) return;
        this.asked = { does: "refund", order, seats: quote.seats, yes: words.giveBack(money(quote.amountMinor, performance.currencyCode)), needsAccount: quote.refundAccountRequired };
      },
      // The refund of a deposit that began without the buyer, as when the performance was cancelled.
      account: async () => (this.asked = { does: "refund", order, seats: [], yes: words.sendThere, needsAccount: true }),
      keep: async () => (this.asked = null),
      refund: () => this.refund(),
      "ask-deposit": async () => (this.asked = { does: "cancel-deposit", order, seats: [], yes: words.cancelDepositNow, needsAccount: false }),
      "cancel-deposit": () => this.changeOrder((name, requestId) => api.orders.cancelDeposit({ name, reason: "by the console", requestId })),
      "ask-withdraw": async () => (this.asked = { does: "withdraw", order, seats: [], yes: words.withdrawNow, needsAccount: false }),
      withdraw: () => this.changeOrder((name, requestId) => api.orders.withdrawFromResale({ name, requestId })),
      "handed-back": () => this.settleRefund(order, MoneyOutcome.MOVED),
      "not-handed-back": () => this.settleRefund(order, MoneyOutcome.REFUSED),
      exchange: async () => {
        const found = this.found.orders.find(each => each.name === order)!;
        this.look([], "");
        this.onExchange?.(found);
      },
      print: () => printOrder(api, this.sale, order),
      history: () => this.openHistory(order),
      later: () => this.history.readOn(this.seatNames),
      "open-order": () => this.openOrder(shorten(order)),
      "older-orders": () => this.orderList.readNextPage(),
    };
    this.message = "";
    void this.try(steps[does]);
  }

  /** That of an order, or else of the seat or the buyer. */
  private openHistory(order: string) {
    const { history, seatNames, seats, subject } = this;
    if (order) return history.open({ parent: order }, words.order(shorten(order)), seatNames);
    return history.open(subject!, seats.length ? words.historyOf.seat : words.historyOf.buyer, seatNames);
  }

  private async refund() {
    const { seats, needsAccount } = this.asked!;
    const fields = [...this.element.querySelectorAll("input")];
    if (!fields.every(field => field.reportValidity())) return;
    const [bankCode, accountNumber, holderName] = fields.map(field => field.value.trim());
    const refundAccount = needsAccount ? { bankCode, accountNumber, holderName } : undefined;
    await this.changeOrder((name, requestId) => this.api.orders.refundOrder({ name, seats, reason: "by the console", refundAccount, requestId }));
  }

  /** Says whether the money of a counter sale went back. Saying it again changes nothing. */
  private settleRefund(name: string, outcome: MoneyOutcome): Promise<void> {
    const refund = findOwedRefund(this.found.orders.find(each => each.name === name)!)!.number;
    const reason = outcome === MoneyOutcome.REFUSED ? "by the console" : "";
    return this.changeOrder(() => this.api.orders.settleRefund({ name, refund, outcome, reason }), name);
  }

  /** Sends the confirmed request, and shows the order that it returns. */
  private async changeOrder(call: (name: string, requestId: string) => Promise<Order>, name = this.asked!.order) {
    // A second press must find nothing to press.
    this.asked = null;
    this.render();
    const { turn } = this;
    const done = await send(requestId => call(name, requestId));
    if (turn !== this.turn) return;
    this.turn++;
    this.found = { ...this.found, orders: this.found.orders.map(each => (each.name === name ? { ...done, buyerName: each.buyerName } : each)) };
  }

  /** Shows what there is now. */
  render() {
    const { sale: { hall, prices, performance }, seats, title, subject, message, found } = this;
    this.element.hidden = !title;
    const inState = (state: number) => seats.filter(seat => stateOf(this.sale, seat) === state).length;
    const price = prices[hall.category[seats[0]]];
    const facts = seats.length === 1
      ? `${price.category}, ${words.listPrice(money(this.sale.amountOf(seats[0]) - Number(performance.bookingFeeMinor), performance.currencyCode))}. ${(inState(ALLOTTED) && this.sale.allotmentOf(seats[0])?.displayName) || STATES.find(({ state }) => inState(state))?.name}.`
      : `${STATES.filter(({ state }) => inState(state)).map(({ state, name }) => words.inState(count(inState(state)), name)).join(", ")}.`;
    const [free, blocked] = [inState(SeatState.FREE) + inState(ALLOTTED), inState(SeatState.BLOCKED)];
    update(this.element, [
      h("header", { "data-key": "head" }, h("h2", {}, title), button("close", "×", { "aria-label": words.close, class: "close" })),
      h("p", { "data-key": "facts", hidden: !seats.length }, seats.length ? facts : ""),
      h("div", { class: "acts", "data-key": "acts", hidden: !caller.isAdmin || (!free && !blocked && !subject) },
        free > 0 && button("block", words.block(free, seats.length)), blocked > 0 && button("unblock", words.unblock(blocked, seats.length)),
        subject && button("history", seats.length ? words.historyOf.seat : words.historyOf.buyer)),
      ...found.holds.map(hold => this.describeHold(hold)),
      ...found.waits.map(({ seat, position, category, count: size }) =>
        h("div", { class: "order", "data-key": `wait-${seat}-${category}` }, h("p", {}, h("b", {}, words.waits), words.waitsFor(size ? `${size} × ${category}` : this.seatNames.name(seat), count(position))))),
      ...found.orders.map(order => this.describeOrder(order)),
      this.orderList.element,
      this.history.element,
      h("p", { "data-key": "message", role: "alert", hidden: !message }, message),
    ]);
  }

  private describeHold({ name, seats, state, offer, expireTime }: Hold) {
    const does = state === Hold_State.PAYING ? words.isPayingFor : offer ? words.isOffered : words.holds;
    return h("div", { class: "order", "data-key": name },
      h("p", {}, h("b", {}, does), ` ${seats.map(seat => this.seatNames.name(seat)).join(", ")}`, state !== Hold_State.PAYING && h("span", {}, words.until(clock(expireTime)))));
  }

  private describeOrder(order: Order) {
    const { name, seats, state, buyerId, buyerName, bookingReference, amountMinor, createTime, channel, seatsLeft, reference, note } = order;
    const owed = findOwedRefund(order);
    const handBack = channel === SalesChannel.BOX_OFFICE_CASH ? counterWords.handBackCash : counterWords.handBackCard;
    const asked = this.asked?.order === name ? this.asked : null;
    const needsAccount = needsRefundAccount(order);
    const seatsOf = (isResold: boolean): number[] => order.resales.filter(line => line.resold === isResold).map(line => line.seat);
    const nameSeats = (label: string, some: number[]): HTMLElement | false => some.length > 0 && h("span", {}, `${label}: ${some.map(seat => this.seatNames.name(seat)).join(", ")}`);
    const field = (key: string, text: string, length: number) => h("label", { "data-key": key }, text, h("input", { name: key, maxlength: length, required: true, autocomplete: "off" }));
    return h("div", { class: "order", "data-key": name },
      h("p", {}, h("b", {}, words.order(shorten(name))), words.orderOf(buyerName || buyerId, seats.length, money(amountMinor, this.sale.performance.currencyCode), nameOrderState(order)),
        h("span", {}, [bookingReference, buyerName && buyerId, clock(createTime), nameChannel(channel), reference, note].filter(Boolean).join(" · ")),
        h("span", {}, seatsLeft.map(seat => this.seatNames.name(seat)).join(", ")),
        nameSeats(words.changes.TRANSFERRED, order.transferredSeats), nameSeats(words.changes.LISTED, seatsOf(false)), nameSeats(words.changes.RESOLD, seatsOf(true))),
      owed && h("div", { class: "asked", "data-key": "owed" },
        h("p", {}, h("b", {}, handBack(money(owed.amountMinor, order.currencyCode))), owed.reason !== Refund_Reason.RESALE && ` ${counterWords.seatsStaySold}`),
        h("div", { class: "acts" }, button("handed-back", counterWords.handedBack, { "data-order": name, class: "main" }),
          // The money of a cancelled performance stays owed.
          !this.sale.performance.cancellation && button("not-handed-back", counterWords.notHandedBack, { "data-order": name }))),
      asked?.needsAccount && h("div", { class: "account", "data-key": "account" }, field("bank", words.bankCode, 20), field("number", words.accountNumber, 20), field("holder", words.accountHolder, 60)),
      asked
        ? h("div", { class: "acts", "data-key": "answers" }, button(asked.does, asked.yes, { class: "bad" }), button("keep", words.keep))
        : h("div", { class: "acts", "data-key": "acts" },
          caller.isAdmin && button("history", words.historyOf.order, { "data-order": name }),
          caller.isAdmin && state === Order_State.AWAITING_DEPOSIT && button("ask-deposit", words.cancelDeposit, { "data-order": name, class: "bad" }),
          this.onExchange && REFUNDABLE.includes(state) && button("print", doorWords.printTickets, { "data-order": name }),
          this.onExchange && REFUNDABLE.includes(state) && button("exchange", counterWords.exchange, { "data-order": name }),
          caller.isAdmin && seatsOf(false).length > 0 && button("ask-withdraw", words.withdraw, { "data-order": name }),
          caller.isAdmin && needsAccount && button("account", words.nameAccount, { "data-order": name }),
          caller.isAdmin && !needsAccount && REFUNDABLE.includes(state) && button("ask", this.seats.length ? words.refundSeat : words.refundOrder, { "data-order": name, class: "bad" })));
  }
}
