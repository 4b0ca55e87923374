// Describes the waiting room's page. `dom.ts` applies the differences.

import { translateDayPeriod } from "../day-period";
import type { Failure } from "../element/api";
import { h } from "../element/dom";
import { formatMoney, groupDigits } from "../money.mjs";
import { countSeats, findDate, type RoomDate, type Status } from "./messages";
import type { Queue } from "./queue";
import type { Language, Scene, Words } from "./words";

export interface View {
  queue: Queue;
  performance: string;
  words: Words;
  language: Language;
  /** For a venue that has no time zone; empty for that of the browser. */
  timeZone: string;
  /** The node's refusal, or that of the last token. */
  failure: Failure | null;
  isAskingToLeave: boolean;
}

/** A later time is written as a date instead of a countdown. */
const COUNTDOWN_MS_MAX = 3_600_000;
const PRICE_COLORS = 4;
/** In these scenes the buyer has a number and waits for a turn. */
const NUMBERED: Scene[] = ["beforeSale", "waiting", "called", "paused", "soldOut", "dateSoldOut", "dateClosed", "waitlist"];
const IN_QUEUE: Scene[] = [...NUMBERED, "beforeDraw", "drawing"];

function chooseScene({ queue: { status, entrant, isCalled, isPostponed, offersWaitlist }, performance, failure }: View): Scene {
  if (status?.state === "CLOSED") return "closed";
  if (status?.state === "NOT_OPEN") return "notOpen";
  if (!status || !entrant) return failure ? "failed" : "joining";
  if (entrant.state === "NOT_ELIGIBLE") return "notEligible";
  if (entrant.state === "ADMITTED") return isPostponed ? "beforeSale" : "admitted";
  if (entrant.state === "OVER") return entrant.performance ? "over" : "left";
  if (entrant.state === "BEFORE_DRAW") return status.state === "BEFORE_DRAW" ? "beforeDraw" : "drawing";
  const { state: ofDate, waitlistOpen } = findDate(status, performance) ?? {};
  if (ofDate === "CLOSED") return "dateClosed";
  if (ofDate === "SOLD_OUT" && waitlistOpen && !offersWaitlist) return "waitlist";
  if (status.state === "SOLD_OUT") return "soldOut";
  if (ofDate === "SOLD_OUT") return "dateSoldOut";
  if (ofDate === "BEFORE_SALE") return "beforeSale";
  if (status.state === "PAUSED" || ofDate === "PAUSED") return "paused";
  return isCalled ? "called" : "waiting";
}

/** The date of the buyer's admission, or else the selected one. */
function findOwnDate({ queue: { status, entrant }, performance }: View): RoomDate | undefined {
  return status ? findDate(status, (entrant?.state === "ADMITTED" && entrant.performance) || performance) : undefined;
}

function listWarnings(view: View, scene: Scene): string[] {
  const { queue: { status, entrant, isOffline }, words, failure } = view;
  const date = findOwnDate(view);
  const isWaiting = ["beforeSale", "waiting", "called", "paused"].includes(scene);
  const warnings = [
    failure && (words.failures[failure.reason] ?? words.failed),
    isOffline && (IN_QUEUE.includes(scene) ? `${words.offline} ${words.keepsPlace}` : words.offline),
    isWaiting && (entrant?.number ?? 0) >= (status?.unlikelyFrom || Infinity) && words.unlikely,
    isWaiting && date && !countSeats(date, "free") && countSeats(date, "held") > 0 && words.allHeld,
  ];
  return warnings.filter(warning => typeof warning === "string");
}

/** The text for screen readers. It leaves out the figures, which change too often to be read aloud. */
export function summarise(view: View): string {
  const scene = chooseScene(view);
  const number = NUMBERED.includes(scene) && `${view.words.number}: ${groupDigits(view.queue.entrant?.number ?? 0)}.`;
  return [`${view.words.scenes[scene][0]}.`, number, ...listWarnings(view, scene)].filter(Boolean).join(" ");
}

export function describeRoom(view: View): HTMLElement[] {
  const { queue: { status }, words } = view;
  const scene = chooseScene(view);
  const [title, text] = words.scenes[scene];
  const parts = [
    describeTitle(view),
    h("section", { class: "state", part: "state", "data-key": "state" },
      h("h3", { tabindex: -1 }, title), text && h("p", {}, text), describeClock(view, scene), NUMBERED.includes(scene) && describePlace(view, scene)),
    ...listWarnings(view, scene).map(warning => h("p", { class: "warning", part: "warning", "data-key": warning }, warning)),
    scene === "admitted" && button("admitted", words.chooseSeats, true),
    scene === "dateSoldOut" && view.queue.offersWaitlist && button("waitlist", words.waitForWaitlist),
    (scene === "over" || scene === "left") && button("rejoin", words.rejoin, true),
    status && scene !== "admitted" && scene !== "closed" && describeDates(view, status),
    scene !== "closed" && describeSeats(view),
    IN_QUEUE.includes(scene) && describeFoot(view),
  ];
  return parts.filter(part => part instanceof HTMLElement);
}

const button = (does: string, text: string, isMain = false): HTMLElement =>
  h("button", { type: "button", class: isMain && "main", part: isMain ? "button main-button" : "button", "data-do": does, "data-key": does }, text);

const formats = new Map<string, Intl.DateTimeFormat>();

function formatTime({ language, timeZone }: View, date: RoomDate | undefined, time: string): string {
  const zone = date?.timeZone || timeZone || undefined;
  const key = `${language} ${zone}`;
  const format = formats.get(key) ?? new Intl.DateTimeFormat(language === "en" ? "en-GB" : language, { dateStyle: "full", timeStyle: "short", timeZone: zone });
  formats.set(key, format);
  return translateDayPeriod(format.format(new Date(time)));
}

function describeTitle(view: View): HTMLElement {
  const date = findOwnDate(view);
  return h("header", { "data-key": "title" },
    h("h2", {}, view.queue.status?.displayName || date?.displayName || view.words.waitingRoom), date?.startTime && h("p", {}, formatTime(view, date, date.startTime)));
}

function describeClock(view: View, scene: Scene): HTMLElement | null {
  const { queue, words } = view;
  const date = findOwnDate(view);
  const clock = (ms: number, label: string) => {
    const seconds = Math.max(0, Math.ceil(ms / 1000));
    return h("p", { class: "clock", part: "clock", "data-key": "clock" }, h("b", { role: "timer" }, `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`), " ", label);
  };
  const countDown = (time: string | undefined, label: string, write: (time: string) => string) => {
    if (!time) return null;
    const ms = Date.parse(time) - queue.nodeTimeMs;
    return ms < COUNTDOWN_MS_MAX ? clock(ms, label) : h("p", { class: "time", "data-key": "time" }, write(formatTime(view, date, time)));
  };
  if (scene === "admitted") return clock(queue.remainingMs, words.toChoose);
  if (scene === "notOpen") return countDown(queue.status?.openTime, words.untilOpen, words.opensOn);
  if (scene === "beforeDraw") return countDown(queue.status?.drawTime, words.untilDraw, words.drawOn);
  return scene === "beforeSale" ? countDown(date?.saleOpenTime, words.untilSale, words.saleOn) : null;
}

function describePlace({ queue: { status, entrant, isCalled }, words }: View, scene: Scene): HTMLElement {
  const number = entrant?.number ?? 0;
  const { called = 0, callsPerMinute = 0 } = status ?? {};
  const minutes = (number - called) / callsPerMinute;
  const wait = !callsPerMinute ? words.waitUnknown : minutes < 1 ? words.waitShort : words.about(Math.round(minutes));
  // Until the first call, the position is the number.
  const hasPosition = called > 0 && !isCalled && number > called;
  const figure = (name: string, value: string, kind = "") => h("div", { class: kind, "data-key": name }, h("dt", {}, name), h("dd", {}, value));
  return h("dl", { class: "place", part: "place", "data-key": "place", "--part": `${isCalled ? 100 : Math.min(100, (100 * called) / number)}%` },
    hasPosition && figure(words.position, groupDigits(number - called), "position"),
    figure(words.number, groupDigits(number), hasPosition ? "" : "position"),
    scene === "waiting" && figure(words.wait, wait));
}

function describeDates(view: View, { dates = [] }: Status): HTMLElement | false {
  const { words, performance } = view;
  const states: Partial<Record<RoomDate["state"], string>> = words.dateStates;
  const hasOneName = dates.every(date => date.displayName === dates[0].displayName);
  const row = (date: RoomDate) =>
    h("button", { type: "button", part: "date", "data-do": "date", "data-key": date.performance, "aria-pressed": String(date.performance === performance), disabled: date.state === "CLOSED" },
      h("b", {}, [(!hasOneName || !date.startTime) && date.displayName, date.startTime && formatTime(view, date, date.startTime)].filter(Boolean).join(", ")),
      " ", h("span", {}, states[date.state] ?? words.left(countSeats(date, "free"))));
  return dates.length > 1 && h("section", { class: "dates", "data-key": "dates" }, h("h3", {}, words.dates), dates.map(row));
}

function describeSeats(view: View): HTMLElement | false {
  const { words, language } = view;
  const { categories = [], currency = "" } = findOwnDate(view) ?? {};
  const amounts = [...new Set(categories.map(seats => Number(seats.amountMinor ?? 0)))].sort((a, b) => b - a);
  const rows = categories.map(({ category, amountMinor = "0", free = 0, held = 0 }) => {
    const counts = free + held ? [words.left(free), held > 0 && words.held(held)].filter(Boolean).join(" · ") : words.dateStates.SOLD_OUT;
    return h("li", { "--color": `var(--price-${amounts.indexOf(Number(amountMinor)) % PRICE_COLORS})` },
      h("b", {}, category), " ", h("span", {}, counts), " ", h("strong", {}, formatMoney(BigInt(amountMinor), currency, language)));
  });
  return rows.length > 0 && h("section", { class: "seats", part: "seats", "data-key": "seats" }, h("h3", {}, words.seats), h("ul", {}, rows));
}

function explainDraw({ queue: { status, entrant }, words }: View): string {
  if (!status?.draw) return "";
  const { count = 0, beacon } = status.draw;
  const arrival = entrant?.arrival ?? 0;
  if (arrival > count) return words.afterDraw;
  return beacon ? words.verifiable(arrival, count, beacon.round) : words.local;
}

function describeFoot(view: View): HTMLElement {
  const { words } = view;
  const draw = explainDraw(view);
  return h("section", { class: "foot", "data-key": "foot" },
    draw && h("p", {}, draw),
    view.isAskingToLeave
      ? h("div", { role: "group", "aria-label": words.askLeave }, h("p", {}, words.askLeave), button("stay", words.stay), button("leave", words.confirmLeave))
      : button("ask", words.leave));
}
