// Describes each step of the counter. `counter.ts` handles the buttons by `data-do`, and the fields by `name`.

import type { PriceQuote } from "../../api/earlybird/v1/coupons_pb.js";
import type { Order } from "../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../api/earlybird/v1/seating_pb.js";
import { h } from "../element/dom";
import type { Sale } from "../element/sale";
import { caller } from "./caller";
import { button } from "./controls";
import { clock, count, counterWords as text, doorWords, money, nameChannel, shorten, words } from "./format";
import type { SeatNames } from "./seat-names";
import type { Till, Wanted } from "./till";

/** The limit of `HoldSeats` with `box_office`, and of `IssueComplimentary`. */
export const ORDER_SEATS_MAX = 100;

/** Shown for all seats while their types differ. No ticket type has this name, which is a control character. */
const VARIOUS = "\t";

export type Step =
  | { is: "choose" }
  /** `types` has the ticket type by seat. While `isStale`, the quote is not for these types. */
  | { is: "pay"; hold: Hold; types: Map<number, string>; quote: PriceQuote | null; isStale: boolean }
  | { is: "give"; wanted: Wanted }
  /** `until` is the suggested deadline, as a time at the venue. */
  | { is: "reserve"; wanted: Wanted; until: string }
  | { is: "reserved"; hold: Hold }
  | { is: "exchange"; order: Order; oldSeats: Set<number> }
  | { is: "done"; order: Order; isExchange: boolean };

export type TypedContact = Record<"name" | "phone" | "email", string>;

export interface CounterState {
  sale: Sale;
  till: Till;
  names: SeatNames;
  step: Step;
  chosen: Set<number>;
  buyerId: string;
  /** As typed. */
  contact: TypedContact;
  /** Empty for the public sale. */
  allotment: string;
  /** For best available: `category:{name}`, `zone:{name}`, or empty. */
  where: string;
  /** As typed. */
  count: string;
  isBusy: boolean;
  message: string;
}

type Part = HTMLElement | false;
type Attributes = Parameters<typeof h>[1];
type Choice = [value: string, label: string];

export function describeCounter(state: CounterState): HTMLElement[] {
  const { step, till: { pending, canRetry }, isBusy, message } = state;
  const isUnknown = pending !== undefined && !isBusy;
  return [
    h("fieldset", { "data-key": step.is, disabled: isUnknown, "aria-busy": String(isBusy) }, describeStep(state)),
    h("p", { "data-key": "status", role: "status", class: "spoken" }, isBusy ? text.sending : tellStatus(state)),
    h("p", { "data-key": "message", role: "alert", class: "danger", hidden: !message && !isUnknown }, isUnknown ? (canRetry ? text.unknown : text.tooOld(pending.buyerId)) : message),
    ...(isUnknown ? [acts(canRetry ? button("retry", text.retry, { class: "main" }) : button("dismiss", text.dismiss))] : []),
  ];
}

function tellStatus(state: CounterState): string {
  const { step } = state;
  if (step.is === "done") return nameResult(step);
  if (step.is === "reserved") return text.reserved(clock(step.hold.expireTime));
  return step.is === "pay" && step.quote && !step.isStale ? `${text.total} ${amount(state, step.quote.payableMinor)}` : "";
}

function describeStep(state: CounterState): Part[] {
  const { step } = state;
  switch (step.is) {
    case "choose": return state.sale.isCancelled ? [h("h2", {}, text.noSale)] : describeChoice(state);
    case "pay": return describePayment(state, step);
    case "give": return describeGift(state, step.wanted);
    case "reserve": return describeReservation(state, step);
    case "reserved": return describeReserved(state, step.hold);
    case "exchange": return describeExchange(state, step);
    case "done": return describeResult(state, step);
  }
}

const amount = ({ sale }: CounterState, minor: number | bigint): string => money(minor, sale.performance.currencyCode);
const acts = (...buttons: Part[]): HTMLElement => h("div", { class: "acts", "data-key": "acts" }, buttons);
const input = (name: string, label: string, attributes: Attributes = {}): HTMLElement => h("label", { "data-key": name }, label, h("input", { name, autocomplete: "off", ...attributes }));
const select = (name: string, value: string, choices: Choice[], attributes: Attributes = {}): HTMLElement =>
  h("select", { name, "data-value": value, ...attributes }, choices.map(([each, label]) => h("option", { value: each }, label)));
const describeTotal = (state: CounterState, minor?: number | bigint): HTMLElement =>
  h("p", { class: "total", "data-key": "total" }, text.total, h("b", {}, minor === undefined ? "…" : amount(state, minor)));

function describeContact({ contact, step }: CounterState): HTMLElement[] {
  const field = (key: keyof TypedContact, attributes: Attributes): HTMLElement =>
    input(`contact-${key}`, text.contact[key], { "data-value": contact[key], "data-contact": key, spellcheck: "false", ...attributes });
  return [
    field("name", { maxlength: 200, dir: "auto", required: step.is === "reserve" }),
    h("div", { class: "fields", "data-key": "reach" }, field("phone", { type: "tel", maxlength: 40 }), field("email", { inputmode: "email", maxlength: 254 })),
  ];
}

function describeSource({ sale, allotment }: CounterState): Part {
  const choices = sale.allotments.filter(each => !each.released).map(({ id, displayName, freeSeats }): Choice => [id, text.sourceWith(displayName || id, count(freeSeats.length))]);
  return choices.length > 0 && h("label", { "data-key": "allotment" }, text.source, select("allotment", allotment, [["", text.publicSale], ...choices]));
}

function describeChosen(state: CounterState): Part[] {
  const { sale, names, chosen } = state;
  return [
    h("div", { class: "typed", "data-key": "typed" }, input("seats", text.seatNames, { placeholder: names.name(0), spellcheck: "false" }), button("add", text.add)),
    chosen.size > 0 && h("ul", { class: "lines", "data-key": "chosen" }, [...chosen].map(seat => h("li", { "data-key": seat },
      h("b", {}, names.name(seat)), h("span", {}, sale.prices[sale.hall.category[seat]].category), h("strong", {}, amount(state, sale.amountOf(seat))),
      button("remove", "×", { class: "close", "data-seat": seat, "aria-label": text.remove(names.name(seat)) })))),
  ];
}

function describeChoice(state: CounterState): Part[] {
  const { sale: { hall }, chosen } = state;
  const seated = new Set(hall.category.subarray(0, hall.seated));
  const places: Choice[] = [
    ["", text.anySeat],
    ...hall.categories.filter((_, index) => seated.has(index)).map((name): Choice => [`category:${name}`, name]),
    ...hall.standing.map(({ name }): Choice => [`zone:${name}`, text.standingArea(name)]),
  ];
  return [
    h("h2", {}, text.newSale), h("p", { class: "hint" }, text.chooseHint),
    h("div", { class: "fields", "data-key": "who" }, input("buyerId", text.customer, { "data-value": state.buyerId, required: true, spellcheck: "false" }), describeSource(state)),
    ...describeChosen(state),
    !chosen.size && h("div", { class: "fields", "data-key": "best" },
      h("label", {}, text.where, select("where", state.where, places)),
      input("count", text.quantity, { "data-value": state.count, type: "number", min: 1, max: ORDER_SEATS_MAX, required: true })),
    acts(button("hold", chosen.size ? text.hold(chosen.size) : text.holdBest, { class: "main" }), button("ask-reserve", text.reserve), caller.isAdmin && button("complimentary", text.complimentary)),
  ];
}

function describePayment(state: CounterState, { hold, types, quote, isStale }: Step & { is: "pay" }): Part[] {
  const { sale, names } = state;
  const choices = (quote?.ticketTypes ?? []).map(({ name }): Choice => [name, name || text.standard]);
  const categoryOf = (seat: number): string => quote?.charges.find(charge => charge.seat === seat)?.category ?? sale.prices[sale.hall.category[seat]].category;
  // A type is sold only in the categories for which it has a price.
  const choicesFor = (seats: number[]): Choice[] =>
    choices.filter(([name], index) => !name || seats.every(seat => quote?.ticketTypes[index].prices.some(({ category }) => category === categoryOf(seat))));
  const [common, ...others] = new Set(hold.seats.map(seat => types.get(seat) ?? ""));
  const forAll = choicesFor(hold.seats);
  const lines = hold.seats.map(seat => {
    const charge = quote?.charges.find(each => each.seat === seat);
    const own = choicesFor([seat]);
    return h("li", { "data-key": seat }, h("b", {}, names.name(seat)), h("span", {}, categoryOf(seat)),
      own.length > 1 && select("type", types.get(seat) ?? "", own, { "data-seat": seat, "aria-label": text.ticketType(names.name(seat)) }),
      h("strong", {}, charge ? amount(state, charge.priceMinor + charge.feeMinor - charge.discountMinor) : ""));
  });
  const isReservation = state.till.hold?.isReservation;
  const pay = { class: "main", "aria-disabled": isStale && "true" };
  return [
    h("h2", {}, (isReservation && state.contact.name) || hold.buyerId), h("p", { class: "hint" }, text.heldUntil(clock(hold.expireTime))),
    hold.seats.length > 1 && forAll.length > 1 && h("label", { "data-key": "all" }, text.allTypes, select("type", others.length ? VARIOUS : common, others.length ? [...forAll, [VARIOUS, text.variousTypes]] : forAll)),
    h("ul", { class: "lines", "data-key": "lines" }, lines),
    describeTotal(state, isStale ? undefined : quote?.payableMinor),
    ...describeContact(state),
    input("reference", text.reference, { maxlength: 200 }),
    acts(button("cash", text.cash, pay), button("card", text.card, pay), isStale && state.message !== "" && button("quote", text.retry),
      isReservation ? button("dismiss", text.keepReservation) : button("release", text.release)),
  ];
}

function describeWanted({ buyerId, names, sale }: CounterState, { seats, category, zone, allotment }: Wanted): HTMLElement {
  const source = sale.allotments.find(({ id }) => id === allotment)?.displayName || allotment;
  return h("p", {}, [buyerId, seats.map(seat => names.name(seat)).join(", "), category, zone, source].filter(Boolean).join(" · "));
}

function describeReservation(state: CounterState, { wanted, until }: Step & { is: "reserve" }): Part[] {
  return [
    h("h2", {}, `${text.reserve}: ${words.countSeats(count(wanted.seats.length || wanted.count))}`), describeWanted(state, wanted), ...describeContact(state),
    input("until", text.reserveUntil, { type: "datetime-local", value: until, required: true }),
    acts(button("reserve", text.reserveNow, { class: "main" }), button("back", words.keep)),
  ];
}

const describeReserved = ({ contact, names }: CounterState, { buyerId, seats, expireTime }: Hold): Part[] => [
  h("h2", {}, text.reserved(clock(expireTime))), h("p", {}, `${contact.name.trim() || buyerId} · ${seats.map(seat => names.name(seat)).join(", ")}`),
  acts(button("next", text.nextCustomer, { class: "main" })),
];

function describeGift(state: CounterState, wanted: Wanted): Part[] {
  return [
    h("h2", {}, text.complimentary),
    describeWanted(state, wanted),
    ...describeContact(state),
    input("note", text.note, { maxlength: 200 }),
    acts(button("give", text.issue(wanted.seats.length || wanted.count), { class: "main" }), button("back", words.keep)),
  ];
}

function describeExchange(state: CounterState, { order, oldSeats }: Step & { is: "exchange" }): Part[] {
  return [
    h("h2", {}, text.exchangeOf(shorten(order.name))), h("p", { class: "hint" }, text.exchangeHint),
    h("fieldset", { class: "old", "data-key": order.name }, h("legend", {}, text.giveBack),
      order.seatsLeft.map(seat => h("label", { class: "check", "data-key": seat }, h("input", { type: "checkbox", name: "old", value: seat, checked: oldSeats.has(seat) }), state.names.name(seat)))),
    state.sale.hall.standing.length > 0 && describeSource(state),
    ...describeChosen(state),
    acts(button("exchange", text.exchangeNow(oldSeats.size), { class: "main" }), button("next", words.keep)),
  ];
}

const nameResult = ({ order, isExchange }: Step & { is: "done" }): string => (isExchange ? text.exchanged : text.sold)(shorten(order.name));

function describeResult(state: CounterState, step: Step & { is: "done" }): Part[] {
  const { order, isExchange } = step;
  const lines = order.charges.filter(({ seat }) => order.seatsLeft.includes(seat)).map(({ seat, category, ticketType, priceMinor, feeMinor, discountMinor }) =>
    h("li", {}, h("b", {}, state.names.name(seat)), h("span", {}, [category, ticketType].filter(Boolean).join(" · ")), h("strong", {}, amount(state, priceMinor + feeMinor - discountMinor))));
  return [
    h("h2", {}, nameResult(step)), h("p", { class: "hint" }, `${state.contact.name.trim() || order.buyerId} · ${nameChannel(order.channel)}`),
    h("p", {}, h("b", {}, text.bookedAs(order.bookingReference))),
    h("ul", { class: "lines" }, lines), !isExchange && describeTotal(state, order.amountMinor),
    acts(button("print", doorWords.printTickets), button("next", text.nextCustomer, { class: "main" })),
  ];
}
