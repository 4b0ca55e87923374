// What stands over everything else in the panel: why nothing is sold now, what went wrong, and which seats are gone.

import { findInRow } from "../hall/neighbours";
import { isStanding } from "../hall/standing";
import { SeatState } from "../seat-state";
import { toMs } from "../time";
import { isOpen } from "./allotments";
import type { Failure } from "./api";
import type { Notice } from "./buyer";
import { explainCompanionRule } from "./companions";
import { button, formatTime, mainButton, nameSeat, type PanelState } from "./describe";
import { h } from "./dom";
import type { Sale } from "./sale";
import { describeTickets } from "./tickets";
import { formatSpan } from "./words";

/** Why seats cannot be held now, or may not; empty if they can. */
export function explainSale(state: PanelState): string {
  const { sale: { performance, pause, isCancelled, allotments }, words } = state;
  const { failures } = words;
  if (isCancelled) return failures.PERFORMANCE_CANCELLED;
  if (state.isOffline) return words.offline;
  if (pause) return `${failures.SALE_PAUSED} ${pause.reason}`.trim();
  // By the clock of the buyer, which may be wrong: so buttons stay as they are, and the node decides.
  const now = Date.now();
  const coming = performance.phases.filter(phase => toMs(phase.closeTime) > now);
  const opening = Math.min(...coming.map(phase => toMs(phase.openTime)));
  if (!coming.length) return words.saleOver;
  return opening > now && !allotments.some(isOpen) ? words.opens(formatTime(state, opening)) : "";
}

/** Whether the node would refuse each hold. */
export const isClosed = ({ isCancelled, pause }: Sale): boolean => isCancelled || pause !== undefined;

export function describeSale(state: PanelState) {
  const text = explainSale(state);
  return text ? h("section", { class: "notice sale", "data-key": "sale" }, h("p", {}, text)) : null;
}

/** What went wrong, and when it is worth another try. */
export function explainFailure(state: PanelState, { reason, metadata, retryMs }: Failure): string {
  const { words, language } = state;
  const opening = metadata.open_time && formatTime(state, metadata.open_time);
  if (reason === "SALE_NOT_OPEN" && opening) return words.opens(opening);
  if (metadata.wheelchair_seats) return explainCompanionRule(state, metadata.wheelchair_seats);
  return [
    reason === "LIMIT_REACHED" && retryMs ? words.tooOften : (words.failures[reason] ?? words.failed),
    metadata.pause_reason,
    opening && words.buyFrom(opening),
    retryMs >= 1_000 && words.retryIn(formatSpan(Math.ceil(retryMs / 1_000), language)),
  ].filter(Boolean).join(" ");
}

/** The same in one sentence or two. */
export function explainNotice(state: PanelState, notice: Notice): string {
  if (notice.kind === "failed") return explainFailure(state, notice.failure);
  return notice.kind === "lost" ? explainLoss(state, notice.seats) : state.words[notice.kind];
}

export function describeNotice(state: PanelState) {
  const { buyer, sale, words } = state;
  const notice = buyer?.notice;
  if (!notice) return null;
  if (notice.kind !== "lost") return h("section", { class: "notice", "data-key": "notice" }, h("p", {}, explainNotice(state, notice)));
  const { seats } = notice;
  const others = findOthers(state, seats);
  const nameOther = (seat: number) => (isStanding(sale.hall, seat) ? nameSeat(sale.hall, words, seat) : words.rowSeat(sale.hall.row[seat], sale.hall.number[seat]));
  return h("section", { class: "notice", "data-key": "notice" },
    h("h3", {}, sale.states[seats[0]] === SeatState.BLOCKED ? words.withdrawn : words.lost),
    describeTickets(state, seats, "gone"),
    buyer.chosen.size > 0 && h("p", {}, words.othersFree),
    offerBest(state, seats, notice.wanted),
    others.length > 0 && button("toggle", words.instead(others.map(nameOther).join(", ")), { "data-seat": others.join() }),
    !buyer.isPicking && sale.states[seats[0]] !== SeatState.BLOCKED && button("wait", words.wait(seats.length), { "data-seat": seats.join() }));
}

/** Neighbouring seats are often gone too by the next click. The node's own choice fails only if the category is empty. */
function offerBest(state: PanelState, gone: number[], wanted: number) {
  const { sale, buyer, words } = state;
  const { hall } = sale;
  const { category, free } = sale.prices[hall.category[gone[0]]];
  const needsWheelchair = [...gone, ...(buyer?.chosen ?? [])].some(seat => hall.wheelchair.has(seat));
  if (buyer?.isPicking || buyer?.hold || needsWheelchair || free < wanted) return null;
  const attributes = { "data-count": wanted, "data-category": hall.category[gone[0]], disabled: isClosed(sale) };
  const text = words.holdBest(wanted, category);
  return buyer?.chosen.size ? button("replace", text, attributes) : mainButton(state, "replace", text, attributes);
}

/** For each seat that is gone the nearest free one of its row, if there is one. */
function findOthers({ sale: { hall, states }, buyer }: PanelState, gone: number[]): number[] {
  const found: number[] = [];
  for (const seat of gone) {
    const isWanted = (other: number) => states[other] === SeatState.FREE && !buyer?.chosen.has(other) && !gone.includes(other) &&
      !found.includes(other) && hall.wheelchair.has(other) === hall.wheelchair.has(seat) && !hall.companionOf.has(other);
    const other = findInRow(hall, seat, isWanted);
    if (other >= 0) found.push(other);
  }
  return found;
}

/** Somebody else has the seats, or nobody can have them. */
function explainLoss({ sale: { hall, states }, words }: PanelState, seats: number[]): string {
  const names = seats.map(seat => nameSeat(hall, words, seat)).join(", ");
  return `${states[seats[0]] === SeatState.BLOCKED ? words.withdrawn : words.lost}: ${names}`;
}

export function describeAsked({ asked, buyer, sale, words }: PanelState) {
  if (asked < 0 || !buyer || buyer.isPicking || buyer.waiting.has(asked)) return null;
  return h("section", { class: "notice", "data-key": "asked" },
    h("h3", {}, nameSeat(sale.hall, words, asked)), h("p", {}, sale.performance.returnPolicy?.draw ? words.drawnNote : words.takenNote), button("wait", words.wait(1), { "data-seat": asked }));
}
