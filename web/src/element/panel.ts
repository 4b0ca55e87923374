// The part beside the map: prices, seats chosen and held, the line, offers. It describes what is to be seen; `dom.ts` changes the
// page.

import { isStanding } from "../hall/standing";
import { toMs } from "../time";
import { isOpen } from "./allotments";
import type { Buyer, Claim } from "./buyer";
import { describeCompanions } from "./companions";
import { nameAllLeft, nameLeft } from "./counts";
import {
  button, colorOf, describeParty, describeSum, formatTime, mainButton, money, nameSeat, partyOf, type PanelState,
} from "./describe";
import { h } from "./dom";
import { offerGroup } from "./groups";
import { describeAsked, describeNotice, describeSale, isClosed } from "./notices";
import { describeStanding } from "./standing";
import { describeTickets } from "./tickets";

export function describePanel(state: PanelState): HTMLElement[] {
  const { buyer } = state;
  const hold = buyer?.hold;
  const isChoosing = !hold && !buyer?.chosen.size;
  const isAreaOpen = state.area >= 0 && !hold;
  const parts = [
    describeTitle(state, !isChoosing),
    describeSale(state),
    describeNotice(state),
    ...(buyer?.offers ?? []).map(offer => describeOffer(state, offer)),
    describeAsked(state),
    describeBought(state),
    isChoosing && describeAllotments(state),
    isAreaOpen ? describeStanding(state) : isChoosing && describePrices(state),
    isChoosing && !isAreaOpen && describeFee(state),
    isChoosing && describeConcessions(state),
    isChoosing && !isAreaOpen && buyer && !buyer.isPicking && describeBest(state),
    hold && describeHold(state, hold),
    !hold && !isChoosing && describeChosen(state),
    buyer?.isPicking && h("p", { class: "picked", "data-key": "picked" }, state.words.picked(buyer.chosen.size, buyer.options.pickMax)),
    describeWaiting(state),
    isChoosing && describeFoot(state),
  ];
  return parts.filter(part => part instanceof HTMLElement);
}

function describeTitle(state: PanelState, isSmall: boolean) {
  const { performance: { displayName, startTime }, venue } = state.sale;
  return h("header", { class: isSmall && "small", "data-key": "title" },
    h("h2", {}, displayName), startTime && h("p", {}, state.hasPicture ? formatTime(state, toMs(startTime)) : "\u00a0"), !isSmall && h("p", { class: "place", "data-key": "place" }, venue.displayName));
}

function describeFoot(state: PanelState) {
  const left = nameAllLeft(state);
  return left !== "" && h("p", { class: "foot", "data-key": "foot" }, left);
}

/** The ticket types that anyone can choose for these seats, or for any seats that anyone can buy. */
function describeConcessions(state: PanelState, seats: number[] = []): HTMLElement | false {
  const { sale: { performance: { ticketTypes, bookingFeeMinor }, prices, hall }, words } = state;
  const wanted = seats.length ? seats.map(seat => prices[hall.category[seat]]) : prices.filter(price => price.ordinary);
  const categories = wanted.map(price => price.category);
  const offers = ticketTypes.filter(type => !type.boxOfficeOnly && !type.grades.length).flatMap(type => {
    const amounts = type.prices.filter(price => categories.includes(price.category))
      .map(price => Number(price.amountMinor));
    return amounts.length ? [words.priceFrom(type.name, money(state, Math.min(...amounts) + (type.waivesBookingFee ? 0 : Number(bookingFeeMinor))))] : [];
  });
  return offers.length > 0 && !state.buyer?.isPicking && h("p", { class: "concessions", "data-key": "concessions" }, words.concessions(offers.join(", ")));
}

function describePrices(state: PanelState) {
  const { sale, category } = state;
  const rows = [...sale.prices.entries()].sort(([, a], [, b]) => b.amount - a.amount).map(([index, price]) => price.total > 0 &&
    h("button", { type: "button", class: "price", "data-do": "price", "data-category": index, "aria-pressed": String(index === category), "--color": colorOf(state, index), "--part": `${(100 * price.free) / Math.max(1, price.total)}%` },
      h("i", { class: "chip" }), h("b", {}, price.category),
      h("span", {}, nameLeft(state, price.free, price.total, seat => sale.hall.category[seat] === index)),
      h("strong", {}, money(state, price.amount)), !state.countsFew && h("i", { class: "gauge" })));
  return h("section", { class: "prices", "data-key": "prices" }, rows);
}

/** That the prices have it in them: the page on which they are paid may tell it apart. */
function describeFee(state: PanelState) {
  const fee = Number(state.sale.performance.bookingFeeMinor);
  return fee > 0 && h("p", { class: "fee", "data-key": "fee" }, state.words.withFee(money(state, fee)));
}

function describeBest(state: PanelState) {
  const { sale, category } = state;
  // Best available gives a companion seat only through the category of its wheelchair place.
  const companions = [...sale.hall.companionOf.keys()].filter(seat => sale.hall.category[seat] === category && sale.wheelchairPlaceOf(seat) >= 0);
  if (companions.length === sale.prices[category]?.total) return h("section", { "data-key": "companion-rule" }, h("p", {}, state.words.companionNote));
  const wanted = sale.prices.filter((price, index) => price.ordinary >= partyOf(state) && (category < 0 || category === index));
  const group = wanted.every(price => price.free < partyOf(state)) && offerGroup(state, wanted.sort((a, b) => b.amount - a.amount).map(price => price.category));
  return h("section", { class: "best", "data-key": "best" },
    describeParty(state), group || button("best", state.words.findBest(partyOf(state)), { disabled: state.buyer?.isBusy || isClosed(state.sale) }));
}

/** Tells the buyer that the free seats include an allotment's. */
function describeAllotments(state: PanelState) {
  const { sale: { allotments }, words } = state;
  return allotments.length > 0 && h("section", { class: "allotments", "data-key": "allotments" }, allotments.map(allotment =>
    h("p", {}, words.allotted(allotment.displayName || allotment.id), !isOpen(allotment) && ` ${words.buyFrom(formatTime(state, toMs(allotment.openTime)))}`)));
}

function describeChosen(state: PanelState) {
  const { sale, buyer, words } = state;
  const seats = [...(buyer?.chosen ?? [])];
  const amount = seats.reduce((sum, seat) => sum + sale.amountOf(seat), 0);
  return h("section", { class: "chosen", "data-key": "chosen" },
    describeTickets(state, seats, "removable"), describeCompanions(state),
    !buyer?.isPicking && [describeSum(state, amount), mainButton(state, "hold", words.hold(seats.length), { disabled: isClosed(sale) })]);
}

/** The time left, over a bar that drains. Its text is kept up to date by `tickClocks`. */
const describeClock = (claim: Claim, text: string, action?: HTMLElement | false) =>
  h("div", { class: "clock", part: "clock", "data-clock": claim.name },
    h("b", { role: "timer" }, formatClock(claim)), h("span", {}, text), action,
    h("i", { class: "gauge", "--part": `${clockPercent(claim)}%` }));

export const secondsLeft = (claim: Claim) => Math.max(0, Math.ceil((claim.endsAt - performance.now()) / 1000));
const clockPercent = (claim: Claim) => Math.max(0, (100 * (claim.endsAt - performance.now())) / claim.lengthMs);

function formatClock(claim: Claim): string {
  const seconds = secondsLeft(claim);
  const parts = seconds <= 3600 ? [seconds / 60, seconds % 60] : [seconds / 3600, (seconds / 60) % 60, seconds % 60];
  return parts.map((part, index) => String(Math.floor(part)).padStart(index ? 2 : 1, "0")).join(":");
}

/** Moves the clocks on. `announce` is told when one reaches a time of `ANNOUNCED_S`. */
export function tickClocks(panel: Element, buyer: Buyer, announce: (seconds: number) => void) {
  for (const clock of panel.querySelectorAll<HTMLElement>("[data-clock]")) {
    const claim = buyer.claims.get(clock.dataset.clock!);
    const text = clock.firstElementChild!;
    if (!claim || text.textContent === formatClock(claim)) continue;
    text.textContent = formatClock(claim);
    clock.querySelector<HTMLElement>(".gauge")!.style.setProperty("--part", `${clockPercent(claim)}%`);
    if (ANNOUNCED_S.includes(secondsLeft(claim))) announce(secondsLeft(claim));
  }
}

const ANNOUNCED_S = [300, 60, 30];

function describeHold(state: PanelState, hold: Claim) {
  const { words } = state;
  if (hold.isPaying) return h("section", { class: "hold", "data-key": "hold" }, h("p", { class: "note" }, words.paying), describeTickets(state, hold.seats));
  return h("section", { class: "hold", "data-key": "hold" },
    describeClock(hold, words.toPay, state.buyer?.canExtend(hold) && button("extend", words.moreTime, { class: "link", "data-claim": hold.name })),
    describeTickets(state, hold.seats), describeConcessions(state, [...hold.seats]), describeSum(state, hold.amount),
    mainButton(state, "pay", words.pay(money(state, hold.amount)), { "data-claim": hold.name }),
    button("release", words.giveBack, { class: "quiet", "data-claim": hold.name }));
}

function describeOffer(state: PanelState, offer: Claim) {
  const { words } = state;
  return h("section", { class: "offer", "data-key": offer.name },
    h("h3", {}, words.offer), h("p", {}, words.offerNote), describeClock(offer, words.toDecide), describeTickets(state, offer.seats),
    mainButton(state, "pay", words.take(money(state, offer.amount)), { "data-claim": offer.name }),
    button("release", words.letGo, { class: "quiet", "data-claim": offer.name }));
}

function describeWaiting({ buyer, sale, words }: PanelState) {
  if (!buyer || !(buyer.waiting.size + buyer.groups.size)) return null;
  // In a draw, nobody is ahead of anybody.
  const place = (position: number) => !sale.performance.returnPolicy?.draw && h("small", {}, words.ahead(position));
  const rows = [...buyer.waiting].map(([seat, position]) =>
    h("li", { "data-key": `wait-${seat}` }, h("span", {}, isStanding(sale.hall, seat) ? sale.hall.blocks[sale.hall.block[seat]].name : nameSeat(sale.hall, words, seat), place(position)), button("leave", words.stopWaiting, { class: "link", "data-seat": seat })));
  const groups = [...buyer.groups].map(([category, { count, position }]) =>
    h("li", { "data-key": `group-${category}` }, h("span", {}, words.groupOf(count, category), place(position)), button("ungroup", words.stopWaiting, { class: "link", "data-name": category })));
  return h("section", { class: "waiting", "data-key": "waiting" }, h("h3", {}, words.youWait), h("ul", {}, groups, rows));
}

function describeBought(state: PanelState) {
  if (!state.buyer?.bought.size) return null;
  return h("section", { class: "bought", "data-key": "bought" }, h("h3", {}, state.words.bought), describeTickets(state, state.buyer.bought));
}
