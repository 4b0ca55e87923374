// How the console writes numbers, money, times and failures, in the language of the page.

import type { Duration, Timestamp } from "@bufbuild/protobuf/wkt";
import { SalesChannel } from "../../api/earlybird/v1/orders_pb.js";
import { translateDayPeriod } from "../day-period";
import { explain } from "../element/api";
import type { Language } from "../element/words";
import { formatMoney } from "../money.mjs";
import { SeatState } from "../seat-state";
import { toMs } from "../time";
import { BALLOT_WORDS } from "./ballot-words";
import { COUNTER_WORDS } from "./counter-words";
import { DOOR_WORDS } from "./door-words";
import { OFFICE_WORDS } from "./office-words";
import { ROOM_WORDS } from "./room-words";
import { SET_UP_WORDS } from "./set-up-words";
import { WORDS } from "./words";

/** As the address says, or else the browser. */
export const language: Language = (new URLSearchParams(location.search).get("language") ?? navigator.language).startsWith("ko") ? "ko" : "en";
export const words = WORDS[language];
export const counterWords = COUNTER_WORDS[language];
export const doorWords = DOOR_WORDS[language];
export const ballotWords = BALLOT_WORDS[language];
export const roomWords = ROOM_WORDS[language];
export const officeWords = OFFICE_WORDS[language];
export const setUpWords = SET_UP_WORDS[language];
export const BROWSER_ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;
const locale = language === "en" ? "en-GB" : language;

/** A state that only the console has: a free seat of an allotment. */
export const ALLOTTED = 5;

/** In the order in which a seat travels. */
export const STATES = [
  { state: SeatState.SOLD, name: words.states.SOLD, color: "sold" },
  { state: SeatState.PAYING, name: words.states.PAYING, color: "paying" },
  { state: SeatState.HELD, name: words.states.HELD, color: "held" },
  { state: SeatState.FREE, name: words.states.FREE, color: "free" },
  { state: ALLOTTED, name: words.states.ALLOTTED, color: "good" },
  { state: SeatState.BLOCKED, name: words.states.BLOCKED, color: "taken" },
];

export const count = (value: number | bigint): string => (typeof value === "bigint" ? value : Math.round(value)).toLocaleString(language);
export const money = (amount: number | bigint, currency: string): string => formatMoney(amount, currency, language);

/** Of all times on the page: the venue's where it is about one performance, else the browser's. */
let pageZone = "";
export function setTimeZone(timeZone: string) {
  pageZone = timeZone;
}

const formatTime = (options: Intl.DateTimeFormatOptions) => (time?: Timestamp, timeZone = pageZone): string =>
  time ? translateDayPeriod(new Date(toMs(time)).toLocaleString(locale, { ...options, timeZone: timeZone || undefined })) : "";
/** With its time zone. */
export const day = formatTime({ weekday: "short", day: "numeric", month: "long", year: "numeric", hour: "2-digit", minute: "2-digit", timeZoneName: "short" });
export const clock = formatTime({ day: "numeric", month: "short", hour: "2-digit", minute: "2-digit", second: "2-digit" });

/** To the millisecond, as the journal has it. */
export const instant = formatTime({ day: "numeric", month: "short", hour: "2-digit", minute: "2-digit", second: "2-digit", fractionalSecondDigits: 3 });

export const duration = (length?: Duration): string => words.seconds(Number(length?.seconds ?? 0));

/** The last part of a resource's name: `node-1` of `nodes/node-1`. */
export const shorten = (name: string): string => name.split("/").at(-1)!;

export const nameChannel = (channel: SalesChannel): string => counterWords.channels[SalesChannel[channel]];

/** Why something was refused, in words. */
export const reason = (name: string): string => words.reasons[name] ?? name.toLowerCase().replaceAll("_", " ");

/** Why a call has failed. The node says it in English, and more exactly than its reason does. */
export function explainFailure(error: unknown): string {
  const { reason: name, message } = explain(error);
  return (language === "en" ? message : (words.reasons[name] ?? message)) || reason(name);
}
